//! Converts Avro IDL and Avro protocols to one self-contained schema for each type. As in generated classes, each type
//! is defined where it is first used.

use super::idl::{self, IdlFile};
use super::json::{self, list, object, quoted};
use super::{Converted, Importer};
use crate::files::invalid::InvalidText;
use registrar_formats::SchemaType;
use registrar_formats::json_text::{Json, JsonKind, KeyOrder, Value};
use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

pub(super) const PRIMITIVES: [&str; 8] = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];

/// The deepest nesting of Avro types that is accepted when IDL or a protocol is converted to schemas. The conversion
/// recurses, so it needs a limit.
const MAX_DEPTH: usize = 500;

/// The Avro types that one file declares, as the JSON of one type or of a list of types, with their default namespace.
struct Declared {
    json: Json,
    namespace: String,
}

/// The named Avro types of an IDL or protocol file and of its imports, by their full names.
#[derive(Default)]
struct Catalog<'a> {
    types: HashMap<String, Value<'a>>,
    names: Vec<String>,
}

pub(super) fn of_protocol(text: &str) -> Result<Vec<Converted>, InvalidText> {
    schemas(&declared_in_json(text)?, &[], None)
}

/// Converts an Avro IDL file into self-contained schemas: its main `schema` if it declares one, or else one for each of
/// its types. It follows the imports, direct or not, and reads each file once.
pub(super) fn of_idl(path: &Path, text: &str, read_import: Importer<'_>) -> Result<Vec<Converted>, InvalidText> {
    let file = idl::parse(text)?;
    let declared_types = declared_in_idl(&file)?;
    let main = file.main.as_deref().map(json::read).transpose()?;
    let main = main.map(|json| Declared { json, namespace: file.namespace.clone() });

    let mut seen_files = HashSet::<PathBuf>::from([path.to_owned()]);
    let mut imported = Vec::new();
    let mut pending_imports = vec![(path.to_owned(), file.imports)];
    while let Some((importing_file, imports)) = pending_imports.pop() {
        for statement in imports {
            let line = (importing_file == path).then_some(statement.line);
            let import_error =
                |cause| InvalidText::Import { path: statement.path.clone(), line, cause: Box::new(cause) };
            let (imported_path, text) = read_import(&importing_file, &statement.path).map_err(import_error)?;
            if !seen_files.insert(imported_path.clone()) {
                continue;
            }

            if statement.is_idl {
                let file = idl::parse(&text).map_err(import_error)?;
                imported.push(declared_in_idl(&file).map_err(import_error)?);
                pending_imports.push((imported_path, file.imports));
            } else {
                imported.push(declared_in_json(&text).map_err(import_error)?);
            }
        }
    }

    schemas(&declared_types, &imported, main.as_ref())
}

fn declared_in_idl(file: &IdlFile) -> Result<Declared, InvalidText> {
    Ok(Declared { json: json::read(&list(file.types.iter().cloned()))?, namespace: file.namespace.clone() })
}

/// Returns the types that the JSON of an Avro protocol or schema declares.
fn declared_in_json(text: &str) -> Result<Declared, InvalidText> {
    let json = json::read(text)?;
    let Some(name) = text_of(json.root(), "protocol") else { return Ok(Declared { json, namespace: String::new() }) };
    let namespace = name.rsplit_once('.').map(|(space, _)| space).or(text_of(json.root(), "namespace"));
    let types = json.root().get("types").map_or_else(|| "[]".to_owned(), |types| types.to_text(KeyOrder::Kept));
    Ok(Declared { json: json::read(&types)?, namespace: namespace.unwrap_or_default().to_owned() })
}

fn schemas(own: &Declared, imported: &[Declared], main: Option<&Declared>) -> Result<Vec<Converted>, InvalidText> {
    let mut catalog = Catalog::default();
    catalog.add(own)?;
    let names = catalog.names.clone();
    imported.iter().try_for_each(|one| catalog.add(one))?;
    let converted = |member, text| Converted { member, schema_type: SchemaType::Avro, text };
    if let Some(main) = main {
        let text = catalog.write(main.json.root(), &main.namespace, "", &mut HashSet::new(), 0)?;
        return Ok(vec![converted(None, text)]);
    }
    let alone = |name: String| Ok((catalog.write_named(&name, "", &mut HashSet::new(), 0)?, name));
    names.into_iter().map(|name| alone(name).map(|(text, name)| converted(Some(name), text))).collect()
}

fn text_of<'a>(value: Value<'a>, key: &str) -> Option<&'a str> {
    value.get(key)?.as_str()
}

fn qualified(name: &str, namespace: &str) -> String {
    if name.contains('.') || namespace.is_empty() { name.to_owned() } else { format!("{namespace}.{name}") }
}

