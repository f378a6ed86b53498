package compare

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/bench"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestParseWork(t *testing.T) {
	tests := []struct {
		in   string
		want Work
		bad  bool
	}{
		{in: "append:64", want: Work{Kind: "append", Outstanding: 64}},
		{in: "clients:64", want: Work{Kind: "clients", Outstanding: 64}},
		{in: "clients", bad: true},
		{in: "latency:2000", want: Work{Kind: "latency", Rate: 2000}},
		{in: "latency:50%", want: Work{Kind: "latency", Share: 50}},
		{in: "latency:0%", bad: true},
		{in: "latency:101%", bad: true},
		{in: "append:50%", bad: true},
		{in: "failover", want: Work{Kind: "failover"}},
		{in: "fanout:1000x50", want: Work{Kind: "fanout", Subscribers: 1000, Rate: 50}},
		{in: "fanout:1000", bad: true},
		{in: "fanout:1000x50x2", bad: true},
		{in: "append", bad: true},
		{in: "append:0", bad: true},
		{in: "append:x", bad: true},
		{in: "dance:1", bad: true},
		{in: "", bad: true},
	}
	for _, tt := range tests {
		got, err := ParseWork(tt.in)
		if (err != nil) != tt.bad || (!tt.bad && got != tt.want) {
			t.Errorf("ParseWork(%q) = %+v, %v; want %+v, an error: %v", tt.in, got, err, tt.want, tt.bad)
		}
	}
}

// TestOwnLatencyIsOnePoint: a point of another rate would be compared with the
// peers' at theirs.
func TestOwnLatencyIsOnePoint(t *testing.T) {
	load := Config{Bytes: 256, Conversations: 8, Duration: time.Second}.latency(Work{Kind: "latency", Rate: 2000})
	if err := load.Validate(); err != nil {
		t.Fatal(err)
	}
	if len(load.Rates) != 1 || load.Rates[0] != 2000 || len(load.Shares) != 0 {
		t.Errorf("rates %v and shares %v; want 2000 alone", load.Rates, load.Shares)
	}
	load = Config{Bytes: 256, Conversations: 8, Duration: time.Second}.latency(Work{Kind: "latency", Share: 80})
	if err := load.Validate(); err != nil {
		t.Fatal(err)
	}
	if len(load.Rates) != 0 || len(load.Shares) != 1 || load.Shares[0] != 0.8 {
		t.Errorf("rates %v and shares %v; want a share of 0.8 alone", load.Rates, load.Shares)
	}
}

func TestClientsAreComparedOnEqualTerms(t *testing.T) {
	c, w := DefaultConfig(), Work{Kind: "clients", Outstanding: 64}
	load, err := c.load(w)
	if own, _ := load.(bench.Throughput); err != nil || own.Connections != 64 || c.streams(w) != c.Groups {
		t.Errorf("load = %+v, %v with %d streams; want 64 connections and %d streams", load, err, c.streams(w), c.Groups)
	}
}

func TestTablePairsTurns(t *testing.T) {
	w := Work{Kind: "append", Outstanding: 1}
	table := Table{works: []Work{w}, systems: []string{"chatnode", "etcd"}}
	// The machine is three times slower in the second turn, for both.
	for turn, slow := range []float64{1, 3, 1} {
		table.add(turn, w, "chatnode", measurement{Rate: 300 / slow, AckP50: 1 * slow})
		table.add(turn, w, "etcd", measurement{Rate: 100 / slow, AckP50: 4 * slow})
	}
	f := figuresOf(w)
	if got := table.ratio(w, f[0], "etcd"); math.Abs(got-3) > 1e-9 {
		t.Errorf("ratio of %s = %v, want 3", f[0].name, got)
	}
	if got := table.ratio(w, f[1], "etcd"); math.Abs(got-4) > 1e-9 {
		t.Errorf("ratio of %s = %v, want 4: less is better", f[1].name, got)
	}
	var b strings.Builder
	if err := table.Print(&b); err != nil {
		t.Fatal(err)
	}
	out := b.String()
	if i, j := strings.Index(out, "3.00×"), strings.Index(out, "Medians"); i < 0 || j < i {
		t.Errorf("the ratios must come first:\n%s", out)
	}
	if !strings.Contains(out, "stored bytes each  –") {
		t.Errorf("what was not measured must show as a dash:\n%s", out)
	}
}

