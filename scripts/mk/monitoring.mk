.PHONY: alerts-test

alerts-test: build ## test the alerts and the Grafana dashboard with a real Prometheus
	promtool test rules deploy/prometheus/rules_test.yaml
	CHATNODE_SLOW=1 CHATNODE_BIN=$(CURDIR)/$(BIN)/chatnode scripts/go.sh test -tags e2e -count=1 -v ./test/e2e/alerts
