.PHONY: site

site/node_modules: site/package-lock.json
	cd site && npm ci --prefer-offline --no-audit --no-fund
	@touch $@

site/generated/typescript.json: site/node_modules client/ts/package.json $(wildcard site/typescript/*.js $(addprefix client/ts/dist/,*.d.ts */*.d.ts */*/*.d.ts))
	cd site && node typescript/generate.js

site: site/node_modules site/generated/typescript.json ## build the documentation site into dist/site
	rm -rf dist/site
	cd site && npm run --silent build
