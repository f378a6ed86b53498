package metrics

import "github.com/chatnode/chatnode/service/calls"

// RegisterCalls registers the metrics of calls, which are zero on a server that hosts none.
func (m Registry) RegisterCalls(stats func() calls.Stats) {
	m.Gauge("chatnode_calls_hosted", "Number of calls whose media this server forwards.", func() float64 { return float64(stats().Calls) })
	m.Gauge("chatnode_calls_participants", "Number of participants of calls who have an established media connection to this server.",
		func() float64 { return float64(stats().Participants) })
	m.Sampled("chatnode_calls_unconnected_total", "Number of media connections that ended without having been established, as when the media port is blocked.",
		func() float64 { return float64(stats().Unconnected) })
	m.Sampled("chatnode_calls_takeovers_total", "Number of calls that this server took over because their host did not answer.",
		func() float64 { return float64(stats().Takeovers) })
	m.Sampled("chatnode_calls_media_restarts_total", "Number of times that the media process ended unexpectedly and was restarted.",
		func() float64 { return float64(stats().Media.Restarts) })
	m.Sampled("chatnode_calls_sent_bytes_total", "Bytes of audio and video that this server has forwarded to the participants of calls.",
		func() float64 { return float64(stats().Media.SentBytes) })
	m.Sampled("chatnode_calls_dropped_packets_total", "Number of media packets that exceeded their sender's bitrate limit or their receiver's queue.",
		func() float64 { return float64(stats().Media.DroppedPackets) })
}
