"""Tests that `countersign submit` in a repeated CI job finds the build's existing request and sends nothing twice.
CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import pathlib
import re
import uuid

from played import REQUEST, TMP, Gateway, check, cli

NOWHERE = dict.fromkeys(("GITHUB_ACTIONS", "GITLAB_CI", "TF_BUILD", "TEAMCITY_VERSION", "JENKINS_HOME"))
BUILD = {**NOWHERE, "GITLAB_CI": "true", "CI_SERVER_URL": "https://gitlab.example.com", "CI_PROJECT_ID": "7", "CI_PIPELINE_ID": "912001", "CI_JOB_NAME": "sign", "CI_JOB_ID": "1"}
requests = {}  # key: the request under it


def answer(h):
    key = h.headers["Idempotency-Key"]
    if h.command == "POST":
        requests[key] = {"signingRequestId": str(uuid.uuid4()), "status": "InProgress", "workflowStatus": "Submitted", "webLink": "http://127.0.0.1/"}
        h.send(201, requests[key])
    elif "/SigningRequests/Repeat?" in h.path:
        check("projectSlug=hello&signingPolicySlug=test" in h.path, h.path)
        h.send(200, {"found": True, "current": True, "isFinalStatus": False, **requests[key]} if key in requests else {"found": False})
    else:
        h.send(200, {"signingRequestId": REQUEST, "status": "Completed", "workflowStatus": "Completed", "isFinalStatus": True})


def submit(g, *args, env=BUILD, name="a.exe"):
    """The id, and what was asked: [(method, key)]."""
    path = f"{TMP.name}/{name}"
    with open(path, "wb") as f:
        f.write(b"MZ")
    begin = len(g.calls)
    p = cli(g.url, "submit", path, *args, env=env)
    check(p.returncode == 0, f"submit {args}: {p.returncode}\n{p.stdout}{p.stderr}")
    return p.stdout.strip(), [(method, headers.get("Idempotency-Key")) for method, _, headers in g.calls[begin:]]


g = Gateway(answer)
first, calls = submit(g)
check([c[0] for c in calls] == ["GET", "POST"] and calls[0][1] == calls[1][1] and len(calls[0][1]) == 64, f"the first: {calls}")
key = calls[0][1]
check(submit(g, env={**BUILD, "CI_JOB_ID": "2"}) == (first, [("GET", key)]), "the job that runs again does not find its request, or sends its file again")

# Denied, canceled, failed, or another revision: the gateway says that it is not current any more.
requests[key]["current"] = False
second, calls = submit(g)
check([c[0] for c in calls] == ["GET", "GET", "POST"] and calls[0][1] == key and calls[1][1] == calls[2][1] != key, f"after a denial: {calls}")
check(submit(g) == (second, calls[:2]), "the second request is not found")

# Whatever is submitted is in the key: none of these can be a 422.
others = [submit(g, name="b.exe"), submit(g, "--param", "version=1"), submit(g, "--description", "Nightly"), submit(g, "--cancel-after", "60"),
          submit(g, "--build-settings", __file__), submit(g, env={**BUILD, "CI_PIPELINE_ID": "912002"})]
check(len({first, second, *(o[0] for o in others)}) == 8, f"another submission found a request: {others}")

check([c[0] for c in submit(g, env=NOWHERE)[1]] == ["POST"] and submit(g, env=NOWHERE)[1] != submit(g, env=NOWHERE)[1], "outside of a build each submission is a new one")
check(submit(g, "--idempotency-key", "mine")[1] == [("POST", "mine")], "the caller's own key is taken as it is")
g.close()


def older(h):
    if h.command == "GET":
        h.send(403, {"status": 403, "detail": "it does not exist, or this token may not see it"})
    else:
        answer(h)


g = Gateway(older)
check([c[0] for c in submit(g, name="c.exe")[1]] == ["GET", "POST"], "a gateway that does not know the question gets no file")
g.close()

# The PowerShell module knows a build by the same variables, and the manual names them.
ROOT = pathlib.Path(__file__).parents[3]
ours = [re.findall(r"\w+", names) for names in re.findall(r'\{("[A-Z_]+",[^{}]*)\}', (ROOT / "cli/ci/idempotency_key.c").read_text())]
module = [names.split() for names in re.findall(r"^ +'([A-Z_ ]+)'$", (ROOT / "clients/powershell/Countersign/Private/Build.ps1").read_text(), re.M)]
table = (ROOT / "docs/how-to/ci/ci-integration.md").read_text().split("| System | Variables |\n")[1].split("\n\n")[0].splitlines()[1:]
check(len(ours) >= 6 and ours == module, f"cli/ci/idempotency_key.c has {ours}, Build.ps1 has {module}")
check(sorted(sorted(names[1:]) for names in ours) == sorted(sorted(re.findall(r"`(\w+)`", row)) for row in table), f"cli/ci/idempotency_key.c has {ours}, docs/how-to/ci/ci-integration.md has {table}")
print("builds: ok")
