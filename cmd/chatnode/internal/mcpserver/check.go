package mcpserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/spelling"
)

// SendToError means that the user must correct a conversation in [Config.SendTo].
type SendToError struct {
	conv    chat.ConvID
	problem string
}

func (e *SendToError) Error() string { return fmt.Sprintf("--send-to %q: %s", e.conv, e.problem) }

// Check tests the sign-in and [Config.SendTo]. It returns a [*SendToError] for a mistake in the latter. Any other error can pass without a
// restart, because every tool call connects anew.
func (s *Server) Check(ctx context.Context) error {
	c, err := s.connect(ctx)
	for _, conv := range s.cfg.SendTo {
		if _, unusable := conversationPath(conv); errors.Is(unusable, errEncrypted) {
			return &SendToError{conv, "an assistant cannot use an end-to-end encrypted conversation; remove it"}
		} else if unusable != nil {
			return &SendToError{conv, "this is not a conversation ID; " + c.suggest(ctx, conv)}
		}
	}
	if err != nil {
		return err
	}
	for _, conv := range s.cfg.SendTo {
		switch info, err := c.info(ctx, conv); {
		case chat.CodeOf(err) == chat.NotFound:
			return &SendToError{conv, fmt.Sprintf("%s has no conversation with this ID; %s", c.user, c.suggest(ctx, conv))}
		case err != nil:
			return err
		case info.Role < chat.Writer:
			return &SendToError{conv, fmt.Sprintf("%s cannot write in this conversation; join it, or ask one of its admins", c.user)}
		}
	}
	return nil
}

// suggest returns advice for a wrong ID, if possible with the recent conversations that the user may have meant. c may be nil.
//
// The flag itself accepts no titles, because anyone can give a conversation any title, and add the user to it.
func (c *session) suggest(ctx context.Context, wrong chat.ConvID) string {
	const advice = "use the ID that follows /c/ in the web client's address"
	if c == nil {
		return advice
	}
	recent, _ := listConversations(ctx, c, listInput{Limit: conversationsMax}) // the advice is enough
	isSimilar := func(name string) bool { return name != "" && spelling.Resembles(withoutSigil(string(wrong)), name) }
	var similar []string
	for i := range recent.Conversations {
		if one := &recent.Conversations[i]; !one.Encrypted && slices.ContainsFunc(one.names(), isSimilar) {
			similar = append(similar, string(one.ID))
		}
	}
	if len(similar) == 0 {
		return advice
	}
	return advice + " (did you mean " + strings.Join(similar, " or ") + "?)"
}
