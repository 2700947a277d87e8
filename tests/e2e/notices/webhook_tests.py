#!/usr/bin/env python3
"""Tests test deliveries and the list of failing webhooks. Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import json
import uuid

from notices import webhooks
from support.organization import Organization
from world import ENV, check, cli, run_scenario, wait_until


def test_delivery_shows_whether_a_webhook_fails():
    hello = Organization.quickstart()
    with webhooks.Receiver(lambda _, n: (500 if n == 1 else 200, {}, "answer")) as receiver, webhooks.notifier(webhooks.HERE):
        hook = hello.call("POST", "Webhooks", {"slug": f"tested-{uuid.uuid4().hex[:6]}", "name": "Tested", "url": receiver.url, "secret": webhooks.SECRET})["id"]

        def send_test():
            delivery = hello.call("POST", f"Webhooks/{hook}/Test", {})["deliveryId"]
            return wait_until("the test delivery", 60, lambda: [d for d in hello.call("GET", f"Webhooks/{hook}/Deliveries")["deliveries"] if d["deliveryId"] == delivery and d["state"] != "waiting"])[0]

        def failures():
            return [w.get("answer") for w in hello.call("GET", "FailingWebhooks")["webhooks"] if w["webhookId"] == hook]
        check(failures() == [], "a new webhook is failing")
        first = send_test()
        check((first["status"], first["state"], first["attempts"], failures()) == ("Test", "failed", 1, [500]), f"{first} {failures()}")
        check(send_test()["state"] == "delivered" and failures() == [], "the webhook is still failing")
        headers, body = receiver.calls[-1]
        check(json.loads(body) == {"OrganizationId": hello.id, "SigningRequestId": str(uuid.UUID(int=0)), "Status": "Test"} and headers["Countersign-Signature"], f"{body}")
        hello.call("POST", f"Webhooks/{hook}/Test", {}, expect=(403,), token=ENV["COUNTERSIGN_TOKEN"])
        hello.call("GET", "FailingWebhooks", expect=(403,), token=ENV["COUNTERSIGN_TOKEN"])
        hello.call("PUT", f"Webhooks/{hook}", {"disabled": True})
        hello.call("POST", f"Webhooks/{hook}/Test", {}, expect=(409,))
    hello.call("DELETE", f"Webhooks/{hook}")
    wait_until("audit verify passes", 120, lambda: cli("audit", "verify", code=None).returncode == 0)


if __name__ == "__main__":
    run_scenario(globals())
