package conv_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/shard"
)

// indexRun applies random commands to two replicas, and does the work of package listindexer in between.
type indexRun struct {
	*testing.T
	g     *fsmtest.Generator
	model *fsmtest.Model

	log, forgetful fsmtest.Log
	store          *fsmtest.Store // of log

	crowd    []chat.UserID   // the possible members of the conversation "crowd", which the model does not know
	inFlight [][]fsm.Command // the remaining commands of each delivery
	seen     map[chat.UserID]listsSeen
	covered  map[string]int
}

// listsSeen is what a client has read.
type listsSeen struct {
	seq  uint64
	rows map[shard.Slot][]reads.FeedRow
}

// TestListIndexFollowsLists checks that the state machine records every change that a list index needs, whatever its cache holds, and that
// late and reordered updates do no harm.
func TestListIndexFollowsLists(t *testing.T) {
	for seed := uint64(1); seed <= 8; seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			if seed > 2 {
				require.Long(t)
			}
			t.Parallel()
			r := newIndexRun(t, seed)
			for range 60 {
				r.step()
			}
			r.build()
			for n := range 600 {
				r.step()
				if n%6 == 0 {
					r.drain()
					r.check()
				}
			}
			for _, what := range [...]string{"active", "dormant", "changed while dormant", "large", "small"} {
				if r.covered[what] == 0 {
					t.Errorf("the run never reached the case %q: %v", what, r.covered)
				}
			}
			got, err := fsm.Fingerprint(r.forgetful.Store, group)
			r.must(err)
			if want, err := fsm.Fingerprint(r.store, group); err != nil || got != want {
				t.Errorf("a replica that loses its cache has the fingerprint %x, want %x (%v)", got, want, err)
			}
			_, err = verify.Group(r.store, group)
			r.must(err)
			r.must(listindex.Verify(r.store, group))
		})
	}
}

func newIndexRun(t *testing.T, seed uint64) *indexRun {
	t.Helper()
	r := &indexRun{
		T: t, g: fsmtest.NewGenerator(seed), model: fsmtest.NewModel(), store: fsmtest.NewStore(),
		seen: make(map[chat.UserID]listsSeen), covered: make(map[string]int),
	}
	r.log = fsmtest.Log{Machine: fsm.New(group, conv.New(), user.New()), Store: r.store}
	r.forgetful = fsmtest.Log{Machine: fsm.New(group, conv.New(), user.New()), Store: fsmtest.NewStore()}
	r.crowd = slices.Clone(r.g.Users[1:])
	for len(r.crowd) < rows.DormantMembersMax+2 {
		r.crowd = append(r.crowd, chat.UserID(fmt.Sprint("u", len(r.crowd))))
	}
	r.apply(1, fsm.RaiseLevel{To: fsm.Level6})
	create := fsmtest.Group("crowd", "ann", r.id())
	create.MembersMax = chat.GroupMembersMax
	r.apply(0, create)
	r.apply(0, fsmtest.Change("crowd", "ann", r.id(), chat.Writer, r.crowd[:len(r.crowd)-4]...))
	return r
}

func (r *indexRun) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *indexRun) id() chat.ClientID { return fsmtest.ID(r.g.Now, 1<<40+uint64(r.g.Intn(1<<30))) }

// apply applies one batch. The model, which the generator needs, gets its first `modeled` commands.
func (r *indexRun) apply(modeled int, cmds ...fsm.Command) {
	r.Helper()
	salt := r.log.Salts
	results, err := r.log.Apply(r.g.Now, cmds...)
	r.must(err)
	if r.g.Intn(2) == 0 {
		r.forgetful.Machine.Reset()
	}
	_, err = r.forgetful.Apply(r.g.Now, cmds...)
	r.must(err)
	for i, c := range cmds[:modeled] {
		r.must(r.model.Check(r.g.Now, fsmtest.Salt(salt+1+uint64(i)), c, results[i]))
	}
}

func (r *indexRun) step() {
	r.g.Tick()
	var cmds []fsm.Command
	for range 1 + r.g.Intn(3) {
		switch r.g.Intn(4) {
		case 0:
			cmds = append(cmds, r.g.Vary(r.model, r.g.NextAbout(r.model)))
		case 1:
			cmds = append(cmds, r.g.NextInChannel(r.model))
		default:
			cmds = append(cmds, r.g.Vary(r.model, r.g.NextWithMarks()))
		}
	}
	modeled := len(cmds)
	for r.g.Intn(4) == 0 {
		cmds = append(cmds, r.inCrowd())
	}
	if r.g.Intn(3) > 0 {
		var rest conv.RestLists
		r.must(rows.ScanAwake(r.store, group, 0, func(a rows.Awake) bool { rest.Items = append(rest.Items, a); return true }))
		cmds = slices.Insert(cmds, modeled+r.g.Intn(len(cmds)-modeled+1), fsm.Command(rest))
	}
	r.apply(modeled, cmds...)
	if r.g.Intn(2) == 0 {
		r.send(func() bool { return r.g.Intn(2) == 0 })
	}
	for len(r.inFlight) > 0 && r.g.Intn(2) == 0 {
		r.arrive()
	}
}

