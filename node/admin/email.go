package admin

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/web/locales"
)

// TestEmailRequest is the body of POST /v1/admin/email/test.
type TestEmailRequest struct {
	To     string `json:"to"`
	Locale string `json:"locale,omitempty"`
}

// TestEmailResponse names the node or front-end whose settings were tested.
type TestEmailResponse struct {
	Node shard.NodeID `json:"node"`
}

// testEmail reports a failed delivery as a conflict, because proxies retry a 5xx response or replace its body.
func (a *admin) testEmail(r *http.Request) (any, error) {
	const op = "test email"
	var req TestEmailRequest
	if err := decodeStrict(r, &req, `{"to":"ann@example.org"}`); err != nil {
		return nil, err
	}
	if _, err := email.ParseAddress(req.To); err != nil {
		return nil, chat.E(op, chat.Invalid, "the recipient must be one email address, such as ann@example.org", err)
	}
	if req.Locale != "" && !locales.WellFormed(req.Locale) {
		return nil, chat.E(op, chat.Invalid, "locale must be a language tag, such as de or pt-BR", nil)
	}
	if a.Mailer == nil {
		return nil, chat.E(op, chat.Conflict, "email is disabled on "+string(a.Self)+": set email.smtp_url, email.from and email.public_url", nil)
	}
	p, values := locales.NewPrinter(req.Locale), locales.Values{"site": a.Mailer.Site(), "node": string(a.Self)}
	err := a.Mailer.Send(r.Context(), email.Message{
		Priority: email.Test,
		To:       req.To, Locale: req.Locale, Subject: p.Text("mail.testSubject", values), Paragraphs: []string{p.Text("mail.testText", values)},
		Button: email.Link{Label: p.Text("mail.testButton", values), URL: a.Mailer.Link("/")}, Footer: []string{p.Text("mail.testFooter", values)},
	})
	if err != nil {
		return nil, chat.E(op, chat.Conflict, err.Error(), nil)
	}
	return TestEmailResponse{a.Self}, nil
}

// addEmail names the processes that cannot send email, unless the whole cluster does without it.
func (r *ClusterReport) addEmail() {
	enabled, problems, failing := false, make(map[string][]string), make(map[string]bool)
	add := func(id shard.NodeID, s shard.EmailStatus) {
		enabled = enabled || s.Enabled
		if !s.Enabled {
			s.Error = "email is disabled: use the same email settings on all nodes and front-ends"
		}
		if s.Error != "" {
			problems[s.Error] = append(problems[s.Error], string(id))
			failing[s.Error] = failing[s.Error] || s.Failing
		}
	}
	for _, n := range r.Nodes {
		if n.Reachable {
			add(n.Node, n.Email)
		}
	}
	for _, f := range r.Frontends {
		add(f.ID, f.Email)
	}
	if !enabled {
		return
	}
	for _, problem := range slices.Sorted(maps.Keys(problems)) {
		processes := strings.Join(problems[problem], ", ")
		if failing[problem] {
			r.worsen(Degraded, "%s cannot send email: %s; check the email settings and the sender's account and limits at the provider, "+
				"and then run chatnode cluster test-email", processes, problem)
		} else {
			r.Hints = append(r.Hints, processes+" cannot send email: "+problem)
		}
	}
}
