package rebuild

import (
	"slices"

	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// Event tells the operator about the progress of [Participant.Run].
type Event struct {
	Progress string    `json:"progress,omitempty"` // sent every second
	Done     uint64    `json:"done,omitempty"`     // with Progress; grows while the restore makes headway
	Begun    bool      `json:"begun,omitempty"`    // the first node has saved the plan, so that a repeated command must not start over
	Note     string    `json:"note,omitempty"`
	Findings []Finding `json:"findings,omitempty"`
	Outdated []string  `json:"outdated,omitempty"` // with Findings; see [OldCluster.Outdated]
	Losses   []Loss    `json:"losses,omitempty"`
	Failure  *Failure  `json:"failure,omitempty"`
	Outcome  *Outcome  `json:"outcome,omitempty"`

	Abandoned []string      `json:"abandoned,omitempty"` // the clusters whose data the nodes have set aside
	Canceled  *Cancellation `json:"canceled,omitempty"`
}

// Outcome is the result of [Participant.Run]. After a dry run, its counts of files and deletions are zero.
type Outcome struct {
	Report
	Increments   int              `json:"increments"`
	DeletedAgain *backup.Repeated `json:"deleted_again,omitempty"`
	Findings     []Finding        `json:"findings,omitempty"`
	Nodes        []Share          `json:"nodes"`
	Warnings     []string         `json:"warnings,omitempty"` // that the restored data may not be what the operator expects
}

// Share describes what one node gets.
type Share struct {
	Node      shard.NodeID `json:"node"`
	Replicas  int          `json:"replicas"`
	NeedBytes uint64       `json:"need_bytes"` // the sum of Needs
	FreeBytes uint64       `json:"free_bytes"` // when the command began
	Needs     Need         `json:"needs,omitzero"`

	// FilesFreeBytes is the part of FreeBytes that is in files.dir, if that has a file system of its own. It must cover Needs.Attachments.
	FilesFreeBytes *uint64 `json:"files_free_bytes,omitempty"`
}

// outcome describes the plan, and what the phases have done so far.
func (c *coordinator) outcome() *Outcome {
	out := &Outcome{Report: c.report, Increments: c.opened[0].Increments, Findings: c.plan.Findings}
	out.Backup, out.Warnings = c.plan.Backup, c.warnings
	if c.spec.repeatsDeletions() {
		out.DeletedAgain = &c.report.Repeated
	}
	for node := range c.machines {
		m := &c.machines[node]
		need := c.plan.need(node, m)
		share := Share{Node: m.ID, NeedBytes: need.Total(), FreeBytes: m.FreeBytes + m.FilesFree}
		if m.Headroom != nil || c.spec.NoHeadroom { // a node of release 0.8.0 does not report enough
			share.Needs = need
		}
		if m.SeparateFiles {
			share.FilesFreeBytes = &m.FilesFree
		}
		for _, replicas := range c.plan.Replicas {
			if slices.ContainsFunc(replicas, func(r Replica) bool { return r.Node == node }) {
				share.Replicas++
			}
		}
		out.Nodes = append(out.Nodes, share)
	}
	return out
}

// eventSender passes events to the operator's command. The phases and the progress reports use it from different goroutines.
type eventSender struct {
	mu    wake.Mutex // held while write runs
	write func(*Event) error
}

func (s *eventSender) send(e *Event) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.write(e)
}

func (s *eventSender) sendNotes(notes []string) error {
	for _, note := range notes {
		if err := s.send(&Event{Note: note}); err != nil {
			return err
		}
	}
	return nil
}
