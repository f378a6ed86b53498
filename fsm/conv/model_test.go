package conv_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/merkle"
)

// replica is a machine with its rows; restarts makes it forget its memory in
// between, replay makes it apply without results.
type replica struct {
	log      fsmtest.Log
	restarts int // one in so many batches
	replay   bool
	group    uint32
}

func newReplica(group uint32, restarts int, replay bool) *replica {
	return &replica{
		log:      fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: fsmtest.NewStore()},
		restarts: restarts, replay: replay, group: group,
	}
}

func (r *replica) print(t *testing.T) chat.Hash {
	t.Helper()
	h, err := fsm.Fingerprint(r.log.Store, r.group)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// TestMachineEqualsModel gives drawn commands to four replicas: one that keeps
// its memory, one that restarts often, and two followers in other groups, of which
// one restarts before each batch. The first one's answers and pages are the
// model's, and all four hold the same state at the end. The last runs have users
// of identity providers, who come in with level 2, and some of them go on to level 3 or 4.
// In the runs that reach level 5, the clock jumps by years.
func TestMachineEqualsModel(t *testing.T) {
	for seed := uint64(1); seed <= 23; seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			if seed != 8 && seed != 16 { // together, these two pass through levels 1 to 6
				require.Long(t)
			}
			t.Parallel()
			g := fsmtest.NewGenerator(seed)
			model := fsmtest.NewModel()
			replicas := []*replica{newReplica(group, 0, false), newReplica(group, 3, false), newReplica(9, 1, true), newReplica(11, 0, true)}
			salt := uint64(0)
			var first, second []fsm.Result
			// The batches that raise the level: never, at the beginning or later, in one step or two.
			levels := map[uint64]map[int]fsm.Level{
				4: {0: 2}, 5: {150: 2}, 6: {0: 3}, 7: {150: 3}, 8: {0: 2, 300: 3}, 9: {100: 2, 400: 3}, 10: {0: 4}, 11: {0: 3, 200: 4},
				12: {0: 5}, 13: {0: 5}, 14: {0: 5}, 15: {0: 4, 200: 5}, 16: {0: 4, 250: 5, 450: 6}, 17: {0: 3, 200: 5},
				18: {0: 6}, 19: {0: 6}, 20: {0: 3, 200: 6}, 21: {0: 7, 200: 8}, 22: {0: 5, 200: 7}, 23: {0: 5, 100: 9},
			}[seed]
			raise := -1
			if levels != nil {
				raise = slices.Min(slices.Collect(maps.Keys(levels)))
				g.Users = fsmtest.ProviderUsers
			}
			for n := range 700 {
				if seed >= 12 {
					g.Jump()
				}
				at := g.Tick()
				var w fsm.BatchWriter
				var cmds []fsm.Command
				for range 1 + g.Intn(4) {
					switch {
					case levels[n] != 0 && len(cmds) == 0:
						cmds = append(cmds, fsm.RaiseLevel{To: levels[n]})
					case seed >= 15 && n == 500:
						cmds = append(cmds, conv.BackfillAuthors{})
					case raise >= 0 && n > raise+20 && g.Intn(20) == 0:
						cmds = append(cmds, conv.Backfill{})
					case raise >= 0 && n > raise && g.Intn(5) == 0:
						cmds = append(cmds, g.NextAbout(model))
					case raise >= 0 && n > raise:
						cmds = append(cmds, g.NextWithMarks())
					default:
						cmds = append(cmds, g.Next())
					}
					cmds[len(cmds)-1] = g.Vary(model, cmds[len(cmds)-1])
					salt++
					w.Add(fsmtest.Salt(salt), fsm.Encode(nil, cmds[len(cmds)-1]))
				}
				payload := w.Finish(fsm.Stamp{TimeMS: at})
				first = apply(t, g, replicas[0], payload)
				second = apply(t, g, replicas[1], payload)
				apply(t, g, replicas[2], payload)
				apply(t, g, replicas[3], payload)
				for i, c := range cmds {
					if err := model.Check(at, fsmtest.Salt(salt-uint64(len(cmds)-1-i)), c, first[i]); err != nil {
						t.Fatal(err)
					}
				}
				if err := model.CheckRoots(); err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(first, second); diff != "" {
					t.Fatalf("a replica that restarts answers otherwise (-want +got):\n%s", diff)
				}
				if g.Intn(20) == 0 {
					checkReads(t, g, model, replicas[g.Intn(3)])
				}
				if raise >= 0 && n > raise+200 {
					checkFeed(t, model, replicas[g.Intn(4)], g.User())
				}
			}
			want := replicas[0].print(t)
			for i, r := range replicas[1:] {
				if got := r.print(t); got != want {
					t.Errorf("fingerprint of replica %d = %x, want %x", i+1, got, want)
				}
				if got, want := r.log.Store.(*fsmtest.Store).Digests, replicas[0].log.Store.(*fsmtest.Store).Digests; got != want || got == 0 {
					t.Errorf("digests of replica %d = %x, want %x", i+1, got, want)
				}
			}
			for _, r := range replicas {
				if _, err := verify.Group(r.log.Store, r.group); err != nil {
					t.Error(err)
				}
			}
			t.Logf("%d seeds", checkSeeds(t, model))
			total := 0
			for _, n := range model.Names() {
				total += len(model.Convs[n].Entries)
			}
			for _, c := range model.Deleted {
				total += len(c.Entries)
			}
			if total < 60 { // a few, where everybody has left the groups
				t.Errorf("only %d entries were written: the generator draws too many refusals", total)
			}
		})
	}
}

