.PHONY: alerts-test

alerts-test: build ## the alerts and the board, by promtool and on a live cluster; needs Debian's package prometheus
	promtool test rules deploy/prometheus/rules_test.yaml
	CHATNODE_SLOW=1 CHATNODE_BIN=$(CURDIR)/$(BIN)/chatnode $(GO) test -count=1 -v ./test/e2e/alerts
