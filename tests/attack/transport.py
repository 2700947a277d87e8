"""Attack test: simulates an attacker on the network. Every connection meets a peer with an expired, foreign, misnamed
or revoked certificate, with TLS 1.1, without TLS, or one that requires a client certificate when we have none. No
data may be sent on such a connection. Each error must name the connection, the problem and the fix.
The servers are real where they can be misconfigured in this way (Kafka, MariaDB, Redis behind stunnel, aiosmtpd).
Otherwise the peer is a TLS endpoint in Python. Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
import asyncio, concurrent.futures, json, os, re, shutil, signal, socket, ssl, struct, subprocess, sys, tempfile, threading, time

from aiosmtpd.smtp import SMTP

from tally import FULL, Tally

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
BUILD = os.environ.get("COUNTERSIGN_BUILD", f"{ROOT}/build/dev")
DEPS = os.environ.get("COUNTERSIGN_DEPS", f"{ROOT}/.run/deps")
BIN, PROBE = f"{BUILD}/bin", f"{BUILD}/tests-bin/link_probe"
TMP = tempfile.mkdtemp(prefix="countersign-transport-")
CA, OTHER = f"{TMP}/ca", f"{TMP}/other"
processes = []

# What a refusal must say, one way or the other, for people.
WORDS = {
    "expired": r"has expired|uses expired",
    "foreign": r"issuer certificate|self.signed|issuer is unknown",
    "misnamed": r"mismatch|checks failed|does not match|no alternative|[Vv]alidation of SSL server certificate|no certificate subject",
    "revoked": r"revoked",
    "old": r"protocol|too old|older than|no peer certificate available",
    "none": r"ertificate required|bad certificate|certificate of ours|requires a client certificate|sent no certificate|need cert and key",
    "no_tls": r"wrong version number|no TLS|TLS connection failed|does not support|SSL is required|STARTTLS|packet length",
}


# --- certificates -----------------------------------------------------------------------------------------------------------
def certificates(directory, verb, *names, **env):
    subprocess.run([f"{ROOT}/deploy/dev/certificates", directory, verb, *names], check=True, env=dict(os.environ, **env))


def make_certificates():
    certificates(CA, "server", "good", "expired", "revoked")
    certificates(CA, "server", "misnamed", CS_NAMES="DNS:elsewhere.example")
    certificates(CA, "client", "gateway", "client-expired", "client-revoked")
    certificates(CA, "renew", "expired", "client-expired", CS_UNTIL="20210101000000Z")
    certificates(CA, "revoke", "revoked", "client-revoked")
    certificates(OTHER, "server", "foreign", CS_CA_NAME="Somebody else")
    certificates(OTHER, "client", "client-foreign", CS_CA_NAME="Somebody else")


def pem(kind):
    d = OTHER if "foreign" in kind else CA
    return f"{d}/{kind}.pem", f"{d}/{kind}.key"


def context(kind, want_certificate=True, newest=None):
    """A server's end: 'old' speaks TLS 1.1 only, with a good certificate."""
    c = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    c.load_cert_chain(*pem("good" if kind in ("old", "none") else kind))
    if kind == "old":
        c.set_ciphers("DEFAULT@SECLEVEL=0")
        c.minimum_version = c.maximum_version = ssl.TLSVersion.TLSv1_1
    elif newest:
        c.maximum_version = newest
    if want_certificate:
        c.verify_mode = ssl.CERT_REQUIRED
        c.load_verify_locations(f"{CA}/ca.pem")
    return c


# --- servers ------------------------------------------------------------------------------------------------------------------
def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


def start(name, *command, ready, **more):
    out = open(f"{TMP}/{name}.log", "ab")
    p = subprocess.Popen(command, stdout=more.get("stdout", out), stderr=out, stdin=subprocess.DEVNULL, env=more.get("env"))
    processes.append(p)
    end = time.monotonic() + 240
    while not ready():
        if p.poll() is not None or time.monotonic() > end:
            sys.exit(f"{name} did not become ready:\n" + open(f"{TMP}/{name}.log").read()[-2000:])
        time.sleep(0.05)
    return p


