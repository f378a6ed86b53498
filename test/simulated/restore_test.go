package simulated

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

const oldGroups = 3

// oldCluster is a stopped cluster with a backup.
type oldCluster struct {
	*cluster
	dest    string
	backups *backup.Repository
	at      time.Time // precedes the deletions
	convs   []string
	files   []attachment
	disks   []*simdisk.Disk // the first lacks the last messages

	interruptions map[sim.Stage]int
}

// withOldCluster moves slots and deletes data both within the backup's increments and after the time `at`.
func withOldCluster(t *testing.T, test func(*oldCluster)) {
	t.Helper()
	withOldClusterAnd(t, func(*oldCluster) {}, test)
}

// withOldClusterAnd also calls `midway` between two incremental backups.
func withOldClusterAnd(t *testing.T, midway, test func(*oldCluster)) {
	t.Helper()
	simulate(t, sim.Config{Nodes: 3, Groups: oldGroups}, func(t *testing.T, c *cluster) {
		o := &oldCluster{cluster: c, dest: t.TempDir(), convs: []string{"tea", "cake", "jam", "scones", "milk"}, interruptions: map[sim.Stage]int{}}
		o.backups = must(backup.Open(o.dest, backup.Options{FullEvery: time.Hour, Note: func(string) {}}))
		defer o.backups.Close()
		backUp := func() { must(o.backups.Increment(c.ctx, &sim.BackupSource{Cluster: c.Cluster}, func(*backup.Full) {})) }
		moveOn := func(key string) { c.move(key, shard.Spread(oldGroups)[shard.SlotOf(key)]%oldGroups+1) }
		sent := map[string]chat.Seq{}
		chatter := func(text string) {
			for _, conv := range o.convs {
				sent[conv+text] = c.send(nil, conv, "ann", conv+text).Seq
			}
		}
		for _, conv := range append(o.convs, "gone") {
			c.create(conv, "ann", "bob")
		}
		chatter(" first")
		o.files = append(o.files, c.attach(c.Nodes[0], "tea", 3000), c.attach(c.Nodes[1], "jam", 100))
		backUp()
		moveOn("tea")
		chatter(" second")
		o.files = append(o.files, c.attach(c.Nodes[2], "cake", 1000))
		backUp()
		mono.Sleep(c.ctx, time.Second)
		o.at = time.Now()
		mono.Sleep(c.ctx, time.Second)
		midway(o)
		chatter(" third")
		moveOn("cake")
		for _, conv := range o.convs {
			c.call(nil, "ann", http.MethodDelete, fmt.Sprintf("/v1/conversations/%s/messages/%d", conv, sent[conv+" second"]), struct{}{}, nil)
		}
		c.call(nil, "ann", http.MethodDelete, "/v1/conversations/gone", struct{}{}, nil)
		c.call(nil, "ann", http.MethodPost, "/v1/conversations/jam/members", object{"changes": []object{{"user": "bob", "role": "none"}}}, nil)
		backUp()
		for _, a := range o.files {
			c.awaitCopies(a)
		}
		c.Nodes[0].Kill()
		chatter(" last")
		for _, m := range c.Nodes {
			m.Kill()
			o.disks = append(o.disks, m.Disk().Clone())
		}
		c.ctx = t.Context() // each restore has its own time limit
		test(o)
		t.Logf("interruptions: %v", o.interruptions)
	})
}

// reference is the result of a restore or recovery into one directory.
type reference struct {
	rebuild.Report
	groups map[shard.GroupID]sim.Replica
	texts  map[string][]string
}

// intoOneDirectory builds a reference twice. It also returns the rows that were equal, and therefore have no random ID and not the current time.
func (o *oldCluster) intoOneDirectory(groups int, build func(rebuild.Options) (rebuild.Report, error)) (ref reference, settled map[string]string) {
	var m *sim.Machine
	for range 2 {
		mono.Sleep(o.ctx, time.Hour)
		settled = allRows(ref.groups)
		m = o.AddMachine()
		ref.Report = must(build(rebuild.Options{
			Disk: m.Disk().Store(), DataDir: sim.DataDir, Node: shard.NodeID(m.ID()), Log: "segment", Groups: groups, Logger: slog.New(slog.DiscardHandler),
		}))
		ref.groups = must(sim.ReadReplicas(m.Disk()))
	}
	again := allRows(ref.groups)
	maps.DeleteFunc(settled, func(key, val string) bool { return again[key] != val })
	o.start(m)
	defer m.Kill()
	ref.texts = map[string][]string{}
	for _, conv := range o.convs {
		ref.texts[conv] = o.texts(m, conv)
	}
	return ref, settled
}

// allRows merges the rows of Raft groups, whose keys begin with the group.
func allRows(groups map[shard.GroupID]sim.Replica) map[string]string {
	all := map[string]string{}
	for _, r := range groups {
		maps.Copy(all, r.Rows)
	}
	return all
}

