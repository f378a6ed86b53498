#!/usr/bin/env bash
# Installs any missing test dependencies other than Go, Node.js and Python: browsers, packet filters for network
# partitions, curl, nginx, Alertmanager, an S3 server (rclone), an SMTP server (Mailpit) and Python packages.
# Prints details only on failure.
#
#   scripts/install-test-deps.sh [extended]    `extended` adds what only `make check-extended` needs: QEMU, debootstrap, ejabberd and Schemathesis
set -uo pipefail
cd "$(dirname "$0")/.."

log=$(mktemp)
trap 'rm -f "$log"' EXIT

try() { # tries a command up to three times, because mirrors sometimes fail
	local n
	for n in 1 2 3; do
		if "$@" >"$log" 2>&1 </dev/null; then
			return 0
		fi
		sleep $((n * 3))
	done
	echo "install: $* failed:" >&2
	tail -n 5 "$log" >&2
	return 1
}

missing=()
need() { command -v "$1" >/dev/null 2>&1 || missing+=("$2"); }
need make make
need gcc gcc # for the race detector
need chromium chromium
need chromium-headless-shell chromium-headless-shell
need firefox firefox-esr
need WebKitWebDriver webkit2gtk-driver
need Xvfb xvfb
need nft nftables
need iptables iptables
need ip iproute2
need unshare util-linux
need mkfs.ext4 e2fsprogs
need fusermount3 fuse3
need curl curl
need oathtool oathtool # an independent authenticator for two-factor sign-in
need umoci umoci # with skopeo, for the container image of `make dist`
need skopeo skopeo
if [[ ${1:-} == extended ]]; then
	need qemu-system-x86_64 qemu-system-x86
	need debootstrap debootstrap
fi
[[ -x /usr/sbin/nginx ]] || need nginx nginx-light

