//! The endpoint of all AWS services. S3 and Glue have their own servers, and the simulator answers the rest.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use anyhow::Result;
use fake_aws::World;
use http::Request;
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use tokio_rustls::TlsAcceptor;

use super::glue::Glue;
use super::network::HOST_ADDRESS;
use super::s3::S3;
use super::web::{Answer, Web, serve};

/// Port on the host address.
const PORT: u16 = 8000;

/// Returns the endpoint's URL.
#[must_use]
pub fn url() -> String {
    format!("http://{HOST_ADDRESS}:{PORT}")
}

/// The services behind the endpoint.
#[derive(Clone)]
pub struct Services {
    pub simulator: Arc<World>,
    pub s3: Arc<S3>,
    pub glue: Option<Arc<Glue>>,
}

impl Services {
    /// Serves them at [`url`], or with TLS under the host names of S3 and Glue.
    pub async fn start(&self, tls: Option<TlsAcceptor>) -> Result<Web> {
        let (services, port) = (self.clone(), if tls.is_some() { 443 } else { PORT });
        serve(SocketAddr::from((HOST_ADDRESS, port)), tls, move |peer, request| services.clone().answer(peer, request))
            .await
    }

    async fn answer(self, peer: IpAddr, request: Request<Incoming>) -> Option<Answer> {
        let header = |name: &str| request.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let is_for = |service: &str| header("authorization").contains(&format!("/{service}/aws4_request"));
        match self.glue {
            Some(glue) if is_for("glue") => glue.answer(peer, request).await,
            _ if is_for("s3") || super::s3::hosts::parse(header("host")).is_some() => {
                Some(self.s3.answer(peer, request).await)
            }
            _ => {
                let response = fake_aws::wire::server::handle(self.simulator, peer, request).await.ok()?;
                Some(response.map(|body| body.map_err(|never| match never {}).boxed_unsync()))
            }
        }
    }
}
