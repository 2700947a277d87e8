"""Tests the invariant checker with a correct history, correct variations of it, and histories with one violation each.
Run it with `ctest -R faults_oracle`.
SPDX-License-Identifier: Apache-2.0"""
import argparse, base64, contextlib, hashlib, io, json, os, sys, tempfile, uuid

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import collect, judge  # noqa: E402
from judge import DECISIONS, RULES, S, wire  # noqa: E402

T0 = 1_700_000_000_000
RSA = bytes.fromhex("3031300d060960864801650304020105000420")  # what stands before a SHA-256 in a DigestInfo
APPROVE, DENY = DECISIONS["approve"], DECISIONS["deny"]
PEOPLE = {"alice@example.com": "a11ce000", "bob@example.com": "b0b00000"}
KEY, BOOT, OTHER_BOOT = b"\x07" * 32, "boot-1", "boot-2"


def sha(data):
    return hashlib.sha256(data if isinstance(data, bytes) else str(data).encode()).digest()


def b64(data):
    return base64.b64encode(data).decode()


class World:
    """A small installation's past, told by what it left behind. Each call of a method takes some milliseconds."""

    def __init__(self):
        self.now, self.topics, self.history_, self.uses_, self.uses_made, self.unlogged = T0, {}, [], [], {}, set()
        self.requests, self.finals, self.inbox, self.artifacts, self.other_bytes = {}, {}, {}, {}, set()
        self.audit = {"status": 0, "report": {"verdict": "pass", "findings": []}, "output": "", "errors": ""}
        self.quarantine, self.dumped_ms, self.lag_ms = [], None, 600_000
        self.deliveries, self.mails = {}, {"mails": [], "deaths": []}
        self.revisions, self.waiting = [], []

    # --- what a snapshot has ---

    @property
    def database(self):
        return {"dumped_ms": self.dumped_ms or self.now + 1, "taken_ms": self.now + self.lag_ms, "quarantine": self.quarantine, "users_private": [{"user_id": v, "email": k} for k, v in PEOPLE.items()],
                "final_states": [{"request_id": k, "state": s, "event_id": e, "at_ms": at} for k, (s, e, at) in self.finals.items()],
                "requests": [{"request_id": k, "state": r["state"], "version": r["version"], "timer_at_ms": r["deadline_ms"] or None,
                              "record": b64(wire.encode("cs.store.RequestRecord", r))} for k, r in self.requests.items()],
                "config_revisions": self.revisions, "config_outbox": [{"id": i, "record_key": k} for i, k in enumerate(self.waiting)],
                "inbox": [{"event_id": k, "at_ms": v} for k, v in self.inbox.items()],
                "deliveries": list(self.deliveries.values())}

    @property
    def blobs(self):
        return {"artifacts": list(self.artifacts.values())}

    def records(self):
        index = 0
        for topic, list_ in list(self.topics.items()):
            yield from list_
            for r in list_:
                place = topic, r["offset"]
                if topic in ("cs.leases", "cs.audit") or place in self.unlogged:
                    continue
                value = base64.b64decode(r["value"]) + (b"!" if place in self.other_bytes else b"")
                entry = {"topic": topic, "partition": 0, "offset": r["offset"], **({"value": value} if index % 5 else {"value_sha256": sha(value), "left_out_reason": "large"})}
                leaf = wire.encode("cs.audit.Leaf", {"index": index, "entry": wire.encode("cs.audit.LogEntry", entry)})
                yield {"topic": "cs.audit", "partition": 0, "offset": index, "timestamp_ms": self.now, "key": None, "value": b64(leaf)}
                index += 1

    def history(self):
        return [c if isinstance(c, str) else json.dumps(c) + "\n" for c in self.history_]

    def uses(self):
        return [u if isinstance(u, str) else json.dumps(u) + "\n" for u in self.uses_]

    # --- what happens ---

    def raw(self, topic, value):
        self.now += 3
        list_ = self.topics.setdefault(topic, [])
        list_.append({"topic": topic, "partition": 0, "offset": len(list_), "timestamp_ms": self.now, "key": None, "value": b64(value)})
        return list_[-1]

    def emit(self, kind, cause="", event_id=None, more=b"", **fields):
        event_id = event_id or str(uuid.uuid4())
        header = {"event_id": event_id, "event_type": kind, "cause_event_id": cause, "occurred_at_ms": self.now + 2}
        payload = wire.encode(kind, {"header": header, **fields}) + more
        self.raw(".".join(kind.split(".")[:2]), wire.encode("cs.envelope.Envelope", {"payload": payload, "payload_type": kind}))
        return event_id

    def call(self, op, answer, **fields):
        self.now += 5
        empty = {"request": "", "policy": "test-signing", "key": "", "sha256": "", "decision": "", "approver": "", "status": "", "error": ""}
        self.history_.append({"client": "one", "op": op, "begin_ms": self.now - 4, "end_ms": self.now - 1, "answer": answer, **empty, **fields})

    def submit(self, answer=201, key="", event=True, told=None, hash_=False, quorum=0):
        id_, content = str(uuid.uuid4()), sha(uuid.uuid4())
        what = {"hash": {"algorithm": 3, "hash": content}} if hash_ else {"artifact": {"sha256": content, "size": 5, "blob": f"org/{id_}/in"}}
        cause = self.emit("cs.commands.RequestSubmitted", request_id=id_, **what) if event else ""
        self.requests[id_] = {"request_id": id_, "state": S["RECEIVED"], "version": 0, "quorum": quorum, "deadline_ms": self.now + 900_000, "is_hash": hash_}
        self.inbox[cause] = self.now
        self.call("hash" if hash_ else "submit", answer, request=id_ if answer in (200, 201) else "", key=key, sha256=(told or content).hex())
        return id_

    def to(self, id_, state, row=True, tell=True, event_id=None, final=True, **fields):
        """One transition, in the database and on cs.events."""
        r = self.requests[id_]
        previous, version = r["state"], r["version"] + 1
        self.now += 2
        if tell:
            event_id = self.emit("cs.events.RequestStateChanged", event_id=event_id, request_id=id_, previous=previous, state=S[state], version=version, **fields)
        else:
            event_id = str(uuid.uuid4())
        if row:
            r.update(state=S[state], version=version, **fields)
        if S[state] in judge.FINAL and row:
            r["deadline_ms"] = 0
            if final:
                self.finals[id_] = S[state], event_id, self.now
        return event_id

    def announce(self, id_, digest, boot=BOOT, key=KEY, number=None):
        number = number or self.uses_made.get((boot, key), 0) + 1
        self.uses_made[boot, key] = max(number, self.uses_made.get((boot, key), 0))
        self.emit("cs.results.SigningStarted", request_id=id_, job_id=id_, item_id="0", key_spki_sha256=key, use_number=number, keyd_boot_id=boot, to_be_signed_sha256=sha(digest))
        return number

    def sign(self, digest, pid=100, rv=0, rsa=True):
        self.now += 1
        self.uses_.append({"at_ms": self.now, "pid": pid, "data": ((RSA if rsa else b"") + digest).hex(), "rv": rv, "fault": ""})

    def made(self, id_, digest, number, boot=BOOT, key=KEY):
        self.emit("cs.results.SignatureMade", request_id=id_, job_id=id_, item_id="0", key_spki_sha256=key, use_number=number, keyd_boot_id=boot, signature_sha256=sha(digest))

    def complete(self, id_, inspected=False, **last):
        """From submission, or from an authorization, to the end; gives the digest that was signed."""
        hash_, digest = self.requests[id_]["is_hash"], sha(uuid.uuid4())
        if self.requests[id_]["state"] != S["QUEUED"]:
            if not hash_:
                self.to(id_, "INSPECTING")
            self.emit("cs.events.RequestAuthorized", request_id=id_, authorization_body=self.body(1))
            self.to(id_, "QUEUED")
        self.to(id_, "SIGNING")
        number = self.announce(id_, digest)
        self.sign(digest, rsa=not hash_)
        self.made(id_, digest, number)
        if hash_:
            what, size, sha256, blob = {"signature": digest * 2}, 64, sha(digest * 2).hex(), ""
        else:
            what, size, sha256, blob = {"signed_artifact": {"sha256": digest, "size": 7, "blob": f"org/{id_}/out"}}, 7, digest.hex(), f"org/{id_}/out"
        self.artifacts[id_] = {"request": id_, "kind": "hash" if hash_ else "file", "blob": blob, "exists": True, "size": size, "sha256": sha256, "verified": True, "verdict": "ok",
                               "content": None if hash_ else True}
        self.to(id_, "COMPLETED", **what, **last)
        return digest

    @staticmethod
    def body(round_):
        return wire.encode("cs.evidence.AuthorizationBody", {"environment": "test", "round": round_})

    def ask(self, id_, round_=1):
        if self.requests[id_]["state"] == S["RECEIVED"]:
            self.to(id_, "INSPECTING")
        self.to(id_, "AWAITING_APPROVAL")
        self.emit("cs.events.InvitationsRequested", request_id=id_, authorization_body=self.body(round_))

    def decide(self, id_, who, decision="approve", record=True, answer=200):
        cause = self.emit("cs.commands.DecisionSubmitted", request_id=id_)
        if record:
            self.verdict(id_, who, cause, decision)
        self.call("decide", answer, request=id_, decision=decision, approver=who)
        return cause

    def verdict(self, id_, who, cause, decision="approve", accepted=True):
        self.requests[id_]["version"] += 1
        self.emit("cs.events.DecisionRecorded", cause=cause, request_id=id_, approver_id=PEOPLE[who], decision=DECISIONS[decision], accepted=accepted)

    def authorize(self, id_, decisions, who, round_=1):
        self.emit("cs.events.RequestAuthorized", request_id=id_, authorization_body=self.body(round_), approver_ids=[PEOPLE[w] for w in who], decision_event_ids=decisions)
        self.to(id_, "QUEUED")

    def cancel(self, id_, event=True, heed=True, answer=200):
        if event:
            event_id = self.emit("cs.commands.CancelRequested", request_id=id_)
            self.now += 1
            self.inbox[event_id] = self.now
        self.call("cancel", answer, request=id_)
        if heed:
            self.to(id_, "CANCELED")

    def configure(self, answer=200, event=True, row=True, waits=False):
        """A new revision of something; 'waits': in the outbox."""
        id_, event_id, revision = str(uuid.uuid4()), str(uuid.uuid4()), 7
        if row:
            self.revisions.append({"entity_id": id_, "revision": revision, "kind": 5, "event_id": event_id, "created_at_ms": self.now})
        if event:
            self.emit("cs.config.ConfigChanged", event_id=event_id, entity_id=id_, revision=revision)
        if waits:
            self.waiting.append(id_)
        self.call("configure", answer, changes=[[id_, revision]])

    def approved(self):
        id_ = self.submit(quorum=2)
        self.ask(id_)
        decisions = [self.decide(id_, w) for w in PEOPLE]
        self.authorize(id_, decisions, list(PEOPLE))
        return id_

    def status(self, id_, text, answer=200):
        self.call("status", answer, request=id_, status=text)

    def download(self, id_, digest):
        self.call("download", 200, request=id_, sha256=digest.hex())

    def mail(self, delivery, attempts=0, death=False):
        """It arrives (once more)."""
        self.now += 5
        self.deliveries[delivery] = {"delivery_id": delivery, "request_id": list(self.requests)[0], "kind": "approval", "state": "done", "attempts": attempts}
        self.mails["mails"].append({"delivery": delivery, "to": "alice@example.com", "at_ms": self.now})
        self.mails["deaths"] += [self.now + 1] * death

    def repeat(self, topic, offset):
        """Delivered once more: the same bytes behind everything else."""
        self.raw(topic, base64.b64decode(self.topics[topic][offset]["value"]))


