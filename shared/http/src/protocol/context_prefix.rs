//! Handles the path prefix `/contexts/{context}/…`, which puts a request's subjects into that context
//! (rest-api.md §2.4).
//!
//! The prefix is removed and the rest of the path rewritten before the route is found. The segments are decoded
//! already, so that a name with a slash stays one segment.

use super::parameters::{CONTEXT, SUBJECT, SUBJECT_PREFIX};
use super::query::Query;
use http::Method;
use registrar_model::ContextName;

const CONTEXTS: &str = "contexts";

/// The qualified name of the default context.
const DEFAULT_CONTEXT: &str = ":.:";

/// The context that a request names, usually by the path prefix `/contexts/{context}`. It is in the qualified form
/// `:.ctx:`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ContextPrefix(String);

/// The error for a context name that has a colon inside. The response is a 400.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BadContext(pub(crate) String);

impl BadContext {
    /// Returns the error message for the client, which names the invalid context (rest-api.md §1.8).
    pub(crate) fn message(&self) -> String {
        format!("Context name '{}' cannot contain a colon", self.0)
    }
}

/// Removes a leading `/contexts/{context}` from a path, and puts the subjects in the rest of the path into that
/// context. The default context changes no subject. Of several prefixes in a row, the last counts. A path that only
/// names another context stays, with the name written as `:.ctx:`.
pub(crate) fn rewrite(mut segments: Vec<String>) -> Result<(Vec<String>, Option<ContextPrefix>), BadContext> {
    let mut context = None;
    while segments.len() > 1 && segments[0] == CONTEXTS {
        let name = &segments[1];
        context = Some(ContextName::parse_lenient(name).ok_or_else(|| BadContext(name.clone()))?);
        segments.drain(..2);
        // Several slashes count as one, as at the beginning of a path.
        let empty = segments.iter().take_while(|segment| segment.is_empty()).count();
        segments.drain(..empty);
    }
    let Some(context) = context else { return Ok((segments, None)) };
    if context.is_default() {
        return Ok((segments, Some(ContextPrefix(DEFAULT_CONTEXT.to_owned()))));
    }
    let prefix = ContextPrefix(context.qualified());
    if segments.is_empty() {
        segments = vec![CONTEXTS.to_owned(), prefix.0.clone()];
    } else {
        prefix.qualify_subjects(&mut segments);
    }
    Ok((segments, Some(prefix)))
}

impl ContextPrefix {
    /// Returns the context in the query parameter `context`, which applies to the subjects in the request body. Returns
    /// `None` if the parameter is absent or names the default context.
    pub(crate) fn of_query(query: &Query) -> Result<Option<Self>, BadContext> {
        let name = query.text(&CONTEXT);
        let context = ContextName::parse_lenient(&name).ok_or(BadContext(name))?;
        Ok((!context.is_default()).then(|| Self(context.qualified())))
    }

    /// Puts the subjects in a path into this context. A subject is the segment after `subjects`, after `deks`, or after
    /// a leading `config` or `mode` (rest-api.md §2.4, rules 2 and 3). A lone `config` or `mode` gets the context
    /// appended, and paths below `config/validation` stay as they are.
    fn qualify_subjects(&self, segments: &mut Vec<String>) {
        if matches!(&segments[..], [config, validation, _, ..] if config == "config" && validation == "validation") {
            return;
        }
        let is_scope = |segment: &str| matches!(segment, "config" | "mode");
        let mut is_subject = false;
        for (at, segment) in segments.iter_mut().enumerate() {
            if is_subject {
                self.qualify(segment);
                is_subject = false;
            } else {
                is_subject = matches!(segment.as_str(), "subjects" | "deks") || (at == 0 && is_scope(segment));
            }
        }
        if let [only] = segments.as_slice()
            && is_scope(only)
        {
            segments.push(self.0.clone());
        }
    }

    /// Prefixes a subject's name with this context, unless the name has a context already.
    pub(crate) fn qualify(&self, name: &mut String) {
        if !name.starts_with(":.") && !name.starts_with(":*:") {
            name.insert_str(0, &self.0);
        }
    }

