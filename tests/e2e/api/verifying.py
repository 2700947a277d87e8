#!/usr/bin/env python3
"""Tests tracing a file back to its signing request: `countersign verify`, the search by SHA-256, and the complete proof.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import contextlib
import hashlib
import io
import json
import os
import shutil
import subprocess
import uuid
import zipfile
from pathlib import Path

from browser.pages import people
from formats.installers import KINDS, configuration, installer, made
from support.organization import Organization
from support.tenant import searchable_text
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
    decide,
    download,
    drafts,
    http,
    invitation,
    run_scenario,
    sql,
    submit,
    unique_pe,
    wait_final,
    wait_until,
)

EXIT = {"signed": 0, "unknown": 10, "unsigned": 11, "modified": 12, "signedElsewhere": 13, "inconclusive": 14}
BUILD = "https://ci.example/builds/512"
SUITE = """<zip-file>
  <pe-file path="bin/tool.exe"><authenticode-sign hash-algorithm="sha384"/></pe-file>
  <powershell-file path="run.ps1"><authenticode-sign/></powershell-file>
  <file path="notes.txt"><create-cms-signature output-file-name="notes.p7s" rsa-padding="pkcs1"/></file>
</zip-file>"""


def sha256(content):
    return hashlib.sha256(content).hexdigest()


def saved(content, name="file.bin"):
    path = Path(TMP) / uuid.uuid4().hex / name
    path.parent.mkdir()
    path.write_bytes(content)
    return str(path)


def zipped(files):
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as z:
        for name, content in files.items():
            z.writestr(name, content)
    return out.getvalue()


def unzipped(content):
    with zipfile.ZipFile(io.BytesIO(content)) as z:
        return {name: z.read(name) for name in z.namelist()}


def verify(content, verdict, reason, request=None, *options, token=None):
    result = json.loads(cli("verify", saved(content), "--json", *options, code=EXIT[verdict], token=token).stdout)
    found = result.get("signingRequest", {}).get("signingRequestId")
    check((result["verdict"], result["reason"], found) == (verdict, reason, request), f"expected {verdict}, {reason}, {request}: {result}")
    check(("certificate" in result) == (verdict in ("signed", "modified")), f"the certificate is shown only if it signed: {result}")
    return result


def patched(program):
    return program[:5000] + bytes([program[5000] ^ 1]) + program[5001:]


def signed_elsewhere(program):
    made("other.pem", "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=Other", "-keyout", "other.key", "-out", "other.pem")
    name = f"{uuid.uuid4().hex}.exe"
    return made(name, "osslsigncode", "sign", "-certs", "other.pem", "-key", "other.key", "-in", "plain.exe", "-out", name, plain_exe=program)


def listed(content, token=ENV["COUNTERSIGN_TOKEN"]):
    status, _, body = http("GET", f"{API}/SigningRequests?sha256={sha256(content)}", token=token)
    check(status == 200, f"{status} {body}")
    return [row["signingRequestId"] for row in json.loads(body)["signingRequests"]]


def stored_file(name):
    return next(Path(RUN).glob(f"*/signatures/{name}"))


def job_of(request):
    """The signer's blobs are named after the job, and each signature's blob contains the request's id."""
    return next(p.name[:36] for p in Path(RUN).glob("*/signatures/*") if request.encode() in p.read_bytes())


@contextlib.contextmanager
def as_legacy(request):
    """Makes the request look as an earlier release stored it: not indexed, and without the signed hashes of its inner files.
    Afterward, only the audit log has those hashes."""
    stored = stored_file(f"{job_of(request)}-files")
    logged = Path(RUN, "log", "bundles", sha256(stored.read_bytes()))
    wait_until("the audit log has the request", 60, lambda: http("GET", f"{API}/SigningRequests/{request}/Proof")[0] == 200)
    stored.unlink()
    hidden = logged.rename(Path(RUN, logged.name))
    try:
        sql(f"BEGIN; DELETE FROM request_digests WHERE request='{request}'; UPDATE requests SET digest_stage=0 WHERE request_id='{request}'; COMMIT")
        wait_until("the backlog is indexed", 60, lambda: sql(f"SELECT digest_stage FROM requests WHERE request_id='{request}'") == [["3"]])
        yield
    finally:
        hidden.rename(logged)


class Release:
    """An archive that Alice approved. `before` and `after` are the files in it."""

    def __init__(self):
        tag = uuid.uuid4().hex
        self.before = {"bin/tool.exe": unique_pe(), "run.ps1": f"Write-Output '{tag}'\r\n".encode(), "notes.txt": tag.encode(), "read.me": f"Read {tag}".encode()}
        self.submitted = zipped(self.before)
        self.id = submit(self.submitted, "release-signing", name="suite.zip", extra=[*configuration(f"verify-{tag[:6]}", SUITE), ("Origin.BuildData.Url", BUILD)])
        mail = invitation(self.id, "alice@example.com")
        verify(self.before["bin/tool.exe"], "unsigned", "submittedFile", self.id)
        check(decide(mail.token, mail.approve)[0] == 200, "the approval")
        wait_final(self.id, 120, expect="Completed")
        self.signed = download(self.id)
        self.after = unzipped(self.signed)


