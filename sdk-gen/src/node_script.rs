//! Builds the node script, which writes the node program's files and starts it, and the user data that fetches it.
//! The script is split into pieces, in a readable and in a compressed form.

mod java;
mod python;

use std::io::Read as _;

use anyhow::{Context, Result, ensure};
use liblzma::read::XzEncoder;
use liblzma::stream::{LzmaOptions, Stream};
use serde_json::json;
use sha2::{Digest as _, Sha256};
use starburst_core::template::{LARGEST_PIECE, NODE_SCRIPT, PACKED, VERSION};

use crate::artifact::root;

const SOURCES: &str = "provider/node";
const PACKAGE: &str = "starburst_node";
const END: &str = "EOF";

/// The part of the node script that is stored in one resource's metadata.
pub struct Piece {
    /// Logical ID of the resource.
    pub logical_id: String,
    /// Its part of the script.
    pub text: String,
}

/// The node script, in the two forms that a stack can have.
pub struct NodeScript {
    /// Pieces of whole files.
    pub readable: Vec<Piece>,
    /// Pieces that Python's `lzma.decompress(base64.b85decode(text))` unpacks once they are joined.
    pub packed: Vec<Piece>,
}

impl NodeScript {
    /// Reads the node program.
    pub fn read() -> Result<Self> {
        let mut texts: Vec<String> = Vec::new();
        for command in commands()? {
            match texts.last_mut() {
                Some(last) if json!(format!("{last}{command}")).to_string().len() <= LARGEST_PIECE => {
                    last.push_str(&command)
                }
                _ => texts.push(command),
            }
        }
        ensure!(texts.len() <= ('A'..='Z').count(), "the node script has more pieces than there are letters");
        let packed = base85(&packed(&texts.concat())?);
        let chunks = packed.as_bytes().chunks(LARGEST_PIECE).map(|chunk| String::from_utf8_lossy(chunk).into_owned());
        let pieces = |form: &str, texts: Vec<String>| {
            let piece = |(letter, text)| Piece { logical_id: format!("{form}{NODE_SCRIPT}{VERSION}{letter}"), text };
            ('A'..='Z').zip(texts).map(piece).collect()
        };
        Ok(Self { packed: pieces(PACKED, chunks.collect()), readable: pieces("", texts) })
    }

    /// Returns `user-data.sh`, which a node runs first. It contains the node script's digest, so that changing the
    /// script replaces the nodes. The template appends the node's settings.
    pub fn user_data(&self) -> Result<String> {
        let text: String = self.readable.iter().map(|piece| piece.text.as_str()).collect();
        let ids = |pieces: &[Piece]| {
            let last = pieces.last().map_or("", |piece| piece.logical_id.as_str());
            let (prefix, letter) = last.split_at(last.len() - 1);
            format!("{prefix}{{A..{letter}}}")
        };
        let script = strip_comments(&source("user-data.sh")?)
            .replace("DIGEST", &hex::encode(Sha256::digest(text)))
            .replace("PACKED_PIECES", &ids(&self.packed))
            .replace("PLAIN_PIECES", &ids(&self.readable));
        Ok(script + "#CONF\n")
    }

    /// Returns the header comment of `user-data.sh`. User data omits it, or every launch template would repeat it.
    pub fn user_data_comment() -> Result<String> {
        let source = source("user-data.sh")?;
        let comments = source.lines().skip(1).take_while(|line| line.starts_with('#'));
        Ok(comments.map(|line| format!("{line}\n")).collect())
    }
}

/// Returns the script's commands. The first removes any copy of the program left in a custom image by another node.
fn commands() -> Result<Vec<String>> {
    let sources = root().join(SOURCES);
    let mut commands = vec![format!("#!/bin/bash\nset -e\numask 022\nrm -rf {PACKAGE}\n")];
    let entries = walkdir::WalkDir::new(sources.join(PACKAGE)).sort_by_file_name().into_iter();
    for entry in entries.filter_entry(|entry| entry.file_name() != "__pycache__") {
        let entry = entry?;
        let name = entry.path().strip_prefix(&sources)?.to_string_lossy().replace('\\', "/");
        if entry.file_type().is_dir() {
            commands.push(format!("mkdir {name}\n"));
        } else if entry
            .path()
            .extension()
            .is_some_and(|ending| ["py", "txt", "java"].iter().any(|known| ending == *known))
        {
            let text = source(&name)?;
            ensure!(
                text.ends_with('\n') && text.lines().all(|line| line != END),
                "{name} must end with a line break and must not have the line {END}"
            );
            let text = match name.rsplit_once('.') {
                Some((_, "py")) => python::shortened(&text),
                Some((_, "java")) => java::shortened(&text),
                _ => text,
            };
            commands.push(format!("cat >{name} <<'{END}'\n{text}{END}\n"));
        }
    }
    commands.push(format!("exec python3 -m {PACKAGE} \"$@\"\n"));
    Ok(commands)
}

fn source(name: &str) -> Result<String> {
    let path = root().join(SOURCES).join(name);
    std::fs::read_to_string(&path).with_context(|| format!("reading {}", path.display()))
}

/// Compresses the script with LZMA, which Python's standard library reads. Text is unaligned, so position bits are 0.
fn packed(text: &str) -> Result<Vec<u8>> {
    let mut options = LzmaOptions::new_preset(9).context("loading the LZMA preset")?;
    let stream = Stream::new_lzma_encoder(options.position_bits(0)).context("creating the LZMA encoder")?;
    let mut bytes = Vec::new();
    XzEncoder::new_stream(text.as_bytes(), stream).read_to_end(&mut bytes).context("packing the node script")?;
    Ok(bytes)
}

/// Encodes four bytes as five characters, which is shorter than Base64. Source: Python, `base64.b85encode`.
fn base85(bytes: &[u8]) -> String {
    const DIGITS: &[u8; 85] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz!#$%&()*+-;<=>?@^_`{|}~";
    let mut text = String::new();
    for chunk in bytes.chunks(4) {
        let number =
            (0..4).fold(0u32, |number, at| number << 8 | u32::from(chunk.get(at).copied().unwrap_or_default()));
        let digit = |power: u32| char::from(DIGITS[(number / 85u32.pow(power) % 85) as usize]);
        text.extend((0..=4).rev().map(digit).take(chunk.len() + 1));
    }
    text
}

/// Strips whole-line comments, empty lines, indentation and line continuations.
fn strip_comments(script: &str) -> String {
    let is_ignored = |line: &&str| {
        let text = line.trim_start();
        text.is_empty() || (text.starts_with('#') && !text.starts_with("#!"))
    };
    script
        .split_inclusive('\n')
        .filter(|line| !is_ignored(line))
        .map(|line| line.trim_start().trim_end_matches("\\\n"))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::strip_comments;

    #[test]
    fn user_data_has_no_comments_or_empty_lines() {
        let script = "#!/bin/bash\n# Why\nif a; then\n  # why\n\n  b \\\n    c # kept\n#\nfi\n";
        assert_eq!(strip_comments(script), "#!/bin/bash\nif a; then\nb c # kept\nfi\n");
    }
}
