package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
)

// Search measures the latency of searches across all conversations of a user.
type Search struct {
	Messages      int
	Conversations int
	Samples       int           // of each kind of query
	IndexWait     time.Duration // longest wait for the index, which grows behind the messages
	Name          string        // the conversations' ids begin with it; those of an earlier run are used again. Drawn if empty
	Against       string        // another chatnode binary, whose cluster is measured in turns with this one
}

// DefaultSearch returns the workload used for the published performance figures.
func DefaultSearch() Search {
	return Search{Messages: 1_000_000, Conversations: 200, Samples: 200, IndexWait: time.Hour}
}

// Validate reports every fault at once.
func (w Search) Validate() error {
	var errs valid.Errors
	errs.Within("conversations", w.Conversations, 1, 100_000)
	if w.Messages < w.Conversations || w.Messages > 100_000_000 {
		errs.Addf("messages: %d must be between the number of conversations and 100000000", w.Messages)
	}
	errs.Within("samples", w.Samples, 1, 1_000_000)
	if w.IndexWait < 0 {
		errs.Addf("index-wait: %v must not be negative", w.IndexWait)
	}
	if w.Name != "" && !chat.ValidConvID([]byte(w.Name+"-0")) {
		errs.Addf("name: %q is not a valid prefix for a conversation ID", w.Name)
	}
	return errs.Err()
}

// Run produces one result per kind of query. If the index is behind, it first measures queries against the lagging index.
func (w Search) Run(ctx context.Context, r *Run) error {
	if w.Against != "" {
		return w.inTurns(ctx, r)
	}
	clients, err := r.dial(ctx, 1, nil)
	if err != nil {
		return err
	}
	defer closeAll(clients)
	l := newLanguage(r.Seed)
	at, err := w.write(ctx, r, clients[0], l)
	if err != nil {
		return err
	}
	if behind, err := indexBehind(ctx, r, at); err != nil {
		return err
	} else if behind {
		if err := w.points(ctx, r, clients[0], l, ", index behind"); err != nil {
			return err
		}
	}
	if err := w.awaitIndex(ctx, r, at); err != nil {
		return err
	}
	return w.points(ctx, r, clients[0], l, "")
}

// writersMin is the minimum number of writing connections, which matters when a few conversations need many messages.
const writersMin = 16

// restingAge is an upper bound for the reported age of an index that is up to date.
const restingAge = 5 * time.Second

// write fills the conversations, unless an earlier run did so. It returns the time up to which messages must be indexed.
func (w Search) write(ctx context.Context, r *Run, c *client.Client, l *language) (at time.Time, err error) {
	if w.Name == "" {
		w.Name = fmt.Sprintf("b%08x", rand.Uint32())
	} else if _, err := c.Info(ctx, chat.ConvID(w.Name+"-0")); err == nil {
		return time.Now().Add(-restingAge), nil
	}
	members := make([][]chat.Change, w.Conversations)
	members[0] = []chat.Change{{User: rareSender, Role: chat.Writer}}
	convs, err := r.conversationsOf(ctx, c, w.Name, members)
	if err != nil {
		return at, err
	}
	if err := plantNeedles(ctx, r, c, convs[0]); err != nil {
		return at, fmt.Errorf("write the oldest messages: %w", err)
	}
	for len(convs) < writersMin { // each is filled by one connection
		convs = append(convs, convs...)
	}
	fill := Throughput{Preload: w.Messages / len(convs)}
	err = fill.fill(ctx, r, convs, l.texts())
	return time.Now(), err
}

// indexBehind reports whether any node's index is missing messages sent before the given time.
func indexBehind(ctx context.Context, r *Run, at time.Time) (bool, error) {
	ages, err := r.Target.Metric(ctx, indexLagMetric)
	return len(ages) > 0 && slices.Max(ages) >= time.Since(at).Seconds(), err
}

// awaitIndex waits until every node has indexed the messages sent before the given time.
func (w Search) awaitIndex(ctx context.Context, r *Run, at time.Time) error {
	for told := (time.Time{}); ; {
		behind, err := indexBehind(ctx, r, at)
		if err != nil {
			return err
		}
		if !behind {
			r.say("the search index caught up after %v", time.Since(at).Round(time.Second))
			return nil
		}
		if time.Since(at) > w.IndexWait {
			return fmt.Errorf("index-wait: the index is still behind after %v", w.IndexWait)
		}
		if time.Since(told) > 10*time.Second {
			told = time.Now()
			r.say("waiting for the index")
		}
		if !mono.Sleep(ctx, 100*time.Millisecond) {
			return ctx.Err()
		}
	}
}

// points measures each kind of query that the cluster supports.
func (w Search) points(ctx context.Context, r *Run, c *client.Client, l *language, when string) error {
	for _, kind := range l.queries() {
		if !kind.supportedBy(c) {
			continue
		}
		if err := w.point(ctx, r, c, kind.label+when, kind); err != nil {
			return err
		}
	}
	return nil
}

// kindLong is the time after which a slow kind of query gets no further samples.
const kindLong = 30 * time.Second

// point asks one query after the other.
func (w Search) point(ctx context.Context, r *Run, c *client.Client, label string, kind queryKind) error {
	res := r.result(ctx, "search", label, map[string]any{"messages": w.Messages, "conversations": w.Conversations, "samples": w.Samples})
	res.Errors = make(map[string]int64)
	h, hits, begin, before := NewHistogram(), 0, time.Now(), r.Target.Usage()
	samples := 0
	for ; samples < w.Samples && time.Since(begin) < kindLong; samples++ {
		asked := time.Now()
		found, err := fillPage(ctx, c, kind.query(kind.words()))
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			res.Errors[string(chat.CodeOf(err))]++
			continue
		}
		h.Record(time.Since(asked))
		hits += found
	}
	res.count(int64(samples), time.Since(begin))
	res.Latency["search"] = h.Latency()
	res.Values["hits"] = float64(hits) / float64(samples)
	if err := r.use(&res, r.Target.Usage().Sub(before)); err != nil {
		return err
	}
	return r.Sink.Add(res)
}
