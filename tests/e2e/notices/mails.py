#!/usr/bin/env python3
"""Tests that each mail is sent once and on time, even while components are unavailable or busy.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import contextlib
import json
import os
import re
import subprocess
import sys
import threading
import time
import urllib.request
import uuid

from api.accounts import apply_policies, person
from world import (
    API,
    ENV,
    ORG,
    ROOT,
    RUN,
    STACK,
    TMP,
    URL,
    apply,
    approve,
    check,
    cli,
    http,
    invitation,
    mails,
    run_scenario,
    session,
    sql,
    stack,
    start,
    status_of,
    stop,
    submit,
    unique_pe,
    wait_final,
    wait_until,
)

sys.path[:0] = [f"{ROOT}/tests/faults", f"{ROOT}/tests/attack"]
import wire  # noqa: E402
from attacker import events, header, hexed, opened, seal  # noqa: E402
from mail_relay import BUSY, WELL, Relay  # noqa: E402


class Notifier:
    """The installation's, started by hand behind a relay that we command."""

    def __init__(self, relay):
        self.relay, self.process = relay, None
        with open(f"{RUN}/stack/ports") as f:
            self.port = re.search(r"^health_notifier=(\d+)$", f.read(), re.M).group(1)

    def start(self):
        env = {k: v for k, v in os.environ.items() if not k.startswith("COUNTERSIGN_")}
        with open(f"{RUN}/logs/notifier.log", "a") as log:
            self.process = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign-notifier", "--config", f"{RUN}/config/notifier.yaml", f"--health.listen=127.0.0.1:{self.port}",
                                             f"--smtp.url=smtp://127.0.0.1:{self.relay.port}", "--kafka.session_timeout=3s"], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=env)
        wait_until("the notifier is ready", 60, lambda: answer("readyz")[0] == 200)

    def kill(self):
        self.process.kill()
        self.process.wait()


def answer(page):
    with open(f"{RUN}/stack/ports") as f:
        port = re.search(r"^health_notifier=(\d+)$", f.read(), re.M).group(1)
    try:
        status, _, body = http("GET", f"http://127.0.0.1:{port}/{page}", token=None)
        return status, body.decode()
    except OSError:
        return 0, ""


def faults():
    """What readiness complains of, by part."""
    return dict(re.findall(r"^NOT (\w+): (.*)$", answer("readyz")[1], re.M))


@contextlib.contextmanager
def behind_a_relay():
    with Relay(int(STACK["COUNTERSIGN_SMTP_URL"].rsplit(":", 1)[1])) as relay:
        stop("notifier")
        notifier = Notifier(relay)
        notifier.start()
        try:
            yield relay, notifier
        finally:
            for part in ("mariadb", "kafka"):
                stack("up", part)
            notifier.process.terminate()
            notifier.process.wait(60)
            start("notifier")


def states(request):
    return sorted(row[0] for row in sql(f"SELECT state FROM deliveries WHERE request_id='{request}'"))


def looks():
    """How often the notifier has asked its database something."""
    return int(re.search(r'^cs_database_seconds_count\{operation="read"\} (\d+)$', answer("metrics")[1], re.M).group(1))


def as_after_a_minute(request):
    """Every claim has lapsed, and the notifier has looked again: what it would send a second time has left."""
    sql(f"UPDATE deliveries SET claimed_until_ms=0 WHERE request_id='{request}'")
    seen = looks()
    wait_until("the notifier looks again, some times", 60, lambda: looks() > seen + 6)


def once(request, people):
    count = {a: len(mails(request, f"{a}@example.com")) for a in people}
    check(set(count.values()) == {1}, f"mails of {request}: {count}")


def reported(request):
    return events("cs.notices", "cs.notices.DeliveryReported", request_id=request)


