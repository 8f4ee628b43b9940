//! The floor of `tests/bench/kept.py`: hyper with the runtime and the allocator of `serve`, and responses that are ready.
//!
//! The argument is a file with one response a line: path, body and then names and values of headers, with tabs between. The program
//! prints its address, and serves until it is ended.

#![allow(clippy::print_stdout, reason = "the caller reads the address there")]

use std::collections::HashMap;
use std::future::ready;

use http_body_util::Full;
use hyper::body::Bytes;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;
type Responses = HashMap<&'static str, Response<Full<Bytes>>>;

fn main() -> Result<()> {
    let file = std::env::args().nth(1).ok_or("argument: the file of responses")?;
    let responses: Responses = std::fs::read_to_string(file)?.leak().lines().map(response).collect::<Result<_>>()?;
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(serve(Box::leak(Box::new(responses))))
}

fn response(line: &'static str) -> Result<(&'static str, Response<Full<Bytes>>)> {
    let fields: Vec<&'static str> = line.split('\t').collect();
    let [path, body, headers @ ..] = &fields[..] else { return Err("a line has no body".into()) };
    let response =
        headers.chunks_exact(2).fold(Response::builder(), |response, pair| response.header(pair[0], pair[1]));
    Ok((path, response.body(Full::new(Bytes::from_static(body.as_bytes())))?))
}

async fn serve(responses: &'static Responses) -> Result<()> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    println!("{}", listener.local_addr()?);
    loop {
        let (stream, _) = listener.accept().await?;
        stream.set_nodelay(true)?;
        let answer = |request: Request<_>| {
            ready(responses.get(request.uri().path()).cloned().ok_or_else(|| std::io::Error::other("no such path")))
        };
        tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service_fn(answer)));
    }
}
