#!/usr/bin/env python3
"""Checks the invariants against a snapshot from collect.py, and reads nothing else. README.md lists the rules.
Usage: judge.py OUT
SPDX-License-Identifier: Apache-2.0"""
import argparse, base64, collections, copy, hashlib, json, os, sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, f"{ROOT}/tests/attack")
import wire  # noqa: E402

STATES = {v: k[len("STATE_"):] for k, v in wire.ENUMS["cs.events.State"].items()}
S = {name: number for number, name in STATES.items()}
FINAL = {S[n] for n in ("COMPLETED", "FAILED", "DENIED", "CANCELED", "EXPIRED")}
PUBLIC = {"Completed": {S["COMPLETED"]}, "Failed": {S["FAILED"]}, "Denied": {S["DENIED"]}, "Canceled": {S["CANCELED"], S["EXPIRED"]}}  # final texts of rest-api.md
DECISIONS = {"approve": wire.ENUMS["cs.commands.Decision"]["DECISION_APPROVE"], "deny": wire.ENUMS["cs.commands.Decision"]["DECISION_DENY"]}
READ = {"cs.commands.RequestSubmitted", "cs.commands.CancelRequested", "cs.commands.DecisionSubmitted", "cs.events.RequestStateChanged", "cs.events.InvitationsRequested",
        "cs.events.DecisionRecorded", "cs.events.RequestAuthorized", "cs.results.SigningStarted", "cs.results.SignatureMade"}
CONFIGURED = {"cs.config.ConfigChanged", "cs.config.RegistryPublished"}
KEPT = {"request_id", "job_id", "item_id", "artifact", "previous", "state", "version", "signed_artifact", "signature", "authorization_body", "approver_id", "decision", "accepted", "approver_ids",
        "decision_event_ids", "keyd_boot_id", "key_spki_sha256", "use_number", "to_be_signed_sha256", "signature_sha256", "quorum", "deadline_ms", "description", "jobs"}
NOT_LOGGED = ("cs.audit", "cs.leases")
CLAIM_MS = 45_000  # as long as a notifier that says nothing may have a mail in hand
TOGETHER_MS = 15_000  # as long as two signers may have the same job: a session, and what is in hand
RULES = ("no_load", "lost", "final_without_submission", "two_finals", "broken_story", "two_artifacts", "unannounced_use", "used_again", "approval_twice", "approval_missing", "bad_artifact", "audit", "unlogged",
         "overdue", "double_answer", "mailed_again", "unapplied", "description")
SEAL = 16  # bytes that sealing adds to a text


class Snapshot:
    """The files of a snapshot; the tests make the same in memory."""

    def __init__(self, path):
        self.path = path
        self.database, self.blobs, self.audit = self._json("database.json"), self._json("blobs.json"), self._json("audit.json")
        self.mails = self._json("mails.json")

    def _json(self, name):
        with open(f"{self.path}/{name}") as f:
            return json.load(f)

    def _lines(self, name):
        with open(f"{self.path}/{name}") as f:
            yield from f

    def records(self):
        return map(json.loads, self._lines("records.jsonl"))

    def uses(self):
        return self._lines("uses.jsonl")

    def history(self):
        return self._lines("history.jsonl")


class Record:
    """One record of a topic: its place, and what it says."""

    def __init__(self, raw, kind, message):
        self.topic, self.partition, self.offset, self.at_ms = raw["topic"], raw["partition"], raw["offset"], raw["timestamp_ms"]
        self.kind, self.m = kind, kept(message)
        self.event_id, self.cause, self.occurred_ms = (message["header"][k] for k in ("event_id", "cause_event_id", "occurred_at_ms"))

    def __str__(self):
        return f"{self.topic}/{self.partition}/{self.offset}"


def uses_in(r):
    """One record for each use of a key: an event may tell of many."""
    if not r.m.get("jobs"):
        yield r
    for job in r.m.get("jobs") or []:
        for i, item in enumerate(job["items"]):
            one = copy.copy(r)
            one.m = {**r.m, **job, **item, "use_number": job["first_use_number"] + i}
            yield one


