//! One case over one entry point.

use crate::audit::{Event, Witness};
use crate::case::Case;
use crate::credentials::{AnsweredKeys, settings_of_case};
use crate::entry::EntryPoint;
use crate::exchange::{Reply, Request};
use crate::record::Record;
use crate::transcript::TranscriptLine;
use crate::{Result, check, invariants};

/// How many bytes of a body a report shows.
const SHOWN: usize = 1_500;

/// What must be equal in all runs of a case.
#[derive(Debug)]
pub(crate) struct CaseRun {
    /// A line for each step; a restart has no line.
    pub(crate) lines: Vec<Option<TranscriptLine>>,
    pub(crate) events: Vec<Event>,
}

/// Runs a case on an empty registry.
pub(crate) fn run(case: &Case, entry: &dyn EntryPoint, record: Option<&Record>) -> Result<CaseRun> {
    let mut session = entry.open(&settings_of_case(&case.settings)?)?;
    let (mut lines, mut keys, mut witness) = (Vec::new(), AnsweredKeys::default(), Witness::new(&*session));
    for (at, step) in case.steps.iter().enumerate() {
        let tag = format!("{}/{}", case.id, at + 1);
        if let Some(restart) = step.restart {
            session.restart(restart).map_err(|error| format!("step {tag}, a restart: {error}"))?;
            lines.push(None);
            continue;
        }
        let request = Request::of(step, &tag)?;
        let reply =
            keys.send(&mut *session, &request).map_err(|error| format!("step {tag}: {error}\n{}", sent(&request)))?;
        if let Some(record) = record {
            record.add(entry.key(), &case.id, at + 1, &request, &reply);
        }
        let verdict = invariants::check(&request, &reply).and_then(|()| check::check(&step.expect, &reply));
        verdict.map_err(|what| format!("step {tag}: {what}\n{}\n{}", sent(&request), got(&reply)))?;
        witness.note(&tag, &request, &reply, &*session);
        lines.push(Some(TranscriptLine::of(&request, &reply)));
    }
    Ok(CaseRun { lines, events: witness.events(case, &mut *session)? })
}

fn sent(request: &Request) -> String {
    let body = request.body.as_ref().map(|body| shortened(&String::from_utf8_lossy(body))).unwrap_or_default();
    format!("    sent {} {} {:?} {body}", request.method, shortened(&request.target), request.headers)
}

fn got(reply: &Reply) -> String {
    format!("    got  {} {:?} {}", reply.status, reply.headers, shortened(&reply.text()))
}

fn shortened(text: &str) -> String {
    if text.len() <= SHOWN {
        return text.to_owned();
    }
    let start: String = text.chars().take(SHOWN).collect();
    format!("{start}… ({} bytes)", text.len())
}
