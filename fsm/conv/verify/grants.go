package verify

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// checkGrants verifies that only current members are recorded as added by SCIM.
func (v *verifier) checkGrants() error {
	var broken error
	err := rows.Each(v.r, &v.prefix, rows.KindGrant, func(user []byte, _ rows.Grant) bool {
		if member := v.users[chat.UserID(user)]; member == nil || member.Role == chat.NoRole {
			broken = v.broken("a user who is recorded as added by a SCIM group is not a member", "user", string(user))
		}
		return broken == nil
	})
	return cmp.Or(err, broken, rows.Each(v.r, &v.prefix, rows.KindSyncVersion, func([]byte, rows.Number) bool { return true }))
}
