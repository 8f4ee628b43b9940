//! Parses Avro IDL into one JSON text for each declared type. Other types appear in those texts only by their names.

mod lex;

use super::json::{list, object, quoted};
use crate::files::invalid::InvalidText;
use lex::{Kind, Token};

/// The deepest nesting of types and values that is accepted. The parser recurses, so it needs a limit.
const MAX_DEPTH: usize = 200;

const LOGICAL_TYPES: [(&str, &str, &str); 5] = [
    ("date", "int", "date"),
    ("time_ms", "int", "time-millis"),
    ("timestamp_ms", "long", "timestamp-millis"),
    ("local_timestamp_ms", "long", "local-timestamp-millis"),
    ("uuid", "string", "uuid"),
];

/// The members of a JSON object, each as its name and the JSON text of its value.
type Members = Vec<(String, String)>;

#[derive(Default)]
pub(super) struct IdlFile {
    pub(super) namespace: String,
    /// The JSON of the file's main schema, which is the type after the keyword `schema`.
    pub(super) main: Option<String>,
    pub(super) types: Vec<String>,
    pub(super) imports: Vec<IdlImport>,
}

pub(super) struct IdlImport {
    pub(super) is_idl: bool,
    pub(super) path: String,
    pub(super) line: usize,
}

struct Parser {
    /// The tokens after `next`, in reverse order, so that the parser can pop them.
    tokens: Vec<Token>,
    next: Token,
    depth: usize,
    file: IdlFile,
}

/// The type of a field before its default is known. For `type?`, the default decides whether `null` comes first or
/// last in the union.
struct FieldType {
    json: String,
    is_optional: bool,
}

pub(super) fn parse(text: &str) -> Result<IdlFile, InvalidText> {
    let mut tokens = lex::tokens(text)?;
    tokens.reverse();
    let next = tokens.pop().ok_or("the file is empty")?;
    let mut parser = Parser { tokens, next, depth: 0, file: IdlFile::default() };
    parser.whole_file()?;
    Ok(parser.file)
}

fn member(name: &str, json: impl Into<String>) -> (String, String) {
    (name.to_owned(), json.into())
}

impl FieldType {
    fn with_default(&self, default: Option<&str>) -> String {
        match default {
            _ if !self.is_optional => self.json.clone(),
            None | Some("null") => format!("[\"null\",{}]", self.json),
            Some(_) => format!("[{},\"null\"]", self.json),
        }
    }
}

impl Parser {
    fn advance(&mut self) {
        if let Some(token) = self.tokens.pop() {
            self.next = token;
        }
    }

    fn expected<T>(&self, what: &str) -> Result<T, InvalidText> {
        Err(InvalidText::at_line(self.next.line, format!("expected {what}")))
    }

    fn takes(&mut self, sign: char) -> bool {
        let is_next = self.next.kind == Kind::Sign(sign);
        if is_next {
            self.advance();
        }
        is_next
    }

    fn takes_word(&mut self, keyword: &str) -> bool {
        let is_next = matches!(&self.next.kind, Kind::Word(word) if word == keyword);
        if is_next {
            self.advance();
        }
        is_next
    }

    fn sign(&mut self, sign: char) -> Result<(), InvalidText> {
        if self.takes(sign) { Ok(()) } else { self.expected(&format!("`{sign}`")) }
    }

    fn name(&mut self) -> Result<String, InvalidText> {
        let (Kind::Word(name) | Kind::Quoted(name)) = self.next.kind.clone() else { return self.expected("a name") };
        self.advance();
        Ok(name)
    }

    fn text(&mut self) -> Result<String, InvalidText> {
        let Kind::Text(text) = self.next.kind.clone() else { return self.expected("a string") };
        self.advance();
        Ok(text)
    }

    /// Parses a comma-separated list with `item`, up to and including the closing character `end`.
    fn until<T>(
        &mut self,
        end: char,
        item: impl Fn(&mut Self) -> Result<T, InvalidText>,
    ) -> Result<Vec<T>, InvalidText> {
        let mut items = Vec::new();
        while !self.takes(end) {
            if !items.is_empty() && !self.takes(',') {
                return self.expected(&format!("`,` or `{end}`"));
            }
            items.push(self.nested(&item)?);
        }
        Ok(items)
    }

