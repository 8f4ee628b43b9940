//! Renders bar charts. Each bar is a link with its number as text, so a chart works with a screen reader and needs no
//! legend.

use crate::address::Address;
use maud::{Markup, html};

pub(crate) struct Bar {
    pub(crate) label: String,
    pub(crate) count: u64,
    /// The page to which the bar links. It lists what the bar counts.
    pub(crate) address: Address,
}

/// Returns a bar's length in percent of the longest bar. It rounds up, so that a bar that counts anything is visible.
fn percent(bar: &Bar, bars: &[Bar]) -> u64 {
    let most = bars.iter().map(|bar| bar.count).max().unwrap_or_default();
    bar.count.saturating_mul(100).div_ceil(most.max(1))
}

pub(crate) fn rows(label: &str, bars: &[Bar]) -> Markup {
    html! {
        ul.bars aria-label=(label) {
            @for bar in bars {
                li {
                    a href=(bar.address) {
                        bdi { (bar.label) }
                        " "
                        svg aria-hidden="true" {
                            rect width={ (percent(bar, bars)) "%" } height="100%" rx="3" {}
                        }
                        strong { (bar.count) }
                    }
                }
            }
        }
    }
}

/// Renders a chart of upright bars, as for counts by day. A narrow screen shows them as rows.
pub(crate) fn columns(label: &str, bars: &[Bar]) -> Markup {
    html! {
        ol.columns aria-label=(label) {
            @for bar in bars {
                @let height = percent(bar, bars);
                li {
                    a href=(bar.address) {
                        span { (bar.label) }
                        " "
                        svg.upright aria-hidden="true" {
                            rect y={ (100 - height) "%" } width="100%" height={ (height) "%" } rx="3" {}
                        }
                        svg.flat aria-hidden="true" {
                            rect width={ (height) "%" } height="100%" rx="3" {}
                        }
                        strong { (bar.count) }
                    }
                }
            }
        }
    }
}
