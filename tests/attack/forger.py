"""Forges evidence, events and database rows, as an attacker who can write to every store and has one service's key or
none.
SPDX-License-Identifier: Apache-2.0"""
import base64, contextlib

from attacker import *

STRANGER = f"{TMP}/stranger.key"  # no registry knows it
with open(STRANGER, "w") as f:
    f.write("countersign-private-key:v1:" + base64.urlsafe_b64encode(os.urandom(32)).decode().rstrip("=") + "\n")
os.chmod(STRANGER, 0o600)


def record_of(request):
    return wire.decode("cs.store.RequestRecord", bytes.fromhex(sql(f"SELECT record FROM requests WHERE request_id='{request}'")[0][0][2:]))


def put_row(request, **changed):
    """The request's row, as somebody with the database would have it; state beside the record too."""
    record = dict(record_of(request), **changed)
    sql(f"UPDATE requests SET record={hexed(wire.encode('cs.store.RequestRecord', record))}, state={record['state']}, lane='{record['lane']}', "
        f"queued_at_ms={record['queued_at_ms'] or 'NULL'} WHERE request_id='{request}'")


def user(slug):
    return sql(f"SELECT entity_id FROM config_revisions WHERE kind=2 AND slug='{slug}' AND is_head")[0][0]


def head(slug, kind=7):
    """(entity id, revision, envelope) of a configured entity."""
    e, revision, envelope = sql(f"SELECT entity_id, revision, envelope FROM config_revisions WHERE kind={kind} AND slug='{slug}' AND is_head")[0]
    return e, int(revision), bytes.fromhex(envelope[2:])


class Forger:
    """Somebody with one key (None: any key at all, which no registry knows) and evidence of a waiting request."""

    def __init__(self, role, request):
        self.role, self.request, self.record = role, request, record_of(request)
        self.key = key_of(role) if role else STRANGER
        self.body = wire.decode("cs.evidence.AuthorizationBody", self.record["authorization_body"]) if self.record["authorization_body"] else None
        self.aggregate = {"organization_id": self.record["organization_id"], "request_id": request}

    def event(self, kind, topic, **fields):
        message = dict(fields, header=header(kind, self.request, topic, self.role or "gateway"))
        return seal(kind, message, self.key), message

    def send(self, kind, topic, **fields):
        envelope, message = self.event(kind, topic, **fields)
        return topic, *put_record(topic, self.request, envelope)

    def decision(self, i, proof=None, session=None):
        """By mail under the i-th invitation, or in the name of somebody who is said to have logged in."""
        fields = dict(self.aggregate, authorization_sha256=self.record["authorization_sha256"])
        if session:
            fields |= {"approver_id": session, "decision": 1, "factors": [{"session": {"user_id": session, "session_id": str(uuid.uuid4())}}]}
        else:
            inv = self.record["invitations"][i]
            fields |= {"factors": [{"email_token": {"invitation_id": inv["invitation_id"], "view_token_sha256": inv["view_token_sha256"], "proof": proof or os.urandom(32)}}]}
        return fields

    def bundle(self, decisions=(), **other):
        bundle = {"request": self.record["request_envelope"], "inspection": self.record["inspection_envelope"], "policy": self.record["policy_envelope"],
                  "certificate": self.record["certificate_envelope"], "invitations": [], "decisions": []}
        for i, fields in enumerate(decisions):
            envelope, message = self.event("cs.commands.DecisionSubmitted", "cs.commands", **fields)
            bundle["decisions"].append(envelope)
            if "email_token" in fields["factors"][0]:
                bundle["invitations"].append(self.record["invitations"][i]["envelope"])
        return dict(bundle, **other)

    def authorize(self, bundle, approvers=(), body=None):
        body = body or self.record["authorization_body"]
        ids = [opened(d)[1]["header"]["event_id"] for d in bundle["decisions"]]
        return self.event("cs.events.RequestAuthorized", "cs.events", **self.aggregate, authorization_body=body, approver_ids=list(approvers), decision_event_ids=ids,
                          signing_time_ms=int(time.time() * 1000), grounds_sha256=grounds(bundle))

    def push(self, bundle, approvers=(), body=None, **job):
        """Evidence into the store, a job for it into Kafka."""
        envelope, message = self.authorize(bundle, approvers, body)
        bundle = dict(bundle, authorization=envelope)
        body = wire.decode("cs.evidence.AuthorizationBody", message["authorization_body"])
        request = opened(bundle["request"])[1]
        fields = dict(self.aggregate, job_id=job_id(self.request, body), artifact=request["artifact"], authorization_sha256=sha256(message["authorization_body"]), pool=POOL, lane="normal",
                      signing_time_ms=message["signing_time_ms"], deadline_ms=body["expires_at_ms"], attempt=1,
                      evidence_sha256=put_blob("evidence", wire.encode("cs.evidence.EvidenceBundle", bundle)), **job)
        return self.send("cs.jobs.SigningJob", f"cs.jobs.{POOL}.normal", **fields)


