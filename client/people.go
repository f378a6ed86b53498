package client

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

const (
	profilesPerRequest = 50
	peopleBytesMax     = 1 << 20 // of an answer
)

// Profile is what a user shows to others.
type Profile struct {
	User   chat.UserID `json:"user"`
	Name   string      `json:"name"`
	About  string      `json:"about"`
	Avatar string      `json:"avatar"`
	// Address is the e-mail address that an identity provider has given, where the id tells nothing and everyone may find the user.
	Address string `json:"address"`
}

// Profiles reads the profiles of any number of users, in their order. Like [Client.FindMembers] and [Client.InCommon] it
// needs the feature "people".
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

// PeopleQuery asks for people by parts of their names, ids and addresses. Case and accents do not matter.
type PeopleQuery struct {
	Text  string
	Conv  chat.ConvID // to search only its members; "" for all whom the caller may find
	Limit int         // 0 means 20; at most 100
}

// FoundPeople are the best matches, the best first.
type FoundPeople struct {
	People []struct {
		User    chat.UserID `json:"user"`
		Name    string      `json:"name"`
		Address string      `json:"address"` // from an identity provider
		Bot     bool        `json:"bot"`
		Shared  bool        `json:"shared"` // is in a conversation with the caller
	} `json:"people"`
	Partial bool `json:"partial"` // a part of the cluster has not answered
}

// FindPeople searches all whom the caller may find.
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

// MemberQuery asks for the members whose name or id contains every word of Text. Case and accents do not matter.
type MemberQuery struct {
	Conv   chat.ConvID
	Text   string // "" for all
	Offset int
	Limit  int // 0 means 60; at most 500
}

// FoundMembers is a page of members: owners and admins first, then by name.
type FoundMembers struct {
	Members []struct {
		User chat.UserID `json:"user"`
		Role string      `json:"role"`
		Name string      `json:"name"`
		// Invited says that nobody has the name yet. Whoever registers it needs an invitation link to come in.
		Invited bool `json:"invited"`
	} `json:"members"`
	Matches     int `json:"matches"` // on all pages
	MemberCount int `json:"member_count"`
}

// FindMembers lists or searches the members of a conversation, of which [Client.Info] has only the first 500.
func (c *Client) FindMembers(ctx context.Context, q MemberQuery) (found FoundMembers, err error) {
	query := url.Values{"q": {q.Text}, "offset": {strconv.Itoa(q.Offset)}}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	err = c.getPeople(ctx, "members", "/v1/conversations/"+url.PathEscape(string(q.Conv))+"/members?"+query.Encode(), &found)
	return found, err
}

// Common is a group or channel that two users are in.
type Common struct {
	Conv        chat.ConvID `json:"conv"`
	Title       string      `json:"title"`
	MemberCount int         `json:"member_count"`
}

// InCommon lists up to 50 groups and channels that the caller shares with a user, the smallest first.
func (c *Client) InCommon(ctx context.Context, user chat.UserID) ([]Common, error) {
	var answer struct{ Conversations []Common }
	err := c.getPeople(ctx, "conversations in common", "/v1/users/"+url.PathEscape(string(user))+"/conversations", &answer)
	return answer.Conversations, err
}

// getPeople calls a route that has no frame, at any node that answers.
func (c *Client) getPeople(ctx context.Context, op, path string, into any) error {
	if !slices.Contains(c.Welcome().Features, "people") {
		return fault(op, chat.Invalid, "this request requires feature level 3: ask the operator to finalize the cluster upgrade", nil)
	}
	return c.transfer(ctx, op, func(ctx context.Context, t *transfer) error {
		return t.persist(ctx, func() error {
			return t.exchange(ctx, request{method: http.MethodGet, path: path}, func(_ *http.Response, body io.Reader) error {
				b, err := io.ReadAll(io.LimitReader(body, peopleBytesMax))
				if err == nil && json.Unmarshal(b, into) != nil {
					return fault(op, chat.Invalid, "cannot parse the response; check that the address belongs to a chatnode server", nil)
				}
				return err
			})
		})
	})
}
