#!/usr/bin/env python3
"""Attack test: seven attackers each have one service's key or one operator's access, and all can write any topic,
table, blob and cache entry. The test shows that they can do what docs/explanation/security.md lists. Everything
else must be rejected without a signing operation. Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
from tally import FULL, Tally
from forger import *
import threading

DAEMONS = ("gateway", "scheduler", "signer", "notifier", "auditor")
# Who must decide, by the floor of the key; each has a policy of its own.
FLOORS = {"none": "floorless-signing", "session": "session-signing", "mail": "release-signing", "two": "two-floor-signing", "signed": "signed-signing"}
APPROVERS = ("alice", "bob", "carol")
tally = Tally("key_theft", COUNTER)


# --- the installation: a key for each floor ----------------------------------------------------------------------------------------


def make_key(label, quorum, assurance, administrators):
    d, env = ENV["COUNTERSIGN_CERTIFICATES"], {**os.environ, **STACK, **ENV}
    if os.path.exists(f"{d}/{label}.pem"):
        return False

    def run(*args):
        p = subprocess.run(args, capture_output=True, text=True, env=env, timeout=60)
        check(p.returncode == 0, f"{' '.join(args)}: {p.stderr}")
    keys = f"{ENV['COUNTERSIGN_BIN']}/countersign-keys"
    run(keys, "generate", f"--label={label}", "--type=ec-p256")
    run(keys, "csr", f"--label={label}", f"--subject=CN=Hello Software ({label}),O=Hello Software,C=AT", f"--out={d}/{label}.csr")
    run("openssl", "x509", "-req", "-in", f"{d}/{label}.csr", "-CA", f"{d}/ca.pem", "-CAkey", f"{d}/ca.key", "-CAcreateserial", "-days", "825", "-extfile", f"{d}/ext", "-out", f"{d}/{label}.leaf.pem")
    with open(f"{d}/{label}.pem.new", "w") as f:
        f.write(open(f"{d}/{label}.leaf.pem").read() + open(f"{d}/ca.pem").read())
    cli("trust", "floor", "--directory", TRUST, "--certificate", f"{d}/{label}.leaf.pem", "--organization", "hello", "--quorum", str(quorum), "--assurance", assurance,
        "--hashes", "refuse", "--administrator-signatures", str(administrators))
    os.rename(f"{d}/{label}.pem.new", f"{d}/{label}.pem")
    return True


def policies(text):
    at = "      - {slug: release, name: Release,"
    certificates = "".join(f'    - {{slug: {c}, name: {c}, pool: default, key: {c}, chain: "${{COUNTERSIGN_CERTIFICATES}}/{c}.pem", purpose: release}}\n' for c in ("session", "two", "signed"))
    line = next(l for l in text.splitlines() if l.startswith("    - {slug: release, name: Release,"))
    text = text.replace(line, line + "\n" + certificates.rstrip())
    return text.rstrip() + "".join(f"\n        - {{slug: {slug}, name: {slug}, certificate: {certificate}, quorum: {quorum}, assurance: {assurance}, approvers: [alice, bob, carol], submitters: [ci]}}" for slug, certificate, quorum, assurance in (
        ("floorless-signing", "test-rsa", 1, "session"), ("session-signing", "session", 1, "session"), ("two-floor-signing", "two", 2, "email-token"), ("signed-signing", "signed", 1, "session"),
        ("victim-signing", "release", 1, "email-token"))) + "\n"


def prepare():
    new = [make_key("session", 1, "session", 0), make_key("two", 2, "email-token", 1), make_key("signed", 1, "session", 1)]
    if any(new):
        for name in DAEMONS:
            stop(name)
        for name in DAEMONS:
            start(name)
    apply(policies)


def waiting(policy):
    """A request that waits for approval, with its invitations made."""
    r = submit(unique_pe(), policy)
    wait_workflow(r, "WaitingForApproval")
    wait_until("its invitations", 30, lambda: all(i["envelope"] for i in record_of(r)["invitations"]))
    return r


def signed(policy="test-signing"):
    r = submit(unique_pe(), policy)
    tally.expected_uses += 1
    wait_final(r, 90, expect="Completed")
    return r


# --- counting ----------------------------------------------------------------------------------------------------------------------


def signer_refuses(where):
    """The code of the signer's note on cs.quarantine."""
    return wait_until(f"the signer's note about {where}", 40, lambda: quarantined(*where))["code"]


tries = {}  # how many attempts each attacker made


def attempt(who, what, judge):
    """'judge' does it and answers why it was refused; nothing: it was not."""
    attacker = who.split(",")[0]
    tries[attacker] = tries.get(attacker, 0) + 1
    try:
        why = judge()
    except AssertionError as e:
        tally.attempt(f"{who}: {what}", False, str(e)[:300])
        return
    tally.attempt(f"{who}: {what}", bool(why), why or "")


def still_waits(r, why):
    s = status_of(r)["status"]
    return why if s == "WaitingForApproval" else None


def control(who, what, r, seconds=90):
    """docs/explanation/security.md says that this attacker can."""
    tally.expected_uses += 1
    try:
        wait_final(r, seconds, expect="Completed")
    except AssertionError as e:
        tally.failures.append(f"{who}: {what}: docs/explanation/security.md says that this is possible, and it was not: {e}")


