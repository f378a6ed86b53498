package webhooks

import "github.com/prometheus/client_golang/prometheus"

// metrics describes the webhooks that this node delivers.
type metrics struct {
	lag, backlog, stopped        *prometheus.GaugeVec
	requests, events, references *prometheus.CounterVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	ofWebhook := func(name, help string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, []string{"webhook"})
	}
	m := &metrics{
		lag:     ofWebhook("chatnode_webhook_lag_seconds", "Age of the oldest entry that a cluster webhook has not delivered."),
		backlog: ofWebhook("chatnode_webhook_backlog_entries", "Number of entries that a cluster webhook has not delivered or filtered out."),
		stopped: ofWebhook("chatnode_webhook_stopped_lanes", "Number of lanes of a cluster webhook that have stopped until an operator resumes them."),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "chatnode_webhook_requests_total", Help: "Number of requests of a cluster webhook, by result: accepted or failed.",
		}, []string{"webhook", "result"}),
		events: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "chatnode_webhook_events_total", Help: "Number of events that the receiver of a cluster webhook has accepted.",
		}, []string{"webhook"}),
		references: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "chatnode_webhook_references_total", Help: "Number of events that a cluster webhook sent as references because they were too large.",
		}, []string{"webhook"}),
	}
	r.MustRegister(m.lag, m.backlog, m.stopped, m.requests, m.events, m.references)
	return m
}

func (m *metrics) count(name string, events int, err error) {
	if err != nil {
		m.requests.WithLabelValues(name, "failed").Inc()
		return
	}
	m.requests.WithLabelValues(name, "accepted").Inc()
	m.events.WithLabelValues(name).Add(float64(events))
}

func (m *metrics) set(name string, b *Backlog, stoppedLanes int) {
	m.stopped.WithLabelValues(name).Set(float64(stoppedLanes))
	if b != nil {
		m.lag.WithLabelValues(name).Set(float64(b.LagMS) / 1000)
		m.backlog.WithLabelValues(name).Set(float64(b.Entries))
	}
}

// forget removes the series of a webhook that this node no longer delivers, so that no alert keeps firing for it.
func (m *metrics) forget(name string) {
	for _, vec := range []*prometheus.MetricVec{
		m.lag.MetricVec, m.backlog.MetricVec, m.stopped.MetricVec, m.requests.MetricVec, m.events.MetricVec, m.references.MetricVec,
	} {
		vec.DeletePartialMatch(prometheus.Labels{"webhook": name})
	}
}
