//! Reads a streamed request body into memory, within its limits.

use crate::HttpOptions;
use crate::protocol::in_flight::BytePermit;
use crate::protocol::request_error::RequestError;
use bytes::{Buf, BufMut, Bytes, BytesMut};
use futures_util::future::{Either, select};
use http::Request;
use http::header::EXPECT;
use http_body_util::BodyExt;
use std::pin::{Pin, pin};

/// The most memory, in bytes, that is reserved for a request body before its bytes arrive. If a body may be longer, the
/// request's credentials are checked before it is read.
pub(crate) const AT_ONCE: usize = 16 << 10;

/// Reads a request's whole body, and counts its bytes in `hold`. A body is refused if its announced or its real length
/// is over the limit, if it does not fit into the memory limit for all requests, if it breaks off or is not complete
/// when `deadline` ends, or if there is a `refusal` already.
///
/// The rest of a refused body, up to about the size limit, is read and dropped until `linger` ends, because a client
/// does not read the response while it sends. That is skipped if the request has an `Expect` header, or once `deadline`
/// ends.
pub(crate) async fn read<B>(
    request: Request<B>,
    refusal: Option<RequestError>,
    options: &HttpOptions,
    hold: &mut BytePermit,
    deadline: impl Future<Output = ()>,
    linger: impl AsyncFnOnce(),
) -> Result<Bytes, RequestError>
where
    B: BodyExt,
    B::Data: Buf,
{
    let waits_for_continue = request.headers().contains_key(EXPECT);
    let mut body = pin!(request.into_body());
    let announced = usize::try_from(body.size_hint().lower()).unwrap_or(usize::MAX);
    let whole = async {
        let failure = if let Some(refusal) = refusal {
            refusal
        } else if announced > options.max_body_bytes {
            RequestError::BodyTooLarge(options.max_body_bytes)
        } else {
            match collect(body.as_mut(), announced, options, hold).await {
                Err(failure) => failure,
                read => return read,
            }
        };
        if !waits_for_continue {
            select(pin!(discard(body, options.max_body_bytes)), pin!(linger())).await;
        }
        Err(failure)
    };
    match select(pin!(whole), pin!(deadline)).await {
        Either::Left((read, _)) => read,
        Either::Right(_) => Err(RequestError::BodyTimeout(options.body_seconds)),
    }
}

async fn collect<B>(
    mut body: Pin<&mut B>,
    announced: usize,
    options: &HttpOptions,
    hold: &mut BytePermit,
) -> Result<Bytes, RequestError>
where
    B: BodyExt,
    B::Data: Buf,
{
    let mut whole = BytesMut::with_capacity(announced.min(AT_ONCE));
    while let Some(frame) = body.frame().await {
        let Ok(frame) = frame else {
            return Err(RequestError::BadRequest("The request body could not be read".to_owned()));
        };
        let Ok(data) = frame.into_data() else { continue };
        let length = data.remaining();
        if whole.len() + length > options.max_body_bytes {
            return Err(RequestError::BodyTooLarge(options.max_body_bytes));
        }
        if !hold.grow(length) {
            hold.release();
            return Err(RequestError::TooManyRequests(options.max_bytes_in_flight));
        }
        if whole.capacity() - whole.len() < length {
            // The client sends more than the first piece, so the rest of the announced length is reserved at once.
            whole.reserve(length.max(announced.saturating_sub(whole.len())));
        }
        whole.put(data);
    }
    Ok(whole.freeze())
}

/// Reads and drops the rest of a request body. It stops early once more than `most` bytes have arrived.
async fn discard<B>(mut body: Pin<&mut B>, mut most: usize)
where
    B: BodyExt,
    B::Data: Buf,
{
    while let Some(Ok(frame)) = body.frame().await {
        let length = frame.data_ref().map_or(0, Buf::remaining);
        match most.checked_sub(length) {
            Some(rest) => most = rest,
            None => return,
        }
    }
}
