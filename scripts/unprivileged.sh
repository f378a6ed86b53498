#!/usr/bin/env bash
# Lets CI, which is root, run the README's commands as the user nobody. Any other user runs them as themselves.
#
#   scripts/unprivileged.sh copy              copies the source tree for that user, without build results, and prints the new directory
#   scripts/unprivileged.sh run COMMAND...    runs a command as that user in the current directory
set -euo pipefail

home=/var/cache/chatnode-nobody # keeps the user's Go caches between runs

as_user=()
if [[ $(id -u) == 0 ]]; then
	install -d -o nobody "$home"
	as_user=(
		setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups
		env -u GOCACHE -u GOMODCACHE -u GOPATH -u XDG_CACHE_HOME -u XDG_CONFIG_HOME
		HOME="$home" USER=nobody LOGNAME=nobody GOPROXY="$(go env GOPROXY)" GOFLAGS="$(go env GOFLAGS)"
	)
fi

case ${1:-} in
copy)
	copy=$("${as_user[@]}" mktemp -d)
	tar -C "$(dirname "$0")/.." -c --exclude=./{bin,data,dist,test-results} --exclude=node_modules . | "${as_user[@]}" tar -x -C "$copy"
	(cd "$copy" && "${as_user[@]}" go mod download) # the commands may run without a network
	echo "$copy"
	;;
run)
	exec "${as_user[@]}" "${@:2}"
	;;
*)
	echo "usage: scripts/unprivileged.sh copy | run COMMAND..." >&2
	exit 2
	;;
esac
