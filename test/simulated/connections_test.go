package simulated

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
	"github.com/chatnode/chatnode/wire"
)

// links returns to how many other nodes a node is connected, and how many it considers down.
func (c *cluster) links(m *sim.Machine) (up, down int) {
	_, text, err := c.try(m, metricsToken(), "GET", "/metrics", "", nil)
	check(c.t, err)
	for line := range strings.Lines(string(text)) {
		switch {
		case !strings.HasPrefix(line, "chatnode_member_up{"), strings.Contains(line, `"`+m.ID()+`"`):
		case strings.HasSuffix(line, " 1\n"):
			up++
		default:
			down++
		}
	}
	return up, down
}

// sparse is a cluster whose nodes connect on demand (ADR 0128), with one conversation.
type sparse struct {
	*cluster
	group    shard.GroupID // of the conversation
	sent     []string
	received int // by every subscription
}

// replicas returns the replicas of a Raft group.
func (s *sparse) replicas(g shard.GroupID) (ids []string) {
	for _, r := range must(s.report(s.leader(shard.Meta))).Groups[g].Replicas {
		ids = append(ids, string(r.Node))
	}
	return ids
}

// outsider returns a node without replicas, whose only permanent connections are those to the meta group.
func (s *sparse) outsider(except ...*sim.Machine) *sim.Machine {
	holders := slices.Concat(s.replicas(0), s.replicas(1), s.replicas(2), s.replicas(3))
	return s.Nodes[slices.IndexFunc(s.Nodes, func(m *sim.Machine) bool { return !slices.Contains(holders, m.ID()) && !slices.Contains(except, m) })]
}

// outsideMeta returns the conversation's replicas to which an outsider has no permanent connection.
func (s *sparse) outsideMeta() []string {
	meta := s.replicas(shard.Meta)
	return slices.DeleteFunc(s.replicas(s.group), func(id string) bool { return slices.Contains(meta, id) })
}

func (s *sparse) lead(id string) {
	s.until("the transfer to "+id, func() error { return s.Transfer(s.ctx, int(s.group), id) })
}

// remembered returns the conversation's leader, after a node has used it and has closed the connection to it.
func (s *sparse) remembered(by *sim.Machine) *sim.Machine {
	id := s.outsideMeta()[0]
	s.lead(id)
	s.exchange(time.Second, by)
	s.rest(by)
	if leader := s.leader(s.group); leader.ID() != id {
		s.t.Fatalf("the leadership has moved from %s to %s", id, leader.ID())
	}
	return s.leader(s.group)
}

// awaitRecovery also waits for the end of the failover, during which the other replicas would depose a restarted node that leads again.
func (s *sparse) awaitRecovery() {
	check(s.t, s.AwaitHealthy(s.ctx))
	mono.Sleep(s.ctx, 2*time.Second)
}

// rest waits until idle connections are closed, and requires that a node is left with those to the meta group.
func (s *sparse) rest(m *sim.Machine) {
	s.t.Helper()
	mono.Sleep(s.ctx, peer.DefaultConfig().IdleAfter*4/3)
	if up, down := s.links(m); up != len(s.replicas(shard.Meta)) || down != 0 {
		s.t.Fatalf("idle %s is connected to %d nodes and considers %d down, want only the meta group", m.ID(), up, down)
	}
}

// exchange sends a message and lists the conversation through each machine. Every request must succeed at once.
func (s *sparse) exchange(within time.Duration, through ...*sim.Machine) {
	s.t.Helper()
	for _, m := range through {
		began, text := time.Now(), fmt.Sprint("message ", len(s.sent))
		s.sent = append(s.sent, text)
		status, body, err := s.try(m, token("ann"), "POST", "/v1/conversations/tea/messages", uuid.NewV4().String(), object{"text": text})
		if err != nil || status/100 != 2 || time.Since(began) > within {
			s.t.Fatalf("send through %s: status %d after %v, want success within %v: %s %v", m.ID(), status, time.Since(began), within, body, err)
		}
		_, body, err = s.try(m, token("bob"), "GET", "/v1/feed", "", nil)
		check(s.t, err)
		check(s.t, contains(string(body), fmt.Sprintf(`"msg_no":%d,"unread":%[1]d,`, len(s.sent))))
	}
}

// receive requires that a subscription delivers the messages that have been sent since the last time.
func (s *sparse) receive(sub *client.Subscription) {
	s.t.Helper()
	for _, want := range s.sent[s.received:] {
		e := must(sub.Next(s.ctx))
		for e.Type != chat.Message {
			e = must(sub.Next(s.ctx))
		}
		if e.Body.Text != want {
			s.t.Fatalf("received %q, want %q", e.Body.Text, want)
		}
	}
}

