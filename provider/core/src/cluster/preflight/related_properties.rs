//! Checks properties that are right alone, but contradict another property or input.

use starburst_schema::Role;
use starburst_schema::codes::input::PROPERTIES_CONFLICT;
use starburst_schema::fields::{ec2, presto, settings};

use super::Case;
use super::server_config::{ServerConfig, Setting};
use crate::cluster::workers::owner::{self, Owner};
use crate::failure::{Message, Violation};
use crate::template::property_types::bytes;

const MAX_MEMORY: &str = "query.max-memory";
const MAX_TOTAL_MEMORY: &str = "query.max-total-memory";
const REQUIRED_WORKERS: &str = "query-manager.required-workers";
/// Sizes of which the first must not be greater. Source: PrestoDB 0.296, `LocalMemoryManager`.
const OF_ALL_NODES: [(&str, &str); 2] = [
    ("query.soft-max-memory-per-node", "query.max-memory-per-node"),
    ("query.soft-max-total-memory-per-node", "query.max-total-memory-per-node"),
];
/// The same on coordinators. Source: `ClusterMemoryManager` of Trino 483 and PrestoDB 0.296.
const OF_COORDINATORS: [(&str, &str); 3] = [
    (MAX_MEMORY, MAX_TOTAL_MEMORY),
    ("query.soft-max-memory", MAX_MEMORY),
    ("query.soft-max-total-memory", MAX_TOTAL_MEMORY),
];
/// Properties that need each other. Source: Trino 483, `SqlEnvironmentConfig` and `HttpServerConfig`.
const TOGETHER: [(&str, &str); 2] = [
    ("sql.default-function-catalog", "sql.default-function-schema"),
    ("http-server.max-heap-memory", "http-server.max-direct-memory"),
];

/// Returns the contradictions in a role's settings.
pub fn violations(case: &Case<'_>, config: &ServerConfig) -> Vec<Violation> {
    let mut all = ordered_sizes(config);
    if config.is_complete {
        all.extend(pairs(config));
        all.extend([spill_path(config), revoking(config)].into_iter().flatten());
    }
    if config.role == Role::Coordinator {
        all.extend(
            [memory_limit(case, config), retries(case, config), required_workers(case, config)].into_iter().flatten(),
        );
    }
    all
}

fn conflict(setting: &Setting, is_refused: bool, problem: &str, instead: impl Into<String>) -> Violation {
    setting.violation(&PROPERTIES_CONFLICT, is_refused, problem, Message::new(instead))
}

fn is(setting: &Setting, value: &str) -> bool {
    setting.value.trim().eq_ignore_ascii_case(value)
}

fn ordered_sizes(config: &ServerConfig) -> Vec<Violation> {
    let of_role = OF_COORDINATORS.iter().filter(|_| config.role == Role::Coordinator);
    let violation = |(smaller, larger): &(&str, &str)| {
        let setting = config.get(smaller)?;
        (bytes(&setting.value)? > bytes(&config.get(larger)?.value)?).then(|| {
            conflict(
                setting,
                config.is_certain,
                &format!("{smaller} is greater than {larger}"),
                "change one of the two",
            )
        })
    };
    OF_ALL_NODES.iter().chain(of_role).filter_map(violation).collect()
}

fn pairs(config: &ServerConfig) -> Vec<Violation> {
    let violation = |(one, other): (&str, &str)| {
        let setting = config.get(one).filter(|_| config.get(other).is_none())?;
        Some(conflict(setting, config.is_certain, &format!("{one} needs {other}"), "set both, or neither"))
    };
    TOGETHER.into_iter().flat_map(|(one, other)| [(one, other), (other, one)]).filter_map(violation).collect()
}

/// PrestoDB has the properties of spilling under this prefix.
fn spill_prefix(config: &ServerConfig) -> &'static str {
    if config.engine.is_prestodb() { "experimental." } else { "" }
}

