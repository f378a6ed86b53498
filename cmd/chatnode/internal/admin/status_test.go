package admin

import (
	"bytes"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/node/admin"
)

// TestGroupsWithoutLeader: who votes is the leader's word, and without one nobody
// is said to catch up.
func TestGroupsWithoutLeader(t *testing.T) {
	replicas := []admin.ReplicaReport{
		{Node: "a", Role: "follower", Applied: 5}, {Node: "b", Role: "unreachable"}, {Node: "c", Role: "leader", Voter: true, Applied: 5},
	}
	for _, tt := range []struct {
		name   string
		group  admin.GroupReport
		want   []string
		absent string
	}{
		{"led", admin.GroupReport{Group: 1, Leader: "c", Replicas: replicas}, []string{"a (5, 0, catching up)", "b (unreachable)", "c (5, 0)"}, "unknown"},
		{"two nodes", admin.GroupReport{Leader: "c", Replicas: []admin.ReplicaReport{replicas[0], replicas[2]}}, []string{"a (5, 0, non-voter)"}, "catching up"},
		{"nobody leads", admin.GroupReport{Group: 1, Replicas: replicas[:2]}, []string{"-     -     -", "a (5, 0, vote unknown)", "b (unreachable)"}, "catching up"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var out bytes.Buffer
			if err := groupTable(&out, []admin.GroupReport{tt.group}); err != nil {
				t.Fatal(err)
			}
			for _, want := range tt.want {
				if !strings.Contains(out.String(), want) {
					t.Errorf("no %q in\n%s", want, out.String())
				}
			}
			if strings.Contains(out.String(), tt.absent) {
				t.Errorf("%q in\n%s", tt.absent, out.String())
			}
		})
	}
}

func TestCopyProgress(t *testing.T) {
	r := admin.ClusterReport{Nodes: []admin.NodeReport{
		{Node: "a"},
		{Node: "b", Copy: &admin.CopyReport{Groups: 8, GroupsDone: 1, Bytes: 4 << 30, BytesDone: 1 << 30, BytesPerSecond: 32 << 20, RemainingMS: 96_200}},
		{Node: "c", Copy: &admin.CopyReport{Groups: 2}},
	}}
	var out bytes.Buffer
	newView(r, false).writeCopies(&out)
	want := `  node b is copying Raft groups: it has 1 of 8, and 1.0 GiB of 4.0 GiB (25%); about 1m36s left at 32.0 MiB/s
  node c is copying Raft groups: it has 0 of 2, and 0 B of 0 B (0%)
`
	if got := out.String(); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestTables(t *testing.T) {
	r := admin.ClusterReport{
		Cluster: "c", Epoch: 3, From: "a", Health: admin.Degraded, Reasons: []string{"node b does not answer"}, Hints: []string{"drink tea"},
		Survives: &admin.Survives{},
		Nodes: []admin.NodeReport{
			{Node: "a", Client: "h:1", Peer: "h:2", State: "active", Reachable: true, UptimeMS: 61_000,
				FreeBytes: 3 << 30, Version: "v1", Level: 2, Replicas: 1, Leads: 1},
			{Node: "b", Client: "i:1", Peer: "i:2", State: "active"},
		},
		Groups: []admin.GroupReport{{Group: 0, Leader: "a", Term: 2, Last: 9, Applied: 9, Bytes: 1536, Replicas: []admin.ReplicaReport{
			{Node: "a", Role: "leader", Voter: true, Applied: 9}, {Node: "b", Role: "unreachable"}, {Node: "c", Role: "follower", Applied: 4, Lag: 5},
		}}},
	}
	var out bytes.Buffer
	if err := newView(r, false).writeStatus(&out); err != nil {
		t.Fatal(err)
	}
	want := `cluster c is degraded: 1 of 2 nodes answer, 1 of 1 groups have a leader (placement map epoch 3, reported by a)
  node b does not answer
  survives the loss of: no node
  hint: drink tea

NODE  STATE        CLIENT  PEER  ZONE  REPLICAS  LEADS  UP    FREE     VERSION  LEVEL
a     active       h:1     h:2   -     1         1      1m1s  3.0 GiB  v1       2
b     unreachable  i:1     i:2   -     -         0      -     -        -        -

GROUP   SLOTS  LEADER  TERM  LAST  APPLIED  SIZE     REPLICAS (applied, lag)
0 meta  0      a       2     9     9        1.5 KiB  a (9, 0)  b (unreachable)  c (4, 5, catching up)
`
	if got := out.String(); got != want {
		t.Errorf("status:\n%s\nwant:\n%s", got, want)
	}
}
