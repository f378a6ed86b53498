.PHONY: dist kubernetes-check

ARCHS ?= amd64 arm64

dist: ## build the packages, archives and container images of VERSION for ARCHS into dist/
	@scripts/dist.sh '$(VERSION)' $(ARCHS)

kubernetes-check: ## validate the Kubernetes manifests with a real API server
	@scripts/kubernetes-check.sh
