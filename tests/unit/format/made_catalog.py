"""Builds security catalogs as makecat and New-FileCatalog write them, because neither tool exists outside Windows.
SPDX-License-Identifier: Apache-2.0"""
import hashlib

SIGNED_DATA, TRUST_LIST = "1.2.840.113549.1.7.2", "1.3.6.1.4.1.311.10.1"
CATALOG, ROOTS = "1.3.6.1.4.1.311.12.1.1", "1.3.6.1.4.1.311.10.3.9"
SHA1, SHA256 = "1.3.14.3.2.26", "2.16.840.1.101.3.4.2.1"


def der(tag, *values):
    body = b"".join(values)
    n = len(body)
    digits = n.to_bytes((n.bit_length() + 7) // 8, "big")
    return bytes([tag]) + (bytes([n]) if n < 128 else bytes([128 | len(digits)]) + digits) + body


def oid(text):
    first, second, *rest = map(int, text.split("."))
    out = bytes([40 * first + second])
    for v in rest:
        digits = [v & 127]
        while v := v >> 7:
            digits.append(128 | v & 127)
        out += bytes(reversed(digits))
    return der(6, out)


def seq(*values):
    return der(0x30, *values)


def named(name, value):
    """A word of the catalog or of a member: the system that a driver is for, a file's name."""
    text = der(0x1E, name.encode("utf-16-be"))
    return seq(text, der(2, b"\x10\x01\x00\x01"), der(4, (value + "\0").encode("utf-16-le")))


def member(name, data, algorithm=SHA256, text=False):
    """Builds one catalog member. With `text`, its id is the hash in hexadecimal digits, as in version 1 catalogs."""
    digest = hashlib.new("sha1" if algorithm == SHA1 else "sha256", data).digest()
    over = seq(seq(oid("1.3.6.1.4.1.311.2.1.25"), der(0xA2, der(0x80))), seq(seq(oid(algorithm), der(5)), der(4, digest)))
    attributes = [seq(oid("1.3.6.1.4.1.311.2.1.4"), der(0x31, over)), seq(oid("1.3.6.1.4.1.311.12.2.1"), der(0x31, named("File", name)))]
    return seq(der(4, (digest.hex().upper() + "\0").encode("utf-16-le") if text else digest), der(0x31, *sorted(attributes)))


def trust_list(*members, usage=CATALOG, version=3, words=()):
    more = [der(0xA0, seq(*(seq(oid("1.3.6.1.4.1.311.12.2.1"), der(4, w)) for w in words)))] if words else []
    subjects = [seq(*members)] if members else []
    return seq(seq(oid(usage)), der(4, bytes(range(16))), der(0x17, b"260102030405Z"), seq(oid(f"1.3.6.1.4.1.311.12.1.{version}"), der(5)), *subjects, *more)


def unsigned(content, kind=TRUST_LIST):
    return seq(oid(SIGNED_DATA), der(0xA0, seq(der(2, b"\1"), der(0x31), seq(oid(kind), der(0xA0, content)), der(0x31))))
