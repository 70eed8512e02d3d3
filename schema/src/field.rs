//! The vocabulary of the table: what a row of it can say. No row stands here; see `fields`.

use std::fmt;

use crate::format::Format;

/// What an absent value means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DefaultValue {
    /// `true` or `false`.
    Bool(bool),
    /// A number.
    Integer(i64),
    /// A text.
    Text(&'static str),
}

impl fmt::Display for DefaultValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Bool(flag) => flag.fmt(f),
            Self::Integer(number) => number.fmt(f),
            Self::Text(text) => text.fmt(f),
        }
    }
}

impl From<DefaultValue> for serde_json::Value {
    fn from(default: DefaultValue) -> Self {
        match default {
            DefaultValue::Bool(flag) => flag.into(),
            DefaultValue::Integer(number) => number.into(),
            DefaultValue::Text(text) => text.into(),
        }
    }
}

/// One leaf of the resource's inputs, or one setting of the provider. A row is a `static`, made with
/// the `const` builder methods below.
#[derive(Debug, Clone, Copy)]
pub struct Field {
    /// Dotted path in camelCase, such as `section.leaf` or `section.object.leaf`; unique in the table.
    pub path: &'static str,
    /// The shape of the value.
    pub kind: Kind,
    /// Whether a new cluster needs a value. An existing stack may do without: absent then means "kept".
    pub required: bool,
    /// What an absent value means; `None` means absent stays absent.
    pub default: Option<DefaultValue>,
    /// Whether the plugin itself fills an absent value in, at creation, and keeps it.
    pub computed: bool,
    /// Rules that concern this value alone.
    pub constraints: &'static [Constraint],
    /// What a change of the value does to the cluster.
    pub effect: Effect,
    /// Whether the value may be shown.
    pub exposure: Exposure,
    /// The template parameter that carries the value; `None` where the value never reaches the template as it is.
    pub parameter: Option<Parameter>,
    /// Which clients offer the field.
    pub clients: Clients,
    /// Whether an empty element of a list or map is checked like any other, and not left out. Without its one element
    /// a list of accounts would allow all, and a list of credentials files would mean the default file. For objects:
    /// whether none at all is a mistake, because an absent value would allow more.
    pub keeps_empty: bool,
    /// Environment variables that give the value of a setting when it is absent; the first that is set wins.
    pub environment: &'static [&'static str],
    /// One or two sentences for users: meaning, unit, allowed values, what absent means.
    pub doc: &'static str,
    /// A valid value, as a JSON literal.
    pub example: &'static str,
}

/// The shape of a value.
#[derive(Debug, Clone, Copy)]
pub enum Kind {
    /// `true` or `false`.
    Bool,
    /// A whole number.
    Integer,
    /// Any text, further bounded by constraints.
    Text,
    /// One of a closed set of texts, in the order in which documentation lists them.
    Choice(&'static [&'static str]),
    /// An ordered list of texts.
    List,
    /// Texts without order and without repetition; kept sorted.
    Set,
    /// Text by text key.
    Map,
    /// A set of texts by text key.
    Sets,
    /// A file: a text (URI or local path) or, under Pulumi, an asset.
    File,
    /// A folder or archive: a text (URI or local path) or, under Pulumi, an archive.
    Folder,
    /// A list of objects, whose leaves are given with paths relative to the element.
    Objects(&'static [Field]),
    /// Objects by the user's names. Each has exactly one of these forms; a form without any value has a meaning too.
    Named(&'static [Form]),
    /// Objects by the user's names, all with these leaves.
    Keyed(&'static [Field]),
}

/// One form of an object of [`Kind::Named`].
#[derive(Debug, Clone, Copy)]
pub struct Form {
    /// Its key in camelCase; unique among the forms.
    pub name: &'static str,
    /// One sentence for users.
    pub doc: &'static str,
    /// Its leaves, with paths relative to the form.
    pub fields: &'static [Field],
}

/// A rule that concerns one value alone; rules between fields stand in the core.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Constraint {
    /// Whole numbers between two bounds, both allowed.
    Range(i64, i64),
    /// Exactly these whole numbers.
    OneOf(&'static [i64]),
    /// Number of elements of a list, set or map, both bounds allowed.
    Items(usize, usize),
    /// Length of a text in characters, both bounds allowed.
    Length(usize, usize),
    /// Length of a text, or of each value of a map, in bytes of UTF-8, at most: where AWS counts them.
    Bytes(usize),
    /// The form of a text, or of each element of a list or set.
    Form(Format),
    /// The form of each key of a map.
    Keys(Format),
    /// The form of each value of a map.
    Values(Format),
    /// A text, or a value of a map, may have several lines: line breaks and tabs are no mistake in it.
    Lines,
}

/// What a change does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// A new stack takes the place of the old one.
    Replace,
    /// The stack is updated; no node is replaced.
    InPlace,
    /// The nodes of these roles are replaced in batches.
    Roll(&'static [Role]),
    /// The whole cluster stops and starts, because mixed nodes cannot work together.
    Restart,
    /// The stack is not touched.
    Operational,
    /// Only the preview of the change itself can say.
    AsPreviewed,
}

/// What a node of the cluster does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// Presto worker and Alluxio worker.
    Worker,
    /// Presto coordinator and Alluxio master.
    Coordinator,
    /// Hive metastore.
    Metastore,
    /// Superset.
    Superset,
}

/// Every node of the cluster.
pub const ALL_NODES: &[Role] = &[Role::Worker, Role::Coordinator, Role::Metastore, Role::Superset];
/// The nodes that read the data in S3.
pub const DATA_NODES: &[Role] = &[Role::Worker, Role::Coordinator, Role::Metastore];
/// The nodes that run Presto and Alluxio.
pub const QUERY_NODES: &[Role] = &[Role::Worker, Role::Coordinator];
/// Workers alone.
pub const WORKERS: &[Role] = &[Role::Worker];
/// Coordinators alone.
pub const COORDINATORS: &[Role] = &[Role::Coordinator];
/// The metastore's node.
pub const METASTORE: &[Role] = &[Role::Metastore];
/// Superset's node.
pub const SUPERSET: &[Role] = &[Role::Superset];

/// How many networks reach the web ports of Alluxio, and of Superset. Each place takes room in the template.
pub const WEB_NETWORKS: usize = 2;

/// Whether a value may be shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exposure {
    /// May stand in logs, errors and previews.
    Plain,
    /// Never leaves the plugin but to AWS, and is wrapped as a secret wherever a client stores it.
    Secret,
}

