"""What a first deployment needs from an account, and the way back to the table of a deleted stack."""
import json
import shlex

from deploy.commands import built, options
from deploy.stack import STREAM, VARIANTS, Stack, on, refuses, same, transformed


@on("default")
def no_template_has_code_deploy_without_alarms(_):
    """CloudFormation may give the translator an empty topic, or leave the default to it."""
    for variant in ("default", "load-balancer", "function-url"):
        template, given = VARIANTS[variant]
        for translated in (json.loads(transformed(template, **given)), Stack(variant, Ui="true", Codecs="true", Changes="true").transformed):
            assert "codedeploy" not in json.dumps(translated["Resources"]).lower(), template


@on("default")
def the_printed_command_deploys_over_the_kept_table(variant):
    for changes in ("false", "true"):
        command = Stack(variant, Changes=changes).outputs["RedeployCommand"]
        with built():
            deploy = options(command.replace("<GlobalTable>", "kept").replace("<GlobalTable.StreamArn>", STREAM))
        again = Stack(variant, **deploy["parameter_overrides"])
        same((again.all("GlobalTable"), again.outputs["TableName"], again.values["Changes"]), ({}, "kept", changes))


@on(*VARIANTS)
def further_settings_reach_every_function(variant):
    settings = "REGISTRAR_OUTAGE_SECONDS=0;REGISTRAR_SCHEMA_TYPES=AVRO,JSON"
    with built():
        given = options("sam deploy --parameter-overrides Ui=true " + shlex.quote(f'Settings="{settings}"'))["parameter_overrides"]
    stack = Stack(variant, **given)
    same({stack.variables(name)["REGISTRAR_SETTINGS"] for name in stack.all("Function")}, {settings})
    assert refuses(variant, Settings="REGISTRAR_OUTAGE_SECONDS")
