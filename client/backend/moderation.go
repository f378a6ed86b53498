package backend

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

const reportsPath = "/v1/admin/reports"

// Ban removes a user from a group conversation or channel, and prevents the user from reading or joining it until [Client.Unban] is called.
// The reason is optional, and is visible to the conversation's admins and to the user.
func (c *Client) Ban(ctx context.Context, conv chat.ConvID, user chat.UserID, reason string) error {
	return c.changeRestriction(ctx, http.MethodPut, conv, "bans", user, map[string]any{"reason": reason})
}

// Unban lifts a ban. It does not make the user a member again.
func (c *Client) Unban(ctx context.Context, conv chat.ConvID, user chat.UserID) error {
	return c.changeRestriction(ctx, http.MethodDelete, conv, "bans", user, nil)
}

// Restrict prevents a user from sending, editing and reacting in a conversation for the given duration, from one second to 366 days.
func (c *Client) Restrict(ctx context.Context, conv chat.ConvID, user chat.UserID, duration time.Duration, reason string) error {
	return c.changeRestriction(ctx, http.MethodPut, conv, "restrictions", user, map[string]any{"duration_ms": max(duration.Milliseconds(), 0), "reason": reason})
}

// Unrestrict lifts a restriction before it expires.
func (c *Client) Unrestrict(ctx context.Context, conv chat.ConvID, user chat.UserID) error {
	return c.changeRestriction(ctx, http.MethodDelete, conv, "restrictions", user, nil)
}

func (c *Client) changeRestriction(ctx context.Context, method string, conv chat.ConvID, kind string, user chat.UserID, body any) error {
	return c.Do(ctx, Request{Method: method, Path: Path("/v1/conversations", conv, kind, user), Body: body, Key: client.NewID().String()}, nil)
}

// Restrictions returns all bans and unexpired restrictions of a conversation, sorted by user ID.
func (c *Client) Restrictions(ctx context.Context, conv chat.ConvID) (all []chat.Restriction, err error) {
	for query := (url.Values{}); ; {
		var page struct {
			Restrictions []chat.Restriction
			Next         string
		}
		if err := c.Do(ctx, Request{Path: Path("/v1/conversations", conv, "restrictions"), Query: query}, &page); err != nil {
			return nil, err
		}
		all = append(all, page.Restrictions...)
		if page.Next == "" {
			return all, nil
		}
		query.Set("after", page.Next)
	}
}

// InviteLinks returns the invitations of a conversation that can still be accepted. If admitted is not empty, it returns only the
// invitation with which that user last joined.
func (c *Client) InviteLinks(ctx context.Context, conv chat.ConvID, admitted chat.UserID) ([]chat.InviteLink, error) {
	r := Request{Path: Path("/v1/conversations", conv, "invitations")}
	if admitted != "" {
		r.Query = url.Values{"user": {string(admitted)}}
	}
	var page struct{ Invitations []chat.InviteLink }
	err := c.Do(ctx, r, &page)
	return page.Invitations, err
}

// RevokeInviteLink revokes the invitation with the given [chat.InviteLink] ID.
func (c *Client) RevokeInviteLink(ctx context.Context, conv chat.ConvID, id string) error {
	return c.Do(ctx, Request{Method: http.MethodDelete, Path: Path("/v1/conversations", conv, "invitations", id), Idempotent: true}, nil)
}

// ReportsQuery holds the parameters of [Client.Reports].
type ReportsQuery struct {
	Resolved bool     // list the resolved cases instead of the open ones
	Before   chat.Seq // [ReportsPage.Next] from the previous page
	Limit    int      // maximum number of cases, up to 100; 0 means 50
}

// ReportsPage is one page of the report queue.
type ReportsPage struct {
	Reports []chat.ReportCase `json:"reports"` // the most recently opened case comes first
	Next    chat.Seq          `json:"next"`    // 0 on the last page
}

// Reports returns a page of the report queue.
func (c *Client) Reports(ctx context.Context, q ReportsQuery) (page ReportsPage, err error) {
	query := url.Values{"before": {strconv.FormatUint(uint64(q.Before), 10)}}
	if q.Resolved {
		query.Set("state", "resolved")
	}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	err = c.Do(ctx, Request{Path: reportsPath, Query: query, AsApp: true}, &page)
	return page, err
}

// ResolveReport performs the given actions and resolves a case. The reason is used for a ban. The error has the code [chat.Conflict] if
// the case has already been resolved.
func (c *Client) ResolveReport(ctx context.Context, id chat.Seq, reason string, actions ...chat.ReportAction) (resolved chat.ReportCase, err error) {
	body := map[string]any{"id": id, "actions": actions, "reason": reason}
	err = c.Do(ctx, Request{Method: http.MethodPost, Path: reportsPath + "/resolve", Body: body, AsApp: true}, &resolved)
	return resolved, err
}
