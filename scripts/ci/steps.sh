# Runs, times and counts the steps of .ci/run, one at a time. Each prints its output when it has ended.
# shellcheck shell=bash

DEADLINE=5280 # seconds until all remaining steps fail
scratch="$(mktemp -d)"
export TMPDIR="$scratch/tmp" # collects what tests leave behind after a failure
mkdir "$TMPDIR"
: >"$scratch/results"

running="" # the process of the current step
trap '[ -z "$running" ] || kill -TERM "$running" 2>/dev/null; wait; exit 130' INT TERM

# limited LOG SECONDS COMMAND...: runs the command in its own process group, which ends with it.
limited() {
  local log="$1"
  local seconds="$2"
  local left=$((DEADLINE - SECONDS))
  local status
  shift 2
  [ "$left" -lt "$seconds" ] && seconds=$((left > 1 ? left : 1))
  # Bash runs a trap during `wait`, but not during a command in the foreground.
  timeout --kill-after=15 "$seconds" "$@" >"$log" 2>&1 &
  running=$!
  wait "$running"
  status=$?
  kill -KILL -- "-$running" 2>/dev/null
  running=""
  [ "$status" -eq 124 ] && echo "timed out after $seconds s" >>"$log"
  return "$status"
}

# record NAME LOG FROM PASSED FAILED
record() {
  local took=$((SECONDS - $3))
  echo "=== $1"
  cat "$2"
  echo "--- $1: $4 passed, $5 failed, $took s"
  printf '%s\t%s\t%s\t%s\n' "$1" "$took" "$4" "$5" >>"$scratch/results"
}

# check NAME SECONDS COMMAND...: counts as one.
check() {
  local name="$1" from=$SECONDS log
  shift
  log="$(mktemp -p "$scratch")"
  if limited "$log" "$@"; then record "$name" "$log" "$from" 1 0; else record "$name" "$log" "$from" 0 1; fi
}

# suite NAME SECONDS COMMAND: runs Vitest and counts each test, a skipped one as failed. The command must accept reporters as its last arguments.
suite() {
  local from=$SECONDS log passed=0 failed=0 skipped=0 status
  log="$(mktemp -p "$scratch")"
  limited "$log" "$2" bash -c "$3 --reporter=default --reporter=json --outputFile.json='$log.json'"
  status=$?
  [ -f "$log.json" ] && read -r passed failed skipped <<<"$(node_modules/.bin/node scripts/ci/count.ts "$log.json")"
  failed=$((failed + skipped))
  if [ "$failed" -eq 0 ] && { [ "$status" -ne 0 ] || [ "$passed" -eq 0 ]; }; then failed=1; fi
  record "$1" "$log" "$from" "$passed" "$failed"
}

# Prints the times and the totals. Fails if a step has failed, and then keeps the logs.
summarize() {
  awk -F '\t' -v total="$SECONDS" -v logs="$scratch" '
    BEGIN { printf "=== %-28s %8s\n", "STEP", "SECONDS" }
    { printf "    %-28s %8d%s\n", $1, $2, $4 ? "  FAILED" : ""; passed += $3; failed += $4 }
    END {
      printf "=== %d s\n", total
      if (failed) print "reports and logs: " logs
      printf "%d passed, %d failed\n", passed, failed
      exit failed > 0
    }' "$scratch/results" && rm -rf "$scratch"
}
