//! Translates SQL columns to the fields of an Avro record, including arrays, structs and the types that the user has
//! mapped.

use super::TableOptions;
use super::built_in::{Dialect, Scalar, logical};
use super::column::{Column, Description};
use super::tokens::{Token, enclosed, items, text, tokens, top_level};
use crate::infer::{MAX_SAMPLE_DEPTH, avro};
use registrar_formats::{Strictness, parse};
use registrar_model::SchemaType;
use serde_json::{Value, json};
use std::collections::{BTreeMap, HashMap, HashSet};

/// Words in a column's SQL type that suggest Snowflake. Other databases have some of them too, so they only cause a
/// warning, and do not decide the dialect.
const OF_SNOWFLAKE: [&str; 7] =
    ["number", "variant", "byteint", "timestamp_ntz", "timestamp_ltz", "timestamp_tz", "16777216"];

pub(super) struct Translator {
    dialect: Option<Dialect>,
    /// Whether the dialect is unknown and the description looks like Snowflake's.
    may_be_snowflake: bool,
    /// The Avro types for the SQL types that the user maps or the input defines as enums, by name in lower case.
    mapped: HashMap<String, Value>,
    records: HashSet<String>,
    /// The warnings that a type may be translated wrongly, each with the names of the columns that it concerns.
    doubts: BTreeMap<String, Vec<String>>,
}

/// The SQL column whose type is being translated to Avro, and the name to give an Avro record if the type is a struct.
#[derive(Clone, Copy)]
struct ColumnContext<'a> {
    column: &'a Column,
    record: &'a str,
    depth: usize,
}

impl Translator {
    pub(super) fn new(options: &TableOptions, description: &Description) -> Result<Self, String> {
        let words = || description.columns.iter().flat_map(|column| &column.sql_type);
        let is_big_query = words().any(|word| ["int64", "float64", "bignumeric"].iter().any(|name| word.is(name)));
        let dialect = options.dialect.or(description.dialect).or(is_big_query.then_some(Dialect::BigQuery));
        let may_be_snowflake = dialect.is_none()
            && (description.may_be_snowflake || words().any(|word| OF_SNOWFLAKE.iter().any(|name| word.is(name))));
        let mapped = description.enums.iter().map(|name| (name.clone(), "string".into())).collect();
        let mut translator =
            Self { dialect, may_be_snowflake, mapped, records: HashSet::new(), doubts: BTreeMap::new() };
        for (sql, wanted) in &options.types {
            let of = translator.wanted(wanted).map_err(|problem| format!("the type for {sql}: {problem}"))?;
            translator.mapped.insert(text(&tokens(sql)).to_lowercase(), of);
        }
        translator.doubts.clear();
        Ok(translator)
    }

    fn wanted(&mut self, wanted: &str) -> Result<Value, String> {
        if wanted.starts_with(['{', '[']) {
            parse(SchemaType::Avro, wanted, &[], Strictness::New).map_err(|error| error.to_string())?;
            return serde_json::from_str(wanted).map_err(|error| error.to_string());
        }
        match logical(wanted).or(avro::PRIMITIVES.contains(&wanted).then(|| wanted.into())) {
            Some(of) => Ok(of),
            None => self
                .translate(&tokens(wanted), ColumnContext { column: &Column::default(), record: "Mapped", depth: 0 }),
        }
    }

    pub(super) fn into_notes(self) -> impl Iterator<Item = String> {
        self.doubts.into_iter().map(|(doubt, columns)| format!("{}: {doubt}", columns.join(", ")))
    }

    pub(super) fn record(&mut self, name: &str, columns: &[Column], depth: usize) -> Result<Value, String> {
        let name = avro::unused_name(name, &mut self.records);
        let mut seen = HashSet::new();
        let fields = columns.iter().map(|column| {
            let field = if !avro::is_name(&column.name) {
                Err(format!("{:?} is not a valid name in Avro; use letters, digits and _", column.name))
            } else if seen.insert(&column.name) {
                self.translate(
                    &column.sql_type,
                    ColumnContext { column, record: &format!("{name}_{}", column.name), depth },
                )
            } else {
                Err(format!("{:?} is there twice", column.name))
            };
            let of = field.map_err(|problem| format!("{}: {problem}", column.place))?;
            Ok(avro::field(&column.name, if column.is_required { of } else { avro::nullable(of) }))
        });
        Ok(avro::record(&name, fields.collect::<Result<_, String>>()?))
    }

