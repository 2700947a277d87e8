"""Simulates hosts with Linux namespaces. Each host has its own network stack, host name and files. The calling process
must be root in a network namespace of its own, where the servers listen on the loopback address.
SPDX-License-Identifier: Apache-2.0"""

import contextlib
import itertools
import os
import select
import shutil
import socket
import subprocess
import threading
from pathlib import Path

from installation import ENV, RUN, wait_until
from scenarios import Failed

NETWORK = "10.77.0"
SERVERS = f"{NETWORK}.1"
HEALTH_PORTS = {"gateway": 9101, "scheduler": 9102, "signer": 9103, "notifier": 9104, "auditor": 9105}
PRIVATE_DIRECTORIES = ("/tmp", "/var/tmp", "/dev/shm")


def shell(script, *prefix):
    result = subprocess.run([*prefix, "sh", "-ec", script], capture_output=True, text=True, check=False)
    if result.returncode:
        raise Failed(f"{script}: {result.stderr.strip()}")


def create_network():
    """Creates the bridge that connects the hosts, and lets them reach this namespace's loopback address through it."""
    shell(f"""ip link add name hosts type bridge
ip address add {SERVERS}/24 dev hosts
ip link set dev hosts up
echo 1 > /proc/sys/net/ipv4/conf/hosts/route_localnet
nft 'add table ip servers; add chain ip servers inbound {{ type nat hook prerouting priority -100; }}
add rule ip servers inbound ip daddr {SERVERS} dnat to 127.0.0.1'""")


class Host:
    """A host sees its own directory at the path RUN, so the installation's configuration files work unchanged, and the
    files of all other hosts are hidden. Its connections to `server_ports` on 127.0.0.1 go to the servers' namespace."""

    numbers = itertools.count(2)

    def __init__(self, name, server_ports):
        number = next(Host.numbers)
        self.name, self.address, self.link = name, f"{NETWORK}.{number}", f"host{number}"
        self.directory = Path(f"{RUN}/hosts/{name}")
        self.directory.mkdir(parents=True)
        self.daemons = {}
        # The namespaces last until this process's standard input is closed.
        self.holder = subprocess.Popen(["unshare", "--net", "--mount", "--uts", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.holder.stdout.readline()
        self.enter = ["nsenter", f"--target={self.holder.pid}", "--net", "--mount", "--uts"]
        shell(f"ip link add name {self.link} type veth peer name eth0 netns {self.holder.pid}\nip link set dev {self.link} master hosts up")
        in_use = (Path(RUN).resolve(), Path(ENV["COUNTERSIGN_BIN"]).resolve())
        private = [d for d in PRIVATE_DIRECTORIES if not any(path.is_relative_to(d) for path in in_use)]
        shell(
            f"""echo {name} > /proc/sys/kernel/hostname
ip link set dev lo up
ip address add {self.address}/24 dev eth0
ip link set dev eth0 up
echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
nft 'add table ip servers; add chain ip servers outbound {{ type nat hook output priority -100; }}
add rule ip servers outbound ip daddr 127.0.0.1 tcp dport {{ {", ".join(map(str, server_ports))} }} dnat to {SERVERS}
add chain ip servers source {{ type nat hook postrouting priority 100; }}
add rule ip servers source oifname eth0 masquerade'
for directory in {" ".join(private)}; do mount -t tmpfs tmpfs "$directory"; done
mount --bind '{self.directory}' '{RUN}'""",
            *self.enter,
        )

    def path(self, inside):
        """Returns where this process finds a file that the host sees at `inside`, a path below RUN."""
        path = self.directory / os.path.relpath(inside, RUN)
        path.parent.mkdir(parents=True, exist_ok=True)
        return path

    def install(self, source):
        """Gives the host its own copy of a file or directory below RUN."""
        if os.path.isdir(source):
            shutil.copytree(source, self.path(source), dirs_exist_ok=True)
        else:
            shutil.copy(source, self.path(source))

    def start(self, daemon, options):
        """Starts a daemon with these options. Its service log is RUN/logs/DAEMON-HOST.log."""
        config = f"{RUN}/config/{daemon}.yaml"
        options = options | {"health.listen": f"{self.address}:{HEALTH_PORTS[daemon]}", "service.instance": self.name}
        self.path(config).write_text("".join(f"{name}: {value}\n" for name, value in options.items()))
        environment = {name: value for name, value in os.environ.items() if not name.startswith("COUNTERSIGN_")}
        with Path(f"{RUN}/logs/{daemon}-{self.name}.log").open("a") as log:
            command = [*self.enter, f"{ENV['COUNTERSIGN_BIN']}/countersign-{daemon}", "--config", config]
            self.daemons[daemon] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment, start_new_session=True)

    def get(self, daemon, path):
        """Returns the body of a successful response from the daemon's health port, or an empty string."""
        command = ["curl", "--silent", "--fail", "--noproxy", "*", "--max-time", "5", f"http://{self.address}:{HEALTH_PORTS[daemon]}{path}"]
        return subprocess.run(command, capture_output=True, text=True, check=False).stdout

    def wait_until_ready(self, seconds=120):
        for daemon in self.daemons:
            wait_until(f"the {daemon} on {self.name} is ready", seconds, lambda d=daemon: self.get(d, "/readyz"))

    def set_connected(self, connected):
        """A disconnected host keeps its link up, so that its packets vanish without an error."""
        shell(f"ip link set dev {self.link} {'master hosts' if connected else 'nomaster'}")

    def stop_daemons(self):
        """Stops the daemons with SIGTERM, and returns their exit statuses."""
        for process in self.daemons.values():
            process.terminate()
        statuses = {}
        for daemon, process in self.daemons.items():
            try:
                statuses[daemon] = process.wait(60)
            except subprocess.TimeoutExpired:
                process.kill()
                statuses[daemon] = process.wait()
        self.daemons = {}
        return statuses

    def close(self):
        self.stop_daemons()
        self.holder.communicate()


class Balancer:
    """Forwards the connections to a port on 127.0.0.1 to the same port of some hosts in turn. It skips a host that does
    not accept a connection, as a load balancer does."""

    def __init__(self, port, hosts):
        self.port, self.hosts = port, hosts
        self.connections = dict.fromkeys((host.name for host in hosts), 0)
        self.listener = socket.create_server(("127.0.0.1", port))
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            for turn in itertools.count():
                threading.Thread(target=self.forward, args=(self.listener.accept()[0], turn), daemon=True).start()

    def connect(self, turn):
        for offset in range(len(self.hosts)):
            host = self.hosts[(turn + offset) % len(self.hosts)]
            with contextlib.suppress(OSError):
                server = socket.create_connection((host.address, self.port), timeout=1)
                server.settimeout(60)
                self.connections[host.name] += 1
                return server
        raise ConnectionRefusedError

    def forward(self, client, turn):
        with contextlib.suppress(OSError), client, self.connect(turn) as server:
            while readable := select.select([client, server], [], [], 120)[0]:
                data = readable[0].recv(1 << 16)
                if not data:
                    return
                (server if readable[0] is client else client).sendall(data)

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
