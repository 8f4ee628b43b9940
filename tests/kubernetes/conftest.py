"""A control plane on loopback: etcd, the API server and the controller manager. Without a kubelet, pods are admitted but never start."""
import contextlib
import json
import secrets
import subprocess
import time

import pytest

from serve.access.workplace import Certificate
from serve.paths import ROOT, TARGET
from serve.ports import reserved_address, reserved_port

PATIENCE_SECONDS = 180


class Cluster:
    def __init__(self, folder):
        self.folder = folder
        # Nothing is inherited, so no command can find the user's own cluster.
        self.env = {"PATH": f"{TARGET}/kubernetes/bin:{TARGET}/helm/bin", "HOME": str(folder), "KUBECONFIG": str(folder / "config")}

    def attempt(self, command):
        return subprocess.run(command, shell=True, cwd=ROOT, env=self.env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=PATIENCE_SECONDS)

    def run(self, command):
        done = self.attempt(command)
        assert done.returncode == 0, done.stdout
        return done.stdout

    def wait_for_output(self, command):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while (done := self.attempt(command)).returncode != 0 or not done.stdout:
            assert time.monotonic() < deadline, f"{command}: {done.stdout or 'no output'}; the logs are in {self.folder}"
            time.sleep(1)

    @contextlib.contextmanager
    def started(self, program, arguments):
        with (self.folder / f"{program}.log").open("w") as log:
            process = subprocess.Popen([program, *arguments.split()], cwd=self.folder, env=self.env, stdout=log, stderr=log)
        try:
            yield
        finally:
            process.kill()
            process.wait()


def write_credentials(folder, url):
    with contextlib.chdir(folder):
        Certificate("server", Certificate("ca"))
    token = secrets.token_hex()
    (folder / "tokens").write_text(f"{token},admin,1,system:masters\n")
    (folder / "config").write_text(json.dumps({
        "clusters": [{"name": "test", "cluster": {"server": url, "certificate-authority": "ca.pem"}}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "current-context": "test",
    }))


@pytest.fixture(scope="session")
def control_plane(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("cluster"))
    clients, peers = (f"http://{reserved_address()}" for _ in range(2))
    port = reserved_port()
    url = f"https://127.0.0.1:{port}"
    write_credentials(cluster.folder, url)

    etcd = f"""--data-dir etcd --listen-client-urls {clients} --advertise-client-urls {clients}
        --listen-peer-urls {peers} --initial-advertise-peer-urls {peers} --initial-cluster default={peers}"""
    api = f"""--etcd-servers {clients} --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port {port}
        --endpoint-reconciler-type none --tls-cert-file server.pem --tls-private-key-file server.key --token-auth-file tokens
        --authorization-mode RBAC --service-account-issuer {url} --service-account-key-file server.pem
        --service-account-signing-key-file server.key"""
    controllers = """--kubeconfig config --secure-port 0 --leader-elect=false
        --controllers deployment,replicaset,job,serviceaccount,garbagecollector,pvc-protection"""
    with cluster.started("etcd", etcd), cluster.started("kube-apiserver", api):
        cluster.wait_for_output("kubectl get --raw /readyz")
        with cluster.started("kube-controller-manager", controllers):
            yield cluster


@pytest.fixture
def cluster(control_plane):
    """The cluster, in a new namespace with the Pod Security level "restricted"."""
    name = f"test-{secrets.token_hex(4)}"
    control_plane.run(f"kubectl create namespace {name}")
    control_plane.run(f"kubectl label namespace {name} pod-security.kubernetes.io/enforce=restricted pod-security.kubernetes.io/warn=restricted")
    control_plane.run(f"kubectl config set-context --current --namespace {name}")
    return control_plane
