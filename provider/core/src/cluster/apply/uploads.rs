//! Removes the cluster's uploads from the bucket.

use crate::cluster::api::Plan;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::uploads::{bucket, prefix};
use crate::cluster::request::assets;
use crate::failure::Message;
use crate::ports::{Ports, Progress, TemplateSource, until_cancelled};

/// Returns the bucket, and the keys of the cluster's uploads as far as they can be listed.
pub async fn list(ports: Ports<'_>, inputs: &Inputs) -> (String, Vec<String>) {
    let (Some(bucket), prefix) = (bucket(inputs), format!("{}/", prefix(inputs))) else { return Default::default() };
    let keys = until_cancelled(ports, ports.objects.keys(&bucket, &prefix)).await.into_iter().flatten().flatten();
    (bucket, keys.filter(|key| assets::is_asset(key, &prefix)).collect())
}

/// Returns whether an upload is a copy of the bundled template.
pub fn is_template(key: &str) -> bool {
    key.rsplit('/').next().is_some_and(|name| name.starts_with(assets::TEMPLATE))
}

/// Removes the copies of the bundled template other than the `kept` one. CloudFormation has its own for a rollback.
pub async fn remove_templates(ports: Ports<'_>, inputs: &Inputs, plan: &Plan, kept: Option<&TemplateSource>) {
    let is_superseded = |key: &String| match kept {
        Some(TemplateSource::Hosted { url, .. }) => !url.ends_with(key),
        _ => true,
    };
    if plan.template.is_bundled() && !plan.template.stays_old() {
        let (bucket, keys) = list(ports, inputs).await;
        remove(ports, &bucket, keys.into_iter().filter(|key| is_template(key) && is_superseded(key)).collect()).await;
    }
}

/// A failed removal is only a warning.
pub async fn remove(ports: Ports<'_>, bucket: &str, keys: Vec<String>) {
    for key in keys {
        if let Some(Err(error)) = until_cancelled(ports, ports.objects.delete(bucket, &key)).await {
            let warning = format!("s3://{bucket}/{key} was not deleted: {}", error.message);
            ports.progress.report(Progress::Warning(Message::new(warning)));
        }
    }
}
