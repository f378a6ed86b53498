package reads

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

const (
	opCases = "reports"

	// CasesPageMax is the maximum number of cases in one response.
	CasesPageMax = 100

	casesBytesMax = 256 << 10 // a page ends with the case that exceeds this size
)

// CasesQuery asks for a page of the report queue, most recently opened case first. It has no access check, so the caller must have checked
// that the reader is a moderator.
type CasesQuery struct {
	Conv     chat.ConvID // the conversation that stores the reports
	Resolved bool        // list the resolved cases instead of the open ones
	Before   chat.Seq    // return only cases with a lower ID; 0 for the first page
	Limit    int         // 0 means the maximum, [CasesPageMax]
	ID       chat.Seq    // return only this case, whether it is open or resolved
}

func (q *CasesQuery) walk(c *flat.Codec) {
	c.Flags(&q.Resolved)
	flat.Uint(c, &q.Before)
	flat.Count(c, &q.Limit, CasesPageMax)
	flat.Uint(c, &q.ID)
}

// Cases is a page of the report queue. It is sent between nodes as JSON.
type Cases struct {
	List []chat.ReportCase `json:"reports"`
	Next chat.Seq          `json:"next,omitempty"` // [CasesQuery.Before] for the next page; 0 on the last page
}

// Request encodes the query.
func (q CasesQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryCases, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (CasesQuery) Decode(b []byte) (page Cases, err error) {
	if json.Unmarshal(b, &page) != nil {
		return Cases{}, rows.Corrupt(opCases, "the encoded read response is malformed")
	}
	return page, nil
}

// storedCase is the row of a case, with the ID from its key.
type storedCase struct {
	rows.Case
	id chat.Seq
}

func answerCases(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q CasesQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	page := Cases{List: []chat.ReportCase{}}
	in, err := open(opCases, r, group, conv, App, false)
	var stored []storedCase
	switch {
	case chat.CodeOf(err) == chat.NotFound: // the first report creates the conversation
		err = nil
	case err == nil:
		stored, err = in.cases(&q)
	}
	if err != nil {
		return dst, err
	}
	size := 0
	for i := range stored {
		if i == bounded(q.Limit, CasesPageMax) || size > casesBytesMax {
			page.Next = stored[i-1].id
			break
		}
		c, bytes, err := in.reportCase(&stored[i])
		if err != nil {
			return dst, err
		}
		page.List, size = append(page.List, c), size+bytes
	}
	b, err := json.Marshal(page)
	return append(dst, b...), err
}

// cases reads the rows of the cases that a query selects, and one more if there is one.
func (in *reading) cases(q *CasesQuery) (list []storedCase, err error) {
	scan := func(resolved bool, from, before chat.Seq) error {
		return in.r.Scan(rows.CaseKey(&in.prefix, resolved, from), rows.CaseKey(&in.prefix, resolved, before), true, func(key, val []byte) (bool, error) {
			list = append(list, storedCase{id: rows.LastSeq(key)})
			return len(list) <= bounded(q.Limit, CasesPageMax), rows.Decode(key, val, &list[len(list)-1].Case)
		})
	}
	switch {
	case q.ID > in.head.Seq:
	case q.ID != 0:
		if err = scan(false, q.ID, q.ID+1); err == nil {
			err = scan(true, q.ID, q.ID+1)
		}
	default:
		err = scan(q.Resolved, 0, cmp.Or(q.Before, in.head.Seq+1))
	}
	return list, err
}

// reportCase completes a stored case with the reports that have not been deleted, and returns the approximate size of the result.
func (in *reading) reportCase(s *storedCase) (c chat.ReportCase, bytes int, err error) {
	c = chat.ReportCase{ID: s.id, Conv: s.Conv, Seq: s.Seq, Sender: s.Sender, Count: s.Count, Reports: []chat.CaseReport{}}
	if s.Resolution.By != "" {
		c.Resolution = &s.Resolution
	}
	listed := make(map[chat.Seq]bool)
	for _, r := range s.Reports {
		listed[r.Seq] = true
	}
	seqs := append(slices.Collect(maps.Keys(listed)), s.id) // the first report has the earliest text, even if its reporter has reported again
	slices.Sort(seqs)
	for _, seq := range slices.Compact(seqs) {
		e, err := rows.ReadEntry(in.r, &in.prefix, seq)
		if err != nil {
			return c, 0, err
		}
		report, ok := chat.ParseReport(string(e.Text))
		if !ok { // the report has been deleted
			continue
		}
		if listed[seq] {
			c.Reports = append(c.Reports, chat.CaseReport{User: chat.UserID(e.Sender), TimeMS: e.TimeMS, Reason: report.Reason})
			bytes += len(report.Reason)
		}
		report.Reason, c.EditedText, c.EditedData, c.EditedButtons = "", "", "", nil
		if c.Message == nil {
			c.Message, bytes = &report, bytes+len(e.Text)
		} else if report.Text != c.Message.Text {
			c.EditedText = report.Text
		}
		if report.Data != c.Message.Data {
			c.EditedData = report.Data
		}
		if !slices.Equal(report.Buttons, c.Message.Buttons) {
			c.EditedButtons = report.Buttons
		}
	}
	return c, bytes + len(c.EditedText) + len(c.EditedData) + chat.ButtonsSize(c.EditedButtons), nil
}
