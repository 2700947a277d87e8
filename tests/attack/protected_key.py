#!/usr/bin/env python3
"""Attack test: an attacker has the gateway's service key and can write to the database and to Kafka. The attacker can
sign with a Standard key, and the audit log shows it. After `countersign trust protect`, the same steps sign nothing.
Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import uuid
from pathlib import Path

import wire
from attacker import COUNTER, applied, blob_path, events, header, hexed, key_of, opened, put_record, seal, send, sha256, sql
from forger import Forger, head, record_of, user
from support.organization import Organization
from tally import Tally
from world import ORG, check, cli, decide, invitation, post_file, status_of, submit, told, unique_pe, wait_final, wait_until, wait_workflow

HELLO = Organization.quickstart()
NAME = f"level-{uuid.uuid4().hex[:8]}"  # the slug of the certificate and of its signing policy
CERTIFICATE, POLICY = 4, 7  # cs.config.EntityKind
tally = Tally("protected_key", COUNTER)


def forge_revision(kind, **changed):
    """Writes the entity's next revision to the database and to cs.config, signed with the gateway's key alone."""
    entity, revision, envelope = head(NAME, kind)
    change = opened(envelope)[1]
    message_type = "cs.config.SigningPolicy" if kind == POLICY else "cs.config.Certificate"
    body = wire.decode(message_type, change["body"]) | changed
    if kind == POLICY:
        body |= {"revision": revision + 1, "previous_sha256": sha256(change["body"])}
    raw = wire.encode(message_type, body)
    message = {k: v for k, v in change.items() if k != "signatures"} | {"revision": revision + 1, "body": raw, "header": header("cs.config.ConfigChanged", entity, "cs.config", "gateway")}
    sealed = seal("cs.config.ConfigChanged", message, key_of("gateway"))
    sql(f"UPDATE config_revisions SET is_head=NULL WHERE entity_id='{entity}' AND is_head; "
        f"INSERT INTO config_revisions SELECT entity_id, {revision + 1}, organization_id, kind, slug, parent_id, {hexed(raw)}, {hexed(sealed)}, "
        f"'{message['header']['event_id']}', FALSE, TRUE, created_at_ms FROM config_revisions WHERE entity_id='{entity}' AND revision={revision}")
    put_record("cs.config", entity, sealed)
    wait_until("the gateway has the forged revision", 60, lambda: any(e["id"] == entity and e["revision"] > revision for e in HELLO.call("GET", "Configuration")["entities"]))


def forge_request(template):
    """Publishes a request for a new file that no user submitted, under the policy's newest revision."""
    request, content = str(uuid.uuid4()), unique_pe()
    blob = f"{ORG}/{request}/{sha256(content).hex()}"
    Path(blob_path(blob)).parent.mkdir(parents=True)
    Path(blob_path(blob)).write_bytes(content)
    fields = opened(record_of(template)["request_envelope"])[1] | {
        "request_id": request, "policy_revision": head(NAME)[1], "description": None, "fingerprint": os.urandom(32),
        "artifact": {"sha256": sha256(content), "size": len(content), "file_name": "forged.exe", "blob": blob}}
    send("cs.commands.RequestSubmitted", "cs.commands", fields)
    wait_until("the scheduler has the forged request", 60, lambda: sql(f"SELECT 1 FROM requests WHERE request_id='{request}'"))
    return request


def outcome(request):
    """Waits until the request is finished or needs an approval. Returns its error code, or else its status."""
    status = wait_until(f"request {request} settles", 120, lambda: (now := status_of(request)) and (now["isFinalStatus"] or now["status"] == "WaitingForApproval") and now)
    return status.get("failure", {}).get("code") or status["status"]


def remove_approval(template):
    forge_revision(CERTIFICATE, minimum_approvals=0)
    forge_revision(POLICY, quorum=0, min_assurance=0)
    request = forge_request(template)
    return request, outcome(request)


def forge_approval(template):
    """Lowers the policy to approval by a session, and approves in Alice's name."""
    forge_revision(POLICY, quorum=1, min_assurance=1)
    request = forge_request(template)
    if (result := outcome(request)) != "WaitingForApproval":
        return request, result
    forger = Forger("gateway", request)
    applied(*forger.send("cs.commands.DecisionSubmitted", "cs.commands", **forger.decision(0, session=user("alice"))))
    return request, outcome(request)


def sign_with_approval():
    request = submit(unique_pe(), NAME)
    wait_workflow(request, "WaitingForApproval")
    mail = invitation(request, "alice@example.com")
    check(decide(mail.token, mail.approve)[0] in (200, 202), "Alice's approval was rejected")
    tally.expected_uses += 1
    wait_final(request, 120, expect="Completed")
    return request


def attack(template):
    for steps in (remove_approval, forge_approval):
        request, result = steps(template)
        tally.attempt(f"Protected key: {steps.__name__}", result != "Completed", result)
        if result == "WaitingForApproval":
            cli("cancel", request)


def main():
    key = HELLO.create_key(NAME)
    tally.expected_uses += 2  # the CSR and the self-signed certificate
    HELLO.call("POST", "Certificates", {"slug": NAME, "name": NAME, "key": NAME, "chain": key["certificate"], "minimumApprovals": 1})
    policy = HELLO.create_policy(NAME, NAME, quorum=1, approvers=["alice"], submitters=["ci"])
    template = sign_with_approval()

    # The certificate's minimum holds as long as the attacker leaves the certificate unchanged.
    forge_revision(POLICY, quorum=0, min_assurance=0)
    result = outcome(forge_request(template))
    tally.attempt("a policy below the certificate's minimum", result == "policy.below_minimum", result)
    status, _, body = post_file(unique_pe(), NAME)
    check(status == 400 and b"policy.below_minimum" in body, f"a submission below the minimum: {status} {body}")

    for steps in (remove_approval, forge_approval):
        request, result = steps(template)
        tally.expected_uses += 1
        check(result == "Completed", f"negative control: {steps.__name__} does not sign with a Standard key: {result}")
        told(request, "signature made")  # in the audit log

    check(f"hello/{NAME}" in HELLO.cli("trust", "protect", NAME).stdout, "trust protect does not list the policy")
    version = json.loads(cli("trust", "show", "--json").stdout)["version"]
    wait_until("a lease names the new registry", 60, lambda: events("cs.leases", "cs.leases.Lease", registry_version=version))
    attack(template)  # no revision of the policy is signed yet

    draft = HELLO.call("PUT", f"SigningPolicies/{policy['id']}", {"quorum": 1, "assurance": "email-token"}, expect=(202,))
    HELLO.cli("policy", "sign", "--draft", draft["draftId"], "--yes")
    attack(template)

    draft = HELLO.call("PUT", f"SigningPolicies/{policy['id']}", {"quorum": 1, "assurance": "email-token"}, expect=(202,))
    HELLO.cli("policy", "sign", "--draft", draft["draftId"], "--yes")
    sign_with_approval()
    HELLO.call("DELETE", f"SigningPolicies/{policy['id']}")
    tally.end()


if __name__ == "__main__":
    main()
