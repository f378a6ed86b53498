#!/usr/bin/env bash
# Runs test tiers. See docs/internals/testing.md.
#
#   scripts/test.sh lint|fast|services|integration|web|system|extended|stress
#
# The steps run one after another, because the nodes under test keep their real timeouts and miss
# them on an overloaded machine. All steps run even if one fails; the last line lists the failures.
#
#   DRY_RUN=1           prints the steps instead of running them
#   TEST_ALL_TIERS=1    promises that the integration tier also runs, so that the services tier can omit what it would repeat
#   TEST_DURATIONS=1    saves the duration of each test in STEP.durations
#   TEST_ONLY           restricts the steps to what scripts/affected.sh has printed
#   BASE, RUN, COUNT    select and repeat the tests of the stress tier
set -uo pipefail
cd "$(dirname "$0")/.."
source scripts/steps.sh

export GORACE=atexit_sleep_ms=0

# Every package that is in none of these six lists belongs to the integration tier, so a new
# package cannot be left out.
web_packages=(./test/e2e/{web,typescript,clients,sso,smtp,site})
sdk_packages=(./test/e2e/sdks) # also in the web tier
system_packages=(./test/e2e/filetools ./test/e2e/newcomer)
fault_packages=(./internal/testkit/fault/{clock,disk,faultfs,netlab}) # also in the system tier
vm_packages=(./test/e2e/vm) # in the extended tier
call_packages=(./test/e2e/calls) # also in the extended tier, where they run alone because they measure audio
# The tests of ./test/e2e/web that use Firefox or WebKit belong to the system tier.
system_browser_tests='Firefox|WebKit|^TestPrivateEverywhere$'
# These tests of ./test/e2e/clients and ./test/e2e/sdks run mypy and ruff, so they belong to the linters.
python_types_test='^TestPythonClientTypes$|^TestPythonLinters$'
# This test runs six browsers, so it has a step of its own.
attention_test='^TestAttention$'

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
# The integration tier runs the race detector only on the concurrent core, and the extended tier on the other concurrent packages. The tests
# of ./node run whole nodes, so they also find many races in those.
core_packages=(
	./{api,client/...,node,ws} ./node/{health,membership,peer}
	./internal/{lru,readcache,wake} ./internal/net/{backlog,connlimit,network,ratelimit,rtt,stall} ./internal/tuning/{cpubudget,uring}
	./service/{convlist,fanout,overload,presence,queries,session,subscription,writes} ./shard/{leaderjob,raftgroup/...,router}
)
# These packages have slow randomized tests. CI runs their short tests, which use few seeds. The extended tier repeats those with the race
# detector, and runs all tests without it.
seeded_packages=(./shard/{store,mover,placement} ./service/{search,feedcache})
# These packages take the longest, so they start first. Otherwise, their step would end with only one busy core.
long_packages=(./node ./shard/raftgroup ./test/{access,e2e/node,e2e/push,simulated})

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

# affected succeeds unless TEST_ONLY excludes its argument.
affected() {
	[[ ${TEST_ONLY:-everything} == everything || $'\n'$TEST_ONLY$'\n' == *$'\n'$1$'\n'* ]]
}

