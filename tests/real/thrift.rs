//! A minimal Hive metastore client that lists and creates databases, and locks tables. Sources: the specification of
//! Thrift's binary protocol, and `hive_metastore.thrift`.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};

pub const PORT: u16 = 9083;
/// Timeout for one response.
const TIMEOUT: Duration = Duration::from_secs(30);
/// Header of a call in protocol version 1.
const CALL: [u8; 4] = [0x80, 0x01, 0x00, 0x01];
/// Header of a reply.
const REPLY: [u8; 4] = [0x80, 0x01, 0x00, 0x02];
const I32: u8 = 8;
const I64: u8 = 10;
const STRING: u8 = 11;
const STRUCT: u8 = 12;
const LIST: u8 = 15;

/// Names of the metastore's databases.
///
/// # Errors
/// The metastore does not respond, or the response is unexpected.
pub fn databases(address: &str) -> Result<Vec<String>> {
    let (kind, field, mut stream) = call(address, "get_all_databases", &[0])?;
    ensure!((kind, field) == (LIST, 0), "the metastore answers with field {field} of type {kind}");
    let [_, a, b, c, d] = take(&mut stream)?;
    (0..u32::from_be_bytes([a, b, c, d])).map(|_| text(&mut stream)).collect()
}

/// Creates a database in the metastore's default location.
///
/// # Errors
/// The metastore's exception message.
pub fn create_database(address: &str, name: &str) -> Result<()> {
    let mut arguments = vec![STRUCT, 0, 1, STRING, 0, 1];
    put(&mut arguments, name)?;
    arguments.extend([0, 0]);
    let (kind, field, mut stream) = call(address, "create_database", &arguments)?;
    if kind == 0 {
        return Ok(());
    }
    // An exception: a structure whose first member is its text.
    let [STRING, _, _] = take(&mut stream)? else { bail!("the metastore answers with exception {field}") };
    bail!("the metastore answers: {}", text(&mut stream)?)
}

/// A lock that a client has requested.
#[derive(Debug, Clone, Copy)]
pub struct Lock {
    pub id: u64,
    pub is_acquired: bool,
}

/// Requests the exclusive lock of a table in the database `default`, as an Iceberg commit does.
///
/// # Errors
/// The metastore does not respond, or throws an exception.
pub fn lock(address: &str, table: &str) -> Result<Lock> {
    let (exclusive, of_table) = ([I32, 0, 1, 0, 0, 0, 3], [I32, 0, 2, 0, 0, 0, 2]);
    let mut arguments = [&[STRUCT, 0, 1, LIST, 0, 1, STRUCT, 0, 0, 0, 1][..], &exclusive, &of_table].concat();
    // The component's database and table, and then the request's user and host.
    for texts in [["default", table], ["test", "localhost"]] {
        for (field, text) in [3, 4].into_iter().zip(texts) {
            arguments.extend([STRING, 0, field]);
            put(&mut arguments, text)?;
        }
        arguments.push(0);
    }
    arguments.push(0);
    lock_call(address, "lock", &arguments)
}

/// Returns the current state of a lock, and renews it.
///
/// # Errors
/// Those of [`lock`].
pub fn check_lock(address: &str, lock: Lock) -> Result<Lock> {
    lock_call(address, "check_lock", &[&[STRUCT, 0, 1, I64, 0, 1][..], &lock.id.to_be_bytes(), &[0, 0]].concat())
}

fn lock_call(address: &str, method: &str, arguments: &[u8]) -> Result<Lock> {
    let (kind, field, mut stream) = call(address, method, arguments)?;
    ensure!((kind, field, take(&mut stream)?) == (STRUCT, 0, [I64, 0, 1]), "{method} fails with exception {field}");
    Ok(Lock { id: u64::from_be_bytes(take(&mut stream)?), is_acquired: take(&mut stream)? == [I32, 0, 2, 0, 0, 0, 1] })
}

/// Calls a method. Returns the type and ID of the reply's first field, and the stream positioned after them.
fn call(address: &str, method: &str, arguments: &[u8]) -> Result<(u8, u16, TcpStream)> {
    let address = SocketAddr::new(address.parse().context("reading an address")?, PORT);
    let mut stream = TcpStream::connect_timeout(&address, TIMEOUT).context("connecting to the metastore")?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    let mut message = CALL.to_vec();
    put(&mut message, method)?;
    message.extend([0, 0, 0, 1]);
    message.extend(arguments);
    stream.write_all(&message)?;
    let begin: [u8; 4] = take(&mut stream)?;
    ensure!(begin == REPLY, "the metastore answers {begin:?}");
    text(&mut stream)?;
    let [_, _, _, _, kind]: [u8; 5] = take(&mut stream)?;
    let field = if kind == 0 { 0 } else { u16::from_be_bytes(take(&mut stream)?) };
    Ok((kind, field, stream))
}

fn put(message: &mut Vec<u8>, text: &str) -> Result<()> {
    message.extend(u32::try_from(text.len())?.to_be_bytes());
    message.extend(text.as_bytes());
    Ok(())
}

fn text(stream: &mut TcpStream) -> Result<String> {
    let mut bytes = vec![0; u32::from_be_bytes(take(stream)?) as usize];
    stream.read_exact(&mut bytes)?;
    Ok(String::from_utf8(bytes)?)
}

fn take<const N: usize>(stream: &mut TcpStream) -> Result<[u8; N]> {
    let mut bytes = [0; N];
    stream.read_exact(&mut bytes).context("reading the metastore's answer")?;
    Ok(bytes)
}
