#!/usr/bin/env python3
"""Prints docs/reference/error-codes.md from the C source. docs/generate runs this script.

An error code is a string literal that is passed as the `code` parameter of a function that reports an error,
that is assigned to a variable or JSON member named `code`, or that is in a row of a table of errors.
SPDX-License-Identifier: Apache-2.0"""
import re
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SOURCE_FOLDERS = ("auditor", "cli", "clients", "deploy", "gateway", "lib", "notifier", "scheduler", "signer")

STRING = r'"(?:\\.|[^"\\\n])*"'
CHARACTER = r"'(?:\\.|[^'\\\n])*'"
CODE = re.compile(r'"([a-z][a-z0-9_]*(?:\.[a-z0-9_]+)*)"')
CONVERSION = re.compile(r"%[-+ #0]*[\d*]*(?:\.[\d*]+)?(?:hh|ll|[hlzjt])?[a-zA-Z%]")

INTRODUCTION = """\
# Error codes

`docs/generate` creates this page from the source code. Do not edit it.

Programs should test the error code, because messages can change. You will find a code in these places:

- `code` in an API error response, and `error.code` in the output of `countersign --json`
- `failure` or `waiting` in a signing request's status
- The findings of `countersign audit verify`, quarantined records, and the daemons' service logs

Many codes have several messages, and the tables show one example. `…` stands for a value. An empty cell means that
the message is built at run time. For common problems, see [Troubleshooting](../how-to/operate/troubleshooting.md).
"""

# Each section has a heading, the page that explains its errors, and the prefixes of its codes.
SECTIONS = (
    ("Submissions and requests", "[Signing from CI](../how-to/ci/ci-integration.md)",
     "artifact body cancel comment download field fields file hash idempotency inspection method multipart names "
     "not_allowed original parameter query range request route settings signing submission try_later upload"),
    ("Approvals", "[Approving signing requests](../how-to/admin/approvers.md)", "approval decision invitation"),
    ("Authentication", "[Sign-in and single sign-on](../how-to/admin/single-sign-on.md)",
     "account accounts authenticator link passkey password provider second_factor session signin token webauthn"),
    ("Trusted builds", "[Trusted builds](../how-to/ci/trusted-builds.md#errors)", "build_system identity"),
    ("GitHub action", "[GitHub action](../how-to/ci/github.md#errors)", "github"),
    ("Downloads from a URL", "[Jenkins](../how-to/ci/jenkins.md#errors)", "retrieval"),
    ("Artifact configurations", "[Artifact configuration reference](artifact-configuration.md#errors)",
     "artifact_configuration manifest restriction signature unpack"),
    ("File formats", "[Supported formats](formats.md)", "authenticode cab catalog content detached digest format msi msix parser pe script zip"),
    ("Configuration", "[Managing an organization](../how-to/admin/organization.md)",
     "changes config configuration draft entity name organization policy user yaml"),
    ("Keys and certificates", "[Keys and certificates](../how-to/admin/certificates.md)", "certificate csr key keyd keys pfx resign revocation"),
    ("Freezes", "[Freezing and limiting signing](../how-to/operate/freeze.md)", "freeze lease"),
    ("Trust and evidence", "[Security model](../explanation/security.md)", "envelope evidence job trust"),
    ("Audit log", "[Auditing](../how-to/operate/audit.md#when-it-does-not-pass)", "audit auditor checkpoint cosignature counter note proof receipt tlog verify witness"),
    ("Webhooks", "[Webhooks](../how-to/ci/webhooks.md#errors)", "webhook webhooks"),
    ("Servers and connections", "[Troubleshooting](../how-to/operate/troubleshooting.md)",
     "blob cache db disk health http kafka mail notifier recover redis restore scheduler smtp tls trace tsa"),
)


def read_source(path: Path) -> str:
    """Returns the file's text without comments."""
    return re.sub(rf"({STRING}|{CHARACTER})|/\*.*?\*/|//[^\n]*", lambda m: m[1] or " ", path.read_text(encoding="utf-8"), flags=re.S)