def right():
    """A bit of everything, as it should be."""
    w = World()
    a = w.submit(key="k1")
    w.complete(a)
    w.status(a, "Completed")
    w.complete(w.submit(hash_=True, answer=200))
    w.complete(w.approved())
    b = w.submit(quorum=1)
    w.ask(b)
    w.decide(b, "bob@example.com", "deny")
    w.to(b, "DENIED")
    c = w.submit()
    w.to(c, "INSPECTING")
    w.cancel(c)
    d = w.submit()
    w.to(d, "INSPECTING")
    w.to(d, "FAILED")
    w.submit(answer=503, event=False)
    w.requests.popitem()
    w.mail("one")
    w.mail("two")
    w.configure()
    return w


# --- what is right, too -------------------------------------------------------------------------------------------------


def redelivered(w):
    for topic in ("cs.commands", "cs.events", "cs.results"):
        for offset in range(len(w.topics[topic])):
            w.repeat(topic, offset)


def a_second_use_after_a_crash(w):
    id_ = w.submit()
    digest = w.complete(id_)
    number = w.announce(id_, digest, OTHER_BOOT)
    w.sign(digest, pid=200)
    w.made(id_, digest, number, OTHER_BOOT)


def announced_and_never_used(w):
    w.announce(w.submit(answer=503), sha("x"), OTHER_BOOT)
    w.to(list(w.requests)[-1], "FAILED")


