//go:build e2e

package web

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

func TestSearchOperatorsAndWordForms(t *testing.T) {
	t.Parallel()
	c, node, ann := withAnn(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	w := writer{ann, c, bob, ""}
	create := func(id chat.ConvID, title string, texts ...string) {
		w.conv = id
		w.must(bob.Create(t.Context(), client.Conversation{Conv: id, Title: title, Members: []chat.Change{{User: "ann", Role: chat.Writer}}}))
		for _, text := range texts {
			w.receives(text)
		}
	}
	create("x1", "Tea time", "The battery is empty", "New batteries: https://example.org/shop", "متى يبدأ الاجتماع؟", "هذه قاعة للاجتماعات")
	create("x2", "Office", "Who took my Battery?")
	call[string](ann, "says", ".list", "Office")

	const box, text = ".list .seek input", "text(e).trim()"
	w.clicks(box)
	w.types("batteries")
	w.expects(".finder mark", text, "Battery|batteries|battery")
	call[bool](ann, "press", ".finder .hints button", "In a conversation")
	w.types("te")
	w.expects(".finder .values b", text, `in:"Tea time"`)
	w.presses("Enter")
	w.expects(".finder mark", text, "batteries|battery")
	w.types("-has:li")
	w.expects(".finder .values b, .finder mark", text, "has:link|batteries|battery")
	w.presses("Enter")
	w.expects(".finder mark", text, "battery")
	call[bool](ann, "fill", box, "has:cake")
	call[string](ann, "says", ".finder [role=status]", "has:link, has:file")
	call[bool](ann, "fill", box, `"battery" -empty`)
	w.expects(".finder mark", text, "Battery")

	// In the search of one conversation, in: searches another.
	ann.visit(node.URL() + "/c/x2/search")
	call[bool](ann, "press", ".main-page .hints button", "has:link")
	call[string](ann, "says", ".find", "No results")
	w.types("battery in:x1 from:")
	w.expects(".main-page mark", text, "batteries")
	ann.shot("search operators desktop")
	accessible(ann)

	w.person = openInLanguage(t, "ar", node.URL(), phone())
	call[bool](w.person, "fill", "#user", "ann")
	call[bool](w.person, "fill", "#password", "correct horse")
	call[bool](w.person, "press", "form .btn.main", "")
	call[bool](w.person, "fill", box, "اجتماع from:bob ")
	w.expects(".finder mark", text, "للاجتماعات|الاجتماع")
	w.shot("search operators phone")
}
