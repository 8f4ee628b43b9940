"""No variable or profile of whoever runs the tests reaches them, while installers keep their way to the packages."""
import os
import re
import subprocess
import sys

import pytest

from runner import environment, rust
from runner.places import ROOT
from serve.process import binary
from serve.stub import Response, Stub

# Each would use the user's registry, table or proxy if it could.
COMMANDS = [
    "registrar subjects --retries 0",
    "registrar subjects --retries 0 --profile default",
    "registrar keys list --table production",
    "python -c 'import urllib.request; print(urllib.request.getproxies().get(\"http\"))' | xargs -I{} registrar health --retries 0 --url {}",
]


@pytest.fixture
def listener():
    with Stub(lambda _: Response({"__type": "AccessDeniedException"}, 400)) as stub:
        yield stub


def variables(url):
    urls = ["SCHEMA_REGISTRY_URL", "SOURCE_SCHEMA_REGISTRY_URL", "REGISTRAR_ENDPOINT", "REGISTRAR_TEST_ENDPOINTS", "REGISTRAR_CASES_ENDPOINTS",
            "AWS_ENDPOINT_URL", "OTEL_EXPORTER_OTLP_ENDPOINT"]
    return dict.fromkeys(urls, url) | {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "REGISTRAR_TABLE": "production"}


def user(home, url):
    """The environment of someone whose every setting names one server."""
    (home / ".config/registrar").mkdir(parents=True)
    profiles = home / ".config/registrar/profiles.toml"
    profiles.write_text(f'[default]\nurl = "{url}"\n')
    profiles.chmod(0o600)
    (home / "bin").mkdir()
    (home / "bin/registrar").symlink_to(os.path.abspath(binary()))
    return variables(url) | {"HOME": str(home), "XDG_CONFIG_HOME": str(home / ".config"), "PATH": f"{home}/bin:{os.environ['PATH']}",
                             "http_proxy": url, "no_proxy": "127.0.0.1", "AWS_EC2_METADATA_DISABLED": "true"}


@pytest.mark.parametrize("command", COMMANDS)
def test_the_servers_of_the_user_get_no_request(listener, tmp_path, command):
    given = user(tmp_path, listener.url)
    with environment.of_test(given) as env:
        subprocess.run(command, shell=True, env=env, capture_output=True, timeout=600)
    assert listener.requests == []

    subprocess.run(command, shell=True, env=given, capture_output=True, timeout=600)
    assert listener.requests, "the control fails"


def test_the_script_of_connections_passes_with_the_settings_of_a_user(listener, tmp_path):
    with environment.of_test(user(tmp_path, listener.url) | {"REGISTRAR_BIN": binary()}) as env:
        done = subprocess.run([sys.executable, "tests/cli/connections.py"], cwd=ROOT, env=env, capture_output=True, text=True, timeout=1200)
    assert (done.returncode, listener.requests) == (0, []), done.stdout


def test_an_installer_keeps_all_but_the_names_of_registries_and_tables():
    kept = {"HOME": "/nowhere", "HTTPS_PROXY": "http://proxy", "PIP_CERT": "ca.pem", "NODE_EXTRA_CA_CERTS": "ca.pem", "ANY_MIRROR": "x"}
    env = environment.of_installer(kept | variables("real") | {"AWS_PROFILE": "real", "no_proxy": "corp"})
    assert kept.items() <= env.items() and not {"real", "production"} & set(env.values()) and "REGISTRAR_LONG" not in env
    assert (env["AWS_EC2_METADATA_DISABLED"], env["NO_PROXY"]) == ("true", "corp,127.0.0.1,localhost,::1")


def test_an_installer_within_a_test_has_the_proxy_and_the_caches(tmp_path):
    (tmp_path / ".config/pip").mkdir(parents=True)
    with environment.of_test({"HOME": str(tmp_path), "HTTPS_PROXY": "http://proxy", "SSL_CERT_FILE": "ca.pem"}) as env:
        assert os.path.samefile(env["HOME"] + "/.config/pip", tmp_path / ".config/pip")
    assert {name for name, value in env.items() if value == "http://proxy"} == {"CARGO_HTTP_PROXY", "PIP_PROXY"}
    assert (env["CARGO_HOME"], env["SSL_CERT_FILE"]) == (str(tmp_path / ".cargo"), "ca.pem") and (tmp_path / ".config/pip").exists()


def test_each_switch_of_the_manual_reaches_a_test_and_no_setting_does():
    def names(page):
        return set(re.findall(r"\bREGISTRAR_\w+", (ROOT / page).read_text()))

    switches, settings = names("tests/README.md"), names("docs/reference/settings.md") - {"REGISTRAR_WRITE_DOCS"}
    with environment.of_test(dict.fromkeys(switches | settings, "1")) as env:
        assert (switches - settings - env.keys(), settings & env.keys()) == (set(), set())


def test_a_test_keeps_its_assertions_and_the_bytecode_of_what_it_imports(tmp_path):
    (tmp_path / "module.py").write_text("")
    given = {"PYTHONDONTWRITEBYTECODE": "1", "PYTHONOPTIMIZE": "1"}
    with environment.of_test(given) as env:
        done = subprocess.run([sys.executable, "-c", "import module; assert False"], cwd=tmp_path, env=env, capture_output=True)
    assert b"AssertionError" in done.stderr and list(tmp_path.glob("__pycache__/module.*.pyc"))


def test_a_run_shares_the_compiled_dependencies_of_plain_cargo():
    env = environment.of_installer({"CI": "true"})
    assert [name for name in env if name.startswith(("CARGO_PROFILE", "CARGO_INCREMENTAL", "RUSTFLAGS"))] == []
    assert "--target" not in rust.cargo("build")
