"""A running installation, as its users see it: the command line, the API, the mailbox, the processes.
SPDX-License-Identifier: Apache-2.0"""
import hashlib
import json
import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
import uuid

import description

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
RUN = os.environ["COUNTERSIGN_RUN"]
REAL_PE = "/usr/lib/systemd/boot/efi/systemd-bootx64.efi"


def read_env(path):
    """The export lines of a file, as the shell sees them."""
    out = subprocess.run(["bash", "-c", f". '{ROOT}/deploy/dev/outside-ci' && . '{path}' && env -0"], capture_output=True, check=True).stdout
    return dict(kv.split("=", 1) for kv in out.decode().split("\0") if "=" in kv)


ENV = read_env(f"{RUN}/env")
STACK = read_env(f"{RUN}/stack/stack.env")
URL = ENV["COUNTERSIGN_URL"]
ORG = ENV["COUNTERSIGN_ORGANIZATION_ID"]
API = f"{URL}/Api/v1/{ORG}"
DESCRIPTION = description.load(ROOT)
TMP = tempfile.mkdtemp(prefix="countersign-e2e-")


def fail(text):
    raise AssertionError(text)


def check(condition, text):
    if not condition:
        fail(text)


def wait_until(what, seconds, ask):
    """Asks until the answer is true; the last answer is returned."""
    end = time.monotonic() + seconds
    while True:
        got = ask()
        if got:
            return got
        if time.monotonic() > end:
            fail(f"{what}: not within {seconds} s (last answer: {got!r})")
        time.sleep(0.1)


def log_key():
    """The verifier key as it is now: the auditor's key may have been exchanged since the environment was written."""
    with open(f"{RUN}/trust/log.vkey") as f:
        return f.read().strip()


def cli(*args, code=0, token=None):
    env = dict(ENV, COUNTERSIGN_LOG_KEY=log_key(), **({"COUNTERSIGN_TOKEN": token} if token else {}))
    p = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign", *args], capture_output=True, text=True, env=env, timeout=280)
    if code is not None:
        check(p.returncode == code, f"countersign {' '.join(args)}: exit {p.returncode}, expected {code}\n{p.stdout}{p.stderr}")
    return p


def http(method, url, body=None, headers=None, token=ENV["COUNTERSIGN_TOKEN"], timeout=60):
    """(status, headers, bytes); a refusal is an answer, not an exception."""
    h = dict(headers or {})
    if token:
        h.setdefault("Authorization", f"Bearer {token}")
    data = body
    if isinstance(body, (dict, list)):
        data = json.dumps(body).encode()
        h.setdefault("Content-Type", "application/json")
    try:
        r = urllib.request.urlopen(urllib.request.Request(url, data, h, method=method), timeout=timeout)
        answer = r.status, r.headers, r.read()
    except urllib.error.HTTPError as e:
        answer = e.code, e.headers, e.read()
    known = re.sub(r"^http://(?:127\.0\.0\.1|localhost):\d+(?=/Api/(v1|GitHub)/)", URL, url)  # other gateways answer alike
    if known.startswith(URL):
        wrong = DESCRIPTION.judge(method, known, *answer)
        check(not wrong, f"{method} {url} answered {answer[0]}, not as docs/openapi.yaml says: {wrong}")
    return answer


def multipart(fields, files, boundary="b-" + uuid.uuid4().hex):
    out = b""
    for name, value in fields:
        out += f'--{boundary}\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'.encode()
    for name, file_name, content in files:
        out += f'--{boundary}\r\nContent-Disposition: form-data; name="{name}"; filename="{file_name}"\r\n'.encode()
        out += b"Content-Type: application/octet-stream\r\n\r\n" + content + b"\r\n"
    return out + f"--{boundary}--\r\n".encode(), {"Content-Type": f"multipart/form-data; boundary={boundary}"}


def post_file(content, policy="test-signing", name="hello.exe", headers=None, extra=(), files=None, **kw):
    body, h = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", policy), *extra], files if files is not None else [("Artifact", name, content)])
    return http("POST", f"{API}/SigningRequests", body, dict(h, **(headers or {})), **kw)


def submit(content, policy="test-signing", **kw):
    status, headers, body = post_file(content, policy, **kw)
    check(status == 201, f"submit: {status} {body.decode(errors='replace')}")
    return json.loads(body)["signingRequestId"]


