package push

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

func newAttemptCounter() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "chatnode_push_notices_total", Help: "Number of push notification and webhook delivery attempts, by kind and result.",
	}, []string{"kind", "result"})
}

// RegisterMetrics registers the metrics of push notifications and webhooks.
func (s *Service) RegisterMetrics(m prometheus.Registerer) {
	w := s.worker
	m.MustRegister(w.attempts)
	for _, kind := range []string{Web, FCM, APNS, Hook} {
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
			}, func() float64 {
				since := w.Waiting()[kind].Since
				if since.IsZero() {
					return 0
				}
				return max(time.Since(since), 0).Seconds()
			}),
		)
	}
	m.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "chatnode_push_behind_seconds",
		Help: "Time that users wait in the queue before their notifications are sent. A rising value indicates that push.per_second is too low.",
	}, func() float64 { return w.Behind().Truncate(time.Millisecond).Seconds() }))
}

// RegisterEmailMetrics registers the metrics of a Service from [NewEmail]. They are zero for a nil Service.
func (s *Service) RegisterEmailMetrics(m prometheus.Registerer) {
	var w *Worker
	if s != nil {
		w = s.worker
	}
	m.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "chatnode_email_notices_waiting", Help: "Number of users whose email notice is waiting for a retry because delivery failed.",
		}, func() float64 { return float64(w.Waiting()[emailKind].Targets) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "chatnode_email_notices_behind_seconds", Help: "Time that email notices wait in the queue after they are due.",
		}, func() float64 { return w.Behind().Truncate(time.Millisecond).Seconds() }),
	)
}
