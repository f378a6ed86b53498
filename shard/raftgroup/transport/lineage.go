package transport

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/chatnode/chatnode/shard"
)

// Start is one process that ran on a data directory. The directory stores a value before any peer learns it, so a directory that lacks
// what a peer remembers is an older copy, or a copy that has diverged.
type Start struct {
	Number uint64 `json:"number"`         // one more than the previous start's
	Boot   uint64 `json:"boot"`           // the process's random ID
	Steps  uint64 `json:"steps,omitzero"` // advances while the process writes to its Raft logs

	Series   uint64 `json:"series,omitzero"`   // 0 until a corrupt lineage is replaced; only the numbers of one series are comparable
	Outdated bool   `json:"outdated,omitzero"` // a peer rejected this start as an outdated copy
}

// Lineage is the latest starts of a data directory, oldest first.
type Lineage []Start

const lineageMax = 32 // starts

// NewSeries returns the replacement of a corrupt lineage.
func NewSeries() Lineage { return Lineage{{Series: rand.Uint64() | 1}} }

// with returns the lineage after the process boot has started.
func (l Lineage) with(boot uint64) Lineage {
	next := Start{Number: 1, Boot: boot}
	if len(l) > 0 {
		next.Number, next.Series = l.last().Number+1, l.last().Series
	}
	return append(slices.Clone(l[max(0, len(l)+1-lineageMax):]), next)
}

func (l Lineage) last() Start { return l[len(l)-1] }

// continues reports whether the directory has everything that it had when a peer saw it at s. A peer that has missed more than
// lineageMax starts, or the beginning of a series, cannot tell.
func (l Lineage) continues(s Start) bool {
	switch {
	case s.Series != l.last().Series:
		return l.last().Series != 0
	case s.Number < l[0].Number: // an outdated copy must not get here by being restarted often enough
		return s.Number == 0 || !slices.ContainsFunc(l, func(own Start) bool { return own.Outdated })
	}
	// The steps of the running process are not compared, because a later step can overtake a handshake.
	return s.Boot == l.last().Boot || slices.ContainsFunc(l, func(own Start) bool { return own.Boot == s.Boot && own.Steps >= s.Steps })
}

// Sighting is the process that was last admitted as a peer.
type Sighting struct {
	Start
	Peer string `json:"peer"` // its peer address

	// OutdatedAt is the peer address of an outdated copy that was rejected since that process last showed progress.
	OutdatedAt string `json:"outdated_at,omitempty"`
}

// Ledger is what a [Gate] keeps in the data directory.
type Ledger struct {
	Own   Lineage                   `json:"own"`
	Peers map[shard.NodeID]Sighting `json:"peers"`

	// Outdated is set once a peer has rejected this directory as an outdated copy. It must then not run even while that peer is down.
	Outdated *Rejected `json:"outdated,omitempty"`
}

// Behind reports whether the directory of the node id lacks something that another directory has seen of that node.
func (l Ledger) Behind(id shard.NodeID, witness Ledger) bool {
	seen, known := witness.Peers[id]
	return known && !l.Own.with(0).continues(seen.Start)
}

// claim is how a process presents itself.
type claim struct {
	Peer    string  `json:"peer"`
	Lineage Lineage `json:"lineage"`
}

// Rejected is the error of a process that a node does not accept under the process's node ID. The process must stop.
type Rejected struct {
	Node     shard.NodeID `json:"node"`
	By       shard.NodeID `json:"by"`
	Rival    string       `json:"rival"`    // peer address of the accepted process
	Outdated bool         `json:"outdated"` // the directory lacks what the accepted process wrote; otherwise that process is running
}

func (r *Rejected) Error() string {
	if r.Outdated {
		return fmt.Sprintf("this data directory is an outdated copy of node %s: node %s has seen a later state of %[1]s, at %[3]s, so this copy could lose "+
			"acknowledged messages. Nothing was deleted. Run %[1]s only from its latest data directory. If that is lost, join a new node with an empty "+
			"data directory and a new node ID, and run chatnode nodes remove %[1]s. "+
			"If several nodes were rolled back, use chatnode init --recover --rolled-back (docs/operations/disaster-recovery.md)",
			r.Node, r.By, r.Rival)
	}
	return fmt.Sprintf("node %s is already running at %s, and this data directory is a copy of that node's. Nothing was deleted. To add a node, "+
		"join with an empty data directory and a new node ID. To move %[1]s, stop it and then copy its data directory again", r.Node, r.Rival)
}
