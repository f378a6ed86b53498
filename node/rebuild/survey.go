package rebuild

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// Finding says what is left of one group.
type Finding struct {
	Group  shard.GroupID `json:"group"`
	Copies int           `json:"copies"` // sound ones of voters
	Voters int           `json:"voters"`

	From       shard.NodeID `json:"from,omitempty"` // whose copy is taken
	FromBackup bool         `json:"from_backup,omitempty"`
	Index      uint64       `json:"index"`         // of that copy's last entry
	Last       time.Time    `json:"last,omitzero"` // when that was written; of a backup, up to when it is complete

	Complete bool     `json:"complete"`         // nothing that was acknowledged can be missing
	Damage   []string `json:"damage,omitempty"` // of copies

	quorum bool // the group would work if these nodes were started
}

// Lost reports whether nothing is left of the group.
func (f *Finding) Lost() bool { return f.From == "" && !f.FromBackup }

// replica is the copy of a group in one directory.
type replica struct {
	raftgroup.OfflineState
	node  shard.NodeID
	state *store.GroupState
	log   store.GroupLog

	bytes, fileBytes uint64
}

// survey finds out what is left of a group. It gives the copy that has the most, nil for none.
func (s *Survivors) survey(ctx context.Context, g *shard.Group) (f Finding, best *replica, err error) {
	f.Group = g.ID
	var sound []shard.NodeID
	for _, d := range s.dirs {
		r, err := d.examine(ctx, g.ID)
		if err != nil && ctx.Err() != nil {
			return f, nil, err
		}
		if fault := errors.Join(err, r.Damage); fault != nil && (r.Index > 0 || g.Has(r.node)) {
			f.Damage = append(f.Damage, fmt.Sprintf("%s: %s", d.Dir.Path(), humanize.Of(fault)))
		}
		if err != nil || r.Index == 0 {
			continue
		}
		if r.Damage == nil {
			sound = append(sound, r.node)
		}
		// What can be read of a damaged log is still the beginning of a real one, and may be more than any other has.
		if best == nil || r.Compare(&best.OfflineState) > 0 {
			best = r
		}
	}
	if best == nil {
		f.Voters = len(g.Replicas)
		return f, nil, nil
	}
	f.From, f.Index, f.Last = best.node, best.Index, best.Time
	f.Copies, f.Voters = among(sound, best.Voters), len(best.Voters)
	if s.left.RolledBack {
		return f, best, nil
	}
	// An acknowledged entry is on a majority, so any half of the voters has it. The map may know of later voters than the copy.
	mapped := among(sound, g.Replicas)
	f.Complete = f.Copies > 0 && 2*f.Copies >= f.Voters && 2*mapped >= len(g.Replicas)
	f.quorum = 2*f.Copies > f.Voters && 2*mapped > len(g.Replicas)
	return f, best, nil
}

// among counts the members that are in a list.
func among(list, members []shard.NodeID) (n int) {
	for _, id := range members {
		if slices.Contains(list, id) {
			n++
		}
	}
	return n
}

// examine reads all of a directory's copy of a group. After an error its state is of no use.
func (d *survivor) examine(ctx context.Context, g shard.GroupID) (r *replica, err error) {
	r = &replica{node: d.id.Node}
	if r.state, err = d.State.Group(g); err != nil {
		return r, err
	}
	if r.log, err = d.Logs.Group(g); err != nil {
		return r, err
	}
	promise, _ := d.Dir.Watermark(g)
	if r.OfflineState, err = raftgroup.Examine(r.log, r.state, promise); err != nil {
		return r, err
	}
	if d.Damage != nil {
		r.Damage = d.Damage
	}
	return r, r.measure(ctx)
}

// measure checks and counts the rows.
func (r *replica) measure(ctx context.Context) error {
	v, err := r.state.View()
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	g := uint32(r.state.ID())
	r.bytes = r.TailBytes
	err = v.Scan(fsm.AppendPrefix(nil, g, fsm.AreaGroup), fsm.AppendPrefix(nil, g, fsm.AreaEnd), false, func(key, val []byte) (bool, error) {
		r.bytes += uint64(len(key) + len(val))
		if _, err := fsm.VerifyChecksum(key, val); err != nil {
			return false, err
		}
		return true, ctx.Err()
	})
	if err != nil {
		return err
	}
	return rows.ScanFiles(v, g, rows.FileKey{}, func(f rows.File) bool {
		if f.Where == rows.OnNodes {
			r.fileBytes += uint64(f.Size + f.Preview)
		}
		return true
	})
}
