#!/usr/bin/env bash
# Tests the scheduler's transactions on a private MariaDB, and its restores from a private Kafka. CTest runs it; see
# CMakeLists.txt in this directory.
# SPDX-License-Identifier: Apache-2.0
set -euo pipefail
build=$1 source=$2
dir=$(mktemp -d "${TMPDIR:-/tmp}/countersign-scheduler-XXXXXX")
cleanup() {
  "$source/deploy/dev/stack" down "$dir/stack" > /dev/null 2>&1 || true
  rm -rf "$dir"
}
trap cleanup EXIT
export COUNTERSIGN_BIN=$build/bin COUNTERSIGN_DEPS=${COUNTERSIGN_DEPS:-$source/.run/deps}
"$source/deploy/dev/stack" up "$dir/stack" mariadb kafka
# shellcheck disable=SC1091
. "$dir/stack/stack.env"
"$build/tests-bin/scheduler_on_mariadb" "$COUNTERSIGN_MARIADB_SOCKET" "$source/deploy/sql" "$dir" "$COUNTERSIGN_KAFKA"
