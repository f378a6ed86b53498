package fanout

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// TestSignalsArePaced changes a conversation continuously, and then waits until every member has been told of the last change.
func TestSignalsArePaced(t *testing.T) {
	for _, size := range []int{10, largeFollows, 12_000} {
		synctest.Test(t, func(t *testing.T) {
			m, e := NewMoves(&members{}), &ear{make(map[chat.UserID]bool)}
			sink := m.Group(1)
			var last chat.UserID
			for i := range size {
				last = chat.UserID(fmt.Sprint("u", i))
				m.Follow(last, e, Signals)
				sink.MembersChanged(1, "c", []chat.Change{{User: last, Role: chat.Writer}})
			}
			go m.Run(t.Context())
			time.Sleep(time.Minute)
			step := func() (users []chat.UserID) {
				time.Sleep(movesGather)
				synctest.Wait()
				m.mu.Lock() // orders this with the next signals
				defer m.mu.Unlock()
				for u := range e.users {
					users = append(users, u)
				}
				clear(e.users)
				return users
			}
			step()
			for _, busy := range []bool{true, false} {
				reached := make(map[chat.UserID]bool)
				sink.Moved(1, "c", 1)
				for range 2*size/signalsPerSec + 1 {
					signals := 0
					for range time.Second / movesGather {
						if busy {
							sink.Moved(1, "c", 1)
						}
						for _, u := range step() {
							reached[u] = true
							signals++
						}
					}
					if signals > signalsPerSec+largeFollows { // the interval includes both of its ends
						t.Errorf("%d members got %d signals in a second", size, signals)
					}
				}
				if len(reached) != size {
					t.Errorf("%d of %d members were signaled (busy: %v)", len(reached), size, busy)
				}
				sink.Marked(1, "c", last, 0, 0)
				if !slices.Contains(step(), last) {
					t.Errorf("a mention waits behind %d members", size)
				}
			}
		})
	}
}

func TestRepeatedSlotMovesStarveNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = scanAtOnce + 1
		m, e := NewMoves(&members{}), &ear{make(map[chat.UserID]bool)}
		m.Group(1)
		var slots []shard.Slot
		for i := range size {
			name := fmt.Sprint("u", i)
			m.Follow(chat.UserID(name), e, Signals)
			m.Imported(1, 1, []byte(name), []byte(name), true)
			slots = append(slots, shard.SlotOfBytes([]byte(name)))
		}
		go m.Run(t.Context())
		time.Sleep(time.Minute)
		synctest.Wait()
		m.mu.Lock() // orders this with the next signals
		clear(e.users)
		m.mu.Unlock()
		for range 6 {
			m.Gained(1, 1, new(shard.SlotSetOf(slots...)))
			time.Sleep(time.Second)
		}
		synctest.Wait()
		m.mu.Lock()
		defer m.mu.Unlock()
		if len(e.users) != size {
			t.Errorf("%d of %d members were signaled", len(e.users), size)
		}
	})
}

func TestMembershipsKeepTheirPositions(t *testing.T) {
	m, rnd := newMemberships(), rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		m.add(rnd.Uint32N(20), 1+rnd.Uint64N(4))
		m.remove(rnd.Uint32N(20), 1+rnd.Uint64N(4))
		m.forget(rnd.Uint32N(200))
		for user, all := range m.of {
			for _, in := range all {
				if got := m.convs[in.place].users[in.at]; got != user {
					t.Fatalf("user %d is at the position of user %d", got, user)
				}
			}
		}
	}
}

func TestMembershipLimitFollowsMemory(t *testing.T) {
	for memory, want := range map[int64]int{0: 4_000_000, 256 << 20: 4_000_000, 128 << 30: 42_949_672} {
		if got := membershipsMax(memory); got != want {
			t.Errorf("%d bytes allow %d memberships, want %d", memory, got, want)
		}
	}
}

// BenchmarkMemberships reports the memory of a membership that shares nothing, for comparison with membershipBytes.
func BenchmarkMemberships(b *testing.B) {
	const pairs = 1_000_000
	heap := func() float64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc)
	}
	for b.Loop() {
		before, m := heap(), newMemberships()
		for i := range uint32(pairs) {
			m.add(i, uint64(i))
		}
		b.ReportMetric((heap()-before)/pairs, "bytes/membership")
		runtime.KeepAlive(m)
	}
}
