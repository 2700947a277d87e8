"""Tests keys that are generated on request in the signer pool's HSM token. A CA answers their CSRs, and the issued
certificates sign files.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""

import json
import os
import subprocess
import sys
import uuid
from pathlib import Path

from world import API, ENV, ROOT, RUN, STACK, TMP, check, cli, download, findings, gone, http, pid, run_scenario, runbook, start, stop, submit, unique_pe, wait_final, wait_until

ADMIN = ENV["COUNTERSIGN_ADMIN_TOKEN"]


def ask(label, code=202, token=ADMIN, **words):
    """The key as it was asked for, or what was wrong with the words."""
    status, _, body = http("POST", f"{API}/Keys", {"label": label, **words}, token=token)
    check(status == code, f"a key '{label}': {status} {body.decode()}")
    return json.loads(body)


def shown(key):
    status, _, body = http("GET", f"{API}/Keys/{key['keyId']}", token=ADMIN)
    check(status == 200, f"{status} {body.decode()}")
    return json.loads(body)


def settled(key, state="made", seconds=60):
    """The key once it is there, or is not going to be."""
    last = wait_until(f"the key '{key['label']}' is settled", seconds, lambda: (lambda k: k if k["state"] != "asked" else None)(shown(key)))
    check(last["state"] == state, f"{last}")
    return last


def keys_tool(*words):
    """Runs countersign-keys on the pool's HSM token, as its operator would."""
    token = [f"--pkcs11.{name}={STACK['COUNTERSIGN_PKCS11_' + name.upper()]}" for name in ("module", "token", "pin_file")]
    return subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-keys", *token, f"--pkcs11.environment={STACK['COUNTERSIGN_PKCS11_ENVIRONMENT']}", *words], check=True, capture_output=True, text=True).stdout


def in_token():
    """(label, type, digest) of each key."""
    return [tuple(line.split()) for line in keys_tool("list").splitlines()]


def openssl(*args, text=None):
    p = subprocess.run(["openssl", *args], cwd=TMP, input=text, capture_output=True, text=True, check=False)
    check(p.returncode == 0, f"openssl {' '.join(args)}: {p.stderr}")
    return p.stdout + p.stderr


def spki_sha256(public_key):
    der = subprocess.run(["openssl", "pkey", "-pubin", "-outform", "DER"], input=public_key.encode(), capture_output=True, check=True).stdout
    return subprocess.run(["openssl", "dgst", "-sha256", "-r"], input=der, capture_output=True, check=True).stdout.decode().split()[0]


def configure(label, chain):
    """Gives the key a minimum key policy for tests, and adds its certificate and a test policy of the same name."""
    subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign", "trust", "floor", "--directory", f"{RUN}/trust", "--certificate", chain, "--organization", "hello", "--quorum", "0",
                    "--assurance", "none", "--administrator-signatures", "0"], check=True, capture_output=True, env=dict(ENV, COUNTERSIGN_ROOT_PASSPHRASE_FILE=f"{RUN}/trust/root.passphrase"))
    text = Path(f"{ROOT}/deploy/quickstart/organization.yaml").read_text()
    text = text.replace("  certificates:\n", f"  certificates:\n    - {{slug: {label}, name: {label}, key: {label}, chain: {chain}}}\n", 1)
    text = text.replace("      signing-policies:\n", f"      signing-policies:\n        - {{slug: {label}, name: {label}, certificate: {label}, quorum: 0, submitters: [ci]}}\n", 1)
    Path(f"{TMP}/{label}.yaml").write_text(text)
    cli("config", "apply", f"{TMP}/{label}.yaml", "--tokens-directory", f"{RUN}/tokens", token=ADMIN)


def signs(label, roots):
    """Signs a file under the test policy, and verifies it with osslsigncode."""
    r = submit(unique_pe(), label)
    wait_final(r, expect="Completed")
    Path(f"{TMP}/{label}.exe").write_bytes(download(r))
    p = subprocess.run(["osslsigncode", "verify", "-CAfile", roots, "-TSA-CAfile", ENV["COUNTERSIGN_TSA_CA_FILE"], "-in", f"{TMP}/{label}.exe"], capture_output=True, text=True, check=False)
    check(p.returncode == 0 and "Succeeded" in p.stdout, p.stdout + p.stderr)


