"""Tests countersign-migrate on a real MariaDB.
Usage: migrations.py BUILD SOURCE interrupted|slow
SPDX-License-Identifier: Apache-2.0"""
import hashlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import time

BUILD, SOURCE, PART = sys.argv[1:4]
TMP = tempfile.mkdtemp(prefix="countersign-migrations-")
STACK = f"{SOURCE}/deploy/dev/stack"
ENV = {k: v for k, v in os.environ.items() if not k.startswith("COUNTERSIGN_") or k == "COUNTERSIGN_DEPS"} | {"COUNTERSIGN_BIN": f"{BUILD}/bin"}
RELEASED = "4f13d56337518b38816aca893bfb89fad99cc3dd066c4130e7a882a2d6a9b2cf"  # deploy/sql/001_initial.sql of the first release

FIRST = "CREATE TABLE a (i INT PRIMARY KEY) ENGINE=InnoDB;\nINSERT INTO a VALUES (1);\n"
SECOND = """-- Every kind of statement; a comment may end like one;
ALTER TABLE a ADD COLUMN x INT NOT NULL DEFAULT 0;
UPDATE a SET x = x + 1;
ALTER TABLE a ADD KEY by_x (x), ADD COLUMN y INT NULL;
CREATE TABLE b (i INT AUTO_INCREMENT PRIMARY KEY, t VARCHAR(5)) ENGINE=InnoDB;
INSERT INTO b (t) SELECT x FROM a;
ALTER TABLE a DROP COLUMN y;
DROP TABLE b"""
STATEMENTS = [s.split("\n")[-1] for s in SECOND.split(";\n")][1:]
AFTER = "i int(11)\nx int(11)"


class Database:
    def __init__(self):
        subprocess.run([STACK, "up", f"{TMP}/stack", "mariadb"], check=True, capture_output=True, env=ENV)
        with open(f"{TMP}/stack/stack.env") as f:
            self.socket = re.search(r"STACK_MARIADB_SOCKET=(\S+)", f.read()).group(1)

    def client(self, *more):
        return ["mariadb", "--no-defaults", "-N", "-B", "-uroot", f"--socket={self.socket}", *more, "countersign"]

    def sql(self, text):
        p = subprocess.run(self.client(), input=text, capture_output=True, text=True)
        assert p.returncode == 0, f"{text}: {p.stderr}"
        return p.stdout.strip().replace("\t", " ")

    def recreate(self):
        self.sql("DROP DATABASE countersign; CREATE DATABASE countersign CHARACTER SET utf8mb4")

    def migrate(self, directory=f"{TMP}/sql", *more):
        words = [f"{BUILD}/bin/countersign-migrate", f"--mariadb.socket={self.socket}", "--mariadb.user=root", f"--migrations={directory}", *more, "up"]
        return subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, env=ENV)

    def migrated(self, directory=f"{TMP}/sql", code=0):
        p = self.migrate(directory)
        said = p.communicate(timeout=100)[0]
        assert p.returncode == code, f"exit {p.returncode}, expected {code}: {said}"
        return said


def write(**files):
    os.makedirs(f"{TMP}/sql", exist_ok=True)
    for old in os.listdir(f"{TMP}/sql"):
        os.unlink(f"{TMP}/sql/{old}")
    for name, text in files.items():
        with open(f"{TMP}/sql/{name[1:]}.sql", "w") as f:
            f.write(text)


def wait_until(what, seconds, probe):
    end = time.monotonic() + seconds
    while not (found := probe()):
        assert time.monotonic() < end, f"not within {seconds} s: {what}"
        time.sleep(0.05)
    return found


def columns(db):
    return db.sql("SELECT column_name, column_type FROM information_schema.columns WHERE table_schema='countersign' AND table_name='a' ORDER BY ordinal_position")


def goes_on_after_a_death_at_any_statement(db):
    """What is known then: the statement was begun. Whether it took effect is not; a change of rows did not, or it would be known as done."""
    write(_001_first=FIRST)
    db.migrated()
    write(_001_first=FIRST, _002_second=SECOND)
    for last, statement in enumerate(STATEMENTS, 1):
        for effect in (False, True):
            if effect and statement.startswith(("UPDATE", "INSERT")):
                continue
            db.sql("DELETE FROM schema_version WHERE name='002_second.sql'; DROP TABLE IF EXISTS a, b;\n" + FIRST)
            db.sql(";\n".join(STATEMENTS[:last if effect else last - 1]) + f";\nINSERT INTO schema_steps VALUES ('002_second.sql', {last - 1}, {last})")
            said = db.migrated()
            assert "1 migrations applied" in said, said
            assert (columns(db), db.sql("SELECT x FROM a")) == (AFTER, "1"), f"{statement} (took effect: {effect}): {columns(db)}; {db.sql('SELECT x FROM a')}"
            assert db.sql("SELECT COUNT(*) FROM schema_steps") == "0", "a step is left"
    assert "0 migrations applied" in db.migrated(), "a second time"


