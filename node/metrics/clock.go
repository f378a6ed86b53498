package metrics

import "github.com/chatnode/chatnode/internal/clustertime"

// RegisterClock registers the metrics of cluster time.
func (m Registry) RegisterClock(status func() clustertime.Status) {
	m.Gauge("chatnode_clock_offset_seconds",
		"How far the system clock is ahead of the time on which the cluster agrees. The value is 0 within the tolerance of 5 seconds.",
		func() float64 { return float64(status().OffsetMS) / 1000 })
	m.Gauge("chatnode_clock_step_seconds",
		"Size of a jump of the cluster's time that is not trusted yet, or 0. The deletion of expired data is postponed meanwhile.",
		func() float64 { return float64(status().StepMS) / 1000 })
	m.Gauge("chatnode_clock_disputed", "1 if the clocks of the nodes disagree and no majority decides, otherwise 0.", func() float64 {
		if status().Disputed {
			return 1
		}
		return 0
	})
}