def new(what):
    return f"{what}-{uuid.uuid4().hex[:8]}"


def an_authority_certifies_a_key_that_was_asked_for():
    """Asked for, made, certified, configured, signed with; and the log verifies and tells of it."""
    before, label = findings(), new("bought")
    key = settled(ask(label, type="rsa-4096", subject="CN=Hello Software,O=Hello Software,C=AT"))
    check((label, "rsa-4096", key["spkiSha256"]) in in_token(), f"{in_token()}")
    # What the command line writes is what keyd signed, and it says whose it is.
    said = cli("certificates", "csr", label, "--out", f"{TMP}/csr.pem", token=ADMIN).stdout
    check(label in said and "default" in said and key["spkiSha256"] in said, said)
    check(Path(f"{TMP}/csr.pem").read_text() == key["request"], "another request than the API's")
    seen = openssl("req", "-in", "csr.pem", "-noout", "-verify", "-subject", "-text")
    check("verify OK" in seen and "Hello Software" in seen and "(4096 bit)" in seen, seen)
    check(spki_sha256(openssl("req", "-in", "csr.pem", "-noout", "-pubkey")) == key["spkiSha256"], "another key's")
    # An authority of our own.
    Path(f"{TMP}/ext").write_text("keyUsage=critical,digitalSignature\nextendedKeyUsage=codeSigning\n")
    openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "ca.key", "-out", "ca.pem", "-days", "30", "-subj", "/CN=Keys CA", "-addext", "keyUsage=critical,keyCertSign")
    openssl("x509", "-req", "-in", "csr.pem", "-CA", "ca.pem", "-CAkey", "ca.key", "-CAcreateserial", "-days", "20", "-extfile", "ext", "-out", "leaf.pem")
    Path(f"{TMP}/chain.pem").write_text(Path(f"{TMP}/leaf.pem").read_text() + Path(f"{TMP}/ca.pem").read_text())
    configure(label, f"{TMP}/chain.pem")
    signs(label, f"{TMP}/ca.pem")
    # A renewal: the same key, another request.
    renewed = settled(ask(label, existing=True, subject="CN=Hello again"))
    check(renewed["spkiSha256"] == key["spkiSha256"] and renewed["type"] == "rsa-4096" and renewed["request"] != key["request"], f"{renewed}")
    story = wait_until("the log tells of it", 60, lambda: (lambda t: t if "created for the key" in t else None)(cli("audit", "show", key["keyId"], code=None).stdout))
    check(f"ada requested a new key '{label}', rsa-4096 in pool default" in story and "signing its CSR" in story, story)
    check(findings() == before, f"{findings() - before}")


def a_key_for_tests_certifies_itself():
    label = new("test")
    key = settled(ask(label, type="ec-p256", selfSigned=True))
    Path(f"{TMP}/self.pem").write_text(key["certificate"])
    check("self.pem: OK" in openssl("verify", "-CAfile", "self.pem", "self.pem"), "its own issuer")
    seen = openssl("x509", "-in", "self.pem", "-noout", "-text")
    check(f"CN = {label}" in seen and "Code Signing" in seen, seen)
    check(spki_sha256(openssl("x509", "-in", "self.pem", "-noout", "-pubkey")) == key["spkiSha256"], "another key's")
    configure(label, f"{TMP}/self.pem")
    signs(label, f"{TMP}/self.pem")
    # A key that the registry protects does not.
    refused = settled(ask("release", existing=True, selfSigned=True), "failed")
    check(refused["failure"]["code"] == "keys.protected" and "certificate" not in refused, f"{refused}")
    settled(ask("release", existing=True))


