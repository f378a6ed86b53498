package plan

import (
	"math"
	"strings"
	"testing"
)

// The constants are peer requests that `make simulate-costs` has counted. Its clusters have one Raft group per node, and each user has
// eight conversations, all of them active. The simulator's push includes sending the message, which the model counts separately.
func TestRequestsAgreeWithTheSimulator(t *testing.T) {
	const tolerance = 0.15
	for _, simulated := range []struct{ nodes, connect, send, list, search, push float64 }{
		{8, 28.9, 6.1, 8, 8, 13.3},
		{32, 32.1, 7.5, 8.3, 8.3, 14.7},
		{128, 34, 8.5, 8.7, 8.7, 16.4},
	} {
		got := Traffic{Nodes: simulated.nodes, Groups: simulated.nodes, Conversations: 8, Active: 8}.requests()
		for name, pair := range map[string][2]float64{
			"connect": {got.Connect, simulated.connect}, "list": {got.List, simulated.list}, "search": {got.Search, simulated.search},
			"push": {got.Push, simulated.push - simulated.send},
		} {
			if math.Abs(pair[0]/pair[1]-1) > tolerance {
				t.Errorf("with %v nodes, a %s takes %.1f requests in the model, and %v in the simulator", simulated.nodes, name, pair[0], pair[1])
			}
		}
	}
}

func TestIndexedCostByHand(t *testing.T) {
	f := Figures{
		ListMicros: 300, ListNodeMicros: 100, ListGroupMicros: 10, IndexReadMicros: 40, IndexUpdateMicros: 30, IndexRecordMicros: 50,
		IndexEntryMicros: 80, LeaseMicros: 400, FrontLinkMicros: 500,
	}
	idle := Traffic{Nodes: 1000, Groups: 512, Replicas: 3, Frontends: 2000, Conversations: 1, Active: 1}
	const polls, links, pings, meta = 1000 * 512 * 110, 2000 * 1000 * 500, 1000 * 1000 * 100, 1000 * (100 + 6*(100+200))
	base := f.Cost(idle, 0, 0).Store * 1e6
	if want := float64(polls + links + pings + meta); math.Abs(base-want) > 0.01 {
		t.Errorf("an idle cluster takes %v µs per second, want %v", base, want)
	}
	const ask = 2*100 + 40 + 10
	for name, tt := range map[string]struct {
		add  func(*Traffic)
		want float64
	}{
		"list":    {func(t *Traffic) { t.Lists = 1 }, 300 + ask},
		"search":  {func(t *Traffic) { t.Searches = 1 }, ask},
		"push":    {func(t *Traffic) { t.Pushes = 1 }, ask - 100},
		"connect": {func(t *Traffic) { t.Connects = 1 }, 300 + 2*ask + (2+connectRequests)*100},
		"wake":    {func(t *Traffic) { t.Wakes, t.Watching = 1, 1 }, 2 * (80 + 100 + 3*(50+30) + ask + 100)},
	} {
		busy := idle
		tt.add(&busy)
		if got := f.Cost(busy, 0, 0).Store*1e6 - base; math.Abs(got-tt.want) > 0.01 {
			t.Errorf("a %s takes %v µs, want %v", name, got, tt.want)
		}
	}
}

func TestDormantConversationsCostOnlySearchesAndFirstLists(t *testing.T) {
	few := Traffic{Nodes: 1000, Groups: 1000, Conversations: 100, Active: 7}
	many := few
	many.Conversations = 500
	a, b := few.requests(), many.requests()
	if a.List != b.List || a.Push != b.Push || a.Connect != b.Connect || a.FirstList != b.FirstList || b.Search < 4*a.Search || a.FirstList < 50 {
		t.Errorf("100 conversations take %+v, and 500 take %+v", a, b)
	}
}

// A cost that grows with the cluster is named if it is what limits the cluster.
func TestGrowingCostsAreNamed(t *testing.T) {
	for want, tighten := range map[string]func(*Figures){
		"1024 groups":                             func(*Figures) {},
		"300 nodes (load on the meta group)":      func(f *Figures) { f.LeaseMicros = 1000 },
		"480 front-ends (links between servers)":  func(f *Figures) { f.FrontLinkMicros = 10_000 },
		"1030 front-ends (links between servers)": func(f *Figures) { f.FrontLinkBytes = 20e6 },
		"206 nodes (links between servers)":       func(f *Figures) { f.NodeLinkBytes = 100e6 },
	} {
		l := DefaultLoad()
		l.DailyUsers, l.RetentionDays, l.DevicesPerUser = 1e9, 1000, 11 // about 4,000 front-ends
		f := Figures{AppendCPUMicros: 1, DeliveryCPUMicros: 1, HeartbeatMicros: 1, GroupAppendsMax: 1e6, EntryDiskBytes: 1, ConnectionBytes: 1, NodeBaseBytes: 1}
		tighten(&f)
		if text := summary([]Row{mustCompute(t, l, f)}); !strings.Contains(text, "a cluster has at most "+want) ||
			!strings.Contains(text, "instead of "+strings.Fields(want)[0]) {
			t.Errorf("the plan does not name the limit of %s:\n%s", want, text)
		}
	}
}

// The scaling page says that disks are the only hardware that has to be larger than the default.
func TestFiveYearsInOneCluster(t *testing.T) {
	for _, users := range []float64{500e6, 1e9} {
		l := DefaultLoad()
		l.DailyUsers, l.MessageBytes, l.RetentionDays = users, 100, 5*365
		r := mustCompute(t, l, figures(t))
		if r.Clusters == 1 || len(r.Exceeded) == 0 {
			t.Errorf("%v users fit on the default disks: %+v", users, r)
		}
		if l.NodeDiskBytes = r.NodeDiskBytesMin * 1.001; l.NodeDiskBytes > 18e12*users/500e6 {
			t.Errorf("%v users need disks of %s", users, Bytes(l.NodeDiskBytes))
		}
		if r = mustCompute(t, l, figures(t)); r.Clusters != 1 || len(r.Exceeded) > 0 {
			t.Errorf("%v users do not fit on the advised disks: %+v", users, r)
		}
	}
}
