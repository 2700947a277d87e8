#!/usr/bin/env python3
"""Tests user accounts: invitation, sign-in, approvals that need more than a mailbox, and rejected sign-in attempts.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import base64
import ctypes
import hashlib
import hmac
import json
import os
import pathlib
import re
import struct
import subprocess
import threading
import time
import urllib.request
import uuid

from support.passkey import touch_every_passkey_route
from world import (
    API,
    ENV,
    ORG,
    ROOT,
    RUN,
    STACK,
    TMP,
    URL,
    check,
    cli,
    decide,
    download,
    extra_gateway,
    http,
    invitation,
    multipart,
    osslsigncode_accepts,
    run_scenario,
    session,
    sql,
    stack,
    submit,
    unique_pe,
    wait_final,
    wait_until,
    wait_workflow,
)

ADMIN = ENV["COUNTERSIGN_ADMIN_TOKEN"]
PASSWORD = "three words apart"


def totp(secret, ago=0):
    """Returns the code that an authenticator showed 'ago' steps before now. This is an independent implementation of
    RFC 6238."""
    mac = hmac.new(base64.b32decode(secret), struct.pack(">Q", int(time.time()) // 30 - ago), hashlib.sha1).digest()
    at = mac[-1] & 15
    return f"{(struct.unpack('>I', mac[at:at + 4])[0] & 0x7fffffff) % 1000000:06d}"


def mails_about(to, words):
    with urllib.request.urlopen(f"{ENV['COUNTERSIGN_MAIL_URL']}/api/email", timeout=10) as r:
        return [m for m in json.load(r) if words in m["subject"] and any(a["address"] == to for a in m["to"])]


def mailed_link(to, words, newer_than=0):
    """Waits for a matching mail, and returns the link in the newest one."""
    def ask():
        return (lambda found: found if len(found) > newer_than else None)(mails_about(to, words))
    text = wait_until(f"a mail '{words}' to {to}", 60, ask)[-1]["text"].replace("\r", "")
    return re.search(r"^Link: \S+#(\S+)$", text, re.M).group(1)


class Browser:
    """A client with a cookie jar, which calls the API as the web application does."""
    def __init__(self, url=URL):
        self.url, self.cookie, self.proof = url, None, None

    def call(self, method, path, body=None, proof=True, code=200, headers=None):
        h = dict(headers or {}, **({"Cookie": self.cookie} if self.cookie else {}), **({"X-CSRF-Token": self.proof} if proof and self.proof else {}))
        status, got, answer = http(method, f"{self.url}/Api/v1/{path}", body, h, token=None)
        if got.get("Set-Cookie"):
            self.cookie = got["Set-Cookie"].split(";")[0]
            self.set_cookie = got["Set-Cookie"]
        answer = json.loads(answer)
        self.proof = answer.get("csrfToken") or answer.get("me", {}).get("csrfToken") or self.proof
        check(status == code, f"{method} {path}: {status}, expected {code}: {answer}")
        return answer

    def sign_in(self, address, password=PASSWORD, expect=200, **more):
        return self.call("POST", "Sessions", {"address": address, "password": password, **more}, code=expect)


def person(roles=(), name="Petra Person"):
    """Invites a new user by mail and sets a password. Returns (slug, address, id)."""
    slug = f"p{uuid.uuid4().hex[:10]}"
    status, _, body = http("POST", f"{API}/Users", {"slug": slug, "name": name, "email": f"{slug}@example.com", "roles": list(roles)}, token=ADMIN)
    check(status == 201 and "invitedUntil" in json.loads(body), f"a new user: {status} {body}")
    token = mailed_link(f"{slug}@example.com", "You are invited to Hello Software")
    who = Browser().call("POST", "Accounts/Link", {"token": token})
    check(who["name"] == name and who["invitation"] and not who["secondFactor"], f"the link says {who}")
    Browser().call("POST", "Accounts/Link", {"token": token, "password": PASSWORD})
    Browser().call("POST", "Accounts/Link", {"token": token, "password": PASSWORD + "!"}, code=403)  # once
    return slug, f"{slug}@example.com", json.loads(body)["userId"]


def with_authenticator(address):
    b = Browser()
    b.sign_in(address)
    secret = b.call("POST", "Me/SecondFactor", {})["secret"]
    check(b.call("PUT", "Me/SecondFactor", {"code": "000 000"}, code=400)["code"] == "second_factor.code", "a wrong code")
    b.used = totp(secret)
    done = b.call("PUT", "Me/SecondFactor", {"code": b.used})
    check(len(done["recoveryCodes"]) == 10 and done["me"]["session"]["strong"], f"{done}")
    return b, secret, done["recoveryCodes"]


def touch_every_account_route():
    """Each once, so that its answer is held against the description."""
    _, address, user = person()
    b, _, recovery = with_authenticator(address)
    for path in ("Me", "Sessions", "Providers", f"{ORG}/Projects", f"{ORG}/SigningPolicies"):
        b.call("GET", path)
    b.call("PUT", "Me", {"name": f"{address} himself"})
    touch_every_passkey_route(b, user)
    b.call("PUT", "Me/Settings", {"timeZone": "Europe/Vienna"})
    b.call("POST", "Me/SecondFactor/Remove", {"code": recovery[0]})
    b.call("PUT", "Me/Password", {"password": PASSWORD, "newPassword": PASSWORD + "!"})
    b.call("POST", "Accounts/Reset", {"address": "nobody@example.com"}, code=202)
    for method, path, body, code in (("GET", "Users", None, 200), ("GET", f"Users/{user}", None, 200), ("PUT", f"Users/{user}", {"name": "Paula Person"}, 200), ("POST", f"Users/{user}/Invite", {}, 202), ("DELETE", f"Users/{user}/Invite", None, 200),
                                     ("GET", "Tokens", None, 200)):
        status, _, answer = http(method, f"{API}/{path}", body, token=ADMIN)
        check(status == code, f"{method} {path}: {status} {answer}")
    made = b.call("POST", f"{ORG}/Tokens", {"name": "mine"}, code=201)
    b.call("DELETE", f"{ORG}/Tokens/{made['tokenId']}")
    here = next(s for s in b.call("GET", "Sessions")["sessions"] if s["current"])
    b.call("DELETE", f"Sessions/{here['sessionId']}")
    b.sign_in(address, PASSWORD + "!")
    b.call("DELETE", "Sessions")


def invites_and_signs_in():
    """From an invitation to an authenticator, and out again everywhere."""
    slug, address, _ = person()
    b = Browser()
    check(b.sign_in(address, "three words apar", expect=401)["code"] == "session.refused", "a wrong password")
    check(b.sign_in("nobody@example.com", expect=401)["code"] == "session.refused", "nobody is told from a wrong password")
    me = b.sign_in(address.upper())
    check(me["slug"] == slug and me["session"]["openedWith"] == ["password"] and not me["session"]["strong"], f"{me}")
    check("HttpOnly" in b.set_cookie and "SameSite=Lax" in b.set_cookie, b.set_cookie)
    first = b
    b, secret, recovery = with_authenticator(address)
    check(b.call("GET", "Me")["account"] == {"password": True, "secondFactor": True, "authenticator": True, "passkeys": 0, "recoveryCodesLeft": 10, "identities": 0}, "the account")

    other = Browser()
    check(other.sign_in(address, expect=401)["code"] == "session.code_missing", "the password alone")
    check(other.sign_in(address, expect=401, code="123456")["code"] == "session.code_wrong", "a guessed code")
    check(other.sign_in(address, expect=401, code=b.used)["code"] == "session.code_wrong", "a code that was used already")
    fresh = totp(secret, -1)
    other.sign_in(address, code=fresh)
    other.sign_in(address, expect=401, code=fresh)
    other.sign_in(address, code=recovery[0].lower())
    other.sign_in(address, expect=401, code=recovery[0])
    check(other.call("GET", "Me")["account"]["recoveryCodesLeft"] == 9, "a recovery code works once")

    # Over TLS a browser gives the cookie to nobody else, and over nothing else.
    with extra_gateway("public_url: https://sign.example.com") as g:
        outside = Browser(f"http://127.0.0.1:{g.port}")
        outside.sign_in(person()[1])
        check(outside.set_cookie.startswith("__Host-countersign=") and "; Secure" in outside.set_cookie and "; Path=/;" in outside.set_cookie, outside.set_cookie)

    # A change needs the token that only a page of ours can read; nobody sees the sessions of others.
    check(other.call("DELETE", "Sessions", proof=False, code=403)["code"] == "session.csrf", "a change from another site")
    sessions = other.call("GET", "Sessions")["sessions"]
    check(len(sessions) == 4 and sum(s["current"] for s in sessions) == 1, f"{sessions}")
    stranger = Browser()
    stranger.sign_in(person()[1])
    stranger.call("DELETE", f"Sessions/{sessions[0]['sessionId']}", code=403)
    other.call("DELETE", "Sessions")
    for s in (first, b, other):
        s.call("GET", "Me", code=401)
    stranger.call("GET", "Me")


def apply_policies(*lines, users=""):
    """Applies the quickstart's organization with additional signing policies in its project, and with additional
    users."""
    path = f"{TMP}/organization.yaml"
    with open(path, "w") as f:
        f.write(pathlib.Path(f"{ROOT}/deploy/quickstart/organization.yaml").read_text().replace("\n  tokens:", f"\n{users}  tokens:", 1).rstrip() + "".join(f"\n        - {{{line}}}" for line in lines) + "\n")
    cli("config", "apply", path, "--tokens-directory", f"{RUN}/tokens", token=ADMIN)


def link_for(slug):
    """Invites one of the quickstart's users with the administrator's command, and returns the invitation link."""
    before = len(mails_about(f"{slug}@example.com", "You are invited"))
    said = cli("users", "invite", slug, "--reset-authenticator", token=ADMIN).stdout
    check("Its link expires at" in said, said)
    return mailed_link(f"{slug}@example.com", "You are invited", before)


def invited(slug, password=PASSWORD):
    """Invites one of the quickstart's users, sets a new password, and returns the user's address."""
    Browser().call("POST", "Accounts/Link", {"token": link_for(slug), "password": password})
    return f"{slug}@example.com"


def decides_with_session_and_code():
    """A click where the policy takes a session; session and code where it wants both, and neither alone. What keyd's own check of the chain takes is signed."""
    name = uuid.uuid4().hex[:6]
    apply_policies(f"slug: click-{name}, name: By session, certificate: test-rsa, quorum: 1, approvers: [alice, bob], submitters: [ci], assurance: session",
                   f"slug: both-{name}, name: By both, certificate: test-rsa, quorum: 1, approvers: [alice, bob], submitters: [ci], assurance: session+email-token")
    alice, _, _ = with_authenticator(invited("alice"))
    bob = Browser()
    bob.sign_in(invited("bob"))

    r = submit(unique_pe(), f"click-{name}")
    wait_workflow(r, "WaitingForApproval")
    invitation(r, "alice@example.com")
    waits = alice.call("GET", f"{ORG}/SigningRequests?waitsFor=me")["signingRequests"]
    check([w["signingRequestId"] for w in waits if w["signingPolicySlug"] == f"click-{name}"] == [r] and "decideUntil" in waits[0], f"{waits}")
    check(alice.call("POST", f"{ORG}/SigningRequests/{r}/Approve", {}, proof=False, code=403)["code"] == "session.csrf", "a decision from another site")
    check(bob.call("POST", f"{ORG}/SigningRequests/{r}/Approve", {"comment": "Fine"})["decision"] == "approve", "a click")
    wait_final(r, expect="Completed")
    check(r not in [w["signingRequestId"] for w in alice.call("GET", f"{ORG}/SigningRequests?waitsFor=me")["signingRequests"]], "it waits for nobody any more")

    r = submit(unique_pe(), f"both-{name}")
    wait_workflow(r, "WaitingForApproval")
    mails_of = {who: invitation(r, f"{who}@example.com") for who in ("alice", "bob")}
    code = {who: {"token": m.token, "code": m.approve} for who, m in mails_of.items()}
    def refused(answer):
        return check(answer["code"] == "decision.assurance", f"{answer}")
    approve = f"{ORG}/SigningRequests/{r}/Approve"
    refused(alice.call("POST", approve, {}, code=403))  # the session alone
    status, answer = decide(**code["alice"])  # the code alone
    check(status == 403, f"{status}")
    refused(answer)
    refused(bob.call("POST", approve, code["bob"], code=403))  # a password is what a mailbox gives
    status, _, body = http("POST", f"{API}/SigningRequests/{r}/Approve", code["alice"], token=session("alice"))
    check(status == 403, f"a token and the code: {status} {body}")
    check(alice.call("POST", approve, code["bob"], code=403)["code"] == "decision.other_link", "somebody else's mail")
    check(alice.call("POST", approve, {"token": mails_of["alice"].token, "code": mails_of["alice"].deny}, code=400)["code"] == "decision.other_code", "the code that denies")
    check(alice.call("POST", approve, {"token": mails_of["alice"].token, "code": "AAAA-AAAA"}, code=403)["triesLeft"] == 4, "a guess")
    check(alice.call("POST", approve, code["alice"])["decision"] == "approve", "both")
    wait_final(r, expect="Completed")
    osslsigncode_accepts(download(r))
    wait_until("audit verify passes", 90, lambda: cli("audit", "verify", code=None).returncode == 0)


