package webhooks

import (
	"cmp"
	"errors"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/fsm/webhook"
)

// These errors hold a whole webhook. They are not stored as stopped lanes, so delivery continues by itself if the auth secret returns.
var (
	errWithdrawn  = errors.New("the auth secret with which it was set up has been replaced; resume it if you recognize its URL")
	errUnreadable = errors.New("its secret was sealed with another auth secret; add that to auth.accept_secret_files, or rotate the webhook's secret")
)

// needsOperator reports whether a lane cannot continue by retrying.
func needsOperator(f webhook.Failure) bool {
	return f.Stopped || f.Error == errWithdrawn.Error() || f.Error == errUnreadable.Error()
}

func secretPurpose(name string) string { return "cluster webhook " + name }

// unseal returns a webhook with its secrets in plaintext, and the reason why it must not deliver, if any.
func unseal(w webhook.Webhook, secret *auth.HS256) (unsealed webhook.Webhook, held error) {
	var ok bool
	if w.OldSecret, ok = secret.OpenStored(secretPurpose(w.Name), w.OldSecret); !ok { // the operator has replaced an unreadable secret
		w.OldSecretEndMS = 0
	}
	if w.Secret, ok = secret.OpenStored(secretPurpose(w.Name), w.Secret); !ok {
		return w, errUnreadable
	}
	if secret.Withdrawn(w.Signer) {
		return w, errWithdrawn
	}
	return w, nil
}

// Resealing returns the command that brings a webhook up to date with the auth secret, whether it is needed, and whether the webhook's
// secret can be read at all. A webhook from before feature level 10 is assumed to have been set up with the current auth secret.
func Resealing(w *webhook.Webhook, secret *auth.HS256) (c webhook.Reseal, needed, readable bool) {
	c = webhook.Reseal{Name: w.Name, ID: w.ID, Revision: w.Revision, Signer: cmp.Or(secret.Adopt(w.Signer), secret.Fingerprint())}
	c.Secret, readable = secret.ResealStored(secretPurpose(w.Name), w.Secret)
	c.OldSecret, _ = secret.ResealStored(secretPurpose(w.Name), w.OldSecret)
	return c, c.Secret != w.Secret || c.OldSecret != w.OldSecret || c.Signer != w.Signer, readable
}
