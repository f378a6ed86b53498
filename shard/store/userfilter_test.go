package store_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard/store"
)

// filtered is a Raft group and a model of the users who have rows in it.
type filtered struct {
	t     *testing.T
	g     *store.GroupState
	index uint64
	users []fsm.UserKey
}

func (f *filtered) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *filtered) commit(write func(b *store.Batch)) {
	b := f.g.Begin()
	write(b)
	f.index++
	f.check(b.Commit(f.index, 1))
}

// join writes rows for new users. Every third user has only mention rows.
func (f *filtered) join(users, rowsEach int) {
	f.commit(func(b *store.Batch) {
		for range users {
			u := chat.UserID(fmt.Sprint("user", len(f.users)))
			for i := range rowsEach {
				key := rows.MarkKey(nil, 1, u, fmt.Sprint("room", i))
				if len(f.users)%3 == 0 {
					key[fsm.GroupBytes] = fsm.AreaMention
				}
				f.check(b.Set(key, nil))
			}
			f.users = append(f.users, fsm.KeyOfUser(u))
		}
	})
}

func (f *filtered) view() *store.View {
	v, err := f.g.View()
	f.check(err)
	return v
}

func (f *filtered) step(v *store.View) {
	v.BuildUserFilter()
	f.check(v.Close())
	for i, u := range f.users {
		if _, lacks := f.g.LacksUser(u, 1); lacks {
			f.t.Fatalf("at index %d, the filter misses user %d of %d", f.index, i, len(f.users))
		}
	}
}

// skipped returns how many of 1,000 strangers the filter rules out.
func (f *filtered) skipped(index uint64) (n int) {
	for i := range 1000 {
		if _, lacks := f.g.LacksUser(fsm.KeyOfUser(chat.UserID(fmt.Sprint("stranger", i))), index); lacks {
			n++
		}
	}
	return n
}

func (f *filtered) build() {
	f.t.Helper()
	for range 200 {
		f.step(f.view())
	}
	if n := f.skipped(f.index); n < 985 {
		f.t.Fatalf("with %d users, the filter rules out only %d of 1,000 strangers", len(f.users), n)
	}
}

// TestUserFilterMissesNobody interleaves writes with the steps of the scan, some of which use outdated views.
func TestUserFilterMissesNobody(t *testing.T) {
	t.Parallel()
	for seed := range uint64(5) {
		f := &filtered{t: t, g: group(t, openState(t, t.TempDir(), store.StateOptions{}), 1)}
		random := rand.New(rand.NewPCG(seed, 1))
		f.join(1, 600)
		old := f.view()
		for range 60 {
			f.join(random.IntN(60), 1+random.IntN(3))
			f.step(f.view())
			if random.IntN(3) == 0 {
				f.step(old)
				old = f.view()
			}
		}
		f.step(old)
		f.build()
		if n := f.skipped(f.index + 1); n > 0 {
			t.Errorf("%d users are ruled out at an index that has not been applied", n)
		}
	}
}

func TestUserFilterHasOneScanner(t *testing.T) {
	t.Parallel()
	f := &filtered{t: t, g: group(t, openState(t, t.TempDir(), store.StateOptions{}), 1)}
	f.join(1, 1)
	f.step(f.view()) // creates the filter
	v := f.view()
	defer v.Close()
	if first, second := v.ClaimFilterStep(), v.ClaimFilterStep(); !first || second {
		t.Errorf("the first reader scans: %v, and the second: %v", first, second)
	}
}

func TestUserFilterCoversHiddenRows(t *testing.T) {
	t.Parallel()
	f := &filtered{t: t, g: group(t, openState(t, t.TempDir(), store.StateOptions{}), 1)}
	hold := func(step fsm.Step) {
		h := fsm.SlotOwnership{Move: 1, Step: step}
		for i := range h.Slots {
			h.Slots[i]-- // all slots
		}
		key := fsm.HoldingKey(1)
		f.commit(func(b *store.Batch) { f.check(b.Set(key, fsm.AppendChecksum(key, fsm.Write(nil, h)))) })
	}
	hold(fsm.Receiving)
	f.join(100, 1)
	for range 5 {
		f.step(f.view())
	}
	hold(fsm.Activated)
	f.build()

	f.check(f.g.Drop()) // as when a snapshot replaces the rows
	f.join(1, 1)
	if n := f.skipped(1); n > 0 {
		t.Errorf("%d users are ruled out by the filter of replaced rows", n)
	}
}
