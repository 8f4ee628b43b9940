"""A variant as CloudFormation would create it: transformed by SAM's translator, then evaluated for its parameters.

A value that only AWS knows is written `<LogicalId>` or `<LogicalId.Attribute>`.
"""
import functools
import graphlib
import json
import logging
import os
import re
from pathlib import Path

from samcli.yamlhelper import yaml_parse
from samtranslator.translator.transform import transform
from serve.paths import ROOT

# The translator warns at every call that it has no feature toggles.
logging.getLogger("samtranslator").setLevel(logging.ERROR)

TOPIC = "arn:aws:sns:us-east-1:111122223333:alarms"
KEYS = {"KmsDataKeys": "a:AAAA", "KmsKeyArn": "arn:aws:kms:us-east-1:111122223333:key/k"}
KEK_KEYS = ["arn:aws:kms:us-east-1:111122223333:key/orders", "arn:aws:kms:eu-west-1:111122223333:key/people"]
CERTIFICATE = "arn:aws:acm:us-east-1:111122223333:certificate/c"
TRUST_STORE = "arn:aws:elasticloadbalancing:us-east-1:111122223333:truststore/clients/1"
SECRET = "arn:aws:secretsmanager:us-east-1:111122223333:secret:issuer-AbCdEf"
STREAM = "arn:aws:dynamodb:us-east-1:111122223333:table/schemas/stream/2026-01-01T00:00:00.000"
POOL = {"Access": "authorizer", "UserPoolArn": "arn:aws:cognito-idp:us-east-1:111122223333:userpool/us-east-1_a"}
OWN_AUTHORIZER = {"Access": "authorizer", "AuthorizerArn": "arn:aws:lambda:us-east-1:111122223333:function:judge"}
# The environments of samconfig.toml, with their template and the parameters that make the variant.
VARIANTS = {
    "default": ("template.yaml", {}),
    "private": ("template.yaml", {"VpcEndpointIds": "vpce-0a,vpce-0b"}),
    "replica": ("template.yaml", {"ExistingTable": "schemas", "Replica": "true"}),
    "load-balancer": ("infra/load-balancer.yaml", {"ExistingTable": "schemas", "VpcId": "vpc-0a", "SubnetIds": "subnet-a,subnet-b",
                                                   "CertificateArn": CERTIFICATE}),
    "function-url": ("infra/function-url.yaml", {"ExistingTable": "schemas"}),
}
# Templates without functions.
DOMAIN = {"ApiId": "abc", "DomainName": "a.example", "CertificateArn": CERTIFICATE}
ADDITIONS = {"custom-domain": ("infra/custom-domain.yaml", DOMAIN),
             "private-domain": ("infra/private-domain.yaml", DOMAIN | {"VpcEndpointId": "vpce-0a"})}
UI = {"Ui": "true"}
APIS = ("default", "private", "replica")
PSEUDO = {"AWS::Partition": "aws", "AWS::Region": "us-east-1", "AWS::AccountId": "111122223333", "AWS::StackName": "registrar",
          "AWS::URLSuffix": "amazonaws.com", "AWS::NoValue": None,
          "AWS::StackId": "arn:aws:cloudformation:us-east-1:111122223333:stack/registrar/51af3dc0-da77-11e4-872e-1234567db123"}


def on(*variants):
    """Marks a test, which `run.py` calls for each of the variants."""
    def mark(test):
        test.variants = variants
        return test
    return mark


def same(got, want):
    assert got == want, "got %r, want %r" % (got, want)


def source(name):
    return Path(os.environ.get("REGISTRAR_TEMPLATES", ROOT)) / name


@functools.cache
def packaged(name):
    """Returns the template as `sam deploy` sends it: without YAML aliases, and with its code in S3."""
    template = yaml_parse(source(name).read_text())
    for resource in template["Resources"].values():
        if resource["Type"] == "AWS::Serverless::Function":
            resource["Properties"]["CodeUri"] = "s3://bucket/code.zip"
    return json.dumps(template)


@functools.cache
def transformed(name, **values):
    return json.dumps(transform(json.loads(packaged(name)), values, None))


class Refused(Exception):
    """A constraint or a rule of the template refuses the parameters."""


def refuses(variant, **parameters):
    try:
        Stack(variant, **parameters)
    except Refused:
        return True
    return False


