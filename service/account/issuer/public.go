package issuer

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/auth"
)

// publicProvider is an identity provider at which anyone can create an account, and whose issuer is the same for all organizations.
type publicProvider struct {
	name    string
	example string // of the setting require
}

const (
	byAddress = "email=ann@example.org, email=bob@example.org"
	bySubject = "sub=FIRST-USER-ID, sub=SECOND-USER-ID"

	// personalTenant is the Microsoft tenant of all personal accounts.
	personalTenant = "9188040d-6c67-4c5b-b112-36a304b66dad"
)

// publicProviders is keyed by the issuer's host, without "www.".
var publicProviders = map[string]publicProvider{
	"accounts.google.com":                 {"a Google", "hd=example.org"},
	"appleid.apple.com":                   {"an Apple", byAddress},
	"account.apple.com":                   {"an Apple", byAddress},
	"gitlab.com":                          {"a GitLab", "groups_direct=YOUR-GROUP"},
	"github.com":                          {"a GitHub", bySubject},
	"token.actions.githubusercontent.com": {"a GitHub", "repository_owner_id=YOUR-ORGANIZATION-ID"},
	"codeberg.org":                        {"a Codeberg", "groups=YOUR-ORGANIZATION"},
	"gitea.com":                           {"a Gitea", "groups=YOUR-ORGANIZATION"},
	"huggingface.co":                      {"a Hugging Face", bySubject},
	"slack.com":                           {"a Slack", "https://slack.com/team_id=YOUR-WORKSPACE-ID"},
	"discord.com":                         {"a Discord", bySubject},
	"id.twitch.tv":                        {"a Twitch", bySubject},
	"facebook.com":                        {"a Facebook", bySubject},
	"limited.facebook.com":                {"a Facebook", bySubject},
	"linkedin.com":                        {"a LinkedIn", byAddress},
	"login.live.com":                      {"a Microsoft", bySubject},
	"login.salesforce.com":                {"a Salesforce", bySubject},
	"api.login.yahoo.com":                 {"a Yahoo", byAddress},
	"paypal.com":                          {"a PayPal", bySubject},
	"dropbox.com":                         {"a Dropbox", bySubject},
	"orcid.org":                           {"an ORCID", bySubject},
	"access.line.me":                      {"a LINE", bySubject},
	"kauth.kakao.com":                     {"a Kakao", bySubject},
	"oauth.telegram.org":                  {"a Telegram", bySubject},
}

// checkRestricted returns an error if the general public could use the issuer. That applies to bearer tokens as well as to single sign-on,
// because anyone can obtain a token for a client ID by signing in to that client.
func (c Config) checkRestricted() error {
	required := c.Required()
	if _, anyTenant := auth.TenantPattern(c.Issuer); anyTenant && required["tid"] == nil {
		return errors.New("require: this issuer accepts users of every Microsoft tenant: restrict it to your tenant, as in [tid=TENANT-ID]")
	}
	provider, isPublic := publicProviderOf(c.Issuer)
	if isPublic && len(required) == 0 {
		return fmt.Errorf("require: anyone with %s account could sign in: list who may, as in [%s]", provider.name, provider.example)
	}
	return nil
}

func publicProviderOf(issuer string) (publicProvider, bool) {
	if !strings.Contains(issuer, "://") { // as in some of Google's tokens
		issuer = "https://" + issuer
	}
	u, err := url.Parse(strings.ToLower(issuer))
	if err != nil {
		return publicProvider{}, false
	}
	tenant, _, _ := strings.Cut(strings.TrimPrefix(u.Path, "/"), "/")
	if slices.Contains([]string{personalTenant, "consumers"}, tenant) {
		return publicProviders["login.live.com"], true
	}
	provider, isPublic := publicProviders[strings.TrimPrefix(u.Hostname(), "www.")]
	return provider, isPublic
}
