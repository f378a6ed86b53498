package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// moderationBytesMax is the maximum size of a response from a moderation route.
const moderationBytesMax = 2 << 20

// Ban removes a user from a group conversation or channel, and prevents the user from reading or joining it until [Client.Unban] is
// called. The user does not have to be a member. The reason is optional, and is visible to admins and to the user.
//
// Only admins can ban users, and only owners can ban admins.
func (c *Client) Ban(ctx context.Context, conv chat.ConvID, user chat.UserID, reason string) error {
	return c.changeRestriction(ctx, "ban", http.MethodPut, conv, "/bans/", user, map[string]any{"reason": reason})
}

// Unban lifts a ban. It does not make the user a member again.
func (c *Client) Unban(ctx context.Context, conv chat.ConvID, user chat.UserID) error {
	return c.changeRestriction(ctx, "unban", http.MethodDelete, conv, "/bans/", user, nil)
}

// Restrict prevents a user from sending, editing and reacting in a conversation for the given duration, from one second to 366 days. The
// user can still read. Leaving and rejoining does not end the restriction. Admins and owners cannot be restricted.
func (c *Client) Restrict(ctx context.Context, conv chat.ConvID, user chat.UserID, duration time.Duration, reason string) error {
	body := map[string]any{"duration_ms": max(duration.Milliseconds(), 0), "reason": reason}
	return c.changeRestriction(ctx, "restrict", http.MethodPut, conv, "/restrictions/", user, body)
}

// Unrestrict lifts a restriction before it expires.
func (c *Client) Unrestrict(ctx context.Context, conv chat.ConvID, user chat.UserID) error {
	return c.changeRestriction(ctx, "unrestrict", http.MethodDelete, conv, "/restrictions/", user, nil)
}

// Restrictions returns all bans and unexpired restrictions of a conversation, sorted by user ID. The caller must be an admin.
func (c *Client) Restrictions(ctx context.Context, conv chat.ConvID) (all []chat.Restriction, err error) {
	for query := ""; ; {
		var page restrictionPage
		if err := c.moderate(ctx, "restrictions", conv, request{method: http.MethodGet, path: "/restrictions" + query}, &page); err != nil {
			return nil, err
		}
		all = append(all, page.Restrictions...)
		if page.Next == "" {
			return all, nil
		}
		query = "?after=" + url.QueryEscape(page.Next)
	}
}

// RestrictionOf returns a user's ban or unexpired restriction, and reports whether there is one. Admins can ask about any user, and other
// users only about themselves.
func (c *Client) RestrictionOf(ctx context.Context, conv chat.ConvID, user chat.UserID) (r chat.Restriction, ok bool, err error) {
	var page restrictionPage
	err = c.moderate(ctx, "restrictions", conv, request{method: http.MethodGet, path: "/restrictions?user=" + url.QueryEscape(string(user))}, &page)
	if err != nil || len(page.Restrictions) == 0 {
		return r, false, err
	}
	return page.Restrictions[0], true, nil
}

type restrictionPage struct {
	Restrictions []chat.Restriction `json:"restrictions"`
	Next         string             `json:"next"`
}

// InviteLinks returns the invitations of a conversation that can still be accepted. Admins get all of them, and other members get the
// ones that they created.
func (c *Client) InviteLinks(ctx context.Context, conv chat.ConvID) ([]chat.InviteLink, error) {
	return c.inviteLinks(ctx, conv, "")
}

// InviteLinkOf returns the invitation with which a user last joined a conversation, and reports whether the user joined with one. It also
// works after the user has left or was banned. The caller must be an admin.
func (c *Client) InviteLinkOf(ctx context.Context, conv chat.ConvID, user chat.UserID) (link chat.InviteLink, ok bool, err error) {
	links, err := c.inviteLinks(ctx, conv, "?user="+url.QueryEscape(string(user)))
	if err != nil || len(links) == 0 {
		return link, false, err
	}
	return links[0], true, nil
}

func (c *Client) inviteLinks(ctx context.Context, conv chat.ConvID, query string) ([]chat.InviteLink, error) {
	var page struct{ Invitations []chat.InviteLink }
	err := c.moderate(ctx, "invitations", conv, request{method: http.MethodGet, path: "/invitations" + query}, &page)
	return page.Invitations, err
}

// RevokeInviteLink revokes the invitation with the given [chat.InviteLink] ID. Users who have already joined with it remain members.
func (c *Client) RevokeInviteLink(ctx context.Context, conv chat.ConvID, id string) error {
	return c.moderate(ctx, "revoke invitation", conv, request{method: http.MethodDelete, path: "/invitations/" + url.PathEscape(id)}, nil)
}

func (c *Client) changeRestriction(ctx context.Context, op, method string, conv chat.ConvID, kind string, user chat.UserID, body map[string]any) error {
	r := request{method: method, path: kind + url.PathEscape(string(user)), header: http.Header{"Idempotency-Key": {NewID().String()}}}
	if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			return err
		}
		r.body = bodyOf(b)
	}
	return c.moderate(ctx, op, conv, r, nil)
}

// moderate sends a request whose path is relative to a conversation's URL, and retries it on other nodes. It decodes the response into
// the argument `into`, unless that is nil.
func (c *Client) moderate(ctx context.Context, op string, conv chat.ConvID, r request, into any) error {
	r.path = "/v1/conversations/" + url.PathEscape(string(conv)) + r.path
	return c.callHTTP(ctx, op, r, moderationBytesMax, into)
}
