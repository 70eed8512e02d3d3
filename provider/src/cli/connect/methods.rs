//! Connects to the coordinator directly or through Session Manager. On failure, names the inputs that enable access.

use std::time::Duration;

use futures_util::future::select_ok;
use reqwest::Url;
use starburst_core::cluster::CoordinatorEndpoint;
use starburst_core::failure::{Client, Message};
use starburst_core::stack::status::StackStatus;
use starburst_schema::fields::{ec2, presto};

use super::trino::Trino;
use super::tunnel::Tunnel;
use super::{Connect, ConnectionMethod};

/// Time allowed for the coordinator to respond through a new session.
const SESSION_START: Duration = Duration::from_secs(60);
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

/// The cluster to connect to, and the user's options.
pub struct Search<'a> {
    pub connect: &'a Connect,
    pub coordinator_endpoint: &'a CoordinatorEndpoint,
    pub region: &'a str,
    pub client: Client,
}

impl Search<'_> {
    /// Connects to a responding coordinator. Any session that it starts is left in `tunnel`, even after an error.
    pub async fn reach(&self, tunnel: &mut Option<Tunnel>) -> Result<Trino, String> {
        let named = self.url()?;
        // On this machine the DNS name may not resolve, or may resolve to another address.
        let url =
            self.coordinator_endpoint.address.as_deref().and_then(|address| at(&named, address, None)).unwrap_or(named);
        let mut tried = Vec::new();
        let status = &self.coordinator_endpoint.status;
        if StackStatus::from(status.as_str()).is_busy() {
            tried.push(format!(
                "the stack is in {status}, so no coordinator may be ready; `status` shows that. If one is:"
            ));
        }
        if self.connect.via != Some(ConnectionMethod::SessionManager) {
            match self.by_network(&url).await {
                Ok(trino) => return Ok(trino),
                Err(why) => tried.push(format!("network: {why}\n    {}", self.enable_hint(ConnectionMethod::Network))),
            }
        }
        let is_off = self.coordinator_endpoint.offers_sessions == Some(false);
        // A custom role may allow sessions even if the input is off.
        if self.connect.via.map_or(!is_off, |method| method == ConnectionMethod::SessionManager) {
            match self.by_session(&url, tunnel).await {
                Ok(trino) => return Ok(trino),
                Err(why) => tried.push(format!("Session Manager: {why}")),
            }
        } else if self.connect.via.is_none() {
            tried.push("Session Manager: it is off for this cluster".to_owned());
        }
        if is_off && self.connect.via != Some(ConnectionMethod::Network) {
            tried.push(format!("  {}", self.enable_hint(ConnectionMethod::SessionManager)));
        }
        Err(format!("{} cannot be reached from this machine\n  {}", self.connect.stack, tried.join("\n  ")))
    }

    fn url(&self) -> Result<Url, String> {
        let stack = &self.connect.stack;
        let url = self.coordinator_endpoint.url.as_deref().and_then(|url| Url::parse(url).ok());
        url.filter(|url| matches!(url.scheme(), "http" | "https")).ok_or_else(|| {
            let status = &self.coordinator_endpoint.status;
            format!("stack {stack} ({status}) has no output with the URL of a coordinator; a new cluster has it once it is created")
        })
    }

    async fn by_network(&self, url: &Url) -> Result<Trino, String> {
        let public = self.coordinator_endpoint.public_address.as_deref().and_then(|address| at(url, address, None));
        let urls: Vec<Url> = [url.clone()].into_iter().chain(public).collect();
        let first = select_ok(urls.iter().map(|url| Box::pin(self.probe(url)))).await;
        first.map(|(trino, _)| trino)
    }

    async fn by_session(&self, url: &Url, tunnel: &mut Option<Tunnel>) -> Result<Trino, String> {
        let node = self.coordinator_endpoint.serving.as_deref().ok_or("no coordinator is in service")?;
        eprintln!("Starting a Session Manager session on {node}.");
        let flags = self.connect.aws.flags_for_aws(self.region);
        let tunnel = tunnel.insert(Tunnel::open(node, url, self.connect.port, &flags)?);
        let local = at(url, "127.0.0.1", Some(tunnel.port())).ok_or("the cluster's URL has no host")?;
        let deadline = tokio::time::Instant::now() + SESSION_START;
        let connected = async {
            loop {
                match self.probe(&local).await {
                    Err(_) if tokio::time::Instant::now() < deadline => tokio::time::sleep(RETRY_INTERVAL).await,
                    result => return result,
                }
            }
        };
        tokio::select! {
            result = connected => result,
            why = tunnel.ended() => Err(why),
        }
    }

    /// Another network can have the same private address, so the server has to be one of the cluster's coordinators.
    /// Only the bundled template is known to name a node after its instance.
    async fn probe(&self, url: &Url) -> Result<Trino, String> {
        let trino = Trino::new(
            url,
            &self.url()?,
            self.coordinator_endpoint.address.as_deref(),
            self.connect.ca_file.as_deref(),
        )?;
        let is_bundled = self.coordinator_endpoint.offers_sessions.is_some();
        match trino.node_id().await? {
            Some(id) if is_bundled && !self.coordinator_endpoint.coordinators.contains(&id) => {
                Err(format!("the Trino at {} belongs to another cluster", trino.url()))
            }
            _ => Ok(trino),
        }
    }

    fn enable_hint(&self, method: ConnectionMethod) -> String {
        let message = match method {
            ConnectionMethod::Network => Message::new("to enable it, set ")
                .field(&presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP)
                .text(" and list this machine's network in ")
                .field(&presto::EXTERNAL_ACCESS_CIDRS)
                .text("; this does not replace any nodes"),
            ConnectionMethod::SessionManager => Message::new("to enable it, set ")
                .field(&ec2::SESSION_MANAGER)
                .text("; this needs no open port, but replaces coordinators and workers"),
        };
        message.render(self.client)
    }
}

/// Returns the URL with another host and, if one is given, another port.
fn at(url: &Url, host: &str, port: Option<u16>) -> Option<Url> {
    let mut moved = url.clone();
    moved.set_host(Some(host)).ok()?;
    moved.set_port(port.or(url.port())).ok()?;
    Some(moved)
}
