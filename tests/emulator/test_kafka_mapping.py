"""The example of docs/guides/tools.md against botocore's model of Lambda. No emulator has Lambda's poller."""
import json
import re

import botocore.session
from botocore.validate import validate_parameters

from serve.paths import ROOT


def check_texts(value, shape):
    """botocore checks members, types and least sizes. This adds the model's patterns, choices and greatest sizes."""
    if shape.type_name == "structure":
        return sum(check_texts(member, shape.members[name]) for name, member in value.items())
    if shape.type_name == "list":
        return sum(check_texts(item, shape.member) for item in value)
    if shape.type_name != "string":
        return 0
    assert re.fullmatch(shape.metadata.get("pattern", ".*"), value), (shape.name, value)
    assert value in (shape.enum or [value]) and len(value) <= shape.metadata.get("max", len(value)), (shape.name, value)
    return 1


def test_the_example_is_a_valid_event_source_mapping():
    (example,) = re.findall(r"^```json\n(.*?)^```", (ROOT / "docs/guides/tools.md").read_text(), re.S | re.M)
    example = json.loads(example)
    shape = botocore.session.get_session().get_service_model("lambda").operation_model("CreateEventSourceMapping").input_shape
    validate_parameters(example, shape)
    assert check_texts(example, shape) == 10
    # The service requires these, although its model does not.
    registry = example["AmazonManagedKafkaEventSourceConfig"]["SchemaRegistryConfig"]
    assert registry.keys() >= {"EventRecordFormat", "SchemaValidationConfigs"} and "ProvisionedPollerConfig" in example
