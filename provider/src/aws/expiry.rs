//! Tracks when the current credentials expire. The time is recorded whenever the SDK loads credentials, so it needs no
//! extra request.

use std::sync::{Arc, Mutex};
use std::time::{SystemTime, UNIX_EPOCH};

use aws_config::SdkConfig;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider, future};
use starburst_core::time::Timestamp;

/// Expiry time of the most recently loaded credentials.
#[derive(Debug, Clone, Default)]
pub struct Expiry(Arc<Mutex<Option<SystemTime>>>);

impl Expiry {
    /// Returns the time; `None` for credentials without one, and before the first call.
    #[must_use]
    pub fn get(&self) -> Option<Timestamp> {
        let tracked = self.0.lock().ok().and_then(|tracked| *tracked)?;
        let since = tracked.duration_since(UNIX_EPOCH).ok()?;
        Some(Timestamp(u64::try_from(since.as_millis()).unwrap_or(u64::MAX)))
    }
}

/// Wraps a credential source and records the expiry time.
#[derive(Debug)]
struct ExpiryRecorder {
    source: SharedCredentialsProvider,
    expiry: Expiry,
}

impl ProvideCredentials for ExpiryRecorder {
    fn provide_credentials<'a>(&'a self) -> future::ProvideCredentials<'a>
    where
        Self: 'a,
    {
        future::ProvideCredentials::new(async move {
            let credentials = self.source.provide_credentials().await?;
            if let Ok(mut tracked) = self.expiry.0.lock() {
                *tracked = credentials.expiry();
            }
            Ok(credentials)
        })
    }
}

/// Adds expiry tracking to a configuration, and returns it with a handle for reading the time.
#[must_use]
pub fn tracked(sdk: SdkConfig) -> (SdkConfig, Expiry) {
    let expiry = Expiry::default();
    let Some(source) = sdk.credentials_provider() else { return (sdk, expiry) };
    let recorder = ExpiryRecorder { source, expiry: expiry.clone() };
    let tracked = sdk.to_builder().credentials_provider(SharedCredentialsProvider::new(recorder)).build();
    (tracked, expiry)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use aws_credential_types::Credentials;

    use super::*;

    #[tokio::test]
    async fn expiry_is_known_after_credentials_resolve() {
        let until = UNIX_EPOCH + Duration::from_secs(1_800_000_000);
        for (given, expected) in [(Some(until), Some(Timestamp(1_800_000_000_000))), (None, None)] {
            let keys = Credentials::new("AKID", "secret", None, given, "test");
            let sdk = SdkConfig::builder().credentials_provider(SharedCredentialsProvider::new(keys)).build();
            let (sdk, expiry) = tracked(sdk);
            assert_eq!(expiry.get(), None, "nothing is resolved before the first call");
            let source = sdk.credentials_provider().expect("a source");
            assert_eq!(source.provide_credentials().await.expect("credentials").access_key_id(), "AKID");
            assert_eq!(expiry.get(), expected);
        }
    }
}
