#!/usr/bin/env bash
# Runs the checks that the changes since a base commit can affect, including uncommitted changes and untracked files.
#
#   scripts/check-changed.sh [BASE]
set -euo pipefail
cd "$(dirname "$0")/.."

fork=$(scripts/fork-point.sh "$@")
files=$(git diff --name-only --no-renames "$fork" -- && git ls-files --others --exclude-standard)
if [[ -z $files ]]; then
	echo "Nothing has changed since ${fork:0:9}."
	exit
fi
TEST_ONLY=$(scripts/affected.sh <<<"$files")
echo "The changes since ${fork:0:9} affect:" $TEST_ONLY
export TEST_ONLY
exec make --no-print-directory check
