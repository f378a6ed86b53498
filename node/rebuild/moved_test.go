package rebuild

import (
	"context"
	"io"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/backup/backuptest"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// tea is a cluster of two groups whose conversation "tea" moves, and the place of its backups.
type tea struct {
	*backuptest.Cluster
	t            *testing.T
	place        *backup.Repository
	first, other shard.GroupID // of tea at the start
	ids          uint64
}

func newTea(t *testing.T) *tea {
	t.Helper()
	t.Parallel()
	c := &tea{Cluster: backuptest.NewChat(t, "c-1", 2), t: t}
	var err error
	c.place, err = backup.Open(t.TempDir(), backup.Options{})
	check(t, err)
	t.Cleanup(c.place.Close)
	c.first = c.GroupOf("tea")
	c.other = 3 - c.first
	c.accept(fsmtest.Group("tea", "ann", newID(0)))
	c.say("before")
	return c
}

func (c *tea) accept(cmd fsm.Command) chat.Seq {
	c.t.Helper()
	res := c.Do(c.t, cmd)
	check(c.t, res.Err("test"))
	return res.Ack.Seq
}

func (c *tea) say(text string) chat.Seq {
	c.t.Helper()
	c.ids++
	return c.accept(fsmtest.Send("tea", "ann", newID(c.ids), text))
}

func (c *tea) moveTo(g shard.GroupID) { c.Move(c.t, "tea", g, func(fsm.Step) {}) }

func (c *tea) increment() {
	c.t.Helper()
	_, err := c.place.Increment(c.t.Context(), c.Cluster, func(*backup.Full) {})
	check(c.t, err)
}

var errNoAnswer = chat.E("test", chat.NotFound, "the group does not answer", nil)

// incrementWithout makes one increment for which a group does not answer, and does not wait for the next attempt.
func (c *tea) incrementWithout(g shard.GroupID) {
	c.t.Helper()
	c.Fail(g, errNoAnswer)
	ctx, stop := context.WithCancel(c.t.Context())
	defer stop()
	reports := 0
	_, err := c.place.Increment(ctx, reporting{c.Cluster, func() {
		if reports++; reports > 1 { // the first one comes before all increments
			stop()
		}
	}}, nil)
	if err == nil {
		c.t.Error("the increment is said to be whole")
	}
}

// wantRestored restores a moment, verifies all rows, and compares the texts of tea. It returns the Raft group of tea.
func (c *tea) wantRestored(at time.Time, groups int, want ...string) *store.GroupState {
	t := c.t
	t.Helper()
	if v, err := c.place.Verify(t.Context()); err != nil || len(v.Faults) > 0 {
		t.Errorf("the backup has the faults %q, %v", v.Faults, err)
	}
	point, err := c.place.Point(t.Context(), at)
	check(t, err)
	later, err := point.LaterDeletions(t.Context())
	check(t, err)
	r, err := Restore(t.Context(), point, later, Options{DataDir: t.TempDir(), Node: "r1", Log: "segment"})
	check(t, err)
	all := openGroups(t, filepath.Join(r.DataDir, "state"), r.Groups)
	dump(t, all)
	var got []string
	home := slotsAfter(t, r)[shard.SlotOf("tea")]
	for _, g := range all {
		v, p := view(t, g), rows.PrefixOf(uint32(g.ID()), "tea")
		if v.Holding() != nil {
			t.Errorf("group %d remembers a move of the old cluster", g.ID())
		}
		check(t, rows.ScanEntries(v, &p, 1, 100, false, func(e *rows.Stored) (bool, error) {
			if g.ID() != home {
				t.Errorf("group %d has entry %d", g.ID(), e.Seq)
			}
			if e.Type == chat.Message && !e.Erased() {
				got = append(got, string(e.Text))
			}
			return true, nil
		}))
	}
	if !slices.Equal(got, want) || r.Groups != groups {
		t.Errorf("%d groups were restored with %q, want %d with %q", r.Groups, got, groups, want)
	}
	return all[home-1]
}

// slotsAfter returns the Raft group of each slot in a restored cluster.
func slotsAfter(t *testing.T, r Report) []shard.GroupID {
	t.Helper()
	plan, _, err := datadir.ReadPlan(disk.OS, r.DataDir)
	check(t, err)
	if plan.Placement == nil {
		return shard.Spread(plan.Groups)
	}
	m, err := shard.Decode(plan.Placement)
	check(t, err)
	return m.SlotTable()
}

// TestFullBackupDuringAMove: the slot moves after the first group was copied, and before the second is.
func TestFullBackupDuringAMove(t *testing.T) {
	t.Parallel()
	for name, to := range map[string]shard.GroupID{"in no copy": 1, "in two copies": 2, "in a new group": 3} {
		t.Run(name, func(t *testing.T) {
			c := newTea(t)
			if from := 1 + to%2; c.first != from {
				c.moveTo(from)
			}
			var moved atomic.Bool
			c.Wrap = func(g shard.GroupID, w io.Writer) (io.Writer, error) {
				if g == 2 && !moved.Swap(true) {
					if to == 3 {
						c.AddGroup(t)
					}
					c.moveTo(to)
					c.say("after")
				}
				return w, nil
			}
			_, err := c.place.Take(t.Context(), c.Cluster)
			check(t, err)
			c.wantRestored(time.Time{}, max(2, int(to)), "before", "after")
		})
	}
}

// TestIncrementThatEndsWithinAMove: the log of one group ends early, and that of the other goes on to the end of the move.
func TestIncrementThatEndsWithinAMove(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		target bool
		want   []string
	}{
		"the source is behind": {false, []string{"before", "during", "after"}},
		"the target is behind": {true, []string{"before", "during"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTea(t)
			c.increment()
			behind := c.first
			if tt.target {
				behind = c.other
			}
			c.Move(t, "tea", c.other, func(s fsm.Step) {
				if s == fsm.Receiving {
					c.increment()
					c.say("during")
				}
			})
			c.say("after")
			c.incrementWithout(behind)
			c.wantRestored(time.Time{}, 2, tt.want...)
		})
	}
}

