//! The names in `\p{…}`: categories, scripts, POSIX and Java classes.
//!
//! Names of blocks (`\p{InGreek}`) are not checked and match nothing.

use crate::set::{NamedClass, Set};
use crate::unicode;

/// The Unicode general categories that a Java pattern can name as in `\p{Lu}`, each between spaces.
const CATEGORIES: &str = " Cn Lu Ll Lt Lm Lo Mn Me Mc Nd Nl No Zs Zl Zp Cc Cf Co Cs Pd Ps Pe Pc Po Sm Sc Sk So Pi Pf L M \
    N Z C P S ";

/// The binary properties that a pattern can name as in `\p{IsAlphabetic}`: Java's name in capitals, and Unicode's name.
const BINARY: [(&str, &str); 20] = [
    ("ALPHABETIC", "Alphabetic"),
    ("LETTER", "L"),
    ("IDEOGRAPHIC", "Ideographic"),
    ("LOWERCASE", "Lowercase"),
    ("UPPERCASE", "Uppercase"),
    ("TITLECASE", "Lt"),
    ("WHITE_SPACE", "White_Space"),
    ("WHITESPACE", "White_Space"),
    ("CONTROL", "Cc"),
    ("PUNCTUATION", "P"),
    ("HEX_DIGIT", "Hex_Digit"),
    ("HEXDIGIT", "Hex_Digit"),
    ("ASSIGNED", "Assigned"),
    ("NONCHARACTER_CODE_POINT", "Noncharacter_Code_Point"),
    ("NONCHARACTERCODEPOINT", "Noncharacter_Code_Point"),
    ("DIGIT", "Nd"),
    ("JOIN_CONTROL", "Join_Control"),
    ("JOINCONTROL", "Join_Control"),
    ("EMOJI", "Emoji"),
    ("EMOJI_PRESENTATION", "Emoji_Presentation"),
];

/// Returns the set of characters that `\p{name}` matches. Any Unicode block, known or not, gives the empty set.
///
/// # Errors
/// Returns Java's error message for any other unknown name.
pub(crate) fn find(name: &str) -> Result<Set, String> {
    if let Some((key, value)) = name.split_once('=') {
        let found = match key.to_ascii_lowercase().as_str() {
            "sc" | "script" => script(value),
            "gc" | "general_category" => category(value),
            "blk" | "block" => Some(Set::Nothing),
            _ => None,
        };
        return found.ok_or_else(|| format!("Unknown Unicode property {{name=<{key}>, value=<{value}>}}"));
    }
    if name.strip_prefix("In").is_some_and(|block| !block.is_empty()) {
        return Ok(Set::Nothing);
    }
    let unknown = || format!("Unknown character property name {{{name}}}");
    if let Some(property) = name.strip_prefix("Is") {
        return behind_is(property).ok_or_else(unknown);
    }
    category(name).or_else(|| posix(name)).or_else(|| java(name)).ok_or_else(unknown)
}

fn behind_is(name: &str) -> Option<Set> {
    let upper = name.to_ascii_uppercase();
    if let Some((_, unicode_name)) = BINARY.iter().find(|(java_name, _)| *java_name == upper) {
        return Some(in_unicode(unicode_name));
    }
    match upper.as_str() {
        "ALNUM" => Some(any(&["Alphabetic", "Nd"])),
        "BLANK" => Some(Set::Any(vec![in_unicode("Zs"), Set::Range('\t', '\t')])),
        "GRAPH" => Some(any(&["White_Space", "Cc", "Cn"]).not()),
        "PRINT" => Some(any(&["Cc", "Cn"]).not()),
        "WORD" => Some(any(&["Alphabetic", "M", "Nd", "Pc", "Join_Control"])),
        _ => category(name).or_else(|| script(name)),
    }
}

fn category(name: &str) -> Option<Set> {
    match name {
        "LC" => Some(any(&["Lu", "Ll", "Lt"])),
        "LD" => Some(any(&["L", "Nd"])),
        "L1" => Some(Set::Range('\0', '\u{ff}')),
        "all" => Some(Set::Named(NamedClass::Everything)),
        // There are no lone surrogates in Rust's strings.
        "Cs" => Some(Set::Nothing),
        _ if !name.contains(' ') && CATEGORIES.contains(&format!(" {name} ")) => Some(in_unicode(name)),
        _ => None,
    }
}

