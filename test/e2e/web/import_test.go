//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
	"github.com/chatnode/chatnode/wire/imports"
)

func inMarch(day, minute int) int64 {
	return time.Date(2020, time.March, day, 9, minute, 0, 0, time.Local).UnixMilli()
}

// TestLaterImport appends old messages to a conversation that ann has open, and in which people have written since the first import.
func TestLaterImport(t *testing.T) {
	t.Parallel()
	ann := newSubscriber(t)
	w := writer{ann.person, ann.c, program(t, ann.c, "bob"), "old"}
	defer func() { _ = w.bob.Close() }()
	w.chooseList()
	app, err := backend.New(backend.Config{
		Addresses: ann.c.Addrs(), Secret: []byte(clustertest.Secret), HTTP: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}},
	})
	w.must(nil, err)
	var state imports.State
	add := func(entries ...imports.Entry) {
		state, err = app.Import(t.Context(), w.conv, imports.Batch{Source: "test", After: state.Head, Entries: entries, Last: true, Extend: state.Done})
		w.must(nil, err)
	}
	message := func(day, minute int, text string) imports.Entry {
		return imports.Entry{Type: imports.Message, TimeMS: inMarch(day, minute), Sender: "bob", Text: text}
	}
	members := []imports.Member{{User: "ann", Role: "writer"}, {User: "bob", Role: "owner"}}
	add(imports.Entry{Type: imports.Create, TimeMS: inMarch(1, 0), Sender: "bob", Kind: "group", Title: "Orders", Members: members}, message(1, 0, "Lunch?"))
	run[any](w.person, `history.pushState(null, "", "/c/old"), dispatchEvent(new PopStateEvent("popstate")), document.hasFocus = () => false, true`)
	call[string](w.person, "says", ".msg", "Lunch?")
	call[bool](w.person, "announces", ".talk > [aria-live=polite]", "")
	ann.say("old", "We have moved")
	ann.sees("Orders: bob: We have moved")

	reply := message(3, 30, "Scones, @ann?")
	reply.Target, reply.Mentions = 2, []chat.UserID{"ann"}
	add(message(2, 0, "Green tea"), message(2, 1, "Oops"), message(2, 2, "Black tea"), reply, message(3, 0, "Milk"))
	w.expects(".msg", `+e.classList.contains("first")`, "1|1|1|0|0|1|1")
	ann.say("tea", "Next") // anything about the import would come before this
	ann.sees("tea: bob: Next")
	ann.say("old", "Welcome")
	call[bool](w.person, "announces", "[aria-live=polite]", "bob: Welcome") // and not a number of messages
	originalTimes(w)

	var many []imports.Entry
	for i := range 300 {
		many = append(many, message(4, i, fmt.Sprint("Order ", i)))
	}
	w.load("")
	add(many...)
	w.expects(".conv[aria-current] time", "text(e)", "Mar 4, 2020")
}

// TestAutoDeleteAsksBeforeDeleting shortens the retention period of a conversation with an old history, on a phone.
func TestAutoDeleteAsksBeforeDeleting(t *testing.T) {
	t.Parallel()
	ann := newSubscriber(t)
	w := writer{person: ann.person, cluster: ann.c, conv: "old"}
	app, err := backend.New(backend.Config{
		Addresses: ann.c.Addrs(), Secret: []byte(clustertest.Secret), HTTP: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}},
	})
	w.must(nil, err)
	members := []imports.Member{{User: "ann", Role: "owner"}}
	entries := []imports.Entry{{Type: imports.Create, TimeMS: inMarch(1, 0), Sender: "ann", Kind: "group", Title: "Orders", Members: members}}
	for _, ms := range []int64{inMarch(2, 0), inMarch(3, 0), time.Now().Add(-time.Hour).UnixMilli()} {
		entries = append(entries, imports.Entry{Type: imports.Message, TimeMS: ms, Sender: "ann", Text: "Lunch?"})
	}
	w.must(app.Import(t.Context(), w.conv, imports.Batch{Source: "test", Entries: entries, Last: true}))
	w.resize(window{width: 360, height: 740})
	w.load("")
	call[bool](w.person, "press", ".who", "Orders")
	call[bool](w.person, "press", ".hero button", "Settings")
	call[bool](w.person, "pick", "#kept", fmt.Sprint((30 * 24 * time.Hour).Milliseconds()))
	call[bool](w.person, "press", "dialog .btn.main", "Save")
	call[string](w.person, "says", "dialog", "Up to 2 messages that are older than 30 days")
	w.shot("confirm auto-delete")
	accessible(w.person)
	call[bool](w.person, "press", "dialog button", "Cancel")
	call[bool](w.person, "press", "dialog .btn.main", "Save") // it asks again only if nothing was saved, and the form has kept the choice
	call[bool](w.person, "press", "dialog .btn.stop", "Delete")
	call[bool](w.person, "gone", "dialog")
	call[string](w.person, "says", ".hero", "Auto-delete messages: 30 days")
}

// originalTimes looks for the time of message 7 wherever it is shown.
func originalTimes(w writer) {
	ctx := w.t.Context()
	w.must(w.bob.Erase(ctx, w.conv, 5))
	w.must(w.bob.Pin(ctx, w.conv, 7))
	const date = "Tuesday, March 3, 2020"
	w.visit(w.cluster.Nodes[0].URL() + "/healthz")
	run[any](w.person, privateJS+";person.forgetPages()") // which still have the time of the deleted message
	w.load("/thread/2")
	w.expects(".side .day", "text(e)", "Sunday, March 1, 2020|"+date+" · Imported")
	w.expects(".talk .day", `text(e).replace("Yesterday", "Today")`,
		"Sunday, March 1, 2020|Today|Monday, March 2, 2020 · Imported|"+date+" · Imported|Today")
	w.expects(`.talk [data-seq="7"] time`, "Date.parse(e.dateTime)", fmt.Sprint(inMarch(3, 30)))
	w.expects(".gone time", "e.hidden", "true (hidden)")
	accessible(w.person)
	w.shot("later import")
	w.load("/pins")
	w.expects(".hits time", "text(e)", date)
	w.visit(w.cluster.Nodes[0].URL() + "/c/old/search")
	call[bool](w.person, "fill", ".find input", "scones")
	w.expects(".hits time", "text(e)", date)
	w.load("")
	call[bool](w.person, "press", mentionsLink, "")
	w.expects(".hits time", "text(e)", date)

	w.load("")
	w.must(nil, w.bob.Follow(ctx, w.conv, 2))
	if page, err := w.bob.Threads(ctx, "", 1); err != nil || len(page.Threads) != 1 || page.Threads[0].Latest.TimeMS != inMarch(3, 30) {
		w.t.Errorf("followed threads = %+v, %v; want the reply's original time", page, err)
	}
	ack, err := w.bob.Send(ctx, client.Message{Conv: w.conv, Forward: wire.Source{Conv: w.conv, Seq: 7}})
	w.must(nil, err)
	w.expects(fmt.Sprintf(`[data-seq="%d"] .from button`, ack.Seq), fmt.Sprintf("e.title.includes(%q)", date), "true")
}
