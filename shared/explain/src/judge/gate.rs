//! The gate that applies approvals to the problems of a change. No other code decides whether a change may be written.
//!
//! An approval is a list of words joined by `_`. A word is the id of one harm, or else a digest of the change's texts,
//! for a problem that names no element. A refusal offers the words of the problems that it prints, and no others.

use super::problem::{Problem, Severity, WayPast};
use crate::hazards::HazardKind;
use registrar_api::RegisterSchemaResponse;
use registrar_client::{Call, calls};
use registrar_formats::advice::FindingId;
use serde_json::Value;
use std::collections::BTreeSet;
use std::str::FromStr;

const SEPARATOR: &str = "_";
const ID_DIGITS: usize = 10;
const DIGEST_DIGITS: usize = 12;

/// The approvals that a person gives for one run of a command, or with one form.
#[derive(Clone, Debug, Default)]
pub struct Approvals {
    words: BTreeSet<String>,
    force: Force,
}

/// Whether all breaks and losses of a change are approved unseen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Force {
    /// Each problem needs its own approval.
    #[default]
    No,
    /// Every problem with [`WayPast::ApprovalOrForce`] is approved.
    Given,
}

/// The approvals that a project has written down, as its `accept` entries.
pub trait Entries {
    /// Returns the reason of the entry that approves one `id` of `problem`.
    fn reason_for_id(&self, problem: &Problem, id: FindingId) -> Option<&str>;

    /// Returns the reason of the entry that approves the exact texts of the change, and with them `problem`.
    fn reason_for_texts(&self, problem: &Problem) -> Option<&str>;

    /// Returns the digest that approves `problem` together with the exact texts of the change.
    fn digest(&self, problem: &Problem) -> String;
}

/// The entries of a caller without a project. It has only the digest of the change.
pub struct NoEntries<'a>(pub &'a str);

/// What has approved a problem.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Approval {
    /// An `accept` entry with this reason.
    Entry(String),
    /// `--accept`, or the confirmation of a form.
    Flag,
    /// `--force`.
    Force,
}

/// What the gate has decided about one problem.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ruling {
    /// The problem is approved.
    Approved(Approval),
    /// The problem stands, and no approval is offered for it.
    Open,
    /// The problem stands, and these ids would approve it.
    OfferedIds(Vec<String>),
    /// The problem stands, and this digest would approve it.
    OfferedDigest(String),
}

/// The result of the gate for one change.
pub struct Decision {
    /// The ruling on each problem, in their order.
    pub rulings: Vec<Ruling>,
    /// The permission to write, unless a problem refuses the change.
    pub cleared: Option<Cleared>,
}

/// The proof that a change has passed the gate. A request that writes a version is made only from one.
#[derive(Clone, Copy, Debug)]
pub struct Cleared {
    is_forced: bool,
    /// Whether the end of an encryption is approved, which a registrar refuses otherwise.
    allows_plain: bool,
}

impl Approvals {
    /// Returns these approvals with or without `--force`.
    #[must_use]
    pub fn with_force(self, force: Force) -> Self {
        Self { force, ..self }
    }

    /// Returns whether the person has given `--force`.
    pub fn force(&self) -> Force {
        self.force
    }

    /// Returns whether these approvals have a digest, which is then worth computing.
    pub fn has_digest(&self) -> bool {
        self.words.iter().any(|word| word.len() == DIGEST_DIGITS)
    }

    /// Returns whether these approvals have the id or digest `word`.
    pub fn contains(&self, word: &str) -> bool {
        self.words.contains(word)
    }

    /// Returns the ids and digests of these approvals.
    pub fn words(&self) -> impl Iterator<Item = &str> {
        self.words.iter().map(String::as_str)
    }

    /// Joins `words` into the one id that a refusal prints.
    pub fn id_of<'w>(words: impl IntoIterator<Item = &'w str>) -> String {
        Vec::from_iter(words.into_iter().collect::<BTreeSet<_>>()).join(SEPARATOR)
    }

    /// Decides which of the `problems` of one change are approved, and whether the change may be written.
    pub fn decide(&self, problems: &[Problem], entries: &impl Entries) -> Decision {
        let approvals: Vec<_> = problems.iter().map(|problem| self.approval_of(problem, entries)).collect();
        let unapproved = || problems.iter().zip(&approvals).filter(|(_, approval)| approval.is_none());
        let gravest = unapproved().map(|(problem, _)| problem.severity()).max().unwrap_or(Severity::Notes);

        let is_offered = matches!(gravest, Severity::Refuses(WayPast::ApprovalOrForce | WayPast::Approval));
        let is_bound_to_texts =
            unapproved().any(|(problem, _)| problem.severity() != Severity::Notes && problem.harms().ids.is_empty());

        let mut rulings = Vec::new();
        for (problem, approval) in problems.iter().zip(approvals.clone()) {
            rulings.push(match approval {
                Some(approval) => Ruling::Approved(approval),
                None if !is_offered || problem.severity() == Severity::Notes => Ruling::Open,
                None if is_bound_to_texts => Ruling::OfferedDigest(entries.digest(problem)),
                None => Ruling::OfferedIds(self.missing_ids(problem, entries)),
            });
        }

        let allows_plain = problems.iter().any(|problem| {
            let kind = problem.hazard().map(|hazard| hazard.kind);
            matches!(problem, Problem::EncryptionUnjudged(_))
                || matches!(
                    kind,
                    Some(HazardKind::EncryptionEnds | HazardKind::EncryptionUnchecked | HazardKind::TagMisspelt)
                )
        });
        Decision { rulings, cleared: (!gravest.refuses()).then_some(Cleared { is_forced: false, allows_plain }) }
    }

    /// Returns what approves `problem`, if anything does.
    pub fn approval_of(&self, problem: &Problem, entries: &impl Entries) -> Option<Approval> {
        let severity = problem.severity();
        if matches!(severity, Severity::Notes | Severity::Refuses(WayPast::None)) {
            return None;
        }

        let harms = problem.harms();
        for ids in [&harms.ids, &harms.released_ids] {
            let approvals: Option<Vec<_>> = ids.iter().map(|id| self.approval_of_id(problem, *id, entries)).collect();
            if let Some(approval) = approvals.and_then(|mut all| all.pop()) {
                return Some(approval);
            }
        }

        if let Some(reason) = entries.reason_for_texts(problem) {
            return Some(Approval::Entry(reason.to_owned()));
        }
        if self.has_digest() && self.contains(&entries.digest(problem)) {
            return Some(Approval::Flag);
        }
        let is_forceable = matches!(severity, Severity::Refuses(WayPast::Edit | WayPast::ApprovalOrForce));
        (self.force == Force::Given && is_forceable).then_some(Approval::Force)
    }

    fn approval_of_id(&self, problem: &Problem, id: FindingId, entries: &impl Entries) -> Option<Approval> {
        let of_entry = entries.reason_for_id(problem, id).map(|reason| Approval::Entry(reason.to_owned()));
        of_entry.or_else(|| self.contains(&id.to_string()).then_some(Approval::Flag))
    }

    fn missing_ids(&self, problem: &Problem, entries: &impl Entries) -> Vec<String> {
        let harms = problem.harms();
        let ids = harms.ids.iter().chain(&harms.implied_ids);
        ids.filter(|id| self.approval_of_id(problem, **id, entries).is_none()).map(ToString::to_string).collect()
    }
}

