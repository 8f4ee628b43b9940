//! What differs between two schemas: by field, and as obstacles to compatibility.

use super::controls::table;
use super::links;
use super::notice::badge;
use crate::comparison::Obstacle;
use crate::page::Page;
use maud::{Markup, html};
use registrar_formats::review::{Change, Direction};
use registrar_formats::{MAX_DIFFERENCE_BYTES, MAX_DIFFERENCES};
use registrar_model::Subject;

pub(crate) fn by_field(changes: &[Change]) -> Markup {
    let row = |Change { path, aspect, old, new }: &Change| {
        let kind = match (aspect, old) {
            (Some(_), _) => "changed",
            (None, Some(_)) => "removed",
            (None, None) => "added",
        };
        [
            html! {
                code { (path) }
            },
            html! {
                (badge(kind))
                @if let Some(aspect) = aspect {
                    " "
                    bdi { (aspect) }
                }
            },
            html! {
                @if let Some(old) = old {
                    del {
                        code { (old) }
                    }
                }
            },
            html! {
                @if let Some(new) = new {
                    ins {
                        code { (new) }
                    }
                }
            },
        ]
    };
    html! {
        @if changes.is_empty() {
            p { "No type or field differs." }
        } @else { ({
            table(
                "Changes by field",
                ["Field", "Change", "Before", "After"],
                changes.iter().map(row),
            )
        }) }
    }
}

pub(crate) fn obstacles(page: &Page<'_>, subject: &Subject, obstacles: &[&Obstacle]) -> Markup {
    let bytes: usize = obstacles.iter().map(|one| one.place.len() + one.description.len()).sum();
    html! {
        ul.findings {
            @for one in obstacles {
                li {
                    p {
                        @match one.direction {
                            Direction::Backward => {
                                "The new schema cannot read data of "
                                (links::version(page, subject, one.against))
                            }
                            Direction::Forward => {
                                "Readers of "
                                (links::version(page, subject, one.against))
                                " cannot read new data"
                            }
                        }
                        ", at "
                        code { (one.place) }
                        " "
                        span.badge.plain { (one.kind) }
                    }
                    p {
                        samp { (one.description) }
                    }
                    @if let Some(remedy) = &one.remedy {
                        p.remedy {
                            samp { (remedy) }
                        }
                    }
                }
            }
        }
        @if obstacles.len() >= MAX_DIFFERENCES || bytes >= MAX_DIFFERENCE_BYTES {
            p.muted { "There may be more obstacles than these." }
        }
    }
}
