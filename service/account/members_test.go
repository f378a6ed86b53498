package account_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

func (h *house) name(u chat.UserID, name string) {
	h.t.Helper()
	h.apply(user.SetProfile{User: u, Profile: fmt.Appendf(nil, `{"name":%q}`, name)})
}

func (h *house) finds(id chat.ConvID, text, want string) {
	h.t.Helper()
	found, err := h.FindMembers(h.t.Context(), account.MemberSearch{Conv: id, Asker: "ann", Text: text, Limit: 60})
	var got []string
	for _, m := range found.Members {
		got = append(got, string(m.User))
	}
	if err != nil || strings.Join(got, " ") != want {
		h.t.Errorf("%q in %s finds %v, %v, want %s", text, id, got, err, want)
	}
}

func TestFindMembers(t *testing.T) {
	h := open(t, account.Open)
	h.apply(conv.Create{Conv: "tea", Kind: chat.Group, Creator: "ann", Device: "d", ClientID: newID(), Members: []chat.Change{
		{User: "bob", Role: chat.Writer}, {User: "lm", Role: chat.Reader}, {User: "wei", Role: chat.Writer},
		{User: "zoe", Role: chat.Admin}, {User: "gone", Role: chat.Writer},
	}})
	h.apply(conv.ChangeMembers{Conv: "tea", Actor: "gone", Device: "d", ClientID: newID(), Changes: []chat.Change{{User: "gone"}}})
	h.name("bob", "Robert Müller")
	h.name("lm", "Łukasz Miller")
	h.name("wei", "王伟")
	for text, want := range map[string]string{
		"": "ann zoe lm bob wei", "LLER": "lm bob", "muller rob": "bob", "@bob": "bob", "lukasz": "lm", "伟": "wei", "gone": "", "rob luk": "",
	} {
		h.finds("tea", text, want)
	}
	for _, stranger := range []chat.UserID{"eve", "gone"} {
		if _, err := h.FindMembers(t.Context(), account.MemberSearch{Conv: "tea", Asker: stranger, Limit: 1}); chat.CodeOf(err) != chat.NotFound {
			t.Errorf("%s lists the members: %v, want not_found", stranger, err)
		}
	}
}

func TestFindMembersOfAFullChannel(t *testing.T) {
	h := open(t, account.Open)
	h.apply(conv.Create{Conv: "all", Kind: chat.Channel, Creator: "ann", Device: "d", ClientID: newID()})
	crowd := make([]chat.Change, chat.ChannelMembersMax-1)
	for i := range crowd {
		crowd[i] = chat.Change{User: chat.UserID(fmt.Sprintf("u%04d", i)), Role: chat.Reader}
	}
	for some := range slices.Chunk(crowd, chat.MembersPerCommand) {
		h.apply(conv.ChangeMembers{Conv: "all", Actor: "ann", Device: "d", ClientID: newID(), Changes: some})
	}
	h.name("u9998", "Last Person")
	if page := h.memberPage(account.MemberSearch{Conv: "all", Limit: 1}); page.Matches != chat.ChannelMembersMax || page.Count != page.Matches {
		t.Errorf("FindMembers lists %d of %d", page.Matches, page.Count)
	}
	h.finds("all", "pers", "u9998")
	h.name("u5000", "Another Person") // as through another node
	h.wait(time.Minute)
	h.finds("all", "pers", "u5000 u9998")
}

func TestInCommon(t *testing.T) {
	h := open(t, account.Open)
	for id, others := range map[chat.ConvID][]chat.UserID{"large": {"bob", "cas"}, "small": {"bob"}, "other": {"cas"}, "left": {"bob"}, "deleted": {"bob"}} {
		c := conv.Create{Conv: id, Kind: chat.Group, Creator: "ann", Device: "d", ClientID: newID()}
		for _, u := range others {
			c.Members = append(c.Members, chat.Change{User: u, Role: chat.Writer})
		}
		h.apply(c)
	}
	h.apply(conv.Create{Conv: "d~ann~bob", Kind: chat.Direct, Creator: "ann", Device: "d", ClientID: newID(), Members: []chat.Change{{User: "bob"}}})
	h.apply(conv.ChangeMembers{Conv: "left", Actor: "bob", Device: "d", ClientID: newID(), Changes: []chat.Change{{User: "bob"}}})
	h.apply(conv.Delete{Conv: "deleted", Actor: "ann", Device: "d", ClientID: newID()})
	for _, pair := range [][2]chat.UserID{{"ann", "bob"}, {"bob", "ann"}} {
		got, err := h.InCommon(t.Context(), pair[0], pair[1])
		if err != nil || len(got) != 2 || got[0].Conv != "small" || got[1].Conv != "large" {
			t.Errorf("InCommon%v = %+v, %v, want small and large", pair, got, err)
		}
	}
}
