//! `registrar serve --probe`: the health check of an image without a shell. It finds the server by the settings of
//! `serve`.

use crate::options::ServeOptions;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(4);
const MAX_STATUS_BYTES: u64 = 200;

/// Checks the health of a running server, for a container engine. It succeeds if `/ready` answers 200. With TLS, it
/// only checks that the server's port accepts a connection.
pub fn probe(server: &ServeOptions) -> Result<(), String> {
    ask(server).map_err(|error| format!("{} is not ready: {error}", server.listen))
}

fn ask(server: &ServeOptions) -> io::Result<()> {
    let mut stream = TcpStream::connect(&server.listen)?;
    // The probe has no client certificate, and does not know the authority of the server's certificate.
    if server.tls.is_some() {
        return Ok(());
    }
    stream.set_read_timeout(Some(TIMEOUT))?;
    write!(stream, "GET {}/ready HTTP/1.0\r\n\r\n", server.settings.http.base_path)?;
    let mut status = String::new();
    BufReader::new(stream).take(MAX_STATUS_BYTES).read_line(&mut status)?;
    match status.split(' ').nth(1) {
        Some("200") => Ok(()),
        _ => Err(io::Error::other(format!("it returned {:?}", status.trim_end()))),
    }
}
