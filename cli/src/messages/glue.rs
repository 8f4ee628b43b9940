//! The frames of AWS Glue's serializers, and the table in which an import says what became of their schemas.

use super::unfit;
use crate::failure::Failure;
use flate2::bufread::ZlibDecoder;
use registrar_codecs::limits::MAX_MESSAGE_BYTES;
use registrar_codecs::{Guid, SchemaId};
use registrar_text::{Comments, MAX_BYTES};
use std::borrow::Cow;
use std::collections::HashMap;
use std::io::{ErrorKind, Read};
use std::path::Path;

pub(crate) const MAGIC: u8 = 3;
const UNCOMPRESSED: u8 = 0;
const ZLIB: u8 = 5;

/// A frame without its prefix.
pub(crate) struct GluePayload<'a> {
    /// Of the version in Glue.
    pub(crate) uuid: Guid,
    pub(crate) data: Cow<'a, [u8]>,
    /// How many bytes follow compressed data.
    pub(crate) rest: Option<usize>,
}

/// Returns `None` if the frame is cut off.
pub(crate) fn open(message: &[u8]) -> Result<Option<GluePayload<'_>>, Failure> {
    let Some(([_, compression, uuid @ ..], mut data)) = message.split_first_chunk::<18>() else { return Ok(None) };
    let uuid = Guid(*uuid);
    match *compression {
        UNCOMPRESSED => Ok(Some(GluePayload { uuid, data: data.into(), rest: None })),
        ZLIB => {
            let mut inflated = Vec::new();
            let read = ZlibDecoder::new(&mut data).take(2 * MAX_MESSAGE_BYTES as u64).read_to_end(&mut inflated);
            match read {
                Ok(length) if length > MAX_MESSAGE_BYTES => Err(unfit(format_args!(
                    "the message has more than {MAX_MESSAGE_BYTES} bytes once it is decompressed"
                ))),
                Ok(_) => Ok(Some(GluePayload { uuid, data: inflated.into(), rest: Some(data.len()) })),
                Err(error) if error.kind() == ErrorKind::UnexpectedEof => Ok(None),
                Err(error) => Err(unfit(format_args!("the frame of AWS Glue cannot be decompressed: {error}"))),
            }
        }
        other => Err(unfit(format_args!(
            "the message starts as a frame of AWS Glue, but {other} is not one of its compression types"
        ))),
    }
}

/// The id and the subject for each UUID.
pub(crate) type IdTable = HashMap<Guid, (SchemaId, String)>;

pub(crate) fn read_id_table(path: &Path) -> Result<IdTable, Failure> {
    let wrong = |problem: &dyn std::fmt::Display| Failure::from(format!("{}: {problem}", path.display()));
    let text = registrar_text::read(path, Comments::None, MAX_BYTES).map_err(|error| wrong(&error))?;
    let mut rows = csv::Reader::from_reader(text.as_bytes());
    if !rows.headers().is_ok_and(|headings| headings.iter().take(3).eq(["uuid", "id", "subject"])) {
        return Err(wrong(&"it does not begin with uuid,id,subject, as the id table of an import does"));
    }
    let entry = |(line, row): (u64, csv::Result<csv::StringRecord>)| {
        let row = row.map_err(|error| wrong(&error))?;
        let read = Guid::parse(&row[0]).zip(row[1].parse().ok().and_then(SchemaId::new));
        let (uuid, id) = read.ok_or_else(|| wrong(&format_args!("line {line} has no UUID and id")))?;
        Ok((uuid, (id, row[2].to_owned())))
    };
    (2..).zip(rows.records()).map(entry).collect()
}
