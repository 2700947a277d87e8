#!/usr/bin/env bash
# Starts a private server and runs the tests that use it. The tests receive a script with which they can stop and
# restart the server. CTest runs it; see CMakeLists.txt in this directory.
# SPDX-License-Identifier: Apache-2.0
set -euo pipefail
build=$1 source=$2 server=$3 program=${4:-ports_on_$3}
dir=$(mktemp -d "${TMPDIR:-/tmp}/countersign-ports-XXXXXX")
cleanup() {
  "$source/deploy/dev/stack" down "$dir/stack" > /dev/null 2>&1 || true
  rm -rf "$dir"
}
trap cleanup EXIT
export COUNTERSIGN_BIN=$build/bin COUNTERSIGN_DEPS=${COUNTERSIGN_DEPS:-$source/.run/deps}
"$source/deploy/dev/stack" up "$dir/stack" "$server"
# shellcheck disable=SC1091
. "$dir/stack/stack.env"
cat > "$dir/server" <<S
#!/bin/sh
# kill | up | freeze | thaw
pid=\$(cat "$dir/stack/pids/$server" 2> /dev/null)
if [ "\$1" = kill ]; then kill -9 "\$pid"; while kill -0 "\$pid" 2> /dev/null && ! grep -q ' Z ' "/proc/\$pid/stat"; do :; done; exit 0; fi
if [ "\$1" = freeze ]; then exec kill -STOP "\$pid"; fi
if [ "\$1" = thaw ]; then exec kill -CONT "\$pid"; fi
exec "$source/deploy/dev/stack" up "$dir/stack" "$server"
S
chmod +x "$dir/server"
case $server in
  kafka) exec_args=("$COUNTERSIGN_KAFKA") ;;
  mariadb) exec_args=("$COUNTERSIGN_MARIADB_SOCKET") ;;
esac
"$build/tests-bin/$program" "${exec_args[@]}" "$dir/server"
