"""Tests that the examples in lib/digest/RULES.md, rules.py and the C code give the same digests. It also tests that an
archive from any tool keeps its content and verifies after our writer has signed it.
Usage: test_rules.py SECOND_TOOL ZIP_TOOL
SPDX-License-Identifier: Apache-2.0"""
import os
import random
import re
import sys
import tempfile
import unittest
import unittest.mock
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "format"))
from cab_makers import MAKERS as CABINETS  # noqa: E402
from made_msi import compound, table  # noqa: E402
from package_makers import MAKERS as PACKAGES  # noqa: E402
from package_makers import tree as app_tree  # noqa: E402
from rules import SCRIPTS, Refused, cab_content, digest, msi_content, msix_content, msix_right, msix_signed, pe_content, zip_content  # noqa: E402
from zip_makers import KEPT, MAKERS, run, tree  # noqa: E402

ZIP_TOOL, TOOL = sys.argv.pop(), sys.argv.pop()
OUTPUT = "read me.sig"


def examples():
    """{name: hex digits} of the page"""
    text = (HERE.parent.parent.parent / "lib/digest/RULES.md").read_text()
    text = "".join(re.findall(r"^```\n(.*?)^```", text, re.MULTILINE | re.DOTALL))
    found = re.split(r"^([a-z]+\.\w+) =", re.sub(r"#.*", "", text), flags=re.MULTILINE)
    return {name: value.split() for name, value in zip(found[1::2], found[2::2], strict=True)}


def c(path, form, **items):
    """What the C code says."""
    return run(TOOL, "read", path, form, *(f"{name.encode().hex()}={f}" for name, f in items.items()), at=path.parent).decode().strip()