    /// Applies the context of a path that began with `/contexts/{context}` to the query parameters that hold subjects
    /// or a context (rest-api.md §2.4, rule 5). `segments` is the rest of the path. The default context only sets the
    /// `subjectPrefix` of a list that has none.
    pub(crate) fn rewrite_query(&self, method: &Method, segments: &[String], query: &mut Query) {
        let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
        let is_list = matches!(segments.as_slice(), ["schemas" | "search" | "subjects"] | ["x", "drafts" | "subjects"]);
        if is_list && query.first(&SUBJECT_PREFIX).is_none() {
            query.set(&SUBJECT_PREFIX, self.0.clone());
        }
        if self.0 == DEFAULT_CONTEXT {
            return;
        }

        match segments.as_slice() {
            ["schemas", "ids", ..] | ["x", "encode" | "decode"] => {
                let mut subject = query.text(&SUBJECT);
                self.qualify(&mut subject);
                query.set(&SUBJECT, subject);
            }
            ["schemas" | "search" | "subjects"] | ["x", "drafts"] | ["keks", ..] => {
                query.change(&SUBJECT_PREFIX, |prefix| self.qualify(prefix));
                if query.first(&SUBJECT_PREFIX).is_none() {
                    query.set(&SUBJECT_PREFIX, self.0.clone());
                }
            }
            ["x", "subjects"] => {
                query.change(&SUBJECT_PREFIX, |prefix| self.qualify(prefix));
                query.change(&SUBJECT, |subject| self.qualify(subject));
            }
            ["dek-registry", _, "keks"] => query.change(&SUBJECT_PREFIX, |prefix| self.qualify(prefix)),
            ["config", "validation", _, ..] | ["dek-registry", _, "keks", _, "deks"] => {
                query.set(&CONTEXT, self.0.clone());
            }
            ["x", "audit"] => query.change(&SUBJECT, |subject| self.qualify(subject)),
            // `associations:batchMutate` as well.
            [first, ..] if first.starts_with("associations") => {
                if matches!(*method, Method::POST | Method::PUT | Method::PATCH) {
                    query.set(&CONTEXT, self.0.clone());
                }
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::parameters::Parameter;
    use crate::protocol::path::segments;
    use crate::protocol::shape::Shape;

    static OTHER: Parameter = Parameter { name: "other", shape: Shape::Text, meaning: "" };

    /// Applies the context prefix to a request, and returns the result as text, such as
    /// `/[subjects] subjectPrefix=:.c:`.
    fn rewritten(method: &Method, path: &str, query: &str) -> String {
        let (segments, prefix) = rewrite(segments(path).unwrap()).unwrap();
        let mut parameters = Query::parse(query).unwrap();
        if let Some(prefix) = prefix {
            prefix.rewrite_query(method, &segments, &mut parameters);
        }
        let path: Vec<String> = segments.iter().map(|segment| format!("/[{segment}]")).collect();
        let query = [&SUBJECT, &SUBJECT_PREFIX, &CONTEXT, &OTHER].map(|parameter| {
            let values: Vec<&str> = parameters.all(parameter).collect();
            if values.is_empty() { String::new() } else { format!(" {}={}", parameter.name, values.join(",")) }
        });
        path.concat() + &query.concat()
    }

    #[test]
    fn paths() {
        for (path, expected) in [
            ("/subjects/s", "/[subjects]/[s]"),
            ("/", ""),
            ("/contexts", "/[contexts]"),
            ("/contexts/", "/[contexts]"),
            ("//contexts/c", "/[contexts]/[:.c:]"),
            ("/contexts/c", "/[contexts]/[:.c:]"),
            ("/contexts/.c/", "/[contexts]/[:.c:]"),
            ("/contexts/:.c:", "/[contexts]/[:.c:]"),
            ("/contexts/%3A.c%3A", "/[contexts]/[:.c:]"),
            ("/contexts/.", ""),
            ("/contexts/:.:", ""),
            ("/contexts/c/contexts", "/[contexts]"),
            ("/contexts/c/contexts/d", "/[contexts]/[:.d:]"),
            ("/contexts/c/contexts/d/subjects/s", "/[subjects]/[:.d:s]"),
            ("/contexts/c/subjects/s", "/[subjects]/[:.c:s]"),
            ("/contexts/.c/subjects/s/versions/1/schema", "/[subjects]/[:.c:s]/[versions]/[1]/[schema]"),
            ("/contexts/:.c:/subjects/s/", "/[subjects]/[:.c:s]"),
            ("/contexts/c//subjects/s", "/[subjects]/[:.c:s]"),
            ("/contexts/./subjects/s", "/[subjects]/[s]"),
            ("/contexts/:.:/subjects/s", "/[subjects]/[s]"),
            ("/contexts/./subjects/:.d:s", "/[subjects]/[:.d:s]"),
            ("/contexts/c/subjects/:.d:s", "/[subjects]/[:.d:s]"),
            ("/contexts/c/subjects/%3A.d%3As", "/[subjects]/[:.d:s]"),
            ("/contexts/c/subjects/:*:s", "/[subjects]/[:*:s]"),
            ("/contexts/c/subjects/:d:s", "/[subjects]/[:.c::d:s]"),
            ("/contexts/c/subjects/subjects/versions", "/[subjects]/[:.c:subjects]/[versions]"),
            ("/contexts/c/subjects/config", "/[subjects]/[:.c:config]"),
            ("/contexts/c/subjects/a%2Fb%25%3A/versions", "/[subjects]/[:.c:a/b%:]/[versions]"),
            ("/contexts/slash%2Fin%2Fmiddle/subjects/s", "/[subjects]/[:.slash/in/middle:s]"),
            ("/contexts/100%25/subjects/s", "/[subjects]/[:.100%:s]"),
            ("/contexts/c/compatibility/subjects/s/versions/1", "/[compatibility]/[subjects]/[:.c:s]/[versions]/[1]"),
            ("/contexts/c/config", "/[config]/[:.c:]"),
            ("/contexts/c/config/", "/[config]/[:.c:]"),
            ("/contexts/c/config/s", "/[config]/[:.c:s]"),
            ("/contexts/c/mode", "/[mode]/[:.c:]"),
            ("/contexts/c/mode/s", "/[mode]/[:.c:s]"),
            ("/contexts/c/mode/:.d:", "/[mode]/[:.d:]"),
            ("/contexts/./config", "/[config]"),
            ("/contexts/.__GLOBAL/config", "/[config]/[:.__GLOBAL:]"),
            ("/contexts/c/x/config/s", "/[x]/[config]/[s]"),
            ("/contexts/c/schemas/guids/g", "/[schemas]/[guids]/[g]"),
            ("/contexts/c/schemas/types", "/[schemas]/[types]"),
            ("/contexts/c/v1/metadata/id", "/[v1]/[metadata]/[id]"),
            ("/contexts/c/associations/subjects/s", "/[associations]/[subjects]/[:.c:s]"),
            ("/contexts/c/associations/resources/-/t", "/[associations]/[resources]/[-]/[t]"),
            ("/contexts/c/dek-registry/v1/keks/k", "/[dek-registry]/[v1]/[keks]/[k]"),
            ("/contexts/c/dek-registry/v1/keks/k/deks/s", "/[dek-registry]/[v1]/[keks]/[k]/[deks]/[:.c:s]"),
        ] {
            assert_eq!(rewritten(&Method::DELETE, path, ""), expected, "{path}");
        }
    }

    #[test]
    fn parameters() {
        for (method, path, query, expected) in [
            (Method::GET, "/contexts/c/schemas/ids/5", "", "/[schemas]/[ids]/[5] subject=:.c:"),
            (Method::GET, "/contexts/c/schemas/ids/5", "subject=s", "/[schemas]/[ids]/[5] subject=:.c:s"),
            (Method::GET, "/contexts/c/schemas/ids/5", "subject=s&subject=t", "/[schemas]/[ids]/[5] subject=:.c:s"),
            (Method::GET, "/contexts/c/schemas/ids/5", "subject=:.d:s", "/[schemas]/[ids]/[5] subject=:.d:s"),
            (Method::GET, "/contexts/c/schemas/ids/5", "subject=%3A*%3As", "/[schemas]/[ids]/[5] subject=:*:s"),
            (Method::GET, "/contexts/c/schemas/ids/5/schema", "", "/[schemas]/[ids]/[5]/[schema] subject=:.c:"),
            (Method::GET, "/contexts/./schemas/ids/5", "", "/[schemas]/[ids]/[5]"),
            (Method::GET, "/contexts/c/subjects", "", "/[subjects] subjectPrefix=:.c:"),
            (Method::GET, "/contexts/c/subjects/", "", "/[subjects] subjectPrefix=:.c:"),
            (Method::GET, "/contexts/:.:/subjects", "", "/[subjects] subjectPrefix=:.:"),
            (Method::GET, "/contexts/c/schemas", "subjectPrefix=fo", "/[schemas] subjectPrefix=:.c:fo"),
            (Method::GET, "/contexts/c/schemas", "subjectPrefix=:*:", "/[schemas] subjectPrefix=:*:"),
            (Method::GET, "/contexts/c/schemas", "subjectPrefix=", "/[schemas] subjectPrefix=:.c:"),
            (
                Method::GET,
                "/contexts/c/subjects",
                "subjectPrefix=a&other=1&subjectPrefix=:.d:b",
                "/[subjects] subjectPrefix=:.c:a,:.d:b other=1",
            ),
            (
                Method::GET,
                "/contexts/c/subjects/s/versions",
                "subjectPrefix=a",
                "/[subjects]/[:.c:s]/[versions] subjectPrefix=a",
            ),
            (Method::GET, "/contexts/c/keks", "", "/[keks] subjectPrefix=:.c:"),
            (Method::GET, "/contexts/c/dek-registry/v1/keks", "", "/[dek-registry]/[v1]/[keks]"),
            (
                Method::GET,
                "/contexts/c/dek-registry/v1/keks",
                "subjectPrefix=s",
                "/[dek-registry]/[v1]/[keks] subjectPrefix=:.c:s",
            ),
            (Method::POST, "/contexts/c/associations", "", "/[associations] context=:.c:"),
            (Method::POST, "/contexts/c/associations", "context=d&other=1", "/[associations] context=:.c: other=1"),
            (Method::PUT, "/contexts/c/associations/resources/r", "", "/[associations]/[resources]/[r] context=:.c:"),
            (Method::POST, "/contexts/c/associations:batchMutate", "", "/[associations:batchMutate] context=:.c:"),
            (Method::GET, "/contexts/c/associations/resources/r", "", "/[associations]/[resources]/[r]"),
            (Method::DELETE, "/contexts/c/associations/resources/r", "", "/[associations]/[resources]/[r]"),
            (Method::POST, "/contexts/./associations", "context=d", "/[associations] context=d"),
            (Method::GET, "/contexts/./subjects", "", "/[subjects] subjectPrefix=:.:"),
            (Method::GET, "/contexts/:.:/subjects", "subjectPrefix=a", "/[subjects] subjectPrefix=a"),
            (Method::GET, "/contexts/c/schemas/types", "subject=s", "/[schemas]/[types] subject=s"),
        ] {
            assert_eq!(rewritten(&method, path, query), expected, "{method} {path}?{query}");
        }
    }

    #[test]
    fn a_colon_within_is_refused() {
        for (path, name) in [
            ("/contexts/a:b/subjects", "a:b"),
            ("/contexts/:.c:s/subjects", ":.c:s"),
            ("/contexts/::c::/schemas/types", "::c::"),
            ("/contexts/a%3Ab", "a:b"),
            ("/contexts/c/contexts/a:b", "a:b"),
        ] {
            assert_eq!(rewrite(segments(path).unwrap()), Err(BadContext(name.to_owned())), "{path}");
        }
    }
}
