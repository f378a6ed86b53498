#!/usr/bin/env bash
# Compares the performance of bin/chatnode with a release at default settings. Consecutive runs differ too much on a shared machine, so
# appends are measured in turns (chatbench turns), and most others side by side. A second cluster of bin/chatnode is the control.
# Prints the medians, the median ratio and the control's error. Exits with status 1 if a ratio is worse than both the tolerance and that
# error allow. Requires jq.
#
#   bench/regressions.sh [BENCHMARK...]    BENCHMARK is one of the functions below (default: all except memory, index and search)
#
# Environment:
#   RELEASE    a version from test/compat/released.txt (default: the latest)
#   ROUNDS     runs of each benchmark (default: 2)
#   TOLERANCE  the fraction by which a measurement may be worse (default: 0.15, because results vary from run to run)
#   BIN        the binary to measure (default: bin/chatnode)
set -euo pipefail
cd "$(dirname "$0")/.."

fail() {
	echo "regressions: $1" >&2
	exit 2
}

# measure runs chatbench with the given arguments on the current binary. The binaries of a round get the same seed.
measure() { bin/chatbench "$@" --binary "$binary" --seed "$round" --quiet; }

# record stores one value from the chatbench results on standard input. NAME and BETTER (higher or lower) describe it, and the jq
# expression FILTER selects it from the array of results.
record() { # NAME BETTER FILTER
	jq -cs --arg name "$1" --arg better "$2" --arg side "$side" "{\$name, \$better, \$side, value: ($3)}" >>"$values"
}

# of_side prints the current side's results of the latest run of chatbench turns.
of_side() { jq -c --arg side "$side" 'select(.config.cluster == {tree: "binary", release: "against", control: "control"}[$side])' "$turns"; }

appends() {
	of_side >"$run"
	record 'Appends per second, 1 connection' higher '.[0].rate' <"$run"
	record 'Appends per second, 64 connections' higher '.[1].rate' <"$run"
	record 'Appends per second, 1,024 connections' higher '.[2].rate' <"$run"
	record 'Memory per node, 1,024 connections (MiB)' lower '.[2].resources.node_rss_bytes / 3 / 1048576' <"$run"
}

pipelined() {
	of_side | record 'Pipelined appends per second, 1,024 in flight' higher '.[0].rate'
}

mixed() {
	measure mixed --spawn 3 --users 500 --warmup 30s --duration 40s --mentions 1 >"$run"
	record 'Mixed workload, CPU time per user and second (µs)' lower '.[0].values.node_cpu_us_per_user_s' <"$run"
	local latency percentile
	for latency in delivery list mention; do
		for percentile in p50 p99; do
			record "Mixed workload, $latency $percentile (ms)" lower ".[0].latency.$latency.${percentile}_ms" <"$run"
		done
	done
}

connections() {
	measure connections --spawn 1 --connections 5000 --active 0 --idle 1s --duration 1ms |
		record 'Live memory per idle connection (KiB)' lower '.[0].values.live_kib_per_connection'
}

memory() {
	of_side >"$run"
	record 'Appends per second, sustained' higher '.[0].rate' <"$run"
	record 'Memory per node, sustained (MiB)' lower '.[0].resources.node_rss_bytes / 3 / 1048576' <"$run"
}

fanout() {
	measure fanout --spawn 1 --subscribers 1000 --rate 50 --duration 5s >"$run"
	record 'Delivery to 1,000 subscribers, p50 (ms)' lower '.[0].latency.delivery.p50_ms' <"$run"
	record 'CPU time per delivery (µs)' lower '.[0].resources.node_cpu_us_per_op' <"$run"
}

create() {
	measure sync --spawn 3 --users 500 --max 100 --samples 1 --changes 0 --warmup 0 |
		record 'Creating 1,000 group conversations (s)' lower '.[0].values.create_seconds'
}

# The median of all conversations would jump between those that had the faulty leader and those that only noticed the election.
failover() {
	measure failover --spawn 3 --fault kill,pause --repetitions 3 --conversations 16 >"$run"
	record 'Longest wait after a leader crashes, p50 (ms)' lower '.[0].latency.worst_gap.p50_ms' <"$run"
	record 'Longest wait after a leader hangs, p50 (ms)' lower '.[1].latency.worst_gap.p50_ms' <"$run"
}

index() {
	measure latency --spawn 3 --share 0.5 --duration 20s |
		record 'Search index lag at half of peak load (s)' lower '.[0].values.index_lag_max_seconds'
}

search() {
	measure search --spawn 1 --messages 100000 --samples 50 >"$run"
	measure search --spawn 1 --messages 1000000 --samples 50 >>"$run"
	local times='map(select(.["label"] == "rare word") | .latency.search.p50_ms)'
	record 'Search for a rare word in a million messages, p50 (ms)' lower "$times | .[1]" <"$run"
	record 'The same, relative to 100,000 messages' lower "$times | .[1] / .[0]" <"$run"
}

