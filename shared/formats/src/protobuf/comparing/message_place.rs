//! Tracks which message a Protobuf compatibility check is in, with its scope for resolving names in both schemas.

use crate::protobuf::parsing::scope::Scope;

/// The message that a compatibility check is currently in, with its scope for resolving names in each schema.
pub(super) struct MessagePlace {
    /// The names of the message being compared and of those that enclose it, outermost first.
    pub(super) path: Vec<String>,
    pub(super) old_scope: Scope,
    pub(super) new_scope: Scope,
}

impl MessagePlace {
    pub(super) fn new(old_package: &str, new_package: &str, local_name: &str) -> Self {
        let mut place = Self {
            path: Vec::new(),
            old_scope: Scope::of_package(old_package),
            new_scope: Scope::of_package(new_package),
        };
        local_name.split('.').filter(|name| !name.is_empty()).for_each(|name| place.enter(name));
        place
    }

    pub(super) fn enter(&mut self, name: &str) {
        self.path.push(name.to_owned());
        self.old_scope.enter(name);
        self.new_scope.enter(name);
    }

    pub(super) fn leave(&mut self) {
        self.path.pop();
        self.old_scope.leave();
        self.new_scope.leave();
    }
}
