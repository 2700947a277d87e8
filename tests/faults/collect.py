#!/usr/bin/env python3
"""Takes a snapshot of a private installation after a run, for judge.py. README.md describes its contents.
Usage: collect.py RUN OUT [--verify N] [--settle S]
SPDX-License-Identifier: Apache-2.0"""
import argparse, base64, datetime, glob, hashlib, json, os, re, subprocess, sys, tempfile, time, urllib.request

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, f"{ROOT}/tests/attack")
import wire  # noqa: E402

# None: every column. What is personal stays out, but for the address that a client's history names.
TABLES = {"requests": None, "final_states": None, "invitations": ["invitation_id", "request_id", "approver_id", "state", "wrong_tries", "expires_at_ms"], "inbox": None,
          "config_revisions": ["entity_id", "revision", "kind", "event_id", "created_at_ms"], "config_outbox": ["id", "record_key"], "outbox": None, "consumed_offsets": None, "partition_owners": None, "submissions": None, "users_private": ["user_id", "email"],
          "quarantine": ["topic", "partition_no", "record_offset", "reader", "code", "reason", "at_ms"],
          "deliveries": ["delivery_id", "request_id", "kind", "state", "attempts"]}
BINARY = {"binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob"}
NUMBERS = {"tinyint", "smallint", "int", "bigint"}
TLS = {"ssl.ca.location": "ca.pem", "ssl.crl.location": "crl.pem", "ssl.certificate.location": "kafka.pem", "ssl.key.location": "kafka.key"}  # Kafka's own: it may read everything
MAX_CONTENT = 256 << 20
COMPLETED = wire.ENUMS["cs.events.State"]["STATE_COMPLETED"]


class Failed(Exception):
    """What makes a snapshot impossible."""


CANNOT = (Failed, OSError, subprocess.SubprocessError, ValueError, KeyError, AttributeError)


def now_ms():
    return int(time.time() * 1000)


def read_env(path):
    """The export lines of a file, as the shell sees them."""
    out = subprocess.run(["bash", "-c", f". '{path}' && env -0"], capture_output=True, check=True).stdout
    return dict(kv.split("=", 1) for kv in out.decode().split("\0") if "=" in kv)


def ms(text):
    return int(datetime.datetime.fromisoformat(text).timestamp() * 1000)


def write(path, value):
    with open(path, "w") as f:
        json.dump(value, f, indent=1)
        f.write("\n")


