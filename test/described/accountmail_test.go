package described

import (
	"errors"
	"slices"

	"github.com/chatnode/chatnode/client"
)

// accountMail follows emailed links over HTTP, and then with the Go SDK.
func (w *world) accountMail() {
	ctx, address := w.Context(), "mia@example.org"
	w.run(`
		op POST admin/invitations/email {"to":"new@example.org","ttl_seconds":60,"locale":"es"}
		op POST admin/users {"user":"mia","password":"$password","admin":false}
		mia = - POST login {"user":"mia","password":"$password"}
		mia POST conversations {"conv":"mailed","kind":"group","title":"Mailed"}
		once = mia POST conversations/mailed/invitations {"uses":1}
		mia POST email/invitation {"to":"new@example.org","join":"mailed/${once.code}"}
		- POST email/reset {"to":"nobody@example.org"}
		mia POST email/verification {"to":"old@example.org","password":"$password"}`)
	w.vars["mailed"] = w.smtp.Next(w, "old@example.org").Links[0]
	w.run(`
		- POST email/link {"token":"$mailed"} until "mia"
		mia POST email/confirm {"token":"$mailed"}
		mia GET email/addresses until "verified":true`)

	mia := &client.Account{Addresses: []string{w.url}, User: "mia", Password: w.get("password")}
	c := must(client.Dial(ctx, mia.Addresses, mia.Token, client.DefaultConfig()))
	defer func() { _ = c.Close() }()
	err := errors.Join(
		c.InviteByEmail(ctx, client.Invitation{Conv: "mailed"}, "guest@example.org", "zh"),
		c.RemoveEmail(ctx, "old@example.org"),
		c.VerifyEmail(ctx, address, mia.Password), c.ConfirmEmail(ctx, w.smtp.Next(w, address).Links[0]), mia.RequestPasswordReset(ctx, address),
	)
	if got := must(c.EmailAddresses(ctx)); err != nil || !slices.Equal(got, []client.EmailAddress{{Address: address, Verified: true, Primary: true}}) {
		w.Fatalf("the addresses are %v, %v", got, err)
	}
	again := &client.Account{Addresses: mia.Addresses, Password: "another password"}
	if u := must(again.ResetPassword(ctx, w.smtp.Next(w, address).Links[0])); u != "mia" {
		w.Errorf("the link signed in %s", u)
	}
	w.run(`op POST admin/users/reset {"user":"mia","ticket":true} until "unverified":["mia@example.org"]`)
}
