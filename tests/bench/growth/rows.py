"""What the benchmark measures, in its order, and how much each row's job grows when the registry grows tenfold."""
from collections.abc import Callable
from typing import NamedTuple
from urllib.parse import quote

from growth import contents
from growth.servers import Site

# The job of a row is the same at both sizes, or it grows with the registry, or it compares each version with each other.
SAME, TENFOLD, PAIRS = 1, 10, 100
# These never see more than the files that they are given, or need DynamoDB or a provider of single sign-on.
LEFT_OUT = {"completions", "man", "table", "/ui/sign-out", "/ui/authorize", "/ui/callback"}


class Row(NamedTuple):
    name: str
    job: int
    work: Callable[[Site], tuple[float, float] | None]


def command(job: int, line: str, folder: str = ".", status: int = 0) -> Row:
    return Row(line if folder == "." else f"{line} (in {folder})", job, lambda site: site.command(line, folder, status))


def commands(job: int, *lines: str) -> list[Row]:
    return [command(job, line) for line in lines]


def pages(job: int, *addresses: str) -> list[Row]:
    def row(address: str) -> Row:
        return Row(f"/ui/{address}"[:70], job, lambda site: site.page(f"/ui/{address}"))

    return [row(address) for address in addresses]


def project(folder: str, flags: str) -> list[Row]:
    return [
        command(TENFOLD, f"pull * --to {folder} {flags}".strip()),
        command(TENFOLD, "init", folder),
        Row(f"a commit of {folder}, without registrar", TENFOLD, lambda site: contents.commit(site, folder)),
        *(command(TENFOLD, line, folder) for line in ("check . --validate", "check . --git HEAD", "lint . --git HEAD", "push --dry-run")),
        command(TENFOLD, f"pull * --replace {flags}".strip(), folder),
    ]


SUBJECT = "subject=orders-value"
PROPOSAL = quote('{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "string"}]}')
OF_ONE_VERSION = [
    *commands(SAME, "get orders-value", "get --id 1", "lookup orders-value first.avsc", "locate --id 1", "inspect first.avsc",
              "diff orders-value@1 orders-value@2", "encode order.json --subject orders-value", "decode message.hex --format hex",
              "infer sample.json --name Sample", "infer sample.json --extend orders-value", "pull orders-value --to one", "config orders-value",
              "mode orders-value", "whoami", "health", "info", "stats", "doctor", "changes on", "contexts", "associations list",
              "auth explain --action registerSchema --resource orders-value", "audit --limit 20", "why orders-value"),
    *pages(SAME, f"version?{SUBJECT}&version=2", f"version?{SUBJECT}&view=example", f"download?{SUBJECT}&version=2", "lookup?q=1", "decode",
           "check", f"register?{SUBJECT}", "api", "sign-in", f"refusals?{SUBJECT}", "audit", "contexts"),
    # Its charts count the newest 5,000 audit events.
    *pages(TENFOLD, "statistics"),
]
# These may read the whole history of their subject.
OF_ONE_SUBJECT = [
    *commands(SAME, "versions orders-value", "summary orders-value", "usage orders-value", "check next.avsc --subject orders-value",
              "validate orders-value next.avsc", "register orders-value next.avsc", "tag orders-value --add Order.id=KEY",
              "drafts create orders-value draft.avsc", "drafts list orders-value", "state orders-value --version 1 --set deprecated",
              "export --folder part --only orders-value", "audit --subject orders-value"),
    command(SAME, "register orders-value breaking.avsc", status=3),
    *pages(SAME, f"subject?{SUBJECT}", f"subject?{SUBJECT}&view=history", f"difference?{SUBJECT}", f"check?{SUBJECT}&schema={PROPOSAL}",
           f"draft?{SUBJECT}&draft=1", f"state?{SUBJECT}&version=2", f"delete?{SUBJECT}", f"restore?{SUBJECT}", "settings?scope=orders-value"),
    *pages(SAME, f"field?{SUBJECT}&path=Order.id"),
    Row("/ui/settings, its form", SAME, lambda site: site.submit("/ui/settings?scope=orders-value", "/ui/settings", mode="READWRITE")),
    command(SAME, "mode orders-value --reset"),
    *commands(SAME, "drafts approve orders-value 1", "delete orders-value --version 2", "undelete orders-value@2", "delete orders-value",
              "undelete orders-value", "config orders-value --level FULL", "config orders-value --reset"),
]
COPIES = [
    *commands(TENFOLD, "export --bundle all.jsonl --complete", "export --folder all", "export --folder all --replace", "apply all --dry-run",
              "apply all --url SPARE", "import --from REGISTRY --url EMPTY", "import --from-bundle all.jsonl --url EMPTY --dry-run",
              "import --from-folder all --url EMPTY --dry-run", "verify", "backup --data data backup", "verify --data backup",
              "restore backup --data restored --first-id 1000000", "upgrade --data restored", "watch --from oldest --once"),
    Row("an exporter's first copy", TENFOLD, contents.export_everything),
    *commands(SAME, "exporters list", "exporters status copy"),
    *pages(SAME, "exporters"),
]
WEBHOOKS = [
    Row("serve, until it is ready", SAME, contents.restart_with_webhook),
    Row("a webhook's delivery of a tenth as many registrations", TENFOLD, contents.deliver_changes),
    *commands(SAME, "webhooks list"),
    *pages(SAME, "webhooks"),
]
RULES = ["rules add --preset documented --level warn", "rules add --preset evolution-lint", "rules list"]

