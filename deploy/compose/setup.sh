#!/bin/sh
# The setup jobs of compose.yaml. Compose repeats them at every `up`.
#
#   setup.sh secrets DIR    generates the secrets that are missing from DIR
#   setup.sh init DIR       creates the cluster, unless DIR records that it was created before
set -eu
umask 077
cd "${2:?usage: setup.sh secrets|init DIR}"

save() { # FILE COMMAND...: stores the command's output atomically
	file=$1
	shift
	"$@" >"$file.new"
	sync "$file.new"
	mv "$file.new" "$file"
	sync .
}

random() {
	head -c 32 /dev/urandom | base64
}

case $1 in
secrets)
	[ -s auth.secret ] || save auth.secret random
	[ -s join.token ] || save join.token random
	;;
init)
	# If all data volumes were missing, repeating `chatnode init` would hide that behind a new, empty cluster (ADR 0062).
	if [ -e initialized ]; then
		echo "The cluster was created earlier. If its data is lost, restore a backup, or start over with 'docker compose down --volumes'."
		exit
	fi
	export CHATNODE_AUTH_SECRET_FILE=auth.secret
	result=$(chatnode init)
	echo "$result"
	case $result in
	*"already exists"*) save join.token chatnode cluster join-token rotate ;; # the secrets were lost, so the cluster does not know the new token
	esac
	save initialized echo "$result"
	;;
*)
	echo "setup.sh: unknown job $1: use secrets or init" >&2
	exit 2
	;;
esac
