//! The build script, which embeds the Git commit in an optimized build, unless `REGISTRAR_COMMIT` already names one.
//!
//! A debug build gets none, since each commit would compile it again. For the same reason only programs use this
//! script, the Lambda functions among them, and no library does.

use std::env;
use std::path::Path;
use std::process::Command;

/// The folder above the program that has the lock file.
fn workspace() -> &'static Path {
    Path::new(if Path::new("../Cargo.lock").exists() { ".." } else { "../.." })
}

fn main() {
    println!("cargo::rerun-if-env-changed=REGISTRAR_COMMIT");
    let is_wanted = env::var_os("REGISTRAR_COMMIT").is_none() && env::var("OPT_LEVEL").is_ok_and(|level| level != "0");
    // A source archive may lie inside the checkout of another project.
    if !is_wanted || !workspace().join(".git").exists() {
        return;
    }
    let Some(commit) = rev_parse(&["HEAD"]) else { return };
    println!("cargo::rustc-env=REGISTRAR_COMMIT={commit}");
    let branch = rev_parse(&["--symbolic-full-name", "HEAD"]).unwrap_or_else(|| "HEAD".to_owned());
    for name in ["HEAD", "logs/HEAD", &branch] {
        let file = rev_parse(&["--git-path", name]).map(|file| workspace().join(file));
        if let Some(file) = file.filter(|file| file.exists()) {
            println!("cargo::rerun-if-changed={}", file.display());
        }
    }
}

/// `None` without git.
fn rev_parse(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").current_dir(workspace()).arg("rev-parse").args(arguments).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
