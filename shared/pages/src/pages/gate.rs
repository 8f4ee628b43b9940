//! Takes a schema of a form or a draft through the gate, so that nothing harmful is stored until the visitor confirms
//! exactly its findings.

use super::assessment::{Assessment, Candidate, unjudged};
use crate::api::answers::{Content, Summary, Validation};
use crate::api::{name_of, none_if_not_found};
use crate::error::PageError;
use crate::html::notice::SuccessNotice;
use crate::page::Page;
use http::StatusCode;
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_client::calls;
use registrar_explain::Version;
use registrar_explain::judge::{Approvals, Cleared, Decision, NoEntries, Problem, Severity};
use registrar_explain::violations::refusing;
use registrar_http::ErrorCode;
use registrar_model::Subject;
use serde_json::{Value, json};

pub(super) const ACCEPT_FIELD: &str = "accept";

/// A schema that is judged against its subject, with the registry's own verdict.
pub(super) struct Judged<'a> {
    /// The subject, or its target if the name is an alias.
    pub(super) subject: Subject,
    pub(super) summary: Option<Summary>,
    pub(super) content: &'a Content,
    pub(super) validation: Validation,
    /// The registry's warning of lost data.
    pub(super) loss: Option<String>,
    /// Whether the content rules that refuse the schema allow force.
    are_rules_forceable: bool,
    /// The parsed schema and its assessment, or why there is none. `None` if no new version would come of it.
    pub(super) assessed: Option<Result<(Version, Assessment), PageError>>,
}

/// How much harm a schema does, which decides the colour of its verdict.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Harm {
    None,
    /// Values may be lost, but that is not proven, or the level is NONE.
    Possible,
    /// The schema is stored only if the visitor confirms its findings.
    Refused,
}

impl Harm {
    /// Returns the CSS class of a notice.
    pub(super) fn tone(self) -> &'static str {
        match self {
            Self::None => "good",
            Self::Possible => "warn",
            Self::Refused => "bad",
        }
    }
}

/// Returns the body of a dry run that assumes that the visitor may write.
pub(super) fn trial_body(content: &Content) -> Value {
    json!({
        "schemaType": content.schema_type.name(),
        "schema": content.schema,
        "references": content.references_json(),
        "metadata": content.metadata,
        "ruleSet": content.rule_set,
        "pending": {"permittedWriter": true, "allowPlain": true},
    })
}

impl<'a> Judged<'a> {
    /// Makes a dry run with `body`, which has the schema `content`, and judges that schema. Nothing is written.
    pub(super) async fn of(
        page: &Page<'_>,
        asked: &Subject,
        content: &'a Content,
        body: Value,
        normalize: bool,
    ) -> Result<Self, PageError> {
        let api = page.api.through_alias();
        let mut trial = calls::rules::validate(name_of(asked), body).flag("normalize", normalize);
        let (validation, loss) = api.fetch_with_loss(trial.clone()).await?;
        if validation.error_code == Some(ErrorCode::InvalidSchema.number()) {
            // The registry treats a reference that the visitor may not read as missing.
            let imports = page.api.texts(asked.context(), content).await;
            if let Err(error) = imports
                && error.is_denial()
            {
                return Err(error);
            }
        }

        let mut are_rules_forceable = false;
        if refusing(&validation).next().is_some() {
            trial.body.get_or_insert_default()["pending"] =
                json!({"force": true, "permittedWriter": true, "allowPlain": true});
            are_rules_forceable = api.fetch_with_loss(trial).await?.0.is_valid;
        }

        let (summary, unread) = match none_if_not_found(api.summary(asked).await) {
            Ok(summary) => (summary, None),
            Err(error) if error.is_denial() => (None, Some(error)),
            Err(error) => return Err(error),
        };

        let subject = summary.as_ref().map_or(asked, |summary| &summary.subject).clone();
        let mut judged = Self { subject, summary, content, validation, loss, are_rules_forceable, assessed: None };
        if !judged.is_invalid() && judged.validation.is_new != Some(false) {
            judged.assessed = Some(match unread {
                Some(error) => Err(error),
                None => match Box::pin(judged.assess(page)).await {
                    Err(error) => Err(error.for_form()?),
                    assessed => assessed,
                },
            });
        }
        Ok(judged)
    }

    async fn assess(&self, page: &Page<'_>) -> Result<(Version, Assessment), PageError> {
        let schema = page.api.comparable(self.subject.context(), self.content).await?;
        let assessment = Assessment::of(page, self.candidate(&schema)).await?;
        Ok((schema, assessment))
    }

    fn candidate<'s>(&'s self, schema: &'s Version) -> Candidate<'s> {
        Candidate { subject: &self.subject, summary: self.summary.as_ref(), content: self.content, schema }
    }

    /// Returns whether the registry cannot parse the schema.
    pub(super) fn is_invalid(&self) -> bool {
        self.validation.error_code == Some(ErrorCode::InvalidSchema.number())
    }

