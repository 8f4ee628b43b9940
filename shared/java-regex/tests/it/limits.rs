//! Expressions that would take long or nest deeply.

#![allow(clippy::unwrap_used, reason = "tests")]

use registrar_java_regex::{MAX_NESTING, MAX_STEPS, Pattern, check};

#[test]
fn a_search_ends_after_its_steps() {
    let text = format!("{}c", "a".repeat(100));
    for pattern in ["^(a+)+$", "^(a|aa)+$", "^(.*)(.*)(.*)(.*)(.*)(.*)b$", "^((a?){50}){50}{50}b"] {
        let search = Pattern::compile(pattern).unwrap().search(&text);
        assert!(!search.found && search.steps < 2 * MAX_STEPS, "{pattern}: {}", search.steps);
    }
}

#[test]
fn groups_and_classes_nest_up_to_the_limit() {
    for (open, close) in [("(", ")"), ("[a", "]"), ("(?=", ")"), ("(?<=", ")"), ("(?:a|", ")*")] {
        let nested = |levels: usize| format!("{}b{}", open.repeat(levels), close.repeat(levels));
        let pattern = Pattern::compile(&nested(MAX_NESTING)).unwrap();
        assert!(pattern.search("aab").steps <= MAX_STEPS * 2);
        let error = check(&nested(MAX_NESTING + 1)).unwrap_err();
        assert!(error.message().starts_with("nested more than 100 levels deep"), "{error}");
        assert!(check(&open.repeat(100_000)).is_err());
    }
}

#[test]
fn a_long_chain_of_any_operator_needs_no_stack() {
    for (start, link, end) in
        [("[", "a-c&&", "b]"), ("(?i)[", "[^a]&&", "b]"), ("[", "[x]", "b]"), ("b", "|x", ""), ("b", "{1}", "")]
    {
        let chain = |links: usize| format!("{start}{}{end}", link.repeat(links));
        assert!(check(&chain(100_000)).is_ok(), "{link}");
        assert!(!Pattern::compile(&chain(100_000)).unwrap().search("a").found, "{link}");
        assert!(Pattern::compile(&chain(100)).unwrap().search("b").found, "{link}");
    }
}