func sparseConfig() sim.Config {
	return sim.Config{
		Nodes: peer.DefaultConfig().MeshMax + 1, Frontends: 1, Groups: 3,
		Configure: func(_ *sim.Machine, cfg *node.Config) { cfg.TLS.PeerAuto = false },
	}
}

func TestConnectionsOnDemand(t *testing.T) {
	require.Extended(t)
	const quick, failover = 100 * time.Millisecond, 4 * time.Second
	cfg := sparseConfig()
	simulate(t, cfg, func(t *testing.T, c *cluster) {
		c.create("tea", "ann", "bob")
		s := &sparse{cluster: c}
		mono.Sleep(c.ctx, 10*time.Second) // the replicas spread
		for len(s.outsideMeta()) == 0 {
			s.group++
		}
		if shard.Spread(cfg.Groups)[shard.SlotOf("tea")] != s.group {
			c.move("tea", s.group)
		}
		front, quiet := c.Frontends[0], s.outsider()
		host := s.outsider(quiet) // of clients
		operator := s.outsider(quiet, host)
		c.Operator.Nodes = func() []launch.Address { // a status request connects a node to all others
			return []launch.Address{{Node: operator.ID(), URL: "http://" + operator.Client()}}
		}
		s.rest(quiet)
		s.exchange(quick, quiet, front)
		if up, _ := c.links(quiet); up > len(c.Nodes)/2 {
			t.Errorf("two requests have left %s with connections to %d nodes", quiet.ID(), up)
		}

		t.Log("the first client of a store node gets presence and live delivery")
		ann, bob := c.dial(token("ann"), front), c.dial(token("bob"), host)
		w := c.watchPresence(ann, "bob")
		w.await(wire.StateOnline)
		subs := []*client.Subscription{must(ann.Subscribe("tea", 1)), must(bob.Subscribe("tea", 1))}
		deliver := func(within time.Duration) {
			t.Helper()
			s.exchange(within, quiet, host, front)
			for _, sub := range subs {
				s.receive(sub)
			}
			s.received = len(s.sent)
		}
		deliver(quick)

		t.Log("the leader that the quiet node remembers crashes")
		leader := s.remembered(quiet)
		leader.Kill()
		deliver(failover)
		c.start(leader)
		s.awaitRecovery()

		t.Log("the leader that it remembers has long been cut off")
		leader = s.remembered(quiet)
		heal := c.Net.Impair(simnet.Rule{Match: simnet.Between(leader.Host), Drop: true})
		mono.Sleep(c.ctx, failover)
		deliver(2 * peer.DefaultConfig().OpenWait)
		deliver(quick)
		heal()
		s.awaitRecovery()

		t.Log("the leader that it remembers returns at another address")
		leader, moved := s.remembered(quiet), c.AddMachine()
		leader.Kill()
		moved.Install(leader.ID(), leader.Disk().Clone())
		c.Nodes[leader.Index] = moved
		c.start(moved)
		s.awaitRecovery()
		s.lead(moved.ID())
		deliver(quick)

		t.Log("presence has lasted, and the store node disconnects after its last client")
		check(t, bob.SetPresence(c.ctx, wire.StateIdle))
		w.await(wire.StateIdle, wire.StateOffline)
		check(t, bob.Close())
		w.await(wire.StateOffline)
		mono.Sleep(c.ctx, peer.DefaultConfig().IdleAfter/2)
		s.rest(host)
		s.exchange(quick, quiet, host)
	})
}

// TestOnDemandClusterMoves restarts all nodes at new addresses, while the old ones drop every packet. No node is admitted before it has
// found the other replicas of its Raft groups.
func TestOnDemandClusterMoves(t *testing.T) {
	require.Extended(t)
	cfg := sparseConfig()
	cfg.Frontends, cfg.Configure = 0, nil
	simulate(t, cfg, func(_ *testing.T, c *cluster) {
		c.create("tea", "ann")
		for i, old := range c.Nodes {
			old.Kill()
			c.Net.Impair(simnet.Rule{Match: simnet.Between(old.Host), Drop: true})
			c.Nodes[i] = c.AddMachine()
			c.Nodes[i].Install(old.ID(), old.Disk().Clone())
		}
		for _, m := range c.Nodes {
			m.Start()
		}
		c.awaitHealthy()
		c.send(nil, "tea", "ann", "moved")
		for _, m := range c.Nodes {
			c.wantTexts(m, "tea", "moved")
		}
	})
}
