//! Fuzzes [`registrar_fuzzing::content_rules`].
#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| registrar_fuzzing::content_rules(data));
