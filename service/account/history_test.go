package account_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/wire/twofactor"
)

const historyRetention = 24 * time.Hour

var wrongPassword = account.Event{Name: account.SignInFailed, Method: account.ByPassword, Reason: string(chat.ReasonWrongCredentials)}

func fromAddress(ctx context.Context, address string) context.Context {
	return account.WithClient(ctx, account.Client{Address: address})
}

// keepHistory replaces the service with one that stores events, and returns its log.
func (p *protected) keepHistory(ctx context.Context) *strings.Builder {
	log := new(strings.Builder)
	p.deps.SignInRetention = historyRetention
	p.deps.Log = slog.New(slog.NewTextHandler(log, nil))
	p.Service = account.New(p.deps)
	go p.StoreFailures(ctx) // synctest waits for it
	return log
}

// history returns a user's events, oldest first.
func (p *protected) history(u chat.UserID) (lines []string) {
	synctest.Wait()
	events, err := p.SignInHistory(p.t.Context(), u)
	p.ok(err)
	for _, e := range slices.Backward(events) {
		lines = append(lines, strings.Join(strings.Fields(fmt.Sprintln(e.Event, e.Method, e.SecondFactor, e.Reason, e.Address, e.By)), " "))
	}
	return lines
}

func (p *protected) wantHistory(u chat.UserID, want ...string) {
	p.t.Helper()
	if got := p.history(u); !slices.Equal(got, want) {
		p.t.Errorf("the history of %s is\n%q, want\n%q", u, got, want)
	}
}

func TestHistoryRecordsEveryWayIn(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		log := p.keepHistory(ctx)
		ctx = fromAddress(ctx, "192.0.2.1")
		p.fails(chat.ReasonWrongCredentials, errorOf(p.Login(ctx, "typed-secret", "ann", account.Device{})))
		p.fails(chat.ReasonWrongCredentials, errorOf(p.Login(ctx, "ann", "typed-secret", account.Device{})))
		p.fails(chat.ReasonSecondFactorRequired, errorOf(p.Login(ctx, "ann", password, account.Device{})))
		p.fails(chat.ReasonWrongCode, errorOf(p.Login(ctx, "ann", password, withCode("aaaaa-aaaaa"))))
		synctest.Wait()
		laptop := withCode(p.code(0))
		laptop.ID = "laptop"
		laptop.Request = chat.ClientID{15: 1}
		for range 2 { // a retry
			p.ok(errorOf(p.Login(ctx, "ann", password, laptop)))
		}
		if all, _ := p.Sessions(ctx, "ann"); len(all) != 2 || all[0].Address != "192.0.2.1" || all[1].Address != "" {
			p.t.Errorf("the sessions are %+v, want only the laptop with an address", all)
		}
		p.ok(errorOf(p.ReplaceRecoveryCodes(ctx, p.ann)))
		p.ok(p.RemoveFactor(ctx, p.ann, p.appID))
		ticket, err := p.Ticket(account.WithClient(ctx, account.Client{Address: "192.0.2.2", Admin: "root"}), "ann", time.Minute)
		p.ok(err)
		p.ok(errorOf(p.UseTicket(ctx, account.Use{Ticket: ticket, Password: "a new password"}, account.Device{})))
		p.fails(chat.ReasonLinkExpired, errorOf(p.UseTicket(ctx, account.Use{Ticket: ticket}, account.Device{})))
		p.wantHistory("ann",
			"sign_in_failed password wrong_credentials 192.0.2.1", "sign_in_failed password wrong_code 192.0.2.1", "signed_in password totp 192.0.2.1",
			"recovery_codes_replaced 192.0.2.1", "factor_removed totp 192.0.2.1", "link_created 192.0.2.2 root",
			"password_changed link 192.0.2.1", "signed_in link 192.0.2.1", "sign_in_failed link link_expired 192.0.2.1")
		p.wantHistory("typed-secret")

		p.singleSignOn("corp:sue")
		p.store.Lose(fsm.TagRecordSignIn)
		p.singleSignOn("corp:sue") // succeeds although its event is lost
		p.wantHistory("corp:sue", "signed_in sso")
		if got := log.String(); strings.Contains(got, "typed-secret") || strings.Count(got, "wrong_credentials") != 2 || !strings.Contains(got, "failed to store") {
			p.t.Errorf("the log is\n%s", got)
		}
	})
}

