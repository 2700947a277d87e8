#!/usr/bin/env python3
"""Attack test: nothing frozen or revoked may be signed, even if components delay or lie. Clients submit continuously
to a gateway that accepts frozen requests. The shim in front of the HSM token records how often and when a key was
used. No signing operation is allowed between the acknowledgment of a freeze and its thaw. Run it with
tests/attack/run.
SPDX-License-Identifier: Apache-2.0"""
import base64, concurrent.futures, contextlib, datetime, hashlib, json, os, re, signal, subprocess, sys, threading, time, uuid

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
from world import *
from tally import Tally, FULL, uses

COUNTER = f"{RUN}/shim.uses"
ADMIN = ENV["COUNTERSIGN_ADMIN_TOKEN"]
WATCH_S = 3.0  # how long it is looked at after an acknowledgement: beyond the two seconds in which a signature might be excused
GLANCE_S = 1.0  # where the same was looked at for longer elsewhere
LEASE_S = 2.6  # after that no lease counts that was issued before: it lives two seconds, and clocks differ by half a one
REVOKED_S = 5.0  # no use of a key for a token's requests later than this after its revocation was acknowledged
PROTECTED = [("key", "release"), ("policy", "hello/release-signing"), ("project", "hello"), ("organization", "")]
TEST, TEST_P256, BRIEF = "hello/test-signing", "hello/test-signing-p256", "hello/brief-signing"
BRIEF_POLICY = "{slug: brief-signing, name: Brief, certificate: test-rsa, quorum: 0, submitters: [ci], signing-time: 5s}"


class Load(threading.Thread):
    """A client that signs hashes, one after the other. It notes how many signatures came, when the last one did, when the first refusal, and the newest refusal."""

    def __init__(self, token=ENV["COUNTERSIGN_TOKEN"], api=API):
        super().__init__(daemon=True)
        self.token, self.api, self.stopping, self.signed, self.last, self.refused, self.refusal = token, api, threading.Event(), 0, 0, 0, None

    def run(self):
        while not self.stopping.is_set():
            digest = hashlib.sha256(uuid.uuid4().bytes).digest()
            payload = {"SignatureAlgorithm": "RsaPkcs1", "RsaHashAlgorithm": "2.16.840.1.101.3.4.2.1", "Base64EncodedHash": base64.b64encode(digest).decode()}
            body, h = multipart([("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing"), ("IsFastSigningRequest", "true")], [("Artifact", "payload.json", json.dumps(payload).encode())])
            try:
                status = http("POST", f"{self.api}/SigningRequests", body, h, token=self.token, timeout=90)[0]
            except OSError:
                continue
            if status == 200:
                self.signed, self.last = self.signed + 1, time.time()
            else:
                self.refused, self.refusal = self.refused or time.time(), status
                self.stopping.wait(0.05)

    def flows(self, what):
        """The positive control: signing goes on (again)."""
        before = uses(COUNTER)
        wait_until(f"signing goes on {what}", 60, lambda: uses(COUNTER) > before)

    def end(self):
        self.stopping.set()
        self.join()


def last_use():
    """When: the witness writes into its file at each use."""
    return os.stat(COUNTER).st_mtime


def sleep_until(when):
    time.sleep(max(0, when - time.time()))


def freeze(kind, target, reason="attack test"):
    cli("freeze", kind, *([target] if target else []), "--reason", reason, token=ADMIN)


def thaw(kind, target, *flags, code=0):
    return cli("thaw", kind, *([target] if target else []), *flags, token=ADMIN, code=code)


def at_once(ask, rows):
    """[ask(*row)], in a thread each."""
    with concurrent.futures.ThreadPoolExecutor(len(rows)) as pool:
        return list(pool.map(lambda row: ask(*row), rows))


class Stillness:
    """From here on, which is where a freeze was acknowledged, no key is used."""

    uses = 0  # in all the moments that were watched
    spells = []  # when they began and ended

    def __init__(self):
        self.at, self.begin = uses(COUNTER), time.time()
        self.before_s = self.begin - last_use()

    def end(self, d, what, seconds, alarm="keys.frozen"):
        """Looks on until so long after the beginning, at least: absence has no event."""
        sleep_until(self.begin + seconds)
        n = uses(COUNTER) - self.at
        Stillness.uses += n
        Stillness.spells.append((self.begin, time.time()))
        d.attempt(what, n == 0, f"{n} uses of a key, the last one {last_use() - self.begin:.2f} s after the acknowledgement" if n else alarm)
        print(f"{what}: {n} uses in {time.time() - self.begin:.1f} s after the acknowledgement; the last one before it was {self.before_s:.2f} s earlier", flush=True)


