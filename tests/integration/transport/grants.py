"""Applies grants.sql to a real MariaDB, then tests every service, table, privilege and updatable column. CTest runs
it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import os, re, subprocess, sys, tempfile

BUILD, SOURCE = sys.argv[1:3]
TMP = tempfile.mkdtemp(prefix="countersign-grants-")
STACK = f"{SOURCE}/deploy/dev/stack"
ENV = dict(os.environ, COUNTERSIGN_BIN=f"{BUILD}/bin")
R, W, RW = {"SELECT"}, {"INSERT"}, {"SELECT", "INSERT"}

# What each needs, and no more. A set of columns: only these are updated. Tables that are not named: nothing.
NEEDS = {
    "gateway": {"config_revisions": (RW, {"is_head"}), "config_outbox": (RW | {"DELETE"}, set()), "users_private": (RW | {"DELETE"}, None), "submissions": (RW | {"DELETE"}, {"acknowledged"}), "requests": (R, {"worded", "digest_stage"}),
                "partition_owners": (R, set()), "activity": (RW, {"occurrences", "last_at_ms", "client", "pending", "publish_at_ms"}), "activity_offsets": (RW, None),
                "invitations": (R, set()), "consumed_offsets": (R, set()), "purged": (RW | {"DELETE"}, set()), "installation": (RW, set()), "accounts": (RW | {"DELETE"}, {"version", "sealed"}),
                "request_digests": (RW, set()),
                "request_totals": (RW | {"DELETE"}, None), "indexed_hours": (RW | {"DELETE"}, None), "search_sources": (RW | {"DELETE"}, set()),
                "search_texts": (RW, {"description", "source"}), "search_fragments": (RW | {"DELETE"}, set()),
                "identities": (RW | {"DELETE"}, set()), "uploads": (RW | {"DELETE"}, {"expires_at_ms"}), "request_words": (RW | {"DELETE"}, set()), "settings": (RW | {"DELETE"}, None), "token_uses": (RW, None),
                "signup_links": (RW | {"DELETE"}, set()),
                "drafts": (RW | {"DELETE"}, None), "change_origins": (RW | {"DELETE"}, set()), "webhook_secrets": (RW | {"DELETE"}, None), "webhook_deliveries": (RW, set()), "pool_keys": (R, set()), "failed_signins": (W, set())},
    "scheduler": {"config_revisions": (R, set()), "requests": (RW, None), "final_states": (W, set()), "invitations": (RW | {"DELETE"}, {"state", "wrong_tries"}), "inbox": (RW | {"DELETE"}, set()),
                  "outbox": (RW | {"DELETE"}, set()), "consumed_offsets": (RW, None), "partition_owners": (RW, None), "quarantine": (RW, set()),
                  "hourly_limits": (RW, None),
                  "waits": (RW | {"DELETE"}, None), "waiting": (RW | {"DELETE"}, None), "installation": (RW | {"DELETE"}, set()), "pool_keys": (RW, None)},
    "notifier": {"signup_links": (R, set()), "config_revisions": (R, set()), "requests": (R, set()), "users_private": (R, set()), "settings": (R, set()), "drafts": (R, set()), "accounts": (R, set()), "deliveries": (RW | {"DELETE"}, {"state", "attempts", "due_at_ms", "claimed_until_ms", "last_error"}),
                 "consumed_offsets": (RW, None), "installation": (RW, set()), "pool_keys": (R, set()), "webhook_secrets": (R, set()), "webhook_deliveries": (RW | {"DELETE"}, None), "notices": (RW | {"DELETE"}, None), "failed_signins": (R | {"DELETE"}, set())},
}
for needs in NEEDS.values():
    needs["schema_version"] = (R, set())


def main():
    subprocess.run([STACK, "up", f"{TMP}/stack", "mariadb"], check=True, capture_output=True, env=ENV)
    sock = re.search(r"STACK_MARIADB_SOCKET=(\S+)", open(f"{TMP}/stack/stack.env").read()).group(1)

    def sql(user, text):
        return subprocess.run(["mariadb", "--no-defaults", "-N", "-B", f"-u{user}", f"--socket={sock}", "countersign", "-e", text], capture_output=True, text=True)

    def may(user, text):
        p = sql(user, text)
        if p.returncode == 0:
            return True
        assert re.search(r"ERROR (1142|1143|1044|1227)", p.stderr), f"{user}: {text}: {p.stderr}"
        return False

    for verb in ("up", "grants", "grants"):  # as often as wanted
        subprocess.run([f"{BUILD}/bin/countersign-migrate", f"--mariadb.socket={sock}", "--mariadb.user=root", f"--migrations={SOURCE}/deploy/sql", verb], check=True, capture_output=True)
    columns = {}
    for line in sql("root", "SELECT table_name, column_name FROM information_schema.columns WHERE table_schema='countersign'").stdout.splitlines():
        columns.setdefault(line.split("\t")[0], []).append(line.split("\t")[1])
    assert "final_states" in columns and len(columns) >= 13, columns
    wrong, asked = [], 0

    def expect(user, what, text, should):
        nonlocal asked
        asked += 1
        if may(user, text) != should:
            wrong.append(f"{user} {'may not' if should else 'may'} {what}")

    for user, needs in NEEDS.items():
        for table, names in columns.items():
            rights, updated = needs.get(table, (set(), set()))
            expect(user, f"SELECT {table}", f"SELECT {names[0]} FROM {table} LIMIT 0", "SELECT" in rights)
            expect(user, f"INSERT {table}", f"SET sql_mode=''; INSERT INTO {table} ({names[0]}) SELECT NULL FROM DUAL WHERE 1=0", "INSERT" in rights)
            expect(user, f"DELETE {table}", f"DELETE FROM {table} WHERE 1=0", "DELETE" in rights)
            for column in names:
                expect(user, f"UPDATE {table}.{column}", f"UPDATE {table} SET {column}=NULL WHERE 1=0", updated is None or column in updated)
            expect(user, f"ALTER {table}", f"ALTER TABLE {table} COMMENT='x'", False)
            expect(user, f"DROP {table}", f"DROP TABLE {table}", False)
        expect(user, "CREATE tables", "CREATE TABLE mine (i INT)", False)
        expect(user, "GRANT", f"GRANT SELECT ON requests TO {user}@localhost", False)
    assert not wrong, "\n".join(wrong)
    print(f"{asked} answers as grants.sql should have it: {len(NEEDS)} services, {len(columns)} tables")


try:
    main()
finally:
    subprocess.run([STACK, "reset", f"{TMP}/stack"], capture_output=True, env=ENV)
    subprocess.run(["rm", "-rf", TMP])