// view is a store as feeds are read from it.
type view struct {
	fsm.Reader
	index uint64
}

func (v view) Index() uint64 { return v.index }

func checkFeed(t *testing.T, model *fsmtest.Model, r *replica, user chat.UserID) {
	t.Helper()
	checkFollowed(t, model, r, user)
	checkLastMessages(t, model, r, user)
	var mentions []rows.Mention
	for behind := (rows.Mention{}); ; behind = mentions[len(mentions)-1] {
		page, err := rows.ReadMentions(r.log.Store, r.group, user, behind, 7)
		if err != nil {
			t.Fatal(err)
		}
		mentions = append(mentions, page...)
		if len(page) == 0 {
			break
		}
	}
	// While a deleted conversation is being trimmed, its entries no longer tell the model who was a member.
	untold := func(m rows.Mention) bool {
		c := model.Deleted[m.Conv]
		return c != nil && c.Trimmed > 0 && m.Seq > c.Trimmed
	}
	if diff := cmp.Diff(slices.DeleteFunc(model.Mentions(user), untold), slices.DeleteFunc(mentions, untold), sameEntries); diff != "" {
		t.Fatalf("what mentions %s (-want +got):\n%s", user, diff)
	}
	got, err := reads.ReadFeed(view{r.log.Store, 1}, r.group, reads.FeedQuery{User: user})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(model.Feed(user), got.Rows, sameEntries, cmpopts.IgnoreFields(reads.FeedRow{}, "Version")); diff != "" {
		t.Fatalf("the feed of %s (-want +got):\n%s", user, diff)
	}
}

