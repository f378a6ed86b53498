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

// Changes lists the conversation settings to update. A nil field is left unchanged.
type Changes struct {
	Title  *string // display name
	Topic  *string // topic or description
	Avatar *string // an image URL or an emoji
	Open   *bool   // makes a channel public, so that non-members can read it

	RetentionMS *int64 `json:"retention_ms"` // message retention in milliseconds; 0 keeps messages permanently

	// SlowMS is the slow mode interval: the minimum time between a member's messages, in milliseconds. Admins
	// and owners are exempt. 0 turns slow mode off.
	SlowMS *uint64 `json:"slow_ms"`

	// Post selects who can send and edit messages.
	Post *chat.Permission `json:"post,omitempty"`

	Invite   *chat.Permission `json:"invite,omitempty"`   // who can add members and create invitations
	Everyone *chat.Permission `json:"everyone,omitempty"` // who can use @all and @here

	// Listed puts a public channel into the channel directory, so that any user can join it. Making the channel private also
	// removes it from the directory.
	Listed *bool `json:"listed,omitempty"`

	// Policy changes the history visibility. With [chat.AllHistory], new members can read the entries from this change on. With
	// [chat.FromJoin], later members can read only the entries after they join.
	Policy *chat.HistoryPolicy `json:"-"`

	// ShareHistory, together with the policy [chat.AllHistory], also shares the entries before this change with current and new
	// members. Only an owner can set it, and it cannot be undone for them.
	ShareHistory bool `json:"share_history,omitempty"`

	Data chat.Data `json:"data,omitempty"` // replaces the custom data; [chat.EmptyData] removes it

	// MembersMax changes the member limit, up to [chat.GroupMembersMax] or [chat.LargeChannelMembersMax]. It cannot be lower than the number
	// of members.
	MembersMax *int `json:"members_max,omitempty"`

	// Archived archives a channel for everyone, or restores it. An archived channel is read-only, and is hidden from conversation lists and
	// the channel directory.
	Archived *bool `json:"archived,omitempty"`

	PinMessages *chat.Permission `json:"pin_messages,omitempty"` // who can pin and unpin messages
	SetTopic    *chat.Permission `json:"set_topic,omitempty"`    // who can change the topic
}

// Permissions returns the permissions that ch changes.
func (ch Changes) Permissions() chat.Permissions {
	return chat.Permissions{
		Post: valueOf(ch.Post), Invite: valueOf(ch.Invite), Everyone: valueOf(ch.Everyone), PinMessages: valueOf(ch.PinMessages), SetTopic: valueOf(ch.SetTopic),
	}
}

// Alter updates the settings of a conversation. The caller must be an admin of the conversation, unless only the topic changes and the
// conversation lets members set it.
func (c *Client) Alter(ctx context.Context, conv chat.ConvID, ch Changes) (chat.Ack, error) {
	req := &wire.AlterRequest{Header: in(conv)}
	to := &req.Settings
	req.Fields = set(&to.Title, ch.Title, chat.AlterTitle) |
		set(&to.Topic, ch.Topic, chat.AlterTopic) |
		set(&to.Avatar, ch.Avatar, chat.AlterAvatar) |
		set(&to.Open, ch.Open, chat.AlterOpen) |
		set(&to.RetentionMS, ch.RetentionMS, chat.AlterRetention) |
		set(&to.SlowMS, ch.SlowMS, chat.AlterSlow)
	req.Permissions = ch.Permissions()
	req.Listed, req.Policy, req.ShareHistory, req.Data = ch.Listed, valueOf(ch.Policy), ch.ShareHistory, ch.Data
	if code, msg := req.Data.Check(); code != chat.OK {
		return chat.Ack{}, fault("alter", code, msg, nil)
	}
	if ch.MembersMax != nil {
		if *ch.MembersMax < 1 {
			return chat.Ack{}, fault("alter", chat.Invalid, "MembersMax must be positive", nil)
		}
		req.MembersMax = uint64(*ch.MembersMax)
	}
	req.Archived = ch.Archived
	if ch.Title == nil || !c.opens(conv) {
		return c.act(ctx, req)
	}
	title := chat.CleanName(*ch.Title)
	if title == "" {
		return chat.Ack{}, fault("alter", chat.Invalid, "the title of an encrypted conversation cannot be removed: provide a non-empty title", nil)
	}
	ack, err := c.act(ctx, req)
	if err == nil {
		_, err = c.rekey(ctx, "alter", conv, chat.ClientID{}, sealed.Plan{Title: title})
	}
	return ack, err
}

