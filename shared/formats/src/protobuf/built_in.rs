//! The built-in `.proto` files, which a schema can import without a reference: `google/protobuf`, `google/type` and
//! `confluent`.
//!
//! Their texts are our own renderings of the public definitions, without comments.

use std::collections::HashMap;
use std::sync::LazyLock;

use super::model::File;
use super::parsing::names::{Names, Origin};
use super::parsing::parse;

/// The import path and the text of each built-in file, sorted by path.
static TEXTS: [(&str, &str); 32] = [
    ("confluent/meta.proto", include_str!("built_in/confluent/meta.proto")),
    ("confluent/type/decimal.proto", include_str!("built_in/confluent/type/decimal.proto")),
    ("confluent/type/variant.proto", include_str!("built_in/confluent/type/variant.proto")),
    ("confluent/types/decimal.proto", include_str!("built_in/confluent/types/decimal.proto")),
    ("google/protobuf/any.proto", include_str!("built_in/google/protobuf/any.proto")),
    ("google/protobuf/api.proto", include_str!("built_in/google/protobuf/api.proto")),
    ("google/protobuf/descriptor.proto", include_str!("built_in/google/protobuf/descriptor.proto")),
    ("google/protobuf/duration.proto", include_str!("built_in/google/protobuf/duration.proto")),
    ("google/protobuf/empty.proto", include_str!("built_in/google/protobuf/empty.proto")),
    ("google/protobuf/field_mask.proto", include_str!("built_in/google/protobuf/field_mask.proto")),
    ("google/protobuf/source_context.proto", include_str!("built_in/google/protobuf/source_context.proto")),
    ("google/protobuf/struct.proto", include_str!("built_in/google/protobuf/struct.proto")),
    ("google/protobuf/timestamp.proto", include_str!("built_in/google/protobuf/timestamp.proto")),
    ("google/protobuf/type.proto", include_str!("built_in/google/protobuf/type.proto")),
    ("google/protobuf/wrappers.proto", include_str!("built_in/google/protobuf/wrappers.proto")),
    ("google/type/calendar_period.proto", include_str!("built_in/google/type/calendar_period.proto")),
    ("google/type/color.proto", include_str!("built_in/google/type/color.proto")),
    ("google/type/date.proto", include_str!("built_in/google/type/date.proto")),
    ("google/type/datetime.proto", include_str!("built_in/google/type/datetime.proto")),
    ("google/type/dayofweek.proto", include_str!("built_in/google/type/dayofweek.proto")),
    ("google/type/decimal.proto", include_str!("built_in/google/type/decimal.proto")),
    ("google/type/expr.proto", include_str!("built_in/google/type/expr.proto")),
    ("google/type/fraction.proto", include_str!("built_in/google/type/fraction.proto")),
    ("google/type/interval.proto", include_str!("built_in/google/type/interval.proto")),
    ("google/type/latlng.proto", include_str!("built_in/google/type/latlng.proto")),
    ("google/type/localized_text.proto", include_str!("built_in/google/type/localized_text.proto")),
    ("google/type/money.proto", include_str!("built_in/google/type/money.proto")),
    ("google/type/month.proto", include_str!("built_in/google/type/month.proto")),
    ("google/type/phone_number.proto", include_str!("built_in/google/type/phone_number.proto")),
    ("google/type/postal_address.proto", include_str!("built_in/google/type/postal_address.proto")),
    ("google/type/quaternion.proto", include_str!("built_in/google/type/quaternion.proto")),
    ("google/type/timeofday.proto", include_str!("built_in/google/type/timeofday.proto")),
];

/// The parsed built-in files, in the order of `TEXTS`. A file that fails to parse would be empty here, and a test
/// checks that none does.
static FILES: LazyLock<Vec<File>> =
    LazyLock::new(|| TEXTS.iter().map(|(_, text)| parse::read(text).unwrap_or_default()).collect());

static NAMES: LazyLock<Names<'static>> = LazyLock::new(|| {
    let mut names = Names::default();
    FILES.iter().enumerate().for_each(|(index, file)| names.add(file, Origin::BuiltIn(index)));
    names
});

static INDEX: LazyLock<HashMap<&str, usize>> =
    LazyLock::new(|| TEXTS.iter().enumerate().map(|(index, (path, _))| (*path, index)).collect());

/// Returns the types and extensions that the built-in files, such as `google/protobuf/any.proto`, define.
pub(super) fn names() -> &'static Names<'static> {
    &NAMES
}

/// Returns whether a full name lies in a package of the built-in files. That is quicker to tell than whether they have it.
pub(super) fn may_define(full_name: &str) -> bool {
    full_name.starts_with("google.") || full_name.starts_with("confluent.")
}

/// Returns the index in `TEXTS` of the built-in file with this import path, or `None` if no such file is built in.
pub(super) fn index_of(path: &str) -> Option<usize> {
    INDEX.get(path).copied()
}

/// Returns the text of a built-in file, which a schema may import without a reference, such as
/// `google/type/date.proto`. Returns `None` for any other path.
pub fn built_in_text(path: &str) -> Option<&'static str> {
    index_of(path).and_then(|index| TEXTS.get(index)).map(|(_, text)| *text)
}

/// Returns the parsed built-in file with this import path, such as `google/protobuf/any.proto`.
pub(super) fn file(path: &str) -> Option<&'static File> {
    index_of(path).and_then(|index| FILES.get(index))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::protobuf::printing::text;

    #[test]
    fn the_built_in_files_can_be_read_and_are_as_we_print_them() {
        for (path, source) in TEXTS {
            let file = parse::read(source).unwrap_or_else(|error| panic!("{path}: {error}"));
            assert_eq!(text::print(&file).unwrap(), source, "{path}");
            assert!(file.imports.iter().chain(&file.public_imports).all(|import| index_of(import).is_some()), "{path}");
        }
        assert!(names().types.keys().all(|name| may_define(name)));
        assert!(TEXTS.is_sorted_by(|one, next| one.0 < next.0));
    }
}
