package export

import (
	"context"
	"encoding/json"

	"github.com/chatnode/chatnode/chat"
)

// A person whose account is linked to single sign-on may also have data under their identity. Every entry in a user's export must have that
// user as its sender, so the export has a record that points to the other account instead.

const kindOtherAccount = "other_account"

type otherAccountValue struct {
	User chat.UserID `json:"user"`
	Note string      `json:"note"`
}

func otherAccountNote(u chat.UserID) string {
	return "this person may also have data under that user ID; export it with: chatnode export user " + string(u) + " FILE --second-account"
}

// otherAccountIn returns the user that a line names if it is such a record, and otherwise "".
func otherAccountIn(b []byte) chat.UserID {
	var value otherAccountValue
	r := row{Value: &value}
	if json.Unmarshal(b, &r) != nil || r.Kind != kindOtherAccount {
		return ""
	}
	return value.User
}

// otherAccounts returns the account to which u is or was linked, or else those of u's identities that have data.
func (c *Cluster) otherAccounts(ctx context.Context, u chat.UserID) (others []chat.UserID, err error) {
	switch accounts, err := c.Accounts.Resolve(ctx, u); {
	case accounts[u] != "":
		return []chat.UserID{accounts[u]}, nil
	case err != nil:
		return nil, err
	}
	if deleted, err := c.Accounts.DeletedAccountOf(ctx, u); err != nil || deleted.Exists {
		return []chat.UserID{deleted.User}, err
	}
	known, err := c.Accounts.Known(ctx, u)
	if err != nil && chat.CodeOf(err) != chat.NotFound {
		return nil, err
	}
	identities, err := c.Accounts.IdentitiesOf(ctx, &known)
	if err != nil {
		return nil, err
	}
	for _, identity := range identities {
		data, err := c.collect(ctx, identity)
		if err != nil {
			return nil, err
		}
		if len(data.convs)+len(data.rows) > 0 {
			others = append(others, identity)
		}
	}
	return others, nil
}
