package rebuild

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const worldTerm = 3

// world is a cluster without nodes. All its groups take their indexes from one counter, so that the rows of a
// conversation do not depend on the number of groups.
type world struct {
	groups []replayer
	level  fsm.Level
	lost   []shard.GroupID
	index  uint64
	frozen bool                      // later commands are only logged
	tails  map[shard.GroupID][]Entry // those
}

func newWorld(t *testing.T, groups int, level fsm.Level) *world {
	t.Helper()
	w := &world{level: level, tails: map[shard.GroupID][]Entry{}}
	for _, g := range openGroups(t, t.TempDir(), groups) {
		w.groups = append(w.groups, newReplayer(g))
	}
	w.everywhere(t, fsm.RaiseLevel{To: level})
	return w
}

func openGroups(t *testing.T, dir string, n int) []*store.GroupState {
	t.Helper()
	s, err := store.OpenState(dir, store.StateOptions{})
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	groups, err := groupsOf(s, n)
	check(t, err)
	return groups
}

// groupsOf opens the Raft groups 1 to n.
func groupsOf(s *store.State, n int) (all []*store.GroupState, err error) {
	all = make([]*store.GroupState, n)
	for i := 0; i < n && err == nil; i++ {
		all[i], err = s.Group(shard.GroupID(i + 1))
	}
	return all, err
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w *world) groupOf(id string) shard.GroupID {
	return shard.Spread(len(w.groups))[shard.SlotOf(id)]
}

func batchOf(index uint64, ms int64, cmd fsm.Command) []byte {
	var b fsm.BatchWriter
	b.Add(fsmtest.Salt(index), fsm.Encode(nil, cmd))
	return b.Finish(fsm.Stamp{TimeMS: ms})
}

func (w *world) in(t *testing.T, g shard.GroupID, ms int64, cmd fsm.Command) {
	t.Helper()
	e := Entry{Index: w.index, Term: worldTerm, Batch: batchOf(w.index, ms, cmd)}
	if w.frozen {
		w.tails[g] = append(w.tails[g], e)
		return
	}
	check(t, w.groups[g-1].apply(e))
}

func (w *world) everywhere(t *testing.T, cmd fsm.Command) {
	t.Helper()
	w.index++
	for g := range w.groups {
		w.in(t, shard.GroupID(g+1), fsmtest.Epoch, cmd)
	}
}

// do applies commands in the groups of their keys.
func (w *world) do(t *testing.T, ms int64, cmds ...fsm.Command) {
	t.Helper()
	for _, cmd := range cmds {
		key, _, err := fsm.KeyOf(fsm.Encode(nil, cmd))
		check(t, err)
		w.index++
		w.in(t, w.groupOf(key), ms, cmd)
	}
}

func (w *world) states() (all []*store.GroupState) {
	for _, g := range w.groups {
		all = append(all, g.state)
	}
	return all
}

func (w *world) Origin() Origin {
	return Origin{Name: "world", Cluster: "c-1", Level: w.level, Groups: len(w.groups), Lost: w.lost}
}

func (w *world) Snapshot(_ context.Context, g shard.GroupID, to io.Writer) error {
	snap, err := w.groups[g-1].state.Snapshot()
	if err != nil {
		return err
	}
	defer snap.Close()
	_, err = io.Copy(to, snap)
	return err
}

func (w *world) Tail(_ context.Context, g shard.GroupID, _ uint64, apply func(Entry) error) error {
	for _, e := range w.tails[g] {
		if err := apply(e); err != nil {
			return err
		}
	}
	return nil
}

func (*world) OpenFile(context.Context, files.Copy) (io.ReadCloser, error) {
	return nil, fs.ErrNotExist
}

// built makes a directory of a source, and opens its groups.
func built(t *testing.T, src Source, groups int) (Report, []*store.GroupState) {
	t.Helper()
	r, err := Build(t.Context(), src, Options{DataDir: t.TempDir(), Node: "r1", Log: "segment", Groups: groups})
	check(t, err)
	return r, openGroups(t, filepath.Join(r.DataDir, "state"), r.Groups)
}

func view(t *testing.T, g *store.GroupState) *store.View {
	t.Helper()
	v, err := g.View()
	check(t, err)
	t.Cleanup(func() { check(t, v.Close()) })
	return v
}

// dump verifies groups and gives all their rows.
func dump(t *testing.T, groups []*store.GroupState) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, g := range groups {
		v, id := view(t, g), uint32(g.ID())
		_, err := verify.Group(v, id)
		check(t, err)
		check(t, v.Scan(fsm.AppendPrefix(nil, id, fsm.AreaGroup), fsm.AppendPrefix(nil, id, fsm.AreaEnd), false, func(k, val []byte) (bool, error) {
			all[string(k)] = fmt.Sprintf("%x", val)
			return true, nil
		}))
	}
	return all
}

// elsewhere finds an id in another group than the given one.
func elsewhere[T ~string](w *world, format string, than string) T {
	for i := 0; ; i++ {
		if id := fmt.Sprintf(format, i); w.groupOf(id) != w.groupOf(than) {
			return T(id)
		}
	}
}

func newID(n uint64) chat.ClientID { return fsmtest.IDv4(1<<30 + n) }
