package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// History is the monitoring data that a process keeps in memory. Both the process itself and other nodes query this
// data.
type History struct {
	Events   *Events
	Samples  *Samples
	Settings func() map[string]any // returns the settings, with secrets hidden
}

// The kinds of data that [History.Recall] returns.
const (
	recallEvents = "events" // the argument is a start time in Unix milliseconds
	recallSeries = "series" // the argument is a number of hours
)

// Recall returns one kind of this process's monitoring data as JSON.
func (p History) Recall(kind string, arg int64) ([]byte, error) {
	switch kind {
	case recallEvents:
		return json.Marshal(p.Events.Since(time.UnixMilli(arg)))
	case recallSeries:
		return json.Marshal(p.Samples.Of(arg))
	}
	if part, ok := strings.CutPrefix(kind, recallDebug); ok {
		answer, err := p.debug(context.Background(), part, arg) // needs no deadline: it returns within ProfileMax
		if err != nil {
			return nil, err
		}
		return json.Marshal(answer)
	}
	return nil, chat.E("recall", chat.UnknownType, "this node's version does not record the requested kind of monitoring data", nil)
}

// recalled is one node's decoded response or error.
type recalled[T any] struct {
	node shard.NodeID
	what T
	err  error
}

// recall calls [History.Recall] on a node and decodes the result.
func recall[T any](ctx context.Context, a *admin, node shard.NodeID, kind string, arg int64) (what T, err error) {
	var b []byte
	if node == a.Self {
		b, err = a.Past.Recall(kind, arg)
	} else {
		b, err = a.Recall(ctx, node, kind, arg)
	}
	if err == nil {
		err = json.Unmarshal(b, &what)
	}
	return what, err
}

// number parses a query parameter as a non-negative integer. If the parameter is not set, number returns the argument
// `absent`.
func number(r *http.Request, name string, absent int64) (int64, error) {
	text := r.URL.Query().Get(name)
	if text == "" {
		return absent, nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 0 {
		return 0, chat.E("control", chat.Invalid, name+" must be a non-negative integer", err)
	}
	return n, nil
}

// events returns the recent log events of all nodes, latest first.
func (a *admin) events(r *http.Request) (any, error) {
	after, err := number(r, "after", 0)
	if err != nil {
		return nil, err
	}
	m, err := a.known("events")
	if err != nil {
		return nil, err
	}
	all, silent := a.loggedEvents(r.Context(), m.Nodes, after)
	all = append(all, a.recordedEvents(r.Context(), after, all)...)
	slices.SortStableFunc(all, latestFirst)
	return map[string]any{"events": all[:min(len(all), EventsMax)], "silent": silent}, nil
}

func latestFirst(a, b Event) int { return cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(b.N, a.N)) }

// eventsSample is the number of nodes that are asked for events before the others.
const eventsSample = 32

// loggedEvents returns a superset of the nodes' latest [EventsMax] events, and the nodes that did not respond. The events of the first few
// nodes show how recent an event must be to qualify, so the other nodes do not have to send their whole history.
func (a *admin) loggedEvents(ctx context.Context, nodes []shard.Node, after int64) (all []Event, silent []shard.NodeID) {
	all, silent = []Event{}, []shard.NodeID{}
	collect := func(nodes []shard.Node) {
		for _, n := range askEach(ctx, nodes, func(ctx context.Context, id shard.NodeID) ([]Event, error) {
			return recall[[]Event](ctx, a, id, recallEvents, after)
		}) {
			if n.err != nil {
				silent = append(silent, n.node)
			}
			for _, e := range n.what {
				e.Node = string(n.node)
				all = append(all, e)
			}
		}
	}
	var sample, others []shard.Node
	for i, n := range nodes {
		if i%(len(nodes)/eventsSample+1) == 0 { // spread out, because neighbors often share a zone and fail together
			sample = append(sample, n)
		} else {
			others = append(others, n)
		}
	}
	collect(sample)
	if len(others) > 0 && len(all) >= EventsMax {
		slices.SortStableFunc(all, latestFirst)
		after = all[EventsMax-1].Time - 1
	}
	collect(others)
	return all, silent
}

// points are the values of a time series. NaN marks a gap.
type points []float64