def a_use_that_the_token_refused(w):
    id_ = w.submit()
    w.announce(id_, sha("x"))
    w.sign(sha("x"), rv=0x30)
    w.to(id_, "FAILED")


def canceled_too_late(w):
    id_ = w.submit()
    for state in ("INSPECTING", "QUEUED", "SIGNING"):
        w.to(id_, state)
    w.cancel(id_, heed=False)
    w.to(id_, "FAILED")


def asked_again(w):
    id_ = w.submit(quorum=1)
    w.ask(id_)
    w.decide(id_, "alice@example.com")
    w.ask(id_, 2)
    again = w.decide(id_, "alice@example.com")
    w.verdict(id_, "alice@example.com", w.decide(id_, "alice@example.com", record=False, answer=409), accepted=False)
    w.authorize(id_, [again], ["alice@example.com"], 2)
    w.complete(id_)


def submitted_again(w):
    first = w.history_[0]
    w.call("submit", 201, request=first["request"], key="k1", sha256=first["sha256"])
    w.call("submit", 422, key="k1", sha256=sha("other").hex())


def answered_503_and_done(w):
    w.complete(w.submit(answer=503))


def downloaded(w):
    id_ = w.submit()
    w.download(id_, w.complete(id_))


def expired_is_canceled(w):
    id_ = w.submit(quorum=1)
    w.ask(id_)
    w.to(id_, "EXPIRED")
    w.status(id_, "Canceled")