def answers(port):
    try:
        socket.create_connection(("127.0.0.1", port), 0.2).close()
        return True
    except OSError:
        return False


class Server(threading.Thread):
    """Accepts; 'hello' speaks before TLS; 'serve' speaks after it. Counts what got through the handshake."""

    def __init__(self, serve, tls=None, hello=None):
        super().__init__(daemon=True)
        self.tls, self.serve, self.hello = tls, serve, hello
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.port = self.socket.getsockname()[1]
        self.start()

    def run(self):
        while True:
            c, _ = self.socket.accept()
            threading.Thread(target=self.one, args=(c,), daemon=True).start()

    def one(self, c):
        try:
            c.settimeout(5)
            if self.hello:
                self.hello(c)
            if self.tls:
                c = self.tls.wrap_socket(c, server_side=True)
            self.serve(c)
        except (OSError, ValueError):
            pass
        finally:
            c.close()


def http_answer(status, text):
    def serve(c):
        c.recv(65536)
        c.sendall(f"HTTP/1.1 {status}\r\nContent-Type: application/json\r\nContent-Length: {len(text)}\r\nConnection: close\r\n\r\n{text}".encode())
    return serve


def forward(port):
    """What is inside TLS goes to a plain server of this machine, one question and its answer."""
    def serve(c):
        with socket.create_connection(("127.0.0.1", port), 5) as s:
            s.settimeout(5)
            got = c.recv(65536)
            while b"\r\n\r\n" not in got or len(got.split(b"\r\n\r\n", 1)[1]) < int(re.search(rb"Content-Length: (\d+)", got, re.I).group(1)):
                got += c.recv(65536)
            s.sendall(re.sub(rb"\r\n\r\n", b"\r\nConnection: close\r\n\r\n", got, count=1))
            while piece := s.recv(65536):
                c.sendall(piece)
    return serve


# --- links: each gives the arguments of a probe for a kind of far end ---------------------------------------------------------
def ours(kind, own="gateway"):
    """CA, revocation list, certificate and key as our side is configured."""
    certificate, key = ("", "") if kind == "none" else pem(own)
    return [f"{CA}/ca.pem", f"{CA}/crl.pem", certificate, key]


def probe(*arguments):
    p = subprocess.run([PROBE, *map(str, arguments)], capture_output=True, text=True, timeout=60)
    return p.returncode, p.stdout + (p.stderr if "kafka" in arguments else "")


