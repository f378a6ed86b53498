package backlog_test

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/net/backlog"
)

const page = 4 * backlog.PieceBytes

// client is the far end of a connection on which a write has begun.
type client struct {
	net.Conn
	reader *backlog.Reader
	result chan error
}

func write(t *testing.T, b *backlog.Budget, bytes int) *client {
	t.Helper()
	here, there := net.Pipe()
	t.Cleanup(func() { _ = there.Close() })
	c := &client{Conn: there, reader: new(backlog.Reader), result: make(chan error, 1)}
	c.reader.Init(b, here)
	go func() {
		_, err := c.reader.Write(here, make([]byte, bytes), func(int) error { return here.SetWriteDeadline(time.Now().Add(time.Hour)) })
		c.result <- err
	}()
	<-time.After(time.Millisecond)
	return c
}

func (c *client) read(t *testing.T, bytes int64) {
	t.Helper()
	if _, err := io.CopyN(io.Discard, c, bytes); err != nil {
		t.Fatal(err)
	}
	<-time.After(time.Millisecond)
}

func (c *client) closed() bool { return len(c.result) > 0 && errors.Is(<-c.result, backlog.ErrClosed) }

func newBudget() *backlog.Budget { return backlog.New(4*page, slog.New(slog.DiscardHandler)) }

// Four stalled clients fill the budget. Then the first reads a part of its page. A fifth client displaces the second.
func TestLongestStalledIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget()
		slow, stalled, third, fourth := write(t, b, page), write(t, b, page), write(t, b, page), write(t, b, page)
		<-time.After(time.Second)
		slow.read(t, backlog.PieceBytes)
		fifth := write(t, b, page)
		if !stalled.closed() {
			t.Error("the client that has been stalled the longest is still connected")
		}
		slow.read(t, page-backlog.PieceBytes)
		for _, c := range []*client{third, fourth, fifth} {
			c.read(t, page)
		}
		for _, c := range []*client{slow, third, fourth, fifth} {
			if err := <-c.result; err != nil {
				t.Error(err)
			}
		}
		if got := b.Stats(); got.Bytes != 0 || got.Closed != 1 {
			t.Errorf("got %+v, want no bytes and one closed reader", got)
		}
	})
}

// Many small writes cost nothing while they are recent, but their connections count once they have stalled.
func TestSmallWritesCountWhenStalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget()
		var clients []*client
		for range 20 {
			clients = append(clients, write(t, b, 100))
		}
		if got := b.Stats(); got.Bytes != 0 {
			t.Errorf("recent writes count: %+v", got)
		}
		<-time.After(2 * time.Second)
		if !clients[0].closed() || clients[19].closed() {
			t.Errorf("want the first client closed, and not the last: %+v", b.Stats())
		}
	})
}

// Output that queues up behind a write counts too, but even a huge backlog leaves room for others.
func TestQueueCountsUpToAShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget()
		first, huge := write(t, b, page), write(t, b, 100)
		huge.reader.SetQueued(100 * page)
		if got := b.Stats(); got.Bytes != 2*page || first.closed() {
			t.Errorf("got %+v, want %d bytes and nobody closed", got, 2*page)
		}
	})
}

// Ten pages exceed the budget. Their clients stay while they read, and the excess is closed a second after they stop.
func TestReadersStayWhileTheyProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget()
		var clients []*client
		for range 10 {
			clients = append(clients, write(t, b, page))
		}
		for range 3 {
			<-time.After(900 * time.Millisecond)
			for _, c := range clients {
				if got := b.Stats(); got.Closed != 0 {
					t.Fatalf("readers that make progress were closed: %+v", got)
				}
				c.read(t, backlog.PieceBytes)
			}
		}
		<-time.After(time.Second)
		if got := b.Stats(); got.Closed != 6 {
			t.Errorf("got %+v, want six closed readers", got)
		}
	})
}

// Output that cannot wait keeps arriving. It never takes more than three times the budget, though no client has stalled.
func TestCeiling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget()
		for range 20 {
			write(t, b, page)
		}
		if got := b.Stats(); got.Bytes != 3*got.BytesMax || got.Closed != 8 {
			t.Errorf("got %+v, want twelve pages and eight closed readers", got)
		}
	})
}

// Recent pages were large, so only one is read at a time. A read that waits for another node delays the next for a quarter of a second.
func TestLargePagesAreNotReadAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, began := newBudget(), time.Now()
		b.BeginPage(t.Context())(4 * page)
		slow := b.BeginPage(t.Context())
		defer slow(0)
		b.BeginPage(t.Context())(0)
		if waited := time.Since(began); waited != 250*time.Millisecond {
			t.Errorf("the next read waited for %v", waited)
		}
	})
}

// Stalled readers hold more than twice the budget. A copy of a large message waits until they have been closed, and a small one does not wait.
func TestLargeCopiesWaitForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget()
		for range 10 {
			write(t, b, page)
		}
		const brief = 100 * time.Millisecond
		if small, large := b.AwaitCopy(t.Context(), 1000, brief), b.AwaitCopy(t.Context(), page, brief); !small || large {
			t.Errorf("without room, a small copy may be made: %t, and a large one: %t", small, large)
		}
		if !b.AwaitCopy(t.Context(), page, time.Minute) || b.Stats().Closed == 0 {
			t.Errorf("the large copy did not follow the closing of the stalled readers: %+v", b.Stats())
		}
	})
}
