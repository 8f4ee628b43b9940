//! The consistency check of schema references. Each must have the item that records it (its pin), and the referenced
//! version must exist.

use crate::Intent;
use crate::verify::report::{Report, SubjectItems};
use registrar_model::{Subject, Version};
use std::collections::BTreeSet;

/// Checks that each reference has the item (pin) that records it, and that the referenced version exists and is marked
/// as having a referrer.
pub(crate) fn check_references(all: &[SubjectItems], report: &mut Report) {
    let rows = || all.iter().flat_map(|items| items.rows.iter().map(move |row| (items, row)));
    let told = rows().filter(|(items, row)| row.refs_revision > 0 && items.head.incoming_references_revision > 0);
    let told: BTreeSet<(&Subject, Version)> = told.map(|(items, row)| (&items.subject, row.version)).collect();
    for (SubjectItems { subject, .. }, row) in rows().filter(|(items, _)| !items.is_swept) {
        report.require(row.intent.is_some() != row.targets.is_empty(), || {
            format!("{subject} {}: intent {:?}", row.version, row.intent)
        });
        for pin in Intent::of_row(subject, row).iter().flat_map(Intent::pins) {
            report.need(&pin);
        }
        for target in &row.targets {
            report.require(told.contains(&(&target.subject, target.version)), || {
                format!("{subject} {}: {target:?} is gone, or knows of no pin", row.version)
            });
        }
    }
}
