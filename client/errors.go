package client

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/wire"
)

// fault makes every error that callers of this package get: a sentence for a person, with
// the code and the cause for the program.
func fault(op string, code chat.Code, msg string, cause error) *chat.Error {
	if msg == "" {
		msg = wire.FaultOf(code).Title
	}
	return humanize.New(op, code, msg, cause)
}