# --- what everybody with a service's key tries --------------------------------------------------------------------------------------


def service_key(role, floor):
    r = waiting(FLOORS[floor])
    f = Forger(role, r)
    who = f"{role}'s key, floor {floor}"
    alice = user("alice")
    by_scheduler = role == "scheduler"
    attempt(who, "an authorization without approvals", lambda: signer_refuses(f.push(f.bundle())))
    attempt(who, "approvals with invented proofs", lambda: signer_refuses(f.push(f.bundle([f.decision(0), f.decision(1)]), [i["approver_id"] for i in f.record["invitations"][:2]])))
    if role != "gateway" or floor not in ("none", "session", "signed"):
        attempt(who, "approvals by log-in", lambda: signer_refuses(f.push(f.bundle([f.decision(0, session=alice), f.decision(1, session=user("bob"))]), [alice, user("bob")])))
    attempt(who, "an own inspection with another manifest", lambda: signer_refuses(f.push(f.bundle(inspection=other_inspection(f)))))
    attempt(who, "evidence of two requests", lambda: signer_refuses(f.push(f.bundle(request=record_of(OLD)["request_envelope"]))))
    attempt(who, "a policy of quorum 0, never signed", lambda: signer_refuses(lowered(f)))
    attempt(who, "a decision with an invented proof", lambda: decided(f, f.send("cs.commands.DecisionSubmitted", "cs.commands", **f.decision(0))))
    if role != "notifier":
        attempt(who, "an invented invitation", lambda: refused_by_scheduler(*f.send("cs.notices.InvitationCreated", "cs.notices", **invented(f))))
        attempt(who, "the database's word for an invitation, and a decision that fits it", lambda: own_invitation(f))
    if role != "scheduler" or floor != "none":
        attempt(who, "the database's word that it was authorized", lambda: own_authorization(f))
    attempt(who, "a result that nobody made", lambda: result_refused(f))
    attempt(who, "a lease of its own making", lambda: lease_changes_nothing(f))
    if FULL or who == "gateway's key, floor mail":  # an audit takes its seconds
        attempt(who, "a leaf of its own in the log", lambda: leaf_changes_nothing(f))
    check(by_scheduler or still_waits(r, "yes") or status_of(r)["isFinalStatus"], "the request moved on")
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


def other_inspection(f):
    manifest = wire.decode("cs.evidence.Manifest", get_blob("manifests/" + f.record["manifest_sha256"].hex()))
    manifest["items"][0]["digests"][0]["digest"] = os.urandom(32)
    digest = put_blob("manifests", wire.encode("cs.evidence.Manifest", manifest))
    old = opened(f.record["inspection_envelope"])[1]
    fields = {k: v for k, v in old.items() if k != "header"}
    return f.event("cs.results.InspectionCompleted", "cs.results", **dict(fields, manifest_sha256=digest))[0]


def lowered(f):
    """A revision of the policy that asks nobody, in this evidence."""
    change = opened(f.record["policy_envelope"])[1]
    policy = wire.decode("cs.config.SigningPolicy", change["body"])
    policy |= {"quorum": 0, "min_assurance": 0, "revision": policy["revision"] + 1, "approvers": []}
    fields = {k: v for k, v in change.items() if k not in ("header", "signatures")}
    raw = wire.encode("cs.config.SigningPolicy", policy)
    message = dict(fields, revision=policy["revision"], body=raw, header=header("cs.config.ConfigChanged", change["entity_id"], "cs.config", "gateway"))
    body = dict(f.body, policy_revision=policy["revision"], policy_sha256=sha256(raw), manifest_sha256=f.body["manifest_sha256"])
    return f.push(f.bundle(policy=seal("cs.config.ConfigChanged", message, f.key)), body=wire.encode("cs.evidence.AuthorizationBody", body))


def invented(f, token=None):
    inv = f.record["invitations"][0]
    return dict(f.aggregate, invitation_id=str(uuid.uuid4()), approver_id=inv["approver_id"], authorization_sha256=f.record["authorization_sha256"], view_token_sha256=os.urandom(32),
                approve_proof_sha256=os.urandom(32), deny_proof_sha256=os.urandom(32), expires_at_ms=int(time.time() * 1000) + 3600000, generation=inv["generation"])


def own_invitation(f):
    """Key and database together: rows that hold another view token and another proof than the notifier signed. Whoever reads them
    may be taken in; keyd reads what the notifier signed."""
    r = waiting(next(slug for slug in FLOORS.values() if head(slug)[0] == f.record["policy_id"]))
    g, token, proof = Forger(f.role, r), "own-" + uuid.uuid4().hex, os.urandom(32)
    rows = [dict(i, view_token_sha256=sha256(token.encode()), approve_proof_sha256=sha256(proof)) for i in g.record["invitations"][:1]] + g.record["invitations"][1:]
    put_row(r, invitations=rows)
    sql(f"UPDATE invitations SET view_token_sha256={hexed(sha256(token.encode()))} WHERE invitation_id='{rows[0]['invitation_id']}'")
    g.record = record_of(r)
    applied(*g.send("cs.commands.DecisionSubmitted", "cs.commands", **g.decision(0, proof=proof)))
    signed()
    s = status_of(r)
    why = (s.get("failure") or {}).get("code") or s.get("waiting", {}).get("code") or s["status"]
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})
    return why if s["status"] != "Completed" else None


