#!/usr/bin/env bash
# Measures the duration of a full backup of three nodes, and the effect of backups on p99 append latency at half load.
# Run make build first. Requires jq, and free space of five times MEGABYTES in TMPDIR.
#
#   bench/backup.sh MEGABYTES [FLAGS OF chatnode backup…]
#
# Environment: BIN (directory with chatnode and chatbench; bin), TURNS (9), WINDOW (duration of each measurement, under a minute; 10s).
set -euo pipefail
command -v jq >/dev/null || { echo "backup: install jq, which reads the results" >&2; exit 2; }
[[ ${1:-} =~ ^[0-9]+$ ]] || { sed -n '2,7s/^# \{0,1\}//p' "$0"; exit 2; }
megabytes=$1
shift
root=$(cd "$(dirname "$0")/.." && pwd)
bin=${BIN:-$root/bin}
window=${WINDOW:-10s}
turns=${TURNS:-9}
dir=$(mktemp -d)
cluster() { BIN=$bin/chatnode PORT=0 "$root/scripts/cluster.sh" "$1" "$dir/cluster"; }
beside=
trap '[[ -z $beside ]] || { kill -CONT "$beside" && kill "$beside"; } || true; cluster stop >/dev/null; rm -rf "$dir"' EXIT

targets=$(cluster up | awk '/^n[0-9]/ { sub("http://", "", $2); print $2 }' | paste -sd,)
secret=$dir/cluster/auth.secret
backup=(nice -n 10 "$bin/chatnode" backup --addr "${targets%%,*}" --auth-secret-file "$secret" "$@")
load() { "$bin/chatbench" "$@" --target "$targets" --secret-file "$secret" --quiet; }
half() { load throughput --outstanding 1024 --duration "$window" | jq -e '.rate / 2 | floor'; }
p99() { load latency --rate "$rate" --warmup 1s --duration "$window" | jq -e .latency.ack.p99_ms; }

# The machine's speed varies from minute to minute, so each measurement is compared with the previous one.
compare() { # NAME; reads one pair of latencies per turn from standard input
	jq -rs --arg name "$1" --argjson rate "$rate" '
		def median: sort | (.[length / 2 | floor] + .[(length - 1) / 2 | floor]) / 2;
		def rounded: . * 100 | round / 100;
		"p99 of \($rate) appends a second beside \($name): \(map(.[1] / .[0]) | median | rounded) times, the median of \(length) turns",
		"  without: \(map(.[0] | round) | join(" ")) ms", "  beside:  \(map(.[1] | round) | join(" ")) ms"'
}

# The cost of incremental backups does not depend on the size of the history, so measure them first.
rate=$(half)
for ((turn = 0; turn < turns; turn++)); do
	alone=$(p99)
	"${backup[@]}" "$dir/followed" --incremental --rate 0 >/dev/null 2>&1 # so that the turn begins without a backlog
	"${backup[@]}" "$dir/followed" --follow --every 5s >/dev/null 2>&1 &
	beside=$!
	echo "[$alone, $(p99)]"
	kill "$beside" || { echo "backup: --follow has failed" >&2; exit 1; }
	wait "$beside" || true
	beside=
done >"$dir/turns"
compare --follow <"$dir/turns"
rm -rf "$dir/followed"

for ((filled = 0; filled < megabytes * 1000000; filled += count * 8000)); do
	count=$(load throughput --payload 8000 --outstanding 64 --conversations 100 --warmup 0s --duration "$((megabytes / 500 + 1))s" | jq -e .count)
done

# A single backup runs through all turns and is suspended for the baseline measurements. Otherwise every turn would include its startup.
rate=$(half)
began=$SECONDS paused=0
"${backup[@]}" "$dir/full" --json >"$dir/result" &
beside=$!
for ((turn = 0; turn < turns; turn++)); do
	kill -STOP "$beside" 2>/dev/null || break
	pause=$SECONDS
	alone=$(p99)
	kill -CONT "$beside"
	paused=$((paused + SECONDS - pause))
	with=$(p99)
	[[ -s $dir/result ]] || echo "[$alone, $with]" # skip the turn if the backup finished during it
done >"$dir/turns"
wait "$beside"
beside=
[[ ! -s $dir/turns ]] || compare "a full backup" <"$dir/turns"
jq -r --argjson took $((SECONDS - began - paused)) \
	'"a full backup of \(.bytes / 1e6 | round) MB of rows takes \($took) s and \(.stored_bytes / 1e6 | round) MB"' "$dir/result"
