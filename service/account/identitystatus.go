package account

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

// This file tells administrators how an account signs in with SSO, and why an approved one does not yet.

// LinkStatus describes the link and the approval of an account; see [user.IdentityLink] and [user.Approval].
type LinkStatus struct {
	Identity  chat.UserID `json:"identity,omitempty"`
	Former    chat.UserID `json:"former,omitempty"`
	Expected  chat.UserID `json:"expected,omitempty"` // the approved identity, which has not signed in yet
	Awaits    string      `json:"awaits,omitempty"`   // the approved email address
	Expired   bool        `json:"expired,omitempty"`
	Missed    chat.UserID `json:"missed,omitempty"`
	Miss      string      `json:"miss,omitempty"`
	Exception bool        `json:"exception,omitempty"` // see [user.Account.Exempt]
	Rejected  bool        `json:"rejected,omitempty"`
}

var missNames = map[user.Miss]string{user.MissUnverified: "unverified", user.MissOther: "other", user.MissConflict: "conflict", user.MissInactive: "inactive"}

// LinkStatus returns nil if there is nothing to say about the account.
func (s *Directory) LinkStatus(a *user.Account) *LinkStatus {
	approval := a.Approved()
	status := LinkStatus{
		Identity: a.Linked.Identity, Former: a.Linked.Former, Expected: approval.Identity, Awaits: approvedAddress(approval),
		Expired: approval.Identity == "" && approval.Expired(s.clusterNow().UnixMilli()),
		Missed:  approval.Missed, Miss: missNames[approval.Miss], Exception: a.Exempt, Rejected: a.Rejected,
	}
	if status == (LinkStatus{}) || a.Flags&user.Deleted != 0 {
		return nil
	}
	return &status
}

// approvedAddress returns the email address of an approval, without the provider's prefix.
func approvedAddress(a user.Approval) string {
	return strings.TrimPrefix(a.Address, string(user.ProviderPrefix(chat.UserID(a.Address))))
}

// latestTarget returns the approved identity, or else the approved address, or else the linked identity. Each has its provider's prefix.
func latestTarget(a *user.Account) chat.UserID {
	approval := a.Approved()
	return cmp.Or(approval.Identity, chat.UserID(approval.Address), a.Linked.Identity)
}

// approvesFor reports whether an account has an approval for the provider with a prefix.
func approvesFor(a *user.Account, prefix string) bool {
	return a.Approved().Exists() && string(user.ProviderPrefix(latestTarget(a))) == prefix
}

// explainLink says what is unusual about a linked account, if anything.
func explainLink(a *user.Account) string {
	switch {
	case a.Password != "" && a.Exempt:
		return "has a password that outlasts a removal at the provider"
	case a.Password != "":
		return "also has a password from a reset"
	case a.Rejected:
		return "the provider has rejected the last sign-in, which may only have expired"
	}
	return ""
}

// explainWait says why an account's approval has not become a link, and what to do about it.
func (s backend) explainWait(account *user.Account) string {
	u, a := account.User, account.Approved()
	since, relink := time.UnixMilli(a.SinceMS).UTC().Format(time.DateOnly), fmt.Sprintf("chatnode user link-sso %s --to %s", u, a.Missed)
	var reasons []string
	switch {
	case a.Exists() && account.Flags&user.Disabled != 0:
		reasons = append(reasons, "nobody can sign in while the account is disabled: unless the person has left, run chatnode user enable "+string(u))
	case a.Identity != "":
		reasons = append(reasons, unusedIdentityNote(a))
	case a.Expired(s.clusterNow().UnixMilli()):
		reasons = append(reasons, "the approval of "+since+" has expired")
	case a.Exists() && a.Miss == 0:
		reasons = append(reasons, "the provider has not presented this address since "+since)
	}
	switch a.Miss {
	case user.MissUnverified:
		reasons = append(reasons, fmt.Sprintf("%s came with the address, but it was not verified (email_verified or xms_edov): "+
			"add that claim at the provider, or if this is the right person, run %s", a.Missed, relink))
	case user.MissOther:
		reasons = append(reasons, fmt.Sprintf("%s has signed in with this account's address: if this is the right person, run %s", a.Missed, relink))
	case user.MissConflict:
		reasons = append(reasons, fmt.Sprintf("%s could not be linked: if this is the right person, run %s", a.Missed, relink))
	case user.MissInactive:
		reasons = append(reasons, fmt.Sprintf("SCIM has %s as inactive: activate them at the provider, and run %s", a.Missed, relink))
	}
	return strings.Join(reasons, "; ")
}

func unusedIdentityNote(a user.Approval) string {
	meanwhile := "the password stays valid"
	if a.From != "" {
		meanwhile = string(a.From) + " still signs in"
	}
	return fmt.Sprintf("nobody has signed in as %s yet, and %s until then", a.Identity, meanwhile)
}

// ResetWarning returns what an administrator must know before handing a password or a sign-in link to a user of SSO.
func (s *SignIn) ResetWarning(a *user.Account, exempt bool) string {
	warning := fmt.Sprintf("%s signs in with single sign-on as %s, and needs no password. ", a.User, a.ProviderID())
	switch {
	case a.Rejected:
		return warning + "The identity provider has rejected their last sign-in, so they may have been removed. This reset lets them in anyway."
	case exempt, !a.BelongsToProvider():
		return warning + "This reset lets them in even after the identity provider has removed them."
	}
	return warning + "What this reset grants ends when the identity provider rejects or stops confirming their last sign-in, or SCIM deactivates them. " +
		"If they have no SSO sign-in and you do not use SCIM, only disabling the account ends it."
}

// SetExempt decides whether a user's password and its sessions outlast their removal at the identity provider.
func (s *Provisioning) SetExempt(ctx context.Context, u chat.UserID, exempt bool) error {
	_, err := s.do(ctx, opLink, string(u), user.SetExempt{User: u, Exempt: exempt})
	return err
}
