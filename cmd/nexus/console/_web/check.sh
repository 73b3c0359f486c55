#!/usr/bin/env bash
# Checks the types, lints all but the files in unlinted.txt, and compares ../dist with what the sources give.
set -euo pipefail
cd "$(dirname "$0")"
built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT

npm ci --prefer-offline --loglevel=error
npx tsc
npx tsc -p test
npx oxlint --deny-warnings --no-error-on-unmatched-pattern --ignore-path unlinted.txt .
node build.js "$built"
diff -rq "$built" ../dist || { echo 'the embedded console differs from its sources: run "make console"'; exit 1; }
