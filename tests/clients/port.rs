//! Reserves a loopback port for a server that cannot choose one itself.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};

use anyhow::{Context, Result};

/// A port that the system assigns to no other socket while this value exists.
///
/// An accepted connection occupies the port. It has no listener, so a server that sets `SO_REUSEADDR` can bind it.
#[derive(Debug)]
pub struct ReservedPort {
    /// The loopback address with the port.
    pub address: SocketAddr,
    _connection: [TcpStream; 2],
}

impl ReservedPort {
    /// Reserves any free port.
    pub fn new() -> Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).context("finding a free port")?;
        let address = listener.local_addr()?;
        Ok(Self { address, _connection: [TcpStream::connect(address)?, listener.accept()?.0] })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reserved_port_is_not_reassigned() -> Result<()> {
        let reserved = (0..50).map(|_| ReservedPort::new()).collect::<Result<Vec<_>>>()?;
        for _ in 0..5000 {
            let assigned = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
            assert!(reserved.iter().all(|port| port.address != assigned), "{assigned}");
        }
        Ok(())
    }
}
