package email_test

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/email/emailtest"
)

func TestProviderReplies(t *testing.T) {
	const to = "bigchat@example.org"
	const notVerified = "554 Message rejected: Email address is not verified. The following identities failed the check in region US-EAST-1: "
	const exchange = "554 5.2.0 STOREDRV.Submission.Exception:"
	for want, replies := range map[email.Failure]map[string]string{
		email.Throttled: {
			"421 Too many concurrent SMTP connections":                      "CONNECT",
			"454 Throttling failure: Maximum sending rate exceeded":         ". MAIL " + to,
			"451 Temporary service failure":                                 ". MAIL",
			"421 4.7.0 Try again later, closing connection. - gsmtp":        "MAIL",
			"421 4.4.5 Server busy, try again later. - gsmtp":               "CONNECT .",
			"421 4.3.0 Temporary System Problem. Try again later":           ". " + to,
			"450 4.2.1 Peak SMTP relay limit exceeded for customer":         ". " + to,
			"454 4.7.0 Too many login attempts, please try again later":     "AUTH",
			"432 4.3.2 Concurrent connections limit exceeded":               ". MAIL " + to,
			"432 4.3.2 STOREDRV.ClientSubmit; sender thread limit exceeded": ".",
			emailtest.Microsoft365.TooFast:                                  "MAIL",
			`451 4.7.1 Ratelimit "user" exceeded`:                           ". " + to,
		},
		email.Outage: {
			emailtest.AmazonSES.OverTheDay:                                              ". MAIL",
			notVerified + "chat@example.org":                                            ".",
			"554 Message rejected: Sending paused for this account.":                    ".",
			"554 Access denied: User x is not authorized to perform ses:SendRawEmail":   ".",
			"535 Authentication Credentials Invalid":                                    "AUTH",
			emailtest.GoogleWorkspace.OverTheDay:                                        "DATA . " + to,
			"550 5.7.1 Daily SMTP relay limit exceeded for customer. - gsmtp":           ". " + to,
			"550 5.7.0 Mail Sending denied. - gsmtp":                                    ".",
			"534 5.7.9 Application-specific password required. - gsmtp":                 "AUTH",
			emailtest.Microsoft365.OverTheDay:                                           ".",
			"554 5.2.2 mailbox full":                                                    ".",
			exchange + "OutboundSpamException":                                          ".",
			exchange + "SendAsDeniedException.MapiExceptionSendAsDenied":                ".",
			"550 5.7.60 SMTP; Client does not have permissions to send as this sender":  ".",
			"550 5.2.251 Sender throttled due to continuous mailbox full errors.":       ". MAIL",
			"550 5.1.8 Access denied, bad outbound sender":                              ". " + to,
			"535 5.7.139 Authentication unsuccessful, basic authentication is disabled": "AUTH",
		},
		email.Deferred: {
			notVerified + to: ".", // the sandbox
			"450 4.2.1 The user you are trying to contact is receiving mail at a rate that prevents additional messages": to,
			"452 4.2.2 The email account that you tried to reach is over quota":                                          to,
			"451 4.7.1 Greylisted, try again later":                                                                      ". " + to,
		},
		email.Rejected: {"550 5.1.1 The email account that you tried to reach does not exist": to},
		email.Refused: {
			"552 Message is too long.":                                ".",
			"554 Message rejected: Message contains a virus.":         ".",
			"552 5.7.0 This message was blocked for security - gsmtp": ".",
			"554 5.7.1 Message rejected: it contains a listed URL":    ".",
		},
	} {
		for reply, triggers := range replies {
			for trigger := range strings.FieldsSeq(triggers) {
				s := emailtest.InMemory(t, emailtest.Options{User: "u", Password: "hunter2", Extensions: []string{"AUTH PLAIN"}})
				s.Refuse(trigger, reply)
				m := newMailer(t, email.Config{SMTPURL: "smtp://u@localhost", PasswordFile: "file"})
				m.Redirect(s.Dial, nil)
				err := errors.Join(m.SetPassword([]byte("hunter2")), m.Send(t.Context(), email.Message{To: to}))
				if got := email.FailureOf(err); got != want || m.Status().Failing != (want == email.Outage) {
					t.Errorf("%s, %q: got failure %d and status %+v, want %d", trigger, reply, got, m.Status(), want)
				}
			}
		}
	}
}

