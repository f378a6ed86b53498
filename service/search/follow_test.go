package search_test

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

func retitle(in chat.ConvID, id chat.ClientID, title string) fsm.Command {
	return conv.Alter{Conv: in, Actor: "ann", Device: "phone", ClientID: id, Fields: chat.AlterTitle, Settings: chat.Settings{Title: title}}
}

// write applies n commands without the model, which is slow with many entries.
func (r *replica) write(n int, command func(i int) fsm.Command) {
	r.t.Helper()
	b := r.state.Begin()
	defer b.Close()
	r.log.Store = b
	for i := range n {
		r.log.Must(r.t, r.ms, command(i))
	}
	if err := b.Commit(r.log.Index, 1); err != nil {
		r.t.Fatal(err)
	}
}

// TestBlocksWithoutTexts lets the index pass over them, however many there are, to the texts that
// are the next to go.
func TestBlocksWithoutTexts(t *testing.T) {
	r := newReplica(t)
	r.write(1, func(int) fsm.Command { return fsmtest.Group("tea", "ann", r.id()) })
	r.write(2200, func(i int) fsm.Command { return retitle("tea", r.id(), fmt.Sprint("tea ", i)) })
	for range 2 {
		r.write(200, func(int) fsm.Command { return fsmtest.Send("tea", "ann", r.id(), "kettle") })
		r.follow()
	}
	if first, err := r.index.FirstBlock(group, reads.PlaceOf("tea")); first != 4 || err != nil {
		t.Errorf("the first block with texts is %d, %v, want 4", first, err)
	}
}

// TestErased forgets the words of deleted messages, in full blocks and behind them.
func TestErased(t *testing.T) {
	r := newReplica(t)
	r.apply(fsmtest.Group("tea", "ann", r.id()))
	r.write(270, func(i int) fsm.Command { return fsmtest.Send("tea", "ann", r.id(), fmt.Sprint("kettle", i)) })
	check := func(want bool) {
		t.Helper()
		r.follow()
		for _, word := range []string{"kettle7", "kettle269"} {
			if knows, err := r.index.Knows(group, reads.PlaceOf("tea"), word); knows != want || err != nil {
				t.Errorf("the index knows %s: %v, %v, want %v", word, knows, err, want)
			}
		}
	}
	check(true)
	for _, seq := range []chat.Seq{9, 271} {
		r.write(1, func(int) fsm.Command {
			return conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: r.id(), Type: chat.Redact, Target: seq}
		})
	}
	check(false)
}

// TestLongTexts finds messages in a block that has too many words for the index.
func TestLongTexts(t *testing.T) {
	r := newReplica(t)
	r.apply(fsmtest.Group("tea", "ann", r.id()))
	long := strings.Repeat("a ", 20_000)
	r.write(70, func(i int) fsm.Command { return fsmtest.Send("tea", "ann", r.id(), fmt.Sprint(long, "kettle", i)) })
	r.follow()
	q := search.Query{User: "ann", Limit: 10, Terms: search.Terms{Phrases: []string{"kettle7"}}}
	if got := r.find(q); len(got) != 1 || got[0].Seq != 9 {
		t.Errorf("kettle7 is in %+v, want it in message 9", got)
	}
}

// A member is mentioned and then removed. They find the message neither by its text nor among their mentions.
func TestFormerMemberFindsNothing(t *testing.T) {
	r := newReplica(t)
	r.apply(fsmtest.Group("tea", "ann", r.id(), chat.Change{User: "bob", Role: chat.Writer}))
	m := fsmtest.Send("tea", "ann", r.id(), "@bob the kettle")
	m.Mentions = []chat.UserID{"bob"}
	r.apply(m)
	r.apply(fsmtest.Change("tea", "ann", r.id(), chat.NoRole, "bob"))
	v, err := r.state.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	for _, q := range []search.Query{{Mentions: true}, {Terms: search.Terms{Phrases: []string{"kettle"}}}} {
		q.User, q.Limit = "bob", 10
		f, err := r.index.Find(v, group, q)
		if err != nil || len(f.Hits) != 0 {
			t.Errorf("%+v finds %+v, %v, want nothing", q, f.Hits, err)
		}
	}
}

// pauses calls a function whenever somebody waits.
type pauses struct {
	cpubudget.Virtual
	begins func()
}

func (p pauses) Park(time.Duration) { p.begins() }

type countedView struct {
	search.View
	open *int
}

func (v countedView) Close() error {
	*v.open--
	return v.View.Close()
}

// TestNoViewInPauses: a view keeps old files on disk, and a pause may be long.
func TestNoViewInPauses(t *testing.T) {
	r := newReplica(t)
	r.write(1, func(int) fsm.Command { return fsmtest.Group("tea", "ann", r.id()) })
	r.write(2000, func(int) fsm.Command { return fsmtest.Send("tea", "ann", r.id(), "kettle") })
	open, paused := 0, 0
	r.deps.Dir, r.deps.CPU = t.TempDir(), cpubudget.New(pauses{begins: func() {
		paused++
		if open > 0 {
			t.Error("a view is open in a pause")
		}
	}})
	r.deps.View = func(shard.GroupID) (search.View, error) {
		v, err := r.state.View()
		open++
		r.deps.CPU.Served()
		return countedView{v, &open}, err
	}
	index := search.Open(r.deps)
	defer index.Close()
	if _, err := index.Follow(t.Context(), group); err != nil || paused == 0 {
		t.Errorf("%d pauses, %v", paused, err)
	}
}

// countedRows counts what is scanned.
type countedRows struct {
	search.View
	rows int
}

