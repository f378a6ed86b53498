package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/files/gateway"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/ws"
)

// Clients holds the components that serve clients, on a node or a front-end.
type Clients struct {
	Cluster
	Port    *connlimit.Listener
	Sockets *ws.Server
	Hub     *fanout.Hub
	Router  *router.Router
	Files   *gateway.Service
	Ready   func() bool

	LiveViews  func() int
	SocketsMax int
	Backlogs   *backlog.Budget
	Users      *connlimit.Users
}

// RegisterClients registers the metrics of the components that serve clients.
func (m Registry) RegisterClients(c Clients) {
	m.Gauge("chatnode_files_uploads",
		"Number of attachment uploads that this process is currently receiving.", func() float64 { return float64(c.Files.Uploads()) })
	m.registerMap(c.Cluster)
	m.Gauge("chatnode_client_connections",
		"Number of open connections to the client port, including WebSockets.", func() float64 { return float64(c.Port.Stats().Open) })
	m.Gauge("chatnode_client_connections_max",
		"Maximum number of connections to the client port, derived from the open file limit.", func() float64 { return float64(c.Port.Stats().Max) })
	m.Sampled("chatnode_client_connections_displaced_total", "Number of idle client connections closed to make room for new ones at the connection limit.",
		func() float64 { return float64(c.Port.Stats().GaveWay) })
	m.Sampled("chatnode_client_connections_refused_total", "Number of requests rejected as busy because the connection limit was reached. Should be 0.",
		func() float64 { return float64(c.Port.Stats().Refused) })
	m.Sampled("chatnode_client_connections_late_total",
		"Number of connections that the client closed before the server handled them. A rising value indicates CPU overload.",
		func() float64 { return float64(c.Port.Stats().Late) })
	m.Gauge("chatnode_connections", "Number of open WebSocket connections.", func() float64 { return float64(c.Sockets.Len()) })
	m.Gauge("chatnode_connections_max", "Maximum number of WebSocket connections, from limits.connections or the memory, within the open file limit.",
		func() float64 { return float64(c.SocketsMax) })
	m.Gauge("chatnode_live_views", "Number of open live views. They have a separate limit of the same size as that of WebSocket connections.",
		func() float64 { return float64(c.LiveViews()) })
	m.Gauge("chatnode_conversations_open",
		"Number of conversations with at least one subscriber among the clients of this process.", func() float64 { return float64(c.Hub.Len()) })
	m.Gauge("chatnode_proposals_in_flight", "Number of write proposals that are in flight or queued in this process.", func() float64 {
		proposals, _ := c.Router.InFlight()
		return float64(proposals)
	})
	m.Sampled("chatnode_socket_overflows_total", "Number of WebSocket connections closed because the transport dropped a frame. Should be 0.",
		func() float64 { return float64(c.Sockets.Overflows()) })
	m.Gauge("chatnode_ready", "1 if this process is ready to serve clients, otherwise 0.", func() float64 { return oneIf(c.Ready()) })
	m.registerClientLimits(c)
}

// registerClientLimits registers the metrics of what keeps one client from crashing the process or exhausting its memory.
func (m Registry) registerClientLimits(c Clients) {
	m.Gauge("chatnode_slow_reader_bytes", "Estimated memory held by output that clients have not read yet.",
		func() float64 { return float64(c.Backlogs.Stats().Bytes) })
	m.Gauge("chatnode_slow_reader_bytes_max", "Memory budget for output that clients have not read yet, derived from the memory limit.",
		func() float64 { return float64(c.Backlogs.Stats().BytesMax) })
	m.Sampled("chatnode_slow_readers_closed_total", "Number of stalled clients that were disconnected because the memory budget for slow readers was used up.",
		func() float64 { return float64(c.Backlogs.Stats().Closed) })
	m.Sampled("chatnode_user_connections_refused_total", "Number of connections and streams rejected because their user had reached limits.user_connections.",
		func() float64 { return float64(c.Users.Refused()) })
	for kind := range contain.Kinds {
		m.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "chatnode_client_panics_total", ConstLabels: prometheus.Labels{"work": kind.String()},
			Help: "Number of panics that ended a client's request, stream or connection. Each is a bug, whose stack is in the log. Should be 0.",
		}, func() float64 { return float64(kind.Panics()) }))
	}
}
