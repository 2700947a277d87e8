#!/usr/bin/env python3
"""Checks which C files include which: the layers of ARCHITECTURE.md, third-party headers, and cycles.
SPDX-License-Identifier: Apache-2.0

It also checks where SQL for the central tables appears (SQL_PLACES).
Cycles are rejected between the parts listed in MAY_USE, and between the modules (x.c with x.h) of each program.
Each #include is resolved to a file, as the compiler resolves it, so the result does not depend on how the include is spelled.
"""

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = ("auditor", "cli", "gateway", "notifier", "scheduler", "signer")

# The parts that each part may include, in addition to itself, lib/base and the generated protobuf headers.
MAY_USE = {
    "api_client": "adapter/curl",
    "audit": "adapter/logsource codec config crypto evidence model port proof signature tlog trust",
    "authenticode": "crypto model",
    "base": "",
    "codec": "crypto",
    "config": "codec crypto model yaml",
    "connections": "adapter/fsblob adapter/kafka adapter/mariadb adapter/redis adapter/s3 adapter/s3blob port service trust",
    "crypto": "",
    "detached": "crypto",
    "digest": "",
    "doctor": "adapter/curl adapter/kafka adapter/mariadb codec connections port service store topics trust",
    "evidence": "codec crypto model trust webauthn",
    "format": "authenticode model",
    "inspect": "codec crypto sandbox",
    "model": "crypto",
    "plan": "codec config crypto format model",
    "port": "",
    "proof": "codec crypto tlog trust",
    "publish": "codec crypto model port trust",
    "sandbox": "",
    "service": "adapter/curl adapter/otlp yaml",
    "signature": "authenticode codec crypto detached evidence model trust",
    "store": "adapter/kafka adapter/mariadb codec config crypto model trust",
    "summary": "codec model",
    "tlog": "codec crypto port",
    "topics": "adapter/kafka connections service trust yaml",
    "trust": "codec crypto",
    "webauthn": "crypto",
    "yaml": "",
    "adapter/curl": "",
    "adapter/fsblob": "port",
    "adapter/http": "port",
    "adapter/kafka": "port",
    "adapter/logsource": "adapter/curl port tlog",
    "adapter/mariadb": "port",
    "adapter/openid": "adapter/curl crypto",
    "adapter/otlp": "adapter/curl",
    "adapter/pkcs11": "crypto port",
    "adapter/redis": "port",
    "adapter/retrieve": "adapter/curl adapter/webhook",
    "adapter/s3blob": "adapter/s3 crypto port",
    "adapter/s3": "adapter/curl crypto",
    "adapter/smtp": "adapter/curl model port",
    "adapter/softkeys": "crypto port",
    "adapter/tsa": "adapter/curl crypto port",
    "adapter/webhook": "adapter/curl",
    "adapter/witness": "adapter/curl crypto port tlog",
    "auditor": (
        "adapter/http adapter/kafka adapter/logsource adapter/witness codec connections crypto evidence "
        "model port proof publish service tlog topics trust"
    ),
    "cli": (
        "adapter/curl adapter/kafka adapter/logsource adapter/pkcs11 api_client audit codec config connections crypto digest "
        "evidence format model plan port proof service signature tlog trust webauthn yaml"
    ),
    "clients": "api_client",
    "deploy": (
        "adapter/fsblob adapter/http adapter/kafka adapter/logsource adapter/mariadb codec connections crypto port service store tlog "
        "topics trust"
    ),
    "gateway": (
        "adapter/http adapter/kafka adapter/logsource adapter/mariadb adapter/openid adapter/redis "
        "adapter/retrieve audit codec config connections crypto evidence inspect model port proof publish service store "
        "summary tlog topics trust webauthn yaml"
    ),
    "gateway/core": "codec config crypto model",
    "notifier": (
        "adapter/kafka adapter/mariadb adapter/smtp adapter/webhook codec connections crypto evidence "
        "model port proof publish service store summary tlog topics trust"
    ),
    "notifier/core": "codec crypto model summary",
    "scheduler": (
        "adapter/kafka adapter/mariadb codec config connections crypto evidence model port publish "
        "service store topics trust"
    ),
    "scheduler/core": "model",
    "signer": (
        "adapter/kafka adapter/pkcs11 adapter/softkeys adapter/tsa codec config connections crypto "
        "detached digest evidence format inspect model plan port publish sandbox service signature topics trust"
    ),
}
for daemon in ("auditor", "gateway", "notifier", "scheduler", "signer"):
    MAY_USE[daemon] += " doctor"
