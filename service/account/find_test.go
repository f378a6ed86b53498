package account_test

import (
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/usersearch"
)

func (h *house) findsPeople(in chat.ConvID, text, want string) {
	h.t.Helper()
	found, partial, err := h.FindPeople(h.t.Context(), account.Search{Asker: "ann", Text: text, Conv: in, Limit: 20})
	var got []string
	for _, p := range found {
		got = append(got, string(p.User))
	}
	if err != nil || partial || strings.Join(got, " ") != want {
		h.t.Errorf("%q in %q finds %v, %t, %v, want %s", text, in, got, partial, err, want)
	}
}

// kims are named alike, and each stands to ann as their id says.
func kims(t *testing.T, reach usersearch.Reach) *house {
	t.Helper()
	h := open(t, account.Open, func(d *account.Deps) { d.Findable = reach })
	var members []chat.Change
	for _, u := range []chat.UserID{"mate", "mate-shy", "mate-hidden", "blocker", "disabled", "deleted", "left"} {
		members = append(members, chat.Change{User: u, Role: chat.Writer})
		h.name(u, "Kim")
	}
	for _, u := range []chat.UserID{"far", "far-shy", "pen", "muter"} {
		h.name(u, "Kim")
	}
	h.apply(conv.Create{Conv: "tea", Kind: chat.Channel, Creator: "ann", Device: "d", ClientID: newID(), Members: members})
	h.apply(conv.ChangeMembers{Conv: "tea", Actor: "left", Device: "d", ClientID: newID(), Changes: []chat.Change{{User: "left"}}})
	h.apply(conv.Append{Conv: "d~ann~pen", Sender: "pen", Device: "d", ClientID: newID(), Direct: "ann", Text: "hello"})
	h.apply(conv.SetMark{Conv: "d~ann~blocker", User: "blocker", Device: "d", Mask: rows.Blocks, Flags: rows.Blocks})
	h.apply(conv.SetMark{Conv: "d~ann~muter", User: "muter", Device: "d", Mute: true, MutedUntilMS: 1})
	for u, value := range map[chat.UserID]string{"mate-shy": `"shared"`, "far-shy": `"shared"`, "mate-hidden": `"nobody"`, "far": `{"of":"a program"}`} {
		h.apply(user.SetSetting{User: u, Name: user.FindableSetting, Value: []byte(value)})
	}
	h.apply(user.ChangeAccount{User: "disabled", Mask: user.Disabled, Flags: user.Disabled})
	h.apply(user.DeleteUser{User: "deleted"})
	return h
}

func TestWhoMayFindWhom(t *testing.T) {
	for reach, want := range map[usersearch.Reach]string{
		usersearch.Everyone: "mate mate-shy pen far left muter", usersearch.Shared: "mate mate-shy pen", usersearch.Nobody: "",
	} {
		h := kims(t, reach)
		h.findsPeople("", "kim", want)
		h.findsPeople("", "far-shy", "")
		h.findsPeople("tea", "kim", "blocker mate mate-hidden mate-shy")
		if _, _, err := h.FindPeople(t.Context(), account.Search{Asker: "left", Conv: "tea", Limit: 1}); chat.CodeOf(err) != chat.NotFound {
			t.Errorf("a former member searches the members: %v, want not_found", err)
		}
	}
}

func TestFindingFollowsChanges(t *testing.T) {
	h := kims(t, usersearch.Shared)
	h.findsPeople("", "kim", "mate mate-shy pen")
	h.name("mate", "Lee")
	h.apply(user.ChangeAccount{User: "disabled", Mask: user.Disabled})
	h.apply(user.SetSetting{User: "mate-hidden", Name: user.FindableSetting})
	h.findsPeople("", "kim", "disabled mate-hidden mate-shy pen")
	h.apply(fsmtest.Group("new", "far", newID(), chat.Change{User: "ann", Role: chat.Reader}))
	h.wait(time.Minute)
	h.findsPeople("", "far", "far")
}

func TestAddressesOfColleagues(t *testing.T) {
	const open, shy = "staff:00u1a2b3c4d5e6f7g8h9", "staff:00u9a2b3c4d5e6f7g8h1"
	for reach, want := range map[usersearch.Reach]int{usersearch.Everyone: 1, usersearch.Shared: 0} {
		h := kims(t, reach)
		h.apply(user.SetIdentity{User: open, Identity: user.Identity{Known: true, Address: "open@example.org"}})
		h.apply(user.SetIdentity{User: shy, Identity: user.Identity{Known: true, Address: "shy@example.org"}})
		h.apply(user.SetSetting{User: shy, Name: user.FindableSetting, Value: []byte(`"shared"`)})
		if got := h.Addresses(t.Context(), []chat.UserID{open, shy, "mate"}); len(got) != want || want == 1 && got[open] != "open@example.org" {
			t.Errorf("with %s the addresses are %v", reach, got)
		}
	}
}

// A guest shares a group with a colleague whose provider has supplied an address. The guest can neither read nor guess it.
func TestGuestsLearnNoAddresses(t *testing.T) {
	const agent, address = "staff:00u1a2b3c4d5e6f7g8h9", "k.lee@example.org"
	h := kims(t, usersearch.Everyone)
	h.name(agent, "Agent Kim")
	h.apply(user.SetIdentity{User: agent, Identity: user.Identity{Known: true, Address: address}})
	h.apply(fsmtest.Group("ticket", "ann", newID(), chat.Change{User: agent, Role: chat.Writer}))
	for guest, want := range map[bool]string{false: address, true: ""} {
		for _, in := range []chat.ConvID{"", "ticket"} {
			for _, text := range []string{"agent", address, "k.lee@ex", "lee"} {
				found, _, err := h.FindPeople(t.Context(), account.Search{Asker: "ann", Guest: guest, Text: text, Conv: in, Limit: 1})
				matches, wrongAddress := !guest || text == "agent", len(found) == 1 && found[0].Address != want
				if err != nil || (len(found) == 1) != matches || wrongAddress {
					t.Errorf("guest %t: %q in %q finds %+v, %v", guest, text, in, found, err)
				}
			}
		}
		viewer := &auth.Principal{User: "ann", Guest: guest}
		if card, err := h.Card(t.Context(), viewer, agent); err != nil || !card.Known || card.Address != want {
			t.Errorf("guest %t: the card is %+v, %v", guest, card, err)
		}
		if cards, err := h.Cards(t.Context(), viewer, []chat.UserID{agent}); err != nil || !cards[agent].Known || cards[agent].Address != want {
			t.Errorf("guest %t: the cards are %+v, %v", guest, cards, err)
		}
	}
}
