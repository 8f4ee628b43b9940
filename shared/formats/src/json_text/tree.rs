//! The tree of a parsed JSON document: an arena of nodes, so that nothing about it is recursive. All its strings share
//! one buffer, and so do the children of all its arrays and objects, so that a node needs no allocation of its own.

use std::collections::HashMap;
use std::ops::Range;

use crate::memory::{of_list, of_text};

/// Up to this many members, an object is searched one member after the other. A larger one has an index by name.
const SMALL_OBJECT: usize = 8;

/// A parsed JSON document. It preserves the order of members and the text of numbers.
#[derive(Clone, Debug)]
pub struct Json {
    nodes: Vec<Node>,
    /// The texts of all strings, numbers and member names, one after the other.
    pub(super) texts: String,
    /// The items and members of all arrays and objects. Those of one container are adjacent. The members of a
    /// large object are followed by its index, which is a copy of them in the order of [`sort_key`].
    children: Vec<Child>,
    root: u32,
}

/// A range within the `texts` or the `children` of a [`Json`] tree.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Span {
    start: u32,
    end: u32,
}

impl Span {
    fn new(start: usize, end: usize) -> Self {
        Self { start: index(start), end: index(end) }
    }

    fn range(self) -> Range<usize> {
        self.start as usize..self.end as usize
    }
}

/// Converts an offset into a tree's buffers to `u32`, saturating. Offsets fit, since the reader refuses 4 GiB of text.
fn index(position: usize) -> u32 {
    u32::try_from(position).unwrap_or(u32::MAX)
}

/// A member of a JSON object or an item of an array, with the id of its value. An item has an empty `name`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Child {
    pub(super) name: Span,
    pub(super) id: u32,
}

/// One value of a [`Json`] tree. A number or string holds a range of the tree's `texts`, and an array or object a range
/// of its `children`.
#[derive(Clone, Copy, Debug)]
pub(super) enum Node {
    Null,
    Bool(bool),
    Number(Span),
    String(Span),
    Array(Span),
    Object(Span, NameFilter),
}

/// A summary of the names in an object, with one of 32 bits for each. A parser asks every object for dozens of keywords
/// that it lacks, and this answers most of those questions without a search.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct NameFilter(u32);

impl NameFilter {
    #[inline]
    fn bit(name: &[u8]) -> u32 {
        let byte = |byte: Option<&u8>| usize::from(byte.copied().unwrap_or_default());
        1 << ((name.len() + 3 * byte(name.first()) + 7 * byte(name.last())) % 32)
    }

    fn with(self, name: &[u8]) -> Self {
        Self(self.0 | Self::bit(name))
    }

    #[inline]
    fn may_have(self, name: &[u8]) -> bool {
        self.0 & Self::bit(name) != 0
    }
}

/// Returns what orders a name in the index of an object. The length comes first, since it is quick to compare.
fn sort_key(name: &[u8]) -> (usize, &[u8]) {
    (name.len(), name)
}

/// The type of a JSON value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JsonKind {
    /// `null`.
    Null,
    /// `true` or `false`.
    Bool,
    /// A number. This includes `NaN` and the infinities if the parser was told to accept them.
    Number,
    /// A string.
    String,
    /// An array.
    Array,
    /// An object.
    Object,
}

/// A reference to one value in a [`Json`] tree. It is cheap to copy.
#[derive(Clone, Copy, Debug)]
pub struct Value<'a> {
    json: &'a Json,
    id: u32,
}

impl Json {
    /// Creates a JSON document that consists of one number with the given text. The text is not validated.
    pub fn number(text: &str) -> Self {
        let mut json = Self::new();
        let span = json.push_text(text);
        json.push(Node::Number(span));
        json
    }

    pub(super) fn new() -> Self {
        Self { nodes: Vec::new(), texts: String::new(), children: Vec::new(), root: 0 }
    }

    /// Adds a node, and returns its id. The node that is added last is the root, so children come before their parent.
    pub(super) fn push(&mut self, node: Node) -> u32 {
        self.root = index(self.nodes.len());
        self.nodes.push(node);
        self.root
    }

