package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// Changes of a conversation. What is nil stays as it is.
type Changes struct {
	Title  *string
	Topic  *string
	Avatar *string // what the members agree on: a URL, or an emoji
	Open   *bool   // of a channel: who is no member may read

	RetentionMS *int64 `json:"retention_ms"` // for how long texts are kept, in milliseconds; 0 for good

	// SlowMS is how many milliseconds who is no admin waits from one message to the next, 0 for not
	// at all.
	SlowMS *uint64 `json:"slow_ms"`
}

// Alter changes what a conversation shows of itself, which takes an admin of it.
func (c *Client) Alter(ctx context.Context, conv chat.ConvID, ch Changes) (chat.Ack, error) {
	req := &wire.AlterRequest{Header: in(conv)}
	to := &req.Settings
	req.Fields = set(&to.Title, ch.Title, chat.AlterTitle) |
		set(&to.Topic, ch.Topic, chat.AlterTopic) |
		set(&to.Avatar, ch.Avatar, chat.AlterAvatar) |
		set(&to.Open, ch.Open, chat.AlterOpen) |
		set(&to.RetentionMS, ch.RetentionMS, chat.AlterRetention) |
		set(&to.SlowMS, ch.SlowMS, chat.AlterSlow)
	if ch.Title == nil || !c.opens(conv) {
		return c.act(ctx, req)
	}
	title := chat.CleanName(*ch.Title)
	if title == "" {
		return chat.Ack{}, fault("alter", chat.Invalid, "the title of a private conversation cannot be removed: provide a non-empty title", nil)
	}
	ack, err := c.act(ctx, req)
	if err == nil {
		_, err = c.rekey(ctx, "alter", conv, chat.ClientID{}, sealed.Plan{Title: title})
	}
	return ack, err
}

// set copies a setting and returns its flag, if it is to change.
func set[T any](to, from *T, flag chat.AlterFields) chat.AlterFields {
	if from == nil {
		return 0
	}
	*to = *from
	return flag
}

// ChangesOf gives what an entry of the log has changed of its conversation; ok is false for
// any other entry.
func ChangesOf(e *chat.Entry) (ch Changes, ok bool) {
	ok = e.Type == chat.Edit && e.Target == 1 && json.Unmarshal([]byte(e.Body.Text), &ch) == nil
	return ch, ok
}

// PinOf gives the message that an entry of the log has pinned, or whose pin it has taken away;
// 0 for any other entry.
func PinOf(e *chat.Entry) (message chat.Seq, pinned bool) {
	var ch struct{ Pin, Unpin chat.Seq }
	if e.Type != chat.Edit || e.Target != 1 || json.Unmarshal([]byte(e.Body.Text), &ch) != nil {
		return 0, false
	}
	return max(ch.Pin, ch.Unpin), ch.Pin != 0
}

// Rename gives a conversation another title.
func (c *Client) Rename(ctx context.Context, conv chat.ConvID, title string) (chat.Ack, error) {
	return c.Alter(ctx, conv, Changes{Title: &title})
}

// Delete deletes a conversation for all its members, which takes an owner of it. Nobody reads it any
// more, and there is no way back.
func (c *Client) Delete(ctx context.Context, conv chat.ConvID) (chat.Ack, error) {
	return c.act(ctx, &wire.DeleteRequest{Header: in(conv)})
}

// TransferOwnership makes a member the owner in place of the caller, who stays as an admin.
func (c *Client) TransferOwnership(ctx context.Context, conv chat.ConvID, to chat.UserID) (chat.Ack, error) {
	return c.ChangeMembers(ctx, conv, chat.Change{User: to, Role: chat.Owner}, chat.Change{User: c.Welcome().User, Role: chat.Admin})
}

// Invitation lets whoever has its code become a member.
type Invitation struct {
	Conv    chat.ConvID
	Code    string    // "" for one drawn by the client
	Role    chat.Role // reader or writer; 0 means writer
	Uses    int       // how many may come; 0 means 100
	Expires time.Time // zero means in 7 days
}

// Invite makes an invitation, which takes an admin of the conversation. It gives what was
// made.
func (c *Client) Invite(ctx context.Context, i Invitation) (Invitation, error) {
	if i.Code == "" {
		i.Code = rand.Text()
	}
	i.Uses = cmp.Or(i.Uses, 100)
	req := &wire.InviteRequest{Header: in(i.Conv), Code: i.Code, Role: i.Role, Uses: new(uint64(max(i.Uses, 0)))}
	if !i.Expires.IsZero() {
		req.ExpiresMS = i.Expires.UnixMilli()
	}
	r, err := c.do(ctx, req)
	if err != nil {
		return Invitation{}, err
	}
	made := r.Invited
	return Invitation{Conv: i.Conv, Code: clone(made.Code), Role: made.Role, Uses: int(made.Uses), Expires: time.UnixMilli(made.ExpiresMS)}, nil
}

// TakeBack ends an invitation. Who has accepted it stays a member.
func (c *Client) TakeBack(ctx context.Context, conv chat.ConvID, code string) error {
	_, err := c.do(ctx, &wire.InviteRequest{Header: in(conv), Code: code, Uses: new(uint64)})
	return err
}

// Accept makes the caller a member of the conversation that the code invites to.
func (c *Client) Accept(ctx context.Context, conv chat.ConvID, code string) (chat.Ack, error) {
	return c.act(ctx, &wire.AcceptRequest{Header: in(conv), Code: code})
}