def check_verdicts(r):
    program, script = r.after["bin/tool.exe"], r.after["run.ps1"]
    result = verify(program, "signed", "sha256", r.id)
    facts = (result["file"]["path"], result["certificate"]["slug"], result["origin"]["buildData"]["url"], [a["slug"] for a in result["signingRequest"]["approvals"]["given"]])
    check(facts == ("bin/tool.exe", "release", BUILD, ["alice"]), f"{result}")
    text = cli("verify", saved(program)).stdout
    check(all(part in text for part in ("Signed here", "bin/tool.exe", "alice (Alice Approver)", BUILD, "not verified")), text)
    for content in (r.signed, script, r.after["notes.p7s"]):
        verify(content, "signed", "sha256", r.id)
    verify(r.after["notes.txt"], "signed", "detachedSignature", r.id)
    for content in (r.submitted, r.before["bin/tool.exe"], r.before["run.ps1"], r.after["read.me"]):
        verify(content, "unsigned", "submittedFile", r.id)
    for content in (patched(program), program + b"extra", b"exit\n" + script, script + b"exit\r\n"):
        verify(content, "modified", "contentChanged", r.id)
    checksum = int.from_bytes(program[60:64], "little") + 88
    verify(program[:checksum] + b"\1\2\3\4" + program[checksum + 4:], "modified", "signatureAreaChanged", r.id)
    verify(signed_elsewhere(r.before["bin/tool.exe"]), "signedElsewhere", "otherSignature", r.id)
    for content in (unique_pe(), b"", program[:100]):
        verify(content, "unknown", "noMatch")
    cli("verify", f"{TMP}/missing", code=64)


def check_api(r):
    for content in (r.submitted, r.signed, *r.before.values(), *r.after.values()):
        check(listed(content) == [r.id], f"the list does not find {content[:20]!r}")
    for body in ({}, {"sha256": "abc"}, {"sha256": sha256(b""), "digests": []}, {"sha256": sha256(b""), "digests": ["x"], "signatures": [1]}):
        check(http("POST", f"{API}/Files/Verify", body)[0] == 400, f"{body} is accepted")
    before = drafts()
    for content, verdict in ((r.after["run.ps1"], "signed"), (b"# a\r\n" + r.after["run.ps1"], "modified"), (b"MZ" * 999, "unknown"), (b"", "unknown")):
        status, _, body = http("POST", f"{API}/Files/VerifyUpload", content, {"Content-Type": "application/octet-stream"})
        check(status == 200 and json.loads(body)["verdict"] == verdict, f"{status} {body}")
    check(drafts() == before, "an upload was kept")
    organization, program = Organization.quickstart(), r.after["bin/tool.exe"]
    user = organization.call("POST", "Users", {"slug": f"outsider-{uuid.uuid4().hex[:6]}", "name": "Outsider", "isCi": True, "responsible": "ada"})
    outsider = organization.call("POST", "Tokens", {"userId": user["userId"], "name": "verify"})["token"]
    verify(program, "unknown", "noMatch", token=outsider)
    check(listed(program, outsider) == [] and http("GET", f"{API}/SigningRequests/{r.id}/Proof", token=outsider)[0] == 403, "a user without a role reads the request")


def check_audit(r):
    program, proof = r.after["bin/tool.exe"], f"{TMP}/proof.json"
    cli("verify", saved(program), "--proof", proof)
    text = cli("audit", "check", proof).stdout
    for part in ("suite.zip", "bin/tool.exe", sha256(program), sha256(r.signed), "hello/release-signing", "[CI] ci", "alice", BUILD, "CN="):
        check(part in text and text.endswith("PASS\n"), f"{part} is missing:\n{text}")
    summary = json.loads(cli("audit", "check", proof, "--json").stdout)["summary"]
    check(summary["approvers"] == ["alice"] and {"path": "bin/tool.exe", "sha256": sha256(r.before["bin/tool.exe"]), "signedSha256": sha256(program)} in summary["files"], f"{summary}")
    damaged = json.loads(Path(proof).read_text())
    damaged["leaves"][0]["proof"].reverse()
    check("Approver:" not in cli("audit", "check", saved(json.dumps(damaged).encode()), code=1).stdout, "a failed proof shows its claims")
    check(json.loads(cli("audit", "show", r.id, "--json").stdout)["summary"] == summary, "audit show has another summary")
    for content in (program, r.before["bin/tool.exe"]):
        check(r.id in cli("audit", "list", "--sha256", sha256(content)).stdout, "audit list does not find the inner file")
    for content, start in ((program, "Signed here"), (patched(program), "Modified"), (r.submitted, "Submitted")):
        text = cli("audit", "show", saved(content)).stdout
        check(text.startswith(start) and f"Request {r.id}\nArtifact:" in text, text)
    cli("audit", "show", saved(unique_pe()), code=4)


