package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

const opCall = "call"

// CallQuery asks for a conversation's active call, including its host and the IDs of its seats. It uses the fields Conv, User, All and
// Level. Unless All is set, it fails with not_found if the user is not a current member.
type CallQuery Query

// Request encodes the query.
func (q CallQuery) Request() ([]byte, error) { return Query(q).request(fsm.QueryCall) }

// Decode decodes the response. Its ID is 0 if the conversation has no call.
func (CallQuery) Decode(b []byte) (rows.ActiveCall, error) {
	return decode(opCall, b, (*rows.ActiveCall).Walk)
}

func appendCall(dst []byte, r fsm.Reader, group uint32, q Query) ([]byte, error) {
	in, err := open(opCall, r, group, q.Conv, q.User, q.All)
	if err != nil {
		return dst, err
	}
	if !in.joined && !q.All {
		return dst, notFound(opCall)
	}
	call, err := rows.ReadActiveCall(r, &in.prefix)
	if err != nil {
		return dst, err
	}
	if !call.Ongoing() {
		call = rows.ActiveCall{}
	}
	return flat.Encode(dst, call.Walk), nil
}

// addCall sets [FeedRow.Call] for a current member of a conversation that has a call's row.
func (c *Listed) addCall(r fsm.Reader, p *rows.Prefix) error {
	call, err := rows.ReadActiveCall(r, p)
	if call.Ongoing() {
		c.Call = call.Shown()
	}
	return err
}

// walkListedCall encodes or decodes [FeedRow.Call].
func walkListedCall(c *flat.Codec, field **chat.Call) {
	present := *field != nil
	c.Flags(&present)
	if !present {
		return
	}
	if *field == nil {
		*field = new(chat.Call)
	}
	call := *field
	flat.Uint(c, &call.ID)
	flat.Str8(c, &call.Caller)
	c.Flags(&call.Video)
	flat.Uint(c, &call.StartedMS)
	flat.Uint(c, &call.RingUntilMS)
	flat.Uint(c, &call.AnsweredMS)
	flat.Uint(c, &call.Epoch)
	for i := range flat.List(c, &call.Seats, chat.CallSeatsMax) {
		flat.Count(c, &call.Seats[i].Seat, chat.CallSeatsMax-1)
		flat.Str8(c, &call.Seats[i].User)
	}
	flat.Str8s(c, &call.Declined, rows.CallDeclinedMax)
}

// callBytes returns the approximate size of a listed call, which may be nil.
func callBytes(call *chat.Call) int {
	if call == nil {
		return 0
	}
	const fixedBytes, userBytes = 128, 24
	size := fixedBytes + len(call.Caller)
	for _, s := range call.Seats {
		size += userBytes + len(s.User)
	}
	for _, user := range call.Declined {
		size += userBytes + len(user)
	}
	return size
}

func usesLevel9(n chat.Note) bool { return n.Call != nil }

// walkCallSummaries encodes or decodes the last optional trailer of a page, which requires feature level 9.
func walkCallSummaries(c *flat.Codec, notes []chat.Note) {
	if !c.More(slices.ContainsFunc(notes, usesLevel9)) {
		return
	}
	for i := range notes {
		n, present := &notes[i], notes[i].Call != nil
		c.Flags(&present)
		if !present {
			continue
		}
		if n.Call == nil {
			n.Call = new(chat.CallSummary)
		}
		c.Flags(&n.Call.Video)
		flat.Str8(c, &n.Call.Outcome)
		flat.Uint(c, &n.Call.DurationMS)
	}
}
