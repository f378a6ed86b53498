package bench

import (
	"context"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// feeds requests conversation lists for many users over persistent HTTP connections.
type feeds struct {
	r    *Run
	http *http.Client

	mu    sync.Mutex // guards the counts
	first feedCount
	later feedCount
}

// feedCount is what answers held.
type feedCount struct{ answers, rows, partial, repeated int }

// repeatMax is how long a device keeps retrying when the server asks it to retry.
const repeatMax = 20 * time.Second

func newFeeds(r *Run) *feeds {
	return &feeds{r: r, http: &http.Client{Transport: &http.Transport{DialContext: r.Target.NetDial(), MaxIdleConnsPerHost: 1000}}}
}

func (f *feeds) close() { f.http.CloseIdleConnections() }

// ask reads a conversation list from a node, and returns the token for the next sync.
func (f *feeds) ask(ctx context.Context, node int, user string, query url.Values, count *feedCount) (string, error) {
	token, err := f.r.Target.Tokens(user)(ctx)
	if err != nil {
		return "", err
	}
	var answer struct {
		Token   string
		Partial bool
		Rows    []struct{ Conv string }
	}
	urls := f.r.Target.URLs()
	as := launch.Operator{HTTP: f.http, Token: token}
	ctx, cancel := context.WithTimeout(ctx, repeatMax)
	defer cancel()
	calls := 0
	err = launch.Until(ctx, "feed of "+user, func() error {
		calls++
		return as.Call(ctx, http.MethodGet, urls[node%len(urls)]+"/v1/feed?"+query.Encode(), nil, &answer)
	})
	if err != nil {
		return "", err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	count.answers++
	count.rows += len(answer.Rows)
	count.repeated += calls - 1
	if answer.Partial {
		count.partial++
	}
	return answer.Token, nil
}

// screen loads what a new device shows first: 50 conversations, and 15 entries from each of the 5 most recent.
func (f *feeds) screen(ctx context.Context, node int, user string) (token string, err error) {
	return f.ask(ctx, node, user, url.Values{"limit": {"50"}, "first": {"5"}, "entries": {"15"}}, &f.first)
}

// sync makes the request that a device sends when it reconnects.
func (f *feeds) sync(ctx context.Context, node int, user, token string) error {
	_, err := f.ask(ctx, node, user, url.Values{"limit": {"200"}, "token": {token}}, &f.later)
	return err
}

func (f *feeds) report(res *Result) {
	for name, c := range map[string]feedCount{"first_screen": f.first, "sync": f.later} {
		res.Values[name+"_rows"] = float64(c.rows) / float64(max(c.answers, 1))
		res.Values[name+"_partial"] = float64(c.partial)
		res.Values[name+"_repeated"] = float64(c.repeated)
	}
}