def submit_later(content, policy="test-signing", name="hello.exe", **kw):
    """A request that is accepted without its file. The answer is a function: it sends that, and says the request's id."""
    body, headers = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", policy), ("UnsignedArtifactMetadata.FileName", name),
                               ("UnsignedArtifactMetadata.Sha256Hash", hashlib.sha256(content).hexdigest())], [])
    status, _, said = http("POST", f"{API}/SigningRequests/SubmitWithoutArtifact", body, headers, **kw)
    check(status == 201, f"submit without a file: {status} {said.decode(errors='replace')}")
    made = json.loads(said)

    def send():
        status, _, said = http("POST", made["uploadLink"], content, **kw)
        check(status == 202, f"its file: {status} {said.decode(errors='replace')}")
        return made["signingRequestId"]
    return send


def status_of(request):
    status, _, body = http("GET", f"{API}/SigningRequests/{request}")
    check(status == 200, f"status of {request}: {status} {body.decode(errors='replace')}")
    return json.loads(body)


def wait_final(request, seconds=60, expect=None):
    end = time.monotonic() + seconds
    while not (s := status_of(request))["isFinalStatus"]:
        check(time.monotonic() < end, f"{request} has no final state after {seconds} s: {s['status']}, {s['workflowStatus']}\n{whereabouts(request)}")
        time.sleep(0.1)
    if expect:
        check(s["status"] == expect, f"{request} is {s['status']}, expected {expect}: {s.get('failure')}")
    return s


def whereabouts(request):
    """What the daemons logged about a request: the end of a test that waited in vain."""
    return subprocess.run(["grep", "-h", request, *(f"{RUN}/logs/{d}.log" for d in ("gateway", "scheduler", "signer", "notifier"))],
                          capture_output=True, text=True).stdout[-4000:]


def wait_workflow(request, workflow, seconds=60):
    return wait_until(f"{request} {workflow}", seconds, lambda: (lambda j: j if j["workflowStatus"] == workflow else None)(status_of(request)))


def unique_pe(n=0):
    """A real executable with a different overlay each time, so that no two requests are the same."""
    with open(REAL_PE, "rb") as f:
        return f.read() + uuid.uuid4().bytes + bytes(n)


def download(request):
    status, _, body = http("GET", f"{API}/SigningRequests/{request}/SignedArtifact")
    check(status == 200, f"download of {request}: {status} {body[:300]!r}")
    return body


def osslsigncode_accepts(content, name="a.exe"):
    path = f"{TMP}/{uuid.uuid4().hex}-{name}"
    with open(path, "wb") as f:
        f.write(content)
    p = subprocess.run(["osslsigncode", "verify", "-CAfile", ENV["COUNTERSIGN_CA_FILE"], "-TSA-CAfile", ENV["COUNTERSIGN_TSA_CA_FILE"], "-in", path], capture_output=True, text=True)
    check(p.returncode == 0 and "Timestamp Server Signature verification: ok" in p.stdout, p.stdout[-2000:] + p.stderr[-500:])
    return p.stdout


# --- what only operators see ---------------------------------------------------------------------------------------------


def drafts():
    """Blobs that are still being uploaded."""
    top = f"{RUN}/blobs"
    return [f for d, _, fs in os.walk(top) for f in fs if {"tmp", "drafts"} & set(os.path.relpath(d, top).split("/")) or f.startswith(".")]


def blobs():
    return {os.path.join(d, f) for d, _, fs in os.walk(f"{RUN}/blobs") for f in fs}


def sql(statement):
    """Rows as lists of text."""
    p = subprocess.run(["mariadb", "--no-defaults", "-uroot", f"--socket={STACK['STACK_MARIADB_SOCKET']}", "-N", "-B", "countersign", "-e", statement], check=True, capture_output=True, text=True)
    return [line.split("\t") for line in p.stdout.splitlines()]


def told(request, what, times=1):
    """How often the story of a request, from the log, has a line with this."""
    return wait_until(f"audit show {request} tells '{what}' {times} times", 60,
                      lambda: (lambda n: n if n >= times else None)(sum(what in line for line in cli("audit", "show", request, code=None).stdout.splitlines())))


def findings():
    """Returns the findings of an audit of the whole log. Attack tests that share the installation cause some."""
    p = cli("audit", "verify", code=None)
    return set(re.findall(r"(?m)^(?:broken|incomplete|unauthorized|integrity)\b.*leaf.*$", p.stdout + p.stderr)) if p.returncode in (0, 1, 2, 3) else {p.stdout + p.stderr}


