//! What an operation does besides reading, so that a kept answer can do it again: judging rights, and counting a verdict.

use crate::Registry;
use crate::checking::count_verdict;
use registrar_access::{Action, Resource, Rights};
use registrar_model::{ContextName, Level, Subject};
use registrar_store::Grounds;
use std::sync::{Arc, Mutex, PoisonError};

/// An answer that rests on more questions is kept for its caller alone.
const MOST_QUESTIONS: usize = 16;

/// The questions about the caller's rights on which an answer rests.
#[derive(Debug, Default)]
pub struct Replay {
    questions: Vec<Question>,
    /// The rights of the caller, if the answer depends on them in another way, as a list does.
    only_for: Option<Arc<Rights>>,
    verdict: Option<(Level, bool)>,
}

#[derive(Debug, PartialEq, Eq)]
struct Question {
    test: RightsTest,
    action: Action,
    resource: OwnedResource,
    answer: bool,
}

/// What is asked about an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RightsTest {
    Allow,
    Forbid,
}

impl RightsTest {
    fn of(self, rights: &Rights, action: Action, resource: Resource<'_>) -> bool {
        match self {
            Self::Allow => rights.allow(action, resource),
            Self::Forbid => rights.forbid(action, resource),
        }
    }
}

#[derive(Debug, PartialEq, Eq)]
enum OwnedResource {
    Registry,
    Context(ContextName),
    Subject(Subject),
}

impl OwnedResource {
    fn of(resource: Resource<'_>) -> Self {
        match resource {
            Resource::Registry => Self::Registry,
            Resource::Context(context) => Self::Context(context.clone()),
            Resource::Subject(subject) => Self::Subject(subject.clone()),
        }
    }

    const fn borrowed(&self) -> Resource<'_> {
        match self {
            Self::Registry => Resource::Registry,
            Self::Context(context) => Resource::Context(context),
            Self::Subject(subject) => Resource::Subject(subject),
        }
    }

    fn memory(&self) -> usize {
        match self {
            Self::Registry => 0,
            Self::Context(context) => context.as_str().len(),
            Self::Subject(subject) => subject.context().as_str().len() + subject.name().len(),
        }
    }
}

impl Replay {
    /// Whether a caller with these rights gets the same answer.
    pub fn admits(&self, rights: &Arc<Rights>) -> bool {
        let is_same = |asked: &Question| asked.test.of(rights, asked.action, asked.resource.borrowed()) == asked.answer;
        self.only_for.as_ref().is_none_or(|own| Arc::ptr_eq(own, rights)) && self.questions.iter().all(is_same)
    }

    /// Records the metrics of the operation once more.
    pub fn count(&self) {
        if let Some((level, is_compatible)) = self.verdict {
            count_verdict(level, is_compatible);
        }
    }

    /// About the bytes that it has on the heap.
    pub fn memory(&self) -> usize {
        let names: usize = self.questions.iter().map(|question| question.resource.memory()).sum();
        names + self.questions.capacity() * size_of::<Question>() + self.only_for.as_ref().map_or(0, |_| 1_024)
    }
}

impl Registry {
    /// The same registry for a request whose answer may be kept.
    #[must_use]
    pub fn traced(self) -> Self {
        Self { store: self.store.traced(), replay: Some(Arc::new(Mutex::default())), ..self }
    }

    /// What the answer of a traced request rests on; `None` if it cannot be kept. A denial is logged, so its request always runs.
    pub fn grounds(&self) -> Option<(Grounds, Replay)> {
        let replay = self.in_replay(std::mem::take)?;
        let is_denied = self.permissions().is_some_and(|permissions| permissions.denial.get().is_some());
        Some((self.store.grounds().filter(|_| !is_denied)?, replay))
    }

    /// Asks the rights of the caller, and notes the answer.
    pub(crate) fn ask(&self, rights: &Rights, test: RightsTest, action: Action, resource: Resource<'_>) -> bool {
        let answer = test.of(rights, action, resource);
        let is_full = self.in_replay(|replay| {
            if replay.only_for.is_none() {
                let question = Question { test, action, resource: OwnedResource::of(resource), answer };
                if !replay.questions.contains(&question) {
                    replay.questions.push(question);
                }
            }
            replay.questions.len() > MOST_QUESTIONS
        });
        if is_full == Some(true) {
            self.answers_this_caller_only();
        }
        answer
    }

    /// Notes that the response depends on the rights as a whole.
    pub(crate) fn answers_this_caller_only(&self) {
        if let Some(permissions) = self.permissions() {
            self.in_replay(|replay| {
                (replay.questions, replay.only_for) = (Vec::new(), Some(Arc::clone(&permissions.rights)));
            });
        }
    }

    /// Counts the verdict of a compatibility check.
    pub(crate) fn count_check(&self, level: Level, is_compatible: bool) {
        count_verdict(level, is_compatible);
        self.in_replay(|replay| replay.verdict = Some((level, is_compatible)));
    }

    fn in_replay<T>(&self, work: impl FnOnce(&mut Replay) -> T) -> Option<T> {
        Some(work(&mut self.replay.as_ref()?.lock().unwrap_or_else(PoisonError::into_inner)))
    }
}
