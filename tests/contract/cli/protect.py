"""Tests the default of `trust init`, and `trust protect` with a mock gateway and without any. CTest runs it; see
CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import base64

from played import ORG, REQUEST, TMP, Gateway, check, cli

KEY = bytes(range(32))


def trust(*args, url=None, status=0, env=None):
    done = cli(url, "trust", *args, "--directory", f"{TMP.name}/trust", env=env)
    check(done.returncode == status, f"trust {args}: exit {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout + done.stderr


def expect(output, *texts):
    for text in texts:
        check(text in output, f"the output lacks {text!r}: {output}")


def entity(kind, slug, fields, **more):
    """Returns an entity whose protobuf body has these fields. Values are bytes or numbers, both shorter than 128."""
    body = b""
    for number, value in fields.items():
        tag = number << 3 | (2 if isinstance(value, bytes) else 0)
        body += bytes([tag] if tag < 128 else [tag & 127 | 128, tag >> 7])
        body += bytes([len(value)]) + value if isinstance(value, bytes) else bytes([value])
    return {"kind": kind, "id": slug, "slug": slug, "revision": 1, "deleted": False, "body": base64.b64encode(body).decode(), **more}


ENTITIES = [
    entity(4, "release", {3: b"release", 5: b"default", 8: KEY, 65: 2}),
    entity(5, "hello", {}),
    entity(7, "weak", {3: b"hello", 4: b"weak", 9: KEY, 14: 1}, signedRevision=0),
    entity(7, "unsigned", {3: b"hello", 4: b"unsigned", 9: KEY, 10: 2, 12: 2}, signedRevision=0),
    entity(7, "ready", {3: b"hello", 4: b"ready", 9: KEY, 10: 2, 12: 2}, signedRevision=1),
    entity(7, "other-key", {3: b"hello", 4: b"other-key", 9: bytes(32)}, signedRevision=0),
]
FREEZES = [{"target": KEY.hex()}, {"kind": "project", "target": "hello", "name": "hello"}, {"kind": "project", "target": "unrelated", "name": "unrelated"}]
gateway = Gateway(lambda h: h.send(200, {"freezes": FREEZES} if h.path.endswith("/Freezes") else {"entities": ENTITIES}))

trust("init", "--environment", "test", "--plain-root-key")
expect(trust("show"), "quorum 0, assurance none, hashes allowed, 0 administrator signatures")

# A second key of the same person does not count, and neither does another organization's administrator.
trust("administrator", "add", "--name", "Ada", "--key", f"{TMP.name}/ada.key")
trust("administrator", "add", "--name", "Ada", "--key", f"{TMP.name}/ada-2.key")
trust("administrator", "add", "--name", "Eve", "--key", f"{TMP.name}/eve.key", "--organization", "other")
expect(trust("protect", "release", url=gateway.url, status=2), "requires 2 enrolled administrators, but the organization has 1")
trust("administrator", "add", "--name", "Bob", "--key", f"{TMP.name}/bob.key")

before = trust("show")
expect(trust("protect", "missing", url=gateway.url, status=2), "no certificate 'missing'")
expect(trust("protect", "release", "--spki-sha256", "ab" * 32, url=gateway.url, status=2), "does not match")
expect(trust("protect", "release", "--spki-sha256", "xyz", status=64), "64 hexadecimal digits")
expect(trust("protect", "release", "--quorum", "0", url=gateway.url, status=64), "requires an approval")
expect(trust("protect", "release", status=64), "--spki-sha256")
check(trust("show") == before, "a rejected command changed the registry")

output = trust("protect", "release", url=gateway.url)
expect(output, "hello/weak", "'quorum' to at least 2", "'assurance' to email-token", "'hashes' to false", "hello/unsigned", "unfreeze key release", "unfreeze project hello --key")
check("unrelated" not in output and "ready" not in output and "other-key" not in output, f"a policy that needs nothing is listed: {output}")
expect(trust("show"), "quorum 2, assurance email-token, hashes refused, 1 administrator signatures")
gateway.close()

offline = ("protect", "release", "--spki-sha256", KEY.hex())
expect(trust(*offline, "--organization-id", ORG), "quorum 2", "cannot list")  # the higher minimum stays
expect(trust(*offline, "--organization-id", REQUEST, status=2), "another organization")
