package admin

import (
	"fmt"
	"net/http"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire/imports"
)

func (a *admin) importAccounts(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req imports.AccountsRequest
	if err := decodeImport(r, &req, `{"users": […]}`); err != nil {
		return nil, err
	}
	if len(req.Users) > imports.AccountsMax {
		return nil, chat.E(opImport, chat.TooLarge, "one request can import at most 100 accounts: split it into several requests", nil)
	}
	for i, u := range req.Users {
		if !chat.ValidUserID(string(u.User)) || u.Origin == "" || len(u.Origin) > imports.SourceBytesMax {
			return nil, chat.E(opImport, chat.Invalid, fmt.Sprintf("users[%d] needs an origin of 1 to 128 bytes, and a user ID of %s", i, chat.UserIDRule), nil)
		}
	}
	states := make([]imports.AccountState, len(req.Users))
	all, ctx := errgroup.WithContext(r.Context())
	all.SetLimit(importConcurrency)
	for i, u := range req.Users {
		all.Go(func() (err error) {
			states[i], err = a.Accounts.Import(ctx, u, req.DryRun)
			return err
		})
	}
	return imports.AccountsResponse{Users: states}, all.Wait()
}
