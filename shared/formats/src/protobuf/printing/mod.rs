//! Prints a Protobuf file: as it is stored, normalized, or without its extensions.

mod normal_options;
pub(super) mod normalize;
mod option_number;
pub(super) mod text;
pub(super) mod without_extensions;
