#!/usr/bin/env bash
# Tests, on a real Kafka, an audit log directory that is lost, replaced by an older copy, or replaced by copies made
# while the auditor was writing. The log must not fork, `rebuild` must produce the same files, and the auditor must
# continue. Then cs.audit rejects writes for a while, and finally a different Kafka cluster answers. CTest runs it;
# see CMakeLists.txt in this directory.
# SPDX-License-Identifier: Apache-2.0
set -euo pipefail
build=$1 source=$2
dir=$(mktemp -d "${TMPDIR:-/tmp}/countersign-restore-XXXXXX")
bin=$build/bin
export COUNTERSIGN_BIN=$bin COUNTERSIGN_DEPS=${COUNTERSIGN_DEPS:-$source/.run/deps}
auditor='' publisher=''
cleanup() {
  [ -z "$auditor" ] || kill -9 "$auditor" 2> /dev/null || true
  [ -z "$publisher" ] || kill -9 "$publisher" 2> /dev/null || true
  "$source/deploy/dev/stack" down "$dir/stack" > /dev/null 2>&1 || true
  rm -rf "$dir"
}
trap cleanup EXIT
fail() { printf 'FAILED: %s\n' "$*"; tail -n 20 "$dir/auditor.log" || true; exit 1; }
pause() { read -rt "$1" <> <(:) || true; }
await() { # WHAT SECONDS COMMAND...
  local what=$1 end=$((SECONDS + $2))
  shift 2
  until "$@"; do [ $SECONDS -lt $end ] || fail "$what"; pause 0.1; done
}

"$source/deploy/dev/stack" up "$dir/stack" kafka
# shellcheck disable=SC1091
. "$dir/stack/stack.env"
kafka=$COUNTERSIGN_KAFKA
unset COUNTERSIGN_KAFKA # the daemon would take it for an option
topics() { "$bin/countersign-topics" apply --kafka.bootstrap "$kafka" --topics.development true --topics.file "$source/deploy/kafka/topics.yaml" > "$dir/topics.log"; }
topics
mkdir -p "$dir/blobs"
shares=9
"$build/tests-bin/audit_publish_stories" "$dir" "$kafka" 45 "$dir/go" $shares > "$dir/publisher.log" 2>&1 &
publisher=$!
await "the trust files" 30 test -f "$dir/registry.bin"

command=("$bin/countersign-auditor" --kafka.bootstrap "$kafka" --trust.root "$dir/root.pub" --trust.registry "$dir/registry.bin" --service.key "$dir/auditor.key"
  --blob.directory "$dir/blobs" --log.directory "$dir/log")
run_auditor() { "${command[@]}" >> "$dir/auditor.log" 2>&1 & auditor=$!; }
stop_auditor() { kill -TERM "$auditor"; wait "$auditor" || fail "the drain's status is $?"; auditor=''; }
size() { sed -n 2p "$dir/log/checkpoint" 2> /dev/null || echo 0; }
kept() { sed -n 's/^size //p' "$dir/log/state"; }
grown() { [ "$(size)" -gt "$1" ]; }
quiet() { # everything that was published is in the log: a share is 100 records or more, and takes a second
  local before
  before=$(size)
  pause 2
  [ "$(size)" = "$before" ] && [ "$(kept)" = "$before" ]
}
more() { # the next share, logged
  local before
  before=$(size)
  printf . >> "$dir/go"
  await "the log grows" 60 grown "$((before + 50))"
  await "the log is quiet" 60 quiet
}
verified() { "$bin/countersign" audit verify --log "$dir/log" --trust "$dir/root.pub" --since "$dir/since" > "$dir/verify.log" || { cat "$dir/verify.log"; fail "verify: $1"; }; }
same() { diff -r -x '*.p' -x lock -x state -x finals -x uses -x '*.tmp' "$dir/truth" "$dir/log" > "$dir/diff" || { head -n 5 "$dir/diff"; fail "$1: other files came out"; }; }
put() { rm -rf "$dir/log"; [ ! -d "$1" ] || { cp -a "$1" "$dir/log"; echo half > "$dir/log/uses.part-1"; }; } # a copy may have caught a file half written
ended() { ! kill -0 "$auditor" 2> /dev/null; }
decided() { ended || grep -q log.recognized "$dir/auditor.log"; }
refused() { # WHAT SAYS: the auditor ends, and says so; or status 1: it goes on, and the log is whole
  local status=0
  : > "$dir/auditor.log"
  run_auditor
  await "$1: the auditor does not decide" 60 decided
  if grep -q log.recognized "$dir/auditor.log"; then stop_auditor; return 1; fi
  wait "$auditor" || status=$?
  auditor=''
  if [ $status -ne 1 ] || ! grep -q "$2" "$dir/auditor.log"; then fail "$1: status $status"; fi
}