    /// Translates the tokens of a SQL type to an Avro type. The types in `self.mapped`, such as those of `--map-type`,
    /// come before the built-in ones. If the result may be wrong, the column is listed in `self.doubts`.
    fn translate(&mut self, sql: &[Token], context: ColumnContext<'_>) -> Result<Value, String> {
        if context.depth > MAX_SAMPLE_DEPTH {
            return Err(format!("the type is nested more than {MAX_SAMPLE_DEPTH} levels deep"));
        }

        let inner_context = ColumnContext { depth: context.depth + 1, ..context };
        let type_text = text(sql).to_lowercase();
        let unknown_type_error =
            || format!("the type {:?} is not known; name one for it, as in --map-type '{type_text}=string'", text(sql));
        if let Some(avro_type) = self.mapped.get_mut(&type_text) {
            return Ok(defined_once(avro_type));
        }

        if let Some(item_type) = without_array_suffix(sql) {
            return self.translate(item_type, inner_context).map(|items| array(&items));
        }
        match sql {
            [] => return Err("the column has no type".to_owned()),
            [_, Token::Mark('.'), unqualified @ ..] => return self.translate(unqualified, inner_context),
            // PostgreSQL's catalog names an array by its item type with a leading underscore.
            [Token::Word(name)] if name.starts_with('_') => {
                return self.translate(&tokens(&name[1..]), inner_context).map(|items| array(&items));
            }
            _ => {}
        }

        let TypeSyntax { name, words, arguments } = TypeSyntax::parse(sql).ok_or_else(unknown_type_error)?;

        // A mapping that names no precision applies to every precision, including one from another cell of a listing.
        for key in [&words, &name] {
            if let Some(avro_type) = self.mapped.get_mut(key) {
                return Ok(defined_once(avro_type));
            }
        }

        if let Some(result) = self.composite(&name, &items(arguments.unwrap_or_default()), inner_context) {
            return result;
        }

        let arguments = arguments.map(text);
        let scalar = Scalar { name: &name, arguments: arguments.as_deref(), words: &words };
        let (avro_type, mut doubt) = scalar.in_avro(self.dialect).ok_or_else(unknown_type_error)?;
        if doubt.is_none() && self.may_be_snowflake && scalar.is_integer() {
            doubt = Some("keeps its usual size, but has 38 digits in Snowflake; --dialect decides");
        }
        if let Some(doubt) = doubt {
            self.doubts.entry(format!("{type_text} {doubt}")).or_default().push(context.column.name.clone());
        }
        Ok(avro_type)
    }

    /// Translates a SQL array, vector, map or struct to Avro. `parts` are the arguments in the type's brackets. Returns
    /// `None` for any other type, or if the number of arguments is wrong.
    fn composite(
        &mut self,
        name: &str,
        parts: &[(usize, &[Token])],
        within: ColumnContext<'_>,
    ) -> Option<Result<Value, String>> {
        Some(match (name, parts) {
            ("vector", [] | [_]) => Ok(array(&"float".into())),
            ("array", [(_, item)]) | ("vector", [(_, item), _]) => {
                self.translate(item, within).map(|items| array(&items))
            }
            ("map", [_, (_, value)]) => {
                self.translate(value, within).map(|values| json!({"type": "map", "values": values}))
            }
            ("struct" | "object", [_, ..]) => {
                let member = |(_, part): &(usize, &[Token])| {
                    let (name, definition) = part.split_first()?;
                    // Hive and Spark put a colon between name and type.
                    let definition = definition.strip_prefix(&[Token::Mark(':')]).unwrap_or(definition);
                    let name = text(std::slice::from_ref(name));
                    Some(Column::defined(format!("the field {name}"), name, definition))
                };
                self.record(within.record, &parts.iter().filter_map(member).collect::<Vec<_>>(), within.depth)
            }
            _ => return None,
        })
    }
}

/// The parts of a type such as `timestamp(3) with time zone`.
struct TypeSyntax<'a> {
    /// The first word of the SQL type, in lower case, such as `timestamp`.
    name: String,
    /// All words of the SQL type outside its brackets, in lower case and with spaces between them.
    words: String,
    /// The tokens in the SQL type's first pair of brackets, such as the `3` of `timestamp(3)`.
    arguments: Option<&'a [Token]>,
}

impl<'a> TypeSyntax<'a> {
    /// Splits the tokens of a SQL type into its name, its words and its arguments. Returns `None` if the type does not
    /// begin with a name, or does not close its first bracket.
    fn parse(sql: &'a [Token]) -> Option<Self> {
        let name = sql.first().and_then(Token::name)?.to_lowercase();
        let outer_tokens = top_level(sql);
        let open_bracket = outer_tokens.iter().find(|(_, token)| matches!(token, Token::Mark('(' | '<')));
        let arguments = match open_bracket {
            Some(&(index, _)) => Some(enclosed(sql, index)?),
            None => None,
        };
        let words: Vec<_> = outer_tokens.iter().filter_map(|(_, token)| token.name()).map(str::to_lowercase).collect();
        Some(Self { name, words: words.join(" "), arguments })
    }
}

/// Returns the item type `T` of a SQL array that is written `T[]`, `T[3]`, `T ARRAY` or `T ARRAY[3]`, and `None` for
/// any other type.
fn without_array_suffix(sql: &[Token]) -> Option<&[Token]> {
    match sql {
        [item @ .., Token::Mark('['), Token::Mark(']')] | [item @ .., Token::Mark('['), _, Token::Mark(']')] => {
            match item {
                [element @ .., last] if last.is("array") => Some(element),
                _ => Some(item),
            }
        }
        [item @ .., last] if last.is("array") && !item.is_empty() => Some(item),
        _ => None,
    }
}

fn array(items: &Value) -> Value {
    json!({"type": "array", "items": items})
}

/// Returns the Avro type `of`. If it is a named type, `of` is replaced by its full name, so that later calls return
/// only the name: Avro allows a type to be defined just once.
fn defined_once(of: &mut Value) -> Value {
    let Some(name) = of["name"].as_str() else { return of.clone() };
    let namespace = of["namespace"].as_str().filter(|namespace| !namespace.is_empty() && !name.contains('.'));
    let name = namespace.map_or_else(|| name.to_owned(), |namespace| format!("{namespace}.{name}"));
    std::mem::replace(of, name.into())
}
