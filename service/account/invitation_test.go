package account_test

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/shard/router"
)

func newID() (id chat.ClientID) {
	_, _ = rand.Read(id[:])
	id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80
	return id
}

// apply puts a command of a conversation into the log.
func (h *house) apply(c fsm.Command) {
	h.t.Helper()
	h.store.Propose("", fsm.Encode(nil, c), time.Time{}, func(r fsm.Result, err error) {
		if err != nil || r.Refused() {
			h.t.Fatalf("%+v: %+v, %v", c, r, err)
		}
	})
}

// invite has a user make a group and a link to it that holds for an hour.
func (h *house) invite(id chat.ConvID, by chat.UserID, uses, membersMax uint32) account.Link {
	h.t.Helper()
	link := account.Link{Conv: id, Code: rand.Text()}
	h.apply(conv.Create{Conv: id, Kind: chat.Group, Title: "Tea", Creator: by, Device: "d", ClientID: newID(), MembersMax: membersMax})
	h.apply(conv.Invite{
		Conv: id, Actor: by, Hash: sha256.Sum256([]byte(link.Code)), Role: chat.Writer, ExpiresMS: h.now().Add(time.Hour).UnixMilli(), Uses: uses,
	})
	return link
}

// invitation returns an invitation from an operator who has the auth secret.
func (h *house) invitation(ttl time.Duration) string {
	h.t.Helper()
	text, err := h.Invitation(h.t.Context(), auth.Principal{}, ttl, false)
	h.expect(chat.OK, err)
	return text
}

func (h *house) joinBy(link account.Link, name string, request chat.ClientID, want chat.Code) account.Grant {
	h.t.Helper()
	r := account.Registration{Name: name, Password: password, Join: link, Request: request}
	g, err := h.Register(h.t.Context(), r, account.Device{Address: "a"})
	if chat.CodeOf(err) != want {
		h.t.Fatalf("%s registers by a link to %s: %v, want %q", name, link.Conv, err, want)
	}
	return g
}

func TestLinkMakesAccountAndJoins(t *testing.T) {
	h := open(t, account.Invite)
	h.apply(user.Register{User: "ann", Password: "phc"})
	link, request := h.invite("tea", "ann", 1, 0), newID()
	h.joinBy(account.Link{Conv: "tea", Code: "a guess"}, "bob", newID(), chat.NotFound)
	h.joinBy(link, "ann", newID(), chat.Exists) // which does not use the link up
	if g := h.joinBy(link, "bob", request, chat.OK); g.Joined != "tea" {
		t.Errorf("bob has joined %q, want tea", g.Joined)
	}
	if g := h.joinBy(link, "bob", request, chat.OK); g.Joined != "tea" {
		t.Errorf("the retry of a registration that has used the link up has joined %q, want tea", g.Joined)
	}
	h.joinBy(link, "cas", newID(), chat.NotFound)
	if o, err := h.Offer(t.Context(), link, "a"); err != nil || !o.Ended || o.By != "ann" || o.Members != 2 {
		t.Errorf("Offer = %+v, %v, want an ended one of ann, to a group of two", o, err)
	}
	h.joinBy(h.invite("full", "ann", 5, 1), "cas", newID(), chat.MemberLimit)
	late := h.invite("late", "ann", 5, 0)
	h.wait(time.Hour)
	h.joinBy(late, "cas", newID(), chat.NotFound)
}

// Accounts whose joining is still on its way count, as those of people who register at the same moment do.
func TestLinkMakesNoMoreAccountsThanItHasUses(t *testing.T) {
	h := open(t, account.Invite)
	h.apply(user.Register{User: "ann", Password: "phc"})
	link := h.invite("tea", "ann", 2, 0)
	h.store.Lose(fsm.TagAccept)
	for _, name := range []string{"bob", "cas"} {
		if g := h.joinBy(link, name, newID(), chat.OK); g.Joined != "" || g.Token == "" {
			t.Errorf("%s got %+v, want a session and no conversation", name, g)
		}
	}
	h.joinBy(link, "dan", newID(), chat.Forbidden)
}

// overtaken runs other just before the first command that makes an account.
type overtaken struct {
	account.Store
	other func()
}

func (o *overtaken) Propose(key string, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	if tag, _, _ := fsm.Split(cmd); tag == fsm.TagRegister && o.other != nil {
		other := o.other
		o.other = nil
		other()
	}
	o.Store.Propose(key, cmd, deadline, done)
}

// The loser of two registrations of one name gets their invitation back, unless the winner has used the same one.
func TestTwoRegistrationsOfOneName(t *testing.T) {
	for same, want := range map[bool]chat.Code{true: chat.Forbidden, false: chat.OK} {
		store := new(overtaken)
		h := open(t, account.Invite, func(d *account.Deps) { store.Store, d.Store = d.Store, store })
		try := func(name, invitation string, want chat.Code) {
			t.Helper()
			r := account.Registration{Name: name, Password: password, Invitation: invitation}
			if _, err := h.Register(t.Context(), r, account.Device{Address: "a"}); chat.CodeOf(err) != want {
				t.Errorf("with the same invitation: %v; %s gets %v, want %q", same, name, err, want)
			}
		}
		losers, winners := h.invitation(time.Hour), h.invitation(time.Hour)
		if same {
			winners = losers
		}
		store.other = func() { try("bob", winners, chat.OK) }
		try("bob", losers, chat.Exists)
		try("cas", losers, want)
	}
}

