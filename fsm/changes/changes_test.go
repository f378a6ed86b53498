package changes_test

import (
	"encoding/hex"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/shard"
)

const groupID = 1

// group is a Raft group at feature level 4 with one reader of its change index.
type group struct {
	fsmtest.Log
	tb      testing.TB
	slots   shard.SlotSet
	offsets map[shard.Slot]changes.Offset
	ends    endCache
	ids     uint64
}

// endCache is fed by the state machine, like the cache of a leader.
type endCache map[shard.Slot]changes.Offset

func (c endCache) End(s shard.Slot) changes.Offset           { return c[s] }
func (c endCache) Remember(s shard.Slot, end changes.Offset) { c[s] = end }
func (c endCache) ChangesReset(uint64)                       { clear(c) }
func (endCache) Appended(*chat.Entry, fsm.MemberView)        {}

func (c endCache) ChangesAppended(_ uint64, ends []changes.Position) {
	for _, end := range ends {
		c[end.Slot] = end.Offset
	}
}

func allSlots() (all shard.SlotSet) {
	for s := range shard.Slot(shard.Slots) {
		all.Add(s)
	}
	return all
}

func slotOf(conv string) shard.SlotSet { return shard.SlotSetOf(shard.SlotOf(conv)) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newGroup(tb testing.TB, slots shard.SlotSet) *group {
	tb.Helper()
	g := &group{Log: fsmtest.Log{Machine: fsm.New(groupID, conv.New(), move.New()), Store: fsmtest.NewStore()}, tb: tb, slots: slots, ends: endCache{}}
	g.Machine.SetSink(g.ends)
	g.must(fsm.RaiseLevel{To: fsm.Level4}, changes.SetEnabled{Slots: slots, Enabled: true})
	g.start()
	return g
}

func (g *group) must(cmds ...fsm.Command) {
	g.tb.Helper()
	for _, c := range cmds {
		g.Must(g.tb, fsmtest.Epoch, c)
	}
}

func (g *group) id() chat.ClientID {
	g.ids++
	return fsmtest.IDv4(g.ids)
}

func (g *group) send(to chat.ConvID, text string) conv.Append {
	return fsmtest.Send(to, "ann", g.id(), text)
}

func (g *group) ranges() (ranges []changes.Range) {
	for s := range g.slots.All() {
		ranges = append(ranges, changes.Range{Slot: s, From: g.offsets[s]})
	}
	return ranges
}

func (g *group) answer(req []byte) ([]byte, error) {
	return changes.Answer(nil, g.Store, groupID, g.ends, req)
}

// start moves the reader to the current position.
func (g *group) start() {
	q := changes.EndsQuery{Ranges: g.ranges()}
	g.offsets = make(map[shard.Slot]changes.Offset)
	for _, end := range must(q.Decode(must(g.answer(must(q.Request()))))) {
		g.offsets[end.Slot] = end.To
	}
}

func (g *group) read(q changes.PageQuery) (changes.Page, error) {
	q.Ranges = g.ranges()
	b, err := g.answer(must(q.Request()))
	if err != nil {
		return changes.Page{}, err
	}
	p := must(q.Decode(b))
	for _, r := range p.Read {
		g.offsets[r.Slot] = r.To
	}
	return p, nil
}

var whole = changes.PageQuery{Limit: changes.EntriesMax, Bytes: changes.BytesMax}

func (g *group) trim(beforeMS int64) {
	c, _, err := changes.Due(g.Store, groupID, beforeMS, beforeMS)
	g.must(must(c, err))
}

// TestStreamHasEveryEntry applies random batches, and reads them with random limits. A second replica forgets its caches after random
// batches, and must still write the same rows.
func TestStreamHasEveryEntry(t *testing.T) {
	seeds := uint64(3)
	if testing.Short() {
		seeds = 1
	}
	for seed := range seeds {
		g, replica, gen := newGroup(t, allSlots()), newGroup(t, allSlots()), fsmtest.NewGenerator(seed)
		got := make(map[chat.ConvID][]chat.Hash)
		for i := range 300 {
			var batch []fsm.Command
			for range 1 + gen.Intn(12) {
				batch = append(batch, gen.Next())
			}
			now := gen.Tick()
			must(g.Apply(now, batch...))
			must(replica.Apply(now, batch...))
			if gen.Intn(3) == 0 {
				replica.Machine.Reset()
			}
			for more := i%50 == 49; more; {
				q := changes.PageQuery{Limit: 1 + gen.Intn(40), Bytes: 1 + gen.Intn(4000), Turn: uint64(gen.Intn(100))}
				p := must(g.read(q))
				more = p.More
				if len(p.Items) > q.Limit {
					t.Fatalf("seed %d: %d entries exceed the limit of %d", seed, len(p.Items), q.Limit)
				}
				for _, item := range p.Items {
					e := item.Entry
					if got[e.Conv] = append(got[e.Conv], chat.LeafHash(&e)); int(e.Seq) != len(got[e.Conv]) {
						t.Fatalf("seed %d: entry %d of %s is at position %d", seed, e.Seq, e.Conv, len(got[e.Conv]))
					}
				}
			}
		}
		totals, count := must(verify.Group(g.Store, groupID)), 0
		for id, leaves := range got {
			count += len(leaves)
			if stored := storedLeaves(g, id); !slices.Equal(leaves, stored) {
				t.Errorf("seed %d: the %d leaves of %s in the stream differ from its %d stored leaves", seed, len(leaves), id, len(stored))
			}
		}
		if count == 0 || uint64(count) != totals.Entries {
			t.Errorf("seed %d: the stream has %d entries, want %d", seed, count, totals.Entries)
		}
		if must(fsm.Fingerprint(g.Store, groupID)) != must(fsm.Fingerprint(replica.Store, groupID)) {
			t.Errorf("seed %d: the replicas differ", seed)
		}
	}
}

func storedLeaves(g *group, id chat.ConvID) (leaves []chat.Hash) {
	var seed rows.Seed
	var hasher rows.Hasher
	prefix := rows.PrefixOf(groupID, id)
	must(0, rows.ScanEntries(g.Store, &prefix, 1, rows.End, false, func(e *rows.Stored) (bool, error) {
		err := seed.Follow(e)
		leaves = append(leaves, hasher.Hash(string(id), e.Seq, &e.View))
		return true, err
	}))
	return leaves
}

// TestRowsDoNotDependOnCaches loads a conversation in the middle of a batch on only one of two replicas.
func TestRowsDoNotDependOnCaches(t *testing.T) {
	var sums []chat.Hash
	for _, cold := range []bool{false, true} {
		g := newGroup(t, slotOf("tea"))
		g.must(fsmtest.Group("tea", "ann", g.id()), fsmtest.Group("other", "ann", g.id()))
		if cold {
			g.Machine.Reset()
		}
		must(g.Apply(fsmtest.Epoch, g.send("tea", "one"), g.send("other", "two"), g.send("tea", "three")))
		sums = append(sums, must(fsm.Fingerprint(g.Store, groupID)))
	}
	if sums[0] != sums[1] {
		t.Error("the replicas differ")
	}
}

func TestReadsTouchOnlyChangedSlots(t *testing.T) {
	g := newGroup(t, allSlots())
	must(g.read(whole))
	g.must(fsmtest.Group("tea", "ann", g.id()))
	store, _ := g.Store.(*fsmtest.Store)
	before := store.Gets + store.Scans
	if p := must(g.read(whole)); len(p.Items) != 1 || store.Gets+store.Scans-before > 4 {
		t.Errorf("reading %d entries took %d reads of the store", len(p.Items), store.Gets+store.Scans-before)
	}
}

func TestHotSlotStarvesNoOther(t *testing.T) {
	g := newGroup(t, slotOf("tea").Union(slotOf("other")))
	g.must(fsmtest.Group("tea", "ann", g.id()), fsmtest.Group("other", "ann", g.id()))
	for range 100 {
		g.must(g.send("tea", "hot"))
	}
	start := maps.Clone(g.offsets)
	for turn := range uint64(2) {
		g.offsets = maps.Clone(start)
		p := must(g.read(changes.PageQuery{Limit: 50, Bytes: changes.BytesMax, Turn: turn}))
		if !p.More || !slices.ContainsFunc(p.Items, func(i changes.Item) bool { return i.Entry.Conv == "other" }) {
			t.Errorf("turn %d: the page has %d entries and none of the quiet conversation; more: %v", turn, len(p.Items), p.More)
		}
	}
}

func TestExpiry(t *testing.T) {
	tea := slotOf("tea")
	disable, enable := changes.SetEnabled{Slots: tea}, changes.SetEnabled{Slots: tea, Enabled: true}
	for name, tt := range map[string]struct {
		then func(g *group)
		want chat.Code
	}{
		"read entries are trimmed":   {func(g *group) { g.trim(fsmtest.Epoch + 1) }, chat.OK},
		"young entries stay":         {func(g *group) { g.must(g.send("tea", "a")); g.trim(fsmtest.Epoch) }, chat.OK},
		"enabled twice":              {func(g *group) { g.must(enable) }, chat.OK},
		"unread entries are trimmed": {func(g *group) { g.must(g.send("tea", "a")); g.trim(fsmtest.Epoch + 1) }, chat.Expired},
		"disabled":                   {func(g *group) { g.must(disable) }, chat.Expired},
		"enabled again":              {func(g *group) { g.must(disable, g.send("tea", "a"), enable) }, chat.Expired},
		"enabled again and trimmed":  {func(g *group) { g.must(disable); g.trim(0); g.must(enable, g.send("tea", "a")) }, chat.Expired},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGroup(t, tea)
			g.must(fsmtest.Group("tea", "ann", g.id()))
			must(g.read(whole))
			tt.then(g)
			if _, err := g.read(whole); chat.CodeOf(err) != tt.want {
				t.Errorf("read: %v, want the code %q", err, tt.want)
			}
			g.must(enable)
			g.Machine.Reset()
			g.start()
			g.must(g.send("tea", "new"))
			if p := must(g.read(whole)); len(p.Items) != 1 || p.Items[0].Entry.Body.Text != "new" {
				t.Errorf("a new reader got %+v", p)
			}
			must(verify.Group(g.Store, groupID))
		})
	}
}

