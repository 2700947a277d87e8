"""Creates the private network of the node test. Call it only inside new network and mount namespaces.

The test's servers listen on the loopback address. A NAT rule lets the node and its pods reach them at HOST.
SPDX-License-Identifier: Apache-2.0"""
import contextlib
import socket
import struct
import threading
from pathlib import Path

from common import run
from site_files import SERVER_NAMES

HOST, NODE, PODS, TAP = "10.99.0.1", "10.99.0.2", "10.99.1.0/24", "node0"
TYPE_A, NO_ERROR, NO_SUCH_NAME = 1, 0x8180, 0x8183


def create_network(directory):
    run("ip", "-batch", "-", input=f"link set lo up\ntuntap add {TAP} mode tap\naddress add {HOST}/24 dev {TAP}\nlink set {TAP} up\nroute add {PODS} via {NODE}\n")
    Path(f"/proc/sys/net/ipv4/conf/{TAP}/route_localnet").write_text("1")
    rule = f"ip daddr {HOST} meta l4proto tcp dnat to 127.0.0.1;"
    run("nft", f"table ip nat {{ chain inbound {{ type nat hook prerouting priority -100; {rule} }}; chain own {{ type nat hook output priority -100; {rule} }}; }}")
    (directory / "resolv.conf").write_text(f"nameserver {HOST}\n")
    run("mount", "--bind", directory / "resolv.conf", "/etc/resolv.conf")


class NameServer:
    """Replaces the cluster's DNS and kube-proxy. It resolves the servers' names to HOST, and a Service to its ready pods.
    Set `cluster` when the control plane runs."""

    def __init__(self):
        self.cluster = None
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((HOST, 53))
        threading.Thread(target=self.serve, daemon=True).start()

    def resolve(self, name):
        if name.removesuffix(".cluster.local") in SERVER_NAMES:
            return [HOST]
        service = name.removesuffix(".countersign.svc.cluster.local")
        if "." in service or self.cluster is None:
            return []
        slices = self.cluster.get(f"/apis/discovery.k8s.io/v1/namespaces/countersign/endpointslices?labelSelector=kubernetes.io/service-name%3D{service}")
        return [endpoint["addresses"][0] for item in slices["items"] for endpoint in item["endpoints"] or [] if endpoint["conditions"]["ready"]]

    def respond(self, query):
        labels, offset = [], 12
        while length := query[offset]:
            labels.append(query[offset + 1:offset + 1 + length].decode())
            offset += 1 + length
        addresses = self.resolve(".".join(labels))
        answers = addresses if struct.unpack_from("!H", query, offset + 1)[0] == TYPE_A else []
        records = b"".join(struct.pack("!HHHIH", 0xC00C, TYPE_A, 1, 0, 4) + socket.inet_aton(address) for address in answers)
        return query[:2] + struct.pack("!5H", NO_ERROR if addresses else NO_SUCH_NAME, 1, len(answers), 0, 0) + query[12:offset + 5] + records

    def serve(self):
        while True:
            query, client = self.socket.recvfrom(512)
            with contextlib.suppress(OSError):  # The client repeats its query.
                self.socket.sendto(self.respond(query), client)