// valueOf returns *p, or the zero value if p is nil.
func valueOf[T any](p *T) (value T) {
	if p != nil {
		value = *p
	}
	return value
}

// set copies *from to *to and returns flag. If from is nil, it does nothing and returns 0.
func set[T any](to, from *T, flag chat.AlterFields) chat.AlterFields {
	if from == nil {
		return 0
	}
	*to = *from
	return flag
}

// ChangesOf returns the settings that an entry changed. ok is false if the entry is not a conversation update.
func ChangesOf(e *chat.Entry) (ch Changes, ok bool) {
	change := struct {
		*Changes
		Policy string `json:"policy"`
	}{Changes: &ch}
	ok = e.Type == chat.Edit && e.Target == 1 && json.Unmarshal([]byte(e.Body.Text), &change) == nil
	for _, policy := range [...]chat.HistoryPolicy{chat.FromJoin, chat.AllHistory} {
		if change.Policy == policy.String() {
			ch.Policy = &policy
		}
	}
	return ch, ok
}

// PinOf returns the sequence number of the message that an entry pinned or unpinned, and whether the message was
// pinned. It returns 0 for any other entry.
func PinOf(e *chat.Entry) (message chat.Seq, pinned bool) {
	var ch struct{ Pin, Unpin chat.Seq }
	if e.Type != chat.Edit || e.Target != 1 || json.Unmarshal([]byte(e.Body.Text), &ch) != nil {
		return 0, false
	}
	return max(ch.Pin, ch.Unpin), ch.Pin != 0
}

// Rename changes the title of a conversation.
func (c *Client) Rename(ctx context.Context, conv chat.ConvID, title string) (chat.Ack, error) {
	return c.Alter(ctx, conv, Changes{Title: &title})
}

// Delete permanently deletes a conversation for all members. The caller must be an owner. This cannot be undone.
func (c *Client) Delete(ctx context.Context, conv chat.ConvID) (chat.Ack, error) {
	return c.act(ctx, &wire.DeleteRequest{Header: in(conv)})
}

// TransferOwnership makes another member an owner of the conversation, and changes the caller's role to admin.
func (c *Client) TransferOwnership(ctx context.Context, conv chat.ConvID, to chat.UserID) (chat.Ack, error) {
	return c.ChangeMembers(ctx, conv, chat.Change{User: to, Role: chat.Owner}, chat.Change{User: c.Welcome().User, Role: chat.Admin})
}

// Invitation lets anyone who knows its code join a conversation.
type Invitation struct {
	Conv    chat.ConvID // the conversation to join
	Code    string      // the secret invitation code; if empty, a random code is generated
	Role    chat.Role   // role of new members: reader or writer; 0 means writer
	Uses    int         // how many users can join with it; 0 means 100
	Expires time.Time   // expiry time; zero means 7 days from now

	// Guest makes the people who register with the invitation guests, who can use only the conversations that they were added to. That is
	// the default, except for a public channel. It does not change existing accounts.
	Guest bool

	// Member makes them full members instead, who can read all public channels. Guest takes precedence.
	Member bool
}

// Invite creates an invitation and returns it with its defaults filled in. The caller must be an admin of the
// conversation, unless its permissions let members invite.
func (c *Client) Invite(ctx context.Context, i Invitation) (Invitation, error) {
	if i.Code == "" {
		i.Code = rand.Text()
	}
	i.Uses = cmp.Or(i.Uses, 100)
	req := &wire.InviteRequest{Header: in(i.Conv), Code: i.Code, Role: i.Role, Uses: new(uint64(max(i.Uses, 0))), Guest: i.Guest, Member: i.Member}
	if !i.Expires.IsZero() {
		req.ExpiresMS = i.Expires.UnixMilli()
	}
	r, err := c.do(ctx, req)
	if err != nil {
		return Invitation{}, err
	}
	made := r.Invited
	return Invitation{Conv: i.Conv, Code: clone(made.Code), Role: made.Role, Uses: int(made.Uses), Expires: time.UnixMilli(made.ExpiresMS), Guest: made.Guest}, nil
}

// TakeBack revokes an invitation. Users who have already accepted it remain members.
func (c *Client) TakeBack(ctx context.Context, conv chat.ConvID, code string) error {
	_, err := c.do(ctx, &wire.InviteRequest{Header: in(conv), Code: code, Uses: new(uint64)})
	return err
}

// Accept joins a conversation with an invitation code.
func (c *Client) Accept(ctx context.Context, conv chat.ConvID, code string) (chat.Ack, error) {
	return c.act(ctx, &wire.AcceptRequest{Header: in(conv), Code: code})
}
