package backend

import (
	"context"
	"net/http"
	"net/url"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

const usersPath = "/v1/admin/users"

// User is a user as administrators see them.
type User struct {
	User chat.UserID `json:"user"` // the user's ID
	// Kind is "account" for a user with a password, "bot" for a user with API keys, and "token" for a user who authenticates with
	// tokens from an application or an identity provider.
	Kind      string   `json:"kind"`
	Name      string   `json:"name"`       // the display name; set only by [Client.Users]
	Email     string   `json:"email"`      // an email address; set only by [Client.Users]
	Admin     bool     `json:"admin"`      // the user is a full administrator
	Roles     []string `json:"roles"`      // the user's operator roles
	Guest     bool     `json:"guest"`      // the user can use only the conversations that they were added to
	TwoFactor bool     `json:"two_factor"` // the user has a second factor
	Disabled  bool     `json:"disabled"`   // the user cannot connect
	Deleted   bool     `json:"deleted"`    // only the ID remains reserved
	Erasure   string   `json:"erasure"`    // "running" or "done" after [Client.EraseUser]; otherwise empty
	CreatedMS int64    `json:"created_ms"` // when the user was created, in Unix milliseconds

	// ErasurePending lists up to 10 conversations in which the running erasure has not begun. Only [Client.User] sets it.
	ErasurePending []chat.ConvID `json:"erasure_pending"`
}

// User returns one user. The error has the code [chat.NotFound] if the user has never connected and has no account.
func (c *Client) User(ctx context.Context, user chat.UserID) (User, error) {
	var found struct{ Users []User }
	if err := c.Do(ctx, Request{Path: usersPath, Query: url.Values{"user": {string(user)}}}, &found); err != nil {
		return User{}, err
	}
	for _, u := range found.Users {
		if u.User == user {
			return u, nil
		}
	}
	return User{}, humanize.New("user", chat.NotFound, "no such user", nil)
}

// CreateUser creates an account with a password. The account is never an administrator. Users who get their tokens from [Client.Token]
// need no account.
func (c *Client) CreateUser(ctx context.Context, user chat.UserID, password string) (created User, err error) {
	body := map[string]any{"user": user, "password": password, "admin": false}
	err = c.Do(ctx, Request{Method: http.MethodPost, Path: usersPath, Body: body}, &created)
	return created, err
}

// CreateBot creates a bot, or another API key for an existing bot, and returns the key. The scopes are "read", "send" and "manage".
// Without scopes, the key has all three.
func (c *Client) CreateBot(ctx context.Context, user chat.UserID, scopes ...string) (key string, err error) {
	return c.CreateAPIKey(ctx, user, "", scopes...)
}

// ResetPassword sets a new password and signs the user out everywhere. The user must verify their email addresses again.
func (c *Client) ResetPassword(ctx context.Context, user chat.UserID, password string) error {
	body := map[string]any{"user": user, "password": password}
	return c.Do(ctx, Request{Method: http.MethodPost, Path: usersPath + "/reset", Body: body, Idempotent: true}, nil)
}

// ResetTwoFactor removes a user's second factors and recovery codes, and signs the user out everywhere.
func (c *Client) ResetTwoFactor(ctx context.Context, user chat.UserID) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: usersPath + "/two-factor/reset", Body: map[string]any{"user": user}, Idempotent: true}, nil)
}

// DisableUser suspends a user who is not an administrator. The user's connections close, and their tokens stop working.
func (c *Client) DisableUser(ctx context.Context, user chat.UserID) error {
	return c.moderateUser(ctx, "/disable", map[string]any{"user": user, "disabled": true})
}

// EnableUser reverses [Client.DisableUser].
func (c *Client) EnableUser(ctx context.Context, user chat.UserID) error {
	return c.moderateUser(ctx, "/disable", map[string]any{"user": user, "disabled": false})
}

// SetGuest converts a user to a guest, who can use only the conversations that they were added to, or back to a member. The user need not
// have connected yet.
func (c *Client) SetGuest(ctx context.Context, user chat.UserID, guest bool) error {
	return c.moderateUser(ctx, "/guest", map[string]any{"user": user, "guest": guest})
}

