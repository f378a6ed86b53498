package costs

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/sim"
)

// idleSeconds is a multiple of the intervals of pings and frequent jobs, so that the background work repeats with this period.
const idleSeconds = 10

// The keys of [counts]. All other keys are kinds of peer requests.
const (
	keyBytes = "bytes"
	keyRows  = "rows"
)

// Cost is an amount of work.
type Cost struct {
	Requests float64            `json:"peer_requests"` // the kinds ping and control count only as idle cost
	ByKind   map[string]float64 `json:"peer_requests_by_kind"`
	Bytes    float64            `json:"peer_bytes"` // on the peer ports, including Raft messages
	Rows     float64            `json:"rows_read"`
}

// counts has the counters of all nodes, added up.
type counts map[string]float64

func (c counts) add(other counts, factor float64) {
	for key, n := range other {
		c[key] += factor * n
	}
}

func (c counts) per(units int) Cost {
	cost := Cost{ByKind: map[string]float64{}}
	for key, n := range c {
		n /= float64(units)
		switch key {
		case keyBytes:
			cost.Bytes = n
		case keyRows:
			cost.Rows = n
		default:
			cost.ByKind[key] = n
			cost.Requests += n
		}
	}
	return cost
}

// window is what happened between two whole seconds of a meter.
type window struct {
	from, to   int
	counts     counts
	operations int
}

// meter divides virtual time into adjacent windows. Background work comes in bursts, so the meter subtracts from each second of a window
// the idle second that has the same phase.
type meter struct {
	cluster *sim.Cluster
	began   time.Time
	second  int     // at which the last window ended
	totals  counts  // at that time
	ownRows float64 // that the nodes have read in order to report their metrics
	idle    [idleSeconds]counts
}

func newMeter(ctx context.Context, c *sim.Cluster) (m *meter, err error) {
	m = &meter{cluster: c, began: time.Now()}
	m.totals, err = m.read(ctx)
	return m, err
}

// observe returns a window that contains fn, and at least tail after it. fn returns the number of its operations.
func (m *meter) observe(ctx context.Context, tail time.Duration, fn func(context.Context) (int, error)) (window, error) {
	ctx, cancel := context.WithTimeout(ctx, operationMax)
	defer cancel()
	operations, err := fn(ctx)
	if err != nil {
		return window{}, err
	}
	w := window{from: m.second, to: int((time.Since(m.began)+tail)/time.Second) + 1, counts: counts{}, operations: operations}
	mono.Sleep(ctx, time.Until(m.began.Add(time.Duration(w.to)*time.Second)))
	w.counts.add(m.totals, -1)
	m.second = w.to
	m.totals, err = m.read(ctx)
	w.counts.add(m.totals, 1)
	return w, err
}

func (m *meter) observeIdle(ctx context.Context) error {
	for range idleSeconds {
		w, err := m.observe(ctx, 0, func(context.Context) (int, error) { return 0, nil })
		if err != nil {
			return err
		}
		m.idle[w.from%idleSeconds] = w.counts
	}
	return nil
}

// cost returns the cost of one operation of a window.
func (m *meter) cost(w window) Cost {
	net := counts{}
	net.add(w.counts, 1)
	for second := w.from; second < w.to; second++ {
		net.add(m.idle[second%idleSeconds], -1)
	}
	delete(net, "ping")
	delete(net, "control")
	return net.per(w.operations)
}

// idleCost returns the cost per node and second.
func (m *meter) idleCost() Cost {
	sum := counts{}
	for _, second := range m.idle {
		sum.add(second, 1)
	}
	return sum.per(idleSeconds * len(m.cluster.Nodes))
}

// read returns the current totals.
func (m *meter) read(ctx context.Context) (counts, error) {
	rows := m.rowsRead()
	totals := counts{keyBytes: float64(m.cluster.Net.Bytes(sim.PeerPort)), keyRows: rows - m.ownRows}
	var mu sync.Mutex
	errs := launch.Together(m.cluster.Nodes, func(machine *sim.Machine) error {
		c, err := scrape(ctx, m.cluster.HTTP, machine.Client())
		if err != nil {
			return fmt.Errorf("read the metrics of %s: %w", machine.ID(), err)
		}
		mu.Lock()
		defer mu.Unlock()
		totals.add(c, 1)
		return nil
	})
	m.ownRows += m.rowsRead() - rows
	return totals, errors.Join(errs...)
}

// rowsRead asks the stores directly. The metric includes an unpredictable part of the rows that its own request reads.
func (m *meter) rowsRead() (rows float64) {
	for _, machine := range m.cluster.Nodes {
		if p := machine.Process(); p != nil { // otherwise the request for its metrics fails
			p.Inspect(func(n *node.Node) { rows += float64(n.Stores().State.RowsRead()) })
		}
	}
	return rows
}

func scrape(ctx context.Context, client *http.Client, address string) (counts, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/metrics", nil)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+launch.Token([]byte(sim.Secret), "operator", "admin"))
	req.Header.Set("Accept-Encoding", "identity")
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	c, lines := counts{}, bufio.NewScanner(resp.Body)
	for lines.Scan() {
		series, value, _ := strings.Cut(lines.Text(), " ")
		if kind, ok := strings.CutPrefix(series, `chatnode_peer_requests_total{kind="`); ok {
			c[strings.TrimSuffix(kind, `"}`)], err = strconv.ParseFloat(value, 64)
		}
		if err != nil {
			return nil, err
		}
	}
	if len(c) == 0 {
		return nil, errors.Join(fmt.Errorf("the response (%s) lacks the counters of peer requests", resp.Status), lines.Err())
	}
	return c, lines.Err()
}
