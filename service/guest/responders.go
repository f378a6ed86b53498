package guest

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	respondersWait        = 3 * time.Second
	respondersExaminedMax = 4 * chat.MentionsMax // accounts, for admins and again for all members
)

// FindResponders returns whom to mention about a lost alert: the admins of a conversation, or else its longest-serving members. It skips
// guests, bots and users who have lost access. It returns what it could read in time, because no revocation or alert may depend on it.
func FindResponders(ctx context.Context, r router.Reader, id chat.ConvID) (users []chat.UserID) {
	ctx, cancel := context.WithTimeout(ctx, respondersWait)
	defer cancel()
	for _, lowest := range []chat.Role{chat.Admin, chat.Reader} {
		ranking, err := router.Ask(ctx, r, reads.RankingQuery{Conv: id, MinRole: lowest})
		for _, m := range ranking[:min(len(ranking), respondersExaminedMax)] {
			known, err := router.Ask(ctx, r, user.AccountQuery{User: m.User, Level: wire.Leader})
			if err != nil || known.Status() == user.StatusMember && known.Flags&user.Bot == 0 && !known.Rejected {
				users = append(users, m.User)
			}
			if len(users) == chat.MentionsMax {
				break
			}
		}
		if err != nil || len(users) > 0 {
			break
		}
	}
	return users
}
