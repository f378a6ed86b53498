.PHONY: figures

figures: build ## measure and print the table of docs/performance.md
	@bench/figures.sh
