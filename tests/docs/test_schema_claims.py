"""What the pages on schemas claim in their text, where that needs more preparation than the pages show."""
import json

from docs.sessions import fits, play, start_of
from serve.paths import ROOT

SERVER = ["registrar serve --in-memory &", "export SCHEMA_REGISTRY_URL=http://127.0.0.1:8081"]
SHOP = start_of(ROOT / "docs/guides/evolve.md")


def last_output(commands):
    """Runs commands that must all succeed."""
    outputs = play(commands)
    assert [(command, output) for command, output in zip(commands, outputs, strict=True) if "[exit " in output] == []
    return outputs[-1]


def register_order(id_type, note):
    fields = [{"name": "id", "type": id_type}, {"name": "note", **note}]
    schema = json.dumps({"type": "record", "name": "Order", "namespace": "shop", "fields": fields})
    return f"echo '{schema}' > order.avsc && registrar register orders-value order.avsc"


def test_a_new_compatibility_group_passes_push_and_needs_an_accept_entry_in_git():
    last_output([
        *SERVER,
        """git init -q -b main groups && cd groups && echo '"int"' > a.avsc""",
        r"""printf 'metadata.properties.major = "1"\nsubjects = [{files = "a.avsc", topic = "a"}]\n' > registrar.toml""",
        "git add . && git -c user.name=Ann -c user.email=ann@example.com commit -q -m First",
        "registrar push && registrar config a-value --set compatibilityGroup=major",
        """echo '"string"' > a.avsc && sed -i.old 's/"1"/"2"/' registrar.toml && registrar push""",
        """ENTRY=$(registrar check --git main | grep -o '{file.*reason = ') && echo "accept = [$ENTRY 'major'}]" >> registrar.toml""",
        "registrar check --git main && registrar lint --git main",
    ])


def test_the_decode_route_shows_an_absent_optional_field_as_null():
    output = last_output([
        "export REGISTRAR_CODECS=true",
        *SERVER,
        register_order("long", {"type": ["null", "string"], "default": None}),
        """curl -s -H 'Content-Type: application/json' -d '{"message": "AAAAAAEqAA=="}' $SCHEMA_REGISTRY_URL/x/decode""",
    ])

    assert fits('{"id":1,"guid":"…","schemaType":"AVRO","value":{"id":21,"note":null}}\n', output)


def test_inspect_prints_the_fingerprints_and_defaults_of_a_subject():
    output = last_output([*SERVER, register_order("int", {"type": "string", "default": ""}), "registrar inspect subject:orders-value"])

    assert output.splitlines() == [
        "type       AVRO",
        "name       Order",
        "namespace  shop",
        "sha256     2d5f28a1bd9315aa21ed8d40fb323c6c320965a06bdba1c39c38316dbd308e93",
        "md5        d3bb09ed5253039ab2e6c82cfdafe31a",
        "rabin      53f7fbf988aeaad3",
        "",
        "FIELD            NUMBER  KIND    DEFAULT",
        "shop.Order.id    0       int     -",
        "shop.Order.note  1       string  \"\"",
    ]


def test_lint_refuses_a_change_that_ends_the_encryption_of_a_field():
    rule = '[[rules.domainRules]]\nname = "pii"\nkind = "TRANSFORM"\ntype = "ENCRYPT"\nmode = "WRITEREAD"\ntags = ["PII"]'

    *_, output = play([
        *SHOP,
        f"""echo '{rule}\nparams = {{"encrypt.kek.name" = "shop"}}' >> registrar.toml""",
        "git init -q -b main && git add . && git -c user.name=Ann -c user.email=ann@example.com commit -q -m Shop",
        r"""sed -i.old 's/, "confluent:tags": \["PII"\]//' schemas/order.avsc && rm schemas/*.old""",
        "registrar lint --git main --quiet",
    ])

    assert fits("…encrypts no field…ENCRYPTION_ENDS at shop.Order.email\n…add to `accept`…[exit 3]\n", output)


def test_a_check_at_a_given_level_leaves_the_content_rules_out():
    check = "registrar check next.avsc --subject orders-value"

    output = last_output([
        *SHOP,
        """registrar rules add no-long --type Regex --config '{"pattern": "long"}'""",
        """sed 's/"int"/"long"/' schemas/order.avsc > next.avsc""",
        f"{check}; test $? = 3",
        f"{check} --level backward",
    ])

    assert output.startswith("next.avsc: compatible (BACKWARD)\n")


def test_a_subjects_own_configuration_still_takes_normalize_from_the_default_context():
    put = "curl -sf -X PUT -H 'Content-Type: application/json'"

    output = last_output([
        *SERVER,
        f"""{put} -d '{{"normalize": true, "compatibility": "FULL"}}' $SCHEMA_REGISTRY_URL/config""",
        f"""{put} -d '{{"validateFields": true}}' $SCHEMA_REGISTRY_URL/config/orders-value""",
        "curl -sf $SCHEMA_REGISTRY_URL/config/orders-value?defaultToGlobal=true",
    ])

    config = json.loads(output)
    assert (config["normalize"], config["compatibilityLevel"]) == (True, "FULL")
