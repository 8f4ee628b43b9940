//! Compares a schema with earlier versions in both directions, with the same compatibility code as the registry.

use crate::api::answers::{StoredVersion, Summary};
use crate::api::{Api, ReadAhead};
use crate::error::PageError;
use crate::html::cut;
use crate::page::Page;
use registrar_explain::{CheckConfig, Explainer, Explanation, Suggestions, UpgradeOrder, Version};
use registrar_formats::review::{Cause, ChangeFindings, ChangeReview, Checks, Direction, LossKind};
use registrar_formats::succession::{Availability, Reach, Role, SkipReason, VersionSelector, reserved_fields};
use registrar_formats::{Budget, Schema, compatibility_within};
use registrar_model::{Level, Metadata};
use std::collections::HashMap;

/// The most earlier versions that one compatibility comparison reads. Each takes a REST request, and a schema to parse.
const MAX_READ_VERSIONS: usize = 100;
const TOO_MANY_VERSIONS: &str = "Only the newest hundred versions were read. The Check page compares all versions.";
/// The most incompatibilities that a comparison of two schemas describes in one direction, since a page repeats them
/// for each compatibility level. It also limits the described changes that lose values of records.
const MOST_DESCRIBED: usize = 100;

/// The options of a subject's configuration that affect the result of a compatibility check.
#[derive(Clone, Copy)]
pub(crate) struct CheckRules<'a> {
    pub(crate) config: CheckConfig<'a>,
    pub(crate) validates_fields: bool,
}

/// The input of a compatibility comparison: a schema, and the version of a subject that it would follow.
#[derive(Clone, Copy)]
pub(crate) struct ComparisonRequest<'a> {
    pub(crate) schema: &'a Version,
    pub(crate) metadata: Option<&'a Metadata>,
    pub(crate) summary: &'a Summary,
    pub(crate) previous_version: u32,
    pub(crate) rules: CheckRules<'a>,
}

/// The incompatibilities of a schema with one earlier version, in one direction. There is at least one.
pub(crate) struct Incompatibilities {
    pub(crate) against: u32,
    pub(crate) direction: Direction,
    pub(crate) first: Vec<Incompatibility>,
    /// The number of all incompatibilities that were found, including those that `first` does not describe.
    pub(crate) count: usize,
    /// Whether the comparison has stopped counting, so that there may be more incompatibilities than `count`.
    pub(crate) may_be_more: bool,
}

/// A reason why one schema cannot read what the other wrote.
pub(crate) struct Incompatibility {
    pub(crate) kind: &'static str,
    /// Where the incompatibility is: the name of the field, or else a path in the schema.
    pub(crate) place: String,
    pub(crate) description: Vec<String>,
    /// The advice on how to get rid of this incompatibility, if there is any.
    pub(crate) remedy: Option<String>,
    pub(crate) cause: Option<Cause>,
}

