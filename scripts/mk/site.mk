.PHONY: site

site/node_modules: site/package-lock.json
	cd site && npm ci --prefer-offline --no-audit --no-fund
	@touch $@

site: site/node_modules ## build the documentation site into dist/site
	rm -rf dist/site
	cd site && npm run --silent build
