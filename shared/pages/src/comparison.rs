//! A schema compared with earlier versions in both directions, by the code that the registry uses.

use crate::api::Api;
use crate::api::answers::StoredVersion;
use crate::error::PageError;
use registrar_formats::review::{Direction, field_at, remedy};
use registrar_formats::{Budget, Schema, Strictness, compatibility_within};
use registrar_model::{Level, Policy, Subject};

/// Most versions that one page compares. Each is a call, and a schema to parse.
pub(crate) const MOST_COMPARED: usize = 100;

/// A reason why one schema cannot read what the other wrote.
pub(crate) struct Obstacle {
    pub(crate) against: u32,
    pub(crate) direction: Direction,
    pub(crate) kind: &'static str,
    /// The field, or else the path.
    pub(crate) place: String,
    pub(crate) description: String,
    /// What would be accepted.
    pub(crate) remedy: Option<String>,
}

/// The verdict for one level.
pub(crate) enum Verdict<'a> {
    Compatible,
    Incompatible(Vec<&'a Obstacle>),
    /// No obstacle was found, but not all versions were compared, for this reason.
    Undecided(&'a str),
}

#[derive(Default)]
pub(crate) struct Comparison {
    /// The versions that were compared, newest first.
    pub(crate) compared: Vec<u32>,
    /// In each direction, those of the newest version that has any.
    pub(crate) obstacles: Vec<Obstacle>,
    /// Why the comparison ended before the oldest version.
    pub(crate) cut: Option<String>,
}

impl Comparison {
    /// Compares `new` with versions of a subject, which are given newest first.
    pub(crate) async fn of(
        api: Api<'_>,
        new: &Schema,
        (subject, earlier): (&Subject, &[u32]),
        policy: Policy,
    ) -> Result<Self, PageError> {
        api.visit.admit(usize::MAX).await;
        let (mut comparison, mut budget) = (Self::default(), Budget::new(api.visit.settings().max_check_steps));
        for &version in earlier.iter().take(MOST_COMPARED) {
            let directions = [Direction::Backward, Direction::Forward].into_iter();
            let open: Vec<_> = directions.filter(|direction| !comparison.has_obstacle(*direction)).collect();
            if open.is_empty() {
                return Ok(comparison);
            }
            let old = api.version(subject, version).await?;
            match obstacles(api, &mut budget, new, &old, &open, policy).await {
                Ok(found) => comparison.obstacles.extend(found),
                Err(error) if error.status.is_client_error() => {
                    comparison.cut = Some(error.message);
                    return Ok(comparison);
                }
                Err(error) => return Err(error),
            }
            comparison.compared.push(version);
        }
        comparison.cut = (earlier.len() > MOST_COMPARED)
            .then(|| "Only the newest hundred versions were compared. The page Check compares all.".to_owned());
        Ok(comparison)
    }

    fn has_obstacle(&self, direction: Direction) -> bool {
        self.obstacles.iter().any(|obstacle| obstacle.direction == direction)
    }

    /// A level that is not transitive looks at the newest version alone.
    pub(crate) fn verdict(&self, level: Level) -> Verdict<'_> {
        let counts = |obstacle: &&Obstacle| {
            let is_checked = match obstacle.direction {
                Direction::Backward => level.checks_backward(),
                Direction::Forward => level.checks_forward(),
            };
            is_checked && (level.is_transitive() || self.compared.first() == Some(&obstacle.against))
        };
        let counted: Vec<_> = self.obstacles.iter().filter(counts).collect();
        let needs_more = level != Level::None && (level.is_transitive() || self.compared.is_empty());
        match &self.cut {
            _ if !counted.is_empty() => Verdict::Incompatible(counted),
            Some(why) if needs_more => Verdict::Undecided(why),
            _ => Verdict::Compatible,
        }
    }
}

async fn obstacles(
    api: Api<'_>,
    budget: &mut Budget,
    new: &Schema,
    stored: &StoredVersion,
    directions: &[Direction],
    policy: Policy,
) -> Result<Vec<Obstacle>, PageError> {
    let against = stored.version;
    if stored.content.schema_type != new.schema_type() {
        let other_language = |&direction| Obstacle {
            against,
            direction,
            kind: "SCHEMA_TYPE_CHANGED",
            place: "/".to_owned(),
            description: "The versions have different languages".to_owned(),
            remedy: Some("Use a new subject for the other language.".to_owned()),
        };
        return Ok(directions.iter().map(other_language).collect());
    }
    budget.spend_reading(stored.content.schema.len()).map_err(PageError::unfit)?;
    let old = api.parsed(stored.subject.context(), &stored.content, Strictness::Existing).await?;
    let mut found = Vec::new();
    for &direction in directions {
        let ((reader, reader_role), (writer, writer_role)) = match direction {
            Direction::Backward => ((new, "new"), (&old, "old")),
            Direction::Forward => ((&old, "old"), (new, "new")),
        };
        let differences = compatibility_within(budget, policy, api.visit.settings().protobuf_rules, reader, writer);
        found.extend(differences.map_err(PageError::unfit)?.iter().map(|difference| Obstacle {
            against,
            direction,
            kind: difference.kind.name(),
            place: field_at(reader, &difference.path).unwrap_or_else(|| difference.path.clone()),
            description: difference.description(reader_role, writer_role),
            remedy: remedy(difference, direction),
        }));
    }
    Ok(found)
}
