//! The routes that manage content rules (checks of new schemas), and the dry run of a registration. They are not in
//! Confluent's API (`docs/guides/content-rules.md`).

use super::bodies::{CONTENT_RULE_REQUEST, read};
use super::validation::show_validation;
use crate::endpoints::common::schema_request::{SCHEMA_EXAMPLE, SCHEMA_REQUEST};
use crate::endpoints::common::{pending, schema_request};
use crate::protocol::context_prefix::BadContext;
use crate::protocol::dry_run::{self, DRY_RUN};
use crate::protocol::parameters::{ALLOW_PLAIN, FORCE_REGISTER, NORMALIZE, Parameter, texts};
use crate::protocol::read::BodyError;
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Named, Text};
use crate::protocol::{operation_id, warnings};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{ContentRuleExists, ContentRuleNotFound, Denied, InvalidContentRule, SchemaTooLarge};
use registrar_model::{ContentRule, ContextName, Subject, SubjectGlob};
use registrar_registry::{PRESETS, Preset, RegisterOptions, RuleTrial};

const GROUP: &str = "Content rules";
const EXAMPLE: &str = r#"{"name":"small","rule_type":"MaxSize","config":{"max_bytes":102400},"subjects":["orders-*"]}"#;

pub(crate) static LIST: Route = Route::get(
    "/config/validation/rules",
    &list,
    RouteInfo {
        id: "listContentRules",
        rule: AccessRule::Registry(Action::ReadConfig),
        group: GROUP,
        summary: "List the content rules",
        activity: "reading content rules",
        success: Success::json("The rules, by name.", List(&Named(api::ContentRule::NAME))),
    },
)
.details("Only in registrar. They are the rules of the whole registry, also below the prefix of a context. A caller sees those that can apply to the subjects of its grants.");

async fn list(call: Call) -> HandlerResult {
    all(&call.registry().content_rules().await?)
}

fn all(rules: &[ContentRule]) -> HandlerResult {
    json(&rules.iter().map(api::ContentRule::from).collect::<Vec<_>>())
}

pub(crate) static ADD: Route = Route::post(
    "/config/validation/rules",
    &add,
    RouteInfo {
        id: "addContentRule",
        rule: AccessRule::Registry(Action::UpdateConfig),
        group: GROUP,
        summary: "Add a content rule",
        activity: "changing a content rule",
        success: Success::json("The rule.", Named(api::ContentRule::NAME)),
    },
)
.details("Only in registrar. It holds for every registration that commits later. The same rule again changes nothing.")
.writes()
.query(&[&RULE_CONTEXT, &DRY_RUN, &TRIED_SUBJECTS])
.body(&CONTENT_RULE_REQUEST, EXAMPLE)
.errors(&[ContentRuleExists, InvalidContentRule, Denied, SchemaTooLarge]);

async fn add(call: Call) -> HandlerResult {
    let rule = call.read("addContentRule.request", |body| read(body, None))?;
    if dry_run::is_asked(&call.query) { try_out(&call, rule).await } else { set(&call, rule, false).await }
}

const MAX_TRIED: usize = 100;
static TRIED_SUBJECTS: Parameter =
    texts("subject", "With `dryRun`, up to 100 subjects to whose latest versions the rule is applied.");

/// Responds with a rule that is not stored, and with what it says about the subjects of the query.
async fn try_out(call: &Call, mut rule: ContentRule) -> HandlerResult {
    let subjects: Vec<_> = call.query.all(&TRIED_SUBJECTS).map(Subject::parse).collect();
    if subjects.len() > MAX_TRIED {
        return Err(RequestError::BadRequest(format!(
            "Query parameter 'subject' is given more than {MAX_TRIED} times"
        )));
    }
    let context = confine(call, &mut rule)?;
    let trials = call.registry().try_content_rule(context.as_ref(), &rule, &subjects).await?;
    json(&api::ContentRule { trials: Some(trials.iter().map(show_trial).collect()), ..api::ContentRule::from(&rule) })
}

fn show_trial(RuleTrial { subject, violations }: &RuleTrial) -> api::RuleTrial {
    let message = violations.iter().flatten().next().map(|violation| match &violation.path {
        Some(path) => format!("{path}: {}", violation.message),
        None => violation.message.clone(),
    });
    api::RuleTrial { subject: subject.to_string(), message, unjudged: violations.is_none() }
}

static RULE_CONTEXT: Parameter = Parameter {
    name: "context",
    shape: Text,
    meaning: "The context of the `subjects` that name none; without `subjects` the rule holds for all of it. A rule that reaches \
              outside it is neither stored, replaced nor deleted. The prefix of a context sets it.",
};

fn context(call: &Call) -> Result<Option<ContextName>, RequestError> {
    let parsed = |name: &str| {
        ContextName::parse_lenient(name).ok_or_else(|| RequestError::BadRequest(BadContext(name.to_owned()).message()))
    };
    call.query.all(&RULE_CONTEXT).next().map(parsed).transpose()
}

/// Confines `rule` to the context of the request, and returns that. If there is one, as when the client's base URL ends in
/// `/contexts/x`, subject patterns that name no context get that one. A rule without patterns then applies to all
/// subjects of that context.
fn confine(call: &Call, rule: &mut ContentRule) -> Result<Option<ContextName>, RequestError> {
    let context = context(call)?;
    if let Some(context) = &context {
        if rule.subjects.is_empty() {
            rule.subjects.push(SubjectGlob("*".to_owned()));
        }
        for glob in rule.subjects.iter_mut().filter(|glob| glob.qualified().is_none()) {
            glob.0 = format!(":{}:{}", context.as_str(), glob.0);
        }
    }
    Ok(context)
}

