package writes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire"
)

// Nodes of the first release may be in a cluster of level 1: what they cannot read is
// refused there, with what an operator can do about it, and works after the upgrade.
func TestLongIDsNeedLevel2(t *testing.T) {
	c := sessiontest.New(t)
	ann := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "ann", "d")
	const other = "auth0|5f7c8ec7c33c6c004bbafe82"
	requests := []string{
		`{"type":"send","ref":%d,"to":"` + other + `","id":%q,"text":"x"}`,
		`{"type":"create","ref":%d,"kind":"group","conv":"g","id":%q,"members":[{"user":"` + other + `","role":"writer"}]}`,
		`{"type":"subscribe","ref":%d,"conv":"d~ann~` + other + `","x":%q}`,
	}
	for i, r := range requests {
		ref := uint64(i + 1)
		ann.Send(fmt.Sprintf(r, ref, sessiontest.ID(ref)))
		if a := ann.Answer(ref); a.Code != chat.Invalid || !strings.Contains(a.Message, "chatnode upgrade --finalize") {
			t.Errorf("%s at level 1 got %+v, want invalid and how to upgrade", r, a)
		}
	}
	stranger := sessiontest.Connect(t, sessiontest.Config(), c.Deps())
	stranger.Send(`{"type":"hello","ref":1,"token":"` + other + `"}`)
	if a := stranger.Answer(1); a.Code != chat.Forbidden || !strings.Contains(a.Message, "chatnode upgrade --finalize") {
		t.Errorf("the login at level 1 got %+v, want forbidden and how to upgrade", a)
	}

	c.Do(t, fsm.RaiseLevel{To: fsm.Level2})
	for i, r := range requests {
		ref := uint64(i + 11)
		ann.Send(fmt.Sprintf(r, ref, sessiontest.ID(ref)))
		if a := ann.Answer(ref); a.Code != chat.OK {
			t.Errorf("%s at level 2 got %+v", r, a)
		}
	}
	sessiontest.Login(t, sessiontest.Config(), c.Deps(), other, "d")
}

func TestThreadsAndChoicesNeedLevel3(t *testing.T) {
	c := sessiontest.New(t)
	c.Do(t, fsm.RaiseLevel{To: fsm.Level2})
	ann := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "ann", "d")
	ref := uint64(0)
	ask := func(fields string) (chat.Code, string) {
		ref++
		ann.Send(fmt.Sprintf(`{%s,"ref":%d,"conv":"g","id":%q}`, fields, ref, sessiontest.ID(ref)))
		a := ann.Answer(ref)
		return a.Code, a.Message
	}
	ask(`"type":"create","kind":"group"`)
	ask(`"type":"send","text":"x"`)
	requests := []string{
		`"type":"send","text":"x","target":2,"only":"thread"`, `"type":"send","text":"x","everyone":"here"`, `"type":"set","notify":"none"`,
		`"type":"history","view":"timeline"`, `"type":"history","view":"answers"`,
		`"type":"thread","target":2`, `"type":"follow","target":2`, `"type":"unfollow","target":2`, `"type":"mark_thread","read":2`,
	}
	for _, r := range requests {
		if code, msg := ask(r); code != chat.Invalid || !strings.Contains(msg, "level 3") {
			t.Errorf("%s at level 2 got %s %q, want invalid and how to upgrade", r, code, msg)
		}
	}
	c.Do(t, fsm.RaiseLevel{To: fsm.Level3})
	for _, r := range requests {
		if code, msg := ask(r); code != chat.OK {
			t.Errorf("%s at level 3 got %s %q", r, code, msg)
		}
	}
	for _, r := range []string{
		`"type":"send","text":"x","only":"thread"`, `"type":"send","text":"x","target":2,"only":"here"`, `"type":"send","text":"x","everyone":"you"`,
		`"type":"set","notify":"some"`, `"type":"follow"`, `"type":"follow","target":1`, `"type":"mark_thread"`,
	} {
		if code, msg := ask(r); code != chat.Invalid {
			t.Errorf("%s got %s %q, want invalid", r, code, msg)
		}
	}
}

func TestMemberPermissionsNeedLevel6(t *testing.T) {
	c := sessiontest.New(t)
	c.Do(t, fsm.RaiseLevel{To: fsm.Level5})
	ann := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "ann", "d")
	ref := uint64(0)
	ask := func(fields string) (chat.Code, string) {
		ref++
		ann.Send(fmt.Sprintf(`{%s,"ref":%d,"conv":"g","id":%q}`, fields, ref, sessiontest.ID(ref)))
		a := ann.Answer(ref)
		return a.Code, a.Message
	}
	requests := []string{`"type":"create","kind":"channel","pin_messages":"members"`, `"type":"alter","set_topic":"members"`}
	for _, fields := range requests {
		if code, message := ask(fields); code != chat.Invalid || !strings.Contains(message, "chatnode upgrade --finalize") {
			t.Errorf("%s at level 5 got %v: %s, want invalid and how to upgrade", fields, code, message)
		}
	}
	c.Do(t, fsm.RaiseLevel{To: fsm.Level6})
	for _, fields := range requests {
		if code, message := ask(fields); code != chat.OK {
			t.Errorf("%s at level 6 got %v: %s", fields, code, message)
		}
	}
}

// A node below level 9 could not decode the option, and ignoring it would read messages that the caller wants to keep unread.
func TestUnreadHistoryNeedsLevel9(t *testing.T) {
	req := &wire.MembersRequest{Unread: true}
	if err := writes.CheckLevel(fsm.Level8, req); err == nil || !strings.Contains(err.Error(), "unread") {
		t.Errorf("at level 8: %v, want an error that names the option", err)
	}
	if err := writes.CheckLevel(fsm.Level9, req); err != nil {
		t.Errorf("at level 9: %v", err)
	}
}

// The SDKs set keep_unread on every message, so it must not make one fail.
func TestKeepUnreadIsAcceptedBelowLevel9(t *testing.T) {
	if err := writes.CheckLevel(fsm.Level8, &wire.SendRequest{KeepUnread: true}); err != nil {
		t.Error(err)
	}
}
