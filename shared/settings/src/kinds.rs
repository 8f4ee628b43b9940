//! The types that a setting can have, such as a boolean or a number. Each holds the setting's default, and parses its
//! value from the text of an environment variable.

use std::fmt::Display;
use std::str::FromStr;

/// The type and the default of a setting.
pub trait SettingType: Sync {
    /// The Rust type of the setting's parsed value.
    type Value;

    /// Parses the text of the setting. Returns `None` if it is not valid.
    fn parse(&self, text: &str) -> Option<Self::Value>;
    /// The value of a setting that is not set.
    fn default_value(&self) -> Self::Value;
    /// Returns the default value as the text that an environment variable would hold, if there is a default.
    fn default_text(&self) -> Option<String>;
    /// Describes the setting's valid values in words that can follow "is not" in an error, such as "true or false".
    fn valid_values(&self) -> String;
    /// Returns the TOML type in which the configuration file gives the setting's value.
    fn form(&self) -> TomlForm;
}

/// The TOML type in which the configuration file gives a setting's value. For every form, the file may instead give a
/// string with the text that the environment variable would have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TomlForm {
    /// The setting is a TOML boolean: `true` or `false`.
    Boolean,
    /// The setting is a TOML integer or float.
    Number,
    /// The setting is a TOML string.
    Text,
    /// The setting is a TOML string that names a file or a folder. A relative path starts at the folder of the
    /// configuration file.
    Path,
    /// The setting is a TOML array of strings. Its environment variable has the items with commas between them.
    List(CommaEscape),
    /// The setting is a TOML table or array. Its environment variable has the same data as JSON.
    Json,
}

/// How the environment variable of a list setting, which has commas between its items, writes a comma inside an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommaEscape {
    /// No item of the list can contain a comma.
    Never,
    /// An item that contains a comma stands in double quotes.
    Quoted,
    /// A comma within an item needs no escape, because the item's syntax shows where it ends.
    Plain,
}

/// The type of a setting that is `true` or `false`, in any letter case.
#[derive(Debug)]
pub struct Boolean {
    pub(crate) default: bool,
}

impl SettingType for Boolean {
    type Value = bool;

    fn parse(&self, text: &str) -> Option<bool> {
        text.to_ascii_lowercase().parse().ok()
    }

    fn default_value(&self) -> bool {
        self.default
    }

    fn default_text(&self) -> Option<String> {
        Some(self.default.to_string())
    }

    fn valid_values(&self) -> String {
        "true or false".to_owned()
    }

    fn form(&self) -> TomlForm {
        TomlForm::Boolean
    }
}

/// The type of a setting that is a whole number, with a lower bound and perhaps an upper bound.
#[derive(Debug)]
pub struct Number<T> {
    /// The value of a setting that is not set.
    pub default: T,
    pub(crate) least: T,
    pub(crate) most: Option<T>,
}

impl<T: Copy + Display + From<u8> + FromStr + PartialOrd + Sync> SettingType for Number<T> {
    type Value = T;

    fn parse(&self, text: &str) -> Option<T> {
        text.parse().ok().filter(|number| self.least <= *number && self.most.is_none_or(|most| *number <= most))
    }

    fn default_value(&self) -> T {
        self.default
    }

    fn default_text(&self) -> Option<String> {
        Some(self.default.to_string())
    }

    fn valid_values(&self) -> String {
        match self.most {
            Some(most) => format!("a whole number from {} to {most}", self.least),
            None if self.least == T::from(1) => "a whole number above 0".to_owned(),
            None => format!("a whole number, {} or more", self.least),
        }
    }

    fn form(&self) -> TomlForm {
        TomlForm::Number
    }
}

/// The type of a setting whose value is one of a few fixed words, such as `text` or `json`.
#[derive(Debug)]
pub struct Choice {
    pub(crate) default: &'static str,
    pub(crate) words: &'static [&'static str],
}

impl SettingType for Choice {
    type Value = &'static str;

