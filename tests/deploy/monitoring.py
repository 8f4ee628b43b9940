"""Alarms, the rollout that depends on them, the access log, metrics and traces."""
import json

from deploy.stack import APIS, TOPIC, VARIANTS, Stack, on, same

# The front's first dimension, its metrics for the ratio of 5xx, its metric of latency, and 3 seconds in the unit of that metric.
FRONTS = dict.fromkeys(APIS, ("registrar", ["5XXError"], "Latency", 3000)) | {
    "load-balancer": ("<LoadBalancer.LoadBalancerFullName>", ["HTTPCode_ELB_5XX_Count", "HTTPCode_Target_5XX_Count", "RequestCount"],
                      "TargetResponseTime", 3),
    "function-url": ("<PublicFunction>", ["Url5xxCount", "UrlRequestCount"], "UrlRequestLatency", 3000),
}


def watched(alarm):
    metrics = [query["MetricStat"]["Metric"] for query in alarm.get("Metrics", []) if "MetricStat" in query] or [alarm]
    return {(metric["MetricName"], metric["Dimensions"][0]["Value"]) for metric in metrics}, alarm["Threshold"]


@on(*VARIANTS)
def a_topic_switches_the_alarms_on(variant):
    same(Stack(variant).all("Alarm"), {})
    stack = Stack(variant, AlarmTopicArn=TOPIC)
    alarms, table = stack.all("Alarm"), stack.values.get("ExistingTable") or "<GlobalTable>"
    front, errors, latency, slow = FRONTS[variant]
    same({name: watched(alarm) for name, alarm in alarms.items()}, {
        **({"GatewayThrottleAlarm": ({("Count", front), ("IntegrationLatency", front)}, 50)} if variant in APIS else {}),
        "ServerErrorAlarm": ({(metric, front) for metric in errors}, 0.01),
        "LatencyAlarm": ({(latency, front)}, slow),
        "FunctionThrottleAlarm": ({("Throttles", "<%s>" % name) for name in stack.all("Function")}, 1),
        "TableThrottleAlarm": ({("ReadThrottleEvents", table), ("WriteThrottleEvents", table)}, 1)})
    ratio = alarms["ServerErrorAlarm"]
    assert ratio.get("Statistic") == "Average" or ratio["Metrics"][0]["Expression"].endswith("/ requests")
    for alarm in alarms.values():
        same((alarm["AlarmActions"], alarm["TreatMissingData"]), ([TOPIC], "notBreaching"))


@on("default")
def the_function_for_codecs_has_the_alarm_on_throttles(variant):
    alarm = Stack(variant, AlarmTopicArn=TOPIC, Codecs="true").all("Alarm")["FunctionThrottleAlarm"]
    assert ("Throttles", "<CodecFunction>") in watched(alarm)[0]


def rollouts(stack):
    for name in stack.all("Function"):
        yield stack.behind(stack.resources[name + "Aliaslive"]["UpdatePolicy"]["CodeDeployLambdaAliasUpdate"]["DeploymentGroupName"])


@on(*VARIANTS)
def the_alarms_on_lasting_faults_end_a_gradual_rollout(variant):
    stack = Stack(variant, AlarmTopicArn=TOPIC)
    for group in rollouts(stack):
        same(group["DeploymentConfigName"], "CodeDeployDefault.LambdaCanary10Percent5Minutes")
        same({alarm["Name"] for alarm in group["AlarmConfiguration"]["Alarms"]}, {"<ServerErrorAlarm>", "<LatencyAlarm>", "<TableThrottleAlarm>"})
        assert group["AlarmConfiguration"]["Enabled"]


@on(*VARIANTS)
def no_alarm_blocks_a_rollout_all_at_once(variant):
    for group in rollouts(Stack(variant, AlarmTopicArn=TOPIC, Rollout="AllAtOnce")):
        same(group["DeploymentConfigName"], "CodeDeployDefault.LambdaAllAtOnce")
        assert not group.get("AlarmConfiguration")


@on(*APIS)
def the_access_log_names_the_principal_if_asked(variant):
    assert "AccessLogSetting" not in Stack(variant).one("Stage")
    stack = Stack(variant, AccessLog="true")
    log = stack.one("Stage")["AccessLogSetting"]
    same(stack.behind(log["DestinationArn"])["RetentionInDays"], "30")
    assert "\n" not in log["Format"]
    assert {"$context.requestId", "$context.authorizer.principalId", "$context.identity.userArn"} <= {*json.loads(log["Format"]).values()}


@on(*APIS)
def detailed_metrics_are_off_unless_asked(variant):
    stacks = Stack(variant), Stack(variant, DetailedMetrics="true")
    same([stack.one("Stage")["MethodSettings"][0]["MetricsEnabled"] for stack in stacks], [False, True])


@on(*VARIANTS)
def tracing_follows_the_caller_unless_asked(variant):
    for stack, mode in ((Stack(variant), "PassThrough"), (Stack(variant, Tracing="Active"), "Active")):
        same({function["TracingConfig"]["Mode"] for function in stack.all("Function").values()}, {mode})
        if variant in APIS:
            same(stack.one("Stage")["TracingEnabled"], mode == "Active")
