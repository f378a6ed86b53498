#!/usr/bin/env bash
# Runs test tiers. See docs/internals/testing.md.
#
#   scripts/test.sh fast|services|integration|web|system|extended
#
# The steps run one after another, because the nodes under test keep their real timeouts and miss
# them on an overloaded machine. All steps run even if one fails; the last line lists the failures.
set -uo pipefail
cd "$(dirname "$0")/.."
source scripts/steps.sh

export GORACE=atexit_sleep_ms=0

# Every package that is in none of these three lists belongs to the integration tier, so a new
# package cannot be left out.
web_packages=(./test/e2e/{web,typescript,clients,sso,smtp,site})
system_packages=(./test/e2e/filetools ./test/e2e/newcomer)
fault_packages=(./internal/testkit/fault/{clock,disk,faultfs,netlab}) # also in the system tier
# The tests of ./test/e2e/web that use Firefox or WebKit belong to the system tier.
system_browser_tests='Firefox|WebKit|^TestPrivateEverywhere$'

# The short tests of these packages form the services tier. Most of them link the storage engine, which makes them slow to build.
service_packages=(./{bench,cmd,node,service}/... ./export ./shard/{mover,placement})
# The fast and services tiers leave these packages to the integration tier: the project's own tools, and suites
# that take much longer to build than their short tests take to run.
later_packages=(
	./bench ./bench/{chaos,compare,plan,report,simulate/costs,target,workload} ./cmd/chatbench ./internal/{testkit/...,wiregen} ./service/push/pushtest ./web/bundle
	./cmd/chatnode/internal/{admin,cli,server,user} ./shard/store/{boltlog,pebblelog}
	./service/account/sso ./test/{access,described,platforms,private,sdk,sim/...,simulated}
)
# The race detector runs on the concurrent packages except these, which inspect the source tree,
# start no goroutines (test/arch enforces that for the state machines), or test separate processes.
no_race_packages=(./test/... ./bench/... ./fsm/... ./sealed ./web/bundle ./internal/testkit/check)
# The randomized tests of these packages are slow with the race detector, so they run with it on
# few seeds (-short), and without it on all seeds.
seeded_packages=(./shard/{store,mover,placement} ./service/{search,feedcache})

# missing reports a tool that is not installed. That is a failure only with CHATNODE_REQUIRE_TOOLS=1.
missing() {
	echo "SKIPPED: $1"
	[[ ${CHATNODE_REQUIRE_TOOLS:-} != 1 ]]
}

tags=e2e

# list prints the sorted directories of the packages that match the arguments and have tests.
list() {
	scripts/go.sh list -find -tags "$tags" -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' "$@" | sed 's|^github.com/chatnode/chatnode|.|' | sort
}

# except copies the directories on standard input, except those that match the arguments.
except() {
	grep -vxFf <(list "$@")
}

go_test() {
	scripts/go.sh test -tags e2e -vet=off -count=1 -p 3 -parallel 4 -timeout 30m "$@" # the linter runs go vet
}

race_test() {
	if [[ $(go env CGO_ENABLED) == 1 ]]; then
		go_test -race "$@"
	else
		missing "the race detector needs a C compiler, so these tests run without it" && go_test "$@"
	fi
}

# concurrent copies the directories on standard input whose code or tests show any sign of concurrency.
concurrent() {
	grep -lE '^\s*go |\.Go\(|\bchan\b|AfterFunc|"(sync|sync/atomic|testing/synctest|net|net/http/httptest)"|/shard/store"' $(sed 's|$|/*.go|') |
		sed 's|/[^/]*$||' | sort -u
}