def works_in_a_browser():
    """From the invitation's link to a file that was approved with a click, in Chromium."""
    policy = f"page-{uuid.uuid4().hex[:6]}"
    apply_policies(f"slug: {policy}, name: By click, certificate: test-rsa, quorum: 1, approvers: [alice, bob], submitters: [ci], assurance: session",
                   f"slug: both-{policy}, name: By both, certificate: test-rsa, quorum: 1, approvers: [alice, bob], submitters: [ci], assurance: session+email-token")
    r, both = submit(unique_pe(), policy), submit(unique_pe(), f"both-{policy}")
    wait_workflow(r, "WaitingForApproval")
    mail = invitation(both, "alice@example.com")
    page = json.loads(http("GET", f"{API}/SigningRequests/{r}")[2])["webLink"]
    check(page == f"{URL}/Web/{ORG}/SigningRequests/{r}", page)
    check(json.loads(http("GET", page)[2])["signingRequestId"] == r, "a program that follows it with its token gets what it always got")
    pictures = f"{RUN}/pages"
    os.makedirs(pictures, exist_ok=True)
    p = subprocess.run(["node", f"{ROOT}/web/tests/account.mjs", f"{URL}/account#{link_for('alice')}", page, f"{URL}/decide#{mail.token}", mail.approve, pictures], capture_output=True, text=True, timeout=200, cwd=f"{ROOT}/web")
    check(p.returncode == 0, p.stdout + p.stderr)
    status, headers, _ = http("DELETE", f"{API}/SigningRequests/{r}")
    check(status == 405 and headers["Allow"] == "GET, HEAD", f"{status} {headers}")


