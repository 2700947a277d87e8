"""Gives attack tests access to what an attacker of a running installation could reach: keys, topics, tables, blobs and
the cache.
SPDX-License-Identifier: Apache-2.0"""
import base64, copy, hashlib, json, os, re, subprocess, sys, time, uuid

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
from world import *  # noqa: F403
import wire

BUILD = os.environ["COUNTERSIGN_BUILD"]
FORGE = f"{BUILD}/tests-bin/forge"
BOOTSTRAP = ENV["COUNTERSIGN_KAFKA"]
COUNTER = f"{RUN}/shim.uses"
TRUST = f"{RUN}/trust"
ADMINISTRATOR = f"{TRUST}/ada.key"
POOL = "default"
ROLES = {"gateway": "gateway", "scheduler": "scheduler", "signer": f"signer/{POOL}", "keyd": f"keyd/{POOL}", "notifier": "notifier", "auditor": "auditor"}
TYPES = {
    "cs.commands": "gateway", "cs.config": "gateway", "cs.jobs": "scheduler", "cs.events": "scheduler", "cs.leases": "scheduler", "cs.notices": "notifier",
    "cs.results": "signer", "cs.results.SigningStarted": "keyd", "cs.results.SignatureMade": "keyd"}


def forge(*args, stdin=b"", **env):
    p = subprocess.run([FORGE, *map(str, args)], input=stdin, capture_output=True, timeout=60, env={**os.environ, **env})
    check(p.returncode == 0, f"forge {' '.join(map(str, args))}: {p.stderr.decode()}")
    return p.stdout


def key_of(role):
    return f"{TRUST}/services/{role}{'-' + POOL if role in ('signer', 'keyd') else ''}.key"


def role_of(kind):
    return TYPES.get(kind) or TYPES[kind.rsplit(".", 1)[0]]


def make_key(path):
    """A key of nobody's, until a registry says whose."""
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as f:
        f.write("countersign-private-key:v1:" + base64.urlsafe_b64encode(os.urandom(32)).decode().rstrip("=") + "\n")
    return path


def sha256(data):
    return hashlib.sha256(data).digest()


# --- events --------------------------------------------------------------------------------------------------------------------


def partition_of(topic, key, cache={}):
    """Like everybody else: by the key, once for each number of partitions."""
    if (topic, key) not in cache:
        cache[topic, key] = int(forge("partition", BOOTSTRAP, topic, key))
    return cache[topic, key]


def header(kind, aggregate, topic, role, **more):
    return dict({
        "event_id": str(uuid.uuid4()), "event_type": kind, "environment": "quickstart", "aggregate_id": aggregate, "producer_id": ROLES[role], "instance_id": "1",
        "boot_id": str(uuid.uuid4()), "boot_sequence": 1, "topic": topic, "partition": partition_of(topic, aggregate), "occurred_at_ms": int(time.time() * 1000),
        "schema_version": 1, "min_reader_version": 1}, **more)


def seal(kind, message, key=None):
    """Returns an envelope signed with the key file `key`, or by default with the key of the role that may sign this
    type."""
    return forge("seal", key or key_of(role_of(kind)), kind, stdin=wire.encode(kind, message))


def opened(envelope):
    """Returns the (type, message) of an envelope without verifying its signature."""
    e = wire.decode("cs.envelope.Envelope", envelope)
    return e["payload_type"], wire.decode(e["payload_type"], e["payload"])


def payload(envelope):
    return wire.decode("cs.envelope.Envelope", envelope)["payload"]


def put_record(topic, key, value, partition=None):
    """Writes a raw record, as any client with write access could, and returns (partition, offset)."""
    where = partition_of(topic, key) if partition is None else partition
    return tuple(map(int, forge("send", BOOTSTRAP, topic, key, where, stdin=value).split()))


def send(kind, topic, message, key=None, role=None, aggregate=None, **header_fields):
    """Fills in an event's header, signs the event and sends it. Returns (partition, offset, event id)."""
    aggregate = aggregate or message["request_id"]
    message = dict(message, header=header(kind, aggregate, topic, role or role_of(kind), **header_fields))
    return (*put_record(topic, aggregate, seal(kind, message, key)), message["header"]["event_id"])


def records(*topics):
    """Reads every record of the topics as (topic, partition, offset, key, value)."""
    for line in forge("dump", BOOTSTRAP, *topics).decode().splitlines():
        topic, partition, offset, key, value = line.split("\t")
        yield topic, int(partition), int(offset), bytes.fromhex(key), bytes.fromhex(value)


