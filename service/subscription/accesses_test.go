package subscription

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard/router"
)

// slow answers each request after a second: every user may read from the first entry on, but mallory.
type slow struct {
	router.Reader
	mu       sync.Mutex
	requests int
}

func (s *slow) Read(_ context.Context, req []byte) ([]byte, error) {
	s.mu.Lock()
	s.requests++
	s.mu.Unlock()
	time.Sleep(time.Second)
	rest := req[6+len("room"):]
	users, n := binary.Uvarint(rest)
	answer := binary.AppendUvarint(nil, 7)
	for rest = rest[n:]; users > 0; users-- {
		since := uint64(1)
		if string(rest[1:1+rest[0]]) == "mallory" {
			since = 0
		}
		answer, rest = binary.AppendUvarint(answer, since), rest[1+rest[0]:]
	}
	return answer, nil
}

// TestAccessesAreGathered: who comes while a request is on its way is asked for with the next one.
func TestAccessesAreGathered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &slow{}
		a := NewAccesses(s, nil)
		var all sync.WaitGroup
		for i := range 1000 {
			all.Go(func() {
				user := chat.UserID(fmt.Sprint("u", i))
				if i%100 == 0 {
					user = "mallory"
				}
				page, err := a.page(t.Context(), "room", user, 3)
				if err != nil || page.Head != 7 || !page.After || (len(page.Visible) == 1) == (user == "mallory") {
					t.Errorf("%s gets %+v, %v", user, page, err)
				}
			})
		}
		all.Wait()
		a.Close()
		if s.requests != 5 { // one alone, then 999 by 256
			t.Errorf("%d requests, want 5", s.requests)
		}
		if len(a.asking) != 0 {
			t.Error("a conversation is left")
		}
	})
}

func TestAccessesLeaveOutWhoGaveUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &slow{}
		a := NewAccesses(s, nil)
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		var all sync.WaitGroup
		for range 1000 {
			all.Go(func() { a.ask(ctx, "room", "ann") })
		}
		all.Wait()
		a.Close()
		if s.requests != 1 {
			t.Errorf("%d requests, want only the first", s.requests)
		}
	})
}
