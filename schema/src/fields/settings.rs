//! Fields for the engine's properties, and those of `presto.limits`.

use crate::field::{COORDINATORS, Constraint, Field, Kind, Parameter, ParameterEncoding, QUERY_NODES, WORKERS};
use crate::format::Format;

/// `presto.properties`.
pub static PROPERTIES: Field = Field::new("presto.properties", Kind::Map)
    .constraints(&[Constraint::Keys(Format::PropertyName)])
    .node_setting("config", QUERY_NODES)
    .parameter(Parameter::text("ConfigOfNodes").encoding(ParameterEncoding::Json))
    .doc("Lines of `config.properties` for coordinators and workers, as in Trino's documentation. Default: none.")
    .example("{\"query.max-length\": \"2000000\"}");

/// `presto.coordinatorProperties`.
pub static COORDINATOR_PROPERTIES: Field = Field::new("presto.coordinatorProperties", Kind::Map)
    .constraints(&[Constraint::Keys(Format::PropertyName)])
    .node_setting("role_config", COORDINATORS)
    .parameter(Parameter::text("ConfigOfCoordinators").encoding(ParameterEncoding::Json))
    .doc("Properties for the coordinators only. They override `presto.properties`. Default: none.")
    .example("{\"query.max-history\": \"500\"}");

/// `presto.workerProperties`.
pub static WORKER_PROPERTIES: Field = Field::new("presto.workerProperties", Kind::Map)
    .constraints(&[Constraint::Keys(Format::PropertyName)])
    .node_setting("role_config", WORKERS)
    .parameter(Parameter::text("ConfigOfWorkers").encoding(ParameterEncoding::Json))
    .doc("Properties for the workers only. They override `presto.properties`. Default: none.")
    .example("{\"task.max-worker-threads\": \"8\"}");

/// `presto.limits.maxRunTime`.
pub static MAX_RUN_TIME: Field = Field::new("presto.limits.maxRunTime", Kind::Text)
    .constraints(&[Constraint::Form(Format::Duration)])
    .node_setting("max_seconds", COORDINATORS)
    .parameter(Parameter::text("LimitSeconds").encoding(ParameterEncoding::Seconds))
    .doc("Time after which Trino stops a query, including its time in a queue. Default: no limit.")
    .example("\"30m\"");

/// `presto.limits.maxMemoryGiB`.
pub static MAX_MEMORY_GIB: Field = Field::new("presto.limits.maxMemoryGiB", Kind::Integer)
    .constraints(&[Constraint::Range(1, 100_000)])
    .node_setting("max_gib", COORDINATORS)
    .parameter(Parameter::text("LimitGiB"))
    .doc("Memory in GiB, 1 to 100000, that one query may use on all workers together. Default: no limit.")
    .example("50");

const QUEUE: &[Field] = &[
    Field::new("user", Kind::Text)
        .constraints(&[Constraint::Form(Format::UserName)])
        .doc("The user to limit. Without a user and a group, the limit applies to each user separately.")
        .example("\"dbt\""),
    Field::new("group", Kind::Text)
        .constraints(&[Constraint::Form(Format::LoginName)])
        .doc("The group whose members share this limit. Set either a user or a group, or neither.")
        .example("\"analysts\""),
    Field::new("maxRunning", Kind::Integer)
        .required()
        .constraints(&[Constraint::Range(1, 1000)])
        .doc("Queries that run at the same time, 1 to 1000. Others wait in the queue.")
        .example("5"),
    Field::new("maxQueued", Kind::Integer)
        .constraints(&[Constraint::Range(0, 5000)])
        .doc("Queries that may wait, 0 to 5000. Trino rejects further ones. Default: 100.")
        .example("20"),
];

/// `presto.limits.queues`.
pub static QUEUES: Field = Field::new("presto.limits.queues", Kind::Objects(QUEUE))
    .node_setting("queues", COORDINATORS)
    .parameter(Parameter::text("LimitQueues").encoding(ParameterEncoding::Json))
    .doc("Limits of running and queued queries. The first entry that matches a user applies. Default: none.")
    .example("[{\"user\": \"dbt\", \"maxRunning\": 8}, {\"maxRunning\": 3, \"maxQueued\": 20}]");

/// The inputs with properties.
pub static ALL_PROPERTIES: [&Field; 3] = [&PROPERTIES, &COORDINATOR_PROPERTIES, &WORKER_PROPERTIES];

/// All these fields, in order.
pub static FIELDS: &[&Field] =
    &[&PROPERTIES, &COORDINATOR_PROPERTIES, &WORKER_PROPERTIES, &MAX_RUN_TIME, &MAX_MEMORY_GIB, &QUEUES];
