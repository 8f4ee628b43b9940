//! Lays out the help text: the groups of commands, and each command's examples and note on credentials.

use crate::failure::EXIT_HELP;
use clap::Command;

const CREDENTIALS_HELP: &str = "Credentials come from a profile, or from the first of these variables that is set:
  REGISTRAR_API_KEY_FILE: a file with a key or a token; other users must not be able to read it
  REGISTRAR_API_KEY, SCHEMA_REGISTRY_BEARER_AUTH_TOKEN: a key or a token
  SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO: USER:PASSWORD
HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY name a proxy, in upper or lower case.
docs/guides/command-line.md describes profiles, OAuth, client certificates and SigV4.";

const EVERYDAY: [&str; 13] = [
    "serve", "register", "get", "subjects", "search", "init", "check", "lint", "push", "why", "decode", "import",
    "doctor",
];

const EVERYDAY_SETTINGS: [&str; 9] =
    ["listen", "data", "in-memory", "table", "access", "config", "tls-cert", "tls-key", "metrics-listen"];
const RARE_FLAGS: [&str; 6] = ["ca-file", "timeout", "retries", "endpoint", "region", "parallel"];

/// The groups in which the program's help lists the less common commands, each as a title and its commands. A command
/// in no group is listed under "Other".
const GROUPS: [(&str, &str); 8] = [
    ("Files", "pull diff validate inspect infer encode"),
    ("Find", "versions summary lookup locate referrers usage unused"),
    ("Change", "config mode state tag delete undelete contexts associations"),
    ("Govern", "rules drafts audit watch changes webhooks"),
    ("Access", "whoami keys policy auth keks deks"),
    ("Copy", "export apply exporters backup restore"),
    ("Operate", "health info stats verify upgrade table"),
    ("Other", ""),
];

/// Changes the program's help so that it describes each command in one line: first the everyday ones, and then the
/// others in groups.
pub(crate) fn grouped(program: Command) -> Command {
    let line = |name: &str| {
        let about = program.find_subcommand(name).and_then(Command::get_about).map(ToString::to_string);
        format!("  {name:12} {}\n", about.unwrap_or_default())
    };
    let listed: Vec<_> = GROUPS.iter().flat_map(|(_, names)| names.split(' ')).chain(EVERYDAY).collect();
    let others = program.get_subcommands().map(Command::get_name).filter(|name| !listed.contains(name));
    let others = others.collect::<Vec<_>>().join(" ");
    let group = |(title, names): (&str, &str)| {
        let names = if names.is_empty() { others.as_str() } else { names };
        format!("\n{title}:\n{}", names.split(' ').map(line).collect::<String>())
    };

    let commands = EVERYDAY.map(line).concat() + &GROUPS.map(group).concat();
    let template =
        format!("{{about}}\n\nUsage: {{usage}}\n\nCommands:\n{commands}\nOptions:\n{{options}}{{after-help}}");
    program.mut_subcommands(with_short_help).help_template(template)
}

/// Shortens a command's `-h`, so that only `--help` shows what few people need: the details of the connection, most
/// settings of `serve`, and all that follows the examples.
fn with_short_help(command: Command) -> Command {
    let command = command.mut_subcommands(with_short_help).mut_args(|argument| {
        let name = argument.get_long().unwrap_or_default();
        let is_setting = registrar_settings::declared::by_name(argument.get_id().as_str()).is_some();
        let is_rare = if is_setting { !EVERYDAY_SETTINGS.contains(&name) } else { RARE_FLAGS.contains(&name) };
        argument.hide_short_help(is_rare)
    });

    let whole = command.get_after_help().map(ToString::to_string).unwrap_or_default();
    match whole.split_once("\n\n") {
        Some((examples, _)) => command.after_help(examples.to_owned()).after_long_help(whole),
        None => command,
    }
}

/// Returns the closing text of the program's own help: the first commands to try, and the exit statuses.
pub(crate) fn program() -> String {
    let first_steps = offline(&[
        "registrar serve --data registrar-data",
        "export SCHEMA_REGISTRY_URL=http://localhost:8081   # or give each command --url",
        "registrar register orders-value order.avsc",
    ]);
    format!("{first_steps}\n\n{EXIT_HELP}")
}

/// Returns the section with examples for the help of a command that calls no registry.
pub(crate) fn offline(examples: &[&str]) -> String {
    format!("Example{}:\n  {}", if examples.len() > 1 { "s" } else { "" }, examples.join("\n  "))
}

/// Returns the examples and the note on credentials for the help of a command that may call a registry.
pub(crate) fn online(examples: &[&str]) -> String {
    format!("{}\n\n{CREDENTIALS_HELP}", offline(examples))
}

#[cfg(test)]
mod tests {
    use crate::arguments::{Cli, spelling};
    use clap::{Command, CommandFactory};

    fn check(command: &Command, before: &str) {
        let name = format!("{before} {}", command.get_name()).trim_start().to_owned();
        let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
        let examples: Vec<_> = help.lines().map(str::trim).filter(|line| line.starts_with(&name)).collect();
        assert!(!examples.is_empty(), "{name} has no example");
        for example in examples {
            // Every second part is between quotes.
            let parts = example.split('\'').enumerate();
            let words =
                parts.flat_map(|(at, part)| if at % 2 == 1 { vec![part] } else { part.split_whitespace().collect() });
            let words = words.take_while(|word| *word != ">");
            Cli::command()
                .try_get_matches_from(spelling::canonical(words.map(Into::into)))
                .unwrap_or_else(|error| panic!("{example}: {error}"));
        }
        command.get_subcommands().for_each(|inner| check(inner, &name));
    }

    #[test]
    fn the_help_describes_each_command_in_one_short_line() {
        let help = super::grouped(Cli::command()).render_long_help().to_string();
        for command in Cli::command().get_subcommands() {
            let line = format!("  {:12} {}", command.get_name(), command.get_about().unwrap());
            assert!(line.len() <= 100, "{line}");
            assert_eq!(help.lines().filter(|one| *one == line).count(), 1, "{line}");
        }
    }

    #[test]
    fn every_command_has_an_example_that_it_accepts() {
        check(&Cli::command(), "");
    }
}
