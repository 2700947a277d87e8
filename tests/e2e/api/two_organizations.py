#!/usr/bin/env python3
"""Two organizations use the same names in one installation. The second one calls every API operation, and must neither see nor change anything of the first.
GitHub, the token issuer, the file server and the webhook receivers are local stand-ins.
SPDX-License-Identifier: Apache-2.0"""
import base64
import contextlib
import hashlib
import hmac
import json
import re
import time
import urllib.request
import uuid

from api.accounts import Browser, mailed_link, mails_about, redis, totp
from ci.github import asking
from notices.webhooks import HERE, Receiver, notifier
from support import tenant_routes
from support.github_standin import GitHub, Server
from support.issuer import Issuer
from support.issuer import github as github_claims
from support.passkey import touch_every_passkey_route
from support.tenant import REPOSITORY, UUID, SharedValues, Tenant, searchable_text
from support.tenant_routes import Call
from world import DESCRIPTION, ENV, check, decide, findings, http, run_scenario, unique_pe, wait_until

OPERATIONS = {operation["operationId"]: (method.upper(), path) for path, item in DESCRIPTION.document["paths"].items() for method, operation in item.items() if "operationId" in operation}
USER, TOKEN, PROJECT, ARTIFACT_CONFIGURATION, SIGNING_POLICY, GROUP = 2, 3, 5, 6, 7, 9


def unused(entity_id):
    """Returns an id of the same UUID version that does not exist."""
    return entity_id[:-12] + uuid.uuid4().hex[:12]


def encode(*fields):
    """Serializes (field number, text or bytes) pairs as a protobuf message."""
    def varint(n):
        return bytes([n]) if n < 128 else bytes([n & 127 | 128]) + varint(n >> 7)
    values = [(number, value.encode() if isinstance(value, str) else value) for number, value in fields]
    return b"".join(varint(number << 3 | 2) + varint(len(value)) + value for number, value in values)


def new_entity(kind, entity_id, body):
    return {"kind": kind, "id": entity_id, "revision": 1, "body": base64.b64encode(body).decode()}


def send(caller, operation, call, ids):
    """Sends a call with the caller's API token and `ids` in the path. Returns (status, body)."""
    method, template = OPERATIONS[operation]
    values = {"organizationId": ids["organization"], "kind": call.target, "pool": "default"}
    path = re.sub(r"{(\w+)}", lambda m: values[m[1]] if m[1] in values else ids[call.target], template)
    url = f"{caller.url}{path}{'?' if call.query else ''}{call.query}"

    def answered():
        status, _, body = http(method, url, call.body, call.headers, token=caller.alice_token if call.as_approver else caller.token)
        return status != 503 and (status, body)  # The gateway reports an unknown request only after the scheduler has caught up.
    return wait_until(f"{operation} is answered", 120, answered)