func TestFutureRunIsTrimmedWithTheNext(t *testing.T) {
	g := newGroup(t, slotOf("tea"))
	g.Must(t, 2*fsmtest.Epoch, fsmtest.Group("tea", "ann", g.id()))
	g.trim(fsmtest.Epoch + 1)
	must(g.read(whole))
	g.must(g.send("tea", "hello"))
	g.trim(fsmtest.Epoch + 1)
	if _, err := g.read(whole); chat.CodeOf(err) != chat.CodeOf(changes.ErrExpired()) {
		t.Errorf("read: %v, want the runs to be trimmed", err)
	}
}

func TestFrozenSlotsDoNotChange(t *testing.T) {
	tea := slotOf("tea")
	g := newGroup(t, tea)
	g.must(fsmtest.Group("tea", "ann", g.id()))
	due, _, err := changes.Due(g.Store, groupID, fsmtest.Epoch+1, fsmtest.Epoch+1)
	g.must(move.Begin{Move: 7, Step: fsm.Sending, Slots: tea, Held: tea}, move.Advance{Move: 7, From: fsm.Sending, To: fsm.Frozen})
	before := must(fsm.Fingerprint(g.Store, groupID))
	results := must(g.Apply(fsmtest.Epoch, must(due, err), changes.SetEnabled{Slots: tea}))
	if len(due.UpTo) != 1 || results[1].Code != chat.Busy || must(fsm.Fingerprint(g.Store, groupID)) != before {
		t.Errorf("%+v and disabling gave %+v, or changed the rows of a frozen slot", due, results)
	}
}

