package writes_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/safedial"
	"github.com/chatnode/chatnode/service/linkpreview"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire"
)

// asker numbers the requests of a device.
type asker struct {
	*sessiontest.Device
	t   *testing.T
	ref uint64
}

func newAsker(t *testing.T, deps *session.Deps, user string) *asker {
	t.Helper()
	return &asker{Device: sessiontest.Login(t, sessiontest.Config(), deps, user, "phone"), t: t, ref: 100}
}

// start sends a request without waiting for its answer. id numbers its client id.
func (a *asker) start(id uint64, typ, fields string) (ref uint64) {
	a.ref++
	a.Send(fmt.Sprintf(`{"type":%q,"ref":%d,"id":%q,%s}`, typ, a.ref, sessiontest.ID(1000+id), fields))
	return a.ref
}

func (a *asker) want(code chat.Code, id uint64, typ, fields string) wire.Reply {
	a.t.Helper()
	r := a.Answer(a.start(id, typ, fields))
	if r.Code != code {
		a.t.Fatalf("%s %s is answered by %q %s, want %q", typ, fields, r.Code, r.Message, code)
	}
	return r
}

func (a *asker) newest(conv chat.ConvID) *chat.Entry {
	return &a.want(chat.OK, 0, "history", fmt.Sprintf(`"conv":%q,"limit":1`, conv)).Entries[0]
}

// twoRooms has ann's message 2 in the room a, which she shares with bob, and the room b of ann, bob and cy.
func twoRooms(t *testing.T) *sessiontest.Cluster {
	t.Helper()
	c := sessiontest.New(t)
	c.Room(t, "a", "bob")
	c.Room(t, "b", "bob", "cy")
	c.Say(t, "a", 1, "tea?")
	return c
}

const fromA = `"forward":{"conv":"a","seq":2}`

func TestForwardTellsOnlyWhatReadersMayKnow(t *testing.T) {
	deps := twoRooms(t).Deps()
	ann, bob, cy := newAsker(t, deps, "ann"), newAsker(t, deps, "bob"), newAsker(t, deps, "cy")
	ann.want(chat.OK, 1, "edit", `"conv":"a","target":2,"text":"tea, @cy?","mentions":["cy"]`)
	for i, tt := range []struct {
		fields    string
		in, place chat.ConvID
	}{
		{`"conv":"b",` + fromA, "b", ""},
		{`"to":"cy",` + fromA, "d~bob~cy", ""},
		{`"to":"ann",` + fromA, "d~ann~bob", "a"},
		{`"conv":"a",` + fromA, "a", "a"},
		{`"to":"bob",` + fromA, "d~bob~bob", "a"},
		{`"conv":"b","forward":{"conv":"d~bob~bob","seq":2}`, "b", ""},
	} {
		bob.want(chat.OK, uint64(i), "send", tt.fields)
		e := bob.newest(tt.in)
		if s := e.Structure(); e.Body.Text != "tea, @cy?" || s.Mentions != nil || s.Forward.Sender != "ann" || s.Forward.Conv != tt.place {
			t.Errorf("%s gives %+v, want ann's newest text from %q, without mentions", tt.fields, e.Body, tt.place)
		}
	}
	hidden := cy.want(chat.Invalid, 1, "send", `"conv":"b",`+fromA)
	if missing := cy.want(chat.Invalid, 2, "send", `"conv":"b","forward":{"conv":"none","seq":2}`); missing.Message != hidden.Message {
		t.Errorf("a stranger can tell which conversations exist: %q, %q", hidden.Message, missing.Message)
	}
	for _, fields := range []string{fromA + `,"text":"I quit"`, fromA + `,"mentions":["cy"]`, `"forward":{}`, `"forward":{"conv":"a"}`} {
		bob.want(chat.Invalid, 10, "send", `"conv":"b",`+fields)
	}
}

func TestForwardIsRetriedAfterItsSourceHasChanged(t *testing.T) {
	deps := twoRooms(t).Deps()
	ann, bob := newAsker(t, deps, "ann"), newAsker(t, deps, "bob")
	first := bob.want(chat.OK, 1, "send", `"conv":"b",`+fromA).Ack
	for i, change := range []string{"edit", "erase"} {
		ann.want(chat.OK, uint64(i), change, `"conv":"a","target":2,"text":"coffee?"`)
		if again := bob.want(chat.OK, 1, "send", `"conv":"b",`+fromA).Ack; !again.Dup || again.Seq != first.Seq {
			t.Errorf("after %s the retry gets %+v, want %+v again", change, again, first)
		}
	}
	bob.want(chat.Invalid, 2, "send", `"conv":"b",`+fromA)
	if e := bob.newest("b"); e.Seq != first.Seq || e.Body.Text != "tea?" {
		t.Errorf("the newest entry is %+v, want the first copy", e)
	}
}

// slowReads answers reads once open is closed.
type slowReads struct {
	session.Backend
	open chan struct{}
}

func (b slowReads) Read(ctx context.Context, req []byte) ([]byte, error) {
	<-b.open
	return b.Backend.Read(ctx, req)
}

func TestForwardHoldsUpItsConversationOnly(t *testing.T) {
	deps := twoRooms(t).Deps()
	slow := slowReads{deps.Backend, make(chan struct{})}
	sessiontest.UseBackend(deps, slow)
	bob := newAsker(t, deps, "bob")
	forward, behind := bob.start(1, "send", `"conv":"b",`+fromA), bob.start(2, "send", `"conv":"b","text":"see above"`)
	bob.want(chat.OK, 3, "send", `"conv":"a","text":"meanwhile"`)
	close(slow.open)
	if a, b := bob.Answer(forward), bob.Answer(behind); a.Ack.Seq != 2 || b.Ack.Seq != 3 {
		t.Errorf("the forward gets %+v and the message behind it %+v, want 2 and 3", a, b)
	}
}

