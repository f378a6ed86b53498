package account_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/service/email/emailtest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

const annAddress = "ann+chat@example.org"

// mailing is a service that sends email to a real SMTP server. The user ann has an account.
type mailing struct {
	*house
	smtp *emailtest.Server
	deps account.Deps
	ann  account.Grant
	stop func()
}

func openMailing(t *testing.T) *mailing {
	t.Helper()
	m := &mailing{smtp: emailtest.Start(t, emailtest.Options{})}
	m.house = open(t, account.Open, func(d *account.Deps) { d.Mailer = m.smtp.Mailer(t); m.deps = *d })
	m.start()
	m.ann = m.register("ann")
	return m
}

// start runs the service's background jobs, until the test ends or calls stop.
func (m *mailing) start() {
	var wg sync.WaitGroup
	ctx, cancel := context.WithCancel(m.t.Context())
	service := m.Service
	wg.Go(func() { service.SendQueued(ctx) })
	m.stop = func() { cancel(); wg.Wait() }
	m.t.Cleanup(m.stop)
}

// sendQueued makes the service the leader that sends the outboxes.
func (m *mailing) sendQueued() {
	host := leaderjob.Host{Level: m.store.Level, Led: func() []shard.GroupID { return []shard.GroupID{1} }, View: m.store.View, Logger: m.deps.Log}
	job := m.OutboxJob(host)
	job.Interval = 10 * time.Millisecond
	var wg sync.WaitGroup
	wg.Go(func() { host.Run(m.t.Context(), job) })
	m.t.Cleanup(wg.Wait)
}

func (m *mailing) want(code chat.Code, err error) {
	m.t.Helper()
	if chat.CodeOf(err) != code {
		m.t.Fatalf("got %v, want %q", err, code)
	}
}

func (m *mailing) apply(c fsm.Command) error {
	done := make(chan error, 1)
	m.store.Propose("", fsm.Encode(nil, c), time.Time{}, func(r fsm.Result, _ error) { done <- r.Err("test") })
	return <-done
}

func (m *mailing) nextLink(to string) string { return m.smtp.Next(m.t, to).Links[0] }

func (m *mailing) request(u chat.UserID, to string) error {
	return m.RequestVerification(m.t.Context(), auth.Principal{User: u, Epoch: 1}, password, account.MailRequest{To: to})
}

func (m *mailing) confirm(u chat.UserID, link string) error {
	_, err := m.ConfirmAddress(m.t.Context(), u, link)
	return err
}

func (m *mailing) reset(link string, request byte) error {
	_, err := m.UseTicket(m.t.Context(), account.Use{Ticket: link, Password: "a new password", Request: chat.ClientID{15: request}}, account.Device{})
	return err
}

func (m *mailing) wantAddresses(u chat.UserID, want string) {
	m.t.Helper()
	if list, err := m.AddressList(m.t.Context(), u); err != nil || fmt.Sprint(list.Addresses) != want {
		m.t.Fatalf("%s has %v, %v, want %s", u, list.Addresses, err, want)
	}
}

func TestOwnerVerifiesAnAddressThatAnotherUserTyped(t *testing.T) {
	m := openMailing(t)
	m.register("eve")
	var forEve string
	for range 3 {
		m.want(chat.OK, m.request("eve", annAddress))
		forEve = m.nextLink(annAddress)
	}
	m.want(chat.RateLimited, m.request("eve", annAddress))
	m.want(chat.NotFound, m.MailPasswordLink(t.Context(), annAddress, ""))
	m.want(chat.Forbidden, m.confirm("ann", forEve))

	m.want(chat.OK, m.request("ann", strings.ToUpper(annAddress)))
	m.want(chat.OK, m.request("ann", annAddress))
	first := m.nextLink(annAddress)
	m.want(chat.Unauthenticated, m.reset(strings.Replace(first, "cnv_", "cnp_", 1), 1))
	m.want(chat.OK, m.confirm("ann", first))
	m.want(chat.NotFound, m.confirm("ann", first))
	m.want(chat.NotFound, m.confirm("eve", forEve))
	m.want(chat.Exists, m.VouchAddress(t.Context(), "eve", annAddress))
	m.wantAddresses("ann", "[{"+annAddress+" true true false}]")
	m.want(chat.OK, m.store.Verify())
}