// DeleteUser permanently deletes a user who is not an administrator. The user's messages remain.
func (c *Client) DeleteUser(ctx context.Context, user chat.UserID) error {
	return c.moderateUser(ctx, "/delete", map[string]any{"user": user})
}

// EraseUser is like [Client.DeleteUser], but also deletes the user's messages and reactions. That happens in the background, and
// [User.Erasure] reports its progress.
func (c *Client) EraseUser(ctx context.Context, user chat.UserID) error {
	return c.moderateUser(ctx, "/delete", map[string]any{"user": user, "erase": true})
}

func (c *Client) moderateUser(ctx context.Context, action string, body map[string]any) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: usersPath + action, Body: body, Idempotent: true, AsApp: true}, nil)
}

// Session is a user's session on one device, or an API key of a bot.
type Session struct {
	Device    chat.DeviceID `json:"device"`      // identifies the session
	Name      string        `json:"device_name"` // the name of the device or of the API key
	OpenedMS  int64         `json:"opened_ms"`   // when the session began, in Unix milliseconds
	RenewedMS int64         `json:"renewed_ms"`  // when the session was last renewed, in Unix milliseconds
	Scopes    []string      `json:"scopes"`      // the scopes of an API key
}

// Sessions lists a user's sessions, or the API keys of a bot.
func (c *Client) Sessions(ctx context.Context, user chat.UserID) ([]Session, error) {
	var found struct{ Sessions []Session }
	err := c.Do(ctx, Request{Path: usersPath + "/sessions", Query: url.Values{"user": {string(user)}}}, &found)
	return found.Sessions, err
}

// RevokeSession revokes one session or API key.
func (c *Client) RevokeSession(ctx context.Context, user chat.UserID, device chat.DeviceID) error {
	body := map[string]any{"user": user, "device": device}
	return c.Do(ctx, Request{Method: http.MethodPost, Path: usersPath + "/sessions/end", Body: body, Idempotent: true}, nil)
}

// Profile returns a user's public profile.
func (c *Client) Profile(ctx context.Context, user chat.UserID) (p client.Profile, err error) {
	err = c.Do(ctx, Request{Path: Path("/v1/users", user)}, &p)
	return p, err
}

// SetProfile changes those of the fields Name, About, Avatar and Data of the user p.User that are not empty. To clear a field, use
// [Client.UpdateProfile]. SetProfile requires [Config.Secret].
func (c *Client) SetProfile(ctx context.Context, p client.Profile) error {
	ifSet := func(text string) *string {
		if text == "" {
			return nil
		}
		return &text
	}
	return c.UpdateProfile(ctx, p.User, ProfileUpdate{Name: ifSet(p.Name), About: ifSet(p.About), Avatar: ifSet(p.Avatar), Data: p.Data})
}

// ProfileUpdate is a change of a profile. A nil field stays as it is, and new("") clears it.
type ProfileUpdate struct {
	Name   *string   `json:"name,omitempty"`
	About  *string   `json:"about,omitempty"`
	Avatar *string   `json:"avatar,omitempty"`
	Data   chat.Data `json:"data,omitempty"` // "" keeps the custom data, and [chat.EmptyData] removes it
}

// UpdateProfile changes or clears fields of a user's profile. It requires [Config.Secret].
func (c *Client) UpdateProfile(ctx context.Context, user chat.UserID, update ProfileUpdate) error {
	return c.putAs(ctx, user, "/v1/profile", update)
}

// SetProfileData replaces only the custom data of a user's profile. [chat.EmptyData] removes it. SetProfileData requires [Config.Secret].
func (c *Client) SetProfileData(ctx context.Context, user chat.UserID, data chat.Data) error {
	return c.putAs(ctx, user, "/v1/profile/data", map[string]any{"data": data})
}

func (c *Client) putAs(ctx context.Context, user chat.UserID, path string, body any) error {
	if user == "" { // the request would change the application's own profile
		return invalid("specify the user whose profile to change")
	}
	return c.Do(ctx, Request{Method: http.MethodPut, Path: path, Body: body, Idempotent: true, User: user}, nil)
}
