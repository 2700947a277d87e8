"""Tests the commands that change trust and configuration, with administrators who leave and changes that wait for
Kafka. CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import json

from played import ORG, REQUEST, TMP, Gateway, check, cli

trust = ("--directory", f"{TMP.name}/trust", "--json")
for args in (("init", "--environment", "test", "--plain-root-key"), ("administrator", "add", "--name", "Ada", "--key", f"{TMP.name}/ada.key"), ("floor", "--pool", "hsm")):
    p = cli(None, "trust", *args, *trust)
    check(p.returncode == 0, f"trust {args}: {p.stderr}")

# An administrator who leaves: by name or key, with a word when nobody could meet a floor any more.
p = cli(None, "trust", "administrator", "add", "--name", "Bob", "--key", f"{TMP.name}/bob.key", *trust)
ada, bob = (k["key_id"] for k in json.loads(p.stdout)["administrator_keys"])
two = ("trust", "floor", "--pool", "two", "--administrator-signatures")
cli(None, *two, "2", *trust)

# What asks for two is lowered by two, beside whoever has the root key.
for keys, status in (((), 5), (("ada",), 5), (("ada", "ada"), 5), (("ada", "bob"), 0)):
    p = cli(None, *two, "0", *(word for key in keys for word in ("--key", f"{TMP.name}/{key}.key")), *trust)
    check(p.returncode == status and (status == 0 or "this requires 2 administrator signatures" in p.stdout + p.stderr), f"lowered by {keys}: {p.returncode} {p.stdout}{p.stderr}")
cli(None, *two, "2", *trust)
p = cli(None, "trust", "administrator", "remove", bob, *trust)
check(p.returncode == 0 and [k.get("revoked_at_ms", 0) > 0 for k in json.loads(p.stdout)["administrator_keys"]] == [False, True], f"remove by key: {p.stdout}{p.stderr}")
check("pool two requires 2" in p.stderr and "only 1 administrators remain" in p.stderr and "pool hsm" not in p.stderr, f"the floor that nobody meets: {p.stderr}")
p = cli(None, "trust", "administrator", "remove", "Ada", "--directory", f"{TMP.name}/trust")
check(p.returncode == 0 and "administrator Ada is revoked as of" in p.stdout and "no administrator remains" in p.stderr and "pool hsm requires 1" in p.stderr, f"remove by name: {p.stdout}{p.stderr}")
p = cli(None, "trust", "administrator", "remove", "Ada", "--directory", f"{TMP.name}/trust")
check(p.returncode == 2 and "no administrator 'Ada'" in p.stderr, f"removed twice: {p.returncode} {p.stderr}")

# Changes of the configuration that wait for Kafka: the command waits, too, and says so; then it is done, or its time is over.
CHANGE = dict(id=REQUEST, kind=5, revision=2, body="")
with open(f"{TMP.name}/changes.json", "w") as f:
    json.dump(dict(format="countersign-changes-v1", environment="test", organizationId=ORG, changes=[CHANGE], people=[]), f)


def pending(until):
    """In force with the n-th question."""
    def answer(h):
        if h.command == "POST":
            h.send(202, dict(applied=[dict(id=REQUEST, revision=2)], pending=True))
        else:
            asked = sum(method == "GET" for method, *_ in played.calls)
            h.send(200, dict(environment="test", entities=[dict(kind=5, id=REQUEST, slug="x", revision=2 if asked >= until else 1, deleted=False, body="")]))
    played = Gateway(answer)
    return played


for until, status in ((3, 0), (99, 4)):
    late = pending(until)
    p = cli(late.url, "config", "submit", f"{TMP.name}/changes.json", "--timeout", "2")
    check(p.returncode == status and "is waiting for Kafka to acknowledge" in p.stderr and "do not need to send them again" in p.stderr, f"pending: {p.returncode} {p.stdout}{p.stderr}")
    check(("1 changes made" in p.stdout) == (status == 0) and sum(method == "POST" for method, *_ in late.calls) == 1, f"pending: {p.stdout} {late.calls}")
    late.close()

# The secret of a new API token is written before the gateway accepts or rejects the changes.
with open(f"{TMP.name}/organization.yaml", "w") as f:
    f.write("organization:\n  slug: acme\n  name: Acme\n  users:\n    - {slug: ada, name: Ada, email: ada@example.com}\n  tokens:\n    - {user: ada, name: build}\n"
            "  certificates: []\n  projects: []\n")
for status in (200, 400):
    gateway = Gateway(lambda h, status=status: h.send(status, dict(code="invalid", message="rejected") if status == 400 else dict(applied=[])) if h.command == "POST"
                      else h.send(200, dict(environment="test", entities=[])))
    p = cli(gateway.url, "config", "apply", f"{TMP.name}/organization.yaml", "--tokens-directory", f"{TMP.name}/tokens-{status}")
    check("secret of token build" in p.stdout and (p.returncode == 0) == (status == 200) and ("are not valid unless" in p.stderr) == (status == 400), f"{status}: {p.stdout}{p.stderr}")
    gateway.close()
