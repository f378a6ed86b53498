#!/usr/bin/env bash
# Negative controls for the chaos tests: checks that a short chaos run detects a binary that
# deliberately violates one guarantee.
#
# The binaries are built with the tag chaoscontrol, and CHATNODE_SABOTAGE selects the bug to enable.
# Production builds ignore that variable. The script requires root to simulate power failures.
# To run only some controls, pass their names as arguments.
set -euo pipefail
cd "$(dirname "$0")/.."

seeds=${CONTROL_SEEDS:-4}
only=" $* "
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
scripts/go.sh build -tags chaoscontrol -o "$dir/" ./cmd/... # includes chatbench, because some bugs are in the SDK that it uses

# control NAME FAULTS PATTERN [FLAGS]: tries seeds until a run reports a violation that matches PATTERN. The first seed usually does.
control() {
  local name=$1 faults=$2 pattern=$3 seed
  shift 3
  [[ $only == "  " || $only == *" $name "* ]] || return 0
  for seed in $(seq 1 "$seeds"); do
    if CHATNODE_SABOTAGE=$name "$dir/chatbench" chaos --binary "$dir/chatnode" --node-env "CHATNODE_SABOTAGE=$name" --dir "$dir/$name" \
      --seed "$seed" --load 8s --rate 40 --liveness 20s --faults "$faults" "$@" >"$dir/out" 2>&1; then
      echo "$name: seed $seed found no violation"
      continue
    fi
    if grep -Eq "$pattern" "$dir/out"; then
      echo "$name: caught by seed $seed after $SECONDS s: $(grep -Eo "$pattern" "$dir/out" | head -n 1)"
      rm -rf "${dir:?}/$name"
      return
    fi
    echo "$name: seed $seed failed for another reason:"
    cat "$dir/out"
  done
  echo "$name: NOT CAUGHT in $seeds seeds" >&2
  exit 1
}

control feedskip kill 'VIOLATED:.*feed_lost'
control feedtoken kill 'VIOLATED:.*feed_lost'
control filtermiss pause 'VIOLATED:.*feed_lost'
control feedearly kill 'VIOLATED:.*feed_ahead'
control noaccess kill 'VIOLATED:.*feed_leak.* leak'
control keephistory kill 'VIOLATED:.*leak'
control markback kill 'VIOLATED:.*mark_lost'
control miscount kill 'VIOLATED:.*unread'
control noblock kill 'VIOLATED:.*blocked'
control laterequest kill 'VIOLATED:.*blocked'
control noban kill 'VIOLATED:.*banned'
control twoaccounts kill 'VIOLATED:.*account'
control deafsession kill 'VIOLATED:.*account'
control keepbody kill 'an erased text is in'
control changeskip kill 'change stream: an entry is missing'
control filelost kill 'VIOLATED:.*file_lost'
control fileleak kill 'VIOLATED:.*file_leak'
control filestays kill 'VIOLATED:.*file_stays'
control noorder late 'VIOLATED:.*order'
control nodedup kill-leader 'VIOLATED:.*doubled'
# Usually the final reads miss an acknowledged message, and the run stops before the history is checked.
control earlyactivate move 'VIOLATED:.*(lost|ack|phantom|doubled)|is not among the [0-9]+ answers|does not show seq [0-9]+' \
  --load 15s --calm 300ms --clients 8 --conversations 2 --groups 2
control zoneblind kill-zone 'the loss of zone . stopped the cluster' --nodes 5 --groups 2 --load 20s --calm 300ms
control nogate clone 'a copy of n[0-9]+ was admitted'
control nogate old-image 'a copy of n[0-9]+ was admitted'
control ownclock clock 'VIOLATED:.*expired.*timestamp.*token' --load 20s --calm 300ms
control silentskip kill 'VIOLATED:.*gap'
control staleread pause-leader 'VIOLATED:.*stale' --load 20s --calm 300ms
# A node with a corrupt log waits for the other nodes to remove it, which cannot happen if every log is corrupt.
control nofsync power-all 'VIOLATED:.*(lost|ack|phantom|replicas)|missing data that the node had acknowledged|stored data is corrupt' \
  --node-env CHATNODE_CLUSTER_JOIN_TIMEOUT=10s
echo "every control was caught"
