//! One connection of HTTP/1.1. A short exchange takes one write and one read, as with `wrk`.

use std::future::poll_fn;
use std::pin::Pin;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;

use crate::Result;

/// The least free space for a read, in bytes.
const READ_BYTES: usize = 8192;

pub(crate) struct Connection {
    address: String,
    stream: TcpStream,
    /// `input[taken..filled]` is received and not yet parsed.
    input: Vec<u8>,
    taken: usize,
    filled: usize,
    body: Vec<u8>,
    is_closed: bool,
}

impl Connection {
    pub(crate) async fn open(address: &str) -> Result<Self> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        let address = address.to_owned();
        Ok(Self { address, stream, input: Vec::new(), taken: 0, filled: 0, body: Vec::new(), is_closed: false })
    }

    /// Returns status and body of the answer. Connects again if the last answer had `Connection: close`.
    pub(crate) async fn send(&mut self, mut request: &[u8]) -> Result<(u16, &str)> {
        if self.is_closed {
            *self = Self::open(&self.address).await?;
        }
        while !request.is_empty() {
            let written = poll_fn(|task| Pin::new(&mut self.stream).poll_write(task, request)).await?;
            request = &request[written..];
        }
        (self.taken, self.filled) = (0, 0);
        self.body.clear();
        let status = self.line().await?.split(' ').nth(1).ok_or("an answer has no status")?.parse()?;
        match self.headers().await? {
            Some(length) => self.append_to_body(length).await?,
            None => self.chunks().await?,
        }
        Ok((status, str::from_utf8(&self.body)?))
    }

    /// Returns the length of the body; `None` if the body comes in chunks.
    async fn headers(&mut self) -> Result<Option<usize>> {
        let mut length = Some(0);
        while let Some((name, value)) = self.line().await?.split_once(':') {
            if name.eq_ignore_ascii_case("content-length") {
                length = Some(value.trim().parse()?);
            } else if name.eq_ignore_ascii_case("transfer-encoding") {
                length = None;
            } else if name.eq_ignore_ascii_case("connection") {
                self.is_closed = value.trim().eq_ignore_ascii_case("close");
            }
        }
        Ok(length)
    }

    async fn chunks(&mut self) -> Result<()> {
        loop {
            let length = usize::from_str_radix(self.line().await?, 16)?;
            self.append_to_body(length).await?;
            self.line().await?;
            if length == 0 {
                return Ok(());
            }
        }
    }

    async fn line(&mut self) -> Result<&str> {
        let start = self.taken;
        loop {
            if let Some(length) = self.input[start..self.filled].iter().position(|&byte| byte == b'\n') {
                self.taken += length + 1;
                return Ok(str::from_utf8(self.input[start..self.taken].trim_ascii_end())?);
            }
            self.receive().await?;
        }
    }

    async fn append_to_body(&mut self, length: usize) -> Result<()> {
        while self.filled - self.taken < length {
            self.receive().await?;
        }
        self.body.extend_from_slice(&self.input[self.taken..][..length]);
        self.taken += length;
        Ok(())
    }

    async fn receive(&mut self) -> Result<()> {
        if self.input.len() < self.filled + READ_BYTES {
            self.input.resize(2 * self.filled + READ_BYTES, 0);
        }
        let mut free = ReadBuf::new(&mut self.input[self.filled..]);
        poll_fn(|task| Pin::new(&mut self.stream).poll_read(task, &mut free)).await?;
        if free.filled().is_empty() {
            return Err("the server closed a connection before the end of its answer".into());
        }
        self.filled += free.filled().len();
        Ok(())
    }
}
