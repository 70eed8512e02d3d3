//! The credentials that S3 and Glue accept: the user's, and the temporary ones that the metadata service issues.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

use http::HeaderMap;
use sha2::{Digest as _, Sha256};

/// The access key ID and secret key of the user, who may do everything.
pub const USER: (&str, &str) = ("AKIAMODELOFAWS000001", "a-key-for-the-model");

/// The credentials of an instance role, or of the user.
#[derive(Debug, Clone)]
pub struct Keys {
    /// Access key ID, with the `ASIA` prefix of temporary keys.
    pub id: String,
    /// Secret access key.
    pub secret: String,
    /// Session token, required with every request.
    pub token: String,
    pub expires: SystemTime,
    /// The instance they were issued to; `None` for the user.
    pub instance: Option<String>,
}

/// All issued credentials.
#[derive(Debug)]
pub struct Vault {
    keys: Mutex<BTreeMap<String, Keys>>,
    life: Duration,
}

impl Vault {
    /// `life` is the lifetime of credentials. On AWS it is about six hours, and they are rotated before they expire.
    #[must_use]
    pub fn new(life: Duration) -> Self {
        Self { keys: Mutex::default(), life }
    }

    fn keys(&self) -> MutexGuard<'_, BTreeMap<String, Keys>> {
        self.keys.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns an instance's current credentials, rotating them when a third of their lifetime is left.
    #[must_use]
    pub fn of(&self, instance: &str) -> Keys {
        let mut all = self.keys();
        let now = SystemTime::now();
        let fresh = |keys: &&Keys| keys.instance.as_deref() == Some(instance) && keys.expires > now + self.life / 3;
        if let Some(found) = all.values().find(fresh) {
            return found.clone();
        }
        let seed = format!("{instance} {} {now:?}", all.len());
        let hex = |salt: &str| -> String { hex::encode_upper(Sha256::digest(format!("{salt} {seed}"))) };
        let keys = Keys {
            id: format!("ASIA{}", &hex("id")[..16]),
            secret: hex("secret")[..40].to_owned(),
            token: format!("{}{}", hex("token"), hex("more")),
            expires: now + self.life,
            instance: Some(instance.to_owned()),
        };
        all.insert(keys.id.clone(), keys.clone());
        keys
    }

    /// Returns the unexpired credentials that a request names.
    ///
    /// # Errors
    ///
    /// The S3 error code: `AccessDenied`, `InvalidAccessKeyId`, `InvalidToken`, `ExpiredToken`.
    pub fn of_request(&self, headers: &HeaderMap) -> Result<Keys, &'static str> {
        let header = |name: &str| headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let (_, credential) = header("authorization").split_once("Credential=").ok_or("AccessDenied")?;
        let (id, token) = (credential.split('/').next().unwrap_or_default(), header("x-amz-security-token"));
        if id == USER.0 {
            let (id, secret, expires) = (id.to_owned(), USER.1.to_owned(), SystemTime::now() + self.life);
            return Ok(Keys { id, secret, token: String::new(), expires, instance: None });
        }
        let all = self.keys();
        let found = all.get(id).ok_or("InvalidAccessKeyId")?;
        if found.token != token {
            return Err("InvalidToken");
        }
        if found.expires < SystemTime::now() { Err("ExpiredToken") } else { Ok(found.clone()) }
    }
}
