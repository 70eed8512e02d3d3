//! One statement over Trino's client protocol. Talks to one host only: it uses no proxy and follows no redirect.
//!
//! Source: Trino, "Client REST API".

use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::time::{Duration, Instant};

use reqwest::{Certificate, Client, RequestBuilder, Response, StatusCode, Url};
use serde::Deserialize;
use serde_json::Value as Json;

use super::login::{Challenge, Login, PASSWORD};
use super::text::printable;

/// A table is printed whole, so all its rows are in memory.
pub const MOST_ROWS: usize = 10_000;
/// A security group drops packets without an answer, so a closed way shows only by this time passing.
const PROBE: Duration = Duration::from_secs(3);
/// Trino answers each request within seconds, also while the query waits.
const REQUEST: Duration = Duration::from_secs(120);
/// Statuses after which the protocol wants the same request again.
const BUSY: [u16; 4] = [429, 502, 503, 504];
const PAUSE_WHILE_BUSY: Duration = Duration::from_millis(100);
/// As long as Trino keeps a login open.
const LOGIN: Duration = Duration::from_secs(15 * 60);
const BETWEEN_REPORTS: Duration = Duration::from_secs(10);

/// A coordinator.
pub struct Trino {
    http: Client,
    /// With the address that is connected to.
    place: Url,
    /// The same with the cluster's name, for which the certificate is.
    base: Url,
    /// For other clients: the name stands only for the private address.
    shown: Url,
    /// The next page of a query that has not ended, and its user.
    running: Option<(Url, Login)>,
}

/// The result of a statement.
#[derive(Debug, Default)]
pub struct Answer {
    pub columns: Vec<String>,
    pub rows: Vec<Vec<Json>>,
    /// Whether there are more than [`MOST_ROWS`].
    pub is_cut: bool,
    /// What a statement that changes something did, such as `CREATE SCHEMA`.
    pub update: Option<String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Page {
    next_uri: Option<String>,
    columns: Option<Vec<Column>>,
    data: Option<Vec<Vec<Json>>>,
    update_type: Option<String>,
    stats: Json,
    error: Option<Json>,
}

#[derive(Debug, Deserialize)]
struct Column {
    name: String,
}

impl Trino {
    /// Returns the coordinator at `place`. `named` is the cluster's own URL, and `private` its address.
    pub fn new(place: &Url, named: &Url, private: Option<&str>, authorities: Option<&Path>) -> Result<Self, String> {
        // Another part of the process may have chosen the same provider already.
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let mut http = Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none()).timeout(REQUEST);
        let mut base = place.clone();
        if let (Some(name), Some(Ok(address))) = (named.domain(), place.host_str().map(str::parse::<IpAddr>)) {
            http = http.resolve(name, SocketAddr::new(address, 0));
            base.set_host(Some(name)).map_err(|error| error.to_string())?;
        }
        if let Some(file) = authorities {
            let pem = crate::files::read_text(file).map_err(|error| format!("{}: {error}", file.display()))?;
            let found = Certificate::from_pem_bundle(pem.as_bytes()).ok().filter(|found| !found.is_empty());
            http = http.tls_certs_only(found.ok_or_else(|| format!("{} holds no certificate as PEM", file.display()))?);
        }
        let shown = if place.host_str() == private { base.clone() } else { place.clone() };
        Ok(Self {
            http: http.build().map_err(|error| cause(&error))?,
            place: place.clone(),
            base,
            shown,
            running: None,
        })
    }

    pub fn is_encrypted(&self) -> bool {
        self.base.scheme() == "https"
    }

    /// Returns the URL as clients take it.
    pub fn url(&self) -> &str {
        self.shown.as_str().trim_end_matches('/')
    }

    /// Returns the id of the node that answers. Over HTTPS it only connects: without a statement, the
    /// certificate is for the user's own client to judge.
    pub async fn node_id(&self) -> Result<Option<String>, String> {
        let asked = async {
            if self.is_encrypted() {
                let addresses = self.place.socket_addrs(|| None).map_err(|error| error.to_string())?;
                let connected = tokio::net::TcpStream::connect(addresses.as_slice()).await;
                return connected.map(|_| None).map_err(|error| error.to_string());
            }
            let status = answer(self.http.get(self.at("/v1/status"))).await?;
            let status: Json = serde_json::from_slice(&status).unwrap_or_default();
            status["nodeId"].as_str().map(|id| Some(id.to_owned())).ok_or_else(|| "it is not Trino".to_owned())
        };
        let url = self.url();
        let answered = tokio::time::timeout(PROBE, asked).await;
        answered.map_err(|_| format!("{url} does not answer within {PROBE:?}"))?.map_err(|why| format!("{url}: {why}"))
    }