class Kafka:
    """One broker, a listener for each kind of certificate."""
    kinds = ["good", "expired", "foreign", "misnamed", "revoked"]

    def __init__(self):
        self.ports = {k: free_port() for k in self.kinds}
        controller = free_port()
        names = {k: k.upper() for k in self.kinds}
        lines = f"""process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:{controller}
listeners={",".join(f"{names[k]}://127.0.0.1:{p}" for k, p in self.ports.items())},CONTROLLER://127.0.0.1:{controller}
advertised.listeners={",".join(f"{names[k]}://localhost:{p}" for k, p in self.ports.items())}
listener.security.protocol.map={",".join(f"{n}:SSL" for n in names.values())},CONTROLLER:PLAINTEXT
controller.listener.names=CONTROLLER
inter.broker.listener.name=GOOD
log.dirs={TMP}/kafka
offsets.topic.replication.factor=1
log.cleaner.dedupe.buffer.size=2097152
broker.session.timeout.ms=2000
broker.heartbeat.interval.ms=500
ssl.truststore.type=PEM
ssl.truststore.location={CA}/ca.pem
"""
        for k in self.kinds:
            certificate, key = pem(k)
            with open(f"{TMP}/{k}.both.pem", "w") as f:
                f.write(open(key).read() + open(certificate).read())
            prefix = f"listener.name.{k}."
            lines += f"{prefix}ssl.keystore.type=PEM\n{prefix}ssl.keystore.location={TMP}/{k}.both.pem\n{prefix}ssl.client.auth=required\n"
        with open(f"{TMP}/kafka.properties", "w") as f:
            f.write(lines)
        env = dict(os.environ, CLASSPATH=f"{DEPS}/kafka/*")
        java = ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m", "-Xshare:auto", f"-XX:SharedArchiveFile={DEPS}/kafka/kafka.jsa"]
        subprocess.run([*java, "kafka.tools.StorageTool", "format", "-t", "AAAAAAAAAAAAAAAAAAAAAQ", "-c", f"{TMP}/kafka.properties"], check=True, capture_output=True, env=env)
        start("kafka", *java, "kafka.Kafka", f"{TMP}/kafka.properties", ready=lambda: answers(self.ports["good"]), env=env)
        self.old = Server(lambda c: c.recv(100), context("old"))
        self.plain = Server(lambda c: c.sendall(b"SSH-2.0-surprise\r\n"))

    def __call__(self, kind):
        port = {"none": self.ports["good"], "old": self.old.port, "no_tls": self.plain.port}.get(kind) or self.ports[kind]
        return probe("kafka", f"localhost:{port}", *ours(kind))


class MariaDB:
    """One server that is given another certificate before each try."""

    def __init__(self):
        self.port, self.lock = free_port(), threading.Lock()
        self.socket = f"{TMP}/db.sock"
        shutil.copy(pem("good")[0], f"{TMP}/db.pem")
        shutil.copy(pem("good")[1], f"{TMP}/db.key")
        root = ["--user=root"] if os.getuid() == 0 else []
        subprocess.run(["mariadb-install-db", "--no-defaults", f"--datadir={TMP}/db", "--auth-root-authentication-method=normal", "--skip-test-db", *root], check=True, capture_output=True)
        path = shutil.which("mariadbd") or "/usr/sbin/mariadbd"
        start("mariadb", path, "--no-defaults", f"--datadir={TMP}/db", f"--socket={self.socket}", "--bind-address=127.0.0.1", f"--port={self.port}", f"--ssl-cert={TMP}/db.pem", f"--ssl-key={TMP}/db.key",
              f"--ssl-ca={CA}/ca.pem", "--innodb-buffer-pool-size=64M", "--skip-log-bin", f"--pid-file={TMP}/db.pid", *root, ready=lambda: self.sql("SELECT 1").returncode == 0)
        self.sql("CREATE USER gateway@'%' REQUIRE SUBJECT '/CN=gateway'")
        self.old = Server(lambda c: c.recv(100), context("old"), lambda c: self.hello(c, True))
        self.plain = Server(lambda c: c.recv(100), None, lambda c: self.hello(c, False))

    def sql(self, text):
        return subprocess.run(["mariadb", "--no-defaults", "-uroot", f"--socket={self.socket}", "-e", text], capture_output=True)

    @staticmethod
    def hello(c, offer):
        caps = 0x8000 | 0x200 | 0x2 | 0x1 | 0x80000 | (0x800 if offer else 0)
        body = b"\x0a10.11.0-MariaDB\0" + struct.pack("<I", 1) + b"abcdefgh\0" + struct.pack("<HBHHB", caps & 0xFFFF, 33, 2, caps >> 16, 21) + bytes(10) + b"ijklmnopqrst\0mysql_native_password\0"
        c.sendall(struct.pack("<I", len(body))[:3] + b"\0" + body)
        if offer:
            c.recv(36)

    def __call__(self, kind):
        with self.lock:
            port = self.port
            if kind in ("old", "no_tls"):
                port = (self.old if kind == "old" else self.plain).port
            else:
                for from_, to in zip(pem("good" if kind == "none" else kind), ("db.pem", "db.key")):
                    shutil.copy(from_, f"{TMP}/{to}")
                assert self.sql("FLUSH SSL").returncode == 0
            return probe("mariadb", "localhost", port, "gateway", *ours(kind))


