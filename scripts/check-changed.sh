#!/usr/bin/env bash
# Runs the checks that the changes since a base commit can affect, including uncommitted changes and untracked files.
#
#   scripts/check-changed.sh [BASE]
#
# The default base is the upstream branch, or main if there is none.
set -euo pipefail
cd "$(dirname "$0")/.."

base=${1:-$(git rev-parse --abbrev-ref '@{upstream}' 2>/dev/null || echo main)}
fork=$(git merge-base "$base" HEAD) || {
	echo "check-changed: cannot compare with $base. Name a commit with \`make check-changed BASE=COMMIT\`." >&2
	exit 2
}
files=$(git diff --name-only --no-renames "$fork" -- && git ls-files --others --exclude-standard)
if [[ -z $files ]]; then
	echo "Nothing has changed since $base."
	exit
fi
TEST_ONLY=$(scripts/affected.sh <<<"$files")
echo "The changes since $base affect:" $TEST_ONLY
export TEST_ONLY
exec make --no-print-directory check
