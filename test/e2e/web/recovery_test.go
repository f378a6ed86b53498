//go:build e2e

package web

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/mailpit"
	"github.com/chatnode/chatnode/web/locales"
)

// mailWalk follows the links in the emails about accounts.
type mailWalk struct {
	*walk
	smtp *mailpit.Server
}

const mailedSite = "https://chat.example.org"

// link waits for an email in the walk's language, and returns the path of its link.
func (w mailWalk) link(t *testing.T, to string) string {
	t.Helper()
	m := w.smtp.Next(t, to)
	path, public := strings.CutPrefix(m.Links[0], mailedSite)
	if !public || !strings.HasPrefix(path, "/#") || m.Header.Get("Content-Language") != w.catalog.Tag.String() {
		t.Fatalf("the email has the wrong link or language: %s", m.Raw)
	}
	return path
}

func TestEmailedLinks(t *testing.T) {
	t.Parallel()
	for language, size := range map[string]window{"en": laptop(), "ar": phone()} {
		t.Run(language, func(t *testing.T) {
			smtp, catalogs := mailpit.Start(t), shippedCatalogs(t)
			c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: smtp.Flags(mailedSite)})
			w := mailWalk{&walk{
				cluster: c, url: c.Nodes[0].URL(), window: size, catalog: catalogs[language], english: catalogs[locales.Source], reported: map[finding]bool{},
			}, smtp}
			operate := func(args ...string) {
				if _, errs, code := clustertest.Run(t, append(args, "--addr", w.url, "--auth-secret-file", c.SecretFile())...); code != 0 {
					t.Fatal(errs)
				}
			}
			operate("user", "invite", "--email", "ann+chat@example.org", "--locale", language)
			ann, other := w.open(t, w.link(t, "ann+chat@example.org")), w.open(t, "/")
			ann.see("#email")
			ann.submitCredentials("ann", "correct horse", ".app")
			operate("user", "admin", "ann")
			operate("user", "add", "ann", "--adopt") // so that the test can sign her tokens
			w.resetPassword(ann, other)
			w.addAddress(other, ann)
			other.leaveAccount()
			w.invite(ann, other)
		})
	}
}

func (s screen) submitCredentials(user, password, appears string) {
	s.t.Helper()
	s.fill("#user", user)
	s.fill("#password", password)
	s.show(".btn.main", appears)
}

func (s screen) leaveAccount() {
	s.t.Helper()
	s.load("/#settings")
	s.tap("common.signOut", "dialog .btn.main")
	call[bool](s.person, "keepsNothing")
}

// resetPassword relies on the address that the invitation verified. It signs `first` out and `second` in.
func (w mailWalk) resetPassword(first, second screen) {
	second.see("address.forgot")
	second.show("address.forgot", "address.sendLink")
	second.fill("#email", "Ann+chat@example.org")
	second.show("address.sendLink", "address.resetHelp")
	link := w.link(first.t, "ann+chat@example.org")
	for _, s := range []screen{first, second} { // loading the page, signed in or not, leaves the link valid
		s.load(link)
		run[bool](s.person, `person.until(() => person.find("#user")?.value === "ann")`)
	}
	first.load("/#settings")
	first.see(".app")
	second.see("auth.saveAndSignIn")
	second.fill("#password", "battery staple")
	second.show("auth.saveAndSignIn", ".app")
	first.see("app.sessionExpired")
	first.load(link)
	first.see("auth.resetLinkExpired")
}

// addAddress requests a link despite failures of the mail server, and opens it on a device that is signed out.
func (w mailWalk) addAddress(s, signedOut screen) {
	s.load("/#settings/email")
	s.tap("address.add")
	s.fill("#email", "ann.lee@example.org")
	s.fill("#password", "correct horse")
	s.show("address.sendLink", "error.wrongPassword")
	s.fill("#password", "battery staple")
	w.smtp.Fail(s.t, "Recipient", 451)
	s.show("address.sendLink", "error.emailFailed")
	w.smtp.Recover(s.t)
	s.closeDialog()
	s.tap("address.resend")
	s.fill("#password", "battery staple")
	s.show("address.sendLink", "address.linkSent")
	link := w.link(s.t, "ann.lee@example.org")
	signedOut.load(link)
	signedOut.see("address.signInToVerify")
	signedOut.submitCredentials("ann", "battery staple", "address.verifyQuestion")
	signedOut.show("address.verify", "address.nowVerified")
	s.load(link)
	s.see("error.linkExpired")
	s.load("/#settings/email")
	s.see("address.primary")
	s.show(".cards li:first-child .tool", "address.removeEffect")
	s.tap("dialog .stop")
	run[bool](s.person, `person.until(() => document.querySelectorAll(".cards li").length === 1)`)
}

func (w mailWalk) invite(ann, guest screen) {
	t := ann.t
	sdk := program(t, w.cluster, "ann")
	defer func() { _ = sdk.Close() }()
	if _, err := sdk.Create(t.Context(), client.Conversation{Conv: "tea", Title: "Tea"}); err != nil {
		t.Fatal(err)
	}
	ann.load("/c/tea/info")
	ann.tap("invitations.title")
	ann.fill("#email", "bob@example.net") // the mail server rejects this domain
	ann.show("address.sendInvitation", "error.emailInvalid")
	ann.fill("#email", "bob@example.org")
	ann.show("address.sendInvitation", "dialog .note[role=status]")
	if n := run[int](ann.person, `document.querySelectorAll("dialog .records li").length`); n != 1 {
		t.Errorf("%d invite links are active, want only the one that was sent", n)
	}
	guest.load(w.link(t, "bob@example.org"))
	guest.fill("#email", "robert@example.org") // the invitation does not vouch for another address
	guest.submitCredentials("bob", "correct horse", ".app.inside")
	link := w.link(t, "robert@example.org")
	ann.load(link)
	ann.see("dialog .btn:only-child") // another account can only close the dialog
	guest.load(link)
	guest.show("address.verify", "address.nowVerified")

	ann.load("/console/people")
	ann.tap("consoleUsers.inviteAction")
	ann.fill("#email", "cas@example.org")
	ann.show("address.sendInvitation", "address.invited")
	w.link(t, "cas@example.org")
	if log := w.cluster.Nodes[0].Log(); strings.Contains(log, "@example.") {
		t.Errorf("the log contains an address:\n%s", log)
	}
}

func TestPasswordLinkShowsTheUsername(t *testing.T) {
	t.Parallel()
	c, english := clustertest.Start(t, clustertest.Config{Groups: 1}), shippedCatalogs(t)[locales.Source]
	w := &walk{cluster: c, url: c.Nodes[0].URL(), window: laptop(), catalog: english, english: english, reported: map[finding]bool{}}
	link, _, _ := clustertest.Run(t, "user", "add", "ann-2", "--link", "--addr", w.url, "--auth-secret-file", c.SecretFile())
	_, ticket, _ := strings.Cut(strings.TrimSpace(link), "#reset=")
	s := w.open(t, "/#reset="+ticket)
	s.see("#user")
	s.shot("password link")
	if got := call[string](s.person, "filled", "#user"); got != "ann-2" {
		t.Errorf("the page shows the username %q", got)
	}
}