# build_release builds a release in the cache directory that the compatibility tests also use, and prints the path of its binary.
build_release() { # VERSION COMMIT
	local tree=${XDG_CACHE_HOME:-$HOME/.cache}/chatnode/release-$1-${2:0:12}
	if [[ ! -d $tree ]]; then
		mkdir -p "$tree.$$"
		git archive "$2" | tar -x -C "$tree.$$" || fail "cannot read release $1 from the git history: run \"git fetch --unshallow\""
		mv "$tree.$$" "$tree"
	fi
	[[ -x $tree/bin/chatnode ]] || scripts/go.sh build -C "$tree" -o bin/chatnode ./cmd/chatnode >&2
	echo "$tree/bin/chatnode"
}

# The benchmarks that take turns, and their arguments.
declare -A in_turns=([appends]='--duration 3s' [pipelined]='--outstanding 1024 --pipelined --duration 6s' [memory]='--outstanding 1024 --duration 40s')
# These measure short bursts, which would overlap differently for each binary. They run one after another.
in_sequence=" fanout create "
# The seconds that one round of each benchmark may take on two idle cores. The default benchmarks must not exceed 450 seconds in total,
# so that two rounds finish within 15 minutes.
declare -A budget=([appends]=100 [pipelined]=55 [mixed]=100 [connections]=15 [fanout]=60 [create]=45 [failover]=50 [memory]=160 [index]=50 [search]=700)
(($#)) || set -- appends pipelined mixed connections fanout create failover
for benchmark; do
	[[ $benchmark && ${budget[$benchmark]:-} ]] || fail "unknown benchmark \"$benchmark\": choose from ${!budget[*]}"
done
rounds=${ROUNDS:-2}
[[ $rounds =~ ^[1-9][0-9]*$ ]] || fail "ROUNDS must be a positive number, not \"$rounds\""
command -v jq >/dev/null || fail "install jq, which reads the results"
read -r version commit _ < <(grep "^${RELEASE:-v[^ ]*} " test/compat/released.txt | tail -n 1) ||
	fail "RELEASE must be a version from test/compat/released.txt, such as v0.3.0"
released=$(build_release "$version" "$commit")
tree=${BIN:-$PWD/bin/chatnode}
declare -A binaries=([tree]=$tree [release]=$released [control]=$tree)
scratch=$(mktemp -d)
values=$scratch/values turns=$scratch/turns
trap 'rm -rf "$scratch"' EXIT

for benchmark; do
	began=$SECONDS
	for ((round = 1; round <= rounds; round++)); do
		echo "$benchmark, round $round of $rounds" >&2
		if [[ ${in_turns[$benchmark]:-} ]]; then
			binary=$tree measure turns --spawn 3 --against "$released" ${in_turns[$benchmark]} >"$turns"
		fi
		running=()
		for side in "${!binaries[@]}"; do
			binary=${binaries[$side]} run=$scratch/$side "$benchmark" &
			running+=($!)
			[[ $in_sequence != *" $benchmark "* ]] || wait $! || true # the loop below reports a failure
		done
		failed=
		for pid in "${running[@]}"; do
			wait "$pid" || failed=1
		done
		[[ ! $failed ]] || fail "the benchmark $benchmark failed"
	done
	echo "$benchmark took $((SECONDS - began)) s; its budget is $((rounds * ${budget[$benchmark]})) s" >&2
done

echo "| Measurement | Working tree | $version | Median ratio | Control's error | |"
echo '|---|--:|--:|--:|--:|---|'
jq -rs --argjson tolerance "${TOLERANCE:-0.15}" '
	def of(side): map(select(.side == side) | .value);
	def median: sort | (.[(length - 1) / 2 | floor] + .[length / 2 | floor]) / 2;
	def ratios(other): [of("tree"), of(other)] | transpose | map(if .[0] == .[1] then 1 else .[0] / ([.[1], 1e-9] | max) end);
	def shown: if . >= 100 then round else . * 100 | round / 100 end;
	. as $all | reduce .[].name as $name ([]; if any(.[]; . == $name) then . else . + [$name] end) | .[] as $name
	| $all | map(select(.name == $name)) | (ratios("release") | median) as $ratio | (ratios("control") | map(. - 1 | fabs) | median) as $error
	| (1 + ([$tolerance, $error] | max)) as $limit
	| (if .[0].better == "higher" then $ratio * $limit < 1 else $ratio > $limit end) as $worse
	| "| \($name) | \(of("tree") | median | shown) | \(of("release") | median | shown) | \($ratio | shown) | \($error * 100 | round)% |"
		+ (if $worse then " REGRESSION |" else " |" end)
' "$values" | tee "$scratch/table"
! grep -q REGRESSION "$scratch/table"
