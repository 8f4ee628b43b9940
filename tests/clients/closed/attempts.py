"""Makes the attempts of `run.py`: `attempts.py confluent-kafka|community|curl`."""
import json
import subprocess
import sys

from confluent_kafka.schema_registry import Schema, SchemaRegistryClient, SchemaRegistryError


def confluent_credentials(attempt):
    match attempt:
        case {"user": user, "password": password}:
            return {"basic.auth.user.info": user + ":" + password}
        case {"token": token}:
            return {"bearer.auth.credentials.source": "STATIC_TOKEN", "bearer.auth.logical.cluster": "any", "bearer.auth.token": token}
        case {"tokenUrl": url, "clientId": client, "clientSecret": secret, "scope": scope}:
            return {"bearer.auth.credentials.source": "OAUTHBEARER", "bearer.auth.logical.cluster": "any", "bearer.auth.scope": scope,
                    "bearer.auth.issuer.endpoint.url": url, "bearer.auth.client.id": client, "bearer.auth.client.secret": secret}
        case {"certificate": certificate, "privateKey": key}:
            return {"ssl.certificate.location": certificate, "ssl.key.location": key}
    return {}


def confluent_kafka(attempt):
    settings = {"url": attempt["url"], "ssl.ca.location": attempt["ca"], "max.retries": 0, **confluent_credentials(attempt)}
    try:
        with SchemaRegistryClient(settings) as writer, SchemaRegistryClient(settings) as reader:
            return reader.get_schema(writer.register_schema(attempt["subject"], Schema(attempt["schema"], "AVRO"))).schema_str
    except SchemaRegistryError as error:
        return error.http_status_code


def community(attempt):
    """It takes only Basic credentials."""
    from schema_registry.client import SchemaRegistryClient as Client, errors

    writer, reader = (Client(attempt["url"], auth=(attempt["user"], attempt["password"])) for _ in range(2))
    try:
        return json.dumps(reader.get_by_id(writer.register(attempt["subject"], attempt["schema"])).raw_schema)
    except errors.ClientError as error:
        return error.http_code


def curl_credentials(attempt):
    match attempt:
        case {"user": user, "password": password}: return 'user = "%s:%s"' % (user, password)
        case {"token": token}: return 'oauth2-bearer = "%s"' % token
        case {"certificate": certificate, "privateKey": key}: return 'cert = "%s"\nkey = "%s"' % (certificate, key)
    return ""


def curl(attempt):
    def call(path, *args):
        command = ["curl", "-qsS", "--cacert", attempt["ca"], "--config", "-", "--write-out", "%{http_code}", *args, attempt["url"] + path]
        printed = subprocess.check_output(command, input=curl_credentials(attempt), text=True)
        return printed[-3:], printed[:-3]

    status, body = call("/subjects/%s/versions" % attempt["subject"],
                        "--header", "Content-Type: application/json", "--data", json.dumps({"schema": attempt["schema"]}, ensure_ascii=False))
    return call("/schemas/ids/%d/schema" % json.loads(body)["id"])[1] if status == "200" else status


if __name__ == "__main__":
    for one in json.load(sys.stdin):
        print({"confluent-kafka": confluent_kafka, "community": community, "curl": curl}[sys.argv[1]](one))
