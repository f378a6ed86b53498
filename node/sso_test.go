package node

import (
	"strings"
	"testing"
	"time"
)

func TestSSOSettingsAreValidated(t *testing.T) {
	t.Parallel()
	const microsoft = "https://login.microsoftonline.com/organizations/v2.0"
	for _, tt := range []struct {
		want   string // part of the fault; "" for none
		change func(*Issuer)
	}{
		{"", func(*Issuer) {}},
		{"", func(i *Issuer) { i.PublicURL, i.CheckEvery = "https://chat.example.org/", time.Hour }},
		{"", func(i *Issuer) { i.Issuer, i.Require = microsoft, []string{"tid=72f988bf"} }},
		{"every Microsoft tenant", func(i *Issuer) { i.Issuer = microsoft }},
		{"anyone with a Google account", func(i *Issuer) { i.Issuer = "https://accounts.google.com" }},
		{"anyone with an Apple account", func(i *Issuer) { i.Issuer = "https://appleid.apple.com" }},
		{"anyone with a GitLab account", func(i *Issuer) { i.Issuer = "https://GitLab.com/" }},
		{"anyone with a LinkedIn account", func(i *Issuer) { i.Issuer = "https://www.linkedin.com/oauth" }},
		{"anyone with a Microsoft account", func(i *Issuer) {
			i.Issuer = "https://login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0"
		}},
		{"anyone with a Google account", func(i *Issuer) {
			i.Issuer, i.IssuerSSO, i.Audience = "https://accounts.google.com", IssuerSSO{}, []string{"app"}
		}},
		{"", func(i *Issuer) { i.Issuer, i.Require = "https://gitlab.com", []string{"groups_direct=example"} }},
		{"", func(i *Issuer) { i.Issuer = "https://gitlab.example.org" }},
		{"remove /.well-known", func(i *Issuer) { i.Issuer += "/.well-known/openid-configuration" }},
		{"supports OpenID Connect discovery", func(i *Issuer) { i.Issuer, i.JWKSURL = "corp", "https://a.example.org/keys" }},
		{"[0].client_id", func(i *Issuer) { i.ClientID, i.Audience = "", []string{"chat"} }},
		{"[0].name", func(i *Issuer) { i.Name = "\u200b" }},
		{"[0].keys", func(i *Issuer) { i.Keys = []IssuerKey{{File: "x", Algorithm: "ES256"}} }},
		{"[0].public_url", func(i *Issuer) { i.PublicURL = "chat.example.org" }},
		{"[0].public_url", func(i *Issuer) { i.PublicURL = "https://chat.example.org/v1/sign-in/staff/callback" }},
		{"[0].check_every", func(i *Issuer) { i.CheckEvery = time.Millisecond }},
		{"[0].unconfirmed_timeout", func(i *Issuer) { i.UnconfirmedTimeout = 8 * 24 * time.Hour }},
		{"[0].require", func(i *Issuer) { i.Require = []string{"example.org"} }},
		{"[0].parameters", func(i *Issuer) { i.Parameters = []string{"prompt"} }},
	} {
		c := valid(t)
		c.Auth.Passwords, c.Auth.Issuers = false, []Issuer{{
			IssuerTokens: IssuerTokens{Issuer: "https://a.example.org", Prefix: "staff:"}, IssuerSSO: IssuerSSO{ClientID: "chat", Name: "Example"},
		}}
		tt.change(&c.Auth.Issuers[0])
		if err := c.Validate(); (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%+v: %v, want %q", c.Auth.Issuers[0], err, tt.want)
		}
	}
	c := valid(t)
	c.Auth.Passwords = false
	if err := c.Validate(); err == nil || !strings.Contains(err.Error(), "no way to sign in") {
		t.Errorf("without passwords and providers: %v", err)
	}
}
