//! Searches in races.
//!
//! Clients write search hints only in the scenarios that search or repair. A hint is one more turn in each registration, which
//! would thin out the schedules of all other topics.

use registrar_formats::search::SearchTerms;
use registrar_model::SubjectPrefix;
use registrar_registry::{FoundVersion, PageRequest, Registry, RegistryError, SearchQuery};

use crate::made::{Made, R0, R1, add, delete, delete_one, two};
use crate::operation::Operation;
use crate::random::Random;
use crate::scenario::Scenario;

/// Terms that hold of every record.
pub(crate) const EVERY_RECORD: &str = "record:Reading";

impl Scenario {
    /// Whether its clients write search hints.
    pub(crate) fn searches(&self) -> bool {
        let mut all = self.setup.iter().chain(self.clients.iter().flatten());
        all.any(|step| matches!(step, Operation::Search { .. } | Operation::Reindex { .. }))
    }
}

pub(crate) fn draw(random: &mut Random) -> Operation {
    Operation::Search { terms: if random.chance(50) { EVERY_RECORD } else { "field:int" }, deleted: random.chance(50) }
}

/// A hint is written while another client may remove it.
pub(crate) fn made() -> Vec<Made> {
    let (reindex, search) =
        (Operation::Reindex { subject: "s" }, Operation::Search { terms: EVERY_RECORD, deleted: true });
    let purge_one = Operation::DeleteVersion { subject: "s", version: 1, permanent: true };
    let purge = Operation::DeleteSubject { subject: "s", permanent: true };
    vec![
        two(&["Reindex.HeadRevision", "Step.SearchHint"], &[], &[add("s", R0)], &[reindex]),
        two(&[], &[add("s", R0), add("s", R1), delete_one("s", 1)], &[add("s", R0)], &[purge_one, search]),
        two(&[], &[add("s", R0), delete("s")], &[add("s", R0), search], &[purge, reindex]),
    ]
}

/// Returns the entries of a search.
pub(crate) async fn found(registry: &Registry, terms: &str, deleted: bool) -> Result<Vec<String>, RegistryError> {
    let terms = match SearchTerms::parse(terms) {
        Ok(terms) => terms,
        Err(why) => return Ok(vec![why.to_string()]),
    };
    let prefix = SubjectPrefix::parse(":*:");
    let query = SearchQuery { terms, prefix, deleted, latest_only: false, imports: false, window: PageRequest::ALL };
    let entry = |one: &FoundVersion| format!("{} {} deleted: {}", one.subject, one.version, one.deleted);
    Ok(Box::pin(registry.search_versions(&query)).await?.items.iter().map(entry).collect())
}
