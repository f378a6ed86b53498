package access

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// liveItem is an item of a live view, or a message or list row to compare it with.
type liveItem map[string]any

func (i liveItem) number(name string) float64 {
	n, _ := i[name].(float64)
	return n
}

type liveEvent struct {
	Cursor string
	Reset  bool
	Floor  float64
	Put    []liveItem
	Drop   []string
}

// viewer follows a live view by the checklist in docs/guides/live-views.md.
type viewer struct {
	t          *testing.T
	c          *cluster
	user, path string
	query      url.Values
	disconnect func() // nil while the viewer is offline

	mu       sync.Mutex // guards the following fields
	items    map[string]liveItem
	floor    float64
	cursor   string
	resets   int
	ended    bool            // the server has ended or refused the stream
	received strings.Builder // all events
}

func (c *cluster) view(t *testing.T, user, path string, query url.Values) *viewer {
	t.Helper()
	v := &viewer{t: t, c: c, user: user, path: path, query: query, items: map[string]liveItem{}}
	t.Cleanup(v.goOffline)
	v.connect()
	return v
}

func (v *viewer) url(suffix, name, value string) string {
	q := url.Values{name: {value}}
	maps.Copy(q, v.query)
	return v.path + suffix + "?" + q.Encode()
}

func (v *viewer) goOffline() {
	if v.disconnect != nil {
		v.disconnect()
		v.disconnect = nil
	}
}

// connect closes any open stream, opens another, and waits for its first event.
func (v *viewer) connect() {
	v.t.Helper()
	v.goOffline()
	ctx, cancel := context.WithCancel(context.WithoutCancel(v.t.Context()))
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, v.c.url+v.url("", "cursor", v.cursor), nil)
	if err != nil {
		v.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+v.c.token(v.t, v.user))
	r.Close = true
	began, done := make(chan struct{}), make(chan struct{})
	begin := sync.OnceFunc(func() { close(began) })
	v.ended = false
	v.disconnect = func() { cancel(); <-done }
	go func() {
		defer close(done)
		defer begin()
		v.read(r, begin)
		v.mu.Lock()
		defer v.mu.Unlock()
		v.ended = true
	}()
	<-began
}

func (v *viewer) read(r *http.Request, applied func()) {
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		v.t.Errorf("%s: %v", r.URL, err)
		return
	}
	defer res.Body.Close()
	if res.StatusCode == http.StatusNotFound || res.StatusCode == http.StatusForbidden {
		v.apply(`{"reset":true}`, false) // step 8 discards the items
	}
	lines := bufio.NewReader(res.Body)
	for res.StatusCode == http.StatusOK {
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		if data, ok := strings.CutPrefix(line, "data: "); ok {
			v.apply(data, false)
			applied()
		}
	}
}

func (v *viewer) apply(data string, isPage bool) {
	var e liveEvent
	if err := json.Unmarshal([]byte(data), &e); err != nil {
		v.t.Errorf("%s: %v", data, err)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.received.WriteString(data)
	if e.Reset {
		clear(v.items)
		v.floor, v.resets = 0, v.resets+1
	}
	for _, item := range e.Put {
		if key := fmt.Sprint(item["key"]); item.number("version") >= v.items[key].number("version") {
			v.items[key] = item
		}
	}
	for _, key := range e.Drop {
		delete(v.items, key)
	}
	if isPage {
		v.floor = e.Floor
		return
	}
	v.floor, v.cursor = max(v.floor, e.Floor), e.Cursor
	maps.DeleteFunc(v.items, func(_ string, item liveItem) bool {
		return item["position"] != nil && item.number("position") < e.Floor
	})
}

// loadOlder loads one older page, and reports whether there was any.
func (v *viewer) loadOlder() bool {
	v.t.Helper()
	floor := observe(v, func() float64 { return v.floor })
	if floor == 0 {
		return false
	}
	page, ok := strings.CutPrefix(v.c.plainRequest(v.t, v.user, http.MethodGet, v.url("/older", "floor", fmt.Sprintf("%.0f", floor)), ""), "200 ")
	if ok {
		v.apply(page, true)
	}
	return ok
}

func observe[T any](v *viewer, look func() T) T {
	v.mu.Lock()
	defer v.mu.Unlock()
	return look()
}

// shown returns the items of a type that the viewer shows, in the order of their positions.
func (v *viewer) shown(kind string) []liveItem {
	items := observe(v, func() []liveItem {
		return slices.DeleteFunc(slices.Collect(maps.Values(v.items)), func(i liveItem) bool {
			return i["type"] != kind || i["position"] != nil && i.number("position") < v.floor
		})
	})
	slices.SortFunc(items, func(a, b liveItem) int { return cmp.Compare(a.number("position"), b.number("position")) })
	return items
}

// await waits until a check returns "", and fails with its last result otherwise.
func await(t *testing.T, check func() string) {
	t.Helper()
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for deadline := time.Now().Add(patience); ; <-poll.C {
		problem := check()
		if problem == "" {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(problem)
		}
	}
}

// expect waits until the given fields of the shown items of a type print as `want`.
func (v *viewer) expect(kind, want string, fields ...string) {
	v.t.Helper()
	await(v.t, func() string {
		var got []string
		for _, item := range v.shown(kind) {
			for _, name := range fields {
				got = append(got, fmt.Sprint(item[name]))
			}
		}
		if text := strings.Join(got, "|"); text != want {
			return fmt.Sprintf("%s's items of type %s are %q, want %q", v.user, kind, text, want)
		}
		return ""
	})
}
