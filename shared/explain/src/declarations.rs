//! Indexes where the text of a schema file declares each type and field. Positions are indexes into the file's list of
//! tokens.

use registrar_formats::{SchemaError, SchemaType};
use registrar_text::unescape_pointer_step;
use registrar_text::{Token, tokens};
use std::borrow::Cow;
use std::collections::HashMap;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Notation {
    Json,
    Idl,
    Protobuf,
}

/// The tokens of a schema's text, with an index of where it declares its types and fields. The text is Protobuf, Avro
/// IDL, or the JSON of Avro or JSON Schema.
pub struct Declarations<'a> {
    pub(crate) schema_type: SchemaType,
    notation: Notation,
    /// The words, strings and punctuation of the schema's text, in order. The methods take and return indices into this
    /// list.
    pub tokens: Vec<Token<'a>>,
    /// For each token, the index of its closing bracket if it opens a matched `{` or `[`, and otherwise its own index.
    pub(crate) ends: Vec<usize>,
    /// For each token, the index of the innermost opening bracket that encloses it.
    parents: Vec<Option<usize>>,
    /// The index of the token that opens each type's body, by the type's name. That is the full name in Avro's JSON,
    /// and the name without the package or namespace in Protobuf and IDL.
    pub(crate) types: HashMap<String, usize>,
    /// The token index at which each JSON member's value begins, by the index of its object's opening brace and by its
    /// key.
    members: HashMap<(usize, Cow<'a, str>), usize>,
    fields: HashMap<(usize, Cow<'a, str>), usize>,
}

/// Returns a token's text with its JSON escape sequences decoded.
pub(crate) fn unescaped<'a>(token: &Token<'a>) -> Cow<'a, str> {
    if token.text.contains('\\')
        && let Ok(text) = serde_json::from_str::<String>(&format!("\"{}\"", token.text))
    {
        return text.into();
    }
    token.text.into()
}

impl<'a> Declarations<'a> {
    /// Splits a schema's text into tokens, and indexes where its types, fields and JSON members are declared. It does
    /// not validate the text, so a syntax error is no failure.
    pub fn new(schema_type: SchemaType, text: &'a str) -> Self {
        let tokens = tokens(text);

        // Match the brackets, to learn where each value ends and which bracket encloses each token.
        let mut ends: Vec<_> = (0..tokens.len()).collect();
        let mut parents = Vec::new();
        let mut open_brackets = Vec::new();
        for (position, token) in tokens.iter().enumerate() {
            parents.push(open_brackets.last().copied());
            if token.is("{") || token.is("[") {
                open_brackets.push(position);
            } else if (token.is("}") || token.is("]"))
                && let Some(start) = open_brackets.pop()
            {
                ends[start] = position;
            }
        }

        let notation = match schema_type {
            SchemaType::Protobuf => Notation::Protobuf,
            SchemaType::Avro if tokens.first().is_some_and(|first| !first.is("{") && !first.is("[")) => Notation::Idl,
            SchemaType::Avro | SchemaType::Json => Notation::Json,
        };

        let (types, members, fields) = Default::default();
        let mut declarations = Self { schema_type, notation, tokens, ends, parents, types, members, fields };
        declarations.members = declarations.index_members();
        if schema_type != SchemaType::Json {
            declarations.find_types();
        }
        declarations
    }

    /// Builds the map from a JSON object's opening brace and a key to the first token of that member's value. Tokens
    /// are given by their indices.
    fn index_members(&self) -> HashMap<(usize, Cow<'a, str>), usize> {
        let mut members = HashMap::new();
        for (value, &parent) in self.parents.iter().enumerate() {
            if let Some(object) = parent
                && let Some(key) = self.key_of(value)
            {
                members.insert((object, unescaped(&self.tokens[key])), value);
            }
        }
        members
    }

