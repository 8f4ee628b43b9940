//! A kill -9 and a full disk at every step of a group of plans, and of the takeover of a folder of registrar 0.1.0.
//!
//! The steps are the events with a field `step` in the log of the crate. A full disk is a limit of 0 on the size of
//! files.

#![expect(clippy::unwrap_used, clippy::print_stdout, reason = "a test fails by panicking and prints its counts")]

mod child;
#[path = "../support/mod.rs"]
mod support;

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

use registrar_embedded::FolderTable;
use registrar_store::table::Table;
use support::{count_up, counts, old_folder, scratch};

const VERDICTS: [&str; 4] = ["Ok(Committed)", "Ok(Committed)", "Ok(Conflict)", "Ok(Committed)"];
const DISK_ERROR: &str = r#"Err(Permanent(Disk("the disk of the data folder is full")))"#;

#[tokio::main(flavor = "current_thread")]
async fn main() {
    if let [_, first, work, blow, step, dir] = &std::env::args().collect::<Vec<_>>()[..]
        && first == "child"
    {
        return child::run(work, blow, step.parse().unwrap(), Path::new(dir)).await;
    }
    for blow in ["kill", "full disk"] {
        let (group, takeover) = (in_a_group(blow).await, in_a_takeover(blow));
        println!(
            "proof: a {blow} at each of {group} steps of a group and {takeover} steps of a takeover, nothing lost"
        );
    }
}

/// Returns the step at which the child was struck, and the other lines that it printed; `None` if it has no such step.
fn strike(work: &str, blow: &str, step: usize, dir: &Path) -> Option<(String, Vec<String>)> {
    let mut command = Command::new("sh");
    // A write beyond the limit must fail, and not end the process.
    command.args(["-c", "trap '' XFSZ; exec \"$0\" \"$@\""]).arg(std::env::current_exe().unwrap());
    let mut child =
        command.args(["child", work, blow, &step.to_string()]).arg(dir).stdout(Stdio::piped()).spawn().unwrap();
    let (mut struck, mut lines) = (None, Vec::new());
    for line in BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap) {
        match line.strip_prefix("struck ") {
            Some(step) => struck = Some(step.trim_matches('"').to_owned()),
            None => lines.push(line),
        }
        if struck.is_some() && blow == "kill" {
            child.kill().unwrap();
        }
    }
    assert_eq!(child.wait().unwrap().success(), struck.is_none() || blow != "kill", "{struck:?}: {lines:?}");
    Some((struck?, lines))
}

async fn in_a_group(blow: &str) -> usize {
    let mut steps = Vec::new();
    loop {
        let dir = scratch("group");
        FolderTable::open(&dir).unwrap().commit(&count_up("before", 0)).await.unwrap();
        let Some((step, answers)) = strike("group", blow, steps.len(), &dir) else { break };
        steps.push(step);
        let is_committed = steps.iter().any(|step| step == "group committed");
        let answered = steps.iter().filter(|step| *step == "plan answered").count();
        match blow {
            "kill" => {
                assert!(answers.len() <= answered && answers == VERDICTS[..answers.len()], "{steps:?}: {answers:?}");
            }
            _ if is_committed => assert_eq!(answers, VERDICTS, "{steps:?}"),
            _ => assert_eq!(answers, [DISK_ERROR; 4], "{steps:?}"),
        }
        let folder = FolderTable::open(&dir).unwrap();
        assert_eq!(counts(&folder, "before").await, [1; 2]);
        for pk in child::GROUP {
            assert_eq!(counts(&folder, pk).await, [u64::from(is_committed); 2], "{blow} after {steps:?}");
        }
    }
    let one_commit =
        [&["writer woken", "group begun"][..], &["plan decided"; 4], &["group committed"], &["plan answered"; 4]];
    assert_eq!(steps, one_commit.concat());
    steps.len()
}

fn in_a_takeover(blow: &str) -> usize {
    let old_files = |dir: &Path| ["registrar.db", "registrar.db-wal"].map(|name| fs::read(dir.join(name)).unwrap());
    let untouched = old_files(&old_folder("takeover"));
    let expected = FolderTable::open(&old_folder("takeover")).unwrap().items().unwrap();
    let mut steps = 0;
    loop {
        let dir = old_folder("takeover");
        let Some((step, _)) = strike("takeover", blow, steps, &dir) else { break };
        steps += 1;
        let is_done = step == "format written";
        let format = if is_done { "registrar-data 2\n" } else { "registrar-data 1\n" };
        assert_eq!(fs::read_to_string(dir.join("format")).unwrap(), format, "{blow} at {step}");
        assert!(FolderTable::open(&dir).unwrap().items().unwrap() == expected, "{blow} at {step}");
        assert!(old_files(&dir) == untouched, "{blow} at {step}");
    }
    assert!(!expected.is_empty() && steps > expected.len());
    steps
}
