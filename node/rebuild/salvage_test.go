package rebuild

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// history fills a bucket with two full backups. With increments, it also has a snapshot that bridges a truncated log, and ends with an
// increment that has no changes, because nothing shows that the very last one is missing.
func (c *busyCluster) history(increments bool) {
	step := func(changes int) {
		c.work(changes)
		if increments {
			c.increment()
		}
	}
	c.work(250)
	c.attach(c.convs[0])
	c.settle()
	c.full()
	step(15)
	c.Move(c.t, c.convs[1], c.AddGroup(c.t), func(fsm.Step) {})
	c.Move(c.t, c.convs[2], c.GroupOf(c.convs[2])%2+1, func(fsm.Step) {})
	c.attach(c.convs[1])
	step(15)
	c.full()
	if !increments {
		return
	}
	step(10)
	c.work(5)
	c.CutLog(1)
	c.increment()
	c.movedLast = c.convs[3]
	c.Move(c.t, c.convs[3], 3, func(fsm.Step) {})
	c.attach(c.convs[3])
	step(10)
	c.clock.Add(time.Hour.Milliseconds() / 2)
	c.increment()
}

// TestAnyOneObjectIsDamaged flips a bit in, truncates, removes or archives one object of a destination after the other. Without consent, a
// restore either has all data or is refused. With consent, it lacks exactly what the refusal has announced.
func TestAnyOneObjectIsDamaged(t *testing.T) {
	require.Long(t)
	t.Parallel()
	for seed, tt := range []struct {
		layout                backup.Layout
		increments, encrypted bool
	}{
		{backup.LayoutTables, false, false},
		{backup.LayoutTables, true, true},
		{backup.LayoutRows, true, false},
		{backup.LayoutRows, false, true},
	} {
		t.Run(fmt.Sprintf("%+v", tt), func(t *testing.T) {
			t.Parallel()
			c := newBusyCluster(t, uint64(seed), tt.layout, tt.encrypted)
			c.history(tt.increments)
			type trial struct{ key, how string }
			var trials []trial
			for _, key := range c.objects("") {
				for _, how := range []string{flipped, truncated, removed, archived} {
					trials = append(trials, trial{key, how})
				}
			}
			c.rnd.Shuffle(len(trials), func(i, j int) { trials[i], trials[j] = trials[j], trials[i] })
			if !require.IsExtended() {
				trials = trials[:5]
			}
			for _, each := range trials {
				t.Run(each.how+" "+each.key, func(t *testing.T) {
					defer c.damage(each.key, each.how)()
					losses := c.restoreDamaged(t, Options{Groups: []int{0, 0, 0, 2}[c.rnd.IntN(4)]})
					if isOfOneBackup := strings.Contains(each.key, "/full/"); isOfOneBackup && tt.increments && len(losses) > 0 {
						t.Errorf("the other backup and the increments have all data, but the losses are %+v", losses)
					}
				})
			}
		})
	}
}

// restoreDamaged restores without consent, and then with it if necessary. It returns the losses.
func (c *busyCluster) restoreDamaged(t *testing.T, o Options) []Loss {
	t.Helper()
	r, err := c.restore(t, o)
	if err != nil {
		if len(r.Losses) == 0 || !strings.Contains(err.Error(), "--accept-loss") {
			t.Fatalf("the restore failed with %v, and announced %+v", err, r.Losses)
		}
		announced := fmt.Sprintf("%+v", r.Losses)
		o.AcceptLoss = true
		if r, err = c.restore(t, o); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%+v", r.Losses); got != announced {
			t.Errorf("the losses are %s, but the refusal announced %s", got, announced)
		}
	} else if len(r.Losses) > 0 {
		t.Errorf("the losses %+v were accepted without consent", r.Losses)
	}
	c.wantAnnounced(t, r)
	return r.Losses
}

// knownLosses returns what a dry run announces.
func (c *busyCluster) knownLosses() []Loss {
	point, err := c.open().Point(c.t.Context(), time.Time{})
	check(c.t, err)
	losses, _, err := KnownLosses(c.t.Context(), point)
	check(c.t, err)
	return losses
}