    fn parse(&self, text: &str) -> Option<&'static str> {
        self.words.iter().copied().find(|word| *word == text)
    }

    fn default_value(&self) -> &'static str {
        self.default
    }

    fn default_text(&self) -> Option<String> {
        Some(self.default.to_owned())
    }

    fn valid_values(&self) -> String {
        match self.words {
            [first @ .., last] if !first.is_empty() => format!("{} or {last}", first.join(", ")),
            words => words.concat(),
        }
    }

    fn form(&self) -> TomlForm {
        TomlForm::Text
    }
}

/// The type of a text setting without a default. If only another crate knows the text's syntax, it parses the text with
/// [`Values::parse`](crate::Values::parse).
#[derive(Debug)]
pub struct Text {
    values: &'static str,
    form: TomlForm,
    is_valid: fn(&str) -> bool,
}

impl Text {
    pub(crate) const ANY: Self = Self::of("a text");
    pub(crate) const FILE: Self = Self::new(TomlForm::Path, "a file");
    pub(crate) const URL: Self = Self::of("a URL");
    pub(crate) const ADDRESS: Self = Self { is_valid: is_address, ..Self::of("HOST:PORT") };
    pub(crate) const URI_REFERENCE: Self =
        Self { is_valid: |text| fluent_uri::UriRef::parse(text).is_ok(), ..Self::of("a URI reference") };

    pub(crate) const fn of(values: &'static str) -> Self {
        Self::new(TomlForm::Text, values)
    }

    pub(crate) const fn list(values: &'static str) -> Self {
        Self::new(TomlForm::List(CommaEscape::Never), values)
    }

    pub(crate) const fn new(form: TomlForm, values: &'static str) -> Self {
        Self { values, form, is_valid: |_| true }
    }

    pub(crate) const fn or(self, default: &'static str) -> TextOr {
        TextOr { text: self, default }
    }
}

fn is_address(text: &str) -> bool {
    text.rsplit_once(':').is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
}

impl SettingType for Text {
    type Value = Option<String>;

    fn parse(&self, text: &str) -> Option<Self::Value> {
        (self.is_valid)(text).then(|| Some(text.to_owned()))
    }

    fn default_value(&self) -> Option<String> {
        None
    }

    fn default_text(&self) -> Option<String> {
        None
    }

    fn valid_values(&self) -> String {
        self.values.to_owned()
    }

    fn form(&self) -> TomlForm {
        self.form
    }
}

/// The type of a text setting that has a default value.
#[derive(Debug)]
pub struct TextOr {
    text: Text,
    /// The value of a setting that is not set.
    pub default: &'static str,
}

impl SettingType for TextOr {
    type Value = String;

    fn parse(&self, text: &str) -> Option<String> {
        self.text.parse(text).flatten()
    }

    fn default_value(&self) -> String {
        self.default.to_owned()
    }

    fn default_text(&self) -> Option<String> {
        Some(self.default.to_owned())
    }

    fn valid_values(&self) -> String {
        self.text.valid_values()
    }

    fn form(&self) -> TomlForm {
        self.text.form
    }
}

/// The type of a setting that brings its own functions to parse and print a `T`, such as a range of ids.
#[derive(Debug)]
pub struct Parsed<T> {
    pub(crate) default: fn() -> T,
    pub(crate) values: &'static str,
    pub(crate) form: TomlForm,
    pub(crate) parse: fn(&str) -> Option<T>,
    pub(crate) print: fn(T) -> String,
}

impl<T> SettingType for Parsed<T> {
    type Value = T;

    fn parse(&self, text: &str) -> Option<T> {
        (self.parse)(text)
    }

    fn default_value(&self) -> T {
        (self.default)()
    }

    fn default_text(&self) -> Option<String> {
        Some((self.print)(self.default_value())).filter(|text| !text.is_empty())
    }

    fn valid_values(&self) -> String {
        self.values.to_owned()
    }

    fn form(&self) -> TomlForm {
        self.form
    }
}
