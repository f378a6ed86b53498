package plan

import (
	"flag"
	"math"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func figures(t *testing.T) Figures {
	t.Helper()
	f, err := Measured()
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestComputeByHand(t *testing.T) {
	f := Figures{
		AppendCPUMicros: 20, DeliveryCPUMicros: 10, HeartbeatMicros: 5, GroupAppendsMax: 10_000,
		EntryDiskBytes: 100, ConnectionBytes: 10_000, NodeBaseBytes: 1e6, PresenceStoreMicros: 0.5, PresenceFrontMicros: 1,
	}
	l := Load{
		DailyUsers: 86.4e6, MessagesPerUser: 10, MessageBytes: 200, MembersOnline: 3, OnlineShare: 0.5, DevicesPerUser: 2, PeakFactor: 2,
		CommandsPerSend: 1.5, Replicas: 3, RetentionDays: 10, HeartbeatSecs: 10, NodeCores: 10, NodeMemoryBytes: 101e9, NodeDiskBytes: 1e12, UtilisationMax: 1,
		Conversations: 1, EraseWithin: time.Hour, ScrubEvery: time.Hour, BackupEvery: time.Hour, BackupCores: 1, NetworkBytesPerSec: 1e9, DiskBytesPerSec: 1e9,
	}
	got, err := Compute(l, f)
	if err != nil {
		t.Fatal(err)
	}
	want := Row{
		DailyUsers: 86.4e6, SendsPerDay: 864e6, SendsPerSec: 20_000, CommandsPerSec: 30_000, Deliveries: 60_000,
		UsersOnline: 43.2e6, Connections: 86.4e6, Heartbeats: 8.64e6, Groups: 11, Clusters: 1, StoreCores: 23, FrontCores: 87,
		DiskPerDay: 864e6 * 900, DiskBytes: 864e6 * 9000, MemoryBytes: 864e9, Nodes: 93, Bound: "connections", StoreNodes: 8, Frontends: 93,
		ClustersBound: "nodes", ClustersOfNodes: 1, Requests: Requests{List: 8, FirstList: 8, Search: 8, Push: 8, Connect: 23},
		EntriesPerSec: 30_000, Batch: 1, StoreBound: "disk", Extrapolated: true, RetentionDaysMax: 987, NodeDiskBytesMin: 864e6 * 9000 / 768,
		Jobs: Jobs{Memberships: 43.2e6 / 11, BackupShare: got.BackupShare, BackupsBytes: got.BackupsBytes}, FirstLimit: "front-ends", LastLimit: "front-ends",
		FirstLimitUsers: got.LastLimitUsers, LastLimitUsers: got.LastLimitUsers, ceiling: got.ceiling, lastCeiling: got.lastCeiling,
	}
	if !reflect.DeepEqual(got, want) || math.Abs(got.LastLimitUsers/(5000*930e3)-1) > 0.03 {
		t.Errorf("Compute =\n%+v, want\n%+v", got, want)
	}
}

func TestCostByHand(t *testing.T) {
	f := Figures{
		EntryMicros: 700, AppendCPUMicros: 100, MarkMicros: 50, PushMicros: 2000, ListMicros: 300, ListNodeMicros: 100, ListGroupMicros: 10,
		ListUpdateMicros: 200, OpenMicros: 900, IdleNodeMicros: 1000, IdleReplicaMicros: 100,
	}
	load := Traffic{Nodes: 4, Groups: 10, Replicas: 3, Frontends: 6, Commands: 1000, Marks: 400, Pushes: 50, Lists: 100, ListUpdates: 30, Opens: 7}
	const writes, scatter, idle = 500*700 + 1000*100 + 400*50, 4*100 + 10*10, 4*1000 + 30*100
	const pushes = 50*(2000+10*10) + 4*4*100 // the notifications of each node share one request to every node
	const want = (writes + 100*(300+scatter) + 30*200 + 7*900 + pushes + 3*scatter + idle) / 1e6
	if got := f.Cost(load, 500, 0).Store; math.Abs(got-want) > 1e-9 {
		t.Errorf("Cost = %v cores, want %v", got, want)
	}
}

func TestBatchesFollowTheRateOfEachGroup(t *testing.T) {
	f := Figures{EntryMicros: 740, AppendCPUMicros: 130, CommitMillis: 1}
	for _, tt := range []struct{ commands, groups, cores, least, most float64 }{
		{100, 8, 2, 1, 1.01},
		{16_000, 8, 1000, 2.1, 2.2},
		{16_000, 256, 1000, 1, 1.01},
		{9000, 8, 1.5, 20, 30}, // the nodes keep up only with large batches
		{1e6, 8, 1.5, batchCommandsMax, batchCommandsMax},
	} {
		c := f.Predict(Traffic{Nodes: 3, Replicas: 3, Groups: tt.groups, Cores: tt.cores, Commands: tt.commands})
		if got := tt.commands / c.Entries; got < tt.least || got > tt.most {
			t.Errorf("%+v: %v commands per entry", tt, got)
		}
	}
}

// Each limit that the plan reports for one cluster is the point at which a second cluster becomes necessary.
func TestLimitsOfOneCluster(t *testing.T) {
	f := Figures{
		AppendCPUMicros: 1, DeliveryCPUMicros: 1, HeartbeatMicros: 1, GroupAppendsMax: 1e6, EntryDiskBytes: 103, ConnectionBytes: 1, NodeBaseBytes: 1,
		ListMicros: 1e5,
	}
	compute := func(change func(*Load)) Row {
		l := DefaultLoad()
		l.DailyUsers, l.RetentionDays, l.ConnectsPerUser = 500e6, 1825, 0
		change(&l)
		r, err := Compute(l, f)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	r := compute(func(*Load) {})
	if text := several([]Row{r}); !strings.Contains(text, "larger disks (51.2 TB per node) or shorter retention (570 days fit)") {
		t.Errorf("the advice for 500 million users is %q", text)
	}
	for name, change := range map[string]func(l *Load, factor float64){
		"retention": func(l *Load, factor float64) { l.RetentionDays = r.RetentionDaysMax * factor },
		"disks":     func(l *Load, factor float64) { l.NodeDiskBytes = r.NodeDiskBytesMin / factor },
		"lists":     func(l *Load, factor float64) { l.DailyUsers, l.RetentionDays = r.ListUsersMax*factor, 1 },
	} {
		below, above := compute(func(l *Load) { change(l, 0.9) }), compute(func(l *Load) { change(l, 1.1) })
		if below.Clusters != 1 || above.Clusters != 2 {
			t.Errorf("%s: %v clusters below the limit and %v above it, want 1 and 2", name, below.Clusters, above.Clusters)
		}
	}
}

var update = flag.Bool("update", false, "rewrite the plan in docs/operations/scaling.md")

func TestEntriesOnOneNodeShareRounds(t *testing.T) {
	f := Figures{RoundMicros: 1000, EntryMicros: 100, CommitMillis: 2}
	for _, c := range []struct{ nodes, entries, wantMicros float64 }{
		{3, 1, 1100},
		{3, 5000, 200},       // ten entries per round
		{30_000, 5000, 1100}, // each node gets few of them
	} {
		got := f.Cost(Traffic{Nodes: c.nodes, Groups: 8, Replicas: 3}, c.entries, 0).Store * 1e6 / c.entries
		if math.Abs(got-c.wantMicros) > 1 {
			t.Errorf("with %v entries per second on %v nodes, each costs %.0f µs, want %v", c.entries, c.nodes, got, c.wantMicros)
		}
	}
}

func TestScalingPageQuotesThePlan(t *testing.T) {
	const path = "../../docs/operations/scaling.md"
	const command = "$ chatbench plan --users 500e6,1e9 --bytes 100 --retention-days 1825 --node-disk 18e12 --attachments 0\n"
	var rows []Row
	l := DefaultLoad()
	l.MessageBytes, l.RetentionDays, l.NodeDiskBytes = 100, 1825, 18e12
	for _, l.DailyUsers = range []float64{500e6, 1e9} {
		r, err := Compute(l, figures(t))
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, r)
	}
	page, err := os.ReadFile(path)
	before, rest, found := strings.Cut(string(page), command)
	if err != nil || !found {
		t.Fatalf("%s lacks %q: %v", path, command, err)
	}
	quoted, after, _ := strings.Cut(rest, "```")
	want := summary(rows)
	if *update {
		if err := os.WriteFile(path, []byte(before+command+want+"```"+after), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if quoted != want {
		t.Errorf("%s is out of date; run make generate. The planner prints:\n%s", path, want)
	}
}

func TestComputeGrowsWithUsers(t *testing.T) {
	l, f := DefaultLoad(), figures(t)
	var last Row
	for _, users := range []float64{1e3, 50e6, 500e6, 1e9, 10e9} {
		l.DailyUsers = users
		r, err := Compute(l, f)
		if err != nil {
			t.Fatal(err)
		}
		if r.Nodes < last.Nodes || r.Groups < last.Groups || r.DiskBytes <= last.DiskBytes {
			t.Errorf("%v users need %+v, less than fewer users: %+v", users, r, last)
		}
		if r.Nodes < l.Replicas || r.Groups < groupsMin {
			t.Errorf("%v users: %v nodes and %v groups, want at least %v and %v", users, r.Nodes, r.Groups, l.Replicas, groupsMin)
		}
		last = r
	}
}

// No cluster of a plan is beyond what the product allows, and the table says when there are several.
func TestClustersKeepTheLimits(t *testing.T) {
	l, f := DefaultLoad(), figures(t)
	for users, one := range map[float64]bool{1e3: true, 50e6: true, 500e6: true, 10e9: false} {
		l.DailyUsers = users
		r, err := Compute(l, f)
		if err != nil {
			t.Fatal(err)
		}
		if r.StoreNodes/r.Clusters > 2048 || r.Nodes/r.ClustersOfNodes > 2048 || r.Groups/r.Clusters > 1024 ||
			r.Frontends/r.Clusters > 10_000 || r.Connections/r.Frontends > socketsPerProcess || one && r.Frontends > 400 {
			t.Errorf("%v users: %+v", users, r)
		}
		if text := several([]Row{r}); (text == "") != one {
			t.Errorf("%v users in %v clusters: %q", users, r.Clusters, text)
		}
	}
}

func TestComputeRefuses(t *testing.T) {
	tests := []struct {
		name string
		set  func(*Load)
		want string
	}{
		{"no users", func(l *Load) { l.DailyUsers = 0 }, "--users"},
		{"not a number", func(l *Load) { l.MessageBytes = math.NaN() }, "--bytes"},
		{"share over one", func(l *Load) { l.OnlineShare = 1.5 }, "--online"},
		{"peak without end", func(l *Load) { l.PeakFactor = math.Inf(1) }, "--peak"},
		{"half a replica", func(l *Load) { l.Replicas = 2.5 }, "--replicas"},
		{"peak below the average", func(l *Load) { l.PeakFactor = 0.5 }, "--peak"},
		{"more deletions than messages", func(l *Load) { l.DeletedShare = 2 }, "--deletions"},
		{"negative attachments", func(l *Load) { l.AttachmentsPerMessage = -1 }, "--attachments"},
		{"more offloaded than all", func(l *Load) { l.OffloadedShare = 2 }, "--offloaded"},
		{"no deadline", func(l *Load) { l.EraseWithin = 0 }, "--erase-within"},
		{"negative lists", func(l *Load) { l.ListsPerUser = -1 }, "--lists"},
		{"negative wakes", func(l *Load) { l.WakesPerUser = -1 }, "--wakes"},
		{"more first lists than lists", func(l *Load) { l.FirstListShare = 2 }, "--first-lists"},
		{"cores too few for an idle node", func(l *Load) { l.NodeCores = 1e-9 }, "--node-cores"},
		{"node too small", func(l *Load) { l.NodeMemoryBytes = 1 << 20 }, "--node-memory"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			l := DefaultLoad()
			tt.set(&l)
			if _, err := Compute(l, figures(t)); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("Compute = %v, want an error with %q", err, tt.want)
			}
		})
	}
}

func TestParseFigures(t *testing.T) {
	for _, bad := range []string{``, `{}`, `{"append_cpu_us": 1, "typo": 2}`, `{"append_cpu_us": -1}`} {
		if _, err := ParseFigures([]byte(bad)); err == nil {
			t.Errorf("ParseFigures(%q) found nothing wrong", bad)
		}
	}
	// A file that was written before there was presence is still one.
	old := `{"append_cpu_us":1,"delivery_cpu_us":1,"heartbeat_cpu_us":1,"group_appends_per_s_max":1,"entry_disk_bytes":1,"connection_bytes":1,"node_base_bytes":1}`
	if _, err := ParseFigures([]byte(old)); err != nil {
		t.Error(err)
	}
}

func TestPrint(t *testing.T) {
	l, f := DefaultLoad(), figures(t)
	r, err := Compute(l, f)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := Print(&b, []Row{r, r}, f); err != nil {
		t.Fatal(err)
	}
	for _, want := range append(Formulas(), "50.0 M", f.Machine) {
		if !strings.Contains(b.String(), want) {
			t.Errorf("the table lacks %q:\n%s", want, b.String())
		}
	}
}

func TestUnits(t *testing.T) {
	for _, tt := range []struct{ got, want string }{
		{Count(0), "0"}, {Count(999), "999"}, {Count(1000), "1.00 k"}, {Count(999_999), "1.00 M"}, {Count(50e6), "50.0 M"}, {Count(1e9), "1.00 G"},
		{Bytes(512), "512 B"}, {Bytes(27e15), "27.0 PB"},
	} {
		if tt.got != tt.want {
			t.Errorf("got %q, want %q", tt.got, tt.want)
		}
	}
}