// removeHistory removes a table of Raft group 1 whose loss costs some of its conversations, but not all.
func (c *busyCluster) removeHistory(tables []string) {
	for _, key := range tables {
		undo := c.damage(key, removed)
		losses := c.knownLosses()
		isLost := func(name string) bool { return len(losses) == 1 && losses[0].Slots.Has(shard.SlotOf(name)) }
		if slices.ContainsFunc(c.convs, isLost) && losses[0].Slots.Len() < shard.Slots/8 {
			return
		}
		undo()
	}
	c.t.Fatalf("each of the %d tables costs a large part of its group", len(tables))
}

// TestDamagedTableCostsOnlyItsSlots removes a table in the middle of a Raft group's history. The other slots are restored with their
// increments, and every lost conversation and account is named.
func TestDamagedTableCostsOnlyItsSlots(t *testing.T) {
	t.Parallel()
	c := newBusyCluster(t, 1, backup.LayoutTables, false)
	c.work(400)
	c.settle()
	c.full()
	c.work(40)
	c.increment()
	c.removeHistory(c.objects("/tables/g0001/"))
	known, losses := c.knownLosses(), c.restoreDamaged(t, Options{})
	if len(losses) != 1 || losses[0].Slots != known[0].Slots || !losses[0].After.IsZero() {
		t.Fatalf("the losses are %+v, but the dry run announced %+v", losses, known)
	}
	for key := range c.versions {
		if losses[0].Slots.Has(shard.SlotOf(key)) != isNamed(&losses[0].Affected, key) {
			t.Errorf("%s is wrongly named or left out in %+v", key, losses[0])
		}
	}
}

// TestDamagedTablesNameTheirRows flips a bit in the first block of each table of a Raft group, so that only the other blocks have its names.
func TestDamagedTablesNameTheirRows(t *testing.T) {
	t.Parallel()
	c := newBusyCluster(t, 1, backup.LayoutTables, false)
	c.work(400)
	c.full()
	for _, key := range c.objects("/tables/g0001/") {
		content := slices.Clone(c.bucket.Objects(t)[key])
		content[10] ^= 1
		c.bucket.Store(t, key, content)
	}
	losses := c.restoreDamaged(t, Options{})
	if len(losses) != 1 {
		t.Fatalf("the losses are %+v", losses)
	}
	for key := range c.versions {
		if (c.GroupOf(key) == 1) != isNamed(&losses[0].Affected, key) {
			t.Errorf("%s is wrongly named or left out in %+v", key, losses[0].Affected)
		}
	}
}

// TestHolesComeFromAnEarlierBackup removes a table that only the later of two backups has. Its slots go back to the earlier backup, and no others.
func TestHolesComeFromAnEarlierBackup(t *testing.T) {
	t.Parallel()
	c := newBusyCluster(t, 2, backup.LayoutTables, true)
	c.work(300)
	first, old := c.full(), c.objects("/tables/")
	c.work(100)
	c.settle()
	c.full()
	c.removeHistory(slices.DeleteFunc(c.objects("/tables/g0001/"), func(key string) bool { return slices.Contains(old, key) }))
	if losses := c.restoreDamaged(t, Options{}); len(losses) != 1 || !losses[0].After.Equal(first.Started) {
		t.Errorf("the losses are %+v, want the writes after %s", losses, first.Started)
	}
}

// TestMovedSlotComesFromItsFormerGroup loses the only snapshot of a Raft group that was added between two backups.
func TestMovedSlotComesFromItsFormerGroup(t *testing.T) {
	t.Parallel()
	c := newBusyCluster(t, 3, backup.LayoutTables, false)
	c.work(30)
	first := c.full()
	c.Move(t, c.convs[0], c.AddGroup(t), func(fsm.Step) {})
	c.work(30)
	c.full()
	c.damage(c.objects("/g0003/000000.part")[0], flipped)
	losses := c.restoreDamaged(t, Options{})
	if len(losses) != 1 || !losses[0].After.Equal(first.Started) || !isNamed(&losses[0].AtRisk, c.convs[0]) {
		t.Errorf("the losses are %+v, want the writes to %s after %s", losses, c.convs[0], first.Started)
	}
}