/// Whether a schema passes the check of one compatibility level, such as BACKWARD.
pub(crate) enum LevelResult<'a> {
    Compatible,
    /// The level refuses the schema for these incompatibilities. The list is empty if only reserved fields refuse it.
    Incompatible(Vec<&'a Incompatibilities>),
    /// The registry refuses the schema because it provably misreads values. The text says which.
    Misread(&'a str),
    /// No incompatibility was found, but the comparison stopped before it had checked all relevant versions. The text
    /// says why.
    Undecided(&'a str),
}

#[derive(Default)]
pub(crate) struct Comparison {
    /// The numbers of the earlier versions that the schema was compared with, newest first.
    pub(crate) compared: Vec<u32>,
    /// The earlier versions that the comparison has passed over, such as disabled ones, each with the reason, newest
    /// first.
    pub(crate) skipped: Vec<(u32, SkipReason)>,
    /// The messages about reserved field names (`confluent:reserved`) that the schema uses, or that its metadata no
    /// longer reserves. Each refuses the schema even at the compatibility level NONE.
    pub(crate) reserved: Vec<String>,
    /// For each direction, the incompatibilities with the newest version that has any.
    incompatibilities: Vec<Incompatibilities>,
    /// The schema changes that pass the compatibility check although they lose values of records, in both directions.
    /// `MOST_DESCRIBED` limits how many are kept.
    losses: Vec<Explanation>,
    /// The sentence about the first misread value for which the registry refuses the schema.
    misreading: Option<String>,
    /// Whether the search for data that the new schema loses against older versions has stopped at its work limit.
    pub(crate) is_drift_incomplete: bool,
    explainer: Explainer,
    /// The schema of the newest compared version that has the same schema type as the new schema.
    latest: Option<Schema>,
    /// The message that says why the comparison stopped early, such as too many versions, or `None` if it did not.
    stop_reason: Option<String>,
}

impl Comparison {
    /// Compares a schema with the earlier versions that `level` checks against, the newest first. It checks both
    /// directions, so the result for FULL also serves BACKWARD and FORWARD, and likewise for the transitive levels.
    ///
    /// A direction is decided by its first incompatible version, and the search ends once both are decided. The result
    /// also has the values that a compatible change loses.
    pub(crate) async fn of(page: &Page<'_>, request: ComparisonRequest<'_>, level: Level) -> Result<Self, PageError> {
        page.api.ui_request.admit(usize::MAX).await;

        let mut comparer = VersionComparer::new(page, request);
        let newest_metadata = comparer.compare_with_earlier_versions(level).await?;

        let VersionComparer { mut comparison, loss_review, .. } = comparer;
        comparison.add_losses_against_older_versions(loss_review.finish());
        if request.rules.validates_fields {
            comparison.reserved = reserved_fields(&request.schema.schema, request.metadata, newest_metadata.as_ref());
        }
        Ok(comparison)
    }

    /// Returns the directions, backward and forward, in which no incompatibility has been found yet. It returns none
    /// once the comparison has stopped early.
    fn undecided_directions(&self) -> Vec<Direction> {
        if self.stop_reason.is_some() {
            return Vec::new();
        }
        let is_open = |direction: &Direction| self.incompatibilities.iter().all(|known| known.direction != *direction);
        [Direction::Backward, Direction::Forward].into_iter().filter(is_open).collect()
    }

    /// Records the `result` of comparing the schema with one earlier version. A 4xx error becomes the reason why the
    /// comparison stops early, and any other error is returned.
    fn record_result(
        &mut self,
        version: u32,
        result: Result<Vec<Incompatibilities>, PageError>,
    ) -> Result<(), PageError> {
        match result {
            Ok(incompatibilities) => {
                self.incompatibilities.extend(incompatibilities);
                self.compared.push(version);
            }
            Err(error) if error.status.is_client_error() => self.stop_reason = Some(error.message),
            Err(error) => return Err(error),
        }
        Ok(())
    }

    fn add_losses_against_older_versions(&mut self, findings: ChangeFindings) {
        self.is_drift_incomplete = findings.left_over.is_some();
        for loss in findings.found.into_iter().filter_map(|finding| finding.loss) {
            self.explainer.safety.regard_loss(&loss.cause, loss.direction);
            if self.losses.len() < MOST_DESCRIBED && self.losses.iter().all(|known| known.cause.name != loss.cause.name)
            {
                self.losses.push(Explanation::new(loss.cause, loss.direction));
            }
        }
    }

    /// Returns the schema changes that lose values of records and deserve a warning under a compatibility level. Values
    /// lost when the new schema reads old records count at every level, since those records stay in the topic.
    pub(crate) fn losses(&self, level: Level) -> impl Iterator<Item = &Explanation> {
        self.losses.iter().filter(move |loss| loss.direction == Direction::Backward || level.checks_forward())
    }

    /// Returns the first change that loses data in a direction which `level` checks. A rename without an alias counts
    /// at every level but NONE, and a Protobuf field number that was not reserved never counts.
    pub(crate) fn loss_despite(&self, level: Level) -> Option<&Explanation> {
        self.losses.iter().find(|loss| match loss.cause.loss_kind() {
            Some(LossKind::NumberNotReserved) => false,
            Some(LossKind::RenamedWithoutAlias) => level != Level::None,
            _ => loss.direction.is_checked_by(level),
        })
    }

    /// Sets the `remedy` of each incompatibility to what the best suggested edit does about it.
    pub(crate) fn name_remedies(&mut self, advice: &Suggestions) {
        for incompatibility in self.incompatibilities.iter_mut().flat_map(|all| &mut all.first) {
            if let Some(cause) = &incompatibility.cause {
                incompatibility.remedy = advice.remedy(cause);
            }
        }
    }

    /// Returns the order in which producers and consumers can safely upgrade. Returns `None` if it cannot name one,
    /// for example because not all relevant versions were compared.
    pub(crate) fn order(&self) -> Option<UpgradeOrder> {
        if self.stop_reason.is_some() || self.is_drift_incomplete || self.compared.is_empty() {
            None
        } else {
            self.explainer.safety.order()
        }
    }

    pub(crate) fn verdict(&self, level: Level) -> LevelResult<'_> {
        let counts = |incompatibility: &&Incompatibilities| incompatibility.direction.is_checked_by(level);
        let counted: Vec<_> = self.incompatibilities.iter().filter(counts).collect();
        match (&self.misreading, &self.stop_reason) {
            _ if !counted.is_empty() || !self.reserved.is_empty() => LevelResult::Incompatible(counted),
            (Some(sentence), _) if level != Level::None => LevelResult::Misread(sentence),
            (_, Some(why)) if level != Level::None => LevelResult::Undecided(why),
            _ => LevelResult::Compatible,
        }
    }
}

fn withdrawn_versions(summary: &Summary) -> HashMap<u32, Availability> {
    let disabled = summary.disabled_versions.iter().map(|&version| (version, Availability::Disabled));
    disabled.chain(summary.deleted_versions.iter().map(|&version| (version, Availability::Deleted))).collect()
}

/// Returns `previous_version` and the live versions before it, the newest first. Each comes with its availability,
/// which says whether it is disabled or soft-deleted.
fn earlier_versions(summary: &Summary, previous_version: u32) -> Vec<(u32, Availability)> {
    let withdrawn = withdrawn_versions(summary);
    let with_availability = |version: u32| (version, withdrawn.get(&version).copied().unwrap_or(Availability::Live));
    let older_versions = summary.versions.iter().rev().copied().filter(|version| *version < previous_version);
    std::iter::once(previous_version).chain(older_versions).map(with_availability).collect()
}

/// Returns the numbers of the versions that a comparison may have to read.
fn versions_to_read(versions: &[(u32, Availability)], selector: &VersionSelector<'_>) -> Vec<u32> {
    versions
        .iter()
        .filter(|(_, availability)| selector.skips(*availability).is_none())
        .map(|(version, _)| *version)
        .take(MAX_READ_VERSIONS)
        .collect()
}

/// Builds a [`Comparison`], one earlier version at a time.
struct VersionComparer<'a> {
    api: Api<'a>,
    request: ComparisonRequest<'a>,
    /// The amount of work that the comparison may still spend on reading and checking versions.
    budget: Budget,
    /// The search for values that the new schema loses against older versions.
    loss_review: ChangeReview<'a>,
    /// The newest compared version that is not disabled. Only against it does the registry refuse misread values.
    newest_live: Option<u32>,
    comparison: Comparison,
}

