"""`serve` under the names of Confluent's settings."""
import contextlib
import subprocess
import tempfile
from pathlib import Path

from serve.http_client import Http
from serve.process import Serve, binary, clean_env

SECRET = "hunter2"
# A setting, and a part of its refusal.
REFUSED = [
    ("LISTENERS", "HTTPS://127.0.0.1:0", "REGISTRAR_TLS_CERT"),
    ("LISTENERS", "http://a:1,http://b:2", "not one listener"),
    ("LISTENERS", "inner://a:1", "not one listener"),
    ("LISTENERS", "http://a:99999", "not one listener"),
    ("SCHEMA_COMPATIBILITY_LEVEL", "strict", "FULL_TRANSITIVE"),
    ("AUTHENTICATION_METHOD", "BASIC", "REGISTRAR_HTPASSWD_FILE"),
    ("OAUTHBEARER_JWKS_ENDPOINT_URL", "https://a", "REGISTRAR_ISSUERS"),
    ("CONFLUENT_SCHEMA_REGISTRY_AUTHORIZER_CLASS", "a.B", "roles"),
    ("SCHEMA_REGISTRY_RESOURCE_EXTENSION_CLASS", "a.B", "plugin"),
    ("REST_SERVLET_INITIALIZOR_CLASSES", "a.B", "plugin"),
    ("SSL_CLIENT_AUTHENTICATION", "REQUIRED", "REGISTRAR_TLS_CLIENT_CA"),
    ("LISTENER_NAME_OUTER_SSL_KEYSTORE_PASSWORD", SECRET, "REGISTRAR_TLS_KEY"),
    ("METADATA_ENCODER_SECRET", SECRET, "REGISTRAR_KEY_FILE"),
    ("DOS_FILTER_ENABLED", "true", "REGISTRAR_REQUESTS_PER_SECOND"),
    ("CSRF_PREVENTION_ENABLE", "true", "REGISTRAR_ALLOWED_ORIGINS"),
    ("ACCESS_CONTROL_ALLOW_ORIGIN", "*", "REGISTRAR_ALLOWED_ORIGINS"),
]
# A file, and the name of the cluster that it sets.
FILES = [
    ("", "variable"),
    ("\ufeffschema.registry.group.id = a=b \r\n", "a=b"),
    ("# ssl.key=1\\\n  schema.registry.group.id:a\\\r\n   b\n! ssl.key=1", "ab"),
    ("schema.registry.group.id \\u00e9\\:\\ud83d\\ude00é\\\\\nother\\", "é:😀é\\"),
    ("schema.registry.group.id=a\rSCHEMA_REGISTRY_SCHEMA_REGISTRY_GROUP_ID=b", "b"),
]


def theirs(**settings):
    return {"SCHEMA_REGISTRY_" + name: value for name, value in ({"LISTENERS": "http://127.0.0.1:0"} | settings).items()}


@contextlib.contextmanager
def started(env, *flags, log=None):
    with Serve("--in-memory", *flags, env=env, log=log) as server:
        yield Http(server.url)


def check_refusal(checks, env, flags, *parts):
    done = subprocess.run([binary(), "serve", "--in-memory", "--access", "anonymous", *flags], env=clean_env(env),
                          capture_output=True, text=True, timeout=30)
    checks.true(done.returncode == 2 and all(part in done.stderr for part in parts) and SECRET not in done.stderr,
                "refused: " + ", ".join(parts), repr(done))


