//go:build e2e

package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	longUser    = "bartholomew.featherstonehaugh"
	longSubject = "8f2c1b9e-54d1-4c0a-9f3e-7a6b5c4d3e2f-0123456789"
	longAddress = "bartholomew.featherstonehaugh.cholmondeley@international.example.org"
)

// openUsers opens the console's list of users on a phone, and returns the texts of its language.
func (m movingTeam) openUsers(language string) (*person, func(id string) string) {
	m.t.Helper()
	messages := shippedCatalogs(m.t)[language].Messages
	text := func(id string) string { return messages[id][""] }
	ops := openInLanguage(m.t, language, m.url+"/console/people", phone())
	call[bool](ops, "press", ".btn", text("consoleSignIn.useToken"))
	call[bool](ops, "fill", "#token", m.AdminToken(m.t))
	call[bool](ops, "press", ".btn.main")
	call[string](ops, "says", ".data", "")
	return ops, text
}

// manage opens the details of a user, and waits for a text in them.
func (p *person) manage(user, text string) {
	p.t.Helper()
	call[bool](p, "press", fmt.Sprintf(`.acts [aria-label*=%q]:not([aria-label*="staff:"])`, user))
	call[string](p, "says", "dialog[open]", text)
}

func (p *person) leaveDialog() {
	p.t.Helper()
	call[bool](p, "key", "dialog[open] .row .btn", "Escape")
	call[bool](p, "gone", "dialog[open]")
}

// TestConsoleExplainsLinks: an administrator has approved links that went wrong in different ways. The list shows which, and each user's
// details have the reason and a command, which repairs the link.
func TestConsoleExplainsLinks(t *testing.T) {
	t.Parallel()
	m := newMovingTeam(t, nil)
	m.approve("amy", "amy@example.org")
	m.arrive("amy", "amy@example.org", true)
	m.approve("ben", "ben@example.org")
	m.approve(longUser, longAddress)
	m.arrive(longSubject, longAddress, false)
	m.approve("cyd", "cyd@example.org")
	provision(t, m.Nodes[0], "/Users", `{"userName": "cyd@example.org", "externalId": "cyd", "active": false, "emails": [{"value": "cyd@example.org"}]}`)
	m.approve("dee", "staff:typo")
	provision(t, m.Nodes[0], "/Users", `{"userName": "dee@example.org", "externalId": "typo", "emails": [{"value": "dee@example.org"}]}`)
	m.arrive("dee", "dee@example.org", true)
	m.approve("eli", "eli@example.org")
	m.arrive("amy2", "amy2@example.org", true)
	m.operate("user", "disable", "staff:amy2")
	m.arrive("amy2", "eli@example.org", true)

	unlinked := []struct{ user, state, detail string }{
		{"ben", "consoleLink.waiting", "ben@example.org"},
		{"cyd", "consoleLink.inactive", "link-sso cyd --to staff:cyd --apply"},
		{"dee", "consoleLink.other", "link-sso dee --to staff:dee --apply"},
		{"eli", "consoleLink.conflict", "link-sso eli --to staff:amy2"},
		{longUser, "consoleLink.unverified", "link-sso " + longUser + " --to staff:" + longSubject + " --apply"},
	}
	for _, language := range []string{"ar", "en"} {
		ops, text := m.openUsers(language)
		call[string](ops, "says", ".data th", text("consoleLink.unlinked"))
		ops.manage("amy", "staff:amy")
		ops.fits("link done " + language)
		ops.leaveDialog()
		call[bool](ops, "pick", ".lookup select", "unlinked")
		call[bool](ops, "gone", `.acts [aria-label*="amy"]`)
		for _, u := range unlinked {
			if row := call[string](ops, "says", ".data tbody tr", text(u.state)); !strings.Contains(row, u.user) {
				t.Errorf("the row with the state of %s is %q", u.user, row)
			}
		}
		if rows := run[int](ops, `document.querySelectorAll(".data tbody tr").length`); rows != len(unlinked) {
			t.Errorf("the filter finds %d accounts, want %d", rows, len(unlinked))
		}
		ops.fits("link list " + language)
		for _, u := range unlinked {
			ops.manage(u.user, u.detail)
			ops.fits("link " + u.user + " " + language)
			ops.leaveDialog()
		}
	}

	ops, _ := m.openUsers("en")
	for _, u := range []struct{ user, subject string }{{longUser, longSubject}, {"dee", "dee"}} {
		ops.manage(u.user, "the same person")
		accessible(ops)
		m.operate(strings.Fields(call[string](ops, "says", "dialog .cmd code", ""))[1:]...)
		m.arrive(u.subject, u.user+"@example.org", false)
		ops.visit(m.url + "/console/people")
		ops.manage(u.user, "Linked")
		ops.leaveDialog()
	}

	// A test cannot wait for 90 days, so it edits the node's answer.
	run[any](ops, `{
		const real = fetch;
		globalThis.fetch = async (...request) => {
			const answer = await real(...request);
			return new Response((await answer.text()).replace('"awaits":', '"expired":true,"awaits":'), answer);
		};
	} 0`)
	ops.manage("ben", "older than 90 days")
	m.operate(strings.Fields(call[string](ops, "says", "dialog .cmd code", "--to ben@example.org --apply"))[1:]...)
}

