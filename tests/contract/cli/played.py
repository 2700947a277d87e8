"""Provides a mock gateway, which listens on its own port and takes its responses from a function, and runs the real
command-line client against it.
SPDX-License-Identifier: Apache-2.0"""
import http.server, json, os, subprocess, sys, tempfile, threading

PROGRAM = sys.argv[1]
ORG = "11111111-1111-4111-8111-111111111111"
REQUEST = "22222222-2222-4222-8222-222222222222"
TMP = tempfile.TemporaryDirectory(prefix="countersign-cli-")
with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../deploy/dev/outside-ci")) as names:
    OF_CI = names.read().split("\nunset ")[1].split()


def check(condition, text):
    if not condition:
        print(f"{sys.argv[0]}: {text}", file=sys.stderr)
        sys.exit(1)


class Gateway:
    """A mock gateway. answer(handler) writes the whole response, and .calls records each call as (method, path,
    headers)."""

    def __init__(self, answer):
        self.calls = calls = []

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do(self):
                calls.append((self.command, self.path, dict(self.headers)))
                self.body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
                answer(self)
            do_GET = do_POST = do_HEAD = do

            def log_message(self, *args):
                pass

            def send(self, status, body, **headers):
                body = json.dumps(body).encode() if not isinstance(body, bytes) else body
                self.send_response(status)
                for k, v in headers.items():
                    self.send_header(k.replace("_", "-"), v)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def cut(self, status, body, promised, **headers):
                """Announces a longer body than it sends, and then closes the connection."""
                self.send_response(status)
                for k, v in headers.items():
                    self.send_header(k.replace("_", "-"), v)
                self.send_header("Content-Length", str(promised))
                self.end_headers()
                self.wfile.write(body)
                self.wfile.flush()
                self.close_connection = True
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.socket.listen(64)  # clients may come all at once
        self.server.daemon_threads = True
        self.server.handle_error = lambda *args: None  # a client that hangs up is no news
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{self.server.server_address[1]}"

    def close(self):
        self.server.shutdown()
        self.server.server_close()


def environment(url, **more):
    env = {k: v for k, v in os.environ.items() if not k.startswith("COUNTERSIGN_") and k not in OF_CI}
    env.update(COUNTERSIGN_URL=url, COUNTERSIGN_ORGANIZATION_ID=ORG, COUNTERSIGN_TOKEN="cst_secret", COUNTERSIGN_PROJECT="hello", COUNTERSIGN_POLICY="test")
    env["COUNTERSIGN_SESSION_FILE"] = f"{TMP.name}/state/session.json"  # not the profiles of who runs the tests
    env.update(more)
    return {k: v for k, v in env.items() if v is not None}


def cli(url, *args, env=None, **kw):
    return subprocess.run([PROGRAM, *args], capture_output=True, text=True, env=environment(url, **(env or {})), timeout=50, **kw)
