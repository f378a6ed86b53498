.PHONY: pages web-check web-times

pages: ## bundle the web client and the SDK into web/dist
	scripts/go.sh run ./web/bundle

web/node_modules client/ts/node_modules: %/node_modules: %/package-lock.json
	cd $* && npm ci --prefer-offline --no-audit --no-fund
	@touch $@

web-check: web/node_modules site/node_modules client/ts/node_modules ## lint and type-check the JavaScript and the SDK, and check browser compatibility
	@PATH=web/node_modules/.bin:$$PATH failed=0; \
	oxlint --format unix web client/ts site test/e2e/web test/e2e/site test/e2e/browsertest || failed=1; \
	client/ts/node_modules/.bin/tsc -p client/ts --noEmit || failed=1; \
	tsc -p web || failed=1; \
	tsc -p web/tsconfig.worker.json || failed=1; \
	tsc -p site || failed=1; \
	node web/test/compat.js || failed=1; \
	exit $$failed

web-times: build ## measure the web client with 100,000 messages, and with 300 conversations
	CHATNODE_TIMES=1 CHATNODE_BIN=$(CURDIR)/$(BIN)/chatnode scripts/go.sh test -tags e2e -count=1 -run TestTimes -v ./test/e2e/web
