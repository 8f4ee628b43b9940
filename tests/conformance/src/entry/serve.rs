//! The program `registrar serve`, its data on disk or in a table elsewhere, over TCP.

use super::http1::exchange;
use super::{EntryPoint, Session};
use crate::Result;
use crate::case::{Environment, Restart};
use crate::exchange::{Reply, Request};
use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};

/// The program with its data on disk, a process for each case.
#[derive(Debug)]
pub struct Serve {
    binary: PathBuf,
    /// The parent of the data folders.
    work: PathBuf,
    cases: AtomicUsize,
}

/// The same program, in which all work counts as long. So every request moves between threads wherever it can.
#[derive(Debug)]
pub struct AllWorkLong<'a>(pub &'a Serve);

/// The program over another DynamoDB, a process and a region for each case.
#[derive(Debug)]
pub struct ServeTable {
    binary: PathBuf,
    /// Cases use them in turn.
    endpoints: Vec<String>,
    cases: AtomicUsize,
}

impl Serve {
    /// The program at `binary`.
    pub fn new(binary: &Path) -> Self {
        // The tests of one process run side by side.
        static CREATED: AtomicUsize = AtomicUsize::new(0);
        let number = CREATED.fetch_add(1, Ordering::Relaxed);
        let work = std::env::temp_dir().join(format!("registrar-conformance-{}-{number}", std::process::id()));
        Self { binary: binary.to_owned(), work, cases: AtomicUsize::new(0) }
    }
}

impl Drop for Serve {
    fn drop(&mut self) {
        // A folder left behind among the temporary files does no harm.
        let _ = std::fs::remove_dir_all(&self.work);
    }
}

impl EntryPoint for Serve {
    fn key(&self) -> &'static str {
        "serve"
    }

    fn name(&self) -> String {
        format!("registrar serve, data on disk ({})", self.binary.display())
    }

    fn open(&self, environment: &Environment) -> Result<Box<dyn Session>> {
        let folder = self.work.join(self.cases.fetch_add(1, Ordering::Relaxed).to_string());
        Ok(Box::new(Running::start(&self.binary, environment, DataPlace::Folder(folder))?))
    }

    fn can_restart(&self) -> bool {
        true
    }
}

impl EntryPoint for AllWorkLong<'_> {
    fn key(&self) -> &'static str {
        "long_work"
    }

    fn name(&self) -> String {
        "registrar serve, with 0 as the threshold for long work".to_owned()
    }

    fn open(&self, environment: &Environment) -> Result<Box<dyn Session>> {
        let mut environment = environment.clone();
        environment.insert("REGISTRAR_LONG_WORK_BYTES".to_owned(), "0".to_owned());
        self.0.open(&environment)
    }

    fn can_restart(&self) -> bool {
        true
    }
}

impl ServeTable {
    /// The program at `binary` over these endpoints, where every region is a database of its own.
    pub fn new(binary: &Path, endpoints: &str) -> Self {
        let endpoints = endpoints.split(',').map(str::to_owned).collect();
        Self { binary: binary.to_owned(), endpoints, cases: AtomicUsize::new(0) }
    }
}

impl EntryPoint for ServeTable {
    fn key(&self) -> &'static str {
        "table"
    }

    fn name(&self) -> String {
        format!("registrar serve over a table at {}", self.endpoints.join(" and "))
    }

    fn open(&self, environment: &Environment) -> Result<Box<dyn Session>> {
        let number = self.cases.fetch_add(1, Ordering::Relaxed);
        let endpoint = self.endpoints[number % self.endpoints.len()].clone();
        let place = DataPlace::Table { endpoint, region: format!("case-{}-{number}", std::process::id()) };
        Ok(Box::new(Running::start(&self.binary, environment, place)?))
    }

    fn can_restart(&self) -> bool {
        true
    }
    fn tries_exceptions(&self) -> bool {
        true
    }
}

/// Where the data of a case is.
enum DataPlace {
    Folder(PathBuf),
    Table { endpoint: String, region: String },
}

impl DataPlace {
    fn tell(&self, command: &mut Command) {
        match self {
            Self::Folder(folder) => command.arg("--data").arg(folder),
            Self::Table { endpoint, region } => {
                command.envs([("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", "test")]);
                command.args(["--table", "registrar", "--create-table"]);
                command.args(["--endpoint", endpoint, "--region", region])
            }
        };
    }
}

struct Running {
    binary: PathBuf,
    environment: Environment,
    place: DataPlace,
    process: Child,
    address: SocketAddr,
}

impl Session for Running {
    fn send(&mut self, request: &Request) -> Result<Reply> {
        exchange(self.address, request)
    }

    fn restart(&mut self, how: Restart) -> Result<()> {
        match how {
            Restart::Stop => self.stop()?,
            Restart::Kill => {
                self.process.kill().map_err(|error| error.to_string())?;
                self.process.wait().map_err(|error| error.to_string())?;
            }
        }
        (self.process, self.address) = start(&self.binary, &self.environment, &self.place)?;
        Ok(())
    }
}

impl Running {
    fn start(binary: &Path, environment: &Environment, place: DataPlace) -> Result<Self> {
        let (process, address) = start(binary, environment, &place)?;
        Ok(Self { binary: binary.to_owned(), environment: environment.clone(), place, process, address })
    }

    /// Sends SIGTERM with the program `kill`, because the standard library can only send SIGKILL.
    fn stop(&mut self) -> Result<()> {
        let asked = Command::new("kill").args(["-TERM", &self.process.id().to_string()]).status();
        if !asked.is_ok_and(|status| status.success()) {
            return Err("SIGTERM could not be sent".to_owned());
        }
        let ended = self.process.wait().map_err(|error| error.to_string())?;
        if ended.success() { Ok(()) } else { Err(format!("the program ended with {ended}")) }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // The process may have ended, and the folder may be gone. Neither is an error.
        let _ = self.process.kill();
        let _ = self.process.wait();
        if let DataPlace::Folder(folder) = &self.place {
            let _ = std::fs::remove_dir_all(folder);
        }
    }
}

/// Starts the program and waits for its ready line, which contains the address.
fn start(binary: &Path, environment: &Environment, place: &DataPlace) -> Result<(Child, SocketAddr)> {
    let mut command = Command::new(binary);
    // No test may reach an AWS account, the instance metadata or a collector through the settings of whoever runs it.
    for (name, _) in std::env::vars_os() {
        if ["REGISTRAR_", "AWS_", "OTEL_"].iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
            command.env_remove(name);
        }
    }
    command.env("AWS_EC2_METADATA_DISABLED", "true");
    command.env("AWS_CONFIG_FILE", "/dev/null").env("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    command.envs(environment);
    command.args(["serve", "--listen", "127.0.0.1:0"]);
    place.tell(&mut command);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut process = command.spawn().map_err(|error| format!("{}: {error}", binary.display()))?;
    match ready(&mut process) {
        Ok(address) => Ok((process, address)),
        Err(error) => {
            let _ = process.kill();
            let ended = process.wait().map_err(|error| error.to_string())?;
            Err(format!("{error}; the program ended with {ended}"))
        }
    }
}

fn ready(process: &mut Child) -> Result<SocketAddr> {
    let output = process.stdout.take().ok_or("no standard output")?;
    let mut line = String::new();
    BufReader::new(output).read_line(&mut line).map_err(|error| error.to_string())?;
    let after = line.split_once(" listening on http://").map(|(_, after)| after);
    let address = after.and_then(|after| after.split_once(", data ")).and_then(|(address, _)| address.parse().ok());
    address.ok_or_else(|| format!("no ready line, but {line:?}"))
}
