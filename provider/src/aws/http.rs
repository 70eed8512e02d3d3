//! The HTTP client that all services share: TLS with aws-lc, an optional proxy, an optional bundle of certificates.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use aws_smithy_http_client::proxy::ProxyConfig;
use aws_smithy_http_client::tls::rustls_provider::CryptoMode;
use aws_smithy_http_client::tls::{Provider, TlsContext, TrustStore};
use aws_smithy_http_client::{Builder, ConnectorBuilder};
use aws_smithy_runtime_api::client::http::{
    HttpClient as _, HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::HttpRequest;
use rustls::RootCertStore;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use tokio::sync::Semaphore;

use super::config::AwsConfig;

/// Hosts that are never reached through a proxy: this machine and the metadata services.
const NEVER_PROXIED: &str = "localhost,127.0.0.1,::1,169.254.169.254,169.254.170.2,169.254.170.23";

/// Environment variable that names a file of certificate authorities.
const BUNDLE: &str = "AWS_CA_BUNDLE";
/// Environment variable that overrides the endpoint of all services in the SDK.
const ENDPOINT: &str = "AWS_ENDPOINT_URL";
/// Environment variables that list hosts to reach without the proxy, in order of precedence.
const NO_PROXY: [&str; 2] = ["NO_PROXY", "no_proxy"];

/// Limit on concurrent requests. Each may need a connection, and some systems allow only 1,024 open files per process.
const MAX_REQUESTS: usize = 100;

/// A connector that limits concurrent requests and queues the rest.
#[derive(Debug)]
struct Bounded {
    inner: SharedHttpConnector,
    free: Arc<Semaphore>,
}

impl HttpConnector for Bounded {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let (inner, free) = (self.inner.clone(), self.free.clone());
        HttpConnectorFuture::new(async move {
            let _permit = free.acquire_owned().await;
            inner.call(request).await
        })
    }
}

/// Builds the shared client. It opens no connection until the first call.
///
/// # Errors
/// A setting is invalid. The message names it.
pub fn client(config: &AwsConfig) -> Result<SharedHttpClient, String> {
    let is_plain = is_plain(config);
    // A bundle from the environment is read only if TLS is used. An explicitly configured one is always validated.
    let tls = if is_plain && config.ca_bundle.is_none() { None } else { Some(tls(config)?) };
    let tls = tls.filter(|_| !is_plain);
    let proxy = proxy(config)?;
    let http = Builder::new().build_with_connector_fn(move |settings, components| {
        let mut connector = ConnectorBuilder::default();
        connector.set_connector_settings(settings.cloned());
        connector.set_proxy_config(Some(proxy.clone()));
        if let Some(components) = components {
            connector.set_sleep_impl(components.sleep_impl());
        }
        match &tls {
            Some(tls) => connector.tls_provider(Provider::Rustls(CryptoMode::AwsLc)).tls_context(tls.clone()).build(),
            None => connector.build_http(),
        }
    });
    let free = Arc::new(Semaphore::new(MAX_REQUESTS));
    Ok(http_client_fn(move |settings, components| {
        let inner = http.http_connector(settings, components);
        SharedHttpConnector::new(Bounded { inner, free: free.clone() })
    }))
}

/// Returns whether all calls go to loopback over plain HTTP, as with a simulator or an emulator. TLS setup, which reads
/// all system certificates, is then skipped.
fn is_plain(config: &AwsConfig) -> bool {
    // Other credential sources may need HTTPS.
    let has_keys = config.static_keys.is_some() && config.assume_role.is_none() && config.web_identity.is_none();
    let is_http = |url: &String| url.starts_with("http://") && is_loopback(url);
    has_keys && config.endpoint_url.as_ref().is_some_and(is_http) && config.endpoints.values().all(is_http)
}

fn proxy(config: &AwsConfig) -> Result<ProxyConfig, String> {
    let endpoint = config.endpoint_url.clone().or_else(|| std::env::var(ENDPOINT).ok());
    if endpoint.as_deref().is_some_and(is_loopback) {
        return Ok(ProxyConfig::disabled());
    }
    let Some(url) = &config.http_proxy else { return Ok(ProxyConfig::from_env()) };
    let rules = match NO_PROXY.iter().find_map(|name| std::env::var(name).ok()) {
        Some(rules) => format!("{NEVER_PROXIED},{rules}"),
        None => NEVER_PROXIED.to_owned(),
    };
    // The URL may contain a password, so the message omits it.
    ProxyConfig::all(url.as_str())
        .map(|proxy| proxy.no_proxy(rules))
        .map_err(|_| "httpProxy is not a URL of the form http://HOST:PORT".to_owned())
}

