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
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/jsonapi"
	"github.com/chatnode/chatnode/internal/wake"
)

// Limits for sign-in requests.
const (
	renewBefore   = time.Minute // how long before its expiry a token is renewed
	grantTimeout  = 20 * time.Second
	grantBytesMax = 64 << 10
)

// Grant holds the credentials of a signed-in session. Store it securely to resume the session later.
type Grant struct {
	User    chat.UserID   `json:"user"`          // the signed-in user
	Device  chat.DeviceID `json:"device"`        // the session's device ID
	Token   string        `json:"token"`         // short-lived access token
	EndsMS  int64         `json:"expires_ms"`    // expiry of Token, in Unix milliseconds
	Refresh string        `json:"refresh_token"` // single-use refresh token, which is exchanged for the next Grant
}

// Account signs in to a chatnode account and keeps its access token fresh. It authenticates with a user name and
// password, or with the [Grant] of an earlier session. Its Token method is a [TokenSource]:
//
//	me := &client.Account{Addresses: addresses, User: "ann", Password: password}
//	c, err := client.Dial(ctx, addresses, me.Token, client.DefaultConfig())
//
// Only one process at a time may use a session, because each refresh token is valid only once. Do not access the
// fields after the first method call. See docs/guides/authentication.md.
type Account struct {
	Addresses []string // server addresses in the format of [Dial], tried in order
	User      string   // the user name
	Password  string   // optional; used to sign in, and to sign in again if the session expires
	Grant     Grant    // optional session to resume; only Refresh is required
	Name      string   // device name to show in the user's list of sessions
	// Keep, if not nil, is called with each new grant before the grant is used. The function should store the grant,
	// replacing the previous one.
	Keep func(Grant) error
	HTTP *http.Client // nil means http.DefaultClient

	mu     wake.Mutex // guards Grant and unkept
	unkept bool       // Keep has not stored Grant yet
}

// Token returns the session's access token. If necessary, it first signs in or refreshes the token. If the session
// has expired or was revoked and there is no valid password, the error has the code [chat.Unauthenticated].
// An account with two-factor sign-in needs [Account.SignIn] to start a session.
func (a *Account) Token(ctx context.Context) (string, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.Grant.Token == "" || time.Until(time.UnixMilli(a.Grant.EndsMS)) <= renewBefore {
		next, err := a.next(ctx)
		if err != nil {
			return "", err
		}
		a.Grant, a.unkept = next, a.Keep != nil // the old refresh token is used up, even if Keep fails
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
	return a.ask(ctx, "/v1/login", a.loginBody())
}

// loginBody returns the request for a sign-in with the password. The caller must hold a.mu.
func (a *Account) loginBody() map[string]any {
	who := map[string]any{"user": a.User, "password": a.Password, "device_name": a.Name}
	if a.Grant.Device != "" {
		who["device"] = string(a.Grant.Device)
	}
	return who
}

// ask requests session credentials (a [Grant]) from the given HTTP route.
func (a *Account) ask(ctx context.Context, path string, body any) (g Grant, err error) {
	if err = a.call(ctx, path, "", body, &g); err == nil && g.Token == "" {
		err = fault("sign in", chat.Invalid, "the response from "+path+" contains no token; check that the address belongs to a chatnode server", nil)
	}
	return g, err
}

// call tries each address until a node responds. key is an optional idempotency key, which makes it safe to
// retry a request that changes state.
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

// post sends the request to one node. If the node does not respond, the error has the code unavailable.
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
	if jsonapi.LacksTLS(err) {
		return jsonapi.NoTLSError("sign in", chat.Unavailable, url, err)
	}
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
	if err := problem("sign in", b); err != nil {
		return err
	}
	return fault("sign in", chat.Unavailable, fmt.Sprintf("%s returned HTTP status %d", url, resp.StatusCode), nil)
}