    fn nested<T>(&mut self, read: impl Fn(&mut Self) -> Result<T, InvalidText>) -> Result<T, InvalidText> {
        if self.depth == MAX_DEPTH {
            return self.expected(&format!("at most {MAX_DEPTH} levels"));
        }
        self.depth += 1;
        let result = read(self);
        self.depth -= 1;
        result
    }

    /// Parses a whole Avro IDL file into `self.file`. Its declarations stand either at the top level, or inside one
    /// `protocol { … }`.
    fn whole_file(&mut self) -> Result<(), InvalidText> {
        if self.takes_word("namespace") {
            self.file.namespace = self.name()?;
            self.sign(';')?;
        }
        if self.takes_word("schema") {
            self.file.main = Some(self.full_type()?.with_default(None));
            self.sign(';')?;
        }

        let mut is_in_protocol = false;
        while self.next.kind != Kind::End {
            if is_in_protocol && self.takes('}') {
                return if self.next.kind == Kind::End { Ok(()) } else { self.expected("the end of the file") };
            }

            let doc = self.next.doc.take();
            let annotations = self.annotations()?;
            if !is_in_protocol && self.takes_word("protocol") {
                self.protocol_head(&annotations)?;
                is_in_protocol = true;
            } else if self.takes_word("import") {
                self.import()?;
            } else if let Some(kind) =
                ["record", "error", "enum", "fixed"].into_iter().find(|keyword| self.takes_word(keyword))
            {
                let declared = self.declaration(kind, doc, annotations)?;
                self.file.types.push(declared);
            } else if is_in_protocol {
                self.message()?;
            } else {
                return self.expected("a protocol, an import, a record, an enum or a fixed type");
            }
        }

        if is_in_protocol { self.expected("`}`") } else { Ok(()) }
    }

    fn protocol_head(&mut self, annotations: &Members) -> Result<(), InvalidText> {
        let name = self.name()?;
        let annotated = annotations.iter().find(|(key, _)| key == "namespace").map(|(_, json)| json.trim_matches('"'));
        name.rsplit_once('.')
            .map(|(space, _)| space)
            .or(annotated)
            .unwrap_or_default()
            .clone_into(&mut self.file.namespace);
        self.sign('{')
    }

    fn import(&mut self) -> Result<(), InvalidText> {
        let line = self.next.line;
        let is_idl = self.takes_word("idl");
        if !is_idl && !self.takes_word("schema") && !self.takes_word("protocol") {
            return self.expected("idl, schema or protocol");
        }
        let path = self.text()?;
        self.file.imports.push(IdlImport { is_idl, path, line });
        self.sign(';')
    }

    /// Parses and discards an RPC message of an Avro protocol. Messages are not part of any schema.
    fn message(&mut self) -> Result<(), InvalidText> {
        self.full_type()?;
        self.name()?;
        self.sign('(')?;
        self.until(')', |parser| parser.full_type().and_then(|kind| parser.variable(&kind, None)))?;
        if self.takes_word("throws") {
            return self.until(';', Self::name).map(drop);
        }
        self.takes_word("oneway");
        self.sign(';')
    }

    fn declaration(&mut self, kind: &str, doc: Option<String>, annotations: Members) -> Result<String, InvalidText> {
        let mut members = vec![member("type", quoted(kind)), member("name", quoted(&self.name()?))];
        members.extend(doc.map(|doc| member("doc", quoted(&doc))));
        if kind == "fixed" {
            self.sign('(')?;
            members.push(member("size", self.value()?));
            self.sign(')')?;
            self.sign(';')?;
        } else if kind == "enum" {
            self.sign('{')?;
            let symbols = self.until('}', |parser| parser.annotations().and_then(|_| parser.name()))?;
            members.push(member("symbols", list(symbols.iter().map(|symbol| quoted(symbol)))));
            if self.takes('=') {
                members.push(member("default", quoted(&self.name()?)));
                self.sign(';')?;
            }
        } else {
            members.push(member("fields", self.fields()?));
        }
        Ok(object(members.into_iter().chain(annotations)))
    }

