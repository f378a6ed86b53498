#!/bin/bash
# neighbors.sh NAME... boots the disks from /dev/vdc on as containers, each with its own systemd and its own address on one network.
# All machines share the current directory, and /var/backups as if it were a network mount.
set -euo pipefail
names=("$HOSTNAME" "$@")
disks=(/dev/vd[b-z])

# hosts prints a machine's /etc/hosts. As after Debian's installer, its own name resolves to a loopback address.
hosts() { # NAME
	echo "127.0.0.1 localhost"
	for i in "${!names[@]}"; do
		if [[ ${names[i]} == "$1" ]]; then echo "127.0.1.1 $1"; else echo "10.0.0.$((i + 1)) ${names[i]}"; fi
	done
}

hosts "$HOSTNAME" >/etc/hosts
ip link add lan up type bridge
ip address add 10.0.0.1/24 dev lan
for n in $(seq $#); do
	name=${names[n]} root=/var/lib/machines/${names[n]}
	ip netns add "$name"
	ip link add "$name" master lan up type veth peer name eth0 netns "$name"
	ip -n "$name" address add "10.0.0.$((n + 1))/24" dev eth0
	ip -n "$name" link set eth0 up
	ip -n "$name" link set lo up
	mount --mkdir "${disks[n]}" "$root"
	echo "$name" >"$root/etc/hostname"
	(hosts "$name") >"$root/etc/hosts"
	systemd-run --quiet --unit "$name" --property Delegate=yes systemd-nspawn --boot --keep-unit --register=no --directory "$root" \
		--network-namespace-path "/run/netns/$name" --bind-ro "$PWD" --bind /var/backups
done
