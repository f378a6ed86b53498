//go:build e2e

package moves

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// channelDirectory pages through the directory while the slots of its channels move, and then checks that a default channel
// that has moved still gets new accounts.
func channelDirectory(t *testing.T, c *cluster) {
	t.Helper()
	ann := c.dial("ann", c.front)
	var all []chat.ConvID
	for i := range 12 {
		all = append(all, chat.ConvID(fmt.Sprintf("listed-%02d", i)))
		must(ann.Create(c.ctx, client.Conversation{Conv: all[i], Kind: chat.Channel, Listed: true}))
	}
	c.run("channel", "default", "listed-03")
	complete := func() bool {
		var got []chat.ConvID
		for q := (client.ChannelQuery{Text: "listed", Limit: 5}); ; {
			page, err := ann.Channels(c.ctx, q)
			if err != nil || page.Partial { // a busy machine may make a Raft group miss the deadline
				return false
			}
			for _, ch := range page.Channels {
				got = append(got, ch.Conv)
			}
			if q.Page = page.Next; q.Page == "" {
				break
			}
		}
		if !slices.Equal(got, all) {
			t.Errorf("the pages contain %v, want %v", got, all)
		}
		return true
	}
	moving, done := context.WithCancel(c.ctx)
	var reader sync.WaitGroup
	defer reader.Wait()
	defer done()
	reader.Go(func() {
		for moving.Err() == nil && !t.Failed() {
			complete()
		}
	})
	c.move(true, "listed-03")
	c.move(false, "listed-07")
	done()
	whole(t, func() (struct{}, bool) { return struct{}{}, !complete() })

	c.call("", http.MethodPost, "/v1/register", map[string]string{"user": "newcomer", "password": "a long enough password"}, nil)
	clustertest.Until(t, "the new account is in the default channel", func() error {
		if out := c.run("conversation", "browse", "listed", "03", "--user", "newcomer"); !strings.Contains(out, "yes") {
			return fmt.Errorf("the directory shows:\n%s", out)
		}
		return nil
	})
}
