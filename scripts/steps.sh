# Runs the steps of scripts/test.sh and .ci/run, which source this file, and records their output and duration.

results=test-results
mkdir -p "$results"
export CHATNODE_TEST_KEEP=${CHATNODE_TEST_KEEP:-$PWD/$results/kept}

failed=()

# machine_cpu prints how many seconds all cores have been busy, or nothing without /proc. Unlike the CPU time that the shell reports,
# it includes processes that no parent waits for, such as those of a browser. It also includes unrelated programs.
machine_cpu() {
	[[ ! -r /proc/stat ]] || awk -v hz="$(getconf CLK_TCK)" '$1 == "cpu" {printf "%.0f", ($2 + $3 + $4 + $7 + $8) / hz}' /proc/stat
}

# step NAME COMMAND... saves the command's output in NAME.log. It appends the name, the result, and the seconds of elapsed time,
# CPU time and the machine's CPU time to times.txt. The command can read the name in step_name.
step() {
	local step_name=$1 result=ok TIMEFORMAT='%0R %0U %0S' machine timing elapsed user system
	shift
	if [[ ${DRY_RUN:-} == 1 ]]; then
		echo "$step_name: $*"
		return
	fi
	echo "=== $step_name"
	machine=$(machine_cpu)
	if ! { timing=$({ time "$@" </dev/null 2>&1 3>&- | tee "$results/$step_name.log" >&3; } 2>&1); } 3>&1; then
		result=FAILED
		failed+=("$step_name")
	fi
	read -r elapsed user system <<<"${timing##*$'\n'}"
	machine=${machine:+$(($(machine_cpu) - machine))}
	echo "--- $step_name: $result ($elapsed s, CPU $((user + system)) s${machine:+, machine CPU $machine s})"
	times_row "$step_name" "$result" "$elapsed" $((user + system)) "${machine:--}" >>"$results/times.txt"
}

times_row() {
	printf '%-20s %-6s %8s %8s %12s\n' "$@"
}
