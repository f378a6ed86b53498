package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/service/push"
)

// notices counts what became of notices, and of requests to hooks.
func (m meters) notices() func(kind string, r push.Result) {
	all := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "chatnode_push_notices_total", Help: "Notices to push services and requests to hooks, by how they ended.",
	}, []string{"kind", "result"})
	m.MustRegister(all)
	return func(kind string, r push.Result) { all.WithLabelValues(kind, r.String()).Inc() }
}

// notified registers what is sampled of those who are to be told.
func (m meters) notified(w *push.Worker) {
	for _, kind := range []string{push.Web, push.FCM, push.APNS, push.Hook} {
		labels := prometheus.Labels{"kind": kind}
		m.MustRegister(
			prometheus.NewGaugeFunc(prometheus.GaugeOpts{
				Name: "chatnode_push_waiting", Help: "Devices and hooks that are told later, because their service takes nothing.", ConstLabels: labels,
			}, func() float64 { return float64(w.Waiting()[kind].Targets) }),
			prometheus.NewGaugeFunc(prometheus.GaugeOpts{
				Name: "chatnode_push_oldest_seconds", Help: "Age of the oldest message that one of them has not heard of.", ConstLabels: labels,
			}, func() float64 { return max(since(w.Waiting()[kind].Since), 0).Seconds() }),
		)
	}
	m.gauge("chatnode_push_behind_seconds", "How long users wait for their turn to be told.",
		func() float64 { return w.Behind().Truncate(time.Millisecond).Seconds() })
}
