package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// Limits of signing in.
const (
	renewBefore   = time.Minute // the end of a token
	grantTimeout  = 20 * time.Second
	grantBytesMax = 64 << 10
)

// Grant is what a device gets that has signed in. Whoever keeps it can go on with the session
// later.
type Grant struct {
	User    chat.UserID   `json:"user"`
	Device  chat.DeviceID `json:"device"`
	Token   string        `json:"token"`         // for requests, some minutes
	EndsMS  int64         `json:"expires_ms"`    // when the token ends
	Refresh string        `json:"refresh_token"` // for the next grant, once
}

// Account keeps a device signed in at the service itself, by name and password, or by the grant
// of an earlier session. Its method Token is a [TokenSource]:
//
//	me := &client.Account{Addresses: addresses, User: "ann", Password: password}
//	c, err := client.Dial(ctx, addresses, me.Token, client.DefaultConfig())
//
// Only one program at a time may go on with a session.
type Account struct {
	Addresses []string // as [Dial] takes them; the first that answers is asked
	User      string
	Password  string // signs in, also when the session has ended; "" for none
	Grant     Grant  // to go on with; Refresh is enough
	Name      string // of the device, for the user to know it by
	// Keep is given each new grant before it is used, to be stored in place of the one before.
	Keep func(Grant) error
	HTTP *http.Client // nil for a plain one

	mu     sync.Mutex // guards Grant from the first call on, and unkept
	unkept bool       // Keep has not taken Grant yet
}

// Token gives the token of the session, a new one when it is about to end. The error of a session
// that has ended is unauthenticated.
func (a *Account) Token(ctx context.Context) (string, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.Grant.Token == "" || time.Until(time.UnixMilli(a.Grant.EndsMS)) <= renewBefore {
		next, err := a.next(ctx)
		if err != nil {
			return "", err
		}
		a.Grant, a.unkept = next, a.Keep != nil // the old refresh token is spent, even if Keep fails
	}
	if a.unkept {
		if err := a.Keep(a.Grant); err != nil {
			return "", fault("sign in", chat.Internal, "cannot save the new session with Account.Keep", err)
		}
		a.unkept = false
	}
	return a.Grant.Token, nil
}

func (a *Account) next(ctx context.Context) (Grant, error) {
	if a.Grant.Refresh != "" {
		g, err := a.ask(ctx, "/v1/refresh", map[string]string{"refresh_token": a.Grant.Refresh})
		if chat.CodeOf(err) != chat.Unauthenticated || a.Password == "" {
			return g, err
		}
	}
	if a.Password == "" {
		return Grant{}, fault("sign in", chat.Unauthenticated, "no credentials: provide a user name and password, or the refresh token of a session", nil)
	}
	who := map[string]string{"user": a.User, "password": a.Password, "device_name": a.Name}
	if a.Grant.Device != "" {
		who["device"] = string(a.Grant.Device)
	}
	return a.ask(ctx, "/v1/login", who)
}

// ask asks for a grant.
func (a *Account) ask(ctx context.Context, path string, body any) (g Grant, err error) {
	if err = a.call(ctx, path, "", body, &g); err == nil && g.Token == "" {
		err = fault("sign in", chat.Invalid, "the response from "+path+" contains no token; check that the address belongs to a chatnode server", nil)
	}
	return g, err
}

// call asks one node after the other, until one can tell. key, unless it is "", makes that safe for a change.
func (a *Account) call(ctx context.Context, path, key string, body, into any) error {
	b, err := json.Marshal(body)
	if err != nil {
		return err
	}
	err = errors.New("no server address is configured")
	for _, address := range a.Addresses {
		var base string
		if base, err = BaseURL(address); err != nil {
			return fault("sign in", chat.Invalid, fmt.Sprintf("invalid server address %q (expected HOST:PORT or https://HOST:PORT)", address), err)
		}
		if err = a.post(ctx, base+path, key, b, into); chat.CodeOf(err) != chat.Unavailable {
			return err
		}
	}
	return fault("sign in", chat.Unavailable, "cannot sign in because no node is available", err)
}

// post asks one node. The error of one that does not answer is unavailable.
func (a *Account) post(ctx context.Context, url, key string, body []byte, into any) error {
	ctx, cancel := context.WithTimeout(ctx, grantTimeout)
	defer cancel()
	silent := func(err error) error { return fault("sign in", chat.Unavailable, url+" is not responding", err) }
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return silent(err)
	}
	req.Header.Set("Content-Type", "application/json")
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	by := cmp.Or(a.HTTP, http.DefaultClient)
	resp, err := by.Do(req)
	if err != nil {
		return silent(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, grantBytesMax))
	if err != nil {
		return silent(err)
	}
	if resp.StatusCode/100 == 2 {
		if err := json.Unmarshal(b, into); err != nil {
			return fault("sign in", chat.Invalid, "unexpected response from "+url+" (check that this is a chatnode server)", err)
		}
		return nil
	}
	var p struct {
		Code   chat.Code `json:"code"`
		Detail string    `json:"detail"`
	}
	if json.Unmarshal(b, &p) != nil || p.Code == "" {
		return fault("sign in", chat.Unavailable, fmt.Sprintf("%s returned HTTP status %d", url, resp.StatusCode), nil)
	}
	return fault("sign in", p.Code, p.Detail, nil)
}