func apply(t *testing.T, g *fsmtest.Generator, r *replica, payload []byte) []fsm.Result {
	t.Helper()
	if r.restarts > 0 && g.Intn(r.restarts) == 0 {
		r.log.Machine.Reset()
	}
	if r.replay {
		if err := r.log.Machine.Replay(r.log.Store, 1, payload); err != nil {
			t.Fatal(err)
		}
		return nil
	}
	res, err := r.log.Machine.Apply(r.log.Store, 1, payload, nil)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

var sameEntries = cmp.Options{cmpopts.EquateEmpty()}

// checkReads compares a drawn page, the info and a proof with the model.
func checkReads(t *testing.T, g *fsmtest.Generator, model *fsmtest.Model, r *replica) {
	t.Helper()
	names := model.Names()
	if len(names) == 0 {
		return
	}
	name := names[g.Intn(len(names))]
	c, user := model.Convs[name], g.User()
	seen := c.Visible(user)
	q := reads.Query{
		Conv: name, User: user, Mode: reads.Mode(g.Intn(4)), Seq: chat.Seq(g.Intn(len(c.Entries) + 3)), Limit: 1 + g.Intn(40),
	}
	p, err := reads.ReadPage(r.log.Store, r.group, q)
	if len(seen) == 0 {
		if chat.CodeOf(err) != chat.NotFound {
			t.Fatalf("ReadPage(%+v) of a stranger = %v, want not_found", q, err)
		}
		return
	}
	if err != nil {
		t.Fatalf("ReadPage(%+v) = %v, want no error", q, err)
	}
	want := expectPage(q, seen)
	if diff := cmp.Diff(want, p.Entries, sameEntries); diff != "" {
		t.Fatalf("ReadPage(%+v) (-want +got):\n%s", q, diff)
	}
	if p.Head != seen[len(seen)-1].Seq || p.MsgNo != seen[len(seen)-1].MsgNo {
		t.Fatalf("ReadPage(%+v) has head %d, msg_no %d, want those of %+v", q, p.Head, p.MsgNo, seen[len(seen)-1])
	}
	if n := len(p.Entries); n > 0 {
		before, after := seen[0].Seq < p.Entries[0].Seq, seen[len(seen)-1].Seq > p.Entries[n-1].Seq
		if p.Before != before || p.After != after {
			t.Fatalf("ReadPage(%+v) says before %v, after %v, want %v, %v", q, p.Before, p.After, before, after)
		}
	}
	checkMessages(t, c, q, seen, r)
	checkInfo(t, c, name, user, r)
	checkProof(t, g, c, name, user, seen, r)
}

// checkMessages compares the same page as people see it.
func checkMessages(t *testing.T, c *fsmtest.Conversation, q reads.Query, seen []chat.Entry, r *replica) {
	t.Helper()
	b, err := reads.AppendMessages(nil, r.log.Store, r.group, reads.MessagesQuery{Query: q})
	if err != nil {
		t.Fatal(err)
	}
	got, err := reads.DecodeMessages(b)
	if err != nil {
		t.Fatal(err)
	}
	checkPicked(t, c, q, seen, r)
	checkTimeline(t, c, q, seen, r)
	want := expectPage(q, slices.DeleteFunc(slices.Clone(seen), func(e chat.Entry) bool {
		return e.Type == chat.Redact || e.Type == chat.React || e.Type == chat.Edit && e.Target != 1
	}))
	if diff := cmp.Diff(want, got.Entries, sameEntries); diff != "" {
		t.Fatalf("the messages of %+v (-want +got):\n%s", q, diff)
	}
	var notes []chat.Note
	for _, e := range want {
		if n := c.Note(e.Seq, q.User); !n.Empty() {
			notes = append(notes, n)
		}
	}
	if diff := cmp.Diff(notes, got.Notes, sameEntries); diff != "" {
		t.Fatalf("the notes of %+v (-want +got):\n%s", q, diff)
	}
}

// checkPicked compares the same page of a thread, and of what is pinned.
func checkPicked(t *testing.T, c *fsmtest.Conversation, q reads.Query, seen []chat.Entry, r *replica) {
	t.Helper()
	of := seen[len(seen)/2]
	for _, view := range []reads.MessagesQuery{{Query: q, Thread: of.Seq}, {Query: q, Pinned: true}} {
		b, err := reads.AppendMessages(nil, r.log.Store, r.group, view)
		if view.Thread != 0 && of.Type != chat.Message {
			if chat.CodeOf(err) != chat.Invalid {
				t.Fatalf("the thread of no message: %v", err)
			}
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		got, err := reads.DecodeMessages(b)
		if err != nil {
			t.Fatal(err)
		}
		all := slices.DeleteFunc(slices.Clone(seen), func(e chat.Entry) bool {
			if view.Pinned {
				return seen[len(seen)-1].Seq != chat.Seq(len(c.Entries)) || !slices.Contains(c.Pins(), e.Seq)
			}
			return e.Type != chat.Message || c.Thread(e.Seq) != c.Thread(of.Seq)
		})
		want := expectPage(q, all)
		if diff := cmp.Diff(want, got.Entries, sameEntries); diff != "" {
			t.Fatalf("%+v (-want +got):\n%s", view, diff)
		}
		if n := len(want); n > 0 {
			if before, after := all[0].Seq < want[0].Seq, all[len(all)-1].Seq > want[n-1].Seq; got.Before != before || got.After != after {
				t.Fatalf("%+v says before %v, after %v, want %v, %v", view, got.Before, got.After, before, after)
			}
		}
	}
}

// expectPage picks a page out of the entries that a user may see.
func expectPage(q reads.Query, seen []chat.Entry) []chat.Entry {
	at := len(seen) // of the first at or above the seq
	for i, e := range seen {
		if e.Seq >= q.Seq {
			at = i
			break
		}
	}
	lo, hi := 0, len(seen)
	switch q.Mode {
	case reads.Latest:
		lo = hi - min(q.Limit, hi)
	case reads.Before:
		hi = at
		lo = hi - min(q.Limit, hi)
	case reads.After:
		lo = at
		if at < len(seen) && seen[at].Seq == q.Seq {
			lo++
		}
		hi = min(lo+q.Limit, hi)
	case reads.Around:
		lo = at - min(q.Limit/2, at)
		hi = min(at+q.Limit-(at-lo), hi)
		lo = hi - min(q.Limit, hi)
	}
	return seen[lo:hi]
}

func checkInfo(t *testing.T, c *fsmtest.Conversation, name chat.ConvID, user chat.UserID, r *replica) {
	t.Helper()
	in, err := reads.ReadInfo(r.log.Store, r.group, reads.InfoQuery{Conv: name, User: user})
	all := c.Standings()
	role := chat.NoRole
	if s := all[user]; s != nil {
		role = s.Role
	}
	if c.Shown().Open {
		role = max(role, chat.Reader)
	}
	if role == chat.NoRole {
		if chat.CodeOf(err) != chat.NotFound {
			t.Fatalf("ReadInfo of a former member = %v, want not_found", err)
		}
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	last := c.Entries[len(c.Entries)-1]
	if in.Head != last.Seq || in.MsgNo != last.MsgNo || in.TimeMS != last.TimeMS || in.Root != c.Root(len(c.Entries)) ||
		in.Role != role || !slices.Equal(in.Pinned, c.Pins()) || in.Settings() != c.Shown() || in.Permissions != c.Permissions() {
		t.Fatalf("ReadInfo(%s) = %+v, want the head %+v", name, in, last)
	}
	if want := c.Options(); in.Listed != want.Listed || in.Data != want.Data || (in.Policy == chat.AllHistory) != (want.SharedFrom != 0) ||
		want.SharedFrom > 1 && in.HistoryFrom != want.SharedFrom {
		t.Fatalf("ReadInfo(%s) = %+v, want the options %+v", name, in, want)
	}
	n := 0
	for _, s := range all {
		if s.Role != chat.NoRole {
			n++
		}
	}
	if in.MemberCount != n || len(in.Members) != n {
		t.Fatalf("ReadInfo(%s) has %d members, lists %d, want %d", name, in.MemberCount, len(in.Members), n)
	}
	for _, m := range in.Members {
		if s := all[m.User]; s == nil || s.Role != m.Role || s.Seq != m.Seq {
			t.Fatalf("ReadInfo(%s) lists %+v, want %+v", name, m, s)
		}
	}
	back, err := (reads.InfoQuery{}).Decode(reads.AppendInfo(nil, &in))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(in, back); diff != "" {
		t.Fatalf("info over the wire (-want +got):\n%s", diff)
	}
}

func checkProof(t *testing.T, g *fsmtest.Generator, c *fsmtest.Conversation, name chat.ConvID, user chat.UserID, seen []chat.Entry, r *replica) {
	t.Helper()
	e := &seen[g.Intn(len(seen))]
	head := seen[len(seen)-1].Seq
	q := reads.ProofQuery{Conv: name, User: user, Seq: e.Seq, OldSize: chat.Seq(1 + g.Intn(int(head)))}
	p, err := reads.ReadProof(r.log.Store, r.group, q)
	if err != nil {
		t.Fatalf("ReadProof(%+v) = %v, want no error", q, err)
	}
	if p.Size != head || p.Root != c.Root(int(head)) || p.OldRoot != c.Root(int(q.OldSize)) || p.Leaf != chat.LeafHash(e) {
		t.Fatalf("ReadProof(%+v) is about another tree", q)
	}
	if err := merkle.VerifyInclusion(p.Leaf, uint64(p.Seq-1), uint64(p.Size), p.Inclusion, p.Root); err != nil {
		t.Fatalf("inclusion of %+v: %v", q, err)
	}
	if err := merkle.VerifyConsistency(uint64(p.OldSize), uint64(p.Size), p.OldRoot, p.Root, p.Consistency); err != nil {
		t.Fatalf("consistency of %+v: %v", q, err)
	}
	back, err := (reads.ProofQuery{}).Decode(flat.Encode(nil, p.Walk))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(p, back, sameEntries); diff != "" {
		t.Fatalf("proof over the wire (-want +got):\n%s", diff)
	}
}

// The generator rarely draws this case.
func TestModelOfRetryWithInvalidData(t *testing.T) {
	model, r := fsmtest.NewModel(), newReplica(group, 0, false)
	send := fsmtest.Send("g", "ann", fsmtest.IDv4(2), "hello")
	retry := send
	retry.Data = "[1]"
	for _, c := range []fsm.Command{fsm.RaiseLevel{To: fsm.Level4}, fsmtest.Group("g", "ann", fsmtest.IDv4(1)), send, retry} {
		var w fsm.BatchWriter
		w.Add(fsmtest.Salt(1), fsm.Encode(nil, c))
		got := apply(t, nil, r, w.Finish(fsm.Stamp{TimeMS: now}))
		if err := model.Check(now, fsmtest.Salt(1), c, got[0]); err != nil {
			t.Fatal(err)
		}
	}
}