# The recovery tool reads the auditor's configuration file.
EXCEPTIONS = {("deploy", "auditor/options.h")}
# This header has only inline functions over jansson. These parts may include it, but nothing else of lib/codec.
EXCEPTIONS |= {(part, "lib/codec/json_members.h") for part in ("adapter/openid", "adapter/smtp", "api_client", "clients")}
GENERATED = ("proto/", "openapi_yaml.h", "artifact_xsd.h", "option_names.h")

# The files that may include a third party's header.
THIRD_PARTY = {
    "curl/": ("lib/adapter/curl", "lib/adapter/smtp"),
    "gnutls/": ("lib/adapter/http", "lib/crypto/password.c"),
    "hiredis": ("lib/adapter/redis",),
    "idn2.h": ("lib/model",),
    "jansson.h": ("gateway", "cli", "clients/pkcs11", "lib/adapter/openid", "lib/adapter/otlp", "lib/adapter/smtp", "lib/api_client", "lib/service", "lib/codec", "lib/proof", "lib/audit", "lib/webauthn"),
    "jose/": ("lib/adapter/openid",),
    "liboath/": ("lib/crypto/password.c",),
    "librdkafka/": ("lib/adapter/kafka",),
    "libxml/": ("lib/adapter/s3/response.c", "lib/config"),
    "microhttpd": ("lib/adapter/http", "lib/service", "deploy/dev/tsa", "auditor"),
    "mysql": ("lib/adapter/mariadb",),
    "p11-kit/": ("lib/adapter/pkcs11", "clients/pkcs11"),
    "sodium.h": ("lib/crypto", "cli", "lib/audit"),
    "uninorm.h": ("lib/base/casefold.c",),
    "yaml.h": ("lib/yaml",),
}
LIBCURL_HEADERS = ("lib/adapter/curl/handle.h", "lib/adapter/curl/internal.h", "lib/adapter/curl/route.h")
# The files that may include an adapter that holds private keys. The command line opens the token of an administrator or of the root key.
KEY_ADAPTERS = {
    "lib/adapter/pkcs11/": ("signer/keyd/", "signer/keytool/", "cli/admin/admin_key.c", "lib/adapter/pkcs11/"),
    "lib/adapter/softkeys/": ("signer/keyd/", "signer/keytool/", "lib/adapter/softkeys/"),
}
# No file includes both: the format writers and their independent verifier, or keys and either Kafka or format code.
NEVER_TOGETHER = [
    ("lib/format/", "lib/digest/"),
    ("lib/adapter/pkcs11/", "lib/adapter/kafka/"),
    ("lib/adapter/pkcs11/", "lib/format/"),
    ("lib/adapter/softkeys/", "lib/adapter/kafka/"),
]
# The files that may hold SQL for these tables.
SQL_PLACES = {
    "requests|config_revisions": (
        "lib/store/",
        "gateway/storage/",
        "notifier/storage/",
        "scheduler/storage/",
        "scheduler/txn/store.c",  # saves and verifies what a batch uses
        "deploy/tools/recover/database.c",  # runs while all daemons are stopped, and shares no query with them
    ),
    "information_schema": (
        "lib/store/schema.c",
        "lib/store/migrations.c",
        "lib/adapter/mariadb/migrate.c",  # compares table definitions to resume an interrupted migration
    ),
}


def part_of(path: str) -> str:
    """Returns the key of MAY_USE for a file: "codec", "adapter/kafka", "gateway" or "gateway/core"."""
    names = path.removeprefix("lib/").split("/")
    return "/".join(names[:2]) if names[0] == "adapter" or names[1] == "core" else names[0]


def resolve(path: str, name: str, sources: dict[str, str]) -> str | None:
    """Returns the file that `#include "name"` means in `path`.

    The include roots are lib/ and the program's folder. Other programs' folders come last, in case a CMake target adds them.
    """
    own = [os.path.dirname(path), "lib", path.split("/")[0]]
    candidates = [os.path.normpath(f"{root}/{name}") for root in [*own, ".", *PROGRAMS]]
    return next((candidate for candidate in candidates if candidate in sources), None)


def may_include(path: str, header: str) -> bool:
    user, used = part_of(path), part_of(header)
    return used in ("base", user, f"{user}/core", *MAY_USE[user].split()) or (user, header) in EXCEPTIONS


