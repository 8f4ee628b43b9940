"""The environment variables of every step. No setting of whoever runs the tests may point them at a real registry, table or account.

A step that installs or compiles keeps the user's variables and home, which have the proxies, certificates and mirrors, and loses only
those that name such a target. A step that tests gets only the variables that are listed here, and a home of its own.
"""
import contextlib
import os
import re
import tempfile
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path

from places import PROGRAMS, PYTHON_LINK, ROOT, SHARED, TARGET, VENV

# What selects a part of a stage, or the programs under test: docs/internals/testing.md.
SWITCHES = re.compile(r"REGISTRAR_(ACCESS_MATRIX|BIN|BROWSER_SUBJECTS|CASES|ENTRY|FUNCTIONS|HELM|KUBERNETES_VALIDATE|LOAD_BIN|LONG|MINISTACK"
                      r"|OLD_BIN|PAIRS|RECORD|SEQUENCES|STARTS|TEMPLATES|(CROWD|FAULTS|FUZZ|IMPORT|RACES)(_\w+)?"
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


def switches(given: Mapping[str, str]) -> dict[str, str]:
    return {name: value for name, value in given.items() if SWITCHES.fullmatch(name)}


def common(given: Mapping[str, str], needs: Collection[str], is_long: bool) -> dict[str, str]:
    """A stage sees only the tools that it has asked for, since the rest may be half installed."""
    # Cargo looks on the PATH for the subcommand that CARGO_LAMBDA_GLOBAL names.
    folders = [*([VENV / "bin"] if "python" in needs else []), PYTHON_LINK.parent, given.get("PATH", os.defpath), ROOT / "tests/lambda"]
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
    if "programs" in needs:
        env["REGISTRAR_BIN"] = str(PROGRAMS / "registrar")
    return env | switches(given) | ({"REGISTRAR_LONG": "1"} if is_long else {})


def of_installer(given: Mapping[str, str], needs: Collection[str], is_long: bool) -> dict[str, str]:
    kept = {name: value for name, value in given.items() if not HIDDEN_FROM_INSTALLERS.fullmatch(name)}
    return kept | common(given, needs, is_long)


def of_nested_installers(given: Mapping[str, str], home: Path) -> dict[str, str]:
    """Some tests build an example or run pip. These get the user's caches and proxy, by names that no server or client reads."""
    env = {"CARGO_HOME": str(home / ".cargo"), "RUSTUP_HOME": str(home / ".rustup"), "GOPATH": str(home / "go"),
           "XDG_CACHE_HOME": given.get("XDG_CACHE_HOME") or str(home / ".cache")}
    if proxy := given.get("https_proxy") or given.get("HTTPS_PROXY"):
        env |= {"CARGO_HTTP_PROXY": proxy, "PIP_PROXY": proxy}
    if bundle := given.get("REQUESTS_CA_BUNDLE") or given.get("CURL_CA_BUNDLE"):
        env["PIP_CERT"] = bundle
    return env


@contextlib.contextmanager
def of_test(given: Mapping[str, str], needs: Collection[str], is_long: bool) -> Iterator[dict[str, str]]:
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
        yield of_nested_installers(given, real_home) | kept | git | own | common(given, needs, is_long)