def a_client_was_killed(w):
    w.history_.append('{"client": "one", "op": "sub')


def poison(w):
    for value in (b"", b"\xff" * 40, b"\x0a\xff\xff\x03abc", wire.encode("cs.envelope.Envelope", {"payload": b"\x0a\x05abc", "payload_type": "cs.events.RequestStateChanged"})):
        w.raw("cs.events", value)
    r = w.raw("cs.commands", wire.encode("cs.envelope.Envelope", {"payload_type": "cs.events.RequestStateChanged", "payload": wire.encode(
        "cs.events.RequestStateChanged", {"header": {"event_id": "x"}, "request_id": "nobody's", "state": S["COMPLETED"]})}))
    w.quarantine.append({"topic": r["topic"], "partition_no": 0, "record_offset": r["offset"]})
    w.raw("cs.quarantine", b"whatever")


def a_newer_version(w):
    w.emit("cs.events.RequestStateChanged", more=b"\xfa\x3f\x02hi\xf0\x3f\x01", request_id=w.submit(answer=503), previous=S["RECEIVED"], state=S["INSPECTING"], version=1)
    w.emit("cs.events.SomethingNew") if "cs.events.SomethingNew" in wire.MESSAGES else w.raw("cs.events", wire.encode("cs.envelope.Envelope", {"payload": b"\x0a\x00", "payload_type": "cs.events.SomethingNew"}))
    w.requests[list(w.requests)[-1]].update(state=S["INSPECTING"], version=1)


def still_on_its_way_to_the_log(w):
    w.unlogged.add(("cs.events", len(w.topics["cs.events"]) - 1))
    w.lag_ms = 1000


def changed_while_kafka_was_away(w):
    """Pending, and there in the end; refused; taken a moment before the snapshot and on its way."""
    w.configure(answer=202)
    w.configure(answer=409, event=False, row=False)
    w.configure(answer=202, event=False, waits=True)


def changed_after_the_topics_were_read(w):
    w.dumped_ms = w.now
    w.now += 100
    w.configure(event=False)


def a_database_that_forgot_a_change(w):
    w.configure(row=False)


def under_way_while_the_snapshot_was_taken(w):
    id_ = w.submit()
    w.now += 100
    dumped = w.now
    w.to(id_, "FAILED", tell=False)
    w.sign(sha("announced behind the end"))
    w.dumped_ms = dumped


def mailed_again_after_a_death(w):
    """The relay had it, and the notifier died before it could write that down."""
    w.mail("three", death=True)
    w.mail("three")


