"""Builds small Windows libraries and archives in memory, for end-to-end tests and benchmarks.
SPDX-License-Identifier: Apache-2.0"""
import hashlib
import io
import struct
import zipfile
from collections.abc import Mapping


def small_dll(seed: str) -> bytes:
    """Returns a minimal Windows library of one section and 1 KiB. Each seed gives different bytes."""
    text = hashlib.sha256(seed.encode()).digest().ljust(512, b"\xc3")
    dos = b"MZ".ljust(60, b"\0") + struct.pack("<I", 64)
    coff = struct.pack("<4sHHIIIHH", b"PE\0\0", 0x8664, 1, 0, 0, 0, 240, 0x2022)
    optional = struct.pack("<HBBIIIIIQIIHHHHHHIIIIHHQQQQII", 0x20B, 14, 0, 512, 0, 0, 0x1000, 0x1000, 0x180000000, 0x1000, 512, 6, 0, 0, 0, 6, 0, 0, 0x2000, 512, 0, 2, 0x160,
                           1 << 20, 4096, 1 << 20, 4096, 0, 16)
    section = struct.pack("<8sIIIIIIHHI", b".text", 512, 0x1000, 512, 512, 0, 0, 0, 0, 0x60000020)
    return (dos + coff + optional + bytes(128) + section).ljust(512, b"\0") + text


def archive(files: Mapping[str, bytes], method: int = zipfile.ZIP_DEFLATED) -> bytes:
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", method) as z:
        for name, content in files.items():
            z.writestr(zipfile.ZipInfo(name, (2026, 12, 1, 10, 20, 30)), content, method)
    return out.getvalue()
