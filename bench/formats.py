"""Measures digesting and writing Windows installers, cabinets and app packages, compared with openssl and
osslsigncode. It also measures the memory for a large file. Run it with bench/run.
SPDX-License-Identifier: Apache-2.0"""
import base64
import hashlib
import os
import subprocess
import zipfile
from collections.abc import Callable
from pathlib import Path

from archives import peak_of

WXS = """<?xml version="1.0"?>
<Wix xmlns="http://schemas.microsoft.com/wix/2006/wi"><Product Id="*" UpgradeCode="12345678-1234-1234-1234-111111111111" Name="Bench" Version="1" Manufacturer="Bench" Language="1033">
  <Package InstallerVersion="200" Compressed="yes"/><Media Id="1" Cabinet="a.cab" EmbedCab="yes"/>
  <Directory Id="TARGETDIR" Name="SourceDir"><Component Id="C" Guid="*"><File Id="data" Source="data" KeyPath="yes"/></Component></Directory>
  <Feature Id="F" Level="1"><ComponentRef Id="C"/></Feature></Product></Wix>"""
NS = "http://schemas.microsoft.com/appx"
MANIFEST = f'<Package xmlns="{NS}/manifest/foundation/windows10"><Identity Name="Bench" Publisher="CN=bench" Version="1.0.0.0"/></Package>'
TYPES = '<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"><Default Extension="xml" ContentType="application/vnd.ms-appx.manifest+xml"/><Default Extension="bin" ContentType="a/b"/></Types>'


def data(here: Path, size: int) -> Path:
    """Bytes that nobody can pack."""
    path = here / "data"
    with path.open("wb") as f:
        for _ in range(size >> 20):
            f.write(os.urandom(1 << 20))
    return path


def cabinet(here: Path, size: int, out: Path) -> None:
    data(here, size)
    subprocess.run(["gcab", "-c", "-n", out, "data"], cwd=here, check=True, capture_output=True)


def installer(here: Path, size: int, out: Path) -> None:
    data(here, size)
    (here / "a.wxs").write_text(WXS)
    subprocess.run(["wixl", "-o", out, "a.wxs"], cwd=here, check=True, capture_output=True)


def package(here: Path, size: int, out: Path) -> None:
    blocks = []
    with data(here, size).open("rb") as f:
        while block := f.read(1 << 16):
            blocks.append(f'<Block Hash="{base64.b64encode(hashlib.sha256(block).digest()).decode()}"/>')
    listed = f'<File Name="data.bin" Size="{size}" LfhSize="38">{"".join(blocks)}</File>'
    with zipfile.ZipFile(out, "w") as z:
        z.write(here / "data", "data.bin")
        z.writestr("AppxManifest.xml", MANIFEST)
        z.writestr("AppxBlockMap.xml", f'<BlockMap xmlns="{NS}/2010/blockmap" HashMethod="http://www.w3.org/2001/04/xmlenc#sha256">{listed}</BlockMap>')
        z.writestr("[Content_Types].xml", TYPES)


MAKERS = {"cab": cabinet, "msi": installer, "msix": package}


def made(kind: str, here: Path, size: int) -> str:
    out = here / f"{size}.{kind}"
    MAKERS[kind](here, size, out)
    (here / "data").unlink()
    return str(out)


def memory(kind: str, tool: str, here: Path, sizes: tuple[int, int], say: Callable[[str], None]) -> list[float]:
    """Peak MiB of digesting such a file and writing it with its signature."""
    peaks = []
    for size in sizes:
        say(f"file-{kind}: {size >> 20} MiB")
        file = made(kind, here, size)
        peaks.append(peak_of([tool, f"{kind}-file", "sign", file, str(here / "out")]))
        Path(file).unlink()
    return peaks