def signs_in_on_the_command_line():
    """login, whoami, what waits, a decision, logout everywhere: without an API token."""
    slug, address, _ = person()
    env = {k: v for k, v in ENV.items() if k not in ("COUNTERSIGN_TOKEN", "COUNTERSIGN_TOKEN_FILE", "COUNTERSIGN_ORGANIZATION_ID")}
    env["COUNTERSIGN_SESSION_FILE"] = f"{TMP}/state/session.json"

    def run(*args, code=0, lines=""):
        p = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign", *args], input=lines, capture_output=True, text=True, env=env, timeout=60)
        check(p.returncode == code, f"countersign {' '.join(args)}: exit {p.returncode}\n{p.stdout}{p.stderr}")
        return p.stdout + p.stderr

    check("run countersign login" in run("whoami", code=64), "whoami before anybody signed in")
    run("login", "--address", address, lines="wrong words apart\n", code=5)
    said = run("login", "--address", address, lines=f"{PASSWORD}\n")
    check(said.startswith(f"{slug} (Petra Person), Hello Software") and "signed in with: password" in said, said)
    check(os.stat(env["COUNTERSIGN_SESSION_FILE"]).st_mode & 0o777 == 0o600, "others may read the session")

    p = subprocess.Popen([f"{ENV['COUNTERSIGN_BIN']}/countersign", "authenticator", "add"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, env=env)
    secret = re.search(r"authenticator app: (\w+)", p.stderr.readline()).group(1)
    out, _ = p.communicate(f"{totp(secret)}\n", timeout=30)
    check(p.returncode == 0 and len(re.findall(r"^  [0-9A-Z]{4}-[0-9A-Z]{4}$", out, re.M)) == 10, out)
    check("signed in with: totp, password" in run("whoami"), "the session is a strong one now")
    check(run("requests", "--waiting") == "", "nothing waits for somebody new")
    check("user not found" in run("requests", "--submitter", "nobody-is-called-so", code=2), "a filter that names nobody")
    made = run("tokens", "create", "mine", "-o", f"{TMP}/mine.token", "--expires", "2099-12-31T23:59:59Z")
    check(slug in cli("whoami", token=pathlib.Path(f"{TMP}/mine.token").read_text().strip()).stdout, "a token of one's own")
    run("tokens", "revoke", made.strip())
    cli("whoami", token=pathlib.Path(f"{TMP}/mine.token").read_text().strip(), code=5)
    other = Browser()
    other.sign_in(address, code=totp(secret, -1))
    run("logout", "--everywhere")
    other.call("GET", "Me", code=401)
    run("whoami", code=64)


def throttles_password_guessing():
    """Ten wrong passwords, and the right one does not help for a quarter of an hour; others are not locked out."""
    _, address, _ = person()
    b = Browser()
    for _ in range(10):
        b.sign_in(address, "wrong words apart", expect=401)
    check(b.sign_in(address, expect=429)["code"] == "session.too_many_tries", "the eleventh try")
    Browser().sign_in(person()[1])


def redis(*args, raw=None):
    """Runs redis-cli with write access to Redis."""
    where = ["-p", STACK["COUNTERSIGN_REDIS_PORT"]] if STACK.get("COUNTERSIGN_REDIS_PORT") else ["-s", STACK["COUNTERSIGN_REDIS_SOCKET"]]
    return subprocess.run(["redis-cli", *where, *args], input=raw, check=True, capture_output=True).stdout


def argon2id(password):
    """A hash that libsodium accepts, made without us."""
    sodium = ctypes.CDLL("libsodium.so.23")
    out = ctypes.create_string_buffer(128)
    check(sodium.crypto_pwhash_str(out, password.encode(), ctypes.c_ulonglong(len(password)), ctypes.c_ulonglong(2), ctypes.c_size_t(64 << 20)) == 0, "argon2id")
    return out.value


def store_write_access_opens_no_account():
    """Whoever writes MariaDB and Redis deletes accounts and sessions, and opens none."""
    _, mine, my_id = person()
    _, theirs, their_id = person(name="Victoria Victim")
    # An account with a password of one's own choice, in the clear behind the room of a nonce.
    def field(n, text):
        return bytes([n << 3 | 2, len(text)]) + text
    forged = bytes(24) + field(1, their_id.encode()) + b"\x10\x02" + field(3, argon2id("a password of mine"))
    sql(f"UPDATE accounts SET version=2, sealed=0x{forged.hex()} WHERE user_id='{their_id}'")
    status, _, body = http("POST", f"{URL}/Api/v1/Sessions", {"address": theirs, "password": "a password of mine"}, token=None)
    check(status == 403, f"a forged account: {status} {body}")
    # One's own account under the other's name.
    sql(f"UPDATE accounts t JOIN accounts m ON m.user_id='{my_id}' SET t.version=m.version, t.sealed=m.sealed WHERE t.user_id='{their_id}'")
    status, _, body = http("POST", f"{URL}/Api/v1/Sessions", {"address": theirs, "password": PASSWORD}, token=None)
    check(status == 403, f"somebody else's account: {status} {body}")
    # Another address for somebody: mails and links would go there.
    known_id = person()[2]
    sql(f"UPDATE users_private SET email='{known_id}@example.com' WHERE user_id='{known_id}'")
    Browser().sign_in(f"{known_id}@example.com", expect=401)
    # A session under the name of another cookie.
    me = Browser()
    me.sign_in(mine)
    victim = Browser()
    victim.sign_in(person()[1])
    def name(b):
        return "cs:quickstart:session:" + hashlib.sha256(b.cookie.split("=", 1)[1].encode()).hexdigest()
    check(redis("EVAL", "return redis.call('SET', KEYS[2], redis.call('GET', KEYS[1]))", "2", name(victim), name(me)).strip() == b"OK", "Redis")
    me.call("GET", "Me", code=401)
    # One that does not end by itself any more.
    with extra_gateway("sessions.lifetime: 2s") as g:
        short = Browser(f"http://127.0.0.1:{g.port}")
        short.sign_in(mine)
        redis("PERSIST", name(short))
        wait_until("the session has ended", 10, lambda: http("GET", f"{URL}/Api/v1/Me", headers={"Cookie": short.cookie}, token=None)[0] == 401)


def resets_a_password_by_mail():
    """A mailbox gives a new password, and nothing that is worth more than a mailbox. Links end, and two at once are one."""
    _, address, user_id = person()
    b = Browser()
    b.sign_in(address)
    b.call("POST", "Accounts/Reset", {"address": address}, code=202)
    b.call("POST", "Accounts/Reset", {"address": "nobody@example.com"}, code=202)
    token = mailed_link(address, "Choose a new password")
    codes = []
    tries = [threading.Thread(target=lambda n=n: codes.append(http("POST", f"{URL}/Api/v1/Accounts/Link", {"token": token, "password": f"{PASSWORD} {n}"}, token=None)[0])) for n in range(4)]
    for t in tries:
        t.start()
    for t in tries:
        t.join()
    check(sorted(codes) in ([200, 403, 403, 403], [200, 403, 403, 409], [200, 403, 409, 409], [200, 409, 409, 409]), f"a link that was followed four times at once: {codes}")
    b.call("GET", "Me", code=401)  # whoever was signed in may have been somebody else
    n = next(n for n in range(4) if http("POST", f"{URL}/Api/v1/Sessions", {"address": address, "password": f"{PASSWORD} {n}"}, token=None)[0] == 200)
    b.sign_in(address, f"{PASSWORD} {n}")
    check(b.call("POST", "Me/SecondFactor", {}, code=403)["code"] == "second_factor.by_mail", "an authenticator by the way of a mailbox")
    http("POST", f"{API}/Users/{user_id}/Invite", {}, token=ADMIN)
    Browser().call("POST", "Accounts/Link", {"token": mailed_link(address, "You are invited", 1), "password": PASSWORD})
    b, _, _ = with_authenticator(address)
    b.call("PUT", "Me/Password", {"password": "not that one", "newPassword": "another three words"}, code=400)
    b.call("PUT", "Me/Password", {"password": PASSWORD, "newPassword": "another three words"})
    with extra_gateway("accounts.invitation_time: 1s") as g:
        status, _, body = http("POST", f"http://127.0.0.1:{g.port}/Api/v1/{ORG}/Users/{user_id}/Invite", {}, token=ADMIN)
        check(status == 202, f"{status} {body}")
    late = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", "--accounts.invitation_time=1s", "--user", address.split("@")[0], "invite"], capture_output=True, text=True, check=True).stdout
    wait_until("the link's time is over", 10, lambda: http("POST", f"{URL}/Api/v1/Accounts/Link", {"token": late.strip().split("#")[1]}, token=None)[0] == 403)


def waits_for_redis_to_sign_in():
    """A session holds on every gateway. Without Redis nobody signs in, and everything else goes on."""
    _, address, _ = person()
    b = Browser()
    b.sign_in(address)
    with extra_gateway() as g:
        http_of_other = http("GET", f"http://127.0.0.1:{g.port}/Api/v1/Me", headers={"Cookie": b.cookie}, token=None)
        check(http_of_other[0] == 200, "another gateway does not know the session")
        r = submit(unique_pe(), "release-signing")
        alice = invitation(r, "alice@example.com")
        stack("down", "redis")
        try:
            check(b.sign_in(address, expect=503)["code"] == "session.store", "signing in without Redis")
            check(b.call("GET", "Me", code=503)["code"] == "session.store", "who it is cannot be looked up")
            wait_final(submit(unique_pe()), expect="Completed")
            check(decide(alice.token, alice.approve)[0] in (200, 202), "a decision by mail")
            wait_final(r, expect="Completed")
        finally:
            stack("up", "redis")
        wait_until("people sign in again", 30, lambda: http("POST", f"{URL}/Api/v1/Sessions", {"address": address, "password": PASSWORD}, token=None)[0] == 200)


def enforces_documented_permissions():
    """docs/reference/permissions.md, walked through the API: each permission by each kind of person, and by the neighbour's administrator with our ids."""
    rows = re.findall(r"^\| ([A-Z][^|]*) \| ([^|]+?)(; never a CI user)? \|$", pathlib.Path(f"{ROOT}/docs/reference/permissions.md").read_text(), re.M)[1:]  # without the heading
    kinds = sorted({whom for _, all_of_them, _ in rows for whom in all_of_them.split(", ")})
    tag = uuid.uuid4().hex[:6]
    slug = {k: f"w{tag}-{re.sub('[^a-z]+', '-', k)}"[:60] for k in [*kinds, "nobody"]}
    roles = [k for k in kinds if "-" in k or k == "operator"]
    check(len(rows) > 15 and len(roles) == 6 and len(kinds) == 11, f"the table has {len(rows)} rows and names {kinds}")
    def who(k):
        return [slug[k]] if k in kinds else []

    def organization(submitters):
        text = pathlib.Path(f"{ROOT}/deploy/quickstart/organization.yaml").read_text()
        users = "".join(f"    - {{slug: {slug[k]}, name: W, email: {slug[k]}@example.com, roles: [{k if k in roles else ''}]}}\n" for k in slug)
        tokens = "".join(f"    - {{user: {s}, name: {s}}}\n" for s in slug.values())
        text = text.replace("\n  tokens:\n", f"{users}\n  tokens:\n{tokens}", 1)
        def policy(name, quorum):
            return f"        - {{slug: {name}, name: W, certificate: test-rsa, quorum: {quorum}, approvers: [{slug['approver of the signing policy']}], submitters: [{', '.join(submitters)}]}}\n"
        return text + f"""
    - slug: walk-{tag}
      name: Walk
      readers: [{slug['reader of the project']}]
      configurators: [{slug['configurator of the project']}]
      artifact-configurations:
        - {{slug: default, name: D, default: true, xml: '<artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1"><pe-file><authenticode-sign/></pe-file></artifact-configuration>'}}
      signing-policies:
""" + policy("waits", 1)

    def apply_it(submitters):
        path = f"{TMP}/walk.yaml"
        with open(path, "w") as f:
            f.write(organization(submitters))
        cli("config", "apply", path, "--tokens-directory", f"{TMP}/walk", token=ADMIN)

    own, submitter = slug["submitter of the request"], slug["submitter of the signing policy"]
    apply_it([own, submitter])
    token = {k: pathlib.Path(f"{TMP}/walk/{s}.token").read_text().strip() for k, s in slug.items()}
    def post(t, code):
        return http("POST", f"{API}/SigningRequests", *multipart([("ProjectSlug", f"walk-{tag}"), ("SigningPolicySlug", "waits")], [("Artifact", "w.exe", unique_pe())]), token=t)
    waiting, canceled = (json.loads(post(token["submitter of the request"], 201)[2])["signingRequestId"] for _ in range(2))
    def wait_workflow_as(r, w):
        return wait_until(f"{r} {w}", 60, lambda: json.loads(http("GET", f"{API}/SigningRequests/{r}", token=ADMIN)[2])["workflowStatus"] == w)
    for r in (waiting, canceled):
        wait_workflow_as(r, "WaitingForApproval")
    http("POST", f"{API}/SigningRequests/{canceled}/Cancel", {}, token=ADMIN)
    wait_workflow_as(canceled, "Canceled")
    apply_it([submitter])  # whoever submitted it is nothing else any more
    frozen = json.loads(http("POST", f"{API}/Freezes", {"kind": "project", "target": f"walk-{tag}", "reason": "a walk"}, token=ADMIN)[2])["id"]
    http("POST", f"{API}/Freezes/{frozen}/Thaw", {}, token=ADMIN)
    entities = json.loads(http("GET", f"{API}/Configuration", token=ADMIN)[2])["entities"]

    def revision(kind, name):
        """Returns a call that submits an entity's first revision again. A caller who may change the entity gets 409."""
        e = next(e for e in entities if e["kind"] == kind and e["slug"] == name)
        return lambda api, t: http("POST", f"{api}/Configuration", {"changes": [{"kind": kind, "id": e["id"], "revision": e["revision"], "body": e["body"]}], "people": []}, token=t)

    def of(path, body=None):
        return lambda api, t: http("GET" if body is None else "POST", f"{api}/{path}", body, token=t)
    calls = {
        "View a signing request, its files and its decisions": of(f"SigningRequests/{waiting}"),
        "Submit a signing request under a signing policy": lambda api, t: http("POST", f"{api}/SigningRequests", *multipart([("ProjectSlug", f"walk-{tag}"), ("SigningPolicySlug", "waits")], [("Artifact", "w.exe", unique_pe())]), token=t),
        "Approve or deny a signing request": of(f"SigningRequests/{canceled}/Approve", {}),
        "Cancel a signing request": of(f"SigningRequests/{canceled}/Cancel", {}),
        "Resend a request's approval e-mails": of(f"SigningRequests/{waiting}/Resend", {}),
        "View a project and its signing policies": lambda api, t: (lambda a: (a[0] if a[0] != 200 or f"walk-{tag}" in a[2].decode() else 403, *a[1:]))(http("GET", f"{api}/Projects", token=t)),
        "View the whole configuration": of("Configuration"),
        "View users and their e-mail addresses": of("Users"),
        "Change the organization's settings and webhooks": revision(1, "hello"),
        "Invite, change and disable users; manage groups; create and revoke other users' API tokens": revision(2, slug["nobody"]),
        "Assign and remove roles; manage users who have a role, and their API tokens": revision(2, slug["operator"]),
        "Change certificates": revision(4, "test-rsa"),
        "Change projects, including their readers and configurators": revision(5, f"walk-{tag}"),
        "Change a project's artifact configurations": None,
        "Change signing policies": revision(7, "waits"),
        "Freeze a key, signing policy, project, API token or the organization": of("Freezes", {"kind": "nothing"}),
        "Lift a freeze (thaw)": of(f"Freezes/{frozen}/Thaw", {}),
        "Resume signing after an HSM PIN was corrected": of("Keys/nowhere/Resume", {})}
    mine = [e for e in entities if e["kind"] == 6 and any(p["kind"] == 5 and p["slug"] == f"walk-{tag}" and p["id"] in base64.b64decode(e["body"]).decode(errors="replace") for p in entities)]
    calls["Change a project's artifact configurations"] = lambda api, t: http("POST", f"{api}/Configuration", {"changes": [{"kind": 6, "id": mine[0]["id"], "revision": 1, "body": mine[0]["body"]}], "people": []}, token=t)
    neighbour, theirs = neighbours()
    wrong = []
    for says, whom, _ in rows:
        for k in slug:
            status, _, body = calls[says](API, token[k])
            if (status != 403) != (k in whom.split(", ")):
                wrong.append(f"{k}: '{says}': {status} {body[:200]!r}")
        for api in (API, theirs):
            status, _, body = calls[says](api, neighbour)
            told = status != 403 and any(e["id"] in body.decode(errors="replace") for e in entities)
            if told or (api == API and status != 403):
                wrong.append(f"the neighbour: '{says}': {status} {body[:200]!r}")
    check(not wrong, "\n".join(wrong))
    http("POST", f"{API}/SigningRequests/{waiting}/Cancel", {}, token=ADMIN)


def neighbours():
    """Another organisation on the same installation: its administrator's token, and its API."""
    slug = f"next-{uuid.uuid4().hex[:8]}"
    said = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-gateway", "--config", f"{RUN}/config/gateway.yaml", "--organization", slug, "--name", "Next Door", "--administrator_email", "root@example.org",
                           "--token_file", f"{TMP}/next.token", "bootstrap"], check=True, capture_output=True, text=True).stdout
    other = re.search(r"^organization (\S+)$", said, re.M).group(1)
    token = pathlib.Path(f"{TMP}/next.token").read_text().strip()
    wait_until("the neighbours are known", 20, lambda: http("GET", f"{URL}/Api/v1/{other}/Configuration", token=token)[0] == 200)
    return token, f"{URL}/Api/v1/{other}"


