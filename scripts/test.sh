#!/usr/bin/env bash
# Runs one of the test tiers that follow `make test`. See docs/internals/testing.md.
#
#   scripts/test.sh integration|web|system
#
# The steps run one after another, because the nodes under test keep their real timeouts and miss
# them on an overloaded machine. All steps run even if one fails; the last line lists the failures.
set -uo pipefail
cd "$(dirname "$0")/.."

export CHATNODE_BIN=$PWD/bin/chatnode # one binary for all tests that start processes
export GORACE=atexit_sleep_ms=0

# Every package that is in none of these three lists belongs to the integration tier, so a new
# package cannot be left out.
web_packages=(./test/e2e/web ./test/e2e/typescript ./test/e2e/clients ./test/e2e/sso ./test/e2e/smtp)
system_packages=(./test/e2e/filetools ./test/e2e/newcomer)
fault_packages=(./internal/testkit/fault/{clock,disk,faultfs,netlab}) # also in the system tier
# The tests of ./test/e2e/web that use Firefox or WebKit belong to the system tier.
system_browser_tests='Firefox|WebKit|^TestPrivateEverywhere$'

# The race detector finds nothing in these packages. They inspect the source tree, start no
# goroutines (test/arch enforces that for the state machines), or test separate processes.
no_race_packages=(./test/... ./bench/... ./fsm/... ./chat ./merkle ./wire ./sealed ./web/bundle ./internal/{wiregen,flat} ./internal/testkit/check)
# The randomized tests of these packages are slow with the race detector, so they run with it on
# few seeds (-short), and without it on all seeds.
seeded_packages=(./shard/{store,mover,placement} ./service/{search,feedcache})

failed=()

step() {
	local name=$1 begin=$SECONDS result=ok
	shift
	echo "=== $name"
	if ! "$@" </dev/null; then
		result=FAILED
		failed+=("$name")
	fi
	echo "--- $name: $result ($((SECONDS - begin)) s)"
}

# missing reports a tool that is not installed. That is a failure only with CHATNODE_REQUIRE_TOOLS=1.
missing() {
	echo "SKIPPED: $1"
	[[ ${CHATNODE_REQUIRE_TOOLS:-} != 1 ]]
}

# list prints the sorted import paths of the packages that match the arguments and have tests.
list() {
	go list -tags e2e -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' "$@" | sort
}

# except copies the import paths on standard input, except those that match the arguments.
except() {
	grep -vxFf <(list "$@")
}

go_test() {
	go test -tags e2e -vet=off -count=1 -p 2 -parallel 4 -timeout 30m "$@" # the linter runs go vet
}

race_test() {
	if [[ $(go env CGO_ENABLED) == 1 ]]; then
		go_test -race "$@"
	else
		missing "the race detector needs a C compiler, so these tests run without it" && go_test "$@"
	fi
}

# beyond_short prints the packages that have tests which `make test` does not run in full.
beyond_short() {
	list $(git grep -lE --untracked '^//go:build e2e|testing\.Short\(\)|require\.Long\(' -- '*_test.go' | sed 's|^|./|; s|/[^/]*$||' | sort -u)
}

# The variant is the second binary of test/e2e/clustertest. Tests that waited for its build would time out.
build() {
	go build -o bin/ ./cmd/... && go build -tags nextlevel,chaoscontrol -o bin/chatnode-variant ./cmd/chatnode
}

lint() {
	if scripts/lint.sh --build; then
		GOGC=400 scripts/lint.sh
	else
		missing "golangci-lint could not be built"
	fi
}

web_check() {
	if command -v npm >/dev/null; then
		make --no-print-directory web-check
	else
		missing "checking the JavaScript needs Node.js and npm"
	fi
}

integration() {
	local all with_race
	all=$(list ./... | except "${web_packages[@]}" "${system_packages[@]}" "${fault_packages[@]}")
	with_race=$(except "${no_race_packages[@]}" <<<"$all")
	step lint lint
	step peerbench go build -C bench/peers -o ../../bin/peerbench . # a separate module, which ./... does not include
	step race race_test $(except "${seeded_packages[@]}" <<<"$with_race")
	step race-seeded race_test -short "${seeded_packages[@]}"
	step processes go_test $(except $with_race <<<"$all" | grep -xFf <(beyond_short)) "${seeded_packages[@]}"
	step chaos-processes make --no-print-directory chaos-processes
}

web() {
	step web-check web_check
	step chromium go_test -parallel 3 -skip "$system_browser_tests" "${web_packages[@]}"
}

system() {
	step other-browsers go_test -parallel 2 -run "$system_browser_tests" "${web_packages[@]}"
	step system go_test "${system_packages[@]}"
	step faults race_test "${fault_packages[@]}"
	step chaos-partitions make --no-print-directory chaos-partitions
}

case ${1:-} in
integration | web | system) ;;
*)
	echo "usage: scripts/test.sh integration|web|system" >&2
	exit 2
	;;
esac
list "${no_race_packages[@]}" >/dev/null || exit # go test checks the paths in the other lists
step build build
((${#failed[@]})) || "$1"
if ((${#failed[@]})); then
	echo "FAILED: ${failed[*]}"
	exit 1
fi
echo "The $1 tier passed in $SECONDS s."