def traces_files_to_their_request():
    """Each kind of file gets its own verdict, also if an earlier release signed it or the signer's blobs were lost."""
    r = Release()
    check_verdicts(r)
    check_api(r)
    check_audit(r)
    with as_legacy(r.id):
        for name in ("bin/tool.exe", "run.ps1"):
            verify(r.after[name], "signed", "digestAndSignature", r.id)
        verify(patched(r.after["bin/tool.exe"]), "modified", "contentChanged", r.id)
        verify(signed_elsewhere(r.before["bin/tool.exe"]), "signedElsewhere", "otherSignature", r.id)
    verify(r.after["bin/tool.exe"], "signed", "sha256", r.id)
    for path in list(Path(RUN).glob(f"*/signatures/{job_of(r.id)}-*")):
        path.unlink()
    verify(r.after["bin/tool.exe"], "signed", "sha256", r.id)


def traces_every_format_inside_an_archive():
    """It includes the program inside an installer."""
    tag = uuid.uuid4().hex[:6]
    files = {name: make() for name, make in KINDS.values()} | {"deep.msi": installer()}
    inside = "".join(f'<{element} path="{name}"><authenticode-sign/></{element}>' for element, (name, _) in KINDS.items())
    inside += '<msi-file path="deep.msi"><pe-file path="**/tool.exe"><authenticode-sign/></pe-file><authenticode-sign/></msi-file>'
    request = submit(zipped(files), name="all.zip", extra=configuration(f"formats-{tag}", f"<zip-file>{inside}</zip-file>"))
    wait_final(request, 180, expect="Completed")
    after = unzipped(download(request))
    subprocess.run(["msiextract", "-C", f"{TMP}/installed", saved(after["deep.msi"], "deep.msi")], check=True, capture_output=True)
    after["tool.exe"] = next(Path(f"{TMP}/installed").rglob("tool.exe")).read_bytes()
    for content in after.values():
        verify(content, "signed", "sha256", request)
    with as_legacy(request):
        for content in after.values():
            verify(content, "signed", "digestAndSignature", request)


def keeps_files_and_proofs_within_their_organization():
    """The quickstart's trust registry names its own organization, so the other one's proof must not contain it."""
    other, program = Organization.create(), unique_pe()
    other.set_up_signing()
    ours, theirs = submit(program), other.submit(program)
    wait_final(ours, expect="Completed")
    other.wait_final(theirs)
    as_other = ("--organization-id", other.id)
    verify(download(ours), "signedElsewhere", "otherSignature", theirs, *as_other, token=other.token)
    proof = f"{TMP}/other.json"
    verify(other.request("GET", f"SigningRequests/{theirs}/SignedArtifact")[-1], "signed", "sha256", theirs, *as_other, "--proof", proof, token=other.token)
    text = searchable_text(Path(proof).read_bytes())
    check(other.id in text and ORG not in text and ours not in text, "the proof names another organization")
    root = shutil.copy(ENV["COUNTERSIGN_TRUST"], TMP)
    check("--registry" in cli("audit", "check", proof, "--trust", root, code=4).stdout, "the missing registry is not explained")
    cli("audit", "check", proof, "--trust", root, "--registry", str(Path(ENV["COUNTERSIGN_TRUST"]).with_name("registry.bin")))


def verifies_files_in_a_browser():
    """web/tests/verify.mjs has the browser steps."""
    r = Release()
    program, pictures = r.after["bin/tool.exe"], f"{RUN}/pages/verify"
    files = {"signed.exe": program, "input.exe": r.before["bin/tool.exe"], "patched.exe": patched(program), "extended.exe": program + b"extra",
             "foreign.exe": signed_elsewhere(r.before["bin/tool.exe"]), "edited.ps1": b"exit\r\n" + r.after["run.ps1"]}
    given = {"url": URL, "pictures": pictures, "cookie": people("ada")["ada"]["cookie"], "files": {name: saved(content, name) for name, content in files.items()}}
    p = subprocess.run(["node", f"{ROOT}/web/tests/verify.mjs"], capture_output=True, text=True, timeout=280, cwd=f"{ROOT}/web", env=dict(os.environ, STORY=json.dumps(given)), check=False)
    check(p.returncode == 0, f"{p.stdout}{p.stderr}\npictures: {pictures}")
    for name in ("from-verify.json", "from-request.json"):
        check(sha256(program) in cli("audit", "check", f"{pictures}/{name}").stdout, f"{name} lacks the program's hash")


if __name__ == "__main__":
    run_scenario(globals())
