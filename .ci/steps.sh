# shellcheck shell=bash
# What .ci/run and .ci/long share: steps with their times, the check of skipped tests, and the totals.
#
# No setting here changes what Go compiles, so both scripts, make and a plain "go test" use one build cache.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export GOFLAGS="${GOFLAGS:-} '-toolexec=env GOGC=400'" # compilers are faster with more memory; tests must not inherit that
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
touch "$work/report" "$work/times" "$work/failed"

# step NAME COMMAND… runs a command, and notes its time and its failure for the totals.
step() {
  local name=$1 status=0
  shift
  printf '\n== %s (%ss)\n' "$name" "$SECONDS"
  TIMEFORMAT="%0R %0U %0S $name"
  { time "$@" 2>&1 | tee -a "$work/report" || status=$?; } 2>>"$work/times"
  if [ "$status" -ne 0 ]; then echo "$name" >>"$work/failed"; fi
  return "$status"
}

# need COMMAND PACKAGE… installs Debian's packages unless the command exists.
need() {
  if command -v "$1" >/dev/null; then return; fi
  { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${@:2}" >/dev/null; } ||
    { echo "$1 is missing: install it"; return 1; }
}

# go_test ARGUMENT… is "go test" with a line for each package and each skipped test. The gate runs vet in a step of its own.
go_test() { go test -vet=off -v "$@" | awk -f .ci/results.awk; }

# expected_skips prints the tests that may be skipped on this machine.
expected_skips() {
  local package test input
  while read -r package test input; do
    if [ -z "$input" ] || [ ! -e "${NEXUS_SHARED:-../shared}/$input" ]; then echo "$package $test"; fi
  done < <(grep '^[a-z]' .ci/expected-skips)
}

no_unexpected_skips() {
  local unexpected
  unexpected=$(comm -23 <(sed -n 's/^skipped: //p' "$work/report" | sort -u) <(expected_skips | sort))
  [ -z "$unexpected" ] || { printf 'skipped, but not in .ci/expected-skips ("make inputs" fetches public inputs):\n%s\n' "$unexpected"; return 1; }
}

# count PATTERN prints how many different lines of the report match.
count() { { grep -E "$1" "$work/report" || true; } | cut -f 1,2 | sort -u | wc -l | tr -d ' '; }

# finish prints the totals, and fails if a step has failed.
finish() {
  local took user system name
  printf '\n== slowest packages\n'
  awk '$1 == "ok" && $3 ~ /s$/ { printf "%6d  %s\n", $3, $2 }' "$work/report" | sort -rn | sed -n 1,15p
  printf '\n== totals (%ss)\n%6s %6s %6s  %s\n' "$SECONDS" took user system step
  while read -r took user system name; do printf '%6s %6s %6s  %s\n' "$took" "$user" "$system" "$name"; done <"$work/times"
  grep -m 30 -E '^(FAIL.*github|\s*--- FAIL|panic:|WARNING: DATA RACE)' "$work/report" || true
  printf '%s passed, %s failed, %s skipped\n' "$(count '^ok ')" "$(count '^FAIL.*github')" "$(count '^skipped: ')"
  sed 's/^/failed: /' "$work/failed"
  [ ! -s "$work/failed" ]
}
