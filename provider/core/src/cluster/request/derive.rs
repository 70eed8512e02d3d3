//! Derived parameters: values that CloudFormation cannot compute, based on inputs and preflight reads. Each is computed
//! when it is missing or one of its fields changes, and kept otherwise, so that none changes unexpectedly.

use std::collections::BTreeMap;

use starburst_schema::derived::JOINED;
use starburst_schema::fields::{
    access as access_fields, alluxio, catalogs as fields, ec2, hive_metastore, network, packages, presto, stack,
    superset,
};
use starburst_schema::{DERIVED, Derived, DerivedParameter as Parameter, FIELDS, Field, Role, padded_list};

use super::derive_context::{DeriveContext, list_or_none};
use super::{list_objects, managed_policies, metastore_type, vpc_endpoints};
use crate::cluster::api::Pending;
use crate::cluster::inputs::data_volumes::{DATA_VOLUMES, NO_SNAPSHOT, SIZE_GIB, VolumeSizes, key_parameter};
use crate::cluster::inputs::effective::default_of;
use crate::cluster::inputs::engine::installs_trino;
use crate::cluster::inputs::long_lists;
use crate::cluster::inputs::parameters::{canonical_network, encode, inputs_of, plain_json};
use crate::cluster::inputs::{access, catalog_permissions, catalogs, generation, glue, passwords, web_ports};
use crate::cluster::observe::facts::Facts;
use crate::cluster::observe::public_address;
use crate::cluster::plan::{self, endpoints, engine, isolation, rolls};
use crate::cluster::workers::owner::{self, Owner};
use crate::cluster::workers::{batches, capacity, schedule};
use crate::path::Path;
use crate::stack::token;
use crate::template::{self, launch_tags};

/// Parameters that are recomputed in every run. For example, the values set for a restart apply to one update only.
const ALWAYS_RECOMPUTED: &[Parameter] = &[
    Parameter::WorkersBatchSize,
    Parameter::WorkersMinInService,
    Parameter::CoordinatorsBatchSize,
    Parameter::CoordinatorsMinInService,
    Parameter::ClientAddress,
    Parameter::NodeIsolation,
    Parameter::ManagedPolicies,
    Parameter::NodeGeneration,
    Parameter::ActiveSlots,
    Parameter::VolumeSnapshots,
    Parameter::VolumeSizes,
    Parameter::LastingKeyArn,
];
/// Length of a digest used as a revision. Long enough that consecutive revisions practically never collide.
const REVISION_LENGTH: usize = 12;
/// Name prefix of the parameters that contain schedule entries.
const SCHEDULED: &str = "ScheduledWorkers";

