"""Gives an installation a year of history.

All of its programs, Kafka and MariaDB included, first run with a clock that is set back (tests/shim/clock_shim.c). The clock then moves forward in
steps. The real daemons write every record and row. Only the last day of leases comes from a generator, which signs them with the scheduler's key.
SPDX-License-Identifier: Apache-2.0"""

import json
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from installation import BUILD, DAEMONS, ROOT, Installation, check, http, wait_until

DAY_S = 86400
DAYS_AGO = (365, 270, 180, 60, 2)
LEASES_A_DAY = 2 * DAY_S
PASSWORD = "three words apart"
WITHOUT_SEGMENT_MS = {"CS_GUARD_OFF": "topics-segments"}  # countersign-topics then works as in earlier releases


@dataclass
class Leftovers:
    """What one period leaves behind to expire."""

    signed_request: str
    unanswered_request: str
    token: str
    session_cookie: str
    invitation: str


class History:
    def __init__(self, installation: Installation) -> None:
        self.at = installation
        self.clock = installation.directory / "clock"
        self.days_ago = 0
        self.leftovers: list[Leftovers] = []

    def date(self, days_from_now: float) -> str:
        return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + (days_from_now - self.days_ago) * DAY_S))

    def set_clock(self, days_ago: int) -> None:
        self.days_ago = days_ago
        self.clock.with_suffix(".new").write_text(str(-days_ago * DAY_S))
        self.clock.with_suffix(".new").replace(self.clock)

    def install(self) -> None:
        self.at.directory.mkdir()
        self.set_clock(DAYS_AGO[0])
        self.at.extra_environment = {"LD_PRELOAD": f"{BUILD}/tests-bin/clock_shim.so", "CS_CLOCK_FILE": str(self.clock)}
        self.at.quickstart("up", "--no-job", **WITHOUT_SEGMENT_MS)
        self.at.stop("signer")
        self.at.start("signer", self.programs_with_shifted_keyd())

    def programs_with_shifted_keyd(self) -> Path:
        """The key daemon inherits no environment, so a script gives it the shifted clock."""
        programs = self.at.directory / "bin"
        programs.mkdir()
        for name in ("signer", "parser", "digest"):
            shutil.copy(BUILD / f"bin/countersign-{name}", programs)
        exports = "".join(f"export {name}='{value}'\n" for name, value in self.at.extra_environment.items())
        (programs / "countersign-keyd").write_text(f"#!/bin/sh\n{exports}exec '{BUILD}/bin/countersign-keyd' \"$@\"\n")
        (programs / "countersign-keyd").chmod(0o755)
        return programs

    def sign_hashes(self, count: int) -> None:
        body = {"ProjectSlug": "hello", "SigningPolicySlug": "test-signing-p256", "SignatureAlgorithm": "Ecdsa", "EcdsaSignatureFormat": "Asn1", "Base64EncodedHash": "HASH"}
        while count > 0:
            result = json.loads(self.at.run(BUILD / "bin/bench-load", self.at.url("SigningRequests/SignHash"), self.at.directory / "tokens/ci.token", json.dumps(body), "128", "1"))
            check(result["signed"] and not result["failed"], f"hash requests failed: {result}")
            count -= result["signed"]

    def create_token(self, number: int) -> str:
        """Creates a token that expires after a day. Every second one is revoked before that."""
        token = self.at.api("POST", "Tokens", {"name": f"build-{self.days_ago}-{number}", "expiresAt": self.date(1)})
        if number % 2:
            self.at.api("DELETE", f"Tokens/{token['tokenId']}")
        return str(token["token"])

    def invite(self, slug: str) -> str:
        self.at.api("POST", "Users", {"slug": slug, "name": slug, "email": f"{slug}@example.com"})
        return self.at.gateway_command("--user", slug, "invite").strip().partition("#")[2]

    def sign_in(self, slug: str) -> str:
        status, text, _ = http("POST", self.at.url("Accounts/Link", in_organization=False), {"token": self.invite(slug), "password": PASSWORD})
        check(status == 200, f"choosing a password: {status} {text}")
        status, text, cookie = http("POST", self.at.url("Sessions", in_organization=False), {"address": f"{slug}@example.com", "password": PASSWORD})
        check(status == 200, f"signing in: {status} {text}")
        return cookie.partition(";")[0]

    def renew_certificate(self) -> None:
        files = self.at.directory / "certificates"
        leaf = self.at.run("openssl", "x509", "-req", "-in", files / "test-rsa.csr", "-CA", files / "ca.pem", "-CAkey", files / "ca.key", "-days", "825", "-extfile", files / "ext")
        self.at.api("POST", "Certificates", {"slug": "renewed", "name": "Renewed", "key": "test-rsa", "chain": leaf + (files / "ca.pem").read_text()})
        policy = self.at.sql("SELECT entity_id FROM config_revisions WHERE slug='test-signing' AND is_head")[0][0]
        self.at.api("PUT", f"SigningPolicies/{policy}", {"certificate": "renewed"})

    def work(self, hashes: int, tokens: int) -> None:
        """Does the work of one period."""
        approved, unanswered, signed = (self.at.submit(policy) for policy in ("release-signing", "release-signing", "test-signing"))
        self.at.approve(self.at.approval_for(approved))
        self.at.wait_signed(approved)
        self.at.wait_signed(signed)
        self.sign_hashes(hashes)
        with ThreadPoolExecutor(4) as pool:
            secrets = list(pool.map(self.create_token, range(tokens)))
        self.leftovers.append(Leftovers(signed, unanswered, secrets[0], self.sign_in(f"user-{self.days_ago}"), self.invite(f"invited-{self.days_ago}")))
        self.at.wait_for_the_auditor()  # the next step of the clock makes Kafka delete the jobs

    def add_a_day_of_leases(self) -> None:
        """An earlier release kept its leases for up to 1 GB. The private Kafka has smaller segments, so the retention is lifted instead."""
        kafka = self.at.settings["COUNTERSIGN_KAFKA"]
        file = self.at.directory / "leases.yaml"
        file.write_text("replication: 1\nmin_insync: 1\ntopics:\n  - {name: cs.leases, partitions: 1, retention: forever}\n")
        self.at.run(BUILD / "bin/countersign-topics", f"--topics.file={file}", f"--kafka.bootstrap={kafka}", "apply")
        first_ms = int((time.time() - DAY_S) * 1000)
        self.at.run(BUILD / "tests-bin/write_leases", kafka, self.at.directory / "trust/services/scheduler.key", "quickstart", str(LEASES_A_DAY), str(first_ms), "500")

    def build(self, hashes: int, tokens: int) -> None:
        """Leaves the installation running with the real clock."""
        self.install()
        for days_ago in DAYS_AGO:
            self.set_clock(days_ago)
            self.at.wait_signed(self.at.submit("test-signing"))  # the client retries until every daemon has noticed the step
            if days_ago in (270, 60):
                for role in (*DAEMONS, "keyd"):
                    self.at.cli("trust", "rotate", role)
            if days_ago == 180:
                self.renew_certificate()
            self.work(hashes // len(DAYS_AGO), max(1, tokens // len(DAYS_AGO)))
            print(f"    simulated the day {days_ago} days ago", flush=True)
        self.at.stop("signer")
        self.at.quickstart("down")
        self.at.extra_environment = {}
        self.at.run(ROOT / "deploy/dev/stack", "up", self.at.directory / "stack", COUNTERSIGN_BIN=str(BUILD / "bin"))
        self.at.quickstart("start", "gateway")
        self.add_a_day_of_leases()
        for daemon in DAEMONS[1:]:
            self.at.quickstart("start", daemon)
        self.at.gateway_command("purge")

    def check_expired(self) -> None:
        """Checks that the installation treats what the first period left behind as old."""
        old = self.leftovers[0]
        administrator = {"Authorization": f"Bearer {self.at.settings['COUNTERSIGN_ADMIN_TOKEN']}"}
        wait_until("the unanswered request expires", lambda: self.at.api("GET", f"SigningRequests/{old.unanswered_request}")["isFinalStatus"])
        for what, expected, (status, text, _) in (
            ("purged artifact", 410, http("GET", self.at.url(f"SigningRequests/{old.signed_request}/SignedArtifact"), None, administrator)),
            ("expired API token", 401, http("GET", self.at.url("SigningRequests"), None, {"Authorization": f"Bearer {old.token}"})),
            ("expired session", 401, http("GET", self.at.url("Me", in_organization=False), None, {"Cookie": old.session_cookie})),
            ("expired invitation", 403, http("POST", self.at.url("Accounts/Link", in_organization=False), {"token": old.invitation})),
        ):
            check(status == expected, f"{what}: expected {expected}, got {status} {text[:300]}")
