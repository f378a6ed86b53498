package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Report appends a [chat.Report] to the reports conversation with the application role. If that conversation does not exist, Report creates
// it without members. The proposing node has read the reported message with the reporter's permissions.
type Report struct {
	Conv     chat.ConvID // the reports conversation
	Reporter chat.UserID
	ClientID chat.ClientID
	Text     string // the encoded report; "" if the reported message is unreadable, so that the command succeeds only as a retry
}

// Tag implements [fsm.Command].
func (Report) Tag() fsm.Tag { return fsm.TagReport }

// AppendBody implements [fsm.Command].
func (c Report) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Report) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.Reporter)
	fsm.ID(f, 3, &c.ClientID)
	fsm.Text(f, 4, &c.Text)
}

// ServerUser is the sender of the entries that the server writes on its own, such as the first entry of a reports conversation.
const ServerUser chat.UserID = "chatnode"

// reportDevice stands in for the device ID that commands require. The entries have [chat.AppDevice] instead.
const reportDevice = "report"

var (
	nothingToReport = fsm.Refuse(chat.NotFound, "the message to report has been deleted, or you do not have access to it").
			WithReason(chat.ReasonMessageDeleted)
	unsafeReports = fsm.Refuse(chat.Forbidden,
		"reports are unavailable, because the reports conversation is deleted, public or was created by a user: an operator must change reports.conv")
)

// report applies [Report].
func (m *Machine) report(c *Report) (fsm.Result, error) {
	defer m.actAs(rows.ByJob, chat.AppDevice)()
	report, valid := chat.ParseReport(c.Text)
	if c.Text != "" && !valid || !chat.ValidUserID(string(c.Reporter)) {
		return fsm.Refuse(chat.Invalid, "the report is malformed"), nil
	}
	h, res, err := m.reportsConversation(c)
	if h == nil || err != nil {
		return res, err
	}
	seq, err := m.seen(h, &c.ClientID, []byte(c.Reporter))
	switch {
	case err != nil:
		return res, err
	case seq != 0: // the reported message may have been edited or deleted since the first attempt
		return m.repeat(h, seq, func(e *rows.View) bool {
			first, _ := chat.ParseReport(string(e.Text))
			return e.Type == chat.Message && (e.Erased() || !valid || first.Conv == report.Conv && first.Seq == report.Seq)
		})
	case !valid:
		return nothingToReport, nil
	}
	res, err = m.append(&AppendView{
		Conv: []byte(c.Conv), Sender: []byte(c.Reporter), Device: []byte(reportDevice), ClientID: c.ClientID,
		ContentType: []byte(chat.ReportContentType), Text: []byte(c.Text), KeepUnread: m.tx.Level >= fsm.Level10,
	})
	if err != nil || res.Refused() {
		return res, err
	}
	return res, m.fileReport(h, c.Reporter, &report)
}

// reportsConversation returns the conversation to append a report to, or nil and the command's rejection. A user who had created a
// conversation with that ID would receive other users' messages, so only a conversation that the application created is used.
func (m *Machine) reportsConversation(c *Report) (h *hot, res fsm.Result, err error) {
	h, taken, err := m.find([]byte(c.Conv))
	switch {
	case err != nil || taken || rows.IsReserved(c.Conv):
		return nil, unsafeReports, err
	case h != nil:
		if first, err := rows.ReadEntry(m.tx.W, &h.Prefix, 1); err != nil || chat.DeviceID(first.Device) != chat.AppDevice || h.Open {
			return nil, unsafeReports, err
		}
		return h, res, nil
	case c.Text == "":
		return nil, nothingToReport, nil
	}
	create := Create{
		Conv: c.Conv, Kind: chat.Group, Title: "Reports", Policy: chat.AllHistory, Creator: ServerUser, Device: reportDevice, MembersMax: chat.GroupMembersMax,
	}
	if res := m.normalize(&create, false); res.Refused() {
		return nil, res, nil
	}
	res, err = m.withOwnSalt(0, func() (res fsm.Result, err error) {
		h, res, err = m.begin(&create)
		return res, err
	})
	return h, res, err
}
