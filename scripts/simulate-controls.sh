#!/usr/bin/env bash
# Negative controls for the simulator: checks that it detects builds that deliberately violate one guarantee each.
# To run only some controls, pass their names as arguments. See docs/internals/simulation.md.
set -euo pipefail
cd "$(dirname "$0")/.."

only=" $* "
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
simulate=${SIMULATE:-$dir/simulate}
[[ -x $simulate ]] || scripts/go.sh build -tags chaoscontrol -o "$simulate" ./bench/simulate

# control NAME FAULTS PATTERN [FLAG]: runs up to 60 seeds, until one fails with a violation that matches the pattern. The bug may violate
# other rules first.
control() {
	[[ $only == "  " || $only == *" $1 "* ]] || return 0
	local first
	for first in $(seq 1 2 60); do
		CHATNODE_SABOTAGE=$1 "$simulate" --seeds 2 --first "$first" --faults "$2" --dir "$dir/$1" "${@:4}" >"$dir/out" || true
		if grep -Eq "^  ($3)" "$dir/out"; then
			echo "$1: caught by seed $first or $((first + 1)) with$(grep -Em1 "^  ($3)" "$dir/out" | cut -c2-120)"
			return
		fi
	done
	cat "$dir/out"
	echo "$1: NOT CAUGHT" >&2
	exit 1
}

control nofsync power,power-all 'durable|lost|ack|overwritten|exit: .*(corrupt|missing data)'
control nodedup kill-leader,isolate-leader,reset 'doubled'
control noorder late,reset,isolate-leader 'order'
control staleread isolate-leader 'stale'
control nogate clone 'fault: clone: a copy of n[0-9]+ was admitted'
control nogate old-image 'fault: old-image: a copy of n[0-9]+ was admitted'
control ownclock clock 'timestamp|expired|token'
control earlyactivate move 'lost|ack|phantom|doubled|fork|final_read'
control indexskip bridge,transfer 'feed_lost|liveness' --list-index
control indexearly slow-disk 'feed_lost' --list-index
control updateskip kill-leader 'list_updates'
control resend kill-leader 'scheduled_once' --scheduled
echo "Every control was caught."
