//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/performance"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// watchCacheJS defines cached(conv, seq), which resolves once the offline cache has the conversation's new row. That is the last work
// that a message causes. Polling would add to the measured time.
const watchCacheJS = `{
	const { put } = IDBObjectStore.prototype;
	let rows = [], check;
	IDBObjectStore.prototype.put = function (value, key) {
		if (value?.rows) (rows = value.rows), check?.();
		return put.call(this, value, key);
	};
	window.cached = (conv, seq) => new Promise((done) => (check = () => rows.find((row) => row.conv === conv)?.head >= seq && done(true))());
} 0`

// TestTimesOfIncomingMessage measures the CPU time of the page's main thread for a message in a conversation that is not open. Users with
// different numbers of conversations take turns, so that the machine's load affects them alike.
func TestTimesOfIncomingMessage(t *testing.T) {
	if os.Getenv("CHATNODE_TIMES") == "" {
		t.Skip("SKIPPED: make web-times measures")
	}
	const turns = 15
	sizes := []int{30, 300}
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: privateArgs()})
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	conv := func(size, i int) chat.ConvID { return chat.ConvID(fmt.Sprint("row", size+i)) }
	pages := make(map[int]writer)
	for _, size := range sizes {
		w, user := writer{open(fullChromium(t), t, c.Nodes[0].URL()+"/", laptop()), c, bob, conv(size, 0)}, fmt.Sprint("user", size)
		call[bool](w.person, "register", user)
		w.createRows(chat.UserID(user), size, 2*size)
		for i := range size {
			w.must(bob.Send(t.Context(), client.Message{Conv: conv(size, i), Text: "The kettle is on"}))
		}
		command(w.person, performance.Enable, performance.EnableParams{TimeDomain: "threadTicks"})
		pages[size] = w
	}
	for _, layout := range []string{"sidebar", "list"} {
		for size, w := range pages {
			w.requestAs(fmt.Sprint("user", size), http.MethodPut, "/v1/settings/sidebar", fmt.Sprintf(`{"layout":%q}`, layout))
			w.load("")
			w.expects(".list", "[...e.classList].at(-1)", layout)
			run[any](w.person, watchCacheJS)
		}
		costs := make(map[int][]float64)
		for turn := range turns {
			for _, size := range sizes {
				w := pages[size]
				before := duration(w.person, "TaskDuration")
				ack, err := bob.Send(t.Context(), client.Message{Conv: conv(size, 1+turn), Text: "Tea is ready"})
				w.must(nil, err)
				run[bool](w.person, fmt.Sprintf("cached(%q, %d)", conv(size, 1+turn), ack.Seq))
				costs[size] = append(costs[size], duration(w.person, "TaskDuration")-before)
			}
		}
		median := func(size int) float64 { return slices.Sorted(slices.Values(costs[size]))[turns/2] }
		few, many := median(sizes[0]), median(sizes[1])
		t.Logf("%-8s %5.1f ms with %d conversations, %5.1f ms with %d: %.2f times as much, at most 2", layout, few, sizes[0], many, sizes[1], many/few)
	}
}
