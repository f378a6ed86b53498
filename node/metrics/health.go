package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/node/health"
)

// RegisterHealth registers the metrics of partial failures.
func (m Registry) RegisterHealth(v *health.View) {
	m.Gauge("chatnode_cut_off", "1 while this process reaches no quorum and rejects clients, or no other node can connect to it, otherwise 0.",
		func() float64 { return oneIf(v.Own().CutOff || v.Own().Unheard) })
	m.Gauge("chatnode_disk_slow", "1 while this node's disk is much slower than its peers' disks, otherwise 0.",
		func() float64 { return oneIf(v.Own().SlowDisk) })
	m.Gauge("chatnode_node_slow", "1 while this node's disk, network or processor makes it much slower than its peers, otherwise 0.",
		func() float64 { return oneIf(v.Own().IsSlow()) })
	m.MustRegister(relayedLinks{v, prometheus.NewDesc("chatnode_link_relayed",
		"1 if this process reaches the node in the label 'member' only through another node, otherwise absent.", []string{"member"}, nil)})
}

type relayedLinks struct {
	view *health.View
	desc *prometheus.Desc
}

// Describe implements [prometheus.Collector].
func (r relayedLinks) Describe(to chan<- *prometheus.Desc) { to <- r.desc }

// Collect implements [prometheus.Collector].
func (r relayedLinks) Collect(to chan<- prometheus.Metric) {
	for _, id := range r.view.Relayed() {
		to <- prometheus.MustNewConstMetric(r.desc, prometheus.GaugeValue, 1, string(id))
	}
}
