package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const (
	interval = 10 * time.Second
	never    = time.Hour
)

// delays describes how a node responds.
type delays struct{ probe, first, next time.Duration }

func (d delays) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	if r.URL.Path == "/healthz" {
		mono.Sleep(r.Context(), d.probe)
		return
	}
	mono.Sleep(r.Context(), d.first)
	if r.URL.Path == admin.BackupPath || r.URL.Path == admin.BackupProgressPath {
		m, _ := shard.New(shard.Map{Cluster: "c", Groups: []shard.Group{{ID: 0}, {ID: 1}}}, shard.Spread(1))
		_ = json.NewEncoder(w).Encode(admin.BackupView{Cluster: m.Cluster, Map: m.Append(nil)})
		return
	}
	for _, b := range []byte("content") {
		_, _ = w.Write([]byte{b})
		_ = http.NewResponseController(w).Flush()
		mono.Sleep(r.Context(), d.next)
	}
}

// sourceOf returns a source that uses the first of the nodes.
func sourceOf(t *testing.T, nodes ...delays) *backupSource {
	t.Helper()
	network := simnet.New(1)
	var bases []string
	for i, handler := range nodes {
		host := netip.AddrFrom4([4]byte{127, 76, 0, byte(i + 1)})
		l, err := network.Process(host).Listen(t.Context(), host.String()+":7400")
		if err != nil {
			t.Fatal(err)
		}
		server := &http.Server{Handler: handler}
		go server.Serve(l)
		t.Cleanup(func() { server.Close() })
		bases = append(bases, "http://"+l.Addr().String())
	}
	usual, client := adminclient.HTTP.Transport, network.Process(netip.AddrFrom4([4]byte{127, 76, 1, 1}))
	adminclient.HTTP.Transport = &http.Transport{DialContext: client.DialContext}
	t.Cleanup(func() {
		client.Kill()
		time.Sleep(time.Second) // the servers notice it
		adminclient.HTTP.Transport = usual
	})
	s := newBackupSource(&adminclient.Client{Base: bases[0]}, interval)
	s.bases = bases
	return s
}

func TestBackupLeavesOnlyAHungNode(t *testing.T) {
	requests := map[string]func(context.Context, *backupSource, io.Writer) error{
		"log": func(ctx context.Context, s *backupSource, to io.Writer) error {
			return s.Log(ctx, tail.Ask{Group: 1}, to)
		},
		"file": func(ctx context.Context, s *backupSource, to io.Writer) error {
			return s.CopyFile(ctx, rows.File{}, false, to)
		},
		"snapshot": func(ctx context.Context, s *backupSource, to io.Writer) error { return s.Copy(ctx, 1, to) },
		"map":      func(ctx context.Context, s *backupSource, _ io.Writer) error { _, err := s.Map(ctx); return err },
		"report":   func(ctx context.Context, s *backupSource, _ io.Writer) error { return s.Report(ctx, tail.Progress{}) },
	}
	hung, slow, fast := delays{never, never, never}, delays{18 * time.Second, 18 * time.Second, 18 * time.Second}, delays{}
	for name, tt := range map[string]struct {
		nodes    []delays
		requests string
		fails    bool // the caller's retry then uses the next node
		next     int
	}{
		"it hangs":                         {[]delays{hung, fast, fast}, "log file map report", false, 1},
		"two hang":                         {[]delays{hung, hung, fast}, "log file map report", false, 2},
		"its disk hangs":                   {[]delays{{first: never}, fast, fast}, "log file map report", false, 1},
		"it hangs before a snapshot":       {[]delays{hung, fast, fast}, "snapshot", true, 1},
		"it hangs during a transfer":       {[]delays{{probe: never, next: never}, fast, fast}, "log file snapshot", true, 1},
		"all are slow":                     {[]delays{slow, slow, slow}, "log file snapshot map report", false, 0},
		"it is slow and alone":             {[]delays{slow}, "log file snapshot map report", false, 0},
		"it is slow and others are cut":    {[]delays{slow, hung, hung}, "log file snapshot map report", false, 0},
		"a transfer pauses":                {[]delays{{next: 50 * time.Second}, fast, fast}, "log file snapshot", false, 0},
		"a transfer saturates the link":    {[]delays{{probe: never, next: 8 * time.Second}, fast, fast}, "log file snapshot", false, 0},
		"a snapshot takes a while to open": {[]delays{{first: 50 * time.Second}, fast, fast}, "snapshot", false, 0},
	} {
		for kind := range strings.FieldsSeq(tt.requests) {
			t.Run(fmt.Sprint(name, "/", kind), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s, began := sourceOf(t, tt.nodes...), time.Now()
					want := s.bases[tt.next]
					var got strings.Builder
					err := requests[kind](t.Context(), s, &got)
					if (err != nil) != tt.fails || s.base != want {
						t.Errorf("got %v, and the next request goes to %s, want %s", err, s.base, want)
					}
					if err == nil && kind != "map" && kind != "report" && got.String() != "content" {
						t.Errorf("the response is %q", &got)
					}
					if took := time.Since(began); tt.next > 0 && took > 2*interval {
						t.Errorf("leaving the node took %v", took)
					}
				})
			})
		}
	}
}

func TestTablesAreRequestedFromTheirSource(t *testing.T) {
	for name, tt := range map[string]struct {
		source  delays
		relayed bool
	}{"it responds": {delays{}, false}, "it cannot be reached": {delays{never, never, never}, true}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const viaFirst = 5 * time.Second
				s := sourceOf(t, delays{first: viaFirst}, tt.source)
				s.replicas = map[shard.GroupID][]replica{1: {{"n1", s.bases[0]}, {"n2", s.bases[1]}}}
				var took time.Duration
				for range 2 { // the second request does not wait for an unreachable node again
					var got strings.Builder
					began := time.Now()
					if err := s.CopyTables(t.Context(), 1, tail.TablesAsk{Source: "n2"}, &got); err != nil || got.String() != "content" {
						t.Fatalf("the response is %q: %v", &got, err)
					}
					took = time.Since(began)
				}
				if (took >= viaFirst) != tt.relayed || took > viaFirst+time.Second {
					t.Errorf("the second request took %v", took)
				}
			})
		})
	}
}
