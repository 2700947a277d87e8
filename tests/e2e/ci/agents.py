"""Tests the command-line client as a build agent gets it: from the .deb, the tarball and a git URL. Nothing is
installed on this machine.
Run one scenario with `ctest -R e2e_NAME`.
SPDX-License-Identifier: Apache-2.0"""
import json
import os
import pathlib
import re
import shutil
import subprocess

from api.accounts import PASSWORD, person
from world import ENV, ORG, ROOT, TMP, URL, check, osslsigncode_accepts, run_scenario, unique_pe

BUILD = os.environ["COUNTERSIGN_BUILD"]
LIBRARIES = {"libc6", "libcurl4", "libjansson4", "libsodium23", "libssl3", "libuuid1", "zlib1g"}
SHARED = ("man/man1/countersign.1.gz", "man/man1/countersign-submit.1.gz", "bash-completion/completions/countersign", "zsh/vendor-completions/_countersign",
          "fish/vendor_completions.d/countersign.fish", "powershell/Modules/Countersign/Countersign.psd1", "doc/countersign/copyright")


def run(*command, code=0, **more):
    p = subprocess.run(command, capture_output=True, text=True, timeout=280, check=False, **more)
    check(p.returncode == code, f"{command}: exit {p.returncode}\n{p.stdout[-3000:]}{p.stderr[-3000:]}")
    return p.stdout + p.stderr


def agent(prefix):
    """countersign for somebody with an empty home directory, and nothing in the environment."""
    home = pathlib.Path(f"{prefix}-home")
    home.mkdir()
    env = {"HOME": str(home), "PATH": f"{prefix}/bin"}
    return home, lambda *args, **more: run("countersign", *args, env=env, cwd=home, **more)


def signs(prefix):
    check(os.listdir(f"{prefix}/bin") == ["countersign"], os.listdir(f"{prefix}/bin"))
    missing = [name for name in SHARED if not os.path.isfile(f"{prefix}/share/{name}")]
    check(not missing, f"{prefix} lacks {missing}")
    home, countersign = agent(prefix)
    countersign("login", "--url", f"{URL}/Api", "--with-token", "--project", "hello", "--policy", "test-signing", input=ENV["COUNTERSIGN_TOKEN"])
    check((home / ".local/state/countersign/session.json").stat().st_mode & 0o777 == 0o600, "others may read the token")
    (home / "a.exe").write_bytes(unique_pe())
    countersign("submit", "a.exe", "-o", "signed.exe")
    osslsigncode_accepts((home / "signed.exe").read_bytes())
    if not re.search("lib[at]san", run("ldd", f"{prefix}/bin/countersign")):  # a foreign program has no sanitizer to load it with
        keys = run("pkcs11-tool", "--module", f"{prefix}/lib/pkcs11/countersign-pkcs11.so", "--list-objects", env=ENV)
        check("hello/test-signing" in keys, keys)
    check("needs countersign-admin" in countersign("audit", "verify", code=64), "what the package has not")
    return countersign


def signs_from_its_packages():
    """Each signs with a token that login kept; beside it a developer has a profile with a session."""
    run("cpack", "-B", f"{TMP}/packages", cwd=BUILD)
    [deb], [tarball] = (list(pathlib.Path(TMP, "packages").glob(pattern)) for pattern in ("*.deb", "*.tar.gz"))
    depends = set(re.findall(r"(?:^|, )([a-z][\w.+-]+)", run("dpkg-deb", "--field", deb, "Depends")))
    check({d for d in depends if not re.match("lib(a|ub|t)san", d)} == LIBRARIES, f"the .deb depends on {depends}")
    run("dpkg-deb", "--extract", deb, f"{TMP}/deb")
    signs(f"{TMP}/deb/usr")
    os.mkdir(f"{TMP}/tarball")
    run("tar", "-xzf", tarball, "-C", f"{TMP}/tarball", "--strip-components=1")
    countersign = signs(f"{TMP}/tarball")

    slug, address, _ = person()
    countersign("login", "--profile", "me", "--url", URL, "--address", address, input=f"{PASSWORD}\n")
    check(countersign("whoami", "--profile", "me").startswith(slug) and "\n  API token: " in countersign("whoami"), "two profiles at one gateway")
    countersign("logout", "--profile", "me")
    countersign("whoami", "--profile", "me", code=64)
    countersign("login", "--profile", "wrong", "--url", URL, "--with-token", input="cst_nonsense\n", code=5)
    listed = [(p["name"], p["credential"], p["organizationId"]) for p in json.loads(countersign("profiles", "--json"))["profiles"]]
    check(listed == [("default", "token", ORG), ("me", "none", ORG)], listed)


def only_modules(*names):
    """An environment in which pkg-config knows these, and what they need."""
    folder = pathlib.Path(TMP, "pkgconfig")
    folder.mkdir()
    todo = list(names)
    while todo:
        name = todo.pop()
        if not (folder / f"{name}.pc").exists():
            shutil.copy(f"{run('pkg-config', '--variable=pcfiledir', name).strip()}/{name}.pc", folder)
            todo += [line.split()[0] for what in ("requires", "requires-private") for line in run("pkg-config", f"--print-{what}", name).splitlines()]
    return os.environ | {"PKG_CONFIG_LIBDIR": str(folder), "PKG_CONFIG_PATH": ""}


def builds_without_the_servers():
    """The last commit, by the commands of docs/how-to/ci/build-agents.md, where the servers' libraries are not found."""
    env = only_modules("libcrypto", "libcurl", "jansson", "p11-kit-1", "libsodium", "uuid", "zlib")
    run("git", "clone", f"file://{ROOT}", f"{TMP}/countersign")
    check("-DCS_CLI_ONLY=ON" in run("cmake", "-B", "whole", cwd=f"{TMP}/countersign", env=env, code=1), "a whole build does not say what else there is")
    commands = re.findall(r"^cmake .*?(?= +#|$)", pathlib.Path(ROOT, "docs/how-to/ci/build-agents.md").read_text(), re.MULTILINE)
    check(len(commands) == 4, commands)
    for command in commands:
        run(*command.replace("~/.local", f"{TMP}/prefix").split(), cwd=f"{TMP}/countersign", env=env)
    build = pathlib.Path(TMP, "countersign/build")
    read = "".join(f.read_text() for f in build.rglob("*.o.d"))
    check("curl/curl.h" in read and not re.search("protobuf|rdkafka|cmocka|libxml|yaml|mariadb|hiredis|gnutls|unistr|uninorm|idn2|seccomp", read), "it includes a header of the servers")
    check(len(list(build.glob("packages/countersign*"))) == 2, "a .deb and a tarball")
    signs(f"{TMP}/prefix")


if __name__ == "__main__":
    run_scenario(globals())
