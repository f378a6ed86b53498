package bench

import (
	"testing"

	"github.com/chatnode/chatnode/bench/plan"
)

func TestFitRecoversTheFigures(t *testing.T) {
	want := plan.Figures{
		RoundMicros: 1500, EntryMicros: 240, AppendCPUMicros: 130, ListMicros: 250, ListNodeMicros: 175, ListGroupMicros: 12.5, IdleNodeMicros: 4000,
		CommitMillis: 1.5,
	}
	got := plan.Figures{CommitMillis: want.CommitMillis}
	terms := []term{
		{&got.ListMicros, sample{Traffic: plan.Traffic{Nodes: 3, Groups: 12, Lists: 200}}},
		{&got.IdleNodeMicros, sample{Traffic: plan.Traffic{Nodes: 3, Groups: 12}}},
		{&got.EntryMicros, sample{Traffic: plan.Traffic{Nodes: 3, Groups: 128, Replicas: 3, Commands: 6000}, entries: 2500}},
		{&got.RoundMicros, sample{Traffic: plan.Traffic{Nodes: 3, Groups: 12, Replicas: 3, Commands: 300}, entries: 290}},
		{&got.AppendCPUMicros, sample{Traffic: plan.Traffic{Nodes: 3, Groups: 12, Replicas: 3, Commands: 9000}, entries: 400}},
		{&got.ListGroupMicros, sample{Traffic: plan.Traffic{Nodes: 3, Groups: 128, Lists: 100}}},
		{&got.ListNodeMicros, sample{Traffic: plan.Traffic{Nodes: 6, Groups: 12, Lists: 200}}},
	}
	for i := range terms {
		for range 1000 { // the cost depends on the utilization
			terms[i].sample.cores += (terms[i].sample.modeled(want) - terms[i].sample.cores) / 10
		}
	}
	fit(&got, terms)
	if got != want {
		t.Errorf("fit =\n%+v, want\n%+v", got, want)
	}
}
