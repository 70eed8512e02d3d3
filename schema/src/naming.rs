//! Converts the schema's camelCase names to snake_case and PascalCase.

/// (camelCase, snake_case) pairs for names that the general rule would split incorrectly.
const EXCEPTIONS: &[(&str, &str)] = &[("sizeGiB", "size_gib")];

/// Converts a camelCase path to `snake_case`, for Terraform. Dots are kept.
///
/// A capital after a lowercase letter or digit starts a word. A run of capitals is one word, except that its last
/// letter starts the next (`alluxioUIUrl` becomes `alluxio_ui_url`). Digits never start a word.
#[must_use]
pub fn snake_case(camel: &str) -> String {
    camel.split('.').map(snake_word).collect::<Vec<_>>().join(".")
}

/// Returns the name of a camelCase key in the Python SDK, whose generator follows the general rule without exceptions.
#[must_use]
pub fn python_name(camel: &str) -> String {
    derive_snake(camel)
}

fn snake_word(camel: &str) -> String {
    match EXCEPTIONS.iter().find(|(written, _)| *written == camel) {
        Some((_, snake)) => (*snake).to_owned(),
        None => derive_snake(camel),
    }
}

fn derive_snake(camel: &str) -> String {
    let mut snake = String::with_capacity(camel.len() + 8);
    let mut previous = None;
    let mut rest = camel.chars().peekable();
    while let Some(c) = rest.next() {
        let starts_word = c.is_ascii_uppercase()
            && previous.is_some_and(|before: char| {
                before.is_ascii_lowercase()
                    || before.is_ascii_digit()
                    || rest.peek().is_some_and(char::is_ascii_lowercase)
            });
        if starts_word {
            snake.push('_');
        }
        snake.push(c.to_ascii_lowercase());
        previous = Some(c);
    }
    snake
}

/// Converts a camelCase path to a `PascalCase` type name. Dots are removed.
#[must_use]
pub fn pascal_case(camel: &str) -> String {
    camel
        .split('.')
        .flat_map(|word| {
            let mut letters = word.chars();
            letters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(letters).collect::<Vec<_>>()
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::{EXCEPTIONS, derive_snake, pascal_case, snake_case};
    use crate::fields::FIELDS;

    #[test]
    fn snake_case_splits_at_word_boundaries() {
        for (camel, snake) in [
            ("ec2.workerCount", "ec2.worker_count"),
            ("ec2.rootVolume.sizeGiB", "ec2.root_volume.size_gib"),
            ("alluxio.s3RootMount", "alluxio.s3_root_mount"),
            ("network.vpcId", "network.vpc_id"),
            ("network.securityGroupIds", "network.security_group_ids"),
            ("presto.packageSha256", "presto.package_sha256"),
            ("presto.externalAccessCidrs", "presto.external_access_cidrs"),
            ("ec2.haCoordinatorCount", "ec2.ha_coordinator_count"),
            ("hiveMetastore.passwordSecretArn", "hive_metastore.password_secret_arn"),
            ("alluxioUiUrl", "alluxio_ui_url"),
            ("alluxioUIUrl", "alluxio_ui_url"),
            ("region", "region"),
            ("", ""),
        ] {
            assert_eq!(snake_case(camel), snake, "{camel}");
        }
    }

    #[test]
    fn types_are_named_after_the_whole_path() {
        for (camel, pascal) in [
            ("ec2.rollingUpdate", "Ec2RollingUpdate"),
            ("s3", "S3"),
            ("hiveMetastore.type", "HiveMetastoreType"),
            ("presto.https", "PrestoHttps"),
            ("", ""),
        ] {
            assert_eq!(pascal_case(camel), pascal, "{camel}");
        }
    }

    #[test]
    fn every_exception_is_needed() {
        for (written, snake) in EXCEPTIONS {
            assert_ne!(derive_snake(written), *snake, "{written} needs no exception");
            let used = FIELDS.iter().any(|field| field.path.split('.').any(|word| word == *written));
            assert!(used, "no field is called {written}");
        }
    }
}
