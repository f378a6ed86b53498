//go:build e2e

package web

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// crowd is more than the members that info lists, so the last of them can only be found by the service.
const crowd = chat.InfoMembersMax + 100

// gatherPeople makes a group of ann and ida in which ida has written, and a channel of both and a crowd.
func gatherPeople(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	giveName(t, c, "ida", "Ida Lindqvist")
	giveName(t, c, "zz", "Zoë Müller")
	giveName(t, c, colleague, "Mei Tanaka")
	giveName(t, c, "zy", "Mei Tanaka")
	ann, ida := program(t, c, "ann"), program(t, c, "ida")
	defer func() { _, _ = ann.Close(), ida.Close() }()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	withIda := []chat.Change{{User: "ida", Role: chat.Writer}}
	must(ann.Create(t.Context(), client.Conversation{Conv: "tea", Title: "Tea at four"}))
	must(ann.ChangeMembers(t.Context(), "tea", withIda...)) // so that a system message names her
	must(ann.Create(t.Context(), client.Conversation{Conv: "all", Title: "Everybody", Kind: chat.Channel, Members: withIda}))
	others := []chat.Change{{User: "zz", Role: chat.Reader}, {User: "zy", Role: chat.Reader}, {User: colleague, Role: chat.Reader}}
	for i := len(others); i < crowd; i++ {
		others = append(others, chat.Change{User: chat.UserID(fmt.Sprintf("u%03d", i)), Role: chat.Reader})
	}
	for some := range slices.Chunk(others, chat.MembersPerCommand) {
		must(ann.ChangeMembers(t.Context(), "all", some...))
	}
	must(ida.Send(t.Context(), client.Message{Conv: "tea", Text: "The kettle is on, @ann", Mentions: []chat.UserID{"ann"}}))
}

// TestPeople: a person's card, and the search among members.
func TestPeople(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	gatherPeople(t, c)
	t.Run("the card opens from faces and names", func(t *testing.T) {
		ann := within(t, ann)
		call[bool](ann, "open", "Tea at four")
		for selector, says := range map[string]string{".msg .face": "Ida Lindqvist", ".msg .at": "Edit profile", ".system [data-user]": "Ida Lindqvist"} {
			call[bool](ann, "press", selector, "")
			call[string](ann, "says", ".person", says)
			call[bool](ann, "key", ".person", "Escape")
			call[bool](ann, "gone", ".person")
		}
		call[bool](ann, "choose", "The kettle is on", "View profile")
		call[string](ann, "says", ".person .common", "Everybody")
		accessible(ann)
		ann.shot("person")
		ann.resize(window{width: 360, height: 740, dark: true})
		ann.shot("person on a phone")
		ann.resize(laptop())
	})
	t.Run("mute and block before the first message", func(t *testing.T) {
		ann := within(t, ann)
		call[bool](ann, "press", ".person .btn", "Mute")
		call[bool](ann, "press", ".person .rowb", "for 1 hour")
		call[string](ann, "says", ".person .btn", "Muted")
		call[bool](ann, "press", ".person .rowb", "Block Ida")
		call[bool](ann, "press", "dialog button", "Block")
		call[bool](ann, "gone", "dialog")
		if run[bool](ann, `!!document.querySelector('.conv[href*="d~"]')`) {
			t.Error("blocking a user added a conversation to the list")
		}
		call[bool](ann, "press", ".meb", "")
		call[bool](ann, "press", ".rowb", "Blocked users")
		call[string](ann, "says", ".records li", "Ida Lindqvist")
		accessible(ann)
		ann.shot("blocked users")
		call[bool](ann, "press", `[aria-label="Back to conversations"]`, "")
		call[bool](ann, "open", "Tea at four")
		call[bool](ann, "press", ".msg .name", "Ida")
		call[bool](ann, "press", ".person .rowb", "Unblock Ida")
		call[string](ann, "says", ".person .rowb", "Block Ida")
		call[bool](ann, "press", ".person .btn", "Message")
		call[string](ann, "says", ".who", "Ida Lindqvist")
		call[bool](ann, "write", "Sorry")
		call[[]string](ann, "sees", 1, "Sorry")
	})
	t.Run("who is blocked gets no empty conversation", func(t *testing.T) {
		ann, eve := within(t, ann), program(t, c, "eve")
		defer func() { _ = eve.Close() }()
		if _, err := eve.Create(t.Context(), client.Conversation{Kind: chat.Direct, To: "ann"}); err != nil { // as a block makes it
			t.Fatal(err)
		}
		ann.follow(n.URL() + "/c/d~ann~eve")
		call[string](ann, "says", "[data-history]", "") // the web client has learned that the conversation exists
		call[string](ann, "says", ".conv", "Everybody")
		if list := call[string](ann, "wholeText", ".list .conversations", ""); strings.Contains(list, "eve") {
			t.Errorf("the list shows it: %s", list)
		}
	})
	t.Run("people are found everywhere", func(t *testing.T) { findsPeople(t, c, within(t, ann)) })
	t.Run("a choice outlasts a late answer", func(t *testing.T) { choosesEarly(t, c, within(t, ann)) })
	t.Run("a free name is only invited", func(t *testing.T) { invitesName(t, c, within(t, ann)) })
	t.Run("members are found by parts of names", func(t *testing.T) {
		ann := within(t, ann)
		ann.follow(n.URL() + "/c/all/info")
		call[bool](ann, "press", ".members .rowb", "Show more (602 in total)")
		call[string](ann, "says", ".members", "u100")
		call[bool](ann, "fill", ".among input", "mull zoe")
		call[string](ann, "says", ".among [role=status]", "1 of 602")
		accessible(ann)
		call[bool](ann, "press", ".members .rowb", "Zoë Müller")
		call[string](ann, "says", ".person .rowb small", "Read-only")
		ann.shot("members")
		call[bool](ann, "press", ".person .rowb", "Remove from")
		call[bool](ann, "press", "dialog button", "Remove")
		call[string](ann, "says", ".among [role=status]", "No members found")
		asked := slices.DeleteFunc(call[[]string](ann, "loaded"), func(address string) bool { return !strings.Contains(address, "/v1/users?ids=") })
		if len(asked) == 0 {
			t.Error("the page asked for each of 120 names alone")
		}
	})
}
