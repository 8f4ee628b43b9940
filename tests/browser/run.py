"""The pages in Chromium: `tests/run browser`. Arguments name the parts to run.

Python starts the registries, and `main.js` drives the browser.
"""
import collections
import contextlib
import functools
import json
import os
import secrets
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])
from browser import size
from browser.driver import Driver
from front.cloud import Cloud
from front.deployment import deployed
from serve.access.workplace import ANY, Certificate, checks, registrar, write
from serve.paths import ROOT
from serve.ports import reserved_port
from serve.process import Serve, binary

# Browsers at a time. One alone often waits for a frame or for the pause after typing.
LANES = 2
TLS = ("server.pem", "server.key")
APPROVAL = {"REGISTRAR_REQUIRE_APPROVAL": "true"}
PICTURES = ROOT / "docs" / "images" / "ui"
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")).resolve()


@contextlib.contextmanager
def served(*args, base_path="", listen=ANY, env=APPROVAL):
    """Yields the addresses and the first key of a new, closed `serve`."""
    data = tempfile.mkdtemp(dir=".")
    made = registrar("keys", "create", "--data", data, "--principal", "admin", "--role", "administrator")
    assert made.returncode == 0, made.stderr
    with Serve(*listen, "--data", data, *(["--base-path", base_path] if base_path else []), *args, env=env) as server:
        api = server.url.removesuffix(base_path) + base_path
        yield {"api": api, "ui": env.get("REGISTRAR_UI_URL", api + "/ui"), "key": made.stdout.strip()}


def mouse(driver):
    with served(base_path="/team/registry") as site:
        driver.run("flows", "serve below a base path", site=site, way="mouse")


def keyboard(driver):
    with served() as site:
        driver.run("flows", "keyboard only", site=site, way="keyboard")


def scriptless(driver):
    with served() as site:
        driver.run("flows", "no scripts, 360 px", site=site, way="scriptless")


def events(driver):
    with Cloud() as cloud:
        for variant, job in ("default", "flows"), ("function-url", "firstChange"), ("load-balancer", "firstChange"):
            # The pages are another function than the one that refuses a registration, so they learn of it only from the table.
            with deployed(variant, cloud, TLS, Ui="true", RequireApproval="true", StoreRefusals="true") as registry:
                site = {"api": registry.url, "ui": registry.ui_url, "key": registry.admin_key}
                driver.run(job, "events, " + variant.replace("default", "REST API"), site=site, way="mouse")


def tour(driver):
    folder = PICTURES if os.environ.get("REGISTRAR_WRITE_PICTURES") == "1" else TARGET / "ui-pictures"
    with served() as site, served() as empty:
        names = driver.run("tour", "tour", site=site, empty=empty, folder=str(folder))
    checks.equal(sorted(path.stem for path in PICTURES.glob("*.png")), sorted(names), "docs/images/ui has each picture, and no other")


def hostile(driver):
    with served() as site:
        driver.run("hostile", "hostile", site=site)


def defences(driver):
    with served("--tls-cert", TLS[0], "--tls-key", TLS[1]) as site:
        driver.run("defences", "serve with TLS", site=site)


def provider(driver, ui, secret, **place_of_secret):
    """Starts an issuer for the pages at `ui`. Returns its address, and the settings of a registry that trusts it."""
    url = driver.run("provider", "OIDC", callback=ui + "/callback", secret=secret)
    sign_in = {"clientId": "pages", "scope": "openid groups", "authorizationUrl": url + "/auth", "tokenUrl": url + "/token"} | place_of_secret
    issuer = {"name": "corp", "issuer": url, "audience": "registry", "jwksUrl": url + "/jwks", "caFile": os.path.abspath("ca.pem")}
    grants = {"group:jwt:corp:platform": ["operator"], "group:jwt:corp:analysts": ["viewer"]}
    return url, {"REGISTRAR_UI_URL": ui, "REGISTRAR_ISSUERS": json.dumps([issuer | {"signIn": sign_in}]), "REGISTRAR_GRANTS": json.dumps(grants)}


def issuer(driver):
    secret = secrets.token_hex(32)
    for way in "mouse", "keyboard", "scriptless":
        port = reserved_port()
        # For a browser, `localhost` and the issuer's 127.0.0.1 are two sites. So the cookies must survive a return from another site.
        url, env = provider(driver, "http://localhost:%d/ui" % port, secret, clientSecretFile=write("client-secret", secret))
        with served(listen=("--listen", "127.0.0.1:%d" % port), env=env) as site:
            driver.run("issuer", "OIDC, " + way, site=site, issuer=url, way=way, isBrief=way != "mouse")
    with Cloud() as cloud:
        # A secret that is piped in has a line feed at its end.
        arn = cloud.client("secretsmanager").create_secret(Name="client", SecretString=secret + "\n")["ARN"]
        for variant in "default", "function-url", "load-balancer":
            with deployed(variant, cloud, TLS, Ui="true") as registry:
                # The address is known only now, and the function starts at its first event.
                url, env = provider(driver, registry.ui_url, secret, clientSecretArn=arn)
                registry.stack.variables("UiFunction").update(env)
                site = {"api": registry.url, "ui": registry.ui_url, "key": registry.admin_key}
                driver.run("issuer", "OIDC, events, " + variant, site=site, issuer=url, way="mouse", isBrief=True)


def large(driver):
    with served() as site:
        subjects = size.load(site)
        driver.counts["subjects"], driver.counts["ms"] = subjects, size.measure(site, subjects, checks)
        driver.run("large", "%d subjects" % subjects, site=site, last=size.name(subjects - 1))


# The longest come first, so that the lanes end together.
PARTS = {part.__name__: part for part in (events, tour, hostile, keyboard, scriptless, mouse, issuer, defences, large)}
PROOF = ("proof: in Chromium {flows} runs of flows passed; {pages} pages had no finding in {axe} runs of axe, {links} links answered and "
         "{commands} commands ran; {hostile} pages with hostile texts had no injection; the first page of {subjects:,} subjects took {ms:.0f} ms")


def run_parts(parts):
    """Runs parts one after another in one browser, and returns its counts."""
    with Driver(checks) as driver:
        for part in parts:
            began = time.monotonic()
            checks.run(functools.update_wrapper(functools.partial(part, driver), part))
            print("%s: %.0f s" % (part.__name__, time.monotonic() - began), flush=True)
    return driver.counts


def main(*wanted):
    if not set(wanted) <= PARTS.keys():
        sys.exit("the parts are: " + " ".join(PARTS))
    os.environ["REGISTRAR_BIN"] = os.path.abspath(binary())
    with tempfile.TemporaryDirectory() as work, contextlib.chdir(work):
        Certificate("server", Certificate("ca"))
        waiting = iter([part for name, part in PARTS.items() if part is not large and name in (wanted or PARTS)])
        with ThreadPoolExecutor(LANES) as lanes:
            counts = sum(lanes.map(run_parts, [waiting] * LANES), collections.Counter())
        # Nothing else runs while times are measured.
        if not wanted or "large" in wanted:
            counts += run_parts([large])
    print("counts: " + ", ".join("%s %.0f" % count for count in counts.items()))
    if not wanted and not checks.failed:
        print(PROOF.format(**counts))
    elif not checks.failed:
        print("proof: in Chromium these parts passed: %s (%s)" % (", ".join(wanted), ", ".join("%s %.0f" % count for count in counts.items())))
    checks.finish("browser")


if __name__ == "__main__":
    main(*sys.argv[1:])