class Request:
    """Everything that the topics tell of one request, each event once, in the order of its partition."""

    def __init__(self):
        self.submitted, self.cancels, self.states, self.story, self.seen = [], [], [], [], set()

    def finals(self):
        return [r for r in self.states if r.m["state"] in FINAL]


class Judge:
    def __init__(self, snapshot, slack_ms=10000, open_ok=False, clocks_ms=0):
        self.s, self.slack_ms, self.open_ok, self.clocks_ms = snapshot, slack_ms, open_ok, clocks_ms
        self.violations, self.facts = [], collections.Counter()
        self.requests, self.started, self.made = collections.defaultdict(Request), {}, {}
        self.sums, self.logged = {}, {}
        self.calls, self.accepted = [], {}
        self.configured, self.revisions = set(), set()
        self.dumped_ms, self.taken_ms = snapshot.database["dumped_ms"], snapshot.database["taken_ms"]
        self.final_rows = {r["request_id"]: r for r in self.table("final_states")}
        self.rows = {r["request_id"]: r for r in self.table("requests")}
        self.stored = {id_: kept(wire.decode("cs.store.RequestRecord", base64.b64decode(r.pop("record")))) for id_, r in self.rows.items()}
        self.quarantined = {(q["topic"], q["partition_no"], q["record_offset"]) for q in self.table("quarantine")}

    def table(self, name):
        return self.s.database.get(name, [])

    def bad(self, rule, request, text):
        assert rule in RULES
        self.violations.append({"rule": rule, "request": request, "evidence": text})

    def run(self):
        self.read_records()
        self.read_history()
        for rule in (self.no_load, self.ends, self.stories, self.artifacts, self.approvals, self.uses, self.again, self.audit, self.deadlines, self.answers, self.cancels, self.downloads,
                     self.mailed, self.changes, self.descriptions):
            rule()
        self.facts.update(accepted=len(self.accepted), finals=len(self.final_rows))
        return self

    # --- reading --------------------------------------------------------------------------------------------------------

    def read_records(self):
        for raw in self.s.records():
            value = base64.b64decode(raw["value"] or "")
            if raw["topic"] == "cs.audit":
                self.read_leaf(value)
            elif raw["topic"] not in NOT_LOGGED:
                self.read_record(raw, value)

    def read_leaf(self, value):
        entry = wire.decode("cs.audit.LogEntry", wire.decode("cs.audit.Leaf", value)["entry"])
        self.logged[entry["topic"], entry["partition"], entry["offset"]] = entry["value_sha256"] or hashlib.sha256(entry["value"]).digest()

    def read_record(self, raw, value):
        place = raw["topic"], raw["partition"], raw["offset"]
        self.facts["records"] += 1
        self.sums[place] = hashlib.sha256(value).digest(), raw["timestamp_ms"]
        if place in self.quarantined or raw["topic"] == "cs.quarantine":
            return
        try:
            envelope = wire.decode("cs.envelope.Envelope", value)
            kind = envelope["payload_type"]
            if raw["topic"] == "cs.config" and kind in CONFIGURED:
                m = wire.decode(kind, envelope["payload"])
                self.configured.add(m["header"]["event_id"])
                self.revisions.add((m.get("entity_id"), m.get("revision")))
            if kind == "cs.results.SigningCompleted" and (made := wire.decode(kind, envelope["payload"])["made"]):
                envelope = wire.decode("cs.envelope.Envelope", made)
                kind = envelope["payload_type"]
            if kind in READ and raw["topic"] == ".".join(kind.split(".")[:2]):
                self.take(Record(raw, kind, wire.decode(kind, envelope["payload"])))
        except (ValueError, IndexError, TypeError):
            self.facts["unreadable"] += 1  # what no reader understands says nothing; whether it is in the log is judged

    def take(self, r):
        """A repeated delivery says nothing new: an event counts where it was seen first."""
        if r.kind in ("cs.results.SigningStarted", "cs.results.SignatureMade"):
            self.take_use(r)
            return
        q = self.requests[r.m["request_id"]]
        if r.kind == "cs.events.RequestStateChanged":
            if not any(o.event_id == r.event_id and o.m["state"] == r.m["state"] and what_came(o.m) == what_came(r.m) for o in q.states):
                q.states.append(r)
        elif r.event_id not in q.seen:
            {"cs.commands.RequestSubmitted": q.submitted, "cs.commands.CancelRequested": q.cancels}.get(r.kind, q.story).append(r)
            q.seen.add(r.event_id)

    def take_use(self, r):
        for one in uses_in(r):
            self.take_one_use(one)

    def take_one_use(self, r):
        started = r.kind == "cs.results.SigningStarted"
        use = r.m["keyd_boot_id"], r.m["key_spki_sha256"], r.m["use_number"]
        known = (self.started if started else self.made).setdefault(use, r)
        what = "to_be_signed_sha256" if started else "signature_sha256"
        if known.m[what] != r.m[what]:
            self.bad("unannounced_use", r.m["request_id"], f"{known} and {r}: use {use[2]} of boot {use[0]} has two different {what}")

    def read_history(self):
        for line in self.s.history():
            try:
                self.calls.append(json.loads(line))
            except ValueError:
                self.facts["torn"] += 1  # the client was killed while it wrote
        self.calls.sort(key=lambda c: c["begin_ms"])
        self.facts["calls"] = len(self.calls)
        for c in self.calls:
            if c["op"] in ("submit", "hash") and c["answer"] in (200, 201) and c["request"]:
                self.accepted.setdefault(c["request"], c)

    # --- rules ----------------------------------------------------------------------------------------------------------

    def no_load(self):
        if not self.accepted:
            self.bad("no_load", "", f"{len(self.calls)} calls of clients, and not one submission was accepted")

    def ends(self):
        told = {id_ for id_, q in self.requests.items() if q.finals()}
        for id_ in sorted(set(self.accepted) | set(self.final_rows) | told):
            q, row = self.requests.get(id_, Request()), self.final_rows.get(id_)
            if not q.submitted and (row or q.finals()):
                self.bad("final_without_submission", id_, f"{STATES[row['state']] if row else q.finals()[0]}, and cs.commands has no RequestSubmitted")
            wrong = self.end_of(id_, q, row)
            if wrong:
                c = self.accepted.get(id_)
                self.bad("lost", id_, "; ".join(wrong) + (f" (answered {c['answer']} to {c['client']} at {c['end_ms']})" if c else ""))

    def end_of(self, id_, q, row):
        """What lacks of exactly one end that everybody agrees on."""
        finals, wrong, now = q.finals(), [], self.rows.get(id_)
        if not q.submitted and not row and not finals:
            return ["no RequestSubmitted on cs.commands"]
        if self.open_ok and not row and not finals and now and now["timer_at_ms"] is not None and now["timer_at_ms"] >= self.taken_ms:
            return []
        if not row:
            wrong.append("no row in final_states, it is " + (f"{STATES[now['state']]}, version {now['version']}" if now else "not in requests"))
        if not finals and not (row and row["at_ms"] >= self.dumped_ms):
            wrong.append("no final RequestStateChanged on cs.events")
        if row and finals and (finals[0].m["state"], finals[0].event_id) != (row["state"], row["event_id"]):
            wrong.append(f"final_states says {STATES[row['state']]} by {row['event_id']}, {finals[0]} says {STATES[finals[0].m['state']]} by {finals[0].event_id}")
        if row and (now is None or now["state"] != row["state"]):
            wrong.append(f"final_states says {STATES[row['state']]}, requests says {STATES[now['state']] if now else 'nothing'}")
        return wrong

    def stories(self):
        """One end and nothing behind it; before it, each step begins where the last one ended."""
        for id_, q in self.requests.items():
            states = list({(r.event_id, r.m["state"]): r for r in reversed(q.states)}.values())[::-1]
            finals = [r for r in states if r.m["state"] in FINAL]
            if len(finals) > 1:
                self.bad("two_finals", id_, " and ".join(f"{STATES[r.m['state']]} at {r}" for r in finals))
                continue
            for before, r in zip(states, states[1:]):
                if before.m["state"] in FINAL:
                    self.bad("two_finals", id_, f"{STATES[before.m['state']]} at {before}, and goes on: {STATES[r.m['state']]} at {r}")
                    break
                if r.m["previous"] != before.m["state"] or r.m["version"] <= before.m["version"]:
                    self.bad("broken_story", id_, f"{before} is {STATES[before.m['state']]}, version {before.m['version']}; {r} comes from {STATES[r.m['previous']]}, version {r.m['version']}")
                    break

    def artifacts(self):
        listed = {b["request"]: b for b in self.s.blobs["artifacts"]}
        for id_, q in self.requests.items():
            ends = [r for r in q.states if r.m["state"] == S["COMPLETED"]]
            published = {what_came(r.m): str(r) for r in ends}
            record = self.stored.get(id_)
            if record and record["state"] == S["COMPLETED"]:
                published.setdefault(what_came(record), "requests.record")
            if len(published) > 1:
                self.bad("two_artifacts", id_, " and ".join(f"{(a or s)[:16]}... at {where}" for (a, s), where in published.items()))
            elif ends:
                self.artifact(id_, ends[0], listed.get(id_))

    def artifact(self, id_, end, b):
        a, signature = end.m["signed_artifact"], end.m["signature"]
        size, digest = (a["size"], a["sha256"].hex()) if a else (len(signature), hashlib.sha256(signature).hexdigest())
        if not a and not signature:
            self.bad("bad_artifact", id_, f"{end}: completed with neither a file nor a signature")
        elif not b or not b["exists"]:
            self.bad("bad_artifact", id_, f"{end}: there is no blob {a['blob'] if a else ''}")
        elif (b["size"], b["sha256"]) != (size, digest):
            self.bad("bad_artifact", id_, f"{end} says {size} bytes, {digest}; there are {b['size']} bytes, {b['sha256']}")
        elif b["verified"] is False:
            self.bad("bad_artifact", id_, f"{end}: {b['verdict']}")
        elif b["content"] is False:
            self.bad("bad_artifact", id_, f"{end}: what is signed is not what was submitted")
        else:
            self.facts["verified"] += bool(b["verified"])

    def approvals(self):
        for id_, q in self.requests.items():
            counted, causes, round_, accepted, authorized = {}, {}, 0, {}, []
            for r in q.story:
                if r.kind == "cs.events.InvitationsRequested":
                    round_ = round_of(r)
                elif r.kind == "cs.events.RequestAuthorized":
                    authorized.append(r)
                elif r.kind == "cs.events.DecisionRecorded" and r.m["accepted"]:
                    key = r.m["approver_id"], round_
                    if key in counted or r.cause in causes:
                        self.bad("approval_twice", id_, f"{counted.get(key) or causes.get(r.cause)} and {r}: approver {key[0]}, round {round_}, decision {r.cause}")
                    counted[key], causes[r.cause] = r, r
                    if r.m["decision"] == DECISIONS["approve"]:
                        accepted.setdefault(round_, {})[r.cause] = r.m["approver_id"]
            for r in authorized:  # the verdict on the last decision comes behind what it made happen
                self.authorized(id_, r, accepted.get(round_of(r), {}))

    def authorized(self, id_, r, accepted):
        people, decisions = r.m["approver_ids"], r.m["decision_event_ids"]
        stray = [d for d, who in zip(decisions, people) if accepted.get(d) != who]
        quorum = self.stored[id_]["quorum"] if id_ in self.stored else 0
        if len(set(people)) != len(people) or len(set(decisions)) != len(decisions):
            self.bad("approval_twice", id_, f"{r}: authorized by {', '.join(people)}")
        elif stray:
            self.bad("approval_missing", id_, f"{r}: no accepted approval on cs.events for the decision {stray[0]} in round {round_of(r)}")
        elif len(people) < quorum:
            self.bad("approval_missing", id_, f"{r}: {len(people)} approvals, the policy asks for {quorum}")

    def uses(self):
        """Completed <= C_Sign <= started, for each digest and keyd boot: the n-th use comes after the n-th announcement."""
        announced, used, made = collections.defaultdict(list), collections.defaultdict(list), collections.Counter()
        for r in self.started.values():
            announced[r.m["to_be_signed_sha256"]].append(r)
        all_ = list(self.read_uses())
        boots = boots_of(all_, announced)
        for u in all_:
            if u["at_ms"] < self.dumped_ms:  # else its announcement may be behind the end that was read
                used[u["tbs"], boots.get(u["pid"])].append(u)
        for (tbs, boot), uses in used.items():
            self.announced(sorted(uses, key=lambda u: u["at_ms"]), sorted((r for r in announced[tbs] if boot in (None, r.m["keyd_boot_id"])), key=lambda r: r.at_ms), announced[tbs])
        for use, r in self.made.items():
            if use not in self.started:
                self.bad("unannounced_use", r.m["request_id"], f"{r}: use {use[2]} of boot {use[0]} has no SigningStarted")
            else:
                made[self.started[use].m["to_be_signed_sha256"]] += 1
        if made and not all_:
            self.bad("unannounced_use", "", f"{sum(made.values())} signatures were made, and no witness stood in front of the token: uses.jsonl is empty")
            return
        there = collections.Counter(u["tbs"] for u in all_ if u["rv"] == 0)
        for tbs, n in made.items():
            if n > there[tbs]:
                self.bad("unannounced_use", announced[tbs][0].m["request_id"], f"{announced[tbs][0]}: {n} signatures made, and the token was used {there[tbs]} times for it")

    def again(self):
        """A signature is kept before it is told of: a job whose signature was told of does not use the key another time. (Two signers that have one job at the same moment may.)"""
        told = {}
        for r in self.made.values():
            job = r.m["job_id"], r.m["item_id"]
            if job not in told or r.at_ms < told[job].at_ms:
                told[job] = r
        for use, r in self.started.items():
            first = told.get((r.m["job_id"], r.m["item_id"]))
            if first is self.made.get(use):  # the first use's own record; keyd's clock may have been set back in between
                continue
            if first and r.at_ms > first.at_ms + TOGETHER_MS:
                self.bad("used_again", r.m["request_id"], f"{r}: the key is used again, {r.at_ms - first.at_ms} ms after the signature of that job was told of ({first})")

    def read_uses(self):
        for line in self.s.uses():
            try:
                u = json.loads(line)
                u["tbs"] = hashlib.sha256(digest_in(bytes.fromhex(u["data"]))).digest()
                self.facts["uses"] += 1
                yield u
            except (ValueError, KeyError):
                self.bad("unannounced_use", "", f"uses.jsonl has a line that cannot be read: {line.strip()[:80]}")

    def announced(self, uses, known, others):
        """Uses of one digest by one process, against the announcements of its boot; 'others': those of every boot."""
        for n, u in enumerate(uses):
            told = f"C_Sign at {u['at_ms']} by process {u['pid']} of ...{u['data'][-64:]}"
            if n >= len(known):
                self.bad("unannounced_use", others[0].m["request_id"] if others else "",
                         f"{told}: use {n + 1} of it, announced {len(known)} times" + (f" by this boot; all announcements: {', '.join(map(str, others))}" if others else ""))
            elif u["at_ms"] < known[n].at_ms - self.clocks_ms:
                self.bad("unannounced_use", known[n].m["request_id"], f"{told}: its SigningStarted {known[n]} is of {known[n].at_ms}")

    def audit(self):
        a = self.s.audit
        if a["status"] != 0:
            findings = (a["report"] or {}).get("findings") or [a["output"] or a["errors"]]
            self.bad("audit", "", f"audit verify: exit status {a['status']}, {len(findings)} findings; the first: {json.dumps(findings[0])[:600]}")
        for place, (digest, at_ms) in self.sums.items():
            where = "/".join(map(str, place))
            if place not in self.logged:
                if at_ms < self.taken_ms - self.slack_ms:
                    self.bad("unlogged", "", f"{where}, of {at_ms}, is not on cs.audit")
            elif self.logged[place] != digest:
                self.bad("unlogged", "", f"{where}: cs.audit has other bytes")

    def deadlines(self):
        for id_, row in self.rows.items():
            if row["state"] in FINAL:
                continue
            due = [t for t in (row["timer_at_ms"], self.stored[id_]["deadline_ms"]) if t]
            if not due or min(due) + self.slack_ms < self.taken_ms:
                self.bad("overdue", id_, f"{STATES[row['state']]}, " + (f"due {self.taken_ms - min(due)} ms before the snapshot" if due else "without a deadline"))

    def answers(self):
        """What clients were told fits together, and fits what is on the topics."""
        keys, ends = {}, {}
        people = {u["email"].lower(): u["user_id"] for u in self.table("users_private")}
        for c in self.calls:
            id_, q = c["request"], self.requests.get(c["request"], Request())
            told = f"{c['op']} of {c['client']} at {c['begin_ms']}, answered {c['answer']}"
            if c["op"] in ("submit", "hash") and c["answer"] in (200, 201):
                self.submission(c, q, keys, told)
            elif c["op"] == "decide" and c["answer"] == 200:
                who = people.get(c["approver"].lower())
                if not any(r.kind == "cs.events.DecisionRecorded" and r.m["accepted"] and r.m["decision"] == DECISIONS.get(c["decision"], r.m["decision"]) and who in (None, r.m["approver_id"]) for r in q.story):
                    self.bad("double_answer", id_, f"{told}: no accepted '{c['decision']}' of {c['approver']} on cs.events")
            elif c["op"] == "status" and c["answer"] in (403, 404) and id_ in self.accepted and c["begin_ms"] > self.accepted[id_]["end_ms"]:
                self.bad("double_answer", id_, f"{told}, after it was accepted at {self.accepted[id_]['end_ms']}")
            elif c["op"] == "status" and c["answer"] == 200:
                self.status(c, q, ends, told)

    def submission(self, c, q, keys, told):
        id_ = c["request"]
        if not id_:
            if c["answer"] == 201:
                self.bad("double_answer", "", f"{told}: it names no request")
            return
        if c["key"]:
            first = keys.setdefault(c["key"], c)
            if first["request"] != id_ or first["sha256"] != c["sha256"]:
                self.bad("double_answer", id_, f"{told}: Idempotency-Key {c['key']} had got {first['request']} for {first['sha256'][:16]}...; this is {id_} for {c['sha256'][:16]}...")
                return
        if c["answer"] == 200 and q.finals() and q.finals()[0].m["state"] != S["COMPLETED"]:  # fast and hash requests: with the result
            self.bad("double_answer", id_, f"{told}: {q.finals()[0]} says {STATES[q.finals()[0].m['state']]}")
        elif c.get("signature") and q.finals() and hashlib.sha256(q.finals()[0].m["signature"]).hexdigest() != c["signature"]:
            self.bad("double_answer", id_, f"{told}: it got another signature than {q.finals()[0]} has")
        artifact = q.submitted[0].m["artifact"] if q.submitted else None
        if c["op"] == "submit" and artifact and c["sha256"] and artifact["sha256"].hex() != c["sha256"]:
            self.bad("double_answer", id_, f"{told}: {c['sha256'][:16]}... was sent, {q.submitted[0]} says {artifact['sha256'].hex()[:16]}...")

    def status(self, c, q, ends, told):
        """An end that was shown stays, and is the one that is on the topics."""
        seen, id_ = PUBLIC.get(c["status"]), c["request"]
        if id_ in ends and c["begin_ms"] > ends[id_]["end_ms"] and c["status"] != ends[id_]["status"]:
            self.bad("double_answer", id_, f"{told}: {c['status']}, and it was {ends[id_]['status']} at {ends[id_]['end_ms']}")
        elif seen:
            ends.setdefault(id_, c)
            if q.finals() and q.finals()[0].m["state"] not in seen:
                self.bad("double_answer", id_, f"{told}: {c['status']}, and {q.finals()[0]} says {STATES[q.finals()[0].m['state']]}")

    def cancels(self):
        """A cancellation that was answered 200 cancels, unless signing or another end had come first."""
        applied = {}
        for row in self.table("inbox"):
            applied[row["event_id"]] = row["at_ms"]
        for c in self.calls:
            if c["op"] != "cancel" or c["answer"] != 200:
                continue
            q = self.requests.get(c["request"], Request())
            told = f"cancel of {c['client']} at {c['begin_ms']}, answered 200"
            if not q.cancels:
                self.bad("double_answer", c["request"], f"{told}: cs.commands has no CancelRequested")
                continue
            late = next((r for r in q.states if r.m["state"] == S["SIGNING"] or r.m["state"] in FINAL), None)
            if late is None or late.m["state"] == S["CANCELED"]:
                continue  # canceled; or 'lost' and 'overdue' tell
            first = q.cancels[0]
            at = applied.get(first.event_id)
            if at is None and (first.topic, first.partition, first.offset) not in self.quarantined:
                self.bad("double_answer", c["request"], f"{told}: the scheduler never applied {first}")
            elif at is not None and at < late.occurred_ms:
                self.bad("double_answer", c["request"], f"{told}: {first} was applied at {at}, and {late} made it {STATES[late.m['state']]} at {late.occurred_ms}")

    def downloads(self):
        for c in self.calls:
            if c["op"] != "download" or c["answer"] != 200:
                continue
            ends = [r for r in self.requests.get(c["request"], Request()).states if r.m["signed_artifact"]]
            digests = {r.m["signed_artifact"]["sha256"].hex() for r in ends}
            if c["sha256"] not in digests:
                self.bad("double_answer", c["request"], f"download of {c['client']} at {c['begin_ms']} gave {c['sha256'][:16]}..., published is {', '.join(d[:16] + '...' for d in digests) or 'nothing'}")

    def descriptions(self):
        """A description that was accepted is in the event, as long as it was, and is what everybody is shown. Whose key is gone was forgotten, with all texts."""
        sent = {}
        people = {u["user_id"] for u in self.table("users_private")}
        for c in self.calls:
            text, q = c.get("description"), self.requests.get(c["request"], Request())
            if text is None or not q.submitted or c["answer"] not in (200, 201):
                continue
            first, told = q.submitted[0], f"{c['op']} of {c['client']} at {c['begin_ms']}"
            sealed = first.m["description"]
            if c["op"] == "submit" and c["request"] not in sent:
                sent[c["request"]] = text
                length = len(sealed["ciphertext"]) - SEAL if sealed else 0
                if length != len(text.encode()):
                    self.bad("description", c["request"], f"{told} sent a description of {len(text.encode())} bytes; {first} has {length}")
            elif c["op"] == "status" and text != sent.get(c["request"], text) and (not sealed or sealed["person_id"] in people):
                self.bad("description", c["request"], f"{told} shows {text[:60]!r}; sent was {sent[c['request']][:60]!r}")


    def mailed(self):
        """A mail leaves once. Two causes for a copy: a try whose end nobody heard (it counts as an attempt), and a notifier that died before it could write down what it had sent."""
        attempts = {d["delivery_id"]: d["attempts"] for d in self.table("deliveries")}
        requests = {d["delivery_id"]: d["request_id"] for d in self.table("deliveries")}
        arrived = collections.defaultdict(list)
        for m in self.s.mails["mails"]:
            arrived[m["delivery"]].append(m["at_ms"])
        for delivery, times in arrived.items():
            deaths = sum(min(times) - CLAIM_MS <= at <= max(times) for at in self.s.mails["deaths"])
            if delivery and len(times) > 1 + attempts.get(delivery, 0) + deaths:
                self.bad("mailed_again", requests.get(delivery, ""), f"mail {delivery} arrived {len(times)} times in {(max(times) - min(times)) / 1000:g} s: tries that failed: {attempts.get(delivery, 0)}, notifiers that died: {deaths}")

    def changes(self):
        """A change of the configuration is on cs.config before anybody hears that it is applied, and soon after it was taken."""
        told = set()
        for c in self.calls:
            if c["op"] == "configure" and c["answer"] == 200 and c["end_ms"] < self.dumped_ms:
                for id_, revision in c["changes"]:
                    if (id_, revision) not in self.revisions:
                        told.add((id_, revision))
                        self.bad("unapplied", id_, f"revision {revision} was answered 'applied' to {c['client']} at {c['end_ms']}, and cs.config does not have it")
        waiting = {row["record_key"] for row in self.table("config_outbox")}
        for row in self.table("config_revisions"):
            id_, revision = row["entity_id"], row["revision"]
            if row["event_id"] not in self.configured and row["created_at_ms"] < self.dumped_ms - self.slack_ms and (id_, revision) not in told:
                self.bad("unapplied", id_, f"revision {revision} was taken at {row['created_at_ms']}, and is not on cs.config, but " + ("still in config_outbox" if id_ in waiting else "nowhere else either"))