func TestVerifiedAddressIsToldOfChanges(t *testing.T) {
	m := openMailing(t)
	m.sendQueued()
	told := func(want string) {
		t.Helper()
		if got := m.smtp.Next(t, annAddress).Text; !strings.Contains(got, want) {
			t.Errorf("the alert lacks %q:\n%s", want, got)
		}
	}
	for _, address := range []string{annAddress, "other@example.org"} {
		m.want(chat.OK, m.request("ann", address))
		m.want(chat.OK, m.confirm("ann", m.nextLink(address)))
	}
	told("other@example.org was added")
	m.want(chat.OK, m.RemoveAddress(t.Context(), "ann", strings.ToUpper(annAddress)))
	told("was removed")
}

func TestProviderDoesNotVouchForAddress(t *testing.T) {
	m := openMailing(t)
	provision := func(address string, unverified bool, want string) {
		t.Helper()
		m.want(chat.OK, m.Provision(t.Context(), "corp:sue", account.ExternalProfile{Address: address, Unverified: unverified}))
		m.wantAddresses("corp:sue", want)
	}
	m.want(chat.OK, m.VouchAddress(t.Context(), "ann", annAddress))
	provision(annAddress, true, "[]")

	provision("a@example.org", true, "[{a@example.org false false true}]")
	m.want(chat.Exists, m.VouchAddress(t.Context(), "ann", "a@example.org"))
	m.want(chat.OK, m.request("corp:sue", "a@example.org"))
	m.want(chat.OK, m.confirm("corp:sue", m.nextLink("a@example.org")))
	provision("a@example.org", true, "[{a@example.org true true true}]")

	// SCIM vouches for the address, after or before a sign-in.
	provision("b@example.org", true, "[{b@example.org false false true}]")
	provision("b@example.org", false, "[{b@example.org true true true}]")
	provision("c@example.org", false, "[{c@example.org true true true}]")
	provision("c@example.org", true, "[{c@example.org true true true}]")
	m.want(chat.OK, m.store.Verify())
}

func TestWeakCredentialsCannotVerify(t *testing.T) {
	m := openMailing(t)
	m.want(chat.OK, m.apply(user.Register{User: "customer"}))
	m.want(chat.OK, m.apply(user.Register{User: "bot", Flags: user.Bot}))
	for _, who := range []auth.Principal{{User: "ann", Epoch: 1}, {User: "ann"}, {User: "customer"}, {User: "bot", Epoch: 1, Key: true}} {
		m.want(chat.Forbidden, m.RequestVerification(t.Context(), who, "", account.MailRequest{To: annAddress}))
		m.wantAddresses(who.User, "[]")
	}
}

func TestChangesInvalidateEmailedLinks(t *testing.T) {
	for name, tt := range map[string]struct {
		change  func(*mailing) error
		reset   chat.Code // of the earlier password link
		confirm chat.Code // of the earlier verification link; the API also rejects the tokens of a disabled user
		again   chat.Code // of a new password link
	}{
		"an hour":  {func(m *mailing) error { m.wait(61 * time.Minute); return nil }, chat.Unauthenticated, chat.OK, chat.OK},
		"a day":    {func(m *mailing) error { m.wait(25 * time.Hour); return nil }, chat.Unauthenticated, chat.NotFound, chat.OK},
		"password": {func(m *mailing) error { return m.Reset(m.t.Context(), "ann", password) }, chat.Unauthenticated, chat.NotFound, chat.NotFound},
		"deleted":  {func(m *mailing) error { return m.Delete(m.t.Context(), "ann") }, chat.NotFound, chat.NotFound, chat.NotFound},
		"disabled": {func(m *mailing) error {
			return m.apply(user.ChangeAccount{User: "ann", Mask: user.Disabled, Flags: user.Disabled})
		}, chat.Forbidden, chat.OK, chat.NotFound},
		"provisioned": {func(m *mailing) error {
			return m.Provision(m.t.Context(), "ann", account.ExternalProfile{Address: annAddress})
		}, chat.Unauthenticated, chat.OK, chat.NotFound},
		"passwords off": {func(m *mailing) error {
			m.deps.NoPasswords = true
			m.Service = account.New(m.deps)
			return nil
		}, chat.Unauthenticated, chat.OK, chat.NotFound},
		"removed and added again": {func(m *mailing) error {
			m.want(chat.OK, m.RemoveHandle(m.t.Context(), "ann", annAddress))
			m.want(chat.OK, m.RemoveHandle(m.t.Context(), "ann", "work@example.org"))
			m.want(chat.OK, m.request("ann", "work@example.org"))
			return m.VouchAddress(m.t.Context(), "ann", annAddress)
		}, chat.Unauthenticated, chat.NotFound, chat.OK},
	} {
		t.Run(name, func(t *testing.T) {
			m := openMailing(t)
			m.want(chat.OK, m.VouchAddress(t.Context(), "ann", annAddress))
			m.want(chat.OK, m.MailPasswordLink(t.Context(), annAddress, ""))
			m.want(chat.OK, m.request("ann", "work@example.org"))
			m.want(chat.OK, tt.change(m))
			link := m.nextLink(annAddress)
			_, _, err := m.DescribeLink(t.Context(), link)
			m.want(chat.NotFound, err)
			m.want(tt.reset, m.reset(link, 1))
			m.want(tt.confirm, m.confirm("ann", m.nextLink("work@example.org")))
			m.want(tt.again, m.MailPasswordLink(t.Context(), annAddress, ""))
		})
	}
}

