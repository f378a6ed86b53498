.PHONY: vulncheck

vulncheck: ## check Go and the Go and npm dependencies against published advisories (needs the network)
	@scripts/vulncheck.sh