class Rules(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.here = Path(folder.name)
        self.example = examples()

    def sparse(self, name):
        """Zeros, but for those pieces."""
        data = bytearray(int(self.example[f"{name}.size"][0], 16))
        for piece in self.example[f"{name}.bytes"]:
            at, value = piece.split(":")
            data[int(at, 16):int(at, 16) + len(value) // 2] = bytes.fromhex(value)
        return data

    def test_installer(self):
        data = bytes(self.sparse("msi"))
        (self.here / "msi").write_bytes(data)
        self.assertEqual("".join(self.example["msi.content"]), msi_content(data, {}, ()).hex())
        self.assertEqual(self.example["msi.C"], [digest(data, "msi-file").hex()])
        self.assertEqual(self.example["msi.C"], [c(self.here / "msi", "msi-file")])

    def test_files_in_an_installer(self):
        """The cabinet's files, and what the tables say of them."""
        part = {n: bytes.fromhex("".join(self.example[n])) for n in self.example if n.startswith("msiitem") or n == "cab.bytes"}
        data = compound({table("_StringPool"): part["msiitem.pool"], table("_StringData"): part["msiitem.data"], table("_Columns"): part["msiitem.columns"],
                         table("File"): part["msiitem.file"], "c": part["cab.bytes"]})
        items = {"c".encode("utf-16-le"): ("cab-file", {b"a": ("file", {})})}
        (self.here / "msi").write_bytes(data)
        self.assertEqual(part["msiitem.content"].hex(), msi_content(data, items, ()).hex())
        self.assertEqual(self.example["msiitem.C"], [digest(data, "msi-file", items).hex()])
        self.assertEqual(self.example["msiitem.C"], [run(TOOL, "read", self.here / "msi", "msi-file", "6300/61=file", at=self.here).decode().strip()])

    def test_program(self):
        data = self.sparse("pe")
        (self.here / "pe").write_bytes(data)
        self.assertEqual(self.example["pe.C"], [digest(bytes(data), "pe-file").hex()])
        self.assertEqual(self.example["pe.C"], [c(self.here / "pe", "pe-file")])
        self.assertEqual(0, len(pe_content(bytes(data), {}, ())) % 4)

    def test_catalog(self):
        data = bytes.fromhex("".join(self.example["cat.bytes"]))
        (self.here / "cat").write_bytes(data)
        self.assertEqual(self.example["cat.C"], [digest(data, "catalog-file").hex()])
        self.assertEqual(self.example["cat.C"], [c(self.here / "cat", "catalog-file")])

    def test_script(self):
        data = bytes.fromhex("".join(self.example["script.bytes"]))
        (self.here / "ps1").write_bytes(data)
        self.assertEqual(self.example["script.C"], [digest(data, "ps1-file").hex()])
        self.assertEqual(self.example["script.C"], [c(self.here / "ps1", "ps1-file")])
        (self.here / "ps1").write_bytes(data + b"\0 and more")
        self.assertRaises(Refused, digest, data + b"\0 and more", "ps1-file")
        self.assertRaises(AssertionError, c, self.here / "ps1", "ps1-file")

    def test_scripts(self):
        """Texts of pieces that matter, in any order: both refuse them, or both have the same content."""
        dice, taken = random.Random(5), 0
        for _ in range(300):
            form = dice.choice(list(SCRIPTS))
            first, before, behind, last = SCRIPTS[form]
            block = ["\r\n", first, "\r\n", before, dice.choice(["MAA=", "MAAB", "MAA", "MAB="]), behind, "\r\n", last, "\r\n"]
            pieces = ["x = 1", "<job>", "\r\n", "Grüße", "😀", dice.choice(block), *block]
            whole = ["x = 1\r\n", *block, *(["</job>"] if form == "wsf-file" else [])]
            for _ in range(dice.randrange(3)):
                at = dice.randrange(len(whole) + 1)
                whole[at:at + dice.randrange(2)] = [dice.choice([*pieces, "", "\n", "\0"])]
            mark, encoding = dice.choice([(b"", "utf-8"), (b"\xef\xbb\xbf", "utf-8"), (b"\xff\xfe", "utf-16-le")])
            f = self.here / "script"
            f.write_bytes(mark + "".join(whole).encode(encoding))
            with self.subTest(f.read_bytes()):
                try:
                    want, taken = digest(f.read_bytes(), form).hex(), taken + 1
                except Refused:
                    self.assertRaises(AssertionError, c, f, form)
                else:
                    self.assertEqual(want, c(f, form))
        self.assertGreater(taken, 50)

    def test_cabinet(self):
        data, want = (bytes.fromhex("".join(self.example[n])) for n in ("cab.bytes", "cab.content"))
        (self.here / "cab").write_bytes(data)
        self.assertEqual(want.hex(), cab_content(data, {}, ()).hex())
        self.assertEqual(self.example["cab.C"], [digest(data, "cab-file").hex()])
        self.assertEqual(self.example["cab.C"], [c(self.here / "cab", "cab-file")])
        item = {b"a": ("file", {})}
        self.assertEqual("".join(self.example["cabitem.content"]), cab_content(data, item, ()).hex())
        self.assertEqual(self.example["cabitem.C"], [digest(data, "cab-file", item).hex()])
        self.assertEqual(self.example["cabitem.C"], [c(self.here / "cab", "cab-file", a="file")])

    def test_cabinets(self):
        """Of every maker; each file in them by itself, and all together."""
        for name, make in CABINETS.items():
            with self.subTest(name):
                old = self.here / f"{name}.cab"
                make(old)
                self.assertEqual(digest(old.read_bytes(), "cab-file").hex(), c(old, "cab-file"))
                with unittest.mock.patch.dict(os.environ, COUNTERSIGN_FORMAT="cab-file"):
                    listed = run(ZIP_TOOL, "list", old, at=self.here).decode().splitlines()
                files = [bytes.fromhex(line.split(" ")[3]) for line in listed]
                for some in ([f] for f in files), [files]:
                    for items in some:
                        self.assertEqual(digest(old.read_bytes(), "cab-file", {f: ("file", {}) for f in items}).hex(),
                                         c(old, "cab-file", **{f.decode(): "file" for f in items}))

    def test_archive(self):
        data, want = (bytes.fromhex("".join(self.example[n])) for n in ("zip.bytes", "zip.content"))
        (self.here / "zip").write_bytes(data)
        items = {b"b": ("file", {})}
        self.assertEqual(want.hex(), zip_content(data, items, ()).hex())
        self.assertEqual(self.example["zip.C"], [digest(data, "zip-file", items).hex()])
        self.assertEqual(self.example["zip.C"], [c(self.here / "zip", "zip-file", b="file")])

    def test_package(self):
        data, signed = (bytes.fromhex("".join(self.example[n])) for n in ("msix.bytes", "msix.signed"))
        (self.here / "msix").write_bytes(data)
        self.assertEqual(signed.hex(), msix_signed(data, "sha256").hex())
        for form in ("appx-file", "msix-file"):
            self.assertEqual(c(self.here / "msix", form), digest(data, form).hex())
        self.assertEqual(self.example["msix.C"], [digest(data, "msix-file").hex()])

    def test_package_with_items(self):
        data, want = (bytes.fromhex("".join(self.example[n])) for n in ("msixitem.bytes", "msixitem.content"))
        (self.here / "msix").write_bytes(data)
        items = {b"a": ("file", {})}
        self.assertEqual(want.hex(), msix_content(data, items, ()).hex())
        self.assertEqual(self.example["msixitem.C"], [digest(data, "msix-file", items).hex()])
        self.assertEqual(self.example["msixitem.C"], [c(self.here / "msix", "msix-file", a="file")])
        self.assertTrue(msix_right(data, items))

    def test_packages(self):
        """Of every maker; each file in them by itself, and some together."""
        own = {"[Content_Types].xml", "AppxBlockMap.xml", "AppxMetadata/AppxBundleManifest.xml"}
        app_tree(self.here / "app")
        for name, (make, *_) in PACKAGES.items():
            with self.subTest(name), unittest.mock.patch.dict(os.environ, COUNTERSIGN_FORMAT="msix-file"):
                old, new = self.here / name, self.here / f"new.{name}"
                make(self.here, old)
                files = {line.split(" ", 4)[4]: bytes.fromhex(line.split(" ", 4)[3]) for line in run(ZIP_TOOL, "list", old, at=self.here).decode().splitlines()}
                names = [raw for path, raw in files.items() if path not in own]
                for some in [*([n] for n in names), names]:
                    items = {n: ("file", {}) for n in some}
                    self.assertEqual(digest(old.read_bytes(), "msix-file", items).hex(), c(old, "msix-file", **{n.decode(): "file" for n in some}))
                first = next(iter(files))
                run(ZIP_TOOL, "repack", old, new, f"{first}={__file__}", at=self.here)
                items = {files[first]: ("file", {})}
                self.assertTrue(msix_right(new.read_bytes(), items))
                self.assertEqual(digest(new.read_bytes(), "msix-file", items).hex(), c(new, "msix-file", **{files[first].decode(): "file"}))

    def keys(self):
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "key", "-out", "pem", "-days", "9", "-subj", "/CN=a", at=self.here)
        run("openssl", "x509", "-in", "pem", "-outform", "der", "-out", "der", at=self.here)

    def test_every_tool(self):
        here = self.here
        self.keys()
        (here / "tree").mkdir()
        tree(here / "tree")
        program, readme = here / "tree/bin/setup.exe", here / "tree/read me.txt"
        program.write_bytes(Path("/usr/lib/systemd/boot/efi/systemd-bootx64.efi").read_bytes())
        run("osslsigncode", "sign", "-h", "sha256", "-certs", "pem", "-key", "key", program, "signed", at=here)
        run("openssl", "dgst", "-sha256", "-sign", "key", "-out", "sig", readme, at=here)
        for name, make in MAKERS.items():
            if name in KEPT | {"zip_stdin"}:  # have other files
                make(here / "tree", here / name)
                self.assertEqual(digest((here / name).read_bytes(), "zip-file", {}).hex(), run(TOOL, "read", here / name, "zip-file", at=here).decode().strip(), name)
                continue
            with self.subTest(name):
                old, new = here / f"{name}.old", here / f"{name}.new"
                make(here / "tree", old)
                listed = {line.split(" ", 4)[4]: bytes.fromhex(line.split(" ", 4)[3]) for line in run(ZIP_TOOL, "list", old, at=here).decode().splitlines()}
                exe, text = listed["bin/setup.exe"], listed["read me.txt"]
                run(ZIP_TOOL, "repack", old, new, f"bin/setup.exe={here}/signed", f"+{OUTPUT}={here}/sig", at=here)
                items = {exe: ("pe-file", {}), text: ("file", {})}
                before = digest(old.read_bytes(), "zip-file", items)
                self.assertEqual(before, digest(new.read_bytes(), "zip-file", items, (OUTPUT.encode(),)))
                self.assertEqual(before.hex(), run(TOOL, "read", old, "zip-file", f"{exe.hex()}=pe-file", f"{text.hex()}=file", at=here).decode().strip())
                run(TOOL, "verify", new, old, "der", exe.hex(), text.hex(), OUTPUT, at=here)


if __name__ == "__main__":
    unittest.main()
