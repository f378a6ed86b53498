package admin

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/wire/twofactor"
)

func (a *app) twoFactorPolicyCommand() *cobra.Command {
	const path = "/v1/admin/two-factor"
	var policy twofactor.Policy
	cmd := &cobra.Command{
		Use:   "two-factor",
		Short: "Show or change who must use two-factor sign-in (2FA)",
		Long: `Show or change who must use two-factor sign-in. Those who have no second factor
must sign in again and set one up. "admins" includes users with an operator role.
Single sign-on, API keys and tokens are not affected.

To see who has a second factor, run "chatnode user list --two-factor".`,
		Example: "  chatnode workspace two-factor --require admins",
		Args:    cobra.NoArgs,
	}
	cmd.Flags().StringVar(&policy.Require, "require", "", "who must have a second factor: off, admins or everyone")
	dryRun := cmd.Flags().Bool("dry-run", false, "with --require, only show how many users would be signed out")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		valid := []string{twofactor.RequireOff, twofactor.RequireAdmins, twofactor.RequireEveryone}
		if (*dryRun || cmd.Flags().Changed("require")) && !slices.Contains(valid, policy.Require) {
			return cli.UsageError("--require must be off, admins or everyone")
		}
		return nil
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) (err error) {
		var preview admin.PolicyPreview
		previewPath := path + "/preview?require=" + policy.Require
		switch {
		case policy.Require == "":
			err = c.Get(ctx, path, &policy)
		case *dryRun:
			if err := c.Get(ctx, previewPath, &preview); err != nil {
				return err
			}
			return a.Printf("users who would be signed out: %d\n", preview.SignedOut)
		default:
			_ = c.Get(ctx, previewPath, &preview) // the count is only a courtesy
			err = adminclient.Command(ctx, c, path, policy)
		}
		if err != nil {
			return err
		}
		if preview.SignedOut > 0 {
			fmt.Fprintf(a.Stderr, "users who have no second factor and will be signed out: %d\n", preview.SignedOut)
		}
		return a.Printf("require: %s\n", policy.Require)
	})
}

func (a *app) userResetTwoFactorCommand() *cobra.Command {
	return a.changeUser(&cobra.Command{
		Use:   "reset-two-factor USER",
		Short: "Remove a user's second factors and revoke their sessions",
		Long: `Remove a user's passkeys, authenticator app and recovery codes, and sign the user
out everywhere. The password stays valid, so first make sure who is asking.

A lost device may have been misused, so the user's invite links and scheduled
messages are revoked, and their email addresses must be verified again. If the
user has no factor, nothing is revoked: use "chatnode user reset" instead.

If no administrator can sign in, run this command on a node, with the auth secret.`,
		Example: `  chatnode user reset-two-factor bob
  chatnode user reset-two-factor ann --auth-secret-file /etc/chatnode/auth.secret`,
	}, "/two-factor/reset", &admin.UserRequest{})
}

// addTwoFactorColumn extends a table that has a header and one row for each user.
func addTwoFactorColumn(rows [][]string, users []admin.UserAnswer) {
	rows[0] = append(rows[0], "TWO-FACTOR")
	for i, u := range users {
		state := "off"
		if u.TwoFactor {
			state = "on"
		}
		rows[i+1] = append(rows[i+1], state)
	}
}
