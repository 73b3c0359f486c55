name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command: [run, long race, long system, long models, long thresholds, long planted, long upgrade, long neo4j, long platforms]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: golang:1.27-trixie # the scripts install Debian's packages, as root
      options: --init --shm-size 1g # tests wait until killed processes are reaped; Chromium needs the memory
    defaults:
      run:
        working-directory: nexus
    steps:
      - uses: actions/checkout@v4
        with:
          path: nexus
          fetch-depth: 0 # the upgrade tests build earlier releases from the history
          persist-credentials: false
      - run: make inputs
      - run: .ci/${{ matrix.command }}

  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    container:
      image: golang:1.27-trixie
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: go run golang.org/x/vuln/cmd/govulncheck@latest ./...
