//! Answers that are kept, by the bytes of their requests (`docs/internals/response-cache.md`).
//!
//! A request finds its answer behind the gate, where one read confirms it. If it needs no read, `serve` asks before anything else.

use super::route::Route;
use super::{HttpService, Routed};
use crate::gate::Caller;
use crate::protocol::failure::Failure;
use crate::protocol::media_type;
use crate::protocol::path::Params;
use crate::protocol::reply::Reply;
use crate::{HttpOptions, Visitor};
use bytes::Bytes;
use http::header::ACCEPT;
use http::request::Parts;
use http::{HeaderValue, Method, Response};
use registrar_registry::{LIGHT_BYTES, Registry, RegistryError, Replay};
use registrar_settings::{Values, declared};
use registrar_store::{ByteCache, Grounds, KeepRule};
use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

/// The body of a request is copied to look its answer up, so a longer one takes the usual way.
const LONGEST_BODY: usize = 256 << 10;

/// Which answers a service keeps. By default none.
#[derive(Clone, Copy, Debug, Default)]
pub struct KeptOptions {
    /// The most that they take in all.
    pub bytes: usize,
    /// For how long an answer to a read counts without another confirmation.
    pub staleness: Duration,
    /// Only for tests that show the purpose of a rule.
    pub dropped: Option<KeepRule>,
}

impl KeptOptions {
    pub(crate) fn read(values: &Values) -> Self {
        Self {
            bytes: values.get(&declared::REGISTRAR_RESPONSE_CACHE_BYTES),
            staleness: Duration::from_secs(values.get(&declared::REGISTRAR_MAX_STALENESS_SECONDS)),
            dropped: None,
        }
    }
}

struct KeptAnswer {
    reply: Reply,
    grounds: Grounds,
    replay: Replay,
    route: &'static Route,
    params: Params,
    /// The one `Accept` header, or none, for which the reply has its media type.
    accept: Option<HeaderValue>,
}

/// The answers by path, query and body.
pub(crate) struct KeptAnswers {
    small: ByteCache<Box<[u8]>, Arc<KeptAnswer>>,
    /// Lists and large schemas, each of which would push out many small answers.
    large: ByteCache<Box<[u8]>, Arc<KeptAnswer>>,
    /// The most bytes of a response's body.
    longest: usize,
}

impl KeptAnswers {
    /// `None` if nothing is kept. The items of a transaction reach a replica one by one, and at any time.
    pub(crate) fn new(options: &HttpOptions) -> Option<Self> {
        let bytes = options.kept.bytes;
        (bytes > 0 && !options.replica).then(|| Self {
            small: ByteCache::new(bytes - bytes / 4),
            large: ByteCache::of_large_values(bytes / 4),
            longest: bytes / 12,
        })
    }

    fn get(&self, question: &[u8]) -> Option<Arc<KeptAnswer>> {
        self.small.get(question).or_else(|| self.large.get(question))
    }

    fn remove(&self, question: &[u8]) {
        self.small.remove(question);
        self.large.remove(question);
    }

    fn insert(&self, question: &[u8], answer: KeptAnswer) {
        let params: usize = answer.params.iter().map(|(_, value)| 64 + value.len()).sum();
        let accept = answer.accept.as_ref().map_or(0, HeaderValue::len);
        let parts =
            [question.len(), answer.reply.memory(), answer.grounds.memory(), answer.replay.memory(), params, accept];
        let cache = if question.len() + answer.reply.len() > LIGHT_BYTES { &self.large } else { &self.small };
        self.remove(question);
        cache.insert(question.into(), Arc::new(answer), size_of::<KeptAnswer>() + parts.iter().sum::<usize>());
    }
}

/// All that an answer depends on in a request, besides its caller and its media type. No path or query has a line break.
fn question<'a>(parts: &'a Parts, body: &[u8]) -> Option<Cow<'a, [u8]>> {
    let target = parts.uri.path_and_query()?.as_str().as_bytes();
    Some(if parts.method == Method::POST { [target, b"\n", body].concat().into() } else { target.into() })
}

