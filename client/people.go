package client

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

const (
	profilesPerRequest = 50
	peopleBytesMax     = 1 << 20 // maximum response size
)

// Profile is a user's public profile.
type Profile struct {
	User   chat.UserID `json:"user"`           // the user's ID
	Name   string      `json:"name"`           // display name
	About  string      `json:"about"`          // the user's self-description
	Avatar string      `json:"avatar"`         // avatar image or emoji
	Data   chat.Data   `json:"data,omitempty"` // the application's custom data, which every user can read
	// Address is the user's email address from the identity provider. It is set only if the user ID looks
	// machine-generated (see [chat.OpaqueID]) and every user is allowed to find this user in a search.
	Address string `json:"address"`
	// Disabled is true if the user has been disabled or deleted, and therefore receives no messages.
	Disabled bool `json:"disabled"`
	// Unknown is true if the ID is a valid username that has neither an account nor a profile. The server tells each caller about only a
	// few such names at a time, unless the caller is an administrator, and never tells a guest.
	Unknown bool `json:"unknown,omitempty"`
	// Guest is true if the user can use only the conversations that they were added to.
	Guest bool `json:"guest"`
	// Bot is true for a bot account and for an incoming webhook.
	Bot bool `json:"bot,omitempty"`
	// Status is the user's custom status. It is the zero value if the user has none, or if it has expired.
	Status chat.CustomStatus `json:"status,omitzero"`
}

// Profiles returns the profiles of any number of users, in the given order.
func (c *Client) Profiles(ctx context.Context, users ...chat.UserID) (all []Profile, err error) {
	for some := range slices.Chunk(users, profilesPerRequest) {
		ids := make([]string, len(some))
		for i, u := range some {
			ids[i] = url.QueryEscape(string(u))
		}
		var answer struct{ Users []Profile }
		if err := c.getPeople(ctx, "profiles", "/v1/users?ids="+strings.Join(ids, ","), &answer); err != nil {
			return nil, err
		}
		all = append(all, answer.Users...)
	}
	return all, nil
}

// PeopleQuery holds the parameters of [Client.FindPeople].
type PeopleQuery struct {
	Text  string      // part of a name, user ID or email address; case and accents are ignored
	Conv  chat.ConvID // search only this conversation's members; empty searches all visible users
	Limit int         // maximum results, up to 100; 0 means 20
}

// FoundPeople is the result of a user search. People is ordered by relevance, best match first.
type FoundPeople struct {
	People []struct {
		User    chat.UserID `json:"user"`    // the user's ID
		Name    string      `json:"name"`    // display name
		Address string      `json:"address"` // email address from the identity provider
		Bot     bool        `json:"bot"`     // the user is a bot
		Shared  bool        `json:"shared"`  // the user shares a conversation with the caller
	} `json:"people"`
	Partial bool `json:"partial"` // part of the cluster did not respond or the search reached a limit, so results may be missing
}

// FindPeople searches the users who are visible to the caller.
func (c *Client) FindPeople(ctx context.Context, q PeopleQuery) (found FoundPeople, err error) {
	query := url.Values{"q": {q.Text}}
	if q.Conv != "" {
		query.Set("conv", string(q.Conv))
	}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	err = c.getPeople(ctx, "find people", "/v1/people?"+query.Encode(), &found)
	return found, err
}

// MemberQuery holds the parameters of [Client.FindMembers]. A member matches if their name or ID contains every
// word of Text, ignoring case and accents. A large channel returns only the best matches.
type MemberQuery struct {
	Conv   chat.ConvID // the conversation whose members to list
	Text   string      // search words; empty matches all members
	Offset int         // number of matches to skip
	Limit  int         // maximum results, up to 10,000; 0 means 60. A large channel returns at most 500.
	Page   string      // [FoundMembers.Next] from the previous page; unlike Offset, it is not affected by members who join or leave
}

// FoundMembers is one page of a conversation's members. Owners and admins come first, and the rest are sorted by
// name, or in a large channel by user ID.
type FoundMembers struct {
	Members []struct {
		User chat.UserID `json:"user"` // the member's ID
		Role string      `json:"role"` // "reader", "writer", "admin" or "owner"
		Name string      `json:"name"` // display name
		// Invited is true if no one has registered this user name yet. The user who registers it still needs an
		// invitation link to join.
		Invited bool `json:"invited"`
	} `json:"members"`
	Matches     int `json:"matches"`      // total number of matches on all pages
	MemberCount int `json:"member_count"` // total number of members

	Next    string `json:"next,omitempty"`    // the cursor of the next page; empty on the last page
	Partial bool   `json:"partial,omitempty"` // a search in a large channel may have more matches; a longer text finds them
}

// FindMembers lists or searches the members of a conversation. Use it for large conversations, because
// [Client.Info] returns only the first 500 members.
func (c *Client) FindMembers(ctx context.Context, q MemberQuery) (found FoundMembers, err error) {
	query := url.Values{"q": {q.Text}, "offset": {strconv.Itoa(q.Offset)}}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	if q.Page != "" {
		query.Set("page", q.Page)
	}
	err = c.getPeople(ctx, "members", "/v1/conversations/"+url.PathEscape(string(q.Conv))+"/members?"+query.Encode(), &found)
	return found, err
}

// Common is a group conversation or channel that two users share.
type Common struct {
	Conv        chat.ConvID `json:"conv"`         // the conversation's ID
	Title       string      `json:"title"`        // display name
	MemberCount int         `json:"member_count"` // total number of members
}

// InCommon returns up to 50 group conversations and channels that the caller shares with the given user. Those with
// the fewest members come first.
func (c *Client) InCommon(ctx context.Context, user chat.UserID) ([]Common, error) {
	var answer struct{ Conversations []Common }
	err := c.getPeople(ctx, "conversations in common", "/v1/users/"+url.PathEscape(string(user))+"/conversations", &answer)
	return answer.Conversations, err
}

// getPeople calls an HTTP route that has no WebSocket equivalent, on any available node.
func (c *Client) getPeople(ctx context.Context, op, path string, into any) error {
	return c.callHTTP(ctx, op, request{method: http.MethodGet, path: path}, peopleBytesMax, into)
}
