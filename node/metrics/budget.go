package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
)

// RegisterBudget registers the metrics of background work and overload.
func (m Registry) RegisterBudget(b *cpubudget.Budget) {
	for job := range cpubudget.Jobs {
		m.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "chatnode_background_seconds_total", ConstLabels: prometheus.Labels{"work": job.String()},
			Help: "Time for which each kind of background work has run. Its rate approximates the CPU cores that the work uses.",
		}, func() float64 { return b.Spent(job).Seconds() }))
	}
	m.Gauge("chatnode_overload_delay_seconds", "Time by which this process postpones conversation list updates because it is overloaded, usually 0.",
		func() float64 { return b.Delay().Seconds() })
}
