"""Builds app packages as real tools do, and has one builder for unusual packages.
SPDX-License-Identifier: Apache-2.0"""
import base64
import fcntl
import hashlib
import shutil
import struct
import zlib
from pathlib import Path
from urllib.parse import quote
from xml.sax.saxutils import escape

from judges import DEPS, run
from makemsix import makemsix, pip

OPENAPPX = "openappx==0.7.0"  # PyPI
NS = "http://schemas.microsoft.com/appx"
METHODS = {"sha256": "2001/04/xmlenc#sha256", "sha384": "2001/04/xmldsig-more#sha384", "sha512": "2001/04/xmlenc#sha512"}
T = b'<Override PartName="/AppxSignature.p7x" ContentType="application/vnd.ms-appx.signature"/>'
TYPES, BLOCKS, MANIFEST, SIGNATURE = "[Content_Types].xml", "AppxBlockMap.xml", "AppxManifest.xml", "AppxSignature.p7x"
BUNDLE, INTEGRITY = "AppxMetadata/AppxBundleManifest.xml", "AppxMetadata/CodeIntegrity.cat"


def manifest(publisher="CN=Countersign test", architecture="x64"):
    return f"""<?xml version="1.0" encoding="utf-8"?>
<!-- <Identity Name='Another.App' Publisher='CN=Somebody' Version='9.9.9.9'/> -->
<Package xmlns="{NS}/manifest/foundation/windows10" xmlns:uap="{NS}/manifest/uap/windows10"
  xmlns:rescap="{NS}/manifest/foundation/windows10/restrictedcapabilities" IgnorableNamespaces="uap rescap">
  <Identity Name="Example.App" Publisher="{escape(publisher, {'"': '&quot;'})}" Version="1.2.3.0" ProcessorArchitecture="{architecture}"/>
  <Properties><DisplayName>App</DisplayName><PublisherDisplayName>Us</PublisherDisplayName><Logo>Assets\\logo.png</Logo></Properties>
  <Resources><Resource Language="en-us"/></Resources>
  <Dependencies><TargetDeviceFamily Name="Windows.Desktop" MinVersion="10.0.17763.0" MaxVersionTested="10.0.22000.1"/></Dependencies>
  <Applications><Application Id="App" Executable="app.exe" EntryPoint="Windows.FullTrustApplication">
    <uap:VisualElements DisplayName="App" Description="App" BackgroundColor="transparent" Square150x150Logo="Assets\\logo.png" Square44x44Logo="Assets\\logo.png"/>
  </Application></Applications>
  <Capabilities><rescap:Capability Name="runFullTrust"/></Capabilities>
</Package>""".encode()


def tree(folder, publisher="CN=Countersign test"):
    """Writes an app into the folder: a program of several blocks, a picture, and a name that an archive encodes
    differently."""
    (folder / "Assets").mkdir(parents=True)
    (folder / "with space").mkdir()
    (folder / MANIFEST).write_bytes(manifest(publisher))
    (folder / "app.exe").write_bytes(Path("/usr/lib/systemd/boot/efi/systemd-bootx64.efi").read_bytes()[:150000])
    (folder / "Assets/logo.png").write_bytes(b"\x89PNG\r\n\x1a\n" + hashlib.sha512(b"logo").digest() * 8)
    (folder / "with space/read me+ü.txt").write_text("Grüße\n")
    return folder