    fn fields(&mut self) -> Result<String, InvalidText> {
        self.sign('{')?;
        let mut fields = Vec::new();
        while !self.takes('}') {
            let doc = self.next.doc.take();
            let kind = self.full_type()?;
            fields.push(self.variable(&kind, doc.as_deref())?);
            while self.takes(',') {
                fields.push(self.variable(&kind, doc.as_deref())?);
            }
            self.sign(';')?;
        }
        Ok(list(fields))
    }

    fn variable(&mut self, kind: &FieldType, shared_doc: Option<&str>) -> Result<String, InvalidText> {
        let doc = self.next.doc.take();
        let mut annotations = self.annotations()?;
        let name = self.name()?;
        let default = if self.takes('=') { Some(self.value()?) } else { None };
        let mut members = vec![member("name", quoted(&name)), member("type", kind.with_default(default.as_deref()))];
        members.extend(doc.as_deref().or(shared_doc).map(|doc| member("doc", quoted(doc))));
        members.extend(default.map(|default| member("default", default)));
        for (_, order) in annotations.iter_mut().filter(|(key, _)| key == "order") {
            order.make_ascii_lowercase();
        }
        annotations.retain(|(key, json)| key != "order" || json != "\"ascending\"");
        Ok(object(members.into_iter().chain(annotations)))
    }

    fn annotations(&mut self) -> Result<Members, InvalidText> {
        let mut all = Members::new();
        while self.takes('@') {
            let name = self.name()?;
            self.sign('(')?;
            all.push((name, self.value()?));
            self.sign(')')?;
        }
        Ok(all)
    }

    fn full_type(&mut self) -> Result<FieldType, InvalidText> {
        let annotations = self.annotations()?;
        let line = self.next.line;
        let json = match self.built_in_type()? {
            Some(members) if members.len() == 1 && annotations.is_empty() => members[0].1.clone(),
            Some(members) => object(members.into_iter().chain(annotations)),
            // Avro's compiler drops the annotations of a union.
            None if self.takes_word("union") => {
                self.sign('{')?;
                list(self.until('}', Self::full_type)?.iter().map(|branch| branch.with_default(None)))
            }
            None if !annotations.is_empty() => {
                return Err(InvalidText::at_line(line, "the name of a type cannot have annotations"));
            }
            None => quoted(&self.name()?),
        };
        Ok(FieldType { json, is_optional: self.takes('?') })
    }

    fn built_in_type(&mut self) -> Result<Option<Members>, InvalidText> {
        let typed = |name: &str| member("type", quoted(name));
        if let Some(name) = super::protocol::PRIMITIVES.into_iter().find(|name| self.takes_word(name)) {
            return Ok(Some(vec![typed(name)]));
        }
        if let Some((_, name, logical)) = LOGICAL_TYPES.into_iter().find(|(word, ..)| self.takes_word(word)) {
            return Ok(Some(vec![typed(name), member("logicalType", quoted(logical))]));
        }
        if let Some((name, key)) =
            [("array", "items"), ("map", "values")].into_iter().find(|one| self.takes_word(one.0))
        {
            self.sign('<')?;
            let inner = self.nested(Self::full_type)?.with_default(None);
            self.sign('>')?;
            return Ok(Some(vec![typed(name), member(key, inner)]));
        }
        if !self.takes_word("decimal") {
            return Ok(None);
        }
        self.sign('(')?;
        let precision = member("precision", self.value()?);
        let scale = member("scale", if self.takes(',') { self.value()? } else { "0".to_owned() });
        self.sign(')')?;
        Ok(Some(vec![typed("bytes"), member("logicalType", quoted("decimal")), precision, scale]))
    }

    fn value(&mut self) -> Result<String, InvalidText> {
        if self.takes('[') {
            return self.until(']', Self::value).map(list);
        }
        if self.takes('{') {
            let pair = |parser: &mut Self| Ok((parser.text()?, parser.sign(':').and_then(|()| parser.value())?));
            return self.until('}', pair).map(object);
        }
        let json = match &self.next.kind {
            Kind::Text(text) => quoted(text),
            Kind::Number(number) => number.clone(),
            Kind::Word(word) if ["null", "true", "false"].contains(&word.as_str()) => word.clone(),
            Kind::Word(word) if word == "NaN" || word == "Infinity" => quoted(word),
            _ => return self.expected("a value"),
        };
        self.advance();
        Ok(json)
    }
}

#[cfg(test)]
mod tests;