/// Source: PrestoDB 0.296, `FeaturesConfig`; Trino 483, `FileSingleStreamSpillerFactory`.
fn spill_path(config: &ServerConfig) -> Option<Violation> {
    let [enabled, path, spiller] = ["spill-enabled", "spiller-spill-path", "spiller.single-stream-spiller-choice"]
        .map(|name| format!("{}{name}", spill_prefix(config)));
    let setting = config.get(&enabled).filter(|setting| is(setting, "true"))?;
    let is_prestodb = config.engine.is_prestodb();
    if config.get(&path).is_some() || config.get(&spiller).is_some() || !is_prestodb && config.role != Role::Worker {
        return None;
    }
    let outcome = if is_prestodb { "do not start" } else { "fail each query that spills" };
    let problem = format!("without {path}, {} {outcome}", config.nodes());
    let instead =
        Message::new("set both only for workers, with a path below /data on ").field(&ec2::WORKER_VOLUME_SIZE_GIB);
    Some(setting.violation(&PROPERTIES_CONFLICT, config.is_certain && is_prestodb, &problem, instead))
}

/// Source: `MemoryRevokingScheduler` and `FeaturesConfig` of both engines.
fn revoking(config: &ServerConfig) -> Option<Violation> {
    let [target, threshold] =
        ["target", "threshold"].map(|name| format!("{}memory-revoking-{name}", spill_prefix(config)));
    let number = |name: &str, default: f64| config.get(name).map_or(Some(default), |one| one.value.trim().parse().ok());
    let (low, high) = (number(&target, 0.5)?, number(&threshold, 0.9)?);
    let setting = config.get(&target).or(config.get(&threshold)).filter(|_| low > high)?;
    let problem = format!("{target} is {low}, which is greater than {threshold}, {high}");
    // Not every role and release starts the scheduler.
    Some(conflict(setting, config.is_certain && !config.engine.is_prestodb(), &problem, "change one of the two"))
}

fn memory_limit(case: &Case<'_>, config: &ServerConfig) -> Option<Violation> {
    let (setting, gib) = (config.get(MAX_TOTAL_MEMORY)?, case.inputs.count(&settings::MAX_MEMORY_GIB)?);
    (bytes(&setting.value)? < bytes(&format!("{gib}GB"))?).then(|| {
        let problem = format!("{MAX_TOTAL_MEMORY} is less than the limit of {gib} GiB for a query");
        let instead = Message::new("raise it, or lower ").field(&settings::MAX_MEMORY_GIB);
        setting.violation(&PROPERTIES_CONFLICT, config.is_certain, &problem, instead)
    })
}

fn retries(case: &Case<'_>, config: &ServerConfig) -> Option<Violation> {
    let setting = config.get("retry-policy").filter(|setting| is(setting, "TASK") && !config.engine.is_prestodb())?;
    let has_manager = config.files.iter().any(|file| file.name == "etc/exchange-manager.properties");
    (config.is_complete && !has_manager && case.inputs.is_absent(&presto::EXCHANGE_URI)).then(|| {
        let instead = Message::new("set ").field(&presto::EXCHANGE_URI).text(" instead");
        setting.violation(
            &PROPERTIES_CONFLICT,
            false,
            "task retries need an exchange manager, or queries fail",
            instead,
        )
    })
}

/// Scaling starts the first worker for a waiting query, but no further one.
fn required_workers(case: &Case<'_>, config: &ServerConfig) -> Option<Violation> {
    let setting = config.get(REQUIRED_WORKERS)?;
    let (field, workers) = match Owner::of(case.inputs) {
        Owner::Program => (&ec2::WORKER_COUNT, owner::written(case.inputs)?),
        Owner::Queries(_) => (&ec2::AUTO_SCALING_MIN_WORKERS, owner::usual_floor(case.inputs)?),
        Owner::Operators => return None,
    };
    let required = setting.value.trim().parse::<u32>().ok().filter(|required| *required > workers.max(1))?;
    let problem =
        format!("queries wait for {required} workers and then fail, because the cluster may have only {workers}");
    let instead = Message::new(format!("lower {REQUIRED_WORKERS}, or raise ")).field(field);
    Some(setting.violation(&PROPERTIES_CONFLICT, false, &problem, instead))
}
