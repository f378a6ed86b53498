package conv

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// ResolveCase is one step of resolving a case of the report queue. The proposer claims the case, performs the actions in other Raft groups,
// and then records them, which moves the case from the open to the resolved cases. The claim keeps a second moderator from acting in the
// meantime. The command appends no entry, and only the server proposes it.
type ResolveCase struct {
	Conv    chat.ConvID // the conversation that stores the reports
	By      chat.UserID
	Request chat.ClientID // identifies retries
	ID      chat.Seq
	Actions []chat.ReportAction
	Step    CaseStep
}

// CaseStep selects what a [ResolveCase] does.
type CaseStep uint8

// The steps of a resolution.
const (
	RecordResolution CaseStep = iota
	ClaimCase                 // rejects all other requests for [CaseClaimTime]
	ReleaseCase               // gives up the claim, because an action has failed
)

// CaseClaimTime is the duration of a claim. A proposer must stop performing actions before its claim ends.
const CaseClaimTime = 90 * time.Second

// Tag implements [fsm.Command].
func (ResolveCase) Tag() fsm.Tag { return fsm.TagResolveCase }

// AppendBody implements [fsm.Command].
func (c ResolveCase) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *ResolveCase) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.By)
	fsm.ID(f, 3, &c.Request)
	fsm.Uint(f, 4, &c.ID, math.MaxUint64)
	fsm.Texts(f, 5, &c.Actions, len(chat.ReportActions()))
	fsm.Uint(f, 6, &c.Step, uint64(ReleaseCase))
}

// Check validates the fields that do not depend on the state of the queue.
func (c *ResolveCase) Check() fsm.Result {
	known := slices.DeleteFunc(chat.ReportActions(), func(a chat.ReportAction) bool { return !slices.Contains(c.Actions, a) })
	switch {
	case !chat.ValidUserID(string(c.By)):
		return fsm.Refuse(chat.Invalid, "the moderator's user ID must be "+chat.UserIDRule)
	case len(known) == 0 || len(known) != len(c.Actions):
		return fsm.Refuse(chat.Invalid, "actions must be dismiss, or any of revoke_link, ban, delete_message, delete_all and disable_account, each at most once")
	case len(known) > 1 && known[0] == chat.ActionDismiss:
		return fsm.Refuse(chat.Invalid, "dismiss cannot be combined with other actions")
	}
	return fsm.Result{}
}

// NoSuchCase is the rejection for an unknown case ID.
func NoSuchCase() fsm.Result {
	return fsm.Refuse(chat.NotFound, "no report has this ID: list the reports to see their IDs")
}

// AlreadyResolved is the rejection for a case that another request has resolved.
func AlreadyResolved(by chat.UserID) fsm.Result {
	return fsm.Refuse(chat.Conflict, "this report has already been resolved by "+string(by)).
		WithReason(chat.ReasonReportResolved).WithArgs(chat.Args{User: by})
}

// resolveCase applies [ResolveCase].
func (m *Machine) resolveCase(c *ResolveCase) (fsm.Result, error) {
	if res := c.Check(); res.Refused() {
		return res, nil
	}
	h, _, err := m.find([]byte(c.Conv))
	if err != nil || h == nil {
		return NoSuchCase(), err
	}
	var row rows.Case
	open, resolved := rows.CaseKey(&h.Prefix, false, c.ID), rows.CaseKey(&h.Prefix, true, c.ID)
	switch ok, err := rows.Get(m.tx.W, resolved, &row); {
	case err != nil || ok && row.Request == c.Request:
		return fsm.Result{}, err
	case ok:
		return AlreadyResolved(row.Resolution.By), nil
	}
	if ok, err := rows.Get(m.tx.W, open, &row); !ok {
		return NoSuchCase(), err
	}
	if row.Request != c.Request && row.ClaimEndMS > m.now(h) && !m.tx.Future(row.ClaimEndMS-CaseClaimTime.Milliseconds()) {
		return fsm.Refuse(chat.Conflict, string(row.ClaimedBy)+" is resolving this report: if it is still open in two minutes, try again"), nil
	}
	row.Request, row.ClaimedBy, row.ClaimEndMS = c.Request, "", 0
	if c.Step == ClaimCase {
		row.ClaimedBy, row.ClaimEndMS = c.By, m.now(h)+CaseClaimTime.Milliseconds()
	}
	if c.Step != RecordResolution {
		return fsm.Result{}, m.put(open, &row)
	}
	row.Resolution = chat.Resolution{By: c.By, TimeMS: m.now(h), Actions: c.Actions}
	return fsm.Result{}, cmp.Or(m.tx.W.Delete(open), m.tx.W.Delete(rows.OpenCaseKey(&h.Prefix, row.Conv, row.Seq)), m.put(resolved, &row))
}

// fileReport adds the conversation's latest entry, which is a report, to the open case about the reported message, or opens a case.
func (m *Machine) fileReport(h *hot, reporter chat.UserID, about *chat.Report) error {
	if !chat.ValidConvID(about.Conv) || !chat.ValidUserID(string(about.Sender)) { // the row cannot store them, and the server never proposes them
		return nil
	}
	row := rows.Case{Conv: about.Conv, Seq: about.Seq, Sender: about.Sender}
	id, pointer := rows.Number(h.Seq), rows.OpenCaseKey(&h.Prefix, about.Conv, about.Seq)
	ok, err := rows.Get(m.tx.W, pointer, &id)
	key := rows.CaseKey(&h.Prefix, false, chat.Seq(id))
	if ok {
		row = rows.Case{}
		_, err = rows.Get(m.tx.W, key, &row)
	}
	if err == nil && m.tx.Level >= fsm.Level5 {
		err = m.listAuthor(&h.Prefix, h.ID, rows.HasReports)
	}
	if err != nil {
		return err
	}
	switch at := slices.IndexFunc(row.Reports, func(r rows.CaseReport) bool { return r.User == reporter }); {
	case at >= 0:
		row.Reports[at].Seq = h.Seq
	case len(row.Reports) < chat.ReportersMax:
		row.Reports = append(row.Reports, rows.CaseReport{User: reporter, Seq: h.Seq})
		fallthrough
	default:
		row.Count = min(row.Count+1, math.MaxInt32-1)
	}
	return cmp.Or(m.put(pointer, &id), m.put(key, &row))
}
