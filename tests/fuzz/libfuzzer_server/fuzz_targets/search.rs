//! Fuzzes [`registrar_fuzzing::search`].
#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| registrar_fuzzing::search(data));
