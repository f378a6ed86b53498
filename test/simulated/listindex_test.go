package simulated

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/wire"
)

const (
	quiet   = time.Second
	dormant = 3 * quiet // after which every conversation is
)

func (c *cluster) metric(m *sim.Machine, name string) float64 {
	_, text, err := c.try(m, metricsToken(), "GET", "/metrics", "", nil)
	check(c.t, err)
	return must(strconv.ParseFloat(string(regexp.MustCompile(`\n` + regexp.QuoteMeta(name) + ` (\S+)`).FindSubmatch(text)[1]), 64))
}

// listRow is the part of a list's row that these tests compare.
type listRow struct {
	Conv            string
	Version, Unread uint64
	Deleted         bool
	Excluded        bool
}

type listPage struct {
	Rows          []listRow
	Token, Before string
	Partial       bool
	Unread        uint64 `json:"total_unread"`
}

func (c *cluster) list(from *sim.Machine, user, query string) (page listPage) {
	c.t.Helper()
	c.call(from, user, "GET", "/v1/feed?"+query, nil, &page)
	return page
}

// pages reads a list page by page. The result has the token and the total of the first page.
func (c *cluster) pages(user, query string) listPage {
	c.t.Helper()
	read := func(query string) listPage {
		return whole(c, func() (listPage, bool) { p := c.list(nil, user, query); return p, p.Partial })
	}
	all := read(query)
	for all.Before != "" {
		next := read(query + "&before=" + all.Before)
		all.Rows, all.Before = append(all.Rows, next.Rows...), next.Before
	}
	return all
}

// storedList reads a user's list from all Raft groups of a single node, without the index.
func (c *cluster) storedList(user string) (list listPage) {
	var all []reads.FeedRow
	c.Nodes[0].Process().Inspect(func(n *node.Node) {
		for _, g := range slices.DeleteFunc(n.Stores().Logs.Groups(), func(g shard.GroupID) bool { return g == shard.Meta }) {
			view := must(must(n.Stores().State.Group(g)).View())
			f := must(reads.ReadFeed(view, uint32(g), reads.FeedQuery{User: chat.UserID(user)}))
			all, list.Unread = append(all, f.Rows...), list.Unread+f.Unread
			check(c.t, view.Close())
		}
	})
	slices.SortFunc(all, func(a, b reads.FeedRow) int { return a.Place().Compare(b.Place()) })
	for _, r := range all {
		list.Rows = append(list.Rows, listRow{Conv: string(r.Conv), Version: r.Version, Unread: r.Unread()})
	}
	return list
}

// syncedList is a device that applies incremental lists.
type syncedList struct {
	token  string
	unread map[string]uint64 // by conversation
}

func (d *syncedList) apply(rows []listRow) {
	for _, r := range rows {
		d.unread[r.Conv] = r.Unread
		if r.Deleted || r.Excluded {
			delete(d.unread, r.Conv)
		}
	}
}

// randomChange makes a request that may change ann's list. Many are rejected, which must not matter.
func (c *cluster) randomChange(rnd *rand.Rand) {
	conv := fmt.Sprint("room", rnd.IntN(40))
	if rnd.IntN(5) == 0 {
		conv = string(chat.DirectID("ann", "bob"))
	}
	path, ann := "/v1/conversations/"+conv, []object{{"user": "ann", "role": "writer"}}
	requests := []struct {
		user, method, path string
		body               any
	}{
		{"bob", "POST", "/v1/conversations", object{"conv": conv, "kind": "group", "members": ann}},
		{"bob", "POST", "/v1/conversations", object{"conv": conv, "kind": "group", "members": ann}},
		{"bob", "POST", "/v1/conversations", object{"kind": "direct", "to": "ann"}},
		{"bob", "POST", path + "/messages", object{"text": "hello"}},
		{"bob", "POST", path + "/messages", object{"text": "hello"}},
		{"bob", "POST", path + "/messages", object{"text": "hello", "mentions": []string{"ann"}}},
		{"ann", "POST", path + "/messages", object{"text": "hello"}},
		{"bob", "DELETE", fmt.Sprint(path, "/messages/", 2+rnd.IntN(3)), nil},
		{"ann", "POST", "/v1/marks", object{"marks": []object{{"conv": conv, "read": 1 + rnd.IntN(4)}}}},
		{"ann", "PATCH", "/v1/feed/" + conv, object{"hidden": rnd.IntN(2) == 0}},
		{"ann", "PATCH", "/v1/feed/" + conv, object{"blocked": rnd.IntN(2) == 0}},
		{"bob", "POST", path + "/members", object{"changes": ann}},
		{"bob", "POST", path + "/members", object{"changes": []object{{"user": "ann", "role": "none"}}}},
		{"bob", "DELETE", "/v1/conversations/" + fmt.Sprint("room", rnd.IntN(10)), nil},
	}
	r := requests[rnd.IntN(len(requests))]
	status, response, err := c.try(c.Nodes[0], token(r.user), r.method, r.path, uuid.NewV4().String(), r.body)
	if err != nil || status >= 500 || status == 405 {
		c.t.Fatalf("%s %s: %d %s %v", r.method, r.path, status, response, err)
	}
}

