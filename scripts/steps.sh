# Runs the steps of scripts/test.sh and .ci/run, which source this file, and records their output and duration.

results=test-results
mkdir -p "$results"
export CHATNODE_TEST_KEEP=${CHATNODE_TEST_KEEP:-$PWD/$results/kept}

failed=()

# step NAME COMMAND... saves the command's output in NAME.log, and appends its duration and result to times.txt.
step() {
	local name=$1 begin=$SECONDS result=ok
	shift
	echo "=== $name"
	"$@" </dev/null 2>&1 | tee "$results/$name.log"
	if ((PIPESTATUS[0])); then
		result=FAILED
		failed+=("$name")
	fi
	echo "--- $name: $result ($((SECONDS - begin)) s)"
	printf '%-20s %5d s  %s\n' "$name" $((SECONDS - begin)) "$result" >>"$results/times.txt"
}
