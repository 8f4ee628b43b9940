//! Gathers the settings of a command. A flag wins over an environment variable, and a variable over the configuration
//! file.

use crate::config_file::{self, IgnoredKeys};
use registrar_settings::{
    AnySetting, Origin, SettingInfo, Values, check_near_miss, check_variables, declared, unknown_variables,
};
use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};

/// The environment variables of a process, by their names.
pub type Environment = BTreeMap<OsString, OsString>;

/// The values of the flags on a command line, by the variable name of their setting. For example, the value of `--data`
/// is under `REGISTRAR_DATA`.
pub type Flags = BTreeMap<&'static str, String>;

/// The settings whose environment variable still applies if their flag is given with an empty value. For all other
/// settings, an empty flag hides the variable. An empty `--access` must not switch authentication off.
const NEVER_HIDDEN: [&str; 2] = [declared::REGISTRAR_ACCESS.name(), declared::REGISTRAR_BASE_PATH.name()];

/// The settings of a command, gathered from its flags, the environment and the configuration file.
#[derive(Debug)]
pub struct Configuration {
    /// The values of the settings that are set. A flag wins over a variable, and a variable over the configuration
    /// file.
    pub values: Values,
    /// Warnings about the unknown `REGISTRAR_*` variables, and about the keys of the configuration file that are
    /// ignored.
    pub warnings: Vec<String>,
    /// The error about a name that is a typing error for a setting of storage or access, which a server must not ignore.
    pub(crate) near_miss: Option<String>,
}

impl Configuration {
    /// Reads the `wanted` settings from the flags and the environment. If `REGISTRAR_CONFIG` names a configuration
    /// file, that file supplies the settings that are still unset.
    pub fn gather(
        flags: &Flags,
        environment: &Environment,
        wanted: impl Fn(&SettingInfo) -> bool,
    ) -> Result<Self, String> {
        let mut values = Values::default();
        for setting in declared::all().filter(|setting| wanted(setting.about())) {
            if let Some((text, origin)) = strongest(setting, flags, environment)? {
                values.set(setting, text, origin).map_err(|error| error.to_string())?;
            }
        }

        let mut ignored = IgnoredKeys::default();
        if let Some(path) = values.get(&declared::REGISTRAR_CONFIG) {
            values.fill_from(config_file::read(path.as_ref(), &mut ignored)?);
        }

        let in_file =
            |(place, key): &(String, String)| check_near_miss(key, &values).err().map(|why| format!("{place}: {why}"));
        let near_miss =
            check_variables(environment.clone(), &values).err().or_else(|| ignored.unknown.iter().find_map(in_file));
        let warnings = [unknown_variables(environment.clone()), ignored.warnings].concat();
        Ok(Self { values, warnings, near_miss })
    }
}

fn strongest<'a>(
    setting: &dyn AnySetting,
    flags: &'a Flags,
    environment: &'a Environment,
) -> Result<Option<(&'a str, Origin)>, String> {
    let name = setting.about().name;
    if let Some(text) = flags.get(name).filter(|text| !text.is_empty() || !NEVER_HIDDEN.contains(&name)) {
        return Ok(Some((text.as_str(), Origin::Flag)));
    }
    let Some(value) = environment.get(OsStr::new(name)) else { return Ok(None) };
    let text = value.to_str().ok_or_else(|| format!("the value of {name} is not UTF-8"))?;
    Ok(Some((text.trim(), Origin::Variable)))
}
