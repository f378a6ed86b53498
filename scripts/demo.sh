#!/usr/bin/env bash
# Demonstrates a failover. Starts three nodes, kills the leader of a conversation while a client is
# sending messages to it, restarts that node, and verifies that no message was lost or reordered.
#
#   scripts/demo.sh             run the demo
#   scripts/demo.sh --record    also write docs/demo.txt and docs/demo.svg
#
# Needs curl and bin/chatnode (make build). Exits with status 1 if a verification fails.
#
# Environment:
#   DIR       the data directory, which is replaced on every run (default: data/demo)
#   MESSAGES  the number of messages to send (default: 20000)
#   PORT      the first port to use (default: 0, which picks free ports)
set -euo pipefail
cd "$(dirname "$0")/.."

dir=${DIR:-data/demo}
messages=${MESSAGES:-20000}
export PORT=${PORT:-0} LOG=warn CHATNODE_AUTH_SECRET_FILE=$dir/auth.secret CHATNODE_ADDR

say() { printf '\n# %s\n' "$*"; }
fail() {
	echo "DEMO FAILED: $*" >&2
	exit 1
}
# show prints a command and runs it. It removes the path of this checkout from the output.
show() {
	printf '$ %s\n' "$*"
	eval "$*" 2>&1 | sed "s|$PWD/||g"
}
# await repeats a command until it succeeds, for at most two minutes.
await() {
	local limit=$((SECONDS + 120))
	until "$@"; do
		((SECONDS < limit)) || fail "timed out waiting for: $*"
		sleep 0.02
	done
}
# field NAME prints a field of the flat JSON object on standard input.
field() { sed -n 's/.*"'"$1"'": *"\{0,1\}\([^",}]*\).*/\1/p'; }
url() { field url <"$dir/$1/run.json"; }
acks() { wc -l <"$dir/acks" | tr -d ' '; }
quarter_acknowledged() { (($(acks) > messages / 4)); }
leaders_balanced() { bin/chatnode nodes | awk 'NR > 1 && ($7 < 2 || $7 > 4) {bad = 1} END {exit bad}'; }
no_replica_lags() { bin/chatnode groups | awk 'NR > 1 && gsub(/, 0\)/, "") != 3 {bad = 1} END {exit bad}'; }
# term GROUP prints the Raft term of a group, which increases with every election.
term() { bin/chatnode groups | awk -v g="$1" '$1 == g {print $4}'; }
# locate NAME prints a field of the admin API's report on the conversation.
locate() { curl -q -fsS --noproxy 127.0.0.1 "$CHATNODE_ADDR/v1/admin/conversations/demo" -H "Authorization: Bearer $admin_token" | field "$1"; }

# kill_leader_under_load sets the variable group to the Raft group of the conversation.
kill_leader_under_load() {
	bin/chatnode send demo "the first message" --create --member bob --user ann >"$dir/acks"
	local leader through=n1 term_before load pid
	group=$(locate group) leader=$(locate leader)
	term_before=$(term "$group")
	[[ $leader != n1 ]] || through=n2
	CHATNODE_ADDR=$(url $through)

	say "ann sends $messages messages through $through. Each line of $dir/acks is an acknowledged sequence number."
	printf '$ seq -f "message %%.0f" %s | bin/chatnode send demo --user ann --addr %s >>%s/acks &\n' "$messages" "$CHATNODE_ADDR" "$dir"
	seq -f 'message %.0f' "$messages" | bin/chatnode send demo --user ann >>"$dir/acks" &
	load=$!
	pid=$(field pid <"$dir/$leader/run.json")
	await quarter_acknowledged
	kill -9 "$pid"
	say "The conversation is in Raft group $group, whose leader is $leader. Kill $leader while ann is still sending."
	printf '$ kill -9 %s    # after %s acknowledgments\n' "$pid" "$(acks)"
	wait "$load" || fail "the client could not send all messages"
	(($(term "$group") > term_before)) || fail "Raft group $group did not elect a new leader"

	say "Another node became the leader, and every message was acknowledged."
	show "wc -l <$dir/acks"
	show "bin/chatnode groups"
	printf '# The longest pause between two messages was %s ms.\n' "$(bin/chatnode tail demo --from 3 --user ann --json |
		sed 's/.*"time":\([0-9]*\).*/\1/' | awk 'NR > 1 && $1 - last > gap {gap = $1 - last} {last = $1} END {print gap}')"
}

compare_histories() {
	say "Every node returns exactly the messages that were sent, in order: the checksums are equal."
	local n sent got
	sent=$(show "(echo 'the first message'; seq -f 'message %.0f' $messages) | cksum")
	echo "$sent"
	for n in n1 n2 n3; do
		got=$(show "bin/chatnode tail demo --from 2 --user bob --addr $(url $n) | sed 's/.*ann: //' | cksum")
		echo "$got"
		[[ ${got##*$'\n'} == "${sent##*$'\n'}" ]] || fail "$n returned a different history"
	done
}

# replicas prints the Raft group, the applied index and the content hash of every stopped replica.
replicas() {
	local n
	for n in n1 n2 n3; do
		bin/chatnode check "$dir/$n" | awk '$1 ~ /^[0-9]+$/ {print $1, $3, $7}' || fail "the data directory of $n is corrupt"
	done
}

# Nodes also write in the background, for example when a user was last online. If the nodes stop in
# the middle of such a write, one replica is an entry behind, and must run again to catch up.
compare_replicas() {
	say "Stop the nodes and compare their data directories: the content hashes are equal."
	local attempt all
	for attempt in 1 2 3; do
		await no_replica_lags
		show "scripts/cluster.sh stop $dir"
		all=$(replicas)
		sort -u <<<"$all" | awk 'seen[$1, $2]++ {bad = 1} END {exit bad}' || fail "replicas differ although they applied the same entries"
		if cut -d' ' -f1,3 <<<"$all" | sort | uniq -c | awk '$1 != 3 {bad = 1} END {exit bad}'; then
			show "for n in n1 n2 n3; do bin/chatnode check $dir/\$n | awk '\$1 == $group' | cut -c1-100; done"
			echo "All replicas of every Raft group are equal."
			return
		fi
		say "One replica stopped before it applied the latest background write. Let it catch up."
		scripts/cluster.sh up "$dir" >/dev/null
	done
	fail "the replicas did not converge in $attempt attempts"
}

main() {
	say "Start three nodes on this machine, with 8 Raft groups of 3 replicas each."
	show "scripts/cluster.sh up $dir"
	CHATNODE_ADDR=$(url n1)
	admin_token=$(bin/chatnode token demo --admin)
	await leaders_balanced
	show "bin/chatnode status"

	kill_leader_under_load

	say "Restart the killed node. It catches up with the others."
	show "scripts/cluster.sh up $dir"
	await no_replica_lags
	show "bin/chatnode groups"

	compare_histories
	compare_replicas
}

[[ -x bin/chatnode ]] || fail "bin/chatnode does not exist; run make build"
[[ ! -e $dir || -e $dir/join.token ]] || fail "$dir exists and was not created by this demo; set DIR to another directory"
rm -rf "$dir"
mkdir -p "$dir"
trap 'scripts/cluster.sh stop "$dir" >/dev/null 2>&1 || true' EXIT
if [[ ${1:-} == --record ]]; then
	main | tee docs/demo.txt
	scripts/demo-svg.sh docs/demo.txt >docs/demo.svg
else
	main
fi
