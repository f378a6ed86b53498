package node

import (
	"errors"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/webhooks"
	"github.com/chatnode/chatnode/shard"
)

// Changes configures the change stream.
type Changes = changestream.Config

// changeStream holds the components of the change stream. A front-end has only the stream.
type changeStream struct {
	stream   *changestream.Stream
	ends     changestream.Ends
	webhooks *webhooks.Sender
}

// openChangeStream makes the change stream readable in this process.
func (n *base) openChangeStream() {
	n.changes.stream = changestream.New(n.router, func(changed func(shard.GroupID)) func() { return n.follows.Open(fanout.ChangeStream, changed) })
	n.onStop("change stream", n.changes.stream.Close)
}

// startChangeJobs starts trimming the change index and delivering cluster webhooks in the Raft groups that this node leads.
func (n *Node) startChangeJobs() error {
	dialer, err := n.cfg.Push.Dialer()
	if err != nil {
		return permanent.Error(err)
	}
	jobs := n.leaderJobs()
	deps := webhooks.Deps{
		Clock: n.clock, Secret: n.secrets.Signer,
		Cluster: n.cluster, Stream: n.changes.stream, Router: n.router, Client: webhooks.NewClient(dialer.Via(n.how.Machine.Network)),
		Led: jobs.Led, Read: jobs.Read, WaitApplied: n.host.WaitApplied, Metrics: n.metrics, Logger: n.log, Paused: n.deliveryPaused(),
	}
	n.changes.webhooks = webhooks.NewSender(deps)
	n.secrets.Follow(func(*auth.HS256) { n.changes.webhooks.SecretChanged() })
	n.whenServed("cluster webhooks", n.changes.webhooks.Run)
	n.background("change index trimmer", changestream.Trimmer{Host: jobs, Keep: n.cfg.Changes.Keep}.Run)
	return nil
}

// awaitsPushResume reports whether the cluster was restored and must not send anything yet. The setting push.resume must contain the new
// cluster's ID, so that a restore test with a copy of the production configuration reaches no real device or endpoint.
func (n *base) awaitsPushResume() bool {
	return datadir.IsRestored(n.cluster) && n.cfg.Push.Resume != n.cluster
}

// deliveryPaused returns an error that explains [base.awaitsPushResume], or nil if the cluster may send.
func (n *base) deliveryPaused() error {
	if !n.awaitsPushResume() {
		return nil
	}
	return errors.New("delivery is paused because this cluster was restored; unless this is a restore test, set push.resume to " +
		n.cluster + " on every node and front-end")
}

// The receivers of a Raft group's events for the change stream and for cluster webhooks.
type (
	changeSink  = changes.Sink
	webhookSink = webhook.Sink
)