// Every way of reading a list gives what is stored, right after each acknowledgment. The index is turned on, off and on again meanwhile,
// and the sync tokens stay valid.
func TestListIndexMatchesStoredRows(t *testing.T) {
	nodes := 0
	cfg := sim.Config{Nodes: 1, Groups: 24, Configure: func(_ *sim.Machine, cfg *node.Config) { cfg.ListIndex = node.ListIndex{Nodes: nodes, Quiet: quiet} }}
	simulate(t, cfg, func(t *testing.T, c *cluster) {
		rnd := rand.New(rand.NewPCG(1, 2))
		devices := map[string]*syncedList{"limit=3": {unread: map[string]uint64{}}, "last=true": {unread: map[string]uint64{}}}
		for step := range 360 {
			switch {
			case step == 60, step == 200, step == 230:
				nodes = 1 - nodes
				c.stop(c.Nodes[0])
				c.start(c.Nodes[0])
			case step%50 == 25:
				key := []string{"ann", "room11", "room12"}[rnd.IntN(3)]
				c.move(key, (shard.Spread(cfg.Groups)[shard.SlotOf(key)]+shard.GroupID(step/50))%24+1)
			case step%8 == 0:
				mono.Sleep(c.ctx, dormant)
			}
			c.randomChange(rnd)
			want := c.storedList("ann")
			if got := c.pages("ann", fmt.Sprint("limit=", 2+step%9)); !slices.Equal(got.Rows, want.Rows) || got.Unread != want.Unread {
				t.Fatalf("step %d: the pages have %+v, want %+v", step, got, want)
			}
			stored := syncedList{unread: map[string]uint64{}}
			stored.apply(want.Rows)
			for query, d := range devices {
				if rnd.IntN(3) == 0 {
					continue
				}
				got := c.pages("ann", query+"&token="+d.token)
				d.token = got.Token
				d.apply(got.Rows)
				if !maps.Equal(d.unread, stored.unread) || got.Unread != want.Unread {
					t.Fatalf("step %d, %s: the device has %v and %d in total, want %v and %d", step, query, d.unread, got.Unread, stored.unread, want.Unread)
				}
			}
		}
		if n := len(c.storedList("ann").Rows); n < 15 || c.metric(c.Nodes[0], "chatnode_list_index_building_slots") != 0 {
			t.Errorf("ann has only %d conversations, or the index is incomplete", n)
		}
	})
}

// apart is a cluster in which ann's index, her only conversation and the meta group are on three nodes, without other replicas.
type apart struct {
	*cluster
	front, home, source *sim.Machine
	conv                string
}

func simulateApart(t *testing.T, test func(*apart)) {
	t.Helper()
	cfg := sim.Config{Nodes: 4, Frontends: 1, Groups: 8, Configure: func(_ *sim.Machine, cfg *node.Config) {
		cfg.Cluster.Replicas, cfg.ListIndex = 1, node.ListIndex{Nodes: 1, Quiet: quiet}
	}}
	simulate(t, cfg, func(_ *testing.T, c *cluster) {
		mono.Sleep(c.ctx, 20*time.Second) // the replicas spread
		leader := func(key string) *sim.Machine { return c.leader(shard.Spread(cfg.Groups)[shard.SlotOf(key)]) }
		a := &apart{cluster: c, front: c.Frontends[0], home: leader("ann")}
		for i := 0; a.source == nil || a.source == a.home; i++ {
			a.conv = fmt.Sprint("room", i)
			a.source = leader(a.conv)
		}
		a.create(a.conv, "bob", "ann")
		a.send(a.front, a.conv, "bob", "first")
		mono.Sleep(c.ctx, dormant)
		test(a)
	})
}

