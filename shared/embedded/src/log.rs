//! Finding damage in a write-ahead log (`https://sqlite.org/fileformat2.html#walformat`).
//!
//! `SQLite` takes the first frame with a wrong checksum for the end of the log. That is right for a write that was cut
//! off. But each transaction is synced before the next begins, so a whole transaction behind that frame proves that
//! acknowledged writes are damaged. So does the log's index, the `-shm` file, if it counts more frames than the log
//! has: `SQLite` updates it only after the sync.
//!
//! `SQLite` overwrites its log in place, so after a power cut, a half-written frame can still have the "end of
//! transaction" flag of an older one. The check therefore trusts that flag only if it certainly belongs to the new
//! frame. If there is no log at all, the lock file decides, because the index can outlive a log that was copied into
//! the database.

use crate::stamp::Stamp;
use std::fs::File;
use std::io::{self, BufReader, ErrorKind, Read};
use std::path::Path;

const HEADER_BYTES: usize = 32;
const FRAME_HEADER_BYTES: usize = 24;
/// The offset of the salts in a frame of `SQLite`'s write-ahead log. They follow the page number and the commit flag.
const FRAME_SALTS_OFFSET: usize = 8;
/// The size of a disk sector, the smallest unit that a disk writes. After a power cut, a sector is taken to be either
/// all old or all new.
const SECTOR_BYTES: usize = 512;
/// The magic number of a write-ahead log. Its lowest bit says whether checksums read the words as big-endian.
const MAGIC: u32 = 0x377f_0682;

type Checksum = (u32, u32);

/// Checks a write-ahead log of `SQLite` for damage that loses committed transactions, and returns the byte offset of
/// that damage. A last write that a crash has cut off does not count as damage.
pub(crate) fn damage(log: &Path) -> io::Result<Option<usize>> {
    let scan = || find_damage(log);
    // A server may be writing, and a frame that was read half-written is whole by the second time.
    let Some(offset) = scan()? else { return Ok(None) };
    Ok((scan()? == Some(offset)).then_some(offset))
}

/// Returns the commit numbers and writer ids that are recorded in a write-ahead log, oldest first. It covers the
/// transactions that `SQLite` would apply and that write the database's first page, which holds those numbers.
pub(crate) fn stamps(log: &Path) -> io::Result<Vec<Stamp>> {
    let mut stamps = Vec::new();
    let mut uncommitted = None;
    read_file(log, |frame| {
        if word(frame, 0) == 1 {
            uncommitted = Stamp::of_page(&frame[FRAME_HEADER_BYTES..]);
        }
        if word(frame, 4) != 0 {
            stamps.extend(uncommitted.take());
        }
    })?;
    Ok(stamps)
}

