//! Measures the heap memory of the standard collections, from which each parsed schema adds up its own.

use std::collections::HashMap;

/// Allocators round a size up to a multiple of this.
const ALIGNMENT: usize = 16;

pub(crate) fn of_text(text: &String) -> usize {
    text.capacity().next_multiple_of(ALIGNMENT)
}

/// Returns the bytes of a list, without what its items own.
pub(crate) fn of_list<T>(list: &Vec<T>) -> usize {
    (list.capacity() * size_of::<T>()).next_multiple_of(ALIGNMENT)
}

/// Returns the bytes of a map, without what its entries own. An eighth of its slots stays empty, and each has a byte
/// of control.
pub(crate) fn of_map<K, V, S>(map: &HashMap<K, V, S>) -> usize {
    (map.capacity() * 8).div_ceil(7) * (size_of::<(K, V)>() + 1) + ALIGNMENT
}