func (v *countedRows) Scan(lower, upper []byte, reverse bool, fn func(k, val []byte) (bool, error)) error {
	return v.View.Scan(lower, upper, reverse, func(k, val []byte) (bool, error) {
		v.rows++
		return fn(k, val)
	})
}

func TestFollowSkipsInactiveConversations(t *testing.T) {
	rowsRead := func(conversations int) int64 {
		r := newReplica(t)
		r.write(conversations, func(i int) fsm.Command { return fsmtest.Group(chat.ConvID(fmt.Sprint("c", i)), "ann", r.id()) })
		r.follow()
		var n atomic.Int64
		r.index.View = func(shard.GroupID) (search.View, error) {
			v, err := r.state.View()
			return storetest.CountedView{View: v, Reads: &n}, err
		}
		r.write(270, func(int) fsm.Command { return fsmtest.Send("c0", "ann", r.id(), "kettle") })
		r.follow()
		if knows, err := r.index.Knows(group, reads.PlaceOf("c0"), "kettle"); !knows || err != nil {
			t.Errorf("the new messages are not indexed (error: %v)", err)
		}
		return n.Load()
	}
	if few, many := rowsRead(10), rowsRead(100); few != many {
		t.Errorf("%d rows were read with 10 conversations, and %d with 100", few, many)
	}
}

func TestFollowReadsNoOldMessageWithoutRetention(t *testing.T) {
	r := newReplica(t)
	r.create(1)
	send := func(int) fsm.Command { return fsmtest.Send(numbered(0), "ann", r.id(), "kettle") }
	r.write(300, send)
	r.follow()
	oldest := chat.Seq(math.MaxInt64)
	r.index.View = func(shard.GroupID) (search.View, error) {
		v, err := r.state.View()
		return oldestScan{v, &oldest}, err
	}
	r.write(2, send)
	r.follow()
	if oldest < 257 || oldest > 302 {
		t.Errorf("indexing the entries 302 and 303 scanned from entry %d, want only their own block", oldest)
	}
}

type oldestScan struct {
	search.View
	oldest *chat.Seq
}

func (v oldestScan) Scan(lower, upper []byte, reverse bool, fn func(k, val []byte) (bool, error)) error {
	if lower[rows.PrefixBytes] == rows.KindEntry {
		*v.oldest = min(*v.oldest, rows.LastSeq(lower))
	}
	return v.View.Scan(lower, upper, reverse, fn)
}

// TestBeforeTheIndex: of a conversation that is not indexed yet only the newest messages are read
// when these are enough.
func TestBeforeTheIndex(t *testing.T) {
	r := newReplica(t)
	r.apply(fsmtest.Group("soup", "ann", r.id()))
	r.follow()
	r.apply(fsmtest.Group("tea", "ann", r.id()))
	r.write(2000, func(int) fsm.Command { return fsmtest.Send("tea", "ann", r.id(), "kettle") })
	view, err := r.state.View()
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()
	v := &countedRows{View: view}
	f, err := r.index.Find(v, group, search.Query{User: "ann", Limit: 1, Terms: search.Terms{Phrases: []string{"kettle"}}})
	if err != nil || len(f.Hits) != 1 || v.rows > 100 {
		t.Errorf("%d hits after %d rows, %v", len(f.Hits), v.rows, err)
	}
}

// TestRenewing: while the index is made anew the messages themselves are read.
func TestRenewing(t *testing.T) {
	r := newReplica(t)
	r.apply(fsmtest.Group("tea", "ann", r.id()))
	r.apply(fsmtest.Send("tea", "ann", r.id(), "kettle"))
	r.follow()
	found := make(chan int, 1)
	r.index.Renewing(func() {
		go func() {
			found <- len(r.find(search.Query{User: "ann", Limit: 10, Terms: search.Terms{Phrases: []string{"kettle"}}}))
		}()
		select {
		case n := <-found:
			if n != 1 {
				t.Errorf("%d messages are found, want 1", n)
			}
		case <-time.After(time.Minute):
			t.Error("a search waits for the new index")
		}
	})
}

// TestDamaged: an index is made anew when its rows are damaged, and not when they cannot be read for a moment.
func TestDamaged(t *testing.T) {
	x := newReplica(t).index
	if x.Damaged(syscall.EMFILE) || !x.Damaged(store.Corrupt("row", nil)) {
		t.Error("an index is made anew for a lack of files, or not for a damaged row")
	}
}

// TestDamagedMessage: an index is made anew once for a fault that is not its own, and not each time that it
// meets it again.
func TestDamagedMessage(t *testing.T) {
	r := newReplica(t)
	d := r.deps
	d.Dir = t.TempDir()
	d.Groups = func() (local, others []shard.GroupID) { return []shard.GroupID{group}, nil }
	view := d.View
	d.View = func(shard.GroupID) (search.View, error) { return nil, store.Corrupt("message", nil) }
	x := search.Open(d)
	t.Cleanup(func() { x.Close() })
	was := filepath.Join(d.Dir, "was")
	mark := func() {
		if err := os.WriteFile(was, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	kept := func() bool {
		_, err := os.Stat(was)
		return err == nil
	}
	mark()
	x.Pass(t.Context())
	x.Pass(t.Context())
	if kept() {
		t.Error("it was not made anew")
	}
	mark()
	x.Pass(t.Context())
	x.Pass(t.Context())
	if !kept() {
		t.Error("it was made anew again")
	}
	x.View = view
	x.Pass(t.Context()) // it is complete
	x.View = d.View
	x.Pass(t.Context())
	x.Pass(t.Context())
	if kept() {
		t.Error("it was not made anew after it had been complete")
	}
}
