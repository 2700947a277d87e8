"""Provides the installation that benchmarks use: a private one, or the one that COUNTERSIGN_RUN names.
SPDX-License-Identifier: Apache-2.0"""
import atexit
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, NamedTuple

ROOT = str(Path(__file__).resolve().parent.parent)
BUILD = os.environ.get("COUNTERSIGN_BUILD", f"{ROOT}/build/bench")
GIVEN = os.environ.get("COUNTERSIGN_RUN")
# Servers as for steady load, and a token that may call as often as the machine answers.
SETTINGS = {"COUNTERSIGN_STACK_SIZE": "large", "COUNTERSIGN_LIMITS_REQUESTS_PER_MINUTE": "10000000"}
WARM_S = 15  # of load, until Java has compiled what Kafka runs

HASH_OF = {"rsa": {"SignatureAlgorithm": "RsaPkcs1", "RsaHashAlgorithm": "2.16.840.1.101.3.4.2.1", "SigningPolicySlug": "test-signing"},
           "p256": {"SignatureAlgorithm": "Ecdsa", "EcdsaSignatureFormat": "Asn1", "SigningPolicySlug": "test-signing-p256"}}


class Installation(NamedTuple):
    run: str
    env: dict[str, str]
    stack: dict[str, str]

    def api(self) -> str:
        return f"{self.env['COUNTERSIGN_URL']}/Api/v1/{self.env['COUNTERSIGN_ORGANIZATION_ID']}"

    def sql(self, statement: str) -> list[list[str]]:
        command = ["mariadb", "--no-defaults", "-uroot", f"--socket={self.stack['STACK_MARIADB_SOCKET']}", "-N", "-B", "countersign", "-e", statement]
        return [line.split("\t") for line in subprocess.run(command, check=True, capture_output=True, text=True).stdout.splitlines()]


def env_of(path: str) -> dict[str, str]:
    out = subprocess.run(["bash", "-c", f". '{path}' && env -0"], capture_output=True, check=True).stdout
    return dict(kv.split("=", 1) for kv in out.decode().split("\0") if "=" in kv)


def build() -> None:
    """Builds the benchmarks, unless COUNTERSIGN_BUILD names an existing build."""
    if "COUNTERSIGN_BUILD" not in os.environ:
        for command in (["cmake", "--preset", "bench"], ["cmake", "--build", "--preset", "bench"]):
            subprocess.run(command, cwd=ROOT, stdout=sys.stderr, check=True)
        os.environ["COUNTERSIGN_BUILD"] = BUILD  # ./quickstart then starts these programs


def quickstart(*words: str, env: dict[str, str] | None = None) -> None:
    p = subprocess.run([f"{ROOT}/quickstart", *words], capture_output=True, text=True, env=dict(os.environ, **(env or {})))
    if p.returncode:
        raise RuntimeError(f"quickstart {' '.join(words)}: {p.stderr[-1000:]}")


def load_of(at: Installation, kind: str, in_flight: int, seconds: float) -> dict[str, Any]:
    """Hash requests, so many in flight, through the whole installation: what bench-load says of them."""
    with tempfile.NamedTemporaryFile("w") as token:
        token.write(at.env["COUNTERSIGN_TOKEN"])
        token.flush()
        body = json.dumps({**HASH_OF[kind], "ProjectSlug": "hello", "Base64EncodedHash": "HASH"})
        p = subprocess.run([f"{BUILD}/bin/bench-load", f"{at.api()}/SigningRequests/SignHash", token.name, body, str(in_flight), str(seconds)], capture_output=True, text=True, check=True)
    told: dict[str, Any] = json.loads(p.stdout)
    if told["failed"] or not told["signed"]:
        raise RuntimeError(f"{told['failed']} requests failed, last with {told['last_bad']}; {told['signed']} were signed")
    return told


@atexit.register
def remove() -> None:
    """Ends the installation of their own, if there is one, and removes it."""
    if GIVEN is None and "COUNTERSIGN_RUN" in os.environ:
        quickstart("down")
        shutil.rmtree(os.environ.pop("COUNTERSIGN_RUN"))


def read(run: str) -> Installation:
    return Installation(run, env_of(f"{run}/env"), env_of(f"{run}/stack/stack.env"))


def installation(software_keys: bool = False, warm_s: int = WARM_S) -> Installation:
    """Provides an installation. A private one keeps running for the next benchmark that needs the same kind of keys."""
    run = os.environ.get("COUNTERSIGN_RUN")
    if run is not None and (GIVEN is not None or Path(run, "keys").is_dir() == software_keys):
        return read(run)
    remove()
    print(f"starting an installation with {'software keys' if software_keys else 'SoftHSM2'}", file=sys.stderr, flush=True)
    os.environ.update(SETTINGS, COUNTERSIGN_RUN=tempfile.mkdtemp(prefix="bench-", dir=os.environ.get("TMPDIR", "/var/tmp")))
    quickstart("up", "--no-job", *(["--software-keys"] if software_keys else []))
    new = read(os.environ["COUNTERSIGN_RUN"])
    for in_flight in (1, 64):
        load_of(new, "p256", in_flight, warm_s)
    return new
