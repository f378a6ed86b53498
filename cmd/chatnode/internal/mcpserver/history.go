package mcpserver

import (
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
)

// Limits that keep a result within what assistants accept from a tool.
const (
	messagesMax         = 100      // per page
	pageBytesMax        = 32 << 10 // of a page's messages as JSON
	pageTextRunesMax    = 2000     // of one text in a page
	messageTextRunesMax = 10_000   // of the text from read_message
)

type historyInput struct {
	Conversation chat.ConvID `json:"conversation" jsonschema:"the conversation's ID"`
	Before       chat.Seq    `json:"before,omitzero" jsonschema:"read the messages before this seq"`
	After        chat.Seq    `json:"after,omitzero" jsonschema:"read the messages after this seq; 1 starts at the beginning"`
	Limit        uint        `json:"limit,omitzero" jsonschema:"default 20, at most 100"`
}

type threadInput struct {
	historyInput
	Seq chat.Seq `json:"seq" jsonschema:"any message of the thread"`
}

type messagePage struct {
	Messages   []message `json:"messages"`
	NextBefore chat.Seq  `json:"next_before,omitzero" jsonschema:"there may be older messages: repeat the call with this as before"`
	NextAfter  chat.Seq  `json:"next_after,omitzero" jsonschema:"there may be newer messages: repeat the call with this as after"`
}

type messageInput struct {
	Conversation chat.ConvID `json:"conversation" jsonschema:"the conversation's ID"`
	Seq          chat.Seq    `json:"seq"`
	Offset       uint        `json:"offset,omitzero" jsonschema:"next_offset of the previous part"`
}

type messagePart struct {
	Message    message `json:"message"`
	NextOffset uint    `json:"next_offset,omitzero" jsonschema:"the text continues: repeat the call with this as offset"`
}

// historyResponse is a page of the HTTP API. It covers the sequence numbers From to To, not all of which are messages.
type historyResponse struct {
	Messages []currentMessage
	From, To chat.Seq
	More     bool
}

func readConversation(ctx context.Context, c *session, in historyInput) (messagePage, error) {
	return c.readPage(ctx, in, "/timeline")
}

func readThread(ctx context.Context, c *session, in threadInput) (messagePage, error) {
	if in.Before == 0 {
		in.After = max(in.After, 1)
	}
	return c.readPage(ctx, in.historyInput, fmt.Sprintf("/messages/%d/thread", in.Seq))
}

// readPage reads a page of one view of a conversation.
func (c *session) readPage(ctx context.Context, in historyInput, view string) (messagePage, error) {
	if in.Before != 0 && in.After != 0 {
		return messagePage{}, errors.New("pass either before or after, not both")
	}
	forward := in.After != 0
	var page historyResponse
	for range emptyPagesMax {
		var err error
		if page, err = c.getHistory(ctx, in, view); err != nil {
			return messagePage{}, err
		}
		// A deleted message matters only as the way to its replies.
		page.Messages = slices.DeleteFunc(page.Messages, func(m currentMessage) bool { return m.Deleted && m.Replies == 0 })
		switch {
		case !page.More:
			in.Before, in.After = 0, 0
		case forward:
			in.After = page.To
		default:
			in.Before = page.From
		}
		if len(page.Messages) > 0 || !page.More {
			break
		}
	}
	out := messagePage{Messages: c.messagesOf(ctx, page.Messages), NextBefore: in.Before, NextAfter: in.After}
	for i := range out.Messages {
		out.Messages[i].keepText(0, pageTextRunesMax)
	}
	out.fit(forward)
	return out, nil
}

func (c *session) getHistory(ctx context.Context, in historyInput, view string) (page historyResponse, err error) {
	path, err := conversationPath(in.Conversation)
	if err != nil {
		return page, err
	}
	query := url.Values{"current": {"true"}, "limit": {pageSize(in.Limit, messagesMax)}}
	if in.After != 0 {
		query.Set("after", fmt.Sprint(in.After))
	}
	if in.Before != 0 {
		query.Set("before", fmt.Sprint(in.Before))
	}
	err = c.api.Do(ctx, backend.Request{Path: path + view, Query: query}, &page)
	return page, err
}

// fit leaves the messages that exceed pageBytesMax to the next page. It keeps at least one, so that paging always advances.
func (p *messagePage) fit(forward bool) {
	inReadingOrder := slices.Backward(p.Messages)
	if forward {
		inReadingOrder = slices.All(p.Messages)
	}
	size := 0
	for i, m := range inReadingOrder {
		isFirst := size == 0
		encoded, _ := json.Marshal(m) // a message consists of decoded JSON
		size += len(encoded)
		if isFirst || size <= pageBytesMax {
			continue
		}
		if forward {
			p.NextAfter, p.Messages = p.Messages[i-1].Seq, p.Messages[:i]
		} else {
			p.NextBefore, p.Messages = p.Messages[i+1].Seq, p.Messages[i+1:]
		}
		return
	}
}

func readMessage(ctx context.Context, c *session, in messageInput) (messagePart, error) {
	page, err := c.getHistory(ctx, historyInput{Conversation: in.Conversation, Before: in.Seq + 1, Limit: 1}, "/messages")
	if err != nil {
		return messagePart{}, err
	}
	if len(page.Messages) == 0 || page.Messages[0].Seq != in.Seq {
		return messagePart{}, chat.E("read", chat.NotFound, "", nil)
	}
	if page.Messages[0].TextOmitted {
		return messagePart{}, errors.New("the message has just changed: read it again")
	}
	out := messagePart{Message: c.messagesOf(ctx, page.Messages)[0]}
	out.Message.keepText(in.Offset, messageTextRunesMax)
	if out.Message.Truncated {
		out.NextOffset = in.Offset + messageTextRunesMax
	}
	return out, nil
}