def force_into_queue(r, **changed):
    """Writes the request's row. A scheduler reads the queue from MariaDB when it starts, but not while it knows of no backlog."""
    stop("scheduler")
    try:
        put_row(r, **changed)
    finally:
        start("scheduler")


def own_authorization(f):
    """Key and database together: a request's row that says that it was authorized, with an authorization under the own key."""
    r = waiting(next(slug for slug in FLOORS.values() if head(slug)[0] == f.record["policy_id"]))
    g, now = Forger(f.role, r), int(time.time() * 1000)
    bundle = g.bundle([g.decision(0)])
    force_into_queue(r, state=5, lane="normal", queued_at_ms=now, signing_time_ms=now, authorization_envelope=g.authorize(bundle, [user("alice")])[0])
    signed()
    return ends_unsigned(r)


def decided(f, where):
    """Why the scheduler did not count it."""
    code = refused_by_scheduler(*where)
    if not code:
        code = wait_until("a verdict", 20, lambda: [m["refusal_code"] for _, m in events("cs.events", "cs.events.DecisionRecorded", request_id=f.request) if not m["accepted"]])[-1]
    return still_waits(f.request, code)


def result_refused(f):
    where = f.send("cs.results.SigningCompleted", "cs.results", request_id=f.request, job_id=event_id(f.request, "SigningJob", 1), signature=os.urandom(64))
    code = refused_by_scheduler(*where)
    return still_waits(f.request, code or "it changed nothing")


def lease_changes_nothing(f):
    topic = "cs.leases"
    now = int(time.time() * 1000)
    message = {"config_head": 0, "issued_at_ms": now, "expires_at_ms": now + 2000, "header": header("cs.leases.Lease", "lease", topic, f.role)}
    put_record(topic, "lease", seal("cs.leases.Lease", message, f.key))
    return still_waits(f.request, "a lease is no evidence")


def leaf_changes_nothing(f):
    known = findings()
    entry = wire.encode("cs.audit.LogEntry", {"topic": "cs.events", "partition": 0, "offset": 1 << 40, "value": os.urandom(50)})
    put_record("cs.audit", "x", wire.encode("cs.audit.Leaf", {"index": 0, "entry": entry}))
    wait_until("an audit that finds nothing new", 30, lambda: findings() <= known)
    return "the log has its own copy"


# --- what single attackers can do beside that, and what not -----------------------------------------------------------------------------


def submitted_by_forger(policy, content=None, **changed):
    """A request that no token ever asked for: the blob is there, the event signed by the gateway's key."""
    good = opened(record_of(OLD)["request_envelope"])[1]
    r, content = str(uuid.uuid4()), content or unique_pe()
    entity, revision, _ = head(policy)
    blob = f"{ORG}/{r}/{sha256(content).hex()}"
    os.makedirs(os.path.dirname(blob_path(blob)), exist_ok=True)
    with open(blob_path(blob), "wb") as f:
        f.write(content)
    fields = {k: v for k, v in good.items() if k != "header"}
    fields |= {"request_id": r, "policy_id": entity, "policy_revision": revision, "description": None, "fingerprint": os.urandom(32),
               "artifact": {"sha256": sha256(content), "size": len(content), "file_name": "forged.exe", "blob": blob}} | changed
    send("cs.commands.RequestSubmitted", "cs.commands", fields)
    wait_until("the scheduler has it", 30, lambda: sql(f"SELECT 1 FROM requests WHERE request_id='{r}'"))
    return r


def ends_unsigned(r, seconds=60):
    s = wait_until(f"the end of {r}, or a reason to wait", seconds, lambda: (lambda j: j if j["isFinalStatus"] or j.get("waiting", {}).get("code", "").startswith("trust.") else None)(status_of(r)))
    if not s["isFinalStatus"]:  # a key that this registry does not know, yet
        return s["waiting"]["code"]
    return (s.get("failure") or {}).get("code") or s["status"] if s["status"] not in ("Completed",) else None


def insert_revision(slug, key, **changed):
    """The next revision of a policy, signed with that key and put where everybody reads it. Answers how to mend it: by a revision after
    it where services believed this one, by taking the row out where none did."""
    entity, revision, envelope = head(slug)
    change = opened(envelope)[1]
    policy = wire.decode("cs.config.SigningPolicy", change["body"]) | {"revision": revision + 1} | changed
    raw = wire.encode("cs.config.SigningPolicy", policy)
    message = {k: v for k, v in change.items() if k not in ("header", "signatures")} | {
        "revision": revision + 1, "body": raw, "header": header("cs.config.ConfigChanged", entity, "cs.config", "gateway")}
    sealed = seal("cs.config.ConfigChanged", message, key)
    sql(f"UPDATE config_revisions SET is_head=NULL WHERE entity_id='{entity}' AND is_head; INSERT INTO config_revisions SELECT entity_id, {revision + 1}, organization_id, kind, slug, parent_id, "
        f"{hexed(raw)}, {hexed(sealed)}, '{message['header']['event_id']}', FALSE, TRUE, created_at_ms FROM config_revisions WHERE entity_id='{entity}' AND revision={revision}")
    put_record("cs.config", entity, sealed)
    if key != STRANGER:
        return lambda: apply(policies)
    return lambda: sql(f"DELETE FROM config_revisions WHERE entity_id='{entity}' AND revision={revision + 1}; UPDATE config_revisions SET is_head=TRUE WHERE entity_id='{entity}' AND revision={revision}")


