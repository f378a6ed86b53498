#!/usr/bin/env bash
# Measures the write cost of conversation lists (feeds) by alternating appends between two clusters that run the same
# binary. One cluster was created by 0.1.0 and stays at feature level 1, which does not write feeds.
#
#   bench/feedcost.sh OLD DIR      OLD is a chatnode 0.1.0 binary; DIR stores the data and can be reused
#
# Environment: TURNS (default 5), ARGS (flags for chatbench throughput, default --outstanding 1024 --duration 4s).
set -euo pipefail
[[ $# -eq 2 && -x $1 ]] || { sed -n '2,7s/^# \{0,1\}//p' "$0"; exit 2; }
old=$(realpath "$1")
mkdir -p "$2"
dir=$(cd "$2" && pwd)
cd "$(dirname "$0")/.."
export PORT=0
trap 'scripts/cluster.sh stop "$dir/without" >/dev/null; scripts/cluster.sh stop "$dir/with" >/dev/null' EXIT

if [[ ! -e $dir/without ]]; then
	BIN=$old scripts/cluster.sh up "$dir/without" >/dev/null
	BIN=$old scripts/cluster.sh stop "$dir/without" >/dev/null
fi
scripts/cluster.sh up "$dir/without" >/dev/null
scripts/cluster.sh up "$dir/with" >/dev/null

spread() { # CLUSTER: waits until each node leads at least two Raft groups
	[[ $(scripts/cluster.sh status "$dir/$1" | awk '$2 == "active" && $7 >= 2' | wc -l) == 3 ]]
}
limit=$((SECONDS + 30))
until spread without && spread with; do
	((SECONDS < limit)) || { echo "leadership is not balanced, which may distort the results" >&2; break; }
	sleep 0.5
done

field() { # CLUSTER NAME: prints that field for each node, separated by commas
	sed -n 's/.*"'"$2"'":"\{0,1\}\(http:..\)\{0,1\}\([^",}]*\).*/\2/p' "$dir/$1"/n?/run.json | paste -sd,
}

appends() { # CLUSTER: prints appends per second, and node CPU time per append in µs
	# shellcheck disable=SC2086
	bin/chatbench throughput --quiet --text ${ARGS:---outstanding 1024 --duration 4s} --secret-file "$dir/$1/auth.secret" \
		--target "$(field "$1" url)" --pid "$(field "$1" pid)" |
		sed -n 's|^throughput, .*: \([0-9]*\)/s .* per operation \([0-9.]*\) us CPU of nodes.*|\1 \2|p'
}

median() { sort -n | awk '{ v[NR] = $1 } END { print (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 }'; }

echo "columns: appends/s and CPU µs per append without feeds; the same with feeds; throughput ratio; CPU time ratio"
for ((i = 0; i < ${TURNS:-5}; i++)); do
	if ((i % 2)); then
		with=$(appends with) without=$(appends without)
	else
		without=$(appends without) with=$(appends with)
	fi
	echo "$without $with" | awk '{ printf "%s %s  %s %s  %.3f %.3f\n", $1, $2, $3, $4, $3 / $1, $2 / $4 }'
done | tee "$dir/turns"
echo "medians of the ratios: $(awk '{ print $5 }' "$dir/turns" | median) $(awk '{ print $6 }' "$dir/turns" | median)"
