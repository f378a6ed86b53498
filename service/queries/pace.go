package queries

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/wire"
)

const (
	paceWait   = 10 * time.Second // not every caller has a deadline
	entryBytes = 256              // of an entry's JSON, besides its body
)

// ReadPaced calls read, which also returns the size of its page. If the budget has no room for that page, ReadPaced drops it, waits, and
// calls read again. If the caller keeps a part of the page, `drop` must free it; otherwise `drop` is nil.
func ReadPaced[T any](ctx context.Context, budget *backlog.Budget, read func() (page T, bytes int, err error), drop func()) (none T, _ error) {
	waiting, cancel := context.WithTimeout(ctx, paceWait)
	defer cancel()
	for {
		end := budget.BeginPage(waiting)
		if end == nil {
			break
		}
		page, bytes, err := read()
		end(bytes)
		if err != nil || budget.Admits(bytes) {
			return page, err
		}
		if drop != nil {
			drop()
		}
		if budget.Congested() || !budget.AwaitRoom(waiting, bytes) {
			break
		}
	}
	return none, retryafter.Error(chat.Busy, "the server has no memory for a large page; try again shortly", overloadRetry+rand.N(overloadRetry))
}

// Sized adds the size of a reply's entries to the result of a read, for [ReadPaced].
func Sized(rep *wire.Reply, err error) (*wire.Reply, int, error) {
	if rep == nil {
		return nil, 0, err
	}
	return rep, PageBytes(rep.Entries), err
}

// PageBytes estimates the size of entries in a response.
func PageBytes(entries []chat.Entry) (bytes int) {
	for i := range entries {
		bytes += entryBytes + len(entries[i].Body.Text) + len(entries[i].Body.Title)
	}
	return bytes
}