/// Which clients offer a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Clients {
    /// Pulumi and Terraform alike.
    Both,
    /// Terraform and OpenTofu only.
    TerraformOnly,
}

/// The template parameter that carries a field.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Parameter {
    /// Its name in the bundled template.
    pub name: &'static str,
    /// Other names that vendors' templates gave the same parameter, most trusted first.
    pub aliases: &'static [&'static str],
    /// Its CloudFormation type in the bundled template.
    pub kind: ParameterType,
    /// How the field's value becomes the parameter's text.
    pub encoding: ParameterEncoding,
}

/// CloudFormation parameter types in use.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ParameterType {
    /// `String`.
    String,
    /// `Number`.
    Number,
    /// `CommaDelimitedList`.
    CommaDelimitedList,
    /// `AWS::EC2::VPC::Id`.
    Vpc,
    /// `AWS::EC2::Subnet::Id`.
    Subnet,
    /// `List<AWS::EC2::SecurityGroup::Id>`.
    SecurityGroups,
}

impl ParameterType {
    /// Returns the text that stands in a template.
    #[must_use]
    pub const fn as_cloudformation(self) -> &'static str {
        match self {
            Self::String => "String",
            Self::Number => "Number",
            Self::CommaDelimitedList => "CommaDelimitedList",
            Self::Vpc => "AWS::EC2::VPC::Id",
            Self::Subnet => "AWS::EC2::Subnet::Id",
            Self::SecurityGroups => "List<AWS::EC2::SecurityGroup::Id>",
        }
    }
}

