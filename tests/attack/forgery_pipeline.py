#!/usr/bin/env python3
"""Attack test: an attacker with the services' keys writes jobs and evidence into Kafka and the artifact store. The
signer must reject each one, and report the reason in the log and on cs.quarantine. Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
from tally import FULL, Tally, uses
from attacker import *

# What a header says about its journey; all the rest of it is numbering (tests/attack/harmless.c says why that is harmless).
HEADER = ("event_type", "environment", "aggregate_id", "topic")
# Of one millisecond more, or of how urgent a job is, nothing depends.
HARMLESS = {("authorization", "signing_time_ms"), ("body", "expires_at_ms"), ("job", "lane"), ("job", "deadline_ms"), ("job", "attempt"), ("job", "returnable"),
            ("authorization", "job_partition"),  # records where the job went, for a database restore
            ("job", "shared_evidence_sha256")}  # the signer reads it only for jobs that carry their own evidence


def other(f, value):
    """A value that is not this one."""
    if isinstance(value, str):
        return value[:-1] + ("1" if value.endswith("0") else "0") if re.fullmatch(r"[0-9a-f-]{36}", value) else value + "x"
    if isinstance(value, bytes):
        return value[:-1] + bytes([value[-1] ^ 1]) if value else bytes(32)
    return 1 - value if f.kind == "bool" else value + 1


def changes(name, message, path=""):
    """Every field once: (path, the whole message with that one changed)."""
    for f in wire.MESSAGES[name]:
        here, value = f"{path}{f.name}", message[f.name]
        if path.startswith("header.") and f.name not in HEADER:
            continue
        if f.repeated:
            yield here, dict(message, **{f.name: value[:-1] if value else [wire.decode(f.target(), b"") if f.target() in wire.MESSAGES else "x" if f.kind == "string" else b"x"]})
            for i in range(len(value)):
                if f.target():
                    for p, v in changes(f.target(), value[i], f"{here}[{i}]."):
                        yield p, dict(message, **{f.name: value[:i] + [v] + value[i + 1:]})
        elif f.target() in wire.MESSAGES:
            if value is None:
                continue
            yield here, dict(message, **{f.name: None})
            for p, v in changes(f.target(), value, here + "."):
                yield p, dict(message, **{f.name: v})
        else:
            yield here, dict(message, **{f.name: other(f, value)})


class Chain:
    """A request that was signed rightly, taken apart."""

    def __init__(self, request):
        self.topic, self.envelope, self.job = job_of(request)
        self.bundle = bundle_of(self.job)
        self.request = request
        self.parts = {}
        for part in ("request", "inspection", "policy", "certificate", "authorization"):
            if self.bundle[part]:
                self.parts[part] = opened(self.bundle[part])
        for part, many in (("invitation", "invitations"), ("decision", "decisions")):
            for i, e in enumerate(self.bundle[many]):
                self.parts[f"{part}{i}"] = opened(e)
        if "inspection" in self.parts:
            self.parts["manifest"] = "cs.evidence.Manifest", wire.decode("cs.evidence.Manifest", get_blob("manifests/" + self.parts["inspection"][1]["manifest_sha256"].hex()))
        for part, carrier, field, kind in (("policy_body", "policy", "body", "cs.config.SigningPolicy"), ("certificate_body", "certificate", "body", "cs.config.Certificate"),
                                           ("body", "authorization", "authorization_body", "cs.evidence.AuthorizationBody")):
            self.parts[part] = kind, wire.decode(kind, self.parts[carrier][1][field])

    def bundle_with(self, part, message, key=None):
        """The evidence with that part in its place, signed again by the right role's key, or by this one: then with an
        authorization for that very evidence by the scheduler's key."""
        bundle = copy.deepcopy(self.bundle)
        kind = self.parts[part][0]
        if part == "manifest":
            digest = put_blob("manifests", wire.encode(kind, message))
            part, kind, message = "inspection", "cs.results.InspectionCompleted", dict(self.parts["inspection"][1], manifest_sha256=digest)
        elif part in ("policy_body", "certificate_body"):
            part = part[:-5]
            message, kind = dict(self.parts[part][1], body=wire.encode(kind, message)), "cs.config.ConfigChanged"
        elif part == "body":
            part, message, kind = "authorization", dict(self.parts["authorization"][1], authorization_body=wire.encode(kind, message)), "cs.events.RequestAuthorized"
        envelope = seal(kind, message, key)
        m = re.fullmatch(r"(invitation|decision)(\d)", part)
        if m:
            bundle[m.group(1) + "s"][int(m.group(2))] = envelope
        else:
            bundle[part] = envelope
        if key and part != "authorization":
            name, authorization = self.parts["authorization"]
            bundle["authorization"] = seal(name, dict(authorization, grounds_sha256=grounds(bundle)))
        return bundle

    def send_job(self, key=None, **changed):
        """Signed by the scheduler's key, or now by this one: a job that says it is older than its key's revocation counts."""
        job = dict(self.job, **changed)
        job["header"] = dict(job["header"], event_id=str(uuid.uuid4()), **({"occurred_at_ms": int(time.time() * 1000)} if key else {}))
        return (self.topic, *put_record(self.topic, self.request, seal("cs.jobs.SigningJob", job, key), job["header"]["partition"]))

    def send_bundle(self, bundle, **changed):
        return self.send_job(evidence_sha256=put_blob("evidence", wire.encode("cs.evidence.EvidenceBundle", bundle)), **changed)

    def forget(self):
        """The signature that it has is away: nothing to fall back on."""
        self.signature = blob_path(f"signatures/{self.job['job_id']}-0")
        with open(self.signature, "rb") as f:
            self.kept = f.read()
        os.unlink(self.signature)

    def remember(self):
        """Back again: whoever starts a signer later, and gets the job once more, uses no key."""
        with open(self.signature + ".new", "wb") as f:
            f.write(self.kept)
        os.rename(self.signature + ".new", self.signature)


