//! Fuzzes [`registrar_fuzzing::pages`].
#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| registrar_fuzzing::pages(data));
