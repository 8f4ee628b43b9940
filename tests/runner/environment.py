"""The environment variables of a run. No setting of whoever runs the tests may point them at a real registry, table or account.

A command that installs or compiles keeps the user's variables and home, which have the proxies, certificates and mirrors, and loses only
those that name such a target. A test gets only the variables that are listed here, and a new home.
"""
import contextlib
import os
import re
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path

from runner.places import PROGRAMS, ROOT, SHARED, TARGET, VENV

# What selects a part of a test, or the programs under test: tests/README.md.
SWITCHES = re.compile(r"REGISTRAR_(ACCESS_MATRIX|BIN|BROWSER_SUBJECTS|CASES|ENTRY|FUNCTIONS|HELM|KUBERNETES_VALIDATE|LOAD_BIN|LONG|MINISTACK"
                      r"|OLD_BIN|OPTIMIZE|PAIRS|RECORD|SEQUENCES|STARTS|TEMPLATES|(CROWD|FAULTS|FUZZ|IMPORT|RACES)(_\w+)?"
                      r"|WRITE_(COST|DOCS|OPENAPI|PICTURES|REPORTS))")
# Python's own variables could switch off assertions or bytecode, or add other packages.
HIDDEN_FROM_INSTALLERS = re.compile(r"((SOURCE_)?(REGISTRAR|SCHEMA_REGISTRY)_|AWS_|OTEL_|PYTHON)\w*")
# What the programs of a machine need to start, and the settings of the compilers and installers that a few tests call.
KEPT_FOR_TESTS = re.compile(r"CI|PATH|TMPDIR|USER|LOGNAME|LD_LIBRARY_PATH|SSL_CERT_(FILE|DIR)|JAVA_HOME|AR|CC|CXX|CFLAGS|SDKROOT"
                            r"|RUSTFLAGS|GO(CACHE|FLAGS|MODCACHE|PATH|PROXY|ROOT|TOOLCHAIN)"
                            r"|(ASDF|CARGO|MISE|NIX|OPENBLAS|PIP|PYENV|RUSTC|RUSTUP|VOLTA)(_\w+)?")
# Where version managers and installers look in a home.
LINKED_FROM_HOME = (".asdf", ".config/go", ".config/mise", ".config/pip", ".local/share/mise", ".nodenv", ".pip", ".pyenv",
                    ".tool-versions", ".volta")


def is_long() -> bool:
    """Returns whether the tests run at their full size."""
    return os.environ.get("REGISTRAR_LONG") == "1"


def switches(given: Mapping[str, str]) -> dict[str, str]:
    found = {name: value for name, value in given.items() if SWITCHES.fullmatch(name)}
    # Many tests change their working directory.
    if "REGISTRAR_BIN" in found:
        found["REGISTRAR_BIN"] = str(ROOT / found["REGISTRAR_BIN"])
    return found


def common(given: Mapping[str, str]) -> dict[str, str]:
    # Cargo looks on the PATH for the subcommand that CARGO_LAMBDA_GLOBAL names.
    folders = [VENV / "bin", given.get("PATH", os.defpath), ROOT / "tests/lambda"]
    direct = ",".join(filter(None, [given.get("no_proxy") or given.get("NO_PROXY"), "127.0.0.1,localhost,::1"]))
    env = {
        "PATH": os.pathsep.join(map(str, folders)),
        "no_proxy": direct,
        "NO_PROXY": direct,
        "AWS_CONFIG_FILE": os.devnull,
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
        "CARGO_LAMBDA_GLOBAL": str(ROOT / "tests/lambda/CargoLambda.toml"),
        "CARGO_NET_RETRY": "5",
        "CARGO_TARGET_DIR": str(TARGET),
        "CARGO_TERM_COLOR": "never",
        "PIP_DISABLE_PIP_VERSION_CHECK": "1",
        "PYTHONFAULTHANDLER": "1",
        "PYTHONUTF8": "1",
        "REGISTRAR_SHARED": str(SHARED),
        "SAM_CLI_TELEMETRY": "0",
    }
    return env | switches(given)


def of_installer(given: Mapping[str, str]) -> dict[str, str]:
    kept = {name: value for name, value in given.items() if not HIDDEN_FROM_INSTALLERS.fullmatch(name)}
    return kept | common(given)


def of_nested_installers(given: Mapping[str, str], home: Path) -> dict[str, str]:
    """Some tests build an example or run pip. These get the user's caches and proxy, by names that no server or client reads."""
    env = {"CARGO_HOME": str(home / ".cargo"), "RUSTUP_HOME": str(home / ".rustup"), "GOPATH": str(home / "go"),
           "XDG_CACHE_HOME": given.get("XDG_CACHE_HOME") or str(home / ".cache")}
    if proxy := given.get("https_proxy") or given.get("HTTPS_PROXY"):
        env |= {"CARGO_HTTP_PROXY": proxy, "PIP_PROXY": proxy}
    if bundle := given.get("REQUESTS_CA_BUNDLE") or given.get("CURL_CA_BUNDLE"):
        env["PIP_CERT"] = bundle
    return env


def defaults(given: Mapping[str, str]) -> dict[str, str]:
    """Returns the switches that apply unless the user has set them."""
    samples = {} if given.get("REGISTRAR_LONG") == "1" else {"REGISTRAR_IMPORT_HISTORIES": "1", "REGISTRAR_IMPORT_SUBJECTS": "1200"}
    return {"REGISTRAR_BIN": str(PROGRAMS / "registrar"), **samples}


@contextlib.contextmanager
def of_test(given: Mapping[str, str]) -> Iterator[dict[str, str]]:
    real_home = Path(given.get("HOME") or Path.home())
    kept = {name: value for name, value in given.items() if KEPT_FOR_TESTS.fullmatch(name)}
    # Git refuses a checkout of another owner, unless its configuration says otherwise.
    git = {"GIT_CONFIG_NOSYSTEM": "1", "GIT_CONFIG_COUNT": "1", "GIT_CONFIG_KEY_0": "safe.directory", "GIT_CONFIG_VALUE_0": str(ROOT)}

    with tempfile.TemporaryDirectory(prefix="registrar-home-") as home:
        for name in LINKED_FROM_HOME:
            if (real_home / name).exists():
                Path(home, name).parent.mkdir(parents=True, exist_ok=True)
                Path(home, name).symlink_to(real_home / name)

        own = {"HOME": home, "LANG": "C.UTF-8", "TZ": "UTC"}
        yield of_nested_installers(given, real_home) | kept | git | own | defaults(given) | common(given)
