package simulated

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/wire"
)

type ticketRow struct {
	listRow
	Kind string
	Data struct{ Status string }
}

// filteredList is one filter of ann's list, on a device that polls over HTTP and on one that gets updates over WebSocket.
type filteredList struct {
	filter  wire.FeedFilter
	matches func(ticketRow) bool
	polled  syncedList

	mu   sync.Mutex
	live map[chat.ConvID]wire.FeedRow
}

func (l *filteredList) watch(c *cluster, ann *client.Client) {
	l.polled.unread, l.live = map[string]uint64{}, map[chat.ConvID]wire.FeedRow{}
	started := make(chan struct{})
	start := sync.OnceFunc(func() { close(started) })
	c.background(func() {
		for f := range ann.WatchFeed(c.ctx, client.FeedQuery{Filter: &l.filter, Last: true}) {
			l.mu.Lock()
			for _, r := range f.Rows {
				if r.Version >= l.live[r.Conv].Version {
					l.live[r.Conv] = r
				}
			}
			l.mu.Unlock()
			start()
		}
	})
	<-started
}

// compare checks pages, polling and updates against the whole list, and returns the number of matching rows.
func (l *filteredList) compare(c *cluster, all []ticketRow) int {
	var want []listRow
	unread := map[string]uint64{}
	for _, r := range all {
		if l.matches(r) {
			want, unread[r.Conv] = append(want, r.listRow), r.Unread
		}
	}
	query := url.Values(l.filter.Query()).Encode() + "&limit=2"
	if got := c.pages("ann", query).Rows; !slices.Equal(got, want) {
		c.t.Fatalf("%.80s: the pages have %+v, want %+v", query, got, want)
	}
	changes := c.pages("ann", query+"&token="+l.polled.token)
	l.polled.token = changes.Token
	l.polled.apply(changes.Rows)
	if !maps.Equal(l.polled.unread, unread) {
		c.t.Fatalf("%.80s: polling gives %v, want %v", query, l.polled.unread, unread)
	}
	c.until("the live list", func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		got := map[string]uint64{}
		for conv, r := range l.live {
			if !r.Deleted && !r.Excluded {
				got[string(conv)] = r.Unread
			}
		}
		if !maps.Equal(got, unread) {
			return fmt.Errorf("%.80s: got %v, want %v", query, got, unread)
		}
		return nil
	})
	return len(want)
}

func TestFilteredListsWithoutIndex(t *testing.T) { testFilteredLists(t, 0) }
func TestFilteredListsWithIndex(t *testing.T)    { testFilteredLists(t, 1) }

// Filtered lists equal the matching rows of the whole list through random changes, slot moves and crashes of the client's node.
func testFilteredLists(t *testing.T, indexNodes int) {
	t.Helper()
	cfg := sim.Config{Nodes: 3, Groups: 6, Configure: func(_ *sim.Machine, cfg *node.Config) {
		cfg.ListIndex = node.ListIndex{Nodes: indexNodes, Quiet: quiet}
	}}
	simulate(t, cfg, func(t *testing.T, c *cluster) {
		const open = `{"status":"open"}`
		named := []chat.ConvID{"room1", "room11"}
		for len(named) < wire.FeedConvsMax {
			named = append(named, chat.ConvID(fmt.Sprint(strings.Repeat("x", 60), len(named))))
		}
		lists := []*filteredList{
			{filter: wire.FeedFilter{Unread: true}, matches: func(r ticketRow) bool { return r.Unread > 0 }},
			{filter: wire.FeedFilter{Kind: chat.Direct}, matches: func(r ticketRow) bool { return r.Kind == "direct" }},
			{filter: wire.FeedFilter{Data: open}, matches: func(r ticketRow) bool { return r.Data.Status == "open" }},
			{filter: wire.FeedFilter{Data: open, Unread: true}, matches: func(r ticketRow) bool { return r.Data.Status == "open" && r.Unread > 0 }},
			{filter: wire.FeedFilter{Convs: named}, matches: func(r ticketRow) bool { return slices.Contains(named, chat.ConvID(r.Conv)) }},
		}
		ann, rnd, matched := c.dial(token("ann"), c.Nodes[1]), rand.New(rand.NewPCG(3, 4)), make([]int, len(lists))
		for _, l := range lists {
			l.watch(c, ann)
		}
		for i := range 20 {
			c.create(fmt.Sprint("room", i), "bob", "ann")
		}
		for round := range 12 {
			switch round % 6 {
			case 1:
				mono.Sleep(c.ctx, dormant)
			case 3:
				key := fmt.Sprint("room", 11+round/6)
				c.move(key, shard.Spread(cfg.Groups)[shard.SlotOf(key)]%6+1)
			case 5:
				c.Nodes[1].Kill()
				mono.Sleep(c.ctx, dormant)
			}
			for range 10 {
				c.randomChange(rnd)
				body := object{"data": object{"status": []string{"open", "closed"}[rnd.IntN(2)]}}
				_, _, err := c.try(c.Nodes[0], token("bob"), "PATCH", fmt.Sprint("/v1/conversations/room", rnd.IntN(40)), uuid.NewV4().String(), body)
				check(t, err)
			}
			if round%6 == 5 {
				c.start(c.Nodes[1])
			}
			all := whole(c, func() ([]ticketRow, bool) {
				var page struct {
					Rows    []ticketRow
					Partial bool
				}
				c.call(nil, "ann", "GET", "/v1/feed?last=true", nil, &page)
				return page.Rows, page.Partial
			})
			for i, l := range lists {
				matched[i] += l.compare(c, all)
			}
		}
		if f, err := c.app().FilterUserConversations(c.ctx, "ann", lists[1].filter, ""); err != nil || len(f.Rows) != 1 {
			t.Errorf("the backend gets %+v (%v), want the direct conversation", f.Rows, err)
		}
		for _, query := range []string{"kind=ticket", "kind=", "data=open", "data=", "convs=", "convs=a,,b", "unread=maybe"} {
			if status, body, _ := c.try(c.Nodes[0], token("ann"), "GET", "/v1/feed?"+query, "", nil); status != 400 {
				t.Errorf("%s: %d %s, want 400", query, status, body)
			}
		}
		if slices.Contains(matched, 0) {
			t.Errorf("a filter has never matched: %v", matched)
		}
	})
}