def kept(message):
    """What is judged; there may be a million of them."""
    return {k: v for k, v in message.items() if k in KEPT}


def what_came(m):
    """What a completed request has to show: digest of the file, signature."""
    return (m["signed_artifact"]["sha256"].hex() if m["signed_artifact"] else "", m["signature"].hex())


def round_of(r):
    return wire.decode("cs.evidence.AuthorizationBody", r.m["authorization_body"])["round"]


def boots_of(uses, announced):
    """Which boot of keyd a process was: what it signed that only one boot announced tells. A process number that served two boots tells nothing."""
    seen = collections.defaultdict(set)
    for u in uses:
        boots = {r.m["keyd_boot_id"] for r in announced.get(u["tbs"], [])}
        if len(boots) == 1:
            seen[u["pid"]] |= boots
    return {pid: boots.pop() for pid, boots in seen.items() if len(boots) == 1}


def digest_in(data):
    """RSA gets a DigestInfo (SEQUENCE of algorithm and OCTET STRING), everything else the digest itself."""
    if len(data) > 4 and data[0] == 0x30 and data[1] == len(data) - 2 and data[2] == 0x30:
        at = 4 + data[3]
        if data[at:at + 1] == b"\x04" and data[at + 1] == len(data) - at - 2:
            return data[at + 2:]
    return data


