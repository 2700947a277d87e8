"""Calls each route of the dashboard, the set-up pages and file verification once, so that the responses are checked against
the OpenAPI description.
SPDX-License-Identifier: Apache-2.0"""
import hashlib
import uuid
from pathlib import Path

from api.accounts import PASSWORD, Browser, mailed_link, person
from api.organizations import as_administrator, new_organization, set_role, signed_in
from notices import webhooks
from world import API, ENV, check, download, extra_gateway, http, multipart, wait_until


def touch_organization_routes():
    slug, address, _ = person()
    set_role("grant", slug)
    browser = signed_in(address)
    created = browser.call("POST", "Organizations", new_organization(), code=201)["organizationId"]
    browser.call("POST", f"Organizations/{created}/Invite", {}, code=202)
    for path in ("Organizations", "Me/Organizations", "Signup"):
        browser.call("GET", path)
    set_role("remove", slug)

    body = new_organization(password=PASSWORD)
    address = body.pop("email")
    with extra_gateway("registration.enabled: true") as gateway:
        visitor = Browser(f"http://127.0.0.1:{gateway.port}")
        visitor.call("POST", "Signup/Register", {"address": address}, code=202)
        token = mailed_link(address, "Confirm your e-mail address")
        visitor.call("POST", "Signup/Link", {"token": token})
        visitor.call("POST", "Signup", body | {"token": token}, code=201)


def touch_every_console_route(signed_request):
    """'signed_request' is the id of a completed request for a single program."""
    for path in ("Dashboard", "AuditEvents", "AuditLog", "FailingWebhooks", "SignerPools"):
        as_administrator("GET", path)
    as_administrator("POST", "CertificatePreview", {"chain": Path(f"{ENV['COUNTERSIGN_CERTIFICATES']}/test-rsa.pem").read_text()})
    with webhooks.Receiver(lambda _request, _number: (200, {}, "")) as receiver:
        hook = as_administrator("POST", "Webhooks", {"slug": f"described-{uuid.uuid4().hex[:6]}", "name": "Described", "url": receiver.url})["id"]
        as_administrator("POST", f"Webhooks/{hook}/Test", {})
        check(http("DELETE", f"{API}/Webhooks/{hook}", token=ENV["COUNTERSIGN_ADMIN_TOKEN"])[0] < 300, "the webhook was not deleted")

    program = download(signed_request)
    for path, *content in (("Files/Verify", {"sha256": hashlib.sha256(program).hexdigest(), "digests": [], "signatures": []}),
                           ("Files/VerifyUpload", program, {"Content-Type": "application/octet-stream"}),
                           ("ArtifactConfigurations/Suggest", *multipart([], [("Artifact", "app.exe", program)]))):
        status, _, body = http("POST", f"{API}/{path}", *content)
        check(status == 200, f"{path}: {status} {body}")
    wait_until("the proof", 60, lambda: http("GET", f"{API}/SigningRequests/{signed_request}/Proof")[0] == 200)
    touch_organization_routes()
