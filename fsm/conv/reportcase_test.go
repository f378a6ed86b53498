package conv_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func TestOnlyOneModeratorHoldsACase(t *testing.T) {
	s := newScene(t, fsm.Level4)
	report := chat.Report{Conv: s.in, Seq: s.say("bob", 0), Sender: "bob", Text: "hello"}
	id := s.ok(conv.Report{Conv: "reports", Reporter: "cy", ClientID: s.id(), Text: report.Encode()})
	request := func(by chat.UserID) func(conv.CaseStep) conv.ResolveCase {
		key := s.id()
		return func(step conv.CaseStep) conv.ResolveCase {
			return conv.ResolveCase{Conv: "reports", By: by, Request: key, ID: id, Actions: []chat.ReportAction{chat.ActionBan}, Step: step}
		}
	}
	resolution := func() *chat.Resolution {
		return askScene(s, reads.CasesQuery{Conv: "reports", ID: id}).List[0].Resolution
	}
	failing, crashing, last := request("ann"), request("abe"), request("dee")

	s.ok(failing(conv.ClaimCase))
	s.ok(failing(conv.ClaimCase)) // a retry
	s.ok(conv.Report{Conv: "reports", Reporter: "ann", ClientID: s.id(), Text: report.Encode()})
	for _, step := range []conv.CaseStep{conv.ClaimCase, conv.ReleaseCase, conv.RecordResolution} {
		s.want(chat.Conflict, crashing(step))
	}
	s.equal("the resolution of a claimed case", resolution(), nil)
	s.ok(failing(conv.ReleaseCase))

	s.ok(crashing(conv.ClaimCase))
	s.want(chat.Conflict, last(conv.ClaimCase))
	s.n += 90_000
	s.ok(last(conv.ClaimCase))
	s.want(chat.Conflict, crashing(conv.RecordResolution))
	s.ok(last(conv.RecordResolution))
	s.ok(last(conv.RecordResolution))
	s.want(chat.Conflict, failing(conv.ClaimCase))
	s.equal("the moderator", resolution().By, "dee")
}

// A moderator files a report while another one is waiting for them.
func TestReportingIsNotReading(t *testing.T) {
	s := newScene(t, fsm.Level10)
	report := chat.Report{Conv: s.in, Seq: s.say("bob", 0), Sender: "bob", Text: "hello"}
	file := func(by chat.UserID) {
		s.ok(conv.Report{Conv: "reports", Reporter: by, ClientID: s.id(), Text: report.Encode()})
	}
	file("cy")
	appoint := fsmtest.Change("reports", "app", s.id(), chat.Owner, "mod")
	s.ok(conv.WithRights{Conv: "reports", Rights: conv.Rights{App: true}, Command: fsm.Encode(nil, appoint)})
	file("abe")
	file("mod")
	s.equal("unread reports", s.row("mod").Unread(), 1)
}