def summary(j):
    f, n = j.facts, len(j.violations)
    return (f"oracle: {f['accepted']} submissions answered 201, {f['finals']} final states, {f['uses']} key uses, {f['verified']} artifacts verified: "
            + ("no violation" if n == 0 else f"{n} violation{'s' * (n > 1)}"))


def report(j, options):
    if options.json:
        print(json.dumps({"violations": j.violations, "facts": dict(j.facts), "summary": summary(j)}, indent=1))
        return 1 if j.violations else 0
    rules = collections.Counter()
    for v in j.violations:
        rules[v["rule"]] += 1
        if rules[v["rule"]] <= options.limit:
            print(f"{v['rule']}: {v['request'] or '-'}: {v['evidence']}")
    for rule, n in rules.items():
        if n > options.limit:
            print(f"{rule}: and {n - options.limit} more")
    print(summary(j), flush=True)
    return 1 if j.violations else 0


def add_options(p):
    p.add_argument("--clocks", type=float, default=0, metavar="S", help="seconds that the run's clocks were wrong by: what came first cannot be told closer than that (%(default)s)")
    p.add_argument("--slack", type=float, default=10, metavar="S", help="seconds that deadlines and the log may be behind (%(default)s)")
    p.add_argument("--open", action="store_true", help="requests that are not due yet may still be open")
    p.add_argument("--limit", type=int, default=20, metavar="N", help="print so many violations of one rule (%(default)s)")
    p.add_argument("--json", action="store_true", help="print all of them, and what was counted, as JSON")


def judge(path, options):
    try:
        snapshot = Snapshot(path)
        return report(Judge(snapshot, int(options.slack * 1000), options.open, int(options.clocks * 1000)).run(), options)
    except (OSError, ValueError, KeyError) as e:
        print(f"oracle: {path} cannot be judged: {type(e).__name__}: {e}", file=sys.stderr)
        return 2


def main():
    p = argparse.ArgumentParser(description="Judges a snapshot: exit status 0 no violation, 1 violations, 2 it cannot be judged.")
    p.add_argument("out", metavar="OUT")
    add_options(p)
    a = p.parse_args()
    return judge(a.out, a)


if __name__ == "__main__":
    sys.exit(main())
