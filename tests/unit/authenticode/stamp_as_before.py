"""Provides legacy timestamps from before RFC 3161. While osslsigncode signs, this script answers its -t requests with
a PKCS #9 countersignature.
Usage: stamp_as_before.py CERTIFICATE KEY osslsigncode sign ...
SPDX-License-Identifier: Apache-2.0"""
import base64
import http.server
import subprocess
import sys
import threading

certificate, key, *command = sys.argv[1:]


def inside(der):
    """The content of the first element, and what follows it."""
    n, at = der[1], 2
    if n & 0x80:
        at = 2 + (n & 0x7F)
        n = int.from_bytes(der[2:at], "big")
    return der[at : at + n], der[at + n :]


def to_be_stamped(der):
    """SEQUENCE { type, SEQUENCE { type, [0] { OCTET STRING } } }"""
    blob = inside(inside(der)[0])[1]
    content = inside(inside(blob)[0])[1]
    return inside(inside(content)[0])[0]


class Authority(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        sign = ["openssl", "cms", "-sign", "-binary", "-nodetach", "-nosmimecap", "-md", "sha256", "-outform", "DER", "-signer", certificate, "-inkey", key]
        token = subprocess.run(sign, input=to_be_stamped(base64.b64decode(body)), capture_output=True, check=True).stdout
        answer = base64.b64encode(token)
        self.send_response(200)
        self.send_header("Content-Type", "application/octet-stream")
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        pass


server = http.server.HTTPServer(("127.0.0.1", 0), Authority)
threading.Thread(target=server.serve_forever, daemon=True).start()
command[2:2] = ["-t", f"http://127.0.0.1:{server.server_port}/"]
sys.exit(subprocess.run(command, check=False).returncode)
