"""The manifest and the chart against the real API server, with the `helm` commands of docs/operate/kubernetes.md."""
import json
import re

import pytest

from serve.paths import ROOT

pytestmark = [pytest.mark.long, pytest.mark.needs("helm", "kubernetes")]

GUIDE = (ROOT / "docs/operate/kubernetes.md").read_text().replace("\\\n", "").replace("IMAGE", "localhost/registrar")
INSTALL, MOVE, ROLLBACK = re.findall(r"^helm .*", GUIDE, re.M)
UPGRADE = "helm upgrade registrar infra/helm/registrar --reuse-values"
TABLE = "table.name=registrar,table.region=eu-west-1"


def wait_for_pod(cluster, label):
    cluster.wait_for_output(f"kubectl get pods --selector {label} --output name")


def deployed(cluster):
    return json.loads(cluster.run("kubectl get deployment registrar --output json"))["spec"]


def install_with_volume(cluster):
    """This cluster has no storage that would bind the claim."""
    assert "WARNING" not in cluster.run(INSTALL)
    cluster.run("""kubectl patch persistentvolumeclaim registrar --subresource status --patch '{"status": {"phase": "Bound"}}'""")


def refused(cluster, command, old):
    """Returns the flag that the refusal advises."""
    done = cluster.attempt(command)
    assert done.returncode != 0 and f"data is in {old}," in done.stdout, done.stdout
    return re.search(r"--set dataMovedTo=\S+", done.stdout)[0]


def test_the_restricted_level_admits_the_manifest_and_no_plain_pod(cluster):
    assert "violate PodSecurity" in cluster.run("kubectl create deployment plain --image localhost/registrar --dry-run=server")
    cluster.run("kubectl apply --warnings-as-errors --filename infra/container/kubernetes.yaml")
    wait_for_pod(cluster, "app.kubernetes.io/name=registrar")


def test_a_release_is_upgraded_moved_and_rolled_back(cluster):
    install_with_volume(cluster)
    wait_for_pod(cluster, "app.kubernetes.io/component=server")
    options = "tls.secret=tls,metrics.enabled=true,ingress.enabled=true,ingress.host=registry.example.com,podLabels.step=tls"
    assert "WARNING" not in cluster.run(f"{UPGRADE} --set {options}")
    wait_for_pod(cluster, "step=tls")
    before = deployed(cluster)

    assert "in place of volume/registrar" in cluster.run(f"{MOVE} --set podLabels.step=table")
    wait_for_pod(cluster, "step=table")

    cluster.run(ROLLBACK)
    assert deployed(cluster) == before
    refused(cluster, f"{UPGRADE} --set {TABLE}", "volume/registrar")


def test_the_job_is_admitted(cluster):
    cluster.run(f"{INSTALL} --set {TABLE}")
    # The job cannot finish without a kubelet, so this upgrade times out.
    cluster.attempt(f"{UPGRADE} --set compatibility.subjects.orders-value=FULL,compatibility.credentialsSecret=operator --timeout 2s")
    wait_for_pod(cluster, "app.kubernetes.io/component=levels")


@pytest.mark.parametrize("change", [TABLE, "volume.existingClaim=other"])
def test_a_volume_is_left_only_with_a_confirmation(cluster, change):
    install_with_volume(cluster)
    before = deployed(cluster)
    confirmation = refused(cluster, f"{UPGRADE} --set {change}", "volume/registrar")
    assert deployed(cluster) == before

    cluster.run(f"{UPGRADE} --set {change} {confirmation}")
    assert "WARNING" not in cluster.run(f"{UPGRADE} --set dataMovedTo=null")


@pytest.mark.parametrize("change", ["table.name=other", "table.region=us-east-1", "table.name=,replicas=1", "settings.REGISTRAR_TABLE=other"])
def test_a_confirmation_does_not_cover_the_next_move(cluster, change):
    install_with_volume(cluster)
    cluster.run(MOVE)
    confirmation = refused(cluster, f"{UPGRADE} --set {change}", "table/eu-west-1/registrar")
    cluster.run(f"{UPGRADE} --set {change} {confirmation}")


def test_a_new_installation_finds_the_volume_of_the_last_one(cluster):
    install_with_volume(cluster)
    cluster.run("helm uninstall registrar")
    refused(cluster, f"{INSTALL} --set {TABLE}", "volume/registrar")
    assert "WARNING" not in cluster.run(INSTALL)


def test_a_claim_that_was_never_bound_is_left_with_a_warning(cluster):
    cluster.run(INSTALL)
    assert "in place of volume/registrar" in cluster.run(f"{UPGRADE} --set {TABLE}")