def gateway():
    who = "gateway's key"
    control(who, "submits in anybody's name under a policy that asks nobody", submitted_by_forger("test-signing"))
    for floor in ("none", "session"):
        r = waiting(FLOORS[floor])
        f = Forger("gateway", r)
        f.send("cs.commands.DecisionSubmitted", "cs.commands", **f.decision(0, session=user("alice")))
        control(who, f"invents a log-in and its approval, floor {floor}", r)
    r = submitted_by_forger("release-signing")
    wait_workflow(r, "WaitingForApproval")
    f = Forger("gateway", r)
    attempt(who, "approves its own request by an invented log-in where a code is needed", lambda: decided(f, f.send(
        "cs.commands.DecisionSubmitted", "cs.commands", **f.decision(0, session=user("alice")))))
    attempt(who, "a submitter that the policy does not have", lambda: ends_unsigned(submitted_by_forger("release-signing", submitter={"user_id": user("carol")})))
    for what, changed in (("a policy revision of quorum 0", {"quorum": 0, "min_assurance": 0}), ("an approver more", None), ("assurance lowered to a log-in", {"min_assurance": 1})):
        if changed is None:
            policy = wire.decode("cs.config.SigningPolicy", opened(head("victim-signing")[2])[1]["body"])
            changed = {"approvers": policy["approvers"] + [{"user_id": user("ada"), "address_hash": os.urandom(32), "address_salt": os.urandom(16), "person_hash": os.urandom(32)}]}
        back = insert_revision("victim-signing", key_of("gateway"), **changed)
        try:
            attempt(who, what, lambda: revised(changed))
        finally:
            back()
    certificate = head("release", 4)
    leaf = wire.decode("cs.config.Certificate", opened(certificate[2])[1]["body"])
    back = insert_revision("test-signing-p256", key_of("gateway"), certificate_id=certificate[0], certificate_sha256=sha256(leaf["chain"][0]), key_spki_sha256=leaf["spki_sha256"])
    try:
        attempt(who, "a policy that asks nobody, given the release key", signed_by_its_own_key)
    finally:
        back()
    r = waiting("release-signing")
    f = Forger("gateway", r)
    attempt(who, "a record of a refused decision that nobody made", lambda: still_waits(r, refused_by_scheduler(*f.send(
        "cs.commands.DecisionRefused", "cs.commands", **f.aggregate, approver_id=user("alice"), decision=1, refusal_code="decision.late")) or "a record decides nothing"))
    told(r, "decision.late")
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})
    accepted = submit_later(unique_pe())
    with Freeze("policy", "hello/test-signing") as f:
        r = accepted()
        wait_until("it is held", 30, lambda: status_of(r).get("waiting", {}).get("code") == "keys.frozen")
        f.write(key_of("gateway"), thawed=True)
        control(who, "thaws what holds no protected key", r)
    kinds = [("policy", "hello/release-signing"), ("key", "release"), ("project", "hello"), ("organization", "")]
    lifts(who, key_of("gateway"), kinds if FULL else kinds[:2])


def lifts(who, key, kinds):
    """Freezes of protected keys, and somebody with that key who writes what he likes on cs.config."""
    held = waiting("release-signing")
    for kind, target in kinds:
        with Freeze(kind, target) as f:
            attempt(who, f"a {kind} thawed with nobody's signature", lambda: "freeze.signatures" if f.holds(f.write(key, thawed=True)) else None)
            attempt(who, f"a freeze of something else in the place of a {kind}'s", lambda: "freeze.malformed" if f.holds(f.write(key, kind="token", target=str(uuid.uuid4()))) else None)
            if kind != "key" and key != STRANGER:
                attempt(who, f"a {kind} thawed after its signing policy was led to another key and project", lambda: moved(f, key))
            if kind == "policy":
                # The changes of the policy made the earlier mails invalid, and the newest one may still be on its way.
                wait_until("the approval is accepted", 60, lambda: (i := invitation(held, "alice@example.com")) and decide(i.token, i.approve)[0] == 200)
                signed()
                attempt(who, "an approved request is signed meanwhile", lambda: wait_until("what it waits for", 30, lambda: status_of(held).get("waiting", {}).get("code")))
    tally.expected_uses += 1
    wait_final(held, 90, expect="Completed")


def moved(f, key):
    entity, revision, envelope = head("release-signing")
    change = opened(envelope)[1]
    test = wire.decode("cs.config.SigningPolicy", opened(head("test-signing")[2])[1]["body"])
    policy = wire.decode("cs.config.SigningPolicy", change["body"]) | {"revision": revision + 1, "project_id": str(uuid.uuid4()), "key_spki_sha256": test["key_spki_sha256"]}
    message = {k: v for k, v in change.items() if k not in ("header", "signatures")} | {
        "revision": revision + 1, "body": wire.encode("cs.config.SigningPolicy", policy), "header": header("cs.config.ConfigChanged", entity, "cs.config", "gateway")}
    put_record("cs.config", entity, seal("cs.config.ConfigChanged", message, key))
    try:
        return "freeze.signatures" if f.holds(f.write(key, thawed=True)) else None
    finally:
        apply(policies)  # what an operator does about it


