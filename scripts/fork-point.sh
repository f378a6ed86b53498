#!/usr/bin/env bash
# Prints the commit at which the checked-out branch left a base. The default base is the upstream branch, or main if there is none.
#
#   scripts/fork-point.sh [BASE]
set -euo pipefail

base=${1:-$(git rev-parse --abbrev-ref '@{upstream}' 2>/dev/null || echo main)}
git merge-base "$base" HEAD || {
	echo "Cannot compare with $base. Name a commit with BASE=COMMIT." >&2
	exit 2
}
