package user

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func (a *app) emailCommand() *cobra.Command {
	var remove, verify, status bool
	cmd := &cobra.Command{
		Use:   "email [EMAIL]",
		Short: "List, add, verify or remove your email addresses",
		Long: `With EMAIL, add an email address to your account. You can then sign in with that
address instead of your username. Without EMAIL, list your email addresses.

Password reset links and notices go only to a verified address. --verify prompts
for your password and sends a link. Open it, or pass it instead of EMAIL.`,
		Example: `  chatnode account email ann@example.org
  chatnode account email ann@example.org --verify
  chatnode account email ann@example.org --remove`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if remove && len(args) == 0 {
			return cli.UsageError("--remove requires an email address")
		}
		if verify && len(args) == 0 || status && len(args) > 0 {
			return cli.UsageError("--verify requires an email address, and --status takes none")
		}
		base, kind, token := cli.ParseLink(strings.Join(args, ""))
		if base != "" && (remove || kind != cli.LinkVerify) {
			return cli.UsageError("expected an email address, or a verification link without --remove")
		}
		if err := a.useServerIfSignedIn(cmd, base); err != nil {
			return err
		}
		c, err := a.connectAsUser(cmd)
		if err != nil {
			return err
		}
		switch {
		case kind == cli.LinkVerify:
			return c.Post(cmd.Context(), "/v1/email/confirm", map[string]string{"token": token}, &struct{}{})
		case verify:
			return a.verifyEmail(cmd, c, args[0])
		case status:
			return a.printEmailStatus(cmd, c)
		}
		const path = "/v1/addresses"
		if len(args) == 1 {
			method := http.MethodPut
			if remove {
				method = http.MethodDelete
			}
			return c.Do(cmd.Context(), method, path+"/"+url.PathEscape(args[0]), nil, &struct{}{})
		}
		var answer struct {
			Addresses []string `json:"addresses"`
		}
		if err := c.Get(cmd.Context(), path, &answer); err != nil {
			return err
		}
		for _, one := range answer.Addresses {
			fmt.Fprintln(a.Stdout, cli.OneLine(one))
		}
		return nil
	}
	cmd.Flags().BoolVar(&remove, "remove", false, "remove the email address from your account")
	cmd.Flags().BoolVar(&verify, "verify", false, "send a verification link to the email address")
	cmd.Flags().BoolVar(&status, "status", false, "also list whether each email address is verified")
	cmd.MarkFlagsMutuallyExclusive("remove", "verify")
	cli.ConnectionFlags(cmd.Flags())
	return cmd
}

type emailList struct {
	Addresses        []client.EmailAddress `json:"addresses"`
	PasswordRequired bool                  `json:"password_required"`
}

func (a *app) printEmailStatus(cmd *cobra.Command, c *adminclient.Client) error {
	var list emailList
	err := c.Get(cmd.Context(), "/v1/email/addresses", &list)
	for _, one := range list.Addresses {
		status := "unverified"
		if one.Verified {
			status = "verified"
		}
		fmt.Fprintln(a.Stdout, cli.OneLine(one.Address), status)
	}
	return err
}

func (a *app) verifyEmail(cmd *cobra.Command, c *adminclient.Client, address string) error {
	var list emailList
	body := map[string]string{"to": address}
	err := c.Get(cmd.Context(), "/v1/email/addresses", &list)
	if err == nil && list.PasswordRequired {
		body["password"], err = a.password(cmd, "password: ")
	}
	if err != nil {
		return err
	}
	return c.Post(cmd.Context(), "/v1/email/verification", body, &struct{}{})
}

// addEmailFields adds an email address to a registration. The default is the address in an emailed invite link.
func (a *app) addEmailFields(body map[string]string, address, link string) {
	_, params, _ := strings.Cut(strings.TrimSpace(link), "&")
	mailed, _ := url.ParseQuery(params) // skips malformed parameters
	if address == "" && mailed.Has("email") {
		address = mailed.Get("email")
		fmt.Fprintf(a.Stderr, "chatnode: %s will be able to reset your password; if it is not your address, use --email\n", cli.OneLine(address))
	}
	if address != "" {
		body["email"], body["email_proof"] = address, mailed.Get("proof")
	}
}

func (a *app) forgotPasswordCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "forgot-password EMAIL",
		Short:   "Request a password reset link by email",
		Example: "  chatnode account forgot-password ann@example.org --addr https://chat.example.org",
		Args:    cobra.ExactArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		base, err := a.Address(cmd)
		if err != nil {
			return err
		}
		if err := (&adminclient.Client{Base: base}).Post(cmd.Context(), "/v1/email/reset", map[string]string{"to": args[0]}, &struct{}{}); err != nil {
			return err
		}
		return a.Printf("if an account has verified this address, it will receive a link: open it, or pass it to chatnode login\n" +
			"an account that uses single sign-on has no password to reset: run chatnode login --sso\n")
	}
	cmd.Flags().String("addr", "", addrUsage)
	return cmd
}
