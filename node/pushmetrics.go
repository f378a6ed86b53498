package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/service/push"
)

// notices registers the counter of push and webhook deliveries, and returns a function that increments it.
func (m meters) notices() func(kind string, r push.Result) {
	all := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "chatnode_push_notices_total", Help: "Number of push notification and webhook delivery attempts, by kind and result.",
	}, []string{"kind", "result"})
	m.MustRegister(all)
	return func(kind string, r push.Result) { all.WithLabelValues(kind, r.String()).Inc() }
}

// notified registers the gauges for pending notifications.
func (m meters) notified(w *push.Worker) {
	for _, kind := range []string{push.Web, push.FCM, push.APNS, push.Hook} {
		labels := prometheus.Labels{"kind": kind}
		m.MustRegister(
			prometheus.NewGaugeFunc(prometheus.GaugeOpts{
				Name:        "chatnode_push_waiting",
				Help:        "Number of push subscriptions and webhooks that are waiting for a retry because delivery failed, by kind.",
				ConstLabels: labels,
			}, func() float64 { return float64(w.Waiting()[kind].Targets) }),
			prometheus.NewGaugeFunc(prometheus.GaugeOpts{
				Name:        "chatnode_push_oldest_seconds",
				Help:        "Age of the oldest message that is waiting for a delivery retry to a push subscription or webhook, by kind.",
				ConstLabels: labels,
			}, func() float64 { return max(since(w.Waiting()[kind].Since), 0).Seconds() }),
		)
	}
	m.gauge("chatnode_push_behind_seconds",
		"Time that users wait in the queue before their notifications are sent. A rising value indicates that push.per_second is too low.",
		func() float64 { return w.Behind().Truncate(time.Millisecond).Seconds() })
}
