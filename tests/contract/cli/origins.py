"""Tests that `countersign submit` reads its origin from the CI system's variables, and that a second attempt finds the
existing request. CTest runs it; see CMakeLists.txt in this directory.
SPDX-License-Identifier: Apache-2.0"""
import re
import uuid

from played import TMP, Gateway, check, cli
from systems import COMMIT, SECRET, azure, github, gitlab, jenkins, teamcity, woodpecker

URL, BRANCH, ID, KIND, BUILD = (*(f"RepositoryData.{n}" for n in ("Url", "BranchName", "CommitId", "SourceControlManagementType")), "BuildData.Url")
FILE = f"{TMP.name}/a.exe"
with open(FILE, "wb") as f:
    f.write(b"MZ")
requests = {}  # key: (id, parts)
sent = []
unanswered = set()  # keys that the gateway remembers, but does not tell of


def answer(h):
    key = h.headers["Idempotency-Key"]
    if h.command == "GET":
        h.send(200, {"found": True, "current": True, "signingRequestId": requests[key][0]} if key in set(requests) - unanswered else {"found": False})
        return
    check(SECRET.encode() not in h.body, f"a secret was sent: {h.body!r}")
    parts = re.findall(r'name="Origin\.([^"]*)"\r\n\r\n(.*?)\r\n--', h.body.decode(), re.S)
    check(len({name.lower() for name, _ in parts}) == len(parts), f"a line was sent twice: {parts}")
    sent.append(dict(parts))
    if requests.setdefault(key, (str(uuid.uuid4()), parts))[1] != parts:
        h.send(422, {"status": 422, "code": "idempotency.other_body", "detail": "this Idempotency-Key was used for another submission"})
    else:
        h.send(201, {"signingRequestId": requests[key][0]})


g = Gateway(answer)


def submit(env, *args, code=0):
    p = cli(g.url, "submit", FILE, *args, env=env)
    check(p.returncode == code and SECRET not in p.stderr, f"submit {args}: exit {p.returncode}\n{p.stderr}")
    return p.stdout


def origin(env, *args):
    requests.clear()
    submit(env, *args)
    return sent[-1]


def city(**parameters):
    return teamcity("5", f"{TMP.name}/{uuid.uuid4().hex}", **parameters).variables


for job in (github("5"), gitlab("5"), azure("5"), teamcity("5", TMP.name), jenkins("5"), woodpecker("5")):
    got = origin(job.variables)
    check(got == {URL: job.repository, BRANCH: "main", ID: COMMIT, KIND: "git", BUILD: job.build}, f"{job.build}: {got}")
    check(origin(job.variables, "--find-origin=false") == {} == origin({**job.variables, "COUNTERSIGN_FIND_ORIGIN": "false"}), f"{job.build}: it cannot be turned off")
check(origin({}) == {}, "outside of a build there is an origin")

HUB, LAB, AZURE, JENKINS, WOOD = (system("5").variables for system in (github, gitlab, azure, jenkins, woodpecker))
ROOT = "teamcity.build.vcs.branch.Hello_Git"
for env, line, want in (
    # Tags and merge requests do not pass for branches, whatever they are called.
    ({**HUB, "GITHUB_REF": "refs/tags/main"}, BRANCH, "refs/tags/main"),
    ({**HUB, "GITHUB_REF": "refs/pull/7/merge", "GITHUB_HEAD_REF": "main"}, BRANCH, "refs/pull/7/merge"),
    ({**HUB, "GITHUB_REF": "refs/heads/refs/tags/v1.0"}, BRANCH, "refs/heads/refs/tags/v1.0"),
    ({**HUB, "GITHUB_REF": "refs/heads/origin/main"}, BRANCH, "origin/main"),
    ({**LAB, "CI_COMMIT_BRANCH": None, "CI_COMMIT_TAG": "v1.0", "CI_COMMIT_REF_NAME": "v1.0"}, BRANCH, "refs/tags/v1.0"),
    ({**LAB, "CI_COMMIT_BRANCH": None, "CI_MERGE_REQUEST_REF_PATH": "refs/merge-requests/7/head"}, BRANCH, "refs/merge-requests/7/head"),
    ({**AZURE, "BUILD_SOURCEBRANCH": "refs/heads/release/größe", "BUILD_SOURCEBRANCHNAME": "größe"}, BRANCH, "release/größe"),
    ({**AZURE, "BUILD_SOURCEBRANCH": "refs/tags/v1.0"}, BRANCH, "refs/tags/v1.0"),
    ({**AZURE, "BUILD_SOURCEBRANCH": "refs/pull/7/merge", "SYSTEM_PULLREQUEST_SOURCEBRANCH": "main"}, BRANCH, "refs/pull/7/merge"),
    ({**AZURE, "BUILD_REPOSITORY_PROVIDER": "TfsVersionControl", "BUILD_SOURCEVERSION": "1234"}, KIND, None),
    ({**JENKINS, "BRANCH_NAME": "v1.0", "TAG_NAME": "v1.0"}, BRANCH, "refs/tags/v1.0"),
    ({**JENKINS, "BRANCH_NAME": "PR-7", "CHANGE_BRANCH": "main"}, BRANCH, "PR-7"),
    ({**WOOD, "CI_COMMIT_REF": "refs/pull/7/head", "CI_COMMIT_PULL_REQUEST": "7"}, BRANCH, "refs/pull/7/head"),
    ({**WOOD, "CI_COMMIT_REF": "refs/tags/v1.0", "CI_COMMIT_TAG": "v1.0"}, BRANCH, "refs/tags/v1.0"),
    (city(**{ROOT: "refs/heads/größe=#1-🚀"}), BRANCH, "größe=#1-🚀"),
    (city(**{ROOT: "refs/tags/v1.0", "teamcity.build.branch": "v1.0"}), BRANCH, "refs/tags/v1.0"),
    (city(**{ROOT + "2": "refs/heads/other", "teamcity.build.branch": "next"}), BRANCH, "next"),
    (city(**{ROOT + "2": "refs/heads/other"}), BRANCH, None),
    ({**city(), "BUILD_URL": None}, BUILD, "https://teamcity.example.com/viewLog.html?buildId=5"),
    ({**city(), "TEAMCITY_BUILD_PROPERTIES_FILE": "/nowhere"}, ID, COMMIT),
    # Any shell.
    ({"GIT_BRANCH": "refs/remotes/origin/next"}, BRANCH, "next"),
    ({"GIT_COMMIT": COMMIT}, KIND, "git"),
    ({"BUILD_URL": f"https://me:{SECRET}@ci.example.com/5?tab=log"}, BUILD, "https://ci.example.com/5?tab=log"),
    # What the gateway would refuse is left out.
    ({"GIT_BRANCH": "gr\udcf6\udcdfe"}, BRANCH, None),
    ({"GIT_BRANCH": "x" * 20000}, BRANCH, None),
    ({**LAB, "CI_PROJECT_URL": None}, URL, "https://gitlab.com/acme/hello.git"),
):
    got = origin(env).get(line)
    check(got == want, f"{line} is {got!r}, not {want!r}")

