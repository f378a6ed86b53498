package router

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

func TestHandoversAreCompleteOrSaySo(t *testing.T) {
	var r Router
	r.handovers.Store(new(handoverLog))
	const last = handoversKept + 10
	slots := shard.Spread(2)
	for epoch := uint64(1); epoch <= last; epoch++ {
		slots[0], slots[1] = shard.GroupID(1+epoch%2), shard.GroupID(1+epoch%2)
		m, err := shard.New(shard.Map{Cluster: "c", Epoch: epoch, Groups: []shard.Group{{ID: 0}, {ID: 1}, {ID: 2}}}, slots)
		if err != nil {
			t.Fatal(err)
		}
		r.SetMap(m)
	}
	if all, complete := r.Handovers(100, 102); !complete || !slices.Equal(all, []Handover{{2, 1}, {1, 2}}) {
		t.Errorf("got %v (complete: %v), want one in each direction", all, complete)
	}
	for from := range uint64(12) {
		if all, complete := r.Handovers(from+1, last); complete != (len(all) == last-int(from+1)) {
			t.Errorf("%d handovers after epoch %d are reported as complete: %v", len(all), from+1, complete)
		}
	}
}
