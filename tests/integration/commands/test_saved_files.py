"""Every kind of file that the program reads gives the same in each form in which people save it."""
import base64
import contextlib
import hashlib
import hmac
import json

import pytest

from serve.access.workplace import Certificate
from serve.http_client import Http
from serve.stub import Response
from serve.terminal import on_terminal

FORMS = {
    "mark": lambda text: text.encode("utf-8-sig"),
    "crlf": lambda text: text.replace("\n", "\r\n").encode(),
    "utf-16-le": lambda text: ("\ufeff" + text.replace("\n", "\r\n")).encode("utf-16-le"),
    "utf-16-be": lambda text: ("\ufeff" + text).encode("utf-16-be"),
    "no-final-line-feed": lambda text: text.rstrip("\n").encode(),
}
AVRO = '{"type": "record", "name": "Order",\n "fields": [{"name": "id", "type": "long"}]}\n'
# The password is `secret`.
USERS = "ann:$2b$04$vjDwBZ3voFXLq6CrHGTE.um.xPjNYzANp9kRSHGpg3AzLqW9fSWxC\n# Müller\n"
ANN = {"Authorization": "Basic " + base64.b64encode(b"ann:secret").decode()}


@pytest.fixture(params=FORMS)
def save(request, tmp_path):
    def write(name, text):
        path = tmp_path / name
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(FORMS[request.param](text))
        path.chmod(0o600)
        return str(path)

    return write


def out(done):
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_schemas_and_messages(save, serve, registrar):
    env = {"SCHEMA_REGISTRY_URL": serve().url}
    out(registrar("register", "s", save("order.avsc", AVRO), env=env))
    assert json.loads(out(registrar("get", "s", env=env))) == json.loads(AVRO)
    assert out(registrar("encode", save("m.json", '{"id": 1}\n{"id": 2}\n'), "--subject", "s", env=env)) == "000000000102\n000000000104\n"
    assert out(registrar("decode", save("m.hex", "000000000102\n000000000104\n"), env=env)) == '{"id":1}\n{"id":2}\n'
    save("proto/money.proto", '// © Müller\nsyntax = "proto3";\nmessage Money { int64 cents = 1; }\n')
    assert "Bill.total" in out(registrar("inspect", save("proto/bill.proto", 'syntax = "proto3";\nimport "money.proto";\n'
                                                         "message Bill { Money total = 1; } /* ä */\n")))
    save("avro/Order.avsc", AVRO)
    assert "Cart.order" in out(registrar("inspect", save("avro/Cart.avsc", AVRO.replace("Order", "Cart").replace('"id"', '"order"')
                                                         .replace("long", "Order"))))


def test_projects_bundles_and_skip_lists(save, serve, registrar):
    source, target = ({"SCHEMA_REGISTRY_URL": serve().url} for _ in range(2))
    save("tree/order.avsc", AVRO)
    out(registrar("push", "--config", save("tree/registrar.toml", '# Büro\nroots = ["."]\n'), env=source))
    out(registrar("register", "left-out", "tree/order.avsc", env=source))
    bundle = save("bundle.jsonl", out(registrar("export", "--bundle", "-", env=source)))
    out(registrar("import", "--from-bundle", bundle, "--skip-file", save("skip", "left-out\n# Müll\n"), env=target))
    [copied] = out(registrar("subjects", env=target)).split()
    assert json.loads(out(registrar("get", copied, env=target))) == json.loads(AVRO) and copied != "left-out"


def test_samples_and_tables(save, registrar):
    for words in ([save("s.jsonl", '{"id": 1}\n{"id": 2}\n')], ["--columns", save("t.csv", "name;type;null;doc\nid;bigint;no;Größe\n")],
                  ["--columns", save("t.sql", "-- Größe\ncreate table t (id bigint not null);\n")]):
        assert json.loads(out(registrar("infer", "--name", "Order", *words))) == json.loads(AVRO)


def test_users_grants_policy_and_keys(save, serve):
    policy = '// Gehälter\nforbid (principal, action, resource is Subject) when { resource.name like "*salary*" };\n'
    env = {"REGISTRAR_HTPASSWD_FILE": save("users", USERS), "REGISTRAR_GRANTS_FILE": save("grants.json", '{"user:ann": ["viewer"]}\n'),
           "REGISTRAR_POLICY_FILE": save("p.cedar", policy)}
    client = Http(serve("--key-file", save("keys", "k1 " + base64.b64encode(bytes(32)).decode() + "\n"), env=env).url)
    assert [client.get(f"/subjects/{name}/versions", headers=ANN).status for name in ("orders", "salary")] == [404, 403]


def test_settings(save, serve):
    for flag, name, text in [("--config", "r.toml", '# Kompatibilität\ncompatibility_level = "FULL"\n'),
                             ("--properties", "r.properties", "# Kompatibilität\nschema.compatibility.level=full\n")]:
        assert Http(serve(flag, save(name, text)).url).get("/config").json["compatibilityLevel"] == "FULL"