class Installation:
    def __init__(self, run):
        self.run = os.path.abspath(run)
        self.env = read_env(f"{run}/env")
        self.stack = read_env(f"{run}/stack/stack.env")
        self.bin = self.env["COUNTERSIGN_BIN"]
        with open(f"{run}/config/gateway.yaml") as f:
            self.blobs = re.search(r"(?m)^blob.directory: (.*)$", f.read()).group(1)

    # --- the database ---------------------------------------------------------------------------------------------------

    def rows(self, statements):
        """Row by row, as lists of text: a table may be larger than what one wants in memory."""
        words = ["mariadb", "--no-defaults", "-uroot", f"--socket={self.stack['STACK_MARIADB_SOCKET']}", "-N", "-B", "--quick", "countersign", "-e", statements]
        with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as p:
            for line in p.stdout:
                yield line.rstrip("\n").split("\t")
            errors = p.stderr.read()
        if p.returncode:
            raise Failed(f"the database: {errors.strip()}")

    def database(self, out, dumped_ms):
        """Every table as of one moment, a row a line; texts and bytes travel as hexadecimal, so that nothing in them can be mistaken. Gives the completed requests."""
        columns = {t: [] for t in TABLES}
        for table, name, kind in self.rows("SELECT table_name, column_name, data_type FROM information_schema.columns WHERE table_schema='countersign' ORDER BY table_name, ordinal_position"):
            if table in TABLES and (TABLES[table] is None or name in TABLES[table]):
                columns[table].append((name, kind))
        text = "START TRANSACTION WITH CONSISTENT SNAPSHOT"
        for table, list_ in columns.items():
            words = [name if kind in NUMBERS else f"HEX({name})" for name, kind in list_]
            text += f"; SELECT '{table}', {', '.join(words)} FROM {table}"
        completed, before = [], None
        revisions = {(id_, int(n)): bytes.fromhex(envelope) for id_, n, envelope in self.rows("SELECT entity_id, revision, HEX(envelope) FROM config_revisions")}
        with open(out, "w") as f:
            f.write(json.dumps({"dumped_ms": dumped_ms, "taken_ms": now_ms(), "binary": {t: [n for n, k in c if k in BINARY] for t, c in columns.items()}})[:-1])
            for table, *values in self.rows(text):
                row = {name: cell(value, kind) for (name, kind), value in zip(columns[table], values)}
                f.write(",\n" if table == before else f"{']' if before else ''},\n\"{table}\": [\n")
                f.write(json.dumps(row))
                before = table
                if table == "requests" and row["state"] == COMPLETED:
                    completed.append(Completed(row, revisions))
            f.write("]}\n" if before else "}\n")
        return completed

    def settle(self, wanted, seconds):
        """Until the outbox is empty and every request that a client was promised has its end; gives up after so many seconds in which nothing ended."""
        before, end = None, 0
        while True:
            rows = list(self.rows("SELECT 'outbox', (SELECT COUNT(*) FROM outbox) + (SELECT COUNT(*) FROM config_outbox); SELECT 'final', request_id FROM final_states"))
            open_ = wanted - {id_ for kind, id_ in rows if kind == "final"}
            if rows[0][1] == "0" and not open_:
                return
            if before != (len(rows), rows[0][1]):
                before, end = (len(rows), rows[0][1]), time.monotonic() + seconds
            if time.monotonic() > end:
                print(f"collect: nothing ended for {seconds:g} s, and {len(open_)} requests of clients are open, {rows[0][1]} events in the outbox", file=sys.stderr)
                return
            time.sleep(0.5)

    # --- Kafka ----------------------------------------------------------------------------------------------------------

    def dump(self, out, topics, program):
        words = [program or f"{os.path.dirname(self.bin)}/tests-bin/topics_dump", self.env["COUNTERSIGN_KAFKA"]]
        if os.path.isdir(f"{self.run}/stack/tls"):
            words += ["-X", "security.protocol=ssl"]
            for name, file in TLS.items():
                words += ["-X", f"{name}={self.run}/stack/tls/{file}"]
        with open(out, "wb") as f:
            p = subprocess.run(words + topics, stdout=f, stderr=subprocess.PIPE, check=False)
        if p.returncode:
            raise Failed(p.stderr.decode().strip())


    def records(self, out, seconds, program):
        """Everything but the log's own topic first; then that, once it had time to tell of everything else."""
        leases, leaves = f"{out}/leases.jsonl", f"{out}/leaves.jsonl"
        self.dump(f"{out}/records.jsonl", ["-cs.audit", "-cs.leases"], program)
        self.dump(leases, ["cs.leases"], program)
        n = sum(1 for _ in lines(f"{out}/records.jsonl"))
        end = time.monotonic() + seconds
        while True:
            self.dump(leaves, ["cs.audit"], program)
            indexes = {wire.decode("cs.audit.Leaf", base64.b64decode(json.loads(line)["value"]))["index"] for line in lines(leaves)}
            if len(indexes) >= n or time.monotonic() > end:
                break
            time.sleep(1)
        with open(f"{out}/records.jsonl", "ab") as f:
            for part in (leases, leaves):
                f.writelines(lines(part))
                os.unlink(part)

    # --- the log --------------------------------------------------------------------------------------------------------

    def audit(self):
        env = dict(self.env)
        with open(f"{self.run}/trust/log.vkey") as f:
            env["COUNTERSIGN_LOG_KEY"] = f.read().strip()
        p = subprocess.run([f"{self.bin}/countersign", "audit", "verify", "--full", "--json"], capture_output=True, text=True, env=env, check=False)
        try:
            report = json.loads(p.stdout)
        except ValueError:
            report = None
        return {"status": p.returncode, "report": report, "output": "" if report else p.stdout[-4000:], "errors": p.stderr[-4000:]}

    # --- mails ----------------------------------------------------------------------------------------------------------

    def mails(self):
        """What reached the mailboxes, and when notifiers died: the last words of each life that did not end in order."""
        with urllib.request.urlopen(f"{self.stack['COUNTERSIGN_MAIL_URL']}/api/email", timeout=60) as r:
            mails = [{"delivery": m["headers"].get("x-countersign-delivery", ""), "to": m["to"][0]["address"], "at_ms": ms(m["time"])} for m in json.load(r)]
        deaths = []
        for path in glob.glob(f"{self.run}/logs/notifier*.log"):
            last = None
            for line in lines(path):
                found = re.match(rb"(\S+Z) \w+ \w+ event=(\S+)", line)
                if not found:
                    continue
                if found[2] == b"service.ready" and last:
                    deaths.append(last)
                last = None if found[2] == b"service.stopped" else ms(found[1].decode())
            if last and not self.runs("notifier"):
                deaths.append(last)
        return {"mails": mails, "deaths": sorted(deaths)}

    def runs(self, name):
        try:
            with open(f"{self.run}/pids/{name}") as f:
                return os.path.exists(f"/proc/{int(f.read())}")
        except (OSError, ValueError):
            return False

    # --- artifacts ------------------------------------------------------------------------------------------------------

    def published(self, completed, limit):
        """What completed requests have to show for it: the file or the signature, and what other people's programs say of it."""
        n = len(completed) if limit is None else min(limit, len(completed))
        chosen = {i * len(completed) // n for i in range(n)} if n else set()
        with tempfile.TemporaryDirectory() as tmp, Verified(f"{self.run}/faults/verified.jsonl") as self.verified:
            return {"artifacts": [(self.signed_hash if r.hash else self.signed_file)(r, i in chosen, tmp) for i, r in enumerate(completed)]}

    def signed_file(self, r, verify, tmp):
        out = {"request": r.id, "kind": "file", "blob": r.blob, "exists": False, "size": None, "sha256": "", "verified": None, "verdict": "", "content": None}
        path = f"{self.blobs}/{r.blob}"
        if not r.blob or not os.path.isfile(path):
            return out
        out.update(exists=True, size=os.path.getsize(path), sha256=sha256_of(path))
        known = self.verified.get(out)
        if known or not verify:
            return known or out
        with open(path, "rb") as f:
            if f.read(2) != b"MZ":
                return {**out, "verified": False, "verdict": "it is no PE file, and nothing here verifies other formats"}
        p = subprocess.run(["osslsigncode", "verify", "-CAfile", self.env["COUNTERSIGN_CA_FILE"], "-TSA-CAfile", self.env["COUNTERSIGN_TSA_CA_FILE"], "-in", path], capture_output=True, text=True, check=False)
        out["verified"] = p.returncode == 0 and "Signature verification: ok" in p.stdout and "verification: failed" not in p.stdout
        out["verdict"] = "osslsigncode: ok" if out["verified"] else (p.stdout[-1500:] + p.stderr[-500:])
        before = f"{self.blobs}/{r.submitted_blob}"
        if os.path.isfile(before) and out["size"] <= MAX_CONTENT:
            out["content"] = pe_content(path) == pe_content(before)
        return self.verified.add(out)

    def signed_hash(self, r, verify, tmp):
        signature = r.signature
        out = {"request": r.id, "kind": "hash", "blob": "", "exists": bool(signature), "size": len(signature), "sha256": hashlib.sha256(signature).hexdigest(), "verified": None, "verdict": "", "content": None}
        known = self.verified.get(out)
        if known or not verify or not signature:
            return known or out
        algorithms = wire.ENUMS["cs.common.HashPayload.Algorithm"]
        if r.hash["algorithm"] == algorithms["ECDSA"] and r.hash["ecdsa_format"] == wire.ENUMS["cs.common.HashPayload.EcdsaFormat"]["IEEE"]:
            signature = ecdsa_der(signature)
        key = subprocess.run(["openssl", "x509", "-inform", "DER", "-noout", "-pubkey"], input=r.leaf, capture_output=True, check=True).stdout
        for name, data in (("key", key), ("signature", signature), ("hash", r.hash["hash"])):
            with open(f"{tmp}/{name}", "wb") as f:
                f.write(data)
        words = ["openssl", "pkeyutl", "-verify", "-pubin", "-inkey", f"{tmp}/key", "-sigfile", f"{tmp}/signature", "-in", f"{tmp}/hash",
                 "-pkeyopt", f"digest:{ {32: 'sha256', 48: 'sha384', 64: 'sha512'}[len(r.hash['hash'])]}"]
        if r.hash["algorithm"] == algorithms["RSA_PSS"]:
            words += ["-pkeyopt", "rsa_padding_mode:pss", "-pkeyopt", "rsa_pss_saltlen:digest"]
        p = subprocess.run(words, capture_output=True, text=True, check=False)
        out["verified"] = p.returncode == 0
        out["verdict"] = (p.stdout + p.stderr)[-500:].strip()
        return self.verified.add(out)


class Verified:
    """What was found good for the same request and the same bytes at an earlier look is not verified again."""

    def __init__(self, path):
        self.path, self.rows = path, {}
        if os.path.exists(path):
            self.rows = {(row["request"], row["sha256"], row["size"]): row for row in map(json.loads, lines(path))}

    def __enter__(self):
        os.makedirs(os.path.dirname(self.path), exist_ok=True)
        self.file = open(self.path, "a")
        return self

    def __exit__(self, *_):
        self.file.close()

    def get(self, out):
        return self.rows.get((out["request"], out["sha256"], out["size"]))

    def add(self, out):
        if out["verified"] and out["content"] is not False:
            self.file.write(json.dumps(out) + "\n")
        return out


class Completed:
    """What is needed of a completed request's record to judge what came of it."""

    def __init__(self, row, revisions):
        record = wire.decode("cs.store.RequestRecord", base64.b64decode(row["record"]))
        submitted = wire.decode("cs.commands.RequestSubmitted", wire.decode("cs.envelope.Envelope", record["request_envelope"])["payload"])
        self.id, self.hash, self.signature = row["request_id"], submitted["hash"], record["signature"]
        self.blob = record["signed_artifact"]["blob"] if record["signed_artifact"] else ""
        self.submitted_blob = submitted["artifact"]["blob"] if submitted["artifact"] else ""
        self.leaf = b""
        if self.hash:
            certificate = record["certificate_envelope"] or revisions[record["certificate_id"], record["certificate_revision"]]
            changed = wire.decode("cs.config.ConfigChanged", wire.decode("cs.envelope.Envelope", certificate)["payload"])
            self.leaf = wire.decode("cs.config.Certificate", changed["body"])["chain"][0]


def lines(path):
    with open(path, "rb") as f:
        yield from f


def cell(value, kind):
    if value == "NULL":
        return None
    if kind in NUMBERS:
        return int(value)
    data = bytes.fromhex(value)
    return base64.b64encode(data).decode() if kind in BINARY else data.decode()


def sha256_of(path):
    h = hashlib.sha256()
    with open(path, "rb") as f:
        while piece := f.read(1 << 20):
            h.update(piece)
    return h.hexdigest()


def ecdsa_der(raw):
    """r and s, side by side, as the SEQUENCE that openssl reads."""
    def integer(b):
        b = b.lstrip(b"\0") or b"\0"
        b = b"\0" + b if b[0] & 0x80 else b
        return bytes([2, len(b)]) + b
    body = integer(raw[:len(raw) // 2]) + integer(raw[len(raw) // 2:])
    return b"\x30" + (bytes([len(body)]) if len(body) < 128 else bytes([0x81, len(body)])) + body


def pe_content(path):
    """SHA-256 of what a signature covers: the file without checksum, certificate table and its entry, padded to eight bytes."""
    with open(path, "rb") as f:
        data = f.read()
    optional = int.from_bytes(data[0x3C:0x40], "little") + 24
    entry = optional + (144 if data[optional:optional + 2] == b"\x0b\x02" else 128)
    end = int.from_bytes(data[entry:entry + 4], "little") or len(data)
    h = hashlib.sha256(data[:optional + 64] + data[optional + 68:entry] + data[entry + 8:end])
    h.update(bytes(-end % 8))
    return h.hexdigest()


def join(paths, out):
    """The lines of several files, one after another; a line that a killed client did not finish stays one line."""
    with open(out, "wb") as f:
        for path in paths:
            for line in lines(path):
                f.write(line if line.endswith(b"\n") else line + b"\n")


def promised(history):
    wanted = set()
    for line in lines(history):
        try:
            call = json.loads(line)
        except ValueError:
            continue
        if call["op"] in ("submit", "hash") and call["answer"] in (200, 201):
            wanted.add(call["request"])
    return wanted - {""}


def collect(run, out, verify=None, settle=30, program=None):
    """Raises Failed, or what the system says, when something cannot be read: half a snapshot is none."""
    os.makedirs(out, exist_ok=True)
    it = Installation(run)
    join(sorted(glob.glob(f"{run}/faults/history*.jsonl")), f"{out}/history.jsonl")
    it.settle(promised(f"{out}/history.jsonl"), settle)
    # In this order what is still under way misleads nobody: an event's cause is in the database before it is on a topic, and a use is
    # announced on a topic before it is one. 'dumped_ms' tells the judge what the topics could not have yet.
    dumped_ms = now_ms()
    it.records(out, settle, program)
    completed = it.database(f"{out}/database.json", dumped_ms)
    join([p for p in [f"{run}/faults/uses.jsonl"] if os.path.exists(p)], f"{out}/uses.jsonl")
    write(f"{out}/blobs.json", it.published(completed, verify))
    write(f"{out}/audit.json", it.audit())
    write(f"{out}/mails.json", it.mails())


def add_options(p):
    p.add_argument("--verify", type=int, metavar="N", help="verify so many signed artifacts at most, spread over all; default all")
    p.add_argument("--settle", type=float, default=60, metavar="S", help="wait for what is under way until nothing ended for so many seconds (%(default)s)")
    p.add_argument("--topics-dump", metavar="FILE", help="the program beside the tests; default the build's that the installation runs")


def main():
    p = argparse.ArgumentParser(description="Takes a snapshot of a private installation after a run.")
    p.add_argument("run", metavar="RUN")
    p.add_argument("out", metavar="OUT")
    add_options(p)
    a = p.parse_args()
    try:
        collect(a.run, a.out, a.verify, a.settle, a.topics_dump)
    except CANNOT as e:
        print(f"collect: {type(e).__name__}: {e}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
