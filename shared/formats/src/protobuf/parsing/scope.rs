//! The scope in which a Protobuf name is resolved: its package and the enclosing messages.

/// The scope in which a Protobuf name is resolved: the parts of the package, and then the enclosing messages.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scope {
    text: String,
    /// The byte offset in `text` at which each enclosing name ends.
    ends: Vec<usize>,
}

impl Scope {
    /// Returns the scope for resolving names inside `package`, which may also be the full name of a message.
    pub(crate) fn of_package(package: &str) -> Self {
        let mut scope = Self::default();
        if package.is_empty() {
            return scope;
        }

        // As with Java's `split`, empty parts at the end do not count.
        for part in package.trim_end_matches('.').split('.') {
            scope.enter(part);
        }
        scope
    }

    pub(crate) fn enter(&mut self, name: &str) {
        if !self.ends.is_empty() {
            self.text.push('.');
        }
        self.text.push_str(name);
        self.ends.push(self.text.len());
    }

    pub(crate) fn leave(&mut self) {
        self.ends.pop();
        self.text.truncate(self.ends.last().copied().unwrap_or(0));
    }

    /// Resolves `name` by trying `lookup` in each enclosing message and package, innermost first, and returns the full
    /// name with the result. A name with a leading dot is already a full name.
    pub(crate) fn find<T>(&self, name: &str, lookup: impl Fn(&str) -> Option<T>) -> Option<(String, T)> {
        if let Some(full_name) = name.strip_prefix('.') {
            return lookup(full_name).map(|found| (full_name.to_owned(), found));
        }
        let mut candidate = String::with_capacity(self.text.len() + 1 + name.len());
        for end in self.ends.iter().rev() {
            candidate.clear();
            candidate.push_str(&self.text[..*end]);
            candidate.push('.');
            candidate.push_str(name);
            if let Some(found) = lookup(&candidate) {
                return Some((candidate, found));
            }
        }
        lookup(name).map(|found| (name.to_owned(), found))
    }
}
