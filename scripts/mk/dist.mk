.PHONY: dist kubernetes-check

ARCHS ?= amd64 arm64

dist: ## packages, archives and images of VERSION for ARCHS, into dist/
	@scripts/dist.sh '$(VERSION)' $(ARCHS)

kubernetes-check: ## have a real API server take the manifests
	@scripts/kubernetes-check.sh