# --- freezes ----------------------------------------------------------------------------------------------------------------------


def administrators():
    """Keys of two administrators; the second one is made once."""
    second = f"{TRUST}/bob.key"
    if not os.path.exists(second):
        cli("trust", "administrator", "add", "--directory", TRUST, "--name", "Bob", "--key", second, "--organization", "hello")
    return ADMINISTRATOR, second


class Freeze:
    """A stop in force, and what somebody writes on cs.config about it. Thawed at the end as it has to be."""

    def __init__(self, kind, target):
        self.kind, self.target = kind, target

    def __enter__(self):
        cli("freeze", self.kind, self.target, "--reason", "attack test", token=ENV["COUNTERSIGN_ADMIN_TOKEN"])
        rows = sql("SELECT entity_id, revision, envelope FROM config_revisions WHERE kind=8 AND is_head ORDER BY created_at_ms DESC, revision DESC LIMIT 1")
        self.entity, self.revision, self.change = rows[0][0], int(rows[0][1]), opened(bytes.fromhex(rows[0][2][2:]))[1]
        self.body = wire.decode("cs.config.Freeze", self.change["body"])
        self.offset = max(o for _, _, o, _, _ in records("cs.config"))
        return self

    def __exit__(self, *_):
        keys = [x for k in administrators() for x in ("--key", k)]

        def thawed():
            listed = json.loads(cli("freezes", "--json", token=ENV["COUNTERSIGN_ADMIN_TOKEN"]).stdout)["freezes"]
            if not any(f["frozen"] and f["id"] == self.entity for f in listed):
                return True
            self.said = cli("thaw", self.kind, self.target, *keys, token=ENV["COUNTERSIGN_ADMIN_TOKEN"], code=None).stderr
            return self.said
        self.said = ""
        try:
            wait_until("the gateway takes the thaw", 60, lambda: thawed() is True)
        except AssertionError as e:
            fail(f"{e}: {self.said}")

    def write(self, key, **changed):
        """The next revision with other contents; the offset that it has on cs.config."""
        self.revision += 1
        raw = wire.encode("cs.config.Freeze", self.body | {"revision": self.revision} | changed)
        fields = {k: v for k, v in self.change.items() if k not in ("header", "signatures")}
        message = dict(fields, revision=self.revision, body=raw, header=header("cs.config.ConfigChanged", self.entity, "cs.config", "gateway"))
        return put_record("cs.config", self.entity, seal("cs.config.ConfigChanged", message, key))[1]

    def holds(self, offset):
        """Whether the leases issued by those who read cs.config beyond that offset still name it."""
        known = wait_until("a lease that knows it", 30, lambda: [m for _, m in events("cs.leases", "cs.leases.Lease") if m["config_head"] > offset])
        return all(any((f["kind"], f["target"]) == (self.kind, self.body["target"]) for f in m["freezes"]) for m in known)
