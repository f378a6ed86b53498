package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/wake"
)

const (
	setupAtOnce = 256 // users that are prepared concurrently, so that their commands share Raft log entries
	setupMax    = 10 * time.Minute
)

// mixedConv is a conversation of the mixed workload.
type mixedConv struct {
	id      chat.ConvID
	direct  bool
	members []*mixedUser // the active users come first, and the first of them creates the conversation

	audience struct{ active, offline int } // the numbers of members
}

// prepare creates the accounts, conversations and push subscriptions, and connects the n active users.
func (p *mixedPoint) prepare(ctx context.Context, n int) error {
	users := p.populate(n)
	p.active = users[:n]
	offline := users[n:]
	web := &http.Client{Transport: &http.Transport{DialContext: p.r.Target.NetDial(), MaxIdleConnsPerHost: setupAtOnce}}
	defer web.CloseIdleConnections()
	if err := each(n, setupAtOnce, func(i int) error { return users[i].signUp(ctx, web) }); err != nil {
		return fmt.Errorf("create an account: %w", err)
	}
	if err := each(n, setupAtOnce, func(i int) error { return users[i].createConversations(ctx) }); err != nil {
		return fmt.Errorf("create a conversation: %w", err)
	}
	if err := each(len(offline), setupAtOnce, func(i int) error { return p.pushes.subscribe(ctx, web, offline[i]) }); err != nil {
		return fmt.Errorf("register a push subscription: %w", err)
	}
	return each(n, setupAtOnce, func(i int) error { return users[i].connect(ctx, 0) })
}

// populate returns n active users followed by the offline users, and assigns all of them to conversations at random.
func (p *mixedPoint) populate(n int) []*mixedUser {
	name, urls := fmt.Sprintf("m%08x", rand.Uint32()), p.r.Target.URLs()
	users := make([]*mixedUser, n+int(float64(n)*p.Offline))
	for i := range users {
		users[i] = &mixedUser{
			p: p, index: i, id: chat.UserID(fmt.Sprintf("%s-%d", name, i)), url: urls[i%len(urls)], offline: i >= n,
			rnd: rand.New(rand.NewPCG(p.r.Seed, 1<<32+uint64(i))), marksDue: wake.New(), listDue: wake.New(), disconnect: func() {},
		}
	}
	rnd, groups := rand.New(rand.NewPCG(p.r.Seed, 10)), 0
	for _, m := range p.Memberships {
		for range m.Count {
			for indexes := range slices.Chunk(rnd.Perm(len(users)), m.Members) {
				slices.Sort(indexes)
				c := &mixedConv{direct: len(indexes) == 2 && m.Members == 2}
				for _, i := range indexes {
					c.members = append(c.members, users[i])
				}
				c.audience.active, _ = slices.BinarySearch(indexes, n)
				c.audience.offline = len(indexes) - c.audience.active
				if c.direct {
					c.id = chat.DirectID(c.members[0].id, c.members[1].id)
				} else {
					c.id = chat.ConvID(fmt.Sprintf("%s-g%d", name, groups))
					groups++
				}
				if creator := c.members[0]; creator.offline || creator.room(c.id) != nil {
					continue
				}
				for _, u := range c.members {
					u.rooms = append(u.rooms, &room{mixedConv: c, readBy: map[chat.UserID]chat.Seq{}})
				}
			}
		}
	}
	for _, u := range users[:n] {
		u.open = u.rooms[u.rnd.IntN(len(u.rooms))]
	}
	return users
}

// signUp creates the user's account and session. It signs in with a ticket, because hashing passwords would dominate the setup.
func (u *mixedUser) signUp(ctx context.Context, web *http.Client) error {
	t := u.p.r.Target
	admin, anonymous := launch.Operator{HTTP: web, Token: t.Token}, launch.Operator{HTTP: web}
	var created struct {
		Ticket string `json:"ticket"`
	}
	node := t.Nodes[u.index%len(t.Nodes)]
	if err := admin.Call(ctx, http.MethodPost, node.URL+"/v1/admin/users", map[string]any{"user": u.id, "ticket": true}, &created); err != nil {
		return err
	}
	u.account = &client.Account{Addresses: []string{u.url}, HTTP: t.HTTP} // only this client reaches nodes in network namespaces
	return anonymous.Call(ctx, http.MethodPost, u.url+"/v1/ticket", created, &u.account.Grant)
}

// createConversations creates the conversations in which the user is the first member.
func (u *mixedUser) createConversations(ctx context.Context) error {
	own := slices.DeleteFunc(slices.Clone(u.rooms), func(r *room) bool { return r.members[0] != u })
	if len(own) == 0 {
		return nil
	}
	c, err := u.dial(ctx)
	if err != nil {
		return err
	}
	defer closeAll([]*client.Client{c})
	for _, r := range own {
		made := client.Conversation{Kind: chat.Direct, To: r.members[len(r.members)-1].id}
		if !r.direct {
			made = client.Conversation{Conv: r.id, Title: "bench"}
			for _, id := range r.others(u) {
				made.Members = append(made.Members, chat.Change{User: id, Role: chat.Writer})
			}
		}
		if _, err := c.Create(ctx, made); err != nil {
			return err
		}
	}
	return nil
}

// others returns the IDs of the members other than u.
func (c *mixedConv) others(u *mixedUser) (ids []chat.UserID) {
	for _, m := range c.members {
		if m != u {
			ids = append(ids, m.id)
		}
	}
	return ids
}
