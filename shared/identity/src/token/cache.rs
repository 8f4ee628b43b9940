//! A cache of verified JSON Web Tokens, so that a token's signature is not checked again for each request.

use super::claims::Lifetime;
use super::issuer::Issuer;
use super::key::VerifyingKey;
use registrar_access::Principal;
use ring::digest::Digest;
use std::collections::HashMap;
use std::sync::{Arc, Weak};

/// The most bytes that the cached, verified tokens may have together. An entry is about as large as its token.
const MAX_BYTES: usize = 4 << 20;

pub(super) struct VerifiedToken {
    pub(super) principal: Principal,
    pub(super) lifetime: Lifetime,
    pub(super) issuer: Arc<Issuer>,
    /// The issuer's key set when the token was verified. Once that set is fetched or set anew, the token is verified
    /// again.
    pub(super) keys: Weak<[VerifyingKey]>,
}

/// A cache of verified tokens by their hashes. It is emptied when it is full, which costs each client one more check.
#[derive(Default)]
pub(super) struct RememberedTokens {
    tokens: HashMap<Box<[u8]>, Arc<VerifiedToken>>,
    bytes: usize,
}

impl RememberedTokens {
    pub(super) fn get(&self, hash: &Digest) -> Option<Arc<VerifiedToken>> {
        self.tokens.get(hash.as_ref()).cloned()
    }

    pub(super) fn insert(&mut self, hash: &Digest, token: VerifiedToken, bytes: usize) {
        if self.bytes + bytes > MAX_BYTES {
            *self = Self::default();
        }
        if self.tokens.insert(hash.as_ref().into(), Arc::new(token)).is_none() {
            self.bytes += bytes;
        }
    }
}
