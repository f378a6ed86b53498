package backend

import (
	"cmp"
	"context"
	"iter"
	"net/http"
	"net/url"

	"github.com/chatnode/chatnode/chat"
)

// UserSearch selects the users that [Client.Users] yields. The zero value selects all users.
type UserSearch struct {
	Text   string // words that must occur in the user ID, the display name or an email address
	Filter string // "active", "disabled", "deleted", "admins", "bots" or "guests"
}

// Users yields the matching users in the order of their IDs, after the user whose ID equals the text. It stops after the first error.
func (c *Client) Users(ctx context.Context, search UserSearch) iter.Seq2[User, error] {
	return eachListed(search.Text, func(query url.Values) ([]User, string, error) {
		var page struct {
			Users []User
			Next  string
		}
		query.Set("filter", cmp.Or(search.Filter, "all"))
		err := c.Do(ctx, Request{Path: usersPath, Query: query}, &page)
		return page.Users, page.Next, err
	})
}

// eachListed yields the items of all pages of a search.
func eachListed[T any](text string, read func(url.Values) (items []T, next string, err error)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		query := url.Values{"q": {text}, "limit": {"200"}}
		for {
			items, next, err := read(query)
			if err != nil {
				var none T
				yield(none, err)
				return
			}
			for _, item := range items {
				if !yield(item, nil) {
					return
				}
			}
			if next == "" {
				return
			}
			query.Set("page", next)
		}
	}
}

// MakeAdmin makes a user a full administrator.
func (c *Client) MakeAdmin(ctx context.Context, user chat.UserID) error {
	return c.setRights(ctx, map[string]any{"user": user, "admin": true})
}

// SetRoles replaces a user's administrative rights with the operator roles "read", "operate" and "backup". Without roles, the user loses
// all administrative rights. A user who loses a right is signed out. The error has the code [chat.LastOwner] for the last administrator.
func (c *Client) SetRoles(ctx context.Context, user chat.UserID, roles ...string) error {
	return c.setRights(ctx, map[string]any{"user": user, "roles": roles})
}

func (c *Client) setRights(ctx context.Context, body map[string]any) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: usersPath + "/admin", Body: body, Idempotent: true}, nil)
}

// CreateAPIKey is like [Client.CreateBot], but gives the key a name. [Client.Sessions] lists a bot's keys, and [Client.RevokeSession]
// revokes one.
func (c *Client) CreateAPIKey(ctx context.Context, bot chat.UserID, name string, scopes ...string) (key string, err error) {
	var created struct{ Key string }
	body := map[string]any{"user": bot, "bot": true, "key_name": name, "scopes": scopes}
	err = c.Do(ctx, Request{Method: http.MethodPost, Path: usersPath, Body: body}, &created)
	return created.Key, err
}

// SetDefaultChannel decides whether new accounts are added to a channel of the channel directory.
func (c *Client) SetDefaultChannel(ctx context.Context, conv chat.ConvID, isDefault bool) error {
	body := map[string]any{"conv": conv, "default": isDefault}
	return c.Do(ctx, Request{Method: http.MethodPost, Path: "/v1/admin/channels/default", Body: body, Idempotent: true}, nil)
}

// SetChannelListed makes a channel public and lists it in the channel directory, or makes it private. Every user can read the whole history
// of a public channel.
func (c *Client) SetChannelListed(ctx context.Context, conv chat.ConvID, listed bool) error {
	body := map[string]any{"conv": conv, "listed": listed}
	return c.Do(ctx, Request{Method: http.MethodPost, Path: "/v1/admin/channels/listed", Body: body, Idempotent: true}, nil)
}