func TestWhoseLinksMakeAccounts(t *testing.T) {
	for _, tt := range []struct {
		registration, inviters string
		by                     chat.UserID
		want                   bool
	}{
		{account.Invite, account.Members, "member", true},
		{account.Invite, account.Members, "disabled", false},
		{account.Invite, account.Members, "1017", false},
		{account.Invite, account.Members, "shop:1017", false},
		{account.Invite, account.Members, "corp:1017", true},
		{account.Invite, account.Everyone, "1017", true},
		{account.Invite, account.Everyone, "disabled", false},
		{account.Invite, account.Admins, "member", false},
		{account.Invite, account.Admins, "root", true},
		{account.Open, account.Admins, "member", true},
		{account.Closed, account.Members, "root", false},
	} {
		t.Run(fmt.Sprint(tt), func(t *testing.T) {
			h := open(t, tt.registration, func(d *account.Deps) { d.Inviters, d.Issuers = tt.inviters, []string{"corp:"} })
			for _, name := range []string{"root", "member", "disabled"} { // the first is the administrator
				if _, err := h.Add(t.Context(), name, "", nil); err != nil {
					t.Fatal(err)
				}
				h.apply(user.ChangeAccount{User: chat.UserID(name), Password: "phc"})
			}
			link := h.invite("tea", tt.by, 1, 0)
			if err := h.Disable(t.Context(), "disabled", true); err != nil {
				t.Fatal(err)
			}
			ended := tt.by == "disabled"
			if o, err := h.Offer(t.Context(), link, "a"); err != nil || o.Ended != ended || o.Registers != tt.want {
				t.Errorf("Offer = %+v, %v, want Registers %v", o, err, tt.want)
			}
			if ended {
				h.joinBy(link, "bob", newID(), chat.NotFound)
			} else if !tt.want {
				h.joinBy(link, "bob", newID(), chat.Forbidden)
			}
		})
	}
}

func TestGuessingCodesIsLimitedByAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, account.Invite)
		link, guesses := h.invite("tea", "ann", 1, 0), 0
		for ; guesses < 100; guesses++ {
			if _, err := h.Offer(t.Context(), account.Link{Conv: "tea", Code: "a guess"}, "eve"); chat.CodeOf(err) != chat.NotFound {
				break
			}
		}
		if _, err := h.Offer(t.Context(), link, "eve"); guesses != 30 || chat.CodeOf(err) != chat.RateLimited {
			t.Errorf("after %d guesses: %v, want rate_limited after 30", guesses, err)
		}
		if _, err := h.Offer(t.Context(), link, "bob"); err != nil {
			t.Errorf("another address: %v", err)
		}
	})
}

func TestFirstPassword(t *testing.T) {
	h := open(t, account.Closed)
	if _, err := h.Add(t.Context(), "ann", "", nil); err != nil {
		t.Fatal(err)
	}
	if err := h.ChangePassword(t.Context(), auth.Principal{User: "ann"}, "", password, "a"); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("a first password by a token of another service: %v, want forbidden", err)
	}
	ticket, err := h.Ticket(t.Context(), "ann", time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	g, err := h.UseTicket(t.Context(), account.Use{Ticket: ticket}, account.Device{})
	if err != nil {
		t.Fatal(err)
	}
	ann := h.holds("after the link", g.Token, chat.OK)
	for _, want := range []chat.Code{chat.OK, chat.Forbidden} {
		if has, err := h.HasPassword(t.Context(), "ann"); err != nil || has != (want != chat.OK) {
			t.Errorf("HasPassword = %v, %v", has, err)
		}
		if err := h.ChangePassword(t.Context(), ann, "", password, "a"); chat.CodeOf(err) != want {
			t.Errorf("a new password without the present one: %v, want %q", err, want)
		}
	}
}

func TestInvitationsOfAWrongClockRegisterNobody(t *testing.T) {
	h := open(t, account.Invite)
	link, postdated := h.invite("tea", "ann", 1, 0), h.invitation(time.Hour)
	h.wait(-730 * 24 * time.Hour)
	for invitation, want := range map[string]chat.Code{postdated: chat.Forbidden, h.invitation(account.InvitationLifeMax): chat.OK} {
		r := account.Registration{Name: strings.ToLower(rand.Text()), Password: password, Invitation: invitation}
		if _, err := h.Register(t.Context(), r, account.Device{Address: "a"}); chat.CodeOf(err) != want {
			t.Errorf("Register: %v, want %q", err, want)
		}
	}
	h.joinBy(link, "bob", newID(), chat.NotFound)
}

func TestRetriedInvitationIsMailedOnce(t *testing.T) {
	m := openMailing(t)
	ctx := router.WithKey(t.Context(), late.Key{Caller: "root", ID: chat.ClientID{1}})
	for _, to := range []string{"bob@example.org", "bob@example.org", "cy@example.org"} {
		m.want(chat.OK, m.MailInvitation(ctx, auth.Principal{User: "root"}, time.Hour, false, account.MailRequest{To: to}))
	}
	for _, name := range []string{"bob", "cy"} {
		m.nextLink(name + "@example.org")
	}
	if sent := strings.Count(strings.Join(m.smtp.Commands(), "\n"), "RCPT"); sent != 2 {
		t.Errorf("%d emails were sent, want one for each recipient", sent)
	}
}
