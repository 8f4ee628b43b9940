"""The script of the job in docs/guides/ci.md#on-gitlab."""

import os
import subprocess

import pytest
import yaml

from serve.paths import ROOT
from serve.process import binary
from support.schema_trees import commit, record


@pytest.mark.parametrize(("new_type", "status"), [("long", 0), ("string", 3)])
def test_the_job_stops_only_a_breaking_change(tmp_path, new_type, status):
    section = (ROOT / "docs/guides/ci.md").read_text().split("### On GitLab")[1]
    script = yaml.safe_load(section.split("```yaml")[1].split("```")[0])["schemas"]["script"]
    checkout = tmp_path / "checkout"
    checkout.mkdir()
    commit(checkout, {"order.avsc": record("shop.Order", id="int")})
    commit(checkout, {"order.avsc": record("shop.Order", id=new_type)})
    (tmp_path / "registrar").symlink_to(os.path.abspath(binary()))
    env = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "HOME": str(tmp_path), "CI_MERGE_REQUEST_DIFF_BASE_SHA": "HEAD~1"}
    done = subprocess.run(["sh", "-ec", "\n".join(script)], cwd=checkout, env=env, capture_output=True, text=True, check=False)
    assert done.returncode == status, done.stdout + done.stderr
