#!/usr/bin/env python3
"""Runs a test TSA with limited capacity.
Usage: busy_tsa.py DIRECTORY PORT COUNTERSIGN-DEV-TSA
SPDX-License-Identifier: Apache-2.0

It creates its keys in DIRECTORY, starts the given program on PORT to do the signing, and prints its own port. Each
URL path is a separate TSA, which keeps counters in DIRECTORY/PATH: requests, the most concurrent requests,
connections, and requests received during a pause.

  /steady     answers normally
  /gather-N   holds the first N requests until all of them have arrived
  /rests-N    issues N timestamp tokens, then asks for a pause of one second, and repeats this
  /closed     asks for a pause of half an hour
  /fails-N    issues N timestamp tokens, then fails once
  /slow-N     takes N ms for each request"""
import http.client
import http.server
import socket
import subprocess
import sys
import threading
import time

DIR, PORT, PROGRAM = sys.argv[1], int(sys.argv[2]), sys.argv[3]
SURPLUS_S, PATIENCE_S = 0.1, 20
changed = threading.Condition()
authorities = {}


def make_keys():
    with open(f"{DIR}/ext", "w") as f:
        f.write("extendedKeyUsage=critical,timeStamping\nkeyUsage=critical,digitalSignature\n")
    new = ["req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
    for words in ([*new, "-x509", "-keyout", f"{DIR}/root.key", "-out", f"{DIR}/root.pem", "-days", "30", "-subj", "/CN=root"],
                  [*new, "-keyout", f"{DIR}/tsa.key", "-out", f"{DIR}/tsa.csr", "-subj", "/CN=tsa"],
                  ["x509", "-req", "-in", f"{DIR}/tsa.csr", "-CA", f"{DIR}/root.pem", "-CAkey", f"{DIR}/root.key", "-CAcreateserial", "-days", "30", "-extfile", f"{DIR}/ext", "-out", f"{DIR}/tsa.pem"]):
        subprocess.run(["openssl", *words], check=True, capture_output=True)


class Authority:
    def __init__(self, name):
        self.name, _, number = name.partition("-")
        self.file, self.number = f"{DIR}/{name}", int(number or 0)
        self.asked = self.open = self.most = self.connections = self.early = self.given = self.rests_until = 0
        self.done = False

    def enter(self):
        """What it answers instead of a token: the status, and the seconds to wait."""
        self.asked += 1
        self.open += 1
        self.most = max(self.most, self.open)
        changed.notify_all()
        if self.name == "gather" and not self.done:
            changed.wait_for(lambda: self.open >= self.number, PATIENCE_S)
            changed.wait_for(lambda: self.open > self.number, SURPLUS_S)
            self.done = True
        if self.name == "closed":
            return 429, 1800
        if self.name == "fails" and self.given == self.number and not self.done:
            self.done = True
            return 503, None
        if self.name == "rests" and time.monotonic() < self.rests_until:
            self.early += 1
            return 429, 1
        if self.name == "rests" and self.given == self.number:
            self.given, self.rests_until = 0, time.monotonic() + 0.95  # the other clock need not be this one
            return 429, 1
        self.given += 1
        return None, None

    def leave(self):
        self.open -= 1
        with open(self.file, "w") as f:
            f.write(f"{self.asked} {self.most} {self.connections} {self.early}\n")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    wbufsize = -1
    signer, known = None, False

    def log_message(self, *args):
        pass

    def sign(self, query):
        if self.signer is None:
            self.signer = http.client.HTTPConnection("127.0.0.1", PORT)
        self.signer.request("POST", "/", query, {"Content-Type": "application/timestamp-query"})
        return self.signer.getresponse().read()

    def do_POST(self):
        query = self.rfile.read(int(self.headers["Content-Length"]))
        with changed:
            a = authorities.setdefault(self.path[1:], Authority(self.path[1:]))
            a.connections += not self.known
            self.known = True
            status, wait = a.enter()
        if a.name == "slow":
            time.sleep(a.number / 1000)
        body = self.sign(query) if status is None else b""
        with changed:
            a.leave()
        self.send_response(status or 200)
        self.send_header("Content-Type", "application/timestamp-reply")
        self.send_header("Content-Length", str(len(body)))
        if wait is not None:
            self.send_header("Retry-After", str(wait))
        self.end_headers()
        self.wfile.write(body)


def answers():
    with socket.socket() as s:
        return s.connect_ex(("127.0.0.1", PORT)) == 0


make_keys()
program = subprocess.Popen([PROGRAM, str(PORT), f"{DIR}/tsa.pem", f"{DIR}/tsa.key"], stderr=subprocess.DEVNULL)
while not answers():
    if program.poll() is not None:
        sys.exit("countersign-dev-tsa ended")
    time.sleep(0.01)
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
server.daemon_threads = True
print(server.server_address[1], flush=True)
threading.Thread(target=server.serve_forever, daemon=True).start()
sys.stdin.read()  # until the test is over
program.terminate()
program.wait()
