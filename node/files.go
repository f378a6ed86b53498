package node

import (
	"context"
	"net"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/node/fileport"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/attachments"
	"github.com/chatnode/chatnode/service/files/gateway"
	"github.com/chatnode/chatnode/service/files/offload"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/service/files/reconcile"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// Files configures the storage of attachments.
type Files = attachments.Config

// uploads holds the components that handle attachments. On a front-end, dir and reconciler are nil.
type uploads struct {
	dir        *files.Dir
	reconciler *reconcile.Reconciler
	port       net.Listener // peer port connections that use the file protocol
	client     *fileport.Client
	service    *gateway.Service
	bucket     *offload.Store // nil without files.s3
}

// openFiles opens the attachment directory. Call it before any replica starts.
func (n *Node) openFiles() (err error) {
	n.uploads.dir, n.uploads.reconciler, err = attachments.OpenStorage(n.cfg.Files, attachments.StorageDeps{
		Cluster: n.cluster, Disk: n.dir.Disk(), DataDir: n.dir.Path(), ReserveBytes: n.cfg.Storage.ReserveBytes, FreeBytes: n.free, Nodes: n.fileLocator(),
		Reconcile: reconcile.Deps{
			Clock: n.clock,
			Map:   n.agent.Map, Holds: n.agent.Holds, CatchUp: n.agent.CatchUp, Logger: n.log, Fates: n.fileFates,
			View: func(g shard.GroupID) (fsm.View, error) {
				v, err := n.host.View(g)
				if err == nil {
					v.ShowHidden()
				}
				return v, err
			},
		},
	})
	return err
}

// fatesWait is the timeout for querying the status of attachments. The timeout is short because the callers have other
// Raft groups to process.
const fatesWait = 2 * time.Second

// fileFates queries the leader of a Raft group for the current status of the given attachments.
func (n *Node) fileFates(ctx context.Context, g shard.GroupID, keys []rows.FileKey) ([]reads.Fate, error) {
	ctx, cancel := context.WithTimeout(ctx, fatesWait)
	defer cancel()
	q := reads.FateQuery{Files: keys}
	req, err := q.Request()
	if err != nil {
		return nil, err
	}
	parts := []router.GroupRead{{Group: g, Request: req}}
	if err := n.router.ReadEach(ctx, parts, fatesWait); err != nil {
		return nil, err
	}
	return q.Decode(parts[0].Answer)
}

// connectFiles sets up access to the attachments on other nodes and in the S3 bucket.
func (n *base) connectFiles(id peer.Identity) error {
	large, err := n.openBucket()
	if err != nil {
		return err
	}
	dial := n.certs.Dialer(peer.ALPNFiles)
	n.uploads.client = &fileport.Client{
		Greeting: id.Greeting,
		Up: func(node shard.NodeID) bool {
			n.pool.Watch(node)
			return n.pool.Up(node)
		},
		Dial: func(ctx context.Context, node shard.NodeID) (net.Conn, error) {
			n.pool.Watch(node)
			return peer.DialFiles(ctx, n.certs.Guard().Expecting(dial, node), n.view.Map().Peer(node))
		},
	}
	cfg := n.cfg.Files
	if !n.frontend {
		cfg.CacheBytes = 0 // a node reads from its own disk or from a nearby node
	}
	n.uploads.service = attachments.NewGateway(cfg, n.clock, n.router, n.fileLocator(), large, n.router.RoundTrip())
	n.onStop("file connections", func() { n.uploads.client.Close(); n.uploads.service.Close() })
	n.manageCache("attachments", n.uploads.service.ContentCache())
	return nil
}

// fileLocator returns the locator of attachment directories. It may be created before the process has connected to the cluster.
func (n *base) fileLocator() attachments.Locator {
	return attachments.Locator{
		Self: n.self, Local: n.uploads.dir,
		Map:    func() *shard.Map { return n.view.Map() },
		Up:     func(id shard.NodeID) bool { return n.pool.Up(id) },
		Rank:   func(ids []shard.NodeID) { n.health.Rank(ids) },
		Remote: func(id shard.NodeID) quorum.Replica { return n.uploads.client.Replica(id) },
	}
}

// serveFiles serves the attachment directory to other processes, and starts the jobs that keep the directory consistent
// with the replicas.
func (n *Node) serveFiles(peers *peer.Server) {
	server := &fileport.Server{Dir: n.uploads.dir, Admit: peers.Admit, Logger: n.log}
	n.background("file port", func(ctx context.Context) {
		defer context.AfterFunc(ctx, func() { n.uploads.port.Close() })()
		server.Serve(ctx, n.uploads.port)
	})
	n.background("attachment reconciler", n.uploads.reconciler.Run)
	n.startOffload()
	n.metrics.RegisterFiles(n.host.Groups, n.fileStatus, n.uploads.reconciler)
}

func (n *base) filesAPI() *api.Files {
	return &api.Files{Service: n.uploads.service, Cluster: n.cluster, Secret: n.Secret}
}

// fileStatus adds attachment statistics to the status of a replica.
func (n *Node) fileStatus(s *shard.GroupStatus) {
	if s.Group == shard.Meta {
		return
	}
	lacks := n.uploads.reconciler.Status(s.Group)
	s.FilesUnknown, s.FilesMissing, s.FilesLost = lacks.Unknown, lacks.Missing, lacks.Lost
	if n.health.Own().SlowDisk { // the read could outlast the request, and the other replicas report the same totals
		return
	}
	v, err := n.host.View(s.Group)
	if err != nil {
		return
	}
	defer v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
	if u, err := rows.ReadUsage(v, uint32(s.Group), ""); err == nil {
		s.Files, s.FileBytes = u.Files, u.Bytes
	}
}
