package shard

// UnreachableMax limits [Health.Unreachable].
const UnreachableMax = 16

// Health describes the partial failures that a process has noticed. It is zero if there are none, and for releases up to 0.6.0.
type Health struct {
	Unreachable []NodeID `json:"unreachable,omitempty"` // the nodes to which it has no direct connection, whether or not they are running
	CutOff      bool     `json:"cut_off,omitempty"`     // it reaches no quorum, and rejects clients
	Unheard     bool     `json:"unheard,omitempty"`     // it reaches other nodes, but none of them reaches it
	SyncMS      int64    `json:"sync_ms,omitempty"`     // how long a sync of its Raft log takes; 0 if that is negligible
	SlowDisk    bool     `json:"slow_disk,omitempty"`   // that is much longer than on the other replicas
	Probation   bool     `json:"probation,omitempty"`   // it has recovered too recently to be given leaderships for the sake of balance
}

// Unfit reports whether the node should lead no Raft group.
func (h Health) Unfit() bool { return h.CutOff || h.Unheard || h.SlowDisk }
