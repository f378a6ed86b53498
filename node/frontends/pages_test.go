package frontends

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/shard"
)

func pagesOf(own *origin.Cluster, fronts *[]Frontend) *Pages {
	return &Pages{
		Own:       own,
		Nodes:     func() []Frontend { return []Frontend{one("127.0.0.1", "", 0), one("n2", "", 0)} },
		Frontends: func(context.Context) []Frontend { return *fronts },
	}
}

func TestWherePagesMayGo(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		page, want string
		fronts     []Frontend
	}{
		"to all nodes":            {page: "http://n2:1", want: "http://127.0.0.1:1 http://n2:1"},
		"also from localhost":     {page: "http://localhost:1", want: "http://127.0.0.1:1 http://n2:1"},
		"to front-ends, if any":   {page: "https://f1", want: "https://f1", fronts: []Frontend{{URL: "wss://f1:443/v1/ws"}}},
		"nowhere behind a proxy":  {page: "https://chat.example.org"},
		"nowhere from other port": {page: "http://n2:2"},
	} {
		p := pagesOf(new(origin.Cluster), &tt.fronts)
		if got := strings.Join(p.Peers(httptest.NewRequest(http.MethodGet, tt.page, nil)), " "); got != tt.want {
			t.Errorf("%s: the policy names %q, want %q", name, got, tt.want)
		}
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, Path+"?page="+tt.page, nil)
		p.Handler(func(context.Context) []Frontend { return p.Nodes() }).ServeHTTP(w, r)
		if strings.Contains(w.Body.String(), "ws://") != (tt.want != "") {
			t.Errorf("%s: the page is told %s", name, w.Body)
		}
	}
}

func TestPagesOfADeadFrontendAreAdmittedForADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		guard := origin.NewGuard(origin.Rules{}, false, slog.New(slog.DiscardHandler))
		fronts := []Frontend{one("f1", "", 0)}
		p := pagesOf(&guard.Cluster, &fronts)
		admits := func(page string, want bool) {
			t.Helper()
			p.Refresh(t.Context())
			if got := guard.Allows(&http.Request{Host: "f2:1", Header: http.Header{"Origin": {page}}}); got != want {
				t.Errorf("a page of %s is admitted: %v, want %v", page, got, want)
			}
		}
		admits("http://f1:2", false)
		admits("https://f1:1", false)
		fronts = nil
		admits("http://f1:1", true)
		time.Sleep(25 * time.Hour)
		admits("http://f1:1", false)
		admits("http://n2:1", true)
	})
}

func TestMostFrontends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := New()
		report := func(i int) {
			host := fmt.Sprintf("frontend-%04d.chat.example.org:7400", i)
			f := Frontend{
				ID: shard.NodeID(fmt.Sprintf("frontend-%04d", i)), Client: host, URL: "wss://" + host + "/v1/ws", Zone: "eu-central-1a", Version: "0.5.0",
				Level: 6, Connections: 50_000, Limit: 100_000, Load: 0.5, KeyIDs: []string{"1a2b3c4d"},
			}
			d.Report(i, f.Encode())
		}
		for i := range shard.FrontendsMax {
			report(i)
		}
		p := pagesOf(new(origin.Cluster), nil)
		p.Frontends = func(context.Context) []Frontend { return d.List() }
		w := httptest.NewRecorder()
		p.Handler(p.Refresh).ServeHTTP(w, httptest.NewRequest(http.MethodGet, Path, nil))
		listing := len(d.Listing())
		t.Logf("a client receives %d bytes, and a front-end %d", w.Body.Len(), listing)
		if w.Body.Len() > 1<<10 || listing > 2<<20 {
			t.Error("a response is too large")
		}

		go p.Run(t.Context())
		d.Report(0, nil)
		report(shard.FrontendsMax)
		time.Sleep(Every)
		synctest.Wait()
		for _, i := range []int{0, 1, shard.FrontendsMax} { // stopped, running and new
			if !p.Own.Has(fmt.Sprintf("https://frontend-%04d.chat.example.org:7400", i)) {
				t.Errorf("the pages of front-end %d are not admitted", i)
			}
		}
	})
}
