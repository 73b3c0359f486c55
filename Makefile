# Nexus: the project's targets. `make check` is the gate, which must pass before a change lands; .ci/long has the longer tests.
GO ?= go
# A recipe fails if any command of a pipeline does. The make of macOS does not know .SHELLFLAGS.
SHELL := /usr/bin/env bash -o pipefail

# The suites in full size draw new cases in each run, unless NEXUS_SEED repeats one.
NEW_SEED = NEXUS_SEED=$${NEXUS_SEED:-$$((RANDOM << 15 | RANDOM))}

.PHONY: build test check lint bench cells chaos planted kit fuzz audit cover mcp-conformance mcp-clients cost upgrade

build: ## the one binary
	CGO_ENABLED=0 $(GO) build -trimpath -ldflags='-s -w' -o bin/nexus ./cmd/nexus

.PHONY: dist dist-check
dist: ## archives, Debian packages, bills of materials and checksums in bin/dist; TARGETS=linux/amd64,… VERSION=1.2.3
	$(GO) run ./scripts/dist -targets '$(TARGETS)' -version '$(VERSION)'

dist-check: ## after dist, as root: the linters, the image in Podman, and the package under systemd
	scripts/dist/check.sh bin/dist

.PHONY: containers
containers: build ## as root: the Helm chart against a real API server and compose.yaml, with the containers in namespaces; ONLY=chart or compose
	$(GO) run ./scripts/dist/containers -nexus bin/nexus -only '$(ONLY)' -servicemonitor-crd '$(SERVICEMONITOR_CRD)'

test: ## the README's test command
	$(GO) test ./...

.PHONY: inputs
inputs: ## fetches the openCypher TCK and the other public inputs of the tests into ../shared
	scripts/test/inputs.sh

.PHONY: system
system: ## the suites with processes, which have the build tag "system"
	.ci/long system

.PHONY: quick
quick: ## the product's packages and the checks of structure, with tests in their small sizes
	GOGC=400 $(GO) test -short -vet=off -p 6 -exec 'env -u GOGC' $$($(GO) list ./... | grep -v /scripts/) ./scripts/test/lint ./scripts/test/manual

lint: ## the static checks of the gate
	.ci/run static

check: ## the gate, as CI runs it
	.ci/run

.PHONY: virtual
virtual: ## the scenarios in virtual time in full size, and the whole simulation under the race detector
	$(NEW_SEED) NEXUS_FULL=1 $(GO) test -count=1 -timeout 30m -v ./scripts/test/virtual
	NEXUS_FULL=1 $(GO) test -race -timeout 60m ./scripts/test/simulation

WEB := cmd/nexus/console/_web
.PHONY: console console-check console-screenshots console-bench
console: ## the console's embedded files, from their sources; needs npm
	cd $(WEB) && npm ci --prefer-offline && npm run format && npx tsc && rm -rf ../dist && node build.js

