"""Applies acl.yaml to a real broker, then uses Kafka's own client to test read and write access for every principal
and topic. CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import os, re, subprocess, sys, tempfile

BUILD, SOURCE = sys.argv[1:3]
TMP = tempfile.mkdtemp(prefix="countersign-acl-")
STACK = f"{SOURCE}/deploy/dev/stack"
POOLS = ["default", "second"]
ENV = dict(os.environ, COUNTERSIGN_BIN=f"{BUILD}/bin", COUNTERSIGN_DEPS=os.environ.get("COUNTERSIGN_DEPS", f"{SOURCE}/.run/deps"))

# design.md, section 4: who writes what; the signers of each pool are like "signer".
# The operator writes cs.config to publish trust registries, which daemons accept only with the root key's signature.
WRITERS = {"cs.commands": {"gateway", "repair"}, "cs.config": {"gateway", "operator"}, "cs.results": {"signer", "repair"}, "cs.events": {"scheduler"}, "cs.notices": {"notifier", "repair"}, "cs.leases": {"scheduler"},
           "cs.audit": {"auditor"}, "cs.quarantine": {"gateway", "scheduler", "signer", "notifier", "auditor"}, "cs.inspections": {"scheduler", "repair"}, "cs.jobs": {"scheduler", "repair"}}


def run(*command, code=0, env=None):
    p = subprocess.run(command, capture_output=True, text=True, env=env or ENV, timeout=300)
    if p.returncode != code:
        sys.exit(f"{' '.join(command[:4])}...: exit {p.returncode}, expected {code}\n{p.stdout[-3000:]}{p.stderr[-3000:]}")
    return p.stdout + p.stderr


def expected():
    """(principal, topic, operation) that acl.yaml allows, by a reader of the test's own."""
    allowed, principals = set(), []
    text = open(f"{SOURCE}/deploy/kafka/acl.yaml").read()
    for role in re.split(r"^  - name: ", text, flags=re.M)[1:]:
        principal = re.search(r"principal: User:(\S+)", role).group(1)
        for pool in POOLS if "POOL" in principal else [None]:
            who = principal.replace("POOL", pool or "")
            principals.append(who)
            for operation, names in re.findall(r"^    (read|write): \[(.*)\]", role, flags=re.M):
                for name in names.split(", "):
                    for p in [pool] if pool else POOLS:
                        allowed.add((who, name.replace("POOL", p), operation))
    return allowed, principals


def topics():
    text = open(f"{SOURCE}/deploy/kafka/topics.yaml").read()
    return sorted({n.replace("POOL", p) for n in re.findall(r"name: ([\w.]+)", text) for p in POOLS})


def main():
    run(STACK, "up", f"{TMP}/stack", "--tls", "kafka")
    env = dict(ENV, **dict(re.findall(r"(COUNTERSIGN_\w+)=(\S+)", open(f"{TMP}/stack/stack.env").read())))
    tls, bootstrap = f"{TMP}/stack/tls", env["COUNTERSIGN_KAFKA_BOOTSTRAP"]
    allowed, principals = expected()
    run(f"{SOURCE}/deploy/dev/certificates", tls, "client", *principals)

    def command(who, *words, code=0):
        return run(f"{BUILD}/bin/countersign-topics", f"--topics.file={SOURCE}/deploy/kafka/topics.yaml", f"--acl.file={SOURCE}/deploy/kafka/acl.yaml", "--topics.development=true",
                   f"--topics.pools={','.join(POOLS)}", f"--kafka.certificate={tls}/{who}.pem", f"--kafka.key={tls}/{who}.key", *words, code=code, env=env)

    def matrix(*who):
        libs = f"{ENV['COUNTERSIGN_DEPS']}/kafka/*"
        run("javac", "-cp", libs, "-d", TMP, f"{SOURCE}/tests/integration/transport/Matrix.java")
        p = subprocess.run(["java", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off", "-cp", f"{libs}:{TMP}", "Matrix", bootstrap, tls, ",".join(who), ",".join(topics())],
                           capture_output=True, text=True, timeout=280)
        if p.returncode != 0:
            sys.exit(f"the matrix could not be asked: {p.stdout[-500:]}{p.stderr[-2000:]}")
        return [tuple(line.split()) for line in p.stdout.splitlines()]

    command("kafka", "apply")
    assert "in the file, not in the cluster" in command("kafka", "acl", "check", code=1)
    matrix("kafka")  # the super user writes a record everywhere, so that there is something to read
    command("kafka", "acl", "apply")
    assert "added" not in command("kafka", "acl", "check")
    assert "0 access rules added, 0 removed" in command("kafka", "acl", "apply")
    command("operator", "check")
    command("operator", "acl", "check")
    for who in principals:
        command(who, "check")  # every daemon compares the topics when it starts
    wrong, asked = [], 0
    for who, topic, operation, answer in matrix(*principals):
        asked += 1
        should = "allowed" if (who, topic, operation) in allowed else "denied"
        if answer != should:
            wrong.append(f"{who} {operation} {topic}: {answer}, {should} by acl.yaml")
        kind = next(k for k in WRITERS if topic == k or topic.startswith(k + "."))
        if operation == "write" and answer == "allowed" and re.sub(r"^signer-.*", "signer", who) not in WRITERS[kind]:
            wrong.append(f"{who} writes {topic}, against design.md")
    assert asked == len(principals) * len(topics()) * 2, asked
    assert not wrong, "\n".join(wrong)

    # Ours is told at once, too: a daemon on older rules may have to do without.
    for topic, rc in (("cs.notices", "ok"), ("cs.commands", "denied")):
        said = run(f"{BUILD}/tests-bin/read_topic", bootstrap, tls, "notifier", topic)
        assert rc in said.split(), f"the notifier reads {topic}: {said}"

    # Somebody gave the gateway more: it is told, and taken away.
    more = f"{TMP}/more.yaml"
    with open(more, "w") as f:
        f.write(open(f"{SOURCE}/deploy/kafka/acl.yaml").read().replace("write: [cs.commands, cs.config", "write: [cs.results, cs.commands, cs.config", 1))
    command("kafka", f"--acl.file={more}", "acl", "apply")
    assert "ACL" in command("operator", "acl", "apply", code=1)  # it may look, and change nothing
    assert ("gateway", "cs.results", "write", "allowed") in matrix("gateway")
    assert "in the cluster, not in the file: User:gateway may WRITE TOPIC 'cs.results'" in command("kafka", "acl", "check", code=1)
    said = command("kafka", "acl", "apply")
    assert re.search(r"^0 access rules added, [12] removed$", said, flags=re.M), said
    assert ("gateway", "cs.results", "write", "denied") in matrix("gateway")
    print(f"{asked} answers as acl.yaml says: {len(principals)} principals, {len(topics())} topics, read and write")


try:
    main()
finally:
    subprocess.run([STACK, "reset", f"{TMP}/stack"], capture_output=True, env=ENV)
    subprocess.run(["rm", "-rf", TMP])
