package rebuild

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

// Two Raft groups of 1,000 and 3,000 bytes are restored or recovered, with each thing that takes disk space in turn. The first node must be
// refused with one byte less than its need, and accepted with exactly that.
func TestNeeds(t *testing.T) {
	t.Parallel()
	recovery := func(p *Plan, _ *Machine) {
		p.Findings, p.LeaveInBucket = []Finding{}, true
		for i := range p.Replicas {
			p.Replicas[i] = []Replica{{Old: &OldReplica{Unlinked: 100}}}
		}
	}
	withFiles := func(p *Plan, _ *Machine) { p.From.Files = []FileSizes{{10, 500}, {30, 1500}} }
	type change = func(*Plan, *Machine)
	for name, tt := range map[string]struct {
		changes []change
		want    Need
	}{
		"restore": {nil, Need{Tables: 4400, SearchIndex: 2400, Compactions: 3000}},
		"without search": {
			[]change{func(_ *Plan, m *Machine) { m.Headroom.SearchIndex = false }}, Need{Tables: 4400, Compactions: 3000},
		},
		"without headroom": {[]change{func(_ *Plan, m *Machine) { m.Headroom = nil }}, Need{Tables: 4400, Temporary: 3000}},
		"ballast and reserve": {
			[]change{func(_ *Plan, m *Machine) { m.Headroom.BallastBytes, m.ReserveBytes = 70, 80 }},
			Need{Tables: 4400, SearchIndex: 2400, Compactions: 3000, Ballast: 70, Reserve: 80},
		},
		"an earlier time": {
			[]change{func(p *Plan, _ *Machine) { p.Later = map[shard.GroupID]shard.SlotSet{} }},
			Need{Tables: 4400, SearchIndex: 2400, Compactions: 3000, Temporary: 3600},
		},
		"fewer groups": {
			[]change{func(p *Plan, _ *Machine) { p.Replicas = p.Replicas[:1] }}, Need{Tables: 4400, SearchIndex: 2400, Compactions: 4000},
		},
		"no bucket": {[]change{withFiles}, Need{Tables: 4400, Attachments: 2040, SearchIndex: 2400, Compactions: 3000}},
		"new bucket": {
			[]change{withFiles, func(p *Plan, _ *Machine) { p.Bucket = &BucketPlan{Fill: true} }},
			Need{Tables: 4400, Attachments: 40, SearchIndex: 2400, Compactions: 3000},
		},
		"left in a bucket that has lost half": {
			[]change{withFiles, func(p *Plan, _ *Machine) { p.Bucket, p.LeaveInBucket = &BucketPlan{Lacks: 1000}, true }},
			Need{Tables: 4400, Attachments: 1040, SearchIndex: 2400, Compactions: 3000},
		},
		"recovery": {[]change{recovery}, Need{Tables: 600, SearchIndex: 2400, Compactions: 3800}},
		"recovery with an old index": {
			[]change{recovery, func(_ *Plan, m *Machine) { m.OldIndexBytes = 1600 }}, Need{Tables: 600, SearchIndex: 800, Compactions: 3800},
		},
		"recovery with an unusually large old index": {
			[]change{recovery, func(_ *Plan, m *Machine) { m.OldIndexBytes = 8000 }}, Need{Tables: 600, SearchIndex: 2000, Compactions: 3800},
		},
		"recovery of a replica that lacks attachments": {
			[]change{recovery, withFiles, func(p *Plan, _ *Machine) { p.Replicas[1][0].HasFileBytes = 25 }},
			Need{Tables: 600, Attachments: 15, SearchIndex: 2400, Compactions: 3800},
		},
		"recovery with a replica on another node": {
			[]change{recovery, withFiles, func(p *Plan, _ *Machine) {
				p.Nodes, p.Replicas[0][0].Node = append(p.Nodes, shard.Node{ID: "n2", State: shard.Active}), 1
			}},
			Need{Tables: 400, Attachments: 40, SearchIndex: 2400, Compactions: 3000, MissingReplicas: 2110},
		},
		"recovery with empty nodes, which get the missing replicas": {
			[]change{recovery, withFiles, func(p *Plan, _ *Machine) {
				for _, id := range []shard.NodeID{"n2", "n3", "n4"} {
					p.Nodes = append(p.Nodes, shard.Node{ID: id, State: shard.Active})
				}
				p.Replicas[0][0].Node = 1
			}},
			Need{Tables: 400, Attachments: 30, SearchIndex: 1800, Compactions: 3000},
		},
	} {
		p := &Plan{From: Origin{Groups: 2, DiskBytes: []uint64{1000, 3000}}, Nodes: []shard.Node{{ID: "n1", State: shard.Active}}, Replicas: [][]Replica{{{}}, {{}}}}
		m := &Machine{AtOnce: 2, Headroom: &Headroom{SearchIndex: true, Replicas: 3}}
		for _, change := range tt.changes {
			change(p, m)
		}
		tt.want.Logs = roomLeast
		if got := p.need(0, m); got != tt.want {
			t.Errorf("%s: the need is %#v, want %#v", name, got, tt.want)
		}
		m.FreeBytes = tt.want.Total() - 1
		err := p.checkRoom(0, m)
		if chat.CodeOf(err) != chat.DiskFull || !strings.Contains(err.Error(), tt.want.String()) {
			t.Errorf("%s: one byte too few gives %v", name, err)
		}
		helps := m.Headroom != nil && tt.want.Temporary == 0 && tt.want.headroom() > 3000
		if helps && !strings.Contains(fmt.Sprint(err), "--no-headroom") {
			t.Errorf("%s: there is no advice in %v", name, err)
		}
		m.FreeBytes++
		if err := p.checkRoom(0, m); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The attachments have a file system of their own, so each of the two must have room for its part.
func TestSeparateFileSystems(t *testing.T) {
	t.Parallel()
	p := &Plan{From: Origin{Groups: 1, Bytes: 1000, FileBytes: 500}, Nodes: []shard.Node{{ID: "n1"}}, Replicas: [][]Replica{{{}}}}
	for want, m := range map[string]Machine{
		"<nil>":        {FreeBytes: roomLeast + 1100, FilesFree: 500},
		"in files.dir": {FreeBytes: 1 << 30, FilesFree: 499},
		"in data":      {FreeBytes: roomLeast + 1099, FilesFree: 1 << 30},
	} {
		m.DataDir, m.SeparateFiles = "data", true
		if err := p.checkRoom(0, &m); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// A node with abandoned data takes part in a restore. Its old search index counts as free space, and is deleted once the restore begins.
func TestOldSearchIndexIsDeleted(t *testing.T) {
	c := newTea(t)
	c.increment()
	w := &waiting{t: t, dirs: map[string]string{"a:1": t.TempDir()}, capacity: 1 << 30}
	need := func() uint64 {
		planned, _ := w.run(Spec{Dest: c.place.String(), DryRun: true})
		return planned.Outcome.Nodes[0].NeedBytes
	}
	without := need()
	index := filepath.Join(w.dirs["a:1"], datadir.AbandonedDir, datadir.SearchDir)
	check(t, os.MkdirAll(index, 0o700))
	check(t, os.WriteFile(filepath.Join(index, "table"), make([]byte, 100), 0o600))
	if with := need(); with != without-100 || len(names(t, index)) == 0 {
		t.Errorf("the need has changed from %d to %d, and the dry run has left %q", without, with, names(t, index))
	}
	w.wantCluster(Spec{Dest: c.place.String()})
	if _, err := os.Stat(index); !os.IsNotExist(err) {
		t.Errorf("the old index remains: %v", err)
	}
}
