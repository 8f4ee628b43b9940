//! Finds the Protobuf versions that releases 0.1.0 and 0.2.0 stored without the `features` options of their
//! descriptors. Their producers must still find them.

use super::content_read::{ContentRead, Normalize};
use super::find::{FoundVersion, VersionFilter};
use super::incoming_schema::IncomingSchema;
use crate::Registry;
use crate::protocol::SubjectState;
use crate::retry::Abort;

impl Registry {
    /// Finds the version that an earlier release stored from this Protobuf descriptor without its `features` options,
    /// and returns it with the read that found it. Later releases keep those options, so their versions never match.
    pub(crate) async fn find_without_features(
        &self,
        state: &SubjectState,
        incoming: &IncomingSchema,
        normalize: Normalize,
        wanted: VersionFilter,
    ) -> Result<Option<(ContentRead, FoundVersion)>, Abort> {
        if state.head.revision == 0 || state.mode().takes_ids() {
            return Ok(None);
        }
        let Some(earlier) = incoming.without_features() else { return Ok(None) };
        let mut read = self.read_content(&state.subject, &earlier, normalize).await?;
        let mut found = self.find(&read, wanted).await?;
        if found.is_none()
            && let Some(populated) = self.populated_read(&read).await?
        {
            found = self.find(&populated, wanted).await?;
            read = populated;
        }
        let Some(found) = found else { return Ok(None) };
        let row = self.found_row(&state.subject, &found).await?;
        Ok((!row.keeps_features).then_some((read, found)))
    }
}