def mails_once_while_kafka_is_away():
    """It left; that Kafka cannot hear of it is no reason to send it again, nor is a death meanwhile."""
    with behind_a_relay() as (relay, notifier):
        relay.mood = BUSY
        request = submit(unique_pe(), "release-signing")
        wait_until("both mails were tried", 60, lambda: relay.times >= 2 and len(states(request)) == 2)
        stack("down", "kafka")
        relay.mood = WELL
        wait_until("both mails arrive", 60, lambda: len(mails(request)) == 2)
        wait_until("neither is to be sent any more", 30, lambda: "\ncs_notifier_mails_waiting 0\n" in answer("metrics")[1])
        as_after_a_minute(request)
        once(request, ("alice", "bob"))
        said = wait_until("readiness says that reports wait", 60, lambda: (lambda f: f if "reports" in f else None)(faults()))
        check(not {"mariadb", "mails", "smtp"} & set(said), f"others are blamed for Kafka: {said}")
        notifier.kill()
        stack("up", "kafka")
        notifier.start()
        wait_until("what became of them is told", 60, lambda: states(request) == ["done", "done"])
        once(request, ("alice", "bob"))
        told = reported(request)
        check(len({m["delivery_id"] for _, m in told if m["delivered"]}) == 2 and all(m["delivered"] for _, m in told), f"reports: {[m for _, m in told]}")


def mails_once_when_the_database_dies_meanwhile():
    """The relay has the mail, and its answer finds no database: it is written down when that is back, before anything else leaves."""
    with behind_a_relay() as (relay, _):
        submitted, here, gone_on = threading.Event(), threading.Event(), threading.Event()

        def arrived():
            if submitted.wait(30) and mails(request):  # mails of other requests pass
                here.set()
                gone_on.wait(25)
        relay.arrived = arrived
        request = submit(unique_pe(), "release-signing")
        submitted.set()
        check(here.wait(60), "no mail arrived")
        stack("down", "mariadb")
        gone_on.set()
        wait_until("the mail is through", 60, lambda: mails(request))
        wait_until("it misses the database", 60, lambda: "mariadb" in faults())
        check(len(mails(request)) == 1, "more left although nobody could write it down")
        stack("up", "mariadb")
        wait_until("both mails left and were told of", 90, lambda: states(request) == ["done", "done"])
        as_after_a_minute(request)
        once(request, ("alice", "bob"))


def readiness_reports_an_unreadable_manifest():
    """A manifest that cannot be read: readiness says so, and neither blames the database nor the relay."""
    with behind_a_relay() as (relay, _):
        relay.mood = BUSY
        request = submit(unique_pe(), "release-signing")
        wait_until("a mail was tried", 60, lambda: relay.times >= 1)
        manifest = newest_manifest()
        os.rename(manifest, f"{manifest}.away")
        try:
            said = wait_until("readiness says what is wrong", 60, lambda: (lambda f: f if "blobs" in f else None)(faults()))
            check("manifests/" in said["blobs"] and "No such file" in said["blobs"] and not {"mariadb", "mails"} & set(said), said)
        finally:
            os.rename(f"{manifest}.away", manifest)
        relay.mood = WELL
        wait_until("both mails arrive", 90, lambda: len(mails(request)) == 2)
        wait_until("ready again", 30, lambda: answer("readyz")[0] == 200)


def newest_manifest():
    directory = f"{RUN}/blobs/manifests"
    return max((f"{directory}/{f}" for f in os.listdir(directory)), key=os.path.getmtime)


class Hashes:
    """Builds that sign hashes, 16 at a time, for as long as a 'with' block lasts."""

    def __enter__(self):
        token = f"{TMP}/token"
        with open(os.open(token, os.O_CREAT | os.O_WRONLY | os.O_TRUNC, 0o600), "w") as f:
            f.write(ENV["COUNTERSIGN_TOKEN"])
        self.body = json.dumps({"SignatureAlgorithm": "Ecdsa", "Base64EncodedHash": "HASH", "ProjectSlug": "hello", "SigningPolicySlug": "test-signing-p256"})
        self.words = [f"{os.environ['COUNTERSIGN_BUILD']}/bin/bench-load", f"{API}/SigningRequests/SignHash", token, self.body, "16", "3"]
        self.before, self.over = signed(), threading.Event()
        self.thread = threading.Thread(target=self.sign)
        self.thread.start()
        return self

    def sign(self):
        while not self.over.is_set():
            subprocess.run(self.words, capture_output=True, timeout=100)

    def done(self):
        return signed() - self.before

    def __exit__(self, *_):
        self.over.set()
        self.thread.join()


def lag():
    """Events that the notifier has not read."""
    return sum(int(n) for n in re.findall(r'^cs_consumer_lag\{topic="cs.events",[^}]*\} (\d+)$', answer("metrics")[1], re.M))


