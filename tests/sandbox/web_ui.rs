//! Forwards a port on the host's loopback address to the coordinator. A Unix socket in the sandbox's folder carries the
//! connections into its network namespace.

use std::fs::File;
use std::net::Ipv4Addr;
use std::os::fd::AsRawFd as _;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, Result};
use fake_aws::World;
use serde_json::json;
use tokio::io::{AsyncWriteExt as _, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream, UnixListener, UnixStream};
use tokio::runtime::{Builder, Runtime};

const USUAL_PORT: u16 = 8080;
const NO_CLUSTER: &[u8] = b"HTTP/1.0 503 Service Unavailable\r\n\r\nNo coordinator is running in the sandbox.\n";

/// The host's side. It stops on drop.
pub struct Listening {
    pub port: u16,
    _runtime: Runtime,
}

/// Listens on the host.
pub fn listen(port: Option<u16>, folder: &Path) -> Result<Listening> {
    let (runtime, folder) = (runtime()?, Arc::new(File::open(folder)?));
    let bind = |port| runtime.block_on(TcpListener::bind((Ipv4Addr::LOCALHOST, port)));
    let listener = match port {
        Some(port) => bind(port).with_context(|| format!("port {port} cannot be used; choose another with --port"))?,
        None => bind(USUAL_PORT).or_else(|_| bind(0))?,
    };
    let port = listener.local_addr()?.port();
    runtime.spawn(async move {
        while let Ok((mut browser, _)) = listener.accept().await {
            let socket = socket(&folder);
            tokio::spawn(
                async move { copy_bidirectional(&mut browser, &mut UnixStream::connect(socket).await?).await },
            );
        }
    });
    Ok(Listening { port, _runtime: runtime })
}

/// Passes connections on to the first cluster, until the result is dropped.
pub fn forward(folder: &Path, simulator: Arc<World>) -> Result<Runtime> {
    let (runtime, folder) = (runtime()?, File::open(folder)?);
    let listener = runtime.block_on(async { UnixListener::bind(socket(&folder)) })?;
    runtime.spawn(async move {
        while let Ok((mut browser, _)) = listener.accept().await {
            let address = coordinator(&simulator).unwrap_or_default();
            tokio::spawn(async move {
                match TcpStream::connect(address).await {
                    Ok(mut coordinator) => copy_bidirectional(&mut browser, &mut coordinator).await.map(drop),
                    Err(_) => browser.write_all(NO_CLUSTER).await,
                }
            });
        }
    });
    Ok(runtime)
}

fn runtime() -> Result<Runtime> {
    Ok(Builder::new_multi_thread().worker_threads(1).enable_all().build()?)
}

/// Returns the socket's path. The folder's own path can exceed the limit of 107 bytes.
fn socket(folder: &File) -> String {
    format!("/proc/self/fd/{}/web-ui", folder.as_raw_fd())
}

/// Returns the address and port of a cluster's clients.
fn coordinator(simulator: &World) -> Option<String> {
    let stacks = simulator.call("cloudformation", "DescribeStacks", json!({})).ok()?;
    stacks["Stacks"].as_array()?.iter().find_map(|stack| {
        let output =
            |key| stack["Outputs"].as_array()?.iter().find(|one| one["OutputKey"] == key)?["OutputValue"].as_str();
        Some(format!("{}:{}", output("PrestoAddress")?, output("PrestoCoordinatorURL")?.rsplit(':').next()?))
    })
}
