//go:build e2e

package nodetest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

// lister is a user with many conversations.
type lister struct {
	*client.Client
	convs int
	token string
}

func newLister(b *testing.B, c *clustertest.Cluster, convs int) *lister {
	b.Helper()
	dial := func(user string) *client.Client {
		cfg, token := client.DefaultConfig(), c.Token(b, user)
		cfg.Device = "bench"
		cl, err := client.Dial(b.Context(), []string{c.Nodes[0].URL()}, func(context.Context) (string, error) { return token, nil }, cfg)
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { cl.Close() })
		return cl
	}
	const hosts = 200
	user := fmt.Sprint("user", convs)
	members := []chat.Change{{User: chat.UserID(user), Role: chat.Writer}}
	var wg sync.WaitGroup
	for h := range hosts {
		host := dial(fmt.Sprint(user, "-host", h))
		wg.Go(func() {
			for i := h; i < convs && !b.Failed(); i += hosts {
				id := chat.ConvID(fmt.Sprint(user, "-", i))
				_, err := host.Create(b.Context(), client.Conversation{Conv: id, Title: fmt.Sprint("room ", i), Members: members})
				if err == nil {
					_, err = host.Send(b.Context(), client.Message{Conv: id, Text: fmt.Sprint("hello ", i)})
				}
				if err != nil {
					b.Error(err)
				}
			}
		})
	}
	wg.Wait()
	return &lister{Client: dial(user), convs: convs}
}

func (l *lister) page(ctx context.Context) error {
	_, err := l.Feed(ctx, client.FeedQuery{Limit: wire.FeedRowsMax})
	return err
}

func (l *lister) sync(ctx context.Context) error {
	f, err := l.Feed(ctx, client.FeedQuery{Limit: wire.FeedRowsMax, Token: l.token})
	l.token = f.Token
	return err
}

func (l *lister) whole(ctx context.Context) error {
	q := client.FeedQuery{Limit: wire.FeedRowsMax}
	for range l.convs / q.Limit {
		f, err := l.Feed(ctx, q)
		if err != nil {
			return err
		}
		q.Before = f.Before
	}
	return nil
}

func (l *lister) rareWord(ctx context.Context) error {
	for q := (client.SearchQuery{Text: "77"}); ; {
		f, err := l.Search(ctx, q)
		if err != nil || f.Before == "" {
			return err
		}
		q.Before = f.Before
	}
}

// BenchmarkLongLists has users with 1,000 and 10,000 conversations take turns on three nodes, and reports the medians
// and their ratio. That should be at most 1.5 for a page and for a sync without changes, and 12 for the whole list.
func BenchmarkLongLists(b *testing.B) {
	c := clustertest.Start(b, clustertest.Config{Nodes: 3, Groups: 8})
	users := [2]*lister{newLister(b, c, 1000), newLister(b, c, 10_000)}
	filled := time.Now()
	compare := func(name string, read func(*lister, context.Context) error) {
		b.Run(name, func(b *testing.B) {
			var took [2][]float64
			for b.Loop() {
				for i, u := range users {
					begun := time.Now()
					if err := read(u, b.Context()); err != nil {
						b.Fatal(err)
					}
					took[i] = append(took[i], 1000*time.Since(begun).Seconds())
				}
			}
			median := func(i int) float64 { return slices.Sorted(slices.Values(took[i]))[b.N/2] }
			b.ReportMetric(median(0), "ms/1000")
			b.ReportMetric(median(1), "ms/10000")
			b.ReportMetric(median(1)/median(0), "ratio")
		})
	}
	compare("page", (*lister).page)
	compare("sync", (*lister).sync)
	compare("whole", (*lister).whole)
	for _, n := range c.Nodes {
		clustertest.Until(b, "the search index has caught up", func() error {
			metrics, err := c.Get(n.URL()+"/metrics", "")
			_, value, _ := strings.Cut(string(metrics), "\nchatnode_search_index_behind_seconds ")
			var behind float64
			if err == nil {
				_, err = fmt.Sscan(value, &behind)
			}
			if behind > time.Since(filled).Seconds() {
				return fmt.Errorf("it is %.0f s behind", behind)
			}
			return err
		})
	}
	compare("rare_word", (*lister).rareWord)
}

// BenchmarkLastMessages reports the node's CPU time for a list of 50 rows with and without last messages, which have the longest excerpt.
// The ratio should be at most 1.5.
func BenchmarkLastMessages(b *testing.B) {
	c := clustertest.Start(b, clustertest.Config{Nodes: 1, Groups: 8})
	const convs, lists = 50, 1000
	user := newLister(b, c, convs)
	for i := range convs {
		if _, err := user.Send(b.Context(), client.Message{Conv: chat.ConvID(fmt.Sprint("user50-", i)), Text: strings.Repeat("some text ", 30)}); err != nil {
			b.Fatal(err)
		}
	}
	cpuSeconds := func() (seconds float64) {
		metrics, err := c.Get(c.Nodes[0].URL()+"/metrics", "")
		_, value, _ := strings.Cut(string(metrics), "\nprocess_cpu_seconds_total ")
		if err == nil {
			_, err = fmt.Sscan(value, &seconds)
		}
		if err != nil {
			b.Fatal(err)
		}
		return seconds
	}
	var used [2]float64
	for b.Loop() {
		for i, last := range []bool{false, true} {
			before := cpuSeconds()
			for range lists {
				if f, err := user.Feed(b.Context(), client.FeedQuery{Last: last}); err != nil || len(f.Rows) != convs || (f.Rows[0].Last != nil) != last {
					b.Fatalf("got %+v, %v", f, err)
				}
			}
			used[i] += cpuSeconds() - before
		}
	}
	b.ReportMetric(1e6*used[0]/lists/float64(b.N), "cpu-µs/without")
	b.ReportMetric(1e6*used[1]/lists/float64(b.N), "cpu-µs/with")
	b.ReportMetric(used[1]/used[0], "ratio")
}