fn read_file(log: &Path, visit: impl FnMut(&[u8])) -> io::Result<Option<usize>> {
    match File::open(log) {
        Ok(file) => first_damage(BufReader::new(file), visit),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

fn find_damage(log: &Path) -> io::Result<Option<usize>> {
    // The index is read first, since the log of a running server grows.
    let index = LogIndex::read(log)?;
    let mut frames = 0;
    let mut end = HEADER_BYTES;
    let damage = read_file(log, |frame| {
        frames += 1;
        end += frame.len();
    })?;
    let Some(index) = index.filter(|index| index.frames > frames) else { return Ok(damage) };
    Ok(match read_header::<HEADER_BYTES>(log)? {
        None => Some(0),
        Some(header) if header[16..24] == index.salts => Some(end),
        // The index is never synced, so after a power failure it may describe an earlier log.
        Some(_) => damage,
    })
}

/// What `SQLite`'s index of a write-ahead log, the `-shm` file, says about that log: its number of frames and its salts
/// (`https://sqlite.org/walformat.html`).
struct LogIndex {
    frames: u32,
    salts: [u8; 8],
}

impl LogIndex {
    /// Reads the header of the `-shm` file, which is the index of the write-ahead log `log`. Returns `None` if that
    /// header is missing or half written, or if all frames that it counts were copied into the database file.
    fn read(log: &Path) -> io::Result<Option<Self>> {
        let Some(header) = read_header::<100>(&log.with_extension("db-shm"))? else { return Ok(None) };
        // The index starts with two copies of one header, which differ while it is being written.
        let is_whole = header[..48] == header[48..96];
        let [frames, copied] = [16, 96].map(|at| u32::from_ne_bytes(word(&header, at).to_be_bytes()));
        let salts = std::array::from_fn(|at| header[32 + at]);
        Ok((is_whole && frames > copied).then_some(Self { frames, salts }))
    }
}

/// Reads the first `BYTES` bytes of a file. Returns `None` if it is missing or shorter.
fn read_header<const BYTES: usize>(path: &Path) -> io::Result<Option<[u8; BYTES]>> {
    let mut header = [0; BYTES];
    match File::open(path) {
        Ok(mut file) => Ok(fill(&mut file, &mut header)?.then_some(header)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

/// Scans a write-ahead log of `SQLite`, and returns the offset of its first damage. `visit` gets each frame before the
/// first invalid one.
///
/// An invalid frame may be just a write that a crash has cut off, and then the result is `None`. It counts as damage
/// only if its transaction has ended and a later one has committed, because each transaction is synced before the next
/// begins.
fn first_damage(mut log: impl Read, mut visit: impl FnMut(&[u8])) -> io::Result<Option<usize>> {
    let mut header = LogHeader([0; HEADER_BYTES]);
    if !fill(&mut log, &mut header.0)? {
        return Ok(None);
    }
    if !header.is_valid() {
        // The header is synced before the first frame is written, so it is damaged if a frame follows.
        let has_frame = fill(&mut log, &mut [0; FRAME_HEADER_BYTES])?;
        return Ok(has_frame.then_some(0));
    }

    let mut frame = vec![0; FRAME_HEADER_BYTES + header.page_bytes()];
    let mut previous = FrameChecksums { stored: header.stored_checksum(), computed: header.stored_checksum() };
    let mut offset = HEADER_BYTES;
    while fill(&mut log, &mut frame)? {
        let check = header.check_frame(&frame, previous);
        if !check.is_valid {
            // With other salts, the commit flag is the frame's own if nothing but the salts is damaged.
            let has_only_wrong_salts =
                !check.has_current_salts && header.frame_checksum(&frame, previous.stored) == check.checksums.stored;
            let ends_transaction = check.has_reliable_commit_flag(offset) || (check.is_commit && has_only_wrong_salts);
            let is_damage =
                has_later_transaction(log, &header, offset + frame.len(), check.checksums, ends_transaction)?;
            return Ok(is_damage.then_some(offset));
        }

        visit(&frame);
        previous = check.checksums;
        offset += frame.len();
    }
    Ok(None)
}

/// Scans the frames after an invalid one, from `offset`, and returns whether a later transaction has committed.
/// `damaged_transaction_ended` says whether the invalid frame was the last of its own transaction.
fn has_later_transaction(
    mut log: impl Read,
    header: &LogHeader,
    mut offset: usize,
    mut previous: FrameChecksums,
    mut damaged_transaction_ended: bool,
) -> io::Result<bool> {
    let mut frame = vec![0; FRAME_HEADER_BYTES + header.page_bytes()];
    while fill(&mut log, &mut frame)? {
        let check = header.check_frame(&frame, previous);
        if !check.is_valid {
            // Frames after a second invalid one may be left from an earlier power cut, so the evidence starts anew.
            damaged_transaction_ended = check.has_reliable_commit_flag(offset);
        } else if check.is_commit {
            if damaged_transaction_ended {
                return Ok(true);
            }
            damaged_transaction_ended = true;
        }

        previous = check.checksums;
        offset += frame.len();
    }
    Ok(false)
}

/// The 32-byte header of a write-ahead log of `SQLite`, which has the page size, the salts and a checksum.
struct LogHeader([u8; HEADER_BYTES]);

/// Two checksums of a frame of the write-ahead log: the one that is stored in it, and the one computed from its bytes.
#[derive(Clone, Copy)]
struct FrameChecksums {
    stored: Checksum,
    computed: Checksum,
}

/// The result of checking one frame of the write-ahead log. A frame is one database page with a header.
struct FrameCheck {
    checksums: FrameChecksums,
    /// Whether the frame has the same salts (numbers that change when the write-ahead log restarts) as the log's
    /// header. If not, the frame is left from before a checkpoint, or is damaged.
    has_current_salts: bool,
    is_valid: bool,
    /// Whether the frame is marked as the last of its transaction.
    is_commit: bool,
}

impl FrameCheck {
    /// Whether the invalid log frame at `offset` certainly ends its transaction. After a power cut, its commit flag may
    /// be left from an older frame in the same place. So the flag is trusted only if the frame has the log's current
    /// salts, and they are in the same disk sector as the flag.
    fn has_reliable_commit_flag(&self, offset: usize) -> bool {
        self.is_commit && self.has_current_salts && !(offset + FRAME_SALTS_OFFSET).is_multiple_of(SECTOR_BYTES)
    }
}

impl LogHeader {
    fn is_big_endian(&self) -> bool {
        word(&self.0, 0) & 1 == 1
    }

    fn page_bytes(&self) -> usize {
        word(&self.0, 8) as usize
    }

    fn stored_checksum(&self) -> Checksum {
        (word(&self.0, 24), word(&self.0, 28))
    }

    fn is_valid(&self) -> bool {
        let has_magic = word(&self.0, 0) & !1 == MAGIC;
        let computed = checksum((0, 0), &self.0[..24], self.is_big_endian());
        has_magic && computed == self.stored_checksum() && self.page_bytes() <= 1 << 16
    }

    /// Computes a frame's checksum, which continues from the checksum of the previous frame.
    fn frame_checksum(&self, frame: &[u8], previous: Checksum) -> Checksum {
        let before_page = checksum(previous, &frame[..FRAME_SALTS_OFFSET], self.is_big_endian());
        checksum(before_page, &frame[FRAME_HEADER_BYTES..], self.is_big_endian())
    }

    /// Checks the salts and the checksum of a frame of this write-ahead log. A checksum continues from that of the
    /// previous frame, which may be damaged. So both the stored and the computed checksum of that frame are tried.
    fn check_frame(&self, frame: &[u8], previous: FrameChecksums) -> FrameCheck {
        let has_current_salts = frame[FRAME_SALTS_OFFSET..16] == self.0[16..24];
        let stored = (word(frame, 16), word(frame, 20));
        let computed = if has_current_salts { self.frame_checksum(frame, previous.stored) } else { stored };
        let is_valid =
            has_current_salts && (computed == stored || self.frame_checksum(frame, previous.computed) == stored);
        let is_commit = word(frame, 4) != 0;
        FrameCheck { checksums: FrameChecksums { stored, computed }, has_current_salts, is_valid, is_commit }
    }
}

/// Fills `bytes` from the file. Returns `false` if the file ends first.
fn fill(log: &mut impl Read, bytes: &mut [u8]) -> io::Result<bool> {
    match log.read_exact(bytes) {
        Err(error) if error.kind() == ErrorKind::UnexpectedEof => Ok(false),
        read => read.map(|()| true),
    }
}

fn word(bytes: &[u8], at: usize) -> u32 {
    u32::from_be_bytes([bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3]])
}

fn checksum((mut first, mut second): Checksum, bytes: &[u8], is_big_endian: bool) -> Checksum {
    let read = if is_big_endian { u32::from_be_bytes } else { u32::from_le_bytes };
    for &[left, right] in bytes.as_chunks::<4>().0.as_chunks::<2>().0 {
        first = first.wrapping_add(read(left)).wrapping_add(second);
        second = second.wrapping_add(read(right)).wrapping_add(first);
    }
    (first, second)
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE_BYTES: usize = 4_096;

    /// A log that `SQLite` has written, and the offset of its last transaction.
    fn written(name: &str) -> (Vec<u8>, usize) {
        let file = std::env::temp_dir().join(format!("registrar-log-{name}-{}.db", std::process::id()));
        let read = || std::fs::read(file.with_extension("db-wal")).unwrap();
        let db = crate::writer::open(&file).unwrap();
        db.execute_batch("INSERT INTO items VALUES ('a', '', x'00')").unwrap();
        let last = read().len();
        db.execute_batch("INSERT INTO items VALUES ('b', '', x'00')").unwrap();
        let log = read();
        drop(db);
        std::fs::remove_file(&file).unwrap();
        (log, last)
    }

    #[test]
    fn a_flipped_byte_before_the_last_transaction_is_found() {
        let (log, last) = written("flipped");
        let is_in_header = |at: usize| {
            at < HEADER_BYTES || (at - HEADER_BYTES) % (FRAME_HEADER_BYTES + PAGE_BYTES) < FRAME_HEADER_BYTES
        };
        for at in (0..last).filter(|&at| is_in_header(at) || at % 499 == 0) {
            let mut damaged = log.clone();
            damaged[at] ^= 0xff;
            assert!(first_damage(&damaged[..], |_| {}).unwrap().is_some_and(|offset| offset <= at), "byte {at}");
        }
    }

    #[test]
    fn a_last_write_that_is_cut_off_or_has_a_hole_is_no_damage() {
        let (mut log, last) = written("cut");
        for length in (0..log.len()).step_by(499).chain([log.len()]) {
            assert_eq!(first_damage(&log[..length], |_| {}).unwrap(), None, "{length} bytes");
        }
        log[last..last + 512].fill(0);
        assert_eq!(first_damage(&log[..], |_| {}).unwrap(), None);
    }

    #[test]
    fn no_sector_that_a_power_cut_keeps_from_a_reused_log_is_damage() {
        let file = std::env::temp_dir().join(format!("registrar-log-reused-{}.db", std::process::id()));
        let read = || std::fs::read(file.with_extension("db-wal")).unwrap();
        let db = crate::writer::open(&file).unwrap();
        db.execute_batch("PRAGMA synchronous = OFF; PRAGMA wal_checkpoint(RESTART)").unwrap();
        // Each old frame has the commit flag, and the new ones pass each position in a sector.
        for number in 0..120 {
            db.pragma_update(None, "user_version", number).unwrap();
        }
        db.execute_batch("PRAGMA wal_checkpoint(RESTART); PRAGMA user_version = 0").unwrap();

        for number in 0..12 {
            let old = read();
            db.execute("INSERT INTO items VALUES (?1, '', zeroblob(16000))", [number.to_string()]).unwrap();
            let new = read();
            for header in (HEADER_BYTES..old.len()).step_by(FRAME_HEADER_BYTES + PAGE_BYTES) {
                let start = header - header % SECTOR_BYTES;
                for lost in [start..start + SECTOR_BYTES, start + SECTOR_BYTES..start + 2 * SECTOR_BYTES] {
                    if new[lost.clone()] != old[lost.clone()] {
                        let torn = [&new[..lost.start], &old[lost.clone()], &new[lost.end..]].concat();
                        assert_eq!(first_damage(&torn[..], |_| {}).unwrap(), None, "commit {number} without {lost:?}");
                    }
                }
            }
        }
        drop(db);
        std::fs::remove_file(&file).unwrap();
    }
}