func TestExpiredPasswordLinkSaysSo(t *testing.T) {
	m := openMailing(t)
	m.want(chat.OK, m.VouchAddress(t.Context(), "ann", annAddress))
	m.want(chat.OK, m.MailPasswordLink(t.Context(), annAddress, ""))
	m.wait(61 * time.Minute)
	link := m.nextLink(annAddress)
	for link, want := range map[string]string{link: "has expired", link[:len(link)-4]: "copied all of it"} {
		if err := m.reset(link, 1); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestResetCancelsVerifications(t *testing.T) {
	const other = "other@example.org"
	for name, tt := range map[string]struct {
		change func(m *mailing, ticket string) error
		kept   []string
	}{
		"administrator's password": {func(m *mailing, _ string) error { return m.Reset(m.t.Context(), "ann", "a new password") }, nil},
		"administrator's link":     {func(m *mailing, ticket string) error { return m.reset(ticket, 1) }, nil},
		"emailed link": {func(m *mailing, _ string) error {
			m.want(chat.OK, m.MailPasswordLink(m.t.Context(), annAddress, ""))
			return m.reset(m.nextLink(annAddress), 1)
		}, []string{annAddress}},
		"own change": {func(m *mailing, _ string) error {
			return m.ChangePassword(m.t.Context(), auth.Principal{User: "ann", Epoch: 1}, password, "a new password", "")
		}, []string{annAddress, other}},
	} {
		t.Run(name, func(t *testing.T) {
			m := openMailing(t)
			m.want(chat.OK, m.VouchAddress(t.Context(), "ann", annAddress))
			ticket, err := m.Ticket(t.Context(), "ann", time.Hour)
			m.want(chat.OK, err)
			m.want(chat.OK, m.VouchAddress(t.Context(), "ann", other)) // the old password works until the link is used
			m.want(chat.OK, tt.change(m, ticket))
			if got, err := m.SelfVerified(t.Context(), "ann"); err != nil || !slices.Equal(got, tt.kept) {
				t.Errorf("verified: %v, %v, want %v", got, err, tt.kept)
			}
			if err := m.MailPasswordLink(t.Context(), other, ""); (err == nil) != slices.Contains(tt.kept, other) {
				t.Errorf("a password link for the other address: %v", err)
			}
			m.want(chat.OK, m.store.Verify())
		})
	}
}

func TestResetRequestsRevealNothingAndAreLimited(t *testing.T) {
	m := openMailing(t)
	m.want(chat.OK, m.VouchAddress(t.Context(), "ann", annAddress))
	m.want(chat.OK, m.apply(user.SetSetting{User: "ann", Name: user.LanguageSetting, Value: []byte(`"de-AT"`)}))
	index := m.store.Index()
	m.sendQueued()
	var mails []emailtest.Mail
	for _, to := range []string{"nobody@example.org", annAddress} {
		r := account.MailRequest{To: to, Client: to, Locale: "zh"}
		for i := range 20 {
			m.want(chat.OK, m.RequestReset(t.Context(), r))
			if to == annAddress && i < 3 {
				mails = append(mails, m.smtp.Next(t, annAddress))
			}
		}
		m.want(chat.RateLimited, account.New(m.deps).RequestReset(t.Context(), r)) // another process
	}
	first, second, third := mails[0].Links[0], mails[1].Links[0], mails[2]
	if m.store.Index() > index+6 || !strings.Contains(third.Text, "dein Konto ann") { // each email enters and leaves the outbox
		t.Fatalf("the log grew from %d to %d, and the email is %s", index, m.store.Index(), third.Text)
	}
	_, err := m.UseTicket(t.Context(), account.Use{Ticket: first}, account.Device{})
	m.want(chat.Invalid, err)
	m.holds("the session before the reset", m.ann.Token, chat.OK)
	m.want(chat.OK, m.reset(first, 1))
	m.want(chat.OK, m.reset(first, 1)) // a retry
	m.want(chat.Unauthenticated, m.reset(first, 2))
	m.want(chat.Unauthenticated, m.reset(second, 3))
	m.holds("the session after the reset", m.ann.Token, chat.Unauthenticated)
	isAlert := func(mail emailtest.Mail) bool { return strings.Contains(mail.Text, "wurde geändert") }
	if next := m.smtp.Next(t, annAddress); !isAlert(next) {
		t.Errorf("the email after the reset is %s", next.Text)
	}
	if n := len(slices.DeleteFunc(slices.Clone(m.smtp.Mail()), isAlert)); n != 3 {
		t.Errorf("%d other emails were sent, want 3", n)
	}
}

func TestMailFailures(t *testing.T) {
	require.Long(t)
	t.Parallel()
	m := openMailing(t)
	m.smtp.Refuse("typo@example.org", "550 5.1.1 No such user")
	m.smtp.Refuse(annAddress, "451 4.7.1 Try again later")
	m.want(chat.OK, m.apply(user.ImportAccount{User: "imported", Origin: "U1"}))
	m.want(chat.OK, m.VouchAddress(t.Context(), "imported", annAddress))
	m.sendQueued()
	m.want(chat.OK, m.RequestReset(t.Context(), account.MailRequest{To: annAddress}))
	wait.Until(t, "the first attempt", func() error {
		if commands := fmt.Sprint(m.smtp.Commands()); !strings.Contains(commands, annAddress) {
			return fmt.Errorf("the server received %s", commands)
		}
		return nil
	})
	m.want(chat.Invalid, m.request("ann", "typo@example.org"))
	m.want(chat.Invalid, m.request("ann", "a@example.org\r\nBcc: b@example.org"))
	m.want(chat.Unavailable, m.request("ann", annAddress))
	m.smtp.Refuse(annAddress, "")
	m.want(chat.OK, m.reset(m.nextLink(annAddress), 1))
}

func TestEmailedInvitations(t *testing.T) {
	m := openMailing(t)
	ann, link := auth.Principal{User: "ann", Epoch: 1}, account.Link{Conv: "tea", Code: "0123456789abcdef"}
	m.want(chat.OK, m.apply(fsmtest.Group("tea", "ann", chat.ClientID{1})))
	m.want(chat.OK, m.apply(conv.Invite{
		Conv: "tea", Actor: "ann", Hash: sha256.Sum256([]byte(link.Code)), Role: chat.Writer, ExpiresMS: m.now().Add(time.Hour).UnixMilli(), Uses: 1,
	}))
	m.want(chat.Forbidden, m.MailLink(t.Context(), auth.Principal{User: "eve", Epoch: 1}, link, account.MailRequest{To: annAddress}))
	for i := range 50 {
		m.want(chat.OK, m.MailLink(t.Context(), ann, link, account.MailRequest{To: fmt.Sprintf("p%d@example.org", i)}))
	}
	m.want(chat.RateLimited, m.MailLink(t.Context(), ann, link, account.MailRequest{To: annAddress}))

	params, err := url.ParseQuery(m.nextLink("p0@example.org"))
	m.want(chat.OK, err)
	register := func(name, address string, verified bool) {
		t.Helper()
		_, err := m.Register(t.Context(), account.Registration{Name: name, Password: password, Email: address, EmailProof: params.Get("proof")}, account.Device{})
		m.want(chat.OK, err)
		m.wantAddresses(chat.UserID(name), fmt.Sprint([]account.AddressStatus{{Address: address, Verified: verified, Primary: verified}}))
	}
	register("other", "p1@example.org", false)
	register("invited", params.Get("email"), true)
	m.want(chat.OK, m.RemoveHandle(t.Context(), "invited", "p0@example.org"))
	register("second", "p0@example.org", false)
}

// Addresses from below feature level 5 have no record of their verification.
func TestAddressesSurviveFinalization(t *testing.T) {
	m := openMailing(t)
	store := accounttest.NewAt(t, fsm.Level4)
	m.deps.Store = store
	m.Service = account.New(m.deps)
	must(t, store, user.Register{User: "bob"})
	m.want(chat.OK, m.AddHandle(t.Context(), "bob", "bob@example.org"))
	m.want(chat.OK, m.Provision(t.Context(), "corp:sue", account.ExternalProfile{Address: "sue@example.org"}))
	store.Finalize(t)
	m.wantAddresses("corp:sue", "[{sue@example.org true true true}]")
	m.wantAddresses("bob", "[{bob@example.org false false false}]")
	m.want(chat.Exists, m.VouchAddress(t.Context(), "bob", "sue@example.org"))
}