def events(topic):
    """Returns a topic's valid events, as `countersign events tail` prints them. Other scenarios may have left forged records."""
    out = cli("events", "tail", "--topic", topic, "--from-beginning", "--until-end", "--json").stdout
    records = (json.loads(line) for line in out.split("\n") if line.startswith("{"))
    return [record for record in records if "refused" not in record]


def session(who):
    return open(f"{RUN}/tokens/{who}.token").read().strip()


def approve(request, token, verb="Approve"):
    status, _, body = http("POST", f"{API}/SigningRequests/{request}/{verb}", {}, token=token)
    return status, json.loads(body).get("code")


def runbook(name, part, **variables):
    """The commands of docs/runbooks, as they stand there; what they print."""
    with open(f"{ROOT}/docs/runbooks/{name}.md") as f:
        found = re.search(rf"<!-- {part} -->\n```sh\n(.*?)```", f.read(), re.S)
    check(found, f"{name}.md has no commands to '{part}'")
    env = dict(os.environ, PATH=f"{ENV['COUNTERSIGN_BIN']}:{os.environ['PATH']}", COUNTERSIGN_CONFIGURATION=f"{RUN}/config", COUNTERSIGN_BACKUP_MARIADB=option_file(f"{TMP}/backup.cnf", STACK["STACK_MARIADB_SOCKET"]))
    p = subprocess.run(["bash", "-euc", found.group(1)], env=dict(env, **variables), capture_output=True, text=True, timeout=280)
    check(p.returncode == 0, f"{name}, {part}: {p.stdout}{p.stderr}")
    return p.stdout


def option_file(path, socket):
    """How the MariaDB client reaches a server as its administrator."""
    with open(path, "w") as f:
        f.write(f"[client]\nsocket={socket}\nuser=root\n")
    return path


# --- mail -----------------------------------------------------------------------------------------------------------------


def mails(request, to=None):
    with urllib.request.urlopen(f"{ENV['COUNTERSIGN_MAIL_URL']}/api/email", timeout=10) as r:
        everything = json.load(r)
    return [m for m in everything if f"Request: {request}" in (m.get("text") or "") and (to is None or any(a["address"] == to for a in m["to"]))]


class Invitation:
    def __init__(self, mail):
        text = mail["text"].replace("\r", "")
        self.token = re.search(r"^Link: \S+#(\S+)$", text, re.M).group(1)
        self.approve = re.search(r"^Code to approve: (\S+)$", text, re.M).group(1)
        self.deny = re.search(r"^Code to deny: (\S+)$", text, re.M).group(1)


def invitation(request, to, seconds=60, newer_than=0):
    def ask():
        found = [m for m in mails(request, to) if "Code to approve" in m["text"]]
        return found[-1] if len(found) > newer_than else None
    return Invitation(wait_until(f"approval mail to {to}", seconds, ask))


def decide(token, code, **more):
    status, _, body = http("POST", f"{URL}/Api/v1/Decisions", {"token": token, "code": code, **more}, token=None)
    return status, json.loads(body)


# --- processes --------------------------------------------------------------------------------------------------------------


def pid(name):
    with open(f"{RUN}/pids/{name}") as f:
        return int(f.read())


def gone(process):
    """With its last thread: until then it holds its ports."""
    try:
        with open(f"/proc/{process}/stat") as f:
            return f.read().rsplit(")", 1)[1].split()[0] == "Z" and len(os.listdir(f"/proc/{process}/task")) == 1
    except (FileNotFoundError, ProcessLookupError):
        return True


def kill_9(name):
    process = pid(name)
    os.kill(process, signal.SIGKILL)
    wait_until(f"{name} is dead", 20, lambda: gone(process))


def start(name):
    subprocess.run([f"{ROOT}/quickstart", "start", name], check=True, capture_output=True, timeout=120)


def stop(name):
    subprocess.run([f"{ROOT}/quickstart", "stop", name], check=True, capture_output=True, timeout=120)


def stack(verb, part):
    env = dict(os.environ, COUNTERSIGN_BIN=ENV["COUNTERSIGN_BIN"])
    subprocess.run([f"{ROOT}/deploy/dev/stack", verb, f"{RUN}/stack", part], check=True, capture_output=True, timeout=120, env=env)


