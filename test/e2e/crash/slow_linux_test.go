//go:build e2e

package crash

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// slow skips unless the tests that take minutes were asked for.
func slow(t *testing.T) {
	t.Helper()
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: takes minutes; set CHATNODE_SLOW=1")
	}
}

// dial connects a user to every node of the cluster.
func dial(t *testing.T, c *clustertest.Cluster, user string) *client.Client {
	t.Helper()
	cl, err := client.Dial(t.Context(), c.Addrs(), client.StaticToken(c.Token(t, user)), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cl.Close() })
	return cl
}

// rooms creates conversations whose only member is the caller.
func rooms(t *testing.T, cl *client.Client, n int) []chat.ConvID {
	t.Helper()
	var res []chat.ConvID
	for i := range n {
		made, err := cl.Create(t.Context(), client.Conversation{Conv: chat.ConvID(fmt.Sprintf("room-%d", i))})
		if err != nil {
			t.Fatal(err)
		}
		res = append(res, made.Conv)
	}
	return res
}

// pump sends messages of 256 bytes as fast as they are acknowledged.
type pump struct {
	acked  atomic.Int64
	cancel context.CancelFunc
	wg     sync.WaitGroup
	mu     sync.Mutex
	errs   []error
	seqs   map[chat.ConvID]chat.Seq
}

func startPump(t *testing.T, cl *client.Client, convs []chat.ConvID, outstanding int) *pump {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	p := &pump{cancel: cancel, seqs: map[chat.ConvID]chat.Seq{}}
	body := strings.Repeat("x", 256)
	for i := range outstanding {
		p.wg.Go(func() {
			for k := i; ctx.Err() == nil; k++ {
				conv := convs[k%len(convs)]
				ack, err := cl.Send(context.WithoutCancel(ctx), client.Message{Conv: conv, Text: body})
				p.mu.Lock()
				if err != nil {
					p.errs = append(p.errs, err)
					p.mu.Unlock()
					return
				}
				p.seqs[conv] = max(p.seqs[conv], ack.Seq)
				p.mu.Unlock()
				p.acked.Add(1)
			}
		})
	}
	t.Cleanup(p.stop)
	return p
}

func (p *pump) stop() {
	p.cancel()
	p.wg.Wait()
}

// check stops the pump and compares what it was told with what is there.
func (p *pump) check(t *testing.T, cl *client.Client) {
	t.Helper()
	p.stop()
	if len(p.errs) > 0 {
		t.Errorf("%d sends failed, the first with %v", len(p.errs), p.errs[0])
	}
	var total chat.Seq
	for conv, seq := range p.seqs {
		info, err := cl.Info(t.Context(), conv)
		if err != nil {
			t.Fatal(err)
		}
		if info.Head != seq {
			t.Errorf("head of %s is %d, the last acknowledgement said %d", conv, info.Head, seq)
		}
		total += seq - 1 // without the entry that created it
	}
	if int64(total) != p.acked.Load() {
		t.Errorf("the conversations hold %d messages, %d were acknowledged", total, p.acked.Load())
	}
}

// replica finds one replica in a report.
func replica(r admin.ClusterReport, group shard.GroupID, id string) (admin.ReplicaReport, bool) {
	for _, g := range r.Groups {
		for _, p := range g.Replicas {
			if g.Group == group && string(p.Node) == id {
				return p, true
			}
		}
	}
	return admin.ReplicaReport{}, false
}

