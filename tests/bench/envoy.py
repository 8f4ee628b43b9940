"""Prints the CPU time of `check --git` and `lint --git` beside that of `buf breaking`, for fifty commits of Envoy's API.

    envoy.py REGISTRAR BUF

The exit status is 0 if both take at most half of buf's time. Figures are medians of three rounds.

The files are not in this repository. `bench/envoy.tar.xz` in the folder REGISTRAR_SHARED has those of envoyproxy/data-plane-api at
8f780158ed1d and 84e84367f256 as `envoy/old` and `envoy/new`, and their imports as `envoy/deps`.
"""
import os
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from serve.paths import SHARED

ARCHIVE = SHARED / "bench/envoy.tar.xz"
BUF_YAML = "version: v2\nmodules:\n- path: api\n- path: deps\nbreaking:\n  use: [WIRE]\n"
NAMESAKE = 'syntax = "proto3"; package retired; import "envoy/config/cluster/v3/cluster.proto"; message Pool { int32 size = %d; }\n'


def cpu_seconds(command: list[str], folder: Path, status: int) -> float:
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode != status:
        sys.exit(f"{command} must find the breaks and end with {status}, not {done.returncode}: {done.stderr[-500:]}")
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def unpack(top: Path) -> None:
    subprocess.run(["tar", "-xf", ARCHIVE, "-C", top], check=True)
    for revision in ("old", "new"):
        shutil.copytree(top / "envoy" / revision, top / revision / "api")
        shutil.copytree(top / "envoy/deps", top / revision / "deps")
        (top / revision / "buf.yaml").write_text(BUF_YAML)
    git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "gc.auto=0", "--git-dir", str(top / "history")]
    subprocess.run([*git, "init", "-q"], check=True)

    def commit(revision: str) -> None:
        for step in (["add", "-A"], ["commit", "-qm", revision]):
            subprocess.run([*git, "--work-tree", ".", *step], cwd=top / revision / "api", check=True)

    # This stands for Envoy's 3,425 commits, in which files named like some of the new ones were edited for years and then deleted.
    namesake = top / "old/api/envoy/config/cluster/cluster.proto"
    for number in range(1, 301):
        namesake.write_text(NAMESAKE % number)
        commit("old")
    namesake.unlink()
    commit("old")
    commit("new")
    subprocess.run(["git", "clone", "-q", top / "history", top / "clone"], check=True)


def main() -> int:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    if not ARCHIVE.exists():
        sys.exit(f"{ARCHIVE} is missing; set REGISTRAR_SHARED to the folder of the reference data")
    registrar, buf = (os.path.abspath(shutil.which(name) or name) for name in sys.argv[1:])
    with tempfile.TemporaryDirectory() as folder:
        top = Path(folder)
        unpack(top)
        flags = ["--git", "HEAD~1", "--include", str(top / "envoy/deps")]
        runs = [([registrar, "check", *flags], top / "clone", 3), ([registrar, "lint", *flags], top / "clone", 3),
                ([buf, "breaking", "--against", "../old"], top / "new", 100)]
        rounds = [[cpu_seconds(*run) for run in runs] for _ in range(3)]
    check, lint, peer = map(statistics.median, zip(*rounds, strict=True))
    print(f"CPU seconds: check {check:.1f} ({check / peer:.2f} of buf), lint {lint:.1f} ({lint / peer:.2f}), buf {peer:.1f}")
    return int(max(check, lint) > peer / 2)


if __name__ == "__main__":
    sys.exit(main())
