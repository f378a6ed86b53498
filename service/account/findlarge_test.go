package account_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/usersearch"
)

// enlarge makes a channel large, and adds members without accounts.
func (h *house) enlarge(id chat.ConvID, members int) {
	h.t.Helper()
	alter := conv.Alter{Conv: id, Actor: "ann", Device: "d", ClientID: newID()}
	h.apply(conv.AlterWithPermissions{Alter: alter, Options: conv.Options{MembersMax: chat.LargeChannelMembersMax}})
	users := make([]chat.UserID, members)
	for i := range users {
		users[i] = chat.UserID(fmt.Sprintf("u%05d", i))
	}
	for some := range slices.Chunk(users, chat.MembersPerCommand) {
		h.apply(fsmtest.Change(id, "ann", newID(), chat.Writer, some...))
	}
}

func (h *house) memberPage(q account.MemberSearch) account.MemberPage {
	h.t.Helper()
	q.Asker = "ann"
	page, err := h.FindMembers(h.t.Context(), q)
	if err != nil {
		h.t.Fatal(err)
	}
	return page
}

// addStrangers creates so many users with a name that they fill the search results of every Raft group.
func (h *house) addStrangers(name string) {
	for i := range 1200 {
		h.name(chat.UserID(fmt.Sprint("a", i)), name)
	}
}

func TestMemberCursor(t *testing.T) {
	for large, want := range map[bool]string{false: "ann zoe eve bob cas dan", true: "ann zoe bob cas dan eve"} {
		h := open(t, account.Open)
		h.apply(conv.Create{Conv: "all", Kind: chat.Channel, Creator: "ann", Device: "d", ClientID: newID(), Members: []chat.Change{
			{User: "bob", Role: chat.Writer}, {User: "cas", Role: chat.Reader}, {User: "dan", Role: chat.Writer},
			{User: "eve", Role: chat.Writer}, {User: "zoe", Role: chat.Admin},
		}})
		h.name("eve", "Abby")
		invalid := []string{"?", "AAAA"}
		if large {
			invalid = append(invalid, h.memberPage(account.MemberSearch{Conv: "all", Limit: 1}).Next)
			h.enlarge("all", 0)
		}
		for _, cursor := range invalid {
			if _, err := h.FindMembers(t.Context(), account.MemberSearch{Conv: "all", Asker: "ann", Page: cursor, Limit: 1}); chat.CodeOf(err) != chat.Invalid {
				t.Errorf("the cursor %q gives %v, want invalid", cursor, err)
			}
		}
		last := h.memberPage(account.MemberSearch{Conv: "all", Offset: 5, Limit: 1})
		if !strings.HasSuffix(want, string(last.Members[0].User)) || last.Matches != 6 || last.Next != "" {
			t.Errorf("the last page of %q is %+v", want, last)
		}
		var got []string
		for q := (account.MemberSearch{Conv: "all", Limit: 2}); len(got) == 0 || q.Page != ""; {
			page := h.memberPage(q)
			got, q.Page = append(got, string(page.Members[0].User), string(page.Members[1].User)), page.Next
			h.apply(fsmtest.Change("all", "ann", newID(), chat.NoRole, page.Members[1].User)) // an offset would now skip a member
		}
		if strings.Join(got, " ") != want {
			t.Errorf("the pages list %v, want %s", got, want)
		}
	}
}

func TestSearchInLargeChannel(t *testing.T) {
	h := kims(t, usersearch.Shared)
	h.enlarge("tea", chat.ChannelMembersMax)
	h.name("u09999", "Zélda Last")
	check := func() {
		t.Helper()
		h.findsPeople("", "kim", "mate mate-shy pen")
		h.findsPeople("tea", "kim", "blocker mate mate-hidden mate-shy")
		h.findsPeople("", "zelda", "u09999")
		for text, want := range map[string]string{
			"kim": "blocker mate mate-hidden mate-shy", "last ZEL": "u09999", "@u09998": "u09998", "u09999": "u09999", "disab": "disabled",
			"left": "", "far": "", strings.Repeat("王", usersearch.TextRunesMax): "",
		} {
			h.finds("tea", text, want)
		}
	}
	check()
	h.addStrangers("Kim") // they sort before the members
	check()
	if page := h.memberPage(account.MemberSearch{Conv: "tea", Text: "u0", Limit: 20}); !page.Partial || len(page.Members) != 20 {
		t.Errorf("a search with 10,000 matches returns %d members, partial %t", len(page.Members), page.Partial)
	}

	// Cached keys neither show a former member nor let them search.
	search := account.Search{Asker: "mate", Text: "kim", Conv: "tea", Limit: 20}
	if _, _, err := h.FindPeople(t.Context(), search); err != nil {
		t.Fatal(err)
	}
	h.apply(fsmtest.Change("tea", "ann", newID(), chat.NoRole, "mate"))
	h.findsPeople("tea", "kim", "blocker mate-hidden mate-shy")
	if found, _, err := h.FindPeople(t.Context(), search); chat.CodeOf(err) != chat.NotFound || len(found) > 0 {
		t.Errorf("a former member finds %v, %v, want not_found", found, err)
	}
}

// One request returns all members of a channel that is sorted by name. A large channel returns shorter pages, which read each member once.
func TestAllMembersAreReadOnce(t *testing.T) {
	const members = 1200
	h := open(t, account.Open)
	h.apply(conv.Create{Conv: "all", Kind: chat.Channel, Creator: "ann", Device: "d", ClientID: newID()})
	for i := 1; i < members; i += chat.MembersPerCommand {
		users := make([]chat.UserID, min(chat.MembersPerCommand, members-i))
		for j := range users {
			users[j] = chat.UserID(fmt.Sprint("m", i+j))
		}
		h.apply(fsmtest.Change("all", "ann", newID(), chat.Writer, users...))
	}
	list := func(wantPages, rowsPerMember int) {
		t.Helper()
		pages, before, seen := 0, h.store.RowsRead(), map[chat.UserID]bool{}
		for q := (account.MemberSearch{Conv: "all", Limit: chat.ChannelMembersMax}); pages == 0 || q.Page != ""; pages++ {
			page := h.memberPage(q)
			for _, m := range page.Members {
				seen[m.User] = true
			}
			q.Page = page.Next
		}
		if read := h.store.RowsRead() - before; len(seen) != members || pages != wantPages || read > rowsPerMember*members {
			t.Errorf("%d pages have %d members and read %d rows, want %d pages with %d", pages, len(seen), read, wantPages, members)
		}
	}
	h.memberPage(account.MemberSearch{Conv: "all", Limit: 1}) // caches the names
	list(1, 2)
	h.enlarge("all", 0)
	list(3, 5) // short pages read the current names and accounts
}