    /// Adds the text of a string, a number or a member's name, and returns where it is.
    pub(super) fn push_text(&mut self, text: &str) -> Span {
        let start = self.texts.len();
        self.texts.push_str(text);
        self.texts_from(start)
    }

    /// Returns the range of all that has been added to `texts` since they had `start` bytes.
    pub(super) fn texts_from(&self, start: usize) -> Span {
        Span::new(start, self.texts.len())
    }

    /// Adds an array of `items`, and returns its id.
    pub(super) fn push_array(&mut self, items: &[Child]) -> u32 {
        let span = self.push_children(items);
        self.push(Node::Array(span))
    }

    /// Adds an object of `members`, and returns its id. Members with the same name become one, at the position of the
    /// first and with the value of the last.
    pub(super) fn push_object(&mut self, members: &[Child]) -> u32 {
        let node = self.object(members);
        self.push(node)
    }

    /// Adds the `members` of an object, and its index if it is large. Returns the node, which is not added yet.
    fn object(&mut self, members: &[Child]) -> Node {
        let span = self.push_children(members);
        let has_duplicates = if members.len() <= SMALL_OBJECT {
            self.has_duplicates(members)
        } else {
            let sorted = self.push_index(members);
            self.children[sorted.range()].windows(2).any(|pair| self.name(&pair[0]) == self.name(&pair[1]))
        };
        if has_duplicates {
            self.children.truncate(span.range().start);
            return self.object(&self.merge_duplicates(members));
        }
        Node::Object(span, members.iter().fold(NameFilter::default(), |filter, member| filter.with(self.name(member))))
    }

    fn push_index(&mut self, members: &[Child]) -> Span {
        let span = self.push_children(members);
        let texts = self.texts.as_bytes();
        self.children[span.range()].sort_unstable_by_key(|member| sort_key(&texts[member.name.range()]));
        span
    }

    /// Returns the id of the value that the object with these `members` has under `name`.
    fn find_member(&self, members: Span, name: &[u8]) -> Option<u32> {
        let members = members.range();
        if members.len() <= SMALL_OBJECT {
            return self.children[members].iter().find(|member| self.name(member) == name).map(|member| member.id);
        }
        let sorted = &self.children[members.end..members.end + members.len()];
        let place = sorted.binary_search_by_key(&sort_key(name), |member| sort_key(self.name(member))).ok()?;
        Some(sorted[place].id)
    }

    fn push_children(&mut self, children: &[Child]) -> Span {
        let start = self.children.len();
        self.children.extend_from_slice(children);
        Span::new(start, self.children.len())
    }

    fn text(&self, span: Span) -> &str {
        &self.texts[span.range()]
    }

    fn name(&self, member: &Child) -> &[u8] {
        &self.texts.as_bytes()[member.name.range()]
    }

    fn has_duplicates(&self, members: &[Child]) -> bool {
        let is_repeated =
            |(at, member): (usize, &Child)| members[..at].iter().any(|earlier| self.name(earlier) == self.name(member));
        members.iter().enumerate().any(is_repeated)
    }

    fn merge_duplicates(&self, members: &[Child]) -> Vec<Child> {
        let mut places = HashMap::new();
        let mut merged: Vec<Child> = Vec::with_capacity(members.len());
        for &member in members {
            let place = *places.entry(self.text(member.name)).or_insert(merged.len());
            match merged.get_mut(place) {
                Some(first) => first.id = member.id,
                None => merged.push(member),
            }
        }
        merged
    }

    /// Sets the member `key` to an array of the strings in `list`. A new member goes last. An empty list removes it.
    fn put_list(&mut self, members: &mut Vec<Child>, key: &str, list: &[String]) {
        if list.is_empty() {
            members.retain(|member| self.text(member.name) != key);
            return;
        }

        let mut items = Vec::with_capacity(list.len());
        for text in list {
            let span = self.push_text(text);
            items.push(Child { name: Span::default(), id: self.push(Node::String(span)) });
        }
        let id = self.push_array(&items);
        match members.iter().position(|member| self.text(member.name) == key) {
            Some(place) => members[place].id = id,
            None => members.push(Child { name: self.push_text(key), id }),
        }
    }

