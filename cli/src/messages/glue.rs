//! Parses the wire format of AWS Glue's serializers, and loads the table that maps Glue's UUIDs to imported schema ids.

use super::unfit;
use crate::failure::Failure;
use flate2::bufread::ZlibDecoder;
use registrar_codecs::limits::MAX_MESSAGE_BYTES;
use registrar_codecs::{Guid, SchemaId};
use std::borrow::Cow;
use std::collections::HashMap;
use std::io::{ErrorKind, Read};
use std::path::Path;

pub(crate) const MAGIC: u8 = 3;
const UNCOMPRESSED: u8 = 0;
const ZLIB: u8 = 5;

/// A message in the wire format of AWS Glue, with its prefix parsed and its data decompressed.
pub(crate) struct GluePayload<'a> {
    /// The UUID of the message's schema version in AWS Glue.
    pub(crate) uuid: Guid,
    pub(crate) data: Cow<'a, [u8]>,
    /// How many bytes of the input follow the compressed data, or `None` if the message is not compressed.
    pub(crate) rest: Option<usize>,
}

/// Parses and decompresses a message in the wire format of AWS Glue. Returns `None` if the message is cut off.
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

/// The schema id and the subject that an import has given to each schema version of AWS Glue, by its UUID.
pub(crate) type IdTable = HashMap<Guid, (SchemaId, String)>;

pub(crate) fn read_id_table(path: &Path) -> Result<IdTable, Failure> {
    let mut table = IdTable::new();
    for row in crate::id_table::read(path)?.rows {
        let (Some(uuid), Some(id)) = (Guid::parse(&row.uuid), SchemaId::new(row.id.into())) else {
            return Err(format!("{}: line {} has no UUID and id", path.display(), row.line).into());
        };
        table.insert(uuid, (id, row.subject));
    }
    Ok(table)
}
