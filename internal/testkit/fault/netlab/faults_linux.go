package netlab

import (
	"errors"
	"fmt"
)

// CutOneWay makes the host deaf drop all packets from the host from. Traffic in the other direction is unaffected.
func (l *Lab) CutOneWay(deaf, from *Host) error {
	return deaf.nft(fmt.Sprintf("add element inet fault cut { %s }\n", from.Addr))
}

// Cut parts two hosts.
func (l *Lab) Cut(a, b *Host) error {
	return errors.Join(l.CutOneWay(a, b), l.CutOneWay(b, a))
}

// Isolate partitions a host from all the other given hosts.
func (l *Lab) Isolate(a *Host, others ...*Host) error {
	var errs []error
	for _, b := range others {
		if a != b {
			errs = append(errs, l.Cut(a, b))
		}
	}
	return errors.Join(errs...)
}

// Loss drops a share of the packets that arrive at the host, in percent.
func (h *Host) Loss(percent int) error {
	if percent >= 100 {
		return h.nft("add rule inet fault in counter drop\n")
	}
	return h.nft(fmt.Sprintf("add rule inet fault in numgen random mod 100 < %d counter drop\n", percent))
}

// Rate limits what the host sends.
func (h *Host) Rate(kbit int) error {
	return limitRate(h.Name, "e0", kbit)
}

// ReceiveRate limits what the host receives.
func (h *Host) ReceiveRate(kbit int) error {
	return limitRate(h.bridge, h.bridgePort, kbit)
}

func limitRate(namespace, device string, kbit int) error {
	return ip("netns", "exec", namespace, "tc", "qdisc", "replace", "dev", device, "root", "tbf", "rate", fmt.Sprintf("%dkbit", kbit),
		"burst", "16kb", "latency", "400ms")
}

// BlockUDP drops the UDP packets that arrive at the host.
func (h *Host) BlockUDP() error {
	return h.nft("add rule inet fault in meta l4proto udp counter drop\n")
}

// MapPort forwards the UDP and TCP traffic that other hosts send to one port to another, as a container engine does. It is no fault, so
// [Lab.Heal] leaves it.
func (h *Host) MapPort(outside, inside int) error {
	return h.nft(fmt.Sprintf(`add table ip mapped
add chain ip mapped pre { type nat hook prerouting priority -100; }
add rule ip mapped pre meta l4proto { tcp, udp } th dport %d dnat to %s:%d
`, outside, h.Addr, inside))
}

// Heal takes back every fault on every host.
func (l *Lab) Heal() error {
	var errs []error
	for _, h := range l.hosts {
		h.stopDelay()
		errs = append(errs, h.nft(plainChain))
		_ = h.run("tc", "qdisc", "del", "dev", "e0", "root") // an error says that there was none
		_ = ip("netns", "exec", h.bridge, "tc", "qdisc", "del", "dev", h.bridgePort, "root")
	}
	return errors.Join(errs...)
}
