package bench

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	backgroundRate  = 20 // messages per second
	missedTextBytes = 16 << 10
	firstMessage    = 2 // the sequence number of a conversation's first message
)

// cpuTime calls op n times, and records the nodes' CPU time per call in milliseconds.
func (h *longHistory) cpuTime(name string, n int, op func(i int) error) error {
	seconds, err := h.cpu(func() error { return each(n, 1, op) })
	h.res.Values[name] = seconds * 1000 / float64(n)
	return err
}

// search looks for rare words in the long conversation.
func (h *longHistory) search(ctx context.Context) error {
	return h.cpuTime("search_cpu_ms", 200, func(int) error {
		_, err := h.owner.Search(ctx, client.SearchQuery{Conv: h.long, Text: h.language.word(languageWords/10, languageWords, false)})
		return err
	})
}

// background measures the CPU time per second at a low message rate.
func (h *longHistory) background(ctx context.Context, name string) error {
	begin := time.Now()
	return h.cpuTime(name, int(h.w.Window.Seconds()), func(second int) error {
		return sendAll(ctx, "send", backgroundRate, func(i int) (*client.Client, client.Message) {
			n := second*backgroundRate + i + 1
			mono.Sleep(ctx, time.Until(begin.Add(time.Duration(n)*time.Second/backgroundRate)))
			return h.owner, client.Message{Conv: h.convs[i%len(h.convs)], Text: h.texts[n%len(h.texts)]}
		})
	})
}

func (h *longHistory) retainForAYear(ctx context.Context) error {
	if err := h.setRetention(ctx, (365 * 24 * time.Hour).Milliseconds()); err != nil {
		return err
	}
	mono.Sleep(ctx, h.w.Window) // the jobs examine the changed conversations once
	return ctx.Err()
}

func (h *longHistory) setRetention(ctx context.Context, ms int64) error {
	return h.eachConversation(func(conv chat.ConvID) error {
		_, err := h.owner.Alter(ctx, conv, client.Changes{RetentionMS: &ms})
		return err
	})
}

func (h *longHistory) eachConversation(fn func(chat.ConvID) error) error {
	return errors.Join(each(len(h.convs), atOnce, func(i int) error { return fn(h.convs[i]) }), fn(h.long))
}

// erasure erases several users at once and with a short grace period, so that idle time contributes little to the measurement.
func (h *longHistory) erasure(ctx context.Context) error {
	app, err := backend.New(h.Target.Backend())
	if err != nil {
		return err
	}
	before := h.Target.Usage()
	err = each(erasedUsers, erasedUsers, func(i int) error { return app.EraseUser(ctx, erasedUser(i)) })
	for i := 0; i < erasedUsers && err == nil; i++ {
		err = poll(ctx, func() (bool, error) {
			u, err := app.User(ctx, erasedUser(i))
			return u.Erasure == "done", err
		})
	}
	h.res.Values["erasure_cpu_ms"] = h.Target.Usage().Sub(before).CPU.Seconds() * 1000 / erasedUsers
	return err
}

// restart adds a flag to the nodes, and waits until they have finished the work that follows a start.
func (h *longHistory) restart(ctx context.Context, flag string) (err error) {
	if err := h.Target.Restart(ctx, flag); err != nil {
		return err
	}
	h.full, err = h.awaitStableFiles(ctx)
	return err
}

func (h *longHistory) shortenDeadline(ctx context.Context) error {
	return h.restart(ctx, "--storage-erase-within="+h.w.EraseWithin.String())
}