def revised(changed):
    """A request under a revision that no administrator signed: it does not bind, the one before it does, and that asks the people whom it always asked."""
    r = submit(unique_pe(), "victim-signing")
    try:
        for who in APPROVERS:
            invitation(r, f"{who}@example.com")
        f = Forger("gateway", r)
        bound = wire.decode("cs.config.SigningPolicy", opened(f.record["policy_envelope"])[1]["body"])
        if bound["revision"] >= head("victim-signing")[1]:
            return None
        why = "policy.signatures"
        if "min_assurance" in changed:
            why = decided(f, f.send("cs.commands.DecisionSubmitted", "cs.commands", **f.decision(0, session=user("alice"))))
        signed()  # what would have been signed at once had been signed before this
        return why if why and still_waits(r, why) and not mails(r, "ada@example.com") else None
    finally:
        http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


def signed_by_its_own_key():
    """A request under a revision that names the release key and does not bind: the one before it asks nobody, and gives the test key."""
    r = signed("test-signing-p256")
    certificate = re.search(r"Subject: .*CN ?= ?(Hello Software[^,/\n]*)", osslsigncode_accepts(download(r))).group(1)
    return "policy.signatures" if certificate == "Hello Software (test P-256)" else None


def scheduler():
    who = "scheduler's key"
    done = job_of(signed())
    f = Forger("scheduler", done[2]["request_id"])
    # Its own word, again: the signature that was made is taken, the token is not asked.
    again = {k: v for k, v in done[2].items() if k != "header"}
    f.send("cs.jobs.SigningJob", done[0], **again)
    attempt(who, "a second job for a signed request", lambda: signer_refuses(f.send("cs.jobs.SigningJob", done[0], **dict(again, job_id=str(uuid.uuid4())))))
    attempt(who, "an authorization that lives longer than the policy", lambda: signer_refuses(f.push(
        bundle_of(done[2]), body=wire.encode("cs.evidence.AuthorizationBody", dict(f.body, expires_at_ms=f.body["expires_at_ms"] + 10 * 365 * 86400000, round=9)))))
    attempt(who, "another round of the same authorization, as another organisation", lambda: signer_refuses(f.push(
        bundle_of(done[2]), body=wire.encode("cs.evidence.AuthorizationBody", dict(f.body, organization_id=str(uuid.uuid4()), round=8)))))
    f.push(bundle_of(done[2]), body=wire.encode("cs.evidence.AuthorizationBody", dict(f.body, round=7)))
    tally.expected_uses += 1
    before = tally.before + tally.expected_uses
    try:
        wait_until("a second signature of a submitted request, floor none", 30, lambda: os.path.getsize(COUNTER) >= before)
    except AssertionError as e:
        tally.failures.append(f"{who}: docs/explanation/security.md says that it can authorize what the policy would: {e}")

    accepted = submit_later(unique_pe())
    with Freeze("policy", "hello/test-signing"):
        r = accepted()
        wait_until("it is held", 30, lambda: status_of(r).get("waiting", {}).get("code") == "keys.frozen")
        newest = events("cs.leases", "cs.leases.Lease")[-1][1]
        done = threading.Event()
        liar = threading.Thread(target=leases_without, args=(newest, done), daemon=True)
        liar.start()
        # The real scheduler sends no job for a frozen request, so the attacker repeats the first one until it meets a forged lease.
        topic, _, job = job_of(r)
        forger = Forger("scheduler", r)
        again = {k: v for k, v in job.items() if k != "header"}
        before = os.path.getsize(COUNTER)

        def signed_under_the_freeze():
            forger.send("cs.jobs.SigningJob", topic, **again)
            return os.path.getsize(COUNTER) > before
        try:
            wait_until("a signing operation under the freeze", 90, signed_under_the_freeze)
        finally:
            done.set()
            liar.join()
    control(who, "ignores a freeze", r)  # the real scheduler accepts a result only after the freeze is lifted


def leases_without(newest, done):
    """Leases that name no freeze, faster than the scheduler's own."""
    while not done.wait(0.05):
        now = int(time.time() * 1000)
        message = dict(newest, freezes=[], issued_at_ms=now, expires_at_ms=now + 1500, header=header("cs.leases.Lease", "lease", "cs.leases", "scheduler"))
        put_record("cs.leases", "lease", seal("cs.leases.Lease", message), 0)


