//! Runs the command-line test cases in the folders of `cli/tests/cases`, each in a Git repository of its own with an
//! empty registry.
//!
//! | In a folder | Meaning |
//! |---|---|
//! | `old/`, `old2/`, … | each is copied over the work tree and committed on `main`, in this order |
//! | `new/` | is copied over the work tree before the first command, or at the line `--- new` of the report |
//! | `report.txt` | `#` lines that say what is right, and then each `$ COMMAND` with its output and `[exit N]` |
//!
//! `REGISTRAR_WRITE_REPORTS=1` rewrites the reports, `REGISTRAR_CASES` selects folders by a prefix, and `REGISTRAR_BIN` names
//! another build of the program.

use registrar_local::LocalRegistry;
use similar::TextDiff;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const COPY_NEW: &str = "--- new";
const GIT_CONFIG: &str =
    "[user]\nname = Test\nemail = test@example.com\n[init]\ndefaultBranch = main\n[maintenance]\nauto = false\n";
/// Reports name commits, whose ids depend on their dates.
const GIT_DATE: &str = "2026-01-01T00:00:00Z";

/// A temporary home folder with a repository, and the address of the registry.
struct Sandbox {
    home: PathBuf,
    url: String,
}

impl Sandbox {
    fn create(name: &str, url: String) -> Result<Self> {
        let home = env::temp_dir().canonicalize()?.join(format!("registrar-case-{}-{name}", std::process::id()));
        fs::create_dir(&home)?;
        let sandbox = Self { home, url };
        fs::create_dir(sandbox.repository())?;
        fs::write(sandbox.home.join(".gitconfig"), GIT_CONFIG)?;
        let program = env::var_os("REGISTRAR_BIN").unwrap_or_else(|| env!("CARGO_BIN_EXE_registrar").into());
        std::os::unix::fs::symlink(fs::canonicalize(program)?, sandbox.home.join("registrar"))?;
        Ok(sandbox)
    }

    fn repository(&self) -> PathBuf {
        self.home.join("repository")
    }

    /// Returns all that a command prints, and its status unless that is 0.
    fn run(&self, command: &str) -> Result<String> {
        let output = Command::new("sh")
            .args(["-c", &format!("exec 2>&1\n{command}")])
            .current_dir(self.repository())
            .env_clear()
            .env("PATH", format!("{}:{}", self.home.display(), env::var("PATH")?))
            .env("HOME", &self.home)
            .env("SCHEMA_REGISTRY_URL", &self.url)
            .envs([("AWS_EC2_METADATA_DISABLED", "true"), ("GIT_CONFIG_NOSYSTEM", "1")])
            .envs([("GIT_AUTHOR_DATE", GIT_DATE), ("GIT_COMMITTER_DATE", GIT_DATE)])
            .stdin(Stdio::null())
            .output()?;
        let printed = String::from_utf8(output.stdout)?;
        let printed = printed.replace(&self.url, "[URL]").replace(&*self.home.to_string_lossy(), "[HOME]");
        let status = output.status.code().ok_or_else(|| format!("a signal has ended `{command}`"))?;
        let exit = (status != 0).then(|| format!("[exit {status}]"));
        Ok(printed.lines().chain(exit.as_deref()).flat_map(|line| [line, "\n"]).collect())
    }

    fn run_silently(&self, command: &str) -> Result<()> {
        let printed = self.run(command)?;
        if printed.is_empty() { Ok(()) } else { Err(format!("`{command}` says: {printed}").into()) }
    }
}

impl Drop for Sandbox {
    fn drop(&mut self) {
        // A folder that stays behind is no reason to fail a case.
        _ = fs::remove_dir_all(&self.home);
    }
}

fn list_names(folder: &Path) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort();
    Ok(names)
}

fn copy_tree(from: &Path, to: &Path) -> Result<()> {
    if from.is_file() {
        return Ok(fs::write(to, fs::read(from)?)?);
    }
    fs::create_dir_all(to)?;
    list_names(from)?.iter().try_for_each(|name| copy_tree(&from.join(name), &to.join(name)))
}

/// Runs the commands of a report, and returns the report with their present output.
fn replay(name: &str, case: &Path, expected: &str) -> Result<String> {
    let registry = LocalRegistry::in_memory().map_err(|failure| failure.to_string())?;
    let sandbox = Sandbox::create(name, registry.listen().map_err(|failure| failure.to_string())?)?;
    sandbox.run_silently("git init -q")?;
    for old in list_names(case)?.iter().filter(|name| name.starts_with("old")) {
        copy_tree(&case.join(old), &sandbox.repository())?;
        sandbox.run_silently("git add -A && git commit -q -m Change")?;
    }
    let new = case.join("new");
    if new.is_dir() && !expected.lines().any(|line| line == COPY_NEW) {
        copy_tree(&new, &sandbox.repository())?;
    }
    let mut report: String = expected.split_inclusive('\n').take_while(|line| line.starts_with('#')).collect();
    for line in expected.lines() {
        if line == COPY_NEW {
            copy_tree(&new, &sandbox.repository())?;
            report.extend([line, "\n"]);
        } else if let Some(command) = line.strip_prefix("$ ") {
            report.extend([line, "\n", &sandbox.run(command)?]);
        }
    }
    Ok(report)
}

#[test]
fn each_case_prints_its_expected_report() {
    // Cargo sets the variable at run time too, so one build of this test serves any checkout.
    let package = env::var_os("CARGO_MANIFEST_DIR").unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into());
    let cases = Path::new(&package).join("tests/cases");
    let prefix = env::var("REGISTRAR_CASES").unwrap_or_default();
    let mut names = list_names(&cases).unwrap();
    names.retain(|name| name.starts_with(&prefix));
    assert!(!names.is_empty(), "no case begins with {prefix:?}");
    let mut diffs = Vec::new();
    for name in &names {
        let file = cases.join(name).join("report.txt");
        let expected = fs::read_to_string(&file).unwrap();
        assert!(expected.starts_with('#') && expected.contains("\n$ "), "{name} needs a comment and a command");
        let actual = replay(name, &cases.join(name), &expected).unwrap_or_else(|error| panic!("{name}: {error}"));
        if env::var_os("REGISTRAR_WRITE_REPORTS").is_some() {
            fs::write(&file, actual).unwrap();
        } else if actual != expected {
            diffs.push(TextDiff::from_lines(&expected, &actual).unified_diff().header(name, "now").to_string());
        }
    }
    assert!(
        diffs.is_empty(),
        "{}\nIf these changes are right, run the test with REGISTRAR_WRITE_REPORTS=1.",
        diffs.join("\n")
    );
}
