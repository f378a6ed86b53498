.PHONY: pages web-check web-times

pages: ## bundle web/static and client/ts/dist into web/dist
	$(GO) run ./web/bundle

web/node_modules: web/package-lock.json
	cd web && npm ci --prefer-offline --no-audit --no-fund
	@touch $@

web-check: web/node_modules ## lint, type check, and what the oldest browsers lack
	@PATH=web/node_modules/.bin:$$PATH failed=0; \
	oxlint --format unix web client/ts test/e2e/web || failed=1; \
	tsc -p web || failed=1; \
	tsc -p web/tsconfig.worker.json || failed=1; \
	node web/test/compat.js || failed=1; \
	exit $$failed

web-times: build ## how quick the pages are, in a conversation of 100,000 messages
	CHATNODE_TIMES=1 CHATNODE_BIN=$(CURDIR)/$(BIN)/chatnode $(GO) test -count=1 -run TestTimes -v ./test/e2e/web
