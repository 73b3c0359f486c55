#!/usr/bin/env bash
# Records the data directory of a release for TestRun_OpensTheDataOfEveryRelease: record.sh BINARY COMMIT PORT.
# It needs curl and GNU tar. An archive is never rewritten. Its keys belong to no other node.
set -euo pipefail -o noclobber
binary=$1 archive=$(dirname "$0")/$2.tar.gz address=127.0.0.1:$3
data=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null || true; rm -rf "$data"' EXIT

query() { curl -fsS -o /dev/null "http://$address/cypher" -d "{\"query\": \"$1\"}" "${@:2}"; }
start() {
  "$binary" serve --mode standalone --auth.required=false --data_dir "$data" --http.listen "$address" &
  query 'RETURN 1' --retry 60 --retry-delay 1 --retry-all-errors
}

# A clean stop leaves these writes in the store.
start
query 'CREATE CONSTRAINT one FOR (p:Person) REQUIRE p.id IS UNIQUE'
query 'CREATE INDEX by_name FOR (p:Person) ON (p.name)'
query "UNWIND range(1, 100) AS i CREATE (:Person {id: i, name: 'person ' + i})"
query 'MATCH (p:Person), (q:Person {id: p.id + 1}) CREATE (p)-[:KNOWS {since: p.id}]->(q)'
query "CREATE (:Value {i: 9223372036854775807, f: 0.1, b: true, s: 'é漢', l: [1, 2], d: date('2026-12-18'), du: duration('P1Y2DT3S'), p: point({x: 1.5, y: 2})})"
kill $!
wait $!

# A kill leaves these in the log.
start
query 'MATCH (p:Person {id: 100}) DETACH DELETE p'
query "MATCH (p:Person {id: 7}) SET p.name = 'renamed'"
kill -9 $!
wait $! || true

tar -C "$data" --exclude ballast --owner 0 --group 0 -cz . >"$archive" # a node makes its ballast again