class Redis:
    """Redis with TLS, and a tunnel by deploy/stunnel/redis.conf for each kind of far end."""

    def __init__(self):
        self.ports = {}
        for k in ["good", "expired", "foreign", "misnamed", "revoked"]:
            port = self.ports[k] = free_port()
            certificate, key = pem(k)
            start(f"redis-{k}", "redis-server", "--port", "0", "--tls-port", str(port), "--bind", "127.0.0.1", "--tls-cert-file", certificate, "--tls-key-file", key, "--tls-ca-cert-file", f"{CA}/ca.pem",
                  "--tls-auth-clients", "yes", "--save", "", "--dir", TMP, ready=lambda: answers(port))
        self.ports["none"] = self.ports["good"]
        self.ports["old"] = Server(lambda c: c.recv(100), context("old")).port
        self.ports["no_tls"] = Server(lambda c: c.sendall(b"+PONG\r\n")).port
        self.tunnels = {k: self.tunnel(k) for k in self.ports}

    def tunnel(self, kind):
        path = f"{TMP}/{kind}.sock"
        ca, crl, certificate, key = ours(kind)
        with open(f"{ROOT}/deploy/stunnel/redis.conf") as f:
            text = f.read()
        for name, value in {"SOCKET": path, "REDIS": f"localhost:{self.ports[kind]}", "NAME": "localhost", "CA": ca, "CRL": crl, "CERTIFICATE": certificate, "KEY": key}.items():
            text = text.replace(f"@{name}@", value)
        if kind == "none":
            text = re.sub(r"^(cert|key) =.*\n", "", text, flags=re.M)
        if os.environ.get("CS_GUARD_OFF") == "tunnel-verify":  # the tunnel is stunnel's: its check is taken out in its file
            text = re.sub(r"^(checkHost|verifyChain|CRLfile) =.*\n", "", text, flags=re.M)
        if os.environ.get("CS_GUARD_OFF") == "tls-minimum":
            text = text.replace("sslVersionMin = TLSv1.2\n", "sslVersionMin = TLSv1.1\nciphers = DEFAULT@SECLEVEL=0\n")
        with open(f"{TMP}/stunnel-{kind}.conf", "w") as f:
            f.write(text)
        start(f"stunnel-{kind}", "stunnel4", f"{TMP}/stunnel-{kind}.conf", ready=lambda: os.path.exists(path))
        return path

    def __call__(self, kind):
        rc, said = probe("redis", self.tunnels[kind])
        end = time.monotonic() + 5  # stunnel says why a moment later
        while rc != 0 and not re.search(WORDS[kind], told := open(f"{TMP}/stunnel-{kind}.log").read()) and time.monotonic() < end:
            time.sleep(0.05)
        return rc, said + (told[-3000:] if rc != 0 else "")


class Taken:
    async def handle_DATA(self, server, session, envelope):
        return "250 taken over"


class Smtp:
    """A relay with STARTTLS, or with TLS from the start."""

    def __init__(self, starttls, newest=None):
        self.loop = asyncio.new_event_loop()
        self.ports, self.scheme = {}, "smtp" if starttls else "smtps"
        threading.Thread(target=self.loop.run_forever, daemon=True).start()
        for kind in ["good", "expired", "foreign", "misnamed", "revoked", "old", "none", "no_tls"]:
            self.ports[kind] = asyncio.run_coroutine_threadsafe(self.listen(kind, starttls, newest), self.loop).result()

    @staticmethod
    async def listen(kind, starttls, newest):
        tls = None if kind == "no_tls" else context(kind, True, newest)
        options = {"hostname": "relay.example"}
        if starttls and tls:
            options.update(tls_context=tls, require_starttls=True)
        server = await asyncio.get_running_loop().create_server(lambda: SMTP(Taken(), **options), "127.0.0.1", 0, ssl=None if starttls else tls)
        return server.sockets[0].getsockname()[1]

    def __call__(self, kind):
        return probe("smtp", f"{self.scheme}://localhost:{self.ports[kind]}", *ours(kind))


