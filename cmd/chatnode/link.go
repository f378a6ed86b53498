package main

import (
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/client"
)

// Kinds of value in a web client link. The value is in the URL fragment, so it does not reach servers or their logs.
const (
	linkTicket = "ticket" // signs the user in
	linkReset  = "reset"  // signs the user in after they choose a new password
	linkInvite = "invite" // invitation to register an account
	linkJoin   = "join"   // invitation to join a conversation
)

func linkTo(base, kind, value string) string {
	return base + "/#" + kind + "=" + strings.ReplaceAll(value, "+", "%2B") // form decoding would turn + into a space
}

// hand prints a link that is meant to be shared, with a warning if it points to a loopback address.
func (a *app) hand(base, kind, value string) error {
	if u, err := url.Parse(base); err == nil && isLoopback(u.Hostname()) {
		fmt.Fprintln(a.stderr, "chatnode: this link works only on this machine; to share it, set --addr to the server's public address")
	}
	return a.reveal(linkTo(base, kind, value))
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// joining extracts the CONVERSATION/CODE value from an invitation link. It returns any other input unchanged.
func joining(given string) string {
	if _, value, ok := strings.Cut(given, "#"+linkJoin+"="); ok {
		if value, err := url.PathUnescape(value); err == nil {
			return value
		}
	}
	return given
}

// signInByLink redeems a sign-in or password reset link, as the web client would.
func (a *app) signInByLink(cmd *cobra.Command, link string) error {
	u, err := url.Parse(link)
	if err != nil {
		return usageError("the sign-in link is not a valid URL")
	}
	kind, ticket, _ := strings.Cut(u.Fragment, "=")
	if kind != linkTicket && kind != linkReset {
		return usageError("this is not a sign-in or password reset link")
	}
	base, err := client.BaseURL(u.Scheme + "://" + u.Host)
	if err != nil {
		return err
	}
	body := map[string]string{"ticket": ticket}
	if kind == linkReset {
		if body["new_password"], err = a.password(cmd, a.lines(), "new password: "); err != nil {
			return err
		}
	}
	return a.begin(cmd, base, "/v1/ticket", body)
}
