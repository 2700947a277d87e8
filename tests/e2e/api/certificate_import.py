"""Tests PFX imports through the command line and the API, and the warning about a successor's subject.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import base64
import json
import os
import subprocess
import time
import uuid
from pathlib import Path

from api.keys import openssl
from api.ownership import audit_mentions_no_foreign_key, issue, signs_as
from support.organization import Organization
from world import ENV, RUN, TMP, apply, check, events, run_scenario, start, stop, wait_until

CA = Path(f"{ENV['COUNTERSIGN_CERTIFICATES']}/ca.pem")
RSA, P256, P384 = ("rsa:2048",), ("ec", "-pkeyopt", "ec_paramgen_curve:P-256"), ("ec", "-pkeyopt", "ec_paramgen_curve:P-384")


def create_pfx(name, password, key=P256, options=()):
    """Creates NAME.pfx, with a new key and a certificate from the quickstart's CA, and returns its path."""
    openssl("req", "-newkey", *key, "-nodes", "-keyout", f"{name}.key", "-out", f"{name}.csr", "-subj", f"/CN={name}")
    openssl("pkcs12", "-export", "-inkey", f"{name}.key", "-in", str(issue(f"{TMP}/{name}.csr")), "-passout", f"pass:{password}", "-out", f"{name}.pfx", *options)
    return f"{TMP}/{name}.pfx"


def run_import(organization, slug, path, password, *options, code=0):
    """Returns the JSON that the command prints."""
    Path(f"{TMP}/password").write_text(f"{password}\r\n")
    done = organization.cli("certificates", "import", path, "--slug", slug, "--password-file", f"{TMP}/password", "--json", *options, code=code)
    return json.loads(done.stdout)


def uploads():
    return list(Path(f"{RUN}/blobs").glob("drafts/pfx-*"))


def signs_with(organization, certificate):
    organization.allow_test_signing(certificate["chain"])
    organization.create_project()
    organization.create_policy("test-signing", certificate["slug"])
    return signs_as(organization, CA.read_text())


def imports_a_pfx_file_and_signs():
    """A file as Windows exports it is imported after a wrong password. The key then belongs to that organization alone."""
    owner, other, password = Organization.create(), Organization.create(), f"Größe-密码-{uuid.uuid4().hex}"
    path = create_pfx("windows", password, RSA, ("-legacy",))
    failure = json.dumps(run_import(owner, "release", path, "wrong", code=2))
    check("pfx.passphrase" in failure and "incorrect password" in failure, failure)
    check(uploads() == [], "the upload outlives a failed import")
    certificate = run_import(owner, "release", path, password)
    check(uploads() == [], "the upload outlives the import")
    check([link["subject"] for link in certificate["details"]["chain"]] == ["CN=windows", certificate["details"]["issuer"]], f"{certificate}")

    # Without --trust the keys come from the API. A second organization with the same file does not get the key.
    ENV.pop("COUNTERSIGN_TRUST")
    failure = json.dumps(run_import(other, "release", path, password, code=2))
    ENV["COUNTERSIGN_TRUST"] = f"{RUN}/trust/root.pub"
    check("keys.not_owned" in failure, failure)
    audit_mentions_no_foreign_key(signs_with(owner, certificate))

    key_id = owner.call("GET", "Keys")["keys"][0]["keyId"]
    published = json.dumps([event for topic in ("cs.commands", "cs.jobs.default.normal", "cs.results") for event in events(topic) if key_id in json.dumps(event)])
    check("KeyMade" in published and password[-32:] not in published and "encrypted_pfx" not in published, published)
    plain = {"label": "plain", "encryptedPfx": base64.b64encode(Path(path).read_bytes()).decode()}
    check("encryptedPfx" in owner.call("POST", "Keys", plain, expect=(400,))["errors"], "the API accepts an unencrypted PFX file")
    Organization.quickstart().call("GET", "SignerPools", expect=(403,), token=ENV["COUNTERSIGN_TOKEN"])


