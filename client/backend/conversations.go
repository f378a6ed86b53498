package backend

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"net/http"
	"net/url"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

const conversationsPath = "/v1/conversations"

// CreateConversation creates a conversation that has exactly the listed members. The application does not become a member. Repeating the
// call succeeds and sets Dup. The error has the code [chat.Exists] if the conversation was created with other settings or members.
func (c *Client) CreateConversation(ctx context.Context, n client.Conversation) (client.Created, error) {
	if n.MembersMax < 0 {
		return client.Created{}, invalid("MembersMax must not be negative")
	}
	reply, err := c.write(ctx, Request{Method: http.MethodPost, Path: conversationsPath}, &wire.CreateRequest{
		Header: wire.Header{Conv: n.Conv, ID: n.ID}, Kind: cmp.Or(n.Kind, chat.Group), To: n.To, Title: n.Title, Policy: n.Policy,
		Members: n.Members, MembersMax: uint64(n.MembersMax), Permissions: n.Permissions, Listed: n.Listed, Data: n.Data,
	})
	if err != nil {
		return client.Created{}, err
	}
	return client.Created{Conv: cmp.Or(reply.Conv, n.Conv), Ack: reply.Ack}, nil
}

// Conversation returns a conversation's settings, custom data, latest sequence number and first 500 members.
func (c *Client) Conversation(ctx context.Context, conv chat.ConvID) (chat.Info, error) {
	reply, err := c.reply(ctx, Request{Path: Path(conversationsPath, conv)}, wire.Info)
	return reply.Info, err
}

// UpdateConversation changes the settings of a conversation.
func (c *Client) UpdateConversation(ctx context.Context, conv chat.ConvID, ch client.Changes) (chat.Ack, error) {
	body := map[string]any{}
	setField(body, "title", ch.Title)
	setField(body, "topic", ch.Topic)
	setField(body, "avatar", ch.Avatar)
	setField(body, "open", ch.Open)
	setField(body, "retention_ms", ch.RetentionMS)
	setField(body, "slow_ms", ch.SlowMS)
	permissions := ch.Permissions()
	for _, f := range chat.PermissionFields {
		if value := *f.In(&permissions); value != "" {
			body[f.Name] = value
		}
	}
	setField(body, "listed", ch.Listed)
	setField(body, "members_max", ch.MembersMax)
	setField(body, "archived", ch.Archived)
	if ch.Policy != nil {
		body["policy"] = ch.Policy.String()
	}
	if ch.ShareHistory {
		body["share_history"] = true
	}
	if ch.Data != "" {
		body["data"] = ch.Data
	}
	return c.change(ctx, http.MethodPatch, Path(conversationsPath, conv), body)
}

func setField[T any](body map[string]any, name string, value *T) {
	if value != nil {
		body[name] = *value
	}
}

// DeleteConversation permanently deletes a group conversation or channel for all members.
func (c *Client) DeleteConversation(ctx context.Context, conv chat.ConvID) (chat.Ack, error) {
	return c.change(ctx, http.MethodDelete, Path(conversationsPath, conv), nil)
}

// ListedConversation is an item of [Client.Conversations].
type ListedConversation struct {
	Conv   chat.ConvID `json:"conv"`
	Kind   string      `json:"kind"`           // direct, group or channel
	Head   chat.Seq    `json:"head"`           // the latest sequence number
	MsgNo  chat.MsgNo  `json:"msg_no"`         // the number of messages that have been sent
	TimeMS int64       `json:"time"`           // the time of the latest entry, in Unix milliseconds
	Data   chat.Data   `json:"data,omitempty"` // the custom data
}

// Conversations yields every conversation of the cluster, in no particular order. It stops after the first error.
func (c *Client) Conversations(ctx context.Context) iter.Seq2[ListedConversation, error] {
	return c.FilterConversations(ctx, "")
}

// FilterConversations is like [Client.Conversations], but yields only those whose custom data meets a condition, as in [wire.FeedFilter].
func (c *Client) FilterConversations(ctx context.Context, data chat.Data) iter.Seq2[ListedConversation, error] {
	return eachListed("", func(query url.Values) ([]ListedConversation, string, error) {
		var page struct {
			Conversations []ListedConversation
			Page          string
		}
		query.Del("q")
		if data != "" {
			query.Set("data", string(data))
		}
		err := c.Do(ctx, Request{Path: "/v1/admin/conversations", Query: query, AsApp: true}, &page)
		return page.Conversations, page.Page, err
	})
}

// UserConversations returns a page of a user's conversation list, with the unread counts, most recently active first. The argument before is
// empty for the first page, and then the field Before of the previous page. UserConversations requires [Config.Secret].
func (c *Client) UserConversations(ctx context.Context, user chat.UserID, before string) (wire.Feed, error) {
	return c.FilterUserConversations(ctx, user, wire.FeedFilter{}, before)
}

// FilterUserConversations is like [Client.UserConversations], but returns only the conversations that match a filter. A page can be empty
// although more follow.
func (c *Client) FilterUserConversations(ctx context.Context, user chat.UserID, filter wire.FeedFilter, before string) (wire.Feed, error) {
	if user == "" { // the request would list the application's own conversations
		return wire.Feed{}, invalid("specify the user whose conversations to list")
	}
	r := Request{Path: "/v1/feed", User: user, Query: filter.Query()}
	if before != "" {
		r.Query.Set("before", before)
	}
	reply, err := c.reply(ctx, r, wire.FeedType)
	return reply.Feed, err
}

// Members lists or searches the members of a conversation.
func (c *Client) Members(ctx context.Context, q client.MemberQuery) (found client.FoundMembers, err error) {
	query := url.Values{"q": {q.Text}, "offset": {strconv.Itoa(q.Offset)}}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	err = c.Do(ctx, Request{Path: Path(conversationsPath, q.Conv, "members"), Query: query}, &found)
	return found, err
}

// ChangeMembers adds up to 100 members, changes their roles, or removes them with the role [chat.NoRole]. All changes must be of the same
// kind.
func (c *Client) ChangeMembers(ctx context.Context, conv chat.ConvID, changes ...chat.Change) (chat.Ack, error) {
	r := Request{Method: http.MethodPost, Path: Path(conversationsPath, conv, "members")}
	reply, err := c.write(ctx, r, &wire.MembersRequest{Header: wire.Header{Conv: conv}, Changes: changes})
	return reply.Ack, err
}

// write sends a request whose body is a frame of the WebSocket API. It generates the idempotency key unless the frame has one.
func (c *Client) write(ctx context.Context, r Request, frame wire.Request) (wire.Reply, error) {
	head := frame.Head()
	if head.ID.IsZero() {
		head.ID = client.NewID()
	}
	r.Key, r.Body = head.ID.String(), json.RawMessage(wire.AppendRequest(nil, frame))
	return c.reply(ctx, r, wire.Ack)
}

// change sends a request that appends an entry, with a new idempotency key.
func (c *Client) change(ctx context.Context, method, path string, body any) (chat.Ack, error) {
	reply, err := c.reply(ctx, Request{Method: method, Path: path, Body: body, Key: client.NewID().String()}, wire.Ack)
	return reply.Ack, err
}

// reply sends a request whose response is the body of a frame of type t.
func (c *Client) reply(ctx context.Context, r Request, t wire.Type) (reply wire.Reply, err error) {
	var body []byte
	if err := c.Do(ctx, r, &body); err != nil {
		return reply, err
	}
	if err := reply.Body(t, string(body)); err != nil {
		return wire.Reply{}, humanize.New("request", chat.Invalid, unparsable, err)
	}
	return reply, nil
}