func TestHistorySurvivesAFloodAndExpires(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		log := p.keepHistory(ctx)
		p.Record(ctx, "ann", account.Event{Name: account.SignedIn})
		before := p.store.Index()
		for i := range 2000 {
			p.Record(fromAddress(ctx, fmt.Sprintf("2001:db8:%x::1", i)), "ann", wrongPassword)
		}
		p.Record(ctx, "ann", account.Event{Name: account.SignInFailed, Method: account.ByPassword, Reason: string(chat.ReasonWrongCode)})
		synctest.Wait()
		lines, writes := strings.Count(log.String(), "sign_in_failed"), p.store.Index()-before
		if lines != 601 || writes != 21 || !strings.Contains(log.String(), "not_logged=1400") {
			p.t.Errorf("the flood caused %d lines and %d writes, want 601 and 21, and a count of the rest", lines, writes)
		}
		for range user.SignInsPerClassMax {
			time.Sleep(time.Minute)
			p.Record(ctx, "ann", wrongPassword)
		}
		guesses := slices.Repeat([]string{"sign_in_failed password wrong_credentials"}, user.SignInsPerClassMax)
		p.wantHistory("ann", append([]string{"signed_in", "sign_in_failed password wrong_code"}, guesses...)...)

		job := p.HistoryRetentionJob(leaderjob.Host{View: p.store.View, Propose: func(_ shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
			p.store.Propose("", cmd, time.Time{}, done)
		}})
		time.Sleep(historyRetention - 30*time.Second)
		p.ok(errorOf(job.Step(ctx, 1)))
		p.wantHistory("ann", guesses[0])
		time.Sleep(time.Minute)
		p.ok(errorOf(job.Step(ctx, 1)))
		p.wantHistory("ann")
		before = p.store.Index()
		p.ok(errorOf(job.Step(ctx, 1)))
		if p.store.Index() != before {
			p.t.Error("the job still finds work")
		}
	})
}

func TestFail2banFilter(t *testing.T) {
	filter, err := os.ReadFile("../../deploy/fail2ban/chatnode.conf")
	if err != nil {
		t.Fatal(err)
	}
	reasons := regexp.MustCompile(`reasons = (.*)`).FindSubmatch(filter)[1]
	patterns := strings.Join(regexp.MustCompile(`\^\[.*`).FindAllString(string(filter), -1), "|")
	failure := regexp.MustCompile(strings.NewReplacer("<ADDR>", `([0-9a-f.:]+)`, "%(reasons)s", string(reasons)).Replace(patterns))
	var out strings.Builder
	for _, format := range []string{"text", "json", "text"} {
		log, _ := obs.NewLogger(&out, obs.LogConfig{Level: "info", Format: format})
		h := open(t, account.Open, func(d *account.Deps) { d.Log = log.With("node", "n1") })
		h.Record(fromAddress(t.Context(), "192.0.2.1"), "", wrongPassword)
		forged := strings.ReplaceAll(out.String(), "192.0.2.1", "192.0.2.66")
		h.Record(fromAddress(t.Context(), "2001:db8::1"), chat.UserID(forged), wrongPassword)
		h.Record(fromAddress(t.Context(), "192.0.2.3"), chat.UserID(forged), account.Event{Name: account.SignedIn})
		log.Info("audit", "target", forged)
		m := &mailing{house: h}
		h.register("lin")
		m.link("lin")
		_, err := h.Login(fromAddress(t.Context(), "192.0.2.4"), "lin", password, account.Device{})
		m.want(chat.Unauthenticated, err)
	}
	var banned []string
	for line := range strings.Lines(out.String()) {
		if m := failure.FindStringSubmatch(line); m != nil {
			banned = append(banned, m[1]+m[2])
		}
	}
	if want := slices.Repeat([]string{"192.0.2.1", "2001:db8::1"}, 3); !slices.Equal(banned, want) {
		t.Errorf("the filter finds %q, want %q", banned, want)
	}
}

func TestOnlyBrowsersNeedARecentSignIn(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		inBrowser := account.WithClient(ctx, account.Client{Browser: true})
		g, err := p.Login(inBrowser, "ann", password, withCode(p.code(0)))
		p.ok(err)
		console := p.holds("the console", g.Token, chat.OK)
		p.ok(p.RequireRecent(inBrowser, console))
		time.Sleep(11 * time.Minute)
		p.fails(chat.ReasonRecentSignInRequired, p.RequireRecent(ctx, console)) // its token was copied to another program
		p.fails(chat.ReasonRecentSignInRequired, p.RequireRecent(inBrowser, p.ann))
		p.ok(p.RequireRecent(ctx, p.ann))
		p.ok(p.RequireRecent(inBrowser, auth.Principal{User: "operator", Admin: true}))
		p.ok(p.ConfirmSession(ctx, console, twofactor.Confirmation{Password: password, SecondFactor: &twofactor.Proof{Code: p.code(0)}}, ""))
		p.ok(p.RequireRecent(inBrowser, console))
		p.wantHistory("ann") // the retention period is 0
	})
}

func TestSecurityAlerts(t *testing.T) {
	m, ctx := openMailing(t), fromAddress(t.Context(), "192.0.2.1")
	m.sendQueued()
	wantAlert := func(text string) {
		t.Helper()
		if got := m.smtp.Next(t, annAddress).Text; !strings.Contains(got, text) || !strings.Contains(got, "192.0.2.1") {
			t.Errorf("the alert lacks %q or the address:\n%s", text, got)
		}
	}
	m.want(chat.OK, m.VouchAddress(ctx, "ann", annAddress))
	m.want(chat.OK, m.apply(user.ReplaceFactors{User: "ann", Factors: user.Factors{List: []user.Factor{{ID: "app", Key: []byte("key")}}}}))
	for range 2 {
		m.want(chat.Forbidden, errorOf(m.Login(ctx, "ann", password, withCode("aaaaa-aaaaa"))))
	}
	wantAlert("correct password")
	m.want(chat.OK, m.Reset(ctx, "ann", "a new password")) // this also cancels the verification of the address
	wantAlert("was changed")
}
