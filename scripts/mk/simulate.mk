# The simulator runs whole clusters in virtual time. See docs/internals/simulation.md.

SEEDS  ?= 20
FIRST  ?= 1
REPEAT ?= 1
FAULTS ?=
LIST_INDEX ?=
SCHEDULED ?=
NODES  ?= 8,32,128

.PHONY: simulate simulate-costs simulate-controls

simulate: ## run SEEDS clusters under random faults in virtual time, beginning with the seed FIRST
	scripts/go.sh build -o $(BIN)/ ./bench/simulate
	$(BIN)/simulate --seeds $(SEEDS) --first $(FIRST) --repeat $(REPEAT) $(if $(FAULTS),--faults $(FAULTS)) $(if $(SKIP),--skip $(SKIP)) \
		$(if $(LIST_INDEX),--list-index) $(if $(SCHEDULED),--scheduled)

simulate-costs: ## count the cost of each operation in simulated clusters of NODES nodes
	scripts/go.sh build -o $(BIN)/ ./bench/simulate
	$(BIN)/simulate costs --nodes $(NODES)

simulate-controls: ## verify that the simulator catches deliberately broken builds
	scripts/simulate-controls.sh
