package mcpserver

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/wire"
)

// repeatWindow is how long an identical call counts as a retry of one whose outcome is unknown.
const repeatWindow = time.Hour

// sendInput has nothing that reaches beyond the conversation: no recipient, forward, attachment or link preview. A node fetches the URL of
// a preview, which could carry text that the assistant has read. The SDK rejects a call with any other field.
type sendInput struct {
	Conversation chat.ConvID `json:"conversation" jsonschema:"the ID of an allowed conversation"`
	Text         string      `json:"text" jsonschema:"Markdown. @USER_ID notifies that person if they are a member; @all, user groups and bots are not notified"`
	Thread       chat.Seq    `json:"thread,omitzero" jsonschema:"reply in the thread of the message with this seq"`
}

type sent struct {
	Seq       chat.Seq      `json:"seq"`
	Time      string        `json:"time"`
	Mentioned []chat.UserID `json:"mentioned,omitempty" jsonschema:"the people whom the message mentions"`
}

type firstSend struct {
	id chat.ClientID
	at time.Time
}

func (s *Server) sendMessage(ctx context.Context, c *session, in sendInput) (sent, error) {
	if !slices.Contains(s.cfg.SendTo, in.Conversation) {
		return sent{}, fmt.Errorf("nothing was sent: the user allows sending only to %s, and can add a conversation with the flag --send-to", s.allowedList())
	}
	if strings.TrimSpace(in.Text) == "" {
		return sent{}, errors.New("nothing was sent, because the text is empty")
	}
	if reveal(in.Text) != in.Text { // the user who approves the call could not see what it sends
		return sent{}, errors.New("nothing was sent, because the text contains invisible characters: remove them")
	}
	path, err := conversationPath(in.Conversation)
	if err != nil {
		return sent{}, err
	}
	mentions, err := c.mentionedPeople(ctx, path, in.Text)
	if err != nil {
		return sent{}, err
	}
	m := client.Message{
		ID: s.messageID(in), Conv: in.Conversation, Text: in.Text, ContentType: "text/markdown", Mentions: mentions,
		Target: in.Thread, ThreadOnly: in.Thread != 0,
		KeepUnread: true, // for a node of release 0.9.0
	}
	ack, err := c.api.Send(ctx, m)
	if err != nil && wire.FaultOf(chat.CodeOf(err)).Retry {
		return sent{}, fmt.Errorf("the message may have been sent, but a call with the same arguments within an hour creates no duplicate: %w", err)
	}
	s.settle(in)
	if err != nil {
		return sent{}, err
	}
	return sent{Seq: ack.Seq, Time: formatTime(ack.TimeMS), Mentioned: mentions}, nil
}

// messageID returns the ID with which to send a message. It stays the same until [Server.settle], because an assistant repeats a call
// that has failed or timed out, and the node stores each ID once.
func (s *Server) messageID(in sendInput) chat.ClientID {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.unconfirmed, func(_ sendInput, first firstSend) bool { return time.Since(first.at) > repeatWindow })
	if _, repeated := s.unconfirmed[in]; !repeated {
		s.unconfirmed[in] = firstSend{id: client.NewID(), at: time.Now()}
	}
	return s.unconfirmed[in].id
}

// settle records that the node has stored or rejected a message, so that the same text can be sent again.
func (s *Server) settle(in sendInput) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.unconfirmed, in)
}

// mentionedPeople returns the members whom a text mentions, other than bots. Any other word could be a user group with thousands of
// members, and the mention of a bot can run its commands with the user's authority.
func (c *session) mentionedPeople(ctx context.Context, path, text string) ([]chat.UserID, error) {
	var words []string
	for _, m := range client.UnmatchedMentions(text) {
		word := strings.TrimLeft(text[m.From:m.To], "@＠")
		if len(words) < chat.MentionsMax && !slices.Contains(words, word) {
			words = append(words, word)
		}
	}
	var members []client.Person
	for _, word := range words {
		var response struct {
			Members []struct {
				client.Person
				Bot, Disabled bool
			}
		}
		err := c.api.Do(ctx, backend.Request{Path: path + "/members", Query: url.Values{"q": {word}}}, &response)
		if err != nil && chat.CodeOf(err) != chat.Invalid { // a word can be too long for a search
			return nil, err
		}
		for _, m := range response.Members {
			if !m.Bot && !m.Disabled { // a user group with the same handle takes the place of a disabled member
				members = append(members, m.Person)
			}
		}
	}
	return slices.DeleteFunc(client.MentionedUsers(text, members...), func(user chat.UserID) bool {
		return !slices.ContainsFunc(members, func(p client.Person) bool { return p.User == user })
	}), nil
}
