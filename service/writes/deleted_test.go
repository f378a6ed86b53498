package writes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

// loginAnn logs ann in, and returns a function that sends the fields of a frame under the id n and waits for the answer.
func loginAnn(t *testing.T) (*sessiontest.Cluster, func(n uint64, fields string) wire.Reply) {
	t.Helper()
	c := sessiontest.New(t)
	c.Room(t, "r")
	d, ref := sessiontest.Login(t, new(session.DefaultConfig()), c.Deps(), "ann", "d"), uint64(0)
	return c, func(n uint64, fields string) wire.Reply {
		ref++
		d.Send(fmt.Sprintf(`{%s,"ref":%d,"id":%q}`, fields, ref, strings.ToUpper(sessiontest.ID(n).String())))
		return d.Answer(ref)
	}
}

// A release before level 3 did not block the direct conversations of a user whom it deleted.
func TestMessageToUserDeletedEarlier(t *testing.T) {
	t.Parallel()
	c, ask := loginAnn(t)
	c.Must(t, user.Register{User: "bob"})
	c.Must(t, conv.Append{Conv: "d~ann~bob", Direct: "bob", Sender: "ann", Device: "d", ClientID: sessiontest.ID(1), Text: "tea"})
	c.Must(t, user.DeleteUser{User: "bob"})
	const send = `"type":"send","conv":"d~ann~bob","text":"tea"`
	if r := ask(2, send); r.Code != chat.Forbidden {
		t.Errorf("a new message: %+v, want forbidden", r)
	}
	if r := ask(1, send); !r.Ack.Dup {
		t.Errorf("a retry: %+v, want its ack", r)
	}
}

func TestRetriesOutliveADeletedUser(t *testing.T) {
	t.Parallel()
	c, ask := loginAnn(t)
	c.Must(t, user.Register{User: "bob"})
	requests := []string{
		`"type":"create","conv":"new","kind":"group","members":[{"user":"bob","role":"writer"}]`,
		`"type":"create","kind":"direct","to":"bob"`,
		`"type":"members","conv":"r","changes":[{"user":"bob","role":"owner"}]`,
		`"type":"send","to":"bob","text":"tea"`,
	}
	var first []chat.Seq
	for n, fields := range requests {
		first = append(first, ask(uint64(100+n), fields).Ack.Seq)
	}
	c.Must(t, user.DeleteUser{User: "bob"})
	ask(200, `"type":"members","conv":"r","changes":[{"user":"bob","role":"none"}]`)
	for n, fields := range requests {
		if r := ask(uint64(100+n), fields); !r.Ack.Dup || r.Ack.Seq != first[n] {
			t.Errorf("a retry of %s: %q and seq %d, want seq %d", fields, r.Code, r.Ack.Seq, first[n])
		}
	}
	for _, fields := range []string{strings.Replace(requests[0], "new", "newer", 1), requests[2]} {
		if r := ask(300, fields); r.Code != chat.Forbidden {
			t.Errorf("%s under a new id: %q, want forbidden", fields, r.Code)
		}
	}
}

func TestOnlyTheFirstDirectMessageReadsAnAccount(t *testing.T) {
	t.Parallel()
	c, ask := loginAnn(t)
	before := c.Reads()
	for n := range uint64(5) {
		ask(n, `"type":"send","conv":"r","text":"tea"`)
		ask(n, `"type":"send","to":"bob","text":"tea"`)
	}
	if got := c.Reads() - before; got != 1 {
		t.Errorf("%d reads, want 1", got)
	}
}

func TestOnlyNewOwnersWaitForAccounts(t *testing.T) {
	t.Parallel()
	c, ask := loginAnn(t)
	c.FailReads(chat.E("read", chat.Unavailable, "", nil))
	n := uint64(0)
	for fields, want := range map[string]chat.Code{
		`"type":"send","to":"bob","text":"tea"`:                                  chat.OK,
		`"type":"members","conv":"r","changes":[{"user":"bob","role":"writer"}]`: chat.OK,
		`"type":"members","conv":"r","changes":[{"user":"cas","role":"owner"}]`:  chat.Busy,
	} {
		n++
		if r := ask(n, fields); r.Code != want {
			t.Errorf("%s: %q, want %q", fields, r.Code, want)
		}
	}
}
