"""The templates are valid, and say what the manual promises."""
import pytest

from runner.environment import is_long
from runner.places import ROOT, VENV

OF_AWS = ["template.yaml", *sorted(str(path.relative_to(ROOT)) for path in ROOT.glob("infra/*.yaml"))]


def test_cfn_lint(command):
    command("cfn-lint", *OF_AWS, "infra/local/template.yaml")


def test_the_transformed_templates(script):
    script("deploy/run.py", *([] if is_long() else ["--first-variant"]))


@pytest.mark.long
@pytest.mark.parametrize("template", ["template.yaml", "infra/load-balancer.yaml", "infra/function-url.yaml"])
def test_sam_validate(command, template):
    command("sam", "validate", "--lint", "--region", "us-east-1", "--template", template)


@pytest.mark.long
@pytest.mark.needs("python-checkov")
def test_checkov(command):
    """A check that is skipped has its reason in the resource. A template that checkov cannot parse is a failure, too."""
    command(VENV / "checkov/bin/checkov", "--skip-download", "--quiet", "--compact", "--framework", "cloudformation", "--file", *OF_AWS,
            env={"CKV_PARSE_ERROR_FAIL": "true", "CKV_SKIP_PACKAGE_UPDATE_CHECK": "true"})
