.PHONY: report figures regressions calibrate

report: build ## measure latency and failover in three minutes, and write report.html
	bin/chatbench measure

figures: build ## measure throughput, latency and failover in 15 minutes, and keep the results in results/
	@bench/figures.sh

calibrate: build ## measure the figures of chatbench plan, check its predictions, and update docs/operations/scaling.md
	bin/chatbench calibrate --out bench/plan/figures.json
	scripts/go.sh test ./bench/plan -run TestScalingPage -update

regressions: build ## compare the performance of the working tree with the latest release, and flag regressions
	@bench/regressions.sh
