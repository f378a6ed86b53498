package costs

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/sim"
)

const (
	frontends    = 2
	usersPerNode = 8 // who are connected; as many again are offline
	teamSize     = 4

	networkTick       = 2 * time.Millisecond
	startMax          = 5 * time.Minute
	placementQuiet    = 7 * time.Second  // longer than the placement loop waits before it spreads the leaders
	subscriptionDelay = 22 * time.Second // 20 seconds after a new push subscription, a leader searches all Raft groups for missed messages
)

// world is a cluster with its users. Each user shares one conversation with a partner, of whom one is online and one offline, and all other
// conversations with a team. Each team has a further user who owns these conversations, and is offline.
type world struct {
	cluster         *sim.Cluster
	groups          int
	conversations   int // of each user
	online, offline []*user
	endpoint        *pushEndpoint
}

type user struct {
	id       chat.UserID
	index    int // among the online or the offline users
	host     netip.Addr
	teammate *user         // the next one in the team
	partner  *user         // of an online user
	rooms    []chat.ConvID // the team's conversations
	pair     chat.ConvID   // the conversation with the partner

	*session // nil while the user is not connected
}

// room returns the conversation to which only this user sends.
func (u *user) room() chat.ConvID { return u.rooms[u.index%teamSize] }

// newWorld must be called in a bubble. The nodes write their warnings to log, which may be nil.
func newWorld(nodes, conversations int, log io.Writer) *world {
	w := &world{groups: nodes, conversations: conversations}
	w.cluster = sim.New(sim.Config{
		Seed: 1, Nodes: nodes, Frontends: frontends, Groups: w.groups, Timeline: log, LogLevel: slog.LevelWarn,
		Configure: func(_ *sim.Machine, cfg *node.Config) {
			cfg.TLS.PeerAuto = false // a handshake for each pair of nodes would take most of the CPU time
			cfg.Push.Allow = []string{pushHost}
		},
	})
	w.cluster.Net.Tick = networkTick
	w.online = newUsers("online", "127.76.254.1", nodes*usersPerNode, conversations-1)
	w.offline = newUsers("offline", "127.76.254.2", nodes*usersPerNode, conversations-1)
	for i, u := range w.online {
		u.partner, u.pair = w.offline[i], chat.ConvID(fmt.Sprintf("pair-%04d", i))
	}
	return w
}

func newUsers(prefix, host string, count, rooms int) []*user {
	users := make([]*user, count)
	for i := range users {
		users[i] = &user{id: chat.UserID(fmt.Sprintf("%s-%04d", prefix, i)), index: i, host: netip.MustParseAddr(host)}
	}
	for team := range slices.Chunk(users, teamSize) {
		ids := make([]chat.ConvID, rooms)
		for i := range ids {
			ids[i] = chat.ConvID(fmt.Sprintf("room-%s-%03d", team[0].id, i))
		}
		for i, u := range team {
			u.teammate, u.rooms = team[(i+1)%teamSize], ids
		}
	}
	return users
}

// start returns when the conversations and push subscriptions exist, and only periodic work is left.
func (w *world) start(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, startMax)
	defer cancel()
	if w.endpoint, err = startPushEndpoint(ctx, w.cluster.Net); err != nil {
		return err
	}
	for _, m := range w.cluster.Nodes[1:] { // if they joined one by one, replicas would move several times
		m.Start()
	}
	if err := w.cluster.Start(ctx); err != nil {
		return err
	}
	if _, err := forEach(ctx, sampleOf(w.offline), w.subscribeToPush); err != nil {
		return fmt.Errorf("subscribe to push notifications: %w", err)
	}
	subscribed := time.Now()
	if err := w.awaitPlacement(ctx); err != nil {
		return err
	}
	if _, err := forEach(ctx, slices.Concat(w.online, w.offline), w.createConversations); err != nil {
		return fmt.Errorf("create the conversations: %w", err)
	}
	mono.Sleep(ctx, max(jobsDelay, subscriptionDelay-time.Since(subscribed)))
	return nil
}

// awaitPlacement waits until replicas and leaders have stopped moving.
func (w *world) awaitPlacement(ctx context.Context) error {
	var last launch.Status
	sameTerm := func(a, b launch.Group) bool { return a.Term == b.Term }
	for changed := time.Now(); time.Since(changed) < placementQuiet; {
		if !mono.Sleep(ctx, time.Second) {
			return fmt.Errorf("replicas or leaders still move after %v; the cluster is %s: %q", startMax, last.Health, last.Reasons)
		}
		s, err := w.cluster.Status(ctx)
		if err != nil {
			return err
		}
		if s.Health != "healthy" || s.Epoch != last.Epoch || !slices.EqualFunc(s.Groups, last.Groups, sameTerm) {
			changed = time.Now()
		}
		last = s
	}
	return nil
}

// createConversations creates the conversations of a team, if the user is its first member.
func (w *world) createConversations(ctx context.Context, u *user) error {
	if u.index%teamSize != 0 {
		return nil
	}
	owner, err := w.dial(ctx, &user{id: "owner-" + u.id, host: u.host})
	if err != nil {
		return err
	}
	defer owner.Close() //nolint:errcheck // every request has been answered
	var team []chat.Change
	var all []client.Conversation
	for range teamSize {
		team = append(team, writer(u))
		if u.partner != nil {
			all = append(all, client.Conversation{Conv: u.pair, Members: []chat.Change{writer(u), writer(u.partner)}})
		}
		u = u.teammate
	}
	for _, room := range u.rooms {
		all = append(all, client.Conversation{Conv: room, Members: team})
	}
	for _, conv := range all {
		if _, err := owner.Create(ctx, conv); err != nil {
			return err
		}
	}
	return nil
}

func writer(u *user) chat.Change { return chat.Change{User: u.id, Role: chat.Writer} }

func (w *world) subscribeToPush(ctx context.Context, u *user) error {
	api := launch.Operator{HTTP: w.cluster.HTTP, Token: u.token()}
	hook := client.PushSubscription{Kind: "hook", Endpoint: pushURL(u.id), Secret: pushSecret, Notices: true}
	return api.Call(ctx, http.MethodPut, w.frontendOf(u)+"/v1/devices/phone/push", hook, nil)
}

func (u *user) token() string { return launch.Token([]byte(sim.Secret), string(u.id), "") }

func (w *world) frontendOf(u *user) string {
	return "http://" + w.cluster.Frontends[u.index%frontends].Client()
}

func (w *world) dial(ctx context.Context, u *user) (*client.Client, error) {
	cfg := client.DefaultConfig()
	cfg.NetDial = w.cluster.Net.Process(u.host).DialContext
	return client.Dial(ctx, []string{w.frontendOf(u)}, client.StaticToken(u.token()), cfg)
}

// forEach calls fn for the users, and returns their number. The calls start evenly over half a second, so that few share a batch.
func forEach(ctx context.Context, users []*user, fn func(context.Context, *user) error) (int, error) {
	errs := make([]error, len(users))
	var running sync.WaitGroup
	for i, u := range users {
		running.Go(func() { errs[i] = fn(ctx, u) })
		mono.Sleep(ctx, time.Second/2/time.Duration(len(users)))
	}
	running.Wait()
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return 0, fmt.Errorf("%s: %w", users[i].id, errs[i])
	}
	return len(users), nil
}

// close stops all goroutines.
func (w *world) close() {
	disconnect(slices.Concat(w.online, w.offline))
	w.cluster.Close()
	if w.endpoint != nil {
		w.endpoint.close()
	}
	mono.Sleep(context.Background(), time.Minute) // idle HTTP connections and timers of the stopped processes expire
}