// guideSettings loads the YAML block under a heading of the guide, on top of the guide's first block.
func guideSettings(t *testing.T, heading string) email.Config {
	t.Helper()
	page, err := os.ReadFile("../../docs/operations/email.md")
	if err != nil {
		t.Fatal(err)
	}
	all := struct {
		Email email.Config `json:"email"`
	}{email.DefaultConfig()}
	for _, heading := range []string{"Set up", heading} {
		block := regexp.MustCompile("(?s)# " + heading + "\n.*?```yaml\n(.*?)```").FindSubmatch(page)
		file := filepath.Join(t.TempDir(), "chatnode.yaml")
		if err := os.WriteFile(file, block[1], 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := config.Load(pflag.NewFlagSet("", pflag.ContinueOnError), config.Source{File: file}, &all); err != nil {
			t.Fatal(err)
		}
	}
	return all.Email
}

type roundTripper func(*http.Request) *http.Response

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r), nil }

// TestSettingsOfTheGuide sends from three processes to a stand-in for each provider.
func TestSettingsOfTheGuide(t *testing.T) {
	for heading, p := range map[string]struct {
		host, tokenURL string
		server         emailtest.Options
	}{
		"Amazon SES": {"email-smtp.eu-west-1.amazonaws.com", "", emailtest.Options{
			Limits: emailtest.AmazonSES, User: "SMTP_USER", Password: "hunter2", Extensions: []string{"AUTH PLAIN LOGIN"},
		}},
		"Google Workspace": {"smtp.gmail.com", "https://oauth2.googleapis.com/token", emailtest.Options{
			Limits: emailtest.GoogleWorkspace, User: "chat@example.org", Extensions: []string{"AUTH LOGIN PLAIN XOAUTH2"},
			Grant: url.Values{"grant_type": {"refresh_token"}, "refresh_token": {"1//refresh"}, "client_id": {"CLIENT_ID"}, "client_secret": {"hunter2"}},
		}},
		"Microsoft 365": {"smtp.office365.com", "https://login.microsoftonline.com/TENANT_ID/oauth2/v2.0/token", emailtest.Options{
			Limits: emailtest.Microsoft365, User: "chat@example.org", Extensions: []string{"AUTH LOGIN XOAUTH2"},
			Grant: url.Values{
				"grant_type": {"client_credentials"}, "scope": {"https://outlook.office365.com/.default"},
				"client_id": {"CLIENT_ID"}, "client_secret": {"hunter2"},
			},
		}},
	} {
		t.Run(heading, func(t *testing.T) {
			cfg, pem := guideSettings(t, heading), emailtest.SelfSigned(t, p.host)
			cert, err := tls.X509KeyPair(pem, pem)
			if err != nil || cfg.PerDay != p.server.Limits.PerDay {
				t.Fatalf("per_day is %d, error: %v", cfg.PerDay, err)
			}
			p.server.TLS = &tls.Config{Certificates: []tls.Certificate{cert}, SessionTicketsDisabled: true} // a pipe has no buffer for them
			p.server.Delay = 100 * time.Millisecond
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, cfg, p.server)
				for _, m := range c.mailers {
					m.Redirect(func(address string) (net.Conn, error) {
						if address != p.host+":587" {
							return nil, fmt.Errorf("unexpected address %s", address)
						}
						return c.smtp.Dial(address)
					}, pem)
					m.RedirectOAuth(roundTripper(func(r *http.Request) *http.Response {
						w := httptest.NewRecorder()
						if r.URL.String() == p.tokenURL {
							c.smtp.ServeHTTP(w, r)
						}
						return w.Result()
					}))
					if err := errors.Join(m.SetPassword([]byte("hunter2")), m.SetRefreshToken([]byte("1//refresh\n"))); err != nil {
						t.Fatal(err)
					}
				}
				c.burst(45, email.Normal, 0)
				time.Sleep(55 * time.Minute)
				c.burst(3, email.Normal, 0)
				if n := c.smtp.Excess(); n > 0 {
					t.Errorf("%d emails exceeded a limit", n)
				}
				if p.tokenURL == "" {
					return
				}
				if n := c.smtp.RevokeTokens(); n > 12 {
					t.Errorf("48 emails needed %d tokens", n)
				}
				m := c.mailers[0]
				expectOutage(t, m.Send(t.Context(), hello), "AUTH: 535")
				expectOutage(t, m.Send(t.Context(), hello), "")
				expectOutage(t, errors.Join(m.SetPassword([]byte("expired")), m.Send(t.Context(), hello)), "get an OAuth token: 401 Unauthorized invalid_client")
			})
		})
	}
}
