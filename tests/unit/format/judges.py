"""Wraps the third-party programs that sign files and verify what lib/format signs (osslsigncode and jsign), and
provides a key and its certificate.
SPDX-License-Identifier: Apache-2.0"""
import fcntl
import os
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
DEPS = Path(os.environ.get("COUNTERSIGN_DEPS") or ROOT / ".run/deps")


def run(*argv, code=0, **more):
    """Runs a program and returns its output. An unexpected exit status fails the test unless 'code' is None."""
    p = subprocess.run([str(a) for a in argv], capture_output=True, text=True, errors="replace", timeout=120, check=False, **more)
    if code is not None and p.returncode != code:
        raise AssertionError(f"{' '.join(map(str, argv))}: exit {p.returncode}\n{p.stdout}{p.stderr}")
    return p.stdout + p.stderr


class Judge:
    """Holds one key, and verifies the files signed with it using every tool. 'tool' is sign_tool, and 'place' is a
    directory that is deleted with the object."""

    def __init__(self, tool, *, subject="/CN=Countersign test"):
        self.tool, self._folder = tool, tempfile.TemporaryDirectory(prefix="countersign-judge-")
        self.place = Path(self._folder.name)
        self.ca, self.key, self.pem, self.der, self.p12 = (self.place / x for x in ("ca.pem", "signer.key", "signer.pem", "signer.der", "signer.p12"))
        new = ("-newkey", "rsa:2048", "-nodes", "-days", "30")
        run("openssl", "req", "-x509", *new, "-keyout", self.place / "ca.key", "-out", self.ca, "-subj", "/CN=Countersign test root")
        run("openssl", "req", "-x509", *new, "-keyout", self.key, "-out", self.pem, "-subj", subject, "-CA", self.ca, "-CAkey", self.place / "ca.key",
            "-addext", "extendedKeyUsage=codeSigning", "-addext", "basicConstraints=critical,CA:false")
        run("openssl", "x509", "-in", self.pem, "-outform", "DER", "-out", self.der)
        run("openssl", "pkcs12", "-export", "-inkey", self.key, "-in", self.pem, "-certfile", self.ca, "-name", "signer", "-passout", "pass:test", "-out", self.p12)

    def sign(self, kind, file, *, hash="sha256", append=False, refused=None):
        """Signs a file as the signer does, and returns it after the independent verifier has checked it. If a rejection
        is expected, returns its message instead."""
        out = file.with_name(f"{file.stem}.signed{file.suffix}")
        said = run(self.tool, "sign", kind, file, out, self.key, self.der, hash, *(["append"] if append else []), code=None if refused else 0)
        if refused is None:
            return out
        if refused not in said:
            raise AssertionError(f"{file.name}: {refused!r} is expected, not {said!r}")
        return said

    def inspect(self, kind, file, *, hash="sha256"):
        """Returns the inspection's output as one list per first word of a line: {"digest": [...], "signer": ["right
        CN=..."], ...}."""
        found = {}
        for line in run(self.tool, "inspect", kind, file, hash).splitlines():
            word, _, rest = line.partition(" ")
            found.setdefault(word, []).append(rest)
        return found

    def osslsigncode(self, file, signatures=1):
        said = run("osslsigncode", "verify", "-CAfile", self.ca, "-in", file)
        if f"Number of verified signatures: {signatures}" not in said or "mismatch" in said.lower():
            raise AssertionError(f"osslsigncode on {file}:\n{said}")

    def osslsigncode_signs(self, file):
        """Returns a copy of the file that osslsigncode has signed."""
        out = file.with_name(f"{file.stem}.osslsigncode{file.suffix}")
        run("osslsigncode", "sign", "-certs", self.pem, "-key", self.key, "-in", file, "-out", out)
        return out

    def jsign_signs(self, file, *more):
        """Returns a copy of the file that jsign has signed."""
        out = file.with_name(f"{file.stem}.jsign{file.suffix}")
        out.write_bytes(file.read_bytes())
        run("java", "-cp", f"{jsign()}/*", "net.jsign.JsignCLI", "--keystore", self.p12, "--storetype", "PKCS12", "--storepass", "test", *more, out)
        return out


def jsign():
    """Returns the directory of jsign's jars, which are downloaded once."""
    libs = DEPS / "jsign"
    DEPS.mkdir(parents=True, exist_ok=True)
    with open(DEPS / ".jsign.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not any(libs.glob("jsign-*.jar")):
            run("mvn", "-q", "-B", "-f", ROOT / "tests/e2e/jsign/pom.xml", f"-DoutputDirectory={libs}", "dependency:copy-dependencies")
    return libs
