package node

import (
	"cmp"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/shard/store"
)

// Machine is the environment of a node or front-end. Fields that are not set refer to the real machine. Configuration, secret and
// certificate files, and the Raft log engine "bolt", always use the real file system.
type Machine struct {
	Network   network.Network
	Disk      store.Disk
	CPU       cpubudget.CPU
	WallClock func(time.Time) time.Time // maps a result of time.Now to this machine's wall clock
	Uptime    func() clustertime.Uptime
}

func (m Machine) withDefaults() Machine {
	m.Network, m.Disk = cmp.Or(m.Network, network.OS), m.Disk.OrLocal()
	if m.CPU == nil {
		m.CPU = cpubudget.OS{}
	}
	if m.Uptime == nil {
		m.Uptime = clustertime.SystemUptime
	}
	return m
}