COMPANY = [
    Row("the registration of all subjects", TENFOLD, contents.fill_company),
    *OF_ONE_VERSION,
    *OF_ONE_SUBJECT,
    *commands(TENFOLD, "subjects", "subjects --sort versions", "subjects event1", "search field:total", "search nothing",
              "referrers money --version 1", "referrers money --importers", "config --level FULL", "config --reset"),
    *pages(TENFOLD, "subjects", "subjects?sort=change", "subjects?q=event1", "subjects?q=field:total", "versions?language=PROTOBUF",
           "subject?subject=money", "subject?subject=money&view=references", "settings"),
    *project("plain", ""),
    *project("referring", "--keep-references"),
    Row("the creation of a key for every tenth subject", TENFOLD, contents.create_keys),
    *commands(SAME, "keys create --principal late --role viewer", "policy grant key:late developer=late*", "policy get",
              "keks create main --kms-type aws-kms --kms-key-id arn:aws:kms:eu-west-1:111122223333:key/0e2c3b7a-1111-2222-3333-444455556666", "keks list"),
    Row("the creation of a DEK for every tenth subject", TENFOLD, contents.create_deks),
    Row("the creation of a draft for every tenth subject", TENFOLD, contents.create_drafts),
    *commands(TENFOLD, "keys list", "deks list main", "drafts list"),
    *pages(TENFOLD, "keys", "drafts"),
    *COPIES,
    *commands(SAME, "apply all --dry-run --only orders-value"),
    Row("an exporter's copy of one new version", SAME, contents.export_one_version),
    *commands(SAME, "exporters pause copy", *RULES),
    Row("100 registrations under these content rules", SAME, contents.register_hundred),
    *WEBHOOKS,
    Row("serve, three days later", SAME, contents.restart_three_days_later),
    command(TENFOLD, "unused --days 1"),
]
HISTORY = [
    Row("the registration of all versions", TENFOLD, contents.fill_history),
    *OF_ONE_VERSION,
    *(row._replace(job=TENFOLD) for row in OF_ONE_SUBJECT),
    *commands(TENFOLD, "search field:id"),
    *COPIES,
    Row("an exporter's copy of one new version", TENFOLD, contents.export_one_version),
    *commands(SAME, "exporters pause copy", *RULES),
    *commands(TENFOLD, "register orders-value ruled.avsc", "config orders-value --level BACKWARD_TRANSITIVE", "register orders-value transitive.avsc",
              "delete orders-value --yes"),
    command(PAIRS, "undelete orders-value --output json"),
    *commands(TENFOLD, "delete orders-value --permanent --yes"),
]
