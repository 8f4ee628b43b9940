//! Sends one sample of requests over kept connections, and checks every answer. `tests/bench/speed/sample.py` calls it.
//!
//! The program connects, prints `ready`, and waits for a line of input. Then it sends the requests, prints the figures
//! as a line of JSON, and waits for another line. The caller reads the server's processor time during both waits, so
//! opening and closing connections is not counted.

#![allow(clippy::print_stdout, reason = "the caller reads the figures there")]

mod connection;
mod workload;

use std::io::stdin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::task::JoinSet;

use connection::Connection;
use workload::{Exchange, Order, Workload};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// How long the server may take beyond the duration of the sample.
const PATIENCE: Duration = Duration::from_mins(2);

fn main() -> Result<()> {
    let workload = Arc::new(Workload::from_arguments(std::env::args().skip(1).collect())?);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async { tokio::time::timeout(workload.duration + PATIENCE, sample(&workload)).await? })
}

async fn sample(workload: &Arc<Workload>) -> Result<()> {
    let mut connections = Vec::new();
    for _ in 0..workload.connections {
        let mut connection = Connection::open(&workload.address).await?;
        // An answer shows that the server has accepted the connection.
        connection.send(workload.greeting.as_bytes()).await?;
        connections.push(connection);
    }
    tell_and_wait("ready")?;
    let began = Instant::now();
    let clients: JoinSet<_> = connections.into_iter().map(|each| client(each, Arc::clone(workload), began)).collect();
    let done = clients.join_all().await;
    let took = began.elapsed();
    let (_still_open, latencies): (Vec<_>, Vec<_>) = done.into_iter().collect::<Result<_>>()?;
    tell_and_wait(&figures(latencies.concat(), took))
}

fn tell_and_wait(line: &str) -> Result<()> {
    println!("{line}");
    stdin().read_line(&mut String::new())?;
    Ok(())
}

/// Sends requests until the time is over or the keys are used up. Returns the connection and the latencies.
async fn client(
    mut connection: Connection,
    workload: Arc<Workload>,
    began: Instant,
) -> Result<(Connection, Vec<Duration>)> {
    let (mut exchange, mut latencies) = (Exchange::default(), Vec::new());
    while let Some(key) = workload.next_key() {
        workload.write(key, &mut exchange)?;
        let sent = Instant::now();
        let (status, body) = connection.send(exchange.request.as_bytes()).await?;
        let answered = Instant::now();
        exchange.check(status, body)?;
        if workload.order == Order::OncePrinted {
            println!("answer {key} {}", body.replace(['\r', '\n'], " "));
        }
        latencies.push(answered - sent);
        if answered - began >= workload.duration {
            break;
        }
    }
    Ok((connection, latencies))
}

fn figures(mut latencies: Vec<Duration>, took: Duration) -> String {
    latencies.sort_unstable();
    let (requests, seconds) = (latencies.len(), took.as_secs_f64());
    let [p50, p99] = [50, 99].map(|rank| latencies.get(requests * rank / 100).map_or(0.0, Duration::as_secs_f64) * 1e3);
    format!(r#"{{"requests":{requests},"seconds":{seconds},"p50_ms":{p50},"p99_ms":{p99}}}"#)
}
