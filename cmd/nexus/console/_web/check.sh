#!/usr/bin/env bash
# Checks the types, compares ../dist with what the sources give, and drives bin/nexus in Chromium.
set -euo pipefail
cd "$(dirname "$0")"
built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT

npm ci --prefer-offline --loglevel=error
npx tsc
node build.js "$built"
diff -rq "$built" ../dist || { echo 'the embedded console differs from its sources: run "make console"'; exit 1; }
node --test-reporter=spec test/console.test.js
