package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire/twofactor"
)

const opEmail = "email"

// EmailAddress is one of a user's email addresses.
type EmailAddress struct {
	Address  string `json:"address"`  // in lowercase
	Verified bool   `json:"verified"` // by the user or by an identity provider
	Primary  bool   `json:"primary"`  // notices go to this address
	Managed  bool   `json:"managed"`  // it comes from an identity provider, and cannot be removed
}

// EmailAddresses returns the caller's email addresses. Like the other email methods of [Client], it requires the server feature "email".
func (c *Client) EmailAddresses(ctx context.Context) ([]EmailAddress, error) {
	if err := c.requireEmail(); err != nil {
		return nil, err
	}
	var list struct{ Addresses []EmailAddress }
	err := c.callHTTP(ctx, opEmail, request{method: http.MethodGet, path: "/v1/email/addresses"}, answerBytesMax, &list)
	return list.Addresses, err
}

// VerifyEmail adds an address to the caller's account, and sends it a verification link. It needs the caller's password, if there is one.
func (c *Client) VerifyEmail(ctx context.Context, address, password string) error {
	return c.postEmail(ctx, "verification", map[string]string{"to": address, "password": password})
}

// ConfirmEmail verifies an address of the caller with the emailed link or its token.
func (c *Client) ConfirmEmail(ctx context.Context, link string) error {
	return c.postEmail(ctx, "confirm", map[string]string{"token": link})
}

// RemoveEmail removes an address from the caller's account, which invalidates the links that were sent to it.
func (c *Client) RemoveEmail(ctx context.Context, address string) error {
	return c.callHTTP(ctx, opEmail, request{method: http.MethodDelete, path: "/v1/addresses/" + url.PathEscape(address)}, answerBytesMax, nil)
}

// InviteByEmail creates a single-use invitation, and sends it in the language of locale. It revokes the invitation if sending fails.
func (c *Client) InviteByEmail(ctx context.Context, i Invitation, address, locale string) error {
	if err := c.requireEmail(); err != nil {
		return err
	}
	i.Uses = 1
	made, err := c.Invite(ctx, i)
	if err != nil {
		return err
	}
	if err = c.postEmail(ctx, "invitation", map[string]string{"join": string(i.Conv) + "/" + made.Code, "to": address, "locale": locale}); err != nil {
		_ = c.TakeBack(ctx, i.Conv, made.Code) // otherwise it expires
	}
	return err
}

func (c *Client) requireEmail() error {
	if !slices.Contains(c.Welcome().Features, "email") {
		return fault(opEmail, chat.Invalid, "this server does not send email: ask the operator to set email.smtp_url", nil).WithReason(chat.ReasonFeatureDisabled)
	}
	return nil
}

// postEmail does not retry, because each attempt may send an email.
func (c *Client) postEmail(ctx context.Context, route string, fields map[string]string) error {
	if err := c.requireEmail(); err != nil {
		return err
	}
	body, _ := json.Marshal(fields) // cannot fail
	r := request{method: http.MethodPost, path: "/v1/email/" + route, header: http.Header{"Content-Type": {"application/json"}}, body: bodyOf(body)}
	return c.transfer(ctx, opEmail, func(ctx context.Context, t *transfer) error { return t.call(ctx, r, answerBytesMax, nil) })
}

// RequestPasswordReset asks for a password link. It succeeds whether or not an account has verified the address.
func (a *Account) RequestPasswordReset(ctx context.Context, address string) error {
	return a.call(ctx, "/v1/email/reset", "", map[string]string{"to": address}, &struct{}{})
}

// ResetPassword redeems a password link or its token. It makes a.Password the account's password, revokes all of the account's sessions,
// signs in, and returns the user.
func (a *Account) ResetPassword(ctx context.Context, link string) (chat.UserID, error) {
	user, _, err := a.ResetPasswordWithProof(ctx, link, twofactor.Proof{})
	return user, err
}