// inCrowd draws a command for a conversation whose size varies around [rows.DormantMembersMax].
func (r *indexRun) inCrowd() fsm.Command {
	who, last := r.crowd[r.g.Intn(6)], r.crowd[len(r.crowd)-4:]
	switch r.g.Intn(10) {
	case 0:
		return fsmtest.Change("crowd", "ann", r.id(), chat.NoRole, last...)
	case 1:
		return fsmtest.Change("crowd", "ann", r.id(), chat.Writer, last...)
	case 6, 7:
		return fsmtest.Change("crowd", "ann", r.id(), chat.Writer, who)
	case 2:
		return conv.Vacate{Conv: "crowd", User: who, Seq: math.MaxUint64}
	case 3, 4:
		return fsmtest.Send("crowd", "ann", r.id(), "hello")
	case 5:
		return conv.SetMark{Conv: "crowd", User: who, Device: "phone", Mute: true, MutedUntilMS: r.g.Now}
	}
	return conv.Marks{Conv: "crowd", Items: []conv.MarkItem{{Conv: "crowd", User: who, Read: math.MaxInt32}}}
}

func (r *indexRun) item(u chat.UserID, s shard.Slot, version uint64) listindex.Item {
	entries, err := reads.ListEntries(r.store, group, u, new(shard.SlotSetOf(s)))
	r.must(err)
	e := entries[s]
	e.Slot, e.Version = s, version
	return listindex.Item{User: u, Entry: e}
}

// build starts tracking, and sends the entries of the existing conversations.
func (r *indexRun) build() {
	r.apply(0, conv.TrackLists{Slots: shard.AllSlots(), Generation: 1})
	var found []listindex.Item
	_, err := reads.ScanMemberships(r.store, group, nil, math.MaxInt, func(u []byte, s shard.Slot) {
		found = append(found, listindex.Item{User: chat.UserID(u), Entry: listindex.Entry{Slot: s}})
	})
	r.must(err)
	for _, i := range found {
		r.inFlight = append(r.inFlight, []fsm.Command{listindex.Update{Items: []listindex.Item{r.item(i.User, i.Slot, r.log.Index)}}})
	}
}

// send begins the delivery of the recorded changes that `pick` accepts.
func (r *indexRun) send(pick func() bool) {
	var settle conv.SettleLists
	r.must(rows.ScanUnindexed(r.store, group, func(u rows.Unindexed) bool {
		if pick() {
			settle.Items = append(settle.Items, u)
		}
		return len(settle.Items) < conv.ListItemsMax
	}))
	var update listindex.Update
	for _, u := range settle.Items {
		update.Items = append(update.Items, r.item(u.User, shard.SlotOf(string(u.Conv)), u.Version))
	}
	if len(update.Items) > 0 {
		r.inFlight = append(r.inFlight, []fsm.Command{update, settle})
	}
}

// arrive applies the next command of any delivery.
func (r *indexRun) arrive() {
	i := r.g.Intn(len(r.inFlight))
	r.apply(0, r.inFlight[i][0])
	if r.inFlight[i] = r.inFlight[i][1:]; len(r.inFlight[i]) == 0 {
		r.inFlight = slices.Delete(r.inFlight, i, i+1)
	}
}

// drain delivers all recorded changes. Outdated deliveries remain in flight, except for those of the build.
func (r *indexRun) drain() {
	deleted, err := rows.Deleted(r.store, group, 10)
	r.must(err)
	for _, id := range deleted { // the former members of a deleted conversation are updated by its cleanup
		for range 10 {
			trim, due, err := conv.Due(r.store, group, id, r.g.Now)
			r.must(err)
			if due {
				r.apply(1, trim)
			}
		}
	}
	var late [][]fsm.Command
	if len(r.seen) > 0 {
		late, r.inFlight = r.inFlight, nil
	}
	all := func() bool { return true }
	for round := 0; round == 0 || len(r.inFlight) > 0; round++ {
		if round > 10 {
			r.Fatal("delivered changes are not settled")
		}
		for len(r.inFlight) > 0 {
			r.arrive()
		}
		r.send(all)
	}
	r.inFlight = late
}

func (r *indexRun) check() {
	head, _, err := rows.ReadHead(r.store, new(rows.PrefixOf(group, "crowd")))
	r.must(err)
	r.covered[map[bool]string{true: "large", false: "small"}[head.Card.Members > rows.DormantMembersMax]]++
	for _, u := range slices.Concat(r.g.Users, r.crowd[4:7], r.crowd[len(r.crowd)-1:]) {
		r.checkUser(u)
	}
}

func (r *indexRun) checkUser(u chat.UserID) {
	x, err := listindex.Read(r.store, group, u)
	r.must(err)
	want, err := reads.ListEntries(r.store, group, u, new(shard.AllSlots()))
	r.must(err)
	feed, err := reads.ReadFeed(view{r.store, r.log.Index}, group, reads.FeedQuery{User: u, After: 1, Details: true})
	r.must(err)
	now := listsSeen{x.Seq, make(map[shard.Slot][]reads.FeedRow)}
	for _, row := range feed.Rows {
		s := shard.SlotOf(string(row.Conv))
		now.rows[s] = append(now.rows[s], row)
	}
	if len(x.Entries) != len(want) {
		r.Fatalf("log index %d: the index of %s has %d slots, want %d", r.log.Index, u, len(x.Entries), len(want))
	}
	before := r.seen[u]
	r.seen[u] = now
	for _, e := range x.Entries {
		if e.Active {
			r.covered["active"]++
			continue
		}
		r.covered["dormant"]++
		if w := want[e.Slot]; w.Active || w.Summary != e.Summary {
			r.Fatalf("log index %d: %s has the entry %+v, want %+v, for the rows %+v", r.log.Index, u, e, w, now.rows[e.Slot])
		}
		if cmp.Equal(before.rows[e.Slot], now.rows[e.Slot]) {
			continue
		}
		r.covered["changed while dormant"]++
		if e.Changed <= before.seq {
			r.Fatalf("log index %d: the entry %+v of %s hides a change:\n%s", r.log.Index, e, u, cmp.Diff(before.rows[e.Slot], now.rows[e.Slot]))
		}
	}
}
