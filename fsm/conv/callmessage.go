package conv

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// In the history, a call is an ordinary message from the caller, with one edit that adds the outcome. Clients that know nothing of calls
// show its text.

// CallDevice is the device ID of the edit that records the outcome of a call.
const CallDevice chat.DeviceID = "call"

// ActiveCallText is the text of a call's message until its outcome is recorded.
const ActiveCallText = "📞 Call"

func isCallMessage(e *rows.View) bool {
	return e.Type == chat.Message && (e.Erased() || rows.StructureOf(e).Call != nil)
}

// callText returns the text of a call's message. The output must never change, because it is stored and hashed.
func callText(s *chat.CallSummary) string {
	seconds := s.DurationMS / 1000
	switch {
	case s.Outcome == "":
		return ActiveCallText
	case s.Outcome == chat.CallMissed:
		return "📞 Missed call"
	case s.Outcome == chat.CallDeclined:
		return "📞 Call declined"
	case seconds < 60:
		return fmt.Sprintf("📞 Call, %d s", seconds)
	case seconds < 3600:
		return fmt.Sprintf("📞 Call, %d min %d s", seconds/60, seconds%60)
	}
	return fmt.Sprintf("📞 Call, %d h %d min", seconds/3600, seconds/60%60)
}

// closeCall deletes the row of a call that has ended, and records the outcome unless the message has been deleted or has expired.
// The parameter `unanswered` is the outcome if nobody has answered.
func (m *Machine) closeCall(h *hot, call *rows.ActiveCall, unanswered chat.CallOutcome) error {
	if err := m.deleteCall(h); err != nil || call.ID <= h.Trimmed.Seq {
		return err
	}
	msg, err := m.anyMessage(h, call.ID)
	if err != nil || msg == nil || msg.Erased != 0 {
		return err
	}
	summary := chat.CallSummary{Video: call.Video, Outcome: unanswered}
	if call.AnsweredMS != 0 {
		summary.Outcome, summary.DurationMS = chat.CallEnded, max(call.EndedMS-call.AnsweredMS, 0)
	}
	a := action{m: m, h: h, user: call.Caller, device: CallDevice}
	_, err = a.rewrite(msg, callText(&summary), &revision{streamed: true, call: &summary}) // no client labels a streamed edit as edited
	return err
}
