package store_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// The benchmarks in this file measure figures of chatbench plan, and report them under their names in bench/plan/figures.json.

// indexBench is one replica whose cache holds little of its data.
type indexBench struct {
	*testing.B
	state *store.GroupState
	log   fsmtest.Log
	nowMS int64
}

func newIndexBench(b *testing.B) *indexBench {
	b.Helper()
	s := openState(b, b.TempDir(), store.StateOptions{Number: rows.EntryNumber, CacheBytes: 1 << 20})
	x := &indexBench{B: b, state: group(b, s, machineGroup), log: fsmtest.Log{Machine: fsm.New(machineGroup, conv.New(), user.New())}, nowMS: fsmtest.Epoch}
	x.commit(fsm.RaiseLevel{To: fsm.Level6})
	return x
}

func (x *indexBench) commit(c fsm.Command) {
	batch := x.state.Begin()
	x.log.Store = batch
	x.log.Must(x, x.nowMS, c)
	if err := batch.Commit(x.log.Index, 1); err != nil {
		x.Fatal(err)
	}
}

func (x *indexBench) view(read func(fsm.Reader) error) {
	v, err := x.state.View()
	if err == nil {
		err = read(v)
	}
	if err != nil || v.Close() != nil {
		x.Fatal("cannot read a view:", err)
	}
}

// cpu returns the CPU time of some work, including the flush of what it has written.
func (x *indexBench) cpu(work func()) time.Duration {
	start := cpuNow()
	work()
	if err := x.state.Barrier(); err != nil {
		x.Fatal(err)
	}
	return cpuNow() - start
}

func (x *indexBench) report(figure string, cpu time.Duration, items int) {
	x.ReportMetric(float64(cpu.Microseconds())/float64(items*x.N), figure)
}

func indexUser(i int) chat.UserID { return chat.UserID(fmt.Sprint("user", i)) }

// BenchmarkListIndexOfUser updates and reads the indexes of random users with 50 conversations each.
func BenchmarkListIndexOfUser(b *testing.B) {
	const users, conversations, items = 30_000, 50, 10_000
	x, rng := newIndexBench(b), rand.New(rand.NewPCG(1, 2))
	item := func(u, nth int) listindex.Item {
		ms := x.nowMS - rng.Int64N(365*24*time.Hour.Milliseconds())
		return listindex.Item{User: indexUser(u), Entry: listindex.Entry{
			Slot: shard.Slot((u*31 + nth*79) % shard.Slots), Version: x.log.Index<<16 + rng.Uint64N(1<<16), Summary: listindex.Summary{NewestMS: ms, OldestMS: ms},
		}}
	}
	x.cpu(func() {
		for u := range users {
			var c listindex.Update
			for nth := range conversations {
				c.Items = append(c.Items, item(u, nth))
			}
			x.commit(c)
		}
	})
	read := func(r fsm.Reader) (err error) {
		var a listindex.Answer
		if a.Index, err = listindex.Read(r, machineGroup, indexUser(rng.IntN(users))); err == nil {
			a, err = listindex.Query{}.Decode(flat.Encode(nil, a.Walk))
		}
		if len(a.Entries) != conversations {
			b.Fatalf("an index has %d entries: %v", len(a.Entries), err)
		}
		return err
	}
	var updating, reading time.Duration
	for b.Loop() {
		updating += x.cpu(func() {
			for range items {
				x.commit(listindex.Update{Items: []listindex.Item{item(rng.IntN(users), rng.IntN(conversations))}})
			}
		})
		reading += x.cpu(func() {
			for range items {
				x.view(read)
			}
		})
	}
	x.report("list_index_update_cpu_us", updating, items)
	x.report("list_index_read_cpu_us", reading, items)
}

// BenchmarkListIndexOfConversation lets conversations of two members become dormant and wakes them again. The figures are per member and
// change, and exclude what the waking message costs in an active conversation.
func BenchmarkListIndexOfConversation(b *testing.B) {
	const convs, items = 20_000, 20_000 * 2 * 2
	x, rng := newIndexBench(b), rand.New(rand.NewPCG(1, 2))
	name := func(i int) chat.ConvID { return chat.ConvID(fmt.Sprint("conversation-", i)) }
	send := func() {
		x.nowMS += time.Minute.Milliseconds()
		x.log.Machine.Reset()
		for _, i := range rng.Perm(convs) {
			x.nowMS++
			x.commit(fsmtest.Send(name(i), indexUser(2*i), fsmtest.ID(x.nowMS, x.log.Index), "hello"))
		}
	}
	var recording, describing time.Duration
	var settled int
	settle := func() {
		var all []rows.Unindexed
		x.view(func(r fsm.Reader) error {
			return rows.ScanUnindexed(r, machineGroup, func(u rows.Unindexed) bool { all = append(all, u); return true })
		})
		rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		describing += x.cpu(func() { x.describe(all) })
		recording += x.cpu(func() {
			for some := range slices.Chunk(all, conv.ListItemsMax) {
				x.commit(conv.SettleLists{Items: some})
			}
		})
		settled += len(all)
	}
	x.commit(conv.TrackLists{Slots: shard.AllSlots(), Generation: 1})
	for i := range convs {
		x.commit(fsmtest.Group(name(i), indexUser(2*i), fsmtest.ID(x.nowMS, 1), chat.Change{User: indexUser(2*i + 1), Role: chat.Writer}))
	}
	x.cpu(send)
	settle()
	recording, describing, settled = 0, 0, 0
	for b.Loop() {
		recording -= x.cpu(send)
		recording += x.cpu(func() { x.rest(); x.rest() }) // the first check finds that the conversation has changed
		settle()
		recording += x.cpu(send)
		settle()
	}
	if settled != items*b.N {
		b.Fatalf("%d changes were recorded, want %d", settled, items*b.N)
	}
	x.report("list_index_record_cpu_us", recording, items)
	x.report("list_index_entry_cpu_us", describing, items)
}

// describe computes the index entries that a leader would send.
func (x *indexBench) describe(all []rows.Unindexed) {
	for _, u := range all {
		var slots shard.SlotSet
		slots.Add(shard.SlotOf(string(u.Conv)))
		x.view(func(r fsm.Reader) error {
			_, err := reads.ListEntries(r, machineGroup, u.User, &slots)
			return err
		})
	}
}

// rest checks each active conversation once.
func (x *indexBench) rest() {
	var all []rows.Awake
	x.view(func(r fsm.Reader) error {
		return rows.ScanAwake(r, machineGroup, 0, func(a rows.Awake) bool { all = append(all, a); return true })
	})
	for some := range slices.Chunk(all, conv.ListItemsMax) {
		x.nowMS++
		x.commit(conv.RestLists{Items: some})
	}
}
