package queries

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// CheckDraftsLevel returns an error if the cluster's feature level has no drafts.
func CheckDraftsLevel(b Backend) error {
	return b.Level().Require(fsm.LevelOf(fsm.TagSaveDraft), "draft", "using drafts")
}

func readDrafts(ctx context.Context, b Backend, u chat.UserID, req *wire.DraftsRequest) (wire.DraftPage, error) {
	if err := CheckDraftsLevel(b); err != nil {
		return wire.DraftPage{}, err
	}
	return router.Ask(ctx, b, user.DraftsQuery{User: u, Since: req.Since})
}
