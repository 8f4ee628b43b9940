"""The life of the secret that the Terraform module generates, with the real providers against moto.

A mocked provider stores no value, so it cannot show what is written and when. Only the secret and its version are applied.
"""
import json
import os
import subprocess
import zipfile

from front.cloud import REGION, Cloud

VERSION = "aws_secretsmanager_secret_version.ui_key"
# Two, since the second one takes the last label from the version that Terraform knows.
ROTATED = ["first-rotation-" * 4, "second-rotation-" * 4]


class Module:
    """The initialized module in `folder`. `written` has every output, state and plan so far, and `values` every value seen."""

    def __init__(self, folder, variables, cloud):
        self.folder, self.variables, self.secrets = folder, variables, cloud.client("secretsmanager")
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")} | {
            "AWS_ENDPOINT_URL": cloud.url, "AWS_REGION": REGION, "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test"}
        self.written, self.values = [], set()

    def terraform(self, *arguments, **variables):
        (self.folder / "terraform.tfvars.json").write_text(json.dumps(self.variables | {"ui": True} | variables))
        done = subprocess.run(["terraform", *arguments, "-no-color", "-input=false", "-target=" + VERSION,
                               "-target=aws_secretsmanager_secret.ui_key"],
                              cwd=self.folder, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.written += [done.stdout.encode(), *(file.read_bytes() for file in self.folder.glob("terraform.tfstate*"))]
        return done

    def apply(self, *arguments, **variables):
        """Returns the output `ui_key_arn`, or `None` if there is none."""
        done = self.terraform("apply", "-auto-approve", *arguments, **variables)
        if done.returncode != 0:
            raise RuntimeError(done.stdout)
        return json.loads((self.folder / "terraform.tfstate").read_text())["outputs"].get("ui_key_arn", {}).get("value")

    def plan(self):
        done = self.terraform("plan", "-detailed-exitcode", "-out=saved.plan")
        with zipfile.ZipFile(self.folder / "saved.plan") as plan:
            self.written += [plan.read(name) for name in plan.namelist()]
        return done

    def value(self, arn):
        value = self.secrets.get_secret_value(SecretId=arn)["SecretString"]
        self.values.add(value)
        return value


def check_rotation(checks, module, arn):
    first = module.value(arn)
    checks.true(len(first) == 64 and first.isalnum(), "ui key: 64 letters and digits", "got %d characters" % len(first))
    for value in ROTATED:
        module.secrets.put_secret_value(SecretId=arn, SecretString=value)
    planned = module.plan()
    checks.true(planned.returncode == 0, "ui key: after rotations an apply has nothing to do", planned.stdout)
    checks.equal(module.value(arn), ROTATED[-1], "ui key: the rotated value is current")
    checks.equal(module.apply("-replace=%s[0]" % VERSION), arn, "ui key: -replace keeps the secret")
    checks.true(module.value(arn) not in (first, *ROTATED), "ui key: -replace writes a new value")


def check_removal(checks, module, arn):
    module.apply(ui=False)
    checks.equal(module.secrets.list_secrets(IncludePlannedDeletion=True)["SecretList"], [], "ui key: ui = false deletes the secret")
    earlier, again = set(module.values), module.apply()
    # An ARN is the name, a hyphen and six random characters.
    checks.true(again[:-7] != arn[:-7], "ui key: the next secret has another name", again)
    checks.true(module.value(again) not in earlier, "ui key: the next secret has another value")


def run(checks, folder, variables):
    with Cloud() as cloud:
        module = Module(folder, variables, cloud)
        arn = module.apply()
        check_rotation(checks, module, arn)
        shared = module.terraform("plan", secret_arns=[arn])
        checks.true(shared.returncode == 1 and "postcondition failed" in shared.stdout, "ui key: refused in secret_arns", shared.stdout)
        check_removal(checks, module, arn)
    leaked = [value for value in module.values if any(value.encode() in text for text in module.written)]
    checks.equal(leaked, [], "ui key: no value is in a state, a plan or an output")
