package account_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/shard/router"
)

// reads compares the texts that a user can read in a conversation, or why there are none.
func (h *house) reads(u chat.UserID, in chat.ConvID, want string) {
	h.t.Helper()
	page, err := router.Ask(h.t.Context(), h.store, reads.Query{Conv: in, User: u, Mode: reads.After})
	var texts []string
	for _, e := range page.Entries {
		if e.Type == chat.Message {
			texts = append(texts, e.Body.Text)
		}
	}
	got := fmt.Sprint(texts)
	if err != nil {
		got = string(chat.CodeOf(err))
	}
	if got != want {
		h.t.Errorf("%s reads %s in %s, want %s", u, got, in, want)
	}
}

// addsDan has ann give the name dan, which nobody has, all that a name can be given.
func (h *house) addsDan() {
	h.t.Helper()
	for _, in := range []chat.ConvID{"tea", "mistake"} {
		group := fsmtest.Group(in, "ann", newID(), chat.Change{User: "dan", Role: chat.Admin}, chat.Change{User: "staff:eve", Role: chat.Writer})
		group.Policy = chat.AllHistory
		h.apply(group)
		h.apply(conv.Append{Conv: in, Sender: "ann", Device: "d", ClientID: newID(), Text: "secret", Mentions: []chat.UserID{"dan"}})
	}
	h.apply(conv.ChangeMembers{Conv: "mistake", Actor: "ann", Device: "d", ClientID: newID(), Changes: []chat.Change{{User: "dan"}}})
	h.apply(conv.Append{Conv: "d~ann~dan", Sender: "ann", Device: "d", ClientID: newID(), Direct: "dan", Text: "secret"})
}

func TestWhoTakesANameInheritsNothing(t *testing.T) {
	h := open(t, account.Open)
	h.addsDan()
	h.store.Lose(fsm.TagVacate)
	if _, err := h.Register(t.Context(), account.Registration{Name: "dan", Password: password}, account.Device{Address: "a"}); err == nil {
		t.Fatal("dan has registered although the name has kept its conversations")
	}
	h.store.Lose(0)
	h.register("dan")
	h.apply(conv.Append{Conv: "d~ann~dan", Sender: "ann", Device: "d", ClientID: newID(), Text: "welcome"})
	h.reads("dan", "tea", "not_found")
	h.reads("dan", "mistake", "not_found")
	h.reads("dan", "d~ann~dan", "[welcome]")
	h.reads("ann", "d~ann~dan", "[secret welcome]")
	feed, err := router.Ask(t.Context(), h.store, reads.FeedQuery{User: "dan"})
	if err != nil || len(feed.Rows) != 1 || feed.Unread != 1 {
		t.Errorf("the feed of dan is %+v, %v, want one conversation with one message", feed, err)
	}
	if err := h.store.Verify(); err != nil {
		t.Error(err)
	}
}

func TestWhoIsVouchedForKeepsTheName(t *testing.T) {
	h := open(t, account.Open)
	h.addsDan()
	h.reads("dan", "tea", "[secret]") // as with a token
	if _, err := h.Add(t.Context(), "dan", password, nil); err != nil {
		t.Fatal(err)
	}
	h.reads("dan", "tea", "[secret]")
	h.reads("dan", "d~ann~dan", "[secret]")
}

func TestInvitedMembersAreShown(t *testing.T) {
	for registration, want := range map[string][]chat.UserID{account.Open: {"dan"}, account.Invite: {"dan"}, account.Closed: nil} {
		h := open(t, registration)
		h.name("ann", "Ann")
		h.addsDan()
		page, err := h.FindMembers(t.Context(), account.MemberSearch{Conv: "tea", Asker: "ann", Limit: 60})
		var got []chat.UserID
		for _, m := range page.Members {
			if m.Invited {
				got = append(got, m.User)
			}
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("with registration %s the invited are %v, %v, want %v", registration, got, err, want)
		}
	}
}

// TestVacateKeepsTheRowsRight draws histories in which a name is added, mentioned in threads, removed and vacated again and again.
func TestVacateKeepsTheRowsRight(t *testing.T) {
	require.Long(t)
	for seed := range uint64(20) {
		rng, h := rand.New(rand.NewPCG(seed, 0)), open(t, account.Open)
		h.addsDan()
		for range 80 {
			in := []chat.ConvID{"tea", "d~ann~dan"}[rng.IntN(2)]
			cmd := []fsm.Command{
				conv.ChangeMembers{Conv: in, Actor: "ann", Device: "d", ClientID: newID(), Changes: []chat.Change{{User: "dan", Role: chat.Role(rng.IntN(3))}}},
				conv.Append{Conv: in, Sender: "ann", Device: "d", ClientID: newID(), Text: "a", Target: 2, ThreadOnly: true, Mentions: []chat.UserID{"dan"}},
				conv.Append{Conv: in, Sender: "ann", Device: "d", ClientID: newID(), Text: "b"},
				conv.Vacate{Conv: in, User: "dan", Seq: chat.Seq(rng.IntN(60))},
			}[rng.IntN(4)]
			h.store.Propose("", fsm.Encode(nil, cmd), time.Time{}, func(_ fsm.Result, err error) {
				if err != nil {
					t.Fatalf("seed %d: %+v: %v", seed, cmd, err)
				}
			})
			if err := h.store.Verify(); err != nil {
				t.Fatalf("seed %d: after %+v: %v", seed, cmd, err)
			}
			if _, err := router.Ask(t.Context(), h.store, reads.FeedQuery{User: "dan"}); err != nil {
				t.Fatalf("seed %d: after %+v: %v", seed, cmd, err)
			}
		}
	}
}
