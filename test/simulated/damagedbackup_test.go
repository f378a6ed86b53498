package simulated

import (
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// badDay is an old cluster whose operator restores a damaged backup onto its nodes, while the command and the nodes keep crashing.
type badDay struct {
	*oldCluster
	objects []string // of the destination
	intact  reference
}

func withBadDay(t *testing.T, test func(*badDay)) {
	t.Helper()
	secondFull := func(o *oldCluster) { must(o.backups.Take(o.ctx, &sim.BackupSource{Cluster: o.Cluster})) }
	withOldClusterAnd(t, secondFull, func(o *oldCluster) {
		d := &badDay{oldCluster: o}
		check(t, filepath.WalkDir(o.dest, func(path string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() && must(e.Info()).Size() > 0 {
				d.objects = append(d.objects, path)
			}
			return err
		}))
		d.intact, _ = o.intoOneDirectory(0, d.restoreOffline)
		test(d)
	})
}

func (d *badDay) restoreOffline(options rebuild.Options) (rebuild.Report, error) {
	options.AcceptLoss = true
	return rebuild.Restore(d.ctx, must(d.backups.Point(d.ctx, time.Time{})), nil, options)
}

// lastIncrement returns the one object whose absence nothing shows. The restore then announces an earlier time.
func (d *badDay) lastIncrement() string {
	return slices.Max(d.containing("/log/"))
}

func (d *badDay) containing(text string) []string {
	return slices.DeleteFunc(slices.Clone(d.objects), func(path string) bool { return !strings.Contains(path[len(d.dest):], text) })
}

// damage flips a bit in an object, truncates it or removes it.
func (d *badDay) damage(rnd *rand.Rand, path string) (undo func()) {
	content := must(os.ReadFile(path))
	changed := slices.Clone(content)
	switch how := rnd.IntN(3); {
	case how == 0 && path != d.lastIncrement():
		check(d.t, os.Remove(path))
	case how == 1:
		check(d.t, os.Truncate(path, int64(rnd.IntN(len(content)))))
	default:
		changed[rnd.IntN(len(changed))] ^= 1 << rnd.IntN(8)
		check(d.t, os.WriteFile(path, changed, 0o600))
	}
	return func() { check(d.t, os.WriteFile(path, content, 0o600)) }
}

// attempt runs the command until it succeeds or fails for good. The new cluster must have everything outside the given losses.
func (d *badDay) attempt(seed uint64, losses []rebuild.Loss) (sim.Restored, error) {
	isLost := func(conv string) bool {
		return slices.ContainsFunc(losses, func(l rebuild.Loss) bool {
			return l.Slots.Has(shard.SlotOf(conv)) || slices.ContainsFunc(l.Files, func(f rebuild.LostFile) bool { return string(f.Conv) == conv })
		})
	}
	degraded := ""
	if slices.ContainsFunc(losses, func(l rebuild.Loss) bool { return l.Attachments > 0 }) {
		degraded = "attachments or previews that no other replica has"
	}
	d.timeline.reset()
	return d.Restore(d.ctx, sim.Restoration{
		Spec: rebuild.Spec{Dest: d.dest, Consent: rebuild.Consent{AcceptLoss: losses != nil}}, Nodes: d.Nodes, Seed: seed, Degraded: degraded,
		Configure: func(cfg *node.Config) { cfg.Cluster.Abandon = d.ID() },
		Verify: func(_ context.Context, m *sim.Machine) error {
			for conv, want := range d.intact.texts {
				if !isLost(conv) {
					d.wantTexts(m, conv, want...)
				}
			}
			for _, a := range d.files {
				if !isLost(strings.Split(a.path, "/")[3]) {
					d.wantDownload(m, a)
				}
			}
			return nil
		},
	})
}

// The operator's choices after a refusal.
const (
	cancels = iota
	waits   // for the object, which was only delayed
	accepts
	choices
)

// try damages one of the objects whose path contains a text, and reports whether the restore was refused.
func (d *badDay) try(seed uint64, text string, choice int) (refused bool) {
	t, rnd := d.t, rand.New(rand.NewPCG(seed, 2))
	objects := d.containing(text)
	path := objects[rnd.IntN(len(objects))]
	undo := d.damage(rnd, path)
	defer undo()
	t.Logf("seed %d damages %s", seed, path[len(d.dest):])
	for i, m := range d.Nodes {
		m.Install(m.ID(), simdisk.New())
		if choice == cancels { // these disks also have the attachments
			m.Install(m.ID(), d.disks[i].Clone())
		}
	}
	_, err := d.attempt(seed, nil)
	if err == nil {
		return false
	}
	check(t, contains(err.Error(), "add --accept-loss"))

	switch choice {
	case cancels:
		check(t, d.CancelRestore(d.ctx, d.Nodes, false))
		d.awaitHealthy()
		d.wantTexts(d.Nodes[0], "milk", append(slices.Clone(d.intact.texts["milk"]), "milk last")...)
		for _, m := range d.Nodes {
			m.Kill()
		}
	case waits:
		undo()
		_, err = d.attempt(seed+1, nil)
		check(t, err)
	case accepts:
		m := d.AddMachine()
		want := must(d.restoreOffline(rebuild.Options{
			Disk: m.Disk().Store(), DataDir: sim.DataDir, Node: shard.NodeID(m.ID()), Log: "segment", Logger: slog.New(slog.DiscardHandler),
		})).Losses
		got, err := d.attempt(seed+1, want)
		check(t, err)
		if got.Outcome != nil && describeLosses(got.Outcome.Losses) != describeLosses(want) {
			t.Errorf("the nodes lost %s, but a restore into one directory lost %s", describeLosses(got.Outcome.Losses), describeLosses(want))
		}
	}
	return true
}

func describeLosses(losses []rebuild.Loss) (text string) {
	for i := range losses {
		l := &losses[i]
		text += fmt.Sprintln(l.Group, l.Slots, l.After.UnixMilli(), l.Affected, l.AtRisk, l.Files)
	}
	return text
}

// TestRestoreOfDamagedBackup damages a snapshot that the earlier backup makes up for, and then an attachment and an increment, which nothing
// does. The operator waits for the first, and cancels because of the second.
func TestRestoreOfDamagedBackup(t *testing.T) {
	withBadDay(t, func(d *badDay) {
		if d.try(1, filepath.Base(must(d.backups.Point(d.ctx, time.Time{})).Base.Path)+"/g0001/", accepts) || !d.try(2, "/files/", waits) {
			t.Error("only the loss of the attachment should have been refused")
		}
		if !d.try(3, filepath.Base(d.lastIncrement()), cancels) {
			t.Error("the loss of an increment was not refused")
		}
	})
}

// TestManyRestoresOfDamagedBackups damages any one object, and interrupts any step. Each run ends with all data, with exactly the loss that
// was announced, or with the old cluster.
func TestManyRestoresOfDamagedBackups(t *testing.T) {
	require.Extended(t)
	for i, text := range []string{".json", ".part", "tables", ".inc", "files"} {
		t.Run(text, func(t *testing.T) {
			withBadDay(t, func(d *badDay) {
				refusals := 0
				for seed := range uint64(9) {
					if d.try(uint64(100*i)+2*seed, text, int(seed)%choices) {
						refusals++
					}
				}
				t.Logf("%d restores were refused", refusals)
			})
		})
	}
}
