"""Checks that a restore gives files to the users of the same name, although the new host has other IDs.
SPDX-License-Identifier: Apache-2.0"""

import json
import os
import pathlib
import sys
import tempfile
import types
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).parents[3] / "deploy/tools/backup"))
import backup

OLD_HOST = {"root": 0, "auditor": 901, "gateway": 902, "shared": 903}
NEW_HOST = {"root": 0, "auditor": 902, "gateway": 903, "shared": 901}
UNNAMED = 12345
OLD_OWNERS = {"log": (901, 901), "log/tile": (901, 901), "log/tile/0": (901, 901),
              "blobs/a": (902, 903), "blobs/a/b": (UNNAMED, 903), "trust/key": (0, 902)}
NEW_OWNERS = {"log": (902, 902), "log/tile": (902, 902), "log/tile/0": (902, 902),
              "blobs/a": (903, 901), "blobs/a/b": (UNNAMED, 901), "trust/key": (0, 903)}
PARTS = ["trust", "blobs", "log"]


def host(ids):
    """Replaces the user and group databases."""
    entries = [types.SimpleNamespace(pw_name=name, gr_name=name, pw_uid=number, gr_gid=number) for name, number in ids.items()]
    find = ({e.pw_name: e for e in entries} | {e.pw_uid: e for e in entries}).__getitem__
    database = types.SimpleNamespace(getpwuid=find, getpwnam=find, getgrgid=find, getgrnam=find)
    return mock.patch.multiple(backup, pwd=database, grp=database)


@unittest.skipUnless(os.geteuid() == 0, "only root can set owners")
class RestoresOwners(unittest.TestCase):
    def setUp(self):
        self.enterContext(mock.patch.object(backup, "version", lambda: "1.0.0"))
        top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        old, self.backup, self.new = top / "old", top / "backup", top / "new"
        self.backup.mkdir()
        (self.new / "blobs").mkdir(parents=True)
        for name in ("log/tile/0", "blobs/a/b", "trust/key"):
            (old / name).parent.mkdir(parents=True)
            (old / name).write_text(name)
        for name, owner in OLD_OWNERS.items():
            os.chown(old / name, *owner)
        taking = backup.Taking(types.SimpleNamespace(bucket=None, database="d"), str(self.backup), None)
        for part in PARTS:
            for relative in backup.files(str(old / part)):
                taking.add(part, str(old / part), relative)
        with host(OLD_HOST):
            taking.finish()

    def restore(self, ids):
        with host(ids):
            backup.restore(types.SimpleNamespace(bucket=None, places={part: str(self.new / part) for part in PARTS}), str(self.backup), PARTS)
        return {name: ((self.new / name).stat().st_uid, (self.new / name).stat().st_gid) for name in OLD_OWNERS}

    def test_uses_the_ids_of_the_new_host(self):
        self.assertEqual(self.restore(NEW_HOST), NEW_OWNERS)

    def test_ignores_owners_that_changed_when_the_backup_was_copied(self):
        for path in self.backup.rglob("*"):
            os.chown(path, 901, 901)
        self.assertEqual(self.restore(NEW_HOST), NEW_OWNERS)

    def test_changes_nothing_if_a_user_is_missing(self):
        with self.assertRaisesRegex(backup.Refused, "auditor:auditor"):
            self.restore({name: number for name, number in NEW_HOST.items() if name != "auditor"})
        self.assertEqual(list(self.new.rglob("*")), [self.new / "blobs"])

    def test_keeps_the_ids_of_a_backup_without_names(self):
        about = json.loads((self.backup / "about.json").read_text())
        del about["owners"]
        (self.backup / "about.json").write_text(json.dumps(about))
        self.assertEqual(self.restore(NEW_HOST), OLD_OWNERS)


if __name__ == "__main__":
    unittest.main(buffer=True)
