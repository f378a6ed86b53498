#!/usr/bin/env bash
# Checks every Go module, the installed Go standard library and every npm lock file against published advisories.
# It fails if a scan finds a vulnerability or cannot run. All scans run even if one fails. It needs npm and jq.
#
# Environment: VULNDB (URL of the Go vulnerability database, default https://vuln.go.dev; file:// also works).
set -euo pipefail
cd "$(dirname "$0")/.."

modules=$(git ls-files ':(glob)**/go.mod')
locks=$(git ls-files ':(glob)**/package-lock.json')
failed=()

# govulncheck has its own module, so that updating it does not change the libraries of the linter.
# Importing an affected package counts as a finding, even if no call to the affected function is visible.
scan_go() { # DIR
	local packages=(-test ./...)
	if grep -q '^tool ' "$1/go.mod" && [[ $1 != . ]]; then
		packages=(tool)
	fi
	scripts/go.sh tool -C scripts/govulncheck govulncheck -C "$PWD/$1" -db "${VULNDB:-https://vuln.go.dev}" -scan package -tags e2e "${packages[@]}"
}

# accepted prints the npm advisories that have no fix and cannot affect users. Without it, they would hide the next advisory.
accepted() { # DIR
	case $1 in
	examples/expo) echo GHSA-vfj7-8cjw-p6xm ;; # braces, which only the example's bundler uses, with its own patterns
	esac
}

# The flags override npm settings that would silently skip packages or the whole audit.
scan_npm() { # DIR
	(cd "$1" && npm audit --json --package-lock-only --include=dev --include=optional --include=peer --audit-level=none --offline=false) |
		jq -enr --arg accepted "$(accepted "$1")" '
			input | .vulnerabilities // error("npm audit failed: \(.message)")
			| [.[].via[] | objects | select(.url | split("/") | last | IN($accepted | splits(" ")) | not) | "\(.name) \(.range): \(.title) \(.url)\n"]
			| if length == 0 then "No vulnerabilities found." else unique | add | halt_error(1) end'
}

for file in $modules; do
	echo "=== $file"
	scan_go "$(dirname "$file")" || failed+=("$file")
done
for file in $locks; do
	echo "=== $file"
	scan_npm "$(dirname "$file")" || failed+=("$file")
done

if ((${#failed[@]})); then
	echo "FAILED: these files have vulnerable dependencies or could not be checked: ${failed[*]}"
	exit 1
fi
echo "No known vulnerabilities were found."