/// Returns the ASCII characters of a POSIX class such as `Alpha`, or `None` for any other name.
fn posix(name: &str) -> Option<Set> {
    let either = |ranges: &[(char, char)]| Set::Any(ranges.iter().map(|(a, b)| Set::Range(*a, *b)).collect());
    Some(match name {
        "ASCII" => Set::Range('\0', '\u{7f}'),
        "Alnum" => either(&[('a', 'z'), ('A', 'Z'), ('0', '9')]),
        "Alpha" => either(&[('a', 'z'), ('A', 'Z')]),
        "Blank" => either(&[(' ', ' '), ('\t', '\t')]),
        "Cntrl" => either(&[('\0', '\u{1f}'), ('\u{7f}', '\u{7f}')]),
        "Digit" => Set::Range('0', '9'),
        "Graph" => Set::Range('!', '~'),
        "Lower" => Set::Range('a', 'z'),
        "Print" => Set::Range(' ', '~'),
        "Punct" => Set::Named(NamedClass::Punctuation),
        "Space" => Set::Named(NamedClass::Space),
        "Upper" => Set::Range('A', 'Z'),
        "XDigit" => either(&[('0', '9'), ('a', 'f'), ('A', 'F')]),
        _ => return None,
    })
}

/// Returns the set for a name such as `javaLowerCase` in `\p{…}`, which stands for a method of `java.lang.Character`.
/// Returns `None` for any other name.
fn java(name: &str) -> Option<Set> {
    let set = match name.strip_prefix("java")? {
        "LowerCase" => Set::Named(NamedClass::Lowercase),
        "UpperCase" => Set::Named(NamedClass::Uppercase),
        "Alphabetic" => Set::Named(NamedClass::Alphabetic),
        "Ideographic" => any(&["Ideographic"]),
        "TitleCase" => any(&["Lt"]),
        "Digit" => any(&["Nd"]),
        "Defined" => any(&["Cn"]).not(),
        "Letter" => any(&["L"]),
        "LetterOrDigit" => any(&["L", "Nd"]),
        "JavaIdentifierStart" => any(&["L", "Nl", "Sc", "Pc"]),
        "JavaIdentifierPart" => any(&["L", "Nl", "Sc", "Pc", "Nd", "Mc", "Mn", "Cf"]),
        "UnicodeIdentifierStart" => any(&["L", "Nl"]),
        "UnicodeIdentifierPart" => any(&["L", "Nl", "Pc", "Nd", "Mc", "Mn", "Cf"]),
        "IdentifierIgnorable" => any(&["Cf"]),
        "SpaceChar" => any(&["Z"]),
        "Whitespace" => {
            let non_breaking = Set::Any(vec![
                Set::Range('\u{a0}', '\u{a0}'),
                Set::Range('\u{2007}', '\u{2007}'),
                Set::Range('\u{202f}', '\u{202f}'),
            ]);
            let spaces = Set::All(vec![any(&["Z"]), non_breaking.not()]);
            Set::Any(vec![spaces, Set::Range('\t', '\r'), Set::Range('\u{1c}', '\u{1f}')])
        }
        "ISOControl" => any(&["Cc"]),
        "Mirrored" => any(&["Ps", "Pe", "Pi", "Pf"]),
        _ => return None,
    };
    Some(set)
}

/// Returns the set of characters that have at least one of the Unicode properties `names`, such as `L` or `Nd`.
fn any(names: &[&str]) -> Set {
    Set::Any(names.iter().map(|name| in_unicode(name)).collect())
}

/// Returns the set of characters that have the Unicode property `name`. The name is not checked, and an unknown one
/// matches nothing.
fn in_unicode(name: &str) -> Set {
    Set::Unicode(name.into())
}

/// Returns the characters of a Unicode script such as `Greek`, or `None` if there is no script of that name.
fn script(name: &str) -> Option<Set> {
    let name = format!("Script={name}");
    unicode::is_property(&name).then(|| in_unicode(&name))
}
