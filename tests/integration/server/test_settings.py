"""The configuration file of `serve`, the order of the sources of settings, and the warnings about unknown names."""
import json
import re

import pytest

from serve.http_client import Http
from serve.paths import ROOT

SECRET = "hunter2"


def cluster(server):
    return Http(server.url).get("/v1/metadata/id").json["scope"]["clusters"]


@pytest.fixture
def config(tmp_path):
    """Writes a configuration file into a folder that is not the working directory."""

    def write(text, newline="\n"):
        path = tmp_path / "etc" / "registrar.toml"
        path.parent.mkdir(exist_ok=True)
        path.write_text(text, encoding="utf-8", newline=newline)
        return path

    return write


def test_the_example_of_the_reference_page_takes_effect(serve, config, tmp_path):
    example = re.search(r"```toml\n(.*?)```", (ROOT / "docs/reference/settings.md").read_text(), re.S)[1]
    with open(tmp_path / "log", "w") as log:
        server = serve("--config", config("\ufeff" + example, newline="\r\n"), "--access", "anonymous", log=log)
    response = Http(server.url).get("/config", headers={"Origin": "https://ui.example.com"})
    assert response.json["compatibilityLevel"] == "FULL"
    assert response.headers["x-frame-options"] == "DENY"
    assert "no-cache, no-store" in response.headers["cache-control"]
    assert response.headers["access-control-allow-origin"] == "https://ui.example.com"
    assert server.place == "in memory", "the flag overrides the folder of the file"
    [warning] = [line for line in (tmp_path / "log").read_text().splitlines() if "WARN" in line]
    assert "these settings are ignored" in warning and "grants" in warning, "the flag opens the registry"


def test_grants_in_the_file_close_the_registry(serve, config):
    http = Http(serve("--config", config('proxies = ["127.0.0.1"]\n[grants]\n"proxy:ann" = ["viewer"]')).url)
    assert http.get("/subjects").status == 401
    assert http.get("/subjects", headers={"X-Forwarded-User": "ann"}).status == 200
    assert http.put("/config", {"compatibility": "NONE"}, headers={"X-Forwarded-User": "ann"}).status == 403


def test_flags_override_variables_which_override_the_file_which_overrides_confluents_names(serve, config):
    path = config('base_path = "/file"\nkafka_cluster_id = "file"\ncluster_id = "file"\nproperties = "theirs"')
    (path.parent / "theirs").write_text("schema.registry.group.id=properties\nschema.compatibility.level=NONE")
    variables = {"REGISTRAR_BASE_PATH": "/variable", "REGISTRAR_KAFKA_CLUSTER_ID": "variable", "REGISTRAR_CLUSTER_ID": ""}
    server = serve("--base-path", "/", env=variables | {"REGISTRAR_CONFIG": str(path)})
    assert cluster(server) == {"kafka-cluster": "variable", "schema-registry-cluster": "file"}
    assert Http(server.url).get("/config").json["compatibilityLevel"] == "NONE"


def test_the_probe_and_upgrade_read_the_file(serve, registrar, config):
    path = config('data = "data"')
    server = serve("--config", path, "--data", path.parent / "data")
    config(f'data = "data"\nlisten = "{server.address}"')
    assert registrar("serve", "--probe", "--config", path).returncode == 0
    server.stop()
    assert registrar("serve", "--probe", "--config", path).returncode == 1
    assert registrar("upgrade", "--config", path).stdout.startswith(f"{path.parent}/data has layout")


@pytest.mark.parametrize(("line", "expected"), [
    ('access = "open"', 'line 2: access="open" is not keys'),
    ('response_headers = ["put A: b"]', 'the action "put"'),
    (f'issuers = "{SECRET}"', "line 2: issuers="),
    (f"local_kms_secret = {SECRET}", "line 2: local_kms_secret is not valid TOML"),
    ('policy_file = "absent"', "line 2: policy_file="),
    ('table = "t"', "line 2: table"),
    ('tls_crt = "a"\ntls_key = "b"', "line 2: tls_crt is not a setting and is ignored; the nearest one is tls_cert"),
])
def test_a_bad_file_stops_the_server(registrar, config, line, expected):
    done = registrar("serve", "--listen", "127.0.0.1:0", "--config", config("in_memory = true\n" + line))
    assert done.returncode == 2 and expected in done.stderr and "registrar.toml, line 2" in done.stderr, done
    assert SECRET not in done.stderr


def test_a_missing_file_stops_the_server(registrar):
    done = registrar("serve", "--listen", "127.0.0.1:0", "--config", "absent.toml")
    assert done.returncode == 2 and "absent.toml" in done.stderr


def test_the_log_names_unknown_variables_and_keys(serve, config, tmp_path):
    path = config(f'log_format = "json"\nlocal_kms_secrt = "{SECRET}"')
    variables = {"REGISTRAR_API_KYE": SECRET, "REGISTRAR_PORT": "tcp://10.0.0.1:8081", "REGISTRAR_SERVICE_HOST": "10.0.0.1"}
    with open(tmp_path / "log", "w") as log:
        serve("--config", path, env=variables | {"REGISTRAR_PINS_PER_COMMIT": "2"}, log=log)
    assert [json.loads(line)["fields"]["message"] for line in (tmp_path / "log").read_text().splitlines()] == [
        "REGISTRAR_API_KYE is not a setting and is ignored; the nearest one is REGISTRAR_API_KEY",
        f"{path}, line 2: local_kms_secrt is not a setting and is ignored; the nearest one is local_kms_secret",
    ]


@pytest.mark.parametrize(("line", "variables", "expected"), [
    ('acess = "keys"', {}, "line 1: acess is not a setting; write access, or remove it"),
    ('policy-file = "p"', {}, "policy-file is not a setting; write policy_file"),
    ("", {"REGISTRAR_TABEL": SECRET}, "REGISTRAR_TABEL is not a setting; write REGISTRAR_TABLE"),
])
def test_a_near_miss_of_storage_or_access_stops_the_server(registrar, config, tmp_path, line, variables, expected):
    done = registrar("serve", "--listen", "127.0.0.1:0", "--config", config(line), env=variables)
    assert done.returncode == 2 and expected in done.stderr and SECRET not in done.stderr, done
    assert not (tmp_path / "registrar-data").exists()


def test_a_near_miss_of_a_short_name_or_of_a_given_setting_only_warns(serve, config, tmp_path):
    with open(tmp_path / "log", "w") as log:
        serve("--access", "anonymous", "--config", config('acess = "keys"'), env={"REGISTRAR_DATE": "today"}, log=log)
    assert (tmp_path / "log").read_text().count("is not a setting and is ignored") == 2


def test_a_command_warns_and_goes_on(serve, registrar):
    done = registrar("health", "--url", serve().url, env={"REGISTRAR_API_KYE": SECRET})
    assert (done.returncode, done.stdout) == (0, "healthy\n")
    assert done.stderr == "registrar: warning: REGISTRAR_API_KYE is not a setting and is ignored; the nearest one is REGISTRAR_API_KEY\n"


def test_an_empty_flag_does_not_open_the_registry(serve):
    assert Http(serve("--access", "", env={"REGISTRAR_ACCESS": "keys"}).url).get("/subjects").status == 401
