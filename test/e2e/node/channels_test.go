//go:build e2e

package nodetest

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// BenchmarkChannelSearch measures GET /v1/channels on one node with the default number of Raft groups. Titles and topics are
// drawn from a fixed vocabulary, so a word matches ten times as many channels in the larger directory.
func BenchmarkChannelSearch(b *testing.B) {
	c := clustertest.Start(b, clustertest.Config{Replicas: 1})
	token := c.Token(b, "bob")
	ann, err := client.Dial(b.Context(), c.Addrs(), client.StaticToken(c.Token(b, "ann")), client.DefaultConfig())
	if err != nil {
		b.Fatal(err)
	}
	defer ann.Close()
	r := rand.New(rand.NewPCG(1, 2))
	words := make([]string, 500)
	for i := range words {
		for range 3 {
			words[i] += string("bcdfgklmnprstvz"[r.IntN(15)]) + string("aeiou"[r.IntN(5)])
		}
	}
	word := func() string { return words[r.IntN(len(words))] }
	queries := []struct{ name, text string }{
		{"browse", ""}, {"letter", "m"}, {"common word", "team"}, {"rare word", words[7]}, {"one channel", "777 team"}, {"no match", "quixotic"},
	}
	created := 0
	for _, size := range []int{1000, 10_000} {
		var creators sync.WaitGroup
		running := make(chan struct{}, 32)
		for ; created < size; created++ {
			channel := client.Conversation{
				Conv: chat.ConvID(fmt.Sprint("c", created)), Kind: chat.Channel, Listed: true, Title: fmt.Sprintf("%s %s team %d", word(), word(), created),
			}
			topic := fmt.Sprintf("All about %s, %s and %s", word(), word(), word())
			running <- struct{}{}
			creators.Go(func() {
				defer func() { <-running }()
				_, err := ann.Create(b.Context(), channel)
				if err == nil {
					_, err = ann.Alter(b.Context(), channel.Conv, client.Changes{Topic: &topic})
				}
				if err != nil {
					b.Error(err)
				}
			})
		}
		creators.Wait()
		for _, q := range queries {
			b.Run(fmt.Sprintf("channels=%d/%s", size, q.name), func(b *testing.B) {
				search := func() {
					if _, err := c.Get(c.Nodes[0].URL()+"/v1/channels?q="+url.QueryEscape(q.text), token); err != nil {
						b.Fatal(err)
					}
				}
				search() // builds the indexes
				for b.Loop() {
					search()
				}
			})
		}
	}
}
