//! Puts the types of a file into the order of its stored text, which has the messages of each scope before its enums.

use super::model::{File, Type};

fn is_enum(one: &Type) -> bool {
    one.as_enum().is_some()
}

/// Returns a copy of `file` with its types in the order of its stored text, or `None` if they are in that order.
pub(super) fn reordered(file: &File) -> Option<File> {
    let mut scopes = file.all_types().into_iter().map(Type::nested).chain([&file.types[..]]);
    if scopes.all(|types| types.is_sorted_by_key(is_enum)) {
        return None;
    }

    let mut file = file.clone();
    let mut waiting = vec![&mut file.types];
    while let Some(types) = waiting.pop() {
        types.sort_by_key(is_enum);
        for one in types {
            if let Type::Message(message) = one {
                waiting.push(&mut message.types);
            }
        }
    }
    Some(file)
}
