"""A software passkey for API tests. It signs with the openssl command.
SPDX-License-Identifier: Apache-2.0"""
import base64
import hashlib
import json
import os
import subprocess
import uuid

from world import TMP, URL, check

PRESENT, VERIFIED, HAS_CREDENTIAL = 0x01, 0x04, 0x40


def encode(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def openssl(*arguments, data=None):
    return subprocess.run(["openssl", *arguments], input=data, capture_output=True, check=True).stdout


class Passkey:
    def __init__(self, user_id, origin=URL):
        self.user_id, self.origin = user_id, origin
        self.id, self.key = os.urandom(32), f"{TMP}/{uuid.uuid4().hex}.key"
        openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", self.key)
        self.public_key = openssl("pkey", "-in", self.key, "-pubout", "-outform", "DER")

    def _respond(self, prompt, kind, tail):
        client = json.dumps({"type": kind, "challenge": prompt["challenge"], "origin": self.origin}).encode()
        data = hashlib.sha256(prompt["relyingParty"].encode()).digest() + tail
        response = {"challenge": prompt["challenge"], "credentialId": encode(self.id), "authenticatorData": encode(data), "clientDataJson": encode(client)}
        return response, data + hashlib.sha256(client).digest()

    def create(self, prompt):
        tail = bytes([PRESENT | VERIFIED | HAS_CREDENTIAL]) + bytes(20) + len(self.id).to_bytes(2, "big") + self.id
        return self._respond(prompt, "webauthn.create", tail)[0] | {"publicKey": encode(self.public_key)}

    def sign(self, prompt, flags=PRESENT | VERIFIED):
        response, signed = self._respond(prompt, "webauthn.get", bytes([flags]) + bytes(4))
        return response | {"signature": encode(openssl("dgst", "-sha256", "-sign", self.key, data=signed)), "userHandle": encode(self.user_id.encode())}

    def register(self, browser, name="Laptop"):
        """Registers the passkey for the user of an api.accounts.Browser, and returns its description."""
        created = self.create(browser.call("POST", "Me/Passkeys/Challenge", {}))
        return browser.call("POST", "Me/Passkeys", {"name": name, "passkey": created}, code=201)["passkey"]

    def sign_in(self, browser, code=200):
        return browser.call("POST", "Sessions/Passkey", {"passkey": self.sign(browser.call("POST", "Sessions/Challenge", {}))}, code=code)


def touch_every_passkey_route(browser, user_id, origin=URL):
    """Calls each route once, so that its response is compared with the API description. The account is unchanged afterwards."""
    passkey = Passkey(user_id, origin)
    added = passkey.register(browser)
    check(browser.call("GET", "Me/Passkeys")["passkeys"] == [added], "the list lacks the new passkey")
    browser.call("POST", "Me/Challenge", {})
    check(passkey.sign_in(type(browser)(browser.url))["userId"] == user_id, "the passkey signed in another user")
    browser.call("DELETE", f"Me/Passkeys/{added['passkeyId']}")