/// How a value becomes a parameter's text, and back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ParameterEncoding {
    /// As it is; whole numbers in decimal. Absent: the empty text.
    Text,
    /// `yes` or `no`, as the vendor's templates have it.
    YesNo,
    /// Elements joined by commas.
    CommaList,
    /// The same, and this word where there is none: conditions of the template cannot ask whether a list is empty.
    ListOr(&'static str),
    /// Networks joined by commas, in so many places: see [`in_places`].
    Networks(usize),
    /// `KEY=VALUE,KEY=VALUE`, sorted by key.
    KeyValues,
    /// Elements joined by commas, in so many places; free ones hold this word.
    Places(usize, &'static str),
    /// A length of time in seconds.
    Seconds,
    /// What a share in percent leaves of the whole.
    RestOfHundred,
    /// The whole value as JSON, with sorted keys.
    Json,
    /// The choice's text looked up in a list of (ours, template's) literals.
    Literal(&'static [(&'static str, &'static str)]),
    /// A name: given as it is, or the last segment of an ARN.
    NameOfArn,
    /// The URI that an upload answers, or the URI that was given.
    UploadedUri,
}

/// Returns networks in a number of places, joined by commas. A template reads each place, so loopback networks hold the
/// free ones: no packet comes from them.
#[must_use]
pub fn in_places(networks: &[String], places: usize) -> String {
    let free = (1..=places).map(|host| format!("127.0.0.{host}/32"));
    networks.iter().cloned().chain(free).take(places).collect::<Vec<_>>().join(",")
}

impl Parameter {
    /// Returns a `String` parameter that carries the text as it is.
    #[must_use]
    pub const fn text(name: &'static str) -> Self {
        Self { name, aliases: &[], kind: ParameterType::String, encoding: ParameterEncoding::Text }
    }
    /// Returns a `Number` parameter.
    #[must_use]
    pub const fn number(name: &'static str) -> Self {
        Self { name, aliases: &[], kind: ParameterType::Number, encoding: ParameterEncoding::Text }
    }
    /// Returns a `yes`/`no` parameter.
    #[must_use]
    pub const fn yes_no(name: &'static str) -> Self {
        Self { name, aliases: &[], kind: ParameterType::String, encoding: ParameterEncoding::YesNo }
    }
    /// Returns the same with other names by which vendors' templates know it.
    #[must_use]
    pub const fn aliases(mut self, aliases: &'static [&'static str]) -> Self {
        self.aliases = aliases;
        self
    }
    /// Returns the same with another CloudFormation type.
    #[must_use]
    pub const fn kind(mut self, kind: ParameterType) -> Self {
        self.kind = kind;
        self
    }
    /// Returns the same with another encoding.
    #[must_use]
    pub const fn encoding(mut self, encoding: ParameterEncoding) -> Self {
        self.encoding = encoding;
        self
    }
}

impl Field {
    /// Returns a row with every default: optional, in place, plain, for both clients, without a parameter.
    #[must_use]
    pub const fn new(path: &'static str, kind: Kind) -> Self {
        Self {
            path,
            kind,
            required: false,
            default: None,
            computed: false,
            constraints: &[],
            effect: Effect::InPlace,
            exposure: Exposure::Plain,
            parameter: None,
            clients: Clients::Both,
            keeps_empty: false,
            environment: &[],
            doc: "",
            example: "",
        }
    }
    /// Requires a value for a new cluster.
    #[must_use]
    pub const fn required(mut self) -> Self {
        self.required = true;
        self
    }
    /// Gives absent the meaning of this text.
    #[must_use]
    pub const fn default_text(mut self, text: &'static str) -> Self {
        self.default = Some(DefaultValue::Text(text));
        self
    }
    /// Gives absent the meaning of this number.
    #[must_use]
    pub const fn default_integer(mut self, number: i64) -> Self {
        self.default = Some(DefaultValue::Integer(number));
        self
    }
    /// Gives absent the meaning of `true` or `false`.
    #[must_use]
    pub const fn default_bool(mut self, flag: bool) -> Self {
        self.default = Some(DefaultValue::Bool(flag));
        self
    }
    /// Lets the plugin fill an absent value in, and keep it.
    #[must_use]
    pub const fn computed(mut self) -> Self {
        self.computed = true;
        self
    }
    /// Rules of this value alone.
    #[must_use]
    pub const fn constraints(mut self, constraints: &'static [Constraint]) -> Self {
        self.constraints = constraints;
        self
    }
    /// Returns what a change does.
    #[must_use]
    pub const fn effect(mut self, effect: Effect) -> Self {
        self.effect = effect;
        self
    }
    /// Marks the value as a secret.
    #[must_use]
    pub const fn secret(mut self) -> Self {
        self.exposure = Exposure::Secret;
        self
    }
    /// Returns the template parameter that carries the value.
    #[must_use]
    pub const fn parameter(mut self, parameter: Parameter) -> Self {
        self.parameter = Some(parameter);
        self
    }
    /// Offers the field under Terraform only.
    #[must_use]
    pub const fn terraform_only(mut self) -> Self {
        self.clients = Clients::TerraformOnly;
        self
    }
    /// Keeps empty elements.
    #[must_use]
    pub const fn keeps_empty(mut self) -> Self {
        self.keeps_empty = true;
        self
    }
    /// Names the environment variables of a setting.
    #[must_use]
    pub const fn environment(mut self, variables: &'static [&'static str]) -> Self {
        self.environment = variables;
        self
    }
    /// Sets the description: one or two sentences for users.
    #[must_use]
    pub const fn doc(mut self, doc: &'static str) -> Self {
        self.doc = doc;
        self
    }
    /// Sets the example: a valid value, as a JSON literal.
    #[must_use]
    pub const fn example(mut self, json: &'static str) -> Self {
        self.example = json;
        self
    }
    /// Returns the first part of the path.
    #[must_use]
    pub fn section(&self) -> &'static str {
        self.path.split('.').next().unwrap_or(self.path)
    }
    /// Returns whether the value is a secret.
    #[must_use]
    pub fn is_secret(&self) -> bool {
        self.exposure == Exposure::Secret
    }
}