def is_killed_in_the_middle(db):
    """A table in use holds its change up; the program is killed then."""
    db.recreate()
    write(_001_first=FIRST)
    db.migrated()
    write(_001_first=FIRST, _002_second=SECOND)
    holder = subprocess.Popen(db.client("--unbuffered"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    holder.stdin.write("START TRANSACTION; SELECT COUNT(*) FROM a;\n")
    holder.stdin.flush()
    assert holder.stdout.readline().strip() == "1"
    killed = db.migrate()
    wait_until("the change waits for the table", 30, lambda: "metadata lock" in db.sql("SELECT IFNULL(state, '') FROM information_schema.processlist"))
    killed.send_signal(signal.SIGKILL)
    killed.wait()
    second = db.migrate()
    holder.stdin.close()  # the transaction ends
    holder.wait()
    said = second.communicate(timeout=60)[0]
    assert second.returncode == 0 and "1 migrations applied" in said, said
    assert (columns(db), db.sql("SELECT x FROM a")) == (AFTER, "1"), columns(db)


def takes_no_mistake_for_work_that_is_done(db):
    db.recreate()
    write(_001_first=FIRST, _002_wrong="ALTER TABLE a ADD COLUMN i INT;\nINSERT INTO a VALUES (1);\n")
    for _ in range(2):
        assert "002_wrong.sql, statement 1: ALTER TABLE a" in db.migrated(code=1)
    write(_001_first=FIRST, _002_wrong="ALTER TABLE a ADD COLUMN j INT;\nINSERT INTO a VALUES (1, 1);\n")
    for _ in range(2):
        assert "002_wrong.sql, statement 2: INSERT INTO a" in db.migrated(code=1)
    write(_001_first=FIRST, _002_wrong="ALTER TABLE a ADD COLUMN j INT;\nINSERT INTO a VALUES (2, 1);\n")
    assert "1 migrations applied" in db.migrated(), "corrected"


def opens_databases_of_the_first_release(db):
    with open(f"{SOURCE}/deploy/sql/001_initial.sql") as f:
        text = f.read()
    assert hashlib.sha256(text.encode()).hexdigest() == RELEASED, "001_initial.sql was released: what changes goes into a new file"
    made_then = "CREATE TABLE schema_version (name VARCHAR(100) PRIMARY KEY, applied_at_ms BIGINT NOT NULL) ENGINE=InnoDB;\n"

    def tables():
        return db.sql("SELECT table_name, column_name, column_type FROM information_schema.columns WHERE table_schema='countersign' AND table_name<>'schema_steps' ORDER BY 1, ordinal_position")
    db.recreate()
    db.migrated(f"{SOURCE}/deploy/sql")
    today = tables()
    # Whole, as its own program left it.
    db.recreate()
    db.sql(made_then + text + "INSERT INTO schema_version VALUES ('001_initial.sql', 1);\nINSERT INTO final_states VALUES ('r', 1, 'e', 1)")
    db.migrated(f"{SOURCE}/deploy/sql")
    assert tables() == today and db.sql("SELECT COUNT(*) FROM final_states") == "1"
    # And half made: its program kept no steps.
    db.recreate()
    db.sql(made_then + ";\n".join(text.split(";\n")[:5]))
    db.migrated(f"{SOURCE}/deploy/sql")
    assert tables() == today
    # A table of the same name that is none of ours stays what it is.
    db.recreate()
    db.sql("CREATE TABLE requests (id INT)")
    assert "requests' already exists" in db.migrated(f"{SOURCE}/deploy/sql", code=1)
    assert db.sql("SELECT COUNT(*) FROM information_schema.columns WHERE table_schema='countersign' AND table_name='requests'") == "1"


def waits_for_a_server_that_is_away(db):
    db.recreate()
    write(_001_first=FIRST)
    subprocess.run([STACK, "down", f"{TMP}/stack", "mariadb"], check=True, capture_output=True, env=ENV)
    at_once = db.migrate(f"{TMP}/sql", "--migrate.wait=0s")
    said = at_once.communicate(timeout=10)[0]
    assert at_once.returncode == 1 and "waiting for MariaDB" not in said, said
    waiting = db.migrate()
    line = waiting.stdout.readline()
    assert "waiting for MariaDB" in line, line
    subprocess.run([STACK, "up", f"{TMP}/stack", "mariadb"], check=True, capture_output=True, env=ENV)
    said = waiting.communicate(timeout=60)[0]
    assert waiting.returncode == 0 and "1 migrations applied" in said, said


def lets_a_statement_take_its_time(db):
    """Longer than a connection may take (10 s); a second migration waits for the first."""
    write(_001_first=FIRST + "DO SLEEP(12);\nINSERT INTO a VALUES (2);\n")
    first = db.migrate()
    wait_until("the slow statement runs", 30, lambda: "DO SLEEP(12)" in db.sql("SELECT IFNULL(info, '') FROM information_schema.processlist WHERE info NOT LIKE '%processlist%'"))
    second = db.migrate()
    assert "migrate.waits" in second.stdout.readline()
    for p, applied in ((first, 1), (second, 0)):
        said = p.communicate(timeout=60)[0]
        assert p.returncode == 0 and f"{applied} migrations applied" in said, said
    assert db.sql("SELECT COUNT(*) FROM a") == "2"


PARTS = {"interrupted": (goes_on_after_a_death_at_any_statement, is_killed_in_the_middle, takes_no_mistake_for_work_that_is_done, opens_databases_of_the_first_release, waits_for_a_server_that_is_away),
         "slow": (lets_a_statement_take_its_time,)}
try:
    database = Database()
    for promise in PARTS[PART]:
        promise(database)
        print(promise.__name__, flush=True)
finally:
    subprocess.run([STACK, "reset", f"{TMP}/stack"], capture_output=True, env=ENV)
    subprocess.run(["rm", "-rf", TMP])
