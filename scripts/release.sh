#!/usr/bin/env bash
# Maps versions to commits, as test/compat/released.txt records them.
#
#   scripts/release.sh resolve VERSION   prints the version and the commit of a release
#   scripts/release.sh resolve           prints a development version and the checked-out commit
#   scripts/release.sh tags              creates the missing git tags of all releases in this clone
#   scripts/release.sh check-tag TAG     fails unless the git tag points to the commit of its release
set -euo pipefail
cd "$(dirname "$0")/.."
list=test/compat/released.txt

fail() {
	echo "release: $*" >&2
	exit 1
}

# releases prints the tag and the commit of each release.
releases() {
	awk '$1 ~ /^v/ { print $1, $2 }' $list
}

require_commit() { # TAG COMMIT
	[[ $2 =~ ^[0-9a-f]{40}$ ]] || fail "$list must give the full commit hash of $1, not '$2'"
	git cat-file -e "$2^{commit}" 2>/dev/null && return
	local fetch="git fetch"
	[[ $(git rev-parse --is-shallow-repository) == false ]] || fetch+=" --unshallow"
	fail "this clone lacks commit $2 of release $1: run '$fetch'"
}

resolve_release() { # VERSION
	local tag commit known=
	while read -r tag commit; do
		known+=" ${tag#v}"
		[[ $tag == "v${1#v}" ]] || continue
		require_commit "$tag" "$commit"
		echo "${tag#v} $commit"
		return
	done < <(releases)
	fail "$1 is not a release. $list records:$known. Record a new release there first, or omit VERSION to build a development version."
}

# The commit's time makes package managers treat a later build as an upgrade.
resolve_development() {
	[[ -z $(git status --porcelain) ]] || fail "the working tree has uncommitted changes, which the build would omit: commit or stash them first"
	local next
	next=$(sed -n 's/^  "version": "\(.*-devel\)",$/\1/p' client/ts/package.json)
	[[ $next ]] || fail "the version in client/ts/package.json must end in -devel"
	TZ=UTC git log -1 --no-show-signature --abbrev=12 --date=format-local:%Y%m%d%H%M%S --format="$next.%cd.g%h %H"
}

wrong_tag() { # TAG TAGGED RECORDED
	fail "the tag $1 points to $2, but $list records $3. If the tag is wrong, delete it with 'git tag -d $1'."
}

# The tags are lightweight, so that they are identical in every clone that creates them. Nothing changes unless all releases pass the checks.
tags() {
	local tag commit tagged missing=
	while read -r tag commit; do
		require_commit "$tag" "$commit"
		if ! tagged=$(git rev-parse --quiet --verify "refs/tags/$tag^{}"); then
			missing+="create refs/tags/$tag $commit"$'\n'
		elif [[ $tagged != "$commit" ]]; then
			wrong_tag "$tag" "$tagged" "$commit"
		fi
	done < <(releases)
	printf %s "$missing" | git update-ref --stdin
	printf %s "${missing:-$'all releases have their tags\n'}" | sed 's|^create refs/tags/|created |'
}

check_tag() { # TAG
	[[ $1 == v* ]] || fail "specify the tag of a release, for example: make release TAG=v0.7.0"
	local commit tagged
	commit=$(releases | awk -v tag="$1" '$1 == tag { print $2 }')
	[[ $commit ]] || fail "$list does not record $1. A release is recorded after its commit, so check out the main branch, not the tag."
	tagged=$(git rev-parse --quiet --verify "refs/tags/$1^{}") || fail "this clone has no tag $1: run 'make tags'"
	[[ $tagged == "$commit" ]] || wrong_tag "$1" "$tagged" "$commit"
}

[[ -e .git ]] || fail "this directory has no git history: run the command in a clone of the repository"
case ${1:-} in
resolve) if [[ ${2:-} ]]; then resolve_release "$2"; else resolve_development; fi ;;
tags) tags ;;
check-tag) check_tag "${2:-}" ;;
*) fail "usage: scripts/release.sh resolve [VERSION] | tags | check-tag TAG" ;;
esac
