"""The keywords of JSON Schema that compare numbers, against Python's fractions."""
import operator
from fractions import Fraction

import pytest

NUMBERS = """0 -0.0 1e-400 -1e-400 1 1.0 1.00000000000000000001 0.99999999999999999999 -1 -1.00000000000000000001 0.01 0.3 19.99 1024 0.125 1e3
             9007199254740992 9007199254740993 9007199254740993.0 -9223372036854775809 18446744073709551616 18446744073709551617
             99999999999999999999.99 1e20 1e400 2e400""".split()
LIMITS = ["0", "1", "-1", "0.01", "1024", "9007199254740992", "18446744073709551617", "99999999999999999999.99", "1e400"]
RULES = {
    '"minimum": %s': operator.ge,
    '"maximum": %s': operator.le,
    '"exclusiveMinimum": %s': operator.gt,
    '"exclusiveMaximum": %s': operator.lt,
    '"const": %s': operator.eq,
    '"enum": ["a", [1], %s]': operator.eq,
    '"not": {"const": %s}': operator.ne,
    '"multipleOf": %s': lambda number, divisor: number % divisor == 0,
    '"$schema": "http://json-schema.org/draft-04/schema#", "minimum": %s, "exclusiveMinimum": true': operator.gt,
    '"$schema": "http://json-schema.org/draft-04/schema#", "maximum": %s, "exclusiveMaximum": false': operator.le,
}


def refused(registry, schema, texts, references=()):
    """Returns the texts that are refused, which must be the same in both directions."""
    schema_id = registry.add(schema, "JSON", references)
    numbers = registry.failed("encode", "--id", schema_id, input="\n".join(texts))[0]
    assert registry.failed("decode", input="\n".join(f"00{schema_id:08x}{text.encode().hex()}" for text in texts))[0] == numbers
    return [texts[number - 1] for number in numbers]


@pytest.mark.parametrize("keyword", RULES)
def test_a_keyword_compares_all_digits(registry, keyword):
    for limit in (limit for limit in LIMITS if "multipleOf" not in keyword or Fraction(limit) > 0):
        wrong = [number for number in NUMBERS if not RULES[keyword](Fraction(number), Fraction(limit))]
        assert refused(registry, "{" + keyword % limit + "}", NUMBERS) == wrong, limit


def test_items_are_unique_by_all_their_digits(registry):
    distinct = ["[18446744073709551616,18446744073709551617]", "[0.1,0.10000000000000000001]", '[1,"1"]']
    repeated = ["[9007199254740993,9007199254740993.0]", '[{"a":1,"b":0},{"b":-0.0,"a":10e-1}]']
    assert refused(registry, '{"uniqueItems": true}', distinct + repeated) == repeated


def test_numbers_are_exact_inside_a_constant_and_behind_a_reference(registry):
    registry.add('{"const": {"a": [18446744073709551617]}}', "JSON", subject="exact")
    texts = ['{"const":{"a":[18446744073709551617.0]}}', '{"const":{"a":[18446744073709551616]}}']
    assert refused(registry, '{"properties": {"const": {"$ref": "exact.json"}}}', texts, [("exact.json", "exact")]) == texts[1:]


def test_draft_4_has_no_const(registry):
    assert refused(registry, '{"$schema": "http://json-schema.org/draft-04/schema#", "const": 1, "maximum": 2}', ["2", "3"]) == ["3"]


def test_the_bytes_of_a_decimal_outside_a_union_name_the_flag(registry):
    decimal = {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}
    schema_id = registry.add(decimal)
    assert "--avro-json standard" in registry.refusal("encode", "--id", schema_id, input=r'"\u0004\u00e2"')
    assert "--avro-json" not in registry.refusal("encode", "--id", schema_id, input='"1.234"')
    assert registry.encode_bare(schema_id, ["\x04\xe2"], "--avro-json", "standard") == registry.encode_bare(schema_id, ["12.50"])
    assert registry.encode_bare(registry.add([decimal, "string"]), ["ab"]) == [b"\x02\x04ab"]
