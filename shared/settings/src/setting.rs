//! The types that declare one setting: its names, its type, its description, and which programs read it.

use crate::kinds::{SettingType, TomlForm};

/// The prefix of the names of registrar's own environment variables.
pub(crate) const PREFIX: &str = "REGISTRAR_";

/// The declaration of one setting, such as `REGISTRAR_LISTEN`. `K` is its type, such as a boolean or a number, and
/// holds its default.
#[derive(Debug)]
pub struct Setting<K> {
    /// The setting's names and description.
    pub about: SettingInfo,
    /// The setting's type and default value.
    pub kind: K,
}

impl<K> Setting<K> {
    /// The name of the environment variable.
    pub const fn name(&self) -> &'static str {
        self.about.name
    }
}

/// The programs for which a setting is declared. Some commands also read settings of the servers, such as
/// `REGISTRAR_DATA`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Readers {
    /// The setting is for both `registrar serve` and the Lambda functions.
    Servers,
    /// The setting is for `registrar serve`, and not for the Lambda functions.
    Serve,
    /// The setting is for the Lambda functions. It has no flag of `registrar serve`, and is ignored in its
    /// configuration file.
    Functions,
    /// The setting is for the commands of the command line that call a registry as its client.
    Commands,
    /// The variable is read when registrar is compiled.
    Build,
}

/// The part of a setting's declaration that does not depend on its type: its names, its description and who reads it.
#[derive(Clone, Copy, Debug)]
pub struct SettingInfo {
    /// The name of the environment variable.
    pub name: &'static str,
    meaning: &'static str,
    /// The programs for which the setting is declared, such as `registrar serve` or the Lambda functions.
    pub readers: Readers,
    /// The name of the same setting in Confluent's server.
    pub confluent: Option<&'static str>,
    /// The placeholder for the flag's value in the help of `serve`, such as `FILE`. It is empty for a flag without a
    /// value, and `None` if the setting has no flag.
    pub flag_value: Option<&'static str>,
    /// Whether the setting's value is a secret, which no message may show.
    pub is_secret: bool,
    /// Whether the setting is left out of the help and of the manual's reference of settings.
    pub is_hidden: bool,
}

impl SettingInfo {
    pub(crate) const fn new(name: &'static str, meaning: &'static str, readers: Readers) -> Self {
        Self { name, meaning, readers, confluent: None, flag_value: None, is_secret: false, is_hidden: false }
    }

    pub(crate) const fn read_by(self, readers: Readers) -> Self {
        Self { readers, ..self }
    }

    pub(crate) const fn confluent(self, name: &'static str) -> Self {
        Self { confluent: Some(name), ..self }
    }

    pub(crate) const fn flag(self, value: &'static str) -> Self {
        Self { flag_value: Some(value), ..self }
    }

    pub(crate) const fn switch(self) -> Self {
        self.flag("")
    }

    pub(crate) const fn secret(self) -> Self {
        Self { is_secret: true, ..self }
    }

    pub(crate) const fn hidden(self) -> Self {
        Self { is_hidden: true, ..self }
    }

    /// What the setting does, in whole sentences of Markdown.
    pub fn meaning(&self) -> &'static str {
        self.meaning.trim()
    }

    /// Returns the setting's key in the configuration file, such as `max_values` for `REGISTRAR_MAX_VALUES`.
    pub fn key(&self) -> String {
        self.name.strip_prefix(PREFIX).unwrap_or(self.name).to_ascii_lowercase()
    }

    /// Returns the name of the setting's flag without the leading dashes, such as `tls-cert`, or `None` if it has no
    /// flag.
    pub fn flag_name(&self) -> Option<String> {
        self.flag_value.map(|_| self.key().replace('_', "-"))
    }

    /// Whether the setting is declared for `registrar serve`, alone or together with the Lambda functions.
    pub fn is_for_serve(&self) -> bool {
        matches!(self.readers, Readers::Servers | Readers::Serve)
    }

    /// Whether the setting is declared for the Lambda functions, alone or together with `registrar serve`.
    pub fn is_for_functions(&self) -> bool {
        matches!(self.readers, Readers::Servers | Readers::Functions)
    }
}

/// A setting's declaration without the Rust type of its value, so that settings of all types fit into one list.
pub trait AnySetting: Sync {
    /// Returns the setting's names and description.
    fn about(&self) -> &SettingInfo;
    /// Returns the TOML type in which the configuration file gives the setting's value.
    fn form(&self) -> TomlForm;
    /// Describes the setting's valid values in words that can follow "is not" in an error, such as "true or false".
    fn valid_values(&self) -> String;
    /// Returns the default value as the text that an environment variable would hold, if there is a default.
    fn default_text(&self) -> Option<String>;
    /// Whether `text` is valid for this setting's type. The code that reads a [`Text`](crate::Text) may be stricter.
    fn accepts(&self, text: &str) -> bool;
}

impl<K: SettingType> AnySetting for Setting<K> {
    fn about(&self) -> &SettingInfo {
        &self.about
    }

    fn form(&self) -> TomlForm {
        self.kind.form()
    }

    fn valid_values(&self) -> String {
        self.kind.valid_values()
    }

    fn default_text(&self) -> Option<String> {
        self.kind.default_text()
    }

    fn accepts(&self, text: &str) -> bool {
        self.kind.parse(text).is_some()
    }
}

/// The settings of one topic.
pub struct Group {
    /// The heading of this group of settings in the help and in the manual's reference of settings.
    pub title: &'static str,
    /// The settings, in the order of their declarations.
    pub settings: &'static [&'static dyn AnySetting],
}

/// Declares the settings of one group: a static for each, named as its variable, and `GROUP`, which lists them.
///
/// A setting's doc comment becomes its description in the help and the manual. Calls of methods of [`SettingInfo`],
/// such as `secret()`, may follow its type and value, with commas between.
macro_rules! settings {
    (
        title: $title:literal, readers: $readers:ident;
        $($(#[doc = $line:literal])+ $name:ident: $kind:ty = $value:expr $(, $method:ident($($argument:expr)?))*;)+
    ) => {
        $(
            $(#[doc = $line])+
            pub static $name: $crate::Setting<$kind> = $crate::Setting {
                about: $crate::SettingInfo::new(stringify!($name), concat!($($line),+), $crate::Readers::$readers)
                    $(.$method($($argument)?))*,
                kind: $value,
            };
        )+

        pub(super) static GROUP: $crate::Group = $crate::Group { title: $title, settings: &[$(&$name),+] };
    };
}

pub(crate) use settings;
