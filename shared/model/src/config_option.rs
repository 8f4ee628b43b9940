//! The options of a configuration that a subject or context can inherit.

use strum::VariantArray;

/// An option that a scope inherits if it does not set it. Aliases are no such options.
///
/// The table stores a set of options by their positions in this list, so a new one must come last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
#[allow(missing_docs, reason = "each stands for the member of `Config` of the same name")]
pub enum ConfigOption {
    Normalize,
    ValidateFields,
    ValidateNewSchemas,
    ValidateRules,
    Level,
    Policy,
    CompatibilityGroup,
    DefaultMetadata,
    OverrideMetadata,
    DefaultRuleSet,
    OverrideRuleSet,
    AllowMisreadValues,
    Owner,
}

impl ConfigOption {
    /// All options that can be inherited.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Reads the name that an option has in the response to `GET /config`.
    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|option| option.name() == name)
    }

    /// Returns the name that the option has in the response to `GET /config`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Normalize => "normalize",
            Self::ValidateFields => "validateFields",
            Self::ValidateNewSchemas => "validateNewSchemas",
            Self::ValidateRules => "validateRules",
            Self::Level => "compatibilityLevel",
            Self::Policy => "compatibilityPolicy",
            Self::CompatibilityGroup => "compatibilityGroup",
            Self::DefaultMetadata => "defaultMetadata",
            Self::OverrideMetadata => "overrideMetadata",
            Self::DefaultRuleSet => "defaultRuleSet",
            Self::OverrideRuleSet => "overrideRuleSet",
            Self::AllowMisreadValues => "allowMisreadValues",
            Self::Owner => "owner",
        }
    }

    /// Whether only registrar has this option. Neither Confluent's tools nor the releases up to 0.13.0 know it.
    pub fn is_extension(self) -> bool {
        matches!(self, Self::AllowMisreadValues | Self::Owner)
    }

    /// Whether the top level gave this option to the configured subjects of all contexts, up to registrar 0.13.0 and
    /// Confluent 8.3.2.
    pub fn came_from_top_level(self) -> bool {
        matches!(
            self,
            Self::Normalize
                | Self::ValidateFields
                | Self::ValidateNewSchemas
                | Self::ValidateRules
                | Self::Policy
                | Self::CompatibilityGroup
        )
    }

    fn bit(self) -> u64 {
        1 << self as u8
    }
}

/// A set of options of a configuration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ConfigOptions(u64);

impl ConfigOptions {
    /// Reads the stored form of a set. Returns `None` if it has an option that this release does not know.
    pub fn from_bits(bits: u64) -> Option<Self> {
        (bits >> ConfigOption::ALL.len() == 0).then_some(Self(bits))
    }

    /// Returns the stored form of the set.
    pub fn bits(self) -> u64 {
        self.0
    }

    /// Whether the set has `option`.
    pub fn contains(self, option: ConfigOption) -> bool {
        self.0 & option.bit() != 0
    }

    /// Returns the options of the set, in the order of [`ConfigOption::ALL`].
    pub fn iter(self) -> impl Iterator<Item = ConfigOption> {
        ConfigOption::ALL.iter().copied().filter(move |&option| self.contains(option))
    }
}

impl FromIterator<ConfigOption> for ConfigOptions {
    fn from_iter<I: IntoIterator<Item = ConfigOption>>(options: I) -> Self {
        Self(options.into_iter().fold(0, |bits, option| bits | option.bit()))
    }
}
