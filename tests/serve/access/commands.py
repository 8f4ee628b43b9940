"""When `serve` starts open or closed, and the commands `keys` and `auth`."""
import json
import re
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from serve.access.workplace import ANY, MEMORY, TLS, Certificate, bearer, check_refused, checks, registrar, run_all, who, write
from serve.http_client import Http
from serve.paths import ROOT
from serve.process import Serve, binary, clean_env

DATA = ("--data", "data")
EVERYWHERE = ("--listen", "0.0.0.0:0")
KEY = r"rk_[0-9a-f]{16}_[0-9a-f]{64}\n"


def printed(*args, env=None):
    done = registrar(*args, env=env)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def first_key():
    return printed("keys", "create", *DATA, "--principal", "admin", "--role", "administrator", env={"USER": "ann"})


def id_of(key):
    return key.split("_")[1]


def start_rules():
    first_key()
    check_refused("open on every address", ["serve", *EVERYWHERE, "--in-memory"], "--access anonymous")
    check_refused("an invalid policy", ["serve", *MEMORY], "REGISTRAR_POLICY_FILE", {"REGISTRAR_POLICY_FILE": write("own.cedar", "permit")})
    for what, args, env, status in (
        ("loopback is open", [*ANY, "--data", "other"], {}, 200),
        ("--access keys closes", [*ANY, "--data", "other", "--access", "keys"], {"REGISTRAR_ACCESS": "anonymous"}, 401),
        ("data that was served closed stays closed", [*ANY, "--data", "other"], {}, 401),
        ("data with a key is closed", [*EVERYWHERE, *DATA], {}, 401),
        ("a setting with rights closes", MEMORY, {"REGISTRAR_GRANTS": '{"*": ["viewer"]}'}, 401),
        ("the word opens every address", [*EVERYWHERE, "--in-memory", "--access", "anonymous"], {}, 200),
    ):
        with Serve(*args, env=env) as server:
            checks.equal(Http(server.url).get("/subjects").status, status, what)
    for replica in ("false", "true"):
        env = {"REGISTRAR_REPLICA": replica, "RUST_LOG": "warn"}
        with open("log", "w") as log, Serve(*ANY, *DATA, "--access", "report-only", log=log, env=env) as server:
            seen = ("report-only" in Path("log").read_text(), Http(server.url).get("/subjects").status)
            checks.equal(seen, (True, 200), "report-only warns at start and lets through; replica " + replica)


def without_credentials():
    first_key()
    for switch, read in (("false", 401), ("true", 200)):
        with Serve(*ANY, *DATA, env={"REGISTRAR_ANONYMOUS_READ": switch}) as server:
            http = Http(server.url)
            statuses = [http.get(path).status for path in ("/live", "/health", "/ready", "/subjects", "/x/keys")]
            checks.equal(statuses, [200, 200, 200, read, 401], "anonymous read %s: probes, subjects, keys" % switch)
            refusal = http.post("/subjects/a/versions", {"schema": '"int"'})
            checks.equal((refusal.status, "www-authenticate" in refusal.headers), (401, True), "anonymous read %s: a write" % switch)


def documented_session():
    """Only the port differs from the page."""
    page = (ROOT / "docs/security/authentication.md").read_text().partition("## Replace a leaked key")[0]
    script = "".join(re.findall(r"^\$ (.*\n)", page, re.M))
    before, args, after = re.split(r"registrar serve (.*) &\n", script)

    def shell(lines):
        lines = 'registrar() { "$PROGRAM" "$@"; }\n' + lines
        return subprocess.run(["sh", "-ec", lines], env=clean_env({"PROGRAM": binary()}), capture_output=True, text=True, check=True).stdout

    shell(before)
    checks.true(re.fullmatch(KEY, Path("admin.key").read_text()), "docs/security/authentication.md: stdout has only the key")
    with Serve(*ANY, *args.split()) as server:
        shown = shell(after.replace("http://127.0.0.1:8081", server.url))
    row = r"orders +developer=orders-\*,viewer=shared-\* +-( +\d{4}-\d\d-\d\d){2}"
    for what, pattern in (("create", KEY), ("list", row), ("explain", r"allowed +true\nprincipal +key:admin\n(?s:.*)reason .*administrator")):
        checks.true(re.search(pattern, shown), "docs/security/authentication.md: " + what, shown)


