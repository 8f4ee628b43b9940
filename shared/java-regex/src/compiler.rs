//! Compiles the syntax tree of a regular expression into instructions for the matcher.

use crate::ast::{Look, Node, Repeat};
use crate::program::{Loop, MatchStep, Program};
use crate::set::Properties;

/// Testing this many members of a character class counts as one more instruction towards the work limit of a search.
const SETS_PER_STEP: usize = 8;

/// Compiles the syntax tree of a regular expression into instructions for the matcher.
pub(crate) fn compile(node: &Node) -> Program {
    let mut compiler = Compiler { blocks: Vec::new(), slots: 0, unicode_properties: Properties::new() };
    compiler.slots = 2 * (groups(node) + 1);
    compiler.block(node);
    Program { blocks: compiler.blocks, slots: compiler.slots }
}

/// Returns the highest number of a capturing group within `node`, or 0 if it has none.
fn groups(node: &Node) -> usize {
    match node {
        Node::Group(inner, number) => (*number).max(groups(inner)),
        Node::Atomic(inner) => groups(inner),
        Node::Repeat(repeat) => groups(&repeat.node),
        Node::Look(look) => groups(&look.node),
        Node::Sequence(parts) | Node::Either(parts) => parts.iter().map(groups).max().unwrap_or(0),
        _ => 0,
    }
}

struct Compiler {
    blocks: Vec<Vec<MatchStep>>,
    slots: usize,
    unicode_properties: Properties,
}

impl Compiler {
    /// Compiles `node` into a new block of instructions and returns its index. Block 0 is the whole expression.
    fn block(&mut self, node: &Node) -> usize {
        let number = self.blocks.len();
        self.blocks.push(Vec::new());
        let mut steps = Vec::new();
        self.add(node, &mut steps);
        steps.push(MatchStep::Done);
        self.blocks[number] = steps;
        number
    }

    /// Appends to `steps` the instructions that match a `node` of the syntax tree. A lookaround or an atomic group is
    /// compiled into a separate block of instructions.
    fn add(&mut self, node: &Node, steps: &mut Vec<MatchStep>) {
        match node {
            Node::Nothing => {}
            Node::Char(c, fold) => steps.push(MatchStep::Char(*c, *fold)),
            Node::Set(set) => {
                let (set, size) = set.clone().resolved(&mut self.unicode_properties);
                steps.push(MatchStep::Set(set, size / SETS_PER_STEP));
            }
            Node::Assert(assert) => steps.push(MatchStep::Assert(*assert)),
            Node::Sequence(parts) => parts.iter().for_each(|part| self.add(part, steps)),
            Node::Either(parts) => self.either(parts, steps),
            Node::Group(inner, number) => {
                // Each capturing group has two slots, for its start and its end.
                steps.push(MatchStep::Save(2 * number));
                self.add(inner, steps);
                steps.push(MatchStep::Save(2 * number + 1));
            }
            Node::Repeat(repeat) => self.repeat(repeat, steps),
            Node::Look(look) => {
                let Look { node, negative, behind } = &**look;
                let block = self.block(node);
                steps.push(MatchStep::Look { block, negative: *negative, behind: *behind });
            }
            Node::Atomic(inner) => {
                let block = self.block(inner);
                steps.push(MatchStep::Atomic(block));
            }
            Node::Back(number, fold) => steps.push(MatchStep::Back(*number, *fold)),
        }
    }

    fn either(&mut self, parts: &[Node], steps: &mut Vec<MatchStep>) {
        let mut ends = Vec::new();
        for (index, part) in parts.iter().enumerate() {
            let split = steps.len();
            if index + 1 < parts.len() {
                steps.push(MatchStep::Split(split + 1, 0));
            }
            self.add(part, steps);
            if index + 1 < parts.len() {
                ends.push(steps.len());
                steps.push(MatchStep::Jump(0));
                steps[split] = MatchStep::Split(split + 1, steps.len());
            }
        }
        let end = steps.len();
        for jump in ends {
            steps[jump] = MatchStep::Jump(end);
        }
    }

    fn repeat(&mut self, repeat: &Repeat, steps: &mut Vec<MatchStep>) {
        let counter = self.slots;
        let mark = self.slots + 1;
        self.slots += 2;
        steps.push(MatchStep::Clear(counter));
        let start = steps.len();
        steps.push(MatchStep::Done);
        steps.push(MatchStep::Enter { counter, mark });
        self.add(&repeat.node, steps);
        steps.push(MatchStep::Jump(start));
        let limit = |count: u32| usize::try_from(count).unwrap_or(usize::MAX);
        steps[start] = MatchStep::Loop(Box::new(Loop {
            counter,
            mark,
            min: limit(repeat.min),
            max: repeat.max.map_or(usize::MAX, limit),
            greedy: repeat.greedy,
            body: start + 1,
            after: steps.len(),
        }));
    }
}
