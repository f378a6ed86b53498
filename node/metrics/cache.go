package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/internal/readcache"
)

// RegisterCache registers the metrics of one of a front-end's caches.
func (m Registry) RegisterCache(name string, stats func() readcache.Stats) {
	labels := prometheus.Labels{"cache": name}
	m.MustRegister(
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "chatnode_frontend_cache_hits_total", ConstLabels: labels,
			Help: "Number of items that this front-end served from its cache, or from a fetch that another request had started.",
		}, func() float64 { return float64(stats().Hits) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "chatnode_frontend_cache_misses_total", ConstLabels: labels,
			Help: "Number of cacheable items that this front-end had to fetch.",
		}, func() float64 { return float64(stats().Misses) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "chatnode_frontend_cache_bytes", ConstLabels: labels,
			Help: "Size in bytes of this front-end's cache, including the space reserved for fetches in progress.",
		}, func() float64 { return float64(stats().Bytes) }),
	)
}
