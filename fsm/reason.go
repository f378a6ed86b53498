package fsm

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// WalkReason encodes or decodes a reason and its arguments. Stored rejections use this format too, so it must not change.
func WalkReason(c *flat.Codec, reason *chat.Reason, args *chat.Args) {
	flat.Str8(c, reason)
	flat.Uint(c, &args.Limit)
	flat.Uint(c, &args.UntilMS)
	flat.Str8(c, &args.User)
	flat.Str(c, &args.Text, resultTextMax)
}

// rejectionDetails is the content of [Result.Data] for a rejected command. Keeping it there adds nothing to the result of an accepted
// command, and nodes of earlier releases read only waitMS and ignore the rest.
type rejectionDetails struct {
	waitMS int64
	reason chat.Reason
	args   chat.Args
}

func (d *rejectionDetails) walk(c *flat.Codec) {
	flat.Uint(c, &d.waitMS)
	if c.More(d.reason != "") {
		WalkReason(c, &d.reason, &d.args)
	}
}

func (r Result) details() rejectionDetails {
	var d rejectionDetails
	if !r.Refused() || !flat.Decode(r.Data, d.walk) {
		return rejectionDetails{}
	}
	return d
}

func (r Result) withDetails(d rejectionDetails) Result {
	r.Data = flat.Encode(nil, d.walk)
	return r
}

// Reason returns the reason of a rejection and the reason's arguments. Both are zero if there is none.
func (r Result) Reason() (chat.Reason, chat.Args) {
	d := r.details()
	return d.reason, d.args
}

// WithReason returns a copy of a rejection that has the given reason.
//
// From feature level 4, the reason of a stored rejection is replicated state. Changing it therefore requires a new feature level.
func (r Result) WithReason(reason chat.Reason) Result {
	d := r.details()
	d.reason = reason
	return r.withDetails(d)
}

// WithArgs returns a copy of a rejection whose reason has the given arguments. Call [Result.WithReason] first.
func (r Result) WithArgs(args chat.Args) Result {
	d := r.details()
	d.args = args
	return r.withDetails(d)
}