def takes_keys_out_of_pfx_files():
    """As an authority or Windows exports them: the token has the key, a file its certificates, and it signs."""
    d = ENV["COUNTERSIGN_CERTIFICATES"]
    Path(f"{TMP}/pfx.secret").write_text("wörter, getrennt\n")

    def imported(label, *words, code=0):
        token = [f"--pkcs11.{name}={STACK['COUNTERSIGN_PKCS11_' + name.upper()]}" for name in ("module", "token", "pin_file")]
        p = subprocess.run([f"{ENV['COUNTERSIGN_BIN']}/countersign-keys", *token, f"--pkcs11.environment={STACK['COUNTERSIGN_PKCS11_ENVIRONMENT']}", f"--label={label}", f"--pfx={TMP}/{label}.pfx", f"--out={TMP}/{label}.pem", *words, "import"],
                           capture_output=True, text=True, check=False)
        check(p.returncode == code, p.stdout + p.stderr)
        return p.stdout + p.stderr
    secret = f"--passphrase_file={TMP}/pfx.secret"
    for kind, making, form in (("rsa-3072", ("rsa:3072",), ()), ("ec-p384", ("ec", "-pkeyopt", "ec_paramgen_curve:secp384r1"), ("-legacy",))):
        label = new("bought")
        openssl("req", "-newkey", *making, "-nodes", "-keyout", "pfx.key", "-out", "pfx.csr", "-subj", f"/CN={label}")
        openssl("x509", "-req", "-in", "pfx.csr", "-CA", f"{d}/ca.pem", "-CAkey", f"{d}/ca.key", "-set_serial", str(uuid.uuid4().int >> 64), "-days", "20", "-extfile", f"{d}/ext", "-out", "pfx.leaf")
        openssl("pkcs12", "-export", *form, "-inkey", "pfx.key", "-in", "pfx.leaf", "-certfile", f"{d}/ca.pem", "-passout", f"file:{TMP}/pfx.secret", "-out", f"{label}.pfx")
        check("passphrase" in imported(label, code=1) and label not in dict(k[:2] for k in in_token()), "without the passphrase")
        imported(label, secret)
        check(dict(k[:2] for k in in_token())[label] == kind, f"{in_token()}")
        check("already" in imported(label, secret, code=1), "the label is taken")
        configure(label, f"{TMP}/{label}.pem")
        signs(label, f"{d}/ca.pem")


def rejects_invalid_key_definitions():
    """Each mistake by its field; a label that the token has, once the token was asked. Nothing is touched."""
    there = in_token()
    wrong = ask("x", 400, pool="nowhere", type="dsa", subject="Example", selfSigned="yes", exists=True)["errors"]
    check(set(wrong) == {"pool", "type", "subject", "selfSigned", "exists"}, f"{wrong}")
    check("label" in ask("", 400)["errors"] and "label" in ask("a\nb", 400)["errors"] and "subject" in ask("a,b", 400)["errors"], "labels")
    ask("x", 403, token=ENV["COUNTERSIGN_TOKEN"])
    check(http("GET", f"{API}/Keys", token=ENV["COUNTERSIGN_TOKEN"])[0] == 403, "a build server sees keys")
    check(http("GET", f"{API}/Keys/{uuid.uuid4()}", token=ADMIN)[0] == 403, "nobody asked for this one")
    taken = settled(ask("test-rsa"), "failed")
    check(taken["failure"]["code"] == "keys.exists" and "test-rsa" in taken["failure"]["message"], f"{taken}")
    missing = settled(ask(new("nobody"), existing=True), "failed")
    check(missing["failure"]["code"] == "keys.missing", f"{missing}")
    p = cli("certificates", "csr", missing["label"], token=ADMIN, code=2)
    check("could not be created" in p.stderr and "no key labeled" in p.stderr, p.stderr)
    check(in_token() == there, "the token has other keys than before")
    status, _, body = http("GET", f"{API}/Keys", token=ADMIN)
    listed = [k["keyId"] for k in json.loads(body)["keys"]]
    check(status == 200 and listed.index(missing["keyId"]) < listed.index(taken["keyId"]), "newest first")


