//! Reads the compatibility levels of many subjects, and whether each is the subject's own.

use crate::failure::{Exit, Failure};
use registrar_browse::{Details, read_list_if_offered};
use registrar_client::calls::{self, Setting};
use registrar_client::view::ScopeConfig;
use registrar_client::{RegistryClient, Silent, Transport, Workers};
use registrar_model::{Level, Subject};

/// The compatibility level that is in force for a subject.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SubjectLevel {
    Own(Level),
    Inherited(Level),
    /// The caller may not read the level, or the registry names one that is not known here.
    Unknown,
}

impl SubjectLevel {
    fn new(level: Option<Level>, is_own: Option<bool>) -> Self {
        match level.zip(is_own) {
            Some((level, true)) => Self::Own(level),
            Some((level, false)) => Self::Inherited(level),
            None => Self::Unknown,
        }
    }

    pub(crate) fn in_force(self) -> Option<Level> {
        match self {
            Self::Own(level) | Self::Inherited(level) => Some(level),
            Self::Unknown => None,
        }
    }
}

/// A live subject with its level.
pub(crate) struct LevelledSubject {
    pub(crate) subject: Subject,
    pub(crate) level: SubjectLevel,
    /// The number of live versions, if the registry lists that.
    pub(crate) version_count: Option<u64>,
    /// The option `owner` in force, which only a registrar has.
    pub(crate) owner: Option<String>,
}

/// Lists the live subjects with this `subjectPrefix`. A registrar lists their levels too, and another product is asked
/// about each subject.
pub(crate) async fn read_levels(client: &RegistryClient, prefix: &str) -> Result<Vec<LevelledSubject>, Failure> {
    let call = calls::subject_lists::details().with("subjectPrefix", prefix);
    let Some(listed) = read_list_if_offered(client, call, |_, _| false).await? else {
        let names = client.list(calls::subjects().with("subjectPrefix", prefix)).await?;
        let workers = Workers { count: Workers::USUAL, reporter: &Silent };
        return workers.each("levels", names, async |name| ask_for_level(client, &name).await).await;
    };
    if listed.next.is_some() {
        return Err("the pagination of /x/subjects does not advance".into());
    }

    let levelled = |details: Details| LevelledSubject {
        subject: Subject::parse(&details.subject),
        level: SubjectLevel::new(details.compatibility_level.as_deref().and_then(Level::parse), details.own_level),
        version_count: Some(details.version_count),
        owner: details.configured_owner,
    };
    Ok(listed.items.into_iter().map(levelled).collect())
}

async fn ask_for_level(client: &RegistryClient, name: &str) -> Result<LevelledSubject, Failure> {
    let own = client.call(calls::setting(Setting::Config, name).read_as::<ScopeConfig>()).await;
    let level = match own.map(|config| config.checks().level) {
        Ok(Some(level)) => SubjectLevel::Own(level),
        Err(why) if why.exit() == Exit::Denied => SubjectLevel::Unknown,
        Err(why) if !why.is_not_found() => return Err(why),
        _ => SubjectLevel::new(ScopeConfig::read(client, name).await?.checks().level, Some(false)),
    };
    Ok(LevelledSubject { subject: Subject::parse(name), level, version_count: None, owner: None })
}
