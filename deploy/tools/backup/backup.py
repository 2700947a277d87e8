#!/usr/bin/env python3
"""countersign-backup: creates a consistent backup of a running installation, checks it, and restores it.
SPDX-License-Identifier: Apache-2.0

  countersign-backup take DIRECTORY [--previous BACKUP] [--encrypt-to CERTIFICATE]
  countersign-backup check DIRECTORY
  countersign-backup restore DIRECTORY [database|blobs|log|trust|all]...

DIRECTORY must be new or empty. The backup is written to DIRECTORY.unfinished and renamed when it is complete. It contains:
  database.sql    the dump of MariaDB
  blobs/          the artifact store (a directory or an S3 bucket), without unfinished uploads
  log/            the auditor's log directory, in a state that passes verification
  trust/          the directory of trust.registry: trust root, registry, keys of the services
  configuration/  the daemons' configuration files, for reference: restore does not change this machine's files
  LEFT-OUT.txt    the HSM credentials that the backup does not contain
  SECRETS.txt     the files with private keys or passwords that it does contain
  secrets.tar.cms those files, if --encrypt-to was used; they are then in neither trust/ nor configuration/
  about.json, SHA256SUMS (`sha256sum -c` reads it)

A backup contains the services' private keys and the passwords in the daemons' files, because a restore needs them. It does not
contain HSM credentials: PIN files, the passphrase of software keys, and the signers' PKCS #11 environment.

All locations are read from gateway.yaml, auditor.yaml and common.yaml in --configuration. An option file of the MariaDB client
selects the server and the user; it may have [client] with socket or host, user, password, ssl-ca. Without that file, the
MariaDB options of operator.yaml are used.

Exit status: 0 success, 1 the backup is damaged or incomplete, 2 refused or failed, 64 usage error."""

import argparse
import contextlib
import datetime
import errno
import fcntl
import functools
import grp
import hashlib
import io
import json
import os
import pwd
import re
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Callable, Iterator
from typing import IO, Any, NoReturn

FORMAT = 1
PARTS = ("trust", "blobs", "log", "database")  # in restore order
DUMPED = b"-- Dump completed"  # the last line of a complete dump
HEADS = ("checkpoint", "checkpoint.cosigned", "uses", "state")  # the log's heads, oldest first; the other files are copied to support them
LOCK_S = 10  # how long to wait for a running purge
CHUNK = 1 << 20
LEFT_OUT = "LEFT-OUT.txt"
SECRETS = "SECRETS.txt"
SECRETS_ARCHIVE = "secrets.tar.cms"
RECIPIENT = "backup-recipient.pem"  # in the configuration directory; the default of --encrypt-to

Owner = tuple[int, int]  # a user ID and a group ID
OwnerOf = Callable[[str], Owner | None]  # returns the owner for a relative path, or None for the owner of the original


class Refused(Exception):
    """The operation did not start, or left nothing behind. The message is for the operator."""


class Damaged(Exception):
    """The backup is damaged. The message describes how."""


# --- this installation ---------------------------------------------------------------------------------------------------


def program(name: str) -> str:
    """Returns the program next to this script, or else the one on PATH."""
    beside = os.path.join(os.path.dirname(os.path.abspath(sys.argv[0])), name)
    return beside if os.access(beside, os.X_OK) else name


def run(*command: str, stdin: bytes | None = None, env: dict[str, str] | None = None) -> bytes:
    try:
        p = subprocess.run(command, check=False, capture_output=True, input=stdin, env=env)
    except FileNotFoundError:
        raise Refused(f"cannot find the program '{command[0]}'; install it or add it to PATH") from None
    if p.returncode != 0:
        raise Refused(f"{os.path.basename(command[0])} failed: {(p.stderr or p.stdout).decode(errors='replace').strip()[-1500:]}")
    return p.stdout


def unquoted(text: bytes) -> str:
    return os.fsdecode(re.sub(rb"\\x([0-9A-F]{2})|\\(.)", lambda m: bytes([int(m[1], 16)]) if m[1] else m[2], text))


def print_config(name: str, *arguments: str, env: dict[str, str] | None = None) -> dict[str, str]:
    """Returns the effective options of a program, including those from common.yaml. Passwords are masked."""
    printed = run(program(f"countersign-{name}"), *arguments, "--print-config", env=env)
    return {os.fsdecode(option): unquoted(value) for option, value in re.findall(rb'^(\S+): "(.*)"$', printed, re.M)}


def operator_connection(path: str, gateway: dict[str, str]) -> dict[str, str]:
    """Returns the options that reach the gateway's MariaDB server with the account in the operator's file."""
    # A program skips the options of other programs only in the common file.
    operator = print_config("migrate", env=os.environ | {"COUNTERSIGN_COMMON_CONFIG": path})
    account = {name: operator.get(name, "") for name in ("mariadb.user", "mariadb.password_file", "mariadb.certificate", "mariadb.key")}
    return operator if operator.get("mariadb.socket") or operator.get("mariadb.host") else gateway | account


def memory_file(text: str) -> str:
    """Returns the path of a file that exists only while this process runs, so that no copy of a password remains."""
    fd = os.memfd_create("backup.cnf")
    os.fchmod(fd, 0o600)  # the MariaDB client ignores a file that others may write
    os.write(fd, text.encode())
    return f"/proc/{os.getpid()}/fd/{fd}"


def client_options(options: dict[str, str]) -> str:
    """Returns a MariaDB client option file for the given mariadb.* options."""
    host = options.get("mariadb.host")
    lines: dict[str, str | None] = {"host": host, "port": options["mariadb.port"], "protocol": "tcp"} if host else {"socket": options.get("mariadb.socket")}
    lines["user"] = options["mariadb.user"]
    if password_file := options.get("mariadb.password_file"):
        with open(password_file, encoding="utf-8-sig") as f:
            lines["password"] = f.readline().rstrip("\r\n")
    if options.get("mariadb.tls") == "true":
        names = {"ssl-ca": "ca_file", "ssl-crl": "crl_file", "ssl-cert": "certificate", "ssl-key": "key"}
        lines["ssl-verify-server-cert"] = "1"
        lines |= {name: options.get(f"mariadb.{option}") for name, option in names.items()}
    escaped = {name: value.replace("\\", "\\\\").replace('"', '\\"') for name, value in lines.items() if value}
    return "".join(["[client]\n", *(f'{name}="{value}"\n' for name, value in escaped.items())])