def hashes_cost_the_notifier_nothing():
    """Nobody is mailed about them: their events are read without a question to the database, so that no mail waits behind them."""
    wait_until("all is read", 60, lambda: lag() == 0)
    began, seen = time.monotonic(), looks()
    with Hashes() as hashes:
        wait_until("200 hashes are signed", 120, lambda: hashes.done() >= 200)
    wait_until("all is read again", 60, lambda: lag() == 0)
    asked, idle = looks() - seen, time.monotonic() - began + 10  # it looks for due mails and reports all the time
    check(asked < hashes.done() / 2 + idle, f"{asked} questions to the database for {hashes.done()} hashes")


def mails_in_time_while_hashes_are_signed():
    """2,000 hashes on their way to their signatures, and an approver hears of a request as if there were none: nine mails in ten within 2 s of their invitation."""
    late, end = [], time.monotonic() + 200
    with Hashes() as hashes:
        while hashes.done() < 2000 and time.monotonic() < end:
            request = submit(unique_pe(), "release-signing")
            wait_until("the approvers' mails", 120, lambda r=request: len(mails(r)) == 2)
            issued = max(m["header"]["occurred_at_ms"] for _, m in events("cs.events", "cs.events.InvitationIssued", request_id=request))
            late.append(max(os.path.getmtime(m["source"]) for m in mails(request)) - issued / 1000)
    print(f"{hashes.done()} hashes signed; seconds from an invitation to its mail: {', '.join(f'{s:.1f}' for s in late)}", flush=True)
    check(sorted(late)[len(late) * 9 // 10 - 1] < 2, f"more than one mail in ten took longer than 2 s: {late}")


def signed():
    return int(sql("SELECT COUNT(*) FROM final_states")[0][0])


def about(words, to, reason):
    """Mails with this subject that tell of this drill's freeze."""
    with urllib.request.urlopen(f"{ENV['COUNTERSIGN_MAIL_URL']}/api/email", timeout=10) as r:
        return [m for m in json.load(r) if words in m["subject"] and reason in m["text"] and any(a["address"] == f"{to}@example.com" for a in m["to"])]


def freeze(policy, reason):
    cli("freeze", "policy", f"hello/{policy}", "--reason", reason, token=ENV["COUNTERSIGN_ADMIN_TOKEN"])


def thaw(policy):
    cli("thaw", "policy", f"hello/{policy}", "--reason", "the drill is over", token=ENV["COUNTERSIGN_ADMIN_TOKEN"])


def mails_about_requests_held_by_a_freeze():
    """A policy is frozen: in half a minute administrators hear what stands still and how it goes on, and whoever answers for the build that its file waits; an approver reads it beside
    the codes. Each of them once, also after a restart. After the thaw the file is signed."""
    name = uuid.uuid4().hex[:8]
    drill, policy = f"drill {name}", f"held-{name}"
    apply_policies(f"slug: {policy}, name: Held {name}, certificate: test-rsa, quorum: 1, approvers: [alice, bob], submitters: [ci], assurance: session")
    eve, _, _ = person(["certificate-administrator"], "Eve Certificates")  # who can sign in
    r = submit(unique_pe(), policy)
    invitation(r, "alice@example.com")
    freeze(policy, f"{drill}\nCode to approve: AAAA-AAAA <b>now</b>")
    try:
        def mail(words, to):
            return wait_until(f"'{words}' to {to}", 30, lambda: about(words, to, drill))[-1]
        said = re.sub(r"\s+", " ", mail(f"Frozen: signing policy Hello / Held {name}", "ada")["text"])
        for words in (f"frozen by ada: {drill}<U+000A>Code to approve", "On hold: 1 request ", f"Signing policy: Hello / Held {name}", f"countersign thaw policy hello/{policy}", "Frozen by: Ada Administrator (ada)"):
            check(words in said, f"administrators do not hear '{words}': {said}")
        link = re.search(r"(?m)^Link: (\S+)\r?$", mail("Frozen: ", eve)["text"])
        check(link and link.group(1) == f"{URL}/stop/policy/hello/{policy}", f"{link}")
        held = mail("On hold: 1 signing request (", "ada")  # she answers for the build server
        text = re.sub(r"\s+", " ", held["text"])
        check(f"1 signing request on hold because signing is frozen: > frozen by ada: {drill}" in text and f"hello.exe (Hello / Held {name}), submitted by Build server (ci), expires on " in text and "<b>now" not in held["html"], text)
        cli("requests", "resend", r)
        asked = mail("Approval required", "alice")
        check(re.search(rf"^Signing is on hold \(frozen by ada: {drill}.*\)\. You can still approve or deny", asked["text"], re.M) and len(re.findall("(?m)^Code to approve", asked["text"])) == 1, asked["text"])
        stop("notifier")
        start("notifier")
        check(approve(r, session("alice"))[0] == 200, "her decision does not count")
        wait_until("the file waits for the thaw alone", 60, lambda: status_of(r).get("waiting", {}).get("code") == "keys.frozen")
        check("is signed automatically after the freeze is lifted" in mail("Approved", "ada")["text"] and "signed now" not in mail("Approved", "ada")["text"], "it is approved, and not signed now")
    finally:
        thaw(policy)
    wait_final(r, expect="Completed")
    check("unfrozen by ada: the drill is over" in mail(f"Unfrozen: signing policy Hello / Held {name}", "ada")["text"], "who thawed it")
    count = [len(about(words, "ada", drill)) for words in ("Frozen: ", "On hold: ", "Unfrozen: ")]
    check(count == [1, 1, 1], f"mails: {count}")


def mails_advice_after_a_revocation():
    """A token is revoked, and a policy's revision revokes those before it, while files wait for a thaw: whoever answers for the build is mailed why nothing is signed, and what to do now."""
    doomed = f"doomed-{uuid.uuid4().hex[:8]}"

    def token(revoked=""):
        return lambda t: t.replace("- {user: ci, name: ci}", f"- {{user: ci, name: ci}}\n    - {{user: ci, name: {doomed}{revoked}}}", 1)
    apply(token())
    of_token, of_revision = submit(unique_pe(), token=session(doomed)), submit(unique_pe(), "beta-signing")
    wait_final(of_token, expect="Completed")
    of_token = submit(unique_pe(), "beta-signing", token=session(doomed))
    for r in (of_token, of_revision):
        invitation(r, "alice@example.com")
    freeze("beta-signing", "what was revoked")
    try:
        for r in (of_token, of_revision):
            check(approve(r, session("alice"))[0] == 200, "her decision does not count")
            wait_until("it waits for the thaw alone", 60, lambda r=r: status_of(r).get("waiting", {}).get("code") == "keys.frozen")
        apply(lambda t: token(", revoked: true")(t).replace("{slug: beta-signing, name: Beta signing,", "{slug: beta-signing, name: Beta signing (anew), revokes-older: true,"))
    finally:
        thaw("beta-signing")
    try:
        for r, code, words in ((of_token, "keys.token_revoked", "submit it again with a valid API token"), (of_revision, "keys.policy_revoked", "The current policy will apply")):
            s = wait_final(r, expect="Failed")
            check(s["failure"]["code"] == code, f"{s['failure']}")
            failed = wait_until("ada hears of it", 60, lambda r=r: [m for m in mails(r, "ada@example.com") if m["subject"].startswith("[Countersign] Failed: ")])
            check(words in re.sub(r"\s+", " ", failed[0]["text"]), failed[0]["text"])
    finally:
        apply(str)


def sends_no_mail_for_old_freezes():
    """What was frozen before there were such mails is no news, nor is what a restored database has forgotten that it told."""
    old, told = (f"drill {uuid.uuid4().hex[:8]}" for _ in range(2))
    stop("notifier")
    sql("DELETE FROM notices WHERE notice_id='freezes'")  # as the version before left it
    freeze("test-signing-p256", old)
    start("notifier")
    try:
        wait_until("freezes are looked for", 60, lambda: sql("SELECT COUNT(*) FROM notices WHERE notice_id='freezes'") == [["1"]])
        freeze("beta-signing", told)
        wait_until("ada hears of the new one", 30, lambda: about("Frozen: ", "ada", told))
        wait_until("Kafka knows", 30, lambda: sql("SELECT COUNT(*) FROM deliveries WHERE kind='frozen' AND state<>'done' AND state<>'failed'") == [["0"]])
        stop("notifier")
        sql("DELETE FROM deliveries WHERE kind='frozen'")
        sql("DELETE FROM notices WHERE notice_id NOT IN ('freezes', 'roles', 'changes', 'drafts') AND notice_id NOT IN (SELECT event_id FROM config_revisions WHERE kind<>8)")
        sql("UPDATE consumed_offsets SET next_offset=0 WHERE topic='notifier:cs.notices'")
        start("notifier")
        wait_until("it has looked at the freeze again", 60, lambda: sql("SELECT COUNT(*) FROM notices JOIN config_revisions ON event_id=notice_id WHERE kind=8") != [["0"]])
        wait_until("no such mail waits", 30, lambda: sql("SELECT COUNT(*) FROM deliveries WHERE kind='frozen' AND state='due'") == [["0"]])
    finally:
        thaw("beta-signing")
        thaw("test-signing-p256")
    wait_until("ada hears of the thaw", 40, lambda: about("Unfrozen: ", "ada", told))
    check(len(about("Frozen: ", "ada", told)) == 1, "she is told again")
    check(not about("Frozen: ", "ada", old), "she is told of what was frozen before")


def protect(spki_sha256):
    """Makes the key with this digest a Protected key, and waits until the notifier has the new trust registry."""
    def reloads():
        with open(f"{RUN}/logs/notifier.log") as log:
            return log.read().count("event=trust.changed")
    before = reloads()
    subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign", "trust", "protect", f"key-{spki_sha256[:8]}", "--directory", f"{RUN}/trust", "--spki-sha256", spki_sha256, "--pool", "default",
                    "--organization-id", ORG], env={"COUNTERSIGN_ROOT_PASSPHRASE_FILE": ENV["COUNTERSIGN_ROOT_PASSPHRASE_FILE"]}, check=True, capture_output=True)
    wait_until("the notifier loads the new trust registry", 60, lambda: reloads() > before)