def prevents_self_granted_roles():
    """Whoever looks after people gives no roles; whoever looks after signing policies takes no place in them."""
    _, address, user_id = person(["user-administrator"])
    b = Browser()
    b.sign_in(address)
    _, _, plain = person()
    for who, roles in ((user_id, ["user-administrator", "global-administrator"]), (plain, ["operator"])):
        answer = b.call("PUT", f"{ORG}/Users/{who}", {"roles": roles}, code=403)
        check(answer["code"] == "not_allowed", f"{answer}")
    check("did you mean 'operator'" in b.call("PUT", f"{ORG}/Users/{plain}", {"roles": ["operater"]}, code=400)["detail"], "a misspelt role")
    b.call("PUT", f"{ORG}/Users/{plain}", {"disabled": True})
    slug, address, _ = person(["certificate-administrator"])
    b = Browser()
    b.sign_in(address)
    made = b.call("POST", f"{ORG}/Tokens", {"name": "mine"}, code=201)
    text = pathlib.Path(f"{ROOT}/deploy/quickstart/organization.yaml").read_text()
    path = f"{TMP}/own.yaml"
    with open(path, "w") as f:
        f.write(text.replace("\n  tokens:", f"\n    - {{slug: {slug}, name: Petra Person, email: {address}, roles: [certificate-administrator]}}\n  tokens:", 1)
                .replace("approvers: [alice, bob],", f"approvers: [alice, bob, {slug}],", 1))
    p = cli("config", "apply", path, "--tokens-directory", f"{RUN}/tokens", token=made["token"], code=5)
    check("you cannot grant yourself access" in p.stderr, p.stderr)


if __name__ == "__main__":
    run_scenario(globals())
