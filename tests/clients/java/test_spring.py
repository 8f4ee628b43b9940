"""A Spring Boot application with the settings of the guide, a real broker, and a registry that requires an API key."""
import os
import re
import subprocess

import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient

from clients.java.jvm import HERE, SECONDS, java, output
from serve.paths import ROOT

pytestmark = pytest.mark.needs("java-broker", "java-spring", "java-avro-7.9.5")


@pytest.fixture
def application(broker, registry, tmp_path):
    """The command of the application, whose folder has the guide's application.yaml."""
    shown = re.search(r"## Spring Boot\n.*?```yaml\n(.*?)```", (ROOT / "docs/guides/clients.md").read_text(), re.S)[1]
    (tmp_path / "application.yaml").write_text(shown.replace("http://127.0.0.1:8081", registry[0]).replace("kafka:9092", broker))
    return java("spring avro-7.9.5", HERE / "Spring.java", "--logging.level.root=warn")


def test_an_order_is_sent_and_received(application, registry, tmp_path):
    url, user_info = registry

    printed = output(*application, cwd=tmp_path, env=os.environ | {"REGISTRY_USER_INFO": user_info})

    assert b'received {"id": 7}' in printed.splitlines()
    assert SchemaRegistryClient({"url": url, "basic.auth.user.info": user_info}).get_subjects() == ["orders-value"]


def test_a_wrong_key_is_refused(application, tmp_path):
    environment = os.environ | {"REGISTRY_USER_INFO": "made:up"}

    ended = subprocess.run(application, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=SECONDS)

    assert ended.returncode != 0 and "error code: 401" in ended.stderr, ended.stderr