func TestDeletedBodiesAreErased(t *testing.T) {
	g := newGroup(t, slotOf("tea"))
	g.must(fsmtest.Group("tea", "ann", g.id()), g.send("tea", "secret"))
	start := maps.Clone(g.offsets)
	before := must(g.read(whole)).Items
	g.must(conv.Delete{Conv: "tea", Actor: "ann", Device: "phone", ClientID: g.id()})
	g.offsets = start
	after := must(g.read(whole)).Items
	if len(after) != 3 || after[2].Entry.Body.Text != `{"deleted":true}` {
		t.Fatalf("the stream has %+v", after)
	}
	for i := range before {
		if e := &after[i].Entry; !e.Erased() || e.Body.Text != "" || chat.LeafHash(e) != chat.LeafHash(&before[i].Entry) {
			t.Errorf("entry %d is %+v", e.Seq, e)
		}
	}
}

func TestVerifyFindsMissingRows(t *testing.T) {
	for missing := range 3 {
		g := newGroup(t, slotOf("tea"))
		g.must(fsmtest.Group("tea", "ann", g.id()), g.send("tea", "a"), g.send("tea", "b"))
		keys := must(rows.Keys(g.Store, fsm.AppendPrefix(nil, groupID, fsm.AreaChange), fsm.AppendPrefix(nil, groupID, fsm.AreaChange+1), 3))
		must(0, g.Store.Delete(keys[missing]))
		if _, err := verify.Group(g.Store, groupID); err == nil {
			t.Errorf("the loss of row %d was not found", missing)
		}
	}
}

