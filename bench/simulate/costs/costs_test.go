//go:debug x509usefallbackroots=1

package costs

import (
	"strings"
	"testing"
	"testing/synctest"
)

func TestCosts(t *testing.T) {
	const nodes, conversations = 3, 5
	var r Result
	synctest.Test(t, func(t *testing.T) {
		all := worlds{newWorld(nodes, conversations, nil), newWorld(nodes, conversations, nil)} // the second must not affect the counts
		defer all[0].close()
		defer all[1].close()
		var err error
		if r, err = all.measure(t.Context(), func(string) {}); err != nil {
			t.Fatal(err)
		}
	})
	var table strings.Builder
	if err := printTable(&table, []Result{r}); err != nil {
		t.Fatal(err)
	}
	t.Logf("\n%s", &table)
	op := r.Operations
	for _, c := range []struct {
		what             string
		got, least, most float64
	}{
		{"follows per connection", op["connect"].ByKind["follow"], 1, nodes},
		{"subscriptions per connection", op["connect"].ByKind["subscribe"], 1, 1},
		{"proposals per message", op["send"].ByKind["propose"], 1, 1.5},
		{"bytes per message, which goes to a leader, two followers and a subscriber", op["send"].Bytes, 4 * 100, 4000},
		{"requests per list", op["list"].Requests, 1, nodes + 0.5},
		{"rows per cached list, after subtracting the idle cost", op["list"].Rows, -conversations, conversations},
		{"requests per search", op["search"].Requests, 1, nodes + 0.5},
		{"proposals per notification", op["push"].ByKind["propose"], 1, 3},
		{"presence requests per change", op["presence change"].ByKind["presence"], 1, 1},
		{"rows per presence change, after subtracting the idle cost", op["presence change"].Rows, -1, 1},
		{"proposals per slot move", op["slot move"].ByKind["propose"], 1, 50},
		{"idle pings per node and second", r.Idle.ByKind["ping"], nodes - 1, 2 * (nodes + frontends)},
		{"heap per user", r.HeapPerUser, 1 << 10, 64 << 10},
	} {
		if c.got < c.least || c.got > c.most {
			t.Errorf("%s: %.2f, want %v to %v", c.what, c.got, c.least, c.most)
		}
	}
}
