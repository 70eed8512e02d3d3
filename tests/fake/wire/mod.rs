//! The simulator's HTTP/1.1 interface on loopback, with the Query, EC2, JSON 1.1 and S3 protocols.

pub mod query;
pub mod server;
pub mod xml;

pub use server::{Server, serve, serve_on};