func TestGoldenBytes(t *testing.T) {
	for want, c := range map[string]fsm.Command{
		"e20d080a04041c041c1001": changes.SetEnabled{Slots: slotOf("tea"), Enabled: true},
		"ea0d070a05089c081002":   changes.Trim{UpTo: []changes.Position{{Slot: shard.SlotOf("tea"), Offset: 2}}},
	} {
		b := fsm.Encode(nil, c)
		if got := hex.EncodeToString(b); got != want || !reflect.DeepEqual(must(conv.Decode(b)), c) {
			t.Errorf("%T is encoded as %s, want %s", c, got, want)
		}
	}
	g := newGroup(t, slotOf("tea"))
	g.must(fsmtest.Group("tea", "ann", g.id()))
	var got strings.Builder
	must(0, g.Store.Scan(fsm.AppendPrefix(nil, groupID, 0), fsm.AppendPrefix(nil, groupID, fsm.AreaEnd), false, func(key, val []byte) (bool, error) {
		if key = key[fsm.GroupBytes:]; key[0] == fsm.AreaChange || key[0] == fsm.AreaGroup && key[1] == 'K' {
			fmt.Fprintf(&got, "%x=%x ", key, val[:len(val)-fsm.SumBytes])
		}
		return true, nil
	}))
	if want := "014b41c0=010100 1241c00000000000000000000000000000000000000000000002=03746561010180a0f1c2b134 "; got.String() != want {
		t.Errorf("the rows are %s, want %s", &got, want)
	}
}

// FuzzAnswer checks that no request from another node makes a read panic or report corruption.
func FuzzAnswer(f *testing.F) {
	g := newGroup(f, slotOf("tea"))
	g.must(fsmtest.Group("tea", "ann", g.id()), g.send("tea", "a"))
	f.Add(must(changes.PageQuery{Ranges: g.ranges(), Limit: 5, Bytes: 100}.Request()))
	f.Add(must(changes.BacklogQuery{Ranges: g.ranges()}.Request()))
	f.Fuzz(func(t *testing.T, req []byte) {
		if _, err := g.answer(req); chat.CodeOf(err) == chat.Corrupt {
			t.Error(err)
		}
	})
}
