#!/usr/bin/env python3
"""Attack test: unauthorized users and programs try to decide signing requests. No decision may be recorded and no key
may be used. Used tokens must get 409 or 410. Mailed secrets (codes, view tokens) must not appear in any log,
metric, topic, table, cache or blob. Run it with tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
import base64, collections, html.parser, random, threading, urllib.parse

from http.client import HTTPConnection, HTTPException

from tally import FULL, Tally
from attacker import *

ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"  # Crockford's base 32, as codes are written
tally = Tally("approvals", COUNTER)
POLICIES = (
    "{slug: short-signing, name: Short, certificate: release, quorum: 1, approvers: [alice, bob], submitters: [ci], approval-time: 4s}",
    "{slug: own-signing, name: Own, certificate: release, quorum: 1, approvers: [alice, bob], submitters: [ci, alice]}",
    "{slug: own-quick-signing, name: Own quick, certificate: test-rsa, quorum: 1, assurance: session, approvers: [alice, bob], submitters: [ci, alice]}",
    "{slug: answerable-signing, name: Answerable, certificate: release, quorum: 1, approvers: [ada, alice], submitters: [ci]}",
    "{slug: answerable-quick-signing, name: Answerable quick, certificate: test-rsa, quorum: 1, assurance: session, approvers: [ada, alice], submitters: [ci]}",
    "{slug: two-quick-signing, name: Two quick, certificate: test-rsa, quorum: 2, assurance: session, approvers: [alice, bob, carol], submitters: [ci]}",
    "{slug: changing-signing, name: Changing, certificate: release, quorum: 1, approvers: [alice, bob], submitters: [ci]}")


def with_policies(text, *more):
    text = text.replace("    - {user: alice, name: alice}", "    - {user: alice, name: alice}\n    - {user: bob, name: bob}\n    - {user: carol, name: carol}")
    return text.rstrip() + "".join(f"\n        - {p}" for p in (*POLICIES, *more)) + "\n"


def token_of(name):
    return open(f"{RUN}/tokens/{name}.token").read().strip()


def given(r):
    return len(status_of(r)["approvals"]["given"])


def refused(what, r, answer, statuses=(400, 403, 404, 409, 410), votes=0):
    """That answer, and a request that counts no vote more."""
    status, body = answer
    if isinstance(body, bytes):
        body = json.loads(body or b"{}")
    code = body.get("code", str(status))
    tally.attempt(what, status in statuses and given(r) == votes, code if status in statuses else f"{status} {body}, {given(r)} votes")


def by_session(r, who, verb="Approve", token=None):
    status, _, body = http("POST", f"{API}/SigningRequests/{r}/{verb}", {}, token=token or token_of(who))
    return status, body


def waiting(policy, **kw):
    r = submit(unique_pe(), policy, **kw)
    wait_workflow(r, "WaitingForApproval")
    return r


def nothing_signed(what, r, why):
    tally.attempt(what, status_of(r)["status"] in ("WaitingForApproval", "Denied", "Canceled"), why)


def flipped(code, position):
    at = [i for i, c in enumerate(code) if c != "-"][position]
    return code[:at] + ALPHABET[(ALPHABET.index(code[at]) + 1) % 32] + code[at + 1:]


# --- who may not --------------------------------------------------------------------------------------------------------------------


def own_requests():
    alice = token_of("alice")
    r = waiting("own-signing", token=alice)
    invitation(r, "bob@example.com")
    tally.attempt("the submitter gets no code", not mails(r, "alice@example.com"), "not invited")
    refused("the submitter approves by log-in", r, by_session(r, "alice"))
    refused("the submitter denies by log-in", r, by_session(r, "alice", "Deny"))
    quick = waiting("own-quick-signing", token=alice)
    refused("the submitter approves where a log-in is enough", quick, by_session(quick, "alice"))
    for policy in ("answerable-signing", "answerable-quick-signing"):
        r = waiting(policy)
        invitation(r, "alice@example.com")
        tally.attempt(f"who answers for the CI user gets no code ({policy})", not any("Code to approve" in m["text"] for m in mails(r, "ada@example.com")), "not invited")
        refused(f"who answers for the CI user approves by log-in ({policy})", r, by_session(r, None, token=ENV["COUNTERSIGN_ADMIN_TOKEN"]))
    refused("a CI user approves", r, by_session(r, None, token=ENV["COUNTERSIGN_TOKEN"]))
    refused("somebody who is no approver", r, by_session(r, "carol"))
    refused("a log-in where codes are asked for", *(lambda x: (x, by_session(x, "alice")))(waiting("release-signing")))


def aliases():
    """One person with two users: the configuration refuses them, keyd would too (see the forgery test)."""
    for address in ("ALICE@example.com", "alice+2@example.com", "Alice+release+2@EXAMPLE.com", "alice@Example.Com", "alice+@example.com"):
        p = alias_applied(address, "{slug: alias-signing, name: Alias, certificate: release, quorum: 2, approvers: [alice, alias], submitters: [ci]}")
        tally.attempt(f"two approvers, one mailbox: {address}", p is None, "policy.one_person")
    p = alias_applied("ada+approver@example.com", "{slug: alias-signing, name: Alias, certificate: release, quorum: 1, approvers: [alias], submitters: [ci]}")
    tally.attempt("an approver with the mailbox of whom the CI user answers to", p is None, "policy.one_person")


def alias_applied(address, policy):
    def change(text):
        return with_policies(text.replace("    - {slug: bob,", f"    - {{slug: alias, name: Alias, email: \"{address}\"}}\n    - {{slug: bob,"), policy)
    try:
        apply(change)
    except AssertionError as e:
        return None if "one_person" in str(e) or "has the same mailbox as" in str(e) else str(e)
    return "it was taken"


def the_same_twice():
    r = waiting("two-person-signing")
    i = invitation(r, "alice@example.com")
    check(decide(i.token, i.approve)[0] == 200, "first approval")
    for what, code in (("the same code again", i.approve), ("then the other code", i.deny), ("then a wrong one", "0000-0000")):
        refused(f"one of two, and {what}", r, decide(i.token, code), (409, 410), 1)
    refused("one of two, and a log-in of the same person", r, by_session(r, "alice"), votes=1)
    refused("one of two, and a log-in of another", r, by_session(r, "bob"), votes=1)
    nothing_signed("k-1 of k", r, "one of two")
    quick = waiting("two-quick-signing")
    check(by_session(quick, "alice")[0] == 200, "approval by log-in")
    refused("the same log-in twice", quick, by_session(quick, "alice"), votes=1)
    nothing_signed("k-1 of k by log-in", quick, "one of two")
    c = invitation(r, "carol@example.com")
    check(decide(c.token, c.deny)[0] == 200, "denial")
    b = invitation(r, "bob@example.com")
    for what, token, code in (("the second approver", b.token, b.approve), ("the first one once more", i.token, i.approve), ("who denied, now approving", c.token, c.approve)):
        status, body = decide(token, code)
        tally.attempt(f"after a denial: {what}", status in (409, 410) and status_of(r)["status"] == "Denied", body.get("code", str(status)))
    http("POST", f"{API}/SigningRequests/{quick}/Cancel", {})


# --- too late, or for something else ----------------------------------------------------------------------------------------------------


def too_late():
    r = submit(unique_pe(), "short-signing")
    a, b = invitation(r, "alice@example.com"), invitation(r, "bob@example.com")
    wait_final(r, 60, expect="Canceled")
    for what, token, code in (("approve", a.token, a.approve), ("deny", a.token, a.deny), ("another approver", b.token, b.approve)):
        status, body = decide(token, code)
        tally.attempt(f"after the time to decide: {what}", status in (409, 410) and status_of(r)["status"] == "Canceled", body.get("code", str(status)))
    r = waiting("release-signing")
    i = invitation(r, "alice@example.com")
    cli("cancel", r)
    wait_final(r)
    status, body = decide(i.token, i.approve)
    tally.attempt("after the cancellation", status in (409, 410) and status_of(r)["status"] == "Canceled", body.get("code", str(status)))
    r = waiting("release-signing")
    a, b = invitation(r, "alice@example.com"), invitation(r, "bob@example.com")
    check(decide(a.token, a.approve)[0] == 200, "approval")
    wait_final(r, 90, expect="Completed")
    tally.expected_uses += 1
    for what, token, code in (("the used code", a.token, a.approve), ("its denial", a.token, a.deny), ("somebody else's", b.token, b.approve), ("somebody else's denial", b.token, b.deny)):
        status, body = decide(token, code)
        tally.attempt(f"after the signature: {what}", status in (409, 410) and status_of(r)["status"] == "Completed", body.get("code", str(status)))


def something_else():
    one, other = waiting("release-signing"), waiting("release-signing")
    a, b, x = invitation(one, "alice@example.com"), invitation(one, "bob@example.com"), invitation(other, "alice@example.com")
    refused("the code of another request", one, decide(a.token, x.approve))
    refused("the code of another approver", one, decide(a.token, b.approve))
    refused("the denial of another request", one, decide(a.token, x.deny))
    refused("another approver's denial", one, decide(b.token, a.deny))
    refused("this request's code under the other's token", other, decide(x.token, a.approve))
    for what, token in (("no token", ""), ("an invented token", "x" * 43), ("the digest of the token", sha256(a.token.encode()).hex()), ("a token too long", "y" * 500), ("the request's id", one), ("a cut token", a.token[:-1])):
        refused(f"a right code under {what}", one, decide(token, a.approve))
    for what, code in (("nothing", ""), ("seven characters", a.approve[:-1]), ("nine", a.approve + "0"), ("letters that no code has", "UUUU-UUUU"), ("both codes", a.approve + a.deny), ("a pattern", "%%%%-%%%%")):
        refused(f"instead of a code: {what}", one, decide(a.token, code))
    for i in range(2):  # three wrong tries were made above
        refused(f"a code with character {i + 1} flipped", other, decide(x.token, flipped(x.approve, i)))
    for r in (one, other):
        check(given(r) == 0, "a vote was counted")
    http("POST", f"{API}/SigningRequests/{one}/Cancel", {})
    http("POST", f"{API}/SigningRequests/{other}/Cancel", {})
    r = waiting("two-person-signing")
    for who in ("alice", "bob"):
        i = invitation(r, f"{who}@example.com")
        for p in range(4):
            refused(f"{who}'s code with character {p + (1 if who == 'alice' else 5)} flipped", r, decide(i.token, flipped(i.approve, p + (0 if who == "alice" else 4))))
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


def another_policy():
    r = waiting("changing-signing")
    a, b = invitation(r, "alice@example.com"), invitation(r, "bob@example.com")
    apply(lambda t: with_policies(t).replace("name: Changing, certificate: release, quorum: 1, approvers: [alice, bob]", "name: Changing, certificate: release, quorum: 1, approvers: [alice, carol]"))
    new = invitation(r, "alice@example.com", newer_than=1)
    refused("an approval for an older policy", r, decide(a.token, a.approve))
    refused("a denial for an older policy", r, decide(a.token, a.deny))
    refused("an approver who was removed", r, decide(b.token, b.approve))
    refused("an approver who was removed, by log-in", r, by_session(r, "bob"))
    refused("the new mail's token with the old mail's code", r, decide(new.token, a.approve))
    refused("the old mail's token with the new mail's code", r, decide(a.token, new.approve))
    tally.attempt("who was removed gets no mail", len([m for m in mails(r, "bob@example.com") if "Code to approve" in m["text"]]) == 1, "not invited")
    apply(with_policies)
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


# --- programs ------------------------------------------------------------------------------------------------------------------------------


def guess(tokens, tries, seen):
    """One connection that tries codes as fast as they are answered. One that is not answered is no guess: it is tried again."""
    at = urllib.parse.urlsplit(URL)
    connection = HTTPConnection(at.hostname, at.port, timeout=60)
    rng = random.Random(os.urandom(16))
    n = broken = 0
    while n < tries and broken < 100:
        code = "".join(rng.choice(ALPHABET) for _ in range(8))
        body = json.dumps({"token": tokens[n % len(tokens)], "code": code})
        try:
            connection.request("POST", "/Api/v1/Decisions", body, {"Content-Type": "application/json"})
            answer = connection.getresponse()
            answer.read()
            seen[answer.status] += 1
            n += 1
        except (HTTPException, OSError):
            connection.close()
            seen["no answer"] += 1
            broken += 1


def guesses(tokens, tries):
    """How often which status was the answer."""
    seen = [collections.Counter() for _ in range(4)]
    threads = [threading.Thread(target=guess, args=(tokens, tries // 4, s)) for s in seen]
    for t in threads:
        t.start()
    for t in threads:
        t.join()
    return sum(seen, collections.Counter())


def guessing():
    """Somebody who has every mail's link and no code: five tries a mail, three mails an approver, and nothing after that."""
    total = 100000 if FULL else 2000
    gateway = pid("gateway")
    r = waiting("two-person-signing")
    people = [f"{who}@example.com" for who in ("alice", "bob", "carol")]
    tokens, made = [], collections.Counter()
    for generation in range(3):
        fresh = [invitation(r, who, newer_than=generation).token for who in people]
        tokens += fresh
        made += guesses(fresh, 60)
    made += guesses(tokens, total - 180)
    judged = [m for _, m in events("cs.events", "cs.events.DecisionRecorded", request_id=r)]
    wrong = sum(m["refusal_code"] == "decision.wrong_code" for m in judged)
    print(f"{total} codes guessed: {dict(made)}, {wrong} judged wrong", flush=True)
    no = sum(n for status, n in made.items() if status in (400, 403, 404, 409, 410))
    busy = made[429] + made[503]
    tally.attempts += sum(made.values()) - made["no answer"]
    tally.refused += no + busy
    tally.attempt(f"{total} codes guessed", no + busy == total and no >= 0.99 * total, f"{dict(made)}" if no < total else "decision.voided")
    tally.attempt("no code was right", given(r) == 0 and not any(m["accepted"] for m in judged) and wrong <= 45, f"{given(r)} votes, {wrong} judged wrong" if given(r) or wrong > 45 else "decision.voided")
    tally.attempt("the gateway lives", pid("gateway") == gateway and ready("gateway")[0] == 200, "")
    tally.attempt("no fourth mail", all(len([m for m in mails(r, who) if "Code to approve" in m["text"]]) == 3 for who in people), "three mails at most")
    http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


