package ssotest

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"testing"
)

// Browser is an HTTP client that keeps cookies and follows one redirect at a time, so that a test can modify each URL.
type Browser struct {
	tb     testing.TB
	client *http.Client
}

// NewBrowser returns a Browser without cookies. If transport is nil, it uses the network.
func NewBrowser(tb testing.TB, transport http.RoundTripper) *Browser {
	tb.Helper()
	if transport == nil {
		transport = &http.Transport{DisableKeepAlives: true}
	}
	jar, _ := cookiejar.New(nil) // never fails
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &Browser{tb, &http.Client{Transport: transport, Jar: jar, CheckRedirect: stay}}
}

// Answer is an HTTP response that a [Browser] received.
type Answer struct {
	Status int
	Header http.Header
	Body   string
	To     *url.URL // the redirect target, or nil
}

// Get requests a URL.
func (b *Browser) Get(address string) Answer {
	b.tb.Helper()
	return b.read(b.client.Get(address))
}

// Post sends a form.
func (b *Browser) Post(address string, form url.Values) Answer {
	b.tb.Helper()
	return b.read(b.client.PostForm(address, form))
}

func (b *Browser) read(resp *http.Response, err error) Answer {
	b.tb.Helper()
	if err != nil {
		b.tb.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		b.tb.Fatal(err)
	}
	to, _ := resp.Location() // nil for none
	return Answer{resp.StatusCode, resp.Header, string(body), to}
}

// Follow requests a URL that must respond with a redirect, and returns the redirect's target.
func (b *Browser) Follow(address string) *url.URL {
	b.tb.Helper()
	return b.redirected(b.Get(address))
}

func (b *Browser) redirected(a Answer) *url.URL {
	b.tb.Helper()
	if a.To == nil {
		b.tb.Fatalf("got %d %s, want a redirect", a.Status, a.Body)
	}
	return a.To
}

// LogIn signs in at the provider with an authorization request. It returns the callback URL without requesting it.
func (b *Browser) LogIn(authorization *url.URL, name string) *url.URL {
	b.tb.Helper()
	form := b.Follow(authorization.String())
	next := b.redirected(b.Post(form.String(), url.Values{"id": {form.Query().Get("authRequestID")}, "username": {name}}))
	if next.Host != form.Host { // the provider rejected the sign-in
		return next
	}
	return b.Follow(next.String())
}