fn split(full_name: &str) -> (&str, &str) {
    full_name.rsplit_once('.').unwrap_or(("", full_name))
}

/// Returns the full name of the Avro type that `value` defines, or `None` if it defines no named type.
fn defined_name(value: Value<'_>, namespace: &str) -> Option<String> {
    text_of(value, "type").filter(|kind| ["record", "error", "enum", "fixed"].contains(kind))?;
    Some(qualified(text_of(value, "name")?, text_of(value, "namespace").unwrap_or(namespace)))
}

impl<'a> Catalog<'a> {
    fn add(&mut self, declared: &'a Declared) -> Result<(), InvalidText> {
        let mut waiting = vec![(declared.json.root(), declared.namespace.clone())];
        while let Some((value, mut namespace)) = waiting.pop() {
            if let Some(name) = defined_name(value, &namespace) {
                split(&name).0.clone_into(&mut namespace);
                match self.types.insert(name.clone(), value) {
                    Some(earlier) if !earlier.same(value) => return Err(format!("{name} is defined twice").into()),
                    Some(_) => {}
                    None => self.names.push(name),
                }
            }
            let fields = value.get("fields").into_iter().flat_map(Value::items).filter_map(|field| field.get("type"));
            let inner: Vec<_> =
                value.items().chain(fields).chain(value.get("items")).chain(value.get("values")).collect();
            waiting.extend(inner.into_iter().rev().map(|one| (one, namespace.clone())));
        }
        Ok(())
    }

    /// Returns the JSON of the type `value`, with each named type defined where it is first used. Names in `value` are
    /// relative to the namespace `source`, and those in the result to the namespace `target`.
    fn write(
        &self,
        value: Value<'_>,
        source: &str,
        target: &str,
        written: &mut HashSet<String>,
        depth: usize,
    ) -> Result<String, InvalidText> {
        if depth > MAX_DEPTH {
            return Err(format!("the types contain each other more than {MAX_DEPTH} levels deep").into());
        }
        if let Some(name) = defined_name(value, source) {
            return self.write_named(&name, target, written, depth);
        }
        let used = value.as_str().or(text_of(value, "type"));
        if let Some(name) = used.filter(|name| !PRIMITIVES.contains(name) && !["array", "map"].contains(name)) {
            let full = qualified(name, source);
            let is_global = !self.types.contains_key(&full) && self.types.contains_key(name);
            return self.write_named(if is_global { name } else { &full }, target, written, depth);
        }
        let mut inner = |one| self.write(one, source, target, written, depth + 1);
        match value.kind() {
            JsonKind::Array => value.items().map(inner).collect::<Result<Vec<_>, _>>().map(list),
            JsonKind::Object => rewritten(value, &["items", "values"], &mut inner).map(object),
            _ => Ok(value.to_text(KeyOrder::Kept)),
        }
    }

    /// Returns the JSON of a named type: its definition at the first use, and only its name afterwards. An unknown name
    /// stays a name, so that another file can define it.
    fn write_named(
        &self,
        name: &str,
        target: &str,
        written: &mut HashSet<String>,
        depth: usize,
    ) -> Result<String, InvalidText> {
        let (space, short) = split(name);
        let is_first_use = written.insert(name.to_owned());
        let (Some(value), true) = (self.types.get(name), is_first_use) else {
            return Ok(quoted(if space == target { short } else { name }));
        };
        let mut field = |one| rewritten(one, &["type"], &mut |kind| self.write(kind, space, space, written, depth + 1));
        let mut fields =
            |all: Value<'a>| all.items().map(|one| field(one).map(object)).collect::<Result<Vec<_>, _>>().map(list);
        let mut members = rewritten(*value, &["fields"], &mut fields)?;
        members.retain(|(key, _)| !["type", "name", "namespace"].contains(key));
        let mut head = vec![("type", quoted(text_of(*value, "type").unwrap_or_default())), ("name", quoted(short))];
        head.extend((space != target).then(|| ("namespace", quoted(space))));
        Ok(object(head.into_iter().chain(members)))
    }
}

/// Returns the members of an object as JSON texts. `write` converts the values of `keys`, and the others are copied.
fn rewritten<'a>(
    value: Value<'a>,
    keys: &[&str],
    write: &mut dyn FnMut(Value<'a>) -> Result<String, InvalidText>,
) -> Result<Vec<(&'a str, String)>, InvalidText> {
    let member = |(key, inner): (&'a str, Value<'a>)| {
        Ok((key, if keys.contains(&key) { write(inner)? } else { inner.to_text(KeyOrder::Kept) }))
    };
    value.members().map(member).collect()
}
