"""The environment variables of a stage."""
import os
import subprocess
from collections.abc import Collection, Mapping

from places import PROGRAMS, ROOT, SHARED, TARGET, VENV


def commit() -> str:
    """What may be deployed says which commit it is of."""
    if not (ROOT / ".git").exists():
        return ""
    return subprocess.check_output(["git", "rev-parse", "HEAD"], cwd=ROOT, text=True).strip()


def of_run(given: Mapping[str, str], is_long: bool) -> dict[str, str]:
    # No test may reach an AWS account or the instance metadata service through the settings of whoever runs it.
    env = {name: value for name, value in given.items() if not name.startswith("AWS_")}
    env |= {"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull}
    # Package registries may be behind a proxy. The servers of the tests are not.
    direct = ",".join(filter(None, [given.get("no_proxy") or given.get("NO_PROXY"), "127.0.0.1,localhost,::1"]))
    env |= {"no_proxy": direct, "NO_PROXY": direct}
    env |= {
        "CARGO_TARGET_DIR": str(TARGET),
        "CARGO_TERM_COLOR": "never",
        "CARGO_NET_RETRY": "5",
        "CARGO_LAMBDA_GLOBAL": str(ROOT / "tests/lambda/CargoLambda.toml"),
        "REGISTRAR_SHARED": str(SHARED),
        "SAM_CLI_TELEMETRY": "0",
        "PIP_DISABLE_PIP_VERSION_CHECK": "1",
        "PYTHONFAULTHANDLER": "1",
    }
    # Python packages are installed without bytecode. With this setting, which many images have, each process would compile them again.
    env.pop("PYTHONDONTWRITEBYTECODE", None)
    # Cargo looks on the PATH for the subcommand that CARGO_LAMBDA_GLOBAL names.
    env["PATH"] = f"{given.get('PATH', os.defpath)}{os.pathsep}{ROOT / 'tests/lambda'}"
    return env | ({"REGISTRAR_LONG": "1"} if is_long else {})


def of_stage(of_the_run: Mapping[str, str], needs: Collection[str]) -> dict[str, str]:
    """A stage sees only what it has asked for, since the rest may be half installed."""
    env = dict(of_the_run)
    if "python" in needs:
        env["PATH"] = f"{VENV}/bin{os.pathsep}{env['PATH']}"
    if "programs" in needs:
        env.setdefault("REGISTRAR_BIN", str(PROGRAMS / "registrar"))
    return env