class Bucket:
    """An artifact store in S3. countersign-store accesses it with the gateway's options."""

    def __init__(self, gateway: dict[str, str]):
        self.flags = [f"--{name}={value}" for name, value in gateway.items() if value and name.startswith(("blob.s3.", "proxy.", "trust.root"))]

    def store(self, *arguments: str) -> bytes:
        return run(program("countersign-store"), *self.flags, *arguments, env=os.environ | {"COUNTERSIGN_COMMON_CONFIG": ""})

    def sizes(self) -> dict[str, int]:
        """Returns the size of each blob by name, without unfinished uploads."""
        listed = re.findall(r"^(\d+) ([a-z0-9_-]+(?:/[a-z0-9_-]+)*)$", self.store("list").decode(errors="replace"), re.M)
        return {name: int(size) for size, name in listed if not name.startswith("drafts/")}

    def copy(self, direction: str, directory: str, names: list[str]) -> None:
        """Copies and verifies the named blobs. 'direction' is to-s3 or to-directory."""
        if not names:
            return
        with tempfile.TemporaryDirectory(dir=os.environ.get("TMPDIR", "/var/tmp")) as spool:
            with open(f"{spool}/names", "w", encoding="utf-8") as f:
                f.writelines(f"{name}\n" for name in names)
            self.store("move", direction, f"--blob.directory={directory}", f"--blob.spool={spool}", f"--names={spool}/names", "--check_mode=false")


class Installation:
    """Holds the locations of an installation's data, as its daemons see them."""

    def __init__(self, configuration: str, client: str | None):
        self.configuration = configuration
        self.client = client or os.path.join(configuration, "backup.cnf")
        gateway, auditor = self.settings("gateway"), self.settings("auditor")
        self.database = gateway["mariadb.database"]
        self.bucket = Bucket(gateway) if gateway.get("blob.s3.url") else None
        self.places = {"blobs": gateway.get("blob.directory", ""), "log": auditor["log.directory"], "trust": os.path.dirname(os.path.abspath(gateway["trust.registry"]))}
        if client is None and not os.path.isfile(self.client) and os.path.isfile(operator := os.path.join(configuration, "operator.yaml")):
            self.client = memory_file(client_options(operator_connection(operator, gateway)))
        if not os.path.isfile(self.client):
            raise Refused(f"cannot find the MariaDB client option file {self.client}; create it ([client] with socket or host, user, password), or pass --mariadb")

    def settings(self, daemon: str) -> dict[str, str]:
        path = os.path.join(self.configuration, f"{daemon}.yaml")
        if not os.path.isfile(path):
            raise Refused(f"cannot find {path}; set --configuration to the directory of the daemons' configuration files")
        return print_config(daemon, "--config", path)

    def mariadb(self, *arguments: str, tool: str = "mariadb") -> list[str]:
        return [tool, f"--defaults-file={self.client}", *arguments]

    def sql(self, statement: str) -> list[list[str]]:
        rows = run(*self.mariadb("-N", "-B", "-e", statement)).decode()
        return [line.split("\t") for line in rows.splitlines()]


# --- files ----------------------------------------------------------------------------------------------------------------


def files(top: str, without: tuple[str, ...] = ()) -> Iterator[str]:
    """Yields the paths below top, ignoring files that are deleted meanwhile. 'without' lists names directly in top to skip."""

    def failed(e: OSError) -> None:
        if e.errno != errno.ENOENT:
            raise e

    for folder, folders, names in os.walk(top, onerror=failed):
        if folder == top:
            folders[:] = [f for f in folders if f not in without]
        for name in names:
            if folder != top or name not in without:
                yield os.path.relpath(os.path.join(folder, name), top)


def like(source: os.stat_result, path: str | int, owner: Owner | None = None) -> None:
    """Copies the mode and time. When run as root, it also sets 'owner', or else copies the owner."""
    if os.geteuid() == 0:
        os.chown(path, *(owner or (source.st_uid, source.st_gid)))
    os.chmod(path, source.st_mode & 0o7777)
    os.utime(path, ns=(source.st_atime_ns, source.st_mtime_ns))


def make_folders(source: str, to: str, relative: str, owner_of: OwnerOf = lambda _: None) -> None:
    """Creates a file's parent directories with the attributes of their originals."""
    above = os.path.dirname(relative)
    path = os.path.join(to, above)
    if not os.path.isdir(path):
        if above:
            make_folders(source, to, above, owner_of)
        os.mkdir(path)
        with contextlib.suppress(FileNotFoundError):
            like(os.stat(os.path.join(source, above)), path, owner_of(above))


def pour(read: Callable[[int], bytes], to: IO[bytes]) -> str:
    """Copies until end of file and returns the SHA-256 of the data."""
    digest = hashlib.sha256()
    while piece := read(CHUNK):
        digest.update(piece)
        to.write(piece)
    return digest.hexdigest()


def copy(source: str, to: str, relative: str, owner_of: OwnerOf = lambda _: None) -> str:
    """Copies one file atomically and returns its SHA-256."""
    path = os.path.join(to, relative)
    with open(os.path.join(source, relative), "rb") as f:
        make_folders(source, to, relative, owner_of)
        with open(f"{path}.copying", "wb") as out:
            digest = pour(f.read, out)
            like(os.fstat(f.fileno()), out.fileno(), owner_of(relative))
    os.replace(f"{path}.copying", path)
    return digest


def digest_of(path: str) -> str:
    with open(path, "rb") as f:
        return hashlib.file_digest(f, "sha256").hexdigest()


@contextlib.contextmanager
def appears(path: str, suffix: str) -> Iterator[str]:
    """Yields a work directory that is renamed to 'path' when complete. A failure or interrupt deletes it; the next attempt deletes
    one left by a crash."""
    work = path + suffix
    os.makedirs(work, mode=0o700, exist_ok=True)
    fd = os.open(work, os.O_RDONLY)
    try:
        try:
            fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Refused(f"another backup or restore is writing to {work}; wait until it finishes") from None
        for name in os.listdir(work):
            remove(os.path.join(work, name))
        try:
            yield work
            os.sync()
            os.rename(work, path)
        except BaseException:
            remove(work)
            raise
        os.sync()
    finally:
        os.close(fd)