def split_list(text: str, start: int) -> list[str]:
    """Returns the comma-separated items from `start`, just after an opening bracket, to the matching closing bracket."""
    items, depth = [], 0
    for token in re.compile(rf"{STRING}|{CHARACTER}|[(){{}},]").finditer(text, start):
        if token[0] in ("(", "{"):
            depth += 1
        elif depth > 0 and token[0] in (")", "}"):
            depth -= 1
        elif depth == 0 and token[0] in (",", ")", "}"):
            items.append(text[start:token.start()].strip())
            start = token.end()
            if token[0] != ",":
                break
    return items


def functions_with_code(text: str) -> dict[str, int]:
    """Maps each function that is declared with a `code` parameter to the position of that parameter."""
    return {m[1]: m[2].count(",") for m in re.finditer(r"(\w+)\(([^()]*)const char \*code[,)]", text)}


def message_in(items: list[str]) -> str:
    """Returns the first string of several words among the items, with `…` for each printf conversion."""
    for item in items:
        literal = re.search(rf"(?:{STRING}\s*)+", re.sub(r"\bPRI\w+", '"d"', item))
        text = "".join(part[1:-1] for part in re.findall(STRING, literal[0])) if literal else ""
        if " " in text:
            text = CONVERSION.sub(lambda m: "%" if m[0] == "%%" else "…", text)
            text = re.sub(r"\\(.)", lambda m: " " if m[1] in "nrt" else m[1], text)
            return " ".join(re.sub("…+", "…", text).split())
    return ""


def errors_in(text: str, public: dict[str, int]) -> Iterator[tuple[str, str]]:
    """Yields the code and message of each error in one source file."""
    functions = public | functions_with_code(text)
    for call in re.finditer(r"(\w+)\(", text):
        if call[1] in functions:
            arguments = split_list(text, call.end())[functions[call[1]]:]
            message = message_in(arguments[1:])
            for code in CODE.findall(re.sub(r"\w+\([^()]*\)", "", arguments[0])) if arguments else ():
                if message or "." in code:
                    yield code, message
    for place in re.finditer(r'"code",|\bcode =(?!=)|\{CS_[A-Z_]+,', text):
        values = split_list(text[place.end():].split(";\n", 1)[0] + ")", 0) or [""]
        for code in CODE.findall(values[0]):
            if "." in code:
                yield code, message_in(values[1:3])
    if re.search(r"struct[^{;]*\{\s*const char \*code\b", text):
        for row in re.finditer(rf"\{{(?=\s*{CODE.pattern},)", text):
            if "." in row[1] and (message := message_in(split_list(text, row.end())[1:])):
                yield row[1], message


def find_errors() -> dict[str, set[str]]:
    """Returns the messages of every error code."""
    sources = {path: read_source(path) for folder in SOURCE_FOLDERS for path in (ROOT / folder).rglob("*.[ch]")}
    public = {"cs_err_code": 2}
    for path, text in sources.items():
        if path.suffix == ".h":
            public |= functions_with_code(text)
    errors = defaultdict(set)
    for text in sources.values():
        for code, message in errors_in(text, public):
            errors[code].add(message)
    return errors


def example(messages: set[str]) -> str:
    """Returns the most informative message as a table cell. The choice does not depend on the order of the files."""
    best = max(sorted(messages), key=lambda m: min(len(m), 120) - 15 * m.count("…") if m else -1000)
    return re.sub(r"([\\|*<\[`])", r"\\\1", best)


def main() -> None:
    errors = find_errors()
    print(INTRODUCTION, end="")
    remaining = set(errors)
    for heading, page, prefixes in (*SECTIONS, ("Other", "", "")):
        codes = sorted(code for code in remaining if not prefixes or code.split(".")[0] in prefixes.split())
        remaining -= set(codes)
        print(f"\n## {heading}\n")
        if page:
            print(f"See {page}.\n")
        print("| Code | Example message |\n| --- | --- |")
        for code in codes:
            print(f"| `{code}` | {example(errors[code])} |")


if __name__ == "__main__":
    main()
