//! The subjects that a `pom.xml` lists for the registry plug-ins of Confluent and Apicurio.

use super::build_subjects::ListedSubject;
use xmlparser::{ElementEnd, Error, Token, Tokenizer};

/// How many properties may lead to each other.
const MAX_EXPANSIONS: usize = 8;

/// The text of an element, with the names of the elements that lead to it.
struct Leaf<'a> {
    path: Vec<&'a str>,
    /// Where the element around it begins, which tells its siblings.
    parent: usize,
    text: &'a str,
}

pub(super) fn listed_subjects(pom: &str) -> Result<Vec<ListedSubject>, Error> {
    let leaves = leaves(pom)?;
    let mut listed = Vec::new();
    for leaf in &leaves {
        let subject = match leaf.path[..] {
            // An element's name cannot have these signs.
            [.., "configuration", "subjects", name] => name.replace("_x2F", "/").replace("_x3A", ":"),
            [.., "artifacts", "artifact", "file"] => {
                let is_id = |other: &&Leaf<'_>| other.parent == leaf.parent && other.path.ends_with(&["artifactId"]);
                let Some(id) = leaves.iter().find(is_id) else { continue };
                expand(id.text, &leaves)
            }
            _ => continue,
        };
        listed.push(ListedSubject { subject, path: expand(leaf.text, &leaves) });
    }
    Ok(listed)
}

fn leaves(xml: &str) -> Result<Vec<Leaf<'_>>, Error> {
    let mut open = Vec::new();
    let mut leaves = Vec::new();
    for token in Tokenizer::from(xml.trim_start()) {
        match token? {
            Token::ElementStart { local, .. } => open.push(local),
            Token::ElementEnd { end: ElementEnd::Close(..) | ElementEnd::Empty, .. } => _ = open.pop(),
            Token::Text { text } | Token::Cdata { text, .. } if !text.trim().is_empty() => {
                let [.., parent, _] = open[..] else { continue };
                let path = open.iter().map(xmlparser::StrSpan::as_str).collect();
                leaves.push(Leaf { path, parent: parent.start(), text: text.as_str().trim() });
            }
            _ => {}
        }
    }
    Ok(leaves)
}

/// Replaces the properties that the file itself defines.
fn expand(text: &str, leaves: &[Leaf<'_>]) -> String {
    let mut text = text.to_owned();
    for _ in 0..MAX_EXPANSIONS {
        let Some((before, rest)) = text.split_once("${") else { break };
        let Some((name, after)) = rest.split_once('}') else { break };
        let Some(property) = leaves.iter().find(|leaf| leaf.path.ends_with(&["properties", name])) else { break };
        text = format!("{before}{}{after}", property.text);
    }
    text
}
