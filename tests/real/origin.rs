//! The public sites from which nodes download Trino and Alluxio, under their real names. Without an [`Origin`], nodes
//! have no internet access.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::{Context, Result};
use http::{Method, Request, StatusCode};
use hyper::body::Incoming;
use real_clients::node_packages::{ALLUXIO_ARCHIVE, DEFAULT_RELEASE};
use real_clients::place;
use starburst_core::template::{packages, releases};

use super::authority::Authority;
use super::network::HOST_ADDRESS;
use super::s3::{self, Link, hosts};
use super::web::{Answer, Web, answer, serve};
use super::{Program, RealWorld};

const PORT: u16 = 8443;
const HOSTS: [&str; 2] = ["github.com", "downloads.alluxio.io"];

/// How the sites answer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Service {
    #[default]
    Normal,
    /// Status 429 for each request of a range, as from a site that limits its connections.
    RefusesRanges,
    /// Status 503 for all requests.
    Down,
}

#[derive(Default)]
struct State {
    service: Service,
    link: Link,
    sent: BTreeMap<String, u64>,
    refusals: u32,
}

/// Serves the archives in a folder by their names, whatever the rest of the path is.
pub struct Origin {
    folder: PathBuf,
    state: Arc<Mutex<State>>,
    _server: Web,
}

impl Origin {
    /// Nodes that launch from now on reach it.
    pub fn start(base: &Path, world: &RealWorld, folder: &Path) -> Result<Self> {
        let authority = Authority::new()?;
        let routes = HOSTS.map(|host| format!("connect-to = {host}:443:{HOST_ADDRESS}:{PORT}\n")).concat();
        fs::write(base.join(hosts::FOLDER).join("origin.pem"), &authority.pem)?;
        fs::write(base.join(hosts::FOLDER).join("curlrc"), format!("{routes}cacert = /root/origin.pem\n"))?;
        let tls = hosts::acceptor(&authority, &HOSTS.map(str::to_owned))?;
        let (state, folder) = (Arc::<Mutex<State>>::default(), folder.to_path_buf());
        let shared = (Arc::clone(&state), folder.clone());
        let handle = move |_, request| std::future::ready(respond(&shared.0, &shared.1, &request));
        let server = world.block_on(serve(SocketAddr::from((HOST_ADDRESS, PORT)), Some(tls), handle))?;
        Ok(Self { folder, state, _server: server })
    }

    /// Returns the names of the two archives.
    #[must_use]
    pub fn archives() -> [String; 2] {
        [releases::file(DEFAULT_RELEASE), ALLUXIO_ARCHIVE.to_owned()]
    }

    /// Makes a program download the archives from their default URIs. It needs only their checksums here.
    pub fn used_by(&self, program: Program) -> Result<Program> {
        let alluxio = packages::defaults().into_iter().find(|package| package.file() == ALLUXIO_ARCHIVE);
        let [of_trino, of_alluxio] = Self::archives().map(|name| place::sha256(&self.folder.join(name)));
        Ok(program
            .without("packages")
            .with("presto.packageSha256", of_trino?)
            .with("alluxio.packageUri", alluxio.context("Alluxio is a default package")?.uri)
            .with("alluxio.packageSha256", of_alluxio?))
    }

    pub fn set_service(&self, service: Service) {
        lock(&self.state).service = service;
    }

    /// Limits the speed of each later connection.
    pub fn set_speed(&self, bytes_per_second: u32) {
        lock(&self.state).link.bytes_per_second = Some(bytes_per_second);
    }

    /// Returns how many ranges it has refused.
    #[must_use]
    pub fn refusals(&self) -> u32 {
        lock(&self.state).refusals
    }

    /// Returns how many times it has sent each of the [`Self::archives`] since the last call.
    pub fn take_downloads(&self) -> Result<[f64; 2]> {
        let sent = std::mem::take(&mut lock(&self.state).sent);
        let [trino, alluxio] = Self::archives().map(|name| {
            let size = self.folder.join(&name).metadata()?.len();
            anyhow::Ok(sent.get(&name).copied().unwrap_or_default() as f64 / size as f64)
        });
        Ok([trino?, alluxio?])
    }
}

fn respond(state: &Arc<Mutex<State>>, folder: &Path, request: &Request<Incoming>) -> Answer {
    let refusal = |status| answer(status, "text/plain", "");
    let name = request.uri().path().rsplit('/').next().unwrap_or_default().to_owned();
    let range = request.headers().get("range").and_then(|value| value.to_str().ok()).unwrap_or_default();
    let State { service, link, .. } = *lock(state);
    match service {
        Service::Down => return refusal(503),
        Service::RefusesRanges if !range.is_empty() => {
            lock(state).refusals += 1;
            return refusal(429);
        }
        _ => {}
    }
    let Ok((size, file)) = File::open(folder.join(&name)).and_then(|file| Ok((file.metadata()?.len(), file))) else {
        return refusal(404);
    };
    let Ok((from, to)) = s3::range(range, size) else { return refusal(416) };
    let state = Arc::clone(state);
    let count = move |bytes| *lock(&state).sent.entry(name.clone()).or_default() += bytes;
    let length = if request.method() == Method::HEAD { 0 } else { to + 1 - from };
    let mut out = link.send(file, from, length, count);
    out.headers_mut().insert("content-length", (to + 1 - from).into());
    if !range.is_empty() {
        *out.status_mut() = StatusCode::PARTIAL_CONTENT;
        s3::set(&mut out, "content-range", &format!("bytes {from}-{to}/{size}"));
    }
    out
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}
