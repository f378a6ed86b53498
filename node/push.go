package node

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/push/provider"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// The types of the settings under "push".
type (
	// Push configures push notifications and webhooks.
	Push = push.Config
	// FCM holds the credentials for Firebase Cloud Messaging.
	FCM = push.FCMConfig
	// APNS holds the credentials for the Apple Push Notification service.
	APNS = push.APNSConfig
)

func (n *base) vapidKeys() []provider.VAPID { return n.pushKeys.Get(n.secrets.Signer()) }

// pushKey returns the public VAPID key that browsers subscribe with, or "" if push is disabled.
func (n *base) pushKey() string {
	if !n.cfg.Push.Enabled {
		return ""
	}
	return n.vapidKeys()[0].Public()
}

// startPush starts sending push notifications and webhook requests for the Raft groups that this node leads.
func (n *Node) startPush() error {
	if !n.cfg.Push.Enabled {
		return nil
	}
	senders, err := provider.New(n.cfg.Push, n.vapidKeys, n.how.Machine.Network, n.clock)
	if err != nil {
		return permanent.Error(err)
	}
	if n.awaitsPushResume() {
		n.log.Warn("push notifications and webhooks are disabled because this cluster was restored; unless this is a restore test, "+
			"set push.resume to the cluster ID on every node", "cluster", n.cluster)
		return nil
	}
	deps := n.pushDeps()
	deps.Sender, deps.Post = senders, senders.Post
	n.push = push.New(n.cfg.Push, deps)
	n.push.RegisterMetrics(n.metrics)
	n.whenServed("push", n.push.Run)
	return nil
}

func (n *base) sendsEmailNotices() bool { return n.mailer != nil && n.cfg.Email.NoticeDelay > 0 }

// startEmailNotices starts sending email notices for the Raft groups that this node leads.
func (n *Node) startEmailNotices() {
	switch {
	case n.cfg.Email.NoticeDelay == 0 || n.awaitsPushResume():
	case n.mailer == nil:
		n.whenServed("email notices", func(ctx context.Context) { push.WarnWithoutEmail(ctx, n.pushDeps()) })
	default:
		n.emailNotices = push.NewEmail(n.cfg.Push, n.pushDeps(), push.EmailDeps{Mailer: n.mailer, Delay: n.cfg.Email.NoticeDelay, Secret: n.secrets.Signer})
		n.whenServed("email notices", n.emailNotices.Run)
	}
	n.emailNotices.RegisterEmailMetrics(n.metrics)
}

func (n *Node) pushDeps() push.Deps {
	return push.Deps{
		Self: n.self, Clock: n.clock, CPU: n.cpu, Secret: n.secrets.Signer,
		Led: n.ledAndRaised, View: n.ledView, Propose: n.leaderJobs().Apply, Router: n.router, Active: n.presenceOwners.Active, Logger: n.log,
		Follow: func(u chat.UserID, moved func()) func() { return n.follows.Open(u, func(shard.GroupID) { moved() }) },
	}
}

// ledView returns a view of a Raft group, or an error if this node is not its leader.
func (n *Node) ledView(g shard.GroupID) (push.View, error) {
	if !n.host.IsLeader(g) {
		return nil, router.MovedTo("")
	}
	return n.host.View(g)
}
