# Chaos tests inject faults into a cluster of real processes. See docs/internals/testing.md.

CHAOS_SEED    ?= 1
CHAOS_RUNS    ?= 5
CHAOS_LOAD    ?= 60s
CHAOS_RESULTS ?= bench/results/chaos.jsonl
SOAK_LOAD     ?= 30m

.PHONY: chaos-short chaos-partitions chaos-extended chaos soak chaos-controls

chaos-short: chaos-partitions chaos-extended ## run the short chaos tests with fixed seeds, as CI and check-extended do

chaos-partitions: build
	@if [ "$$(id -u)" = 0 ]; then \
	  bin/chatbench chaos --seed 102 --load 20s --clients 12 --rate 15 --faults isolate,isolate-leader,one-way,kill; \
	else echo "SKIPPED: network partitions need root"; fi

chaos-extended: build
	bin/chatbench chaos --seed 101 --load 20s --clients 12 --rate 15 --faults kill,kill-leader,kill-all,restart-all,pause,pause-leader,late
	@if [ "$$(id -u)" = 0 ]; then \
	  bin/chatbench chaos --seed 103 --load 20s --clients 12 --rate 10 --faults front,kill-leader; \
	  bin/chatbench chaos --seed 109 --load 20s --clients 12 --rate 10 --faults clock --calm 300ms; \
	else echo "SKIPPED: faults of front-ends and clocks need root"; fi

chaos: build ## inject every fault, alone and in pairs, with CHAOS_RUNS seeds each (needs root)
	mkdir -p $(dir $(CHAOS_RESULTS))
	for f in process network,delay front disk file data slots descriptors process,clock,clock-restart; do \
	  bin/chatbench chaos --seed $(CHAOS_SEED) --runs $(CHAOS_RUNS) --load $(CHAOS_LOAD) --faults $$f --results $(CHAOS_RESULTS) || exit 1; \
	done
	bin/chatbench chaos --seed $(CHAOS_SEED) --runs $(CHAOS_RUNS) --load $(CHAOS_LOAD) --faults zone,membership --nodes 5 --results $(CHAOS_RESULTS)
	for f in process,network,delay,clock,clock-restart front,process,network process,disk process,file slots,process slots,network; do \
	  bin/chatbench chaos --seed $(CHAOS_SEED) --runs $(CHAOS_RUNS) --load $(CHAOS_LOAD) --faults $$f --pairs --results $(CHAOS_RESULTS) || exit 1; \
	done

soak: build ## inject process, network and clock faults for SOAK_LOAD (needs root)
	mkdir -p $(dir $(CHAOS_RESULTS))
	bin/chatbench chaos --seed $(CHAOS_SEED) --load $(SOAK_LOAD) --faults process,network,delay,clock,clock-restart --pairs --results $(CHAOS_RESULTS)

chaos-controls: build ## verify that the history checker catches deliberately broken builds
	scripts/chaos-controls.sh