def mailed_again_after_a_cut(w):
    """The relay had it, and its answer was lost."""
    w.mail("three")
    w.mail("three", attempts=1)


RIGHT = [mailed_again_after_a_death, mailed_again_after_a_cut, redelivered, a_second_use_after_a_crash, announced_and_never_used, a_use_that_the_token_refused, canceled_too_late, asked_again, submitted_again, answered_503_and_done, downloaded,
         under_way_while_the_snapshot_was_taken, expired_is_canceled, a_client_was_killed, poison, a_newer_version, changed_while_kafka_was_away, changed_after_the_topics_were_read,
         a_database_that_forgot_a_change, still_on_its_way_to_the_log]


# --- one violation each -------------------------------------------------------------------------------------------------


def lost_before_kafka(w):
    w.submit(event=False)
    w.requests.popitem()


def lost_by_the_scheduler(w):
    w.requests.pop(w.submit())


def lost_on_the_way(w):
    w.to(w.submit(), "INSPECTING")


def lost_end_that_nobody_was_told(w):
    w.to(w.submit(), "FAILED", tell=False)


def lost_end_that_no_row_has(w):
    w.to(w.submit(), "FAILED", final=False)


def lost_in_disagreement(w):
    id_ = w.submit()
    w.to(id_, "FAILED")
    w.finals[id_] = S["CANCELED"], *w.finals[id_][1:]
    w.requests[id_]["state"] = S["CANCELED"]


def final_without_submission_(w):
    w.to(w.submit(answer=503, event=False), "FAILED")


def two_finals_of_two_schedulers(w):
    id_ = w.submit()
    w.to(id_, "FAILED")
    w.to(id_, "EXPIRED", row=False)


def two_finals_and_going_on(w):
    id_ = w.submit()
    w.to(id_, "FAILED")
    w.to(id_, "INSPECTING", row=False)


def broken_story_with_a_hole(w):
    id_ = w.submit()
    w.to(id_, "INSPECTING")
    w.to(id_, "QUEUED", tell=False)
    w.to(id_, "SIGNING")
    w.to(id_, "FAILED")


def broken_story_of_a_zombie(w):
    id_ = w.submit()
    w.to(id_, "INSPECTING")
    w.to(id_, "INSPECTING", row=False)
    w.to(id_, "FAILED")


def two_artifacts_of_one_event(w):
    id_ = w.submit()
    digest = w.complete(id_, event_id="the-end")
    w.emit("cs.events.RequestStateChanged", event_id="the-end", request_id=id_, previous=S["SIGNING"], state=S["COMPLETED"], version=w.requests[id_]["version"],
           signed_artifact={"sha256": sha(digest), "size": 7, "blob": "other"})


def two_artifacts_in_two_places(w):
    id_ = w.submit()
    w.complete(id_)
    w.requests[id_]["signed_artifact"] = {"sha256": sha("other"), "size": 7, "blob": "other"}


def two_artifacts_two_signatures(w):
    id_ = w.submit(hash_=True, answer=200)
    w.complete(id_)
    w.requests[id_]["signature"] = b"another"


def unannounced_use_of_a_key(w):
    w.sign(sha("nobody asked"))


def unannounced_use_once_more(w):
    id_ = w.submit()
    w.sign(w.complete(id_))


def unannounced_use_before_its_announcement(w):
    id_ = w.submit()
    w.sign(sha("early"))
    w.announce(id_, sha("early"))
    w.to(id_, "FAILED")


def unannounced_use_by_another_boot(w):
    """The first boot announced twice and used once; that does not cover the second one."""
    id_, digest = w.submit(), sha("twice")
    w.announce(id_, digest)
    w.sign(digest)
    w.announce(id_, digest)
    for boot, pid, own in ((BOOT, 100, "a"), (OTHER_BOOT, 200, "b")):
        w.announce(id_, sha(own), boot)
        w.sign(sha(own), pid)
    w.announce(id_, digest, OTHER_BOOT)
    w.sign(digest, 200)
    w.sign(digest, 200)
    w.to(id_, "FAILED")


def unannounced_use_that_is_told_of(w):
    w.made(list(w.requests)[0], sha("x"), 77)


def unannounced_use_that_the_token_does_not_know(w):
    id_ = w.submit()
    w.made(id_, sha("x"), w.announce(id_, sha("x")))
    w.to(id_, "FAILED")


