"""Fleets that start at once, in virtual time: the default limits refuse none of their requests, and one burst of refusals is noticed."""
import heapq
import json
import random
import re
from dataclasses import dataclass

from deploy.stack import APIS, TOPIC, VARIANTS, Stack, on, same, source
from deploy.throttle import Bucket
from serve.paths import ROOT

# AWS's smallest default quota of any region, which all APIs of an account share.
QUOTA_RATE, QUOTA_BURST = 2_500, 1_250
ACCOUNT_CONCURRENCY = 1_000
REQUEST_SECONDS, COLD_START_SECONDS = 0.02, 0.1


@dataclass(frozen=True)
class Fleet:
    """Clients that start within `seconds`, make their requests in turn, and give up at the first refusal."""

    clients: int
    seconds: float
    requests: int


# The consumers of a topic that meet a new id, and the instances of the cost page.
FLEETS = Fleet(1_000, 0.5, 1), Fleet(3_000, 60, 30)


def refused_clients(fleet, rate, burst, concurrency=ACCOUNT_CONCURRENCY, seed=None):
    """Without a seed the clients start at even intervals."""
    chance = random.Random(seed)
    starts = (at / fleet.clients if seed is None else chance.random() for at in range(fleet.clients))
    waiting = sorted((start * fleet.seconds, fleet.requests) for start in starts)
    bucket, busy_until, refused = Bucket(rate, burst), [], 0
    while waiting:
        now, left = heapq.heappop(waiting)
        is_warm = bool(busy_until) and busy_until[0] <= now
        if not bucket.take(now) or (not is_warm and len(busy_until) >= concurrency):
            refused += 1
            continue
        if is_warm:
            heapq.heappop(busy_until)
        end = now + REQUEST_SECONDS + (0 if is_warm else COLD_START_SECONDS)
        heapq.heappush(busy_until, end)
        if left > 1:
            heapq.heappush(waiting, (end, left - 1))
    return refused


def limits_of_template(variant):
    stack = Stack(variant)
    (stage,) = stack.one("Stage")["MethodSettings"]
    concurrency = min(int(one.get("ReservedConcurrentExecutions", ACCOUNT_CONCURRENCY)) for one in stack.all("Function").values())
    return int(stage["ThrottlingRateLimit"]), int(stage["ThrottlingBurstLimit"]), concurrency


def limits_of_module():
    defaults = dict(re.findall(r'^variable "(\w+)" \{\n(?: .*\n)*?  default += (.*)', source("infra/terraform/variables.tf").read_text(), re.M))
    same(defaults["concurrency"], "{}")
    return int(defaults["throttling_rate"]), int(defaults["throttling_burst"]), ACCOUNT_CONCURRENCY


@on("default")
def the_defaults_fit_every_region_and_serve_both_fleets(variant):
    for rate, burst, concurrency in {limits_of_template(variant), limits_of_module()}:
        assert rate < QUOTA_RATE and burst <= QUOTA_BURST
        for seed in (None, *range(5)):
            same([refused_clients(fleet, rate, burst, concurrency, seed) for fleet in FLEETS], [0, 0])


@on("default")
def the_model_refuses_most_of_a_fleet_at_low_limits(_):
    for fleet in FLEETS:
        assert refused_clients(fleet, 500, 200) > fleet.clients / 2
        assert refused_clients(fleet, QUOTA_RATE, QUOTA_BURST, concurrency=10) > fleet.clients / 2


@on("default")
def the_cost_page_has_the_price_of_an_hour_at_the_limit(variant):
    page, (rate, *_) = (ROOT / "docs/reference/cost.md").read_text(), limits_of_template(variant)
    per_million = float(re.findall(r"^\| read a schema by id \|.* (\S+) \|$", page, re.M)[-1])
    sentence = f"{rate:,} requests a second costs {rate * 3_600 / 1e6 * per_million:.0f} dollars"
    assert sentence in page, sentence


@on(*VARIANTS)
def one_minute_with_refusals_raises_an_alarm_and_ends_no_rollout(variant):
    stack = Stack(variant, AlarmTopicArn=TOPIC)
    sudden = {name for name, alarm in stack.all("Alarm").items() if alarm["DatapointsToAlarm"] == 1}
    same(sudden, {"FunctionThrottleAlarm", *(["GatewayThrottleAlarm"] if variant in APIS else [])})
    assert not any(name in str(stack.all("DeploymentGroup")) for name in sudden)
    assert "4xx" not in str(stack.all("Alarm")).lower()


@on(*APIS)
def with_the_access_log_the_alarm_counts_each_429(variant):
    stack = Stack(variant, AlarmTopicArn=TOPIC, AccessLog="true")
    alarm, counter, log = stack.all("Alarm")["GatewayThrottleAlarm"], stack.one("MetricFilter"), stack.one("Stage")["AccessLogSetting"]
    member = re.fullmatch(r'\{ \$\.(\w+) = "429" \}', counter["FilterPattern"])[1]
    assert json.loads(log["Format"])[member] == "$context.status" and log["DestinationArn"].endswith(counter["LogGroupName"])
    (query,), (counted,) = alarm["Metrics"], counter["MetricTransformations"]
    same(query["MetricStat"]["Metric"], {"Namespace": counted["MetricNamespace"], "MetricName": counted["MetricName"]})
    same(alarm["Threshold"], 1)


@on(*APIS)
def the_alarm_names_403_only_if_it_counts_them(variant):
    alarms = [Stack(variant, AlarmTopicArn=TOPIC, AccessLog=logged).all("Alarm")["GatewayThrottleAlarm"] for logged in ("false", "true")]
    same(["403" in alarm["AlarmDescription"] for alarm in alarms], [True, False])
