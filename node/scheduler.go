package node

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/scheduler"
)

// startScheduler starts firing the scheduled messages and reminders of the Raft groups that this node leads.
func (n *Node) startScheduler() {
	job := &scheduler.Job{
		Service: scheduler.Service{Backend: backend{n.router}, Sender: n.sender, Presence: n.present},
		Host:    n.leaderJobs(),
		Email:   n.sendsEmailNotices(),
		Notify: func(ctx context.Context, u chat.UserID, item *chat.Scheduled) (bool, error) {
			g, err := n.router.GroupOf(string(u))
			if err != nil {
				return false, err
			}
			return n.push.NotifyScheduled(ctx, g, u, item)
		},
	}
	n.whenServed("scheduled messages", job.Run)
}