def forgeries(chain, mate):
    """(what, where the record went) of everything that is tried with that chain; 'mate' is a like one."""
    for part, (kind, message) in chain.parts.items():
        for path, changed in changes(kind, message):
            if (re.sub(r"\d$", "", part), path) not in HARMLESS:
                yield f"{part}.{path}", lambda part=part, changed=changed: chain.send_bundle(chain.bundle_with(part, changed))
    for part in ("request", "inspection", "policy", "certificate", "authorization"):
        if chain.bundle[part]:
            yield f"without {part}", lambda part=part: chain.send_bundle(dict(chain.bundle, **{part: b""}))
            if chain.bundle[part] != mate.bundle[part]:
                yield f"{part} of another request", lambda part=part: chain.send_bundle(dict(chain.bundle, **{part: mate.bundle[part]}))
    yield "evidence of another request", lambda: chain.send_bundle(mate.bundle)
    yield "no evidence", lambda: chain.send_job(evidence_sha256=bytes(32))
    yield "evidence that is no message", lambda: chain.send_job(evidence_sha256=put_blob("evidence", b"\xff" * 40))
    yield "evidence of another request, of that request", lambda: chain.send_job(request_id=mate.request)
    for path, changed in changes("cs.jobs.SigningJob", chain.job):
        if ("job", path) not in HARMLESS and path != "header":
            yield f"job.{path}", lambda changed=changed: chain.send_job(**changed)


# --- who may not say it ----------------------------------------------------------------------------------------------------------

EVIDENCE = ("request", "inspection", "policy", "certificate", "authorization", "invitation0", "decision0")
SIGNERS = ("gateway", "scheduler", "signer", "notifier")  # of evidence and jobs


class Keys:
    """Beside the services' own: for each role one that the newest registry revokes, one whose time is over, and a stranger's."""

    def __init__(self):
        self.directory = f"{TRUST}/forgery"
        self.stranger = make_key(f"{TMP}/stranger.key")

    def path(self, what, role):
        return f"{self.directory}/{what}-{role}.key"

    def publish(self, change):
        """A newer registry, signed by the root key; the signer has read it."""
        e = wire.decode("cs.envelope.Envelope", open(f"{TRUST}/registry.bin", "rb").read())
        registry = wire.decode("cs.trust.Registry", e["payload"])
        registry |= {"version": registry["version"] + 1, "created_at_ms": int(time.time() * 1000)}
        change(registry["service_keys"])
        with open(f"{TRUST}/registry.bin.new", "wb") as f:
            f.write(forge("seal", f"{TRUST}/root.key", "cs.trust.Registry", stdin=wire.encode("cs.trust.Registry", registry), FORGE_PASSPHRASE=open(f"{TRUST}/root.passphrase").read().strip()))
        os.rename(f"{TRUST}/registry.bin.new", f"{TRUST}/registry.bin")
        wait_until("the signer has the registry", 30, lambda: any(re.search(rf"event=trust.changed version={registry['version']}\b", l) for l in log_lines("signer")))

    def make(self, control):
        """Once for an installation. 'control' shows that a key which is revoked afterwards counts until then."""
        if os.path.isdir(self.directory):
            return
        shutil.rmtree(self.directory + ".new", ignore_errors=True)  # left by a test that failed
        os.mkdir(self.directory + ".new")
        now, entries = int(time.time() * 1000), []
        for what in ("revoked", "expired"):
            for role in SIGNERS:
                path = make_key(self.path(what, role).replace(self.directory, self.directory + ".new"))
                entries.append({"key_id": forge("id", path).decode().strip(), "public_key": bytes.fromhex(forge("public", path).decode()), "role": role, "pool": POOL if role == "signer" else "",
                                "not_before_ms": now - 3600000, "not_after_ms": now - 60000 if what == "expired" else 0})
        self.publish(lambda keys: keys.extend(wire.decode("cs.trust.ServiceKey", wire.encode("cs.trust.ServiceKey", e)) for e in entries))
        control(f"{self.directory}.new/revoked-scheduler.key")
        gone = [e["key_id"] for e in entries[:len(SIGNERS)]]
        self.publish(lambda keys: [k.update(revoked_at_ms=int(time.time() * 1000)) for k in keys if k["key_id"] in gone])
        os.rename(self.directory + ".new", self.directory)

    def wrong_for(self, role):
        """(whose, key file, the refusal's code)"""
        for r in ROLES:
            if r != role:
                yield f"the {r}'s key", key_of(r), "envelope.wrong_role"
        yield "a revoked key", self.path("revoked", role), "trust.revoked_key"
        yield "an expired key", self.path("expired", role), "trust.expired_key"
        yield "a stranger's key", self.stranger, "trust.unknown_key"


