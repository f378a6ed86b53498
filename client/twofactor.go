package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire/twofactor"
)

const opTwoFactor = "two-factor"

// SignIn signs in with a.User, a.Password and a second factor. Call it when another method fails with [chat.ReasonSecondFactorRequired]:
//
//	_, err := me.SignIn(ctx, twofactor.Proof{Code: code})
//
// [Account.Token] then keeps the session alive. It never repeats the code, so reconnecting cannot lock the account. If the proof answers
// [Account.TOTPChallenge], SignIn returns the account's recovery codes, even if Keep fails. They cannot be read again.
func (a *Account) SignIn(ctx context.Context, proof twofactor.Proof) (recoveryCodes []string, err error) {
	a.mu.Lock()
	body := a.loginBody()
	a.mu.Unlock()
	_, recoveryCodes, err = a.open(ctx, "/v1/login", body, proof)
	return recoveryCodes, err
}

// ResetPasswordWithProof is like [Account.ResetPassword], with a second factor as in [Account.SignIn]. A wrong code does not use up the link.
func (a *Account) ResetPasswordWithProof(ctx context.Context, link string, proof twofactor.Proof) (user chat.UserID, recoveryCodes []string, err error) {
	return a.open(ctx, "/v1/ticket", map[string]any{"ticket": link, "new_password": a.Password, "device_name": a.Name}, proof)
}

// open starts a session. The idempotency key lets another node recognize a retry, which would otherwise be a second use of the code or link.
func (a *Account) open(ctx context.Context, path string, body map[string]any, proof twofactor.Proof) (chat.UserID, []string, error) {
	if proof.Code != "" || proof.Challenge != "" {
		body["second_factor"] = proof
	}
	var answer struct {
		Grant
		RecoveryCodes []string `json:"recovery_codes"`
	}
	if err := a.call(ctx, path, NewID().String(), body, &answer); err != nil {
		return "", nil, err
	}
	return answer.User, answer.RecoveryCodes, a.adopt(ctx, answer.Grant)
}

// TOTPChallenge returns a secret for an authenticator app, after another method has failed with [chat.ReasonSecondFactorSetupRequired].
// Pass the challenge and the app's code to [Account.SignIn]. During a password reset, set link, and continue with
// [Account.ResetPasswordWithProof] instead.
func (a *Account) TOTPChallenge(ctx context.Context, link string) (challenge twofactor.Challenge, err error) {
	body := twofactor.LoginChallengeRequest{Ticket: link, Setup: twofactor.TOTP}
	if link == "" {
		a.mu.Lock()
		body.User, body.Password = a.User, a.Password
		a.mu.Unlock()
	}
	err = a.call(ctx, "/v1/login/challenge", "", body, &challenge)
	return challenge, err
}

// TwoFactorStatus returns the caller's second factors.
func (c *Client) TwoFactorStatus(ctx context.Context) (status twofactor.Status, err error) {
	err = c.callTwoFactor(ctx, http.MethodGet, "", nil, &status)
	return status, err
}

// Reauthenticate lets the session change factors for ten minutes, as signing in does. Call it after [chat.ReasonRecentSignInRequired].
// code is an authenticator code or a recovery code, or empty if the account has no factor.
func (c *Client) Reauthenticate(ctx context.Context, password, code string) error {
	body := twofactor.Confirmation{Password: password}
	if code != "" {
		body.SecondFactor = &twofactor.Proof{Code: code}
	}
	return c.callTwoFactor(ctx, http.MethodPost, "/confirm", body, nil)
}

// TOTPChallenge returns a secret for an authenticator app. Pass the challenge and the app's code to [Client.AddFactor] within ten minutes.
func (c *Client) TOTPChallenge(ctx context.Context) (challenge twofactor.Challenge, err error) {
	err = c.callTwoFactor(ctx, http.MethodPost, "/challenge", twofactor.ChallengeRequest{Setup: twofactor.TOTP}, &challenge)
	return challenge, err
}

// AddFactor adds the factor of a challenge. An authenticator app replaces the previous one. The first factor signs out the user's other
// devices, and comes with recovery codes, which cannot be read again.
func (c *Client) AddFactor(ctx context.Context, proof twofactor.Proof) (added twofactor.Added, err error) {
	err = c.callTwoFactor(ctx, http.MethodPost, "/factors", proof, &added)
	return added, err
}

// RemoveFactor removes a factor. Removing the last one turns two-factor sign-in off, or fails with [chat.ReasonLastFactor] if it is required.
func (c *Client) RemoveFactor(ctx context.Context, id string) error {
	return c.callTwoFactor(ctx, http.MethodDelete, "/factors/"+url.PathEscape(id), nil, nil)
}

// RegenerateRecoveryCodes replaces the caller's recovery codes for two-factor sign-in, and returns the new ones.
func (c *Client) RegenerateRecoveryCodes(ctx context.Context) ([]string, error) {
	var answer twofactor.RecoveryCodes
	err := c.callTwoFactor(ctx, http.MethodPost, "/recovery-codes", nil, &answer)
	return answer.RecoveryCodes, err
}

// callTwoFactor is like [Client.callHTTP], but does not wait for a rate limit to end. By then the code would have expired, and would count
// as another wrong guess.
func (c *Client) callTwoFactor(ctx context.Context, method, route string, body, out any) error {
	encoded, err := json.Marshal(body)
	if err != nil {
		return fault(opTwoFactor, chat.Invalid, "the passkey is not valid JSON", err)
	}
	return c.transfer(ctx, opTwoFactor, func(ctx context.Context, t *transfer) error {
		r := request{method: method, path: "/v1/two-factor" + route, header: http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {t.key.String()}}}
		for {
			if body != nil {
				r.body = bodyOf(encoded)
			}
			err := t.call(ctx, r, answerBytesMax, out)
			if err == nil || chat.CodeOf(err) == chat.RateLimited {
				return err
			}
			if err := t.retry(ctx, err); err != nil {
				return err
			}
		}
	})
}