def ready(name):
    port = re.search(rf"^health_{name}=(\d+)$", open(f"{RUN}/stack/ports").read(), re.M).group(1)
    return http("GET", f"http://127.0.0.1:{port}/readyz", token=None)


class extra_gateway:
    """Another gateway beside the installation's, with other options; over TLS when asked."""

    def __init__(self, *options, tls=False):
        with socket.socket() as s:
            s.bind(("127.0.0.1", 0))
            self.port = s.getsockname()[1]
        config = re.sub(r"^(health.listen: .*):\d+$", r"\1:0", open(f"{RUN}/config/gateway.yaml").read(), flags=re.M)
        config = re.sub(r"^listen: .*$", f"listen: 127.0.0.1:{self.port}", config, flags=re.M)
        self.context = None
        if tls:
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", f"{TMP}/tls.key", "-out", f"{TMP}/tls.pem", "-days", "2",
                            "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"], check=True, capture_output=True)
            config += f"tls.certificate: {TMP}/tls.pem\ntls.key: {TMP}/tls.key\n"
            self.context = ssl.create_default_context(cafile=f"{TMP}/tls.pem")
        options = [o.replace("{port}", str(self.port)) for o in options]
        for name in (o.split(":")[0] for o in options):  # instead of the installation's
            config = re.sub(rf"^{re.escape(name)}: .*\n", "", config, flags=re.M)
        self.path = f"{TMP}/extra-{self.port}"
        with open(f"{self.path}.yaml", "w") as f:
            f.write(config + "service.instance: extra\n" + "".join(f"{o}\n" for o in options))

    def __enter__(self):
        self.log = open(f"{self.path}.log", "w")
        self.process = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{self.path}.yaml"], stderr=self.log, stdout=self.log)

        def answers():
            try:
                with self.connect() as s:
                    s.sendall(f"GET /Api/v1/{ORG}/SigningRequests?limit=1 HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {ENV['COUNTERSIGN_TOKEN']}\r\nConnection: close\r\n\r\n".encode())
                    return s.recv(12) == b"HTTP/1.1 200"
            except OSError:
                return False
        wait_until("the other gateway answers", 30, answers)
        return self

    def connect(self):
        s = socket.create_connection(("127.0.0.1", self.port), timeout=30)
        return self.context.wrap_socket(s, server_hostname="localhost") if self.context else s

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait(60)
        self.log.close()


def read_answer(s):
    """(status, headers, body) of one complete HTTP answer; a reset or a short body is a failure."""
    head = b""
    while b"\r\n\r\n" not in head:
        piece = s.recv(65536)
        check(piece, f"the connection ended before the answer: {head!r}")
        head += piece
    head, body = head.split(b"\r\n\r\n", 1)
    lines = head.decode().split("\r\n")
    headers = {k.lower(): v.strip() for k, v in (line.split(":", 1) for line in lines[1:])}
    while len(body) < int(headers["content-length"]):
        piece = s.recv(65536)
        check(piece, f"the answer is cut: {head!r} {body!r}")
        body += piece
    return int(lines[0].split()[1]), headers, body


def apply(change):
    """Configuration as code: the quickstart's organisation, changed by a function of its text."""
    with open(f"{ROOT}/deploy/quickstart/organization.yaml") as f:
        text = change(f.read())
    path = f"{TMP}/organization.yaml"
    with open(path, "w") as f:
        f.write(text)
    return cli("config", "apply", path, "--tokens-directory", f"{RUN}/tokens", token=ENV["COUNTERSIGN_ADMIN_TOKEN"])


def last_words(daemon):
    """The end of its log."""
    with open(f"{RUN}/logs/{daemon}.log", errors="replace") as f:
        return "".join(f"  {line.rstrip()[:400]}\n" for line in f.readlines()[-8:])


def clean_up():
    shutil.rmtree(TMP, ignore_errors=True)


def run_scenario(scenarios):
    """The one that the command line names; 'scenarios': the caller's globals()."""
    name = sys.argv[1]
    try:
        scenarios[name]()
    except AssertionError as e:
        print(f"{name}: {e}", file=sys.stderr)
        for daemon in ("gateway", "scheduler", "signer", "notifier", "auditor"):
            print(f"{daemon} said last:\n{last_words(daemon)}", end="", file=sys.stderr)
        sys.exit(1)
    finally:
        clean_up()
    print(f"{name}: ok")