// TestConsoleWarnsBeforeResetOfSSOUser: an administrator gives passwords to two linked people, one of them as an exception. When the
// provider removes both, only that one keeps access, and another link for the other comes with a warning.
func TestConsoleWarnsBeforeResetOfSSOUser(t *testing.T) {
	t.Parallel()
	const newPassword = "a password from a link"
	m := newMovingTeam(t, nil)
	for _, user := range []string{longUser, "sos"} {
		m.approve(user, user+"@example.org")
		m.arrive(user, user+"@example.org", true)
	}
	ops, _ := m.openUsers("en")
	for _, user := range []string{"sos", longUser} {
		ops.manage(user, "Linked")
		call[bool](ops, "press", ".steps .btn", "Create password link")
		call[string](ops, "says", "dialog .note", "signs in with SSO and needs no password")
		call[string](ops, "says", "dialog [role=status]", "end when the provider rejects")
		if user == "sos" {
			call[bool](ops, "press", "dialog .check input:not(:checked)")
			call[string](ops, "says", "dialog [role=status]", "keep working")
			call[string](ops, "says", "dialog .cmd", "--sso-exception")
			ops.fits("reset exception")
		}
		call[bool](ops, "press", "dialog .btn.main", "Create link")
		_, ticket, _ := strings.Cut(call[string](ops, "filled", "dialog textarea"), "#reset=")
		m.post("", "/v1/ticket", map[string]any{"ticket": ticket, "new_password": newPassword})
		ops.leaveDialog()
		m.arrive(user, user+"@example.org", true)
		m.idp.Disable(user)
	}
	clustertest.Until(t, "the provider's rejection", func() error {
		one, err := m.Get(m.url+"/v1/admin/users?user="+longUser, m.AdminToken(t))
		if err == nil && !strings.Contains(string(one), `"rejected"`) {
			err = fmt.Errorf("the account is %s", one)
		}
		return err
	})
	m.post("", "/v1/login", map[string]any{"user": "sos", "password": newPassword})
	ops.visit(m.url + "/console/people")
	ops.manage("sos", "This account is an exception")
	call[string](ops, "says", "dialog .facts", "SSO and password")
	ops.fits("reset exempt details")
	call[bool](ops, "press", ".steps .btn", "Reset password")
	call[string](ops, "says", "dialog[open]", "without this option ends that")

	for _, language := range []string{"ar", "en"} {
		ops, text := m.openUsers(language)
		ops.manage(longUser, text("consoleLink.rejected"))
		call[bool](ops, "press", ".steps .btn", text("consoleUsers.firstPasswordAction"))
		call[string](ops, "says", "dialog .note.bad", text("consoleLink.letsBackIn"))
		ops.fits("reset rejected " + language)
		accessible(ops)
	}
}
