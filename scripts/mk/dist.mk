.PHONY: dist release tags kubernetes-check

ARCHS ?= amd64 arm64

dist: ## build the packages and images for ARCHS into dist/: the release VERSION, or else a development version
	@scripts/dist.sh '$(VERSION)' $(ARCHS)

release: ## check that the git tag TAG points to its recorded commit, and build that release like make dist
	@scripts/release.sh check-tag "$$TAG"
	@scripts/dist.sh "$$TAG" $(ARCHS)

tags: ## create the git tags of the releases in test/compat/released.txt
	@scripts/release.sh tags

kubernetes-check: ## validate the Kubernetes manifests with a real API server
	@scripts/kubernetes-check.sh
