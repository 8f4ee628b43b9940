//! Decides whether a file is a schema, and converts it to one of the three languages that a registry takes.

pub(crate) mod container;
mod idl;
pub(crate) mod json;
mod protocol;
pub(crate) mod type_list;
pub(crate) mod yaml;
pub(crate) mod yaml_lines;

pub use registrar_explain::shape::is_message;

use super::invalid::InvalidText;
use registrar_explain::shape::{self, Shape};
use registrar_formats::json_text::{KeyOrder, Value};
use registrar_model::SchemaType;
use std::path::{Path, PathBuf};

/// The size in bytes of the largest schema file that is read. Registries take less by default.
pub const MAX_FILE_BYTES: u64 = 16 << 20;

/// The extensions of schema files, for messages.
pub const EXTENSIONS: &str = ".avsc, .avdl, .avpr, .avro, .proto, .json or .yaml";

/// A callback that resolves an import of Avro IDL. It takes the importing file and the name in the import statement,
/// and returns the path and text of the imported file.
pub(crate) type Importer<'a> = &'a dyn Fn(&Path, &str) -> Result<(PathBuf, String), InvalidText>;

/// The format of a schema file, such as Avro IDL or YAML. The file's extension usually tells it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Syntax {
    Avro,
    Idl,
    Protocol,
    Protobuf,
    Json,
    Yaml,
}

/// Why a file is read, which decides whether it must be a schema.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum ReadReason {
    /// The file was found by listing a folder, so it need not be a schema.
    Found,
    /// The file must be a schema, as when the user, an import or a rule names it. Its schema language may be given.
    Named(Option<SchemaType>),
}

pub(crate) struct Converted {
    /// The full name of the Avro type, if the file is split into one schema for each type, as IDL usually is.
    pub(crate) member: Option<String>,
    pub(crate) schema_type: SchemaType,
    pub(crate) text: String,
}

impl Syntax {
    pub(crate) fn of(path: &Path) -> Option<Self> {
        Self::of_extension(&path.extension()?.to_str()?.to_ascii_lowercase())
    }

    fn of_extension(extension: &str) -> Option<Self> {
        Some(match extension {
            "avsc" | "avro" => Self::Avro,
            "avdl" => Self::Idl,
            "avpr" => Self::Protocol,
            "proto" => Self::Protobuf,
            "json" => Self::Json,
            "yaml" | "yml" => Self::Yaml,
            _ => return None,
        })
    }

    pub(crate) fn of_language(language: SchemaType) -> Self {
        match language {
            SchemaType::Avro => Self::Avro,
            SchemaType::Protobuf => Self::Protobuf,
            SchemaType::Json => Self::Json,
        }
    }

    pub(crate) fn language(self) -> SchemaType {
        match self {
            Self::Avro | Self::Idl | Self::Protocol => SchemaType::Avro,
            Self::Protobuf => SchemaType::Protobuf,
            Self::Json | Self::Yaml => SchemaType::Json,
        }
    }
}

pub(crate) fn lower_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().to_ascii_lowercase()
}

/// Returns whether a file without a known extension has the name of a schema, such as `order.avsc.j2` or `order.xsd`.
pub(crate) fn is_named_like_a_schema(path: &Path) -> bool {
    const OTHERS: [&str; 8] = ["avsc", "avdl", "avpr", "proto", "proto2", "proto3", "protodevel", "jsonschema"];
    let name = lower_name(path);
    let parts: Vec<_> = name.split('.').skip(1).collect();
    let ends_like_one =
        matches!(parts[..], [.., "schema" | "jschema" | "protobuf"] | [.., "schema", "json5" | "jsonc"]);
    !is_leftover(&name)
        && (ends_like_one || is_of_other_language(path) || parts.iter().any(|part| OTHERS.contains(part)))
}

/// Returns whether a file's name has the extension `.xsd` or `.thrift`, which are schema languages that registrar does
/// not support.
pub(crate) fn is_of_other_language(path: &Path) -> bool {
    lower_name(path).split('.').skip(1).any(|part| matches!(part, "xsd" | "thrift"))
}

/// Returns whether a path ends with one of the [`EXTENSIONS`] or with `.yml`, in upper or lower case.
pub fn has_schema_extension(path: &Path) -> bool {
    Syntax::of(path).is_some()
}

fn is_leftover(name: &str) -> bool {
    name.ends_with('~') || matches!(name.rsplit_once('.'), Some((_, "orig" | "bak" | "rej" | "swp" | "tmp" | "md")))
}

