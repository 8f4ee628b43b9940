//! Draws an SVG graph of a version, the schemas that refer to it and those that it refers to. An arrow leads from a
//! schema to one that it uses.

use crate::address::Address;
use maud::{Markup, html};

/// The width of one letter in the picture of a version's references, in pixels. The line height, padding, margin and
/// gaps below are in pixels too.
const LETTER: usize = 8;
const LINE: usize = 18;
const PADDING: usize = 10;
const MARGIN: usize = 2;
const GAP_X: usize = 48;
const GAP_Y: usize = 12;
/// The least width of a column in the picture of references, in letters. A column grows with its longest line, up to
/// `MAX_LETTERS`.
const MIN_LETTERS: usize = 14;
const MAX_LETTERS: usize = 64;

pub(crate) struct Node {
    pub(crate) name: String,
    pub(crate) version: u32,
    /// The page to which the box links, or `None` if the visitor may not read this version.
    pub(crate) address: Option<Address>,
    pub(crate) column: usize,
    pub(crate) is_centre: bool,
}

impl Node {
    /// Splits the node's name into the lines of its box. If the name is a path, its folder gets a line of its own.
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

fn count_in_column(nodes: &[Node], column: usize) -> usize {
    nodes.iter().filter(|node| node.column == column).count()
}

/// The positions and sizes of the boxes in the picture of a version's references, in pixels. All boxes have one height,
/// and each column is centred vertically.
struct GraphLayout<'a> {
    nodes: &'a [Node],
    column_widths: Vec<usize>,
    /// The number of boxes in the fullest column.
    row_count: usize,
    box_height: usize,
}

impl<'a> GraphLayout<'a> {
    fn new(nodes: &'a [Node]) -> Self {
        let column_count = nodes.iter().map(|node| node.column + 1).max().unwrap_or(1);
        let row_count = (0..column_count).map(|column| count_in_column(nodes, column)).max().unwrap_or(1);
        let column_widths = (0..column_count).map(|column| column_width(nodes, column)).collect();

        // A box has the lines of its name, and one more for its version.
        let name_lines = nodes.iter().map(|node| node.lines().len()).fold(1, usize::max);
        let box_height = (name_lines + 1) * LINE + PADDING + 2;
        Self { nodes, column_widths, row_count, box_height }
    }

    fn column_start(&self, column: usize) -> usize {
        self.column_widths[..column].iter().sum::<usize>() + column * GAP_X
    }

    fn width(&self) -> usize {
        self.column_start(self.column_widths.len()) - GAP_X + 2 * MARGIN
    }

    fn height(&self) -> usize {
        (self.row_count - 1) * (self.box_height + GAP_Y) + self.box_height + 2 * MARGIN
    }

    /// Returns the x and y of the top left corner of the node with this index.
    fn corner(&self, index: usize) -> (usize, usize) {
        let column = self.nodes[index].column;
        let row = count_in_column(&self.nodes[..index], column);
        let empty_rows = self.row_count - count_in_column(self.nodes, column);
        let row_height = self.box_height + GAP_Y;
        (MARGIN + self.column_start(column), MARGIN + row * row_height + empty_rows * row_height / 2)
    }

    /// Returns the SVG path of a curved arrow from the right edge of one node to the left edge of another.
    fn arrow_path(&self, from: usize, to: usize) -> String {
        let (from_left, from_top) = self.corner(from);
        let start_x = from_left + self.column_widths[self.nodes[from].column];
        let start_y = from_top + self.box_height / 2;

        let (to_left, to_top) = self.corner(to);
        let end_x = to_left - 2;
        let end_y = to_top + self.box_height / 2;

        let middle_x = start_x.midpoint(end_x);
        format!("M{start_x} {start_y}C{middle_x} {start_y} {middle_x} {end_y} {end_x} {end_y}m-7 -5l7 5l-7 5")
    }
}

/// Draws the nodes as an SVG picture. Each arrow has the indexes in `nodes` of its start and its end.
pub(crate) fn of(nodes: &[Node], arrows: &[(usize, usize)]) -> Markup {
    let layout = GraphLayout::new(nodes);
    html! {
        div.graph role="region" aria-label="Picture of referrers and references" tabindex="0" {
            svg width=(layout.width()) height=(layout.height()) {
                @for &(from, to) in arrows {
                    path d=(layout.arrow_path(from, to)) {}
                }
                @for (index, node) in nodes.iter().enumerate() {
                    @let shape = boxed(node, layout.corner(index), layout.column_widths[node.column], layout.box_height);
                    @if let Some(address) = &node.address { a href=(address) { (shape) } } @else { (shape) }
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