def check_effects(checks):
    ignored = {"AUTHENTICATION_METHOD": "NONE", "HOST_NAME": "a", "KAFKASTORE_SSL_KEY_PASSWORD": SECRET}
    env = theirs(AVRO_COMPATIBILITY_LEVEL="forward", MODE_MUTABILITY="false", SIZE_LIMIT_FILTER_ENABLED="true",
                 SIZE_LIMIT_FILTER_MAX_REQUEST_BODY_SIZE="50", ACCESS_CONTROL_ALLOW_ORIGIN="http://ui",
                 ACCESS_CONTROL_ALLOW_METHODS="GET,POST,PUT,DELETE", BASIC_AUTH_USER_INFO=SECRET, **ignored)
    with tempfile.TemporaryFile("w+") as log, started(env, log=log) as http:
        checks.equal(http.get("/config").json["compatibilityLevel"], "FORWARD", "the level, by its older name")
        checks.equal(http.put("/mode", {"mode": "READONLY"}).json["error_code"], 42205, "modes are fixed")
        checks.equal(http.put("/config", {"compatibility": "FULL"}, headers={"Origin": "http://ui"}).status, 200, "the origin may write")
        checks.equal(http.post("/subjects/a", {"schema": "x" * 50}).status, 413, "the limit of bodies")
        log.seek(0)
        text = log.read()
        names = ", ".join("SCHEMA_REGISTRY_" + name for name in ignored)
        checks.true("ignored: %s\n" % names in text and SECRET not in text, "the log names what is ignored, without values", text)
    env = theirs(SCHEMA_COMPATIBILITY_LEVEL="none", LISTENERS="http://a:1,http://b:2", SIZE_LIMIT_FILTER_MAX_REQUEST_BODY_SIZE="5")
    with started(env | {"REGISTRAR_COMPATIBILITY_LEVEL": "FULL"}, "--listen", "127.0.0.1:0") as http:
        checks.equal(http.get("/config").json["compatibilityLevel"], "FULL", "our own names win")
        checks.equal(http.post("/subjects/a/versions", {"schema": '"int"'}).status, 200, "no limit without its filter")


def check_variables_of_other_programs(checks):
    names = ["SSL_TRUSTSTORE_LOCATION", "SSL_TRUSTSTORE_PASSWORD", "SSL_KEYSTORE_PASSWORD", "SSL_CA_LOCATION", "TLS_VERIFY", "AUTH",
             "AUTH_TOKEN", "OAUTH_CLIENT_SECRET", "SASL_JAAS_CONFIG", "SECURITY_PROTOCOL", "SERVICE_PORT_TLS"]
    with tempfile.TemporaryFile("w+") as log, started(theirs(**dict.fromkeys(names, SECRET)), log=log) as http:
        checks.equal(http.get("/subjects").status, 200, "variables of clients and of Kubernetes do not stop the start")
        log.seek(0)
        text = log.read()
        checks.true(all("SCHEMA_REGISTRY_" + name in text for name in names) and SECRET not in text, "the log names them", text)
    check_refusal(checks, theirs(LISTENERS="https://127.0.0.1:0", SSL_ENABLED_PROTOCOLS="TLSv1.3"), [], "SSL_ENABLED_PROTOCOLS")


def check_files(checks, file):
    flags = ["--properties", str(file)]
    check_refusal(checks, {}, flags, file.name)
    for text, cluster in FILES:
        file.write_bytes(text.encode())
        with started(theirs(SCHEMA_REGISTRY_GROUP_ID="variable"), *flags) as http:
            checks.equal(http.get("/v1/metadata/id").json["scope"]["clusters"]["schema-registry-cluster"], cluster, "the file %a" % text)
    for text, part in [("\na=%s\\u12" % SECRET, "line 2"), ("ssl.key.password=" + SECRET, "ssl.key.password"),
                       ("listeners=http://a:1,https://b:2", "asks for HTTPS")]:
        file.write_text(text)
        check_refusal(checks, {"REGISTRAR_LISTEN": "127.0.0.1:0"}, flags, part)


def run(checks):
    for name, value, part in REFUSED:
        check_refusal(checks, theirs(**{name: value}), [], "SCHEMA_REGISTRY_" + name, part)
    check_effects(checks)
    check_variables_of_other_programs(checks)
    with tempfile.TemporaryDirectory() as folder:
        check_files(checks, Path(folder, "registry.properties"))
