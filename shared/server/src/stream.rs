//! Wraps the socket of a client's connection. It closes the connection if the client reads nothing for too long. It
//! also replaces hyper's own error responses, which have no body, with ours.

use hyper::body::Bytes;
use std::io::{self, ErrorKind, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};

/// A function that sees the bytes that hyper writes to a client. If they are one of hyper's own error responses, it
/// returns the response to send instead, and otherwise `None`.
pub(crate) type ResponseRewriter = Box<dyn Fn(&[u8]) -> Option<Bytes> + Send>;

/// The byte stream of a client's connection: plain TCP, or TLS over TCP.
pub(crate) trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Socket for T {}

pub(crate) struct ClientStream {
    socket: Box<dyn Socket>,
    write_timeout: Duration,
    /// The timer of `write_timeout`, which runs while a write is blocked because the client reads nothing.
    waiting: Option<Pin<Box<Sleep>>>,
    response_rewriter: ResponseRewriter,
    /// The bytes that are still to be written of a response that is sent in place of one of hyper's own error
    /// responses.
    rest: Bytes,
    /// While a response is written in place of one of hyper's own error responses, this is the length in bytes of
    /// hyper's, which is reported to hyper as written at the end. At other times it is 0.
    replaced: usize,
}

impl ClientStream {
    /// Wraps a client's socket. `response_rewriter` sees each write of a single buffer, and may replace its bytes.
    pub(crate) fn new(socket: Box<dyn Socket>, write_timeout: Duration, response_rewriter: ResponseRewriter) -> Self {
        Self { socket, write_timeout, waiting: None, response_rewriter, rest: Bytes::new(), replaced: 0 }
    }

    /// Passes on the result of a write, or fails if nothing could be written for `write_timeout`. It also guards a
    /// flush and a shutdown, in which TLS writes its buffer.
    fn in_time<T>(&mut self, context: &mut Context<'_>, written: Poll<io::Result<T>>) -> Poll<io::Result<T>> {
        if written.is_ready() {
            self.waiting = None;
            return written;
        }
        let write_timeout = self.write_timeout;
        let waiting = self.waiting.get_or_insert_with(|| Box::pin(sleep(write_timeout)));
        ready!(waiting.as_mut().poll(context));
        Poll::Ready(Err(io::Error::new(ErrorKind::TimedOut, "the client does not read the response")))
    }

    fn write_rest(&mut self, context: &mut Context<'_>) -> Poll<io::Result<usize>> {
        while !self.rest.is_empty() {
            let written = Pin::new(&mut self.socket).poll_write(context, &self.rest);
            let count = ready!(self.in_time(context, written))?;
            let _ = self.rest.split_to(count);
        }
        Poll::Ready(Ok(std::mem::take(&mut self.replaced)))
    }
}

impl AsyncRead for ClientStream {
    fn poll_read(mut self: Pin<&mut Self>, context: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_read(context, into)
    }
}

impl AsyncWrite for ClientStream {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, from: &[u8]) -> Poll<io::Result<usize>> {
        if self.replaced == 0
            && let Some(replacement) = (self.response_rewriter)(from)
        {
            self.rest = replacement;
            self.replaced = from.len();
        }
        if self.replaced > 0 {
            return self.write_rest(context);
        }
        let written = Pin::new(&mut self.socket).poll_write(context, from);
        self.in_time(context, written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        from: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        if let [only] = from {
            return self.poll_write(context, only);
        }
        let written = Pin::new(&mut self.socket).poll_write_vectored(context, from);
        self.in_time(context, written)
    }

    fn is_write_vectored(&self) -> bool {
        self.socket.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let flushed = Pin::new(&mut self.socket).poll_flush(context);
        self.in_time(context, flushed)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let closed = Pin::new(&mut self.socket).poll_shutdown(context);
        self.in_time(context, closed)
    }
}
