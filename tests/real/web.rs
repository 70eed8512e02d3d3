//! A small HTTP server that passes the client's address to its handler.

use std::convert::Infallible;
use std::future::Future;
use std::net::{IpAddr, SocketAddr};

use anyhow::{Context, Result};
use bytes::Bytes;
use http::{Request, Response};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use tokio_rustls::TlsAcceptor;

/// A buffered or streamed response.
pub type Answer = Response<UnsyncBoxBody<Bytes, std::io::Error>>;

/// A running server; it stops when dropped.
#[derive(Debug)]
pub struct Web(JoinHandle<()>);

impl Drop for Web {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Builds a buffered response.
pub fn answer(status: u16, kind: &str, body: impl Into<Bytes>) -> Answer {
    let body = Full::new(body.into()).map_err(|never: Infallible| match never {}).boxed_unsync();
    let mut answer = Response::new(body);
    *answer.status_mut() = http::StatusCode::from_u16(status).unwrap_or_default();
    if let Ok(kind) = kind.parse() {
        answer.headers_mut().insert(http::header::CONTENT_TYPE, kind);
    }
    answer
}

/// Serves on this address, with or without TLS. If `handle` returns `None`, the connection is reset.
pub async fn serve<F, R>(address: SocketAddr, tls: Option<TlsAcceptor>, handle: F) -> Result<Web>
where
    F: Fn(IpAddr, Request<Incoming>) -> R + Clone + Send + Sync + 'static,
    R: Future<Output: Into<Option<Answer>>> + Send + 'static,
{
    let listener = TcpListener::bind(address).await.with_context(|| format!("listening on {address}"))?;
    Ok(Web(tokio::spawn(async move {
        let mut connections = tokio::task::JoinSet::new();
        loop {
            let accepted = tokio::select! {
                accepted = listener.accept() => accepted,
                Some(_) = connections.join_next() => continue,
            };
            let Ok((stream, peer)) = accepted else { continue };
            let _ = stream.set_nodelay(true);
            let (handle, tls) = (handle.clone(), tls.clone());
            connections.spawn(async move {
                let service = service_fn(move |request| {
                    let answered = handle(peer.ip(), request);
                    async move { answered.await.into().ok_or("reset") }
                });
                // An error here means that the client disconnected.
                let server = hyper::server::conn::http1::Builder::new();
                let _ = match tls {
                    None => server.serve_connection(TokioIo::new(stream), service).await,
                    Some(tls) => {
                        let Ok(stream) = tls.accept(stream).await else { return };
                        server.serve_connection(TokioIo::new(stream), service).await
                    }
                };
            });
        }
    })))
}
