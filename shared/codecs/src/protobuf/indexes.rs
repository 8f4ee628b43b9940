//! Reads and writes the message indexes of Confluent's wire format, which say which message type of a `.proto` file a
//! record has. They are a count and that many positions, all zigzag varints. The count 0 stands for the first message.

use super::plan::{CompiledSchema, MessageId};
use crate::MapEntries;
use crate::binary::{put_varint, varint};
use crate::error::{Cause, CodecError, Result};
use std::collections::HashMap;

/// The message type that the message indexes of the wire format name, and a second type if they are ambiguous.
pub(super) type IndexCandidates = (MessageId, Option<MessageId>);

/// Returns the encoded message indexes of Confluent's wire format for each of `messages` and each type nested in them.
pub(super) fn of_all(plan: &CompiledSchema, messages: &[MessageId]) -> HashMap<MessageId, Vec<u8>> {
    let mut all = HashMap::new();
    let mut open = vec![(messages, Vec::new())];
    while let Some((siblings, outer)) = open.pop() {
        for (position, &id) in (0..).zip(siblings) {
            let positions = [&outer[..], &[position]].concat();
            all.insert(id, written(&positions));
            open.push((&plan.messages[id].nested, positions));
        }
    }
    all
}

fn written(positions: &[u64]) -> Vec<u8> {
    if positions == [0] {
        return vec![0];
    }
    let mut bytes = Vec::new();
    for number in [positions.len() as u64].iter().chain(positions) {
        put_varint(&mut bytes, number * 2);
    }
    bytes
}

/// Reads the message indexes at the start of `bytes`, and returns the message type that they name. Clients disagree on
/// whether the entry types of maps are counted. If `entries` does not say, and it matters, a second type is returned.
pub(super) fn read(
    plan: &CompiledSchema,
    messages: &[MessageId],
    bytes: &mut &[u8],
    entries: Option<MapEntries>,
) -> Result<IndexCandidates> {
    let start = *bytes;
    let id = follow(plan, messages, bytes, entries)?;
    if entries.is_some() || start.len() - bytes.len() <= 2 {
        return Ok((id, None));
    }
    let meant = |entries| follow(plan, messages, &mut &*start, Some(entries)).ok();
    Ok((id, [MapEntries::Counted, MapEntries::Skipped].into_iter().filter_map(meant).find(|other| *other != id)))
}

fn follow(
    plan: &CompiledSchema,
    messages: &[MessageId],
    bytes: &mut &[u8],
    entries: Option<MapEntries>,
) -> Result<MessageId> {
    let count = number(bytes)?;
    let mut id = nth(plan, messages, if count == 0 { 0 } else { number(bytes)? }, "the schema")?;
    for _ in 1..count {
        let parent = &plan.messages[id];
        let index = number(bytes)?;
        id = match entries {
            None => nth(plan, &parent.nested, index, &parent.name)?,
            Some(entries) => nth_by(plan, &parent.nested, index, entries).ok_or_else(|| {
                CodecError::new(format_args!("{} has no message with the index {index}", parent.name))
            })?,
        };
    }
    Ok(id)
}

fn nth_by(plan: &CompiledSchema, nested: &[MessageId], index: usize, entries: MapEntries) -> Option<MessageId> {
    let is_entry = |id: &&MessageId| plan.messages[**id].is_map_entry;
    let is_unplaced = |id: &&MessageId| plan.messages[**id].is_unplaced;
    match entries {
        MapEntries::Skipped => nested.iter().filter(|id| !is_entry(id)).nth(index).copied(),
        MapEntries::Counted => nested
            .iter()
            .filter(is_unplaced)
            .chain(nested.iter().filter(|id| !is_unplaced(id)))
            .nth(index)
            .filter(|id| !is_entry(id))
            .copied(),
    }
}

/// Returns the message type at `index` among the sibling `messages`, for one of the wire format's message indexes.
///
/// Java's clients count only the messages that the schema's text declares, and others also the entry types of its maps.
/// A record is never such an entry, so an index that leads to one was counted the other way. Then the only other
/// message is returned, and it is an error if there is not exactly one.
fn nth(plan: &CompiledSchema, messages: &[MessageId], index: usize, parent: &str) -> Result<MessageId> {
    let missing = |why| CodecError::new(format_args!("{parent} has no message with the index {index}{why}"));
    let id = *messages.get(index).ok_or_else(|| missing(""))?;
    if !plan.messages[id].is_map_entry {
        return Ok(id);
    }
    match messages.iter().filter(|id| !plan.messages[**id].is_map_entry).collect::<Vec<_>>()[..] {
        [only] => Ok(*only),
        _ => Err(missing("; the producer counts the entries of maps differently").caused(Cause::MapEntries)),
    }
}

fn number(bytes: &mut &[u8]) -> Result<usize> {
    let zigzag = varint(bytes).map_err(|_| CodecError::new("the message indexes are cut off").caused(Cause::CutOff))?;
    match usize::try_from(zigzag / 2) {
        Ok(index) if zigzag % 2 == 0 => Ok(index),
        _ => Err(CodecError::new("a message index is negative")),
    }
}