/// Returns all derived parameters by name, and those parameters of computed fields that the program leaves to the
/// plugin.
#[must_use]
pub fn derive(from: &DeriveContext<'_>) -> BTreeMap<String, String> {
    let mut all = BTreeMap::new();
    for derived in DERIVED {
        let kept = derived.value_in(from.stored).filter(|_| !from.is_outdated(derived));
        let value = match kept {
            Some(kept) => Some(kept.to_owned()),
            None => from.compute(derived.id),
        };
        if let Some(value) = value {
            all.insert(derived.name.to_owned(), value);
        }
    }
    for (list, parts) in JOINED {
        let rows = DERIVED.iter().filter(|row| parts.contains(&row.id));
        let items = Vec::from_iter(rows.map(|row| all.get(row.name).map_or(row.default, String::as_str))).join(",");
        all.insert(list.name().to_owned(), items);
    }
    // Schedule entries are assigned together, because each one's slot depends on the others.
    let scheduled = || DERIVED.iter().map(|derived| derived.name).filter(|name| name.starts_with(SCHEDULED));
    let before: Vec<&str> = scheduled().map(|name| from.stored.get(name).map_or("", String::as_str)).collect();
    for (name, place) in scheduled().zip(schedule::places(from.inputs, &before)) {
        all.entry(name.to_owned()).or_insert(place);
    }
    from.fill_in(&network::SUBNET_AUTO_ASSIGNS_PUBLIC_IP, &mut all, |facts| {
        facts.subnet.as_ref().map(|subnet| yes_no(subnet.assigns_public_ip))
    });
    if !from.plan.template.is_custom() {
        from.fill_in(&network::VPC_ID, &mut all, |facts| facts.subnet.as_ref().map(|subnet| subnet.vpc_id.clone()));
    }
    if installs_trino(from.inputs) {
        from.fill_in(&presto::VERSION, &mut all, |facts| from.release(facts).map(|release| release.to_string()));
    } else if !from.plan.changes_engine && !from.plan.changes_any(&[&presto::PACKAGE_URI]) {
        // After a manual launch, the user data has the template's default even if nodes install something else.
        from.keep(&presto::VERSION, &mut all);
    }
    if let Some((release, parameter)) = from.prestodb_release.clone().zip(presto::RELEASE.parameter) {
        all.insert(parameter.name.to_owned(), release);
    }
    let mode = from.plan.cache_mode.filter(|_| !from.plan.template.is_custom());
    if let Some((mode, parameter)) = mode.zip(alluxio::MODE.parameter) {
        all.insert(parameter.name.to_owned(), mode.name().to_owned());
    }
    if let Some(parameter) = hive_metastore::INSTANCE_TYPE.parameter {
        all.insert(
            parameter.name.to_owned(),
            metastore_type::choose(from.metastore_type.clone(), from.inputs, from.facts),
        );
    }
    from.fill_in_image(&ec2::IMAGE_ID, &ec2::COORDINATOR_INSTANCE_TYPE, &mut all);
    from.fill_in_image(&ec2::WORKER_IMAGE_ID, &ec2::WORKER_INSTANCE_TYPE, &mut all);
    if from.plan.template.is_bundled() {
        list_objects::allow_reads(
            &long_lists::needed(from.inputs, from.plan.template.next_version()),
            from.partition,
            &mut all,
        );
        managed_policies::derive(from, &mut all);
    }
    all
}

/// Returns the fields from which a derived parameter is computed.
fn source_fields(name: &str) -> impl Iterator<Item = &'static Field> {
    let derived = DERIVED.iter().find(|derived| derived.name == name);
    FIELDS.iter().copied().filter(move |field| derived.is_some_and(|derived| derived.is_from(field.path)))
}

fn yes_no(flag: bool) -> String {
    if flag { "yes" } else { "no" }.to_owned()
}

