package guest

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// Candidates are the members whom the server may make an owner. Guests are never among them.
type Candidates struct {
	Enabled  chat.Member   // the first enabled one, or the zero value
	Disabled chat.UserID   // the first disabled one before Enabled, or ""
	Deleted  []chat.UserID // the deleted users before Enabled, who have not left yet
}

// Successor returns the user to appoint, or "". A disabled user is the last resort.
func (c Candidates) Successor() chat.UserID {
	if c.Enabled.User != "" {
		return c.Enabled.User
	}
	return c.Disabled
}

// FindCandidates reads the accounts of members in the order of succession, until it finds an enabled one who is not a guest.
func FindCandidates(ctx context.Context, r router.Reader, ranking []chat.Member) (c Candidates, err error) {
	for _, m := range ranking {
		switch known, err := router.Ask(ctx, r, user.AccountQuery{User: m.User, Level: wire.Linearizable}); {
		case err != nil:
			return Candidates{}, err
		case known.Flags&user.Guest != 0:
		case known.Flags&user.Deleted != 0:
			c.Deleted = append(c.Deleted, m.User)
		case known.Flags&user.Disabled == 0:
			c.Enabled = m
			return c, nil
		case c.Disabled == "":
			c.Disabled = m.User
		}
	}
	return c, nil
}