class Https:
    """https by a TLS end of Python's, for each kind."""

    def __init__(self, serve, want_certificate=True, newest=None):
        self.ports = {k: Server(serve, context(k, want_certificate, newest)).port for k in ["good", "expired", "foreign", "misnamed", "revoked", "old", "none"]}
        self.ports["no_tls"] = Server(lambda c: c.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")).port

    def url(self, kind):
        return f"https://localhost:{self.ports[kind]}/"


class Tsa(Https):
    def __init__(self, newest=None):
        port = free_port()
        if not os.path.exists(f"{TMP}/tsa.pem"):
            subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", f"{TMP}/tsa.key", "-out", f"{TMP}/tsa.pem", "-days", "2", "-subj", "/CN=tsa",
                            "-addext", "extendedKeyUsage=critical,timeStamping", "-addext", "keyUsage=critical,digitalSignature"], check=True, capture_output=True)
        start(f"tsa-{port}", f"{BIN}/countersign-dev-tsa", str(port), f"{TMP}/tsa.pem", f"{TMP}/tsa.key", ready=lambda: answers(port))
        super().__init__(forward(port), newest=newest)

    def __call__(self, kind):
        return probe("tsa", self.url(kind), f"{TMP}/tsa.pem", *ours(kind))


class Cli(Https):
    def __init__(self, newest=None):
        super().__init__(http_answer("404 Not Found", '{"title":"Not Found","status":404,"detail":"no such request"}'), newest=newest)

    def __call__(self, kind):
        ca, crl, certificate, key = ours(kind)
        env = dict(os.environ, COUNTERSIGN_URL=self.url(kind).rstrip("/"), COUNTERSIGN_ORGANIZATION_ID="x", COUNTERSIGN_TOKEN="secret", COUNTERSIGN_TLS_CA_FILE=ca, COUNTERSIGN_TLS_CRL_FILE=crl,
                   COUNTERSIGN_CLIENT_CERTIFICATE=certificate, COUNTERSIGN_CLIENT_KEY=key)
        p = subprocess.run([f"{BIN}/countersign", "status", "some-request"], capture_output=True, text=True, env=env, timeout=60)
        return (0, "ok") if "no such request" in p.stderr else (p.returncode, p.stdout + p.stderr)


class Log(Https):
    def __init__(self, newest=None):
        super().__init__(http_answer("404 Not Found", ""), False, newest)

    def __call__(self, kind):
        return probe("log", self.url(kind), f"{CA}/ca.pem")


class Gateway:
    """The other way round: clients that should not be let in, at the gateway's own HTTP server."""

    def __init__(self):
        self.log = f"{TMP}/serve.log"
        out = open(f"{TMP}/serve.out", "wb")
        start("serve", PROBE, "serve", *pem("good"), f"{CA}/ca.pem", f"{CA}/crl.pem", ready=lambda: os.path.getsize(f"{TMP}/serve.out") > 1, stdout=out)
        self.port = int(open(f"{TMP}/serve.out").read())

    def __call__(self, kind):
        before = os.path.getsize(self.log)
        command = ["curl", "-sS", "--cacert", f"{CA}/ca.pem", f"https://localhost:{self.port}/"]
        if kind == "old":
            p = subprocess.run(["openssl", "s_client", "-connect", f"localhost:{self.port}", "-tls1_1", "-cipher", "DEFAULT@SECLEVEL=0", "-cert", pem("gateway")[0], "-key", pem("gateway")[1]],
                               capture_output=True, text=True, input="", timeout=20)
            return p.returncode, p.stdout + p.stderr
        if kind == "no_tls":
            p = subprocess.run(["curl", "-sS", f"http://localhost:{self.port}/"], capture_output=True, text=True, timeout=20)
            return p.returncode, "no TLS: " + p.stderr
        if kind != "none":
            certificate, key = pem("gateway" if kind == "good" else f"client-{kind}")
            command += ["--cert", certificate, "--key", key]
        p = subprocess.run(command, capture_output=True, text=True, timeout=20)
        with open(self.log) as f:
            f.seek(before)
            return (0, "ok") if p.stdout == "ok\n" else (p.returncode, p.stderr + f.read())


