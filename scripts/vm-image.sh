#!/usr/bin/env bash
# Builds the virtual machine of test/e2e/vm: Debian 13 for amd64 with systemd, Docker Engine and Compose, but without chatnode.
#
#   scripts/vm-image.sh DIR    writes kernel, initrd, disk and the SSH key to DIR, unless it exists
#
# It needs root, debootstrap, mke2fs and a Debian mirror. MIRROR replaces the default mirror of debootstrap.
set -euo pipefail
umask 022

fail() {
	echo "vm-image: $*" >&2
	exit 1
}

[[ $# == 1 ]] || fail "usage: scripts/vm-image.sh DIR"
out=$(realpath -m "$1")
[[ ! -e $out ]] || exit 0
((EUID == 0)) || fail "installing Debian into a directory needs root"
for program in debootstrap mke2fs unshare flock; do
	command -v $program >/dev/null || fail "$program is missing (Debian: apt-get install debootstrap e2fsprogs util-linux)"
done

# A build that was killed leaves its directory to the next one, which waits for the lock and starts over.
mkdir -p "${out%/*}"
exec 9>"$out.lock"
flock 9
[[ ! -e $out ]] || exit 0
work=$out.partial root=$out.partial/root
rm -rf "$work"
mkdir -m 700 "$work"
trap 'rm -rf "$work"' EXIT

# isolated runs a command whose mounts and child processes end with it, and with this script.
isolated() {
	setpriv --pdeathsig KILL unshare --mount --pid --fork --kill-child "$@"
}

install_packages() {
	isolated debootstrap --variant=minbase trixie "$root" ${MIRROR:+"$MIRROR"}
	printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d" # start no daemon on this machine
	chmod +x "$root/usr/sbin/policy-rc.d"
	mkdir -p "$root/etc/initramfs-tools"
	echo update_initramfs=no >"$root/etc/initramfs-tools/update-initramfs.conf"
	DEBIAN_FRONTEND=noninteractive INITRD=No isolated chroot "$root" apt-get install -y -qq --no-install-recommends \
		-o Dpkg::Options::=--force-confold,unsafe-io \
		linux-image-cloud-amd64 systemd-sysv systemd-container dbus kmod openssh-server sudo iproute2 iptables procps ca-certificates curl \
		docker.io docker-cli docker-buildx docker-compose apparmor busybox-static containernetworking-plugins
	chroot "$root" apt-get clean
	rm -r "$root/usr/sbin/policy-rc.d" "$root"/var/lib/apt/lists/* # apt-get would read the lists for every installation
}

configure() {
	# Each machine that boots from this disk gets its own name and ID.
	rm -f "$root/etc/hostname" "$root/var/lib/dbus/machine-id"
	: >"$root/etc/machine-id"
	: >"$root/etc/resolv.conf"

	# The key admits the test, and lets the machines sign in to each other.
	chroot "$root" ssh-keygen -q -t ed25519 -N '' -C vm -f /root/.ssh/id_ed25519
	cp "$root"/root/.ssh/{id_ed25519.pub,authorized_keys}
	echo "* $(<"$root/etc/ssh/ssh_host_ed25519_key.pub")" >"$root/root/.ssh/known_hosts"
	printf 'UsePAM no\nPasswordAuthentication no\nHostKey /etc/ssh/ssh_host_ed25519_key\n' >"$root/etc/ssh/sshd_config.d/vm.conf"

	# Emulation is slow, so a test starts what it needs, and nothing runs in the background.
	chroot "$root" systemctl --quiet disable docker.service docker.socket containerd.service
	chroot "$root" systemctl --quiet mask apparmor.service apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer \
		getty.target ldconfig.service systemd-journal-catalog-update.service systemd-logind.service \
		systemd-udev-trigger.service systemd-udevd{.service,-control.socket,-kernel.socket}
}

# Debian's initrd spends most of a boot looking for hardware. This one loads the drivers, and sets the address without a default route.
write_initrd() {
	local dir=$work/initramfs kernel module
	kernel=$(ls "$root/usr/lib/modules")
	mkdir -p "$dir"/{dev,root}
	cp "$root/usr/bin/busybox" "$dir"
	printf '#!/busybox sh\nset -e\n' >"$dir/init"
	for module in $(chroot "$root" modprobe --set-version "$kernel" --show-depends --all virtio_pci virtio_blk virtio_net virtio_rng ext4 |
		awk '$1 == "insmod" && !seen[$2]++ { print $2 }'); do
		chroot "$root" busybox xzcat "$module" >"$dir/$(basename "$module" .xz)"
		echo "insmod /$(basename "$module" .xz)" >>"$dir/init"
	done
	cat >>"$dir/init" <<-'END'
		mount -t devtmpfs dev /dev
		mount -t ext4 /dev/vda /root
		ip address add 10.0.2.15/24 dev eth0
		ip link set eth0 up
		exec switch_root /root /sbin/init
	END
	sed -i '3,$s,^\(exec \)\?,&/busybox ,' "$dir/init"
	chmod +x "$dir/init"
	(cd "$dir" && find . | ./busybox cpio -o -H newc) >"$work/image/initrd"
}

install_packages
configure
mkdir -m 700 "$work/image"
write_initrd
cp "$root"/boot/vmlinuz-* "$work/image/kernel"
cp "$root/root/.ssh/id_ed25519" "$work/image/key"
cp "$root/etc/ssh/ssh_host_ed25519_key.pub" "$work/image/host_key.pub"
mke2fs -q -t ext4 -E lazy_itable_init=0 -d "$root" "$work/image/disk" 12G
mv "$work/image" "$out"
