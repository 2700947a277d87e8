"""Builds minimal Windows programs with version data, unsigned and signed. See the PE Format and VS_VERSIONINFO
specifications.
SPDX-License-Identifier: Apache-2.0"""
import struct
import subprocess
from pathlib import Path

RESOURCES = 0x1000  # where they are loaded
HEADERS = 0x200


def node(key, value=b"", children=b"", text=True):
    """One node of the version tree, its end padded to four bytes."""
    head = key.encode("utf-16-le") + b"\0\0"
    head += bytes(-(6 + len(head)) % 4) + value
    head += bytes(-(6 + len(head)) % 4) if children else b""
    length = 6 + len(head) + len(children)
    size = len(value) // 2 if text else len(value)
    return struct.pack("<HHH", length, size, int(text)) + head + children + bytes(-length % 4)


def resources(version):
    texts = b"".join(node(k, v.encode("utf-16-le") + b"\0\0") for k, v in version.items())
    tree = node("VS_VERSION_INFO", bytes(52), node("StringFileInfo", children=node("040904b0", children=texts)), text=False)
    folders = b""
    for level, number in enumerate((16, 1, 1033)):  # type, name, language
        there = 24 * (level + 1) | (0x80000000 if level < 2 else 0)
        folders += bytes(14) + struct.pack("<H", 1) + struct.pack("<II", number, there)
    return folders + struct.pack("<IIII", RESOURCES + len(folders) + 16, len(tree), 0, 0) + tree


def program(seed="", **version):
    section = resources({"FileDescription": "An example", **version}) + seed.encode()
    section += bytes(-len(section) % 512)
    optional = struct.pack("<HBBIIIII", 0x20B, 1, 0, 0, 0, 0, 0x1000, 0x1000)
    optional += struct.pack("<QIIHHHHHHIIIIHH", 0x140000000, 0x1000, 0x200, 6, 0, 0, 0, 6, 0, 0, 0x2000, HEADERS, 0, 3, 0)
    optional += struct.pack("<QQQQII", 1 << 20, 4096, 1 << 20, 4096, 0, 16)
    optional += bytes(16) + struct.pack("<II", RESOURCES, len(section)) + bytes(13 * 8)
    coff = struct.pack("<4sHHIIIHH", b"PE\0\0", 0x8664, 1, 0, 0, 0, len(optional), 0x22)
    table = struct.pack("<8sIIIIIIHHI", b".rsrc", len(section), RESOURCES, len(section), HEADERS, 0, 0, 0, 0, 0x40000040)
    start = b"MZ" + bytes(58) + struct.pack("<I", 64) + coff + optional + table
    return start + bytes(HEADERS - len(start)) + section


class Signer:
    """A third party that signs with osslsigncode."""
    def __init__(self, folder: Path, name="Example Runtime Ltd"):
        self.folder = folder
        self.certificate = folder / "other.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", folder / "other.key",
                        "-out", self.certificate, "-days", "30", "-subj", f"/CN={name}", "-addext", "extendedKeyUsage=codeSigning"], check=True, capture_output=True)

    def sign(self, file: bytes):
        one, other = self.folder / "unsigned.exe", self.folder / "signed.exe"
        one.write_bytes(file)
        other.unlink(missing_ok=True)
        subprocess.run(["osslsigncode", "sign", "-certs", self.certificate, "-key", self.folder / "other.key", "-in", one, "-out", other], check=True, capture_output=True)
        return other.read_bytes()
