//! Compiles the regular expressions of a JSON Schema and its references, within one shared limit of memory.
//!
//! The keyword `pattern` is checked here. `patternProperties` is left to the `jsonschema` library, since other keywords
//! depend on its matches. So the memory that the library may need for those patterns is counted in advance.

mod automaton;
mod backtracking;
mod surrogates;

pub(super) use backtracking::Backtracking;

use super::metered::{Metered, MeteredJson};
use crate::error::{CodecError, Result};
use crate::limits::{MAX_PATTERN_BYTES, children};
use crate::text::Json;
use automaton::Automaton;
use jsonschema::json::Node;
use jsonschema::{Keyword, ValidationError};
use regex_automata::nfa::thompson::NFA;
use regex_syntax::hir::Hir;
use serde_json::Value;
use std::collections::HashMap;
use std::sync::Arc;

/// The memory limit for each of the two lazy DFAs that are built for a pattern of `patternProperties`.
pub(super) const DFA_BYTES: usize = 32 << 10;
/// The most bytes that the `regex` crate uses for a search by backtracking. They are charged to the memory budget for a
/// pattern of `patternProperties`.
const BACKTRACKING_BYTES: usize = 256 << 10;
/// The factor by which the memory of a pattern's NFA is multiplied when it is charged to the budget. The `regex` crate
/// also builds a reversed NFA, up to three times as large.
const COPIES_OF_NFA: usize = 5;
/// The estimated memory that parsing a regular expression takes for each of its bytes. An escape such as `\p{L}` has
/// an estimate of its own.
const PARSED_BYTE: usize = 128;
const PARSED_ESCAPE: usize = 8 << 10;
/// The memory for parsing a regular expression is divided by this number before it counts towards `MAX_PATTERN_BYTES`,
/// because it is freed again. Counting a part of it bounds the time of parsing all patterns.
const KEPT_OF_PARSING: usize = 16;
/// The bytes that each character class of a case-insensitive pattern counts towards `MAX_PATTERN_BYTES`. They stand for
/// the time that case folding takes.
const FOLDED_CLASS: usize = 64 << 10;

/// The estimated memory for each byte of a pattern that needs backtracking, once it is compiled for our Java-style
/// matcher. A pattern of `patternProperties` has a higher estimate, since the `jsonschema` library compiles it too.
const BACKTRACKING_BYTE: usize = 256;
const BACKTRACKING_NAME_BYTE: usize = 16 << 10;

enum Matcher {
    Linear(Automaton),
    Backtracking(Backtracking),
}

pub(super) struct Patterns {
    left: usize,
    of_texts: HashMap<String, Arc<Matcher>>,
    /// The patterns of `patternProperties` that are already charged to the memory budget, each with an estimate of its
    /// number of automaton states.
    of_names: HashMap<String, usize>,
    /// The largest total of automaton states among the patterns of any one `patternProperties`. It estimates the work
    /// of matching one byte of a property name.
    pub(super) name_states: usize,
    pub(super) backtracking_names: Vec<Backtracking>,
}

impl Patterns {
    pub(super) fn new() -> Self {
        Self {
            left: MAX_PATTERN_BYTES,
            of_texts: HashMap::new(),
            of_names: HashMap::new(),
            name_states: 0,
            backtracking_names: Vec::new(),
        }
    }

    /// Compiles the value of a `pattern` keyword into its check, and charges its memory to the budget. Equal patterns
    /// share one compiled matcher.
    pub(super) fn keyword(&mut self, pattern: &Value) -> Result<TextPattern> {
        let text = pattern.as_str().ok_or_else(|| CodecError::new("a pattern is not a string"))?;
        if let Some(known) = self.of_texts.get(text) {
            return Ok(TextPattern { text: text.to_owned(), matcher: Arc::clone(known) });
        }
        let matcher = Arc::new(match self.parsed(&with_plain_escapes(text))? {
            Some(parsed) => Matcher::Linear(self.automaton(&parsed)?),
            None => Matcher::Backtracking(
                self.backtracking(text, BACKTRACKING_BYTE)?
                    .ok_or_else(|| CodecError::new(format_args!("a pattern is invalid: \"{text}\"")))?,
            ),
        });
        self.of_texts.insert(text.to_owned(), Arc::clone(&matcher));
        Ok(TextPattern { text: text.to_owned(), matcher })
    }

    /// Charges the budget for a pattern that needs backtracking, and compiles it. Returns `None` if it is invalid.
    fn backtracking(&mut self, text: &str, bytes_per_byte: usize) -> Result<Option<Backtracking>> {
        self.spend(text.len().saturating_mul(bytes_per_byte) + text.matches("\\p").count() * PARSED_ESCAPE)?;
        Ok(Backtracking::new(text))
    }

    /// Charges the memory budget for the regular expressions of every `patternProperties` in a schema document.
    /// A `$ref` can make a schema of any object, so all are looked at.
    pub(super) fn admit_names(&mut self, json: &Value) -> Result<()> {
        let patterns = json.get("patternProperties").and_then(Value::as_object).into_iter().flatten();
        let states = patterns.map(|(text, _)| self.for_names(text)).sum::<Result<usize>>()?;
        self.name_states = self.name_states.max(states);
        children(json).try_for_each(|child| self.admit_names(child))
    }