// wantMessage sends a message, which must be acknowledged in time, and must then be in ann's list.
func (a *apart) wantMessage(within time.Duration, token string, unread uint64) listPage {
	a.t.Helper()
	began := time.Now()
	a.send(a.source, a.conv, "bob", "hello")
	if took := time.Since(began); took > within {
		a.t.Errorf("the acknowledgment took %v", took)
	}
	page := a.list(a.front, "ann", "token="+token)
	if len(page.Rows) != 1 || page.Rows[0].Unread != unread || page.Unread != unread {
		a.t.Errorf("the list is %+v, want %d unread messages", page, unread)
	}
	return page
}

func TestListIndexIsBehind(t *testing.T) {
	simulateApart(t, func(a *apart) {
		t := a.t
		token := a.list(a.front, "ann", "").Token
		before := a.rowsRead(a.source)
		for range 100 {
			if page := a.list(a.front, "ann", "token="+token); len(page.Rows) > 0 || page.Unread != 1 || page.Partial {
				t.Fatalf("an unchanged list is %+v", page)
			}
		}
		if rows := a.rowsRead(a.source) - before; rows >= 100 {
			t.Errorf("the Raft group of a dormant conversation has read %v rows", rows)
		}
		token = a.wantMessage(50*time.Millisecond, token, 2).Token
		relays := slices.DeleteFunc(slices.Clone(a.Nodes), func(m *sim.Machine) bool { return m == a.source || m == a.home })
		if relays[0] == a.leader(shard.Meta) {
			slices.Reverse(relays)
		}
		a.cutLinks(a.source, relays[0])
		a.cutLinks(a.home, relays[1])
		mono.Sleep(a.ctx, dormant)
		token = a.list(a.front, "ann", "token="+token).Token

		// Both groups work, but the update cannot be delivered, not even through a relay.
		heal := a.cutLinks(a.source, a.home)
		page := a.wantMessage(5*time.Second, token, 3)
		if page = a.wantMessage(50*time.Millisecond, page.Token, 4); page.Partial {
			t.Error("the list is partial although all Raft groups respond")
		}
		if pending := a.metric(a.source, "chatnode_list_index_pending"); pending < 1 {
			t.Errorf("%v updates are pending", pending)
		}

		// The next leader owes the update too.
		a.source.Kill()
		if page := a.list(a.front, "ann", "token="+token); !page.Partial {
			t.Errorf("without the conversation's node, the list is %+v", page)
		}
		a.source.Start()
		a.until("a complete list", func() error {
			return contains(fmt.Sprintf("%+v", a.list(a.front, "ann", "token="+token)), "Partial:false Unread:4")
		})
		heal()
	})
}

func TestSendingWithoutTheRecipientsGroup(t *testing.T) {
	simulateApart(t, func(a *apart) {
		t := a.t
		ann := a.dial(token("ann"), a.front)
		live := make(chan wire.Feed, 100)
		a.background(func() {
			for f, err := range ann.WatchFeed(a.ctx, client.FeedQuery{}) {
				if err == nil {
					live <- f
				}
			}
		})
		await := func(unread uint64) {
			t.Helper()
			for f := (wire.Feed{}); len(f.Rows) == 0 || f.Rows[0].Unread != unread; {
				select {
				case f = <-live:
				case <-time.After(patience):
					t.Fatalf("the live list does not reach %d unread messages", unread)
				}
			}
		}
		await(1)
		a.send(a.source, a.conv, "bob", "wakes")
		await(2)
		mono.Sleep(a.ctx, dormant)

		a.home.Kill()
		a.wantMessage(5*time.Second, "", 3)
		a.wantMessage(50*time.Millisecond, "", 4)
		a.start(a.home)
		await(4)
	})
}