def check_file(path: str, sources: dict[str, str], headers: list[str]) -> Iterator[str]:
    """Yields the problems of one file, and appends the project's headers that it includes to `headers`."""
    for bracket, name in re.findall(r'^\s*#\s*include ([<"])([^>"]+)', sources[path], re.MULTILINE):
        for prefix, places in THIRD_PARTY.items():
            if name.startswith(prefix) and not path.startswith(places):
                yield f"{path}: only {', '.join(places)} may include {name}"
        if bracket == "<" or name.startswith(GENERATED):
            continue
        header = resolve(path, name, sources)
        if header is None:
            yield f"{path}: {name} is not a header of this project"
            continue
        headers.append(header)
        if header in LIBCURL_HEADERS and not path.startswith(THIRD_PARTY["curl/"]):
            yield f"{path}: {header} exposes libcurl; use adapter/curl/client.h"
        if not may_include(path, header):
            yield f"{path}: '{part_of(path)}' may not include {header} (see MAY_USE and ARCHITECTURE.md)"
        for adapter, places in KEY_ADAPTERS.items():
            if header.startswith(adapter) and not path.startswith(places):
                yield f"{path}: only {', '.join(places)} may include {header}"
    for one, other in NEVER_TOGETHER:
        if any(h.startswith(one) for h in headers) and any(h.startswith(other) for h in headers):
            yield f"{path}: no file may include both {one} and {other}"


def check_sql(path: str, source: str) -> Iterator[str]:
    """Yields a problem for each table of SQL_PLACES that the file's strings use outside the places listed there."""
    joined = re.sub(r'"[\s\\]*"', "", source)  # a statement can span adjacent literals
    for tables, places in SQL_PLACES.items():
        found = re.search(rf"\b(?:FROM|JOIN|INTO|UPDATE)\s+`?({tables})\b", joined)
        if found and not path.startswith(places):
            yield f"{path}: only {', '.join(places)} may hold SQL for {found[1]}"


def module_of(path: str) -> str:
    """Returns the name that x.c and x.h share: their path without the extension."""
    return os.path.splitext(path)[0]


def check_acyclic(graph: dict[str, set[str]], what: str) -> Iterator[str]:
    """Yields a problem that names one cycle, if the graph has any."""
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as cycle:
        yield f"include cycle between {what}: " + " -> ".join(reversed(cycle.args[1]))


def find_problems(sources: dict[str, str]) -> list[str]:
    problems: list[str] = []
    parts: dict[str, set[str]] = {}
    modules: dict[str, dict[str, set[str]]] = {program: {} for program in PROGRAMS}
    for path in sources:
        if part_of(path) not in MAY_USE:
            problems.append(f"{path}: add '{part_of(path)}' to MAY_USE and to ARCHITECTURE.md")
            continue
        headers: list[str] = []
        problems += check_file(path, sources, headers)
        problems += check_sql(path, sources[path])
        parts.setdefault(part_of(path), set()).update({part_of(h) for h in headers} - {part_of(path)})
        if (program := path.split("/")[0]) in PROGRAMS:
            modules[program].setdefault(module_of(path), set()).update({module_of(h) for h in headers} - {module_of(path)})
    problems += check_acyclic(parts, "parts")
    for graph in modules.values():
        problems += check_acyclic(graph, "modules")
    return problems


def missed_violations() -> Iterator[str]:
    """Yields a problem for each known violation that this lint fails to report."""
    examples = {
        "may not include signer/options.h": {"gateway/a.c": '#include "../signer/options.h"', "signer/options.h": ""},
        "may not include signer/children.h": {"gateway/a.c": '#include "children.h"', "signer/children.h": ""},
        "may not include gateway/gateway.h": {"gateway/core/a.c": '#include "gateway.h"', "gateway/gateway.h": ""},
        "may include mysql.h": {"gateway/a.c": "#include <mysql.h>"},
        "may hold SQL for requests": {"gateway/a.c": '"SELECT 1 FROM "\n    "requests"'},
        "may hold SQL for information_schema": {"gateway/storage/a.c": '"SELECT 1 FROM information_schema.tables"'},
        "cycle between modules": {"cli/a.c": '#include "b.h"', "cli/a.h": "", "cli/b.h": '#include "a.h"'},
        "cycle between parts": {"lib/base/a.h": '#include "crypto/b.h"', "lib/crypto/b.h": '#include "base/a.h"'},
    }
    for expected, sources in examples.items():
        if not any(expected in problem for problem in find_problems(sources)):
            yield f"{Path(__file__).name} no longer reports: {expected}"


def main() -> int:
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard", "*.c", "*.h"], cwd=ROOT, capture_output=True, text=True, check=True)
    paths = [p for p in listed.stdout.splitlines() if not p.startswith(("tests/", "bench/")) and (ROOT / p).exists()]
    problems = [*find_problems({p: (ROOT / p).read_text() for p in paths}), *missed_violations()]
    print("\n".join(problems))
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
