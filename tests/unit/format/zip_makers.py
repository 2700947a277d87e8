"""Builds realistic ZIP archives from one tree of files, with every installed tool and with code that imitates tools
that are not installed.
SPDX-License-Identifier: Apache-2.0"""
import io
import os
import struct
import subprocess
import zipfile
import zlib
from pathlib import Path

WHEN = 1767268800  # 2026-01-01 12:00 UTC; even, for DOS counts two seconds at a time
HERE = Path(__file__).resolve().parent


def tree(at):
    """Creates a tree with files of all kinds. The file to be signed is bin/setup.exe."""
    for folder in ("bin", "empty", "docs/deep"):
        (at / folder).mkdir(parents=True)
    (at / "read me.txt").write_text("hello\n" * 40)
    (at / "bin/setup.exe").write_bytes(b"MZ" + bytes(i * i % 251 for i in range(9000)))
    (at / "bin/tool").write_text("#!/bin/sh\n")
    (at / "bin/tool").chmod(0o755)
    (at / "docs/nothing").touch()
    (at / "docs/deep/größe 大.txt").write_text("x")
    (at / "docs/secret").write_text("quiet\n")
    (at / "docs/secret").chmod(0o600)
    (at / "bin/latest").symlink_to("../bin/tool")
    for path in [*at.rglob("*"), at]:
        os.utime(path, (WHEN, WHEN), follow_symlinks=False)


def run(*argv, at, stdin=None):
    p = subprocess.run(argv, cwd=at, input=stdin, capture_output=True, env={**os.environ, "LC_ALL": "C.UTF-8", "TZ": "UTC"})
    if p.returncode != 0:
        raise AssertionError(f"{argv}: {p.returncode} {p.stdout[-500:]} {p.stderr[-500:]}")
    return p.stdout


def info_zip(*options):
    def make(at, out):
        run("zip", "-qr", *options, out, ".", at=at)
    return make


def info_zip_pipe(at, out):
    """Links are followed: most of its builds write none to a pipe."""
    out.write_bytes(run("zip", "-qr", "-", ".", at=at))


def info_zip_stdin(at, out):
    """One file without a name or a size: zip64 in the local header only."""
    out.write_bytes(run("zip", "-q", "-", "-", at=at, stdin=(at / "bin/setup.exe").read_bytes()))


def seven_zip(at, out):
    run("7z", "a", "-tzip", "-snl", out, ".", at=at)


def bsdtar(*options):
    def make(at, out):
        run("bsdtar", "--format", "zip", *options, "-cf", out, ".", at=at)
    return make


def jar(*options):
    def make(at, out):
        run("jar", f"cf{''.join(options)}", out, ".", at=at)
    return make