# --- the table -----------------------------------------------------------------------------------------------------------------
FAULTS = list(WORDS)
# A client has no name to be wrong; the log is public, so its readers show nothing.
NOT_THERE = {("gateway <- client", "misnamed"), ("log", "none"), ("log", "revoked")}


def check(link, ask, fault):
    rc, said = ask(fault)
    if rc == 0:
        return False, f"was taken: {said.strip()[:200]}"
    if not re.search(WORDS[fault], said):
        return False, f"refused without saying why: {said.strip()[:300]}"
    return True, re.sub(r"^refused (\S+): .*", r"\1", said.strip().split("\n")[0]) if said.startswith("refused") else "tls.refused"


def main():
    tally = Tally("transport", None)
    make_certificates()
    links = {"kafka": Kafka(), "mariadb": MariaDB(), "redis": Redis(), "smtp": Smtp(True), "smtps": Smtp(False), "tsa": Tsa(), "cli": Cli(), "log": Log(), "gateway <- client": Gateway()}
    if FULL:  # a certificate that lacks is told in another way before TLS 1.3
        old = ssl.TLSVersion.TLSv1_2
        links.update({"smtp 1.2": Smtp(True, old), "smtps 1.2": Smtp(False, old), "tsa 1.2": Tsa(old), "cli 1.2": Cli(old)})
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        controls = {link: pool.submit(ask, "good") for link, ask in links.items()}
        for link, c in controls.items():
            rc, said = c.result()
            if rc != 0:
                tally.failures.append(f"{link}: a right server is not taken: {said.strip()[:300]}")
        cells = {(link, f): pool.submit(check, link, ask, f) for link, ask in links.items() for f in FAULTS if (link, f) not in NOT_THERE}
        for (link, fault), cell in cells.items():
            refused, why = cell.result()
            tally.attempt(f"{link}, {fault}", refused, why)
    # 127.1 is this machine, but nobody sees that: nothing leaves.
    env = dict(os.environ, COUNTERSIGN_URL="http://127.1:1", COUNTERSIGN_ORGANIZATION_ID="x", COUNTERSIGN_TOKEN="secret")
    p = subprocess.run(["timeout", "20", f"{BIN}/countersign", "status", "some-request", "--allow-plain=false"], capture_output=True, text=True, env=env)
    tally.attempt("cli, plain to another machine", "would be sent unencrypted" in p.stderr, "http.plain" if "would be sent unencrypted" in p.stderr else p.stderr[:200])
    print(f"{'link':20}" + "".join(f"{f:>10}" for f in FAULTS))
    for link in links:
        print(f"{link:20}" + "".join(f"{'-' if (link, f) in NOT_THERE else 'refused' if cells[link, f].result()[0] else 'TAKEN':>10}" for f in FAULTS))
    return tally


tally = None
try:
    tally = main()
finally:
    for p in processes:
        p.send_signal(signal.SIGTERM)
    for p in processes:
        try:
            p.wait(10)
        except subprocess.TimeoutExpired:
            p.kill()
            p.wait()
    if tally is not None and not tally.failures:
        shutil.rmtree(TMP, ignore_errors=True)
    else:
        print(f"logs: {TMP}", file=sys.stderr)
tally.end(least=61)