console-check: build ## the embedded files against their sources, and the console in Chromium
	$(WEB)/check.sh
	cd $(WEB) && test/run.sh test/*.test.*

console-screenshots: ## the same, and it renews the pictures in docs/console
	SCREENSHOTS=$(CURDIR)/docs/console $(MAKE) console-check

console-bench: build ## the console's frame rates with 5 000 nodes, a million rows and 100 000 tenants
	cd $(WEB) && npm ci --prefer-offline && test/run.sh test/measure.js

.PHONY: reference
reference: ## rewrites docs/reference from the routes, functions and procedures in the code
	NEXUS_REWRITE=1 $(GO) test -count=1 -run '^TestReferencePage_' ./api/rest ./graph/cypher

kit: ## the openCypher TCK, totals by category; needs "make inputs"
	$(GO) test ./graph/cypher/tck -run 'TestKit' -v | tail -60

.PHONY: differential
differential: ## generated queries under every kind of plan, and against the binary of 6e0b9c8; NEXUS_SEED draws others
	NEXUS_FULL=1 NEXUS_NEIGHBOUR=6e0b9c8bf14b $(GO) test -tags system -count=1 -timeout 90m -v ./graph/cypher/internal/differential

.PHONY: simulate
MINUTES ?= 10
simulate: ## the simulation with new seeds, for MINUTES; docs/CONTRIBUTING.md has the FLAGS
	$(GO) test -c -o bin/simulate ./scripts/test/simulation
	bin/simulate -minutes $(MINUTES) $(FLAGS)

.PHONY: budgets
budgets: ## rewrites the counts in scripts/test/budget/budgets.txt that have left their tolerance
	NEXUS_BUDGETS=$(CURDIR)/scripts/test/budget/budgets.txt $(GO) test -count=1 -p 1 -run '^TestBudgets_' ./scripts/test/budget ./scripts/bench/shapes

planted: ## every planted bug, and the test that catches it
	.ci/long planted

cells: ## cells in full size: moves under load, and with a fault at every step; what requests cost; a simulation of 1 000 cells
	$(NEW_SEED) NEXUS_FULL=1 $(GO) test -tags system -count=1 -p 1 -timeout 60m -v ./tenancy ./scripts/test/virtual ./scripts/test/chaos ./api/cells -run '^TestCells|^TestResidence'

chaos: ## whole-product checks in full size: kills, histories, isolation, lanes; then planted bugs caught from outside; not those of cells and faults
	$(NEW_SEED) NEXUS_FULL=1 NEXUS_PLANTED=1 $(GO) test -tags system -count=1 -p 1 -timeout 90m -v ./scripts/test/chaos ./scripts/test/isolation -skip '^TestCells|^TestHosts_'

.PHONY: amplify
amplify: ## every function and procedure with all pairs of amplifying arguments, against its charges
	NEXUS_FULL=1 $(GO) test -count=1 -timeout 60m ./graph/cypher -run '^TestAmplifying'

.PHONY: faults
faults: ## as root: nodes in network namespaces under kills, full disks, cuts and wrong clocks; the alerts in Prometheus
	$(NEW_SEED) NEXUS_FULL=1 $(GO) test -tags system -count=1 -timeout 0 -v ./scripts/test/chaos -run '^TestHosts_'

.PHONY: offsite
offsite: build ## scheduled backups into SeaweedFS under kills and an outage, then a restore from the bucket alone; needs weed, rclone, curl and jq
	scripts/test/offsite/check.sh bin/nexus

.PHONY: scale
scale: ## many tenants on three nodes: events that concern them all, an idle cluster, more data than memory
	$(NEW_SEED) NEXUS_FULL=1 $(GO) test -tags system -count=1 -timeout 90m -v ./scripts/bench/scale -skip '^TestLargeDatabase$$'

.PHONY: large-database
large-database: ## a database of 3 GiB is written, loaded cold, read, backed up and sent to a new node; needs 12 GiB of memory and 25 GiB of disk
	NEXUS_FULL=1 $(GO) test -tags system -count=1 -timeout 60m -v ./scripts/bench/scale -run '^TestLargeDatabase$$'

.PHONY: import
IMPORT_SIZE ?= 5000000
import: ## an import of IMPORT_SIZE relationships is killed and resumed twice; time and memory of imports
	NEXUS_IMPORT_SIZE=$(IMPORT_SIZE) $(GO) test -tags system -count=1 -timeout 40m -v ./scripts/test/chaos -run '^TestImport$$'

.PHONY: compat
compat: ## records the data of the release COMMIT into ../shared/compat, and its log archive into the repository
	$(if $(COMMIT),,$(error name a release, as in make compat COMMIT=cf3d58e7))
	NEXUS_RECORD=1 NEXUS_NEIGHBOUR=$(COMMIT) $(GO) test -tags system -count=1 -timeout 60m -v -run '^TestRecord' ./scripts/test/upgrade

upgrade: ## a cluster goes from the release before to this one and back, under load, in full size; and opens the data of every release
	NEXUS_FULL=1 $(GO) test -tags system -count=1 -timeout 60m -v ./scripts/test/upgrade

audit: ## authorization, isolation, canaries, vulnerabilities, static analysis and a minute of each fuzz target, in one table
	$(GO) run ./scripts/test/audit

cover: ## how many statements of cluster mode the tests run, by package; fails below 95 %
	$(GO) run ./scripts/test/cover

# The suite's "latest" does not know the protocol of 2026-07-28 yet.
CONFORMANCE := bin/mcp-conformance
CONFORMANCE_PACKAGES ?= @modelcontextprotocol/conformance@0.2.0-alpha.12 @modelcontextprotocol/server-memory@2026.8.31
mcp-conformance: ## the public conformance suite for MCP against our endpoint, both eras of the protocol
	mkdir -p $(CONFORMANCE)
	npm install --prefix $(CONFORMANCE) --no-audit --no-fund --loglevel=error $(CONFORMANCE_PACKAGES)
	NEXUS_MCP_CONFORMANCE=$(CURDIR)/$(CONFORMANCE) $(GO) test ./mcp -count=1 -timeout 10m -v -run '^(TestConformance|TestMemory_RecordIsTrue)$$'

.PHONY: clients manual
CLIENTS ?= $(CURDIR)/bin/clients
# openapi-typescript needs TypeScript 5, and @neo4j/graphql needs graphql 16.
CLIENTS_PACKAGES := @hivehub/nexus-sdk@2.1.0 openapi-typescript@7 openapi-fetch@0 typescript@5 @types/node@26 @seriousme/openapi-schema-validator@2 \
	neo4j-driver@6.3.2 @neo4j/graphql@7.6.9 graphql@16.16.0 @langchain/community@1.1.29 @langchain/core@1.5.7
PYTHON_DRIVER := 6.4.1
CLIENTS_PYTHON := $(CLIENTS)/python-$(PYTHON_DRIVER)
$(CLIENTS_PYTHON):
	{ python3 -m venv $@ && $@/bin/pip install neo4j==$(PYTHON_DRIVER) pytest; } || { rm -rf $@; exit 1; }

clients: $(CLIENTS_PYTHON) ## the npm SDK, a client generated from /openapi.json, and Neo4j's drivers and libraries, against a follower; HiveHub's SDK against nexus hub
	mkdir -p $(CLIENTS)
	npm install --prefix $(CLIENTS) --legacy-peer-deps --ignore-scripts --no-audit --no-fund --loglevel=error $(CLIENTS_PACKAGES)
	NEXUS_CLIENTS=$(CLIENTS) PATH="$(CLIENTS_PYTHON)/bin:$$PATH" $(GO) test -tags system ./scripts/test/clients -count=1 -v

MCP_CLIENTS ?= $(CURDIR)/bin/mcp-clients
mcp-clients: ## the programs of docs/MEMORY.md with their libraries from npm and a scripted model
	mkdir -p $(MCP_CLIENTS)
	npm install --prefix $(MCP_CLIENTS) --no-audit --no-fund --loglevel=error @modelcontextprotocol/sdk@1 @anthropic-ai/sdk@1 openai@7 \
		@langchain/core@1 @langchain/langgraph@1 @langchain/openai@1 @langchain/mcp-adapters@2
	NEXUS_MCP_CLIENTS=$(MCP_CLIENTS) $(GO) test ./mcp -count=1 -v -run '^TestManual_Clients$$'

manual: $(CLIENTS_PYTHON) ## the commands of README.md and docs/, as they are written; PAGE=HTTP for one page
	mkdir -p $(CLIENTS)
	npm install --prefix $(CLIENTS) --ignore-scripts --no-audit --no-fund --loglevel=error $$(grep -om1 '@modelcontextprotocol/inspector@[0-9.]*' docs/MCP.md)
	NEXUS_MANUAL=$(CLIENTS) PATH="$(CLIENTS_PYTHON)/bin:$$PATH" $(GO) test ./scripts/test/manual -count=1 -timeout 60m -v -run 'TestPages/$(PAGE)'

bench: ## Nexus beside its peers on this machine; docs/BENCHMARKS.md tells more
	$(GO) run ./scripts/bench peers,searches,growth $(FLAGS)

.PHONY: figures
figures: ## runs every suite of benchmarks, and rewrites the tables of the README and docs/BENCHMARKS.md; ONLY=peers,… FLAGS='-falkordb DIR -kuzu DIR -ladybug DIR'
	$(GO) run ./scripts/bench figures -only '$(ONLY)' $(FLAGS)

cost: ## what safety costs: admission, cluster mode, quotas, audit and tenants, with and without, side by side
	$(GO) run ./scripts/bench cost $(FLAGS)

FUZZTIME ?= 30s
fuzz: ## every fuzz target for FUZZTIME, or longer if its corpus takes all of that
	$(GO) run ./scripts/test/audit -only fuzz -fuzz $(FUZZTIME)
