# Common tasks. `make help` lists them, and docs/internals/testing.md describes the test tiers.
#
# Every target runs Go through scripts/go.sh, which has the build configuration.

SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := build

BIN := bin

.PHONY: help dev build test test-services test-integration test-web test-system slow check check-changed check-extended stress vet lint fmt fuzz bench deps generate sdk demo clean

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "%-18s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

dev: ## build the server, and run a development node with its data in data/dev
	scripts/go.sh build -o $(BIN)/ ./cmd/chatnode
	$(BIN)/chatnode dev --data-dir data/dev

build: ## build the server and the load generator into bin/
	scripts/go.sh build -o $(BIN)/ ./cmd/...

test: ## run the fast tests of the core, which need only Go
	@scripts/test.sh fast

test-services: ## run the short tests of the services, the node and the commands, and the simulator; they need only Go
	@scripts/test.sh services

test-integration: ## run the race detector, clusters of real processes and the compatibility tests
	@scripts/test.sh integration

test-web: ## test the web client in Chromium, and the TypeScript, Python, Kotlin and Dart SDKs
	@scripts/test.sh web

test-system: ## test with Firefox, WebKit, nginx and injected network, disk and clock faults (needs root)
	@scripts/test.sh system

slow: build ## run all Go tests, including the long ones that CI omits
	CHATNODE_SLOW=1 CHATNODE_EXTENDED=1 CHATNODE_BIN=$(CURDIR)/$(BIN)/chatnode scripts/go.sh test -tags e2e -count=1 -p 1 -timeout 60m ./...

check: export TEST_ALL_TIERS := 1
check: lint test test-services test-integration test-web test-system ## run the linters and all test tiers that CI runs

check-changed: ## run the checks that the changes since BASE can affect; DRY_RUN=1 only prints them
	@scripts/check-changed.sh $(BASE)

check-extended: ## run what CI omits: more tests with older releases, more browsers and the packages of the latest release
	@scripts/test.sh extended

stress: ## run the tests that are new or changed since BASE, or those in RUN, 30 times under load
	@scripts/test.sh stress

vet: ## run go vet and check the formatting
	scripts/go.sh vet -tags e2e ./...
	@test -z "$$(gofmt -l $$(git ls-files '*.go'))" || { echo 'These files need `make fmt`:'; gofmt -l $$(git ls-files '*.go'); exit 1; }

lint: ## run the linters and type checkers for Go, JavaScript, TypeScript and Python
	@scripts/test.sh lint

fmt: ## format the Go files
	gofmt -w $$(git ls-files '*.go')

fuzz: ## run each fuzz target for FUZZTIME (default 30s)
	@scripts/fuzz.sh $${FUZZTIME:-30s}

bench: ## run the Go benchmarks of the hot paths
	scripts/go.sh test -run '^$$' -bench . -benchmem -timeout 30m ./...

deps: ## update docs/deps.txt, the list of modules that the server links
	scripts/go.sh list -deps -f '{{with .Module}}{{.Path}}{{end}}' ./cmd/chatnode | sort -u | grep -v '^github.com/chatnode/chatnode$$' > docs/deps.txt

generate: ## regenerate the frame codecs, API schemas, TypeScript types and reference pages
	scripts/go.sh run ./internal/wiregen
	scripts/go.sh test ./node -run TestOpenAPIFollowsTheRoutes -update
	scripts/go.sh test ./cmd/chatnode -run TestCLIReference -update
	scripts/go.sh test ./test/docs -run 'TestEvery(Setting|Metric)IsDocumented' -update
	scripts/go.sh test ./bench/plan -run TestScalingPage -update

sdk: ## compile the TypeScript SDK into client/ts/dist, and bundle the web client with it
	cd client/ts && npm ci --prefer-offline --no-audit --no-fund && rm -rf dist && npm run build
	$(MAKE) pages

demo: build ## kill the leader of a three-node cluster under load, and verify that no message is lost
	scripts/demo.sh

clean: ## delete the binaries and the test results
	rm -rf $(BIN) test-results

# The tiers must not run concurrently, because the nodes under test keep their real timeouts.
.NOTPARALLEL:

-include scripts/mk/*.mk
