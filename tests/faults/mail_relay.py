"""Provides an unreliable mail relay between the notifier and the installation's mail server.
SPDX-License-Identifier: Apache-2.0"""
import smtplib, socketserver, threading

WELL, BUSY, REFUSES, CUTS_OFF = "well", "busy", "refuses", "cuts off"


class Conversation(socketserver.StreamRequestHandler):
    """RFC 5321, as far as the notifier speaks it."""

    def say(self, text):
        self.wfile.write(f"{text}\r\n".encode())

    def handle(self):
        self.to, relay = [], self.server.relay
        self.say("220 relay.example.com ESMTP")
        for line in self.rfile:
            word, _, rest = line.decode(errors="replace").strip().partition(" ")
            if word.upper() == "QUIT":
                self.say("221 bye")
                return
            answer = getattr(self, word.lower(), lambda rest: "250 ok")(rest)
            if answer is None:
                return
            self.say(answer)

    def ehlo(self, _):
        self.say("250-relay.example.com")
        return "250 8BITMIME"

    def rcpt(self, rest):
        relay, address = self.server.relay, rest.partition(":")[2].split(">")[0].strip(" <")
        if relay.mood == BUSY:
            return relay.did("451 4.3.2 too busy, try again")
        if relay.mood == REFUSES and address == relay.refused:
            return relay.did("550 5.1.1 nobody has that name here")
        self.to.append(address)
        return "250 ok"

    def data(self, _):
        self.say("354 go on")
        lines = []
        for line in self.rfile:
            if line == b".\r\n":
                break
            lines.append(line[1:] if line.startswith(b"..") else line)
        with smtplib.SMTP("127.0.0.1", self.server.relay.behind, timeout=30) as server:
            server.sendmail("countersign@example.com", self.to, b"".join(lines))
        self.server.relay.arrived()
        if self.server.relay.mood == CUTS_OFF:  # it has the mail, and the sender cannot know
            self.server.relay.did("")
            return None
        return "250 it has arrived"


class Relay:
    """A mail relay, used as `with Relay(PORT-OF-THE-SERVER) as relay`. It listens on relay.port. relay.mood selects the
    fault, and relay.times counts how often the fault occurred."""

    def __init__(self, behind):
        socketserver.ThreadingTCPServer.allow_reuse_address = socketserver.ThreadingTCPServer.daemon_threads = True
        self.behind, self.mood, self.refused, self.times, self.server = behind, WELL, "", 0, None
        self.port = 0

    def arrived(self):
        """Tests: between a mail's arrival and the answer that the sender waits for."""

    def did(self, answer):
        self.times += 1
        return answer

    def begin(self):
        self.server = socketserver.ThreadingTCPServer(("127.0.0.1", self.port), Conversation)
        self.server.relay, self.port = self, self.server.server_address[1]
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def away(self):
        self.server.shutdown()
        self.server.server_close()

    def __enter__(self):
        self.begin()
        return self

    def __exit__(self, *_):
        self.away()
