//go:build e2e

package web

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestLongConversation: however much there is to read, little of it is in the page, and what the
// reader looks at stays where it is while more is added.
func TestLongConversation(t *testing.T) {
	t.Parallel()
	messages, pixels := 2_000, 30_000
	if os.Getenv("CHATNODE_SLOW") != "" {
		messages, pixels = 100_000, 100_000
	}
	c, _, ann := withAnn(t)
	fill(t, c, messages)
	call[string](ann, "says", ".conv", "999+") // with few unread ones it would open at the first of them
	call[bool](ann, "open", "Every order")
	got := call[struct {
		Worst              float64
		Messages, Elements int
		Pixels             float64
	}](ann, "scrollUp", pixels)
	if got.Worst >= 1 {
		t.Errorf("a step moved the page by %.2f pixels more than the reader did", got.Worst)
	}
	if got.Messages > 240 || got.Elements > 6000 {
		t.Errorf("the page had up to %d messages and %d elements, want at most 240 and 6,000", got.Messages, got.Elements)
	}
	call[bool](ann, "newest")
	call[any](ann, "scrollUp", 600)
	write(t, c, 400)
	if got := call[int](ann, "messagesWith", 400); got > 240 {
		t.Errorf("the page has %d messages after many came below the reader, want at most 240", got)
	}
}

// program is a user who has no browser.
func program(t *testing.T, c *clustertest.Cluster, user string) *client.Client {
	t.Helper()
	p, err := client.Dial(t.Context(), []string{c.Nodes[0].URL()}, client.StaticToken(c.Token(t, user)), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// fill writes a long conversation that ann has not read.
func fill(t *testing.T, c *clustertest.Cluster, messages int) {
	t.Helper()
	mei := program(t, c, "mei")
	defer func() { _ = mei.Close() }()
	_, err := mei.Create(t.Context(), client.Conversation{Conv: "orders", Title: "Every order", Members: []chat.Change{{User: "ann", Role: chat.Writer}}})
	if err != nil {
		t.Fatal(err)
	}
	write(t, c, messages)
}

// write adds to the long conversation.
func write(t *testing.T, c *clustertest.Cluster, messages int) {
	t.Helper()
	mei := program(t, c, "mei")
	defer func() { _ = mei.Close() }()
	const writers = 32
	var wg sync.WaitGroup
	for w := range writers {
		wg.Go(func() {
			for i := w; i < messages; i += writers {
				text := fmt.Sprintf("order %d%s", i, strings.Repeat(" of two tins and a kettle", i*7%13))
				if _, err := mei.Send(t.Context(), client.Message{Conv: "orders", Text: text}); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
}

// work is how often the page was changed.
type work struct{ All, Log, List int }

// TestWork counts what the page does, which does not depend on the machine: what it loads, and
// what a key and a new message change.
func TestWork(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	fill(t, c, 200)
	ann.visit(n.URL() + "/c/orders")
	call[[]string](ann, "sees", 30, "order")
	ann.once("the first poll", `performance.getEntriesByName(location.origin + "/v1/contacts").length`)
	loaded := call[[]string](ann, "loaded")
	for _, address := range loaded {
		if !strings.HasPrefix(address, n.URL()+"/") {
			t.Errorf("the page loads %s, which is elsewhere", address)
		}
	}
	// Lazy parts and further icons follow the messages, on a busy machine before now. TestBudget of package web bounds the rest.
	loaded = slices.DeleteFunc(loaded, regexp.MustCompile(`/lazy/|/lazy\.css$|/icon-unread\.svg$|/icons/`).MatchString)
	// Settings and counts are read again when the connection opens and by the first poll, so the number of repetitions depends on timing.
	// On a busy machine, the two profiles are due again as well.
	addresses := slices.DeleteFunc(slices.Sorted(slices.Values(loaded)), func(address string) bool {
		return strings.Contains(address, "/v1/users?ids=") && slices.Contains(loaded, n.URL()+"/v1/users/mei")
	})
	distinct := len(slices.Compact(addresses))
	if distinct > 14 || len(loaded)-distinct > 10 {
		t.Errorf("one conversation takes %d requests to %d addresses, want at most 14 addresses and 10 repetitions: %q", len(loaded), distinct, loaded)
	}
	const letters = 50
	call[bool](ann, "type", ".composer textarea", "a") // which makes it a draft
	// A page that has just opened also changes by itself. What the keys cause shows in every round.
	got := call[work](ann, "work", "letters", letters)
	for round := 1; round < 4 && got.Log > 0; round++ {
		got = call[work](ann, "work", "letters", letters)
	}
	if got.All > 2*letters || got.Log > 0 {
		t.Errorf("%d letters change the page %d times, %d of them among the messages, want at most 2 each and none", letters, got.All, got.Log)
	}
	call[bool](ann, "write", "x")
	call[[]string](ann, "sees", 1, "x")
	if got := call[work](ann, "work", "write", "y"); got.Log > 40 || got.List > 20 {
		t.Errorf("a new message changes %d places among the messages and %d in the list, want at most 40 and 20", got.Log, got.List)
	}
}