def unannounced_use_without_a_witness(w):
    w.uses_.clear()


def unannounced_use_under_one_number(w):
    id_ = w.submit()
    number = w.announce(id_, sha("one"))
    w.announce(id_, sha("two"), number=number)
    w.to(id_, "FAILED")


def used_again_after_the_signature_was_told_of(w):
    """Announced and all, but the signature was there."""
    id_, digest = w.submit(), sha("again")
    for _ in range(2):
        number = w.announce(id_, digest)
        w.sign(digest)
        w.made(id_, digest, number)
        w.now += 20_000
    w.to(id_, "FAILED")


def unannounced_use_that_cannot_be_read(w):
    w.uses_.append('{"at_ms": 17, "da\n')


def approval_twice_by_one_person(w):
    id_ = w.submit(quorum=2)
    w.ask(id_)
    w.decide(id_, "alice@example.com")
    w.decide(id_, "alice@example.com")
    w.to(id_, "EXPIRED")


def approval_twice_of_one_decision(w):
    id_ = w.submit(quorum=2)
    w.ask(id_)
    w.verdict(id_, "bob@example.com", w.decide(id_, "alice@example.com"))
    w.to(id_, "EXPIRED")


def approval_twice_in_an_authorization(w):
    id_ = w.submit(quorum=2)
    w.ask(id_)
    d = w.decide(id_, "alice@example.com")
    w.authorize(id_, [d, d], ["alice@example.com"] * 2)
    w.complete(id_)


def approval_missing_for_the_quorum(w):
    id_ = w.submit(quorum=2)
    w.ask(id_)
    w.authorize(id_, [w.decide(id_, "alice@example.com")], ["alice@example.com"])
    w.complete(id_)


def approval_missing_because_it_was_no_approval(w):
    id_ = w.submit(quorum=1)
    w.ask(id_)
    w.authorize(id_, [w.decide(id_, "alice@example.com", "deny")], ["alice@example.com"])
    w.complete(id_)


def approval_missing_in_this_round(w):
    id_ = w.submit(quorum=1)
    w.ask(id_)
    d = w.decide(id_, "alice@example.com")
    w.ask(id_, 2)
    w.authorize(id_, [d], ["alice@example.com"], 2)
    w.complete(id_)


def spoil(**fields):
    def seed(w):
        id_ = w.submit()
        w.complete(id_)
        w.artifacts[id_].update(fields)
    return seed


bad_artifact_does_not_verify = spoil(verified=False, verdict="Signature verification: failed")
bad_artifact_is_gone = spoil(exists=False)
bad_artifact_is_cut = spoil(size=6)
bad_artifact_has_other_bytes = spoil(sha256=sha("other").hex())
bad_artifact_has_another_content = spoil(content=False)


def bad_artifact_is_nothing(w):
    id_ = w.submit()
    for state in ("INSPECTING", "QUEUED", "SIGNING", "COMPLETED"):
        w.to(id_, state)


def audit_finds_something(w):
    w.audit.update(status=2, report={"verdict": "incomplete", "findings": [{"code": "audit.gap"}]})


def audit_cannot_verify(w):
    w.audit.update(status=4, report=None, errors="the log cannot be reached")


def unlogged_record(w):
    w.unlogged.add(("cs.events", 3))


def unlogged_bytes(w):
    w.other_bytes.add(("cs.results", 1))


def overdue_for_an_hour(w):
    id_ = w.submit(answer=503)
    w.to(id_, "INSPECTING")
    w.requests[id_]["deadline_ms"] = w.now - 3_000_000


def overdue_without_deadline(w):
    w.requests[w.submit(answer=503)]["deadline_ms"] = 0


def double_answer_to_one_key(w):
    w.complete(w.submit(key="k1"))


def double_answer_for_another_body(w):
    w.call("submit", 201, request=w.history_[0]["request"], key="k1", sha256=sha("other").hex())


def double_answer_without_a_request(w):
    w.call("submit", 201)


def double_answer_for_other_bytes(w):
    w.complete(w.submit(told=sha("what the client sent")))


def double_answer_to_a_decision(w):
    id_ = w.submit(quorum=2)
    w.ask(id_)
    w.decide(id_, "alice@example.com", record=False)
    w.to(id_, "EXPIRED")


