#!/usr/bin/env bash
# Prints the functions in Go test files that are new or changed since a base commit, including uncommitted changes and untracked files.
# Each line has a package directory and its functions, separated by |. Methods and functions that were only moved are omitted.
#
#   scripts/changed-functions.sh [BASE]
set -euo pipefail
cd "$(dirname "$0")/.."

fork=$(scripts/fork-point.sh "$@")
files=$(git diff --name-only --no-renames "$fork" -- && git ls-files --others --exclude-standard)
go_tests=$(grep '_test\.go$' <<<"$files" | grep -v /testdata/ || true)

# functions AGE DIRECTORY prints one line for each function in the Go source on standard input: AGE, DIRECTORY, its name and its text.
functions() {
	awk -v prefix="$1 $2" '
		/^func [^(]/ && !/^func TestMain\(/ { name = $2; sub(/[[(].*/, "", name); text = "" }
		name { text = text $0 }
		name && /^}|^func .*}$/ { print prefix, name, text; name = "" }
	'
}

{
	for file in $go_tests; do
		{ git show "$fork:$file" 2>/dev/null || true; } | functions old -
	done
	for file in $go_tests; do
		[[ ! -f $file ]] || functions new "./${file%/*}" <"$file"
	done
	# These Go tests run the tests that are written in JavaScript.
	! grep -q '^client/ts/test/' <<<"$files" || echo new ./test/e2e/typescript TestSDK
	! grep -q '^web/test/' <<<"$files" || echo new ./test/e2e/web TestLogic
} | awk '
	{ age = $1; dir = $2; name = $3; $1 = $2 = "" }
	age == "old" { old[$0] }
	age == "new" && !($0 in old) { changed[dir] = changed[dir] "|" name }
	END { for (dir in changed) print dir, substr(changed[dir], 2) }
' | sort
