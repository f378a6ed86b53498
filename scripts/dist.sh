#!/usr/bin/env bash
# Builds the packages, archives and container images of a release or of a development version.
#
#   scripts/dist.sh VERSION ARCH...      builds the commit that test/compat/released.txt records for VERSION; ARCH is amd64 or arm64
#   scripts/dist.sh '' ARCH...           builds the checked-out commit as a development version
#
# Environment: OUT (output directory, default dist), MAINTAINER (Debian package maintainer, default the commit's author).
# The build is reproducible, given the same versions of Go and of the programs in `needs`.
set -euo pipefail
umask 022
export LC_ALL=C TZ=UTC

fail() {
	echo "dist: $*" >&2
	exit 1
}

cd "$(dirname "$0")/.."
[[ $# -ge 2 ]] || fail "specify an architecture, for example: make dist ARCHS=amd64"
resolved=$(scripts/release.sh resolve "$1")
read -r version commit <<<"$resolved"
shift
cli=cmd/chatnode/internal/cli
git grep -q releaseVersion "$commit" -- $cli ||
	fail "$version is older than this packaging, which cannot label its binary: run 'git checkout $commit', and follow that commit's README"
for arch; do
	[[ $arch == amd64 || $arch == arm64 ]] || fail "unsupported architecture $arch: use amd64 or arm64"
done
needs=(go tar gzip dpkg-deb umoci skopeo)
for program in "${needs[@]}"; do
	command -v "$program" >/dev/null || fail "$program is missing (Debian: apt-get install git dpkg umoci skopeo ca-certificates)"
done
# The system's CA bundle is not used, because it also contains certificate authorities that were added on this machine.
authorities=(/usr/share/ca-certificates/mozilla/*.crt)
[[ -e ${authorities[0]} ]] || fail "the container image needs the CA certificates from the Debian package ca-certificates"

echo "dist: building $version from commit $commit" >&2
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct "$commit")
export SOURCE_DATE_EPOCH
created=$(date -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)
maintainer=${MAINTAINER:-$(git log -1 --format='%an <%ae>' "$commit")}
out=$(realpath -m "${OUT:-dist}/$version")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
made=$work/made
mkdir "$made"

go_script=$PWD/scripts/go.sh # releases before 0.7.0 do not have it

# Build from a git export, so that ignored files, local file modes and concurrent edits cannot affect the release.
source=$work/source
mkdir "$source"
git -c tar.umask=022 archive "$commit" | tar -x -C "$source"
cd "$source"

# Override the Go flags and CPU level of the environment, which would change the binary.
build() { # OS ARCH FILE
	local package=github.com/chatnode/chatnode/$cli
	GO=go GOFLAGS=-mod=readonly GOWORK=off GOOS=$1 GOARCH=$2 GOAMD64=v1 GOARM64=v8.0 "$go_script" build -buildvcs=false \
		-ldflags "-s -w -X $package.releaseVersion=v$version -X $package.releaseCommit=$commit" -o "$3" ./cmd/chatnode
}

pack() { # OWNER DIR NAME...: writes a tar stream with a fixed owner and fixed timestamps
	tar -c --format=gnu --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner="$1" --group="$1" --numeric-owner -C "$2" "${@:3}"
}

modules() { # BINARY: prints the path, version and hash of each linked module
	go version -m "$1" | awk '$1 == "dep" { print $2, $3, $4 }'
}

# notices prints the licenses of the code in a binary.
notices() { # BINARY
	local path release dir file
	echo "chatnode contains the following works of others."
	printf '\n==== Go %s\n\n' "$(go env GOVERSION)"
	cat "$(go env GOROOT)/LICENSE"
	while read -r path release _; do
		dir=$(go list -m -f '{{.Dir}}' "$path")
		find "$dir" -maxdepth 1 -type f \( -iname 'licen[sc]e*' -o -iname 'copying*' -o -iname 'notice*' \) ! -name '*.go' | sort >"$work/found"
		[[ -s $work/found ]] || fail "the module $path has no licence file"
		while read -r file; do
			printf '\n==== %s %s, %s\n\n' "$path" "$release" "${file##*/}"
			cat "$file"
		done <"$work/found"
	done < <(modules "$1")
}

# sbom prints a CycloneDX software bill of materials for the modules linked into a binary.
sbom() { # BINARY
	local go path release hash
	go=$(go env GOVERSION)
	cat <<-JSON
		{"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
		"metadata": {"timestamp": "$created", "component": {"type": "application", "name": "chatnode", "version": "v$version",
		"purl": "pkg:golang/$(go list -m)@v$version", "hashes": [{"alg": "SHA-256", "content": "$(sha256sum <"$1" | cut -d' ' -f1)"}]}},
		"components": [
	JSON
	while read -r path release hash; do
		printf '{"type": "library", "name": "%s", "version": "%s", "purl": "pkg:golang/%s@%s", "properties": [{"name": "go.sum", "value": "%s"}]},\n' \
			"$path" "$release" "$path" "${release//+/%2B}" "$hash"
	done < <(modules "$1")
	printf '{"type": "library", "name": "stdlib", "version": "%s", "purl": "pkg:golang/stdlib@%s"}\n]}\n' "$go" "${go#go}"
}

# shared installs the architecture-independent files, using the layout of /usr.
shared() { # DIR
	local tool=$work/tool share=$1/share
	build "$(go env GOHOSTOS)" "$(go env GOHOSTARCH)" "$tool"
	mkdir -p "$1/lib/systemd/system-preset" "$share"/{man/man1,doc/chatnode,chatnode,bash-completion/completions,zsh/vendor-completions,fish/vendor_completions.d}
	cp -r "$source/deploy/systemd" "$1/lib/systemd/system"
	echo "disable chatnode*" >"$1/lib/systemd/system-preset/90-chatnode.preset" # otherwise the first boot of an image would enable every unit
	"$tool" manual "$share/man/man1"
	gzip -9n "$share"/man/man1/*
	"$tool" completion bash >"$share/bash-completion/completions/chatnode"
	"$tool" completion zsh >"$share/zsh/vendor-completions/_chatnode"
	"$tool" completion fish >"$share/fish/vendor_completions.d/chatnode.fish"
	cp -r "$source"/{README.md,docs} "$share/doc/chatnode"
	gzip -9n <"$source/CHANGELOG.md" >"$share/doc/chatnode/changelog.gz"
	cp -r "$source"/deploy/{proxy,prometheus,grafana} "$share/chatnode"
	[[ ! -e $source/deploy/fail2ban ]] || cp -r "$source/deploy/fail2ban" "$share/chatnode" # releases before 0.8.0 have none
	rm -f "$share"/chatnode/prometheus/*_test.yaml
	cp "$source"/deploy/debian/{chatnode.yaml,backup.env} "$share/chatnode"
}

deb() { # ARCH USR
	local root=$work/deb-$1 control
	mkdir -p "$root"/{DEBIAN,etc/chatnode}
	cp -r "$2" "$root/usr"
	install -m 0640 "$source/deploy/debian/chatnode.yaml" "$root/etc/chatnode"
	install -m 0600 "$source/deploy/debian/backup.env" "$root/etc/chatnode"
	cp "$source"/deploy/debian/{conffiles,postinst,prerm,postrm} "$root/DEBIAN"
	(cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum) >"$root/DEBIAN/md5sums"
	control=$(<"$source/deploy/debian/control")
	control=${control/@VERSION@/"${version/-/"~"}"} # a tilde makes a release candidate sort before the release
	control=${control/@ARCH@/$1}
	control=${control/@MAINTAINER@/"$maintainer"}
	echo "${control/@SIZE@/$(find "$root" -type f -printf '%s\n' | awk '{ k += int(($1 + 1023) / 1024) } END { print k }')}" >"$root/DEBIAN/control"
	find "$root" -exec touch -d "@$SOURCE_DATE_EPOCH" {} +
	dpkg-deb --root-owner-group -Zgzip -z6 --build "$root" "$made/chatnode_${version}_$1.deb" >/dev/null
}

# The archive is not compressed, because skopeo 1.9 cannot read a compressed one.
image() { # ARCH USR
	local root=$work/image-$1 layout=$work/oci-$1 archive=$made/chatnode_${version}_$1.image.tar
	mkdir -p "$root"/{data,tmp,etc/ssl/certs,usr/bin,usr/share/doc/chatnode}
	chmod 1777 "$root/tmp"
	cp "$2/bin/chatnode" "$root/usr/bin"
	cp "$2/share/doc/chatnode/copyright" "$root/usr/share/doc/chatnode"
	awk 1 "${authorities[@]}" >"$root/etc/ssl/certs/ca-certificates.crt"
	printf 'root:x:0:0::/:/sbin/nologin\nchatnode:x:65532:65532::/data:/sbin/nologin\n' >"$root/etc/passwd"
	printf 'root:x:0:\nchatnode:x:65532:\n' >"$root/etc/group"
	pack 0 "$root" etc tmp usr >"$work/layer.tar"
	pack 65532 "$root" data >"$work/data.tar"
	tar -A -f "$work/layer.tar" "$work/data.tar"

	umoci init --layout "$layout"
	umoci new --image "$layout:image"
	umoci raw add-layer --image "$layout:image" --history.created "$created" "$work/layer.tar"
	umoci config --image "$layout:image" --no-history --created "$created" --os linux --architecture "$1" \
		--config.user 65532:65532 --config.entrypoint /usr/bin/chatnode --config.cmd start --config.workingdir /data \
		--config.env PATH=/usr/bin --config.env CHATNODE_DATA_DIR=/data/node --config.volume /data \
		--config.exposedports 7400/tcp --config.exposedports 7401/tcp --config.exposedports 7600/tcp --config.exposedports 7600/udp \
		--config.label org.opencontainers.image.title=chatnode --config.label "org.opencontainers.image.version=$version" \
		--config.label "org.opencontainers.image.revision=$commit"
	skopeo --insecure-policy copy --quiet "oci:$layout:image" "docker-archive:$archive:chatnode:$version" # only skips the signature policy
}

# sdk packs the same files as `npm pack`, without needing Node.js. It replaces the version in package.json, which never names a release.
sdk() {
	mkdir "$work/package"
	cp -r "$source"/client/ts/{README.md,dist} "$work/package"
	[[ ! -e $source/client/ts/react.css ]] || cp "$source/client/ts/react.css" "$work/package" # releases before 0.6.0 have none
	sed "s/^  \"version\": .*/  \"version\": \"$version\",/" "$source/client/ts/package.json" >"$work/package/package.json"
	pack 0 "$work" package | gzip -n >"$made/chatnode_${version}_sdk.tgz"
}

sdk
shared "$work/shared"
for arch; do
	echo "dist: $arch" >&2
	name=chatnode_${version}_linux_$arch
	cp -r "$work/shared" "$work/$name"
	build linux "$arch" "$work/$name/bin/chatnode"
	notices "$work/$name/bin/chatnode" >"$work/$name/share/doc/chatnode/copyright"
	sbom "$work/$name/bin/chatnode" >"$made/chatnode_${version}_$arch.cdx.json"
	pack 0 "$work" "$name" | gzip -n >"$made/$name.tar.gz"
	deb "$arch" "$work/$name"
	image "$arch" "$work/$name"
done

sed -i "s/^\( *newTag: \)devel\$/\1$version/" "$source/deploy/kubernetes/kustomization.yaml"
pack 0 "$source/deploy" kubernetes prometheus/rules.yaml | gzip -n >"$made/chatnode_${version}_kubernetes.tar.gz"
(cd "$made" && sha256sum -- *) >"$work/SHA256SUMS"

mkdir -p "$out"
rm -f "$out"/chatnode_*
mv "$made"/* "$work/SHA256SUMS" "$out"
echo "dist: wrote $out" >&2
cat "$out/SHA256SUMS"
