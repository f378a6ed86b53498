.PHONY: figures

figures: build ## measure the first table of docs/reference/performance.md
	@bench/figures.sh