impl HttpService {
    /// The response to a GET without a body, if its answer is kept and neither that nor its caller needs a read. Otherwise the request
    /// is untouched, and takes the usual way.
    pub fn answer_at_once(&self, parts: &Parts) -> Option<Response<Bytes>> {
        let shared = &*self.shared;
        let answers = shared.kept.as_ref().filter(|_| parts.method == Method::GET)?;
        let kept = answers.small.get(&*question(parts, &[])?)?;
        let (store, watch) = (shared.registry.store(), self.watch(&parts.method, &parts.headers));
        let now = store.runtime().now_millis();
        let is_same_type = parts.headers.get_all(ACCEPT).iter().eq(&kept.accept);
        let media_type = if is_same_type { None } else { Some(media_type::negotiate(&parts.headers)?) };
        let caller = match &shared.gate {
            Some(gate) => Some(gate.pass_at_once(parts, now, |caller, unconfirmed| {
                store.holds_unread(&kept.grounds, unconfirmed, true, now) && kept.replay.admits(&caller.rights)
            })?),
            None if store.holds_unread(&kept.grounds, None, true, now) => None,
            None => return None,
        };
        watch.routed(kept.route.about.id, kept.route.pattern, &kept.params);
        watch.called_by(caller.as_ref());
        self.note_fetch(&kept.reply, caller.as_ref(), parts);
        let reply = kept.reply.clone();
        let reply = if let Some(media_type) = media_type { reply.media_type(media_type) } else { reply };
        Some(watch.end(reply.finish(parts, &shared.options)))
    }

    /// Answers from a kept answer that is still true. Otherwise it runs the route, and keeps the answer if that is possible.
    pub(super) async fn recall_or_run(
        &self,
        routed: &Routed,
        parts: &Parts,
        body: &Bytes,
        registry: Registry,
        caller: Option<Caller>,
    ) -> Result<Reply, Failure> {
        let route = routed.route;
        // The web UI shows its visitors their own changes, whatever the bound on staleness.
        let is_keepable =
            route.is_keepable && body.len() <= LONGEST_BODY && parts.extensions.get::<Visitor>().is_none();
        let answers = self.shared.kept.as_ref().filter(|_| is_keepable);
        let Some((answers, question)) = answers.and_then(|answers| Some((answers, question(parts, body)?))) else {
            return self.run(routed, parts, body, registry, caller).await;
        };
        let admits = |kept: &Arc<KeptAnswer>| caller.as_ref().is_none_or(|caller| kept.replay.admits(&caller.rights));
        if let Some(kept) = answers.get(&question).filter(admits) {
            let media_type = super::media_type_for(route, parts, body)?;
            if Box::pin(registry.store().confirm(&kept.grounds, !route.writes)).await.map_err(RegistryError::from)? {
                // The confirmation has settled this. If the key or the policy has changed, the gate discards the response.
                if Box::pin(registry.store().proviso_holds()).await.map_err(RegistryError::from)? {
                    kept.replay.count();
                    self.note_fetch(&kept.reply, caller.as_ref(), parts);
                }
                return Ok(kept.reply.clone().media_type(media_type));
            }
            answers.remove(&question);
        }
        let registry = registry.traced();
        let reply = Box::pin(self.run(routed, parts, body, registry.clone(), caller)).await?;
        let mut accepted = parts.headers.get_all(ACCEPT).iter();
        // A copy, because the header shares the buffer of its connection.
        let accept = accepted.next().and_then(|accept| HeaderValue::from_bytes(accept.as_bytes()).ok());
        if accepted.next().is_none()
            && reply.len() <= answers.longest
            && let Some((grounds, replay)) = registry.grounds()
            && let Some(reply) = reply.for_keeping()
        {
            answers
                .insert(&question, KeptAnswer { reply, grounds, replay, route, params: routed.params.clone(), accept });
        }
        Ok(reply)
    }
}