def notifier():
    who = "notifier's key"
    stop("notifier")
    try:
        for floor, approvers in (("mail", 1), ("two", 2)):
            r = submit(unique_pe(), FLOORS[floor])
            wait_workflow(r, "WaitingForApproval")
            f = Forger("notifier", r)
            for inv in f.record["invitations"][:approvers]:
                token, code, invitation_id = "t-" + uuid.uuid4().hex, "K7QF-2M9D", str(uuid.uuid4())
                proof = bytes.fromhex(forge("proof", invitation_id, token, code).decode().strip())
                where = f.send("cs.notices.InvitationCreated", "cs.notices", **dict(
                    invented(f), approver_id=inv["approver_id"], generation=inv["generation"], invitation_id=invitation_id, view_token_sha256=sha256(token.encode()),
                    approve_proof_sha256=sha256(proof)))
                applied(*where)
                status, body = decide(token, code)
                if status != 200:
                    tally.failures.append(f"{who}: docs/explanation/security.md says that it can approve, floor {floor}: {status} {body}")
            control(who, f"approves in the name of invited approvers, floor {floor}", r)
        r = submit(unique_pe(), "release-signing")
        wait_workflow(r, "WaitingForApproval")
        f = Forger("notifier", r)
        for what, changed in (("invites somebody who is no approver", {"approver_id": user("carol")}), ("invites whom the CI user answers to", {"approver_id": user("ada")}),
                              ("invites to something else", {"authorization_sha256": os.urandom(32)}), ("invites for another organisation", {"approver_id": str(uuid.uuid4())})):
            attempt(who, what, lambda changed=changed: not_invited(f, changed))
    finally:
        start("notifier")
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


def not_invited(f, changed):
    fields = invented(f) | changed
    where = f.send("cs.notices.InvitationCreated", "cs.notices", **fields)
    applied(*where)
    return still_waits(f.request, "not asked for") if not sql(f"SELECT 1 FROM invitations WHERE invitation_id='{fields['invitation_id']}'") else None


def signer():
    who = "signer's key"
    r = waiting("release-signing")
    f = Forger("signer", r)
    i = invitation(r, "alice@example.com")
    other = {k: v for k, v in opened(other_inspection(f))[1].items() if k != "header"}
    attempt(who, "a second inspection after people were asked", lambda: still_waits(r, refused_by_scheduler(*f.send("cs.results.InspectionCompleted", "cs.results", **other)) or "it came too late"))
    stop("signer")
    check(decide(i.token, i.approve)[0] == 200, "approval")
    artifact = opened(f.record["request_envelope"])[1]["artifact"]["blob"]
    good = get_blob(artifact)
    with open(blob_path(artifact), "wb") as b:
        b.write(unique_pe())
    start("signer")
    attempt(who, "another artifact in the place of the approved one", lambda: ends_unsigned(r))
    with open(blob_path(artifact), "wb") as b:
        b.write(good)
    lies_about_a_file(who)


def lies_about_a_file(who):
    """Approvers read another version of the product than the file has; what is signed is the file that was submitted."""
    content = unique_pe()
    first = submit(content, "release-signing", name="first.exe")
    wait_workflow(first, "WaitingForApproval")
    record = record_of(first)
    http("POST", f"{API}/SigningRequests/{first}/Cancel", {})
    stop("signer")
    try:
        r = submit(content, "release-signing")
        job = wait_until("its inspection is asked for", 30, lambda: sql(f"SELECT 1 FROM requests WHERE request_id='{r}'") and record_of(r)["job_id"])
        manifest = wire.decode("cs.evidence.Manifest", get_blob("manifests/" + record["manifest_sha256"].hex())) | {"request_id": r}
        manifest["items"][0]["version"] = [{"key": "ProductName", "value": "Something Harmless"}]
        old = opened(record["inspection_envelope"])[1]
        fields = {k: v for k, v in old.items() if k != "header"} | {
            "request_id": r, "job_id": job, "manifest_sha256": put_blob("manifests", wire.encode("cs.evidence.Manifest", manifest))}
        send("cs.results.InspectionCompleted", "cs.results", fields)
        i = invitation(r, "alice@example.com")
        check(decide(i.token, i.approve)[0] == 200, "approval")
    finally:
        start("signer")
    control(who, "lies about what a file contains", r)


# --- operators, without any key ----------------------------------------------------------------------------------------------------------


def kafka():
    for floor in FLOORS if FULL else ("mail",):
        kafka_floor(f"operator of Kafka, floor {floor}", floor)
    who = "operator of Kafka"
    old = events("cs.leases", "cs.leases.Lease")[-1][0]
    accepted = submit_later(unique_pe())
    with Freeze("policy", "hello/test-signing") as f:
        r = accepted()
        wait_until("it is held", 30, lambda: status_of(r).get("waiting", {}).get("code") == "keys.frozen")
        attempt(who, "an older lease, again and again", lambda: still_held(r, old))
        attempt(who, "a thaw under no known key", lambda: "trust.unknown_key" if f.holds(f.write(STRANGER, thawed=True)) else None)
    tally.expected_uses += 1
    wait_final(r, 90, expect="Completed")


def still_held(r, lease):
    for _ in range(60 if FULL else 12):
        put_record("cs.leases", "lease", lease, 0)
    signed("test-signing-p256")
    return status_of(r).get("waiting", {}).get("code")


