//! Finds the copies of other teams' schemas in a project, which get none of the project's settings.

use super::ImportGraph;
use crate::files::tree::real_path;
use crate::project::search::FileSearch;
use registrar_client::Failure;
use std::collections::HashSet;
use std::path::PathBuf;

impl ImportGraph {
    /// Returns the indices of the copies that none of the project's own schemas imports, directly or not. A push leaves
    /// them out. Only a rule with `copy` can have such files, since those under `include` are read as imports.
    pub(crate) fn unused_copies(&self) -> HashSet<usize> {
        let is_marked = |place: &usize| self.units[*place].settings.is_copy;
        let (mut unused, own): (HashSet<_>, HashSet<_>) = (0..self.units.len()).partition(is_marked);
        let mut waiting = Vec::from_iter(own);
        while let Some(place) = waiting.pop() {
            waiting.extend(self.units[place].prerequisites().filter(|needed| unused.remove(needed)));
        }
        unused
    }

    /// Marks the schemas that are copies of other teams' files, and clears their level, policy, metadata and rules.
    ///
    /// The files in an `include` folder count as copies only if some file outside the folder imports one of them.
    /// The reason is that `include` may also name the folder at which the project's own import paths begin.
    /// `imports` has the imports of files that are not in the graph.
    pub(crate) fn mark_copies(
        &mut self,
        search: &FileSearch,
        mut imports: Vec<(PathBuf, usize)>,
    ) -> Result<(), Failure> {
        for unit in &self.units {
            imports.extend(unit.imports.iter().map(|(_, to)| (unit.schema.own.path().to_owned(), *to)));
        }
        for folder in search.include.iter().chain(search.project.include()) {
            let folder = real_path(folder)?;
            if !imports
                .iter()
                .any(|(user, to)| !user.starts_with(&folder) && self.units[*to].schema.own.path().starts_with(&folder))
            {
                continue;
            }
            for unit in &mut self.units {
                let file = unit.schema.own.path();
                let is_own =
                    search.project.roots().iter().any(|root| root.starts_with(&folder) && file.starts_with(root));
                if file.starts_with(&folder) && !is_own {
                    unit.settings.make_copy();
                }
            }
        }
        Ok(())
    }
}
