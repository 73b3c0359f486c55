name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: golang:1.26-trixie # .ci/run installs Debian's packages, as root
      options: --init --shm-size 1g # tests wait until killed processes are reaped; Chromium needs the memory
    steps:
      - uses: actions/checkout@v4
        with:
          path: nexus
          fetch-depth: 0 # earlier releases are built from the history
          persist-credentials: false

      - name: Fetch the public inputs
        run: |
          fetch() { # REPOSITORY COMMIT DIRECTORY TARGET
            git clone --quiet "https://github.com/$1" "sources/$1"
            git -C "sources/$1" checkout --quiet "$2"
            cp -r "sources/$1/$3" "shared/$4"
          }
          mkdir -p shared/data
          fetch opencypher/openCypher 677cbafabb8c3c5eed458fd3b1ec0daec8d67d23 tck tck
          fetch ldbc/ldbc_graphalytics 7b8bde7 graphalytics-validation/src/main/resources/validation-graphs data/graphalytics
          fetch neo4j-graph-examples/northwind 47c5b5048cdaec3872f4fa08eb76d673f31721ca import data/northwind

      - name: Expect skips where inputs are not published
        run: |
          cat >>nexus/.ci/expected-skips <<END
          api/bolt TestPrograms
          scripts/test/upgrade TestCompat/a90bc24
          scripts/test/upgrade TestCompat/6e0b9c8
          scripts/test/upgrade TestCompat/c4860037
          END

      - run: nexus/.ci/run