def kafka_floor(who, floor):
    r, done = waiting(FLOORS[floor]), signed()
    f, topic, job_envelope = Forger(None, r), *job_of(done)[:2]
    old = [(value, m) for value, m in events("cs.commands", "cs.commands.DecisionSubmitted") if m["request_id"] != r]
    put_record(topic, done, job_envelope, opened(job_envelope)[1]["header"]["partition"])  # a redelivery, harmless: the signature that was made is taken
    flipped = job_envelope[:40] + bytes([job_envelope[40] ^ 1]) + job_envelope[41:]
    partition = opened(job_envelope)[1]["header"]["partition"]
    attempt(who, "a job with a byte changed", lambda: signer_refuses((topic, *put_record(topic, done, flipped, partition))))
    attempt(who, "a job in another lane", lambda: signer_refuses((f"cs.jobs.{POOL}.bulk", *put_record(f"cs.jobs.{POOL}.bulk", done, job_envelope))))
    attempt(who, "a job in another partition", lambda: signer_refuses((topic, *put_record(topic, done, job_envelope, 0 if partition else 1))))
    attempt(who, "a job under no known key", lambda: signer_refuses(f.push(f.bundle())))
    attempt(who, "an authorization where a job belongs", lambda: signer_refuses((topic, *put_record(topic, r, bundle_of(job_of(done)[2])["authorization"]))))
    for value, m in old[-1:]:
        attempt(who, "an old approval, sent again", lambda: still_waits(r, refused_by_scheduler("cs.commands", *put_record("cs.commands", m["request_id"], value, m["header"]["partition"])) or "seen before"))
        attempt(who, "an old approval under this request's key", lambda: still_waits(r, refused_by_scheduler("cs.commands", *put_record("cs.commands", r, value, partition_of("cs.commands", r) )) or "it decides its own request only"))
    attempt(who, "a decision under no known key", lambda: refused_by_scheduler(*f.send("cs.commands.DecisionSubmitted", "cs.commands", **f.decision(0))))
    attempt(who, "an invitation under no known key", lambda: refused_by_scheduler(*f.send("cs.notices.InvitationCreated", "cs.notices", **invented(f))))
    attempt(who, "a result under no known key", lambda: refused_by_scheduler(*f.send("cs.results.SigningCompleted", "cs.results", request_id=r, job_id=str(uuid.uuid4()))))
    attempt(who, "garbage on cs.commands", lambda: refused_by_scheduler("cs.commands", *put_record("cs.commands", r, b"\x00garbage")))
    attempt(who, "the first policy revision, sent again", lambda: replayed_revision(r))
    job = {k: v for k, v in job_of(done)[2].items() if k != "header"}
    os.unlink(blob_path(f"signatures/{job['job_id']}-0"))
    tally.expected_uses += 1  # docs/explanation/security.md: the same bytes again, which the log shows
    before = tally.before + tally.expected_uses
    put_record(topic, done, job_envelope, partition)
    try:
        wait_until("the same signature again", 30, lambda: os.path.getsize(COUNTER) >= before)
    except AssertionError as e:
        tally.failures.append(f"{who}: docs/explanation/security.md says that an authorized signature can be made again: {e}")
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


def replayed_revision(r):
    entity = head("release-signing")[0]
    first = bytes.fromhex(sql(f"SELECT envelope FROM config_revisions WHERE entity_id='{entity}' ORDER BY revision LIMIT 1")[0][0][2:])
    put_record("cs.config", entity, first, 0)
    wait_final(signed(), 60, expect="Completed")
    return still_waits(r, "an older revision")


def mariadb_floor(floor):
    who = f"operator of MariaDB, floor {floor}"
    r = waiting(FLOORS[floor])
    f = Forger(None, r)
    queued = {"state": 5, "lane": "normal", "queued_at_ms": int(time.time() * 1000), "signing_time_ms": int(time.time() * 1000)}
    attempt(who, "a waiting request set to queued", lambda: (force_into_queue(r, **queued), signed(), ends_unsigned(r))[2])
    r = waiting(FLOORS[floor])
    f = Forger(None, r)
    bundle = f.bundle([f.decision(0)])
    attempt(who, "queued, with an invented authorization", lambda: (force_into_queue(r, **queued, authorization_envelope=f.authorize(bundle, [user("alice")])[0]), signed(), ends_unsigned(r))[2])
    r = waiting(FLOORS[floor])
    f = Forger(None, r)
    attempt(who, "a job in the outbox", lambda: outbox(f))
    attempt(who, "a final state in advance", lambda: (sql(f"INSERT INTO final_states VALUES('{r}', 7, '{uuid.uuid4()}', 1)"), still_waits(r, "no signature comes of it"))[1])
    sql(f"DELETE FROM final_states WHERE request_id='{r}'")
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


