package datadir

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/shard/store"
)

// testDir is the path of a data directory, with methods that fail the test instead of returning errors.
type testDir struct {
	t    *testing.T
	path string
}

func (d testDir) check(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d testDir) use(fn func(*store.Dir)) {
	d.t.Helper()
	dir, err := store.OpenDir(store.LocalDisk(), d.path)
	d.check(err)
	defer dir.Close()
	fn(dir)
}

func (d testDir) status() (s dirStatus) {
	d.use(func(dir *store.Dir) { s = statusOf(dir) })
	return s
}

func (d testDir) abandon(cluster string) error {
	return Abandon(store.Disk{}, d.path, cluster, slog.New(slog.DiscardHandler))
}

// change is an event in the life of a data directory.
type change func(testDir)

func joins(cluster string) change {
	return func(d testDir) {
		d.use(func(dir *store.Dir) {
			d.check(dir.Claim(cluster, "n1"))
			d.check(dir.ReplaceFile(mapFile, []byte(cluster)))
			_, err := Incarnation(dir.Disk(), d.path)
			d.check(err)
		})
	}
}

func abandons(cluster string) change { return func(d testDir) { d.check(d.abandon(cluster)) } }

func writes(name string) change {
	return func(d testDir) { d.check(os.WriteFile(filepath.Join(d.path, name), []byte("x"), 0o600)) }
}

func moves(from, to string) change {
	return func(d testDir) { d.check(os.Rename(filepath.Join(d.path, from), filepath.Join(d.path, to))) }
}

func deletes(name string) change {
	return func(d testDir) { d.check(os.Remove(filepath.Join(d.path, name))) }
}

// TestDirStates brings a directory into each state, and then starts its node with each kind of value for cluster.abandon.
func TestDirStates(t *testing.T) {
	t.Parallel()
	const old, restored, empty, mistyped = "c-old", "c-new-r", "c-new", "c-odl"
	const oldIdentity = AbandonedDir + "/" + store.IdentityFile
	var (
		member    = dirStatus{dirMember, old, ""}
		abandoned = dirStatus{dirAbandoned, "", old}
		renewed   = dirStatus{dirMember, restored, ""}
		setAside  = func(then ...change) []change { return append([]change{joins(old), abandons(old)}, then...) }
	)
	for _, tt := range []struct {
		name    string
		history []change
		want    dirStatus
		next    map[string]dirStatus // by setting; all other settings leave the status unchanged
		refuses string               // the setting that is an error
	}{
		{name: "new", want: dirStatus{state: dirNoCluster}},
		{name: "restore on a new node", history: []change{writes(restoringFile)}, want: dirStatus{state: dirNoCluster}},
		{name: "member", history: []change{joins(old)}, want: member, next: map[string]dirStatus{old: abandoned}},
		{
			name: "interrupted move", history: setAside(moves(oldIdentity, store.IdentityFile)), want: dirStatus{dirMoving, old, ""},
			next: map[string]dirStatus{old: abandoned, "": member, mistyped: member, restored: member, empty: member},
		},
		{
			name: "interrupted return after waiting", history: setAside(writes(incarnationFile), moves(oldIdentity, store.IdentityFile)),
			want: dirStatus{dirMoving, old, ""},
			next: map[string]dirStatus{old: abandoned, "": member, mistyped: member, restored: member, empty: member},
		},
		{
			name: "abandoned", history: setAside(), want: abandoned,
			next: map[string]dirStatus{"": member, mistyped: member, restored: member, empty: member},
		},
		{name: "restoring", history: setAside(writes(restoringFile)), want: dirStatus{dirRestoring, "", old}},
		{name: "partly deleted while restoring", history: setAside(writes(restoringFile), deletes(oldIdentity)), want: dirStatus{state: dirRestoring}},
		{
			name: "restored", history: setAside(joins(restored)), want: dirStatus{dirReplaced, restored, old},
			next: map[string]dirStatus{"": renewed}, refuses: restored,
		},
		{name: "in an empty cluster", history: setAside(joins(empty)), want: dirStatus{dirTwoClusters, empty, old}, refuses: empty},
		{
			name: "partly deleted", history: setAside(joins(restored), deletes(oldIdentity)), want: dirStatus{dirWithRemnant, restored, ""},
			next: map[string]dirStatus{restored: {dirAbandoned, "", restored}},
		},
		{
			name: "corrupt old identity", history: setAside(joins(restored), deletes(mapFile), writes(oldIdentity)),
			want: dirStatus{dirWithRemnant, restored, ""}, next: map[string]dirStatus{restored: {dirAbandoned, "", restored}},
		},
		{name: "canceling", history: setAside(writes(canceledFile)), want: dirStatus{dirCanceling, "", old}},
		{
			name: "no identity anywhere", history: setAside(deletes(oldIdentity)), want: dirStatus{state: dirOnlyRemnant},
			next: map[string]dirStatus{"": {}, old: {}, mistyped: {}, restored: {}, empty: {}},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			for _, setting := range []string{"", old, mistyped, restored, empty} {
				d := testDir{t, t.TempDir()}
				for _, happen := range tt.history {
					happen(d)
				}
				if got := d.status(); got != tt.want {
					t.Fatalf("the status is %+v, want %+v", got, tt.want)
				}
				wantError := tt.refuses != "" && setting == tt.refuses
				if err := d.abandon(setting); (err != nil) != wantError {
					t.Errorf("the setting %q gives the error %v, want an error: %v", setting, err, wantError)
				}
				want, changes := tt.next[setting]
				if !changes {
					want = tt.want
				}
				if got := d.status(); got != want {
					t.Errorf("the setting %q leads to %+v, want %+v", setting, got, want)
				}
			}
		})
	}
}

// TestAbandonMovesRareEntries abandons a directory with the entries that the healthy node of TestAbandonLeavesNothingOfTheCluster lacks: the
// other Raft log engines, a record of damage and a bootstrap plan.
func TestAbandonMovesRareEntries(t *testing.T) {
	t.Parallel()
	d := testDir{t, t.TempDir()}
	joins("c-old")(d)
	d.use(func(dir *store.Dir) {
		for _, kind := range LogKinds() {
			stores, err := OpenStores(dir, Options{Kind: kind, Files: fdbudget.Share(fdbudget.Limit())})
			d.check(err)
			d.check(stores.Close())
		}
		d.check(NoteDamage(dir, "a table"))
		d.check(NewPlan(1).Write(dir.Disk(), d.path))
	})
	d.check(d.abandon("c-old"))
	entries, err := os.ReadDir(d.path)
	d.check(err)
	for _, e := range entries {
		if e.Name() != store.LockFile && e.Name() != AbandonedDir {
			t.Errorf("%s was not moved", e.Name())
		}
	}
}