def remove(path: str) -> None:
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    else:
        os.remove(path)


# --- owners ---------------------------------------------------------------------------------------------------------------
# Each host allocates its own IDs to the daemons' users, and a copy of a backup may have other owners than the original. So
# about.json lists the owners by name and path. A path that is not listed has the owner of its directory.


@functools.cache
def owner_name(uid: int, gid: int) -> str:
    """Returns USER:GROUP. An ID without a name stays a number."""
    user, group = str(uid), str(gid)
    with contextlib.suppress(KeyError):
        user = pwd.getpwuid(uid).pw_name
    with contextlib.suppress(KeyError):
        group = grp.getgrgid(gid).gr_name
    return f"{user}:{group}"


def list_owners(backup: str, folder: str = "", inherited: str = "") -> dict[str, str]:
    """Returns the owners below a folder of the backup, without those that equal their directory's."""
    owners: dict[str, str] = {}
    for entry in list(os.scandir(os.path.join(backup, folder))):
        name, status = os.path.join(folder, entry.name), entry.stat()
        owner = owner_name(status.st_uid, status.st_gid)
        if owner != inherited:
            owners[name] = owner
        if entry.is_dir():
            owners |= list_owners(backup, name, owner)
    return owners


def find_owner(name: str) -> Owner:
    """Returns this host's IDs for USER:GROUP."""
    user, _, group = name.partition(":")
    try:
        return int(user) if user.isdecimal() else pwd.getpwnam(user).pw_uid, int(group) if group.isdecimal() else grp.getgrnam(group).gr_gid
    except KeyError:
        raise Refused(f"files in the backup belong to {name}, but this host lacks that user or group; install the Countersign packages, or create it") from None


# --- what a backup has -----------------------------------------------------------------------------------------------------


def written(name: str, digest: str) -> bytes:
    """Returns a line in the format of sha256sum."""
    raw = os.fsencode(name)
    safe = raw.replace(b"\\", b"\\\\").replace(b"\n", b"\\n").replace(b"\r", b"\\r")
    return (b"\\" if safe != raw else b"") + digest.encode() + b"  " + safe + b"\n"


def read_sums(backup: str) -> dict[str, str]:
    """Returns the digests by path. A directory without them is not a backup."""
    sums: dict[str, str] = {}
    try:
        with open(os.path.join(backup, "SHA256SUMS"), "rb") as f:
            for line in f:
                m = re.fullmatch(rb"(\\?)([0-9a-f]{64})  (.+)\n", line)
                if m is None:
                    raise Damaged(f"{backup}/SHA256SUMS has a truncated or malformed line")
                name = re.sub(rb"\\(.)", lambda e: {b"n": b"\n", b"r": b"\r"}.get(e[1], e[1]), m[3]) if m[1] else m[3]
                sums[os.fsdecode(name)] = m[2].decode()
    except (FileNotFoundError, NotADirectoryError):
        raise Refused(f"{backup} is not a backup: it has no SHA256SUMS file") from None
    return sums


def read_about(backup: str) -> dict[str, Any]:
    """Rejects a backup that a newer version created."""
    with open(os.path.join(backup, "about.json"), encoding="utf-8") as f:
        about: dict[str, Any] = json.load(f)
    if int(about["format"]) > FORMAT or numbers(about["version"]) > numbers(version()):
        raise Refused(f"{backup} was created by version {about['version']}, but version {version()} is installed; use the backup's version or a later one")
    return about


def version() -> str:
    return run(program("countersign-gateway"), "--version").decode().split()[-1]


def numbers(text: str) -> list[int]:
    return [int(n) for n in re.findall(r"\d+", text)]


# --- HSM credentials --------------------------------------------------------------------------------------------------------
# A signer's options can be in any file: YAML of any name, an old copy of it, a systemd unit, an environment file. The signer may
# also not be installed here. So the options are found by their text, and a doubtful case is left out.

SECRET_FILE_OPTION = re.compile(r"""(pin_file|passphrase_file|environment_file)["']?(?:[ \t]*[:=]|(?= +/))""", re.IGNORECASE)
ENVIRONMENT_OPTION = re.compile(r"""(?:pkcs11[._]environment["']?(?:[ \t]*[:=]|(?= +["']?\w+=))|(?<![\w.])environment["']?[ \t]*:)""", re.IGNORECASE)
QUOTED = re.compile(r""""(?:[^"\\]|\\.)*"|'(?:[^']|'')*'""", re.DOTALL)
PIN_NAME = re.compile(r"(^|[._-])pin($|[._-])", re.IGNORECASE)
KEYD_SECRET = re.compile(r"^secrets/keyd-[^/]+/(?!service\.key$)")  # apart from its own key, the key daemon holds only HSM credentials
MIN_SEARCHED_PIN = 6  # a shorter PIN cannot be distinguished from a port number


def read_text(path: str) -> str:
    """Returns the text of a small file, or "" for a large or unreadable one. Bytes that are not UTF-8 are preserved."""
    try:
        if not os.path.isfile(path) or os.path.getsize(path) > CHUNK:
            return ""
        with open(path, "rb") as f:
            data = f.read()
    except OSError:
        return ""
    if data.startswith((b"\xff\xfe", b"\xfe\xff")):
        return data.decode("utf-16", "replace")
    return data.decode("utf-8", "surrogateescape")


def value_span(text: str, key: int, after: int, follow_alias: bool = True) -> tuple[int, int]:
    """Returns where the value of the option at text[key:after] starts and ends. An alias leads to the value of its anchor."""
    prefix = re.compile(r"(?:\s|#[^\n]*\n|[&!]\S*)*").match(text, after)
    start = prefix.end() if prefix else after
    alias = re.compile(r"\*([^\s,}]+)").match(text, start)
    if alias and follow_alias and (anchor := re.search(rf"[^\s{{,]*[ \t]*&{re.escape(alias[1])}(?=\s)", text)):
        return value_span(text, anchor.start(), anchor.end(), follow_alias=False)
    column = len(re.split(r"\n", text[:key])[-1].rstrip("\"'"))
    if "\n" in text[after:start] and start - text.rfind("\n", 0, start) - 1 <= column:
        return after, after  # the value is empty, and the next option follows
    if quoted := QUOTED.match(text, start):
        return quoted.span()
    in_braces = text.count("{", 0, key) > text.count("}", 0, key)
    plain = re.compile(r"[^,}]*" if in_braces else rf"[^\r\n]*(?:(?:\r?\n)+ {{{column + 1},}}[^\r\n]*)*").match(text, start)
    return start, plain.end() if plain else start


