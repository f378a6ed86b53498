package admin

import (
	"context"
	"encoding/json"
	"log/slog"
	"math"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/shard"
)

// Two nodes with 90 quick and 10 slow commits together: the quantile is that of all commits,
// and the step in which one node was away is a gap in its line only.
func TestSeriesOfTwoNodes(t *testing.T) {
	now := time.Unix(1_760_000_010, 0)
	end := now.UnixMilli() / SampleEvery.Milliseconds()
	bounds := []float64{.001, .1}
	at := func(tick int64, appends float64, quick, all uint64) Sample {
		return Sample{Tick: end + tick, Appends: appends, Commits: []uint64{quick, all}, Clients: 3, FreeBytes: appends, Syncs: appends, SyncTime: appends / 500}
	}
	samples := map[shard.NodeID][]Sample{
		"n1": {at(-2, 100, 0, 0), at(-1, 250, 90, 90), at(0, 400, 90, 90)},
		"n2": {at(-2, 0, 5, 5), at(-1, 15, 5, 15)},
	}
	r := seriesOf(t.Context(), []shard.Node{{ID: "n1"}, {ID: "n2"}, {ID: "n3"}}, 1, now, false, func(_ context.Context, id shard.NodeID) (Recent, error) {
		if samples[id] == nil {
			return Recent{}, context.DeadlineExceeded
		}
		return Recent{Bounds: bounds, Samples: samples[id]}, nil
	})
	last := func(p points) []string {
		var out []string
		for _, v := range p[len(p)-2:] {
			b, err := json.Marshal(points{v})
			if err != nil {
				t.Fatal(err)
			}
			out = append(out, string(b))
		}
		return out
	}
	got := map[string][]string{
		"all appends": last(r.All.Appends), "all commit": last(r.All.CommitMS), "all free": last(r.All.FreeBytes), "all sync": last(r.All.SyncMS),
		"n1 appends": last(r.Nodes[0].Appends), "n1 commit": last(r.Nodes[0].CommitMS), "n2 clients": last(r.Nodes[1].Clients),
	}
	want := map[string][]string{
		"all appends": {"[11]", "[10]"}, "all commit": {"[90.1]", "[null]"}, "all free": {"[15]", "[400]"}, "all sync": {"[2]", "[2]"},
		"n1 appends": {"[10]", "[10]"}, "n1 commit": {"[0.99]", "[null]"}, "n2 clients": {"[3]", "[null]"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("series (-want +got):\n%s", diff)
	}
	if !r.Nodes[2].Silent || r.Nodes[0].Silent || !math.IsNaN(r.Nodes[2].Appends[0]) || len(r.All.Appends) != samplesMax-1 {
		t.Errorf("n3 = %+v, want it silent with gaps", r.Nodes[2])
	}
}

func TestSamplesAreKeptForEachSpan(t *testing.T) {
	reg := prometheus.NewRegistry()
	clients := prometheus.NewGauge(prometheus.GaugeOpts{Name: "chatnode_connections"})
	reg.MustRegister(clients)
	s := NewSamples(reg, slog.New(slog.DiscardHandler), nil)
	at := time.Unix(1_760_400_000, 0) // a whole number of the longest steps
	for i := range 1000 {
		clients.Set(float64(i))
		s.take(at.Add(time.Duration(i) * SampleEvery))
		s.take(at.Add(time.Duration(i) * SampleEvery)) // a second look at a tick changes nothing
	}
	for hours, want := range map[int64][2]float64{1: {759, 999}, 6: {0, 996}, 24: {0, 984}} {
		got := s.Of(hours).Samples
		if got[0].Clients != want[0] || got[len(got)-1].Clients != want[1] || len(got) > samplesMax {
			t.Errorf("%d hours: %d samples from %v to %v, want %v", hours, len(got), got[0].Clients, got[len(got)-1].Clients, want)
		}
	}
}

func TestEventsKeepTheNewest(t *testing.T) {
	var shown int
	e := RememberEvents(counting{&shown}, nil)
	log := slog.New(e).With("node", "n1")
	begin := time.Now().Add(-time.Second)
	for i := range EventsMax + 5 {
		log.Info("a leadership was handed over", byKey, "ann", "group", uint32(i))
	}
	log.Debug("not kept")
	got := e.Since(begin)
	if len(got) != EventsMax || got[0].N != 6 || got[len(got)-1].N != EventsMax+5 {
		t.Fatalf("%d events from %d on, want the newest %d", len(got), got[0].N, EventsMax)
	}
	got[0].Time = 0
	want := Event{N: 6, Level: "INFO", Text: "a leadership was handed over", By: "ann", Facts: [][]string{{"node", "n1"}, {"group", "5"}}}
	if diff := cmp.Diff(want, got[0]); diff != "" {
		t.Errorf("event (-want +got):\n%s", diff)
	}
	if shown != 0 {
		t.Errorf("%d lines went to a log that takes errors only", shown)
	}
	if late := e.Since(time.Now().Add(time.Hour)); len(late) != 0 {
		t.Errorf("%d events of the future", len(late))
	}
}

// counting is a log of errors.
type counting struct{ n *int }

func (c counting) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelError }
func (c counting) Handle(context.Context, slog.Record) error    { *c.n++; return nil }
func (c counting) WithAttrs([]slog.Attr) slog.Handler           { return c }
func (c counting) WithGroup(string) slog.Handler                { return c }

func TestBriefSeriesKeepTheTotalAndTheDiskTrend(t *testing.T) {
	now := time.Unix(1_760_000_010, 0)
	var recent Recent
	for i := range int64(100) {
		recent.Samples = append(recent.Samples, Sample{Tick: now.UnixMilli()/SampleEvery.Milliseconds() - 99 + i, Clients: 2, FreeBytes: float64(1000 - i)})
	}
	r := seriesOf(t.Context(), make([]shard.Node, 3), 1, now, true, func(context.Context, shard.NodeID) (Recent, error) { return recent, nil })
	if n := r.Nodes[2]; len(n.Clients) != briefSteps || n.Clients[briefSteps-1] != 2 || *n.FreeTrend != (Trend{First: 999, Last: 901, Steps: 98}) {
		t.Errorf("a node has the clients %v and the trend %v", n.Clients, n.FreeTrend)
	}
	if all := r.All.Clients; len(all) != samplesMax-1 || all[len(all)-50] != 6 {
		t.Errorf("the cluster has the clients %v", all)
	}
}

func TestLargeClusterSendsOnlyEventsThatCanBeTheLatest(t *testing.T) {
	const count, each = 512, 200
	var nodes []shard.Node
	for i := range count {
		nodes = append(nodes, shard.Node{ID: shard.NodeID(strconv.Itoa(i))})
	}
	a := admin{Deps{Recall: func(_ context.Context, id shard.NodeID, _ string, after int64) ([]byte, error) {
		node, err := strconv.ParseInt(string(id), 10, 64)
		if err != nil {
			return nil, err
		}
		var events []Event
		for ms := 1 + node; ms <= count*each; ms += count { // the nodes take turns to log one event per millisecond
			if ms > after {
				events = append(events, Event{Time: ms})
			}
		}
		return json.Marshal(events)
	}}}
	all, silent := a.loggedEvents(t.Context(), nodes, 0)
	slices.SortFunc(all, latestFirst)
	if len(silent) > 0 || len(all) > count*each/4 || all[0].Time != count*each || all[EventsMax-1].Time != count*each-EventsMax+1 {
		t.Errorf("%d events were sent, the latest from %d to %d; silent: %v", len(all), all[EventsMax-1].Time, all[0].Time, silent)
	}
}
