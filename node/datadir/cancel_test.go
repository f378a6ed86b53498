package datadir

import (
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard/store"
)

// start does what a node's start does before it opens the directory.
func (d testDir) start(s Settings) error {
	s.FilesDir = filepath.Join(d.path, "files")
	if err := FinishCancel(store.Disk{}, d.path, s, slog.New(slog.DiscardHandler)); err != nil {
		return err
	}
	return d.abandon(s.Abandon)
}

func creates(name string) change {
	return func(d testDir) {
		d.check(os.MkdirAll(filepath.Dir(filepath.Join(d.path, name)), 0o700))
		writes(name)(d)
	}
}

// begins saves the plan of a restore on node n1, and writes a table. Without `building`, the record is that of release 0.8.0.
func begins(first string, building bool) change {
	return func(d testDir) {
		plan := json.RawMessage(`{"Nodes":[{"ID":"` + first + `"}]}`)
		d.use(func(dir *store.Dir) {
			d.check(WriteRestoring(dir, Restoring{Cluster: "c-new-r", Node: "n1", Plan: plan, Building: building}))
		})
		creates("state/new.sst")(d)
	}
}

// records changes the saved record of a restore.
func records(edit func(*Restoring)) change {
	return func(d testDir) {
		d.use(func(dir *store.Dir) {
			record, err := ReadRestoring(dir)
			d.check(err)
			edit(record)
			d.check(WriteRestoring(dir, *record))
		})
	}
}

func deletesTree(name string) change {
	return func(d testDir) { d.check(os.RemoveAll(filepath.Join(d.path, name))) }
}

func cancels(d testDir) { d.use(func(dir *store.Dir) { d.check(Cancel(dir)) }) }

func starts(s Settings) change { return func(d testDir) { d.check(d.start(s)) } }

