//! Plausible strings and numbers for generated example messages, chosen by a field's name or format. All times are one
//! instant, and all addresses are reserved for documentation.

/// The point in time that examples use, `DATE_TIME`, in seconds since 1970.
pub(crate) const EPOCH_SECONDS: i64 = 1_705_311_000;
pub(crate) const DATE_TIME: &str = "2024-01-15T09:30:00Z";
pub(crate) const FRACTION: f64 = 1.5;
/// The key that an example uses in a map or object when the schema suggests none.
pub(crate) const KEY: &str = "key";

/// Returns an example string for a JSON Schema `format` such as `email`, or for the Avro type `uuid`. Returns `None` if
/// the format is unknown.
pub(crate) fn of_format(format: &str) -> Option<&'static str> {
    Some(match format {
        "date-time" => DATE_TIME,
        "date" => "2024-01-15",
        "time" => "09:30:00Z",
        "duration" => "PT1M30S",
        "email" | "idn-email" => "jane@example.com",
        "hostname" | "idn-hostname" => "example.com",
        "ipv4" => "192.0.2.1",
        "ipv6" => "2001:db8::1",
        "uri" | "url" | "iri" | "uri-reference" | "iri-reference" => "https://example.com/",
        "uri-template" => "https://example.com/{id}",
        "uuid" | "guid" => "3f2b8c1e-7a4d-4e9b-9c55-0d6f1a2b3c4d",
        "json-pointer" => "/example",
        "relative-json-pointer" => "0/example",
        "regex" => "^example$",
        _ => return None,
    })
}

/// Returns an example string that suits a field's `name`, such as `order-1` for `orderId` or `EUR` for `currency`.
pub(crate) fn text(name: &str) -> String {
    let words = words(name);
    let words: Vec<_> = words.split_whitespace().collect();
    match words[..] {
        [] => "example".to_owned(),
        ["id"] => "id-1".to_owned(),
        [ref owner @ .., "id"] => format!("{}-1", owner.join("-")),
        [.., "currency"] | [.., "currency", "code"] => "EUR".to_owned(),
        [.., "country"] | [.., "country", "code"] => "DE".to_owned(),
        [.., "at" | "timestamp"] => DATE_TIME.to_owned(),
        [.., last] => of_format(last).map_or_else(|| format!("example {}", words.join(" ")), str::to_owned),
    }
}

/// Returns an example integer that suits a field's `name`, such as 2024 for `year`. It is never 0, which Protobuf would
/// leave out.
pub(crate) fn integer(name: &str) -> i32 {
    match words(name).split_whitespace().next_back() {
        Some("year") => 2024,
        Some("age") => 30,
        _ => 1,
    }
}

/// Splits a name into words in lower case: both `orderId` and `order_id` give `order id`.
fn words(name: &str) -> String {
    let mut words = String::new();
    let mut is_after_lowercase = false;
    for character in name.chars() {
        if !character.is_alphanumeric() || (is_after_lowercase && character.is_uppercase()) {
            words.push(' ');
        }
        if character.is_alphanumeric() {
            words.extend(character.to_lowercase());
        }
        is_after_lowercase = character.is_lowercase();
    }
    words
}
