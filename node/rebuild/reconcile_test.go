package rebuild

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// ask answers a query about users from a group's rows.
func ask[T any](t *testing.T, g *store.GroupState, q interface {
	Request() ([]byte, error)
	Decode([]byte) (T, error)
},
) T {
	t.Helper()
	req, err := q.Request()
	check(t, err)
	b, err := user.Answer(nil, view(t, g), uint32(g.ID()), req)
	check(t, err)
	answer, err := q.Decode(b)
	check(t, err)
	return answer
}

// TestGroupsOfDifferentMoments: what a group of users remembers of a later moment than the others is taken back.
func TestGroupsOfDifferentMoments(t *testing.T) {
	t.Parallel()
	const now = fsmtest.Epoch
	w := newWorld(t, 4, fsm.Level3)
	w.do(t, now-1, user.Register{User: "zoe", Password: "hash", Flags: user.Admin})
	w.do(t, now,
		fsmtest.Group("tea", "ann", newID(1), chat.Change{User: "gone", Role: chat.Writer}), fsmtest.Send("tea", "ann", newID(2), "one"),
		user.Register{User: "ann", Password: "hash", Flags: user.Admin}, user.SetTarget{User: "ann", Device: "hook", Target: []byte("{}")},
		user.HookCursor{User: "ann", Device: "hook", Conv: "tea", Seq: 9}, user.HookCursor{User: "ann", Device: "hook", Conv: "later", Seq: 3},
		user.Due{User: "ann", News: []user.News{{User: "ann", Conv: "tea", No: 8}}}, user.Pushed{User: "ann", News: []user.News{{User: "ann", Conv: "tea", No: 7}}},
		user.SetHandle{User: "ann", Handle: "both@example.org"}, user.ClaimHandle{User: "ann", Handle: "both@example.org"},
		user.SetHandle{User: "ann", Handle: "note@example.org"}, user.ClaimHandle{User: "ann", Handle: "row@example.org"},
		user.ClaimHandle{User: "ann", Handle: "invite:1"},
		user.Register{User: "gone"}, user.DeleteUser{User: "gone"}, user.DeleteUser{User: "gone", Left: true})
	r, groups := built(t, w, 0)
	of := func(id string) *store.GroupState { return groups[w.groupOf(id)-1] }

	if plan, _, err := datadir.ReadPlan(disk.OS, r.DataDir); plan.Admin != "zoe" || err != nil {
		t.Errorf("the first administrator is %q, %v, want zoe", plan.Admin, err)
	}
	cursors, err := user.ReadHookCursors(view(t, of("ann")), uint32(w.groupOf("ann")), "ann", "hook")
	if diff := cmp.Diff(map[chat.ConvID]chat.Seq{"tea": 2, "later": 0}, cursors); diff != "" || err != nil {
		t.Errorf("the hook's cursors, %v (-want +got):\n%s", err, diff)
	}
	due, err := user.ReadDue(view(t, of("ann")), uint32(w.groupOf("ann")), "ann")
	if err != nil || len(due) != 2 || due[1] != (user.DueItem{Conv: "tea", No: 1, Pushed: 1, TimeMS: now}) {
		t.Errorf("ann was told of %+v, %v, want of the one message that tea has", due, err)
	}
	if diff := cmp.Diff([]string{"both@example.org"}, ask(t, of("ann"), user.HandlesQuery{User: "ann"})); diff != "" {
		t.Errorf("her addresses (-want +got):\n%s", diff)
	}
	for handle, want := range map[string]chat.UserID{"both@example.org": "ann", "row@example.org": "", "invite:1": "ann"} {
		if got := ask(t, of(handle), user.HandleQuery{Handle: handle}); got != want {
			t.Errorf("%s belongs to %q, want %q", handle, got, want)
		}
	}
	if diff := cmp.Diff([]chat.UserID{"gone"}, ask(t, of("gone"), user.LeavingQuery{})); diff != "" {
		t.Errorf("deleted users who have yet to leave (-want +got):\n%s", diff)
	}
}

// TestLostGroup: nobody can take the name of a member whose account is lost.
func TestLostGroup(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 2, fsm.Level3)
	u := elsewhere[chat.UserID](w, "user%d", "tea")
	w.do(t, fsmtest.Epoch, user.Register{User: u, Password: "hash", Flags: user.Admin}, fsmtest.Group("tea", u, newID(1)))
	w.lost = []shard.GroupID{w.groupOf(string(u))}
	r, groups := built(t, w, 0)
	dump(t, groups)
	if plan, _, err := datadir.ReadPlan(disk.OS, r.DataDir); plan.Admin != lostAdmin || err != nil {
		t.Errorf("the first administrator is %q, %v, want one whose name nobody can register", plan.Admin, err)
	}
	home := newReplayer(groups[w.lost[0]-1])
	b := home.state.Begin()
	defer b.Close()
	res, err := home.machine.Apply(b, 100, batchOf(100, fsmtest.Epoch, user.Register{User: u, Password: "another"}), nil)
	if err != nil || res[0].Code != chat.Exists {
		t.Errorf("registering %s gives %+v, %v, want exists", u, res, err)
	}
}
