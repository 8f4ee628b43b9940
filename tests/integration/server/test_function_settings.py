"""REGISTRAR_SETTINGS, by which a stack passes the settings that have no parameter. tests/emulator shows that they take effect."""
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest

from serve.process import binary
from serve.stub import Response
from support.lambda_function import function
from support.tables import Tables


@pytest.mark.parametrize(("settings", "error"), [
    ("REGISTRAR_GZIP=false;hunter2", "entry 2 is not NAME=VALUE"),
    ("REGISTRAR_LISTEN=hunter2", "REGISTRAR_LISTEN is not a setting of a function"),
    ("REGISTRAR_TABLE=hunter2", "REGISTRAR_TABLE is also set as a variable"),
    ("REGISTRAR_GZIP=false;REGISTRAR_GZIP=true", "REGISTRAR_GZIP is set twice"),
    ("REGISTRAR_GZIP=false; REGISTRAR_OUTAGE_SECONDS=never;", "REGISTRAR_OUTAGE_SECONDS="),
])
def test_an_entry_that_cannot_take_effect_stops_the_function(settings, error):
    env = {"REGISTRAR_TABLE": "schemas", "REGISTRAR_SETTINGS": settings}
    done = subprocess.run([Path(binary()).with_name("registrar-read")], env=env, capture_output=True, text=True, timeout=60)
    assert done.returncode != 0 and error in done.stderr and "hunter2" not in done.stdout + done.stderr, done


def test_a_misspelled_name_is_a_warning(dynamodb, tmp_path):
    env = {"REGISTRAR_SETTINGS": "REGISTRAR_OUTAGE_SECOND=hunter2"}
    with (tmp_path / "log").open("w") as log, function("write", SimpleNamespace(url=dynamodb), Tables(dynamodb).new(), env, log=log) as write:
        assert write.invoke("GET", "/subjects") == (200, [])
    logged = (tmp_path / "log").read_text()
    assert "the nearest one is REGISTRAR_OUTAGE_SECONDS" in logged and "hunter2" not in logged


def test_an_endpoint_variable_takes_effect_without_a_warning():
    env = {"REGISTRAR_TABLE": "schemas", "REGISTRAR_SETTINGS": "AWS_USE_FIPS_ENDPOINT=perhaps", "AWS_ENDPOINT_URL": "http://127.0.0.1:1",
           "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_REGION": "us-east-1"}
    done = subprocess.run([Path(binary()).with_name("registrar-read")], env=env, capture_output=True, text=True, timeout=60)
    assert "AWS_USE_FIPS_ENDPOINT is not true or false" in done.stderr and "ignored" not in done.stdout + done.stderr, done


@pytest.mark.parametrize("missing", ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"])
def test_a_function_without_credentials_names_them_and_asks_no_other_source(missing, stub):
    asked = []
    url = stub(lambda request: asked.append(request.path) or Response("", 404)).url
    env = {"REGISTRAR_TABLE": "schemas", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_ENDPOINT_URL": url,
           "AWS_CONTAINER_CREDENTIALS_FULL_URI": url, "AWS_EC2_METADATA_SERVICE_ENDPOINT": url, "AWS_EC2_METADATA_DISABLED": "true"}
    del env[missing]
    done = subprocess.run([Path(binary()).with_name("registrar-read")], env=env, capture_output=True, text=True, timeout=60)
    assert done.returncode != 0 and missing in done.stderr and not asked, done
