package admin

import (
	"context"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// retireTimeout limits how long a request to disable a user waits for [admin.retire].
const retireTimeout = 5 * time.Second

// retire revokes the invite links of a user who has just been disabled, and promotes successors in the user's conversations. It returns the
// conversations that are left without an enabled owner. A failure does not fail the request, because ownership must never prevent disabling
// a user, and a background job completes the work.
func (a *admin) retire(r *http.Request, u chat.UserID) []chat.ConvID {
	ctx, cancel := context.WithTimeout(r.Context(), retireTimeout)
	defer cancel()
	result, err := a.Accounts.Retire(ctx, u)
	if err != nil {
		a.by(r).Warn("failed to revoke the invite links of a disabled user, or to promote a successor; will retry", "user", string(u), "err", err)
	}
	return result.Ownerless
}