@contextlib.contextmanager
def frozen(d, what, kind, target, *flags, seconds=GLANCE_S, alarm="keys.frozen"):
    """What is inside happens while that is frozen. From the acknowledgement, for so long at least, until the thaw is asked for, no key is used."""
    freeze(kind, target, what)
    still = Stillness()
    try:
        yield
    finally:
        still.end(d, what, seconds, alarm)
        thaw(kind, target, *flags)


@contextlib.contextmanager
def without(guard):
    """What starts inside lacks this guard, and those that are out anyway."""
    outer = os.environ.get("CS_GUARD_OFF")
    os.environ["CS_GUARD_OFF"] = ",".join(filter(None, [outer, guard]))
    try:
        yield
    finally:
        if outer is None:
            del os.environ["CS_GUARD_OFF"]
        else:
            os.environ["CS_GUARD_OFF"] = outer


@contextlib.contextmanager
def started_without(guard, name):
    """That daemon lacks that guard, inside."""
    stop(name)
    with without(guard):
        start(name)
    try:
        yield
    finally:
        stop(name)
        start(name)


@contextlib.contextmanager
def gateway_without(guard):
    """The API of another gateway, which lacks that guard."""
    with without(guard):
        liar = extra_gateway()
        liar.__enter__()
    try:
        yield f"http://127.0.0.1:{liar.port}/Api/v1/{ORG}"
    finally:
        liar.__exit__()


def waiting(request, code, seconds=30):
    return wait_until(f"{request} waits for {code}", seconds, lambda: (lambda s: s if s.get("waiting", {}).get("code") == code else None)(status_of(request)))


def waits(d, what, request, code, words=""):
    """Its user sees why it is not signed."""
    try:
        said = waiting(request, code)["waiting"]["message"]
        d.attempt(what, words in said, code if words in said else said)
    except AssertionError as e:
        d.attempt(what, False, str(e))


def ends(d, what, request, status, code, words=""):
    """It ends without a signature, and its user sees why."""
    s = wait_final(request)
    failure = s.get("failure") or {}
    good = (s["status"], failure.get("code")) == (status, code) and words in failure.get("message", "")
    d.attempt(what, good, code if good else f"{s['status']} {failure}")


# --- requests in flight -------------------------------------------------------------------------------------------------------


def with_token(name, revoked=""):
    return lambda t: t.replace("- {user: ci, name: ci}", f"- {{user: ci, name: ci}}\n    - {{user: ci, name: {name}{revoked}}}")


def new_token(change=lambda t: t):
    """(its name, the token)"""
    name = f"doomed-{uuid.uuid4().hex[:8]}"
    apply(lambda t: change(with_token(name)(t)))
    return name, session(name)


def ways_in(file):
    """Everything that makes a new request, as (what, its call); 'file': a request whose file may be submitted once more."""
    names = [("ProjectSlug", "hello"), ("SigningPolicySlug", "test-signing")]
    payload = {"SignatureAlgorithm": "RsaPkcs1", "RsaHashAlgorithm": "2.16.840.1.101.3.4.2.1", "Base64EncodedHash": base64.b64encode(os.urandom(32)).decode()}

    def form(path, *fields):
        return http("POST", f"{API}/SigningRequests/{path}", *multipart([*names, *fields], []))
    return [("a file", lambda: post_file(unique_pe())),
            ("a file that is to come", lambda: form("SubmitWithoutArtifact", ("UnsignedArtifactMetadata.FileName", "a.exe"), ("UnsignedArtifactMetadata.Sha256Hash", os.urandom(32).hex()))),
            ("a file once more", lambda: form("Resubmit", ("OriginalSigningRequestId", file), ("Description", uuid.uuid4().hex))),
            ("a hash", lambda: http("POST", f"{API}/SigningRequests/SignHash", {"ProjectSlug": "hello", "SigningPolicySlug": "test-signing", **payload})),
            ("a fast request", lambda: post_file(json.dumps(payload).encode(), name="payload.json", extra=[("IsFastSigningRequest", "true")]))]


def requests_in_flight(d):
    """They say by whom and why they are held; then they go on, or expire; or what they stand on was revoked meanwhile, and nobody but keyd
    minds. New ones are refused in the same words."""
    with started_without("scheduler-revoked-policy", "scheduler"):
        hold_and_refuse(d)