def signer_crash_creates_no_second_key():
    """The signer dies between the making and Kafka's word for it: whoever takes the job again finds the key."""
    before, label = findings(), new("once")
    stop("signer")
    os.environ["CS_CRASH"] = "signer.started.before_publish:1"
    start("signer")
    del os.environ["CS_CRASH"]
    process = pid("signer")
    key = ask(label, type="ec-p384")
    wait_until("the signer dies", 60, lambda: gone(process))
    made = [k for k in in_token() if k[0] == label]
    check(len(made) == 1 and shown(key)["state"] == "asked", f"{made}")
    start("signer")
    check(settled(key, seconds=120)["spkiSha256"] == made[0][2], "another key")
    check([k for k in in_token() if k[0] == label] == made, "a second key")
    check(findings() == before, f"{findings() - before}")


def a_key_waits_for_its_token():
    """The PIN is refused: the key is asked for, and says why it is not there. It comes when the PIN is right, or fails when its time is over."""
    pin = STACK["COUNTERSIGN_PKCS11_PIN_FILE"]
    right = Path(pin).read_text()
    stop("signer")
    try:
        os.chmod(pin, 0o600)
        Path(pin).write_text("wrong-" + right[:6])
        start("signer")
        key = ask(new("later"), type="ec-p256")
        wait_until("it says what it waits for", 60, lambda: shown(key).get("failure", {}).get("code") == "keys.pin_incorrect")
        check(shown(key)["state"] == "asked", f"{shown(key)}")
        stop("scheduler")
        os.environ["COUNTERSIGN_KEYS_DEADLINE"] = "20s"
        start("scheduler")
        late = settled(ask(new("late"), type="ec-p256"), "failed")
        check(late["failure"]["code"] == "keys.pin_incorrect", f"{late}")
    finally:
        Path(pin).write_text(right)
        os.environ.pop("COUNTERSIGN_KEYS_DEADLINE", None)
        stop("scheduler")
        start("scheduler")
    cli("keys", "resume", token=ADMIN)
    settled(key, seconds=90)
    check(not any(k[0] == late["label"] for k in in_token()), "it was made although it had failed")


def scheduler_key_cannot_create_keys():
    """Whoever has the scheduler's key gets no key made: keyd wants a gateway's word, and says so to operators."""
    sys.path.insert(0, f"{ROOT}/tests/attack")
    import attacker
    there, id_, label = in_token(), str(uuid.uuid4()), new("forged")
    words = {"organization_id": ENV["COUNTERSIGN_ORGANIZATION_ID"], "key_id": id_, "pool": "default", "label": label, "type": "ec-p256"}
    words["header"] = attacker.header("cs.commands.KeyRequested", id_, "cs.commands", "gateway")
    request = attacker.seal("cs.commands.KeyRequested", words, attacker.key_of("scheduler"))
    job = {"job_id": str(uuid.uuid4()), "key_id": id_, "pool": "default", "request": request, "attempt": 1}
    attacker.send("cs.jobs.KeyJob", "cs.jobs.default.normal", job, aggregate=id_)
    failed = attacker.event("cs.results", "cs.results.KeyFailed", key_id=id_)[1]
    check(failed["failure"]["code"] == "envelope.wrong_role", f"{failed}")
    check(in_token() == there, f"a key was made: {in_token()}")


def a_restored_database_knows_the_keys():
    """Asked for and made after the backup: Kafka has both, and the token makes no second one."""
    backup, users = f"{TMP}/backup", ("gateway", "scheduler", "notifier")
    runbook("backup-and-restore", "backup", BACKUP=backup)
    key = settled(ask(new("after"), type="ec-p256"))
    wait_final(submit(unique_pe()), expect="Completed")
    for daemon in users:
        stop(daemon)
    runbook("backup-and-restore", "restore", BACKUP=backup)
    for daemon in users:
        start(daemon)
    again = wait_until("the key is known", 90, lambda: (lambda a: json.loads(a[2]) if a[0] == 200 and json.loads(a[2])["state"] == "made" else None)(http("GET", f"{API}/Keys/{key['keyId']}", token=ADMIN)))
    check(again["spkiSha256"] == key["spkiSha256"] and [k[2] for k in in_token() if k[0] == key["label"]] == [key["spkiSha256"]], f"{again}")


if __name__ == "__main__":
    run_scenario(globals())