    /// Returns the notice for a registration that has succeeded, which is `usual` if it has added a version.
    pub(super) fn notice(&self, usual: SuccessNotice) -> SuccessNotice {
        if self.validation.is_new == Some(false) { SuccessNotice::RegisteredAlready } else { usual }
    }

    fn is_incompatible(&self) -> bool {
        self.validation.is_compatible == Some(false)
    }

    fn needs_force(&self) -> bool {
        self.is_incompatible() || self.are_rules_forceable
    }

    /// Returns the number of the version that was compared, or 0 if the subject has none.
    pub(super) fn latest_version(&self) -> u32 {
        self.summary.as_ref().and_then(|summary| summary.latest_version).unwrap_or_default()
    }

    /// Returns the problems that the judge has found, without those that only the registry knows.
    fn own_problems(&self) -> Vec<Problem> {
        match &self.assessed {
            None => Vec::new(),
            Some(Ok((_, assessment))) => assessment.problems(),
            Some(Err(error)) => vec![unjudged(error, self.summary.as_ref())],
        }
    }

    fn problems(&self) -> Vec<Problem> {
        let mut problems = self.own_problems();
        if self.is_incompatible()
            && !problems.iter().any(|problem| problem.explained().is_some() && problem.severity().refuses())
        {
            problems.push(Problem::RefusedByRegistry(self.validation.errors.join(", ")));
        }
        let violations = refusing(&self.validation).cloned();
        problems.extend(violations.map(|violation| Problem::ContentRule {
            violation,
            found: None,
            is_forceable: self.are_rules_forceable,
        }));
        problems
    }

    /// Returns the harm of the change itself. The registry may refuse it for other reasons, such as a content rule.
    pub(super) fn harm(&self) -> Harm {
        let problems = self.own_problems();
        let may_harm =
            |problem: &Problem| problem.severity() == Severity::Warns || matches!(problem, Problem::Unjudged(..));
        if problems.iter().any(|problem| problem.severity().refuses()) {
            Harm::Refused
        } else if self.loss.is_some() || problems.iter().any(may_harm) {
            Harm::Possible
        } else {
            Harm::None
        }
    }

    fn decide(&self, approvals: &Approvals) -> Decision {
        // A browser changes the line ends of a text area.
        let change = json!([self.subject.to_string(), self.latest_version(), trial_body(self.content)])
            .to_string()
            .replace("\\r", "");
        let digest = ring::digest::digest(&ring::digest::SHA256, change.as_bytes());
        let digest: Vec<_> = digest.as_ref().iter().map(|byte| format!("{byte:02x}")).collect();
        approvals.decide(&self.problems().iter().collect::<Vec<_>>(), &NoEntries(&digest.concat()))
    }

    /// Returns the permission to write, or the error for a form whose findings the visitor has not confirmed.
    pub(super) fn cleared(&self, page: &Page<'_>) -> Result<Cleared, PageError> {
        match self.decide(&posted_approvals(page)?).cleared {
            Some(cleared) if self.needs_force() => Ok(cleared.forced()),
            Some(cleared) => Ok(cleared),
            None => Err(self.refusal()),
        }
    }

    fn refusal(&self) -> PageError {
        let Validation { error_code: code, message, .. } = &self.validation;
        match code.and_then(ErrorCode::from_number) {
            Some(ErrorCode::ContentRuleBroken) => {
                PageError { code: *code, ..PageError::unfit(message.as_deref().unwrap_or_default()) }
            }
            _ if self.is_incompatible() => {
                PageError { code: *code, ..PageError::new(StatusCode::CONFLICT, "") }.summarized()
            }
            _ => PageError::new(StatusCode::CONFLICT, "Nothing is stored until you confirm the findings below."),
        }
    }

    /// Renders the box with which the visitor confirms the findings, if they refuse the schema and can be approved.
    pub(super) fn confirmation(&self, page: &Page<'_>) -> Markup {
        let may_force = page.may_change(Action::RegisterUnchecked, Resource::Subject(&self.subject));
        let is_possible = !self.needs_force() || may_force || page.may_propose(&self.subject);
        html! {
            @if let Some(id) = self.decide(&Approvals::default()).offered_id().filter(|_| is_possible) {
                (confirmation_box(&id))
            }
        }
    }
}

/// Returns the approvals of the posted form.
pub(super) fn posted_approvals(page: &Page<'_>) -> Result<Approvals, PageError> {
    Ok(page.fields.given(ACCEPT_FIELD).map(str::parse).transpose().map_err(PageError::invalid)?.unwrap_or_default())
}

/// Renders the box whose tick gives the approval `id`.
pub(super) fn confirmation_box(id: &str) -> Markup {
    html! {
        label.choice {
            input type="checkbox" name=(ACCEPT_FIELD) value=(id);
            span { "I have read the findings, and this change is intended" }
        }
    }
}
