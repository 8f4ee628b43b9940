//! The picture of a version between its referrers and its references. An arrow leads from a schema to one that it uses.

use crate::address::Address;
use maud::{Markup, html};

/// Sizes in pixels.
const LETTER: usize = 8;
const LINE: usize = 18;
const PADDING: usize = 10;
const GAP_X: usize = 48;
const GAP_Y: usize = 12;
/// A column is as wide as its longest line, within these numbers of letters.
const MIN_LETTERS: usize = 14;
const MAX_LETTERS: usize = 64;

pub(crate) struct Node {
    pub(crate) name: String,
    pub(crate) version: u32,
    /// `None` if the visitor may not read it.
    pub(crate) address: Option<Address>,
    pub(crate) column: usize,
    pub(crate) is_centre: bool,
}

impl Node {
    /// The name, in which the folder of a path has a line of its own.
    fn lines(&self) -> Vec<String> {
        let (folder, file) = self.name.split_at(self.name.rfind('/').map_or(0, |slash| slash + 1));
        let fitting = |line: &str| match line.chars().count().saturating_sub(MAX_LETTERS) {
            0 => line.to_owned(),
            // Long names differ at their ends.
            hidden => "…".chars().chain(line.chars().skip(hidden + 1)).collect(),
        };
        [folder, file].into_iter().filter(|line| !line.is_empty()).map(fitting).collect()
    }
}

fn column_width(nodes: &[Node], column: usize) -> usize {
    let lines = nodes.iter().filter(|node| node.column == column).flat_map(Node::lines);
    lines.map(|line| line.chars().count()).fold(MIN_LETTERS, usize::max) * LETTER + 2 * PADDING
}

/// `arrows` are positions in `nodes`.
pub(crate) fn of(nodes: &[Node], arrows: &[(usize, usize)]) -> Markup {
    let count = |nodes: &[Node], column| nodes.iter().filter(|node| node.column == column).count();
    let columns = nodes.iter().map(|node| node.column + 1).max().unwrap_or(1);
    let rows = (0..columns).map(|column| count(nodes, column)).max().unwrap_or(1);
    let widths: Vec<_> = (0..columns).map(|column| column_width(nodes, column)).collect();
    let height = (nodes.iter().map(|node| node.lines().len()).fold(1, usize::max) + 1) * LINE + PADDING + 2;

    let start = |column| widths[..column].iter().sum::<usize>() + column * GAP_X;
    let step = height + GAP_Y;
    let corner = |at: usize| {
        let column = nodes[at].column;
        (2 + start(column), 2 + count(&nodes[..at], column) * step + (rows - count(nodes, column)) * step / 2)
    };

    let arrow = |&(from, to): &(usize, usize)| {
        let (left, top) = corner(from);
        let (x, y) = corner(to);
        let left = left + widths[nodes[from].column];
        let top = top + height / 2;
        let x = x - 2;
        let y = y + height / 2;
        let middle = left.midpoint(x);
        format!("M{left} {top}C{middle} {top} {middle} {y} {x} {y}m-7 -5l7 5l-7 5")
    };

    html! {
        div.graph role="region" aria-label="Picture of referrers and references" tabindex="0" {
            svg width=(start(columns) - GAP_X + 4) height=((rows - 1) * step + height + 4) {
                @for one in arrows {
                    path d=(arrow(one)) {}
                }
                @for (at, node) in nodes.iter().enumerate() {
                    @if let Some(address) = &node.address {
                        a href=(address) {
                            (boxed(node, corner(at), widths[node.column], height))
                        }
                    } @else { (boxed(node, corner(at), widths[node.column], height)) }
                }
            }
        }
    }
}

fn boxed(node: &Node, (x, y): (usize, usize), width: usize, height: usize) -> Markup {
    html! {
        title { (node.name) " version " (node.version) }
        rect.centre[node.is_centre] x=(x) y=(y) width=(width) height=(height) rx="8" {}
        @for (number, line) in (1..).zip(node.lines()) { text x=(x + PADDING) y=(y + 2 + number * LINE) { (line) } }
        text.muted x=(x + PADDING) y=(y + height - PADDING) {
            @if node.address.is_some() { "version " (node.version) } @else { "not readable" }
        }
    }
}
