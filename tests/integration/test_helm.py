"""The chart: the real helm renders it, Kubernetes' schemas accept the result, and the program runs with what the pods would get."""
import base64
import contextlib
import json
import os
import ssl
import subprocess
import time
import tomllib
from pathlib import Path

import pytest
import yaml
from joserfc import jwt
from joserfc.jwk import OctKey

from serve.access.workplace import Certificate
from serve.http_client import Http, segment
from serve.paths import ROOT
from serve.ports import reserved_port
from serve.process import Serve

CHART = ROOT / "infra/helm/registrar"
HELM = os.environ.get("REGISTRAR_HELM") or ROOT / "target/helm/bin/helm"
VALIDATE = os.environ.get("REGISTRAR_KUBERNETES_VALIDATE") or ROOT / "tests/.venv/install/bin/kubernetes-validate"
CHECKERS_PYTHON = Path(VALIDATE).with_name("python")
HTPASSWD = "admin:$2b$05$ol5PLYRF6bEKIIRqOeMJteCX7sI.sxjeX0QtasfNSbP9BQo1HsbwC\n"
ADMIN = {"Authorization": "Basic " + base64.b64encode(b"admin:secret").decode()}
TOKEN_SECRET = "thirty-two bytes that are made up"
ODD_SUBJECT = "--a: b/$(HOME)"
ISSUER = {"name": "corp", "issuer": "corp", "audience": "registry", "secretFile": "/etc/registrar/secrets/tokens/key"}
SINGLE = {
    "auth": {"usersSecret": "users", "issuers": [ISSUER], "grants": {"user:admin": ["administrator"]}},
    "secrets": ["tokens"],
    "tls": {"secret": "certificate"},
    "compatibility": {"default": "FULL", "subjects": {"orders-value": "NONE", ODD_SUBJECT: "FORWARD"}, "credentialsSecret": "operator",
                      "host": "127.0.0.1", "privateCa": True},
    "formats": ["AVRO", "PROTOBUF"],
    "metrics": {"enabled": True, "serviceMonitor": {"enabled": True, "labels": {"release": "prometheus"}}},
    "settings": {"REGISTRAR_CACHE_BYTES": 16000000, "REGISTRAR_UI": False, "REGISTRAR_BASE_PATH": "/registry"},
}
FLEET = {"replicas": 3, "table": {"name": "helm", "region": "eu-west-1", "roleArn": "arn:aws:iam::111122223333:role/registrar"},
         "auth": {"access": "anonymous"}}


def helm(tmp_path, words, values):
    file = tmp_path / "values.json"
    file.write_text(json.dumps({"image": {"repository": "registry.example.com/registrar"}} | values))
    env = {"HOME": str(tmp_path), "KUBECONFIG": os.devnull}
    return subprocess.run([HELM, *words, CHART, "--values", file], env=env, capture_output=True, text=True, timeout=120)


def rendered(tmp_path, values):
    done = helm(tmp_path, ["template", "schemas"], values)
    assert done.returncode == 0, done.stderr
    return [document for document in yaml.safe_load_all(done.stdout) if document]


def one(documents, kind):
    return next(document for document in documents if document["kind"] == kind)


def environment(pod, container, root, secrets, ports):
    """Mounts the secrets below `root` and returns the variables, with paths and ports of this machine."""
    volumes = {volume["name"]: volume for volume in pod.get("volumes", [])}
    for mount in container.get("volumeMounts", []):
        folder = Path(f"{root}{mount['mountPath']}")
        folder.mkdir(parents=True, exist_ok=True)
        secret = volumes[mount["name"]].get("secret")
        for name, text in (secrets[secret["secretName"]] if secret else {}).items():
            (folder / name).unlink(missing_ok=True)
            (folder / name).write_text(text)
            (folder / name).chmod(secret.get("defaultMode", 0o644))
    env = {}
    for variable in container["env"]:
        source = variable.get("valueFrom", {}).get("secretKeyRef")
        text = secrets[source["name"]].get(source["key"]) if source else variable["value"].replace("$$", "$")
        if text is not None:
            for old, new in {"/etc/": f"{root}/etc/", "/var/": f"{root}/var/", "0.0.0.0": "127.0.0.1", **ports}.items():
                text = text.replace(old, new)
            env[variable["name"]] = text
    return env


@pytest.mark.parametrize("values", [SINGLE, FLEET], ids=["single", "fleet"])
def test_helm_lints_it_and_kubernetes_accepts_it(values, tmp_path):
    linted = helm(tmp_path, ["lint", "--strict"], values)
    assert linted.returncode == 0, linted.stdout + linted.stderr
    # Kubernetes has no schema of the operator's resource. The next test has one.
    own = [document for document in rendered(tmp_path, values) if document["kind"] != "ServiceMonitor"]
    (tmp_path / "all.yaml").write_text(yaml.safe_dump_all(own))
    validated = subprocess.run([VALIDATE, "--strict", tmp_path / "all.yaml"], capture_output=True, text=True)
    assert (validated.returncode, validated.stdout.count("passed for resource")) == (0, len(own)), validated.stdout + validated.stderr


def test_the_operator_accepts_the_service_monitor_and_no_misspelled_one(tmp_path):
    text = json.dumps(one(rendered(tmp_path, SINGLE), "ServiceMonitor"))
    slips = [('"interval"', '"intervall"'), ('"matchLabels"', '"match_labels"'), ('"30s"', '"30 seconds"')]
    monitors = ",".join([text, *(text.replace(*slip) for slip in slips)])
    command = [CHECKERS_PYTHON, Path(__file__).with_name("service_monitors.py")]
    printed = subprocess.check_output(command, input=f"[{monitors}]", text=True, timeout=300)
    assert json.loads(printed) == [[], ["spec.endpoints.0.intervall"], ["spec.selector.match_labels"], ["spec.endpoints.0.interval"]]


