package user

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func (a *app) passwordCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "password",
		Short: "Change your password and sign out your other devices",
		Long: `Change your password. The command prompts for the current password and then for
the new one. If standard input is not a terminal, it reads them from the first
two lines. If you have no password yet, enter any text as the current one.

This also revokes your invitations. Email addresses that other devices added must
be verified again. The command lists your incoming webhooks that keep working.`,
		Example: "  chatnode account password",
		Args:    cobra.NoArgs,
	}
	revoke := cmd.Flags().Bool("revoke-webhooks", false, "also stop your incoming webhooks, in case someone else has used your account")
	codeFlag(cmd)
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		if hasNoPassword(ctx, c) {
			return errors.New("you sign in with single sign-on and have no password here; change your password at your identity provider")
		}
		was, err := a.password(cmd, "current password: ")
		if err != nil {
			return err
		}
		password, err := a.newPassword(cmd, "new password: ")
		if err != nil {
			return err
		}
		body := map[string]any{"password": was, "new_password": password, "revoke_webhooks": *revoke}
		f := &factors{app: a, cmd: cmd, server: c} // the first password of an account may need its second factor
		if err := f.change(ctx, http.MethodPost, "/v1/password", body, &struct{}{}); err != nil {
			return err
		}
		a.listKeptWebhooks(ctx, c)
		return nil
	})
}

// hasNoPassword spares a user of single sign-on a prompt that they cannot answer. If it fails, the request that follows reports why.
func hasNoPassword(ctx context.Context, c *adminclient.Client) bool {
	var password struct{ Allowed bool }
	return c.Get(ctx, "/v1/password", &password) == nil && !password.Allowed
}

// listKeptWebhooks prints the incoming webhooks that still work after a password change.
func (a *app) listKeptWebhooks(ctx context.Context, c *adminclient.Client) {
	var own struct {
		Webhooks []struct{ Conv, ID, Name string }
	}
	if err := c.Get(ctx, "/v1/account/incoming", &own); err != nil {
		fmt.Fprintf(a.Stderr, "warning: the password was changed, but your incoming webhooks could not be listed: %v\n", err)
	}
	for _, w := range own.Webhooks {
		fmt.Fprintf(a.Stderr, "Your webhook %q keeps working. If you do not recognize it, run: chatnode conversation incoming-webhook revoke %s %s\n",
			w.Name, w.Conv, w.ID)
	}
}

func (a *app) deleteAccountCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "delete",
		Short: "Permanently delete your own account",
		Long: `Permanently delete your account, after prompting for your password. This revokes
your sessions and removes you from all conversations. Your messages remain, and
no one else can register your username.`,
		Example: "  chatnode account delete",
		Args:    cobra.NoArgs,
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		if hasNoPassword(ctx, c) {
			return errors.New("you sign in with single sign-on and have no password to confirm this with; ask an administrator to delete your account")
		}
		password, err := a.password(cmd, "password: ")
		if err != nil {
			return err
		}
		var gone client.Grant
		if err := c.Post(ctx, "/v1/unregister", map[string]string{"password": password}, &gone); err != nil {
			return err
		}
		if all, err := a.Sessions(); err != nil || all.At(c.Base).User != gone.User {
			return err // the deleted account is not the one in the saved session
		}
		return a.SaveSession(c.Base, client.Grant{})
	})
}

func (a *app) sessionsCommand() *cobra.Command {
	var end string
	cmd := &cobra.Command{
		Use:   "sessions",
		Short: "List or revoke your sign-in sessions",
		Example: `  chatnode account sessions
  chatnode account sessions --revoke DEVICE`,
		Args: cobra.NoArgs,
	}
	cmd.Flags().StringVar(&end, "revoke", "", "revoke the session with this device ID")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		if end != "" {
			return c.Do(ctx, http.MethodDelete, "/v1/sessions/"+url.PathEscape(end), nil, &struct{}{})
		}
		var answer struct {
			Sessions []struct {
				Device  string `json:"device"`
				Name    string `json:"device_name"`
				Renewed int64  `json:"renewed_ms"`
				Current bool   `json:"current"`
				Address string `json:"address"`
			} `json:"sessions"`
		}
		if err := c.Get(ctx, "/v1/sessions", &answer); err != nil {
			return err
		}
		rows := [][]string{{"DEVICE", "NAME", "USED", "", "ADDRESS"}}
		for _, s := range answer.Sessions {
			here := ""
			if s.Current {
				here = "this device"
			}
			rows = append(rows, []string{s.Device, cli.OrDash(s.Name), time.UnixMilli(s.Renewed).Format(time.DateTime), here, cli.OrDash(s.Address)})
		}
		return cli.Table(a.Stdout, rows...)
	})
}
