package mcpserver

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

const conversationsMax = 100 // per page

type listInput struct {
	Name   string `json:"name,omitzero" jsonschema:"list only conversations with this text in their ID, title or people"`
	Unread bool   `json:"unread,omitzero" jsonschema:"list only conversations with something unread"`
	Limit  uint   `json:"limit,omitzero" jsonschema:"default 20, at most 100; ignored with name"`
	Cursor string `json:"cursor,omitzero" jsonschema:"next_cursor of the previous page"`
}

type conversationList struct {
	Conversations []conversation `json:"conversations"`
	continuation
}

// continuation says what a page of a list that spans Raft groups is missing.
type continuation struct {
	NextCursor string `json:"next_cursor,omitzero" jsonschema:"there may be more: repeat the call with this as cursor"`
	Incomplete bool   `json:"incomplete,omitzero" jsonschema:"a part of the cluster did not respond: try again later"`
}

type conversation struct {
	ID             chat.ConvID `json:"id"`
	Kind           string      `json:"kind" jsonschema:"direct, group or channel"`
	Title          string      `json:"title,omitzero"`
	With           []person    `json:"with,omitzero" jsonschema:"other members of a conversation without a title"`
	LastActivity   string      `json:"last_activity"`
	Unread         uint64      `json:"unread,omitzero"`
	UnreadMentions uint64      `json:"unread_mentions,omitzero"`
	UnreadThreads  uint64      `json:"unread_threads,omitzero"`
	UnreadAfter    chat.Seq    `json:"unread_after,omitzero" jsonschema:"pass it as after to read_conversation to get the unread messages"`
	Left           bool        `json:"left,omitzero" jsonschema:"the user is no longer a member"`
	Encrypted      bool        `json:"encrypted,omitzero" jsonschema:"end-to-end encrypted: no tool can read it"`
}

func listConversations(ctx context.Context, c *session, in listInput) (out conversationList, err error) {
	// "last" adds the members of untitled conversations. "sealed" adds the encrypted ones, whose unread messages the user should hear of.
	query := url.Values{"last": {"true"}, "sealed": {"true"}, "limit": {pageSize(in.Limit, conversationsMax)}}
	if in.Unread {
		query.Set("unread", "true")
	}
	if in.Name != "" { // the node leaves it to the client to compare the names of people
		query.Set("name", withoutSigil(in.Name))
		query.Set("limit", pageSize(conversationsMax, conversationsMax))
	}
	out = conversationList{Conversations: []conversation{}, continuation: continuation{NextCursor: in.Cursor}}
	for range emptyPagesMax {
		if out.NextCursor != "" {
			query.Set("before", out.NextCursor)
		}
		reply, err := c.getFrame(ctx, wire.FeedType, "/v1/feed", query)
		if chat.CodeOf(err) == chat.Invalid && query.Has("name") { // the cluster lacks the feature list_search, or the name is too long
			query.Del("name")
			reply, err = c.getFrame(ctx, wire.FeedType, "/v1/feed", query)
		}
		if err != nil {
			return out, err
		}
		out.NextCursor, out.Incomplete = reply.Feed.Before, out.Incomplete || reply.Feed.Partial
		for _, one := range c.conversationsOf(ctx, reply.Feed.Rows) {
			if one.matches(in.Name) {
				out.Conversations = append(out.Conversations, one)
			}
		}
		if len(out.Conversations) > 0 || out.NextCursor == "" {
			break
		}
	}
	return out, nil
}

// conversationsOf converts the rows that a client would show.
func (c *session) conversationsOf(ctx context.Context, rows []wire.FeedRow) (list []conversation) {
	rows = slices.DeleteFunc(rows, func(row wire.FeedRow) bool {
		recordsOnlyABlock := row.Blocked && row.MsgNo == 0
		return row.Deleted || row.Hidden || recordsOnlyABlock
	})
	var users []chat.UserID
	for i := range rows {
		if peer := chat.DirectPeer(rows[i].Conv, c.user); peer != "" {
			rows[i].Others = []chat.UserID{peer}
		}
		users = append(users, rows[i].Others...)
	}
	names := c.lookUp(ctx, users)
	for i := range rows {
		row := &rows[i]
		one := conversation{
			ID: row.Conv, Kind: row.Kind.String(), Title: row.Title, With: names.list(row.Others), LastActivity: formatTime(row.TimeMS),
			Unread: row.Unread, UnreadMentions: row.Mentions, UnreadThreads: row.Threads,
			Left: row.Role == chat.NoRole, Encrypted: chat.IsPrivate(row.Conv),
		}
		if row.Unread > 0 {
			one.UnreadAfter = max(row.Read, 1) // entry 1 is never a message, and 0 would mean no position
		}
		list = append(list, one)
	}
	return list
}

// names returns the texts by which a user may know the conversation.
func (v *conversation) names() []string {
	names := []string{string(v.ID), v.Title}
	for _, p := range v.With {
		names = append(names, string(p.ID), p.Name)
	}
	return names
}

func (v *conversation) matches(text string) bool {
	text = strings.ToLower(withoutSigil(text))
	return slices.ContainsFunc(v.names(), func(name string) bool { return strings.Contains(strings.ToLower(name), text) })
}

// withoutSigil removes the sign with which people write a channel or a user, as in #general and @bob.
func withoutSigil(name string) string { return strings.TrimLeft(name, "#@") }

func (c *session) info(ctx context.Context, conv chat.ConvID) (chat.Info, error) {
	path, err := conversationPath(conv)
	if err != nil {
		return chat.Info{}, err
	}
	reply, err := c.getFrame(ctx, wire.Info, path, nil)
	if err != nil {
		return chat.Info{}, err
	}
	return reply.Info, nil
}
