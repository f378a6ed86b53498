package backend

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire/imports"
)

// ImportAccounts creates placeholder accounts for the people whose history is imported, or updates those with the same origin. Check each
// status before you import history: a name that is [imports.Taken] may belong to someone else.
func (c *Client) ImportAccounts(ctx context.Context, r imports.AccountsRequest) ([]imports.AccountState, error) {
	var got imports.AccountsResponse
	err := c.Do(ctx, Request{Method: http.MethodPost, Path: imports.AccountsPath, Body: r, Idempotent: true}, &got)
	return got.Users, err
}

// Import appends a batch of history to a conversation, and returns the progress of its import. If the returned source is the batch's,
// continue after the returned head. A node without the import API fails with [chat.NotFound].
func (c *Client) Import(ctx context.Context, conv chat.ConvID, b imports.Batch) (state imports.State, err error) {
	err = c.Do(ctx, Request{Method: http.MethodPost, Path: Path("/v1/admin/import", conv), Body: b, Idempotent: true}, &state)
	return state, err
}

// Imports returns a page of the conversations that imports have created. `after` is "" or [imports.List.Next].
func (c *Client) Imports(ctx context.Context, after string) (list imports.List, err error) {
	err = c.Do(ctx, Request{Path: imports.ListPath, Query: url.Values{"after": {after}}}, &list)
	return list, err
}

// ImportLog returns a page of an imported conversation's entries. `after` is 0 or [imports.Log.Next].
func (c *Client) ImportLog(ctx context.Context, conv chat.ConvID, after chat.Seq) (log imports.Log, err error) {
	err = c.Do(ctx, Request{Path: Path(imports.ListPath, conv), Query: url.Values{"after": {strconv.FormatUint(uint64(after), 10)}}}, &log)
	return log, err
}
