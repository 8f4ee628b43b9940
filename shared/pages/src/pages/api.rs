//! The API, rendered from our own OpenAPI document: all calls, one call, one type of body, or one error code.

use super::api_shapes::{members, prose, shape};
use crate::address::PageName;
use crate::error::PageError;
use crate::html::command;
use crate::html::controls::table;
use crate::html::notice::badge;
use crate::page::{Page, PageResult};
use http::StatusCode;
use maud::{Markup, html};
use registrar_client::calls;
use serde_json::Value;

const JSON: &str = "application/json";

/// A call in the document.
struct Operation<'a> {
    method: String,
    path: &'a str,
    about: &'a Value,
}

pub(crate) fn text<'a>(value: &'a Value, name: &str) -> &'a str {
    value[name].as_str().unwrap_or_default()
}

fn entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn resolved<'a>(document: &'a Value, value: &'a Value) -> &'a Value {
    text(value, "$ref").strip_prefix('#').and_then(|pointer| document.pointer(pointer)).unwrap_or(value)
}

pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let document: Value = page.api.fetch(calls::openapi()).await?;
    let by_path = entries(&document["paths"]).flat_map(|(path, calls)| entries(calls).map(move |call| (path, call)));
    let operations: Vec<_> =
        by_path.map(|(path, (method, about))| Operation { method: method.to_uppercase(), path, about }).collect();

    let unknown = || PageError::new(StatusCode::NOT_FOUND, "The API has no such operation, type or error code.");
    let back = html! {
        p {
            a href=(page.to_here(PageName::Api)) { "All operations" }
        }
    };

    if let Some(id) = page.fields.given("operation") {
        let operation = operations.iter().find(|one| one.about["operationId"] == id).ok_or_else(unknown)?;
        return Ok(page.show(
            text(operation.about, "summary"),
            &html! {
                (call(page, &document, operation))
                (back)
            },
        ));
    }

    if let Some(name) = page.fields.given("type") {
        let schema = document["components"]["schemas"].get(name).ok_or_else(unknown)?;
        return Ok(page.show(
            name,
            &html! {
                (prose(text(schema, "description")))
                (members(page, schema))
                (back)
            },
        ));
    }

    if let Some(code) = page.fields.number("error")? {
        return Ok(page.show(
            "An error code",
            &html! {
                (error(page, &document, &operations, code).ok_or_else(unknown)?)
                (back)
            },
        ));
    }

    Ok(page.show("API", &index(page, &document, &operations)))
}

fn index(page: &Page<'_>, document: &Value, operations: &[Operation<'_>]) -> Markup {
    let groups: Vec<_> = items(&document["tags"]).map(|tag| text(tag, "name")).collect();
    let anchor = |group: &str| group.replace(' ', "-");
    html! {
        (prose(text(&document["info"], "description")))
        (command::curl(page, &calls::openapi()))
        nav.actions aria-label="Groups of operations" {
            @for group in &groups {
                a.button.quiet href={ "#" (anchor(group)) } { (group) }
            }
        }
        @for group in groups {
            h2 id=(anchor(group)) { (group) }
            ({
                calls(
                    page,
                    group,
                    operations.iter().filter(|one| one.about["tags"][0] == group),
                )
            })
        }
    }
}

fn calls<'a>(page: &Page<'_>, label: &str, operations: impl Iterator<Item = &'a Operation<'a>>) -> Markup {
    let row = |one: &Operation<'_>| {
        let address = page.to_here(PageName::Api).with("operation", text(one.about, "operationId"));
        [
            html! {
                a href=(address) { (text(one.about, "summary")) }
            },
            html! {
                (badge(&one.method))
                " "
                code { (one.path) }
            },
        ]
    };
    html! {
        div.halves { (table(label, ["Operation", "Request"], operations.map(row))) }
    }
}

fn call(page: &Page<'_>, document: &Value, operation: &Operation<'_>) -> Markup {
    let Operation { method, path, about } = operation;
    let parameters: Vec<_> = items(&about["parameters"]).map(|one| resolved(document, one)).collect();
    let parameter = |one: &&Value| {
        [
            html! {
                code { (text(one, "name")) }
            },
            html! {
                (text(one, "in"))
            },
            shape(page, &one["schema"]),
            prose(text(one, "description")),
        ]
    };

    let response = |(status, one): (&String, &Value)| {
        let one = resolved(document, one);
        let body = one["content"][JSON].get("schema").map(|schema| shape(page, schema));
        [
            html! {
                a id={ "status-" (status) } href={ "#status-" (status) } { (status) }
            },
            body.unwrap_or_default(),
            prose(text(one, "description")),
        ]
    };

    let example = parameters.iter().fold((*path).to_owned(), |path, one| {
        let example = one.get("example").map(|value| value.as_str().map_or_else(|| value.to_string(), str::to_owned));
        example.map_or(path.clone(), |example| path.replace(&format!("{{{}}}", text(one, "name")), &example))
    });
    let body = about["requestBody"]["content"].get(JSON);

    html! {
        p.lead {
            (badge(method))
            " "
            code { (path) }
        }
        (prose(text(about, "description")))
        @if let Some(action) = about["x-action"].as_str() {
            p {
                "It needs the permission "
                code { (action) }
                "."
            }
        }
        ({
            command::curl_of(page, method, &example, body.map(|body| &body["example"]))
        })
        h2 { "Parameters" }
        ({
            table(
                "Parameters",
                ["Name", "In", "Type", "Meaning"],
                parameters.iter().map(parameter),
            )
        })
        @if let Some(body) = body {
            h2 { "Body: " (shape(page, &body["schema"])) }
            (members(page, resolved(document, &body["schema"])))
        }
        h2 { "Answers" }
        ({
            table(
                "Answers",
                ["Status", "Body", "Meaning"],
                entries(&about["responses"]).map(response),
            )
        })
    }
}

/// `None` if no call answers this code.
fn error(page: &Page<'_>, document: &Value, operations: &[Operation<'_>], code: u16) -> Option<Markup> {
    let names_code = |answer: &&Value| {
        items(&answer["content"][JSON]["schema"]["allOf"][1]["properties"]["error_code"]["enum"])
            .any(|one| *one == code)
    };
    let answer = |one: &Operation<'_>| {
        let mut answers = entries(&one.about["responses"]).map(|(_, answer)| resolved(document, answer));
        answers.find(names_code).map(|answer| text(answer, "description").to_owned())
    };
    let meaning = operations.iter().filter_map(answer).min_by_key(String::len)?;
    Some(html! {
        (prose(&meaning))
        h2 {
            "Operations that can return "
            a href=(page.to_here(PageName::Api).with("error", code)) { (code) }
        }
        ({
            calls(
                page,
                "Operations with this error",
                operations.iter().filter(|one| answer(one).is_some()),
            )
        })
    })
}
