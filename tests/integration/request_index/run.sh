#!/usr/bin/env bash
# Tests the dashboard's totals and the text search index on a real MariaDB. CTest runs it; see CMakeLists.txt in this
# directory.
# SPDX-License-Identifier: Apache-2.0
set -euo pipefail
build=$1 source=$2
dir=$(mktemp -d "${TMPDIR:-/tmp}/countersign-index-XXXXXX")
cleanup() {
  "$source/deploy/dev/stack" down "$dir/stack" > /dev/null 2>&1 || true
  rm -rf "$dir"
}
trap cleanup EXIT
export COUNTERSIGN_BIN=$build/bin
"$source/deploy/dev/stack" up "$dir/stack" mariadb
# shellcheck disable=SC1091
. "$dir/stack/stack.env"
"$build/tests-bin/request_index_on_mariadb" "$COUNTERSIGN_MARIADB_SOCKET" "$source/deploy/sql"
