//! Generates the flags of `serve` and `upgrade`, and the help about environment variables, from the declarations of the
//! server's settings.

use clap::{Arg, ArgAction, ArgMatches};
use registrar_server::Flags;
use registrar_settings::{AnySetting, SettingInfo, declared};
use std::sync::LazyLock;

/// The server settings that have a command-line flag, each with the name of that flag. Clap needs names that live as
/// long as the program.
static WITH_FLAGS: LazyLock<Vec<(String, &'static dyn AnySetting)>> =
    LazyLock::new(|| declared::all().filter_map(|setting| Some((setting.about().flag_name()?, setting))).collect());

/// Returns the clap arguments for the server settings that have a command-line flag and that `wanted` selects.
pub(crate) fn of(wanted: fn(&SettingInfo) -> bool) -> Vec<Arg> {
    let settings = WITH_FLAGS.iter().filter(|(_, setting)| wanted(setting.about()));
    settings.map(|(long, setting)| flag(long, *setting)).collect()
}

fn flag(long: &'static str, setting: &dyn AnySetting) -> Arg {
    let about = setting.about();
    let flag = Arg::new(about.name).long(long).help(format!("{} [env: {}]", description(setting), about.name));
    match about.flag_value {
        Some("") | None => flag.action(ArgAction::Set).num_args(0).default_missing_value("true"),
        Some(value) => flag.value_name(value),
    }
}

/// Returns the name and value of each server setting that is given as a flag on the command line.
pub(crate) fn typed(matches: &ArgMatches) -> Flags {
    let on_line = |id: &clap::Id| {
        Some((declared::by_name(id.as_str())?.about().name, matches.get_one::<String>(id.as_str())?.clone()))
    };
    matches.ids().filter_map(on_line).collect()
}

fn description(setting: &dyn AnySetting) -> String {
    let about = setting.about();
    let default = if about.flag_value == Some("") { None } else { setting.default_text() };
    let default = default.map(|text| format!(" [default: {text}]"));
    let confluent = about.confluent.map(|name| format!(" [Confluent: {name}]"));
    [Some(about.meaning().replace('`', "")), default, confluent].into_iter().flatten().collect()
}

/// Returns the part of `serve --help` that lists the settings without a command-line flag.
pub(crate) fn variables_help() -> String {
    let mut lines = vec![
        "Further settings come from the environment, or from the file of --config. Its keys are the names of the variables".to_owned(),
        "in lower case, without the prefix REGISTRAR_. Flags override variables, and variables override the file.".to_owned(),
    ];
    let is_listed = |about: &SettingInfo| about.is_for_serve() && about.flag_value.is_none() && !about.is_hidden;
    for group in declared::GROUPS {
        let mut listed = group.settings.iter().filter(|setting| is_listed(setting.about())).peekable();
        lines.extend(listed.peek().map(|_| format!("\n{}:", group.title)));
        lines.extend(listed.map(|&setting| format!("  {}: {}", setting.about().name, description(setting))));
    }
    lines.push(
        "\nConfluent's names work in --properties, and as in its image, such as SCHEMA_REGISTRY_MODE_MUTABILITY."
            .to_owned(),
    );
    lines.join("\n")
}
