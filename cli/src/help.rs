//! The end of the help of a command: its examples, and where credentials come from.

use crate::failure::EXIT_HELP;

const CREDENTIALS_HELP: &str = "Credentials come from a profile, or from the first of these variables that is set:
  REGISTRAR_API_KEY_FILE: a file with a key or a token; other users must not be able to read it
  REGISTRAR_API_KEY, SCHEMA_REGISTRY_BEARER_AUTH_TOKEN: a key or a token
  SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO: USER:PASSWORD
HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY name a proxy, in upper or lower case.
docs/guides/command-line.md describes profiles, OAuth, client certificates and SigV4.";

/// Returns the help of the program itself.
pub(crate) fn program() -> String {
    let first_steps = offline(&[
        "registrar serve --data registrar-data",
        "registrar register orders-value order.avsc --url http://localhost:8081",
    ]);
    format!("{first_steps}\n\n{EXIT_HELP}")
}

/// Returns the help of a command that calls no registry.
pub(crate) fn offline(examples: &[&str]) -> String {
    format!("Example{}:\n  {}", if examples.len() > 1 { "s" } else { "" }, examples.join("\n  "))
}

/// Returns the help of a command that may call a registry.
pub(crate) fn online(examples: &[&str]) -> String {
    format!("{}\n\n{CREDENTIALS_HELP}", offline(examples))
}

#[cfg(test)]
mod tests {
    use crate::arguments::Cli;
    use clap::{Command, CommandFactory};

    fn check(command: &Command, before: &str) {
        let name = format!("{before} {}", command.get_name()).trim_start().to_owned();
        let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
        let examples: Vec<_> = help.lines().map(str::trim).filter(|line| line.starts_with(&name)).collect();
        assert!(!examples.is_empty(), "{name} has no example");
        for example in examples {
            let words = example.split(' ').take_while(|word| *word != ">").map(|word| word.trim_matches('\''));
            Cli::command().try_get_matches_from(words).unwrap_or_else(|error| panic!("{example}: {error}"));
        }
        command.get_subcommands().for_each(|inner| check(inner, &name));
    }

    #[test]
    fn every_command_has_an_example_that_it_accepts() {
        check(&Cli::command(), "");
    }
}