impl<'a> VersionComparer<'a> {
    fn new(page: &Page<'a>, request: ComparisonRequest<'a>) -> Self {
        let policy = request.rules.config.policy;
        let mut comparison = Comparison { explainer: Explainer::new(&page.examples), ..Comparison::default() };
        comparison.explainer.set_policy(policy);

        let budget = Budget::new(page.api.ui_request.settings().max_check_steps);
        let loss_review =
            ChangeReview::new(request.schema.parts(), Level::FullTransitive, policy, Checks::Drift, Budget::default());
        Self { api: page.api, request, budget, loss_review, newest_live: None, comparison }
    }

    /// Goes through the earlier versions, the newest first, and records each as skipped or compared. It stops once no
    /// older version can change the verdict. Returns the metadata of the newest version that it has read.
    async fn compare_with_earlier_versions(&mut self, level: Level) -> Result<Option<Metadata>, PageError> {
        let ComparisonRequest { metadata, summary, previous_version, rules, .. } = self.request;
        let mut selector = VersionSelector::new(level, rules.config.group_of(metadata), Reach::Verdict);
        let versions = earlier_versions(summary, previous_version);
        let mut reader = ReadAhead::new(self.api, &summary.subject, versions_to_read(&versions, &selector));

        let mut read_count = 0;
        let mut newest_metadata = None;
        for (version, availability) in versions {
            let directions = self.comparison.undecided_directions();
            if directions.is_empty() || selector.is_done() {
                break;
            }
            if let Some(reason) = selector.skips(availability) {
                self.comparison.skipped.push((version, reason));
                continue;
            }
            if read_count == MAX_READ_VERSIONS {
                self.comparison.stop_reason = Some(TOO_MANY_VERSIONS.to_owned());
                break;
            }

            // A version must be read to learn whether its metadata put it into another compatibility group.
            let stored = reader.take(version).await?;
            let stored_metadata = stored.content.properties();
            if let Role::Skipped(reason) = selector.select(availability, stored_metadata.as_ref()) {
                self.comparison.skipped.push((version, reason));
            } else {
                self.newest_live = self.newest_live.or((availability == Availability::Live).then_some(version));
                let result = self.compare_with_version(&stored, &directions).await;
                self.comparison.record_result(version, result)?;
            }

            if read_count == 0 {
                newest_metadata = stored_metadata;
            }
            read_count += 1;
        }
        Ok(newest_metadata)
    }

