package writes_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

func TestLongIDs(t *testing.T) {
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
		if a := ann.Answer(ref); a.Code != chat.OK {
			t.Errorf("%s got %+v", r, a)
		}
	}
	sessiontest.Login(t, sessiontest.Config(), c.Deps(), other, "d")
}

func TestThreadsAndNotificationChoices(t *testing.T) {
	c := sessiontest.New(t)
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
		if code, msg := ask(r); code != chat.OK {
			t.Errorf("%s got %s %q", r, code, msg)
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

func TestMemberPermissions(t *testing.T) {
	c := sessiontest.New(t)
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
		if code, message := ask(fields); code != chat.OK {
			t.Errorf("%s got %v: %s", fields, code, message)
		}
	}
}
