package user

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"mime"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
)

func (c *slashCommands) send(ctx context.Context, m client.Message) error {
	_, err := c.c.Send(ctx, c.typed(ctx, m))
	return err
}

// act runs a slash command that acts on one message, such as /reply or /delete.
func (c *slashCommands) act(ctx context.Context, conv chat.ConvID, name, rest string) error {
	own := name == "/edit" || name == "/delete"
	seq, text, err := c.message(ctx, conv, rest, own)
	if err != nil {
		return err
	}
	word := strings.TrimSpace(text) // text itself is not trimmed, to preserve its indentation
	if word == "" && (name == "/reply" || name == "/thread-reply" || name == "/edit") {
		return errors.New("missing text: use " + name + " TEXT")
	}
	switch name {
	case "/reply", "/thread-reply":
		err = c.send(ctx, client.Message{Conv: conv, Text: text, ThreadOnly: name == "/thread-reply", Target: seq})
	case "/react", "/unreact":
		_, err = c.react(ctx, conv, seq, word, name == "/unreact")
	case "/edit":
		_, err = c.c.EditWithMentions(ctx, conv, seq, text, c.mention.inEdit(ctx, conv, text))
	case "/pin":
		_, err = c.c.Pin(ctx, conv, seq)
	case "/unpin":
		_, err = c.c.Unpin(ctx, conv, seq)
	case "/delete":
		if word != "" {
			return errors.New("/delete accepts only a message number, such as #17; without a number, it deletes your latest message")
		}
		_, err = c.c.Erase(ctx, conv, seq)
	}
	return err
}

// react adds or removes a reaction. Without an emoji, it removes the latest one.
func (c *slashCommands) react(ctx context.Context, conv chat.ConvID, seq chat.Seq, emoji string, remove bool) (chat.Ack, error) {
	switch {
	case emoji != "" && remove:
		return c.c.RemoveReaction(ctx, conv, seq, emoji)
	case emoji != "":
		return c.c.AddReaction(ctx, conv, seq, emoji)
	}
	return c.c.React(ctx, conv, seq, emoji)
}

// message returns the message that a slash command refers to, and the remaining text. If the text `rest` starts with
// #N, the message is number N. Otherwise, if `own` is true, it is the user's own latest message, and if `own` is false,
// it is the latest message from another user.
func (c *slashCommands) message(ctx context.Context, conv chat.ConvID, rest string, own bool) (seq chat.Seq, text string, err error) {
	if number, found := strings.CutPrefix(strings.TrimLeft(rest, " "), "#"); found {
		number, text, _ = strings.Cut(number, " ")
		n, err := strconv.ParseUint(number, 10, 53)
		if err != nil {
			return 0, "", fmt.Errorf("#%s is not a valid message number", number)
		}
		return chat.Seq(n), text, nil
	}
	page, err := c.c.History(ctx, client.Query{Conv: conv, Messages: true})
	if err != nil {
		return 0, "", err
	}
	me := c.c.Welcome().User
	for _, e := range slices.Backward(page.Entries) {
		if e.Type == chat.Message && !e.Erased() && (e.Sender == me) == own {
			return e.Seq, rest, nil
		}
	}
	return 0, "", errors.New("no recent message to act on: specify a message number, such as #17")
}

// list returns the entries that match q, one per line, with edits applied.
func (c *slashCommands) list(ctx context.Context, q client.Query) (string, error) {
	page, err := c.c.History(ctx, q)
	if err != nil {
		return "", err
	}
	now := map[chat.Seq]*chat.Note{}
	for i := range page.Notes {
		now[page.Notes[i].Seq] = &page.Notes[i]
	}
	var lines []string
	for _, e := range page.Entries {
		if n := now[e.Seq]; n != nil && n.Edit != 0 && n.Text != "" {
			e.Body.Text = n.Text
		}
		lines = append(lines, fmt.Sprintf("#%d %s", e.Seq, tui.Describe(&e)))
	}
	return cmp.Or(strings.Join(lines, "\n"), "no messages found"), nil
}

// attach sends a message with a link to an external file. The URL is not fetched, so the media type is guessed from the
// file extension.
func (c *slashCommands) attach(ctx context.Context, conv chat.ConvID, rest string) error {
	address, text, _ := strings.Cut(rest, " ")
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return errors.New("invalid URL: use /attach https://example.org/tea.png TEXT")
	}
	name := path.Base(u.Path)
	if name == "/" || name == "." {
		name = u.Host
	}
	err = c.send(ctx, client.Message{Conv: conv, Text: strings.TrimSpace(text), Attachments: []chat.Attachment{{
		Name: name, Type: strings.ReplaceAll(mime.TypeByExtension(path.Ext(name)), " ", ""), URL: u.String(),
	}}})
	return err
}

// mentions returns the latest messages that mention the user, one per line.
func (c *slashCommands) mentions(ctx context.Context) (string, error) {
	found, err := c.c.Mentions(ctx, "", 0)
	if err != nil {
		return "", err
	}
	lines := []string{}
	for _, h := range found.Hits {
		text, _, _ := strings.Cut(h.Text, "\n")
		lines = append(lines, fmt.Sprintf("%s #%d %s: %s", h.Conv, h.Seq, h.Sender, text))
	}
	return cmp.Or(joinLines(lines), "no messages mention you"), nil
}
