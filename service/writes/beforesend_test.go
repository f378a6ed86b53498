package writes_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/writes"
)

func withCheck(t *testing.T, check sessiontest.CheckFunc) *asker {
	t.Helper()
	c := twoRooms(t)
	deps := c.Deps()
	deps.Sender = writes.NewSender(writes.SenderDeps{Backend: c, BeforeSend: check})
	return newAsker(t, deps, "ann")
}

// The check of the first message finishes only after the checks of the later requests have started.
func TestChecksOverlapAndKeepOrder(t *testing.T) {
	editChecked := make(chan struct{})
	ann := withCheck(t, func(ctx context.Context, m *writes.Candidate) (writes.Verdict, error) {
		switch m.Text {
		case "first":
			select {
			case <-editChecked:
			case <-ctx.Done():
			}
		case "edited":
			close(editChecked)
		}
		return writes.Verdict{}, nil
	})
	refs := []uint64{
		ann.start(1, "send", `"conv":"a","text":"first"`), ann.start(2, "send", `"conv":"a","text":"second"`),
		ann.start(3, "edit", `"conv":"a","target":2,"text":"edited"`),
	}
	for i, ref := range refs {
		if r := ann.Answer(ref); r.Ack.Seq != chat.Seq(3+i) {
			t.Errorf("request %d has the sequence number %d: %s", i, r.Ack.Seq, r.Message)
		}
	}
}

func TestVerdictsApplyToSendsEditsAndForwards(t *testing.T) {
	ann := withCheck(t, func(_ context.Context, m *writes.Candidate) (writes.Verdict, error) {
		return writes.Verdict{Rejected: strings.Contains(m.Text, "tea"), Reason: m.Type, Rewritten: true, Text: "***"}, nil
	})
	for i, c := range []struct{ frame, fields, reason string }{
		{"send", `"conv":"a","text":"tea"`, "send"},
		{"send", `"to":"dee","text":"tea"`, "send"},
		{"edit", `"conv":"a","target":2,"text":"more tea"`, "edit"},
		{"send", `"conv":"b",` + fromA, "forward"},
	} {
		if r := ann.want(chat.Forbidden, uint64(i), c.frame, c.fields); r.Message != "message rejected: "+c.reason {
			t.Errorf("%s: the message is %q", c.fields, r.Message)
		}
	}
	ann.want(chat.Forbidden, 0, "send", `"conv":"a","text":"the same ID"`)
	for frame, id := range map[string]uint64{"send": 10, "edit": 11} {
		ann.want(chat.OK, id, frame, `"conv":"a","target":2,"text":"coffee"`)
		if e := ann.newest("a"); e.Body.Text != "***" || !e.Structure().Rewritten {
			t.Errorf("the rewritten %s is stored as %+v", frame, e.Body)
		}
	}
}

func TestReactionsAreChecked(t *testing.T) {
	var calls atomic.Int32
	queued := make(chan struct{})
	ann := withCheck(t, func(_ context.Context, m *writes.Candidate) (writes.Verdict, error) {
		if m.Type != "send" || !m.Reaction || m.Target != 2 {
			t.Errorf("the request is %+v", m)
		}
		<-queued
		return writes.Verdict{Rejected: calls.Add(1) > 1}, nil
	})
	const react = `"conv":"a","target":2,"text":`
	refs := []uint64{ann.start(1, "react", react+`"nice"`), ann.start(2, "react", react+`""`), ann.start(3, "react", react+`"👍🏽"`)}
	close(queued)
	for i, ref := range refs {
		if r := ann.Answer(ref); r.Ack.Seq != chat.Seq(3+i) {
			t.Errorf("reaction %d has the sequence number %d: %s", i, r.Ack.Seq, r.Message)
		}
	}
	for i, text := range []string{`"555-0100"`, `"👍555"`, `"5️⃣5️⃣5️⃣"`} {
		ann.want(chat.Forbidden, uint64(10+i), "react", react+text)
	}
	ann.want(chat.OK, 1, "react", react+`"nice"`) // it is stored, so it must not be reported as rejected
	ann.want(chat.Forbidden, 20, "react", react+`"rude","action":"add"`)
	ann.want(chat.OK, 21, "react", react+`"rude","action":"remove"`)
	if r := ann.Answer(ann.start(22, "react", react+`"🎉","action":"add"`)); r.Ack.Seq != 6 {
		t.Errorf("an addition after a removal without effect gets %+v, want the sequence number 6", r.Ack)
	}
}
