"""Tests that `countersign verify`, the sandboxed digest program and the browser compute the same digests, and that
these agree with osslsigncode. A mock gateway receives the command's calls.
Usage: test_identify.py COUNTERSIGN COUNTERSIGN_DIGEST
SPDX-License-Identifier: Apache-2.0"""
import hashlib
import http.server
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
import uuid
from pathlib import Path
from typing import ClassVar

ROOT = Path(__file__).resolve().parents[3]
CLI, DIGEST = (os.path.abspath(sys.argv.pop(1)) for _ in range(2))
PROGRAM = Path("/usr/lib/systemd/boot/efi/systemd-bootx64.efi").read_bytes() + b"odd"
PLACE = tempfile.TemporaryDirectory()
IN_BROWSER = "const { identify } = await import(process.argv[1]); const fs = await import('node:fs'); console.log(JSON.stringify(await identify(await fs.openAsBlob(process.argv[2]))))"


class Gateway(http.server.BaseHTTPRequestHandler):
    received: ClassVar[list] = []
    verdict = "unknown"

    def do_POST(self):
        self.received.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        body = json.dumps({"verdict": self.verdict, "message": "The reason."}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


SERVER = http.server.HTTPServer(("127.0.0.1", 0), Gateway)
threading.Thread(target=SERVER.serve_forever, daemon=True).start()


def run(*argv):
    return subprocess.run(argv, cwd=PLACE.name, capture_output=True, text=True, check=False, env=os.environ | {"HOME": PLACE.name})


def saved(content, suffix=".exe"):
    path = Path(PLACE.name) / f"{uuid.uuid4().hex}{suffix}"
    path.write_bytes(content)
    return str(path)


def signed(content, suffix=".exe", *options):
    """Returns the signed file and the Authenticode digests that osslsigncode calculates for it."""
    out = f"{PLACE.name}/{uuid.uuid4().hex}{suffix}"
    run("osslsigncode", "sign", "-certs", "a.pem", "-key", "a.key", *options, "-in", saved(content, suffix), "-out", out)
    digests = re.findall(r"Calculated (?:message digest|DigitalSignature) *: ([0-9A-F]+)", run("osslsigncode", "verify", "-CAfile", "a.pem", "-in", out).stdout)
    assert digests
    return Path(out).read_bytes(), {digest.lower() for digest in digests}


def verify(path):
    return run(CLI, "verify", path, "--url", f"http://127.0.0.1:{SERVER.server_port}", "--organization-id", str(uuid.uuid4()), "--token", "test")


def in_sandbox(path):
    """Returns the digest program's response, which is a protobuf message of short byte fields."""
    ours, theirs = socket.socketpair()
    with ours, theirs, open(path, "rb") as file:
        ours.sendall(bytes(4))
        subprocess.run([DIGEST, "identify"], stdin=file, stdout=theirs, check=True)
        message = ours.recv(65536)[4:]
    fields = {1: [], 2: [], 3: []}
    while message:
        fields[message[0] >> 3].append(message[2:2 + message[1]].hex())
        message = message[2 + message[1]:]
    return {"sha256": fields[1][0], "digests": fields[2], "signatures": fields[3]}


class Identify(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=Test", "-keyout", "a.key", "-out", "a.pem")
        cls.node = shutil.which("node") if (ROOT / "web/node_modules/@noble").exists() else None

    def identify(self, content):
        path = saved(content)
        result = verify(path)
        self.assertNotIn(result.returncode, (2, 64), result.stderr)
        sent = Gateway.received[-1]
        self.assertEqual(sent["sha256"], hashlib.sha256(content).hexdigest())
        self.assertEqual(in_sandbox(path), sent)
        if self.node and content.startswith(PROGRAM[:200]):
            browser = run(self.node, "--input-type=module", "-e", IN_BROWSER, str(ROOT / "web/src/lib/verify/identify.js"), path)
            self.assertEqual(json.loads(browser.stdout or "null"), sent, browser.stderr)
        return sent

    def test_signing_keeps_a_programs_digest(self):
        once, digests = signed(PROGRAM)
        self.assertEqual((set(self.identify(PROGRAM)["digests"][:1]), self.identify(PROGRAM)["signatures"]), (digests, []))
        first = self.identify(once)
        value = once[once.rindex(b"\x04\x82\x01\x00") + 4:][:256]
        self.assertEqual((set(first["digests"][:1]), first["signatures"]), (digests, [hashlib.sha256(value).hexdigest()]))
        twice, digests = signed(once, ".exe", "-nest", "-h", "sha384")
        both = self.identify(twice)
        self.assertEqual((set(both["digests"][:2]), both["signatures"][0], len(both["signatures"])), (digests, first["signatures"][0], 2))

    def test_modified_files_keep_their_signature_but_not_their_digest(self):
        for content, suffix in ((PROGRAM, ".exe"), (b"Write-Output 1\r\n", ".ps1")):
            good, digests = signed(content, suffix)
            original = self.identify(good)
            self.assertEqual(set(original["digests"][:1]), digests)
            at = len(content) // 2
            for modified in (good[:at] + b"\n" + good[at + 1:], good + b"exit\r\n"):
                found = self.identify(modified)
                self.assertEqual((found["signatures"], digests & set(found["digests"])), (original["signatures"], set()))

    def test_other_files_have_only_their_sha256(self):
        for content in (b"", b"MZ", b"text\n", PROGRAM[:150]):
            found = self.identify(content)
            self.assertEqual((found["digests"], found["signatures"]), ([], []))

    def test_each_verdict_has_its_exit_status(self):
        for verdict, status in (("signed", 0), ("unsigned", 11), ("modified", 12), ("signedElsewhere", 13), ("inconclusive", 14), ("future", 14), ("unknown", 10)):
            Gateway.verdict = verdict
            self.assertEqual(verify(saved(b"x")).returncode, status)
        self.assertEqual([verify(path).returncode for path in (PLACE.name, "missing")], [64, 64])


if __name__ == "__main__":
    unittest.main()