def scalar(text: str) -> str:
    """Returns a YAML value without its quotes, block indicator and comment."""
    if QUOTED.fullmatch(text):
        return text[1:-1]
    return re.sub(r"^[|>][-+0-9]*|\s#[^\n]*", "", text).strip().strip("\"'")


def is_path_setting(word: str) -> bool:
    """Returns whether NAME=VALUE names an existing path, such as the module's configuration file. A path is not a secret."""
    value = word.partition("=")[2]
    return os.path.isabs(value) and os.path.exists(value)


def environment_spans(text: str) -> list[tuple[int, int]]:
    """Returns where the values of pkcs11.environment are, in order and without overlaps."""
    spans: list[tuple[int, int]] = []
    options = ENVIRONMENT_OPTION.finditer(text) if "pkcs11" in text.lower() else iter(())
    for start, end in sorted({value_span(text, *option.span()) for option in options}):
        if "=" in text[start:end] and (not spans or start >= spans[-1][1]):
            spans.append((start, end))
    return spans


class Credentials:
    """Finds the HSM credentials among the given files, and in the files that those name."""

    def __init__(self, paths: list[str], configuration: str):
        self.paths, self.configuration = paths, configuration
        self.files: dict[str, str] = {}  # real path: why it is left out
        self.contents: dict[str, str] = {}  # the same by content, to find copies
        self.pins: set[str] = set()
        for path in paths:
            text = read_text(path)
            for option in SECRET_FILE_OPTION.finditer(text):
                line_start = text.rfind("\n", 0, option.start()) + 1
                key = line_start + len(re.sub(r"[\w.]*$", "", text[line_start:option.start()]))
                start, end = value_span(text, key, option.end())
                self.add_named(path, scalar(text[start:end]), option[1].lower())
            for start, end in environment_spans(text):
                self.add_named_by_variables(scalar(text[start:end]))
            if PIN_NAME.search(os.path.basename(path)) and len(text.strip().splitlines()) == 1:
                self.add(path, "pin_file")
            elif KEYD_SECRET.search(os.path.relpath(path, configuration)):
                self.files.setdefault(os.path.realpath(path), "a secret of the key daemon")

    def add_named(self, option_file: str, value: str, option: str) -> None:
        """Adds the file that an option names. The signer may run in another directory, or see this one under another path."""
        for name in {value, *value.split()[:1]} - {""}:  # on a command line, more flags follow the value
            found = [p for folder in (os.path.dirname(option_file), self.configuration, ".") if os.path.isfile(p := os.path.join(folder, name))]
            for path in found or [p for p in self.paths if os.path.basename(p) == os.path.basename(name)]:
                self.add(path, option)

    def add_named_by_variables(self, variables: str) -> None:
        """Adds the files that the module's variables name. Vendors keep passwords in such files."""
        for word in filter(is_path_setting, variables.split()):
            self.files.setdefault(os.path.realpath(word.partition("=")[2]), "the PKCS #11 module's environment names this file")

    def add(self, path: str, option: str) -> None:
        why = {"pin_file": "an HSM PIN", "passphrase_file": "the passphrase of software keys", "environment_file": "the PKCS #11 module's environment"}[option]
        text = read_text(path).strip()
        self.files[os.path.realpath(path)] = why
        if text:
            self.contents[text] = why
        if option == "environment_file":
            self.add_named_by_variables(text)
        elif len(text) >= MIN_SEARCHED_PIN:
            self.pins.add(text)

    def reason_to_leave_out(self, path: str) -> str | None:
        return self.files.get(os.path.realpath(path)) or self.contents.get(read_text(path).strip())

    def redact(self, text: str) -> tuple[str, list[str]]:
        """Returns the text without credentials, and what was removed."""
        removed = []
        for start, end in reversed(environment_spans(text)):
            words = scalar(text[start:end]).split()
            kept = [word for word in words if is_path_setting(word)]
            if kept != words:
                names = [name for word in words if word not in kept for name in re.findall(r"^([A-Za-z_]\w*)=", word)]
                removed.append(f"{', '.join(names) or 'the value'} of pkcs11.environment")
                text = text[:start] + json.dumps(" ".join(kept), ensure_ascii=False) + text[end:]
        for pin in self.pins:
            text, count = re.subn(rf"(?<![A-Za-z0-9]){re.escape(pin)}(?![A-Za-z0-9])", "REMOVED", text)
            if count:
                removed.append("a PIN or passphrase (now the word REMOVED)")
        return text, removed


def describe_left_out(left_out: list[str]) -> str:
    if not left_out:
        return "No HSM credentials were found in the configuration and trust directories, so no file was left out.\n"
    return "".join([
        "These HSM credentials are not in the backup:\n",
        *(f"  {line}\n" for line in left_out),
        "Keep them in a separate, safe place. After a restore on a new machine, put them back before you start a signer.\n",
    ])


# --- service keys and passwords -----------------------------------------------------------------------------------------------

SECRET_NAME = re.compile(r"(^|/)secrets/|[./](key|secret|password|passphrase|credentials)$")
SECRET_TEXT = re.compile(r"""PRIVATE KEY-----|(?:password|secret|secret_access_key)["']?[ \t]*[:=][ \t]*["']?[^\s"']""", re.IGNORECASE)


def describe_secrets(names: list[str], encrypted: bool) -> str:
    listed = "".join(f"  {name}\n" for name in names)
    if not names:
        return "No private keys or passwords were found in the configuration and trust directories.\n"
    if encrypted:
        return (f"These files with private keys or passwords are encrypted in {SECRETS_ARCHIVE}:\n{listed}"
                f"'restore' does not put them back. To extract them, run: openssl cms -decrypt -binary -inform DER -in {SECRETS_ARCHIVE} -inkey KEY | tar -xp -C DIRECTORY\n")
    return f"The backup contains these files with private keys or passwords, not encrypted:\n{listed}Store the backup encrypted, or use --encrypt-to.\n"