/// Stores a content rule and responds with it.
async fn set(call: &Call, mut rule: ContentRule, replaces: bool) -> HandlerResult {
    let context = confine(call, &mut rule)?;
    call.registry().set_content_rule(context.as_ref(), &rule, replaces).await?;
    json(&api::ContentRule::from(&rule))
}

pub(crate) static GET: Route = Route::get(
    "/config/validation/rules/{ruleName}",
    &get,
    RouteInfo {
        id: "getContentRule",
        rule: AccessRule::Registry(Action::ReadConfig),
        group: GROUP,
        summary: "Read a content rule",
        activity: "reading content rules",
        success: Success::json("The rule.", Named(api::ContentRule::NAME)),
    },
)
.details("Only in registrar.")
.errors(&[ContentRuleNotFound]);

async fn get(call: Call) -> HandlerResult {
    json(&api::ContentRule::from(&call.registry().content_rule(call.param("ruleName")).await?))
}

pub(crate) static PUT: Route = Route::put(
    "/config/validation/rules/{ruleName}",
    &put,
    RouteInfo {
        id: "setContentRule",
        rule: AccessRule::Registry(Action::UpdateConfig),
        group: GROUP,
        summary: "Add or replace a content rule",
        activity: "changing a content rule",
        success: Success::json("The rule.", Named(api::ContentRule::NAME)),
    },
)
.details("Only in registrar. The body is the whole rule.")
.query(&[&RULE_CONTEXT])
.body(&CONTENT_RULE_REQUEST, EXAMPLE)
.errors(&[InvalidContentRule, Denied, SchemaTooLarge]);

async fn put(call: Call) -> HandlerResult {
    let rule = call.read("setContentRule.request", |body| read(body, Some(call.param("ruleName"))))?;
    set(&call, rule, true).await
}

pub(crate) static DELETE: Route = Route::delete(
    "/config/validation/rules/{ruleName}",
    &delete,
    RouteInfo {
        id: "deleteContentRule",
        rule: AccessRule::Registry(Action::UpdateConfig),
        group: GROUP,
        summary: "Delete a content rule",
        activity: "deleting a content rule",
        success: Success::nothing("The rule is deleted."),
    },
)
.details("Only in registrar.")
.query(&[&RULE_CONTEXT])
.errors(&[ContentRuleNotFound, InvalidContentRule, Denied]);

async fn delete(call: Call) -> HandlerResult {
    call.registry().delete_content_rule(context(&call)?.as_ref(), call.param("ruleName")).await?;
    Ok(HandlerOutput::with(""))
}

pub(crate) static LIST_PRESETS: Route = Route::get(
    "/config/validation/presets",
    &presets,
    RouteInfo {
        id: "listContentRulePresets",
        rule: AccessRule::Registry(Action::ReadConfig),
        group: GROUP,
        summary: "List the presets of content rules",
        activity: "listing presets",
        success: Success::json("The rule that each preset adds.", List(&Named(api::ContentRule::NAME))),
    },
)
.details("Only in registrar. None is in force until it is added as a rule, with the member `preset`.")
.without_table();

async fn presets(_: Call) -> HandlerResult {
    all(&PRESETS.iter().filter_map(Preset::rule).collect::<Vec<_>>())
}

pub(crate) static VALIDATE: Route = Route::post(
    "/subjects/{subject}/validate",
    &validate,
    RouteInfo {
        id: operation_id::VALIDATE_SCHEMA,
        rule: AccessRule::Subject(Action::CheckCompatibility),
        group: GROUP,
        summary: "Try a registration without making it",
        activity: "validating a schema",
        success: Success::json(
            "The result that the registration would have, even if it would be refused.",
            Named(api::Validation::NAME),
        ),
    },
)
.details(
    "Only in registrar. It takes the steps of a registration and writes nothing: parsing, content rules, \
     references, compatibility. It does not ask whether the caller has `registerSchema`.",
)
.query(&[&NORMALIZE, &FORCE_REGISTER, &ALLOW_PLAIN])
.body(&SCHEMA_REQUEST, SCHEMA_EXAMPLE);

async fn validate(call: Call) -> HandlerResult {
    let subject = call.subject();
    let (request, pending) = call.read("validate.request", |body| {
        Ok::<_, BodyError>((schema_request::read(body)?, pending::read(body, subject.context())?))
    })?;
    let normalize = call.query.flag(&NORMALIZE);
    let force = call.query.flag(&FORCE_REGISTER);
    let allow_plain = call.query.flag(&ALLOW_PLAIN);
    let options = RegisterOptions { normalize, force, allow_plain, ..RegisterOptions::default() };
    let used_pending = pending.is_some().then_some(true);
    let pending = pending.unwrap_or_default();
    let compares = !force && !pending.force;
    let validation = call.registry().validate_after(pending, &subject, request, options).await?;
    let warning = validation.outcome.as_ref().ok().and_then(warnings::about_losses);
    let body =
        api::Validation { used_pending, ..show_validation(validation, compares, |failure| call.refusal(failure)) };
    Ok(HandlerOutput { warning, ..json(&body)? })
}