// TestReleasedBackupWithCorruptManifest damages the manifest of a backup that has no copy of it. The earlier backup replaces it, which is a
// loss unless increments lead past it.
func TestReleasedBackupWithCorruptManifest(t *testing.T) {
	t.Parallel()
	for _, increments := range []bool{false, true} {
		c := newBusyCluster(t, 4, backup.LayoutTables, false)
		c.work(20)
		c.full()
		c.work(20)
		if increments {
			c.increment()
		}
		dir := c.full().Name
		if increments {
			c.work(5)
			c.increment()
		}
		c.damage(c.objects(dir + "/manifest.copy.json")[0], removed)
		c.damage(c.objects(dir + "/manifest.json")[0], flipped)
		if losses := c.restoreDamaged(t, Options{}); (len(losses) == 0) != increments {
			t.Errorf("with increments: %t, the losses are %+v", increments, losses)
		}
	}
}

// TestUnreadableObject denies access to one table, which the restore works around, and then to everything, which is not damage.
func TestUnreadableObject(t *testing.T) {
	t.Parallel()
	c := newBusyCluster(t, 5, backup.LayoutTables, false)
	c.work(20)
	c.full()
	var deniesAll, expires atomic.Bool
	c.bucket.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		isDenied := strings.Contains(r.URL.Path, "/tables/g0002/") || deniesAll.Load()
		if isDenied {
			deniesAll.Store(expires.Load())
			s3test.Reject(w, http.StatusForbidden, "AccessDenied")
		}
		return isDenied
	})
	if losses := c.restoreDamaged(t, Options{}); len(losses) != 1 || !strings.Contains(losses[0].Causes[0], "AccessDenied") {
		t.Errorf("the losses are %+v, want Raft group 2 because access is denied", losses)
	}
	expires.Store(true)
	if r, err := c.restore(t, Options{AcceptLoss: true}); err == nil || len(r.Losses) > 0 {
		t.Errorf("with credentials that have stopped working, the restore returned %v and the losses %+v", err, r.Losses)
	}
}

// TestDeletionsInDamagedBackup restores an earlier time, while the only backup that shows a later deletion is damaged. The message comes back
// only with consent, and with a note.
func TestDeletionsInDamagedBackup(t *testing.T) {
	c := newTea(t)
	seq := c.say("deleted later")
	first, err := c.place.Take(t.Context(), c.Cluster)
	check(t, err)
	c.accept(conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: newID(100), Type: chat.Redact, Target: seq})
	c.place.UseClock(func() time.Time { return time.Now().Add(time.Minute) })
	second, err := c.place.Take(t.Context(), c.Cluster)
	check(t, err)
	check(t, os.Truncate(filepath.Join(second.Path, second.Groups[c.first-1].Parts[0].Name), 1))

	for _, accept := range []bool{false, true} {
		point, err := c.place.Point(t.Context(), first.Ended)
		check(t, err)
		later, err := point.LaterDeletions(t.Context())
		check(t, err)
		r, err := Restore(t.Context(), point, later, Options{DataDir: t.TempDir(), Node: "r1", Log: "segment", AcceptLoss: accept})
		said := strings.Join(r.Notes, "\n")
		if !accept {
			said = fmt.Sprint(err)
		}
		if (err == nil) != accept || !strings.Contains(said, fmt.Sprintf("in Raft group %d, data that was deleted", c.first)) {
			t.Errorf("with consent: %t, the restore returned %v and the notes %q", accept, err, r.Notes)
		}
	}
}

func FuzzSlotRanges(f *testing.F) {
	f.Add("0-15,99,4095")
	f.Add("")
	f.Fuzz(func(t *testing.T, text string) {
		var parsed, again SlotRanges
		if parsed.UnmarshalText([]byte(text)) != nil {
			return
		}
		if err := again.UnmarshalText([]byte(parsed.String())); err != nil || again != parsed {
			t.Errorf("%q is read as %s, and then as %s, %v", text, parsed, again, err)
		}
	})
}
