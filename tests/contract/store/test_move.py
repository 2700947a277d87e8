"""Tests countersign-store, and the S3 parts of countersign-backup, against MinIO with the manual's commands and policy.
SPDX-License-Identifier: Apache-2.0"""

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import types
import unittest
import uuid
from pathlib import Path
from unittest import mock

import yaml

ROOT = Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "tests/harness"), str(ROOT / "deploy/tools/backup")]
import backup  # noqa: E402
from minio_server import Minio  # noqa: E402

MANUAL = (ROOT / "docs/how-to/operate/artifact-store.md").read_text()
MARK, DRY_RUN, TO_S3, TO_DIRECTORY = re.findall(r"^countersign-store .*", MANUAL, re.M)
os.environ["PATH"] = f"{os.environ['COUNTERSIGN_BUILD']}/bin:{os.environ['PATH']}"


def contents_of(directory):
    return {name: Path(directory, name).read_bytes() for name in backup.files(str(directory))}


class StoreTest(unittest.TestCase):
    """Each test has a directory with five blobs, and its own empty prefix in the bucket."""

    minio = None

    @classmethod
    def setUpClass(cls):
        cls.minio = Minio(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.minio.environment["MINIO_DOMAIN"] = "s3.test"
        cls.enterClassContext(cls.minio)
        policy = json.loads(re.search(r"```json\n(.*?)```", MANUAL, re.S)[1].replace("example-countersign", cls.minio.bucket))
        cls.credentials = cls.minio.restricted_credentials("least", policy)

    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.store, self.prefix = self.top / "store", f"live/{uuid.uuid4()}"
        (self.top / "root.pub").write_text("trust root")
        self.options = self.minio.options(self.prefix) | {
            "blob.s3.credentials_file": str(self.credentials), "blob.s3.region": "us-east-1", "trust.root": f"{self.top}/root.pub",
            "journal": f"{self.top}/journal", "blob.directory": str(self.store), "blob.spool": str(self.top)}
        self.blobs = {}
        self.artifact = self.add_blob(os.urandom(600_000))
        self.add_blob(b"evidence")
        self.add_blob(b"signature", "results/job")
        self.add_blob(b"", "unclaimed/a_b")
        self.add_blob(b"envelope", "drafts/pfx-1")
        (self.store / "drafts/upload-1").write_text("unfinished")

    def add_blob(self, data, name=None):
        name = name or f"organization/request/{hashlib.sha256(data).hexdigest()}"
        (self.store / name).parent.mkdir(parents=True, exist_ok=True)
        (self.store / name).write_bytes(data)
        self.blobs[name] = data
        return name

    def start(self, command):
        (self.top / "move.yaml").write_text(yaml.safe_dump(self.options))
        return subprocess.Popen(command.split(), cwd=self.top, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def expect(self, command, text, status=0):
        with self.start(command) as process:
            output = process.communicate()[0]
        self.assertEqual(process.returncode, status, output)
        self.assertIn(text, output)

    def in_bucket(self):
        names = [key.removeprefix(f"{self.prefix}/") for key in self.minio.keys(self.prefix)]
        return {name: self.minio.get(f"{self.prefix}/{name}") for name in names if not name.startswith((".installation-", "drafts/write-test-"))}

    def test_moves_to_s3_and_back_and_deletes_nothing(self):
        example = yaml.safe_load(re.findall(r"```yaml\n(.*?)```", MANUAL, re.S)[-1])
        self.assertEqual(set(example), set(self.options))
        (self.store / "README.txt").write_text("not a blob")
        before = contents_of(self.store)
        self.expect(DRY_RUN, "5 files (0.6 MiB) would be copied")
        self.assertEqual(self.minio.keys(self.prefix), [])
        self.assertFalse((self.top / "journal").exists())
        self.expect(TO_S3, "5 files (0.6 MiB) copied and verified")
        self.assertEqual((self.in_bucket(), contents_of(self.store)), (self.blobs, before))
        self.assertEqual(len(self.minio.keys(f"{self.prefix}/.installation-")), 1)
        (self.store / "results/job").unlink()
        self.expect(TO_S3, "1 files exist only in the target")

        shutil.rmtree(self.store)
        self.expect(TO_DIRECTORY, "mount or create it", status=1)
        self.store.mkdir()
        self.expect(TO_S3, "holds no files", status=1)
        if os.geteuid() == 0:
            self.expect(TO_DIRECTORY, "mode 2770", status=1)
            self.assertEqual(list(self.store.iterdir()), [])
        self.store.chmod(0o2770)
        self.expect(TO_DIRECTORY, "5 files (0.6 MiB) copied and verified")
        self.assertEqual(contents_of(self.store), self.blobs)

    def test_reads_only_new_and_changed_files_again(self):
        self.expect(TO_S3, "5 files")
        # Only a run that reads this file can notice a change that keeps the size and the time.
        path = self.store / self.artifact
        times = path.stat()
        path.write_bytes(bytes(times.st_size))
        os.utime(path, ns=(times.st_atime_ns, times.st_mtime_ns))
        self.add_blob(b"new")
        self.minio.delete(f"{self.prefix}/results/job")
        self.expect(TO_S3, "2 files (0.0 MiB) copied and verified, 4 already in the target")
        os.utime(path, (1, 1))
        self.expect(TO_S3, "does not match the SHA-256 in its name", status=1)
        self.assertEqual(self.in_bucket(), self.blobs)

    def test_reports_damage_and_copies_the_other_files(self):
        self.minio.put(f"{self.prefix}/results/job", b"different")
        (self.store / self.artifact).write_bytes(b"damaged")
        self.expect(TO_S3, "2 files failed", status=1)
        self.expect(TO_S3, "results/job: the file in s3://", status=1)
        del self.blobs[self.artifact]
        self.assertEqual(self.in_bucket(), self.blobs | {"results/job": b"different"})
        self.assertEqual(self.minio.keys(f"{self.prefix}/.installation-"), [])

    def test_marks_an_empty_bucket_on_request(self):
        self.expect(f"{MARK} --dry-run", "no dry run", status=1)
        self.expect(MARK, "Marked s3://")
        self.assertEqual(len(self.minio.keys(f"{self.prefix}/.installation-")), 1)

    def test_continues_after_it_was_killed(self):
        for i in range(60):
            self.add_blob(str(i).encode())
        journal = self.top / "journal"
        with self.start(f"{TO_S3} --threads 1") as process:
            while process.poll() is None and (not journal.exists() or journal.stat().st_size < 100):
                time.sleep(0.005)
            process.kill()
        with journal.open("ab") as f:
            f.write(b"cut")
        self.expect(TO_S3, "copied and verified")
        del self.options["journal"]
        self.expect(DRY_RUN, "0 files (0.0 MiB) would be copied, 65 already in the target")

    def test_keeps_a_file_that_is_not_a_journal(self):
        self.expect(f"{TO_S3} --journal root.pub", "is not a journal", status=1)
        self.assertEqual((self.top / "root.pub").read_text(), "trust root")

    def test_names_the_missing_permission(self):
        self.expect(f"{TO_S3} --blob.s3.prefix other", "grant s3:PutObject on arn:aws:s3:::artifacts/other/*", status=1)

    def test_addresses_the_bucket_by_host_name_through_the_proxy(self):
        # MinIO also accepts requests in the form that a proxy receives, so the host name needs no DNS record.
        self.options |= {"blob.s3.url": "http://s3.test", "blob.s3.allow_plain": True, "proxy.url": self.minio.url}
        self.expect(TO_S3, "5 files")
        self.assertEqual(self.in_bucket(), self.blobs)

    def test_verifies_the_certificate_of_the_server(self):
        with Minio(self.top / "tls", tls=True) as server:
            self.options |= server.options()
            self.expect(TO_S3, "5 files")
            del self.options["blob.s3.ca_file"]
            self.expect(TO_DIRECTORY, "TLS connection failed", status=1)

    def take(self, name, previous=None):
        """Backs up only the bucket, and returns the backup's directory."""
        (self.top / name).mkdir()
        taking = backup.Taking(types.SimpleNamespace(bucket=backup.Bucket(self.options), database="d"), str(self.top / name), previous and str(previous))
        taking.blobs()
        taking.finish()
        self.assertEqual(set(backup.files(str(self.top / name))), {*taking.sums, "SHA256SUMS"})
        return self.top / name

    def restore(self, path, bucket):
        restoring = backup.Restoring(types.SimpleNamespace(bucket=bucket, places={"blobs": str(self.store)}), str(path))
        restoring.may_blobs()
        restoring.blobs()

    @mock.patch.object(backup, "version", lambda: "1.0.0")
    def test_backs_up_a_bucket_and_restores_it_to_either_store(self):
        self.expect(TO_S3, "5 files")
        first = self.take("first")
        new = self.add_blob(b"new")
        self.expect(TO_S3, "1 files")
        second = self.take("second", first)
        del self.blobs["drafts/pfx-1"]
        self.assertEqual(contents_of(second / "blobs"), self.blobs)
        self.assertEqual([name for name in self.blobs if (second / "blobs" / name).stat().st_nlink == 1], [new])

        self.options["blob.s3.prefix"] = self.prefix = f"live/{uuid.uuid4()}"
        self.restore(second, backup.Bucket(self.options))
        self.assertEqual(self.in_bucket(), self.blobs)

        shutil.rmtree(self.store)
        self.store.mkdir()
        if os.geteuid() == 0:
            os.chown(self.store, 12345, 23456)
        self.restore(second, None)
        self.assertEqual(contents_of(self.store), self.blobs)
        self.assertEqual({path.stat().st_gid for path in self.store.rglob("*")}, {self.store.stat().st_gid})

        self.minio.delete(f"{self.prefix}/results/job")
        (second / "blobs/results/job").write_text("forgeries")
        with self.assertRaises(backup.Damaged):
            self.restore(second, backup.Bucket(self.options))
        self.assertNotIn("results/job", self.in_bucket())


if __name__ == "__main__":
    unittest.main()
