package user

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/chatnode/chatnode/auth/secretfile"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/fs/textfile"
)

func (a *app) loginCommand() *cobra.Command {
	var useSSO bool
	var via string
	cmd := &cobra.Command{
		Use:   "login USER",
		Short: "Sign in and save the session for other commands",
		Long: `Sign in and save the session on this machine. Other commands then authenticate
as this user.

USER is a username, an email address, or a link printed by
"chatnode user add --link" or "chatnode user reset --link". With a link, you are
prompted to choose a new password. "chatnode account forgot-password" emails you a link.
A link selects its server, unless --addr or CHATNODE_ADDR is set.

With two-factor sign-in, you are also prompted for a code. If the workspace
requires a second factor and you have none, you set up an authenticator app.

With --sso, omit USER and sign in through your organization's OpenID Connect
provider. The command opens a browser. If this machine has no browser, it prints
a code to enter in a browser on another device. If the server has several
providers, pass the provider's ID as the argument.`,
		Example: `  chatnode login ann --addr https://chat.example.org
  chatnode login --sso --addr https://chat.example.org
  chatnode login --sso staff --via device`,
		Args: func(cmd *cobra.Command, args []string) error {
			if useSSO {
				return cobra.MaximumNArgs(1)(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
	}
	cmd.Flags().BoolVar(&useSSO, "sso", false, "sign in with single sign-on (OpenID Connect) instead of a password")
	cmd.Flags().StringVar(&via, "via", "",
		`how to sign in with --sso: "browser" opens a local browser, "device" prints a code to enter elsewhere (default: browser, if available)`)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if via != "" && (!useSSO || via != "browser" && via != "device") {
			return cli.UsageError("--via requires --sso and must be browser or device")
		}
		if useSSO {
			return a.signInWithSSO(cmd, strings.Join(args, ""), via)
		}
		if strings.Contains(args[0], "#") {
			return a.signInByLink(cmd, args[0])
		}
		return a.signIn(cmd, "/v1/login", args[0], map[string]string{})
	}
	signInFlags(cmd)
	codeFlag(cmd)
	return cmd
}

func (a *app) registerCommand() *cobra.Command {
	var invitation, name, address string
	cmd := &cobra.Command{
		Use:     "register USER",
		Short:   "Create your own account and sign in",
		Example: `  chatnode account register ann --name "Ann Lee" --addr https://chat.example.org`,
		Args:    cobra.ExactArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		body, err := a.invitationFields(cmd, invitation)
		if err != nil {
			return err
		}
		if name != "" {
			body["name"] = name
		}
		a.addEmailFields(body, address, invitation)
		return a.signIn(cmd, "/v1/register", args[0], body)
	}
	signInFlags(cmd)
	cmd.Flags().StringVar(&invitation, "invitation", "",
		"invitation code or link; a link selects the server unless --addr is set, and a link to a conversation also adds you to it")
	cmd.Flags().StringVar(&name, "name", "", "display name that other users see")
	cmd.Flags().StringVar(&address, "email", "", "your email address, to be verified (default: the recipient of an emailed invitation)")
	return cmd
}

func signInFlags(cmd *cobra.Command) {
	cmd.Flags().String("addr", "", addrUsage)
	passwordFileFlag(cmd)
}

func passwordFileFlag(cmd *cobra.Command) {
	cmd.Flags().String("password-file", "", "file containing the password (default: prompt, or read standard input)")
}

// signIn reads a password, authenticates at the API route `path` and saves the session.
func (a *app) signIn(cmd *cobra.Command, path, user string, body map[string]string) error {
	base, err := a.Address(cmd)
	if err != nil {
		return err
	}
	read := a.password
	if path == "/v1/register" {
		read = a.newPassword
	}
	password, err := read(cmd, "password: ")
	if err != nil {
		return err
	}
	body["user"], body["password"] = user, password
	all, err := a.Sessions()
	if err != nil {
		return err
	}
	if before := all.At(base); strings.EqualFold(string(before.User), user) { // reuse the device ID, so that the new session replaces the old one
		body["device"] = string(before.Device)
	}
	err = a.begin(cmd, base, path, body)
	if hasReason(err, chat.ReasonWrongCredentials) && offersSSO(cmd.Context(), base) { // for everyone, because the server does not say who uses it
		return fmt.Errorf("%w; if you use single sign-on, run chatnode login --sso", err)
	}
	return err
}

// begin signs in to the server and saves the new session.
func (a *app) begin(cmd *cobra.Command, base, path string, body map[string]string) error {
	// A registration or link can be used only once, so first check that the session can be saved.
	if err := a.SaveSession("", client.Grant{}); err != nil {
		return err
	}
	host, _ := os.Hostname() // the name is only for display
	body["device_name"] = strings.TrimSpace("chatnode " + host)
	server, err := cli.SignInClient(cmd.Context(), base)
	if err != nil {
		return err
	}
	s, err := a.authenticate(cmd, server, path, body)
	if err != nil {
		return err
	}
	if err := errors.Join(a.SaveSession(base, s.Grant), a.printRecoveryCodes(s.RecoveryCodes)); err != nil {
		return err
	}
	if err := a.SaveAddress(base); err != nil {
		return err
	}
	a.becomeFirstDevice(cmd.Context(), base, s.Grant)
	switch {
	case s.Joined != "":
		return a.Printf("signed in as %s at %s, and joined %s\n", s.User, base, s.Joined)
	case body["join"] != "" && s.RecoveryCodes == nil: // after the setup of a factor, the response does not say whether the user has joined
		fmt.Fprintln(a.Stderr, "chatnode: the account was created but has not joined the conversation: pass the link to chatnode conversation accept")
	}
	return a.Printf("signed in as %s at %s\n", s.User, base)
}

// lines returns a size-limited reader for standard input. It reads ahead, so a command's prompts share it.
func (a *app) lines() *bufio.Reader {
	if a.input == nil {
		a.input = bufio.NewReader(textfile.NewReader(io.LimitReader(a.Stdin, 8<<10)))
	}
	return a.input
}

// password reads an existing password. A wrong encoding causes only a warning, because older releases set passwords from such input.
func (a *app) password(cmd *cobra.Command, prompt string) (string, error) {
	password, err := a.readPassword(cmd, prompt)
	if doubt := cli.CheckPassword(password); doubt != nil {
		a.PrintError(fmt.Errorf("warning: %w", doubt))
	}
	return password, err
}

// newPassword reads a password that is about to be set.
func (a *app) newPassword(cmd *cobra.Command, prompt string) (string, error) {
	password, err := a.readPassword(cmd, prompt)
	return password, errors.Join(err, cli.CheckPassword(password))
}

// readPassword reads a password from --password-file, from the terminal with echo off, or from the next line of stdin.
func (a *app) readPassword(cmd *cobra.Command, prompt string) (string, error) {
	if file := cli.FlagText(cmd, "password-file"); file != "" {
		b, err := textfile.ReadFile(file)
		if err != nil {
			return "", fmt.Errorf("cannot read the password file: %w", err)
		}
		return secretfile.Word(b), nil
	}
	if f, ok := a.Stdin.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		fmt.Fprint(a.Stderr, prompt)
		b, err := term.ReadPassword(int(f.Fd()))
		fmt.Fprintln(a.Stderr)
		return string(b), err
	}
	line, err := a.lines().ReadString('\n')
	if line = strings.TrimRight(line, "\r\n"); line == "" {
		return "", errors.Join(errors.New("no password given: type it, or use --password-file"), ignoreEOF(err))
	}
	return line, ignoreEOF(err)
}

func ignoreEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

func (a *app) logoutCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "logout",
		Short:   "Sign out and delete the saved session",
		Example: "  chatnode account logout",
		Args:    cobra.NoArgs,
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		base, err := a.Address(cmd)
		if err != nil {
			return err
		}
		all, err := a.Sessions()
		if err != nil {
			return err
		}
		s := all.At(base)
		if s.User == "" {
			return fmt.Errorf("you are not signed in at %s", base)
		}
		server, err := cli.SignInClient(cmd.Context(), base)
		if err == nil {
			err = server.Post(cmd.Context(), "/v1/logout", map[string]string{"refresh_token": s.Refresh}, &struct{}{})
		}
		if err != nil {
			return fmt.Errorf("sign-out failed, and the session is still active: %w", err)
		}
		if (&deviceDir{path: a.devicePath(base, s.User)}).isDevice() { // keep the keys, because this may be the user's only device
			fmt.Fprintln(a.Stderr, "chatnode: your encryption keys remain on this machine; to delete them, sign in and run chatnode account device forget")
		}
		return a.SaveSession(base, client.Grant{})
	}
	cmd.Flags().String("addr", "", addrUsage)
	return cmd
}

func (a *app) whoamiCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "whoami",
		Short:   "Print the user that commands authenticate as",
		Example: "  chatnode account whoami",
		Args:    cobra.NoArgs,
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var me struct {
			User string `json:"user"`
		}
		if err := c.Get(ctx, "/v1/me", &me); err != nil {
			return err
		}
		return a.Printf("%v\n", me.User)
	})
}

const addrUsage = "URL of a node; HOST:PORT means https, except on loopback (default: $CHATNODE_ADDR, then the last login, then http://127.0.0.1:7400)"