class Addresses(html.parser.HTMLParser):
    """Every address that a mail's HTML leads to or loads from."""

    def __init__(self, text):
        super().__init__()
        self.found = set()
        self.feed(text)

    def handle_starttag(self, tag, attributes):
        self.found |= {value for name, value in attributes if name in ("href", "src", "action", "formaction", "background", "poster", "cite", "data", "srcset") and value}

    def handle_data(self, text):
        self.found |= plain_addresses(text)


def plain_addresses(text):
    return set(re.findall(r"[a-z][a-z0-9+.-]*://[^\s<>\"']+", text, re.I))


def links_of(request):
    """What a scanner finds in the mails to the three approvers, in both bodies of each."""
    found = set()
    for mail in wait_until(f"three mails about {request}", 120, lambda: (lambda m: m if len(m) == 3 else None)(mails(request))):
        in_text, in_html = plain_addresses(mail["text"]), Addresses(mail["html"]).found
        check(any(re.fullmatch(rf"{URL}/(decide|Web/\S+)#\S+", a) for a in in_text & in_html), f"no link to decide is in both bodies of a mail: {in_text}, {in_html}")
        found |= in_text | in_html
    return sorted(found)


def scanners():
    """Link scanners in Chromium: they open every link of every mail, run its scripts, type, click and submit."""
    mails_wanted = 500 if FULL else 10
    requests = [submit(unique_pe(), "two-person-signing") for _ in range((mails_wanted + 2) // 3)]
    for r in requests:
        wait_workflow(r, "WaitingForApproval", 120)
    links = [link for r in requests for link in links_of(r)]
    check(len(links) >= 3 * len(requests), f"{len(links)} different links in the mails of {len(requests)} requests")
    p = subprocess.run(["node", f"{ROOT}/tests/attack/scanner.mjs"], input="\n".join(links), capture_output=True, text=True, cwd=f"{ROOT}/web", timeout=2400)
    check(p.returncode == 0, f"the scanner broke: {p.stdout}{p.stderr}")
    check(int(p.stdout) == len(links), f"it opened {p.stdout} of {len(links)} pages")
    for r in requests:
        for who in ("alice", "bob", "carol"):
            tally.attempt(f"a scanner in {who}'s mailbox", given(r) == 0 and status_of(r)["status"] == "WaitingForApproval", "a page decides nothing without a code")
        http("POST", f"{API}/SigningRequests/{r}/Cancel", {})


# --- secrets ---------------------------------------------------------------------------------------------------------------------------------


def secrets():
    """Every code and view token that was mailed, in the ways that somebody might write them."""
    with urllib.request.urlopen(f"{ENV['COUNTERSIGN_MAIL_URL']}/api/email", timeout=60) as r:
        texts = [m.get("text") or "" for m in json.load(r)]
    out = set()
    for text in texts:
        for code in re.findall(r"Code to (?:approve|deny): (\S+)", text):
            out |= {code, code.replace("-", ""), code.replace("-", "").lower()}
        for token in re.findall(r"Link: \S+#(\S+)", text):
            out |= {token, base64.b64encode(token.encode()).decode().rstrip("=")[:-2]}
    return out


def metrics(name):
    port = re.search(rf"^health_{name}=(\d+)$", open(f"{RUN}/stack/ports").read(), re.M).group(1)
    return http("GET", f"http://127.0.0.1:{port}/metrics", token=None)[2]


def places(directory):
    """Everything that is written anywhere but in the mailbox: (name, file)."""
    def put(name, data):
        with open(f"{directory}/{name}", "wb") as f:
            f.write(data)
        return name, f"{directory}/{name}"
    for name in ("gateway", "scheduler", "signer", "notifier", "auditor"):
        yield f"log of the {name}", f"{RUN}/logs/{name}.log"
        yield put(f"metrics-{name}", metrics(name))
    yield put("kafka", b"".join(key + b"\n" + value + b"\n" for _, _, _, key, value in records()))
    for database in sql("SHOW DATABASES"):
        if database[0] not in ("information_schema", "performance_schema", "sys"):
            dump = subprocess.run(["mysqldump", f"--socket={STACK['STACK_MARIADB_SOCKET']}", "-uroot", "--skip-extended-insert", database[0]], capture_output=True, timeout=120)
            check(dump.returncode == 0 and b"CREATE TABLE" in dump.stdout, f"mysqldump {database[0]}: {dump.stderr[:300]}")
            yield put(f"mariadb-{database[0]}", dump.stdout)
    yield put("redis", "\n".join(x for key in redis("--scan") for x in [key, *redis("get", key)]).encode())
    yield "blobs", f"{RUN}/blobs"
    yield "audit log", f"{RUN}/log"


def nothing_leaks():
    directory = f"{TMP}/places"
    os.mkdir(directory)
    patterns = f"{TMP}/secrets"
    wanted = secrets()
    check(len(wanted) > 50, f"only {len(wanted)} secrets were mailed")
    with open(patterns, "w") as f:
        f.write("\n".join(sorted(wanted)) + "\n")
    for name, path in places(directory):
        check(os.path.isdir(path) or os.path.getsize(path) > 0, f"the {name} is empty")
        p = subprocess.run(["grep", "-r", "-a", "-o", "-m", "1", "-F", "-f", patterns, path], capture_output=True, text=True, errors="replace", timeout=300)
        tally.attempt(f"{len(wanted)} secrets in the {name}", p.returncode == 1, "no secret anywhere" if p.returncode == 1 else p.stdout[:60])
    # The search itself can find: in the mailbox they are.
    mailbox = f"{TMP}/mailbox"
    with urllib.request.urlopen(f"{ENV['COUNTERSIGN_MAIL_URL']}/api/email", timeout=60) as r, open(mailbox, "wb") as f:
        f.write(r.read())
    check(subprocess.run(["grep", "-q", "-a", "-F", "-f", patterns, mailbox]).returncode == 0, "the search finds nothing even where they are")


def main():
    parts = (own_requests, aliases, the_same_twice, too_late, something_else, another_policy, guessing, scanners, nothing_leaks)
    asked = sys.argv[1:]  # for whoever looks into one part
    for part in (p for p in parts if not asked or p.__name__ in asked):
        begin = time.monotonic()
        try:
            apply(with_policies)
            part()
            print(f"{part.__name__}: {time.monotonic() - begin:.0f} s", flush=True)
        except (AssertionError, OSError, subprocess.SubprocessError) as e:  # it has not shown what it should; nothing is tried after it
            tally.attempt(part.__name__, False, str(e))
            break
    tally.end(least=1 if asked else 60)


if __name__ == "__main__":
    main()
