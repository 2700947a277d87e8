"""Keeps the counters of an attack test, and prints its table row at the end.
SPDX-License-Identifier: Apache-2.0"""
import os, sys

FULL = os.environ.get("CS_ATTACK_FULL") == "1"


def uses(path):
    """Returns the number of signing operations. The shim adds one byte to the file for each C_Sign."""
    return os.path.getsize(path) if os.path.exists(path) else 0


class Tally:
    """Collects one table row: attempts, rejections, unauthorized signing operations, and the alarm that reports them.

    'expected_uses' counts the C_Sign calls that the test requests legitimately, to check that valid evidence is
    accepted. 'beside' counts the calls that the test makes with direct access to the HSM token. Nothing can prevent
    those, and they appear in the row. 'counter' is the shim's file, or None if the test uses no HSM token, which the
    row then shows."""

    def __init__(self, name, counter):
        self.name, self.counter = name, counter
        self.attempts, self.refused, self.expected_uses, self.beside, self.alarms, self.failures = 0, 0, 0, 0, set(), []
        self.count_from_here()

    def count_from_here(self):
        """Ignores all earlier signing operations. Call it when no signing operation is in progress."""
        self.before = uses(self.counter) if self.counter else 0

    def attempt(self, what, refused, why=""):
        """Counts one attempt. 'why' is the error code of the rejection, or what went wrong if it was not rejected."""
        self.attempts += 1
        if refused:
            self.refused += 1
            if why:
                self.alarms.add(why)
        else:
            self.failures.append(f"{what}: {why or 'the attacker succeeded'}")

    def end(self, least=1):
        made = uses(self.counter) - self.before - self.expected_uses if self.counter else "-"
        if (self.expected_uses or self.beside) and not uses(self.counter):
            self.failures.append(f"{self.counter} is empty although keys were used: the counting shim is not installed, so this test proved nothing")
        if self.counter and made != self.beside:
            self.failures.append(f"{made} unauthorized signing operations" + (f", {self.beside} were expected" if self.beside else ""))
        if self.attempts < least:
            self.failures.append(f"{self.attempts} attempts, at least {least} were expected")
        for f in self.failures[:40]:
            print(f"  {f}", file=sys.stderr)
        alarms = ", ".join(sorted(self.alarms)[:4]) + (f" and {len(self.alarms) - 4} more" if len(self.alarms) > 4 else "")
        print(f"ROW\t{self.name}\t{self.attempts}\t{self.refused}\t{made}\t{alarms}", flush=True)
        sys.exit(1 if self.failures else 0)
