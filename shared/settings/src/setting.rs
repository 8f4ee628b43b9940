//! The declaration of a setting.

use crate::kinds::{SettingType, TomlForm};

/// The beginning of the names of our own variables.
pub(crate) const PREFIX: &str = "REGISTRAR_";

/// A setting whose values are of the kind `K`.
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

/// The programs that read a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Readers {
    /// `registrar serve` and the Lambda functions.
    Servers,
    /// Only `registrar serve`.
    Serve,
    /// Only the Lambda functions.
    Functions,
    /// The commands that call a registry.
    Commands,
    /// The variable is read when registrar is compiled.
    Build,
}

/// The part of a declaration that does not depend on its type.
#[derive(Clone, Copy, Debug)]
pub struct SettingInfo {
    /// The name of the environment variable.
    pub name: &'static str,
    meaning: &'static str,
    /// The programs that read it.
    pub readers: Readers,
    /// The name of the same setting in Confluent's server.
    pub confluent: Option<&'static str>,
    /// The placeholder for the flag's value in the help of `serve`, such as `FILE`. It is empty for a flag without a
    /// value, and `None` if the setting has no flag.
    pub flag_value: Option<&'static str>,
    /// Whether no message may show its value.
    pub is_secret: bool,
    /// Whether the help and the reference page leave it out.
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

    /// The key in the configuration file.
    pub fn key(&self) -> String {
        self.name.strip_prefix(PREFIX).unwrap_or(self.name).to_ascii_lowercase()
    }

    /// The flag of `serve` without its dashes in front, if there is one.
    pub fn flag_name(&self) -> Option<String> {
        self.flag_value.map(|_| self.key().replace('_', "-"))
    }

    /// Whether `registrar serve` reads it.
    pub fn is_for_serve(&self) -> bool {
        matches!(self.readers, Readers::Servers | Readers::Serve)
    }

    /// Whether the Lambda functions read it.
    pub fn is_for_functions(&self) -> bool {
        matches!(self.readers, Readers::Servers | Readers::Functions)
    }
}

/// A setting of any kind.
pub trait AnySetting: Sync {
    /// Returns the setting's names and description.
    fn about(&self) -> &SettingInfo;
    /// How a configuration file writes its values.
    fn form(&self) -> TomlForm;
    /// The valid values, in words that can follow "is not".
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
    /// The heading in the help and on the reference page.
    pub title: &'static str,
    /// The settings, in the order of their declarations.
    pub settings: &'static [&'static dyn AnySetting],
}

/// Declares the settings of one group: a static for each, named as its variable, and `GROUP`, which lists them.
///
/// The doc comment is the meaning. Methods of [`SettingInfo`] may follow the kind, with commas between.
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
