#!/usr/bin/env bash
# Measures throughput, latency and failover, and prints them as a table. Requires jq.
#
#   bench/figures.sh [DIR]      saves the results and report.html in DIR (default: results/figures-DATE-TIME)
#
# Environment: BIN, the chatnode binary to measure (default: bin/chatnode).
set -euo pipefail
command -v jq >/dev/null || { echo "figures: install jq, which reads the results" >&2; exit 2; }
out=${1:-results/figures-$(date +%Y%m%d-%H%M%S)}
mkdir -p "$out"
bin=$(realpath "$(dirname "$0")/../bin")
node=${BIN:-$bin/chatnode}

runs=0
files=()
report() { # also after a failure or an interrupt, with the runs that have finished
	((${#files[@]} == 0)) || "$bin/chatbench" report "${files[@]}" --out "$out/report.html"
}
trap report EXIT

run() { # WORKLOAD FLAGS…
	results=$out/$((++runs))-$1.jsonl
	command="\`$*\`"
	"$bin/chatbench" "$@" --spawn 3 --binary "$node" --quiet >"$results"
	files+=("$results")
}

# The jq function n rounds to three significant digits, because results vary by much more between runs.
formats='
def n: if . <= 0 then 0 else (log10 | floor - 2) as $e
  | if $e < 0 then (. * pow(10; -$e) | round) / pow(10; -$e) else (. / pow(10; $e) | round) * pow(10; $e) end end;
def ms(name): .latency[name] | if (.count // 0) == 0 then "not measured" else "\(.p50_ms | n) / \(.p99_ms | n) ms" end;
def failed: [.errors[]?] | add | if . > 0 then " (\(.) failed)" else "" end;'

figure() { # NAME TEMPLATE [LABEL]: prints a table row from the last run; TEMPLATE is a jq string
	local value
	value=$(jq -ers --arg wanted "${3:-}" "$formats .[] | select(.[\"label\"] | \$wanted == \"\" or . == \$wanted) | \"$2\" + failed" "$results")
	echo "| $1 | $value | $command |"
	command="the same run"
}

"$node" version
echo
echo 'A pair of times is the median and the 99th percentile.'
echo
echo '| Measurement | Result | Command (`chatbench … --spawn 3`) |'
echo '|---|---|---|'
run throughput --outstanding 1 --duration 5s
figure 'Append latency, one message at a time' '\(ms("ack"))'
appends='\(.rate | n) per second, \(.resources.node_cpu_us_per_op | n) µs of CPU time each, search index up to \(.values.index_lag_max_seconds | n) s behind'
run throughput --outstanding 192 --connections 192 --duration 2m
figure 'Sustained appends from 192 connections, one message in flight on each' "$appends"
run throughput --outstanding 1024 --connections 1024 --duration 8s
figure 'Appends from 1,024 connections, one message in flight on each' "$appends"
figure 'Memory per node at that load' '\(.resources.node_rss_bytes / 3 / 1048576 | n) MiB'
run throughput --outstanding 1024 --duration 8s
figure 'Pipelined appends, 1,024 messages in flight on 6 connections' "$appends"
run latency --rate 10000 --duration 8s
figure 'Latency from send to delivery on another node' '\(ms("end_to_end"))'
run throughput --outstanding 16 --reads 0.5 --conversations 200 --duration 5s
figure 'Linearizable read of 50 messages' '\(ms("read"))'
run failover --fault kill,pause --repetitions 4 --conversations 16
figure 'Failover time after `kill -9` of the leader' '\(ms("gap"))' kill
figure 'Failover time after the leader hangs' '\(ms("gap"))' pause
run fanout --subscribers 1000 --rate 50 --duration 8s
figure 'Delivery to 1,000 subscribers' '\(ms("delivery")), \(.resources.node_cpu_us_per_op | n) µs of CPU time each'
run connections --connections 10000 --duration 3s
figure 'Live memory per idle connection' '\(.values.live_kib_per_connection | n) KiB'
run sync --users 2000
figure 'First screen of a list of 200 conversations, at half load' '\(ms("first_screen"))'
figure 'Conversation list sync after 1,000 messages, at half load' '\(ms("sync"))'
run search --samples 100
figure 'Search for a rare word in a million messages' '\(ms("search"))' 'rare word'
