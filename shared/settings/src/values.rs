//! The values that a process was given, each with its origin.

use crate::declared;
use crate::kinds::{SettingType, Text};
use crate::setting::{AnySetting, Setting, SettingInfo};
use std::collections::BTreeMap;
use std::fmt;

/// Where a value comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The command line.
    Flag,
    /// The environment.
    Variable,
    /// The configuration file.
    File {
        /// The file and the line, in words.
        place: String,
    },
    /// A setting of Confluent's server.
    Confluent {
        /// The name as the operator wrote it.
        name: String,
    },
}

impl Origin {
    /// Names a setting as its operator wrote it.
    fn label(&self, about: &SettingInfo) -> String {
        match self {
            Self::Flag => about.flag_name().map_or_else(|| about.name.to_owned(), |flag| format!("--{flag}")),
            Self::Variable => about.name.to_owned(),
            Self::File { place } => format!("{place}: {}", about.key()),
            Self::Confluent { name } => format!("{name}: {}", about.name),
        }
    }
}

/// Why a value is invalid, if that takes more than the description of the valid values.
pub type InvalidReason = Option<String>;

/// A setting with an invalid value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingError {
    /// The name of its variable.
    pub name: &'static str,
    /// The flag, the variable, or the file with line and key.
    pub label: String,
    /// The value, unless it may be a secret.
    pub value: String,
    /// The valid values.
    pub values: String,
    /// The part of the value that is invalid, and why.
    pub why: InvalidReason,
}

impl SettingError {
    fn new(setting: &dyn AnySetting, given: &GivenValue, why: InvalidReason) -> Self {
        let about = setting.about();
        let may_have_password = given.text.split_once("://").is_some_and(|(_, rest)| rest.contains('@'));
        let value = if about.is_secret || may_have_password { "…".to_owned() } else { given.text.clone() };
        Self { name: about.name, label: given.origin.label(about), value, values: setting.valid_values(), why }
    }
}

impl fmt::Display for SettingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={:?} is not {}", self.label, self.value, self.values)?;
        self.why.as_ref().map_or(Ok(()), |why| write!(f, ": {why}"))
    }
}

impl std::error::Error for SettingError {}

#[derive(Clone)]
struct GivenValue {
    text: String,
    origin: Origin,
}

/// The settings that are set. Each value is of the type of its setting, so reading one cannot fail.
#[derive(Clone, Default)]
pub struct Values(BTreeMap<&'static str, GivenValue>);

/// Shows no value, since some are secrets.
impl fmt::Debug for Values {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.0.keys()).finish()
    }
}

impl Values {
    /// Reads the variables of the settings that are `wanted`.
    pub fn from_variables(
        wanted: impl Fn(&SettingInfo) -> bool,
        lookup: impl Fn(&str) -> Option<String>,
    ) -> Result<Self, SettingError> {
        let mut values = Self::default();
        for setting in declared::all().filter(|setting| wanted(setting.about())) {
            if let Some(text) = lookup(setting.about().name) {
                values.set(setting, text.trim(), Origin::Variable)?;
            }
        }
        Ok(values)
    }

    /// Sets a value. An empty one is ignored, because environments are often filled from templates, which leave empty
    /// values.
    pub fn set(&mut self, setting: &dyn AnySetting, text: &str, origin: Origin) -> Result<(), SettingError> {
        if text.is_empty() {
            return Ok(());
        }
        let given = GivenValue { text: text.to_owned(), origin };
        if !setting.accepts(text) {
            return Err(SettingError::new(setting, &given, None));
        }
        self.0.insert(setting.about().name, given);
        Ok(())
    }

    /// Adds the values of a weaker source, except where this one sets the same setting or an alternative to it.
    pub fn fill_from(&mut self, mut weaker: Self) {
        for alternatives in declared::ALTERNATIVES {
            let is_chosen =
                |name: &&str| self.0.get(name).is_some_and(|given| !given.text.eq_ignore_ascii_case("false"));
            if alternatives.iter().any(is_chosen) {
                weaker.0.retain(|name, _| !alternatives.contains(name));
            }
        }
        weaker.0.append(&mut self.0);
        *self = weaker;
    }

    /// Returns the value, or else the declared default.
    pub fn get<K: SettingType>(&self, setting: &Setting<K>) -> K::Value {
        let given = self.0.get(setting.name()).and_then(|given| setting.kind.parse(&given.text));
        given.unwrap_or_else(|| setting.kind.default_value())
    }

    /// Returns the text of the value or of the default, by the name of the variable.
    pub fn text(&self, name: &str) -> Option<String> {
        self.0.get(name).map(|given| given.text.clone()).or_else(|| declared::by_name(name)?.default_text())
    }

    /// Parses a text setting with the caller's function `parse`. Returns `None` if the setting is not set.
    pub fn parse<T>(
        &self,
        setting: &Setting<Text>,
        parse: impl FnOnce(&str) -> Result<T, InvalidReason>,
    ) -> Result<Option<T>, SettingError> {
        let read = |given: &GivenValue| parse(&given.text).map_err(|why| SettingError::new(setting, given, why));
        self.0.get(setting.name()).map(read).transpose()
    }

    /// Returns where a setting's value comes from, or `None` if it is not set.
    pub fn origin(&self, setting: &dyn AnySetting) -> Option<&Origin> {
        self.0.get(setting.about().name).map(|given| &given.origin)
    }

    /// Returns the flag, the variable, or the file with line and key that has set a setting.
    pub fn label(&self, setting: &dyn AnySetting) -> Option<String> {
        self.origin(setting).map(|origin| origin.label(setting.about()))
    }
}