def test_issuers_and_their_secrets(save, serve):
    secret = "0123456789abcdef" * 2
    issuers = [{"name": "idp", "issuer": "https://idp.example", "audience": "registry", "secretFile": save("secret", secret + "\n")}]
    server = serve(env={"REGISTRAR_ISSUERS_FILE": save("issuers.json", json.dumps(issuers) + "\n"), "REGISTRAR_GRANTS": '{"*": ["viewer"]}'})

    def part(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    claims = {"iss": "https://idp.example", "aud": "registry", "sub": "ann", "exp": 2**32}
    signed = part(b'{"alg":"HS256"}') + b"." + part(json.dumps(claims).encode())
    token = signed + b"." + part(hmac.digest(secret.encode(), signed, hashlib.sha256))
    assert Http(server.url).get("/subjects", headers={"Authorization": "Bearer " + token.decode()}).status == 200


def test_certificates_profiles_and_api_keys(save, serve, registrar, tmp_path):
    with contextlib.chdir(tmp_path):
        Certificate("server", Certificate("ca"))
    for name in "ca.pem", "server.pem", "server.key":
        save(name, (tmp_path / name).read_text())
    save("a.key", out(registrar("keys", "create", "--data", "data", "--principal", "a", "--role", "viewer")))
    server = serve("--data", tmp_path / "data", "--tls-cert", tmp_path / "server.pem", "--tls-key", tmp_path / "server.key")
    profiles = save("etc/p.toml", f'# Büro\n[p]\nurl = "{server.url}"\napi_key_file = "~/a.key"\nca_file = "../ca.pem"\n')
    assert out(registrar("subjects", "--profile", "p", "--output", "json", env={"REGISTRAR_PROFILES_FILE": profiles})) == "[]\n"


def test_a_secret_in_a_variable_may_end_with_a_line_feed(serve, registrar, tmp_path):
    (tmp_path / "users").write_text(USERS)
    (tmp_path / "users").chmod(0o600)
    server = serve(env={"REGISTRAR_HTPASSWD_FILE": str(tmp_path / "users"), "REGISTRAR_GRANTS": '{"*": ["viewer"]}'})
    assert out(registrar("subjects", "--url", server.url, env={"SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO": "ann:secret\r\n"})) == ""


@pytest.mark.parametrize("words", [["infer", "f.avsc"], ["inspect", "f.avsc"], ["serve", "--in-memory", "--config", "f.avsc"]])
@pytest.mark.parametrize("encoding, cause", [("latin-1", "not UTF-8"), ("utf-16-le", "line 1: it has a NUL"), ("utf-32", "line 1: it has a NUL")])
def test_an_encoding_that_would_be_a_guess_is_named(words, encoding, cause, registrar, tmp_path):
    (tmp_path / "f.avsc").write_bytes('{"type": "string", "doc": "Größe"}'.encode(encoding))
    done = registrar(*words)
    assert done.returncode != 0 and cause in done.stderr and "f.avsc" in done.stderr


@pytest.mark.parametrize("name, text, words", [
    ("a.proto", 'syntax = "proto3";\n// Müller\nmessage A {}\n', ["inspect", "a.proto"]),
    ("registrar.toml", 'roots = ["."]\n# Büro\n', ["lint"]),
])
def test_latin1_in_a_comment_is_refused_with_its_line(name, text, words, registrar, tmp_path):
    (tmp_path / name).write_bytes(text.encode("latin-1"))
    done = registrar(*words)
    assert done.returncode != 0 and name in done.stderr
    assert "line 2: it has bytes that are not UTF-8; save the file as UTF-8" in done.stderr


def test_properties_and_descriptions_of_tables_may_be_latin1(serve, registrar, tmp_path):
    (tmp_path / "r.properties").write_bytes("# Kompatibilität\nschema.compatibility.level=full\n".encode("latin-1"))
    assert Http(serve("--properties", tmp_path / "r.properties").url).get("/config").json["compatibilityLevel"] == "FULL"

    (tmp_path / "t.csv").write_bytes("name;type;null;doc\nid;bigint;no;Größe\n".encode("latin-1"))
    assert json.loads(out(registrar("infer", "--name", "Order", "--columns", "t.csv"))) == json.loads(AVRO)


def test_the_query_of_a_token_url_is_kept(registrar, stub):
    both = stub(lambda request: Response({"access_token": "t", "expires_in": 60} if request.method == "POST" else []))
    env = {"REGISTRAR_OAUTH_TOKEN_URL": both.url + "/token?p=B2C_1", "REGISTRAR_OAUTH_CLIENT_ID": "ci", "REGISTRAR_OAUTH_CLIENT_SECRET": "s"}
    done = registrar("subjects", "--url", both.url, env=env)
    assert (done.returncode, [request.path for request in both.requests[:1]]) == (0, ["/token?p=B2C_1"]), done.stderr


@pytest.mark.parametrize("output", ["table", "json"])
def test_control_characters_do_not_reach_a_terminal(output, serve, registrar, tmp_path):
    env, name = {"SCHEMA_REGISTRY_URL": serve().url, "NO_COLOR": "1"}, "marker\x9b\x1b\x7f"
    file = tmp_path / "a.json"
    file.write_text(json.dumps({"type": "object", "title": name, "properties": {name: {"type": "string"}}}))
    (tmp_path / "b.json").write_text('{"type": "object"}')
    out(registrar("register", "s", file, env=env))
    for words in (["get", "s"], ["inspect", file], ["diff", file, tmp_path / "b.json"], ["check", file, "--against", tmp_path / "b.json"],
                  ["infer", file], ["infer", name], ["get", "s", "--" + name]):
        _, shown = on_terminal(*words, "--output", output, env=env)
        assert "marker" in shown and not set(shown) & set("\x9b\x1b\x7f"), (words, shown)
    assert json.loads(out(registrar("get", "s", env=env)))["title"] == name
