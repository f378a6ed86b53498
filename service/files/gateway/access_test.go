package gateway

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
)

// gate stands for a leader whose answers take time.
type gate struct {
	answers chan func(reads.FileQuery) []reads.FileAccess
	asked   []reads.FileQuery
}

func (g *gate) ask(ctx context.Context, q reads.FileQuery) ([]reads.FileAccess, error) {
	g.asked = append(g.asked, q)
	select {
	case answer := <-g.answers:
		return answer(q), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// admit answers the read that is under way: these users are members.
func (g *gate) admit(member func(chat.UserID) bool) {
	g.answers <- func(q reads.FileQuery) (list []reads.FileAccess) {
		for _, ask := range q.Asks {
			list = append(list, reads.FileAccess{Member: member(ask.User)})
		}
		return list
	}
	synctest.Wait()
}

func newGate() (*gate, *accesses) {
	g := &gate{answers: make(chan func(reads.FileQuery) []reads.FileAccess)}
	return g, &accesses{ask: g.ask, queues: map[chat.ConvID][]*batch{}}
}

// TestCrowdSharesReads: a thousand viewers cost five reads, and none is answered by a read that began before it asked.
func TestCrowdSharesReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, a := newGate()
		var viewers sync.WaitGroup
		view := func(user chat.UserID, want bool) {
			viewers.Go(func() {
				if got, err := a.read(t.Context(), Ref{User: user, Conv: "tea"}); err != nil || got.Member != want {
					t.Errorf("%s is a member: %v, %v", user, got.Member, err)
				}
			})
		}
		view("ann", true)
		synctest.Wait()
		for range 500 { // ann has been removed meanwhile
			view("ann", false)
			view("bob", true)
		}
		synctest.Wait()
		g.admit(func(chat.UserID) bool { return true })
		for range 4 {
			g.admit(func(user chat.UserID) bool { return user == "bob" })
		}
		viewers.Wait()
		if len(g.asked) != 5 || len(a.queues) != 0 {
			t.Errorf("%d reads, and %d queues are left", len(g.asked), len(a.queues))
		}
	})
}

func TestWaitingIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, a := newGate()
		const room = 1 + batchesMax*reads.FileAsksMax
		codes := make(chan chat.Code, room+1)
		for range cap(codes) {
			go func() {
				_, err := a.read(t.Context(), Ref{User: "ann", Conv: "tea"})
				codes <- chat.CodeOf(err)
			}()
			synctest.Wait()
		}
		if code := <-codes; code != chat.Busy {
			t.Errorf("one too many gets %s", code)
		}
		for range room {
			if code := <-codes; code != chat.Timeout {
				t.Fatalf("without a leader the answer is %s", code)
			}
		}
		a.running.Wait()
	})
}

func TestReadEndsWithItsLastCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, a := newGate()
		read := func() (leave func(), result chan error) {
			ctx, cancel := context.WithCancel(t.Context())
			result = make(chan error, 1)
			go func() {
				_, err := a.read(ctx, Ref{User: "ann", Conv: "tea"})
				result <- err
			}()
			synctest.Wait()
			return func() { cancel(); synctest.Wait() }, result
		}
		leaveFirst, _ := read()
		leaveDeserted, _ := read()
		leaveDeserted()
		leaveOpener, left := read()
		_, stays := read()
		leaveFirst()
		leaveOpener()
		g.admit(func(chat.UserID) bool { return true })
		if err := <-left; chat.CodeOf(err) != chat.Canceled {
			t.Errorf("who left got %v", err)
		}
		if err := <-stays; err != nil || len(g.asked) != 2 {
			t.Errorf("who stayed got %v, after %d reads", err, len(g.asked))
		}
	})
}
