# What there is to do with this tree. `make test` is what CI runs; it prints
# go test's own lines.

SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := build

GO ?= go
BIN := bin
# Packages that are worth the race detector: all but those that look at the tree, or start
# real processes, whose races happen in the processes.
RACE_PACKAGES = $(shell $(GO) list ./... | grep -v -e '/test/' -e '/test/arch' -e '/internal/platformtest' -e '/bench/chaos' -e '/bench/lab')
TEST_TIMEOUT ?= 15m

.PHONY: build test unit race e2e slow lint fmt fuzz bench check tools deps arch vet clean demo sdk generate

# gRPC's unused trace pages bring text/template, which stops the linker from dropping unused methods: 6 MB.
build: ## the service and its load generator, into bin/
	$(GO) build -tags grpcnotrace -o $(BIN)/ ./cmd/...

test: ## everything that a change must pass
	@scripts/test.sh

unit: ## all tests but those of real processes
	$(GO) test -p 2 -timeout $(TEST_TIMEOUT) $(RACE_PACKAGES)

race: ## the same with the race detector
	$(GO) test -race -p 2 -timeout $(TEST_TIMEOUT) $(RACE_PACKAGES)

e2e: build ## real processes
	CHATNODE_BIN=$(CURDIR)/$(BIN)/chatnode $(GO) test -count=1 -p 1 -timeout $(TEST_TIMEOUT) ./test/...

slow: build ## with the long variants of tests, which CI leaves out
	CHATNODE_SLOW=1 CHATNODE_BIN=$(CURDIR)/$(BIN)/chatnode $(GO) test -count=1 -p 1 -timeout 60m ./...

arch: ## the rules of the tree itself
	$(GO) test -count=1 ./test/arch

vet:
	$(GO) vet ./...
	@test -z "$$(gofmt -l $$(git ls-files '*.go'))" || { echo 'not formatted:'; gofmt -l $$(git ls-files '*.go'); exit 1; }

lint: ## golangci-lint as configured
	@scripts/lint.sh

fmt:
	gofmt -w $$(git ls-files '*.go')

fuzz: ## every fuzz target for FUZZTIME
	@scripts/fuzz.sh $${FUZZTIME:-30s}

bench: ## the Go benchmarks of the hot paths
	$(GO) test -run '^$$' -bench . -benchmem -timeout 30m $(RACE_PACKAGES)

check: vet lint arch test ## what a release must pass

tools: ## build what lint needs, once
	@scripts/lint.sh --build

deps: ## write down what the service links
	$(GO) list -deps -f '{{with .Module}}{{.Path}}{{end}}' ./cmd/chatnode | sort -u | grep -v '^github.com/chatnode/chatnode$$' > docs/deps.txt

generate: ## write the codecs of frames, their schemas and TypeScript types from the rows in internal/wiregen
	go run ./internal/wiregen

sdk: ## compile the TypeScript SDK into client/ts/dist, and bundle the pages with it
	cd client/ts && npm ci --prefer-offline --no-audit --no-fund && rm -rf dist && npm run build
	$(MAKE) pages

demo: build ## a real run on three nodes, as text
	scripts/demo.sh

clean:
	rm -rf $(BIN)

-include scripts/mk/*.mk
