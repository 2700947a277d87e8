"""Builds realistic cabinets with the installed tools, and with code that imitates Microsoft's tools.
SPDX-License-Identifier: Apache-2.0"""
import struct
import subprocess
import zlib
from pathlib import Path

from lzx_maker import lzx

STORED, MSZIP, LZX = 0, 1, 0x1503
LZX_SMALL = 0x0F03  # its window, in the upper byte, is as small as can be
CALLS = 300000  # as whom LZX knows the size of a file with x86 code
FRAME = 32768
PROGRAM = Path("/usr/lib/systemd/boot/efi/systemd-bootx64.efi")  # Debian's systemd-boot-efi


def checksum(data, seed=0):
    words = len(data) // 4 * 4
    for (word,) in struct.iter_unpack("<I", data[:words]):
        seed ^= word
    return seed ^ int.from_bytes(data[words:], "big")


def blocks(method, data):
    """Generates the data blocks as (bytes, unpacked size)."""
    if method in (LZX, LZX_SMALL):
        yield from lzx(data, window=method >> 8, calls=CALLS if data[:2] == b"MZ" else 0)
        return
    for at in range(0, len(data), FRAME):
        piece = data[at:at + FRAME]
        if method == MSZIP:
            z = zlib.compressobj(9, zlib.DEFLATED, -15, zdict=data[max(at - FRAME, 0):at])
            yield b"CK" + z.compress(piece) + z.flush(), len(piece)
        else:
            yield piece, len(piece)


def cabinet(folders, *, flags=0, reserve=None, reserves=(0, 0), names=b"", number=0, sums=True, hidden=(b"", b"", b"")):
    """Builds a cabinet from `folders`, which is [(method, [(name, data, attributes)])].

    `reserve` is the header's reserved area, and `reserves` has the sizes of the reserved areas of folders and blocks.
    `names` has the names of the previous and the next cabinet. `hidden` has bytes to insert before the files, before
    the first folder's blocks, and after the last folder's blocks."""
    optional = b"" if reserve is None else struct.pack("<HBB", len(reserve), *reserves) + reserve
    files, bodies = b"", []
    for i, (method, entries) in enumerate(folders):
        data = b""
        for name, content, attributes in entries:
            files += struct.pack("<IIHHHH", len(content), len(data), i, 0x5C21, 0x6000, attributes) + name + b"\0"
            data += content
        made = list(blocks(method, data))
        extra = bytes(reserves[1])
        body = b""
        for b, size in made:
            sizes = struct.pack("<HH", len(b), size)
            body += struct.pack("<I", checksum(sizes + extra, checksum(b)) if sums else 0) + sizes + extra + b
        bodies.append((method, len(made), body))
    first = 36 + len(optional) + len(names)
    files_at = first + (8 + reserves[0]) * len(folders) + len(hidden[0])
    at, heads = files_at + len(files) + len(hidden[1]), b""
    for method, n, body in bodies:
        heads += struct.pack("<IHH", at, n, method) + bytes(reserves[0])
        at += len(body)
    at += len(hidden[2])
    count = sum(len(entries) for _, entries in folders)
    head = struct.pack("<4sIIIIIBBHHHHH", b"MSCF", 0, at, 0, files_at, 0, 3, 1, len(folders), count, flags | (0 if reserve is None else 4), 7, number)
    return head + optional + names + heads + hidden[0] + files + hidden[1] + b"".join(body for _, _, body in bodies) + hidden[2]


def with_signature(data, signature):
    """A cabinet without a reserved area, and this behind it, whatever it is over."""
    out = bytearray(data[:36] + struct.pack("<HHIII", 20, 0, 0x100000, len(data) + 24, len(signature)) + bytes(8) + data[36:])
    out[30] = 4
    for at in (8, 16, *(60 + 8 * i for i in range(out[26]))):
        out[at:at + 4] = struct.pack("<I", struct.unpack("<I", out[at:at + 4])[0] + 24)
    return bytes(out) + signature


def text(n):
    return b"".join(b"line %d\n" % i for i in range(n))


ONE = [(b"read me.txt", text(40), 0x20)]
TWO = [(b"bin\\setup.exe", PROGRAM.read_bytes(), 0x20), ("größe.txt".encode(), text(9000), 0xA0), (b"empty", b"", 0x20)]


def gcab(*options):
    def make(out):
        folder = out.with_suffix(".files")
        folder.mkdir(exist_ok=True)
        (folder / "setup.exe").write_bytes(PROGRAM.read_bytes())
        (folder / "read me.txt").write_bytes(text(40))
        subprocess.run(["gcab", "-n", *options, "-c", out, "setup.exe", "read me.txt"], cwd=folder, check=True, capture_output=True)
    return make


def wixl(out):
    """The cabinet in an installer."""
    source = out.with_suffix(".wxs")
    out.with_suffix(".exe").write_bytes(PROGRAM.read_bytes())
    source.write_text(f"""<Wix xmlns="http://schemas.microsoft.com/wix/2006/wi"><Product Id="*" Name="a" Language="1033" Version="1.0" Manufacturer="b"
        UpgradeCode="0d4b7e9c-3c3c-4f5e-9d0b-8a1b2c3d4e5f"><Package InstallerVersion="200" Compressed="yes"/><Media Id="1" Cabinet="a.cab" EmbedCab="yes"/>
        <Directory Id="TARGETDIR" Name="SourceDir"><Component Id="c" Guid="1d4b7e9c-3c3c-4f5e-9d0b-8a1b2c3d4e5f"><File Id="program" Source="{out.stem}.exe"/></Component>
        </Directory><Feature Id="f"><ComponentRef Id="c"/></Feature></Product></Wix>""")
    installer = out.with_suffix(".msi")
    subprocess.run(["wixl", "-o", installer, source], cwd=out.parent, check=True, capture_output=True)
    out.write_bytes(subprocess.run(["msiinfo", "extract", installer, "a.cab"], check=True, capture_output=True).stdout)


def made(*folders, **more):
    def make(out):
        out.write_bytes(cabinet(list(folders), **more))
    return make


MAKERS = {
    "gcab": gcab(),
    "gcab_zip": gcab("-z"),
    "wixl": wixl,
    "stored": made((STORED, ONE)),
    "folders": made((STORED, ONE), (MSZIP, TWO), (STORED, [(b"last", b"x", 0x20)])),
    "lzx": made((LZX, TWO)),
    "lzx_small": made((LZX_SMALL, TWO), (STORED, ONE), (LZX, [(b"again.txt", text(9000), 0x20)])),
    "no_checksums": made((MSZIP, TWO), sums=False),
    "reserve": made((MSZIP, TWO), reserve=bytes(20)),
    "large_reserve": made((MSZIP, ONE), reserve=bytes(6144)),  # makecab's ReservePerCabinetSize, as it was usual
    "small_reserve": made((MSZIP, ONE), (STORED, TWO), reserve=bytes(4)),
}
