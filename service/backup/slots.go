package backup

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// copyRoundsMax limits how often a full backup repeats the copying of Raft groups. A group must be copied again if a slot moved to it after
// it was copied.
const copyRoundsMax = 8

// copyGroups copies all Raft groups. It returns the placement map, which assigns slots (hash ranges of IDs) to groups, as of the end of the
// backup. Each group is copied at a different time, so a slot that moves during the backup can end up in two snapshots or in none. If the
// slot is in two snapshots, a restore uses the newer one. If it is in none, its group is copied again, because every slot must be in a
// snapshot (invariant B8).
func (t *fullBackup) copyGroups(ctx context.Context, m *shard.Map, out *Manifest, s *snapshotter) (*shard.Map, error) {
	var shown []shard.SlotSet // the slots that each snapshot contains
	due := m.ConvGroups()
	for range copyRoundsMax {
		added := max(len(m.Groups)-1-len(shown), 0)
		shown, out.Groups = append(shown, make([]shard.SlotSet, added)...), append(out.Groups, make([]Group, added)...)
		err := t.timetable(m).run(ctx, due, func(ctx context.Context, g shard.GroupID) error {
			attachments := t.temp.newQueue()
			defer attachments.close()
			one, h, err := s.snapshot(ctx, g, attachments)
			if err != nil {
				return err
			}
			out.Groups[g-1], shown[g-1] = one, m.SlotsOf(g) // without an ownership record, the group's slots have never changed
			if h != nil {
				shown[g-1] = h.Shown()
			}
			return s.copyAll(ctx, t.dir, attachments)
		})
		if err != nil {
			return nil, err
		}
		if m, err = t.fetchMap(ctx, t.src); err != nil {
			return nil, err
		}
		if m.Cluster != out.Cluster {
			return nil, newError(opTake, chat.WrongClust,
				"a different cluster responded than at the start of the backup: specify the address of a node in the correct cluster")
		}
		if due = groupsToCopy(m, shown); len(due) == 0 {
			return m, nil
		}
	}
	return nil, errSlotsTooFast
}

var errSlotsTooFast = newError(opTake, chat.Busy,
	"slots are moving between Raft groups faster than the groups can be copied: run chatnode groups pause, then run the backup again")

// groupsToCopy returns the Raft groups that the backup must still copy: new groups, and groups that own a slot that is in none of the snapshots
// taken so far.
func groupsToCopy(m *shard.Map, shown []shard.SlotSet) []shard.GroupID {
	var all shard.SlotSet
	for _, slots := range shown {
		all = all.Union(slots)
	}
	return slices.DeleteFunc(m.ConvGroups(), func(g shard.GroupID) bool { return int(g) <= len(shown) && m.SlotsOf(g).Minus(all).Len() == 0 })
}

// addGroups takes the first snapshot of each Raft group added since the last incremental backup. It requests the placement map only after
// seeing a slot move, so that incremental backups continue while group 0 has no leader. Group 0 is the Raft group that stores the placement
// map.
func (r *round) addGroups(ctx context.Context) error {
	if r.moves {
		var m *shard.Map
		err := retryOnce(func() (err error) {
			m, err = r.src.Map(ctx)
			return err
		})
		if err != nil {
			return err
		}
		r.saw(m)
		r.Level = max(r.Level, m.Level)
	}
	for g := len(r.Groups) + 1; g <= int(r.groups.Load()); g++ {
		if err := r.add(ctx, tail.Ask{Group: shard.GroupID(g)}, tail.Segment{}, errNoSnapshot); err != nil {
			return err
		}
	}
	return nil
}

var errNoSnapshot = chat.E(opTake, chat.Expired, "the Raft group is not in the backup yet", nil)

// saw records the number of Raft groups in a placement map.
func (f *follower) saw(m *shard.Map) {
	for n := int64(len(m.Groups) - 1); ; {
		if was := f.groups.Load(); was >= n || f.groups.CompareAndSwap(was, n) {
			return
		}
	}
}
