.PHONY: compose-test kubernetes-test

VM_TEST := CHATNODE_REQUIRE_TOOLS=1 scripts/go.sh test -tags e2e -count=1 -v -timeout 3h ./test/e2e/vm -occasional

compose-test: ## run the manual's steps for Docker Compose in a virtual machine
	$(VM_TEST) -run '^TestCompose$$'

kubernetes-test: ## run the manual's steps for Kubernetes in a virtual machine
	$(VM_TEST) -run '^TestKubernetes$$'
