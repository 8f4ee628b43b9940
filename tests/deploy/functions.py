"""The settings of the functions, and the aliases by which they are called."""
import re

from deploy.stack import APIS, VARIANTS, Stack, on, refuses, same


@on(*VARIANTS)
def callers_reach_only_aliases(variant):
    stack = Stack(variant)
    names = set(stack.all("Function"))
    aliases = {"<%sAliaslive>" % name for name in names}
    if variant == "function-url":
        same({stack.one("Url")["TargetFunctionArn"]}, aliases)
        return
    same({permission["FunctionName"] for permission in stack.all("Permission").values()}, aliases)
    if variant in APIS:
        same(set(re.findall("functions/(.*?)/invocations", str(stack.body))), {"<%s.Arn>:live" % name for name in names})
        same(set(stack.resources["Api"]["DependsOn"]), set(stack.all("Alias")))
    else:
        same({group["Targets"][0]["Id"] for group in stack.all("TargetGroup").values()}, aliases)


@on(*VARIANTS)
def concurrency_is_reserved_only_if_asked(variant):
    for name, function in Stack(variant, ReaderConcurrency=20, WriterConcurrency=0).all("Function").items():
        same(function.get("ReservedConcurrentExecutions"), "20" if name == "ReadFunction" else "0")
    assert "ReservedConcurrentExecutions" not in str(Stack(variant).resources)


@on(*VARIANTS)
def memory_is_at_least_128_mb(variant):
    same((refuses(variant, MemorySize=127), refuses(variant, MemorySize=128)), (True, False))


@on(*VARIANTS)
def the_platform_log_can_be_dropped_and_the_own_one_stays(variant):
    quiet = {"LogFormat": "JSON", "SystemLogLevel": "WARN", "ApplicationLogLevel": "TRACE"}
    for given, expected in [({}, {"LogFormat": "Text"}), ({"PlatformLog": "false"}, quiet)]:
        for function in Stack(variant, **given).all("Function").values():
            same(function["LoggingConfig"], expected | {"LogGroup": function["LoggingConfig"]["LogGroup"]})


@on(*VARIANTS)
def functions_have_their_program_range_and_log_group(variant):
    stack = Stack(variant, IdRange="5-9")
    for name, function in stack.all("Function").items():
        build = stack.resources[name]["Metadata"]
        same((build["BuildMethod"], build["BuildProperties"]["Binary"]),
             ("rust-cargolambda", "registrar-read" if name == "ReadFunction" else "registrar-write"))
        same((function["Runtime"], function["Architectures"]), ("provided.al2023", ["arm64"]))
        same(function["Environment"]["Variables"]["REGISTRAR_ID_RANGE"], "5-9")
        same(stack.behind(function["LoggingConfig"]["LogGroup"])["RetentionInDays"], "30")
    same(Stack(variant).values["IdRange"], "")