    /// Compares the new schema with one stored version, and returns an entry for each of the `directions` in which they
    /// are incompatible.
    async fn compare_with_version(
        &mut self,
        stored: &StoredVersion,
        directions: &[Direction],
    ) -> Result<Vec<Incompatibilities>, PageError> {
        let mut incompatibilities = Vec::new();
        if stored.content.schema_type != self.request.schema.schema.schema_type() {
            for &direction in directions {
                self.comparison.explainer.safety.harm(direction);
                incompatibilities.push(schema_type_changed(stored.version, direction));
            }
            return Ok(incompatibilities);
        }

        let old = self.api.parsed_within(&mut self.budget, stored).await?;
        for &direction in directions {
            incompatibilities.extend(self.compare_in_direction(&old, stored.version, direction)?);
        }

        self.loss_review.add(stored.version as usize, &old.schema);
        self.comparison.latest.get_or_insert(old.schema);
        Ok(incompatibilities)
    }

    /// Checks the new schema against `old` in one direction, and returns `None` if they are compatible. In either case
    /// it records the lost values, and what the result means for the order in which clients can upgrade.
    fn compare_in_direction(
        &mut self,
        old: &Version,
        old_number: u32,
        direction: Direction,
    ) -> Result<Option<Incompatibilities>, PageError> {
        let new = self.request.schema;
        let policy = self.request.rules.config.policy;
        let protobuf_rules = self.api.ui_request.settings().protobuf_rules;
        let (reader, writer) = direction.arrange(&new.schema, &old.schema);
        let differences =
            compatibility_within(&mut self.budget, policy, protobuf_rules, reader, writer).map_err(PageError::unfit)?;

        let explainer = &mut self.comparison.explainer;
        let mut explained = explainer.explain(new, old, self.comparison.latest.as_ref(), direction, &differences);
        explainer.safety.regard(direction, &explained);

        if self.newest_live == Some(old_number) && !self.api.ui_request.settings().exact_confluent {
            let found = explained.losses.iter().find_map(|loss| loss.cause.misreading.clone());
            self.comparison.misreading = self.comparison.misreading.take().or(found);
        }

        // All breaks are counted, but only the first ones get an example and a description.
        let break_count = explained.breaks.len();
        for explanations in [&mut explained.breaks, &mut explained.losses] {
            explanations.truncate(MOST_DESCRIBED);
            explainer.examples.illustrate(new, old, explanations);
        }
        self.comparison.losses.append(&mut explained.losses);

        if differences.is_empty() {
            return Ok(None);
        }
        Ok(Some(Incompatibilities {
            against: old_number,
            direction,
            first: explained.breaks.iter().map(describe_break).collect(),
            count: break_count,
            may_be_more: explained.is_cut,
        }))
    }
}

fn schema_type_changed(against: u32, direction: Direction) -> Incompatibilities {
    let incompatibility = Incompatibility {
        kind: "SCHEMA_TYPE_CHANGED",
        place: "/".to_owned(),
        description: vec!["The versions have different languages".to_owned()],
        remedy: Some("Use a new subject for the other language.".to_owned()),
        cause: None,
    };
    Incompatibilities { against, direction, first: vec![incompatibility], count: 1, may_be_more: false }
}

fn describe_break(explanation: &Explanation) -> Incompatibility {
    let path = explanation.cause.difference.as_ref().map_or("", |difference| &difference.path);
    Incompatibility {
        kind: explanation.cause.kind,
        place: cut::line(explanation.cause.field.as_deref().unwrap_or(path)).into(),
        description: explanation.lines(),
        remedy: None,
        cause: Some(explanation.cause.clone()),
    }
}
