#!/usr/bin/env bash
# Runs the named files of this directory, two at a time, each with a cluster and a browser of its own. It uses the ports from
# CONSOLE_PORT - 2 to CONSOLE_PORT + 159. Node 20 cannot read TypeScript, so esbuild translates the files first, to a place from
# which the packages are found.
set -euo pipefail
cd "$(dirname "$0")/.."
built=$(mktemp -d node_modules/.tests.XXXXXX)
trap 'rm -rf "$built"' EXIT

npx esbuild "$@" --bundle --platform=node --format=esm --packages=external --sourcemap=inline --log-level=warning \
  --out-extension:.js=.mjs --outdir="$built"

# Runs each file that the other worker has not taken.
work() {
  local status=0
  for file in "$built"/*.mjs; do
    mkdir "$file.taken" 2>/dev/null || continue
    CONSOLE_PORT=$1 node --enable-source-maps --test-reporter=spec "$file" >"$file.log" 2>&1 || status=1
    cat "$file.log"
  done
  return $status
}

port=${CONSOLE_PORT:-26100}
status=0
work $((port + 100)) &
work "$port" || status=1
wait $! || status=1
exit $status
