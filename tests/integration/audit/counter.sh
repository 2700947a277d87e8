#!/usr/bin/env bash
# Compares the HSM token's own counter with the audit log, on a real Kafka. Nothing happens while they agree. One
# extra signing operation raises an alarm in the service log, the metrics, /readyz and cs.quarantine, and every later
# audit finds it. CTest runs it; see CMakeLists.txt in this directory.
# SPDX-License-Identifier: Apache-2.0
set -euo pipefail
build=$1 source=$2
dir=$(mktemp -d "${TMPDIR:-/tmp}/countersign-counter-XXXXXX")
bin=$build/bin
export COUNTERSIGN_BIN=$bin COUNTERSIGN_DEPS=${COUNTERSIGN_DEPS:-$source/.run/deps}
auditor=''
cleanup() {
  [ -z "$auditor" ] || kill -9 "$auditor" 2> /dev/null || true
  "$source/deploy/dev/stack" down "$dir/stack" > /dev/null 2>&1 || true
  rm -rf "$dir"
}
trap cleanup EXIT
fail() { printf 'FAILED: %s\n' "$*"; tail -n 20 "$dir/auditor.log" || true; exit 1; }
pause() { read -rt "$1" <> <(:) || true; }

"$source/deploy/dev/stack" up "$dir/stack" kafka
# shellcheck disable=SC1091
. "$dir/stack/stack.env"
kafka=$COUNTERSIGN_KAFKA
env -u COUNTERSIGN_KAFKA "$bin/countersign-topics" apply --kafka.bootstrap "$kafka" --topics.development true --topics.file "$source/deploy/kafka/topics.yaml" > "$dir/topics.log"
mkdir -p "$dir/blobs"
echo 1000 > "$dir/count" # what it counted before this log began
port=$("$source/deploy/dev/port" "$dir/stack/ports" health)
run_auditor() {
  env -u COUNTERSIGN_KAFKA "$bin/countersign-auditor" --kafka.bootstrap "$kafka" --trust.root "$dir/root.pub" --trust.registry "$dir/registry.bin" \
    --service.key "$dir/auditor.key" --blob.directory "$dir/blobs" --log.directory "$dir/log" --health.listen "127.0.0.1:$port" \
    --auditor.use_counter "cat $dir/count" --auditor.use_counter_interval 300ms >> "$dir/auditor.log" 2>&1 &
  auditor=$!
}
metric() { curl -fsS "http://127.0.0.1:$port/metrics" 2> /dev/null | awk -v n="$1" '$1 == n { print $2 }'; }
await() { # WHAT SECONDS COMMAND...
  local what=$1 end=$((SECONDS + $2))
  shift 2
  until "$@"; do [ $SECONDS -lt $end ] || fail "$what"; pause 0.1; done
}
base_known() { grep -q "^base \* 1000 0 0 " "$dir/log/uses" 2> /dev/null; }
logged() { [ "$(metric cs_audit_size)" = "$1" ]; }
through() { grep -q "^through $1\$" "$dir/log/uses" 2> /dev/null; }
alarmed() { grep -q 'event=alarm alarm=audit.unlogged_use' "$dir/auditor.log"; }

until_go() { [ -f "$dir/registry.bin" ]; }

# The trust files come first, the auditor then reads the counter once, and only then keys are used.
"$build/tests-bin/audit_publish_stories" "$dir" "$kafka" 20 "$dir/go" > "$dir/publisher.log" 2>&1 &
publisher=$!
await "the trust files" 20 until_go
run_auditor
await "the first reading" 30 base_known
kill -TERM "$auditor"
wait "$auditor" || fail "the drain"
touch "$dir/go"
wait "$publisher" || { cat "$dir/publisher.log"; fail "the publisher"; }
total=$(sed -n 's/^published \([0-9]*\) records$/\1/p' "$dir/publisher.log")

# Twenty uses, twenty counted. The auditor is far behind when it reads the counter: that is no alarm.
echo 1020 > "$dir/count"
run_auditor
await "all records in the log" 30 logged "$total"
await "a comparison after that" 30 through "$total"
alarmed && fail "a false alarm"
curl -fsS -o "$dir/ready" "http://127.0.0.1:$port/readyz" || fail "not ready: $(curl -sS "http://127.0.0.1:$port/readyz")"
"$bin/countersign" audit verify --log "$dir/log" --trust "$dir/root.pub" > "$dir/verify.log" || { cat "$dir/verify.log"; fail "verify before"; }

# One use more: somebody else has the token.
echo 1021 > "$dir/count"
await "no alarm" 60 alarmed
[ "$(metric 'cs_audit_alarms_total{alarm="use_counter"}')" = 1 ] || fail "the metric says $(metric 'cs_audit_alarms_total{alarm="use_counter"}')"
! curl -fsS -o "$dir/ready" "http://127.0.0.1:$port/readyz" 2> /dev/null || fail "ready in spite of it"
await "the alarm is in the log" 30 logged $((total + 1))
status=0
"$bin/countersign" audit verify --json --log "$dir/log" --trust "$dir/root.pub" > "$dir/verify.log" || status=$?
[ $status -eq 2 ] || { cat "$dir/verify.log"; fail "verify: status $status"; }
grep -q '"code": "audit.unlogged_use"' "$dir/verify.log" || { cat "$dir/verify.log"; fail "verify says something else"; }
grep -q "\"leaf\": $total," "$dir/verify.log" || { cat "$dir/verify.log"; fail "verify names another leaf"; }

# It is told once, also after a death.
kill -9 "$auditor"
wait "$auditor" 2> /dev/null || true
: > "$dir/auditor.log"
run_auditor
readyz() { curl -sS "http://127.0.0.1:$port/readyz" 2> /dev/null | grep -q use_counter; }
await "it is still not ready" 30 readyz
alarmed && fail "the same use is told twice"
echo 1023 > "$dir/count"
await "no second alarm" 60 alarmed
grep -q 'uses=3 ' "$dir/auditor.log" || fail "the second alarm does not say how many"
echo PASS
