//! The subjects that a `build.gradle` or `build.gradle.kts` lists for the plug-in `kafka-schema-registry-gradle-plugin`.

use super::build_subjects::ListedSubject;
use registrar_explain::{Token, tokens};

/// The script is not run, so only calls such as `subject("orders-value", "src/main/avro/order.avsc")` count.
pub(super) fn listed_subjects(script: &str) -> Vec<ListedSubject> {
    let tokens = tokens(script);
    let mut listed = Vec::new();
    for (position, token) in tokens.iter().enumerate() {
        if token.is_quoted() || !token.text.eq_ignore_ascii_case("subject") {
            continue;
        }
        let ends_call =
            |token: &&Token<'_>| !token.is_quoted() && matches!(token.text, ")" | "}" | "subject" | "Subject");
        let mut arguments =
            tokens[position + 1..].iter().take_while(|token| !ends_call(token)).filter(|token| token.is_quoted());
        if let Some((subject, path)) = arguments.next().zip(arguments.next()) {
            listed.push(ListedSubject { subject: subject.text.to_owned(), path: path.text.to_owned() });
        }
    }
    listed
}
