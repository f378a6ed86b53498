package feedcache_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard/store"
)

// feed reads a feed through the cache, and counts the rows that the store has read for it.
func (r *replica) feed(q reads.FeedQuery) (reads.Feed, uint64) {
	before, v := r.state.RowsRead(), r.view()
	f, err := reads.ReadFeed(r.cache.Over(v).(reads.FeedView), group, q)
	check(r.t, err)
	check(r.t, v.Close())
	return f, r.state.RowsRead() - before
}

// completeFilter builds the user filter, whose scan would otherwise add to the counted rows.
func (r *replica) completeFilter() {
	for range 100 {
		v := r.view()
		v.BuildUserFilter()
		check(r.t, v.Close())
	}
}

// The sizes are those of a user with 50 or 500 conversations in 200 Raft groups, in eight, and in one. An unchanged group must cost
// nothing, because more conversations are spread over more groups.
func TestRowsReadDependOnlyOnChanges(t *testing.T) {
	t.Parallel()
	const others = 3000
	r, sizes, n := newReplica(t), []int{3, 6, 62, 500}, uint64(0)
	id := func() chat.ClientID { n++; return fsmtest.ID(fsmtest.Epoch, n) }
	apply := func(c fsm.Command) {
		if res := r.apply(fsmtest.Epoch, c); res.Code != "" {
			t.Fatalf("%+v: %+v", c, res)
		}
	}
	create := func(in chat.ConvID, u chat.UserID) {
		apply(fsmtest.Group(in, "host", id(), chat.Change{User: u, Role: chat.Writer}))
	}
	user := func(size int) chat.UserID { return chat.UserID(fmt.Sprint("user", size)) }
	own := func(size, i int) chat.ConvID { return chat.ConvID(fmt.Sprint("own", size, "-", i)) }
	apply(fsm.RaiseLevel{To: fsm.Level5})
	for _, size := range sizes {
		for i := range size {
			create(own(size, i), user(size))
			apply(fsmtest.Send(own(size, i), "host", id(), "unread"))
		}
	}
	for i := range others {
		create(room(i), user(1000+i))
	}
	r.completeFilter()
	token := make(map[int]uint64)
	expect := func(what string, changed int, more, wantRead uint64) {
		t.Helper()
		for _, size := range sizes {
			f, read := r.feed(reads.FeedQuery{User: user(size), After: token[size]})
			if len(f.Rows) != changed || f.Unread != uint64(size)+more || read != wantRead {
				t.Errorf("%s, with %d conversations: %d changed, %d unread, %d rows read; want %d, %d, %d",
					what, size, len(f.Rows), f.Unread, read, changed, uint64(size)+more, wantRead)
			}
			if all, read := r.feed(reads.FeedQuery{User: user(size)}); len(all.Rows) < size || read != 0 {
				t.Errorf("%s, with %d conversations: the whole list has %d, with %d rows read", what, size, len(all.Rows), read)
			}
			token[size] = f.Index
		}
	}
	for _, size := range sizes {
		f, read := r.feed(reads.FeedQuery{User: user(size)})
		token[size] = f.Index
		if read > 2*uint64(size)+1 {
			t.Errorf("the first list of %d conversations read %d rows", size, read)
		}
	}

	for i := range others {
		apply(fsmtest.Send(room(i), user(1000+i), id(), "elsewhere"))
	}
	check(t, r.Barrier())
	expect("after other conversations changed", 0, 0, 0)

	for _, size := range sizes {
		apply(fsmtest.Send(own(size, 0), "host", id(), "news"))
		apply(conv.SetMark{Conv: own(size, 1), User: user(size), Device: "phone", Mask: rows.Pinned, Flags: rows.Pinned})
		create(own(size, size), user(size))
	}
	expect("after a message, a pin and a new conversation", 3, 1, 6)
}

// A slot move hides and reveals rows without writing them.
func TestSlotMoves(t *testing.T) {
	t.Parallel()
	r := newReplica(t)
	r.fill(fsm.Level3, "ann")
	var h fsm.SlotOwnership
	h.Slots.Add(new(rows.PrefixOf(group, room(0))).Slot())
	for _, step := range []fsm.Step{fsm.Sending, fsm.Frozen, fsm.Released, fsm.Receiving, fsm.Activated} {
		h.Step = step
		old, b, key := r.view(), r.Begin(), fsm.HoldingKey(group)
		check(t, b.Set(key, fsm.AppendChecksum(key, fsm.Write(nil, h))))
		r.log.Index++
		check(t, b.Commit(r.log.Index, 1))
		r.compare(old, reads.FeedQuery{User: "ann"})
		r.compare(r.view(), reads.FeedQuery{User: "ann"})
		if f, _ := r.feed(reads.FeedQuery{User: "ann"}); (len(f.Rows) < rooms) != h.HidesSlots() {
			t.Errorf("step %d: %d conversations", step, len(f.Rows))
		}
	}
}

// BenchmarkList reads a user's list in one Raft group after a write to another conversation, with and without the cache.
func BenchmarkList(b *testing.B) {
	for _, size := range []int{1, 6, 62, 500} {
		r := newReplica(b)
		r.apply(fsmtest.Epoch, fsm.RaiseLevel{To: fsm.Level5})
		for i := range size {
			r.apply(fsmtest.Epoch, fsmtest.Group(room(i), "host", fsmtest.ID(fsmtest.Epoch, 0), chat.Change{User: "ann", Role: chat.Writer}))
		}
		check(b, r.Barrier())
		r.completeFilter()
		q := reads.FeedQuery{User: "ann", After: r.log.Index}
		run := func(name string, over func(*store.View) fsm.Reader) {
			b.Run(fmt.Sprint(name, "/", size), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					batch := r.Begin()
					check(b, batch.Delete(new(rows.PrefixOf(group, "other")).HeadKey(nil)))
					check(b, batch.Commit(r.log.Index, 1))
					v := r.view()
					_, err := reads.ReadFeed(over(v).(reads.FeedView), group, q)
					check(b, err)
					v.Close()
				}
			})
		}
		run("plain", func(v *store.View) fsm.Reader { return v })
		run("cached", func(v *store.View) fsm.Reader { return r.cache.Over(v) })
	}
}
