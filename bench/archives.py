"""Measures signing the files inside archives. It compares the time with signing each file by hand, and measures the
memory for large archives. Run it with bench/run.
SPDX-License-Identifier: Apache-2.0"""
import os
import subprocess
import sys
import tempfile
import time
import uuid
import zipfile
from collections.abc import Callable
from pathlib import Path

from made import archive, small_dll

SIGNED, OTHERS = 280, 20
ENGINE = "/usr/lib/x86_64-linux-gnu/engines-3/pkcs11.so"
MODULE = "/usr/lib/softhsm/libsofthsm2.so"


def by_us(env: dict[str, str], here: Path) -> float:
    """Seconds from the call to the signed archive."""
    mark = uuid.uuid4().hex
    files = {f"bin/lib{i:03}.dll": small_dll(f"{mark} {i}") for i in range(SIGNED)} | {f"doc/{i}.txt": mark.encode() for i in range(OTHERS)}
    (here / "many.zip").write_bytes(archive(files))
    command = [f"{env['COUNTERSIGN_BIN']}/countersign", "submit", str(here / "many.zip"), "--configuration", "archive", "--policy", "test-signing", "--wait", "--output", str(here / "signed.zip")]
    began = time.monotonic()
    subprocess.run(command, env=dict(os.environ, **env), check=True, capture_output=True)
    return time.monotonic() - began


def by_hand(env: dict[str, str], run: str, here: Path, authority: str, files: int = SIGNED) -> float:
    """The same number of files by the same key in the same token, and the same authority: one call of osslsigncode each."""
    mark = uuid.uuid4().hex
    names = [here / f"{i}.dll" for i in range(files)]
    for name in names:
        name.write_bytes(small_dll(f"{mark} {name}"))
    key = f"pkcs11:token=countersign;object=test-rsa;pin-value={Path(run, 'stack/token.pin').read_text().strip()}"
    command = ["osslsigncode", "sign", "-h", "sha256", "-pkcs11engine", ENGINE, "-pkcs11module", MODULE, "-certs", f"{env['COUNTERSIGN_CERTIFICATES']}/test-rsa.pem", "-key", key, "-ts", authority]
    began = time.monotonic()
    for name in names:
        signed = name.with_suffix(".signed")
        signed.unlink(missing_ok=True)
        subprocess.run([*command, "-in", str(name), "-out", str(signed)], env=dict(os.environ, SOFTHSM2_CONF=f"{run}/stack/softhsm2.conf"), check=True, capture_output=True)
    return time.monotonic() - began


def many(env: dict[str, str], run: str, authority: str, rounds: int, say: Callable[[str], None]) -> list[tuple[float, float]]:
    if not Path(ENGINE).exists():
        raise RuntimeError("osslsigncode needs OpenSSL's PKCS #11 engine to use the token: apt-get install libengine-pkcs11-openssl")
    with tempfile.TemporaryDirectory() as d:
        pairs = []
        for i in range(rounds):
            say(f"many: round {i + 1} of {rounds}")
            pairs.append((by_us(env, Path(d)), by_hand(env, run, Path(d), authority)))
        return pairs


def grown(here: Path, size: int) -> Path:
    """An archive with a few libraries beside one file of that size; half of it packed, half as it is."""
    path = here / f"{size}.zip"
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as z:
        for i in range(8):
            z.writestr(f"bin/{i}.dll", small_dll(str(i)))
        for name, method in (("packed.bin", zipfile.ZIP_DEFLATED), ("stored.bin", zipfile.ZIP_STORED)):
            entry = zipfile.ZipInfo(name)
            entry.compress_type = method
            block = os.urandom(1 << 18) + bytes(3 << 18)
            with z.open(entry, "w", force_zip64=True) as f:
                for _ in range(size // 2 >> 20):
                    f.write(block)
    return path


def peak_of(command: list[str]) -> float:
    """Peak MiB of a program."""
    measure = "import resource, subprocess, sys; subprocess.run(sys.argv[1:], check=True); print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss / 1024)"
    return float(subprocess.run([sys.executable, "-c", measure, *command], check=True, capture_output=True, text=True).stdout)


def peak(tool: str, archive_path: Path) -> float:
    """Peak MiB of what the parser child does with it."""
    here = archive_path.parent
    out = peak_of([tool, str(archive_path), str(here / "out.zip"), str(here / "room")])
    for name in ("out.zip", "room"):
        (here / name).unlink()
    return out


def memory(tool: str, sizes: tuple[int, int], say: Callable[[str], None]) -> tuple[float, float]:
    with tempfile.TemporaryDirectory(dir=os.environ.get("TMPDIR", "/var/tmp")) as d:
        peaks = []
        for size in sizes:
            say(f"file-zip: {size >> 20} MiB")
            path = grown(Path(d), size)
            peaks.append(peak(tool, path))
            path.unlink()
    return peaks[0], peaks[1]