def double_answer_to_a_denial(w):
    id_ = w.submit(quorum=2)
    w.ask(id_)
    w.verdict(id_, "alice@example.com", w.decide(id_, "alice@example.com", "deny", record=False), "approve")
    w.to(id_, "EXPIRED")


def double_answer_to_a_cancellation(w):
    id_ = w.submit()
    w.to(id_, "INSPECTING")
    w.cancel(id_, heed=False)
    w.to(id_, "QUEUED")
    w.complete(id_)


def double_answer_to_a_lost_cancellation(w):
    id_ = w.submit()
    w.cancel(id_, event=False, heed=False)
    w.complete(id_)


def double_answer_to_an_unapplied_cancellation(w):
    id_ = w.submit()
    w.cancel(id_, heed=False)
    w.inbox.popitem()
    w.complete(id_)


def double_answer_with_other_bytes(w):
    id_ = w.submit()
    w.complete(id_)
    w.download(id_, sha("other"))


def double_answer_that_forgets(w):
    id_ = w.submit()
    w.status(id_, "", 403)
    w.to(id_, "FAILED")


def double_answer_that_changes(w):
    id_ = w.submit()
    w.to(id_, "FAILED")
    w.status(id_, "Failed")
    w.status(id_, "InProgress")


def double_answer_of_another_end(w):
    id_ = w.submit()
    w.to(id_, "FAILED")
    w.status(id_, "Completed")


def double_answer_of_a_signature(w):
    w.to(w.submit(hash_=True, answer=200), "FAILED")


def double_answer_of_another_signature(w):
    w.complete(w.submit(hash_=True, answer=200))
    w.history_[-1]["signature"] = sha("another").hex()


def unapplied_but_answered(w):
    w.configure(event=False, row=False)


def unapplied_but_answered_and_still_waiting(w):
    w.configure(event=False, waits=True)
    w.now += 20_000


def unapplied_for_ever(w):
    w.configure(answer=202, event=False, waits=True)
    w.now += 20_000


def unapplied_and_in_no_outbox(w):
    w.configure(answer=202, event=False)
    w.now += 20_000


def no_load_at_all(w):
    w.history_.clear()


def no_load_but_refusals(w):
    w.history_ = [dict(c, answer=503) for c in w.history_]


# Descriptions: what was sent, what is in the event, what is shown.


def described(w, text="Grüße", sealed=None, who="a11ce000"):
    id_ = w.submit(event=False)
    text_ = {"person_id": who, "nonce": b"n" * 24, "ciphertext": bytes(len(text.encode()) + 16)} if sealed is None else sealed
    content = bytes.fromhex(w.history_[-1]["sha256"])
    w.emit("cs.commands.RequestSubmitted", request_id=id_, artifact={"sha256": content, "size": 5, "blob": f"org/{id_}/in"}, **({"description": text_} if text_ else {}))
    w.history_[-1]["description"] = text
    w.to(id_, "FAILED")
    return id_


def shown(w, id_, text):
    w.status(id_, "Failed")
    w.history_[-1]["description"] = text


def description_lost(w):
    described(w, sealed={})


def description_cut(w):
    described(w, sealed={"person_id": "a11ce000", "nonce": b"n" * 24, "ciphertext": bytes(18)})


def description_of_something_else(w):
    shown(w, described(w), "Other")


def a_description_is_shown(w):
    shown(w, described(w), "Grüße")
    described(w, text="", sealed={})


def a_description_of_somebody_who_was_forgotten(w):
    shown(w, described(w, who="f0r60770"), "")


RIGHT += [a_description_is_shown, a_description_of_somebody_who_was_forgotten]

def mailed_again_for_nothing(w):
    w.mail("two")


def mailed_again_more_often_than_a_death_explains(w):
    for death in (True, False, False):
        w.mail("three", death=death)


SEEDED = {name: seed for name, seed in list(globals().items()) if callable(seed) and seed not in RIGHT and any(name.startswith(rule + "_") for rule in RULES)}


# --- the tests ----------------------------------------------------------------------------------------------------------


def violations(w, **options):
    return judge.Judge(w, **options).run().violations


def check(failures, name, condition, text):
    if not condition:
        failures.append(f"{name}: {text}")