// MarshalJSON implements [json.Marshaler]. It encodes gaps as null.
func (p points) MarshalJSON() ([]byte, error) {
	b := []byte{'['}
	for i, v := range p {
		if i > 0 {
			b = append(b, ',')
		}
		if math.IsNaN(v) || math.IsInf(v, 0) {
			b = append(b, "null"...)
		} else {
			b = strconv.AppendFloat(b, math.Round(v*1000)/1000, 'f', -1, 64)
		}
	}
	return append(b, ']'), nil
}

// Series holds the time series of one node or of the whole cluster.
type Series struct {
	Node      shard.NodeID `json:"node,omitempty"`
	Silent    bool         `json:"silent,omitempty"` // the node is currently unreachable
	Appends   points       `json:"appends"`          // per second
	CommitMS  points       `json:"commit_ms"`        // 99th percentile
	Clients   points       `json:"clients"`
	SyncMS    points       `json:"sync_ms"` // mean
	FreeBytes points       `json:"free_bytes"`
	Elections points       `json:"elections"`

	FreeTrend *Trend `json:"free_trend,omitempty"` // of FreeBytes over the whole time range; only in a shortened series
}

// Trend holds the first and last known value of a time series, and the number of steps between them.
type Trend struct {
	First float64 `json:"first"`
	Last  float64 `json:"last"`
	Steps int     `json:"steps"`
}

// With the query parameter brief=true, a cluster with more than briefNodesMin nodes returns only the last briefSteps values of each node.
// The complete series of the largest cluster would take about 20 MB.
const (
	briefNodesMin = 32
	briefSteps    = 4
)

// shorten drops all but the last briefSteps values, and keeps the trend of the free disk space.
func (s *Series) shorten() {
	for i, first := 0, -1; i < len(s.FreeBytes); i++ {
		if math.IsNaN(s.FreeBytes[i]) {
			continue
		}
		if first < 0 {
			first, s.FreeTrend = i, &Trend{First: s.FreeBytes[i]}
		}
		s.FreeTrend.Last, s.FreeTrend.Steps = s.FreeBytes[i], i-first
	}
	for _, line := range []*points{&s.Appends, &s.CommitMS, &s.Clients, &s.SyncMS, &s.FreeBytes, &s.Elections} {
		*line = slices.Clone((*line)[len(*line)-briefSteps:])
	}
}

// SeriesReport holds the cluster's recent time series. The last step ends at EndMS.
type SeriesReport struct {
	StepMS int64    `json:"step_ms"`
	EndMS  int64    `json:"end_ms"`
	All    Series   `json:"all"`
	Nodes  []Series `json:"nodes"`
}

// series returns the time series from the metric samples of all nodes.
func (a *admin) series(r *http.Request) (any, error) {
	hours, err := number(r, "hours", spans[0])
	if err == nil && !slices.Contains(spans, hours) {
		err = chat.E("series", chat.Invalid, "the query parameter hours must be 1, 6 or 24", nil)
	}
	if err != nil {
		return nil, err
	}
	m, err := a.known("series")
	if err != nil {
		return nil, err
	}
	brief := r.URL.Query().Get("brief") == "true" && len(m.Nodes) > briefNodesMin
	return seriesOf(r.Context(), m.Nodes, hours, a.Clock.Now(), brief, func(ctx context.Context, id shard.NodeID) (Recent, error) {
		return recall[Recent](ctx, a, id, recallSeries, hours)
	}), nil
}

// seriesOf reduces each node's samples as they arrive, so that it never holds those of the whole cluster.
func seriesOf(
	ctx context.Context, nodes []shard.Node, every int64, now time.Time, brief bool, samples func(context.Context, shard.NodeID) (Recent, error),
) SeriesReport {
	step := every * SampleEvery.Milliseconds()
	end := now.UnixMilli() / step // the latest time step that has finished, or nearly finished, on all nodes
	out := SeriesReport{StepMS: step, EndMS: end * step, Nodes: []Series{}}
	var mu sync.Mutex // guards total
	total := newGrowth(samplesMax - 1)
	for _, n := range askEach(ctx, nodes, func(ctx context.Context, id shard.NodeID) (Series, error) {
		recent, err := samples(ctx, id)
		g := growthOf(recent, every, end)
		s := g.series(every)
		if brief {
			s.shorten()
		}
		mu.Lock()
		defer mu.Unlock()
		total.add(g)
		return s, err
	}) {
		n.what.Node, n.what.Silent = n.node, n.err != nil
		out.Nodes = append(out.Nodes, n.what)
	}
	out.All = total.series(every)
	return out
}