    /// Replaces the text of each number with what `number` makes of it.
    pub(crate) fn rewrite_numbers(&mut self, number: fn(&str) -> Box<str>) {
        for at in 0..self.nodes.len() {
            let Node::Number(span) = self.nodes[at] else { continue };
            let rewritten = number(self.text(span));
            if *rewritten != *self.text(span) {
                self.nodes[at] = Node::Number(self.push_text(&rewritten));
            }
        }
    }

    /// Returns the bytes of heap memory that the tree takes.
    pub(crate) fn memory(&self) -> usize {
        of_list(&self.nodes) + of_text(&self.texts) + of_list(&self.children)
    }

    /// Returns the top-level value of the document.
    pub fn root(&self) -> Value<'_> {
        Value { json: self, id: self.root }
    }

    /// Returns the value that has this [`id`](Value::id) in the document, or the top-level value if the id is unknown.
    pub fn value(&self, id: u32) -> Value<'_> {
        let known = (id as usize) < self.nodes.len();
        Value { json: self, id: if known { id } else { self.root } }
    }
}

impl<'a> Value<'a> {
    fn node(self) -> Node {
        self.json.nodes[self.id as usize]
    }

    /// Returns the members of an object. Any other value has none.
    fn named_children(self) -> &'a [Child] {
        if let Node::Object(span, _) = self.node() { &self.json.children[span.range()] } else { &[] }
    }

    /// Returns the items of an array. Any other value has none.
    fn unnamed_children(self) -> &'a [Child] {
        if let Node::Array(span) = self.node() { &self.json.children[span.range()] } else { &[] }
    }

    fn at(self, id: u32) -> Self {
        Self { json: self.json, id }
    }

    /// Returns the value that has the given id in the same document as this value. See [`Json::value`].
    #[must_use]
    pub fn within(self, id: u32) -> Self {
        self.json.value(id)
    }

    /// Returns the number that identifies this value within its document.
    pub fn id(self) -> u32 {
        self.id
    }

    /// Returns the JSON type of this value.
    pub fn kind(self) -> JsonKind {
        match self.node() {
            Node::Null => JsonKind::Null,
            Node::Bool(_) => JsonKind::Bool,
            Node::Number(_) => JsonKind::Number,
            Node::String(_) => JsonKind::String,
            Node::Array(_) => JsonKind::Array,
            Node::Object(..) => JsonKind::Object,
        }
    }

    /// Returns the text of a string with its escapes decoded, or `None` if this value is no string.
    pub fn as_str(self) -> Option<&'a str> {
        match self.node() {
            Node::String(span) => Some(self.json.text(span)),
            _ => None,
        }
    }

    /// Returns the text of a number, such as `1.50`, or `None` if this value is no number. The parser keeps a number's
    /// spelling, but a caller may have rewritten it since.
    pub fn as_number(self) -> Option<&'a str> {
        match self.node() {
            Node::Number(span) => Some(self.json.text(span)),
            _ => None,
        }
    }

    /// Returns the value of a JSON boolean, or `None` if this value is no boolean.
    pub fn as_bool(self) -> Option<bool> {
        match self.node() {
            Node::Bool(value) => Some(value),
            _ => None,
        }
    }

    /// The value of the member `key`; `None` if this is not an object or has no such member.
    #[inline]
    pub fn get(self, key: &str) -> Option<Self> {
        match self.node() {
            Node::Object(members, filter) if filter.may_have(key.as_bytes()) => {
                self.json.find_member(members, key.as_bytes()).map(|id| self.at(id))
            }
            _ => None,
        }
    }

    /// The members of an object in order; empty for any other value.
    pub fn members(self) -> impl ExactSizeIterator<Item = (&'a str, Self)> + use<'a> {
        self.named_children().iter().map(move |member| (self.json.text(member.name), self.at(member.id)))
    }

    /// The items of an array in order; empty for any other value.
    pub fn items(self) -> impl ExactSizeIterator<Item = Self> + use<'a> {
        self.unnamed_children().iter().map(move |item| self.at(item.id))
    }

    /// Returns the item at `index` of an array, or `None` if this value is no array or has no such item.
    pub fn item(self, index: usize) -> Option<Self> {
        self.unnamed_children().get(index).map(|item| self.at(item.id))
    }

    /// Returns the name and value of the member at `index` of an object, or `None` if there is no such member.
    pub fn member(self, index: usize) -> Option<(&'a str, Self)> {
        self.named_children().get(index).map(|member| (self.json.text(member.name), self.at(member.id)))
    }

    /// Copies this value into a tree of its own. The function `number` rewrites the text of each number.
    pub fn to_json(self, number: fn(&str) -> Box<str>) -> Json {
        let mut copy = self.copy(|_, _, _| {});
        copy.rewrite_numbers(number);
        copy
    }

    /// Copies this value, and sets the member `key` of some objects to an array of strings. `lists` maps the id of each
    /// such object to its strings. An empty list removes the member.
    pub fn with_lists(self, key: &str, lists: &HashMap<u32, Vec<String>>) -> Json {
        self.copy(|copy, id, members| {
            if let Some(list) = lists.get(&id) {
                copy.put_list(members, key, list);
            }
        })
    }

    /// Copies this value into a tree of its own. For each object, `edit` gets the copy so far, the object's id in this
    /// tree, and its copied members, which it may change.
    fn copy(self, edit: impl Fn(&mut Json, u32, &mut Vec<Child>)) -> Json {
        let first = self.first_below();
        let count = (self.id - first) as usize;
        let mut copy = Json::new();
        copy.nodes.reserve_exact(count + 1);
        copy.children.reserve_exact(count);
        // The id in the copy of each value below this one that has been copied.
        let mut copied = Vec::with_capacity(count);
        let mut children = Vec::new();

        for id in first..=self.id {
            let value = self.at(id);
            children.clear();
            for child in value.named_children().iter().chain(value.unnamed_children()) {
                let name = copy.push_text(self.json.text(child.name));
                children.push(Child { name, id: copied[(child.id - first) as usize] });
            }

            let node = match value.node() {
                Node::Number(span) => Node::Number(copy.push_text(self.json.text(span))),
                Node::String(span) => Node::String(copy.push_text(self.json.text(span))),
                Node::Array(_) => Node::Array(copy.push_children(&children)),
                Node::Object(..) => {
                    edit(&mut copy, id, &mut children);
                    copy.object(&children)
                }
                literal @ (Node::Null | Node::Bool(_)) => literal,
            };
            let id_in_copy = copy.push(node);
            if id != self.id {
                copied.push(id_in_copy);
            }
        }
        copy
    }

    /// Returns the lowest id of this value and all below it. The ids from there to this value's are those of the values
    /// below it, and of members that a later one has replaced.
    fn first_below(self) -> u32 {
        let mut first = self;
        while let Some(id) = first.named_children().iter().chain(first.unnamed_children()).map(|child| child.id).min() {
            first = self.at(id);
        }
        first.id
    }

    /// Returns the JSON pointer (RFC 6901) from this value to the nested value with the given `id`. It is empty if `id`
    /// is that of this value, or of none within it.
    pub fn pointer_to(self, id: u32) -> String {
        let mut path = String::new();
        let mut value = self;
        while value.id != id {
            // Ids ascend from children to parents, so the place is within the child with the next greater id.
            let children = value.items().chain(value.members().map(|(_, member)| member)).enumerate();
            let around = children.filter(|(_, child)| child.id >= id).min_by_key(|(_, child)| child.id);
            let Some((index, child)) = around else { return String::new() };

            path.push('/');
            match value.member(index) {
                Some((key, _)) => path.push_str(&registrar_text::escape_pointer_step(key)),
                None => path.push_str(&index.to_string()),
            }
            value = child;
        }
        path
    }
}
