//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// teaRoom is ann on a laptop and bob on a phone in the group Tea. Only ann and cas are in the group Orders.
type teaRoom struct {
	scene
	cas     *client.Client
	site    string
	release func() // lets the site answer /slow
}

// TestSharing: forwarding, saved messages, who reacted, and previews of links to a site on loopback.
func TestSharing(t *testing.T) {
	t.Parallel()
	browser := chromium(t)
	slow := make(chan struct{})
	var byBrowsers atomic.Int32
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.UserAgent(), "chatnode") {
			byBrowsers.Add(1)
		}
		if r.URL.Path == "/slow" {
			select {
			case <-slow:
			case <-r.Context().Done():
			}
		}
		w.Header().Set("Content-Type", "text/html")
		fmt.Fprintf(w, `<meta property="og:title" content="Brewing &lt;b&gt;%s tea"><meta property="og:site_name" content="Tea Journal">
			<meta property="og:image" content="/cup.png"><meta name="description" content="Two minutes at 80 °C, and never with boiling water.">`, r.URL.Path[1:])
	}))
	t.Cleanup(site.Close)
	c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{
		"--auth-registration", "open", "--previews-enabled", "--previews-allow", "127.0.0.1", "--previews-per-minute", "6000",
	}})
	url, dark := c.Nodes[0].URL(), phone()
	dark.dark = true
	ann, bob, cas := open(browser, t, url+"/", laptop()), open(browser, t, url+"/", dark), program(t, c, "cas")
	t.Cleanup(func() { _ = cas.Close() })
	call[bool](ann, "register", "ann")
	call[bool](bob, "register", "bob")
	for title, users := range map[string][]chat.UserID{"Orders": {"ann"}, "Tea": {"ann", "bob"}} {
		group := client.Conversation{Conv: chat.ConvID(strings.ToLower(title)), Title: title}
		for _, u := range users {
			group.Members = append(group.Members, chat.Change{User: u, Role: chat.Writer})
		}
		if _, err := cas.Create(t.Context(), group); err != nil {
			t.Fatal(err)
		}
		if _, err := cas.Send(t.Context(), client.Message{Conv: group.Conv, Text: "News of " + title}); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []struct {
		name string
		run  func(teaRoom)
	}{{"forward", forward}, {"save", save}, {"who reacted", whoReacted}, {"preview", previewLink}, {"late preview", latePreview}} {
		if !t.Run(step.name, func(t *testing.T) {
			s := teaRoom{scene{url, within(t, ann), within(t, bob)}, cas, site.URL, func() { close(slow) }}
			step.run(s)
			s.ann.shot(step.name + " ann")
			s.bob.shot(step.name + " bob")
		}) {
			return // the others build on it
		}
	}
	if n := byBrowsers.Load(); n > 0 {
		t.Errorf("browsers have asked the site %d times", n)
	}
}

func forward(s teaRoom) {
	call[bool](s.bob, "open", "Tea")
	call[bool](s.ann, "open", "Orders")
	call[bool](s.ann, "choose", "News of Orders", "Forward")
	call[bool](s.ann, "press", ".picks label", "Tea")
	call[bool](s.ann, "fill", "dialog input[type=search]", "cas")
	call[bool](s.ann, "press", ".picks label", "cas")
	call[bool](s.ann, "fill", "dialog input[type=search]", "")
	call[bool](s.ann, "fill", "#word", "For you")
	accessible(s.ann)
	s.ann.shot("forward dialog")
	call[bool](s.ann, "press", "dialog .btn.main", "Send to 2 chats")
	call[string](s.ann, "says", ".conv", "You: News of Orders")

	if from := call[string](s.bob, "wholeText", ".from", "cas"); strings.Contains(from, "Orders") {
		s.bob.t.Errorf("bob learns of a group that he is not in: %q", from)
	}
	if got := call[[]string](s.bob, "sees", 3, ""); !slices.Equal(got, []string{"News of Tea", "For you", "News of Orders"}) {
		s.bob.t.Errorf("bob reads %q", got)
	}
	s.ann.visit(s.url + "/c/d~ann~cas")
	call[string](s.ann, "says", ".from a", "Orders") // which cas can read
	call[bool](s.ann, "menu", "News of Orders")
	if menu := call[string](s.ann, "wholeText", ".menu", "Delete"); strings.Contains(menu, "Edit") {
		s.ann.t.Errorf("ann is offered to edit the words of cas: %q", menu)
	}
	call[bool](s.ann, "key", ".menu", "Escape")
}