def histories(failures):
    for change in [lambda w: None, *RIGHT]:
        w = right()
        change(w)
        found = violations(w)
        check(failures, getattr(change, "__name__", "right"), not found, f"everything is right, and the oracle says {found}")
    for name, seed in SEEDED.items():
        w = right()
        seed(w)
        found = violations(w)
        check(failures, name, len(found) == 1 and name.startswith(found[0]["rule"] + "_"), f"one violation was seeded, found {found}")
        check(failures, name, all(v["evidence"] for v in found), "no evidence")
    for rule in RULES:
        check(failures, rule, any(name.startswith(rule + "_") for name in SEEDED), "no history violates it")


def open_requests(failures):
    w = right()
    w.to(w.submit(), "INSPECTING")
    check(failures, "open", not violations(w, open_ok=True), "a request that is not due yet may be open where that was allowed")
    w.requests[list(w.requests)[-1]]["deadline_ms"] = w.now
    check(failures, "open", {v["rule"] for v in violations(w, open_ok=True)} == {"lost", "overdue"}, "a request that is due may not")


def programs(failures):
    """The files, the line at the end, the exit status."""
    options = argparse.Namespace(slack=10.0, clocks=0.0, open=False, limit=20, json=False)
    for seed, status, last in ((lambda w: None, 0, "oracle: 6 submissions answered 201, 6 final states, 3 key uses, 3 artifacts verified: no violation"),
                               (unlogged_bytes, 1, "oracle: 6 submissions answered 201, 6 final states, 3 key uses, 3 artifacts verified: 1 violation")):
        w = right()
        seed(w)
        with tempfile.TemporaryDirectory() as out:
            for name, rows in (("records", (json.dumps(r) + "\n" for r in w.records())), ("uses", w.uses()), ("history", w.history())):
                with open(f"{out}/{name}.jsonl", "w") as f:
                    f.writelines(rows)
            for name, value in (("database", w.database), ("blobs", w.blobs), ("audit", w.audit), ("mails", w.mails)):
                with open(f"{out}/{name}.json", "w") as f:
                    json.dump(value, f)
            said = io.StringIO()
            with contextlib.redirect_stdout(said):
                got = judge.judge(out, options)
            check(failures, "judge", (got, said.getvalue().splitlines()[-1]) == (status, last), f"exit status {got}: {said.getvalue()}")
            said = io.StringIO()
            with contextlib.redirect_stdout(said):
                judge.judge(out, argparse.Namespace(**{**vars(options), "json": True}))
            check(failures, "judge", len(json.loads(said.getvalue())["violations"]) == status, said.getvalue())
            os.unlink(f"{out}/audit.json")
            with contextlib.redirect_stderr(io.StringIO()):
                check(failures, "judge", judge.judge(out, options) == 2, "half a snapshot was judged")


def parts(failures):
    """What the snapshot's taker computes by itself."""
    check(failures, "ecdsa", collect.ecdsa_der(b"\x80" + b"\0" * 31 + b"\0" * 31 + b"\x05").hex() == "3026022100" + "80" + "00" * 31 + "020105", "no SEQUENCE of two integers")
    digest = sha("x")
    check(failures, "digest", judge.digest_in(RSA + digest) == digest and judge.digest_in(digest) == digest and judge.digest_in(b"\x30" * 32) == b"\x30" * 32, "another digest")
    with tempfile.TemporaryDirectory() as tmp:
        head = b"MZ" + bytes(0x3A) + b"\x40\0\0\0" + b"PE\0\0" + bytes(20) + b"\x0b\x02" + bytes(250)
        files = {"unsigned": head + b"code!", "signed": bytearray(head + b"code!" + bytes(-(len(head) + 5) % 8) + b"certificates"), "other": head + b"c0de!"}
        entry = 0x40 + 24
        files["signed"][entry + 64:entry + 68] = b"sum!"
        files["signed"][entry + 144:entry + 152] = (len(files["signed"]) - 12).to_bytes(4, "little") + b"\x0c\0\0\0"
        for name, data in files.items():
            with open(f"{tmp}/{name}", "wb") as f:
                f.write(data)
        a, b, c = (collect.pe_content(f"{tmp}/{n}") for n in files)
        check(failures, "content", a == b and a != c, "what a signature adds is no content, everything else is")


def main():
    failures = []
    for test in (histories, open_requests, programs, parts):
        test(failures)
    for f in failures:
        print(f)
    print(f"{len(RIGHT) + 1} histories in which everything is right, {len(SEEDED)} with one violation: " + (f"{len(failures)} failures" if failures else "all as they should be"))
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
