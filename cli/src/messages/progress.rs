//! The flags that `encode` and `decode` share, and the counter that decides whether a failed record ends the command.

use super::buffers::OutputBuffer;
use super::unfit;
use crate::failure::{Exit, Failure};
use crate::output::note;
use clap::{Args, ValueEnum};
use registrar_codecs::{AvroJson, CodecError, JsonOptions, limits};
use std::fmt::Display;
use tokio::runtime::Handle;

/// The flags that `encode` and `decode` share.
#[derive(Debug, Args)]
pub(crate) struct MessageFlags {
    /// The JSON form of Avro [default: plain, but a union wrapper with two meanings is refused]
    #[arg(long, value_name = "FORM")]
    avro_json: Option<AvroJsonForm>,
    /// Report each record that fails, and continue; the exit status is 3 if any did
    #[arg(long)]
    keep_going: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum AvroJsonForm {
    /// Ordinary JSON: optional values without a union wrapper, and decimals as digits
    Plain,
    /// The JSON of the Avro specification and of kafka-avro-console-consumer: unions wrapped, and decimals as bytes
    Standard,
}

impl MessageFlags {
    pub(crate) fn options(&self) -> JsonOptions {
        let mut options = JsonOptions::default();
        options.avro_json = self.avro_json.map(|form| match form {
            AvroJsonForm::Plain => AvroJson::Plain,
            AvroJsonForm::Standard => AvroJson::Standard,
        });
        options
    }

    pub(crate) fn progress(&self) -> Progress {
        Progress { keeps_going: self.keep_going, records: 0, failed: 0 }
    }
}

/// Runs `work`, a blocking loop over messages, on one large stack, so that no message has to allocate its own. `work`
/// gets the runtime's handle, with which it waits for requests to the registry.
pub(crate) fn in_one_loop<T>(work: impl FnOnce(&Handle) -> T) -> T {
    tokio::task::block_in_place(|| limits::on_deep_stack(|| work(&Handle::current())))
}

/// Turns an error of encoding or decoding into the command's failure. If `--map-entries` or `--avro-json` would resolve
/// an ambiguity, the message says so.
pub(crate) fn refused(error: &CodecError) -> Failure {
    if error.needs_map_entries() {
        return unfit(format_args!("{error}; choose --map-entries counted or --map-entries skipped"));
    }
    if error.needs_avro_json() {
        return unfit(format_args!("{error}; choose --avro-json plain or --avro-json standard"));
    }
    unfit(error)
}

/// Counts the records that `encode` or `decode` has handled, and decides whether a failed one ends the command.
pub(crate) struct Progress {
    keeps_going: bool,
    records: u64,
    failed: u64,
}

impl Progress {
    /// Counts a record, and returns its failure if that ends the command. With `--keep-going` a failure is only
    /// printed, unless no later record would fare better, as when the registry is down or refuses the credentials.
    pub(crate) fn count(
        &mut self,
        done: Result<(), Failure>,
        place: impl Display,
        out: &mut OutputBuffer,
    ) -> Result<(), Failure> {
        self.records += 1;
        let Err(failure) = done else { return out.flush_if_full() };
        self.failed += 1;
        let failure = failure.kind.because(format!("{place}: {failure}"));
        if !self.keeps_going || !matches!(failure.exit(), Exit::Finding | Exit::NotFound | Exit::Failed) {
            return Err(failure);
        }
        out.flush()?;
        note(&failure.message);
        Ok(())
    }

    /// Flushes the output, even after a failure, and returns the command's result. It fails if any record has failed.
    pub(crate) fn finish(&self, done: Result<(), Failure>, verb: &str, out: &mut OutputBuffer) -> Result<(), Failure> {
        done.and(out.flush())?;
        let summary = format!("{} {verb}, {} failed", self.records - self.failed, self.failed);
        if self.failed > 0 {
            return Err(Exit::Finding.because(summary));
        }
        if self.keeps_going {
            note(&summary);
        }
        Ok(())
    }
}
