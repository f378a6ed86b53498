package rebuild

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// Spec has the options of chatnode init --restore, --recover or --cancel, which the command sends to one of the waiting nodes.
type Spec struct {
	Dest          string    `json:"dest,omitempty"` // of the backups; optional for a recovery
	At            time.Time `json:"at,omitzero"`
	UndoDeletions bool      `json:"undo_deletions,omitempty"`
	LeaveInBucket bool      `json:"leave_in_bucket,omitempty"`
	Groups        int       `json:"groups,omitempty"`

	Recover    bool           `json:"recover,omitempty"` // use the data that the nodes have abandoned
	RolledBack bool           `json:"rolled_back,omitempty"`
	Prefer     []shard.NodeID `json:"prefer,omitempty"`
	Consent

	Cancel bool `json:"cancel,omitempty"` // return to the old cluster; only Force and Peers apply
	Force  bool `json:"force,omitempty"`  // the operator vouches that the new cluster does not exist, and overrides [Standing.Obstacle]

	// Begun is set when the command repeats its request after [Event.Begun]. It must then not begin again what was canceled meanwhile.
	Begun bool `json:"begun,omitempty"`

	Peers      []string          `json:"peers,omitempty"` // of the nodes that take part
	StartOver  bool              `json:"start_over,omitempty"`
	DryRun     bool              `json:"dry_run,omitempty"`
	NoHeadroom bool              `json:"no_headroom,omitempty"` // see [Options.Headroom]
	Identities backup.Identities `json:"identities,omitempty"`
	Env        map[string]string `json:"env,omitempty"` // S3 credentials; without any, each node uses its own environment
}

// Fingerprint identifies the options that determine the result. The ID of the new cluster begins with it; see [datadir.RestoredWith].
func (s *Spec) Fingerprint() string {
	sum := sha256.Sum256(fmt.Appendln(nil, s.Dest, s.At.UnixMilli(), s.UndoDeletions, s.LeaveInBucket, s.Groups, s.Recover, s.RolledBack, s.Prefer))
	return hex.EncodeToString(sum[:3])
}

func (s *Spec) validate() error {
	if s.Cancel {
		return nil
	}
	hasSource := s.Dest != "" || s.Recover
	hasRestoreOptions := s.Groups != 0 || !s.At.IsZero()
	contradictory := s.Recover && hasRestoreOptions
	if len(s.Peers) == 0 || !hasSource || contradictory {
		return chat.Plain(op, chat.Invalid, "the request needs peers, and either a backup or a recovery without a time and a number of Raft groups", nil)
	}
	return nil
}

// repeatsDeletions reports whether the deletions after the restore point are to be repeated.
func (s *Spec) repeatsDeletions() bool { return !s.At.IsZero() && !s.UndoDeletions }