func TestPeerFigures(t *testing.T) {
	m, res, err := peerFigures(Work{Kind: "failover"}, []byte(`{"ops":3,"rate":1,"gaps_ms":[30,10,20,1000]}`))
	if err != nil || m.GapMedian != 25 || res.Latency["gap"].Max != 1000 {
		t.Errorf("peerFigures = %+v, %+v, %v; want a median of 25 and a worst of 1000", m, res.Latency, err)
	}
	if _, _, err := peerFigures(Work{Kind: "append"}, []byte("no JSON")); err == nil {
		t.Error("peerFigures took what is no JSON")
	}
}

// TestResultsOfOneWorkBelongTogether: a chart of the results finds chatnode beside
// the peers only when both call the work alike.
func TestResultsOfOneWorkBelongTogether(t *testing.T) {
	c := DefaultConfig()
	for _, w := range []Work{{Kind: "append", Outstanding: 64}, {Kind: "pages", Outstanding: 16}, {Kind: "latency", Share: 50}, {Kind: "failover"}} {
		own := bench.Result{Workload: "throughput", Label: "64 outstanding", Config: map[string]any{"outstanding": 64, "reads": 0}, Rate: 9}
		_, peer, err := peerFigures(w, []byte(`{"ops":3,"rate":1,"gaps_ms":[30]}`))
		if err != nil {
			t.Fatal(err)
		}
		a, b := c.stamped(own, "chatnode", 1, w), c.stamped(peer, "etcd", 1, w)
		if a.Workload != b.Workload || a.Label != b.Label || a.Config["compared"] != b.Config["compared"] || a.Config["compared"] == nil {
			t.Errorf("%s: %s, %s, %v beside %s, %s, %v", w.Name(), a.Workload, a.Label, a.Config, b.Workload, b.Label, b.Config)
		}
	}
}

// TestPeerResultsAreWhole: a result tells the version and what the host took.
func TestPeerResultsAreWhole(t *testing.T) {
	dir := t.TempDir()
	script := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte("#!/bin/sh\n"+text+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		return path
	}
	c := Config{PeerBench: script("peerbench", `echo '{"ops":3,"rate":1,"stolen_share":0.25}'`)}
	_, res, err := c.peer("etcd", script("etcd", "echo 'etcd Version: 3.7.0'; echo more")).measure(t.Context(), Work{Kind: "append", Outstanding: 1})
	if err != nil || res.Versions.System != "etcd Version: 3.7.0" || res.Resources.StolenShare != 0.25 {
		t.Errorf("measure = %+v, %v", res, err)
	}
}

func TestValidate(t *testing.T) {
	err := Config{PeerBench: "no-such-program", Etcd: "no-such-etcd"}.Validate()
	for _, want := range []string{"--peerbench", "--etcd", "--work", "--turns", "--payload", "--streams", "--duration"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate = %v, want a fault of %s", err, want)
		}
	}
}

// TestValidateEveryWork: what a part would refuse when its turn comes is refused
// before the first one, and not after hours, with what was measured lost.
func TestValidateEveryWork(t *testing.T) {
	good := DefaultConfig()
	good.PeerBench, good.Etcd = os.Args[0], os.Args[0]
	if err := good.Validate(); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		work string
		set  func(*Config)
		want string
	}{
		{"latency:100", func(c *Config) { c.Conversations = 2000 }, "conversations: 2000"},
		{"latency:50%", func(c *Config) { c.Bytes = 10 }, "payload: 10"},
		{"latency:2000000000", func(*Config) {}, "rate: 2e+09"},
		{"append:16", func(c *Config) { c.Conversations = 2_000_000 }, "conversations: 2000000"},
		{"append:16", func(c *Config) { c.Duration = time.Hour }, "--duration: 1h0m0s"},
		{"append:16", func(c *Config) { c.Settle = -time.Second }, "--settle: -1s"},
		{"failover", func(c *Config) { c.Rounds = 101 }, "--rounds: 101"},
		{"fanout:1000x50", func(*Config) {}, "none of the specified systems supports 50/s to 1000 subscribers"},
		{"fanout:1000000x50", func(c *Config) { c.Centrifugo = os.Args[0] }, "subscribers: 1000000"},
	} {
		c := good
		w, err := ParseWork(tt.work)
		if err != nil {
			t.Fatal(err)
		}
		c.Works = append(c.Works[:1:1], w)
		tt.set(&c)
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: Validate = %v, want an error with %q", tt.work, err, tt.want)
		}
	}
}
