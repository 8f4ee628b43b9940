//! Reads Avro object container files: a header with the schema, and blocks of values.

use crate::failure::Failure;
use crate::messages::buffers::{InputBuffer, MAX_HELD_BYTES, OutputBuffer};
use crate::messages::decoder::{Decoder, Record};
use crate::messages::schemas::FetchedSchema;
use crate::messages::unfit;
use registrar_codecs::{Codec, Extent, Frame, SchemaType};
use std::collections::HashMap;
use std::io::Read;
use std::rc::Rc;

const MAGIC: &[u8] = b"Obj\x01";
const SYNC_BYTES: usize = 16;
/// The most metadata entries that the header of an Avro container file may have.
const MAX_ENTRIES: usize = 1000;

struct Header {
    schema: Rc<FetchedSchema>,
    decompress: Decompress,
    sync: Vec<u8>,
}

type Decompress = fn(Vec<u8>) -> std::io::Result<Vec<u8>>;

pub(super) fn read(input: &mut InputBuffer, decoder: &mut Decoder<'_>) -> Result<(), Failure> {
    let header = match (Cursor { input, out: &mut decoder.out }).header() {
        Ok(header) => header,
        Err(failure) => return decoder.refuse(failure, &input.name),
    };
    let mut blocks = 0_u64;
    let mut number = 0_u64;
    while input.has(1, &mut decoder.out)? {
        blocks += 1;
        let block = (Cursor { input, out: &mut decoder.out }).block(&header);
        let place = format_args!("{}, block {blocks}", input.name);
        let (count, compressed) = match block {
            Ok(block) => block,
            Err(failure) => return decoder.refuse(failure, format_args!("{place} and all after it")),
        };
        let problem = match (header.decompress)(compressed) {
            Ok(data) => values(&data, number + 1..=number + count as u64, &header.schema, &input.name, decoder)?,
            Err(error) => Some(unfit(format_args!("it cannot be decompressed: {error}"))),
        };
        if let Some(failure) = problem {
            decoder.refuse(failure, format_args!("{place} of {count} records"))?;
        }
        number += count as u64;
    }
    Ok(())
}

/// Decodes and prints the records of one decompressed block of an Avro container file. Returns `Some` with the reason
/// if the block is damaged, so that the end of a record cannot be found or bytes are left over.
fn values(
    mut data: &[u8],
    numbers: std::ops::RangeInclusive<u64>,
    schema: &Rc<FetchedSchema>,
    name: &str,
    decoder: &mut Decoder<'_>,
) -> Result<Option<Failure>, Failure> {
    for number in numbers {
        let rest = match schema.codec.extent(Frame::datum(data), true) {
            Ok(Extent::Ends { rest }) => rest,
            Ok(Extent::Open) => 0,
            Err(error) => return Ok(Some(unfit(format_args!("from record {number} on: {error}")))),
        };
        let value;
        (value, data) = data.split_at(data.len() - rest);
        decoder.take(
            Record { schema: Some(schema), ..Record::of(None, Some(value)) },
            format_args!("{name}, record {number}"),
        )?;
    }
    Ok((!data.is_empty()).then(|| unfit(format_args!("{} bytes follow its last record", data.len()))))
}

struct Cursor<'a> {
    input: &'a mut InputBuffer,
    out: &'a mut OutputBuffer,
}

