package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

// verify checks that every message was acknowledged, delivered once and stored in its history.
func (g *growing) verify(ctx context.Context) error {
	g.mu.Lock()
	err, unseen := g.disorder, g.unseen
	g.mu.Unlock()
	if failed := g.errors.total.Load(); failed > 0 {
		return fmt.Errorf("%d messages failed: %v", failed, g.errors.counts())
	}
	if err == nil && unseen > 0 {
		err = fmt.Errorf("%d messages did not reach their subscribers", unseen)
	}
	return errors.Join(err, each(len(g.convs), len(g.readers), func(k int) error {
		g.mu.Lock()
		sent := slices.Clone(g.sent[k])
		g.mu.Unlock()
		if err := verifyHistory(ctx, g.readers[k%len(g.readers)], g.convs[k], sent); err != nil {
			return fmt.Errorf("history of %s: %w", g.convs[k], err)
		}
		return nil
	}))
}

// verifyConsumer checks that the change stream consumer reproduces the Merkle root of every conversation, and then stops it.
func (g *growing) verifyConsumer(ctx context.Context, res *Result) error {
	ctx, cancel := context.WithTimeout(ctx, g.w.Patience)
	defer cancel()
	defer g.consumer.Stop()
	err := each(len(g.convs), len(g.readers), func(k int) error {
		info, err := g.readers[k%len(g.readers)].Info(ctx, g.convs[k])
		if err != nil {
			return err
		}
		return g.consumer.Verify(ctx, g.convs[k], info.Head, info.Root)
	})
	stats := g.consumer.Stats()
	res.Values["consumer_roots"], res.Values["consumer_kills"] = float64(stats.Roots), float64(stats.Kills)
	return err
}

// verifyHistory checks that a conversation contains the sent messages at their acknowledged sequence numbers, and matches its
// Merkle root.
func verifyHistory(ctx context.Context, c *client.Client, conv chat.ConvID, sent []growMessage) error {
	info, err := c.Info(ctx, conv)
	if err != nil {
		return err
	}
	tree := client.NewTree(conv)
	var found []growMessage
	for after := chat.Seq(0); after < info.Head; {
		page, err := c.History(ctx, client.Query{Conv: conv, Page: wire.After, At: after})
		if err != nil {
			return err
		}
		if len(page.Entries) == 0 {
			return fmt.Errorf("the last entry is %d, but the head is %d", after, info.Head)
		}
		for i := range page.Entries {
			e := &page.Entries[i]
			if err := tree.Add(e); err != nil {
				return err
			}
			if due, ok := stampOf(e); ok {
				found = append(found, growMessage{due, e.Seq})
			}
			after = e.Seq
		}
	}
	if !slices.Equal(found, sent) {
		return fmt.Errorf("the %d stored messages do not match the %d sent messages and their acknowledged sequence numbers", len(found), len(sent))
	}
	if tree.Root().Hash != info.Root {
		return errors.New("the entries do not match the Merkle root")
	}
	return nil
}
