package incoming

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/guest"
	"github.com/chatnode/chatnode/service/usergroup"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	restoredNotice = "This webhook's messages are being rejected, because the server was restored from a backup. To resume it, an admin of " +
		"this conversation must take it over under Incoming webhooks. If it was revoked after the backup, revoke it again."

	reachWait = time.Second // the longest delay of an alert while the accounts of the mentioned users are unavailable
)

// reportRejected notifies a conversation once a day that it is missing the messages of a webhook whose stop no command has announced.
func (s *Service) reportRejected(ctx context.Context, id chat.ConvID, w *rows.Webhook, notice string) {
	b := s.deps.Backend
	if s.notices.Take(string(w.Hash[:])) > 0 {
		return
	}
	key := clientID(router.ClusterOf(b) + b.Clock().Now().UTC().Format(time.DateOnly) + notice)
	cmd := conv.PostWebhook{Conv: id, Hash: w.Hash, ClientID: key, Text: notice, Mentions: guest.FindResponders(ctx, b, id)}
	_, _ = propose(ctx, b, id, cmd) // a later request tries again
}

// escalate mentions the admins in a message whose mentions reach nobody, because the users are disabled or the user groups have no members
// here. A tool does not notice that. The text stays the same, so that a retry is still recognized.
func (s *Service) escalate(ctx context.Context, cmd *conv.PostWebhook) {
	if len(cmd.Mentions) == 0 || cmd.Everyone != "" || cmd.Groups.TooLarge || s.deps.Backend.Level() < fsm.Level7 {
		return
	}
	brief, cancel := context.WithTimeout(ctx, s.deps.Backend.RoundTrip().Timeout(reachWait))
	defer cancel()
	users := slices.Concat(cmd.Mentions, cmd.Groups.Users)
	slices.Sort(users)
	reached, err := s.membersAmong(brief, cmd.Conv, slices.Compact(users))
	if err == nil {
		reached, err = usergroup.Enabled(brief, s.deps.Backend, reached)
	}
	if err == nil && len(reached) == 0 {
		cmd.Groups.Users = guest.FindResponders(ctx, s.deps.Backend, cmd.Conv)
	}
}