impl Cursor<'_> {
    fn take(&mut self, length: usize) -> Result<Vec<u8>, Failure> {
        if !self.input.has(length, self.out)? {
            return Err(unfit("the container file is cut off"));
        }
        let bytes = self.input.bytes()[..length].to_vec();
        self.input.consume(length);
        Ok(bytes)
    }

    /// Reads a count or length in Avro's zigzag encoding. Returns its absolute value, and whether it is negative.
    fn size(&mut self) -> Result<(usize, bool), Failure> {
        let mut zigzag = 0_usize;
        for shift in (0..28).step_by(7) {
            let byte = self.take(1)?[0];
            zigzag |= usize::from(byte & 0x7f) << shift;
            if byte < 0x80 && zigzag / 2 <= MAX_HELD_BYTES {
                return Ok((zigzag.div_ceil(2), zigzag % 2 == 1));
            }
        }
        Err(unfit(format_args!("a count or length in the container file is more than {MAX_HELD_BYTES}")))
    }

    fn length_prefixed_bytes(&mut self) -> Result<Vec<u8>, Failure> {
        self.size().and_then(|(length, _)| self.take(length))
    }

    /// Reads the header of an Avro container file: its magic bytes, the metadata with the schema and compression, and
    /// the sync marker.
    fn header(&mut self) -> Result<Header, Failure> {
        if self.take(MAGIC.len())? != MAGIC {
            return Err(unfit("this is not an Avro container file; see --format"));
        }

        let metadata = self.read_metadata()?;
        let text = |name: &str| metadata.get(name.as_bytes()).map(|value| String::from_utf8_lossy(value));
        let schema = text("avro.schema").ok_or_else(|| unfit("the container file has no schema"))?;
        let codec = Codec::new(SchemaType::Avro, &schema, &[]).map_err(unfit)?;
        let decompress = decompressor(text("avro.codec").as_deref().unwrap_or("null"))?;
        Ok(Header {
            schema: FetchedSchema::unregistered(codec, SchemaType::Avro).into(),
            decompress,
            sync: self.take(SYNC_BYTES)?,
        })
    }

    /// Reads the header's Avro map, and returns its entries `avro.schema` and `avro.codec`. A map is a series of blocks
    /// that ends with an empty one. A block with a negative count also has its length in bytes, which is skipped.
    fn read_metadata(&mut self) -> Result<HashMap<Vec<u8>, Vec<u8>>, Failure> {
        let mut entries = HashMap::new();
        let mut total_count = 0;
        while let (count @ 1.., has_length) = self.size()? {
            total_count += count;
            if total_count > MAX_ENTRIES {
                return Err(unfit(format_args!("the header has more than {MAX_ENTRIES} entries")));
            }
            if has_length {
                self.size()?;
            }
            for _ in 0..count {
                let name = self.length_prefixed_bytes()?;
                let value = self.length_prefixed_bytes()?;
                if matches!(&name[..], b"avro.schema" | b"avro.codec") {
                    entries.insert(name, value);
                }
            }
        }
        Ok(entries)
    }

    fn block(&mut self, header: &Header) -> Result<(usize, Vec<u8>), Failure> {
        let block = (self.size()?.0, self.length_prefixed_bytes()?);
        if self.take(SYNC_BYTES)? == header.sync {
            Ok(block)
        } else {
            Err(unfit("it does not end with the file's sync marker"))
        }
    }
}

fn decompressor(name: &str) -> Result<Decompress, Failure> {
    Ok(match name {
        "null" => Ok,
        "deflate" => |data| bounded(flate2::bufread::DeflateDecoder::new(&data[..])),
        "zstandard" => |data| bounded(zstd::Decoder::with_buffer(&data[..])?),
        "snappy" => |data| snappy(&data),
        "bzip2" => |data| bounded(bzip2::bufread::MultiBzDecoder::new(&data[..])),
        // The dictionary grows with the data, whatever size the stream declares, so `bounded` limits both.
        "xz" => |data| bounded(lzma_rust2::XzReader::new(&data[..], true)),
        _ => {
            let known = "deflate, snappy, bzip2, xz and zstandard";
            return Err(unfit(format_args!("the compression {name:?} is not supported; {known} are")));
        }
    })
}

fn too_large() -> std::io::Error {
    std::io::Error::other(format!("it has more than {MAX_HELD_BYTES} bytes"))
}

fn bounded(reader: impl Read) -> std::io::Result<Vec<u8>> {
    let mut data = Vec::new();
    if reader.take(MAX_HELD_BYTES as u64 + 1).read_to_end(&mut data)? > MAX_HELD_BYTES {
        Err(too_large())
    } else {
        Ok(data)
    }
}

/// Decompresses a snappy block of an Avro container file, and verifies the checksum at its end.
fn snappy(block: &[u8]) -> std::io::Result<Vec<u8>> {
    let (compressed, checksum) = block.split_last_chunk().ok_or(std::io::ErrorKind::UnexpectedEof)?;
    if snap::raw::decompress_len(compressed)? > MAX_HELD_BYTES {
        return Err(too_large());
    }
    let data = snap::raw::Decoder::new().decompress_vec(compressed)?;
    let mut crc = flate2::Crc::new();
    crc.update(&data);
    if crc.sum() == u32::from_be_bytes(*checksum) {
        Ok(data)
    } else {
        Err(std::io::Error::other("its checksum is wrong"))
    }
}