/// Returns the password in a URL such as `http://user:password@host`.
#[must_use]
pub fn password(url: &str) -> Option<&str> {
    let (_, rest) = url.split_once("://")?;
    let (user, _) = rest.rsplit_once('@')?;
    user.split_once(':').map(|(_, password)| password)
}

/// Returns whether a URL names this machine.
#[must_use]
pub fn is_loopback(url: &str) -> bool {
    let Ok(uri) = url.parse::<http::Uri>() else { return false };
    let host = uri.host().unwrap_or_default().trim_start_matches('[').trim_end_matches(']');
    host.eq_ignore_ascii_case("localhost") || host.parse::<std::net::IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

fn tls(config: &AwsConfig) -> Result<TlsContext, String> {
    let mut store = TrustStore::default();
    let environment = || std::env::var_os(BUNDLE).filter(|path| !path.is_empty()).map(PathBuf::from);
    if let Some(path) = config.ca_bundle.clone().or_else(environment) {
        let bundle = read_bundle(&path);
        store.add_pem_certificate(
            bundle.map_err(|why| format!("customCaBundle (AWS_CA_BUNDLE) {} {why}", path.display()))?,
        );
    }
    let context = TlsContext::builder().with_trust_store(store).build();
    context.map_err(|error| format!("the TLS settings cannot be used: {error}"))
}

/// Checks each certificate, because the HTTP client panics on one that it cannot parse.
fn read_bundle(path: &Path) -> Result<String, String> {
    let text = crate::files::read_text(path).map_err(|error| format!("cannot be read: {error}"))?;
    let mut roots = RootCertStore::empty();
    if !CertificateDer::pem_slice_iter(text.as_bytes()).all(|one| one.is_ok_and(|one| roots.add(one).is_ok())) {
        return Err("contains a certificate that cannot be parsed".to_owned());
    }
    if roots.is_empty() { Err("contains no PEM certificate".to_owned()) } else { Ok(text) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::aws::config::{AssumeRole, StaticKeys};

    #[test]
    fn loopback_is_recognised_in_every_spelling() {
        for url in ["http://127.0.0.1:4566", "http://localhost:4566/", "https://[::1]:80", "http://127.9.9.9"] {
            assert!(is_loopback(url), "{url}");
        }
        for url in ["https://cloudformation.us-east-1.amazonaws.com", "http://10.0.0.1", "nonsense", ""] {
            assert!(!is_loopback(url), "{url}");
        }
    }

    #[test]
    fn tls_is_left_out_where_every_call_goes_to_this_machine_over_http() {
        let simulator = AwsConfig {
            endpoint_url: Some("http://127.0.0.1:4566".into()),
            static_keys: Some(StaticKeys::default()),
            ..AwsConfig::default()
        };
        assert!(is_plain(&simulator));
        let elsewhere = [("ec2".to_owned(), "https://ec2.example.com".to_owned())].into();
        assert!(!is_plain(&AwsConfig { endpoints: elsewhere, ..simulator.clone() }));
        assert!(!is_plain(&AwsConfig { endpoint_url: Some("https://localhost:4566".into()), ..simulator.clone() }));
        assert!(!is_plain(&AwsConfig { assume_role: Some(AssumeRole::default()), ..simulator.clone() }));
        assert!(!is_plain(&AwsConfig { static_keys: None, ..simulator }));
    }

    #[test]
    fn the_password_of_a_proxy_is_found() {
        assert_eq!(password("http://user:p@ss:word@proxy:3128"), Some("p@ss:word"));
        assert_eq!(password("http://proxy:3128"), None);
        assert_eq!(password("http://user@proxy:3128"), None);
    }

    #[test]
    fn a_proxy_that_is_no_url_is_refused_without_being_shown() {
        let config = AwsConfig { http_proxy: Some("::pass word::".into()), ..AwsConfig::default() };
        let error = client(&config).expect_err("refused");
        assert!(error.contains("httpProxy") && !error.contains("pass"), "{error}");
    }

    #[test]
    fn a_bundle_without_certificates_is_refused() {
        let path = std::env::temp_dir().join(format!("starburst-bundle-{}.pem", std::process::id()));
        std::fs::write(&path, "not a certificate").expect("written");
        let config = AwsConfig { ca_bundle: Some(path.clone()), ..AwsConfig::default() };
        let error = client(&config).expect_err("refused");
        std::fs::remove_file(path).expect("removed");
        assert!(error.contains("customCaBundle") && error.contains("PEM"), "{error}");
    }
}
