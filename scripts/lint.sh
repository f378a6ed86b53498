#!/usr/bin/env bash
# Runs golangci-lint, as .golangci.yml says, over all code and its tests.
#
#   scripts/lint.sh            every package, and what only other build tags show
#   scripts/lint.sh PATH...    these packages
#   scripts/lint.sh --build    only build golangci-lint where it is missing
#
# The first run builds it, which takes minutes, and keeps it in the user's cache
# directory (XDG_CACHE_HOME) for all clones that want the same version.
#
# gocritic checks the evaluation order and the size of conditions, but only in new code.
set -euo pipefail
cd "$(dirname "$0")/.."

module=github.com/golangci/golangci-lint/v2
version=$(awk -v m=$module '$1 == m && $2 !~ /go.mod$/ {print $2}' scripts/tools/go.sum)
cache=${XDG_CACHE_HOME:-${HOME:?is not set: it or XDG_CACHE_HOME says where golangci-lint is kept}/.cache}/chatnode
lint=$cache/golangci-lint-$version-$(go env GOVERSION)

build() {
	[[ ! -x $lint ]] || return 0
	echo "lint: builds golangci-lint $version into $cache, once"
	mkdir -p "$cache"
	new=$(mktemp -d "$cache/build.XXXXXX") # not local: the trap runs after this function has ended
	local log=$new/log
	trap 'rm -rf "$new"' EXIT
	if ! (cd scripts/tools && ../go.sh build -o "$new/lint" $module/cmd/golangci-lint) >"$log" 2>&1; then
		echo "lint: golangci-lint $version cannot be built (it needs the network the first time):" >&2
		tail -n 3 "$log" >&2
		exit 1
	fi
	mv "$new/lint" "$lint" # whole or not at all, whenever this is interrupted
	rm -rf "$new"
}

# The lines of this commit predate the rules of gocritic.
old_code=23ef50b7

# run ARGUMENT... lints, and omits what gocritic finds in code that old_code has too.
run() {
	"$lint" run --enable gocritic --issues-exit-code 0 --show-stats=false --color never --output.text.print-issued-lines=false \
		--uniq-by-line=false --max-same-issues 0 --max-issues-per-linter 0 "$@" |
		awk -f scripts/lintrules/new-code.awk <(git grep -h '' "$old_code" -- '*.go') -
}

build
# The linter compiles the packages that it checks. In the project's build configuration, they are already in the build cache.
GOFLAGS=$(scripts/go.sh env GOFLAGS) CGO_ENABLED=$(scripts/go.sh env CGO_ENABLED)
export GOFLAGS CGO_ENABLED
[[ ${1:-} != --build ]] || exit 0
if ! git cat-file -e "$old_code^{commit}" 2>/dev/null; then
	echo "lint: commit $old_code is needed to tell new code from old code. Run \`git fetch --unshallow\`." >&2
	exit 1
fi
if (($#)); then
	run "$@"
	exit
fi

run ./...
# Also lint the packages that have files behind one of this project's build tags. .golangci.yml already sets e2e.
own_tags() {
	git grep -hE '^//go:build ' -- '*.go' | cut -d' ' -f2- | grep -oE '[a-z0-9_]+' | sort -u |
		grep -vxF -e e2e -e unix -e cgo -e race -e ruleguard -f <(go tool dist list | tr / '\n')
}
tags=$(own_tags | paste -sd, -)
run --build-tags "e2e,$tags" $(git grep -lwE "^//go:build .*(${tags//,/|})" -- '*.go' | xargs -n 1 dirname | sort -u | sed 's|^|./|')