func save(s teaRoom) {
	call[bool](s.bob, "choose", "News of Tea", "Save message")
	call[bool](s.bob, "showList")
	call[bool](s.bob, "press", ".conv", "Saved messages")
	call[string](s.bob, "says", ".who", "Only visible to you")
	call[string](s.bob, "says", ".from a", "Tea")
	call[bool](s.bob, "write", "Buy milk")
	call[[]string](s.bob, "sees", 2, "")
	call[bool](s.bob, "gone", `.conv[href*="bob~bob"] .badge`)
	accessible(s.bob)
	s.bob.shot("saved")
	call[bool](s.bob, "press", ".from a", "Tea")
	call[string](s.bob, "says", ".who", "3 members")
}

func whoReacted(s teaRoom) {
	if _, err := s.cas.React(s.ann.t.Context(), "tea", 2, "🎉"); err != nil {
		s.ann.t.Fatal(err)
	}
	call[bool](s.bob, "choose", "News of Tea", "👍")
	s.ann.visit(s.url + "/c/tea")
	call[bool](s.ann, "press", ".reactions button", "👍")
	call[string](s.ann, "says", ".reactions", "👍 2")
	hint := run[string](s.ann, `person.until(async () => {
		await person.hover(".reactions button", "👍");
		const title = person.find(".reactions button", "👍").querySelector(".hinted")?.title;
		return title?.includes("You") && title;
	})`)
	if hint != "You and bob" {
		s.ann.t.Errorf("the hint is %q", hint)
	}
	call[bool](s.ann, "rightClick", ".reactions button", "🎉")
	if list := call[string](s.ann, "wholeText", ".picks", "cas"); strings.Contains(list, "bob") {
		s.ann.t.Errorf("under 🎉 stand %q", list)
	}
	call[bool](s.ann, "press", ".reacted button", "All 3")
	call[string](s.ann, "says", ".picks", "ann (you)")
	accessible(s.ann)
	s.ann.shot("reacted")
	call[bool](s.ann, "press", "dialog .btn.main", "Done")
	call[bool](s.ann, "gone", "dialog")

	call[string](s.bob, "says", ".reactions", "🎉 1")
	call[bool](s.bob, "longPress", ".reactions button", "🎉", ".picks")
	call[string](s.bob, "says", ".picks", "cas")
	s.bob.shot("reacted by a long press")
	call[bool](s.bob, "press", "dialog .btn.main", "Done")

	call[bool](s.ann, "press", ".reactions button", "🎉")
	call[bool](s.ann, "choose", "News of Tea", "👀")
	call[string](s.bob, "says", ".reactions", "👀 1")
	s.ann.visit(s.url + "/c/tea")
	const own = `.reactions [aria-pressed="true"]`
	call[bool](s.ann, "press", own, "👍 2")
	call[string](s.ann, "says", `.reactions [aria-pressed="false"]`, "👍 1")
	call[string](s.ann, "says", own, "🎉 2")
	call[string](s.ann, "says", own, "👀 1")
}

func previewLink(s teaRoom) {
	const box = ".composer textarea"
	call[bool](s.ann, "fill", box, "Not this: "+s.site+"/black")
	call[bool](s.ann, "press", `[aria-label="Send without a preview"]`, "")
	call[bool](s.ann, "key", box, "Enter")
	call[bool](s.ann, "fill", box, "How to brew it ("+s.site+"/green).")
	call[string](s.ann, "says", ".previewed", "Brewing <b>green tea")
	s.ann.shot("draft with a preview")
	call[bool](s.ann, "key", box, "Enter")
	if card := call[string](s.bob, "says", ".linked", "Brewing"); !strings.Contains(card, "<b>green tea") || !strings.Contains(card, "127.0.0.1") {
		s.bob.t.Errorf("the first card says %q, want the second link with its host", card)
	}
	call[string](s.ann, "says", ".linked", "green")
	accessible(s.ann)
	s.ann.shot("card ann")
	s.bob.shot("card bob")
	call[bool](s.ann, "press", `[aria-label="Remove preview"]`, "")
	call[bool](s.bob, "gone", ".linked")
	call[bool](s.ann, "gone", ".linked, .edited")
}

func latePreview(s teaRoom) {
	link := s.site + "/slow"
	ack, err := s.cas.Send(s.ann.t.Context(), client.Message{Conv: "tea", Text: link, Preview: link})
	if err != nil {
		s.ann.t.Fatal(err)
	}
	s.release()
	call[string](s.ann, "says", ".linked", "slow tea")
	call[bool](s.ann, "gone", ".edited")
	s.bob.visit(s.url + "/c/tea")
	call[string](s.bob, "says", ".linked", "slow tea")
	if _, err := s.cas.Erase(s.ann.t.Context(), "tea", ack.Seq); err != nil {
		s.ann.t.Fatal(err)
	}
	call[bool](s.ann, "gone", ".linked")
	call[bool](s.bob, "gone", ".linked")
}