class Scenario:
    def __init__(self, first, second):
        self.first, self.second, self.shared = first, second, first.shared
        self.missing = {name: unused(value) for name, value in first.ids.items()}
        self.private = first.private_values()

    def check_no_leak(self, what, data):
        text = searchable_text(data)
        leaked = [value for value in self.private if value in text]
        check(not leaked, f"{what} reveals {leaked} of the first organization: {data[:1000]!r}")

    def check_rejected_alike(self, what, foreign, missing):
        """Checks that the answer for the first organization's id is an error, and the same error as for an id that does not exist."""
        answers = [(status, re.sub(UUID, "ID", body.decode(errors="replace"))) for status, body in (foreign, missing)]
        check(400 <= foreign[0] < 500, f"{what} is not rejected: {foreign[0]} {foreign[1][:600]!r}")
        check(answers[0] == answers[1], f"{what} reveals that the id exists: {answers[0]}, but for an unknown id {answers[1]}")

    def state_of_first(self):
        first = self.first
        state = {path: first.call("GET", path) for path in ("Configuration", "Activity?limit=100", "Users", "Drafts", "Freezes", "Keys", f"SigningRequests/{first.ids['awaits upload']}/UploadUnsignedArtifact")}
        for user in state["Users"]["users"]:
            user.pop("lastSignInAt", None)  # the scenario signs in to this organization too
        state["requests"] = {r["signingRequestId"]: r["status"] for r in first.call("GET", "SigningRequests?limit=100")["signingRequests"]}
        state["account"] = {name: value for name, value in first.browser.call("GET", "Me").items() if name != "session"}
        return state

    def all_calls(self, tenant):
        return tenant_routes.reads(self.shared) + tenant_routes.submissions(tenant) + tenant_routes.changes(tenant)

    def every_operation_is_listed(self):
        listed = {operation for operation, _ in self.all_calls(self.first)} | tenant_routes.BY_CREDENTIAL | tenant_routes.INSTALLATION_WIDE
        check(listed == set(OPERATIONS), f"tenant_routes.py and docs/openapi.yaml differ in {sorted(listed ^ set(OPERATIONS))}. Add a call for each new operation.")

    def rejects_the_other_organization_id(self):
        for operation, call in self.all_calls(self.first):
            foreign = send(self.second, operation, call, self.first.ids)
            check(foreign[0] == 403, f"{operation} under the first organization's id: {foreign[0]} {foreign[1][:600]!r}")
            self.check_rejected_alike(f"{operation} under the first organization's id", foreign, send(self.second, operation, call, self.missing))

    def rejects_foreign_ids_in_the_path(self):
        own = {"organization": self.second.id}
        for operation, call in self.all_calls(self.first):
            if call.target:
                self.check_rejected_alike(f"{operation} of the first organization's {call.target!r}", *(send(self.second, operation, call, ids | own) for ids in (self.first.ids, self.missing)))

    def rejects_foreign_ids_in_the_body(self):
        foreign, missing = (tenant_routes.with_foreign_ids(self.second, ids) for ids in (self.first.ids, self.missing))
        for n, ((operation, with_foreign), (_, with_missing)) in enumerate(zip(foreign, missing, strict=True)):
            self.check_rejected_alike(f"{operation} (call {n} with a foreign id)", *(send(self.second, operation, call, self.second.ids) for call in (with_foreign, with_missing)))

    def configure(self, *changes, people=()):
        return send(self.second, "changeConfiguration", Call(body={"changes": changes, "people": people}), self.second.ids)

    def rejects_foreign_references_in_entities(self):
        """POST Configuration takes entities that the client built. Each copy of an own entity gets one reference to the first organization."""
        second = self.second
        bodies = {e["id"]: base64.b64decode(e["body"]) for e in second.call("GET", "Configuration")["entities"]}

        def copy(kind, original, reference, target):
            entity_id, body = str(uuid.uuid4()), bodies[second.ids[original]]
            check(second.ids[reference].encode() in body, f"{original} does not refer to {reference}")
            body = body.replace(second.ids[original].encode(), entity_id.encode()).replace(second.ids[reference].encode(), target.encode())
            return self.configure(new_entity(kind, entity_id, body))
        for kind, original, reference in ((ARTIFACT_CONFIGURATION, "configuration", "project"), (SIGNING_POLICY, "policy", "project"), (SIGNING_POLICY, "policy", "certificate"),
                                          (SIGNING_POLICY, "policy", "ci"), (SIGNING_POLICY, "release policy", "alice"), (TOKEN, "Tokens", "ci"), (GROUP, "Groups", "alice")):
            for spelling in (str.lower, str.upper):  # MariaDB ignores the case of ids.
                answers = [copy(kind, original, reference, spelling(ids[reference])) for ids in (self.first.ids, self.missing)]
                self.check_rejected_alike(f"a copy of {original!r} with the first organization's {reference!r}", *answers)
                check(b"refers to an entity" in answers[0][1], f"the copy of {original!r} is rejected for another reason: {answers[0]}")

    def rejects_foreign_entity_ids(self):
        """Ids are derived from slugs. The second organization must not take an id that the first has, or will have later."""
        def project(entity_id, slug="squatter"):
            return self.configure(new_entity(PROJECT, entity_id, encode((1, entity_id), (2, self.second.id), (3, slug), (4, "Project"))))

        def derived_id(kind, parent, slug):
            parts = [self.first.call("GET", "Configuration")["environment"], kind, parent, slug]
            message = b"".join(len(part).to_bytes(8, "big") + part.encode() for part in ("countersign/entity-id/v1", *parts))
            digest = bytearray(hmac.digest(b"countersign", message, "sha256")[:16])
            digest[6], digest[8] = digest[6] & 15 | 128, digest[8] & 63 | 128
            return str(uuid.UUID(bytes=bytes(digest)))
        check(derived_id("project", self.first.id, "hello") == self.first.ids["project"], "the test derives ids differently from the gateway")
        for what, entity_id in (("project", self.first.ids["project"]), ("future project", derived_id("project", self.first.id, "future")),
                                ("future freeze", derived_id("organization", self.first.id, self.first.id)), ("future organization", derived_id("organization", "", f"{self.first.slug}-next"))):
            self.check_rejected_alike(f"a project with the id of a {what}", project(entity_id), project(self.missing["project"]))
        for entity_id, slug in ((str(uuid.uuid4()), "random-id"), (derived_id("project", self.second.id, "derived-id"), "derived-id")):
            answer = project(entity_id, slug)
            check(answer[0] == 200, f"a project with a client-chosen {slug} is rejected: {answer}")

    def rejects_a_copied_token_hash(self):
        entity_id = str(uuid.uuid4())
        for field in (5, 10):  # the current and the former secret
            body = encode((1, entity_id), (2, self.second.id), (3, self.second.ids["ci"]), (4, "copy"), (field, hashlib.sha256(self.first.ci_token.encode()).digest()))
            answer = self.configure(new_entity(TOKEN, entity_id, body))
            check(answer[0] == 400 and b"has this secret" in answer[1], f"a token with the hash of the first organization's token: {answer}")

    def keeps_keys_apart(self):
        """Both organizations have a key with the same label. The first also has a label that the second does not use."""
        first, second, label = self.first, self.second, self.shared.key_label
        check(first.key["spkiSha256"] != second.key["spkiSha256"], "the same label gives both organizations the same key")
        check(second.create_key(label, existing=True, selfSigned=False)["spkiSha256"] == second.key["spkiSha256"], "a CSR for the shared label is for another key")
        failures = [second.create_key(name, existing=True, selfSigned=False).get("failure", {}).get("code") for name in (first.own_label, f"{label}-unknown")]
        check(failures == ["keys.missing"] * 2, f"a CSR for the first organization's label and for an unknown label: {failures}")
        for name in (label, first.own_label):
            status, _, body = second.request("POST", "Certificates", {"slug": "foreign", "name": "Foreign", "key": name, "chain": first.key["certificate"], "purpose": "test"})
            check(status == 400 and json.loads(body)["code"] in ("keys.not_owned", "certificate.other_key"), f"the first organization's certificate under label {name}: {status} {body!r}")

    def freezes_only_itself(self):
        """The second organization freezes itself and the first organization's key. The first keeps signing."""
        first, second = self.first, self.second
        freezes = [second.call("POST", "Freezes", {"kind": "organization", "reason": "Stop everything"})]
        status, _, body = second.request("POST", "Freezes", {"kind": "key", "target": first.key["spkiSha256"], "reason": "Not mine"})
        if status < 300:  # The gateway may accept any digest, so that its answer does not reveal which keys exist.
            freezes.append(json.loads(body))
        first.wait_final(first.submit(unique_pe()))
        check([freeze["id"] for freeze in first.call("GET", "Freezes")["freezes"]] == [first.ids["Freezes"]], "the first organization lists a freeze of the second")
        for freeze in freezes:
            second.request("POST", f"Freezes/{freeze['id']}/Thaw", {"reason": "Continue"})

    def keeps_trust_rules_apart(self):
        def call(repository, path):
            token = self.shared.issuer.token(self.second.url, github_claims(repository))
            return self.second.request("GET", path, token=token)[::2]
        status, body = call(REPOSITORY, "SigningRequests")
        check(status == 200 and self.second.ids["signed"].encode() in body, f"the rule that both organizations have: {status} {body!r}")
        self.check_no_leak("the list for a trusted build", body)
        self.check_rejected_alike("a trusted build's call for a foreign request", *(call(REPOSITORY, f"SigningRequests/{ids['signed']}") for ids in (self.first.ids, self.missing)))
        for tenant, expected in ((self.second, 200), (self.first, 403)):
            answer = call(f"acme/{tenant.slug}", "SigningRequests")
            check(answer[0] == expected, f"a build that only {tenant.slug} trusts: {answer}")

    def keeps_approval_mails_apart(self):
        second, mail = self.second, self.first.invitations["to approve"]
        status, body = send(second, "approve", Call("to approve", {"token": mail.token, "code": mail.approve}, as_approver=True), second.ids)
        check(status == 403, f"the first organization's approval code works for a request of the second: {status} {body!r}")
        own = second.invitations["to deny"]
        self.check_no_leak("the decision page", json.dumps(Browser(second.url).call("POST", "Decisions/Preview", {"token": own.token})).encode())
        answer = decide(own.token, mail.approve)
        check(answer[0] >= 400, f"the first organization's code works with the second's link: {answer}")

    def serves_only_own_data(self):
        """Every call that was rejected above succeeds with the second organization's own ids. This also proves that the calls are valid."""
        second = self.second
        for operation, call in tenant_routes.reads(self.shared):
            if operation != "events":  # A stream does not end. streams_only_own_events() reads it.
                self.succeeds(operation, call)
        for operation, call in tenant_routes.submissions(second):
            second.wait_final(json.loads(self.succeeds(operation, call))["signingRequestId"])
        for operation, call in tenant_routes.changes(second):
            self.succeeds(operation, call)
        second.wait_final(second.ids["to approve"])

    def succeeds(self, operation, call):
        status, body = send(self.second, operation, call, self.second.ids)
        check(status < 300, f"{operation} with the organization's own ids: {status} {body[:600]!r}")
        check(operation != "listRequests" or "stuck" in call.query or re.search(UUID, body.decode()), f"the search {call.query!r} finds nothing: {body!r}")
        if operation == "receipt":
            # A receipt needs the trust registry, which the root key signs as a whole. It lists the keys and administrators that the operator registered for any organization.
            body = json.dumps(json.loads(body) | {"registries": []}).encode()
        self.check_no_leak(operation, body)
        return body

    def streams_only_own_events(self, stream):
        """The stream was opened before the first organization submitted its files, and the request that ends it was submitted after those were signed."""
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline and (line := stream.readline()):
            self.check_no_leak("the event stream", line)
            if line.startswith(b"data:") and self.second.ids["to approve"].encode() in line and b"Completed" in line:
                return
        check(False, "the event stream does not report that the second organization's request was signed")

    def keeps_accounts_apart(self):
        first, second, address = self.first, self.second, self.shared.address
        browser = second.browser

        def own(method, path, body=None):
            answer = browser.call(method, path, body)
            self.check_no_leak(f"{method} {path}", json.dumps(answer).encode())
            return answer

        def raw(method, path, body=None):
            return http(method, f"{second.url}/Api/v1/{path}", body, {"Cookie": browser.cookie, "X-CSRF-Token": browser.proof}, token=None)[::2]
        Browser(second.url).sign_in(address, second.password, expect=401, organizationId=first.id)
        check(raw("GET", f"{first.id}/SigningRequests")[0] == 403, "a session of the second organization opens the first")
        own("GET", "Me")
        own("GET", "Sessions")
        self.check_rejected_alike("signing out a foreign session", *(raw("DELETE", f"Sessions/{ids['Sessions']}") for ids in (first.ids, self.missing)))
        absence = {"awayFrom": "2020-01-01T00:00:00Z", "awayUntil": "2020-01-02T00:00:00Z"}
        self.check_rejected_alike("a foreign substitute", *(raw("PUT", "Me/Settings", absence | {"substituteId": ids["alice"]}) for ids in (first.ids, self.missing)))
        own("PUT", "Me/Settings", {"timeZone": "Asia/Tokyo", "policyMails": {first.ids["release policy"]: "none"}})
        secret = own("POST", "Me/SecondFactor", {})["secret"]
        recovery_codes = own("PUT", "Me/SecondFactor", {"code": totp(secret)})["recoveryCodes"]
        Browser(first.url).sign_in(address, first.password)  # needs no code
        own("POST", "Me/SecondFactor/Remove", {"code": recovery_codes[0]})
        touch_every_passkey_route(browser, second.ids["alice"], second.url)
        own("PUT", "Me/Password", {"password": second.password, "newPassword": f"{second.password}!"})
        browser.call("PUT", "Me", {"name": f"Alice of {first.slug}"})  # A name is unique only within an organization.
        browser.call("PUT", "Me", {"name": f"Alice of {second.slug}"})
        own("DELETE", "Sessions")

        # A password reset sends one link for each account.
        Browser(second.url).call("POST", "Accounts/Reset", {"address": address}, code=202)
        mailed_link(address, "password", newer_than=1)
        links = [re.search(r"^Link: \S+#(\S+)", mail["text"], re.M)[1] for mail in mails_about(address, "password")]
        names = {Browser(second.url).call("POST", "Accounts/Link", {"token": link})["name"] for link in links}
        check(names == {f"Alice of {tenant.slug}" for tenant in (first, second)}, f"the reset links are for {names}")

    def cannot_displace_an_account(self):
        """Sign-in checks only a few accounts for each address. The second organization adds many, with ids that sort first."""
        salt, ids = bytes(16), [f"00000000{str(uuid.uuid4())[8:]}" for _ in range(8)]
        address_hash = hashlib.sha256(salt + self.shared.address.encode()).digest()
        answer = self.configure(*(new_entity(USER, user, encode((1, user), (2, self.second.id), (3, f"double-{n}"), (8, address_hash), (9, salt))) for n, user in enumerate(ids)),
                                people=[{"userId": user, "name": f"Double {n}", "email": self.shared.address} for n, user in enumerate(ids)])
        check(answer[0] == 200, f"adding users with the same address: {answer}")
        me = Browser(self.first.url).sign_in(self.shared.address, self.first.password)
        check(me["organizationId"] == self.first.id, f"signed in as {me}")

    def limits_password_guesses_by_address(self):
        """The limit belongs to the address. A try without organizationId tests the passwords of all its accounts, so separate limits would allow more guesses."""
        def guess():
            body = {"address": self.shared.address, "password": "not the password", "organizationId": self.first.id}
            return http("POST", f"{self.second.url}/Api/v1/Sessions", body, token=None)[0]
        check(any(guess() == 429 for _ in range(11)), "wrong passwords are not limited")
        Browser(self.first.url).sign_in(self.shared.address, f"{self.second.password}!", expect=429, organizationId=self.second.id)
        self.first.browser.call("GET", "Me")  # Open sessions keep working.

    def first_still_works(self):
        first, mail = self.first, self.first.invitations["to approve"]
        answer = decide(mail.token, mail.approve)
        check(answer[0] in (200, 202), f"the first organization's approval: {answer}")
        first.call("POST", f"SigningRequests/{first.ids['awaits upload']}/UploadUnsignedArtifact", self.shared.file)
        for name in ("to approve", "awaits upload"):
            first.wait_final(first.ids[name])
        first.call("POST", "Projects", {"slug": "future", "name": first.display_name})
        wait_until("the first organization's webhook is called", 120, lambda: first.receiver.of(first.ids["to approve"]))

    def notifies_only_the_own_organization(self):
        for tenant in (self.first, self.second):
            for headers, body in list(tenant.receiver.calls):
                check(json.loads(body)["OrganizationId"] == tenant.id and headers["Authorization"] == tenant.display_name, f"the webhook of {tenant.slug} received {body!r} with {headers['Authorization']}")
        second_values = self.second.private_values()
        with urllib.request.urlopen(f"{ENV['COUNTERSIGN_MAIL_URL']}/api/email", timeout=60) as response:
            mails = [(mail["to"][0]["address"], f"{mail['subject']}{mail.get('text')}{mail.get('html')}") for mail in json.load(response)]
        about_second = [(to, text) for to, text in mails if any(value in text for value in second_values)]
        check(about_second, "no mail mentions the second organization")
        for to, text in about_second:
            check(to.endswith((f"@{self.shared.domain}", f"@{self.second.slug}.example")), f"a mail about the second organization went to {to}: {text[:600]}")
            self.check_no_leak(f"a mail to {to}", text.encode())