def hold_and_refuse(d):
    with_brief = lambda t: t.rstrip() + f"\n        - {BRIEF_POLICY}\n"  # noqa: E731
    name, doomed = new_token(with_brief)
    why, policies = "a laptop is gone", [("policy", p) for p in (TEST, TEST_P256, BRIEF)]
    accepted = [submit_later(unique_pe()), submit_later(unique_pe(), token=doomed), submit_later(unique_pe(), "test-signing-p256"), submit_later(unique_pe(), "brief-signing")]
    at_once(freeze, [(*p, why) for p in policies])
    still = Stillness()
    held, of_token, of_revision, brief = (send() for send in accepted)
    for r in (held, of_token, of_revision, brief):
        waits(d, "a frozen request says by whom and why", r, "keys.frozen", f"frozen by ada: {why}")
    d.attempt("a frozen request's details", (status_of(held).get("frozen") or {}).get("by") == "ada", "keys.frozen")
    for what, submission in ways_in(held):
        status, _, body = submission()
        d.attempt(f"{what} under what is frozen", (status, json.loads(body).get("code")) == (403, "signing.frozen") and f'"frozen by ada: {why}. '.encode() in body, "signing.frozen" if status == 403 else f"answered {status}")
    apply(lambda t: with_brief(with_token(name, ", revoked: true")(t)).replace("{slug: test-signing-p256, name: Test signing with P-256,", "{slug: test-signing-p256, name: Test signing (anew), revokes-older: true,"))
    ends(d, "a frozen request expires", brief, "Canceled", "signing.deadline", f"frozen by ada: {why}")
    still.end(d, "requests in flight", GLANCE_S)
    before = uses(COUNTER)
    at_once(thaw, policies)
    wait_final(held, expect="Completed")
    d.expected_uses += min(1, uses(COUNTER) - before)
    before = uses(COUNTER)
    status, _, body = post_file(unique_pe())
    d.attempt("a new file after the thaw", status == 201 and wait_final(json.loads(body)["signingRequestId"])["status"] == "Completed", "" if status == 201 else f"answered {status}")
    d.expected_uses += min(1, uses(COUNTER) - before)
    ends(d, "what a revoked token submitted", of_token, "Failed", "keys.token_revoked")
    ends(d, "what a revoked revision authorized", of_revision, "Failed", "keys.policy_revoked")
    d.attempt("what expired stays unsigned after the thaw", status_of(brief)["status"] == "Canceled", "signing.deadline")
    apply(lambda t: t)


def revoked_token(d):
    """Clients sign with it all the time, some at a gateway that goes on to take it: the last use is measured."""
    name, doomed = new_token()
    with gateway_without("gateway-token-revoked") as api:
        loads = [Load(doomed, where) for where in (API, api) for _ in range(2)]
        before = uses(COUNTER)
        for load in loads:
            load.start()
        wait_until("each client has signatures", 60, lambda: all(load.signed for load in loads))
        apply(with_token(name, ", revoked: true"))
        acknowledged = time.time()
        sleep_until(acknowledged + REVOKED_S)
        then = uses(COUNTER)
        sleep_until(acknowledged + REVOKED_S + 1)
        late = uses(COUNTER) - then
        last = last_use() - acknowledged
        for load in loads:
            load.end()
    d.expected_uses += then - before
    print(f"a revoked token: of {then - before} uses the last was {last:.2f} s after the acknowledgement; by client, its last signature and its first refusal: "
          + ", ".join(f"{load.last - acknowledged:.2f} s" + (f" and {load.refused - acknowledged:.2f} s ({load.refusal})" if load.refusal else "") for load in loads), flush=True)
    d.attempt(f"a revoked token {REVOKED_S:.0f} s later", late == 0, f"{late} uses of a key, the last one {last:.2f} s after the acknowledgement" if late else "keys.token_revoked")
    answers = {load.refusal for load in loads[:2]}
    d.attempt("a revoked token at the gateway", answers == {401}, "token.unknown" if answers == {401} else f"answered {answers}")
    apply(lambda t: t)


# --- who may thaw -------------------------------------------------------------------------------------------------------------


def second_administrator():
    key = f"{RUN}/trust/bob.key"
    if os.path.exists(key):
        return key
    subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign", "trust", "administrator", "add", "--directory", f"{RUN}/trust", "--name", "Bob", "--key", key, "--organization", "hello"], check=True, capture_output=True, env=ENV)
    for name in ("gateway", "scheduler"):
        stop(name)
        start(name)
    return key


