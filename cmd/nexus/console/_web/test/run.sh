#!/usr/bin/env bash
# Runs the named files of this directory one after another, since they use the same ports. Node 20 cannot read TypeScript, so
# esbuild translates them first, to a place from which the packages are found.
set -euo pipefail
cd "$(dirname "$0")/.."
built=$(mktemp -d -p node_modules .tests.XXXXXX)
trap 'rm -rf "$built"' EXIT

npx esbuild "$@" --bundle --platform=node --format=esm --packages=external --sourcemap=inline --log-level=warning \
  --out-extension:.js=.mjs --outdir="$built"
status=0
for file in "$built"/*.mjs; do
  node --enable-source-maps --test-reporter=spec "$file" || status=1
done
exit $status
