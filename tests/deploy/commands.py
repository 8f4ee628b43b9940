"""What the commands of docs/operate/aws.md would build and deploy, as the SAM CLI reads them and samconfig.toml. None is run."""
import contextlib
import json
import re
import shlex
import shutil
import tempfile
from pathlib import Path

from deploy.stack import VARIANTS, Stack, on, same, source
from samcli.cli.main import cli
from serve.paths import ROOT


def options(line):
    command, *arguments = shlex.split(line, comments=True)[1:]
    with cli.make_context("sam", [command]) as parent:
        return cli.get_command(parent, command).make_context(command, arguments, parent=parent).params


@contextlib.contextmanager
def built():
    """Enters a copy of the templates in which each variant seems to be built."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(source("infra"), Path(folder, "infra"))
        for name in ("template.yaml", "samconfig.toml"):
            shutil.copy(source(name), folder)
        with contextlib.chdir(folder):
            for variant in VARIANTS:
                build = options("sam build --config-env " + variant)
                Path(build["build_dir"]).mkdir(parents=True, exist_ok=True)
                Path(build["build_dir"], "template.yaml").write_text(
                    "Description: %s of %s\nResources: {}" % (variant, Path(build["template_file"]).relative_to(Path.cwd())))
            yield


@on("default")
def each_variant_deploys_its_own_build_to_its_own_stack(_):
    with built():
        for variant, (template, _) in VARIANTS.items():
            deploy = options("sam deploy --config-env " + variant)
            same(Path(deploy["template_file"]).read_text().splitlines()[0], "Description: %s of %s" % (variant, template))
            same(deploy["stack_name"], "registrar" if variant == "default" else "registrar-" + variant)
            assert deploy["confirm_changeset"]
        assert not options("sam deploy --no-confirm-changeset")["confirm_changeset"]


@on("default")
def the_builds_for_this_machine_have_their_own_folders(_):
    with built():
        local, emulator = (options("sam build --config-env " + name) for name in ("local", "emulator"))
        same([Path(build["build_dir"]).name for build in (local, emulator)], ["local", "emulator"])
        same(Path(local["template_file"]).relative_to(Path.cwd()), Path("infra/local/template.yaml"))
        same(emulator["parameter_overrides"], {"Architecture": "x86_64"})


@on("default")
def the_documented_commands_have_valid_parameters(_):
    text = "".join(page.read_text() for page in [*sorted(ROOT.glob("docs/operate/*.md")), ROOT / "CHANGELOG.md", ROOT / "README.md"])
    text = text.replace("\\\n", "").replace("$ENDPOINT", "vpce-0abc").replace("YOUR_IP", "203.0.113.7")
    with built():
        deploys = [options(line) for line in re.findall(r"^ *(sam deploy .*)", text, re.M) if "emulator" not in line]
    same({deploy["config_env"] for deploy in deploys}, set(VARIANTS))
    for deploy in deploys:
        given = deploy["parameter_overrides"]
        same(set(given) - set(Stack(deploy["config_env"], **given).values), set())
        # The quotes of JSON must survive the shell and SAM.
        for name in given.keys() & {"Grants", "Issuers"}:
            assert json.loads(given[name])


@on("default")
def every_parameter_has_a_default(variant):
    same([name for name, declared in Stack(variant).transformed["Parameters"].items() if "Default" not in declared], [])