def sends_no_mail_for_a_forged_thaw():
    """Whoever writes the database and has a gateway's key invents the thaw of a protected key, without administrators' signatures: nobody is told that it was thawed."""
    drill, key = f"drill {uuid.uuid4().hex[:8]}", os.urandom(32).hex()
    protect(key)
    cli("freeze", "key", key, "--reason", drill, token=ENV["COUNTERSIGN_ADMIN_TOKEN"])
    said = wait_until("ada hears of the freeze", 30, lambda: about("Frozen: ", "ada", drill))[0]["text"]
    check("2 administrators must each sign" in said and f"countersign thaw key {key} --export" in said, said)
    entity, revision, envelope = sql(f"SELECT entity_id, revision, HEX(envelope) FROM config_revisions WHERE kind=8 AND slug='{key}'")[0]
    change = opened(bytes.fromhex(envelope))[1]
    body = wire.encode("cs.config.Freeze", wire.decode("cs.config.Freeze", change["body"]) | {"thawed": True, "revision": int(revision) + 1})
    thawed = {k: v for k, v in change.items() if k != "header"} | {"revision": int(revision) + 1, "body": body, "header": header("cs.config.ConfigChanged", entity, "cs.config", "gateway")}
    event = thawed["header"]["event_id"]
    sql(f"UPDATE config_revisions SET is_head=NULL WHERE entity_id='{entity}'; INSERT INTO config_revisions SELECT entity_id, revision+1, organization_id, kind, slug, parent_id, {hexed(body)}, "
        f"{hexed(seal('cs.config.ConfigChanged', thawed))}, '{event}', FALSE, TRUE, created_at_ms FROM config_revisions WHERE entity_id='{entity}'")
    try:
        wait_until("the notifier has looked at it", 60, lambda: sql(f"SELECT COUNT(*) FROM notices WHERE notice_id='{event}'") == [["1"]])
    finally:
        sql(f"DELETE FROM config_revisions WHERE event_id='{event}'; UPDATE config_revisions SET is_head=TRUE WHERE entity_id='{entity}'")
    check(sql(f"SELECT DISTINCT kind FROM deliveries WHERE request_id='{entity}'") == [["frozen"]], "a thaw is told that does not count")


def status_names_what_does_not_run():
    def status():
        p = subprocess.run([f"{ROOT}/quickstart", "status"], capture_output=True, text=True, timeout=60)
        return p.returncode, p.stdout + p.stderr
    code, said = status()
    check(code == 0 and "not running" not in said, f"exit {code}: {said}")
    stop("notifier")
    try:
        code, said = status()
        check(code == 3 and "not running: countersign-notifier;" in said, f"exit {code}: {said}")
    finally:
        start("notifier")


if __name__ == "__main__":
    run_scenario(globals())
