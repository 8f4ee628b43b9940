//! Grants, which limit a role to the subjects that match a pattern, as in `developer=orders-*`, and the lists that
//! assign them to principals and groups.

use crate::{Action, AuthMethod, Principal, Resource, Role};
use registrar_model::{NamePattern, Subject};
use std::fmt;
use std::str::FromStr;

/// A role, limited to the contexts and subjects that match two patterns. It is written as in `viewer`,
/// `developer=orders-*`, `operator=:.team:*` or `viewer=:*:shared-*`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grant {
    /// The role that is granted on the matching subjects.
    pub role: Role,
    /// The pattern for the contexts in which the role applies. It is matched against a context's name with its leading
    /// dot, such as `.team`.
    pub contexts: NamePattern,
    /// The pattern for the subjects to which the role applies. It is matched against a subject's name without its
    /// context.
    pub subjects: NamePattern,
}

impl Grant {
    /// Returns a grant of `role` for all subjects of all contexts.
    pub const fn everywhere(role: Role) -> Self {
        Self { role, contexts: NamePattern::ALL, subjects: NamePattern::ALL }
    }

    /// Returns the narrowest grant that permits `action` on `subject`: the lowest sufficient role, for only that
    /// subject.
    pub fn needed_for(action: Action, subject: &Subject) -> Self {
        let contexts = NamePattern::Exactly(subject.context().as_str().to_owned());
        Self { role: action.role(), contexts, subjects: NamePattern::Exactly(subject.name().to_owned()) }
    }

    /// Whether this grant permits the action on the resource. A viewer's action on a matching context or on the
    /// registry is permitted even if the grant covers only some subjects there. Any other action on a context or the
    /// registry needs a grant for all of its subjects.
    pub fn permits(&self, action: Action, resource: Resource<'_>) -> bool {
        let covers = |pattern: &NamePattern| action.role() == Role::Viewer || *pattern == NamePattern::ALL;
        self.role >= action.role()
            && match resource {
                Resource::Subject(subject) => {
                    self.contexts.matches(subject.context().as_str()) && self.subjects.matches(subject.name())
                }
                Resource::Context(context) => self.contexts.matches(context.as_str()) && covers(&self.subjects),
                Resource::Registry => covers(&self.contexts) && covers(&self.subjects),
            }
    }
}

impl FromStr for Grant {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (role, pattern) = text.split_once('=').unwrap_or((text, ":*:*"));
        let role = role.parse().map_err(|_| format!("'{role}' is not viewer, developer, operator or administrator"))?;
        let (contexts, subjects) = patterns(pattern).ok_or_else(|| {
            format!("'{pattern}' is not NAME, :.CONTEXT:NAME or :*:NAME, where * may only end a name")
        })?;
        if pattern.starts_with('.') && pattern.contains(':') {
            return Err(format!("'{pattern}' lacks the colon in front of its context"));
        }
        Ok(Self { role, contexts, subjects })
    }
}

fn patterns(text: &str) -> Option<(NamePattern, NamePattern)> {
    let (contexts, subjects) = match text.strip_prefix(':') {
        Some(qualified) => qualified.split_once(':')?,
        None => (".", text),
    };

    let is_valid =
        (contexts == "*" || contexts.starts_with('.')) && !subjects.is_empty() && !text.contains(char::is_control);
    if !is_valid {
        return None;
    }
    NamePattern::parse(contexts).zip(NamePattern::parse(subjects))
}

impl fmt::Display for Grant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.role.name())?;
        match &self.contexts {
            _ if *self == Self::everywhere(self.role) => Ok(()),
            NamePattern::Exactly(name) if name == "." && !self.subjects.stem().starts_with([':', '.']) => {
                write!(f, "={}", self.subjects)
            }
            contexts => write!(f, "=:{contexts}:{}", self.subjects),
        }
    }
}