// TestBackupFollowsIntoANewGroup, where a message is deleted that a restore of an earlier moment must not bring back.
func TestBackupFollowsIntoANewGroup(t *testing.T) {
	c := newTea(t)
	secret := c.say("secret")
	full, err := c.place.Take(t.Context(), c.Cluster)
	check(t, err)
	c.Now = func() time.Time { return full.Ended.Add(time.Hour) }
	c.moveTo(c.AddGroup(t))
	c.increment()
	c.say("after")
	c.accept(conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: newID(100), Type: chat.Redact, Target: secret})
	c.increment()
	c.wantRestored(time.Time{}, 3, "before", "after")
	c.wantRestored(full.Ended, 3, "before")
}

// TestDeletionBeforeAReleaseThatEndsTheBackup: in the newest state no group shows the slot.
func TestDeletionBeforeAReleaseThatEndsTheBackup(t *testing.T) {
	c := newTea(t)
	secret := c.say("secret")
	full, err := c.place.Take(t.Context(), c.Cluster)
	check(t, err)
	c.Now = func() time.Time { return full.Ended.Add(time.Hour) }
	c.accept(conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: newID(100), Type: chat.Redact, Target: secret})
	c.moveTo(c.other)
	c.incrementWithout(c.other)
	c.wantRestored(full.Ended, 2, "before")
}

// TestLatestCredentialsOfAMovedSlot has two copies of an account, which the restore visits in the order of their Raft groups.
func TestLatestCredentialsOfAMovedSlot(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		to     shard.GroupID
		behind bool // the source's backup ends before the move, and the restore point is after it
	}{"latest first": {1, false}, "latest last": {2, false}, "source behind": {2, true}} {
		t.Run(name, func(t *testing.T) {
			c := newTea(t)
			if c.first == tt.to {
				c.moveTo(c.other)
			}
			const u = "tea" // in the slot of the conversation
			c.accept(user.Register{User: u, Password: "first"})
			full, err := c.place.Take(t.Context(), c.Cluster)
			check(t, err)
			c.Now = func() time.Time { return full.Ended.Add(time.Hour) }
			c.accept(user.ChangeAccount{User: u, Password: "leaked"})
			c.accept(user.ReplaceFactors{User: u, Factors: user.Factors{List: []user.Factor{{ID: "stolen"}}}})
			c.increment()
			c.moveTo(tt.to)
			c.accept(user.ChangeAccount{User: u, Password: "latest"})
			c.accept(user.ReplaceFactors{User: u})
			at := full.Ended
			if tt.behind {
				at = time.Time{}
				c.incrementWithout(1)
			} else {
				c.increment()
			}

			home := c.wantRestored(at, 2, "before")
			got, err := user.ReadAccount(view(t, home), uint32(home.ID()), u)
			if err != nil || got.Password != "latest" || got.TwoFactor {
				t.Errorf("got %+v, %v, want the latest password and no second factor", got.Account, err)
			}
		})
	}
}

// TestSnapshotOfAGroupThatHasGivenASlotAway: the backup is restored after each of its increments, as if that were its last.
func TestSnapshotOfAGroupThatHasGivenASlotAway(t *testing.T) {
	require.Long(t)
	t.Parallel()
	for _, target := range []string{"is asked before", "is copied before", "does not answer"} {
		t.Run(target, func(t *testing.T) {
			c := newTea(t)
			if c.first != 2 {
				c.moveTo(2)
			}
			c.increment()
			c.accept(conv.SetMark{Conv: "tea", User: "ann", Mask: rows.Pinned}) // an entry for the cut to take
			switch target {
			case "is copied before":
				c.moveTo(1)
				c.moveTo(2)
				c.CutLog(1)
			case "does not answer":
				c.Fail(1, errNoAnswer)
			}
			c.CutLog(2)
			var moved atomic.Bool
			c.Wrap = func(g shard.GroupID, w io.Writer) (io.Writer, error) {
				if g == 2 && !moved.Swap(true) {
					c.moveTo(1)
				}
				return w, nil
			}
			reports := 0
			_, err := c.place.Increment(t.Context(), reporting{c.Cluster, func() {
				if reports++; reports > 1 {
					c.wantRestored(time.Time{}, 2, "before")
				}
				if reports == 3 {
					c.Fail(1, nil)
				}
			}}, nil)
			check(t, err)
			c.say("after")
			c.increment()
			c.wantRestored(time.Time{}, 2, "before", "after")
		})
	}
}

// reporting is a source that calls a function whenever a backup reports, as it does after each increment.
type reporting struct {
	*backuptest.Cluster
	reported func()
}

func (r reporting) Report(ctx context.Context, p tail.Progress) error {
	r.reported()
	return r.Cluster.Report(ctx, p)
}