impl DeriveContext<'_> {
    /// Returns whether a parameter must be computed again.
    fn is_outdated(&self, derived: &Derived) -> bool {
        match launch_tags::role_of(derived.name) {
            // Changing the tags in a launch template would replace its nodes.
            Some(role) => plan::tags::gets_new_tags(role, self.inputs, self.plan),
            None => {
                ALWAYS_RECOMPUTED.contains(&derived.id)
                    || self.follows_version(derived.id)
                    // A custom template stores only the parameters that it has.
                    || self.plan.template.leaves_custom() && !derived.from.is_empty() && !derived.name.ends_with("Revision")
                    || self.is_pending(derived.id)
                    || derived.id == Parameter::CatalogFiles && self.moves_catalogs()
                    || derived.id == Parameter::PublicAddressSlots && self.facts.stack.as_ref().is_some_and(public_address::exists)
                    || derived.id == Parameter::WorkersMaximum && self.has_outdated_maximum()
                    || matches!(derived.id, Parameter::WorkerThreads | Parameter::WorkerCapacity)
                        && capacity::may_change(self.inputs, self.plan)
                    || self.plan.changes_any(derived.from)
            }
        }
    }

    /// Returns whether a parameter must change so that CloudFormation writes a resource of the stack again.
    fn is_pending(&self, parameter: Parameter) -> bool {
        match parameter {
            Parameter::AccessRevision => self.plan.pending.contains(&Pending::AccessList),
            Parameter::CatalogFiles => self.plan.pending.contains(&Pending::CatalogList),
            Parameter::RepairRevision => self.plan.pending.contains(&Pending::Rewrite),
            _ => false,
        }
    }

    /// The plan's changes show neither a worker count that drifted or was scaled, nor a larger batch from an earlier run or
    /// from another template version.
    fn has_outdated_maximum(&self) -> bool {
        let maximum = self.stored.get(Parameter::WorkersMaximum.name()).and_then(|text| text.parse::<u32>().ok());
        let count = rolls::nodes(Role::Worker, self.inputs);
        let deployed = self.facts.stack.as_ref().and_then(|stack| owner::written(&inputs_of(stack)));
        let needed = batches::sizes(self.inputs, self.workers.unwrap_or(count), false).max;
        let is_fixed = Owner::of(self.inputs) == Owner::Program;
        is_fixed && deployed.is_some_and(|deployed| deployed != count)
            || (is_fixed || self.workers.is_some()) && maximum.is_some_and(|maximum| maximum < needed)
    }

    /// Workers learn the result of a coordinator's boot from a tag, which another role may be unable to set. And after a
    /// failure that is kept, the next run must find the coordinators' group failed.
    fn boots_in_parallel(&self) -> bool {
        self.inputs.text(&ec2::INSTANCE_PROFILE).is_none() && !self.inputs.is(&stack::ON_FAILURE, "keep")
    }

    fn moves_catalogs(&self) -> bool {
        let moved = self.prior.map(|prior| long_lists::moved(prior, self.inputs, self.plan.template.next_version()));
        moved.iter().flatten().any(|list| list.parameter == long_lists::FILES)
    }

    /// Computes a parameter for a new cluster, or after one of its fields changed. [`DERIVED`] describes each one.
    fn compute(&self, parameter: Parameter) -> Option<String> {
        let (inputs, name) = (self.inputs, parameter.name());
        let sizes = |role, nodes| rolls::batches_of(role, inputs, nodes, self.restarts());
        let workers = sizes(Role::Worker, self.workers.unwrap_or_else(|| rolls::nodes(Role::Worker, inputs)));
        let coordinators = sizes(Role::Coordinator, rolls::nodes(Role::Coordinator, inputs));
        let for_nodes = || catalogs::for_nodes(inputs, self.plan.template.next_version());
        Some(match parameter {
            Parameter::ResourceTypes => if self.basic_resources { "basic" } else { "full" }.to_owned(),
            Parameter::WorkerThreads => self.worker_threads()?,
            Parameter::WorkerCapacity => format!("{},{}", self.worker_threads()?, self.task_memory()),
            Parameter::WorkersMaximum => workers.max.to_string(),
            Parameter::WorkersBatchSize => workers.batch.to_string(),
            Parameter::WorkersMinInService => workers.in_service.to_string(),
            Parameter::CoordinatorsBatchSize => coordinators.batch.to_string(),
            Parameter::CoordinatorsMinInService => coordinators.in_service.to_string(),
            Parameter::CoordinatorsPause => {
                let both = rolls::boot_timeout(inputs).seconds() + rolls::drain_timeout(inputs).seconds();
                format!("PT{}S", both.min(crate::cluster::api::node_times::LONGEST_PAUSE.seconds()))
            }
            Parameter::NodeGeneration => self.generation.to_string(),
            Parameter::ActiveSlots => generation::slots(self.generation).to_owned(),
            Parameter::PublicAddressSlots => self.public_address_slot(),
            Parameter::BootTimeout => format!("PT{}S", rolls::boot_timeout(inputs).seconds()),
            Parameter::DrainTimeout => rolls::drain_timeout(inputs).seconds().to_string(),
            Parameter::OnDrainTimeout => inputs.text(&ec2::ROLLING_UPDATE_ON_DRAIN_TIMEOUT)?,
            Parameter::AvailabilityZone => self.facts.subnet.as_ref()?.zone.clone(),
            Parameter::VpcCidr => self.facts.vpc.as_ref()?.cidr.clone(),
            Parameter::MoreVpcCidrs => padded_list(&self.facts.vpc.as_ref()?.more_cidrs, template::MORE_VPC_CIDRS),
            Parameter::ClientAddress => self.client_address.clone().unwrap_or_default(),
            Parameter::ParallelBoot => yes_no(self.boots_in_parallel()),
            Parameter::AccessCidrs => self.access_networks(),
            Parameter::SubnetCidrs => self.subnet_networks(),
            Parameter::RouteTables => self.route_tables(),
            Parameter::VpcEndpoints => vpc_endpoints::parameter(self),
            Parameter::ReadableArns
            | Parameter::CoordinatorReads
            | Parameter::WorkerReads
            | Parameter::MetastoreReads
            | Parameter::SupersetReads => self.reads(name),
            Parameter::CatalogFiles => {
                self.catalog_files(long_lists::catalog_files(inputs, catalogs::text(&for_nodes())))
            }
            // `managed_policies::derive` sets it where needed.
            Parameter::ManagedPolicies => String::new(),
            Parameter::NodeIsolation => isolation::value(inputs, self.plan, self.stored).to_owned(),
            Parameter::CatalogSecrets => catalogs::variables(&for_nodes()).into_iter().collect::<Vec<_>>().join(","),
            Parameter::CatalogManagement => {
                // A package URI does not identify the release.
                let is_kept = self.stored.get(name).is_some_and(|stored| stored == catalogs::DYNAMIC);
                let has_release = inputs.is_written(&presto::VERSION) || is_kept || self.release(self.facts).is_some();
                let known = installs_trino(inputs) && has_release;
                if known { catalogs::DYNAMIC } else { "static" }.to_owned()
            }
            Parameter::CatalogsUseGlue => yes_no(catalogs::use_glue(inputs)),
            Parameter::GlueWrites => yes_no(glue::may_write(inputs)),
            Parameter::GlueRegions => list_or_none(catalog_permissions::glue_regions(inputs, self.region)),
            Parameter::TableBuckets => list_or_none(catalog_permissions::table_buckets(inputs)),
            Parameter::WorkerMountVolume => yes_no(inputs.is_written(&ec2::WORKER_VOLUME_SIZE_GIB)),
            Parameter::LastingKey => self.lasting_key(),
            Parameter::LastingKeyArn => self.lasting_key_arn(),
            Parameter::VolumeSizes => self.volume_sizes().to_string(),
            Parameter::VolumeSnapshots => self.volume_snapshots(),
            Parameter::RootDeviceName => self.root_device()?,
            Parameter::SupersetImageId => self.superset_image()?,
            Parameter::AlluxioWebPorts => self.web_ports(name),
            Parameter::PasswordsRevision => self.passwords_revision(),
            Parameter::OptionsRevision => self.options_revision(name),
            Parameter::RepairRevision => {
                let is_set = self.stored.get(name).is_some_and(|stored| stored == "1");
                u8::from(is_set != self.is_pending(parameter)).to_string()
            }
            Parameter::SecretsRevision
            | Parameter::MetastoreSecretsRevision
            | Parameter::CertificateRevision
            | Parameter::AccessRevision => self.next_revision(name),
            Parameter::CoordinatorLaunchTags
            | Parameter::WorkerLaunchTags
            | Parameter::MetastoreLaunchTags
            | Parameter::SupersetLaunchTags => {
                let exists = plan::tags::has_launch_template(launch_tags::role_of(name)?, inputs);
                if exists { launch_tags::encode(self.tags) } else { String::new() }
            }
            // `derive` assigns these once it has the others.
            Parameter::ScheduledWorkers1
            | Parameter::ScheduledWorkers2
            | Parameter::ScheduledWorkers3
            | Parameter::ScheduledWorkers4
            | Parameter::ScheduledWorkers5
            | Parameter::ScheduledWorkers6
            | Parameter::VpcCidrs
            | Parameter::Drain
            | Parameter::SlotSets => return None,
            // Secrets are never stored. `passwords::parameters` adds them to the request.
            Parameter::CatalogPasswords | Parameter::AlluxioPasswords => return None,
        })
    }

    /// Returns whether a template change requires recomputing a parameter. Manually configured catalogs are kept.
    fn follows_version(&self, parameter: Parameter) -> bool {
        let of_catalogs = matches!(
            parameter,
            Parameter::CatalogFiles | Parameter::CatalogSecrets | Parameter::CoordinatorReads | Parameter::WorkerReads
        ) && self.inputs.is_written(&fields::CATALOGS);
        let was_managed = self.stored.get(managed_policies::LAYOUT).is_some_and(|layout| !layout.is_empty());
        let of_catalogs = of_catalogs || was_managed && parameter == Parameter::CoordinatorReads;
        let template = &self.plan.template;
        let of_endpoints = parameter == Parameter::VpcEndpoints && endpoints::differ_by_version(self.inputs);
        let always =
            matches!(parameter, Parameter::PasswordsRevision | Parameter::AlluxioWebPorts | Parameter::SupersetReads);
        (of_catalogs || of_endpoints || always) && template.before.is_some_and(|before| before != template.after)
    }

    /// Returns the catalog list. To restore an edited secret, the value must differ from the previous one, so its
    /// trailing line break is toggled. The template adds one anyway.
    fn catalog_files(&self, text: String) -> String {
        if !self.is_pending(Parameter::CatalogFiles) || self.stored.get(Parameter::CatalogFiles.name()) != Some(&text) {
            return text;
        }
        text.strip_suffix('|').map_or_else(|| format!("{text}|"), str::to_owned)
    }

    /// An existing association keeps the stack's value, because another one would replace it.
    fn public_address_slot(&self) -> String {
        let row = DERIVED.iter().find(|row| row.id == Parameter::PublicAddressSlots);
        let associated = self.facts.stack.as_ref().filter(|stack| public_address::exists(stack));
        let kept = row.zip(associated).and_then(|(row, stack)| row.value_in(&stack.parameters));
        // During an update, the old generation still has the client address.
        let first = generation::slots(generation::number(self.stored));
        kept.or(self.facts.public_interface.as_deref()).unwrap_or(first).to_owned()
    }

    fn passwords_revision(&self) -> String {
        if self.plan.template.is_custom() || passwords::all(self.inputs).is_empty() {
            return String::new();
        }
        let changed = passwords::PASSWORD_PARAMETERS.iter().any(|(field, _)| self.changes_passwords(field));
        let kept = self.stored.get(passwords::REVISION).filter(|kept| !kept.is_empty() && !changed);
        kept.cloned().unwrap_or_else(|| self.next_revision(passwords::REVISION))
    }

    fn changes_passwords(&self, field: &Field) -> bool {
        let mut changes = self.plan.changes.iter().filter(|change| change.path == Path::from(field));
        changes.any(|change| passwords::differ(field, &change.before, &change.after))
    }

    /// Closed ports open only when a secret or the login changes: an imported stack has secrets that no input shows.
    fn web_ports(&self, name: &str) -> String {
        let has_login = access::has_rules(self.inputs);
        let may_open = self.plan.changes_any(&[&alluxio::SECRET_PROPERTIES, &alluxio::SECRET_PROPERTIES_SECRET_ARN])
            || self.changes_passwords(&alluxio::PROPERTIES)
            || (self.plan.changes_any(&access::LOGINS) || self.plan.changes_any(&access::CONTROLS)) && !has_login
            || self.plan.changes_any(&[&alluxio::EXTERNAL_ACCESS_CIDRS]) && has_login;
        let stays_closed = self.stored.get(name).is_some_and(|ports| ports == "closed") && !may_open;
        let is_behind_login = web_ports::are_behind_login(self.inputs);
        if stays_closed || is_behind_login || web_ports::exposed_secret_input(self.inputs).is_some() {
            "closed"
        } else {
            "open"
        }
        .to_owned()
    }

    /// Returns whether the stack gets the bundled template for the first time.
    fn is_new(&self) -> bool {
        self.stack_id.is_none() || self.plan.template.leaves_custom()
    }

    fn restarts(&self) -> bool {
        !self.plan.restart.is_empty() && self.stack_id.is_some()
    }

    /// Returns the subnet's CIDR and, with external access, all configured CIDRs except the first, which has its own
    /// template parameter. Unused slots are padded with loopback CIDRs. A prefix list rejects duplicates, so the subnet
    /// is omitted if it equals the first CIDR.
    fn access_networks(&self) -> String {
        let open = self.inputs.is_on(&presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP);
        let written = if open { self.inputs.texts(&presto::EXTERNAL_ACCESS_CIDRS) } else { Vec::new() };
        let mut written = written.into_iter();
        // The slot that the template fills itself: the first CIDR, or its loopback placeholder.
        let own = written.next().unwrap_or_else(|| "127.0.0.1/32".to_owned());
        let mut seen = std::collections::BTreeSet::from([canonical_network(&own)]);
        let subnet = self.facts.subnet.iter().map(|subnet| subnet.cidr.clone());
        let spare = (2..=u8::MAX).map(|host| format!("127.0.0.{host}/32"));
        let all = subnet.chain(written).chain(spare).filter(|network| seen.insert(canonical_network(network)));
        all.take(template::ACCESS_CIDR_COUNT).collect::<Vec<_>>().join(",")
    }

    /// Returns the subnet's CIDR for the Alluxio and Superset prefix lists, or a placeholder to avoid a duplicate.
    fn subnet_networks(&self) -> String {
        let subnet = self.facts.subnet.as_ref().map(|subnet| subnet.cidr.clone());
        let lists =
            [(&alluxio::EXTERNAL_ACCESS_CIDRS, "127.0.0.8/32"), (&superset::EXTERNAL_ACCESS_CIDRS, "127.0.0.9/32")];
        let places = lists.map(|(field, spare)| {
            let written: Vec<String> = self.inputs.texts(field).iter().map(|own| canonical_network(own)).collect();
            let subnet = subnet.clone().filter(|subnet| !written.contains(&canonical_network(subnet)));
            subnet.unwrap_or_else(|| spare.to_owned())
        });
        places.join(",")
    }

    /// Returns the ARNs that nodes need for the inputs of a derived parameter: S3 objects, secrets and catalog roles.
    fn reads(&self, name: &str) -> String {
        let partition = self.partition;
        let mut arns = std::collections::BTreeSet::new();
        if source_fields(name).any(|field| field.path == fields::CATALOGS.path) {
            arns.extend(catalogs::secrets(self.inputs));
            if self.plan.template.is_bundled() {
                arns.extend(catalog_permissions::roles(self.inputs));
            }
        }
        if source_fields(name).any(|field| field.path == access_fields::PASSWORDS.path) {
            arns.extend(access::password_secrets(self.inputs));
        }
        for field in source_fields(name) {
            let path = Path::from(field);
            let uploaded = self.uploaded.get(&path).cloned();
            let Some(text) = uploaded.or_else(|| self.inputs.text(field)) else { continue };
            if passwords::is_reference(&text) {
                arns.insert(passwords::secret_arn(&text).to_owned());
            } else if let Some(rest) = text.strip_prefix("s3://") {
                let all = if field.path == packages::MIRROR_URI.path { "/*" } else { "" };
                arns.insert(format!("arn:{partition}:s3:::{}{all}", rest.trim_end_matches('/')));
            }
        }
        list_or_none(arns)
    }

    /// Keeps the stored value if the instance types were not read, as [`Self::task_memory`] does.
    fn worker_threads(&self) -> Option<String> {
        let threads = capacity::threads(self.inputs, &self.facts.instance_types, self.facts.folder_threads.as_deref());
        Some(threads.map(|(fewest, _)| fewest).or_else(|| capacity::stored_threads(self.stored))?.to_string())
    }

    fn task_memory(&self) -> u64 {
        capacity::task_memory(self.inputs, self.plan, &self.facts.instance_types)
            .unwrap_or_else(|| capacity::stored_task_memory(self.stored))
    }

    fn route_tables(&self) -> String {
        list_or_none(self.facts.gateway_tables(self.inputs))
    }

    /// Returns the KMS key of the stack's volumes. After a change this is the old key, because EBS cannot change it.
    fn lasting_key(&self) -> String {
        let field = &ec2::KMS_KEY_ID;
        let mut changes = self.plan.changes.iter().filter(|_| self.stack_id.is_some());
        let before = changes.find(|change| change.path == Path::from(field)).map(|change| &change.before);
        let key = before.unwrap_or_else(|| self.inputs.written(field)).as_text().map(str::to_owned);
        key.or_else(|| default_of(field).as_text().map(str::to_owned)).unwrap_or_default()
    }

    /// The stack knows best, because a repair can have set it without a record in the state.
    fn lasting_key_arn(&self) -> String {
        let parameters = self.facts.live.as_ref().map_or(self.stored, |live| &live.stack.parameters);
        let arn = key_parameter(parameters).and_then(|name| parameters.get(name)).filter(|key| key.starts_with("arn:"));
        self.facts.volume_key.as_ref().or(arn).cloned().unwrap_or_default()
    }

    /// Returns the snapshot of each volume. One that the stack already has keeps its own, whatever the state says.
    fn volume_snapshots(&self) -> String {
        let live = self.facts.stack.as_ref().map(|stack| (inputs_of(stack), &stack.parameters));
        let (before, parameters) = live.as_ref().map_or((self.prior, self.stored), |(inputs, all)| (Some(inputs), all));
        let ids = DATA_VOLUMES.each_ref().map(|volume| {
            if volume.is_created(before, self.inputs) {
                return self.inputs.text(volume.snapshot);
            }
            volume.source(parameters).filter(|_| volume.exists(self.inputs)).map(str::to_owned)
        });
        ids.map(|id| id.unwrap_or_else(|| NO_SNAPSHOT.to_owned())).join(",")
    }

    /// A volume keeps its size. A new one is as large as its snapshot.
    fn volume_sizes(&self) -> VolumeSizes {
        let live = self.facts.stack.as_ref().map(|stack| (inputs_of(stack), &stack.parameters));
        let (before, parameters) = live.as_ref().map_or((self.prior, self.stored), |(inputs, all)| (Some(inputs), all));
        let mut sizes = VolumeSizes::from_parameters(parameters);
        for volume in DATA_VOLUMES.iter().filter(|volume| volume.is_created(before, self.inputs)) {
            let of_snapshot = self.facts.snapshot_sizes.get(volume.logical_id).copied();
            sizes.set(volume.logical_id, of_snapshot.unwrap_or_default().max(SIZE_GIB));
        }
        sizes
    }

    /// Returns the Trino release for a new cluster, or for one that stops using a custom package or PrestoDB.
    fn release(&self, facts: &Facts) -> Option<u32> {
        let leaves_presto = self.plan.changes_engine && self.plan.changes_any(&[&presto::DISTRIBUTION]);
        let is_open = self.is_new() || self.plan.changes_any(&[&presto::PACKAGE_URI]) || leaves_presto;
        engine::default_release(self.inputs, &self.plan.template, facts.mirror.as_ref())
            .filter(|_| is_open && facts.custom_template.is_none())
    }

    fn root_device(&self) -> Option<String> {
        let mut known = self.facts.images.values();
        known.find(|image| !image.root_device.is_empty()).map(|image| image.root_device.clone())
    }

    /// Returns Superset's image: the configured one if its architecture matches, or else the newest that does.
    fn superset_image(&self) -> Option<String> {
        if self.inputs.value(&superset::ENABLED).as_bool() != Some(true) {
            return None;
        }
        let wanted = self.architecture(&superset::INSTANCE_TYPE);
        let written = self.inputs.text(&ec2::IMAGE_ID);
        let suits = |id: &String| self.facts.images.get(id).is_some_and(|image| image.architecture == wanted);
        written.filter(suits).or_else(|| self.facts.newest_images.get(&wanted).map(|image| image.id.clone()))
    }

    /// Increments the revision that tracks a secret. It appears in user data, so it triggers a rolling update without
    /// revealing anything about the secret.
    fn next_revision(&self, name: &str) -> String {
        let last = self.stored.get(name).and_then(|text| text.parse::<u64>().ok());
        last.map_or(1, |last| last.saturating_add(1)).to_string()
    }

    /// Returns a digest of the inputs that may not affect any resource. It includes the previous revision, so that
    /// reverting drift also counts as a change. A rerun gets the same value and recognizes its own operation.
    fn options_revision(&self, name: &str) -> String {
        let inputs: Vec<_> =
            source_fields(name).map(|field| (field.path, plain_json(&self.inputs.value(field)))).collect();
        let before = self.stored.get(name).map(String::as_str).unwrap_or_default();
        let written = serde_json::json!([before, inputs]).to_string();
        token::digest(&[written.as_bytes()]).chars().take(REVISION_LENGTH).collect()
    }

    /// Fills in the parameter of a computed field. A value from the program is stored too: removing the input keeps it,
    /// and Pulumi then forgets the old input without an update.
    fn fill_in(&self, field: &Field, all: &mut BTreeMap<String, String>, compute: impl Fn(&Facts) -> Option<String>) {
        let Some(parameter) = field.parameter else { return };
        if self.inputs.is_written(field) {
            let written = encode(field, self.inputs.written(field)).filter(|_| !self.plan.template.is_custom());
            all.extend(written.map(|text| (parameter.name.to_owned(), text)));
            return;
        }
        let stored = self.stored.get(parameter.name).cloned();
        if let Some(value) = stored.or_else(|| compute(self.facts)) {
            all.insert(parameter.name.to_owned(), value);
        }
    }

    fn keep(&self, field: &Field, all: &mut BTreeMap<String, String>) {
        let stored = field.parameter.and_then(|parameter| self.stored.get_key_value(parameter.name));
        all.extend(stored.map(|(name, text)| (name.clone(), text.clone())));
    }

    /// Fills in the image that the program names for all nodes, else the newest one for the role's architecture, unless
    /// one of that architecture is kept already.
    fn fill_in_image(&self, field: &Field, instance_type: &Field, all: &mut BTreeMap<String, String>) {
        let Some(parameter) = field.parameter else { return };
        if self.inputs.is_written(field) {
            return;
        }
        let of_all = if field.path == ec2::WORKER_IMAGE_ID.path { self.inputs.text(&ec2::IMAGE_ID) } else { None };
        if let Some(id) = of_all {
            all.insert(parameter.name.to_owned(), id);
            return;
        }
        let wanted = self.architecture(instance_type);
        let other_architecture = self.plan.changes.iter().any(|change| {
            change.path == Path::from(instance_type)
                && change.before.as_text().is_some_and(|before| self.facts.architecture(before) != wanted)
        });
        let refreshed = self.stack_id.is_some() && self.plan.changes_any(&[&ec2::IMAGE_REFRESH, &ec2::IMAGE_ID]);
        let kept = self.stored.get(parameter.name).filter(|_| !refreshed && !other_architecture);
        // A stack that follows the template's default keeps doing so.
        let is_open = self.is_new() || refreshed || other_architecture || self.plan.changes_any(&[field]);
        let newest = || self.facts.newest_images.get(&wanted).filter(|_| is_open).map(|image| image.id.clone());
        if let Some(id) = kept.cloned().or_else(newest) {
            all.insert(parameter.name.to_owned(), id);
        }
    }

    fn architecture(&self, instance_type: &Field) -> String {
        self.inputs.text(instance_type).map_or_else(|| "x86_64".to_owned(), |name| self.facts.architecture(&name))
    }
}
