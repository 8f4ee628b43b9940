//! Message indexes: the way from a file to one of its messages, as a count and that many positions, all zigzag varints.
//! The count 0 stands for the first message.

use super::plan::{MessageId, Plan};
use crate::binary::{put_varint, varint};
use crate::error::{Cause, CodecError, Result};
use std::collections::HashMap;

/// Returns the indexes of `messages` and of all within them.
pub(super) fn of_all(plan: &Plan, messages: &[MessageId]) -> HashMap<MessageId, Vec<u8>> {
    let (mut all, mut open) = (HashMap::new(), vec![(messages, Vec::new())]);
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

/// Takes the indexes off `bytes`.
pub(super) fn read(plan: &Plan, messages: &[MessageId], bytes: &mut &[u8]) -> Result<MessageId> {
    let count = number(bytes)?;
    let mut id = nth(plan, messages, if count == 0 { 0 } else { number(bytes)? }, "the schema")?;
    for _ in 1..count {
        id = nth(plan, &plan.messages[id].nested, number(bytes)?, &plan.messages[id].name)?;
    }
    Ok(id)
}

/// Java's clients count only the messages of the text, and others also the entries of its maps. No record is such an entry, so
/// an index that leads to one was counted the other way. It is followed if only one message can be meant.
fn nth(plan: &Plan, messages: &[MessageId], index: usize, parent: &str) -> Result<MessageId> {
    let missing = |why| CodecError::new(format_args!("{parent} has no message with the index {index}{why}"));
    let id = *messages.get(index).ok_or_else(|| missing(""))?;
    if !plan.messages[id].is_map_entry {
        return Ok(id);
    }
    match messages.iter().filter(|id| !plan.messages[**id].is_map_entry).collect::<Vec<_>>()[..] {
        [only] => Ok(*only),
        _ => Err(missing("; the producer has counted the entries of maps, so decode it bare, with its message type")),
    }
}

fn number(bytes: &mut &[u8]) -> Result<usize> {
    let zigzag = varint(bytes).map_err(|_| CodecError::new("the message indexes are cut off").caused(Cause::CutOff))?;
    usize::try_from(zigzag / 2)
        .ok()
        .filter(|_| zigzag % 2 == 0)
        .ok_or_else(|| CodecError::new("a message index is negative"))
}
