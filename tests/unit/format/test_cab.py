"""Tests that cabinets from every tool are signed and verified by all implementations, and that invalid cabinets are
rejected.
Usage: test_cab.py SIGN_TOOL SECOND_TOOL
SPDX-License-Identifier: Apache-2.0"""
import functools
import struct
import subprocess
import sys
import unittest

from cab_makers import LZX, MAKERS, MSZIP, ONE, STORED, TWO, cabinet
from judges import Judge, run

SECOND, TOOL = sys.argv.pop(), sys.argv.pop()
KIND = "cab-file"


def changed(data, at, value):
    return data[:at] + value + data[at + len(value):]


class Cabinets(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.judge = Judge(TOOL)
        cls.here = cls.judge.place

    def file(self, name, data):
        path = self.here / f"{name}.cab"
        path.write_bytes(data)
        return path

    def right(self, file, *subjects):
        """All signatures are right, and whose they are."""
        signers = self.judge.inspect(KIND, file)["signer"]
        self.assertEqual(["right CN=Countersign test"] * subjects[0] if subjects else ["right CN=Countersign test"], signers)

    def check(self, name):
        """Signed by us, by osslsigncode and by jsign: each says of the others' that it is right."""
        j, old = self.judge, self.here / f"{name}.cab"
        MAKERS[name](old)
        digest = j.inspect(KIND, old)["digest"]
        new = j.sign(KIND, old)
        self.right(new)
        self.assertEqual(digest, j.inspect(KIND, new)["digest"])
        j.osslsigncode(new)
        self.assertEqual(*(subprocess.run(["cabextract", "-p", f], check=True, capture_output=True).stdout for f in (old, new)))
        again = j.sign(KIND, new)
        self.assertEqual(again.read_bytes()[:60], new.read_bytes()[:60])
        if name not in ("reserve", "large_reserve", "small_reserve"):  # which it does not sign
            self.right(j.osslsigncode_signs(old))

    def test_jsign(self):
        """Its own start takes longer than all else: one file for each layout."""
        for name in ("folders", "lzx"):
            with self.subTest(name):
                old = self.here / f"{name}-j.cab"
                MAKERS[name](old)
                new = self.judge.jsign_signs(old)
                self.right(new)
                self.assertEqual(self.judge.inspect(KIND, old)["digest"], self.judge.inspect(KIND, new)["digest"])
                both = self.judge.sign(KIND, new, append=True)
                self.right(both, 2)
                self.judge.osslsigncode(both, signatures=2)

    def test_append(self):
        """Others' signatures stay, unless the one by which Windows judges is broken."""
        j = self.judge
        first = j.sign(KIND, self.file("append", cabinet([(MSZIP, TWO)])))
        value = first.read_bytes()[-384:]
        both = j.sign(KIND, first, append=True)
        self.right(both, 2)
        j.osslsigncode(both, signatures=2)
        data = both.read_bytes()
        at = data.index(value)
        broken = self.file("broken", changed(data, at + 100, bytes([data[at + 100] ^ 1])))
        j.sign(KIND, broken, append=True, refused="cab.cannot_append")
        self.right(j.sign(KIND, broken))

    def test_empty(self):
        """No files, no folders: there is something to sign still."""
        new = self.judge.sign(KIND, self.file("empty", cabinet([])))
        self.judge.osslsigncode(new)

    def test_refused(self):
        good = cabinet([(STORED, ONE), (MSZIP, TWO)])
        signed = self.judge.sign(KIND, self.file("good", good)).read_bytes()
        for name, data, code in (
                ("no cabinet", b"PK\3\4" + good[4:], "cab.not_cab"),
                ("short", good[:35], "cab.not_cab"),
                ("truncated", good[:-1], "cab.truncated"),
                ("behind the end", changed(good[:80], 8, struct.pack("<I", 80)), "cab.truncated"),
                ("files outside", changed(good, 16, struct.pack("<I", len(good) - 20)), "cab.truncated"),
                ("folder outside", changed(good, 36, struct.pack("<I", len(good) - 4)), "cab.truncated"),
                ("all files", changed(good, 28, b"\xff\xff"), "cab.truncated"),
                ("first of a set", cabinet([(MSZIP, ONE)], flags=2, names=b"b.cab\0disk 2\0"), "cab.volumes"),
                ("last of a set", cabinet([(MSZIP, ONE)], flags=1, names=b"a.cab\0disk 1\0", number=1), "cab.volumes"),
                ("number in a set", cabinet([(MSZIP, ONE)], number=3), "cab.volumes"),
                ("unknown flags", changed(good, 30, b"\x08"), "cab.flags"),
                ("reserve in use", cabinet([(MSZIP, ONE)], reserve=bytes(30) + b"x"), "cab.reserve"),
                ("reserve outside", changed(cabinet([], reserve=b""), 36, b"\xff\xff"), "cab.truncated"),
                ("folders with reserves", cabinet([(MSZIP, ONE)], reserve=b"", reserves=(4, 0)), "cab.reserve"),
                ("blocks with reserves", cabinet([(LZX, ONE)], reserve=b"", reserves=(0, 4)), "cab.reserve"),
                ("something behind it", good + b"\0", "cab.trailing_data"),
                ("something behind its signature", signed + b"\0\0x", "cab.trailing_data"),
                ("much behind its signature", signed + bytes(8), "cab.trailing_data"),
                ("signature cut off", signed[:-1], "cab.signature"),
                ("signature elsewhere", changed(signed, 44, struct.pack("<I", 60)), "cab.signature"),
                ("signature from nowhere", changed(signed, 44, bytes(4) + b"\xff" * 4), "cab.signature")):
            with self.subTest(name):
                said = self.judge.sign(KIND, self.file("refused", data), refused=code)
                self.assertRegex(said, r"offset \d+")
        large = self.file("large", changed(good, 8, struct.pack("<I", 0xFFFFFFF0)))
        with open(large, "r+b") as f:
            f.truncate(0xFFFFFFF0)
        self.judge.sign(KIND, large, refused="cab.too_large")

    def test_second_opinion(self):
        """The second implementation by itself has no place for these bytes."""
        good = cabinet([(MSZIP, ONE)])
        for data in (good + b"\0", good + bytes(8), cabinet([(MSZIP, ONE)], reserve=b"\1" + bytes(3))):
            said = run(SECOND, "read", self.file("odd", data), KIND, code=1)
            self.assertIn("digest.cab", said)


for maker in MAKERS:
    setattr(Cabinets, f"test_{maker}", functools.partialmethod(Cabinets.check, maker))

if __name__ == "__main__":
    unittest.main()
