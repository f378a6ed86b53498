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

// recall calls [History.Recall] on all nodes and decodes the results.
func recall[T any](ctx context.Context, a *admin, m *shard.Map, kind string, arg int64) []recalled[T] {
	return askAll(ctx, m, func(ctx context.Context, node shard.NodeID) (what T, err error) {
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
	})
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
	all, silent := []Event{}, []shard.NodeID{}
	for _, n := range recall[[]Event](r.Context(), a, m, recallEvents, after) {
		if n.err != nil {
			silent = append(silent, n.node)
		}
		for _, e := range n.what {
			e.Node = string(n.node)
			all = append(all, e)
		}
	}
	all = append(all, a.recordedEvents(r.Context(), after, all)...)
	slices.SortStableFunc(all, func(a, b Event) int { return cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(b.N, a.N)) })
	return map[string]any{"events": all[:min(len(all), EventsMax)], "silent": silent}, nil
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
	answers := recall[Recent](r.Context(), a, m, recallSeries, hours)
	return seriesOf(answers, hours, a.Clock.Now()), nil
}

func seriesOf(answers []recalled[Recent], every int64, now time.Time) SeriesReport {
	step := every * SampleEvery.Milliseconds()
	end := now.UnixMilli() / step // the latest time step that has finished, or nearly finished, on all nodes
	out := SeriesReport{StepMS: step, EndMS: end * step, Nodes: []Series{}}
	total := newGrowth(samplesMax - 1)
	for _, n := range answers {
		g := growthOf(n.what, every, end)
		total.add(g)
		s := g.series(every)
		s.Node, s.Silent = n.node, n.err != nil
		out.Nodes = append(out.Nodes, s)
	}
	out.All = total.series(every)
	return out
}
