package client

import (
	"context"

	"github.com/chatnode/chatnode/chat"
)

// Offer is the preview of a conversation invitation, which anyone with the code can see.
type Offer struct {
	Conv  chat.ConvID `json:"conv"`  // the conversation to join
	State string      `json:"state"` // "open", "full" or "ended"; if it is "ended", the field By is the only detail shown
	By    Profile     `json:"by"`    // the inviter's ID and name; zero if that user may no longer invite

	Title       string `json:"title"`        // the conversation's title
	Topic       string `json:"topic"`        // the conversation's topic
	MemberCount int    `json:"member_count"` // the current number of members
	Registers   bool   `json:"registers"`    // the invitation also allows creating an account; see [Registration.Join]
}

// Offer returns the preview of an invitation without signing in. Only a.Addresses must be set.
func (a *Account) Offer(ctx context.Context, conv chat.ConvID, code string) (o Offer, err error) {
	err = a.call(ctx, "/v1/invitation", "", map[string]string{"join": string(conv) + "/" + code}, &o)
	return o, err
}

// Registration holds the optional parameters of [Account.Register].
type Registration struct {
	Invitation string // an account invitation code from an administrator
	Join       string // alternatively, a conversation invitation as CONVERSATION/CODE
	Name       string // the user's display name

	Email      string // an address to verify; requires a server that sends email
	EmailProof string // the value "proof" of an invite link that was sent to Email, which verifies it immediately
}

// Register creates an account with a.User and a.Password, and signs in. If r.Join is set, it also joins that
// conversation and returns its ID. If the returned ID is empty although r.Join was set, the account was created but
// joining failed; call [Client.Accept] to join. If the error has [chat.ReasonSecondFactorSetupRequired], the account was
// created too; continue with [Account.TOTPChallenge].
func (a *Account) Register(ctx context.Context, r Registration) (joined chat.ConvID, err error) {
	body := map[string]string{"user": a.User, "password": a.Password, "device_name": a.Name}
	for field, value := range map[string]string{"invitation": r.Invitation, "join": r.Join, "name": r.Name, "email": r.Email, "email_proof": r.EmailProof} {
		if value != "" {
			body[field] = value
		}
	}
	var answer struct {
		Grant
		Joined chat.ConvID `json:"joined"`
	}
	if err := a.call(ctx, "/v1/register", NewID().String(), body, &answer); err != nil {
		return "", err
	}
	return answer.Joined, a.adopt(ctx, answer.Grant)
}

// adopt continues with a new session.
func (a *Account) adopt(ctx context.Context, g Grant) error {
	a.mu.Lock()
	a.User, a.Grant, a.unkept = string(g.User), g, a.Keep != nil
	a.mu.Unlock()
	_, err := a.Token(ctx) // passes the grant to Keep
	return err
}