def events(topic, kind, **fields):
    """Returns (envelope, message) for each event of this type with these field values, oldest first."""
    out = []
    for _, _, _, _, value in records(topic):
        try:
            name, message = opened(value)
        except (KeyError, IndexError, ValueError):
            continue  # an invalid record that an attack test wrote
        if name == kind and all(message.get(k) == v for k, v in fields.items()):
            out.append((value, message))
    return out


def event(topic, kind, seconds=60, **fields):
    return wait_until(f"{kind} {fields} on {topic}", seconds, lambda: events(topic, kind, **fields))[-1]


# --- databases and files ---------------------------------------------------------------------------------------------------------


def sql(statement):
    """Runs a statement as the database operator, and returns rows of text columns. Binary values appear as 0x...."""
    p = subprocess.run(["mysql", f"--socket={STACK['STACK_MARIADB_SOCKET']}", "-uroot", "--batch", "--skip-column-names", "--binary-as-hex",
                        STACK["COUNTERSIGN_MARIADB_DATABASE"], "-e", statement], capture_output=True, text=True, timeout=60)
    check(p.returncode == 0, f"{statement[:200]}: {p.stderr}")
    return [line.split("\t") for line in p.stdout.splitlines()]


def hexed(data):
    return "0x" + data.hex()


def redis(*args):
    p = subprocess.run(["redis-cli", "-h", STACK["COUNTERSIGN_REDIS_HOST"], "-p", STACK["COUNTERSIGN_REDIS_PORT"], *args], capture_output=True, text=True, timeout=30)
    check(p.returncode == 0, p.stderr)
    return p.stdout.splitlines()


def blob_path(name):
    return f"{RUN}/blobs/{name}"


def put_blob(folder, data):
    digest = sha256(data)
    path = blob_path(f"{folder}/{digest.hex()}")
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "wb") as f:
        f.write(data)
    return digest


def get_blob(name):
    with open(blob_path(name), "rb") as f:
        return f.read()


# --- evidence --------------------------------------------------------------------------------------------------------------------


def job_of(request):
    """The scheduler's signing job: (topic, envelope, message)."""
    def ask():
        for topic in (f"cs.jobs.{POOL}.normal", f"cs.jobs.{POOL}.fast"):
            found = events(topic, "cs.jobs.SigningJob", request_id=request)
            if found:
                return topic, *found[-1]
        return None
    return wait_until(f"the signing job of {request}", 60, ask)


def bundle_of(job):
    return wire.decode("cs.evidence.EvidenceBundle", get_blob("evidence/" + job["evidence_sha256"].hex()))


def grounds(bundle):
    return sha256(wire.encode("cs.evidence.EvidenceBundle", dict(bundle, authorization=b"", manifest=b"")))


def event_id(cause, kind, ordinal):
    """Derives an event id in the same way as lib/codec."""
    d = bytearray(sha256(f"countersign event v1\n{cause}\n{kind}\n{ordinal}".encode())[:16])
    d[6] = d[6] & 0x0F | 0x80
    d[8] = d[8] & 0x3F | 0x80
    return str(uuid.UUID(bytes=bytes(d)))


def job_id(request, body):
    return event_id(request, "SigningJob", body["round"])


# --- what came of it -------------------------------------------------------------------------------------------------------------


def quarantined(topic, partition, offset):
    """Returns the first consumer's quarantine entry for this record, or None if there is none yet."""
    for _, _, _, _, value in records("cs.quarantine"):
        q = wire.decode("cs.audit.Quarantined", value)
        if (q["topic"], q["partition"], q["offset"]) == (topic, partition, offset):
            return q
    return None


def log_lines(daemon):
    with open(f"{RUN}/logs/{daemon}.log", errors="replace") as f:
        return f.read().splitlines()


def applied(topic, partition, offset, seconds=30):
    """Until the scheduler has done with that record, one way or the other."""
    wait_until(f"the scheduler has read {topic}/{partition}@{offset}", seconds, lambda: any(
        int(row[0]) > offset for row in sql(f"SELECT next_offset FROM consumed_offsets WHERE topic='{topic}' AND partition_no={partition}")))


def refused_by_scheduler(topic, partition, offset):
    """The quarantine's code for that record; '' when it was applied."""
    applied(topic, partition, offset)
    rows = sql(f"SELECT code FROM quarantine WHERE topic='{topic}' AND partition_no={partition} AND record_offset={offset} AND reader='scheduler'")
    return rows[0][0] if rows else ""
