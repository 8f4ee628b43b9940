"""Shared KEKs in the real functions, with moto as KMS: `docs/guides/field-encryption.md`."""
import base64
import subprocess
from pathlib import Path

from deploy.stack import Stack, on, same
from front.calls import FRONTS, bearer, get, new_key
from front.cloud import REGION
from front.deployment import deployed, stand_in
from serve.http_client import Http
from serve.process import binary

KEKS = "/dek-registry/v1/keks"
METADATA = {"registrar": "metadata"}


def new_kms_key(cloud):
    return cloud.client("kms").create_key()["KeyMetadata"]["Arn"]


def text(blob):
    return base64.b64encode(blob).decode()


def data_key(cloud, arn):
    """Returns a data key for sensitive metadata: encrypted, and in clear."""
    made = cloud.client("kms").generate_data_key(KeyId=arn, KeySpec="AES_256", EncryptionContext=METADATA)
    return text(made["CiphertextBlob"]), text(made["Plaintext"])


def post(registry, path, body, key=None):
    return Http(registry.url).post(KEKS + path, body, headers=bearer(key or registry.admin_key))


def read(registry, path, key=None):
    return get(registry, KEKS + path, bearer(key or registry.admin_key))


def kek(name, arn, **more):
    return {"name": name, "kmsType": "aws-kms", "kmsKeyId": arn, "shared": True, **more}


def code(answer):
    return answer.json.get("error_code", answer.status)


@on(*FRONTS)
def a_listed_key_wraps_a_dek_that_only_an_operator_gets_in_clear(variant, cloud):
    arn, kms = new_kms_key(cloud), cloud.client("kms")
    # None of these is used: nothing listens there, and the role does not exist.
    props = {"endpoint": "http://127.0.0.1:1", "role.arn": "arn:aws:iam::1:role/other", "access.key.id": "other"}
    with deployed(variant, cloud, KekKmsKeyArns=arn, LogLevel="trace", RequestLog="true") as registry:
        same([code(post(registry, "?testSharing=true", kek("k", arn, kmsProps=props))), code(post(registry, "/k/test", {}))], [200, 200])
        developer = new_key(registry)["key"]
        made = post(registry, "/k/deks/orders-value", {}, developer).json
        same(("keyMaterial" in made, read(registry, "/k/deks/orders-value", developer).json), (False, made))
        clear = text(kms.decrypt(CiphertextBlob=base64.b64decode(made["encryptedKeyMaterial"]), KeyId=arn)["Plaintext"])
        answer = read(registry, "/k/deks/orders-value")
        same((answer.json, answer.headers["cache-control"], "etag" in answer.headers), (made | {"keyMaterial": clear}, "no-store", False))
        rewrapped = post(registry, "/k/deks/orders-value?rewrap=true", {}).json
        same((rewrapped["keyMaterial"], rewrapped["encryptedKeyMaterial"] == made["encryptedKeyMaterial"]), (clear, False))
        by_client = text(kms.encrypt(KeyId=arn, Plaintext=b"a client's key")["CiphertextBlob"])
        same(post(registry, "/k/deks/own", {"encryptedKeyMaterial": by_client}).json["keyMaterial"], text(b"a client's key"))
        kept = registry.logged() + str(cloud.client("dynamodb").scan(TableName=registry.table)["Items"])
        assert "a DEK is unwrapped" in kept and made["kekName"] in kept and clear not in kept


@on("default")
def a_key_that_is_not_listed_is_stored_and_never_used(variant, cloud):
    listed, other = new_kms_key(cloud), new_kms_key(cloud)
    wrapped = text(cloud.client("kms").encrypt(KeyId=other, Plaintext=b"a client's key")["CiphertextBlob"])
    for parameters in {}, {"KekKmsKeyArns": listed}:
        with deployed(variant, cloud, **parameters) as registry:
            same([code(post(registry, *call)) for call in [("?testSharing=true", kek("k", other)), ("", kek("k", other)), ("/k/test", {}),
                                                           ("/k/deks/s", {}), ("/k/deks/s", {"encryptedKeyMaterial": wrapped})]],
                 [40370, 200, 40370, 40370, 200])
            same({name: read(registry, "/k/deks/s").json.get(name) for name in ("encryptedKeyMaterial", "keyMaterial")},
                 {"encryptedKeyMaterial": wrapped, "keyMaterial": None})


@on("default")
def a_data_key_of_the_metadata_is_refused_as_the_material_of_a_dek(variant, cloud):
    own, listed = new_kms_key(cloud), new_kms_key(cloud)
    (encrypted, clear), (of_listed, _) = data_key(cloud, own), data_key(cloud, listed)
    without_context = text(cloud.client("kms").encrypt(KeyId=own, Plaintext=b"of another key")["CiphertextBlob"])
    with deployed(variant, cloud, KmsDataKeys="a:" + encrypted, KmsKeyArn=own, KekKmsKeyArns=listed) as registry:
        for body in kek("listed", listed), kek("own", own), kek("later", listed, shared=False):
            same(code(post(registry, "", body)), 200)
        answers = [post(registry, "/listed/deks/s", {"encryptedKeyMaterial": each}) for each in (encrypted, of_listed, without_context)]
        # For the last one moto answers AccessDeniedException, where the reference of KMS has IncorrectKeyException.
        same(([code(answer) for answer in answers], read(registry, "/listed/deks").json), ([42271, 42271, 40370], []))
        # Under these two KEKs the material is stored, since the server does not use their keys.
        answers += [post(registry, "/%s/deks/s" % name, {"encryptedKeyMaterial": encrypted}) for name in ("own", "later")]
        same(Http(registry.url).put(KEKS + "/later", {"shared": True}, headers=bearer(registry.admin_key)).status, 200)
        for name in "own", "later":
            answers += [read(registry, "/%s/deks/s" % name), post(registry, "/%s/deks/s?rewrap=true" % name, {})]
        same([code(answer) for answer in answers[3:]], [200, 200, 200, 40370, 50070, 50070])
        assert not any("keyMaterial" in answer.json for answer in answers) and clear not in registry.logged()


@on("default")
def a_function_does_not_start_if_the_key_of_the_metadata_is_listed(variant, cloud):
    own = new_kms_key(cloud)
    stack = Stack(variant, KmsDataKeys="a:" + data_key(cloud, own)[0], KmsKeyArn=own, KekKmsKeyArns=new_kms_key(cloud) + "," + own,
                  ExistingTable=cloud.new_table(Stack("default").one("GlobalTable")))
    local = {"REGISTRAR_ENDPOINT": cloud.url, "REGISTRAR_KMS_ENDPOINT": cloud.url, "AWS_REGION": REGION, **stand_in.CREDENTIALS}
    for name in "Read", "Write":
        program = Path(binary()).with_name("registrar-" + name.lower())
        ended = subprocess.run([program], env=stack.variables(name + "Function") | local, capture_output=True, text=True, timeout=60)
        assert ended.returncode and own + "' encrypts the registry's own metadata" in ended.stderr.replace("\\", ""), ended
