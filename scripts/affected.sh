#!/usr/bin/env bash
# Reads the paths of changed files, one per line, and prints what they can affect:
#
#   ./DIRECTORY    the tests of that package
#   go             the Go linter
#   javascript     the JavaScript linter and type checkers
#   binaries       the server or the load generator, and thus the chaos tests
#   everything     printed alone, if no rule covers one of the files
set -euo pipefail
cd "$(dirname "$0")/.."

# These packages inspect the whole source tree.
tree_readers=(./test/{arch,docs,stableapi})
# These read whole directories of pages or scripts. Tests that name a single file are found by that name.
manual_readers=(./wire ./ws ./test/e2e/{examples,sdks,site})
javascript_readers=(./client/ts ./internal/wiregen ./web ./web/{bundle,locales} ./test/e2e/{clients,examples,site,typescript,web})

# Each line is "imports PACKAGE PACKAGE", "test-imports PACKAGE PACKAGE", "embeds PACKAGE FILE" or "package PACKAGE".
graph=$(scripts/go.sh list -e -tags e2e -f '{{$p := .ImportPath}}package {{$p}}
{{range .Imports}}imports {{$p}} {{.}}
{{end}}{{range .TestImports}}test-imports {{$p}} {{.}}
{{end}}{{range .XTestImports}}test-imports {{$p}} {{.}}
{{end}}{{range .EmbedFiles}}embeds {{$p}} {{$p}}/{{.}}
{{end}}' ./... | sed 's|github.com/chatnode/chatnode|.|g')
# These packages build or parse code that they do not import.
graph+='
imports ./test/e2e/clustertest ./cmd/chatnode
test-imports ./internal/wiregen ./cmd/chatnode
test-imports ./test/e2e/newcomer ./cmd/chatbench
test-imports ./test/platforms ./cmd/chatbench
test-imports ./test/platforms ./cmd/chatnode'

check() { printf 'check %s\n' "$@"; }

is_package() { grep -qxF "package $1" <<<"$graph"; }

# mentions selects the packages whose tests contain a string.
mentions() {
	{ git grep --untracked -lF -e "$1" -- '*_test.go' || true; } | sed 's|/[^/]*$||; s|^|check ./|'
}

# classify prints "changed PACKAGE" if a file is compiled into that package, and "check NAME" for its other effects.
classify() {
	local file=./$1 owner embedders
	check "${tree_readers[@]}"
	mentions "${file##*/}\""
	embedders=$(awk -v file="$file" '$1 == "embeds" && $3 == file {print "changed", $2}' <<<"$graph")
	echo "$embedders"
	case $file in
	*.js | *.ts | *.tsx) check javascript ;;
	esac
	case $file in
	./examples/*) check everything ;; # many suites build and run them
	./client/testdata/*) check ./client ./client/backend ./test/e2e/sdks "${javascript_readers[@]}" && mentions client/testdata ;;
	*/testdata/*)
		owner=${file%%/testdata/*}
		is_package "$owner" && check "$owner" || check everything
		mentions "${owner##*/}/testdata"
		if git grep --untracked -qF -e "${file##*/}" -- web/test client/ts/test; then check ./test/e2e/{typescript,web}; fi # shared test vectors
		;;
	*.go)
		owner=${file%/*}
		is_package "$owner" && check go "$owner" || check everything
		[[ $file == *_test.go ]] || echo "changed $owner"
		;;
	./web/* | ./client/ts/* | ./internal/content/emoji/*) check javascript "${javascript_readers[@]}" ;;
	./client/python/* | ./client/kotlin/* | ./client/dart/*) check ./internal/wiregen ./test/e2e/{examples,sdks,web} ;;
	./site/*) check javascript ./test/e2e/site ;;
	./docs/* | *.md) check "${manual_readers[@]}" ;;
	*) [[ $embedders ]] || check everything ;;
	esac
}

{
	echo "$graph"
	while IFS= read -r path; do
		[[ -z $path ]] || classify "$path"
	done
} | awk '
	function spread(package,    list, n) {
		if (package in changed) return
		changed[package] = selected[package] = 1
		for (n = split(testers[package], list); n; n--) selected[list[n]] = 1
		for (n = split(importers[package], list); n; n--) spread(list[n])
	}
	$1 == "imports" { importers[$3] = importers[$3] " " $2 }
	$1 == "test-imports" { testers[$3] = testers[$3] " " $2 }
	$1 == "changed" { spread($2) }
	$1 == "check" { selected[$2] = 1 }
	END {
		if ("./cmd/chatnode" in changed || "./cmd/chatbench" in changed) selected["binaries"] = 1
		if ("everything" in selected) print "everything"
		else for (name in selected) print name
	}
' | sort