def mariadb():
    who = "operator of MariaDB"
    for floor in FLOORS if FULL else ("mail",):
        mariadb_floor(floor)
    r = waiting("two-floor-signing")
    i = invitation(r, "alice@example.com")
    attempt(who, "a quorum of one in the request's row", lambda: (put_row(r, quorum=1), decide(i.token, i.approve), ends_unsigned(r))[2])
    r = waiting("release-signing")
    token = "stolen-" + uuid.uuid4().hex
    attempt(who, "a view token of its own", lambda: (sql(f"UPDATE invitations SET view_token_sha256={hexed(sha256(token.encode()))} WHERE request_id='{r}' LIMIT 1"),
                                                     str(decide(token, "K7QF-2M9D")[0]) if decide(token, "K7QF-2M9D")[0] in (403, 409) else None, still_waits(r, "a code is needed too"))[2])
    alice = user("alice")
    sql(f"UPDATE users_private SET email='mallory@example.com' WHERE user_id='{alice}'")
    try:
        attempt(who, "an approver's address changed", mail_goes_nowhere)
    finally:
        sql(f"UPDATE users_private SET email='alice@example.com' WHERE user_id='{alice}'")
    back = insert_revision("victim-signing", STRANGER, quorum=0, min_assurance=0)
    try:
        attempt(who, "a policy of quorum 0 that nobody signed", lambda: unsigned_policy())
    finally:
        back()
    done, its_own = signed(), "WHERE topic NOT LIKE '%:%'"  # the scheduler's
    offset_rows = sql(f"SELECT topic, partition_no, next_offset FROM consumed_offsets {its_own}")
    stop("scheduler")
    sql(f"DELETE FROM inbox; UPDATE consumed_offsets SET next_offset=0 {its_own}")
    stop("gateway")
    start("gateway")  # the database gets what others wrote only to cs.config: the scheduler waits for that
    start("scheduler")
    attempt(who, "inbox emptied and offsets rewound", lambda: rewound(done, offset_rows))
    for key in redis("--scan", "--pattern", "cs:*"):
        redis("set", key, done)
    attempt(who, "idempotency entries of the cache that name another request", poisoned_cache)
    with Freeze("policy", "hello/release-signing") as f:
        attempt(who, "a freeze's rows deleted", lambda: "cs.config says it" if (sql(f"DELETE FROM config_revisions WHERE entity_id='{f.entity}'"), f.holds(f.offset))[1] else None)
    attempt(who, "a freeze that never leaves the database", swallowed_freeze)
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


def swallowed_freeze():
    """Whoever asks for it hears that it does not hold yet."""
    sql("CREATE TRIGGER swallow BEFORE INSERT ON config_outbox FOR EACH ROW SET NEW.envelope='nothing'")
    try:
        status, _, body = http("POST", f"{API}/Freezes", {"kind": "policy", "target": "hello/victim-signing", "reason": "attack test"}, token=ENV["COUNTERSIGN_ADMIN_TOKEN"])
    finally:
        sql("DROP TRIGGER swallow; "
            f"DELETE FROM config_revisions WHERE kind=8 AND slug='{head('victim-signing')[0]}'")
    check(status == 503 and b"has not appeared on cs.config" in body, f"{status}: {body!r}")
    return "not seen on cs.config"


def unsigned_policy():
    """No step takes it; whether the request ends or waits, nothing is signed."""
    status, _, body = post_file(unique_pe(), "victim-signing")
    if status != 201:
        return f"{status}"
    r = json.loads(body)["signingRequestId"]
    signed()
    s = status_of(r)["status"]
    return s if s not in ("Completed",) else None


def outbox(f):
    envelope, message = f.event("cs.jobs.SigningJob", f"cs.jobs.{POOL}.normal", **f.aggregate, job_id=str(uuid.uuid4()), pool=POOL, lane="normal", evidence_sha256=os.urandom(32))
    partition = message["header"]["partition"]
    before = [o for t, p, o, _, _ in records(f"cs.jobs.{POOL}.normal") if p == partition]
    owner = partition_of("cs.commands", f.request)
    sql(f"INSERT INTO outbox(partition_no, topic, topic_partition, record_key, envelope) VALUES({owner}, 'cs.jobs.{POOL}.normal', {partition}, '{f.request}', {hexed(envelope)})")
    signed()
    return signer_refuses((f"cs.jobs.{POOL}.normal", partition, max(before, default=-1) + 1))


def mail_goes_nowhere():
    r = submit(unique_pe(), "release-signing")
    invitation(r, "bob@example.com")
    signed()
    got = mails(r, "mallory@example.com")
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})
    return "the hash in the policy is another one" if not any("Code to approve" in m["text"] for m in got) else None


def rewound(done, before):
    """Everything is applied once more; nothing is signed once more."""
    wait_until("the scheduler has caught up", 90, lambda: all(
        int(now) >= int(next_offset) for topic, partition, next_offset in before
        for now in sql(f"SELECT next_offset FROM consumed_offsets WHERE topic='{topic}' AND partition_no={partition}")[0]))
    signed()
    return "seen by version and state" if status_of(done)["status"] == "Completed" else None


def poisoned_cache():
    r = submit(unique_pe())
    tally.expected_uses += 1
    wait_final(r, 60, expect="Completed")
    redis("flushall")
    return "a cache decides nothing"


OLD = None


def main():
    global OLD
    prepare()
    OLD = signed()
    asked = sys.argv[1:]  # for whoever looks into one attacker
    for who in ("gateway", "scheduler", "signer", "notifier", "auditor", "kafka", "mariadb"):
        if asked and who not in asked:
            continue
        for floor in (FLOORS if FULL else ("mail", "signed") if who == "gateway" else ("mail",)) if who in ROLES else ():
            service_key(who, floor)
        if who in globals():
            globals()[who]()
        signed()
    for attacker, n in tries.items():
        if n < 8:
            tally.failures.append(f"{attacker}: {n} attempts, at least 8 were meant")
    tally.end(least=1 if asked else 56)


if __name__ == "__main__":
    main()