// TestWaysBack takes a directory that has abandoned its cluster through further events, and starts its node with some settings.
func TestWaysBack(t *testing.T) {
	t.Parallel()
	const old, restored = "c-old", "c-new-r"
	kept, withdrawn, second := Settings{Abandon: old}, Settings{}, Settings{Abandon: old + "/2"}
	replaces := func(d testDir) {
		creates("state/new.sst")(d)
		joins(restored)(d)
	}
	begun, discards := begins("n1", true), Settings{Discard: restored}
	rolledBack, hadOldData := records(func(r *Restoring) { r.RolledBack = true }), records(func(r *Restoring) { r.HadOldData = true })
	withdrawnLate := []change{begins("n1", false), writes(planFile), starts(withdrawn), replaces}
	for _, tt := range []struct {
		name     string
		history  []change
		settings Settings
		want     dirState
		refused  bool
	}{
		{name: "canceled before the restore", history: []change{cancels}, settings: kept, want: dirMember},
		{name: "canceled twice", history: []change{begins("n2", false), cancels, cancels}, settings: kept, want: dirMember},
		{name: "without the search index", history: []change{deletes("abandoned/search/index"), cancels}, settings: kept, want: dirMember},
		{name: "rebooted after a cancellation", history: []change{cancels, starts(kept)}, settings: kept, want: dirMember},
		{name: "second attempt", history: []change{cancels, starts(kept)}, settings: second, want: dirAbandoned},
		{name: "second attempt after a start without the setting", history: []change{cancels, starts(kept), starts(withdrawn)}, settings: kept, want: dirAbandoned},
		{name: "second attempt canceled", history: []change{cancels, starts(kept), starts(second), cancels, starts(second)}, settings: second, want: dirMember},
		{name: "corrupt identity after a cancellation", history: []change{cancels, starts(kept), writes(store.IdentityFile)}, settings: kept, want: dirMember},
		{name: "restarted while restoring", history: []change{begins("n1", true)}, settings: kept, want: dirRestoring},
		{name: "withdrawn on the first node", history: []change{begins("n1", false)}, settings: withdrawn, want: dirMember},
		{name: "withdrawn after its commit", history: []change{begins("n1", false), writes(planFile)}, settings: withdrawn, want: dirRestoring},
		{name: "withdrawn on an incomplete node", history: []change{begins("n2", true)}, settings: withdrawn, want: dirMember},
		{name: "withdrawn on a complete node", history: []change{begins("n2", false)}, settings: withdrawn, want: dirRestoring},
		{name: "discarded", history: []change{replaces}, settings: Settings{Abandon: old, Discard: restored}, want: dirMember},
		{name: "discarded and withdrawn", history: []change{replaces}, settings: Settings{Discard: restored}, want: dirMember},
		{name: "discarded before joining", history: []change{begins("n2", false)}, settings: Settings{Discard: restored}, want: dirMember},
		{name: "discards the wrong cluster", history: []change{replaces}, settings: Settings{Discard: old}, want: dirReplaced},
		{name: "a forgotten cluster.discard", history: []change{replaces}, settings: Settings{Abandon: old, Discard: "c-first-r"}, want: dirReplaced},
		{name: "withdrawn without the state", history: []change{begun, deletesTree("abandoned/state")}, settings: withdrawn, want: dirRestoring},
		{name: "withdrawn without the log", history: []change{begun, deletesTree("abandoned/log-segments")}, settings: withdrawn, want: dirRestoring},
		{name: "withdrawn after a rollback", history: []change{begun, rolledBack}, settings: withdrawn, want: dirRestoring},
		{name: "withdrawn too late", history: withdrawnLate, settings: withdrawn, want: dirReplaced},
		{name: "withdrawn too late and discarded", history: withdrawnLate, settings: discards, want: dirMember},
		{name: "discarded without the log", history: []change{replaces, deletesTree("abandoned/log-segments")}, settings: discards, want: dirReplaced, refused: true},
		{name: "discarded after deleting everything", history: []change{begun, hadOldData, deletesTree(AbandonedDir)}, settings: discards, refused: true},
		{
			name: "discarded without the old data", history: []change{replaces, deletes("abandoned/state/old.sst"), deletes("abandoned/state")},
			settings: Settings{Discard: restored}, want: dirReplaced, refused: true,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			d := testDir{t, t.TempDir()}
			joins(old)(d)
			d.use(func(dir *store.Dir) { d.check(CopyIdentity(dir)) })
			for _, happen := range append([]change{creates("state/old.sst"), creates("log-segments/1"), creates("search/index"), abandons(old)}, tt.history...) {
				happen(d)
			}
			if err := d.start(tt.settings); (err != nil) != tt.refused {
				t.Errorf("the start gives the error %v, want an error: %v", err, tt.refused)
			}
			got := d.status()
			if got.state != tt.want {
				t.Fatalf("the status is %+v, want the state %d", got, tt.want)
			}
			hasOnlyOldData := exists(disk.OS, d.path, "state/old.sst") && !exists(disk.OS, d.path, "state/new.sst")
			if returned := got.current == old && hasOnlyOldData; returned != (tt.want == dirMember) {
				t.Errorf("the status is %+v, and the state has only the old data: %v", got, hasOnlyOldData)
			}
		})
	}
}

// TestWithdrawnAgain sets cluster.abandon again after a withdrawal that has kept the old data. The next withdrawal deletes it.
func TestWithdrawnAgain(t *testing.T) {
	t.Parallel()
	d := testDir{t, t.TempDir()}
	for _, happen := range []change{
		joins("c-old"), abandons("c-old"), begins("n2", false), starts(Settings{}), joins("c-new-r"), starts(Settings{Abandon: "c-old"}), starts(Settings{}),
	} {
		happen(d)
	}
	if got, want := d.status(), (dirStatus{dirMember, "c-new-r", ""}); got != want {
		t.Errorf("the status is %+v, want %+v", got, want)
	}
}

// TestAbandonBesideRemnants abandons a second cluster while parts of the first one are left. The two must not be mixed.
func TestAbandonBesideRemnants(t *testing.T) {
	t.Parallel()
	for name, left := range map[string][]string{"tables": {"state/old.sst", "files/000/old"}, "only attachments": {"files/000/old"}} {
		d := testDir{t, t.TempDir()}
		joins("c-new-r")(d)
		creates("state/new.sst")(d)
		for _, file := range left {
			creates(filepath.Join(AbandonedDir, file))(d)
		}
		d.check(d.abandon("c-new-r"))
		if aside := filepath.Join(d.path, AbandonedDir); !exists(disk.OS, aside, "state/new.sst") || existsAny(disk.OS, aside, left...) {
			t.Errorf("with %s left, %s does not have exactly the second cluster", name, aside)
		}
	}
}
