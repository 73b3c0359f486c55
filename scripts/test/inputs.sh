#!/usr/bin/env bash
# Fetches the public inputs of the tests, at pinned commits, into NEXUS_SHARED or into ../shared beside the repository. It needs
# Git and a network, and leaves an input that is there as it is. docs/CONTRIBUTING.md says which tests read them.
set -euo pipefail
shared=${NEXUS_SHARED:-$(cd "$(dirname "$0")/../../.." && pwd)/shared}
work=
trap 'rm -rf "$work"' EXIT

# fetch REPOSITORY COMMIT DIRECTORY TARGET copies a directory of a repository on GitHub. An interrupted run leaves no partial input.
fetch() {
  local target=$shared/$4
  if [ -e "$target" ]; then
    echo "$target is there"
    return
  fi
  mkdir -p "$(dirname "$target")"
  work=$(mktemp -d "$shared/.fetch.XXXXXX")
  git init --quiet "$work"
  git -C "$work" fetch --quiet --depth 1 "https://github.com/$1" "$2"
  git -C "$work" -c core.autocrlf=false checkout --quiet FETCH_HEAD -- "$3"
  mv "$work/$3" "$target"
  rm -rf "$work"
  echo "$target: $3 of $1 at $2"
}

fetch opencypher/openCypher 677cbafabb8c3c5eed458fd3b1ec0daec8d67d23 tck tck
fetch ldbc/ldbc_graphalytics 7b8bde76cf7aab5e90b25ecd4b38829e2f98b292 graphalytics-validation/src/main/resources/validation-graphs data/graphalytics
fetch neo4j-graph-examples/northwind 47c5b5048cdaec3872f4fa08eb76d673f31721ca import data/northwind
