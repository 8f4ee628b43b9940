//! Hash maps for the lookups that linking and loading a schema make most often. The standard hasher would take several
//! percent of a check's time there. Like it, this one has a seed that the author of a schema does not know.

use foldhash::fast::RandomState;

/// A hash map with a quick hasher. Create it with `default`.
pub(crate) type FastMap<K, V> = std::collections::HashMap<K, V, RandomState>;
