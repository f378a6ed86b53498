package client

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

// fault creates the errors that this package returns. The error's text is a readable sentence, and the code and
// cause are available to programs.
func fault(op string, code chat.Code, msg string, cause error) *chat.Error {
	if msg == "" {
		msg = wire.FaultOf(code).Title
	}
	return humanize.New(op, code, msg, cause)
}

func messageTooLong(op, msg string) *chat.Error {
	return fault(op, chat.TooLarge, msg, nil).WithReason(chat.ReasonMessageTooLong)
}
