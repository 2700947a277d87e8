"""Builds and boots a Kubernetes node: Debian's kernel, containerd and a kubelet under QEMU's software emulation.
SPDX-License-Identifier: Apache-2.0"""
import contextlib
import hashlib
import io
import json
import shutil
import tarfile

from common import HERE, check, run, start, wait_until
from network import HOST, NODE, PODS, TAP

PAUSE_IMAGE = "localhost/pause:test"
# With fixed addresses, QEMU translates a program's code once and not at each start.
FASTER_EMULATION = "norandmaps mitigations=off init_on_alloc=0 audit=0 lsm=landlock nowatchdog"
KUBELET = {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration", "cgroupDriver": "cgroupfs", "clusterDNS": [HOST], "clusterDomain": "cluster.local",
           "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}}, "authorization": {"mode": "AlwaysAllow"},
           "makeIPTablesUtilChains": False, "runtimeRequestTimeout": "15m", "localStorageCapacityIsolation": False, "enableControllerAttachDetach": False}
POD_NETWORK = {"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": PODS, "routes": [{"dst": "0.0.0.0/0"}]}}]}
CONTAINERD = f"""version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{PAUSE_IMAGE}"
cni.bin_dir = "/usr/lib/cni"
[timeouts]
"io.containerd.timeout.task.state" = "60s"
"""


def archive(files):
    """Returns a tar archive of executable files."""
    output = io.BytesIO()
    with tarfile.open(fileobj=output, mode="w") as tar:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(content), 0o755
            tar.addfile(entry, io.BytesIO(content))
    return output.getvalue()


def pause_image(busybox):
    """Returns an image archive for the container that holds a pod's namespaces."""
    layer = archive({"busybox": busybox})
    config = {"architecture": "amd64", "os": "linux", "config": {"Entrypoint": ["/busybox", "sleep", "1000000"]},
              "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(layer).hexdigest()]}}
    manifest = [{"Config": "config.json", "RepoTags": [PAUSE_IMAGE], "Layers": ["layer.tar"]}]
    return archive({"layer.tar": layer, "config.json": json.dumps(config).encode(), "manifest.json": json.dumps(manifest).encode()})


class Node:
    """A node whose disk is prepared in `directory`, from a copy of the root file system `base`."""

    def __init__(self, directory, base, cluster):
        self.directory, self.root, self.cluster = directory, directory / "root", cluster
        directory.mkdir()
        run("cp", "-a", base, self.root)
        shutil.copy(HERE / "node-init", self.root / "init")
        shutil.copy(cluster.programs / "kubelet", self.root / "usr/bin")
        for path, text in {"etc/kubernetes/kubelet.json": json.dumps(KUBELET), "etc/kubernetes/kubeconfig": cluster.credentials,
                           "etc/cni/net.d/pods.conflist": json.dumps(POD_NETWORK), "etc/containerd/config.toml": CONTAINERD}.items():
            (self.root / path).parent.mkdir(parents=True, exist_ok=True)
            (self.root / path).write_text(text)
        cluster.apply([{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer",
                        "metadata": {"name": "local", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}}])

    def import_image(self, path, *names):
        """Unpacks an image archive onto the node's disk, under each of `names`. Doing that inside the emulator takes minutes."""
        pause, address, config = self.directory / "pause.tar", self.directory / "import.sock", self.directory / "import.toml"
        pause.write_bytes(pause_image((self.root / "bin/busybox").read_bytes()))
        config.write_text('version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]\n')
        with contextlib.ExitStack() as cleanup:
            start(cleanup, self.directory / "import.log", self.root / "usr/bin/containerd", "--config", config, "--root", self.root / "var/lib/containerd",
                  "--state", self.directory / "import", "--address", address)
            wait_until("containerd listens", 120, address.exists)
            images = [self.root / "usr/bin/ctr", "--address", address, "--namespace", "k8s.io", "images"]
            run(*images, "import", pause)
            run(*images, "import", path)
            run(*images, "tag", "localhost/countersign:latest", *names)

    def add_volume(self, name, access_mode, storage_class="local"):
        """Creates a persistent volume on the node's disk, and returns its directory."""
        directory = self.root / "volumes" / name
        directory.mkdir(parents=True)
        on_node = {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["node"]}]}]}}
        self.cluster.request("POST", "/api/v1/persistentvolumes", {"metadata": {"name": name}, "spec": {
            "capacity": {"storage": "100Gi"}, "accessModes": [access_mode], "storageClassName": storage_class, "local": {"path": f"/volumes/{name}"}, "nodeAffinity": on_node}})
        return directory

    def boot(self, cleanup):
        disk = self.directory / "disk"
        run("mkfs.ext4", "-q", "-d", self.root, disk, "6G")
        arguments = f"root=/dev/nvme0n1 rootwait rw init=/init console=ttyS0 quiet panic=-1 {FASTER_EMULATION} NODE_ADDRESS={NODE} HOST_ADDRESS={HOST}"
        qemu = start(cleanup, self.directory / "console.log", "qemu-system-x86_64", "-accel", "tcg", "-cpu", "Westmere,+rdrand", "-m", "4G", "-smp", "2",
                     "-nodefaults", "-display", "none", "-serial", "stdio", "-no-reboot", "-kernel", next(self.root.glob("boot/vmlinuz-*")), "-append", arguments,
                     "-drive", f"file={disk},format=raw,if=none,id=disk,cache=unsafe", "-device", "nvme,drive=disk,serial=node",
                     "-netdev", f"tap,id=network,ifname={TAP},script=no,downscript=no", "-device", "virtio-net-pci,netdev=network,romfile=")

        def is_ready():
            check(qemu.poll() is None, f"QEMU exited; see {self.directory}/console.log")
            return any(c["type"] == "Ready" and c["status"] == "True" for node in self.cluster.get("/api/v1/nodes")["items"] for c in node["status"]["conditions"])
        wait_until("the node is ready", 1200, is_ready)
        # The node lifecycle controller, which would remove this taint, does not run.
        self.cluster.request("PATCH", "/api/v1/nodes/node", {"spec": {"taints": None}})
