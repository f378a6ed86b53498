package client

import (
	"context"
	"encoding/json"
	"net/url"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Click clicks one of a message's current buttons, which [chat.Entry.Buttons] returns. It fails with the reason [chat.ReasonButtonGone] if
// the author has removed that button.
func (c *Client) Click(ctx context.Context, conv chat.ConvID, message chat.Seq, button chat.Button) (chat.Ack, error) {
	return c.Send(ctx, Message{Conv: conv, Target: message, ThreadOnly: true, Text: button.Label, Click: button.Value})
}

// Vote votes for an option of a poll, counted from 0. In a poll with a single choice, that replaces the user's earlier vote. To withdraw a
// vote, remove the reaction [chat.VoteFor].
func (c *Client) Vote(ctx context.Context, conv chat.ConvID, poll chat.Seq, option int) (chat.Ack, error) {
	if option < 0 || option >= chat.PollOptionsMax {
		return chat.Ack{}, fault("vote", chat.Invalid, "the option must be a number from 0 to 9", nil)
	}
	return c.AddReaction(ctx, conv, poll, chat.VoteFor(option))
}

// ClosePoll ends the voting in one of the caller's polls, for good.
func (c *Client) ClosePoll(ctx context.Context, conv chat.ConvID, poll chat.Seq) (chat.Ack, error) {
	if err := checkNotPrivate("close poll", conv, "polls"); err != nil {
		return chat.Ack{}, err
	}
	return c.act(ctx, &wire.ClosePollRequest{Header: in(conv), Target: poll})
}

// commandList is the part of a profile that lists a bot's commands.
type commandList struct {
	Commands []chat.Command `json:"commands"`
}

// SetCommands replaces the commands that clients suggest for the caller, who must be a bot.
func (c *Client) SetCommands(ctx context.Context, commands ...chat.Command) error {
	const op = "commands"
	body, _ := json.Marshal(commandList{append([]chat.Command{}, commands...)}) // cannot fail for strings
	return c.putJSON(ctx, op, "/v1/profile/commands", string(body))
}

// Commands returns the commands of a bot.
func (c *Client) Commands(ctx context.Context, bot chat.UserID) ([]chat.Command, error) {
	var list commandList
	err := c.getPeople(ctx, "commands", "/v1/users/"+url.PathEscape(string(bot)), &list)
	return list.Commands, err
}

func checkControls(m *Message) error {
	req := wire.SendRequest{
		Text: m.Text, Target: m.Target, Mentions: m.Mentions, Everyone: m.Everyone, Attachments: m.Attachments, Forward: m.Forward, More: m.More,
		Buttons: m.Buttons, Click: m.Click, Poll: m.Poll,
	}
	if !req.HasControls() {
		return nil
	}
	if err := req.CheckControls(); err != nil {
		return err
	}
	if m.Poll != nil {
		return checkNotPrivate("send", m.Conv, "polls")
	}
	return checkNotPrivate("send", m.Conv, "buttons")
}

// checkNotPrivate rejects buttons or polls, as named by controls, in an encrypted conversation.
func checkNotPrivate(op string, conv chat.ConvID, controls string) error {
	if chat.IsPrivate(conv) {
		return fault(op, chat.Forbidden, "an encrypted conversation cannot have "+controls+", because they would not be encrypted", nil)
	}
	return nil
}