/// Returns whether `start`, the beginning of a file, clearly is Avro, JSON Schema or Protobuf, whatever the file's
/// extension is. A file that is named like a leftover copy or an example does not count.
pub(crate) fn is_start_of_schema(path: &Path, start: &str) -> bool {
    let code = start.trim_start_matches('\u{feff}').lines().filter(|line| !line.trim_start().starts_with(['/', '*']));
    let bare: String = code.flat_map(str::split_whitespace).collect();
    let has = |all: &[&str]| all.iter().all(|words| bare.contains(words));
    let is_json = bare.starts_with("{\"")
        && (has(&["\"$schema\":", "json-schema.org"])
            || has(&["\"type\":\"record\"", "\"fields\":"])
            || has(&["\"type\":\"object\"", "\"properties\":{"]));
    let is_protobuf = ["syntax=\"proto", "syntax='proto", "edition=\"2023\";", "edition=\"2024\";"]
        .iter()
        .any(|first| bare.starts_with(first));
    (is_json || is_protobuf) && !is_leftover(&lower_name(path)) && !is_example(path)
}

/// Returns whether a file has the extension `.jsonc` (JSON with comments) or `.json5`. Most such files are settings.
pub(crate) fn is_json_dialect(path: &Path) -> bool {
    matches!(lower_name(path).rsplit_once('.'), Some((_, "jsonc" | "json5")))
}

/// Returns whether a text has a keyword of Avro or JSON Schema, however it is quoted. In a file that is named like an
/// example, only `json-schema.org` counts.
pub(crate) fn has_schema_words(path: &Path, text: &str) -> bool {
    const TYPES: [&str; 9] = ["object", "array", "string", "integer", "number", "boolean", "record", "enum", "fixed"];
    const KEYWORDS: [&str; 8] = ["properties", "definitions", "$defs", "$ref", "enum", "allOf", "anyOf", "oneOf"];
    let bare: String = text.chars().filter(|letter| !letter.is_whitespace() && !"\"'\\[".contains(*letter)).collect();
    let has_keyword = TYPES.iter().any(|name| bare.contains(&format!("type:{name}")))
        || KEYWORDS.iter().any(|keyword| bare.contains(&format!("{keyword}:")));
    bare.contains("json-schema.org") || (has_keyword && !is_example(path))
}

pub(crate) fn is_example(path: &Path) -> bool {
    let folder = path.parent().map(lower_name).unwrap_or_default();
    ["examples", "samples", "fixtures", "testdata"].contains(&folder.as_str())
        || lower_name(path).split(['.', '-', '_']).any(|word| word == "example" || word == "sample")
}

/// Returns whether a JSON document looks like a JSON Schema only because some of its keys, such as `items`, happen to
/// be keywords too. Such a document may be sample data.
pub(crate) fn is_schema_by_chance(text: &str) -> bool {
    json::read(text).is_ok_and(|json| {
        let has_type = ["type", "enum", "const"].iter().any(|key| json.root().get(key).is_some());
        !has_type && shape::of(json.root()) == Shape::LikelyJsonSchema
    })
}

/// Returns whether a file's text is a schema or a broken one, and not the settings or data of another program. A JSON
/// value that demands nothing, such as `{}`, counts too, since it is the schema that accepts everything.
pub(crate) fn is_meant_as_schema(syntax: Syntax, text: &str) -> bool {
    let json_text = match syntax {
        Syntax::Json => Ok(text.to_owned()),
        Syntax::Yaml => yaml::to_json(text),
        Syntax::Avro | Syntax::Idl | Syntax::Protocol | Syntax::Protobuf => return true,
    };
    match json_text.and_then(|text| json::read(&text)) {
        Ok(json) => {
            shape::of(json.root()) != Shape::Other
                || shape::has_only_annotations(json.root())
                || matches!(text.trim(), "true" | "false")
        }
        Err(_) => text.trim().is_empty() || text.contains("json-schema.org"),
    }
}

/// Returns whether a schema's text has nothing but white space, comments and Protobuf's empty statements.
pub(crate) fn is_blank(mut text: &str) -> bool {
    loop {
        text = text.trim_start_matches(|letter: char| letter.is_whitespace() || letter == ';');
        if text.starts_with("//") {
            text = text.split_once('\n').map_or("", |(_, rest)| rest);
        } else if let Some((_, rest)) = text.strip_prefix("/*").and_then(|comment| comment.split_once("*/")) {
            text = rest;
        } else {
            return text.is_empty();
        }
    }
}

/// Returns whether YAML with a syntax error seems to be meant as a JSON Schema, judging by its keywords. The error
/// alone says little, because templates such as Helm's are not valid YAML either.
fn has_yaml_keyword(path: &Path, text: &str) -> bool {
    let is_object = |line: &str| line.strip_prefix("type:").is_some_and(|kind| kind.contains("object"));
    text.contains("json-schema.org") || (!is_example(path) && text.lines().any(is_object))
}

