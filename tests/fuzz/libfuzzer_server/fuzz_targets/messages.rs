//! Fuzzes [`registrar_fuzzing::messages`].
#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| registrar_fuzzing::messages(data));
