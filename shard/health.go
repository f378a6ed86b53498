package shard

import "time"

// UnreachableMax limits [Health.Unreachable].
const UnreachableMax = 16

// Resource is a part of a machine for which requests wait.
type Resource string

// The resources. Their names appear in chatnode status.
const (
	Processor Resource = "processor"
	Disk      Resource = "disk"
	Network   Resource = "network"
)

// Health describes the partial failures that a process has noticed, and what its peers need to judge their own speed.
type Health struct {
	Unreachable []NodeID `json:"unreachable,omitempty"` // the nodes to which it has no direct connection, whether or not they are running
	CutOff      bool     `json:"cut_off,omitempty"`     // it reaches no quorum, and rejects clients
	Unheard     bool     `json:"unheard,omitempty"`     // it reaches other nodes, but none of them reaches it
	Draining    bool     `json:"draining,omitempty"`    // an operator wants its work to go elsewhere
	Probation   bool     `json:"probation,omitempty"`   // it has recovered too recently to be given leaderships for the sake of balance

	DelayMS   int64    `json:"sync_ms,omitempty"`    // its longest recent wait for a resource
	CPUTenths int      `json:"cpu_tenths,omitempty"` // the CPU time that it uses, in tenths of a core
	Suspect   bool     `json:"suspect,omitempty"`    // it has recently waited much longer than the other replicas
	Slow      Resource `json:"slow,omitempty"`       // it has kept waiting that long, for this resource
	SlowDisk  bool     `json:"slow_disk,omitempty"`  // Slow is Disk
}

// Delay returns DelayMS as a duration.
func (h Health) Delay() time.Duration { return time.Duration(h.DelayMS) * time.Millisecond }

// IsSlow reports whether the node serves much more slowly than the other replicas.
func (h Health) IsSlow() bool { return h.Slow != "" }

// Unfit reports whether the node should lead no Raft group.
func (h Health) Unfit() bool { return h.CutOff || h.Unheard || h.IsSlow() }

// Avoided reports whether clients and requests should go to another node if they have a choice.
func (h Health) Avoided() bool { return h.CutOff || h.Draining || h.IsSlow() }