def forget_failed_sign_ins():
    """All scenarios sign in from the same IP address, which has a limit of its own."""
    for key in redis("--scan", "--pattern", "*guesses:address:*").decode().split():
        redis("DEL", key)


def isolates_two_organizations():
    findings_before = findings()
    with contextlib.ExitStack() as stack:
        hub, issuer = stack.enter_context(GitHub()), stack.enter_context(Issuer())
        file_server = Server(lambda *_: (200, {}, shared.file))
        stack.callback(file_server.shutdown)
        stack.callback(forget_failed_sign_ins)
        shared = SharedValues(hub, issuer, file_server)
        first, second = Tenant.create(), Tenant.create()
        receivers = [stack.enter_context(Receiver()) for _ in range(2)]
        stack.enter_context(notifier(HERE))
        gateway = stack.enter_context(asking(hub, f"builds.issuers: {issuer.url}", "public_url: http://localhost:{port}"))
        for tenant, receiver in zip((first, second), receivers, strict=True):
            stack.callback(tenant.clean_up)
            tenant.populate(shared, f"http://localhost:{gateway.port}", receiver)
        stream = stack.enter_context(urllib.request.urlopen(urllib.request.Request(f"{second.api}/Events", headers={"Authorization": f"Bearer {second.token}"}), timeout=120))
        first.wait_for_requests()
        second.wait_for_requests()
        for operation, call in tenant_routes.submissions(first):
            status, body = send(first, operation, call, first.ids)
            check(status < 300, f"{operation} in the first organization: {status} {body!r}")
            first.wait_final(json.loads(body)["signingRequestId"])

        scenario = Scenario(first, second)
        scenario.every_operation_is_listed()
        before = scenario.state_of_first()
        DESCRIPTION.seen.clear()
        scenario.rejects_the_other_organization_id()
        scenario.rejects_foreign_ids_in_the_path()
        scenario.rejects_foreign_ids_in_the_body()
        scenario.rejects_foreign_references_in_entities()
        scenario.rejects_foreign_entity_ids()
        scenario.rejects_a_copied_token_hash()
        scenario.keeps_keys_apart()
        scenario.keeps_trust_rules_apart()
        scenario.keeps_approval_mails_apart()
        scenario.serves_only_own_data()
        scenario.streams_only_own_events(stream)
        scenario.keeps_accounts_apart()
        scenario.cannot_displace_an_account()
        after = scenario.state_of_first()
        check(after == before, f"the first organization changed: { {name: (before[name], after[name]) for name in before if before[name] != after[name]} }")
        scenario.limits_password_guesses_by_address()
        scenario.first_still_works()
        scenario.notifies_only_the_own_organization()
        scenario.freezes_only_itself()
        uncalled = tenant_routes.BY_CREDENTIAL - {operation for operation, _ in DESCRIPTION.seen}
        check(not uncalled, f"the scenario does not call {sorted(uncalled)}")
    check(findings() == findings_before, f"the audit log has new findings: {findings() - findings_before}")


if __name__ == "__main__":
    run_scenario(globals())
