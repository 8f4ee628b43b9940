//! Accepts client connections and serves HTTP on them, within the limits on their number, their timeouts and the size
//! of their requests.

use crate::long_work::{LongWork, Work};
use crate::stream::{ClientStream, Socket};
use crate::tls::Tls;
use futures_util::future::Either;
use http_body_util::Full;
use hyper::body::{Body, Bytes, Incoming};
use hyper::header::{CONNECTION, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{HeaderMap, Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::server::graceful::GracefulShutdown;
use registrar_http::{BufferedRequest, ConnectionLimits, Delay, HttpOptions, HttpService, Peer};
use std::future::ready;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// How long the server goes on reading the body of a request that it has refused, so that a client which is still
/// sending gets the response.
const LINGER: Duration = Duration::from_secs(2);

const HEAD_TOO_LONG: (StatusCode, &str) = (
    StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE,
    "The request has more than 100 headers, or its request line and headers are longer than the limit (REGISTRAR_MAX_HEADER_BYTES)",
);

/// Accepts clients and answers their requests. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Acceptor {
    service: HttpService,
    transport: ConnectionLimits,
    body_time: Duration,
    long_work: Arc<LongWork>,
    connections: Arc<Semaphore>,
}

/// An accepted connection, with the permit that counts it against the limit of connections.
pub(crate) struct Client {
    stream: Box<dyn Socket>,
    peer: Peer,
    place: OwnedSemaphorePermit,
}

impl Acceptor {
    /// Creates an acceptor that passes requests to `service`, within the connection limits and timeouts of `options`.
    pub(crate) fn new(service: HttpService, options: &HttpOptions, long_work: LongWork) -> Self {
        let transport = options.transport;
        let connections = transport.max_connections.min(Semaphore::MAX_PERMITS);
        Self {
            service,
            transport,
            body_time: Duration::from_secs(options.body_seconds),
            long_work: Arc::new(long_work),
            connections: Arc::new(Semaphore::new(connections)),
        }
    }

    /// Returns the number of open connections. It subtracts the permit that is held for the next client, so it is one
    /// too low while the limit of connections is reached.
    pub(crate) fn open_connections(&self) -> usize {
        let places = self.transport.max_connections.min(Semaphore::MAX_PERMITS);
        (places - self.connections.available_permits()).saturating_sub(1)
    }

    /// Accepts the next client, once the limit of connections allows another. Until then the operating system queues
    /// the clients that wait.
    pub(crate) async fn next(&self, listener: &TcpListener) -> io::Result<Client> {
        let place = Arc::clone(&self.connections).acquire_owned().await.map_err(io::Error::other)?;
        let (stream, address) = listener.accept().await?;
        // Answers are one small write each; waiting to fill a packet only delays them.
        if let Err(error) = stream.set_nodelay(true) {
            tracing::debug!(%error, "could not set TCP_NODELAY");
        }
        let peer = Peer { address: Some(address.ip().to_canonical()), ..Peer::default() };
        Ok(Client { stream: Box::new(stream), peer, place })
    }

    /// Performs the TLS handshake, and returns the client with the encrypted stream and its verified certificate, if it
    /// sent one. The handshake has the same time limit as the headers of a request.
    pub(crate) async fn handshake(self, client: Client, tls: Arc<Tls>) -> io::Result<Client> {
        let Client { stream, mut peer, place } = client;
        let timeout = Duration::from_secs(self.transport.header_seconds);
        let stream = tokio::time::timeout(timeout, tls.acceptor().accept(stream)).await??;
        let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
        peer.certificate = chain.first().map(|own| own.as_ref().into());
        Ok(Client { stream: Box::new(stream), peer, place })
    }

    /// Spawns the task that serves HTTP/1.1 on a client's connection. The task holds the client's permit, which limits
    /// the number of connections, until the connection ends.
    pub(crate) fn connect(&self, client: Client, connections: &GracefulShutdown) {
        let Client { stream, peer, place: permit } = client;

        // hyper's own error responses are empty, so the stream replaces them with ones that have a JSON body.
        let service = self.service.clone();
        let refuse =
            move |status, message: &str| service.error_response(status, message, &Method::GET, &HeaderMap::new());
        let response_rewriter = Box::new(move |written: &[u8]| with_body(written, &refuse));
        let stream = ClientStream::new(stream, Duration::from_secs(self.transport.write_seconds), response_rewriter);

        let acceptor = self.clone();
        let handler = service_fn(move |request: Request<Incoming>| {
            let may_use_cache =
                request.body().is_end_stream() && head_bytes(&request) <= acceptor.transport.max_header_bytes;
            let (mut parts, body) = request.into_parts();
            if may_use_cache && let Some(cached) = acceptor.service.respond_from_cache(&parts) {
                return Either::Left(ready(Ok(cached.map(Full::new))));
            }

            parts.extensions.insert(peer.clone());
            // This large future is boxed, so that a cached response does not pay for moving a value of its size.
            Either::Right(Box::pin(acceptor.clone().respond(Request::from_parts(parts, body))))
        });

        let connection = http1::Builder::new()
            .timer(TokioTimer::new())
            .header_read_timeout(Duration::from_secs(self.transport.header_seconds))
            .max_buf_size(self.transport.max_header_bytes)
            .serve_connection(TokioIo::new(stream), handler);

        let watched = connections.watch(connection);
        tokio::spawn(async move {
            if let Err(error) = watched.await {
                tracing::debug!(%error, "a connection ended early");
            }
            drop(permit);
        });
    }

    async fn respond(self, request: Request<Incoming>) -> io::Result<Response<Full<Bytes>>> {
        if head_bytes(&request) > self.transport.max_header_bytes {
            let (status, message) = HEAD_TOO_LONG;
            let mut refused = self.service.error_response(status, message, request.method(), request.headers());
            refused.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
            return Ok(refused.map(Full::new));
        }
        let linger = async || tokio::time::sleep(LINGER).await;
        let received = match self.service.receive(request, tokio::time::sleep(self.body_time), linger).await {
            Ok(received) => received,
            Err(refused) => return Ok(delayed(refused.map(Full::new)).await),
        };
        if let Some(cached) = self.service.respond_to_post_from_cache(&received) {
            return Ok(cached.map(Full::new));
        }
        let work = |received: BufferedRequest| {
            let has_body = received.has_body();
            let restarted =
                self.service.copy_if_read_only(&received).map(|received| answered(self.service.clone(), received));
            self.long_work.run(answered(self.service.clone(), received), restarted, has_body)
        };
        match Box::pin(self.service.within_time_limit(received, work)).await {
            Ok(response) => Ok(delayed(response.ok_or_else(|| io::Error::other("the process ends"))?).await),
            Err(overdue) => Ok(overdue.map(Full::new)),
        }
    }
}

/// Returns a response after the `Delay` in its extensions, if it has one. That slows down a client that guesses
/// credentials. Only its connection waits.
async fn delayed<B>(response: Response<B>) -> Response<B> {
    if let Some(&Delay(delay)) = response.extensions().get() {
        tokio::time::sleep(delay).await;
    }
    response
}

/// Returns the length in bytes of a request's path, query and headers, without separators. The server checks that
/// length itself, because hyper lets longer headers pass if the read that exceeds its limit also completes them.
fn head_bytes(request: &Request<Incoming>) -> usize {
    let uri = request.uri().path_and_query().map_or(0, |path| path.as_str().len());
    request.headers().iter().fold(uri, |bytes, (name, value)| bytes + name.as_str().len() + value.len())
}

fn answered(service: HttpService, received: BufferedRequest) -> Work {
    Box::pin(async move { service.respond_to_received(received).await.map(Full::new) })
}

/// Gives a body to the empty error response with which hyper refuses an invalid or too long request. If `written` is
/// such a response, it returns the bytes to send instead, and otherwise `None`. The registry's own error responses
/// never have a `content-length` of 0, even for HEAD. `refuse` builds a response from a status and a message.
fn with_body(written: &[u8], refuse: impl Fn(StatusCode, &str) -> Response<Bytes>) -> Option<Bytes> {
    const EMPTY: &[u8] = b"\r\ncontent-length: 0\r\n";
    let (status, message) = match written.strip_prefix(b"HTTP/1.")?.get(2..5)? {
        b"400" => (StatusCode::BAD_REQUEST, "This is not an HTTP request"),
        b"414" => (StatusCode::URI_TOO_LONG, "The URL is longer than the limit of 65534 bytes"),
        b"431" => HEAD_TOO_LONG,
        _ => return None,
    };
    written.windows(EMPTY.len()).find(|part| *part == EMPTY)?;
    let (head, body) = refuse(status, message).into_parts();
    let mut text = format!("HTTP/1.1 {status}\r\nconnection: close\r\ncontent-length: {}\r\n", body.len()).into_bytes();
    for (name, value) in &head.headers {
        text.extend([name.as_str().as_bytes(), b": ", value.as_bytes(), b"\r\n"].concat());
    }
    text.extend([b"\r\n", &body[..]].concat());
    Some(text.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_refusals_get_a_body() {
        let refuse = |status: StatusCode, _: &str| {
            let body = format!("{{\"error_code\":{}}}", status.as_u16());
            Response::builder().header("a", "b").body(Bytes::from(body)).unwrap()
        };
        for (written, status) in [
            ("HTTP/1.1 431 X\r\nconnection: close\r\ncontent-length: 0\r\ndate: x\r\n\r\n", "431"),
            ("HTTP/1.0 400 Bad Request\r\ncontent-length: 0\r\n\r\n", "400"),
            ("HTTP/1.1 414 URI Too Long\r\ncontent-length: 0\r\n\r\n", "414"),
        ] {
            let text = String::from_utf8(with_body(written.as_bytes(), refuse).unwrap().to_vec()).unwrap();
            let (head, body) = text.split_once("\r\n\r\n").unwrap();
            assert!(head.starts_with(&format!("HTTP/1.1 {status} ")), "{head}");
            assert!(head.contains(&format!("\r\ncontent-length: {}", body.len())), "{head}");
            assert!(head.contains("\r\na: b"), "{head}");
            assert_eq!(body, format!("{{\"error_code\":{status}}}"));
        }
        for other in [
            "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n",
            "HTTP/1.1 400 Bad Request\r\ncontent-length: 50\r\n\r\n",
            "HTTP/1.1 4",
            "",
        ] {
            assert_eq!(with_body(other.as_bytes(), refuse), None, "{other}");
        }
    }
}
