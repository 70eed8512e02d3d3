//! Authentication for `connect`, by password or in the user's browser.
//!
//! Source: Trino, "OAuth 2.0 authentication", and the token exchange of its own clients.

use base64::Engine as _;
use reqwest::header::{AUTHORIZATION, HeaderMap, HeaderValue, WWW_AUTHENTICATE};
use reqwest::{RequestBuilder, Url};

/// Environment variable for the password, as in the Trino CLI.
pub const PASSWORD: &str = "TRINO_PASSWORD";
const SOURCE: &str = "starburst-connect";

/// The identity that runs a statement.
#[derive(Clone)]
pub struct Login {
    user: String,
    /// A password or a token. Either one identifies the user.
    authorization: Option<HeaderValue>,
    is_presto: bool,
}

impl Login {
    /// Creates a login with an optional password. Trino decodes the user name and password as ISO-8859-1.
    pub fn new(user: String, password: Option<&str>) -> Result<Self, String> {
        let basic = |password| {
            let pair: Result<Vec<u8>, _> = format!("{user}:{password}").chars().map(u8::try_from).collect();
            let pair = pair.map_err(|_| "Trino accepts only ISO-8859-1 characters in the user name and password")?;
            secret(&format!("Basic {}", base64::engine::general_purpose::STANDARD.encode(pair)))
        };
        Ok(Self { authorization: password.map(basic).transpose()?, user, is_presto: false })
    }

    /// Creates a login from a token issued by the identity provider.
    pub fn of_token(token: &str) -> Result<Self, String> {
        Ok(Self { user: String::new(), authorization: Some(secret(&format!("Bearer {token}"))?), is_presto: false })
    }

    /// Returns the same login with the headers of PrestoDB and PrestoSQL.
    pub fn for_presto(self) -> Self {
        Self { is_presto: true, ..self }
    }

    /// Returns whether requests carry a password or a token.
    pub fn has_credentials(&self) -> bool {
        self.authorization.is_some()
    }

    pub fn sign(&self, request: RequestBuilder) -> RequestBuilder {
        if self.is_presto {
            let request = request.header("X-Presto-Source", SOURCE).header("X-Presto-User", &self.user);
            return self.authorization.iter().fold(request, |request, value| request.header(AUTHORIZATION, value));
        }
        let request = request.header("X-Trino-Source", SOURCE);
        match &self.authorization {
            Some(authorization) => request.header(AUTHORIZATION, authorization),
            None => request.header("X-Trino-User", &self.user),
        }
    }
}

fn secret(text: &str) -> Result<HeaderValue, String> {
    let mut value = HeaderValue::from_str(text).map_err(|_| "the token cannot be sent in a header")?;
    value.set_sensitive(true);
    Ok(value)
}

/// An OAuth 2.0 challenge: the login page, and the URL to poll for the token.
pub struct Challenge {
    pub page: Url,
    pub token: Url,
}

impl Challenge {
    /// Parses the headers of a 401 response. Returns `None` if Trino does not offer browser login.
    pub fn of(headers: &HeaderMap) -> Option<Self> {
        let url = |name: &str| {
            let mut offers = headers.get_all(WWW_AUTHENTICATE).iter().filter_map(|offer| offer.to_str().ok());
            offers.find_map(|offer| Url::parse(offer.split_once(&format!("{name}=\""))?.1.split('"').next()?).ok())
        };
        Some(Self { page: url("x_redirect_server")?, token: url("x_token_server")? })
    }
}
