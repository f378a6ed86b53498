package rows

import (
	"encoding/binary"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// The kinds of rows that form the report queue. They belong to the conversation that stores the reports, and require feature level 4.
const (
	KindCase     byte = 0x29 // ‖ resolved u8 ‖ case id u64; see [Case]
	KindOpenCase byte = 0x2a // ‖ seq u64 ‖ conv of the reported message; the value is the id of its open case
)

// Case is the row of a [chat.ReportCase]. It contains no text, so deleting or expiring the reports leaves no copy of the message.
type Case struct {
	Conv    chat.ConvID
	Seq     chat.Seq
	Sender  chat.UserID
	Count   int
	Reports []CaseReport

	Resolution chat.Resolution // zero while the case is open
	Request    chat.ClientID   // identifies the request that resolved or claimed the case

	ClaimedBy  chat.UserID // the moderator whose actions are being performed; empty if there is none
	ClaimEndMS int64       // when the claim lapses, in case its request never finishes
}

// CaseReport identifies the latest report of one user.
type CaseReport struct {
	User chat.UserID
	Seq  chat.Seq
}

// actionsMax leaves room for actions that later releases add.
const actionsMax = 32

func (v *Case) walk(c *flat.Codec) {
	flat.Str8(c, &v.Conv)
	flat.Uint(c, &v.Seq)
	flat.Str8(c, &v.Sender)
	flat.Count(c, &v.Count, math.MaxInt32)
	for i := range flat.List(c, &v.Reports, chat.ReportersMax) {
		flat.Str8(c, &v.Reports[i].User)
		flat.Uint(c, &v.Reports[i].Seq)
	}
	if c.More(v.Resolution.By != "" || v.ClaimedBy != "") {
		flat.Str8(c, &v.Resolution.By)
		flat.Uint(c, &v.Resolution.TimeMS)
		flat.Str8s(c, &v.Resolution.Actions, actionsMax)
		c.Fixed(v.Request[:])
	}
	if c.More(v.ClaimedBy != "") {
		flat.Str8(c, &v.ClaimedBy)
		flat.Uint(c, &v.ClaimEndMS)
	}
}

// CaseKey returns the key of an open or resolved [Case].
func CaseKey(p *Prefix, resolved bool, id chat.Seq) []byte {
	state := byte(0)
	if resolved {
		state = 1
	}
	return binary.BigEndian.AppendUint64(append(p.Key(nil, KindCase), state), uint64(id))
}

// OpenCaseKey returns the key of the row that holds the ID of the open case about a message.
func OpenCaseKey(p *Prefix, conv chat.ConvID, seq chat.Seq) []byte {
	return append(p.Numbered(KindOpenCase, seq), conv...)
}

// StoresReports reports whether a conversation has a [Case].
func StoresReports(r fsm.Reader, p *Prefix) (bool, error) {
	cases, err := Keys(r, p.Key(nil, KindCase), p.Key(nil, KindCase+1), 1)
	return len(cases) > 0, err
}
