package sim

import (
	"path"
	"strings"
	"time"

	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim/simdisk"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// Stage is the part of a [Restoration] to which a disk operation belongs.
type Stage string

// The stages, roughly in order.
const (
	SettingAside Stage = "set-aside" // a node moves the data of its old cluster
	Beginning    Stage = "begin"     // it starts, or saves the plan
	Building     Stage = "build"     // it writes rows or Raft logs
	Repeating    Stage = "repeat"    // it builds a later state, to repeat its deletions
	Amending     Stage = "amend"     // it has repeated them, which it must not do twice, and records that
	Attaching    Stage = "files"     // it writes attachments
	Journaling   Stage = "journal"   // it records a step
	Committing   Stage = "commit"    // the first node writes the bootstrap plan
	Founding     Stage = "found"     // it creates the cluster
	Joining      Stage = "join"      // another node joins
	Discarding   Stage = "discard"   // a node deletes the data of its old cluster
)

// The entries of a data directory that package datadir does not export.
const (
	bootstrapFile = "bootstrap.pending"
	restoringFile = "restore.pending"
	discardedDir  = "discarded"

	temporaryPrefix = ".tmp-" // of a file that will replace another
)

// chance determines when a stage is interrupted.
type chance struct {
	span int // the number of disk operations that pass between two interruptions is uniformly distributed below it
	skip int // the operations before the next interruption
	left int // interruptions, so that the restore ends
}

func (r *restoring) drawChances() {
	r.chances = map[Stage]*chance{}
	for _, s := range []struct {
		stage Stage
		span  int // about the length of a stage that starts over after a crash, or a third of one that resumes
	}{
		{SettingAside, 16}, {Beginning, 30}, {Building, 250}, {Repeating, 200}, {Amending, 6}, {Attaching, 20}, {Journaling, 40},
		{Committing, 4}, {Founding, 160}, {Joining, 160}, {Discarding, 20},
	} {
		c := &chance{span: s.span << r.rnd.IntN(2), left: r.rnd.IntN(3)}
		if r.Focus == s.stage {
			c = &chance{span: s.span, left: 6}
		} else if r.Focus != "" {
			continue
		}
		c.skip = r.rnd.IntN(c.span)
		r.chances[s.stage] = c
	}
}

func has(m *Machine, name ...string) bool {
	_, err := m.Disk().Stat(path.Join(DataDir, path.Join(name...)))
	return err == nil
}

// founded reports whether a node has written the bootstrap plan. It claims its directory before it removes the plan.
func (r *restoring) founded() bool {
	return r.founder != nil && (has(r.founder, bootstrapFile) || has(r.founder, store.IdentityFile))
}

// stageOf returns "" for the ordinary operations of a node that has served the new cluster. It also leaves out the search index and the
// preallocation of log segments, whose many operations would take most interruptions.
func (r *restoring) stageOf(m *Machine, name string) Stage {
	top, rest, _ := strings.Cut(strings.TrimPrefix(name, DataDir+"/"), "/")
	journal := top == datadir.RestoreDir && (strings.Contains(rest, "/group-") || strings.HasPrefix(path.Base(rest), temporaryPrefix))
	switch {
	case r.ready[m] && top == discardedDir:
		return Discarding
	case r.ready[m], top == datadir.SearchDir, IsLog(name) && strings.HasPrefix(rest, "spare-"):
		return ""
	case top == datadir.AbandonedDir && calledBy("datadir.setAside"):
		return SettingAside
	case r.founded() && m == r.founder:
		return Founding
	case r.founded():
		return Joining
	case top == bootstrapFile || strings.HasPrefix(top, temporaryPrefix) && calledBy("datadir.Plan.Write"):
		return Committing
	case top == datadir.RestoreDir && strings.Contains(rest, "/later-"):
		return Repeating
	case journal && r.amending[m] != "":
		return Amending
	case journal:
		return Journaling
	case !has(m, restoringFile) || top == restoringFile || strings.HasPrefix(top, temporaryPrefix):
		return Beginning
	case top == files.DefaultDir:
		return Attaching
	}
	return Building
}

// beforeOperation notices the commit, and sometimes interrupts the restore.
func (r *restoring) beforeOperation(m *Machine, op simdisk.Op, name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if m.Process() == nil { // another of its goroutines has just caused a crash
		return
	}
	if op == simdisk.Rename && name == path.Join(DataDir, bootstrapFile) && !r.founded() {
		r.founder, r.committed = m, nil
		for _, each := range r.Nodes {
			r.committed = append(r.committed, each.Disk().Clone())
		}
	}
	stage := r.stageOf(m, name)
	if group, ok := strings.CutPrefix(path.Base(name), "later-"); ok && op == simdisk.Remove {
		r.amending[m] = "group-" + group + ".json"
	} else if path.Base(name) == r.amending[m] {
		delete(r.amending, m)
	}
	c := r.chances[stage]
	if c == nil || c.left == 0 {
		return
	}
	if c.skip--; c.skip >= 0 {
		return
	}
	c.left--
	c.skip = r.rnd.IntN(c.span)
	r.counts[stage]++
	r.c.Note("RESTORE", "stage %s: %s is about to %s %s", stage, m.ID(), op, name)
	switch r.rnd.IntN(10) {
	case 0:
		r.c.Note("RESTORE", "kill the command")
		r.cancelCommand()
	case 1:
		r.crash(r.Nodes[r.rnd.IntN(len(r.Nodes))])
	case 2:
		for _, each := range r.Nodes {
			r.crash(each)
		}
	default:
		r.crash(m)
	}
}

// crash kills a node or cuts its power, if it is running.
func (r *restoring) crash(m *Machine) {
	if m.Process() == nil {
		return
	}
	delete(r.amending, m)
	if r.rnd.IntN(3) == 0 {
		r.c.Note("RESTORE", "kill -9 %s", m.ID())
		m.Kill()
		return
	}
	survival := []float64{0, 0, 0.5, 0.9}[r.rnd.IntN(4)]
	r.c.Note("RESTORE", "%s loses power, and keeps %.0f%% of its unsynced writes", m.ID(), 100*survival)
	r.reconnect[m] = r.c.Net.Impair(simnet.Rule{Match: simnet.Between(m.Host), Drop: true})
	m.LosePower(r.rnd, survival)
}

// downtime is mostly short, because the nodes of a running cluster cost CPU time meanwhile.
func (r *restoring) downtime() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.rnd.IntN(10) == 0 {
		return 6 * time.Second
	}
	return time.Duration(1+r.rnd.IntN(100)) * 10 * time.Millisecond
}