def imports_pfx_files_of_common_tools():
    """Each accepted file gives the certificate that it contains, and each rejected file gives its reason."""
    organization = Organization.create()
    subprocess.run(["keytool", "-genkeypair", "-alias", "one", "-keyalg", "RSA", "-keysize", "3072", "-dname", "CN=java", "-ext", "EKU=codeSigning", "-ext", "KU=digitalSignature",
                    "-storetype", "PKCS12", "-keystore", f"{TMP}/java.pfx", "-storepass", "changeit"], check=True, capture_output=True)
    accepted = {"java": "changeit", "aes": "pässword", "empty": "", "empty-legacy": "", "triple-des": "x", "no-mac": "x"}
    create_pfx("aes", "pässword", ("rsa:4096",))
    create_pfx("empty", "", P384)
    create_pfx("empty-legacy", "", P256, ("-legacy",))
    create_pfx("triple-des", "x", RSA, ("-keypbe", "PBE-SHA1-3DES", "-certpbe", "PBE-SHA1-3DES", "-macalg", "sha1"))
    create_pfx("no-mac", "x", P256, ("-nomac",))
    for name, password in accepted.items():
        certificate = run_import(organization, name, f"{TMP}/{name}.pfx", password)
        check(certificate["details"]["subject"] == f"CN={name}", f"{certificate}")
    signs_with(organization, certificate)

    subprocess.run(["keytool", "-genkeypair", "-alias", "two", "-keyalg", "EC", "-dname", "CN=two", "-keystore", f"{TMP}/java.pfx", "-storepass", "changeit"], check=True, capture_output=True)
    rejected = [(f"{TMP}/java.pfx", "changeit", "pfx.several_keys"),
                (f"{TMP}/no-mac.pfx", "wrong", "pfx.passphrase"),
                (str(CA), "x", "pfx.malformed"),
                (create_pfx("no-key", "x", P256, ("-nokeys",)), "x", "pfx.no_key"),
                (create_pfx("short", "x", ("rsa:1024",)), "x", "pfx.key_type"),
                (create_pfx("slow", "x", P256, ("-iter", "2000001", "-nomac", "-certpbe", "NONE")), "x", "pfx.rounds")]
    for path, password, code in rejected:
        failure = json.dumps(run_import(organization, "rejected", path, password, code=2))
        check(code in failure, f"{path}: {failure}")
    check(uploads() == [], f"{uploads()}")


def deletes_an_expired_pfx_upload():
    """The gateway deletes an upload that no signer has imported within the time limit, and keeps a newer one."""
    old, new = (Path(f"{RUN}/blobs/drafts/pfx-{uuid.uuid4()}") for _ in range(2))
    stop("gateway")
    old.write_text("x")
    new.write_text("x")
    os.utime(old, (time.time() - 16 * 60,) * 2)
    start("gateway")
    wait_until("the old upload is deleted", 120, lambda: not old.exists())
    check(new.exists(), "the gateway deleted an upload whose import can still succeed")
    new.unlink()


def warns_about_a_successor_with_another_subject():
    """The API's response and `config apply` warn, but only if the subjects differ."""
    organization = Organization.create()
    ids = {}
    for slug, subject in (("old", "CN=Acme"), ("same", "CN=Acme"), ("renamed", "CN=Acme Group")):
        key = organization.create_key(slug, subject=subject)
        ids[slug] = organization.call("POST", "Certificates", {"slug": slug, "name": slug, "key": slug, "chain": key["certificate"]})["id"]
    for revision, (successor, warns) in enumerate((("same", False), ("renamed", True)), 1):
        details = organization.call("PUT", f"Certificates/{ids['old']}", {"successor": successor, "takesOver": "2099-01-01T00:00:00Z"}, headers={"If-Match": f'"{revision}"'})["details"]
        check(("from 'CN=Acme' to 'CN=Acme Group'" in details.get("successorWarning", "")) == warns and ("successorWarning" in details) == warns, f"{details}")

    chain = f"{ENV['COUNTERSIGN_CERTIFICATES']}/test-rsa.pem"
    entry = f"    - {{slug: expiring, name: Expiring, key: test-rsa, chain: {chain}, successor: test-p256, takes-over: '2099-01-01T00:00:00Z'}}\n"
    done = apply(lambda text: text.replace("  certificates:\n", f"  certificates:\n{entry}", 1))
    check("MSIX packages may refuse updates" in done.stdout + done.stderr, done.stdout + done.stderr)
    quickstart = Organization.quickstart()
    added = next(c for c in quickstart.call("GET", "Certificates")["certificates"] if c["slug"] == "expiring")
    quickstart.call("DELETE", f"Certificates/{added['id']}", headers={"If-Match": f'"{added["revision"]}"'})


if __name__ == "__main__":
    run_scenario(globals())
