#!/usr/bin/env bash
# Runs each fuzz target in the repository for the given duration.
set -euo pipefail
cd "$(dirname "$0")/.."
each=${1:-30s}

go list -f '{{.Dir}}' ./... | while read -r dir; do
	{ grep -hoE '^func (Fuzz[A-Za-z0-9_]+)' "$dir"/*_test.go 2>/dev/null || true; } | awk '{print $2}' | while read -r target; do
		echo "=== ${dir#"$PWD"/} $target"
		scripts/go.sh test -tags e2e -run '^$' -fuzz "^$target\$" -fuzztime "$each" -fuzzminimizetime 10x "$dir"
	done
done
