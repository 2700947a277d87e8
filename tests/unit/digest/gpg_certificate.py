#!/usr/bin/env python3
"""Creates an X.509 certificate for a key that gpg holds. The directory must contain ca.pem and ca.key.
Usage: gpg_certificate.py DER < "gpg --export-ssh-key KEY"
SPDX-License-Identifier: Apache-2.0"""
import base64
import subprocess
import sys


def fields(blob):
    while blob:
        n = int.from_bytes(blob[:4], "big")
        yield blob[4:4 + n]
        blob = blob[4 + n:]


def der(tag, *content):
    body = b"".join(content)
    n = len(body)
    head = bytes([n]) if n < 128 else bytes([0x82]) + n.to_bytes(2, "big")
    return bytes([tag]) + head + body


def oid(text):
    return der(6, bytes.fromhex(text))


def spki(kind, *parts):
    """SubjectPublicKeyInfo (RFC 5280)."""
    if kind == b"ssh-rsa":
        e, n = parts
        return der(0x30, der(0x30, oid("2a864886f70d010101"), der(5)), der(3, b"\0", der(0x30, der(2, n), der(2, e))))
    if kind == b"ssh-ed25519":
        return der(0x30, der(0x30, oid("2b6570")), der(3, b"\0", parts[0]))
    return der(0x30, der(0x30, oid("2a8648ce3d0201"), oid("2a8648ce3d030107")), der(3, b"\0", parts[1]))


with open("gpg.pub", "wb") as f:
    f.write(b"-----BEGIN PUBLIC KEY-----\n" + base64.encodebytes(spki(*fields(base64.b64decode(sys.stdin.read().split()[1])))) + b"-----END PUBLIC KEY-----\n")
subprocess.run(["openssl", "x509", "-new", "-force_pubkey", "gpg.pub", "-subj", "/CN=gpg", "-CA", "ca.pem", "-CAkey", "ca.key", "-days", "30", "-outform", "der", "-out", sys.argv[1]], check=True)