def openappx(*argv):
    place = DEPS / "openappx"
    place.mkdir(parents=True, exist_ok=True)
    with open(place / ".lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (place / "pip/bin/openappx").exists():
            shutil.rmtree(place / "pip", ignore_errors=True)  # an interrupted one counts as installed
            pip(place, "install", OPENAPPX)
    run(place / "pip/bin/openappx", *argv)


def block_map(files, method, more=""):
    """Returns a block map. 'more' has additional attributes of the root element."""
    listed = ""
    for name, text in files:
        blocks = "".join(f'<Block Hash="{base64.b64encode(hashlib.new(method, text[i:i + 65536]).digest()).decode()}"/>' for i in range(0, len(text), 65536))
        shown = escape(name.replace("/", "\\"))
        listed += f'<File Name="{shown}" Size="{len(text)}" LfhSize="{30 + len(quote(name))}">{blocks}</File>'
    return f'<?xml version="1.0"?>\r\n<BlockMap xmlns="{NS}/2010/blockmap" HashMethod="http://www.w3.org/{METHODS[method]}"{more}>{listed}</BlockMap>'.encode()


def types(more=b""):
    return (b'<?xml version="1.0"?><Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"><Default Extension="xml" '
            b'ContentType="application/vnd.ms-appx.manifest+xml"/><Default Extension="exe" ContentType="application/x-msdownload"/>' + more + b"</Types>")


def parts(method="sha256", publisher="CN=Countersign test", *, files=None, architecture="x64", more=""):
    """Returns the parts of a small package in order. 'files' is {path: content}."""
    files = [*(files or {"app.exe": b"MZ" + bytes(70000)}).items(), (MANIFEST, manifest(publisher, architecture))]
    return {quote(name): text for name, text in files} | {BLOCKS: block_map(files, method, more), TYPES: types()}


def bundle_parts(packages, publisher="CN=Countersign test"):
    """Returns the parts of a bundle, for archive(..., wide=False). 'packages' is {name: (architecture, content)}."""
    told, at = "", 0
    for name, (architecture, content) in packages.items():
        at += 30 + len(quote(name))
        told += (f'<Package Type="application" Version="1.2.3.0" Architecture="{architecture}" FileName="{escape(name)}" Offset="{at}" Size="{len(content)}">'
                 '<Resources><Resource Language="en-us"/></Resources></Package>')
        at += len(content)
    text = (f'<?xml version="1.0" encoding="UTF-8"?><Bundle xmlns="{NS}/2013/bundle" SchemaVersion="2.0"><Identity Name="Example.App" Publisher="{escape(publisher)}" '
            f'Version="1.2.3.0"/><Packages>{told}</Packages></Bundle>').encode()
    more = b'<Default Extension="msix" ContentType="application/vnd.ms-appx"/>'
    of_bundle = types(more).replace(b"appx.manifest+xml", b"appx.bundlemanifest+xml")
    return {quote(n): c for n, (_, c) in packages.items()} | {BUNDLE: text, BLOCKS: block_map([(BUNDLE, text)], "sha256"), TYPES: of_bundle}


def archive(files, *, wide=True, deflated=(TYPES,), comment=b""):
    """Builds an archive as makeappx does, with sizes after the data and everything repeated in zip64 fields. Without
    'wide', it builds it as the simplest tools do."""
    out, directory = b"", b""
    for name, text in files.items():
        z = zlib.compressobj(9, zlib.DEFLATED, -15)
        method = 8 if name in deflated else 0
        data = z.compress(text) + z.flush() if method else text
        crc, raw, at = zlib.crc32(text), name.encode(), len(out)
        fields = struct.pack("<HHHHH", 45 if wide else 20, 8 if wide else 0, method, 0x7C00, 0x5C21)
        sizes = struct.pack("<III", crc, len(data), len(text))
        out += b"PK\3\4" + fields + (bytes(12) if wide else sizes) + struct.pack("<HH", len(raw), 0) + raw + data
        out += b"PK\7\10" + struct.pack("<IQQ", crc, len(data), len(text)) if wide else b""
        extra = struct.pack("<HHQQQ", 1, 24, len(text), len(data), at) if wide else b""
        directory += (b"PK\1\2" + struct.pack("<H", 45) + fields + (struct.pack("<I", crc) + b"\xff" * 8 if wide else sizes)
                      + struct.pack("<HHHHHII", len(raw), len(extra), 0, 0, 0, 0, 0xFFFFFFFF if wide else at) + raw + extra)
    n, at, size = len(files), len(out), len(directory)
    out += directory
    if wide:
        out += b"PK\6\6" + struct.pack("<QHHIIQQQQ", 44, 45, 45, 0, 0, n, n, size, at) + b"PK\6\7" + struct.pack("<IQI", 0, at + size, 1)
    return out + b"PK\5\6" + (b"\xff" * 16 if wide else struct.pack("<HHHHII", 0, 0, n, n, size, at)) + struct.pack("<H", len(comment)) + comment


def by_makemsix(here, out):
    makemsix("pack", "-d", here / "app", "-p", out)


def by_openappx(here, out):
    openappx("pack", "--root", here / "app", "--out", out)


def bundle(here, out):
    inner = here / "inner.msix"
    by_makemsix(here, inner)
    openappx("bundle", "--package", inner, "--out", out)


def written(**how):
    method = how.pop("method", "sha256")
    return lambda _here, out: out.write_bytes(archive(parts(method), **how))


def with_catalog(_here, out):
    """As the Store gives packages out: the catalog follows the content types, which know the signature."""
    files = parts() | {TYPES: types(T), INTEGRITY: b"0\x82 a catalog of hashes"}
    out.write_bytes(archive(files))


# name: (maker, hash, who can judge it: makemsix knows SHA-256 alone, and neither of them a comment)
MAKERS = {"makemsix.msix": (by_makemsix, "sha256", "makemsix osslsigncode"), "openappx.msix": (by_openappx, "sha256", "osslsigncode"),
          "openappx.msixbundle": (bundle, "sha256", "osslsigncode"), "sha384.appx": (written(method="sha384"), "sha384", "osslsigncode"),
          "sha512.appx": (written(method="sha512"), "sha512", "osslsigncode"), "plain.msix": (written(wide=False), "sha256", "makemsix osslsigncode"),
          "stored.msix": (written(wide=False, deflated=()), "sha256", "makemsix osslsigncode"), "store.msix": (with_catalog, "sha256", "osslsigncode"),
          "comment.msix": (written(comment=b"made by hand"), "sha256", "")}