/// Converts a file's text into the schemas that it holds, in the form that a registry takes. The result is empty if the
/// file is not meant as a schema. It fails if the conversion does, as for malformed IDL or YAML. Malformed Avro, JSON
/// or Protobuf is returned as it is, and left to the parser of its language.
pub(crate) fn convert(
    path: &Path,
    syntax: Syntax,
    text: &str,
    reason: ReadReason,
    import: Importer<'_>,
) -> Result<Vec<Converted>, InvalidText> {
    let is_found = reason == ReadReason::Found && !lower_name(path).contains(".schema.");
    match syntax {
        Syntax::Idl => protocol::of_idl(path, text, import),
        Syntax::Protocol => protocol::of_protocol(text),
        Syntax::Yaml => match yaml::to_json(text) {
            Ok(json) => of_json(path, syntax, &json, reason, is_found),
            Err(_) if is_found && !has_yaml_keyword(path, text) => Ok(Vec::new()),
            Err(why) => Err(why),
        },
        Syntax::Avro | Syntax::Protobuf | Syntax::Json => {
            of_json(path, syntax, text, reason, is_found && syntax == Syntax::Json)
        }
    }
}

/// Returns whether a text that is not valid JSON seems to be meant as a schema. `$schema` does not count, because
/// settings with comments have that key too.
fn mentions_schema_keyword(text: &str) -> bool {
    ["json-schema.org", "\"type\"", "\"properties\"", "\"$ref\""].iter().any(|key| text.contains(key))
}

/// Returns the schemas in a text, judging by the shape of its JSON. It may be one schema, an Avro protocol, or an
/// envelope, which is a saved request or response of a registry. A text that is not JSON counts as one schema.
///
/// With `may_be_no_schema`, the file was merely found in a folder. The result is then empty if it looks like
/// configuration or sample data.
fn of_json(
    path: &Path,
    syntax: Syntax,
    text: &str,
    reason: ReadReason,
    may_be_no_schema: bool,
) -> Result<Vec<Converted>, InvalidText> {
    let single_schema = |schema_type| Ok(vec![Converted { member: None, schema_type, text: text.to_owned() }]);
    let given_language = if let ReadReason::Named(given_language) = reason { given_language } else { None };
    let language = given_language.unwrap_or(syntax.language());

    let Ok(json) = json::read(text) else {
        if may_be_no_schema && (!mentions_schema_keyword(text) || is_example(path)) {
            return Ok(Vec::new());
        }
        // The parser of the language reports the syntax error.
        return single_schema(language);
    };

    let json_shape = shape::of(json.root());
    let is_skipped = match json_shape {
        Shape::Other => may_be_no_schema,
        Shape::Envelope | Shape::Envelopes | Shape::LikelyJsonSchema => may_be_no_schema && is_example(path),
        _ => false,
    };
    if is_skipped {
        return Ok(Vec::new());
    }

    let may_be_avro = given_language.is_none() && language == SchemaType::Json;
    match json_shape {
        Shape::Envelope => unwrapped(json.root(), given_language),
        Shape::Envelopes => Err("it is a list of a registry's responses; save each schema as a file".into()),
        Shape::Avro if may_be_avro => single_schema(SchemaType::Avro),
        Shape::Protocol if may_be_avro || language == SchemaType::Avro => protocol::of_protocol(text),
        Shape::Other if language == SchemaType::Json && json.root().get("schema").is_some() => {
            Err("it has a member \"schema\" and no keyword, so it would accept everything; save the schema alone"
                .into())
        }
        _ => single_schema(language),
    }
}

fn unwrapped(envelope: Value<'_>, told: Option<SchemaType>) -> Result<Vec<Converted>, InvalidText> {
    let is_filled = |key: &&str| envelope.get(key).is_some_and(|one| one.items().len() + one.members().len() > 0);
    if let Some(key) = ["references", "metadata", "ruleSet"].into_iter().find(is_filled) {
        return Err(
            format!("it is a saved request or response, whose {key} would be lost; save the schema alone").into()
        );
    }
    let text =
        envelope.get("schema").map(|one| one.as_str().map_or_else(|| one.to_text(KeyOrder::Kept), str::to_owned));
    let schema_type = match envelope.get("schemaType").and_then(Value::as_str) {
        Some(name) => SchemaType::parse(name).ok_or_else(|| format!("it has the unknown schemaType {name:?}"))?,
        None => told.unwrap_or(SchemaType::Avro),
    };
    Ok(vec![Converted { member: None, schema_type, text: text.unwrap_or_default() }])
}