// catchUp stops a node while one Raft group receives long messages, and compares the traffic after its restart with their size.
func (h *longHistory) catchUp(ctx context.Context) error {
	if len(h.Target.Nodes) != 3 { // with fewer nodes there would be no quorum, and with more the node might not store the Raft group
		return nil
	}
	convs, err := h.conversations(ctx, h.owner, 1)
	if err != nil {
		return err
	}
	absent := h.Target.Nodes[2]
	if err := absent.Stop(); err != nil {
		return err
	}
	mono.Sleep(ctx, h.w.Window/2) // a leader keeps more of its log for a replica that responded recently
	fill := Throughput{Preload: h.w.MissedBytes / missedTextBytes}
	if err := fill.fillWith(ctx, h.owner, convs, texts(h.language.rnd, missedTextBytes)); err != nil {
		return err
	}
	mono.Sleep(ctx, h.w.Window/6) // the nodes truncate their logs
	before := launch.LoopbackBytes()
	if err := absent.Start(ctx); err != nil {
		return err
	}
	if err := poll(ctx, func() (bool, error) { return h.replicasCurrent(ctx) }); err != nil {
		return err
	}
	h.res.Values["catch_up_sent_per_missed_byte"] = float64(launch.LoopbackBytes()-before) / float64(fill.Preload*missedTextBytes)
	_, err = h.owner.Delete(ctx, convs[0])
	return err
}

func (r *Run) replicasCurrent(ctx context.Context) (bool, error) {
	s, err := r.Target.Status(ctx)
	for _, g := range s.Groups {
		for _, replica := range g.Replicas {
			if replica.Lag > 0 {
				return false, nil
			}
		}
	}
	return s.Health == "healthy", err
}

// purges measures the removal of one deleted message from disk, and then of many.
func (h *longHistory) purges(ctx context.Context) error {
	messages := rand.New(rand.NewPCG(h.Seed, 0)).Perm(len(h.convs) * h.w.Length)
	if err := h.purge(ctx, "purge_one", messages[:1]); err != nil {
		return err
	}
	return h.purge(ctx, "purge_scattered", messages[1:1+h.w.Deletions])
}

// purge deletes messages of the short conversations, and records the time and the disk writes per node until they are purged.
func (h *longHistory) purge(ctx context.Context, name string, messages []int) error {
	begin, written := time.Now(), launch.CountWrites(h.Target.PIDs())
	err := each(len(messages), atOnce, func(i int) error {
		_, err := h.owner.Erase(ctx, h.convs[messages[i]/h.w.Length], chat.Seq(firstMessage+messages[i]%h.w.Length))
		return err
	})
	if err != nil {
		return err
	}
	if _, _, err := h.awaitPurge(ctx); err != nil {
		return err
	}
	h.res.Values[name+"_seconds"] = time.Since(begin).Seconds()
	mono.Sleep(ctx, time.Until(begin.Add(h.w.EraseWithin))) // the search index is purged separately, by the same deadline
	h.res.Values[name+"_bytes"] = float64(written()) / float64(len(h.Target.Nodes))
	return ctx.Err()
}

// purged reports whether no node has deleted messages left to purge.
func (r *Run) purged(ctx context.Context) (bool, error) {
	waiting, err := r.Target.Metric(ctx, "chatnode_erasures_waiting")
	return !slices.ContainsFunc(waiting, func(n float64) bool { return n > 0 }), err
}

// removal lets all messages expire and then deletes the conversations. It records the share of the disk space that is free after each.
func (h *longHistory) removal(ctx context.Context) error {
	freed := func(name string) error {
		mono.Sleep(ctx, chat.RetentionMinMS*time.Millisecond+h.w.EraseWithin)
		size, err := h.awaitStableFiles(ctx)
		h.res.Values[name] = 1 - float64(size.state+size.index)/float64(h.full.state+h.full.index)
		return err
	}
	h.res.Values["stored_bytes"] = float64(h.full.state+h.full.index) / float64(len(h.Target.Nodes))
	if err := h.setRetention(ctx, chat.RetentionMinMS); err != nil {
		return err
	}
	if err := freed("freed_by_expiry"); err != nil {
		return err
	}
	if err := h.eachConversation(func(conv chat.ConvID) error { _, err := h.owner.Delete(ctx, conv); return err }); err != nil {
		return err
	}
	return freed("freed_by_deletion")
}
