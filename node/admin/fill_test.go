package admin

import (
	"errors"
	"reflect"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

func TestCopyProgressCoversAllGroups(t *testing.T) {
	m := *testMap(t, "a", "b")
	leader := status("a")
	for g := range shard.GroupID(5) {
		if g > 1 {
			m.Groups = append(m.Groups, shard.Group{ID: g, Replicas: []shard.NodeID{"a", "b"}})
		}
		leader.status.Groups = append(leader.status.Groups, shard.GroupStatus{Group: g, Leads: true, Commit: 10, Applied: 10, Bytes: 1000})
	}
	four, err := shard.New(m, shard.Spread(4))
	if err != nil {
		t.Fatal(err)
	}
	done := func(g shard.GroupID) shard.GroupStatus { return shard.GroupStatus{Group: g, Applied: 9, Bytes: 900} }
	rows := shard.GroupStatus{Group: 2, Copy: shard.CopyStatus{Bytes: 2000, Done: 1000, BytesPerSec: 200}}
	outdated := done(3)
	outdated.Copy = shard.CopyStatus{Bytes: 1000, Done: 900, BytesPerSec: 50}
	for name, tt := range map[string]struct {
		receiver answer
		want     *CopyReport
	}{
		"complete":         {status("b", done(1), done(2), done(3), done(4)), nil},
		"unreachable":      {answer{err: errors.New("no answer")}, nil},
		"not begun":        {status("b"), &CopyReport{Groups: 4, Bytes: 4000}},
		"older release":    {status("b", done(1), shard.GroupStatus{Group: 2}), &CopyReport{Groups: 4, GroupsDone: 1, Bytes: 4000, BytesDone: 1000}},
		"one is running":   {status("b", done(1), rows), &CopyReport{4, 1, 4000, 1500, 100, 25_000}},
		"two are running":  {status("b", done(1), rows, outdated), &CopyReport{4, 1, 4000, 2400, 150, 10_666}},
		"an outdated copy": {status("b", done(1), done(2), outdated, done(4)), &CopyReport{4, 3, 4000, 3900, 50, 2000}},
	} {
		r := merge(four, "a", 3, map[shard.NodeID]answer{"a": leader, "b": tt.receiver}, nil)
		if got := r.Nodes[1].Copy; !reflect.DeepEqual(got, tt.want) || r.Nodes[0].Copy != nil {
			t.Errorf("%s: the progress is %+v, want %+v; that of the sender is %+v", name, got, tt.want, r.Nodes[0].Copy)
		}
	}
}
