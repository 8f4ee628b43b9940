//! The values of a process's settings, each with its origin, such as a flag, an environment variable or the
//! configuration file.

use crate::declared;
use crate::kinds::{SettingType, Text};
use crate::setting::{AnySetting, Setting, SettingInfo};
use std::collections::BTreeMap;
use std::fmt;

/// Where the value of a setting comes from, so that messages can name it as the operator gave it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The value comes from a flag on the command line.
    Flag,
    /// The value comes from an environment variable.
    Variable,
    /// The value comes from the TOML configuration file.
    File {
        /// The path of the configuration file and the line of the value, such as `server.toml, line 3`.
        place: String,
    },
    /// The value was given under the name that the setting has in Confluent Schema Registry.
    Confluent {
        /// The name of Confluent's variable or property, as the operator wrote it.
        name: String,
    },
}

impl Origin {
    /// Returns how messages name a setting that was given from this origin, such as `--data` or `REGISTRAR_DATA`.
    fn label(&self, about: &SettingInfo) -> String {
        match self {
            Self::Flag => about.flag_name().map_or_else(|| about.name.to_owned(), |flag| format!("--{flag}")),
            Self::Variable => about.name.to_owned(),
            Self::File { place } => format!("{place}: {}", about.key()),
            Self::Confluent { name } => format!("{name}: {}", about.name),
        }
    }
}

/// Why a setting's value is invalid, in words. It is `None` if the description of the valid values says enough.
pub type InvalidReason = Option<String>;

/// The error for a setting that was given an invalid value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingError {
    /// The name of the setting's environment variable, even if the invalid value came from elsewhere.
    pub name: &'static str,
    /// How the message names the setting: by its flag, its variable, the file with line and key, or Confluent's name
    /// followed by ours, depending on where the value came from.
    pub label: String,
    /// The invalid value, or `…` if the setting is secret or the value looks like a URL with a password.
    pub value: String,
    /// A description of the setting's valid values, such as "true or false".
    pub values: String,
    /// Why the value is invalid, if the description of the valid values does not say enough.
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

/// The values of the settings that are set, each with its origin. A value is checked against its setting's type when it
/// is set, so `get` cannot fail.
#[derive(Clone, Default)]
pub struct Values(BTreeMap<&'static str, GivenValue>);

/// Shows only the names of the settings that are set, since some values are secrets.
impl fmt::Debug for Values {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.0.keys()).finish()
    }
}

impl Values {
    /// Reads the `wanted` settings from their environment variables, which `lookup` finds by name. Fails at the first
    /// value that is invalid for its setting's type.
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

    /// Gives a setting the value `text`, or fails if that is invalid for the setting's type. An empty text is ignored,
    /// because environments are often filled from templates, which leave empty values.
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

    /// Adds the values of a source of lower precedence, for the settings that are not set here. It also leaves out the
    /// alternatives to a choice made here: with a table set here, the other source's data folder is ignored.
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

    /// Returns the parsed value of a setting, or its declared default if it is not set.
    pub fn get<K: SettingType>(&self, setting: &Setting<K>) -> K::Value {
        let given = self.0.get(setting.name()).and_then(|given| setting.kind.parse(&given.text));
        given.unwrap_or_else(|| setting.kind.default_value())
    }

    /// Returns the unparsed value of the setting whose variable is called `name`, or else its default as text. Returns
    /// `None` if it has neither, or if there is no such setting.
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

    /// Returns how messages name a setting, by where its value came from: for example `--data`, `REGISTRAR_DATA`, or
    /// the configuration file with line and key. Returns `None` if the setting is not set.
    pub fn label(&self, setting: &dyn AnySetting) -> Option<String> {
        self.origin(setting).map(|origin| origin.label(setting.about()))
    }
}