run_auditor
more
cp "$dir/log/checkpoint" "$dir/since"
stop_auditor
cp -a "$dir/log" "$dir/old"
run_auditor
printf . >> "$dir/go"
for i in 1 2 3 4 5 6; do # while it writes: files of different moments
  cp -a "$dir/log" "$dir/hot$i" 2> /dev/null || true # a file that is replaced meanwhile
  pause 0.2
done
await "the log is quiet" 60 quiet
stop_auditor
cp -a "$dir/log" "$dir/truth"

for what in nothing old hot1 hot2 hot3 hot4 hot5 hot6; do
  put "$dir/$what"
  if ! refused "$what" "countersign-auditor rebuild"; then
    case $what in hot?) ;; *) fail "$what: the auditor went on" ;; esac
    same "$what"
    echo "$what: had everything"
    continue
  fi
  said=$(grep -oE 'auditor\.(behind|damaged|forked)' "$dir/auditor.log" | head -n 1)
  "${command[@]}" rebuild > "$dir/rebuild.log" 2>&1 || { cat "$dir/rebuild.log"; fail "$what: rebuild"; }
  same "$what"
  verified "$what"
  echo "$what: $said; $(head -n 1 "$dir/rebuild.log")"
  case $what in nothing | old | hot1) ;; *) continue ;; esac
  run_auditor
  more
  verified "$what, continued"
  stop_auditor
  rm -rf "$dir/truth"
  cp -a "$dir/log" "$dir/truth"
done
"$bin/countersign" audit replay --log "$dir/log" --trust "$dir/root.pub" --kafka "$kafka" > "$dir/verify.log" || { cat "$dir/verify.log"; fail "replay"; }

# Evidence that the artifact store has forgotten is named.
mv "$dir/blobs/evidence" "$dir/lost"
put "$dir/nothing"
"${command[@]}" rebuild > "$dir/rebuild.log"
grep -q "^missing: evidence/" "$dir/rebuild.log" || { cat "$dir/rebuild.log"; fail "the missing evidence is not named"; }
mv "$dir/lost" "$dir/blobs/evidence"

# cs.audit takes nothing: the checkpoint waits for it, and then goes without it.
limit() { java -cp "$COUNTERSIGN_DEPS/kafka/*" kafka.admin.ConfigCommand --bootstrap-server "$kafka" --entity-type topics --entity-name cs.audit --alter "$@" > "$dir/limit.log" 2>&1 || { cat "$dir/limit.log"; fail "the topic's setting"; }; }
limit --add-config max.message.bytes=100
run_auditor
before=$(size)
printf . >> "$dir/go"
ahead() { [ "$(kept)" -gt "$(size)" ]; }
await "new leaves" 60 ahead
pause 3
[ "$(size)" = "$before" ] || fail "a checkpoint was published before cs.audit had its leaves"
await "a checkpoint without cs.audit" 60 grown "$before"
grep -q checkpoint.alone "$dir/auditor.log" || fail "nothing is said about the checkpoint"
limit --delete-config max.message.bytes
republished() { [ "$(sed -n 's/^republished //p' "$dir/log/state")" = "$(kept)" ]; }
await "the leaves on cs.audit" 90 republished
stop_auditor

# Another Kafka under the same address is not read.
kill "$publisher" 2> /dev/null || true
"$source/deploy/dev/stack" down "$dir/stack"
rm -rf "$dir/stack/kafka" "$dir/stack/kafka.cluster"
"$source/deploy/dev/stack" up "$dir/stack" kafka
topics
refused "another Kafka" kafka.replaced || fail "another Kafka was read"
grep -q countersign-recover "$dir/auditor.log" || fail "it does not say what to do"
echo PASS