def git(at, out):
    """With the commit's id as comment."""
    own = ["git", "-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "init.defaultBranch=main", "-c", "commit.gpgSign=false", f"--git-dir={out}.git", "--work-tree=."]
    run(*own, "init", "-q", at=at)
    run(*own, "add", "-A", at=at)
    run(*own, "commit", "-qm", "all", at=at)
    run(*own, "archive", "--format=zip", "-o", out, "HEAD", at=at)


class Pipe(io.RawIOBase):
    """What cannot go back: Python then writes data descriptors."""
    def __init__(self):
        self.all = b""

    def writable(self):
        return True

    def write(self, piece):
        self.all += bytes(piece)
        return len(piece)


def python(method, wide=False, pipe=False):
    def make(at, out):
        to = Pipe() if pipe else out
        with zipfile.ZipFile(to, "w", method) as z:
            for path in sorted(at.rglob("*")):
                info = zipfile.ZipInfo.from_file(path, path.relative_to(at))
                info.compress_type = method
                with z.open(info, "w", force_zip64=wide) as f:
                    f.write(b"" if path.is_dir() else path.read_bytes())
        if pipe:
            out.write_bytes(to.all)
    return make


def raw(entries, out):
    """Writes an archive from entries of (name, data, deflated, described, host, attributes, local extra field, central
    extra field)."""
    body, directory = b"", b""
    for name, data, deflated, described, host, attributes, local, central in entries:
        z = zlib.compressobj(6, zlib.DEFLATED, -15)
        packed = z.compress(data) + z.flush() if deflated else data
        sizes = struct.pack("<III", zlib.crc32(data), len(packed), len(data))
        fields = struct.pack("<HHHHH", 20, 8 if described else 0, 8 if deflated else 0, 0x6000, 0x5C21)
        at = len(body)
        body += b"PK\3\4" + fields + (bytes(12) if described else sizes) + struct.pack("<HH", len(name), len(local)) + name + local + packed
        body += b"PK\7\10" + sizes if described else b""
        directory += b"PK\1\2" + struct.pack("<BB", 20, host) + fields + sizes + struct.pack("<HHHHHII", len(name), len(central), 0, 0, 0, attributes, at) + name + central
    out.write_bytes(body + directory + b"PK\5\6" + struct.pack("<HHHHIIH", 0, 0, len(entries), len(entries), len(directory), len(body), 0))


def old_dotnet(at, out):
    """System.IO.Compression before .NET Framework 4.6.1: backslashes, no folders but empty ones."""
    raw([(str(p.relative_to(at)).replace("/", "\\").encode("cp437", "replace"), p.read_bytes(), True, False, 0, 0, b"", b"")
         for p in sorted(at.rglob("*")) if p.is_file() and not p.is_symlink()], out)


def mac(at, out):
    """macOS' Archive Utility: data descriptors, UTF-8 that is not marked, old Unix fields, and a second tree of attributes."""
    entries = []
    for p in sorted(at.rglob("*")):
        name = str(p.relative_to(at)).encode() + (b"/" if p.is_dir() else b"")
        if p.is_symlink():
            entries.append((name, os.readlink(p).encode(), False, False, 3, 0o120755 << 16, b"", b""))
            continue
        times = struct.pack("<II", WHEN, WHEN)
        fields = b"UX" + struct.pack("<H", 12) + times + struct.pack("<HH", 501, 20), b"UX" + struct.pack("<H", 8) + times
        is_file = p.is_file()
        entries.append((name, p.read_bytes() if is_file else b"", is_file, is_file, 3, p.stat().st_mode << 16, *fields))
        if is_file:
            entries.append((b"__MACOSX/" + os.path.dirname(name) + b"/._" + os.path.basename(name), b"\0\5\x16\7\0\2\0\0Mac OS X", True, True, 3, 0o100644 << 16, *fields))
    raw(entries, out)


def kept(name):
    """Made once, from a tree of its own, by a tool that tests do not install."""
    def make(_, out):
        out.write_bytes((HERE.parent.parent / "fuzz/format/corpus-zip" / name).read_bytes())
    return make


KEPT = {"archiver", "commons_compress", "dotnet", "go"}  # hold other files than those of the tree
MAKERS = {
    "zip": info_zip(),
    "zip_links": info_zip("-y"),
    "zip_stored": info_zip("-0"),
    "zip_wide": info_zip("-fz"),
    "zip_no_folders": info_zip("-D", "-X"),
    "zip_pipe": info_zip_pipe,
    "zip_stdin": info_zip_stdin,
    "seven_zip": seven_zip,
    "bsdtar": bsdtar(),
    "bsdtar_stored": bsdtar("--options", "zip:compression=store"),
    "bsdtar_wide": bsdtar("--options", "zip:zip64"),
    "jar": jar(),
    "jar_stored": jar("0"),
    "git": git,
    "python_stored": python(zipfile.ZIP_STORED),
    "python_deflated": python(zipfile.ZIP_DEFLATED),
    "python_wide": python(zipfile.ZIP_DEFLATED, wide=True),
    "python_pipe": python(zipfile.ZIP_DEFLATED, pipe=True),
    "python_wide_pipe": python(zipfile.ZIP_STORED, wide=True, pipe=True),
    "old_dotnet": old_dotnet,
    "mac": mac,
    "archiver": kept("archiver"),  # 7.0.1: JavaScript; GitHub's upload-artifact packs by it
    "commons_compress": kept("commons-compress"),  # 1.27.1, Zip64Mode.Always into a stream: Java; Maven and Gradle pack by it
    "dotnet": kept("dotnet"),  # 10, into a stream
    "go": kept("go"),  # 1.19 and later: archive/zip
}