// wantSame carries out a restoration, and compares the result with a reference.
func (o *oldCluster) wantSame(how sim.Restoration, ref reference, settled map[string]string) {
	t := o.t
	o.timeline.reset()
	how.Verify = func(_ context.Context, m *sim.Machine) error {
		for conv, want := range ref.texts {
			o.wantTexts(m, conv, want...)
		}
		for _, a := range o.files {
			o.wantDownload(m, a)
		}
		return nil
	}
	got, err := o.Restore(o.ctx, how)
	check(t, err)
	for stage, n := range got.Interruptions {
		o.interruptions[stage] += n
	}
	for g, want := range ref.groups {
		if r := got.Groups[g]; r.Index != want.Index || r.Term != want.Term || len(r.Rows) != len(want.Rows) {
			t.Errorf("group %d has %d rows after entry %d of term %d, want %d after entry %d of term %d",
				g, len(r.Rows), r.Index, r.Term, len(want.Rows), want.Index, want.Term)
		}
	}
	rows := allRows(got.Groups)
	for key, want := range settled {
		if rows[key] != want {
			t.Errorf("the row %x is %x, want %x", key, rows[key], want)
		}
	}
	if out := got.Outcome; out != nil && (out.Files != ref.Files || out.DeletedAgain != nil && *out.DeletedAgain != ref.Repeated) {
		t.Errorf("the outcome counts %+v and %+v, want %+v and %+v", out.Files, out.DeletedAgain, ref.Files, ref.Repeated)
	}
	if t.Failed() {
		t.Fatalf("seed %d with the focus %q failed", how.Seed, how.Focus)
	}
}

// trial selects the interruptions of one restoration.
type trial struct {
	seed  uint64
	focus sim.Stage
}

// restore restores the backup onto 1 to 5 nodes for each trial.
func (o *oldCluster) restore(spec rebuild.Spec, trials ...trial) {
	spec.Dest = o.dest
	ref, settled := o.intoOneDirectory(spec.Groups, func(options rebuild.Options) (rebuild.Report, error) {
		point := must(o.backups.Point(o.ctx, spec.At))
		if spec.At.IsZero() {
			return rebuild.Restore(o.ctx, point, nil, options)
		}
		return rebuild.Restore(o.ctx, point, must(point.LaterDeletions(o.ctx)), options)
	})
	all, repeats := len(allRows(ref.groups)), !spec.At.IsZero()
	if ref.Files.Files != int64(len(o.files)) || repeats && (ref.Repeated.Messages != len(o.convs) || len(settled) < all/2) || !repeats && len(settled) != all {
		o.t.Fatalf("the reference has %d repeatable rows of %d, and the report %+v", len(settled), all, ref.Report)
	}
	for _, each := range trials {
		nodes := make([]*sim.Machine, 1+each.seed%5)
		for i := range nodes {
			nodes[i] = o.AddMachine()
		}
		o.wantSame(sim.Restoration{Spec: spec, Nodes: nodes, Seed: each.seed, Focus: each.focus}, ref, settled)
	}
}

// recoverInPlace recovers the cluster for each trial, after the given nodes have lost their disks.
func (o *oldCluster) recoverInPlace(lost []int, trials ...trial) {
	recovery := rebuild.RecoveryOptions{RolledBack: len(lost) < 2} // otherwise the recovery is refused, because the nodes have a quorum
	gathered := simdisk.New()
	recovery.Disks = func(string) store.Disk { return gathered.Store() }
	for i, m := range o.Nodes {
		if !slices.Contains(lost, i) {
			recovery.Dirs = append(recovery.Dirs, "/"+m.ID())
			check(o.t, gathered.Copy("/"+m.ID(), o.disks[i], sim.DataDir))
		}
	}
	ref, settled := o.intoOneDirectory(0, func(options rebuild.Options) (rebuild.Report, error) {
		old := must(rebuild.OpenOldCluster(o.ctx, recovery))
		defer old.Close()
		return rebuild.Build(o.ctx, old, options)
	})
	if all := len(allRows(ref.groups)); len(settled) != all {
		o.t.Fatalf("only %d of the %d rows of a recovery are repeatable", len(settled), all)
	}
	for _, each := range trials {
		for i, m := range o.Nodes {
			m.Install(m.ID(), o.disks[i].Clone())
			if slices.Contains(lost, i) {
				m.Install(m.ID(), simdisk.New())
			}
		}
		spec := rebuild.Spec{Recover: true, RolledBack: recovery.RolledBack, Consent: rebuild.Consent{AcceptLoss: true}}
		o.wantSame(sim.Restoration{Spec: spec, Nodes: o.Nodes, Seed: each.seed, Focus: each.focus}, ref, settled)
	}
}

// TestInterruptedRestores requires that a restore or recovery on waiting nodes has the same result as one into a single directory.
func TestInterruptedRestores(t *testing.T) {
	withOldCluster(t, func(o *oldCluster) {
		o.restore(rebuild.Spec{At: o.at}, trial{seed: 2}, trial{1, sim.Amending})
		o.restore(rebuild.Spec{Groups: 2}, trial{3, sim.Founding})
		o.recoverInPlace([]int{1}, trial{seed: 1})
		o.recoverInPlace([]int{0, 2}, trial{3, sim.SettingAside})
	})
}

func TestManyInterruptedRestores(t *testing.T) {
	require.Extended(t)
	for i, stage := range []sim.Stage{
		sim.SettingAside, sim.Beginning, sim.Building, sim.Repeating, sim.Amending, sim.Attaching, sim.Journaling, sim.Committing, sim.Founding, sim.Joining,
		sim.Discarding,
	} {
		t.Run(string(stage), func(t *testing.T) {
			seed := uint64(100 * (i + 1))
			trials := func() []trial {
				seed += 2
				return []trial{{seed: seed}, {seed + 1, stage}}
			}
			withOldCluster(t, func(o *oldCluster) {
				for _, spec := range []rebuild.Spec{{}, {At: o.at}, {At: o.at, Groups: 2}, {Groups: 4}} {
					o.restore(spec, trials()...)
				}
				for _, lost := range [][]int{nil, {1}, {0, 2}} {
					o.recoverInPlace(lost, trials()...)
				}
			})
		})
	}
}