def life_of_a_key():
    admin = {"REGISTRAR_API_KEY": first_key()}
    with Serve(*ANY, *DATA) as server:
        admin["SCHEMA_REGISTRY_URL"] = server.url
        flags = "--principal app --role viewer=a&b* --group g --attribute t=1=2 --description d --expires-in-days 2 --output json"
        made = json.loads(printed("keys", "create", *flags.split(), env=admin))
        members = (made["groups"], made["attributes"], made["description"], round((made["expires"] - made["created"]) / 3_600_000))
        checks.equal(members, (["g"], {"t": "1=2"}, "d", 48), "every flag reaches the key")
        for about, expected in ((["--key-id", made["id"]], (True, ["key:g"])),
                                ("--principal jwt:c:a --group jwt:c:g --group jwt:c:h".split(), (False, ["jwt:c:g", "jwt:c:h"]))):
            verdict = json.loads(printed("auth", "explain", "--action=readSubject", "--resource=a&b c", "--output=json", *about, env=admin))
            checks.equal((verdict["allowed"], verdict["groups"]), expected, "explain " + about[0])
        keys = [made["key"]]
        check_refused("keys for a viewer", ["keys", "list"], "403", {**admin, "REGISTRAR_API_KEY": keys[0]})
        for args, expected in (
            (["rotate", "--grace-seconds", "600"], ["key:app", "key:app"]), (["rotate"], [401, 401, "key:app"]), (["revoke"], [401] * 3),
        ):
            keys += printed("keys", *args, made["id"], env=admin).split()
            checks.equal([who(server, bearer(key)) for key in keys], expected, " ".join(args))


def lock_out():
    lost = first_key()
    with Serve(*ANY, *DATA) as server:
        printed("keys", "revoke", id_of(lost), "--url", server.url, env={"REGISTRAR_API_KEY": lost})
        check_refused("--data while it is served", ["keys", "list", *DATA], "in use")
    with Serve(*ANY, *DATA) as server:
        checks.equal(who(server), 401, "without its last key the registry stays closed")
    key = first_key()
    with Serve(*ANY, *DATA) as server:
        checks.equal([who(server, bearer(one)) for one in (lost, key)], [401, "key:admin"], "--data ends the lock-out")
        audit = Http(server.url).get("/x/audit", headers=bearer(key))
        checks.equal(audit.body.count(b'"owner:ann"'), 2, "the audit names the owner")


def addresses_and_credentials():
    key = first_key()
    Certificate("server", Certificate("ca"))
    with Serve(*ANY, *DATA, *TLS, "--base-path", "/registry") as server:
        listing = ["keys", "list", "--url", server.url + "/registry/"]
        trusting = [*listing, "--ca-file", "ca.pem"]
        shown = printed(*trusting, env={"SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO": key[3:].replace("_", ":")})
        checks.true(id_of(key) in shown and key[-64:] not in shown, "https, a base path and Basic", shown)
        for what, args, reason, env in (
            ("an unknown authority", listing, "certificate", {"REGISTRAR_API_KEY": key}),
            ("no credentials", trusting, "401", {}),
            ("a key that others can read", trusting, "chmod 600 key", {"REGISTRAR_API_KEY_FILE": write("key", key, 0o644)}),
            ("a key in place of its file", trusting, "names no file", {"REGISTRAR_API_KEY_FILE": key}),
            ("a password in the URL", ["keys", "list"], "user or password", {"SCHEMA_REGISTRY_URL": "https://a:%s@b" % key}),
            ("a key in place of its id", ["keys", "revoke", key, "--url", server.url], "16 digits", {}),
            ("a mistyped folder", ["keys", "list", "--data", "date"], "not a folder", {}),
        ):
            check_refused(what, args, reason, env, key[-64:])


if __name__ == "__main__":
    run_all("commands", start_rules, without_credentials, documented_session, life_of_a_key, lock_out, addresses_and_credentials)
