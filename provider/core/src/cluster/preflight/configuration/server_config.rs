//! The properties that the inputs and a folder add to a role's `config.properties`, each with its origin.

use std::borrow::Cow;
use std::collections::BTreeMap;

use starburst_schema::fields::{ec2, presto, settings};
use starburst_schema::{Code, Field, Role};

use super::reserved_lines::reservation;
use crate::cluster::inputs::properties::{PropertyFile, entries};
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::folders::Files;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};
use crate::template::{Engine, property_types};

pub const CONFIG: &str = "etc/config.properties";
pub const JVM_CONFIG: &str = "etc/jvm.config";
pub const NODE_PROPERTIES: &str = "etc/node.properties";
/// The files with the server's properties; a later one wins. The launcher turns the `-D` lines of `jvm.config` and all
/// of `node.properties` into system properties.
pub const SERVER_FILES: [&str; 3] = [CONFIG, JVM_CONFIG, NODE_PROPERTIES];

/// A property or a JVM option that the program sets.
pub struct Setting {
    pub value: String,
    /// The property's own path, or that of its folder.
    pub path: Path,
    /// The file and line in that folder, as the start of a message. Empty for an inline property.
    pub place: String,
}

impl Setting {
    pub fn in_file(path: &Path, file: &str, line: usize, value: String) -> Self {
        Self { value, path: path.clone(), place: format!("line {line} of `{file}`: ") }
    }

    pub fn is_inline(&self) -> bool {
        self.place.is_empty()
    }

    /// Returns an error if the engine is known to refuse the setting, and a warning otherwise.
    pub fn violation(&self, code: &'static Code, is_refused: bool, problem: &str, instead: Message) -> Violation {
        let make = if is_refused { Violation::error } else { Violation::warning };
        make(code, self.path.clone(), Message::new(format!("{}{problem}", self.place)), instead)
    }
}

/// What the program adds to the configuration of coordinators or workers.
pub struct ServerConfig {
    pub role: Role,
    pub engine: Engine,
    /// Whether nodes run a covered release as published, with exactly these settings.
    pub is_certain: bool,
    /// Whether nodes run a published release with exactly this folder, and have not started with it yet.
    pub is_untried: bool,
    /// Without those that nodes ignore.
    pub settings: BTreeMap<String, Setting>,
    /// These override `settings`. The engine ignores those that it does not use.
    pub system_properties: BTreeMap<String, Setting>,
    pub folder: Path,
    pub files: Files,
    /// Whether every value is known, and the folder was read.
    pub is_complete: bool,
}

impl ServerConfig {
    /// Reads the folder, and applies the inline properties over it.
    pub async fn read(ports: Ports<'_>, case: &Case<'_>, role: Role, engine: Engine) -> Self {
        let (inputs, (own, folder)) = (case.inputs, fields_of(role));
        let is_set = !inputs.is_absent(folder);
        let folder = Path::from(folder);
        let files = if is_set { case.read_folder(ports, &folder).await } else { Some(Files::default()) };
        let is_complete =
            files.is_some() && ![own, &settings::PROPERTIES].iter().any(|one| inputs.written(one).has_unknown());
        let files = files.unwrap_or_default();
        let mut all = properties_of(&folder, &files, CONFIG);
        for field in [&settings::PROPERTIES, own] {
            for (name, value) in inputs.written(field).as_map().into_iter().flatten() {
                all.remove(name);
                if let Some(value) = value.as_text() {
                    let path = Path::from(field).key(name);
                    all.insert(name.clone(), Setting { value: value.to_owned(), path, place: String::new() });
                }
            }
        }
        let mut system_properties = properties_of(&folder, &files, JVM_CONFIG);
        system_properties.extend(properties_of(&folder, &files, NODE_PROPERTIES));
        for settings in [&mut all, &mut system_properties] {
            settings.retain(|name, _| reservation(inputs, &folder, name).is_none());
        }
        let is_as_published = inputs.is_absent(&presto::PACKAGE_URI) && !case.has_script();
        let is_certain = is_as_published && property_types::is_covered(engine);
        let is_new = case.is_new(&folder) || case.switches(&presto::BOOTSTRAP_SCRIPT);
        let is_untried = is_as_published && is_new;
        Self { role, engine, is_certain, is_untried, settings: all, system_properties, folder, files, is_complete }
    }

    /// Returns the setting that takes effect.
    pub fn get(&self, name: &str) -> Option<&Setting> {
        self.system_properties.get(name).or_else(|| self.settings.get(name))
    }

    /// Returns the text of a file in the folder. Empty if there is no such file.
    pub fn text(&self, file: &str) -> Cow<'_, str> {
        text_of(&self.files, file)
    }

    /// Returns the properties of a file in the folder, each with its last value.
    pub fn properties(&self, file: &str) -> BTreeMap<String, Setting> {
        properties_of(&self.folder, &self.files, file)
    }

    /// Returns the role's name in messages.
    pub fn nodes(&self) -> &'static str {
        if self.role == Role::Worker { "workers" } else { "coordinators" }
    }
}

/// Returns the server's properties in a folder. Must agree with `render/server_properties.py`.
pub fn effective_settings(files: &[LocalEntry]) -> PropertyFile {
    // An empty line ends a continued value.
    PropertyFile::parse(&SERVER_FILES.map(|name| as_properties(files, name)).join("\n\n"))
}

/// Returns the properties of one file in a folder.
pub fn settings_in(files: &[LocalEntry], name: &str) -> PropertyFile {
    PropertyFile::parse(&as_properties(files, name))
}

/// Returns a file in the format of properties, with the same line numbers.
fn as_properties<'a>(files: &'a [LocalEntry], name: &str) -> Cow<'a, str> {
    let text = text_of(files, name);
    if name != JVM_CONFIG {
        return text;
    }
    let lines = text.lines().map(|line| line.trim().strip_prefix("-D").unwrap_or_default());
    // Java's options have no escapes.
    Vec::from_iter(lines).join("\n").replace('\\', "\\\\").into()
}

fn text_of<'a>(files: &'a [LocalEntry], name: &str) -> Cow<'a, str> {
    files.iter().find(|file| file.name == name).map(|file| file.text()).unwrap_or_default()
}

fn properties_of(folder: &Path, files: &[LocalEntry], name: &str) -> BTreeMap<String, Setting> {
    let all = entries(&as_properties(files, name)).flatten();
    all.map(|entry| (entry.name, Setting::in_file(folder, name, entry.line, entry.value))).collect()
}

/// Returns a role's own inline properties, and its folder.
pub fn fields_of(role: Role) -> (&'static Field, &'static Field) {
    match role {
        Role::Worker => (&settings::WORKER_PROPERTIES, &presto::WORKER_CONFIGURATION),
        _ => (&settings::COORDINATOR_PROPERTIES, &presto::COORDINATOR_CONFIGURATION),
    }
}

/// Returns whether nodes may have an image with their own engine and directories.
pub fn has_own_image(case: &Case<'_>) -> bool {
    !case.inputs.is_absent(&ec2::IMAGE_ID) || !case.inputs.is_absent(&ec2::WORKER_IMAGE_ID)
}
