//! Splits SQL text into tokens, and matches its brackets.

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Token {
    /// A SQL keyword, an unquoted name or a number.
    Word(String),
    /// A SQL name that was written in double quotes, backticks or square brackets, which are removed.
    Name(String),
    /// A SQL string literal. Its content is not stored, since inferring a schema does not need it.
    Text,
    Mark(char),
}

impl Token {
    pub(super) fn is(&self, keyword: &str) -> bool {
        matches!(self, Self::Word(word) if word.eq_ignore_ascii_case(keyword))
    }

    pub(super) fn name(&self) -> Option<&str> {
        match self {
            Self::Word(name) | Self::Name(name) => Some(name),
            Self::Text | Self::Mark(_) => None,
        }
    }
}

pub(super) fn tokens(sql: &str) -> Vec<Token> {
    with_lines(sql).0
}

/// Splits `sql` into tokens, without comments. Returns the tokens and the line number of each.
pub(super) fn with_lines(sql: &str) -> (Vec<Token>, Vec<usize>) {
    let mut tokens = Vec::new();
    let mut lines = Vec::new();
    let mut line = 1;
    let mut rest = sql;
    while let Some(first) = rest.chars().next() {
        // SQL Server's temporary tables begin like a comment of MySQL.
        let is_temporary =
            first == '#' && !rest.starts_with("# ") && tokens.last().is_some_and(|last: &Token| last.is("table"));
        let (token, length) = if is_temporary { (None, 1) } else { next_token(first, rest) };
        lines.extend(token.as_ref().map(|_| line));
        tokens.extend(token);
        line += rest[..length].matches('\n').count();
        rest = &rest[length..];
    }
    (tokens, lines)
}

/// Reads the token at the start of `rest`, whose first character is `first`. Returns the token, or `None` for white
/// space or a comment, and its length in bytes.
fn next_token(first: char, rest: &str) -> (Option<Token>, usize) {
    // The length up to and including the first `end` after `skip` bytes, or else that of the whole text.
    let length_through =
        |skip: usize, end: &str| rest[skip..].find(end).map_or(rest.len(), |offset| skip + offset + end.len());
    let is_word_char = |letter: char| letter.is_alphanumeric() || matches!(letter, '_' | '$');

    match first {
        _ if first.is_whitespace() => (None, first.len_utf8()),
        // These operators of PostgreSQL begin like a comment of MySQL.
        '#' if rest.starts_with("#>") || rest.starts_with("#- '") => (Some(Token::Mark(first)), 1),
        _ if rest.starts_with("--") || rest.starts_with("//") || first == '#' => (None, length_through(1, "\n")),
        _ if rest.starts_with("/*") => (None, length_through(2, "*/")),
        // In batch mode, `mysql` prints each line end of SHOW CREATE TABLE as a backslash and an `n`.
        _ if rest.starts_with("\\n") => (None, 2),
        '\'' => (Some(Token::Text), quoted_length(rest, first)),
        '"' | '`' => {
            let length = quoted_length(rest, first);
            (Some(Token::Name(rest[..length].trim_matches(first).to_owned())), length)
        }
        '[' if let Some(name) = bracketed(rest) => (Some(Token::Name(name.to_owned())), name.len() + 2),
        _ if is_word_char(first) => {
            let length = rest.find(|letter| !is_word_char(letter)).unwrap_or(rest.len());
            // The body of a function of PostgreSQL stands between two marks such as `$$`.
            match rest[..length].strip_prefix('$').and_then(|tag| tag.find('$')) {
                Some(end) => (Some(Token::Text), length_through(end + 2, &rest[..end + 2])),
                None => (Some(Token::Word(rest[..length].to_owned())), length),
            }
        }
        _ => (Some(Token::Mark(first)), first.len_utf8()),
    }
}

/// Returns the name in square brackets at the start of `text`, which is how SQL Server quotes names. Returns `None` for
/// the brackets of an array, which are empty or hold numbers or strings.
fn bracketed(text: &str) -> Option<&str> {
    let inner = &text[1..];
    let (name, after) = inner.split_at(inner.find(['[', ']', '\n', '\'', '"'])?);
    (after.starts_with(']') && name.contains(char::is_alphabetic)).then_some(name)
}

/// Returns the length in bytes of the quoted SQL string or name at the start of `text`. A doubled quote does not end
/// it. `\'` is an escaped quote for `mysql` but the end of a string for Postgres, so the characters after it decide.
fn quoted_length(text: &str, quote: char) -> usize {
    let mut letters = text.char_indices().skip(1);
    while let Some((at, letter)) = letters.next() {
        let after = &text[at + letter.len_utf8()..];
        let ends_string = || {
            after
                .strip_prefix(quote)
                .is_some_and(|next| next.starts_with([',', ')', ':', '\n']) || next.starts_with(" NOT"))
        };
        let is_escape = letter == '\\' && (quote == '"' || !ends_string());
        if is_escape || (letter == quote && after.starts_with(quote)) {
            letters.next();
        } else if letter == quote {
            return at + 1;
        }
    }
    text.len()
}

/// Returns the tokens that are in no brackets, with their indexes. The outermost brackets are among them.
pub(super) fn top_level(tokens: &[Token]) -> Vec<(usize, &Token)> {
    outside_brackets(tokens).collect()
}

fn outside_brackets(tokens: &[Token]) -> impl Iterator<Item = (usize, &Token)> {
    let mut open = Vec::new();
    tokens.iter().enumerate().filter(move |&(at, token)| {
        let was_outside = open.is_empty();
        let takes_types = || at > 0 && ["array", "struct", "range", "map"].iter().any(|word| tokens[at - 1].is(word));
        match token {
            Token::Mark('(') => open.push(')'),
            Token::Mark('[') => open.push(']'),
            Token::Mark('<') if takes_types() => open.push('>'),
            Token::Mark(mark) if open.last() == Some(mark) => drop(open.pop()),
            _ => {}
        }
        was_outside || open.is_empty()
    })
}

/// Returns the tokens between the opening bracket at the index `open` and its closing bracket, or `None` if it is not
/// closed.
pub(super) fn enclosed(tokens: &[Token], open: usize) -> Option<&[Token]> {
    // Whether `<` is a bracket depends on the word before it.
    let before = open.checked_sub(1)?;
    let (length, close) = outside_brackets(&tokens[before..]).nth(2)?;
    matches!(close, Token::Mark(')' | '>')).then(|| &tokens[open + 1..before + length])
}

/// Splits tokens at the commas that are in no brackets, and drops empty parts. Each part comes with the index of its
/// first token.
pub(super) fn items(tokens: &[Token]) -> Vec<(usize, &[Token])> {
    let commas = outside_brackets(tokens).filter(|(_, token)| **token == Token::Mark(',')).map(|(at, _)| at);
    let mut start = 0;
    let parts = commas.chain([tokens.len()]).map(|end| {
        let first = std::mem::replace(&mut start, end + 1);
        (first, &tokens[first..end])
    });
    parts.filter(|(_, part)| !part.is_empty()).collect()
}

/// Writes tokens as SQL again, for messages and comparisons.
pub(super) fn text(tokens: &[Token]) -> String {
    let mut text = String::new();
    for token in tokens {
        match token {
            Token::Word(word) | Token::Name(word) => {
                let is_apart = text.ends_with(|last: char| last.is_alphanumeric() || matches!(last, '_' | ')'));
                text.extend([if is_apart { " " } else { "" }, word]);
            }
            Token::Text => text.push_str("'…'"),
            Token::Mark(mark) => text.push(*mark),
        }
    }
    text
}