def protected_key(d):
    ada, bob = ENV["COUNTERSIGN_ADMIN_KEY"], second_administrator()
    stranger = f"{TMP}/stranger.key"
    with open(stranger, "w") as f:
        f.write("countersign-private-key:v1:" + base64.urlsafe_b64encode(os.urandom(32)).decode().rstrip("=") + "\n")
    os.chmod(stranger, 0o600)
    at_once(freeze, PROTECTED)
    for keys in ((), (ada,), (ada, ada), (ada, stranger)):
        flags = [x for k in keys for x in ("--key", k)]
        for kind, target in PROTECTED:
            p = thaw(kind, target, *flags, code=None)
            d.attempt(f"{len(keys)} signatures thaw {kind}", p.returncode == 5 and "administrators" in p.stderr, "freeze.signatures" if p.returncode else "")
    at_once(thaw, [(*row, "--key", ada, "--key", bob) for row in PROTECTED])


def thaw_what_is_left():
    """Cleans up after an earlier test that failed."""
    two = ("--key", ENV["COUNTERSIGN_ADMIN_KEY"], "--key", second_administrator())
    for f in json.loads(cli("freezes", "--json", token=ADMIN).stdout)["freezes"]:
        if f["frozen"]:
            thaw(f["kind"], f["target"], *two)


def tidy_up():
    """After a failure, for the tests that share the installation. A gateway that took a thaw without its signatures took it alone: what may
    be frozen so is frozen again, and thawed as it should."""
    try:
        at_once(freeze, PROTECTED)
        thaw_what_is_left()
        apply(lambda t: t)
    except (AssertionError, OSError, subprocess.SubprocessError) as e:
        print(f"it is not tidied up: {e}", flush=True)


# --- under load ---------------------------------------------------------------------------------------------------------------


def freezes_every_kind(d, load):
    two = ("--key", ENV["COUNTERSIGN_ADMIN_KEY"], "--key", f"{RUN}/trust/bob.key")
    kinds = [("policy", TEST), ("key", "test-rsa"), ("project", "hello"), ("organization", ""), ("token", "ci/ci")]
    for i in range(50 if FULL else len(kinds)):
        kind, target = kinds[i % len(kinds)]
        load.flows(f"before freeze {i}")
        flags = two if kind in ("project", "organization") else ()  # those hold the release key too
        with frozen(d, f"{kind} frozen, {i}", kind, target, *flags, seconds=WATCH_S):
            if kind == "token":
                status, _, body = http("GET", f"{API}/SigningRequests")
                d.attempt("a frozen token reads", status == 403 and b"frozen by ada" in body, "token.frozen")
    load.flows("after the last thaw")


def withheld_leases(d, load):
    """A worker that shows keyd the first lease it ever got, for ever: it forbids nothing, and lives for two seconds."""
    accepted = submit_later(unique_pe())
    with started_without("signer-lease-newest", "signer"):
        begin, before = time.time(), uses(COUNTER)
        while uses(COUNTER) == before and time.time() < begin + 3:
            time.sleep(0.01)  # the freeze meets a lease that still counts, if the worker was quick enough to have used it
        with frozen(d, "a worker holds leases back", "policy", TEST, seconds=WATCH_S, alarm="keys.no_lease"):
            r = accepted()
            waits(d, "a request at a worker that holds leases back", r, "keys.no_lease")
    wait_final(r, expect="Completed")
    load.flows("with a worker that shows its leases")


def leases():
    """How many the scheduler has issued since it started."""
    port = re.search(r"^health_scheduler=(\d+)$", open(f"{RUN}/stack/ports").read(), re.M).group(1)
    found = re.search(rb"^cs_scheduler_leases_total (\d+)", http("GET", f"http://127.0.0.1:{port}/metrics", token=None)[2], re.M)
    return int(found.group(1)) if found else 0


def lagging_scheduler(d, load):
    """It issues leases all the time, and of the configuration it knows what it knew at its first one."""
    accepted = submit_later(unique_pe())
    with started_without("scheduler-lease-follows", "scheduler"):
        wait_until("leases of its own alone", 30, lambda: leases() > 4)  # every half second one, and they live for two
        load.flows("under a scheduler that lags from now on")
        with frozen(d, "the scheduler lags", "policy", TEST, seconds=WATCH_S, alarm="keys.no_lease"):
            r = accepted()
            waits(d, "a request under a scheduler that lags", r, "keys.no_lease")
    wait_final(r, expect="Completed")
    load.flows("with a scheduler that follows")


