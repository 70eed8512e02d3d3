//! Checks the inline policies of the coordinators' role, which has the largest, against IAM's size limit.

use starburst_schema::Field;
use starburst_schema::codes::input::POLICY_TOO_LARGE;
use starburst_schema::fields::{access, catalogs, ec2, hive_metastore, s3};

use crate::cluster::inputs::effective::Inputs;
use crate::cluster::preflight::case::Case;
use crate::cluster::request::inline_policies::{self, LIMIT};
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::value::Value;

/// Inputs whose entries the policies name one by one.
static LISTS: [&Field; 4] =
    [&access::PASSWORDS, &hive_metastore::GLUE_DATABASES, &s3::DATA_BUCKETS, &catalogs::CATALOGS];

/// Rejects inputs that exceed the limit, and reports the error on the input that contributes most.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    let written = || LISTS.into_iter().filter(|field| case.inputs.is_written(field));
    let Some(all) = written().next().map(|_| size(case, case.inputs)).filter(|all| *all > LIMIT) else { return };
    let shares = written().map(|field| {
        let mut without = case.inputs.clone();
        without.put(&Path::from(field), Value::Null);
        (all.saturating_sub(size(case, &without)), field)
    });
    let Some((share, field)) = shares.max_by_key(|(share, _)| *share) else { return };
    let message = Message::new(format!(
        "the policies of the coordinators' role would have {all} characters, and IAM allows {LIMIT}; this input takes {share}"
    ));
    let fewer = if field.path == hive_metastore::GLUE_DATABASES.path {
        "use patterns such as `sales_*`"
    } else {
        "use fewer entries"
    };
    let instead = Message::new(fewer).text(", or supply your own role in ").field(&ec2::INSTANCE_PROFILE);
    found.error(&POLICY_TOO_LARGE, field, message, instead);
}

fn size(case: &Case<'_>, inputs: &Inputs) -> usize {
    inline_policies::size(&case.stack(inputs), &case.partition, &case.region)
}