impl FromStr for Approvals {
    type Err = &'static str;

    /// Reads an id as a refusal has printed it.
    fn from_str(id: &str) -> Result<Self, Self::Err> {
        let is_word = |word: &str| {
            [ID_DIGITS, DIGEST_DIGITS].contains(&word.len()) && word.bytes().all(|digit| digit.is_ascii_hexdigit())
        };
        if !id.split(SEPARATOR).all(is_word) {
            return Err("that is no id which a refusal prints; copy the whole id that follows --accept in the report");
        }
        Ok(Self { words: id.split(SEPARATOR).map(str::to_ascii_lowercase).collect(), force: Force::No })
    }
}

impl FromIterator<Self> for Approvals {
    fn from_iter<I: IntoIterator<Item = Self>>(parts: I) -> Self {
        Self { words: parts.into_iter().flat_map(|part| part.words).collect(), force: Force::No }
    }
}

impl Approval {
    /// Returns the reason of the entry, or else the flag that has approved the problem.
    pub fn reason(&self) -> &str {
        match self {
            Self::Entry(reason) => reason,
            Self::Flag => "--accept",
            Self::Force => "--force",
        }
    }
}

impl Decision {
    /// Returns the one id that approves all problems which stand, or `None` if no approval is offered.
    pub fn offered_id(&self) -> Option<String> {
        let words = self.rulings.iter().flat_map(|ruling| match ruling {
            Ruling::OfferedIds(ids) => ids.as_slice(),
            Ruling::OfferedDigest(digest) => std::slice::from_ref(digest),
            Ruling::Approved(_) | Ruling::Open => &[],
        });
        Some(Approvals::id_of(words.map(String::as_str))).filter(|id| !id.is_empty())
    }
}

impl Cleared {
    /// Makes the write skip the registry's own checks. That needs a permission of its own, so ask for it only if the
    /// registry would refuse the approved change.
    #[must_use]
    pub fn forced(self) -> Self {
        Self { is_forced: true, ..self }
    }

    /// Lets the write leave a field as plain text that a soft-deleted version encrypts.
    #[must_use]
    pub(crate) fn with_plain_text(self) -> Self {
        Self { allows_plain: true, ..self }
    }

    /// Returns whether the write skips the registry's own checks.
    pub fn is_forced(self) -> bool {
        self.is_forced
    }

    /// Returns whether the write ends an encryption with approval.
    pub fn allows_plain(self) -> bool {
        self.allows_plain
    }

    /// Returns whether the write skips any check of the registry. It must then land on the version that was judged.
    pub fn skips_checks(self) -> bool {
        self.is_forced || self.allows_plain
    }

    /// Returns the request that registers the schema in `body`.
    pub fn registration(self, subject: &str, body: Value) -> Call<RegisterSchemaResponse<'static>> {
        self.permit(calls::register(subject, body))
    }

    /// Returns the request that registers a copy of `version` with the tags that `body` adds and removes.
    pub fn tagging(self, subject: &str, version: u32, body: Value) -> Call<RegisterSchemaResponse<'static>> {
        self.permit(calls::tag(subject, version, body))
    }

    /// Returns the request that stores the schema in `body` as a draft.
    pub fn proposal(self, subject: &str, body: Value) -> Call<registrar_api::Draft<'static>> {
        calls::drafts::create(subject, body)
    }

    /// Returns the request that approves and registers a draft.
    pub fn draft_approval(self, subject: &str, draft: u32) -> Call<RegisterSchemaResponse<'static>> {
        self.permit(calls::drafts::approve(subject, draft))
    }

    fn permit<T>(self, call: Call<T>) -> Call<T> {
        call.flag("force", self.is_forced).allowing_plain_text(self.allows_plain)
    }
}

impl Entries for NoEntries<'_> {
    fn reason_for_id(&self, _: &Problem, _: FindingId) -> Option<&str> {
        None
    }

    fn reason_for_texts(&self, _: &Problem) -> Option<&str> {
        None
    }

    fn digest(&self, _: &Problem) -> String {
        self.0.chars().take(DIGEST_DIGITS).collect()
    }
}