    /// Charges the memory budget for a pattern of `patternProperties`, and returns an estimate of its number of
    /// automaton states. An invalid pattern passes here, and the `jsonschema` library refuses it if the schema uses it.
    fn for_names(&mut self, text: &str) -> Result<usize> {
        if let Some(&states) = self.of_names.get(text) {
            return Ok(states);
        }
        let Some(parsed) = self.parsed(text)? else {
            let pattern = self.backtracking(text, BACKTRACKING_NAME_BYTE)?;
            self.backtracking_names.extend(pattern);
            self.of_names.insert(text.to_owned(), text.len());
            return Ok(text.len());
        };
        let states = self.automaton(&parsed)?.size();
        // The library compares a name with a literal pattern directly.
        let states = if jsonschema_regex::analyze_pattern(text).is_some() {
            1
        } else {
            self.in_library(&parsed).map(|()| states)?
        };
        self.of_names.insert(text.to_owned(), states);
        Ok(states)
    }

    fn in_library(&mut self, parsed: &Hir) -> Result<()> {
        let limit = NFA::config().nfa_size_limit(Some(self.left / COPIES_OF_NFA));
        let nfa = NFA::compiler().configure(limit).build_from_hir(parsed).map_err(|_| too_large())?;
        // A search has a place for both ends of each group in each state, twice. With groups there may be a one-pass
        // DFA.
        let groups = nfa.group_info().all_group_len();
        let per_state = 4 * size_of::<usize>() * groups + if groups > 1 { 512 } else { 0 };
        let searching = nfa.states().len().saturating_mul(per_state);
        self.spend(searching)?;
        self.spend(COPIES_OF_NFA * nfa.memory_usage() + 2 * DFA_BYTES + BACKTRACKING_BYTES)
    }

    /// Parses a regular expression as the `jsonschema` library does, and charges the memory budget for that. Returns
    /// `None` if it is invalid, or has look-around or back references.
    fn parsed(&mut self, text: &str) -> Result<Option<Hir>> {
        let count = |parts: &[&str]| parts.iter().map(|part| text.matches(part).count()).sum::<usize>();
        let parsing = text.len() * PARSED_BYTE + count(&["\\"]) * PARSED_ESCAPE;
        if parsing > self.left {
            return Err(too_large());
        }
        // The translation starts again at each of these escapes.
        let restarts = count(&["\\c", "\\0", "\\b"]).saturating_mul(text.len());
        let folding = if may_ignore_case(text) { count(&["[", "\\p", "\\P"]) * FOLDED_CLASS } else { 0 };
        [parsing / KEPT_OF_PARSING, restarts, folding].into_iter().try_for_each(|bytes| self.spend(bytes))?;
        Ok(jsonschema_regex::to_rust_regex(text).ok().and_then(|translated| regex_syntax::parse(&translated).ok()))
    }

    fn automaton(&mut self, parsed: &Hir) -> Result<Automaton> {
        let automaton = Automaton::new(parsed, self.left).ok_or_else(too_large)?;
        self.spend(automaton.bytes)?;
        Ok(automaton)
    }

    fn spend(&mut self, bytes: usize) -> Result<()> {
        self.left = self.left.checked_sub(bytes).ok_or_else(too_large)?;
        Ok(())
    }
}

/// Rewrites the escapes in a regular expression that Rust's `regex` crate would misread or refuse: `\<` and `\>`, which
/// it takes for word boundaries, and UTF-16 surrogates such as `\uD800`.
pub(super) fn with_plain_escapes(pattern: &str) -> String {
    let parts = pattern.split(r"\\").map(|part| part.replace(r"\<", r"\x3c").replace(r"\>", r"\x3e"));
    surrogates::rewritten(&parts.collect::<Vec<_>>().join(r"\\"))
}

fn may_ignore_case(pattern: &str) -> bool {
    let has_flag = |group: &str| group.chars().take_while(char::is_ascii_alphabetic).any(|flag| flag == 'i');
    pattern.split("(?").skip(1).any(has_flag)
}

fn too_large() -> CodecError {
    CodecError::new(format_args!("its patterns need more than {MAX_PATTERN_BYTES} bytes in all"))
}

/// The compiled check for JSON Schema's `pattern` keyword: a string must contain a match of the regular expression.
pub(super) struct TextPattern {
    text: String,
    matcher: Arc<Matcher>,
}

impl<'i> Keyword<'i, MeteredJson> for TextPattern {
    fn validate(&self, instance: Metered<&'i Json<'i>>) -> std::result::Result<(), ValidationError<'i>> {
        if self.is_valid(instance) {
            return Ok(());
        }
        Err(ValidationError::custom(format!("value does not match \"{}\"", self.text)))
    }

    fn is_valid(&self, instance: Metered<&'i Json<'i>>) -> bool {
        instance.as_string().is_none_or(|text| match &*self.matcher {
            Matcher::Linear(automaton) => automaton.is_in(&text),
            Matcher::Backtracking(pattern) => pattern.is_in(&text),
        })
    }
}
