package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
)

const (
	liveUsers = 20                     // who watch their feeds
	livePause = 200 * time.Millisecond // between two messages to one of them, more than their node leaves between two looks
)

// liveFeed measures the time from a message's acknowledgement until a watched conversation list shows it, under background
// load.
type liveFeed struct {
	clients []*client.Client
	convs   []chat.ConvID
	rows    *sharedHist
}

// openLive connects the watchers, each of which has its own conversation.
func (r *Run) openLive(ctx context.Context, c *client.Client) (*liveFeed, error) {
	l := &liveFeed{rows: newSharedHist()}
	name := fmt.Sprintf("l%08x", rand.Uint32())
	members := make([][]chat.Change, liveUsers)
	for i := range members {
		user := fmt.Sprintf("%s-%d", name, i)
		members[i] = []chat.Change{{User: chat.UserID(user), Role: chat.Writer}}
		who, err := r.dialOne(ctx, i, user, nil)
		if err != nil {
			l.close()
			return nil, err
		}
		l.clients = append(l.clients, who)
	}
	var err error
	if l.convs, err = r.conversationsOf(ctx, c, name, members); err != nil {
		l.close()
	}
	return l, err
}

func (l *liveFeed) close() { closeAll(l.clients) }

// run measures until ctx ends.
func (l *liveFeed) run(ctx context.Context, sender *client.Client) {
	var wg sync.WaitGroup
	for i := range l.clients {
		wg.Go(func() { l.watch(ctx, sender, i) })
	}
	wg.Wait()
}

// watch sends a message, waits for its row, and begins again after a pause.
func (l *liveFeed) watch(ctx context.Context, sender *client.Client, i int) {
	type arrival struct {
		head chat.Seq
		at   time.Time
	}
	arrivals := make(chan arrival, 64)
	var wg sync.WaitGroup
	wg.Go(func() {
		defer close(arrivals)
		for f, err := range l.clients[i].WatchFeed(ctx, client.FeedQuery{}) {
			if err != nil {
				return
			}
			for _, row := range f.Rows {
				if row.Conv == l.convs[i] {
					arrivals <- arrival{row.Head, time.Now()}
				}
			}
		}
	})
	defer wg.Wait()
	<-arrivals // the feed is watched
	for mono.Sleep(ctx, livePause+rand.N(livePause)) {
		ack, err := sender.Send(ctx, client.Message{Conv: l.convs[i], Text: "live"})
		if err != nil {
			break
		}
		acked := time.Now()
		for a := range arrivals {
			if a.head >= ack.Seq {
				l.rows.record(a.at.Sub(acked))
				break
			}
		}
	}
	for range arrivals {
	}
}
