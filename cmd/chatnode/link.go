package main

import (
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/client"
)

// What a link to the pages brings behind the #, where neither servers nor their logs see it.
const (
	linkTicket = "ticket" // signs in
	linkReset  = "reset"  // a ticket, too: the page asks for a new password first
	linkInvite = "invite" // to register
	linkJoin   = "join"   // a conversation
)

func linkTo(base, kind, value string) string {
	return base + "/#" + kind + "=" + strings.ReplaceAll(value, "+", "%2B") // a + is a space in forms
}

// hand prints a link that is for somebody else.
func (a *app) hand(base, kind, value string) error {
	if u, err := url.Parse(base); err == nil && isLoopback(u.Hostname()) {
		fmt.Fprintln(a.stderr, "chatnode: this link works only on this machine; to share it, set --addr to the server's public address")
	}
	return a.reveal(linkTo(base, kind, value))
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// joining gives the invitation to a conversation that a link brings, or what was given without one.
func joining(given string) string {
	if _, value, ok := strings.Cut(given, "#"+linkJoin+"="); ok {
		if value, err := url.PathUnescape(value); err == nil {
			return value
		}
	}
	return given
}

// signInByLink does in a terminal what a page does with a link.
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
