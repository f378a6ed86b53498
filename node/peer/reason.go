package peer

import (
	"errors"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// failItem returns the kind and body of the item that reports err, and appends the body to dst.
func failItem(dst []byte, err error) (kind byte, body []byte) {
	reason, args := chat.ReasonOf(err)
	if reason == "" {
		return kindFail, appendFail(dst, err)
	}
	encoded := flat.Encode(nil, func(c *flat.Codec) { fsm.WalkReason(c, &reason, &args) })
	return kindFailReason, appendFail(flat.AppendStr(dst, encoded), err)
}

// readFailReason decodes the body of a [kindFailReason] item into the error that it reports.
func readFailReason(b []byte) (fault, err error) {
	var reason chat.Reason
	var args chat.Args
	in := flat.Cursor[[]byte]{Rest: b}
	if !flat.Decode(in.Str(len(b)), func(c *flat.Codec) { fsm.WalkReason(c, &reason, &args) }) {
		return nil, errFrame
	}
	fault, err = readFail(in.Rest)
	if e, ok := errors.AsType[*chat.Error](fault); ok {
		fault = e.WithReason(reason).WithArgs(args)
	}
	return fault, err
}