def impostors(chain, keys):
    """Every envelope of that chain unchanged but for its signer: (what, how it is sent, the refusal's code). The job's own stranger is refused
    at once. One inside the evidence is waited for, as its registry may be on its way: it is refused when the job's time is over."""
    for whose, key, code in keys.wrong_for("scheduler"):
        yield f"job by {whose}", lambda key=key: chain.send_job(key), code
    for part in EVIDENCE:
        if part not in chain.parts:
            continue
        kind, message = chain.parts[part]
        if kind == "cs.config.ConfigChanged":  # said now: what was configured outlives its key
            message = dict(message, header=dict(message["header"], occurred_at_ms=int(time.time() * 1000)))
        for whose, key, code in keys.wrong_for(role_of(kind)):
            yield f"{part} by {whose}", lambda part=part, message=message, key=key, code=code: chain.send_bundle(
                chain.bundle_with(part, message, key), **({"deadline_ms": int(time.time() * 1000) + 2500} if code == "trust.unknown_key" else {})), code


def no_jobs(chain):
    yield "a job on another topic", lambda: (f"cs.jobs.{POOL}.bulk", *put_record(f"cs.jobs.{POOL}.bulk", chain.request, chain.envelope)), None
    yield "no envelope", lambda: (chain.topic, *put_record(chain.topic, chain.request, b"not an envelope")), None


def signed(policy, approver=None):
    r = submit(unique_pe(), policy)
    if approver:
        i = invitation(r, approver)
        check(decide(i.token, i.approve)[0] == 200, "approval")
    wait_final(r, 90, expect="Completed")
    chain = Chain(r)
    chain.forget()
    return chain


def counts(chain, key):
    """The scheduler's key that will be revoked signs the job of valid evidence, and a key is used."""
    before = uses(COUNTER)
    chain.send_job(key)
    wait_until("a job by a key that counts is done", 30, lambda: uses(COUNTER) > before)
    wait_until("its signature is stored", 30, lambda: os.path.exists(blob_path(f"signatures/{chain.job['job_id']}-0")))
    chain.forget()


def main():
    chains = []
    try:
        for policy, approver in (("test-signing", None), ("release-signing", "alice@example.com")):
            chains += [signed(policy, approver), signed(policy, approver)]
        try_forgeries(*chains)
    finally:
        for c in chains:
            c.remember()


def try_forgeries(quick, quick_mate, slow, slow_mate):
    keys = Keys()
    keys.make(lambda key: counts(quick, key))
    d = Tally("forgery_pipeline", COUNTER)
    logged = len(log_lines("signer"))
    tried = [(*f, None) for f in (*forgeries(quick, quick_mate), *forgeries(slow, slow_mate))]
    wrong = [*impostors(quick, keys), *impostors(slow, keys)]
    if not FULL:  # the job and the authorization by everybody, the other events by some
        tried = tried[::len(tried) // 40]
        wrong = [w for i, w in enumerate(wrong) if i < 8 or "authorization" in w[0] or i % 5 == 0]
    sent = [(what, act(), code) for what, act, code in [*tried, *wrong, *no_jobs(quick)]]
    notes = {}

    def all_noted():
        for _, _, _, _, value in records("cs.quarantine"):
            q = wire.decode("cs.audit.Quarantined", value)
            notes[q["topic"], q["partition"], q["offset"]] = q
        return all(where in notes for _, where, _ in sent)
    try:
        wait_until("every forged job is on cs.quarantine", 60 if not FULL else 240, all_noted)
    except AssertionError:
        pass
    lines = "\n".join(log_lines("signer")[logged:])
    for what, where, code in sent:
        q = notes.get(where)
        said = q is not None and q["reason"] and re.search(rf"event=job\.(failed|quarantined|too_late) .*code={re.escape(q['code'])}", lines)
        d.attempt(what, bool(said) and code in (None, q["code"]), q["code"] if q else "it is not on cs.quarantine")
    listed = cli("quarantine", "list").stdout
    for what, (topic, partition, offset), _ in sent[:3]:
        check(f"{topic}/{partition}@{offset}" in listed, f"'countersign quarantine list' lacks {what}")
    for chain in (quick, slow):
        check(status_of(chain.request)["status"] == "Completed", "a forged job changed the request")
    print(f"{len(tried)} changed and signed by the right role's key, {len(wrong)} signed by a wrong role's or key", file=sys.stderr)
    d.end(least=500 if FULL else 80)


if __name__ == "__main__":
    main()