# tests_with PATTERN DIRECTORY... prints the directory and the name of each test whose source matches the pattern. A match in a
# build constraint selects all tests of the file. Any other match outside a test, in a helper for example, selects the whole package.
tests_with() {
	PATTERN=$1 awk '
		FNR == 1 { dir = FILENAME; sub(/\/[^\/]*$/, "", dir); whole_file = /^\/\/go:build/ && $0 ~ ENVIRON["PATTERN"]; next }
		/^func (Test|Fuzz|Example)/ && !/^func TestMain\(/ { test = $2; sub(/\(.*/, "", test); tests[dir " " test] = dir }
		$0 ~ ENVIRON["PATTERN"] || whole_file && test { selected[test ? dir " " test : dir] = 1 }
		/^}|^func .*}$/ { test = "" }
		END { for (t in tests) if (t in selected || tests[t] in selected) print t }
	' $(printf '%s/*_test.go\n' "${@:2}")
}

# run_selected runs the tests that tests_with has printed into its argument.
run_selected() {
	go_test -run "^($(cut -d' ' -f2 <<<"$1" | sort -u | paste -sd'|' -))\$" $(cut -d' ' -f1 <<<"$1" | sort -u)
}

# The variant is the second binary of test/e2e/clustertest. Tests that waited for its build would time out.
build() {
	scripts/go.sh build -o bin/ ./cmd/... && scripts/go.sh build -tags nextlevel,chaoscontrol -o bin/chatnode-variant ./cmd/chatnode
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

short_test() {
	local packages_at_once=$(($(getconf _NPROCESSORS_ONLN) + 1)) # some tests mostly wait
	scripts/go.sh test -short -vet=off -p "$packages_at_once" "$@"
}

fast() {
	local tags=''
	step fast short_test $(list ./... | except "${service_packages[@]}" "${later_packages[@]}")
}

services() {
	local tags=''
	step services short_test $(list "${service_packages[@]}" | except "${later_packages[@]}")
}

integration() {
	local all with_race without_race unfinished
	all=$(list ./... | except "${web_packages[@]}" "${system_packages[@]}" "${fault_packages[@]}")
	with_race=$(except "${no_race_packages[@]}" <<<"$all" | concurrent && list ./test/sim/simnet)
	without_race="$(except $with_race <<<"$all") ${seeded_packages[*]}"
	# Of the packages that the fast and services tiers have run, only the tests that they omitted or shortened run again.
	unfinished=$(
		tests_with '^//go:build .*e2e|testing[.]Short[(]|require[.]Long[(]' $without_race
		tests_with . $(list "${later_packages[@]}" | grep -xFf <(list $without_race))
	)
	step lint lint
	step peerbench scripts/go.sh build -C bench/peers -o ../../bin/peerbench . # a separate module, which ./... does not include
	step race race_test $(except "${seeded_packages[@]}" <<<"$with_race")
	step race-seeded race_test -short "${seeded_packages[@]}"
	step processes run_selected "$unfinished"
	step chaos-processes make --no-print-directory chaos-processes
}

web() {
	step web-check web_check
	step chromium go_test -p 2 -parallel 3 -skip "$system_browser_tests" "${web_packages[@]}"
}

system() {
	step other-browsers go_test -parallel 2 -run "$system_browser_tests" "${web_packages[@]}"
	step system go_test "${system_packages[@]}"
	step faults race_test "${fault_packages[@]}"
	step chaos-partitions make --no-print-directory chaos-partitions
}

extended() {
	export CHATNODE_EXTENDED=1
	step extended run_selected "$(tests_with 'require[.]Extended[(]' $(list ./...))"
}

case ${1:-} in
fast | services) ;;
integration | web | system | extended)
	list "${later_packages[@]}" "${no_race_packages[@]}" >/dev/null || exit # go test checks the paths in the other lists
	export CHATNODE_BIN=$PWD/bin/chatnode # one binary for all tests that start processes
	step "build-$1" build
	;;
*)
	echo "usage: scripts/test.sh fast|services|integration|web|system|extended" >&2
	exit 2
	;;
esac
((${#failed[@]})) || "$1"
if ((${#failed[@]})); then
	echo "FAILED: ${failed[*]}. The output is in $results."
	exit 1
fi
echo "The $1 tier passed in $SECONDS s."
