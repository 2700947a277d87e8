#!/usr/bin/env python3
"""Tests project setup, the CI snippets and approving in the application. web/tests/projects.mjs has the browser steps.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import io
import json
import os
import pathlib
import subprocess
import uuid
import zipfile

from api.accounts import apply_policies
from browser.pages import executable, people, policies, sent
from browser.setup import configured
from ci import powershell_session
from world import (
    API,
    ENV,
    ORG,
    ROOT,
    RUN,
    TMP,
    URL,
    check,
    cli,
    download,
    http,
    invitation,
    mails,
    multipart,
    osslsigncode_accepts,
    run_scenario,
    submit,
    unique_pe,
    wait_final,
)


def token_of(user):
    return pathlib.Path(f"{RUN}/tokens/{user}.token").read_text().strip()


def archive(**files):
    """Returns a ZIP archive with a program NAME.exe for each argument."""
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as z:
        for name, content in files.items():
            z.writestr(f"{name}.exe", content)
    return data.getvalue()


def signed_by_another_publisher():
    """Returns a program with a signature by a new self-signed certificate."""
    key, certificate, output = (f"{TMP}/{uuid.uuid4().hex}" for _ in range(3))
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=Other Ltd", "-keyout", key, "-out", certificate], check=True, capture_output=True)
    subprocess.run(["osslsigncode", "sign", "-certs", certificate, "-key", key, "-in", executable(), "-out", output], check=True, capture_output=True)
    return pathlib.Path(output).read_bytes()


def contents(request, **more):
    return json.loads(http("GET", f"{API}/SigningRequests/{request}/Contents", **more)[2])


def suggests_an_artifact_configuration():
    """The gateway suggests the same configuration as the command line, and rejects a file that cannot be signed."""
    def suggest(files, **more):
        status, _, body = http("POST", f"{API}/ArtifactConfigurations/Suggest", *multipart([], files), **more)
        return status, json.loads(body)

    for name, content in (("app.exe", unique_pe()), ("app.zip", archive(app=unique_pe(), tool=unique_pe()))):
        pathlib.Path(f"{TMP}/{name}").write_bytes(content)
        expected = cli("configuration", "suggest", f"{TMP}/{name}").stdout
        response = suggest([("Artifact", name, content)])
        check("authenticode-sign" in expected and response == (200, {"xml": expected}), f"{name}: {response}")
    status, problem = suggest([("Artifact", "manual.pdf", b"%PDF-1.7")])
    check((status, problem["code"]) == (400, "suggest.format"), f"{status} {problem}")
    check(suggest([])[0] == 400, "a call without a file was accepted")
    check(suggest([("Artifact", "app.exe", unique_pe())], token=None)[0] == 401, "an anonymous call was accepted")


def denies_without_a_code_and_resends_own_mail():
    """Under a policy that requires the e-mail code, an approver can get their own mail again and deny without the code."""
    r = sent(policies()[1])["id"]
    url, alice = f"{API}/SigningRequests/{r}", token_of("alice")
    first = invitation(r, "alice@example.com")
    invitation(r, "bob@example.com")
    check(http("POST", f"{url}/Resend", {}, token=alice)[0] == 403, "an approver resent the mails of the other approvers")
    check(http("POST", f"{url}/Resend", {"onlyMine": True})[0] == 403, "the submitter counted as an approver")
    check(http("POST", f"{url}/Resend", {"onlyMine": True}, token=alice)[0] == 200, "the approver's own mail was not resent")
    check(invitation(r, "alice@example.com", newer_than=1).approve == first.approve, "the second mail has another code")

    check(http("POST", f"{url}/Deny", {})[0] == 403, "the submitter denied the request")
    status, _, body = http("POST", f"{url}/Approve", {}, token=alice)
    check(status == 403 and b"decision.assurance" in body, f"approval without the code: {status} {body}")
    check(http("POST", f"{url}/Deny", {"comment": "No"}, token=alice)[0] in (200, 202), "the denial was rejected")
    wait_final(r, expect="Denied")
    check(sum("Code to approve" in m["text"] for m in mails(r, "bob@example.com")) == 1, "the other approver's mail was resent")


def compares_with_the_same_release_for_every_viewer():
    """The previous release is related to the artifact, and a user who sees more policies gets the same one."""
    mark = uuid.uuid4().hex[:6]
    shared, hidden = f"shared-{mark}", f"hidden-{mark}"
    apply_policies(f"slug: {shared}, name: {shared}, certificate: test-rsa, quorum: 0, submitters: [ci, alice]",
                   f"slug: {hidden}, name: {hidden}, certificate: test-rsa, quorum: 0, submitters: [ci]")

    def signed(content, policy, name, **more):
        r = submit(content, policy, name=name, **more)
        wait_final(r, expect="Completed")
        return r

    first = signed(unique_pe(), shared, "viewer-1.exe")
    signed(unique_pe(), hidden, "viewer-2.exe")
    third = signed(download(first), shared, "viewer-3.exe")
    for token in (ENV["COUNTERSIGN_TOKEN"], token_of("alice")):
        check(contents(third, token=token)["lastSigned"]["signingRequestId"] == first, "the viewers got different releases")

    as_archive = {"extra": [("ArtifactConfigurationSlug", "archive")]}
    letters = mark.translate(str.maketrans("0123456789", "ghijklmnop"))  # digits count as a version
    signed(archive(editor=unique_pe()), shared, "editor.zip", **as_archive)
    player = signed(archive(player=unique_pe()), shared, f"{letters}-old.zip", **as_archive)
    check("lastSigned" not in contents(player), "unrelated archives were compared")
    renamed = signed(archive(player=unique_pe()), shared, f"{letters}-new.zip", **as_archive)
    check(contents(renamed)["lastSigned"]["signingRequestId"] == player, "archives with the same files were not compared")

    resigned = signed(signed_by_another_publisher(), shared, "viewer-4.exe")
    check(contents(resigned)["items"][0].get("remarks") == ["signatureReplaced"], f"no remark on another publisher's signature: {contents(resigned)}")


def run_snippet(command, snippet, token, **variables):
    """Runs a snippet in a new directory with only the token and the file set, and verifies the signed file."""
    directory = pathlib.Path(f"{TMP}/{uuid.uuid4().hex}")
    (directory / "out").mkdir(parents=True)
    (directory / "out/my app;1.exe").write_bytes(unique_pe())
    (directory / "snippet.ps1").write_text(snippet)
    environment = {"PATH": f"{ENV['COUNTERSIGN_BIN']}:{os.environ['PATH']}", "HOME": str(directory), "COUNTERSIGN_TOKEN": token, "ARTIFACT": "out/my app;1.exe", **variables}
    p = subprocess.run([*command, "snippet.ps1"], cwd=directory, env=environment, check=False, capture_output=True, text=True, timeout=200)
    check(p.returncode == 0, f"{snippet}\n{p.stdout}{p.stderr}")
    osslsigncode_accepts((directory / "signed/my app;1.exe").read_bytes())


def creates_a_project_and_runs_its_snippets():
    """One form creates a project with its configuration and policies. The copied snippets sign, and an approver decides on the request's page."""
    project, by_code = f"tool-{uuid.uuid4().hex[:6]}", policies()[1]
    requests = {"denied": sent(by_code), "approved": sent(by_code)}
    mail = invitation(requests["approved"]["id"], "alice@example.com")
    requests["approved"] |= {"token": mail.token, "code": mail.approve}
    given = {"url": URL, "pictures": f"{RUN}/pages/projects", "project": project, "sample": executable(), "requests": requests,
             "cookies": {name: p["cookie"] for name, p in people("ada", "alice", "dora").items()}}
    p = subprocess.run(["node", f"{ROOT}/web/tests/projects.mjs"], cwd=f"{ROOT}/web", env=dict(os.environ, STORY=json.dumps(given)), check=False, capture_output=True, text=True, timeout=600)
    check(p.returncode == 0, f"{p.stderr}\npictures: {given['pictures']}")
    release = configured("SigningPolicies", "release-signing", project)
    check((release["approvers"], release["quorum"], release["assurance"]) == (["alice"], 1, "session"), f"{release}")

    copied = json.loads(p.stdout)
    check(ORG in copied["shell"], copied["shell"])
    run_snippet(["sh"], copied["shell"], copied["token"])
    run_snippet(["sh"], copied["curl"], copied["token"])
    runtime = {name: value for name, value in powershell_session.environment().items() if not name.startswith("COUNTERSIGN_")}
    run_snippet([*powershell_session.command(), "-File"], copied["powershell"], copied["token"], **runtime)


if __name__ == "__main__":
    run_scenario(globals())