    /// Runs a statement. If that is given up or cut, [`Self::cancel`] ends the query.
    pub async fn run(&mut self, login: Login, statement: &str) -> Result<Answer, String> {
        let login = if self.is_encrypted() && !login.has_proof() { self.log_in(login).await? } else { login };
        // Trino refuses the semicolon that its own command line wants.
        let statement = statement.trim_end().trim_end_matches(';').to_owned();
        let mut request = self.http.post(self.at("/v1/statement")).body(statement);
        let (mut result, began, mut reported) = (Answer::default(), Instant::now(), Instant::now());
        loop {
            let page = self.page(login.sign(request)).await?;
            let next = page.next_uri.as_deref().map(Url::parse).transpose().map_err(|_| "Trino names no next page")?;
            self.running = next.map(|next| (self.at(next.path()), login.clone()));
            if let Some(error) = page.error {
                return Err(format!(
                    "the statement failed: {}",
                    printable(error["message"].as_str().unwrap_or("no reason"))
                ));
            }
            if let Some(columns) = page.columns {
                result.columns = columns.into_iter().map(|column| column.name).collect();
            }
            result.update = page.update_type.or(result.update);
            result.rows.extend(page.data.unwrap_or_default());
            result.is_cut = result.rows.len() > MOST_ROWS;
            result.rows.truncate(MOST_ROWS);
            let Some((next, _)) = self.running.as_ref().filter(|_| !result.is_cut) else { return Ok(result) };
            if reported.elapsed() >= BETWEEN_REPORTS {
                reported = Instant::now();
                let state = printable(page.stats["state"].as_str().unwrap_or("RUNNING"));
                eprintln!("The query is {state} after {} s.", began.elapsed().as_secs());
            }
            request = self.http.get(next.clone());
        }
    }

    /// Returns the same user if Trino asks for no login, and else the person who logs in with a browser.
    async fn log_in(&self, user: Login) -> Result<Login, String> {
        let asked = send(user.sign(self.http.get(self.at("/v1/query")))).await.map_err(|why| self.failed(&why))?;
        if asked.status() != StatusCode::UNAUTHORIZED {
            return Ok(user);
        }
        let challenge = Challenge::of(asked.headers());
        let Challenge { page, mut token } = challenge
            .ok_or_else(|| format!("the cluster asks for a password: set {PASSWORD}, and give the user with --user"))?;
        eprintln!("Log in at {page}\nFor a login by password, set {PASSWORD} instead.");
        // Each request waits some seconds for the login.
        let deadline = Instant::now() + LOGIN;
        while Instant::now() < deadline {
            let said = answer(self.http.get(self.at(token.path()))).await.map_err(|why| self.failed(&why))?;
            let said: Json = serde_json::from_slice(&said).unwrap_or_default();
            if let Some(token) = said["token"].as_str() {
                return Login::of_token(token);
            }
            let next = said["nextUri"].as_str().and_then(|next| Url::parse(next).ok());
            token = next.ok_or_else(|| {
                format!("the login failed: {}", printable(said["error"].as_str().unwrap_or("no reason")))
            })?;
        }
        Err(format!("nobody logged in within {} minutes", LOGIN.as_secs() / 60))
    }

    fn failed(&self, why: &str) -> String {
        let hint = match why {
            _ if why.contains("UnknownIssuer") => "\n  give the certificate's authority with --ca-file",
            _ if why.contains("not valid for name") => {
                "\n  the cluster needs a DNS name for which its certificate is valid"
            }
            _ => "",
        };
        format!("{}: {why}{hint}", self.url())
    }

    /// Ends the query that is still running, if there is one.
    pub async fn cancel(self) {
        if let Some((next, login)) = self.running {
            let _ = login.sign(self.http.delete(next)).timeout(PROBE).send().await;
        }
    }

    async fn page(&self, request: RequestBuilder) -> Result<Page, String> {
        let body = answer(request).await.map_err(|why| self.failed(&why))?;
        serde_json::from_slice(&body).map_err(|error| format!("the answer of {} cannot be read: {error}", self.url()))
    }

    fn at(&self, path: &str) -> Url {
        let mut url = self.base.clone();
        url.set_path(path);
        url
    }
}

async fn send(request: RequestBuilder) -> Result<Response, String> {
    let deadline = Instant::now() + REQUEST;
    loop {
        let again = request.try_clone().ok_or("the user name cannot be sent in a header")?;
        let response = again.send().await.map_err(|error| cause(&error))?;
        if !BUSY.contains(&response.status().as_u16()) || Instant::now() >= deadline {
            return Ok(response);
        }
        tokio::time::sleep(PAUSE_WHILE_BUSY).await;
    }
}

async fn answer(request: RequestBuilder) -> Result<Vec<u8>, String> {
    let response = send(request).await?;
    let status = response.status();
    let body = response.bytes().await.map_err(|error| cause(&error))?;
    if status.is_success() {
        return Ok(body.into());
    }
    let words: String = String::from_utf8_lossy(&body).lines().next().unwrap_or_default().chars().take(200).collect();
    Err(format!("{status} {}", printable(&words)).trim_end().to_owned())
}

/// Returns the innermost error. The outer ones only repeat the URL.
fn cause(error: &(dyn std::error::Error + 'static)) -> String {
    std::iter::successors(Some(error), |error| error.source()).last().unwrap_or(error).to_string()
}