    /// Returns the text of the token at the index `at - places`, or an empty string if that lies before the start.
    fn before(&self, at: usize, places: usize) -> &'a str {
        at.checked_sub(places).map_or("", |before| self.tokens[before].text)
    }

    /// Returns the index of the first token that equals a name near the end of an error `message`. This is the best
    /// guess for an error without a position, such as that of an unknown type.
    pub fn quoted_in(&self, message: &str) -> Option<usize> {
        let position = |word: &str| self.tokens.iter().position(|token| token.text == word);
        let words = message.split([' ', '\'', '"', '`', ',']).map(|word| word.trim_end_matches([':', '.']));
        words
            .rev()
            .filter(|word| word.len() > 1)
            .take(6)
            .find_map(|word| position(word).or_else(|| position(word.rsplit('.').next()?)))
    }

    /// Returns the index of the token that an `error` names, without using its line or pointer.
    pub fn named_by(&self, error: &SchemaError) -> Option<usize> {
        match error.default_of() {
            Some((record, field)) => self.find(record, Some(field), "default"),
            None => self.quoted_in(error.message()),
        }
    }

    /// Returns the number of the line, counted from 1, at which the parser's `error` lies. If the error has no
    /// position, the line is guessed from a name in its message. Returns `None` if that fails too.
    pub fn line_of_fault(&self, error: &SchemaError) -> Option<usize> {
        let token =
            || error.pointer().map_or_else(|| self.named_by(error), |pointer| self.tokens_along_pointer(pointer).pop());
        error.line().or_else(|| Some(self.line(token()?)))
    }

    fn find_types(&mut self) {
        // The end of each open type, and what the names within it begin with.
        let mut scopes = Vec::<(usize, String)>::new();
        for at in 0..self.tokens.len() {
            scopes.truncate(scopes.partition_point(|(end, _)| *end > at));
            let Some(name) = self.type_name(at, scopes.last().map_or("", |(_, prefix)| prefix)) else { continue };
            let prefix = match self.notation {
                Notation::Protobuf => format!("{name}."),
                Notation::Json | Notation::Idl => name[..name.rfind('.').map_or(0, |dot| dot + 1)].to_owned(),
            };
            scopes.push((self.ends[at], prefix));
            // Several `extend` blocks may have one name.
            let owner = *self.types.entry(name).or_insert(at);
            for (name, field) in self.fields_within(at) {
                self.fields.entry((owner, unescaped(&self.tokens[name]))).or_insert(field);
            }
        }
    }

    fn type_name(&self, at: usize, outer: &str) -> Option<String> {
        match (self.notation, self.before(at, 2)) {
            (Notation::Idl, "fixed") if self.tokens[at].is("(") => Some(self.before(at, 1).to_owned()),
            _ if !self.tokens[at].is("{") => None,
            (Notation::Json, _) => self.avro_name(at, outer),
            (Notation::Idl, "record" | "error" | "enum") => Some(self.before(at, 1).to_owned()),
            (Notation::Protobuf, "message" | "enum" | "service") => Some(format!("{outer}{}", self.before(at, 1))),
            (Notation::Protobuf, "=") if self.before(at, 4) == "group" => {
                Some(format!("{outer}{}", self.before(at, 3)))
            }
            (Notation::Protobuf, "extend" | ".") => {
                let keyword = (0..at).rev().find(|&one| matches!(self.tokens[one].text, "extend" | ";" | "{"))?;
                Some(format!(
                    "(extend {})",
                    self.tokens[keyword + 1..at].iter().map(|one| one.text).collect::<String>()
                ))
            }
            _ => None,
        }
    }

    fn avro_name(&self, object: usize, outer: &str) -> Option<String> {
        let text = |key| Some(unescaped(&self.tokens[self.member(object, key)?]));
        let is_type = matches!(text("type").as_deref(), Some("record" | "error" | "enum" | "fixed"));
        let name = if is_type { text("name")? } else { text("protocol").map(|_| "".into())? };
        Some(match text("namespace").as_deref() {
            _ if name.contains('.') => name.into_owned(),
            Some("") => name.into_owned(),
            Some(space) => format!("{space}.{name}"),
            None => format!("{outer}{name}"),
        })
    }

    /// Returns two token indices for each field or enum symbol of the type whose body opens at the token `owner`: its
    /// name, and the start of its JSON object. If it has no such object, as in Protobuf, both are its name.
    fn fields_within(&self, owner: usize) -> Vec<(usize, usize)> {
        if self.notation == Notation::Json {
            let list = self.member(owner, "fields").or(self.member(owner, "symbols"));
            return list
                .into_iter()
                .flat_map(|list| self.items(list))
                .map(|field| (self.member(field, "name").unwrap_or(field), field))
                .collect();
        }
        let is_oneof = |&at: &usize| self.tokens[at].is("{") && self.before(at, 2) == "oneof";
        let declares = |&at: &usize| match (self.notation, self.before(at, 1), self.tokens[at + 1].text) {
            (Notation::Idl, before, "=" | ";" | "," | "}") => before != "=",
            (_, before, "=") => !matches!(before, "option" | "."),
            (_, before, _) => matches!(before, "oneof" | "rpc"),
        };
        let in_oneofs = self.inside(owner).filter(is_oneof).flat_map(|oneof| self.inside(oneof));
        self.inside(owner).chain(in_oneofs).filter(declares).map(|at| (at, at)).collect()
    }

    /// Returns the indices of the tokens between the bracket at index `open` and its closing bracket. A nested pair of
    /// brackets yields only its opening one.
    pub(crate) fn inside(&self, open: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(open + 1), |&at| Some(self.ends.get(at)? + 1))
            .take_while(move |&at| at < self.ends[open])
    }

    /// Returns the index of the first token of each item in the JSON array that opens at index `open`. For an object,
    /// these are its keys.
    pub(crate) fn items(&self, open: usize) -> impl Iterator<Item = usize> {
        self.inside(open).filter(move |&at| at == open + 1 || self.tokens[at - 1].is(","))
    }

    pub(crate) fn member(&self, object: usize, key: &str) -> Option<usize> {
        self.members.get(&(object, key.into())).copied()
    }

    /// Returns the token index of the key of the JSON member whose value begins at index `value`, or `None` if no colon
    /// precedes that token.
    pub(crate) fn key_of(&self, value: usize) -> Option<usize> {
        value.checked_sub(2).filter(|key| self.tokens[key + 1].is(":"))
    }

    /// Returns the index of the first token of each value along a JSON pointer, from the root to the last step that
    /// exists.
    pub fn tokens_along_pointer(&self, pointer: &str) -> Vec<usize> {
        let mut keys = pointer.split('/').skip(1).map(unescape_pointer_step);
        let next = |&at: &usize| {
            let key = keys.next()?;
            if self.tokens[at].is("[") { self.items(at).nth(key.parse().ok()?) } else { self.member(at, &key) }
        };
        std::iter::successors(self.tokens.first().map(|_| 0), next).collect()
    }

    /// Returns the object keys and array positions that lead from the JSON root to the value at the token index `at`,
    /// such as `["fields", "0", "type"]`.
    pub fn keys_to(&self, mut at: usize) -> Vec<String> {
        let mut keys = Vec::new();
        while let Some(&Some(parent)) = self.parents.get(at) {
            keys.push(match self.key_of(at) {
                Some(key) => unescaped(&self.tokens[key]).into_owned(),
                None => self.items(parent).take_while(|&item| item < at).count().to_string(),
            });
            at = parent;
        }
        keys.reverse();
        keys
    }

    /// Returns the index of the token that declares `name` in the type whose body opens at the token `owner`. For a
    /// field in Avro's JSON, it is the opening brace of the field's object. Otherwise it is the name of the field, enum
    /// constant, oneof or RPC.
    pub(crate) fn field(&self, owner: usize, name: &str) -> Option<usize> {
        self.fields.get(&(owner, name.into())).copied()
    }

    /// Returns the token index of the keyword `package` in a Protobuf file, or `None` if the file has none.
    pub fn package(&self) -> Option<usize> {
        self.tokens.iter().position(|token| token.depth == 0 && token.text == "package")
    }

    /// Returns the line of the token at index `at`. For the value of a JSON member, it is the line of the member's key.
    pub fn line(&self, at: usize) -> usize {
        self.tokens.get(at).map_or(1, |token| self.key_of(at).map_or(token.line, |key| self.tokens[key].line))
    }

    /// Returns the index of the token that names the type `owner`, or its field `member`. In Avro's JSON, it is the
    /// value of that declaration's `key` instead, if it has that key. If the type has no such field, as after a
    /// removal, the type's token is used. Returns `None` if the text does not declare the type.
    pub fn find(&self, owner: &str, member: Option<&str>, key: &str) -> Option<usize> {
        let owner = *self.types.get(if self.notation == Notation::Idl { owner.rsplit('.').next()? } else { owner })?;
        let field = member.and_then(|name| self.field(owner, name));
        if self.notation != Notation::Json {
            return Some(field.unwrap_or(owner - 1));
        }
        let object = field.unwrap_or(owner);
        Some(self.member(object, key).unwrap_or(object))
    }
}