// TestFollowerFarBehind: a node that missed 200,000 messages comes back by
// installing snapshots, while the load goes on.
func TestFollowerFarBehind(t *testing.T) {
	slow(t)
	const missed = 200_000
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2, Args: []string{"--storage-erase-within=30s"}})
	cl := dial(t, c, "ann")
	convs := rooms(t, cl, 8)
	away := c.Nodes[2]
	before, err := c.Report(t, c.Nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	away.Kill(t)
	p := startPump(t, cl, convs, 256)
	await(t, 5*time.Minute, "messages that the node misses", func() error {
		if n := p.acked.Load(); n < missed {
			return fmt.Errorf("%d of %d", n, missed)
		}
		return nil
	})
	// The others keep their logs for the absent node, until they have to purge a deleted message.
	for i := range 8 {
		made, err := cl.Create(t.Context(), client.Conversation{Conv: chat.ConvID(fmt.Sprint("deleted-", i)), Title: "Title"})
		if err == nil {
			_, err = cl.Delete(t.Context(), made.Conv)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	await(t, 5*time.Minute, "logs cut behind the node that is away", func() error {
		r, err := c.Report(t, c.Nodes[0])
		if err != nil {
			return err
		}
		for _, g := range r.Groups[1:] {
			old, _ := replica(before, g.Group, away.ID)
			if now, ok := replica(r, g.Group, string(g.Leader)); !ok || now.First <= old.Last {
				return fmt.Errorf("group %d begins at %d, the node stopped at %d", g.Group, now.First, old.Last)
			}
		}
		return nil
	})
	away.Start(t)
	begin := time.Now()
	await(t, 5*time.Minute, "the node catches up under load", func() error {
		r, err := c.Report(t, c.Nodes[0])
		if err != nil {
			return err
		}
		for _, g := range r.Groups[1:] {
			old, _ := replica(before, g.Group, away.ID)
			now, ok := replica(r, g.Group, away.ID)
			if !ok || now.Applied <= old.Last || now.Lag > 5000 {
				return fmt.Errorf("group %d: %+v", g.Group, now)
			}
		}
		return nil
	})
	t.Logf("caught up after %v, with %d messages acknowledged in all", time.Since(begin).Round(time.Millisecond), p.acked.Load())
	p.check(t, cl)
	c.WaitHealthy(t)
}

// TestSaturation drives all cores and requires that no leader changes.
// CHATNODE_SATURATION says for how long; the default is two minutes.
func TestSaturation(t *testing.T) {
	slow(t)
	span := 2 * time.Minute
	if v := os.Getenv("CHATNODE_SATURATION"); v != "" {
		var err error
		if span, err = time.ParseDuration(v); err != nil {
			t.Fatal(err)
		}
	}
	c := clustertest.Start(t, clustertest.Config{Nodes: 3})
	cl := dial(t, c, "ann")
	p := startPump(t, cl, rooms(t, cl, 64), 1024)
	before := settled(t, c)
	timer := time.NewTimer(span)
	defer timer.Stop()
	<-timer.C
	if after := terms(t, c); !slices.Equal(before, after) {
		t.Errorf("terms went from %v to %v: an election without a fault", before, after)
	}
	t.Logf("%d acknowledged in %v, terms %v", p.acked.Load(), span, before)
	p.check(t, cl)
}

// settled gives the terms once leaders are spread: unchanged for ten seconds.
func settled(t *testing.T, c *clustertest.Cluster) []uint64 {
	t.Helper()
	last, since := terms(t, c), time.Now()
	await(t, 2*time.Minute, "leaders that stay", func() error {
		if now := terms(t, c); !slices.Equal(now, last) {
			last, since = now, time.Now()
		}
		if time.Since(since) < 10*time.Second {
			return fmt.Errorf("terms %v since %v", last, time.Since(since))
		}
		return nil
	})
	return last
}

func terms(t *testing.T, c *clustertest.Cluster) []uint64 {
	t.Helper()
	var res []uint64
	await(t, time.Minute, "a report of every group's term", func() error {
		r, err := c.Report(t, c.Nodes[0])
		if err != nil {
			return err
		}
		res = nil
		for _, g := range r.Groups {
			if g.Leader == "" {
				return fmt.Errorf("group %d has no leader", g.Group)
			}
			res = append(res, g.Term)
		}
		return nil
	})
	return res
}

// await looks at a condition until it holds.
func await(t *testing.T, patience time.Duration, what string, ok func() error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := launch.Until(ctx, what, ok); err != nil {
		t.Fatal(err)
	}
}