# test_step NAME COMMAND... is a step whose arguments include package directories. It drops those that are not affected, and
# does nothing if none remains.
test_step() {
	local arg command=() first='' rest=''
	for arg; do
		if [[ $arg != ./* ]]; then
			command+=("$arg")
		elif affected "$arg"; then
			[[ " ${long_packages[*]} " == *" $arg "* ]] && first+=" $arg" || rest+=" $arg"
		fi
	done
	[[ $first$rest ]] || return 0
	need_binaries
	step "${command[@]}" $first $rest
}

run_tests() {
	if [[ ${TEST_DURATIONS:-} == 1 ]]; then
		scripts/go.sh test -json "$@" | scripts/go.sh run ./internal/testkit/testreport "$results/$step_name.durations"
	else
		scripts/go.sh test "$@"
	fi
}

go_test() {
	run_tests -tags e2e -vet=off -count=1 -p 3 -parallel 4 -timeout "${step_timeout:-60m}" "$@" # the linter runs go vet
}

race_test() {
	if [[ $(go env CGO_ENABLED) == 1 ]]; then
		go_test -race "$@"
	else
		missing "the race detector needs a C compiler, so these tests run without it" && go_test "$@"
	fi
}

# browser_test installs the browser driver's packages first, because two test packages must not do that at once.
browser_test() {
	if command -v npm >/dev/null; then make --silent web/node_modules || return; fi
	go_test "$@"
}

# concurrent copies the directories on standard input whose code or tests show any sign of concurrency.
concurrent() {
	grep -lE '^\s*go |\.Go\(|\bchan\b|AfterFunc|"(sync|sync/atomic|testing/synctest|net|net/http/httptest)"|/shard/store"' $(sed 's|$|/*.go|') |
		sed 's|/[^/]*$||' | sort -u
}

# integration_packages prints the directories of the integration tier. Of those, concurrent_packages prints the ones that need the race
# detector, and race_packages the ones that get it in that tier.
integration_packages() {
	tags=e2e list ./... | tags=e2e except "${web_packages[@]}" "${sdk_packages[@]}" "${system_packages[@]}" "${fault_packages[@]}" "${vm_packages[@]}" \
		"${call_packages[@]}"
}

concurrent_packages() {
	integration_packages | tags=e2e except "${no_race_packages[@]}" | concurrent && echo ./test/sim/simnet
}

race_packages() {
	tags=e2e list "${core_packages[@]}"
}

# tests_with PATTERN DIRECTORY... prints the directory and the name of each test whose source matches the pattern, or that uses a
# function that does, directly or not. A match in a build constraint selects all tests of the file. Any other match, in a method
# or a variable for example, selects the whole package, unless functions_only is set.
tests_with() {
	PATTERN=$1 awk -v functions_only="${functions_only:-}" '
		function mark(dir, name,    list, n) {
			if ((dir, name) in marked) return
			marked[dir, name] = 1
			if ((dir, name) in tests) return
			for (n = split(users[dir, name], list); n; n--) mark(dir, list[n])
		}
		FNR == 1 { dir = FILENAME; sub(/\/[^\/]*$/, "", dir); name = "*"; whole_file = /^\/\/go:build/ && $0 ~ ENVIRON["PATTERN"]; next }
		/^[ \t]*\/\// { next }
		/^func [^(]/ && !/^func (TestMain|init)\(/ { name = $2; sub(/[[(].*/, "", name) }
		/^func / && name ~ /^(Test|Fuzz|Example)/ { tests[dir, name] = whole_file }
		$0 ~ ENVIRON["PATTERN"] { matches[dir, name] = 1 }
		{ for (n = split($0, words, /[^A-Za-z0-9_]+/); n; n--) if (!seen[dir, words[n], name]++) users[dir, words[n]] = users[dir, words[n]] " " name }
		/^}|^func .*}$/ { name = "*" }
		END {
			for (m in matches) { split(m, key, SUBSEP); mark(key[1], key[2]) }
			for (t in tests) {
				split(t, key, SUBSEP)
				whole_package = !functions_only && (key[1], "*") in marked
				if (tests[t] || t in marked || whole_package) print key[1], key[2]
			}
		}
	' $(printf '%s/*_test.go\n' "${@:2}")
}

# selected_step NAME TESTS [FLAG...] runs the tests that tests_with has printed.
selected_step() {
	local dir name names
	names=$(while read -r dir name; do ! affected "$dir" || echo "$name"; done <<<"$2" | sort -u | paste -sd'|' -)
	test_step "$1" go_test "${@:3}" -run "^($names)\$" $(cut -d' ' -f1 <<<"$2" | sort -u)
}

# The variant is the second binary of test/e2e/clustertest. Tests that waited for its build would time out.
build() {
	scripts/go.sh build -o bin/ ./cmd/... && scripts/go.sh build -tags nextlevel,chaoscontrol -o bin/chatnode-variant ./cmd/chatnode
}

# need_binaries builds them before the first step of a tier that starts processes.
need_binaries() {
	[[ $pending_build ]] || return 0
	step "$pending_build" build
	pending_build=''
	((${#failed[@]} == 0)) || finish
}

# binaries_step is a step that only a change to the server or the load generator can affect.
binaries_step() {
	affected binaries || return 0
	need_binaries
	step "$@"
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
	run_tests -short -vet=off -p "$packages_at_once" "$@"
}

lint() {
	if affected javascript; then step web-check web_check; fi
	if affected go; then step golangci-lint env GOGC=400 scripts/lint.sh; fi
	test_step mypy go_test -run "$python_types_test" ./test/e2e/clients ./test/e2e/sdks
}

fast() {
	local tags='' packages
	packages=$(list ./... | except "${service_packages[@]}" "${later_packages[@]}") || exit
	test_step fast short_test $packages
}

services() {
	local tags='' packages
	packages=$(list "${service_packages[@]}" | except "${later_packages[@]}") || exit
	if [[ ${TEST_ALL_TIERS:-} == 1 ]]; then
		packages=$(except $(race_packages) <<<"$packages") || exit
	fi
	test_step services short_test $packages
}

integration() {
	local with_race without_race unfinished
	with_race=$(race_packages) || exit
	without_race=$(integration_packages | except $with_race "${seeded_packages[@]}") || exit
	# Of the packages whose short tests run elsewhere, only the tests that -short omits or shortens run again.
	unfinished=$(
		tests_with '^//go:build .*e2e|testing[.]Short[(]|require[.]Long[(]' $without_race &&
			tests_with . $(list "${later_packages[@]}" | grep -xFf <(list $without_race))
	) || exit
	binaries_step peerbench scripts/go.sh build -C bench/peers -o ../../bin/peerbench . # a separate module, which ./... does not include
	test_step race race_test $with_race
	selected_step processes "$unfinished" -p 4 # many of these tests mostly wait
}

web() {
	test_step chromium browser_test -p 2 -parallel 4 -skip "$system_browser_tests|$python_types_test|$attention_test" "${web_packages[@]}"
	test_step attention browser_test -run "$attention_test" ./test/e2e/web
	test_step sdks go_test -skip "$python_types_test" "${sdk_packages[@]}"
}

system() {
	local with_other_browsers
	with_other_browsers=$(tests_with . "${web_packages[@]}" | awk -v pattern="$system_browser_tests" '$2 ~ pattern {print $1}' | sort -u) || exit
	test_step other-browsers go_test -parallel 2 -run "$system_browser_tests" $with_other_browsers
	test_step system go_test "${system_packages[@]}"
	test_step faults race_test "${fault_packages[@]}"
	binaries_step chaos-partitions make --no-print-directory --assume-old=build chaos-partitions
}

extended() {
	local tests web_tests with_race extended_tests='require[.](Is)?Extended[(]'
	tests=$(tests_with "$extended_tests" $(list ./... | except "${web_packages[@]}" "${vm_packages[@]}" "${call_packages[@]}")) || exit
	web_tests=$(tests_with "$extended_tests" "${web_packages[@]}") || exit
	with_race=$(concurrent_packages | except $(race_packages) "${seeded_packages[@]}") || exit
	test_step extended-race race_test $with_race
	test_step extended-race-seeded race_test -short "${seeded_packages[@]}"
	test_step extended-seeded go_test "${seeded_packages[@]}"
	CHATNODE_EXTENDED=1 selected_step extended "$tests"
	CHATNODE_EXTENDED=1 selected_step extended-web "$web_tests" -p 1
	CHATNODE_EXTENDED=1 test_step extended-calls go_test "${call_packages[@]}"
	CHATNODE_EXTENDED=1 step_timeout=120m test_step extended-vm go_test "${vm_packages[@]}"
	binaries_step chaos-extended make --no-print-directory --assume-old=build chaos-extended
}

# stress repeats the new and changed tests while every core has a busy loop, to find those that depend on timing.
stress() {
	local tests dir names functions_only=1 step_timeout=180m
	export CHATNODE_EXTENDED=1
	if [[ ${RUN:-} ]]; then
		tests=$(tests_with "^func ($RUN)[(]" $(list ./...)) || exit
	else
		tests=$(scripts/changed-functions.sh ${BASE:+"$BASE"} | while read -r dir names; do tests_with "^func ($names)[[(]" "$dir"; done) || exit
	fi
	if [[ ! $tests ]]; then
		echo "No test was selected. Name a commit to compare with in BASE, or tests in RUN."
		exit 2
	fi
	need_binaries
	[[ ${DRY_RUN:-} == 1 ]] || occupy_cores
	for dir in $(cut -d' ' -f1 <<<"$tests" | sort -u); do
		selected_step "stress$(tr / - <<<"${dir#.}")" "$(grep "^$dir " <<<"$tests")" -count="${COUNT:-30}"
	done
}

# occupy_cores starts a busy loop for each core. The loops end with this script, even if it is killed.
occupy_cores() {
	for _ in $(seq "$(getconf _NPROCESSORS_ONLN)"); do
		while kill -0 $$; do :; done >/dev/null 2>&1 &
	done
}

finish() {
	if ((${#failed[@]})); then
		echo "FAILED: ${failed[*]}. The output is in $results."
		exit 1
	fi
	[[ ${DRY_RUN:-} == 1 ]] || echo "The $tier tier passed in $SECONDS s."
	exit 0
}

tier=${1:-}
pending_build=''
case $tier in
lint | fast | services) ;;
integration | web | system | extended | stress)
	list "${later_packages[@]}" "${no_race_packages[@]}" "${core_packages[@]}" "${long_packages[@]}" >/dev/null || exit # go test checks the paths in the other lists
	export CHATNODE_BIN=$PWD/bin/chatnode # one binary for all tests that start processes
	pending_build=build-$tier
	;;
*)
	echo "usage: scripts/test.sh lint|fast|services|integration|web|system|extended|stress" >&2
	exit 2
	;;
esac
"$tier"
finish