func TestEditKeepsItsPlaceBehindAForward(t *testing.T) {
	deps := twoRooms(t).Deps()
	slow := slowReads{deps.Backend, make(chan struct{})}
	sessiontest.UseBackend(deps, slow)
	bob := newAsker(t, deps, "bob")
	bob.want(chat.OK, 1, "send", `"conv":"b","text":"see below"`)
	refs := []uint64{
		bob.start(2, "send", `"conv":"b",`+fromA),
		bob.start(3, "edit", `"conv":"b","target":2,"text":"see the next message"`),
		bob.start(4, "edit", `"conv":"b","target":99,"text":"rejected"`),
		bob.start(5, "send", `"conv":"b","text":"a rejected edit does not stop this message"`),
	}
	close(slow.open)
	for i, want := range []chat.Seq{3, 4, 0, 5} {
		if got := bob.Answer(refs[i]); got.Ack.Seq != want {
			t.Errorf("request %d got %+v, want the sequence number %d", i, got, want)
		}
	}
}

func TestHeldSendsHaveLimits(t *testing.T) {
	deps := twoRooms(t).Deps()
	slow := slowReads{deps.Backend, make(chan struct{})}
	sessiontest.UseBackend(deps, slow)
	bob, open := newAsker(t, deps, "bob"), sync.OnceFunc(func() { close(slow.open) })
	defer open()
	for i := range sessiontest.Config().RequestsMax {
		bob.start(uint64(i), "send", fmt.Sprintf(`"conv":"room%d",%s`, i, fromA))
	}
	bob.want(chat.Busy, 100, "send", `"conv":"one-more",`+fromA)

	// A short text keeps all of its frame in memory.
	padded := `"conv":"room0","text":"see above"` + strings.Repeat(" ", 512<<10)
	for i := range uint64(15) {
		bob.start(200+i, "send", padded)
	}
	bob.want(chat.Busy, 300, "send", padded)

	open()
	r := wire.Reply{Code: chat.Busy}
	for r.Code == chat.Busy {
		r = bob.Answer(bob.start(400, "send", `"conv":"b",`+fromA+strings.Repeat(" ", 512<<10)))
	}
	if r.Code != chat.OK {
		t.Errorf("once all have gone, a forward gets %q %s", r.Code, r.Message)
	}
}

func TestForwardNeedsTheScopeToRead(t *testing.T) {
	deps := twoRooms(t).Deps()
	verify := deps.Verify
	deps.Verify = func(token string) (auth.Principal, error) {
		who, err := verify(token)
		who.Scopes = auth.Send
		return who, err
	}
	bob := newAsker(t, deps, "bob")
	bob.want(chat.OK, 1, "send", `"conv":"b","text":"hello"`)
	bob.want(chat.Forbidden, 2, "send", `"conv":"b",`+fromA)
}

func TestMessageNeverWaitsForItsPreview(t *testing.T) {
	answer := make(chan struct{})
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-answer:
			fmt.Fprint(w, "<title>Tea</title>")
		case <-r.Context().Done():
		}
	}))
	defer site.Close()
	c := twoRooms(t)
	deps := c.Deps()
	bob, linked := newAsker(t, deps, "bob"), fmt.Sprintf(`"conv":"b","text":"see %s","preview":%[1]q`, site.URL)
	bob.want(chat.Forbidden, 0, "preview", fmt.Sprintf(`"url":%q`, site.URL))
	bob.want(chat.OK, 1, "send", linked) // previews are off

	previews := linkpreview.New(t.Context(), &safedial.Dialer{
		Allow: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}, Dial: new(net.Dialer).DialContext,
	}, 30)
	defer previews.Close()
	deps.Sender = writes.NewSender(writes.SenderDeps{Backend: deps.Backend, Previews: previews})
	bob = newAsker(t, deps, "bob")
	bob.want(chat.OK, 0, "subscribe", `"conv":"b"`)
	seq := bob.want(chat.OK, 2, "send", linked).Ack.Seq
	close(answer)
	bob.Find("the late preview", func(r *wire.Reply) bool {
		if r.Type != wire.Entries || len(r.Entries) == 0 {
			return false
		}
		e := &r.Entries[len(r.Entries)-1]
		return e.Target == seq && e.Structure().AsSent && e.Structure().Preview.Title == "Tea"
	})
	bob.want(chat.OK, 3, "send", linked)
	if e := bob.newest("b"); e.Type != chat.Message || e.Preview(nil) == nil {
		t.Errorf("a preview that is ready is not in its message: %+v", e)
	}
	bob.want(chat.OK, 4, "send", fmt.Sprintf(`"conv":"b","text":"no link","preview":%q`, site.URL))
	if e := bob.newest("b"); e.Preview(nil) != nil {
		t.Errorf("a message has the preview of a link that it lacks: %+v", e)
	}

	// An edit gives a message its first preview, and the next edit replaces it.
	seq = bob.newest("b").Seq
	for i := range 2 {
		link := fmt.Sprint(site.URL, "/", i)
		edit := bob.want(chat.OK, uint64(5+i), "edit", fmt.Sprintf(`"conv":"b","target":%d,"text":%q,"preview":%[2]q`, seq, link))
		if e := bob.DeliveredEntry("b", edit.Ack.Seq+1); e.Target != seq || e.Structure().Preview.URL != link {
			t.Errorf("edit %d is followed by %+v, want the preview of %s", i, e, link)
		}
	}
}
