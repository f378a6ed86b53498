// Package consumer is a change stream consumer that checks the stream's guarantee. It builds the Merkle tree of every conversation from
// the stream alone, while it is killed and restarted at random moments.
//
// The consumer models an application that commits its cursor in the same transaction as its effects. A kill aborts the request in flight
// and discards everything except that committed state, including a page that was received but not committed.
package consumer

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/merkle"
)

const (
	lifeMax     = 4 * time.Second
	downtimeMax = time.Second // a backlog builds up meanwhile
	crashOdds   = 200         // one in this many pages is lost before its commit
)

// Consumer follows the change stream from the moment of [Start].
type Consumer struct {
	cfg     backend.Config
	cancel  context.CancelFunc
	hurry   context.CancelFunc // ends the additional downtime of a slow pace
	running sync.WaitGroup

	mu     sync.Mutex // guards the committed state below
	cursor string
	trees  map[chat.ConvID]*merkle.Range
	stats  Stats
	err    error // the first violation
}

// Stats counts what a consumer has done.
type Stats struct {
	Entries int `json:"entries"`
	Kills   int `json:"kills"`
	Roots   int `json:"roots"` // conversations whose Merkle root was reproduced
}

// Start enables the change stream and follows it until [Consumer.Stop]. Call it before the first conversation is created. The
// configuration must have the auth secret. The downtime after a kill is multiplied by pace until [Consumer.Verify] is called.
func Start(ctx context.Context, cfg backend.Config, seed uint64, pace float64) (*Consumer, error) {
	client, err := backend.New(cfg)
	if err == nil {
		err = client.EnableChanges(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("enable the change stream: %w", err)
	}
	first, err := client.ReadChanges(ctx, backend.ChangesOptions{})
	if err != nil {
		return nil, fmt.Errorf("start the change stream: %w", err)
	}
	c := &Consumer{cfg: cfg, cursor: first.Cursor, trees: make(map[chat.ConvID]*merkle.Range)}
	ctx, c.cancel = context.WithCancel(context.WithoutCancel(ctx))
	paced, hurry := context.WithCancel(ctx)
	c.hurry = hurry
	c.running.Go(func() {
		for rnd := rand.New(rand.NewPCG(seed, 47)); ; {
			downtime := time.Duration(rnd.Int64N(int64(downtimeMax)))
			mono.Sleep(paced, time.Duration(float64(downtime)*(pace-1)))
			if !mono.Sleep(ctx, downtime) {
				return
			}
			err := c.live(ctx, rnd)
			c.mu.Lock()
			c.err = err
			c.stats.Kills++
			c.mu.Unlock()
			if err != nil {
				return
			}
		}
	})
	return c, nil
}

// Stop ends the consumer.
func (c *Consumer) Stop() {
	c.cancel()
	c.running.Wait()
}

// live runs the consumer from its committed cursor until it is killed. Each life starts on a random node, with a random page size.
func (c *Consumer) live(ctx context.Context, rnd *rand.Rand) error {
	ctx, kill := context.WithTimeout(ctx, time.Duration(rnd.Int64N(int64(lifeMax))))
	defer kill()
	cfg := c.cfg
	cfg.Addresses = nil
	for _, i := range rnd.Perm(len(c.cfg.Addresses)) {
		cfg.Addresses = append(cfg.Addresses, c.cfg.Addresses[i])
	}
	client, err := backend.New(cfg)
	if err != nil {
		return err
	}
	options := backend.ChangesOptions{Cursor: c.cursor, Limit: []int{7, 100, 1000, 1000}[rnd.IntN(4)]}
	for page, err := range client.FollowChanges(ctx, options) {
		if err != nil || rnd.IntN(crashOdds) == 0 {
			return err
		}
		if err := c.commit(page); err != nil {
			return err
		}
	}
	return nil
}

func (c *Consumer) commit(page backend.ChangePage) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, change := range page.Changes {
		tree := c.trees[change.Conv]
		if tree == nil {
			tree = new(merkle.Range)
			c.trees[change.Conv] = tree
		}
		for i := range change.Entries {
			e := &change.Entries[i]
			if next := chat.Seq(tree.Size() + 1); e.Seq != next {
				return fmt.Errorf("an entry is missing or repeated: %s has entry %d where entry %d is due", change.Conv, e.Seq, next)
			}
			tree.Append(chat.LeafHash(e))
			c.stats.Entries++
		}
	}
	c.cursor = page.Cursor
	return nil
}

// Verify waits until the consumer has the latest entry of a conversation, and then compares the Merkle roots.
func (c *Consumer) Verify(ctx context.Context, conv chat.ConvID, head chat.Seq, root chat.Hash) error {
	c.hurry()
	var violation error
	err := launch.Until(ctx, "the consumer catches up", func() error {
		c.mu.Lock()
		defer c.mu.Unlock()
		switch tree := c.trees[conv]; {
		case c.err != nil:
			violation = c.err
		case tree == nil || tree.Size() < uint64(head):
			return fmt.Errorf("an entry is missing: %s has not reached entry %d", conv, head)
		case tree.Root() != root:
			violation = fmt.Errorf("the %d entries of %s do not have the Merkle root of its %d stored entries", tree.Size(), conv, head)
		default:
			c.stats.Roots++
		}
		return nil
	})
	if violation != nil {
		err = violation
	}
	if err != nil {
		return fmt.Errorf("change stream: %w", err)
	}
	return nil
}

// Stats returns what the consumer has done so far.
func (c *Consumer) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stats
}