class SecretsArchive:
    """Collects files in memory, and encrypts them for the owner of a certificate."""

    def __init__(self, recipient: str):
        self.recipient = recipient
        self.members: list[tuple[tarfile.TarInfo, bytes]] = []
        self.encrypt()  # a wrong certificate must fail before the long part of the backup

    def add(self, name: str, path: str, text: str | None) -> None:
        """Adds the file at 'path', with 'text' as its contents unless that is None."""
        with open(path, "rb") as f, tarfile.open(fileobj=io.BytesIO(), mode="w") as describer:
            member = describer.gettarinfo(arcname=name, fileobj=f)
            data = f.read() if text is None else text.encode("utf-8", "surrogateescape")
        member.size = len(data)
        self.members.append((member, data))

    def encrypt(self) -> bytes:
        plain = io.BytesIO()
        with tarfile.open(fileobj=plain, mode="w") as archive:
            for member, data in self.members:
                archive.addfile(member, io.BytesIO(data))
        return run("openssl", "cms", "-encrypt", "-binary", "-aes-256-gcm", "-outform", "DER", "-recip", self.recipient, stdin=plain.getvalue())


# --- take -------------------------------------------------------------------------------------------------------------------


class Taking:
    """A backup in progress. Each file is copied once, and its digest is recorded."""

    def __init__(self, installation: Installation, to: str, previous: str | None, recipient: str | None = None):
        self.i, self.to, self.previous = installation, to, previous
        self.sums: dict[str, str] = {}
        self.before = read_sums(previous) if previous else {}
        self.left_out: list[str] = []
        self.secrets: list[str] = []
        self.archive = SecretsArchive(recipient) if recipient else None

    def add(self, part: str, source: str, relative: str, again: bool = False) -> bool:
        """Adds a file to the backup. Returns False if the file no longer exists."""
        name = os.path.join(part, relative)
        if name in self.sums and not again:
            return True
        try:
            if not self.link(part, source, relative):
                self.sums[name] = copy(source, os.path.join(self.to, part), relative)
        except FileNotFoundError:
            return False
        return True

    def link(self, part: str, source: str, relative: str) -> bool:
        """Reuses an immutable file from the previous backup instead of copying it again. Returns False if that is not possible."""
        name = os.path.join(part, relative)
        if self.previous is None or name not in self.before or not name.startswith(("blobs/", "log/tile/", "log/bundles/")):
            return False
        old = os.path.join(self.previous, name)
        try:
            if os.stat(old).st_size != os.stat(os.path.join(source, relative)).st_size:
                return False
            make_folders(source, os.path.join(self.to, part), relative)
            os.link(old, os.path.join(self.to, name))
        except OSError as e:
            if e.errno in (errno.EXDEV, errno.EMLINK, errno.EPERM, errno.ENOENT):
                return False
            raise
        self.sums[name] = self.before[name]
        return True

    def database(self) -> None:
        dump = self.i.mariadb("--single-transaction", "--hex-blob", "--no-tablespaces", "--default-character-set=utf8mb4", self.i.database, tool="mariadb-dump")
        path = os.path.join(self.to, "database.sql")
        with open(path, "wb") as f, subprocess.Popen(dump, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as p:
            assert p.stdout and p.stderr
            self.sums["database.sql"] = pour(p.stdout.read, f)
            said = p.stderr.read().decode(errors="replace").strip()
        if p.returncode != 0 or not is_dumped(path):
            raise Refused(f"mariadb-dump failed: {said}")

    def download(self, bucket: Bucket) -> None:
        """Adds the bucket's new blobs. Those that the previous backup has are linked instead."""
        folder = os.path.join(self.to, "blobs")
        os.makedirs(folder, exist_ok=True)
        wanted = [relative for relative, size in bucket.sizes().items() if f"blobs/{relative}" not in self.sums and not self.link_download(f"blobs/{relative}", size)]
        bucket.copy("to-directory", folder, wanted)
        for relative in wanted:
            with contextlib.suppress(FileNotFoundError):  # the blob was deleted after the listing
                self.sums[f"blobs/{relative}"] = digest_of(os.path.join(folder, relative))

    def link_download(self, name: str, size: int) -> bool:
        if self.previous is None or name not in self.before:
            return False
        old = os.path.join(self.previous, name)
        try:
            if os.path.getsize(old) != size:
                return False
            make_folders(self.previous, self.to, name)
            os.link(old, os.path.join(self.to, name))
        except OSError:  # a download reports the problem if it has one too
            return False
        self.sums[name] = self.before[name]
        return True

    def blobs(self) -> None:
        if self.i.bucket:
            self.download(self.i.bucket)
            return
        for relative in files(self.i.places["blobs"], without=("drafts",)):
            self.add("blobs", self.i.places["blobs"], relative)

    def log(self) -> None:
        """Copies the heads first, then the partial tiles. A partial tile is deleted as soon as the full tile exists, which the
        heads may not cover."""
        source = self.i.places["log"]
        while True:
            edge = right_edge(source)
            there = [self.add("log", source, head, again=True) for head in HEADS]
            if not there[0] or not there[-1]:
                raise Refused(f"{source} has no audit log checkpoint; check log.directory in auditor.yaml")
            whole = all([self.add("log", source, os.path.join(folder, name)) for folder in edge for name in names_in(os.path.join(source, folder))])
            if whole and right_edge(source) == edge:
                break
        for relative in files(source, without=("lock", "finals", "places", *HEADS)):
            self.add("log", source, relative)

    def rest(self) -> None:
        """Copies the remaining files. The keys' usage counters (PIN-FILE.uses) and an audit's verified state (root.pub.verified)
        must never be rolled back, so no backup contains them."""
        found = [(part, source, relative) for part, source in (("trust", self.i.places["trust"]), ("configuration", self.i.configuration))
                 for relative in sorted(files(source)) if not relative.endswith((".uses", ".verified")) and os.path.isfile(os.path.join(source, relative))]
        credentials = Credentials([os.path.join(source, relative) for _, source, relative in found], self.i.configuration)
        for part, source, relative in found:
            self.add_without_credentials(part, source, relative, credentials)

    def add_without_credentials(self, part: str, source: str, relative: str, credentials: Credentials) -> None:
        path, name = os.path.join(source, relative), os.path.join(part, relative)
        if why := credentials.reason_to_leave_out(path):
            self.left_out.append(f"{name}: left out ({why})")
            return
        text, removed = credentials.redact(read_text(path))
        if removed:
            self.left_out.append(f"{name}: copied without {' and '.join(removed)}")
        if SECRET_NAME.search(name) or SECRET_TEXT.search(text):
            self.secrets.append(name)
            if self.archive:
                self.archive.add(name, path, text if removed else None)
                return
        if not removed:
            self.add(part, source, relative)
            return
        make_folders(source, os.path.join(self.to, part), relative)
        self.write(name, text)
        like(os.stat(path), os.path.join(self.to, name))

    def write(self, name: str, text: str) -> None:
        with open(os.path.join(self.to, name), "wb") as f:
            f.write(text.encode("utf-8", "surrogateescape"))
        self.sums[name] = digest_of(os.path.join(self.to, name))

    def write_secrets(self) -> None:
        self.write(SECRETS, describe_secrets(self.secrets, self.archive is not None))
        if self.archive:
            with open(os.path.join(self.to, SECRETS_ARCHIVE), "wb") as f:
                f.write(self.archive.encrypt())
            self.sums[SECRETS_ARCHIVE] = digest_of(os.path.join(self.to, SECRETS_ARCHIVE))

    def finish(self) -> None:
        self.write(LEFT_OUT, describe_left_out(self.left_out))
        self.write_secrets()
        about: dict[str, Any] = {"format": str(FORMAT), "version": version(), "taken": datetime.datetime.now(datetime.UTC).isoformat(timespec="seconds"), "database": self.i.database}
        about["store"] = "s3" if self.i.bucket else "directory"
        about["owners"] = list_owners(self.to)
        with open(os.path.join(self.to, "about.json"), "w", encoding="utf-8") as f:
            json.dump(about, f, indent=2)
        self.sums["about.json"] = digest_of(os.path.join(self.to, "about.json"))
        with open(os.path.join(self.to, "SHA256SUMS"), "wb") as out:
            out.writelines(written(name, digest) for name, digest in sorted(self.sums.items()))


def names_in(folder: str) -> list[str]:
    try:
        return sorted(os.listdir(folder))
    except FileNotFoundError:
        return []


def right_edge(log: str) -> list[str]:
    """Returns the directories of partial tiles (tile/LEVEL/x001/x002/003.p), which always sort among the last names."""
    found = []
    for level in names_in(os.path.join(log, "tile")):
        folder = os.path.join("tile", level)
        while True:
            names = names_in(os.path.join(log, folder))
            found += [os.path.join(folder, n) for n in names if n.endswith(".p")]
            deeper = [n for n in names if n.startswith("x")]
            if not deeper:
                break
            folder = os.path.join(folder, deeper[-1])
    return found


def is_dumped(path: str) -> bool:
    with open(path, "rb") as f:
        f.seek(max(0, os.path.getsize(path) - 200))
        return f.read().rstrip().rpartition(b"\n")[2].startswith(DUMPED)


@contextlib.contextmanager
def no_purge(i: Installation) -> Iterator[None]:
    """Holds the lock of `countersign-gateway purge`, which would otherwise delete blobs that the dump refers to."""
    # Keep the server from closing the idle connection, however long the copy takes.
    lock = f"SET SESSION wait_timeout = 31536000; SELECT GET_LOCK(CONCAT('purge.', DATABASE()), {LOCK_S});\n".encode()
    with subprocess.Popen(i.mariadb("-N", "-B", "--unbuffered", i.database), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as client:
        assert client.stdin and client.stdout and client.stderr

        def ask(statement: bytes) -> bytes:
            assert client.stdin and client.stdout and client.stderr
            with contextlib.suppress(BrokenPipeError):
                client.stdin.write(statement)
                client.stdin.flush()
            line: bytes = client.stdout.readline() or client.stderr.read()
            return line.strip()

        answer = ask(lock)
        if answer == b"0":
            raise Refused("'countersign-gateway purge' is running; try again when it has finished")
        if answer != b"1":
            raise Refused(f"cannot query MariaDB: {answer.decode(errors='replace')}")
        yield
        if ask(b"SELECT IS_USED_LOCK(CONCAT('purge.', DATABASE())) = CONNECTION_ID();\n") != b"1":
            raise Refused("the connection to MariaDB was lost during the backup, so a purge may have deleted files that the backup needs; try again")


def take(i: Installation, target: str, previous: str | None, recipient: str | None) -> None:
    if os.path.lexists(target) and (not os.path.isdir(target) or os.listdir(target)):
        raise Refused(f"{target} is not empty; choose a new or empty directory for the backup")
    if os.path.ismount(target):
        raise Refused(f"{target} is a mount point; choose a directory inside it")
    if recipient is None and os.path.lexists(default := os.path.join(i.configuration, RECIPIENT)):
        recipient = default
    with appears(target, ".unfinished") as work:
        t = Taking(i, work, previous, recipient)
        with no_purge(i):
            # The database and the log both refer to blobs, so the blobs are copied after each of them.
            for step in (t.database, t.blobs, t.log, t.blobs):
                step()
        t.rest()
        t.finish()
    print(describe_left_out(t.left_out), end="")
    print(describe_secrets(t.secrets, t.archive is not None), end="")
    print(f"{target}: backup complete, {len(t.sums)} files")


# --- check ------------------------------------------------------------------------------------------------------------------


def check(backup: str) -> None:
    sums = read_sums(backup)
    there = set(files(backup)) - {"SHA256SUMS"}
    wrong = [f"missing: {name}" for name in sorted(set(sums) - there)] + [f"unexpected file: {name}" for name in sorted(there - set(sums))]
    wrong += [f"changed: {name}" for name in sorted(there & set(sums)) if digest_of(os.path.join(backup, name)) != sums[name]]
    if wrong:
        raise Damaged("\n".join([f"{backup} is damaged or incomplete:", *wrong[:20], *([f"... and {len(wrong) - 20} more"] if len(wrong) > 20 else [])]))
    about = read_about(backup)
    if not is_dumped(os.path.join(backup, "database.sql")):
        raise Damaged(f"{backup}/database.sql is truncated")
    verifies(backup)
    print(f"{backup}: backup is intact (created {about['taken']}); its audit log passed verification")


def verifies(backup: str) -> None:
    """Verifies the log with the caller's trust root (COUNTERSIGN_TRUST), or else with the backup's own."""
    root = os.environ.get("COUNTERSIGN_TRUST") or os.path.join(backup, "trust", "root.pub")
    env = {k: v for k, v in os.environ.items() if k != "COUNTERSIGN_LOG_KEY"}  # the trust registry has every key that the auditor ever used
    with tempfile.TemporaryDirectory() as alone:  # an audit stores its result next to the root
        root = shutil.copy(root, alone)
        command = [program("countersign"), "audit", "verify", "--log", os.path.join(backup, "log"), "--trust", root, "--registry", os.path.join(backup, "trust", "registry.bin")]
        p = subprocess.run(command, check=False, capture_output=True, text=True, env=env)
    if p.returncode != 0:
        raise Damaged(f"the audit log in {backup} failed verification:\n{p.stdout[-3000:]}{p.stderr[-1000:]}")


# --- restore ----------------------------------------------------------------------------------------------------------------


class Restoring:
    """A restore in progress. It checks everything before it changes anything, and moves existing data aside instead of deleting it."""

    def __init__(self, installation: Installation, backup: str):
        self.i, self.backup, self.sums = installation, backup, read_sums(backup)
        self.aside = datetime.datetime.now(datetime.UTC).strftime("before_%Y%m%dT%H%M%S")
        self.in_bucket: dict[str, int] = {}
        about = read_about(backup)
        self.from_s3 = about.get("store") == "s3"
        self.owner_names: dict[str, str] = about.get("owners", {})  # earlier versions recorded none
        self.owners: dict[str, Owner] = {}

    def find_owners(self, part: str) -> None:
        """Finds this host's IDs for the owners of a part. Only root can set owners."""
        if os.geteuid() == 0:
            find = functools.cache(find_owner)
            self.owners |= {path: find(name) for path, name in self.owner_names.items() if path.partition("/")[0] == part}

    def owner_of(self, part: str, relative: str) -> Owner | None:
        path = os.path.join(part, relative)
        while path and path not in self.owners:
            path = os.path.dirname(path)
        return self.owners.get(path)

    def names(self, part: str) -> list[str]:
        return [name.removeprefix(f"{part}/") for name in self.sums if name.startswith(f"{part}/")]

    def copy(self, part: str, to: str, relative: str) -> None:
        if copy(os.path.join(self.backup, part), to, relative, functools.partial(self.owner_of, part)) != self.sums[os.path.join(part, relative)]:
            remove(os.path.join(to, relative))
            raise Damaged(f"{self.backup}/{part}/{relative} is damaged; run 'countersign-backup check' to list all damaged files")

    def may_database(self) -> None:
        users = self.i.sql(f"SELECT DISTINCT user FROM information_schema.processlist WHERE db='{self.i.database}'")
        if users:
            raise Refused(f"the database is in use by {', '.join(u[0] for u in users)}: stop gateways, schedulers and notifiers first")

    def database(self) -> None:
        """Loads the dump into a second database, then swaps all tables atomically."""
        name, fresh, aside = self.i.database, f"{self.i.database}_restoring", f"{self.i.database}_{self.aside}"
        self.i.sql(f"DROP DATABASE IF EXISTS `{fresh}`; CREATE DATABASE `{fresh}` CHARACTER SET utf8mb4")
        with open(os.path.join(self.backup, "database.sql"), "rb") as f, subprocess.Popen(self.i.mariadb(fresh), stdin=subprocess.PIPE, stderr=subprocess.PIPE) as p:
            assert p.stdin and p.stderr
            with contextlib.suppress(BrokenPipeError):
                digest = pour(f.read, p.stdin)
                p.stdin.close()
            said = p.stderr.read().decode(errors="replace").strip()
        if p.returncode != 0:
            raise Refused(f"cannot load the database dump; the existing database was not changed: {said}")
        if digest != self.sums["database.sql"]:
            raise Damaged(f"{self.backup}/database.sql is damaged; the existing database was not changed")
        self.i.sql(f"CREATE DATABASE IF NOT EXISTS `{name}` CHARACTER SET utf8mb4")
        old, new = self.tables(name), self.tables(fresh)
        if old:
            self.i.sql(f"CREATE DATABASE `{aside}`")
        moves = [f"`{name}`.`{t}` TO `{aside}`.`{t}`" for t in old] + [f"`{fresh}`.`{t}` TO `{name}`.`{t}`" for t in new]
        self.i.sql(f"RENAME TABLE {', '.join(moves)}; DROP DATABASE `{fresh}`")
        if old:
            print(f"the previous tables were moved to the database {aside}; drop it when you no longer need it")
        if "users_private" in old and "users_private" in new:
            self.forgotten(name, aside)

    def forgotten(self, name: str, aside: str) -> None:
        """Reports personal data that the restore brought back. The gateways erase users marked 'forgotten' in the configuration
        again. Only the operator knows whether other rows were deleted on purpose or lost."""
        back = self.i.sql(f"SELECT user_id FROM `{name}`.users_private WHERE user_id NOT IN (SELECT user_id FROM `{aside}`.users_private)")
        if back:
            ids = ", ".join(f"'{row[0]}'" for row in back)
            print(f"the restore brought back personal data of {len(back)} user(s) that the previous database no longer had. When a gateway starts, it erases the users marked 'forgotten' in organization.yaml again. To erase the others too, run: DELETE FROM `{name}`.users_private WHERE user_id IN ({ids})")

    def tables(self, database: str) -> list[str]:
        return [row[0] for row in self.i.sql(f"SELECT table_name FROM information_schema.tables WHERE table_schema='{database}'")]

    def may_blobs(self) -> None:
        if self.i.bucket:
            self.in_bucket = self.i.bucket.sizes()
        elif not os.path.isdir(self.i.places["blobs"]):
            raise Refused(f"the artifact store {self.i.places['blobs']} does not exist; mount it, or create it with the same owner and permissions as before")
        else:
            self.find_owners("blobs")

    def upload(self, bucket: Bucket) -> None:
        """countersign-store reports an existing blob of another size, because it never replaces one."""
        folder = os.path.join(self.backup, "blobs")
        missing = [relative for relative in self.names("blobs") if self.in_bucket.get(relative) != os.path.getsize(os.path.join(folder, relative))]
        for relative in missing:
            if digest_of(os.path.join(folder, relative)) != self.sums[f"blobs/{relative}"]:
                raise Damaged(f"{folder}/{relative} is damaged; run 'countersign-backup check' to list all damaged files")
        bucket.copy("to-s3", folder, missing)

    def adopt(self, relative: str) -> None:
        """Gives a restored blob and its folders the owner of the store's directory, because objects in S3 have no owner."""
        store = os.stat(self.i.places["blobs"])
        while relative and os.geteuid() == 0:
            os.chown(os.path.join(self.i.places["blobs"], relative), store.st_uid, store.st_gid)
            relative = os.path.dirname(relative)

    def blobs(self) -> None:
        """Restores missing blobs. Blobs are immutable, so existing ones are kept."""
        if self.i.bucket:
            self.upload(self.i.bucket)
            return
        for relative in self.names("blobs"):
            path = os.path.join(self.i.places["blobs"], relative)
            if not os.path.exists(path) or os.path.getsize(path) != os.path.getsize(os.path.join(self.backup, "blobs", relative)):
                self.copy("blobs", self.i.places["blobs"], relative)
                if self.from_s3:
                    self.adopt(relative)

    def may_log(self) -> None:
        self.find_owners("log")
        with contextlib.suppress(FileNotFoundError), open(os.path.join(self.i.places["log"], "lock"), "rb") as f:
            try:
                fcntl.flock(f, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise Refused("an auditor is using the audit log directory; stop the auditor first") from None

    def log(self) -> None:
        place = self.i.places["log"].rstrip("/")
        with appears(place, ".restoring") as work:
            for relative in self.names("log"):
                self.copy("log", work, relative)
            like(os.stat(os.path.join(self.backup, "log")), work, self.owner_of("log", ""))
            if names_in(place):
                os.rename(place, f"{place}.{self.aside}")
                print(f"the previous audit log directory was moved to {place}.{self.aside}")

    def may_trust(self) -> None:
        self.find_owners("trust")

    def trust(self) -> None:
        """Restores only missing files, because this machine's keys and registries may be newer than the backup's."""
        place = self.i.places["trust"]
        os.makedirs(place, mode=0o700, exist_ok=True)
        for relative in self.names("trust"):
            path = os.path.join(place, relative)
            if not os.path.exists(path):
                self.copy("trust", place, relative)
            elif digest_of(path) != self.sums[os.path.join("trust", relative)]:
                print(f"{path} differs from the copy in the backup; keeping the existing file")


def restore(i: Installation, backup: str, parts: list[str]) -> None:
    r = Restoring(i, backup)
    wanted = [p for p in PARTS if p in parts or "all" in parts or not parts]
    for part in wanted:
        getattr(r, f"may_{part}")()
    for part in wanted:
        getattr(r, part)()
        print(f"{part}: restored", flush=True)
    if SECRETS_ARCHIVE in r.sums:
        print(read_text(os.path.join(backup, SECRETS)), end="")
    if LEFT_OUT in r.sums:
        print(read_text(os.path.join(backup, LEFT_OUT)), end="")
    else:
        print("An earlier version created this backup, so it may contain an unencrypted HSM PIN. If others could read it, change the PIN.")


# --- the command line ---------------------------------------------------------------------------------------------------------


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        self.print_usage(sys.stderr)
        self.exit(64, f"countersign-backup: {message}\n")


def arguments() -> argparse.Namespace:
    common = Parser(add_help=False)
    common.add_argument("directory", metavar="DIRECTORY", help="the backup directory")
    common.add_argument("--configuration", metavar="DIR", default=os.environ.get("COUNTERSIGN_CONFIGURATION", "/etc/countersign"),
                        help="the directory of gateway.yaml and auditor.yaml (COUNTERSIGN_CONFIGURATION; default /etc/countersign)")
    common.add_argument("--mariadb", metavar="FILE", default=os.environ.get("COUNTERSIGN_BACKUP_MARIADB"),
                        help="the MariaDB client option file (COUNTERSIGN_BACKUP_MARIADB; default backup.cnf in the configuration directory)")
    parser = Parser(prog="countersign-backup", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    verbs = parser.add_subparsers(dest="verb", metavar="take | check | restore", required=True)
    taking = verbs.add_parser("take", parents=[common], help="create a backup while the daemons keep running")
    taking.add_argument("--previous", metavar="BACKUP", help="an earlier backup on the same file system; its artifacts and audit log files are hard-linked instead of copied")
    taking.add_argument("--encrypt-to", metavar="CERTIFICATE",
                        help=f"encrypt the files with private keys and passwords for this X.509 certificate (default: {RECIPIENT} in the configuration directory, if it exists)")
    verbs.add_parser("check", parents=[common], help="verify that a backup is complete and intact")
    restoring = verbs.add_parser("restore", parents=[common], help="restore a backup or selected parts of it")
    restoring.add_argument("parts", metavar="PART", nargs="*", choices=[*PARTS, "all", []], help="database, blobs, log, trust or all (default: all)")
    return parser.parse_args()


def interrupted(number: int, _: object) -> NoReturn:
    signal.signal(number, signal.SIG_IGN)  # ignore further signals while cleaning up
    raise Refused(f"interrupted by {signal.Signals(number).name}")


def main() -> int:
    a = arguments()
    for s in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(s, interrupted)
    os.umask(0o077)
    directory = a.directory.rstrip("/") or "/"
    try:
        if a.verb == "check":
            check(directory)
        elif a.verb == "take":
            take(Installation(a.configuration, a.mariadb), directory, a.previous, a.encrypt_to)
        else:
            restore(Installation(a.configuration, a.mariadb), directory, a.parts)
    except Damaged as e:
        print(f"countersign-backup: {e}", file=sys.stderr)
        return 1
    except (Refused, OSError) as e:
        print(f"countersign-backup: {e}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
