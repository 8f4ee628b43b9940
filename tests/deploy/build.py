"""`sam build` runs Cargo in each function's folder, with one target folder. Cargo reuses a crate only if its features are the same."""
import re
import subprocess
from collections import defaultdict

from deploy.stack import on, same
from serve.paths import ROOT


def compiled_crates(folder):
    """Yields each crate, whether it runs on the host, and its features. Macros and build scripts have features of their own."""
    command = ["cargo", "tree", "--locked", "--target", "aarch64-unknown-linux-gnu", "--edges", "normal,build", "--charset", "ascii",
               "--color", "never", "--format", "@{p}@{f}@"]
    # For each depth: whether the crates that follow below the last one of that depth run on the host.
    children_on_host = {-1: False}
    for line in subprocess.check_output(command, cwd=folder, text=True).splitlines():
        if line.endswith("[build-dependencies]"):
            children_on_host[line.index("[") // 4] = True
            continue
        indent, crate, features = re.match("(.*?)@(.*)@(.*)@", line).groups()
        depth = len(indent) // 4
        children_on_host[depth] = children_on_host[depth - 1] or "(proc-macro)" in crate
        yield crate, children_on_host[depth], features


@on("default")
def all_functions_give_each_dependency_the_same_features(_):
    """If this fails, add the features to shared/lambda/Cargo.toml."""
    builds = defaultdict(set)
    for manifest in ROOT.glob("functions/*/Cargo.toml"):
        for crate, is_for_host, features in compiled_crates(manifest.parent):
            builds[crate, is_for_host].add(features)
    assert any(crate.startswith("aws-sdk-dynamodb ") for crate, _ in builds)
    same({crate: features for crate, features in builds.items() if len(features) > 1}, {})


@on("default")
def the_guide_installs_the_zig_of_the_releases(_):
    assert re.search(r"ziglang==\S+", (ROOT / "infra/release/requirements.txt").read_text())[0] in (ROOT / "docs/operate/aws.md").read_text()