for typed, want in ((f"https://{SECRET}@example.com/a.git", "https://example.com/a.git"), (f"https://me:{SECRET}@example.com:8443/a", "https://example.com:8443/a"),
                    (f"https://me@acme.com:{SECRET}@example.com/a", "https://example.com/a"), (f"https://me:a/{SECRET}@example.com/a", "https://example.com/a"),
                    (f"https://me:a@b/{SECRET}@example.com/a", "https://example.com/a"), (f"me:{SECRET}@example.com:a.git", "example.com:a.git"), ("ssh://git@example.com:22/a", "ssh://example.com:22/a"),
                    *((same, same) for same in ("git@example.com:a.git", "https://example.com:8443/@acme/a", "https://[::1]:8443/@acme/a", "/srv/git@2/a"))):
    check(origin({"GIT_URL": typed})[URL] == want == origin({}, "--origin", f"{URL}={typed}")[URL], f"{typed} became {sent[-2:]}")
check(origin({"GIT_URL": f"https://example.com/a?private_token={SECRET}"})[URL] == "https://example.com/a", sent[-1])

got = origin(LAB, "--origin", "repositorydata.branchname=mine", "--origin", f"{BUILD}=", "--origin", "Other=1")
check(got == {"repositorydata.branchname": "mine", BUILD: "", "Other": "1", URL: "https://gitlab.com/acme/hello", ID: COMMIT, KIND: "git"}, f"--origin wins line by line: {got}")
many = [word for i in range(64) for word in ("--origin", f"Line{i}=1")]
check(len(origin(LAB, *many)) == 64, "what was found makes more lines than the gateway takes")
submit(LAB, "--find-origin=perhaps", code=64)

# The caller's own key: the body is what it always was, in every build.
mine = ("--idempotency-key", COMMIT, "--origin", f"{URL}={AZURE['BUILD_REPOSITORY_URI']}")
check(origin(AZURE, *mine) == {URL: AZURE["BUILD_REPOSITORY_URI"]} and submit(AZURE, *mine) == submit(azure("6").variables, *mine), f"under an own key: {sent[-1]}")
check(origin(AZURE, *mine, "--find-origin")[BRANCH] == "main", "--find-origin beside an own key")
check(origin({}, "--idempotency-key", "k", "--origin", f"{URL}={LAB['CI_REPOSITORY_URL']}")[URL] == "https://gitlab.com/acme/hello.git", sent[-1])

# A second attempt sends nothing, also where its link is another one.
named = ("--build-name", COMMIT)
for job, args in ((github("5"), ()), (gitlab("5"), ()), (azure("5"), ()), (jenkins("5"), ()), (woodpecker("5"), ()), (teamcity("5", TMP.name), named)):
    requests.clear()
    first, n = submit(job.variables, *args), len(sent)
    check(submit({**job.variables, **job.again}, *args) == first and len(sent) == n, f"{job.build}: the second attempt does not find its request")
check(submit(WOOD) != submit({**WOOD, "CI_COMMIT_SHA": "0" * 40}), "another commit found a request")
check(submit({}, *named) == submit({"COUNTERSIGN_BUILD_NAME": COMMIT}) != submit({}, "--build-name", "other"), "--build-name in a plain shell")

# The first attempt died before it was answered, and had another link.
origin(WOOD)
unanswered.update(requests)
again = {**WOOD, **woodpecker("5").again}
check(submit(again) == submit(again) and len(requests) == 2, f"after an attempt that was never answered: {requests}")
g.close()
print("origins: ok")
