package user

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/wire"
)

const (
	forwardsMax = 5   // maximum number of destinations for one /forward
	reactorsMax = 500 // maximum number of users that /reactions lists
)

// typed adds mentions and a link preview request to a message that a user typed. Messages from scripts bypass this
// function, so that the server does not fetch their links.
func (c *slashCommands) typed(ctx context.Context, m client.Message) client.Message {
	if slices.Contains(c.c.Welcome().Features, "previews") && !chat.IsPrivate(m.Conv) {
		m.Preview = client.FirstLink(m.Text)
	}
	return c.mention.fill(ctx, m)
}

// share runs the slash command /forward, /save-message, /reactions or /nopreview.
func (c *slashCommands) share(ctx context.Context, conv chat.ConvID, name, rest string) (string, error) {
	seq, text, err := c.message(ctx, conv, rest, name == "/nopreview")
	if err != nil {
		return "", err
	}
	words, from := strings.Fields(text), wire.Source{Conv: conv, Seq: seq}
	switch {
	case name == "/forward":
		return c.forward(ctx, from, words)
	case len(words) > 0:
		return "", errors.New(name + " accepts only a message number, such as #17; without a number, it uses the latest message")
	case name == "/save-message":
		return c.forward(ctx, from, []string{"@" + string(c.c.Welcome().User)})
	case name == "/nopreview":
		_, err = c.c.DropPreview(ctx, conv, seq)
		return "", err
	}
	return c.reactors(ctx, conv, seq)
}

// forward copies a message to the given conversations and @users. A failure for one destination does not affect the
// others.
func (c *slashCommands) forward(ctx context.Context, from wire.Source, to []string) (string, error) {
	to = slices.Compact(slices.Sorted(slices.Values(to)))
	if len(to) == 0 || len(to) > forwardsMax {
		return "", errors.New("specify one to five conversations or users, as in /forward #17 team-7 @bob")
	}
	var done []string
	var failed []error
	for _, name := range to {
		m := client.Message{Conv: chat.ConvID(name), Forward: from}
		if user, direct := strings.CutPrefix(name, "@"); direct {
			m.Conv, m.To = "", chat.UserID(user)
		}
		if _, err := c.c.Send(ctx, m); err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", name, err))
		} else if m.To == c.c.Welcome().User {
			done = append(done, fmt.Sprintf("#%d was added to Saved messages", from.Seq))
		} else {
			done = append(done, fmt.Sprintf("#%d was forwarded to %s", from.Seq, name))
			if m.To != "" {
				done = append(done, cli.UnknownUsers(ctx, c.c, string(m.To))...)
			}
		}
	}
	return strings.Join(done, "\n"), errors.Join(failed...)
}

// reactors lists who has reacted to a message, one line for each emoji.
func (c *slashCommands) reactors(ctx context.Context, conv chat.ConvID, seq chat.Seq) (string, error) {
	var emoji, lines []string
	listed := 0
	for who, err := range c.c.Reactors(ctx, conv, seq, "") {
		if err != nil {
			return "", err
		}
		if listed++; listed > reactorsMax {
			lines = append(lines, "and more")
			break
		}
		if i := slices.Index(emoji, who.Text); i >= 0 {
			lines[i] += ", " + string(who.User)
		} else {
			emoji, lines = append(emoji, who.Text), append(lines, who.Text+" "+string(who.User))
		}
	}
	return cmp.Or(joinLines(lines), "no reactions"), nil
}
