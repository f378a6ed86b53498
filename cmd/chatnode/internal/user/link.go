package user

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// joinCode extracts the CONVERSATION/CODE value from an invite link. It returns any other input unchanged.
func joinCode(given string) string {
	if _, value, ok := strings.Cut(given, "#"+cli.LinkJoin+"="); ok {
		value, _, _ = strings.Cut(value, "&")
		if value, err := url.PathUnescape(value); err == nil {
			return value
		}
	}
	return given
}

// useServer makes the command connect to the server of a link, unless --addr selects another address.
func useServer(cmd *cobra.Command, base string) error {
	if cmd.Flags().Changed("addr") {
		return nil
	}
	return cmd.Flags().Set("addr", base)
}

// useServerIfSignedIn selects the server of a link only if the user has a session there. A link must not be able to redirect a token or the
// auth secret.
func (a *app) useServerIfSignedIn(cmd *cobra.Command, base string) error {
	if sessions, _ := a.Sessions(); sessions.At(base).User == "" || a.HasExplicitTarget(cmd) {
		return nil
	}
	return useServer(cmd, base)
}

// invitationFields returns the fields of a registration request for an invitation code or link. A link also selects the server, unless
// --addr or CHATNODE_ADDR names one.
func (a *app) invitationFields(cmd *cobra.Command, invitation string) (map[string]string, error) {
	base, kind, value := cli.ParseLink(invitation)
	server := cmp.Or(a.Env("CHATNODE_ADDR"), base)
	switch {
	case base != "" && kind == cli.LinkInvite:
		return map[string]string{"invitation": value}, useServer(cmd, server)
	case base != "" && kind == cli.LinkJoin:
		return map[string]string{"join": value}, useServer(cmd, server)
	case joinCode(invitation) != invitation:
		return map[string]string{"join": joinCode(invitation)}, nil
	case base != "":
		return nil, cli.UsageError("--invitation is not an invite link: copy the whole link, including the part after #, and put it in quotes")
	}
	return map[string]string{"invitation": invitation}, nil
}

// signInByLink redeems a sign-in or password reset link, as the web client would. The link selects the server, unless --addr or
// CHATNODE_ADDR names one.
func (a *app) signInByLink(cmd *cobra.Command, link string) (err error) {
	base, kind, ticket := cli.ParseLink(link)
	if base == "" || kind != cli.LinkTicket && kind != cli.LinkReset {
		return cli.UsageError("this is not a sign-in or password reset link")
	}
	if base, err = a.BaseURL(cmp.Or(cli.FlagText(cmd, "addr"), a.Env("CHATNODE_ADDR"), base), ""); err != nil {
		return err
	}
	body := map[string]string{"ticket": ticket}
	if kind == cli.LinkReset {
		if body["new_password"], err = a.newPassword(cmd, "new password: "); err != nil {
			return err
		}
	}
	return a.begin(cmd, base, "/v1/ticket", body)
}