failed=0
if ((${#missing[@]})); then
	if [[ $(id -u) == 0 ]] && command -v apt-get >/dev/null 2>&1; then
		echo "install: ${missing[*]}"
		try dpkg --configure -a # an interrupted installation would block all later ones
		try apt-get -o Acquire::Retries=3 update -q || failed=1
		for package in "${missing[@]}"; do
			extra=()
			[[ $package == gcc ]] && extra=(libc6-dev)
			try apt-get -o Acquire::Retries=3 install -q -y --no-install-recommends "$package" "${extra[@]}" || failed=1
		done
	else
		echo "install: cannot install these missing packages without root and apt: ${missing[*]}"
		failed=1
	fi
fi

# test/e2e/clients and test/e2e/sdks look for this virtual environment.
venv=${XDG_CACHE_HOME:-$HOME/.cache}/chatnode/python
if ! { try python3 -m venv "$venv" && try "$venv/bin/python" -m pip install --quiet --requirement scripts/requirements.txt; }; then
	echo "install: cannot install the Python packages, which needs python3 in the version that .python-version names"
	failed=1
fi

# test/described looks for this one.
if [[ ${1:-} == extended ]]; then
	tool=${XDG_CACHE_HOME:-$HOME/.cache}/chatnode/schemathesis
	if ! { try python3 -m venv "$tool" && try "$tool/bin/python" -m pip install --quiet --requirement test/described/testdata/schemathesis/requirements.txt; }; then
		echo "install: cannot install Schemathesis, which needs python3 in the version that .python-version names"
		failed=1
	fi
fi

# rclone can serve S3 since version 1.65. Debian 12 has 1.60, so fall back to conda-forge.
serves_s3() { [[ $(rclone serve s3 --help 2>/dev/null) == *--auth-key* ]]; }
install_s3_server() {
	local prefix=/usr/local/lib/chatnode-test-rclone version
	[[ $(id -u) == 0 ]] || return 1
	if command -v apt-get >/dev/null 2>&1 && try apt-get -o Acquire::Retries=3 update -q; then
		version=$(LC_ALL=C apt-cache policy rclone | awk '$1 == "Candidate:" && $2 != "(none)" {print $2}')
		if dpkg --compare-versions "${version:-0}" ge 1.65; then
			try apt-get -o Acquire::Retries=3 install -q -y --no-install-recommends rclone
			return
		fi
	fi
	command -v micromamba >/dev/null 2>&1 && try micromamba create -y -p "$prefix" -c conda-forge rclone &&
		ln -sf "$prefix/bin/rclone" /usr/local/bin/rclone
}
if ! serves_s3; then
	echo "install: rclone"
	if ! { install_s3_server && hash -r && serves_s3; }; then
		echo "install: cannot install rclone 1.65 or later, which needs root, and either apt with such a version or micromamba"
		failed=1
	fi
fi

# The tests start their own servers on loopback. Debian's services would listen on all addresses, so they must not start.
install_servers() { # PACKAGE...
	local policy=/usr/sbin/policy-rc.d added=0 result package
	[[ $(id -u) == 0 ]] && command -v apt-get >/dev/null 2>&1 || return 1
	if [[ ! -e $policy ]]; then
		added=1
		printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod +x "$policy"
	fi
	try apt-get -o Acquire::Retries=3 update -q && try apt-get -o Acquire::Retries=3 install -q -y --no-install-recommends "$@"
	result=$?
	for package; do
		rm -f "/etc/systemd/system/multi-user.target.wants/$package.service"
		[[ $package == ejabberd ]] && rm -f /etc/systemd/system/*.wants/epmd.{service,socket} # Erlang's port mapper
	done
	((added)) && rm -f "$policy"
	return "$result"
}
servers=()
command -v prometheus-alertmanager >/dev/null 2>&1 || servers+=(prometheus-alertmanager)
if [[ ${1:-} == extended ]]; then
	compgen -G '/usr/lib/erlang/lib/p1_pgsql-*' >/dev/null || servers+=(erlang-p1-pgsql)
	[[ -d /usr/share/ejabberd ]] || servers+=(ejabberd)
	[[ -d /usr/lib/postgresql ]] || servers+=(postgresql)
fi
if ((${#servers[@]})); then
	echo "install: ${servers[*]}"
	if ! install_servers "${servers[@]}"; then
		echo "install: cannot install ${servers[*]}, which needs root and apt"
		failed=1
	fi
fi

# Debian has no Mailpit. Building it takes minutes, so prefer conda-forge.
install_mailpit() {
	local prefix=/usr/local/lib/chatnode-test-mailpit
	[[ $(id -u) == 0 ]] || return 1
	if ! { command -v micromamba >/dev/null 2>&1 && try micromamba create -y -p "$prefix" -c conda-forge mailpit; }; then
		try env GOBIN="$prefix/bin" go install github.com/axllent/mailpit@v1.30.1 || return 1
	fi
	ln -sf "$prefix/bin/mailpit" /usr/local/bin/mailpit
}
if ! command -v mailpit >/dev/null 2>&1; then
	echo "install: mailpit"
	if ! install_mailpit; then
		echo "install: cannot install mailpit, which needs root, and either micromamba or Go"
		failed=1
	fi
fi

# Debian has no Dart. conda-forge's package omits the SDK's file "version", without which `dart analyze` crashes.
install_dart() {
	local prefix=/usr/local/lib/chatnode-test-dart
	[[ $(id -u) == 0 ]] || return 1
	if [[ ! -x $prefix/bin/dart ]]; then
		command -v micromamba >/dev/null 2>&1 && try micromamba create -y -p "$prefix" -c conda-forge 'dart-sdk>=3.12' || return 1
	fi
	"$prefix/bin/dart" --version | awk '{print $4}' >"$prefix/version" && ln -sf "$prefix/bin/dart" /usr/local/bin/dart
}
if ! command -v dart >/dev/null 2>&1; then
	echo "install: dart"
	if ! install_dart; then
		echo "install: cannot install Dart 3.12 or later, which needs root and micromamba"
		failed=1
	fi
fi

exit "$failed"
