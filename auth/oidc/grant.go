package oidc

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// Tokens are the answer of a token endpoint.
type Tokens struct {
	Access  string `json:"access_token"`
	Refresh string `json:"refresh_token"`
	ID      string `json:"id_token"`
}

// post sends a form as this client.
func (p *Provider) post(ctx context.Context, d *document, where string, form url.Values, into any) error {
	var secret string
	if p.cfg.Secret != nil {
		secret = p.cfg.Secret()
	}
	inForm := slices.Contains(d.AuthMethods, "client_secret_post") && !slices.Contains(d.AuthMethods, "client_secret_basic")
	if secret == "" || inForm { // Okta refuses a client that names itself twice
		form.Set("client_id", p.cfg.ClientID)
	}
	if secret != "" && inForm {
		form.Set("client_secret", secret)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, where, strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if secret != "" && !inForm {
		r.SetBasicAuth(url.QueryEscape(p.cfg.ClientID), url.QueryEscape(secret)) // RFC 6749, 2.3.1
	}
	err = p.send(r, into)
	if refusal, ok := errors.AsType[*Refusal](err); ok { // some providers repeat what they were sent
		for _, hidden := range []string{secret, form.Get("code"), form.Get("refresh_token"), form.Get("device_code")} {
			if hidden != "" {
				refusal.Description = strings.ReplaceAll(refusal.Description, hidden, "…")
			}
		}
	}
	return err
}

func (p *Provider) grant(ctx context.Context, form url.Values) (t Tokens, err error) {
	d, err := p.discover(ctx)
	if err != nil {
		return t, err
	}
	if err = p.post(ctx, d, d.Token, form, &t); err == nil && t.Access == "" {
		err = fmt.Errorf("the response from %s has no access token", d.Token)
	}
	return t, err
}

// Exchange gives the tokens for the answer that a browser has brought back from an attempt.
func (p *Provider) Exchange(ctx context.Context, a Attempt, answer url.Values) (Tokens, error) {
	d, err := p.discover(ctx)
	if err != nil {
		return Tokens{}, err
	}
	// RFC 9207: the code of one provider must not be sent to another.
	switch iss := answer.Get("iss"); {
	case iss != "" && !p.isNamed(iss, tenantOf(iss)):
		return Tokens{}, fmt.Errorf("issuer mismatch: the authorization response is from %.200q, but the sign-in started at %s", iss, p.cfg.Issuer)
	case answer.Has("error"):
		return Tokens{}, &Refusal{Code: answer.Get("error"), Description: answer.Get("error_description")}
	case iss == "" && d.NamesItself:
		return Tokens{}, fmt.Errorf("issuer mismatch: the authorization response has no iss parameter, although %s advertises support for it", p.cfg.Issuer)
	case answer.Get("code") == "":
		return Tokens{}, errors.New("the authorization response has no code; enable the authorization code flow for this client")
	}
	t, err := p.grant(ctx, url.Values{
		"grant_type": {"authorization_code"}, "code": {answer.Get("code")}, "redirect_uri": {a.Redirect}, "code_verifier": {a.Verifier},
	})
	if r, ok := errors.AsType[*Refusal](err); ok && r.Code == "invalid_grant" {
		err = fmt.Errorf("%w: the authorization code has expired, was already used, failed the PKCE check, or was issued for a redirect URL other than %s",
			err, a.Redirect)
	}
	return t, err
}

// Refresh asks whether a sign-in still holds. The answer always has the refresh token for the next time.
func (p *Provider) Refresh(ctx context.Context, token string) (Tokens, error) {
	t, err := p.grant(ctx, url.Values{"grant_type": {"refresh_token"}, "refresh_token": {token}})
	t.Refresh = cmp.Or(t.Refresh, token)
	return t, err
}

// ErrNoDeviceFlow says that a provider has no endpoint for [Provider.BeginDevice].
var ErrNoDeviceFlow = errors.New("the identity provider does not support the device authorization flow")

// Device is a sign-in that the user confirms on another device (RFC 8628).
type Device struct {
	Code     string // for [Provider.PollDevice]
	UserCode string
	URL      string // where the user types UserCode
	Every    time.Duration
	For      time.Duration
}

// BeginDevice begins one.
func (p *Provider) BeginDevice(ctx context.Context) (Device, error) {
	d, err := p.discover(ctx)
	if err != nil {
		return Device{}, err
	}
	if d.Device == "" {
		return Device{}, ErrNoDeviceFlow
	}
	var answer struct {
		Code     string      `json:"device_code"`
		UserCode string      `json:"user_code"`
		URI      string      `json:"verification_uri"`
		URL      string      `json:"verification_url"` // Google's name for it
		Interval json.Number `json:"interval"`         // Microsoft has sent these as text
		Expires  json.Number `json:"expires_in"`
	}
	if err := p.post(ctx, d, d.Device, url.Values{"client_id": {p.cfg.ClientID}, "scope": {p.scope(d)}}, &answer); err != nil {
		return Device{}, err
	}
	if answer.Code == "" || answer.UserCode == "" || answer.URI+answer.URL == "" {
		return Device{}, fmt.Errorf("the response from %s has no device code, user code or verification URL", d.Device)
	}
	seconds := func(n json.Number, otherwise int64) time.Duration {
		s, _ := n.Int64() // 0 if absent
		return time.Duration(min(cmp.Or(max(s, 0), otherwise), 3600)) * time.Second
	}
	return Device{answer.Code, answer.UserCode, cmp.Or(answer.URI, answer.URL), seconds(answer.Interval, 5), seconds(answer.Expires, 600)}, nil
}

// PollDevice gives the tokens, or a [Refusal] with the code authorization_pending or slow_down.
func (p *Provider) PollDevice(ctx context.Context, code string) (Tokens, error) {
	return p.grant(ctx, url.Values{"grant_type": {"urn:ietf:params:oauth:grant-type:device_code"}, "device_code": {code}})
}
