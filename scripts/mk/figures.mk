.PHONY: figures regressions calibrate

figures: build ## measure throughput, latency and failover
	@bench/figures.sh

calibrate: build ## measure the figures of chatbench plan, check its predictions, and update docs/operations/scaling.md
	bin/chatbench calibrate --out bench/plan/figures.json
	scripts/go.sh test ./bench/plan -run TestScalingPage -update

regressions: build ## compare the performance of the working tree with the latest release, and flag regressions
	@bench/regressions.sh