def test_one_server_runs_with_the_rendered_settings(tmp_path, registrar):
    with contextlib.chdir(tmp_path):
        Certificate("server", Certificate("ca"))
    files = {name: (tmp_path / file).read_text() for name, file in {"tls.crt": "server.pem", "tls.key": "server.key", "ca.crt": "ca.pem"}.items()}
    secrets = {"users": {"htpasswd": HTPASSWD}, "certificate": files, "tokens": {"key": TOKEN_SECRET},
               "operator": {"basic-auth": "admin:secret"}}
    documents, metrics_port = rendered(tmp_path, SINGLE), reserved_port()
    template = one(documents, "Deployment")["spec"]["template"]
    pod, (container,) = template["spec"], template["spec"]["containers"]
    assert pod["volumes"][0]["persistentVolumeClaim"]["claimName"] == one(documents, "PersistentVolumeClaim")["metadata"]["name"]
    env = environment(pod, container, tmp_path, secrets, {":8081": ":0", ":9090": f":{metrics_port}"})
    with (tmp_path / "log").open("w") as log, Serve(*container["args"][1:], env=env, log=log) as server:
        wire = Http(server.url, tls=ssl.create_default_context(cafile=tmp_path / "ca.pem"))
        for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
            assert (container[probe]["httpGet"]["scheme"], wire.get(container[probe]["httpGet"]["path"]).status) == ("HTTPS", 200)
        assert wire.get("/registry/subjects").status == 401
        assert wire.get("/registry/config", headers=ADMIN).json == {"compatibilityLevel": "FULL"}
        claims = {"iss": "corp", "aud": "registry", "sub": "ann", "exp": int(time.time()) + 600, "scope": "registry:read"}
        token = jwt.encode({"alg": "HS256"}, claims, OctKey.import_key(TOKEN_SECRET))
        assert wire.get("/registry/schemas/types", headers={"Authorization": f"Bearer {token}"}).json == ["PROTOBUF", "AVRO"]

        job = one(documents, "Job")["spec"]["template"]
        for step in job["spec"]["initContainers"]:
            env = environment(job["spec"], step, tmp_path, secrets, {":8081": ":" + server.address.rpartition(":")[2]})
            done = registrar(*(word.replace("$$", "$") for word in step["args"]), env=env)
            assert done.returncode == 0, done.stderr
        assert registrar(*job["spec"]["containers"][0]["args"]).returncode == 0
        for subject, level in SINGLE["compatibility"]["subjects"].items():
            assert wire.get(f"/registry/config/{segment(subject)}", headers=ADMIN).json["compatibilityLevel"] == level

        monitor, services = one(documents, "ServiceMonitor")["spec"], [each for each in documents if each["kind"] == "Service"]
        (scraped,) = [each for each in services if monitor["selector"]["matchLabels"].items() <= each["metadata"]["labels"].items()]
        (endpoint,), (port,) = monitor["endpoints"], scraped["spec"]["ports"]
        assert endpoint["port"] == port["name"] and {"name": port["targetPort"], "containerPort": 9090} in container["ports"]
        assert b"registrar_requests_total" in Http(f"http://127.0.0.1:{metrics_port}").get(endpoint["path"]).body
        for service in services:
            selects = [service["spec"]["selector"].items() <= each["metadata"]["labels"].items() for each in (template, job)]
            assert selects == [True, False]
    assert "WARN" not in (tmp_path / "log").read_text()


def test_several_servers_share_the_table(tmp_path, serve, dynamodb):
    documents = rendered(tmp_path, FLEET)
    assert {each["kind"] for each in documents} == {"Deployment", "PodDisruptionBudget", "Service", "ServiceAccount"}
    deployment, account = one(documents, "Deployment")["spec"], one(documents, "ServiceAccount")["metadata"]
    pod = deployment["template"]["spec"]
    assert (pod["serviceAccountName"], *account["annotations"].values()) == (account["name"], FLEET["table"]["roleArn"])
    assert one(documents, "PodDisruptionBudget")["spec"] == {"maxUnavailable": 1, "selector": deployment["selector"]}
    env = environment(pod, pod["containers"][0], tmp_path, {}, {":8081": ":0"}) | {"AWS_ENDPOINT_URL": dynamodb}
    first, second = (serve("--table", env["REGISTRAR_TABLE"], "--create-table", env=env) for _ in range(2))
    assert Http(first.url).post("/subjects/s/versions", {"schema": '"int"'}).status == 200
    assert Http(second.url).get("/subjects").json == ["s"]


@pytest.mark.parametrize(("values", "reason"), [
    ({"auth": {"access": "anonymous"}, "replicas": 2}, "Only one server can use a volume"),
    ({}, "Nobody could sign in"),
    ({"table": {"name": "t"}}, "table.region"),
    (FLEET | {"image": {"repository": ""}}, "image.repository"),
    (FLEET | {"replicaCount": 2}, "replicaCount"),
    (FLEET | {"compatibility": {"default": "STRICT"}}, "compatibility"),
    (FLEET | {"metrics": {"serviceMonitor": {"enabled": True}}}, "needs metrics.enabled"),
    ({"auth": {"usersSecret": "users"}, "compatibility": {"subjects": {"s": "NONE"}}}, "credentialsSecret"),
])
def test_values_that_cannot_work_are_refused(values, reason, tmp_path):
    done = helm(tmp_path, ["template", "schemas"], values)
    assert done.returncode != 0 and reason in done.stderr, done.stderr


def test_the_chart_has_the_version_of_the_program():
    chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
    version = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"]
    assert (chart["version"], chart["appVersion"]) == (version, version)
