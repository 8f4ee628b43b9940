//! Prepares two schemas for the search for losses.

use super::ProtobufSchema;
use crate::cause::{Cause, Direction};
use crate::loss_kind::LossKind;
use crate::protobuf::features::Purpose;
use crate::protobuf::losses::{HarmlessPairs, LinkedFile, LossSearch};
use crate::protobuf::model::{Syntax, Type};
use crate::protobuf::renamed_types::find_successors;
use crate::{Budget, Exceeded};
use std::collections::BTreeSet;

impl ProtobufSchema {
    /// Adds the changes since `old` that harm records.
    pub(crate) fn find_losses(
        &self,
        old: &Self,
        direction: Direction,
        budget: &mut Budget,
        losses: &mut Vec<Cause>,
    ) -> Result<(), Exceeded> {
        self.search_losses(old, None, direction, budget, losses)
    }

    /// Returns what happens to records within the types that have got another name or package, or have replaced a
    /// field's type.
    pub(crate) fn find_losses_in_renamed(
        &self,
        old: &Self,
        direction: Direction,
        budget: &mut Budget,
    ) -> Result<Vec<Cause>, Exceeded> {
        let renamed = find_successors(&self.outline(), &old.outline(), budget)?;
        let mut losses = Vec::new();
        self.search_losses(old, Some(&renamed), direction, budget, &mut losses)?;

        losses.retain(|loss| loss.loss_kind().is_some_and(|kind| !kind.is_hint() && kind != LossKind::NumberReused));
        Ok(losses)
    }

    fn search_losses(
        &self,
        old: &Self,
        renamed: Option<&BTreeSet<[String; 2]>>,
        direction: Direction,
        budget: &mut Budget,
        losses: &mut Vec<Cause>,
    ) -> Result<(), Exceeded> {
        let [new_on_wire, old_on_wire] = [self, old].map(|schema| {
            let applied = schema.with_features_applied(Purpose::Comparison);
            if schema.has_groups() { applied.with_groups_expanded() } else { applied }
        });
        let shares_imports = self.has_imports_of(old) && old.has_imports_of(self);
        let pool = new_on_wire.pool_with(&old_on_wire);
        let [new, old] = [(self, &new_on_wire), (old, &old_on_wire)].map(|(written, on_wire)| LinkedFile {
            file: &written.inner.file,
            imports: &written.inner.references,
            linker: on_wire.linker(),
            identities: pool.and_then(|_| on_wire.identities()),
        });
        let has_identities = new.identities.is_some() && old.identities.is_some();
        let search = LossSearch { new, old, direction, shares_imports, renamed };
        match pool {
            Some(pool) if has_identities && renamed.is_none() => {
                search.run(&mut pool.lock().harmless_pairs, budget, losses)
            }
            _ => search.run(&mut HarmlessPairs::default(), budget, losses),
        }
    }

    fn has_groups(&self) -> bool {
        let files = self.inner.references.iter().map(|import| &import.file).chain([&self.inner.file]);
        let types = files.filter(|file| file.syntax != Some(Syntax::Proto3)).flat_map(|file| file.all_types());
        types.filter_map(Type::message).any(|message| {
            !message.groups.is_empty() || message.oneofs.items.iter().any(|oneof| !oneof.groups.is_empty())
        })
    }
}