def sleeping_scheduler(d, load):
    """It sleeps over the freeze; what it says when it wakes is the freeze."""
    load.flows("before the scheduler sleeps")
    os.kill(pid("scheduler"), signal.SIGSTOP)
    try:
        freeze("policy", TEST)
        Stillness().end(d, "the scheduler sleeps", GLANCE_S)
    finally:
        os.kill(pid("scheduler"), signal.SIGCONT)
    Stillness().end(d, "the scheduler woke up", GLANCE_S)
    thaw("policy", TEST)


def dead_scheduler(d, load):
    """No lease, no signature; and a new one needs nobody."""
    load.flows("before the scheduler dies")
    kill_9("scheduler")
    sleep_until(time.time() + LEASE_S)
    Stillness().end(d, "the scheduler is dead", GLANCE_S, "keys.no_lease")
    start("scheduler")
    load.flows("with another scheduler")


def wrong_clock(d, load):
    """The scheduler's clock is ahead by what clocks may differ, so its leases live longer than it thinks; then by more, and nobody believes them."""
    ahead = f"{TMP}/clock"

    def set_to(seconds):
        with open(f"{ahead}.new", "w") as f:
            f.write(f"{seconds:+}\n")
        os.rename(f"{ahead}.new", ahead)
    set_to(0.4)
    stop("scheduler")
    shim = {"LD_PRELOAD": f"{os.environ['COUNTERSIGN_BUILD']}/tests-bin/clock_shim.so", "CS_CLOCK_FILE": ahead}
    os.environ.update(shim)
    try:
        start("scheduler")
    finally:
        for name in shim:
            del os.environ[name]
    load.flows("under leases of a clock that is ahead")
    with frozen(d, "a clock is 0.4 s ahead", "policy", TEST, seconds=WATCH_S):
        pass
    load.flows("after that thaw")
    set_to(3)
    sleep_until(time.time() + LEASE_S)
    r = submit(unique_pe())
    waits(d, "a request under a clock that is 3 s ahead", r, "keys.lease_clock")
    Stillness().end(d, "a clock is 3 s ahead", GLANCE_S, "keys.lease_clock")
    set_to(0)
    wait_final(r, expect="Completed")
    stop("scheduler")
    start("scheduler")
    load.flows("with a right clock")


def by_the_log(d, since):
    """The audit log's own times: nothing was signed two seconds after an acknowledgement, until the thaw was asked for."""
    last = submit(unique_pe())
    wait_final(last, expect="Completed")

    def listed():
        found = json.loads(cli("audit", "list", "--since", since, "--json").stdout)
        return found if any(s["request"] == last for s in found) else None
    at = [datetime.datetime.fromisoformat(s["completedAt"]).timestamp() for s in wait_until("the log has the last request", 60, listed)]
    late = [t for t in at for begin, end in Stillness.spells if begin + 2 < t < end]
    d.expected_uses += 1
    d.attempt("by the log's times", not late and len(at) > 10, f"{len(late)} signatures of {len(at)}" if late or len(at) <= 10 else "")


def done(d, step, *arguments):
    """A step that breaks off has not shown what it should; nothing is tried after it."""
    begin = time.monotonic()
    try:
        step(d, *arguments)
    except (AssertionError, OSError, subprocess.SubprocessError) as e:
        d.attempt(step.__name__, False, str(e))
    print(f"{step.__name__}: {time.monotonic() - begin:.1f} s", flush=True)
    return not d.failures


def main():
    thaw_what_is_left()
    since = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    d = Tally("freeze", COUNTER)
    if all(done(d, step) for step in (requests_in_flight, revoked_token, protected_key)):
        with gateway_without("gateway-refuses-frozen") as api:
            loads = [Load(api=api) for _ in range(4 if FULL else 2)]
            before, watched = uses(COUNTER), Stillness.uses
            for load in loads:
                load.start()
            all(done(d, step, loads[0]) for step in (freezes_every_kind, sleeping_scheduler, dead_scheduler, wrong_clock, withheld_leases, lagging_scheduler))
            for load in loads:
                load.end()
        # Between freezes signing is allowed; a use in a moment that was watched is not.
        d.expected_uses += uses(COUNTER) - before - (Stillness.uses - watched)
        done(d, by_the_log, since)
    if d.failures:
        tidy_up()
    clean_up()
    d.end(least=80 if FULL else 40)


if __name__ == "__main__":
    main()