class Stack:
    def __init__(self, variant, **parameters):
        name, given = (VARIANTS | ADDITIONS)[variant]
        template, given = json.loads(packaged(name)), given | parameters
        # Like `sam deploy`, this ignores a value for a parameter that the template does not have.
        self.values = {key: str(given.get(key, declared.get("Default"))) for key, declared in template["Parameters"].items()}
        self._check_parameters(template)
        self.transformed = json.loads(transformed(name, **self.values))
        self.resources = {key: self._value(resource) for key, resource in self.transformed["Resources"].items()
                          if "Condition" not in resource or self._holds(resource["Condition"])}
        self.outputs = {key: self._value(output["Value"]) for key, output in self.transformed["Outputs"].items()
                        if "Condition" not in output or self._holds(output["Condition"])}
        self._check_references()

    def all(self, type_name):
        """Returns the properties of the resources whose type ends with this name, by logical id."""
        return {key: r.get("Properties") for key, r in self.resources.items() if r["Type"].endswith("::" + type_name)}

    def one(self, type_name):
        found = list(self.all(type_name).values())
        assert len(found) == 1, "%d resources of type %s" % (len(found), type_name)
        return found[0]

    def behind(self, reference):
        """Returns the properties of the resource that `<LogicalId>` names."""
        return self.resources[re.search(r"<(\w+)", reference)[1]]["Properties"]

    def variables(self, function):
        return self.all("Function")[function]["Environment"]["Variables"]

    @property
    def body(self):
        return self.one("RestApi")["Body"]

    def _check_parameters(self, template):
        for key, declared in template["Parameters"].items():
            value = self.values[key]
            # CloudFormation's patterns are Java's, whose `\w` has only ASCII.
            if (not re.fullmatch(declared.get("AllowedPattern", ".*"), value, re.ASCII)
                    or value not in map(str, declared.get("AllowedValues", [value]))
                    or "MinValue" in declared and int(value) < declared["MinValue"]):
                raise Refused(key)
        for key, rule in self._value(template.get("Rules", {})).items():
            if rule["RuleCondition"] and not all(assertion["Assert"] for assertion in rule["Assertions"]):
                raise Refused(key)

    def _check_references(self):
        """Fails if a resource or an output needs a resource that its condition leaves out, or if resources need each other."""
        needs = {key: set(re.findall(r"<(\w+)", json.dumps(resource))) for key, resource in self.resources.items()}
        same(set(re.findall(r"<(\w+)", json.dumps(self.outputs))) - set(self.resources), set())
        for key, resource in self.resources.items():
            after = resource.get("DependsOn", [])
            needs[key].update([after] if isinstance(after, str) else after)
        same(set(graphlib.TopologicalSorter(needs).static_order()) - set(self.resources), set())

    def _holds(self, condition):
        return self._value(self.transformed["Conditions"][condition])

    def _named(self, name):
        return (PSEUDO | self.values).get(name, "<%s>" % name)

    def _value(self, node):
        if isinstance(node, list):
            return [item for item in map(self._value, node) if item is not None]
        if not isinstance(node, dict):
            return node
        if "Fn::If" in node:
            condition, then, otherwise = node["Fn::If"]
            return self._value(then if self._holds(condition) else otherwise)
        members = {key: value for key in node if (value := self._value(node[key])) is not None}
        match list(members.items()):
            case [("Ref", name)]: return self._named(name)
            case [("Condition", name)]: return self._holds(name)
            case [("Fn::GetAtt", names)]: return self._named(".".join(names))
            case [("Fn::Equals", [left, right])]: return left == right
            case [("Fn::Not", [holds])]: return not holds
            case [("Fn::And", parts)]: return all(parts)
            case [("Fn::Or", parts)]: return any(parts)
            case [("Fn::Join", [separator, parts])]: return separator.join(parts)
            case [("Fn::Split", [separator, text])]: return text.split(separator)
            case [("Fn::Select", [index, items])]: return items[index]
            case [("Fn::Sub", argument)]:
                text, own = (argument, {}) if isinstance(argument, str) else argument
                return re.sub(r"\$\{(.*?)\}", lambda found: own.get(found[1], self._named(found[1])), text)
        assert not any(key.startswith("Fn::") for key in members), "not evaluated: %r" % members
        return members