/// A list that assigns roles to principals and groups, by patterns of their names.
#[derive(Clone, Debug, Default)]
pub struct Grants(Vec<(Grantee, Vec<Grant>)>);

#[derive(Clone, Debug)]
enum Grantee {
    Principals(NamePattern),
    Groups(NamePattern),
}

impl Grants {
    /// Parses pairs of a principal or group and its roles, such as `("group:jwt:corp:orders", ["developer=orders-*"])`.
    /// The error names the invalid text.
    pub fn parse<'a>(pairs: impl IntoIterator<Item = (&'a String, &'a Vec<String>)>) -> Result<Self, String> {
        let read = |(to, roles): (&String, &Vec<String>)| {
            let invalid =
                || format!("'{to}' is neither a principal such as key:NAME nor a group such as group:jwt:ISSUER:NAME");
            let grantee = Grantee::parse(to).ok_or_else(invalid)?;
            Ok((grantee, roles.iter().map(|role| role.parse()).collect::<Result<_, String>>()?))
        };
        pairs.into_iter().map(read).collect::<Result<_, _>>().map(Self)
    }

    /// Returns the name patterns of the groups that this list names, without the prefix `group:`.
    pub fn groups(&self) -> impl Iterator<Item = &NamePattern> {
        self.0.iter().filter_map(|(grantee, _)| match grantee {
            Grantee::Groups(names) => Some(names),
            Grantee::Principals(_) => None,
        })
    }

    /// Returns the roles that this list gives to a principal, by its own name or through its groups.
    pub fn of(&self, principal: &Principal) -> impl Iterator<Item = &Grant> {
        self.0.iter().filter(|(grantee, _)| grantee.includes(principal)).flat_map(|(_, grants)| grants)
    }
}

impl Grantee {
    fn parse(text: &str) -> Option<Self> {
        let group = text.strip_prefix("group:");
        let name = group.unwrap_or(text);
        let has_method = name.contains(':') && AuthMethod::of(name).is_some();
        if !has_method && name != "*" {
            return None;
        }

        let pattern = NamePattern::parse(name)?;
        Some(if group.is_some() { Self::Groups(pattern) } else { Self::Principals(pattern) })
    }

    fn includes(&self, principal: &Principal) -> bool {
        match self {
            Self::Principals(names) => principal.method() != AuthMethod::Anonymous && names.matches(principal.name()),
            Self::Groups(names) => principal.groups().iter().any(|group| names.matches(group)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_grant_is_printed_as_it_is_read() {
        for text in ["viewer", "viewer=*", "developer=a=b", "operator=:.t*:*", "viewer=:*:a*", "viewer=:.::a"] {
            assert_eq!(text.parse::<Grant>().unwrap().to_string(), text);
        }
        for text in [
            "",
            "admin",
            "viewer=",
            "viewer=*a",
            "viewer=a**",
            "viewer=:t:a",
            "viewer=:.t",
            "viewer=.t:*",
            "viewer=:.t:",
            "viewer=a\u{1}",
        ] {
            assert!(text.parse::<Grant>().is_err(), "{text}");
        }
    }

    #[test]
    fn a_grantee_is_a_principal_or_a_group_of_one_source() {
        let principal = Principal::new(AuthMethod::Jwt, "corp:ann").unwrap().in_groups(["corp:ops"]);
        for (to, expected) in [
            ("*", Some(true)),
            ("jwt:corp:*", Some(true)),
            ("group:jwt:corp:ops", Some(true)),
            ("jwt:corp:ops", Some(false)),
            ("group:jwt:corp:ann", Some(false)),
            ("key:corp:ann", Some(false)),
            ("ann", None),
            ("group:ops", None),
            ("anonymous", None),
        ] {
            assert_eq!(Grantee::parse(to).map(|grantee| grantee.includes(&principal)), expected, "{to}");
        }
        assert!(!Grantee::parse("*").unwrap().includes(&Principal::anonymous()));
    }
}
