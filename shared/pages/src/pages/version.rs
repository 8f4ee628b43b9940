//! Renders the tabs of a version, and handles the forms that deprecate, disable or enable it.

use super::linked_fields;
use crate::address::PageName;
use crate::api::answers::StoredVersion;
use crate::api::name_of;
use crate::error::PageError;
use crate::html::controls::{hidden, post};
use crate::html::notice::SuccessNotice;
use crate::html::{code, links, verdicts};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_access::Action;
use registrar_client::calls;
use registrar_codecs::{SchemaId, SchemaKey, hex};
use registrar_explain::affected;
use registrar_explain::deprecations::ImportStates;
use registrar_explain::exposure::LatestChange;

/// The longest example message, in hex, that gets a link to the decoder. A longer one would not fit into the URL.
const MAX_LINKED_BYTES: usize = 2_000;

/// Renders the chosen tab of a version. The default is the tree of its fields.
pub(super) async fn view(page: &Page<'_>, stored: &StoredVersion, view_name: &str) -> Result<Markup, PageError> {
    let content = &stored.content;
    Ok(match view_name {
        "text" => html! {
            (code::schema(page, content))
            @for (label, value) in [("Metadata", &content.metadata), ("Rule set", &content.rule_set)] {
                @if let Some(value) = value {
                    h2 { (label) }
                    (code::json(page, label, value))
                }
            }
        },
        "stored" => {
            html! {
                p.muted {
                    "This is the text that clients get, byte for byte."
                    @if let Some(guid) = &content.guid {
                        " Its guid is " a href=(page.to_here(PageName::Lookup).with("q", guid)) { (guid) } "."
                    }
                }
                (code::long(page, "Stored text", &content.schema))
            }
        }
        "example" => example(page, stored).await?,
        _ => linked_fields::of(page, stored).await?,
    })
}

/// Renders the note of a deprecated or disabled version, and a warning for each such version that it imports.
pub(super) async fn deprecations(page: &Page<'_>, stored: &StoredVersion) -> Result<Markup, PageError> {
    let references: Vec<_> = stored.content.references.iter().map(|one| (one.subject.as_str(), one.version)).collect();
    let imports = ImportStates::default().deprecated_behind(&page.api, &stored.subject, &references).await?;
    Ok(html! {
        @if let (Some(state), Some(note)) = (&stored.state, &stored.state_note) {
            p.notice.warn { "This version is " (state.to_lowercase()) ": " bdi { (note) } }
        }
        @for import in imports {
            p.notice.warn {
                "It imports " (links::subject(page, &import.subject)) ", version " (import.version) ", which is " (import.state)
                @if let Some(note) = &import.note { ": " bdi { (note) } } @else { "." }
            }
        }
    })
}

/// Shows the page that asks the visitor to confirm that a version is to be disabled, or with `state=DEPRECATED` that it
/// is to be deprecated. It names the subjects that import the version.
pub(crate) async fn confirm_state(page: &Page<'_>) -> PageResult {
    let subject = page.fields.subject()?;
    let number: u32 = page.fields.needed("version")?;
    page.require_permission(Action::ChangeVersionState, &subject)?;
    if !page.api.summary(&subject).await?.versions.contains(&number) {
        return Err(PageError::new(http::StatusCode::NOT_FOUND, "The subject has no such live version."));
    }

    let state = page.fields.one_of("state", &["DEPRECATED", "DISABLED"])?.unwrap_or("DISABLED");
    let disables = state == "DISABLED";
    let verb = if disables { "Disable" } else { "Deprecate" };

    let importers = affected::referrers(&page.api, &subject, Some(number.to_string()), false).await?;
    let form = html! {
        (hidden("subject", &subject))
        (hidden("version", &number))
        (crate::html::controls::text_field("Note for its users", "note", ""))
        div.actions {
            button.danger[disables] name="state" value=(state) { (verb) }
            a.button.quiet href=(page.to_version(&subject, number)) { "Cancel" }
        }
    };
    let question = html! {
        div.card.narrow {
            @if disables {
                p { "Producers that use " (links::version(page, &subject, number)) " will fail. You can enable it again." }
                p {
                    "Consoles such as Kafbat UI and AKHQ also fail on a disabled version, and so do Spring Cloud Stream's consumers. "
                    "To only warn its users, deprecate it instead."
                }
                (super::delete::encryption_warning(page, &subject, Some(number)).await?)
            } @else {
                p { "Clients can go on using " (links::version(page, &subject, number)) ", and responses about it get a warning. You can enable it again." }
            }
            @if importers.is_empty() {
                p.muted { "No subject" (page.limit_of_permissions()) " imports this version." }
            } @else {
                div.notice.warn {
                    (verdicts::messages(page, &importers))
                    @if disables { p { (affected::DISABLED_IMPORT) } }
                    p { a href=(page.to_version(&subject, number).with("view", "references")) { "See all referrers" } }
                }
            }
            (post(page, PageName::State, &form))
        }
    };
    Ok(page.show(&format!("{verb} a version of {subject}"), &question))
}

async fn example(page: &Page<'_>, stored: &StoredVersion) -> Result<Markup, PageError> {
    let codec = page.api.codec(stored.subject.context(), &stored.content).await?;
    let value = codec.example().map_err(PageError::unfit)?;
    let rules = page.api.write_rules(stored.subject.context(), &stored.content).await?;
    if let Some(why) = rules.refusal() {
        return Ok(html! {
            (code::json(page, "Example", &value))
            p.notice { "Its bytes are not shown: " (why) "." }
        });
    }
    let id = SchemaId::new(stored.id.into()).ok_or_else(|| PageError::unfit("The version has no valid id."))?;
    let message = hex::print(&codec.encode(&value, None).map_err(PageError::unfit)?.with_prefix(SchemaKey::Id(id)));
    let decoder = page.to(PageName::Decode).within(stored.subject.context());
    Ok(html! {
        p.muted { "A message that fits the schema. Its values are made up." }
        @if let [first, _, ..] = codec.message_types()[..] {
            p.muted { "It is a " code { (first) } ", the first of the file's " (codec.message_types().len()) " messages." }
        }
        (code::json(page, "Example", &value))
        h2 { "On the wire" }
        @if let Some(warning) = rules.warning() { p.notice { "Note that " (warning) "." } }
        (code::long(page, "Example in hex", &message))
        @if message.len() <= MAX_LINKED_BYTES {
            p {
                a href=(decoder.with("message", &message)) { "Open it in the decoder" }
            }
        }
    })
}

/// Handles the posted form that deprecates, disables or enables a version.
pub(crate) async fn change(page: &Page<'_>) -> PageResult {
    let subject = page.fields.subject()?;
    let number = page.fields.needed("version")?;
    let state = page.fields.text("state");
    let change = Box::pin(LatestChange::by_state(&page.api, &subject, number, state)).await?;
    if let Some(question) = super::exposure::unconfirmed(page, &change.exposures, &page.to_version(&subject, number))? {
        return Ok(question);
    }

    let call = match page.fields.given("note") {
        Some(note) => calls::set_noted_state(name_of(&subject), number, state, note),
        None => calls::set_state(name_of(&subject), number, state),
    };
    page.api.change(change.permit(call)).await?;
    Ok(SuccessNotice::Saved.at(page.to_version(&subject, number)))
}
