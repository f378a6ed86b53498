package main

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

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/textfile"
)

// accountCommands are for people with an account.
func (a *app) accountCommands() []*cobra.Command {
	return []*cobra.Command{
		a.registerCommand(), a.loginCommand(), a.logoutCommand(), a.whoamiCommand(), a.passwordCommand(),
		a.sessionsCommand(), a.addressCommand(), a.hookCommand(), a.unregisterCommand(),
	}
}

func (a *app) loginCommand() *cobra.Command {
	var byCompany bool
	var via string
	cmd := &cobra.Command{
		Use:   "login USER",
		Short: "Sign in; the other commands then speak as this user",
		Long: `login keeps a session for the other commands. In place of the name it takes an e-mail address of the user, or the
link that chatnode user add or reset has printed with --link: then it asks for the new password.

With --company it takes no name: you sign in at your company's identity provider, in a browser on this machine or, where
there is none, by typing a code into a browser elsewhere. If the service has several providers, name one: --company staff.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if byCompany {
				return cobra.MaximumNArgs(1)(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
	}
	cmd.Flags().BoolVar(&byCompany, "company", false, "sign in with your company's account")
	cmd.Flags().StringVar(&via, "via", "", "with --company: browser, on this machine, or device, by a code (default: browser if there is one)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if via != "" && (!byCompany || via != "browser" && via != "device") {
			return usageError("--via goes with --company, and is browser or device")
		}
		if byCompany {
			return a.signInByCompany(cmd, strings.Join(args, ""), via)
		}
		if strings.Contains(args[0], "#") {
			return a.signInByLink(cmd, args[0])
		}
		return a.signIn(cmd, "/v1/login", args[0], map[string]string{})
	}
	signInFlags(cmd)
	return cmd
}

func (a *app) registerCommand() *cobra.Command {
	var invitation, name string
	cmd := &cobra.Command{
		Use:   "register USER",
		Short: "Make an account, and sign in",
		Args:  cobra.ExactArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		body := map[string]string{"invitation": invitation}
		if join := joining(invitation); join != invitation {
			body = map[string]string{"join": join}
		}
		if name != "" {
			body["name"] = name
		}
		return a.signIn(cmd, "/v1/register", args[0], body)
	}
	signInFlags(cmd)
	cmd.Flags().StringVar(&invitation, "invitation", "", "the invitation that you were given, or its link; by a link to a conversation you also join that")
	cmd.Flags().StringVar(&name, "name", "", "the name that others see")
	return cmd
}

func signInFlags(cmd *cobra.Command) {
	cmd.Flags().String("addr", "", addrUsage)
	cmd.Flags().String("password-file", "", "file with the password (default: it is asked for, or read from standard input)")
}

// signIn asks for a session and keeps it.
func (a *app) signIn(cmd *cobra.Command, path, user string, body map[string]string) error {
	base, err := a.address(cmd)
	if err != nil {
		return err
	}
	password, err := a.password(cmd, a.lines(), "password: ")
	if err != nil {
		return err
	}
	body["user"], body["password"] = user, password
	all, err := a.readSessions()
	if err != nil {
		return err
	}
	if before := all[base]; strings.EqualFold(string(before.User), user) { // its place is taken
		body["device"] = string(before.Device)
	}
	return a.begin(cmd, base, path, body)
}

// begin begins a session, and keeps it.
func (a *app) begin(cmd *cobra.Command, base, path string, body map[string]string) error {
	// A name or a link can be used only once, so find out first whether the session could be kept.
	if err := a.keepSession("", client.Grant{}); err != nil {
		return err
	}
	host, _ := os.Hostname() // it is only shown
	body["device_name"] = strings.TrimSpace("chatnode " + host)
	var s struct {
		client.Grant
		Joined string `json:"joined"`
	}
	if err := (&caller{base: base}).post(cmd.Context(), path, body, &s); err != nil {
		return err
	}
	if err := a.keepSession(base, s.Grant); err != nil {
		return err
	}
	if err := a.rememberAddress(base); err != nil {
		return err
	}
	a.becomeFirstDevice(cmd.Context(), base, s.Grant)
	switch {
	case s.Joined != "":
		return a.printf("signed in as %s at %s, and joined %s\n", s.User, base, s.Joined)
	case body["join"] != "":
		fmt.Fprintln(a.stderr, "chatnode: the account is there, and has not joined yet: give the link to chatnode accept")
	}
	return a.printf("signed in as %s at %s\n", s.User, base)
}

// lines reads standard input where that is no terminal.
func (a *app) lines() *bufio.Reader { return bufio.NewReader(io.LimitReader(a.stdin, 8<<10)) }

// password takes a password from a file, from the terminal without showing it, or as the first
// line of standard input.
func (a *app) password(cmd *cobra.Command, stdin *bufio.Reader, prompt string) (string, error) {
	if file := flagText(cmd, "password-file"); file != "" {
		b, err := textfile.ReadFile(file)
		if err != nil {
			return "", fmt.Errorf("password: %w", err)
		}
		return textfile.Word(b), nil
	}
	if f, ok := a.stdin.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		fmt.Fprint(a.stderr, prompt)
		b, err := term.ReadPassword(int(f.Fd()))
		fmt.Fprintln(a.stderr)
		return string(b), err
	}
	line, err := stdin.ReadString('\n')
	if line = strings.TrimRight(line, "\r\n"); line == "" {
		return "", errors.Join(errors.New("no password was given: type it, or give --password-file"), ignoreEOF(err))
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
		Use:   "logout",
		Short: "End the session that login has begun",
		Args:  cobra.NoArgs,
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		base, err := a.address(cmd)
		if err != nil {
			return err
		}
		all, err := a.readSessions()
		if err != nil {
			return err
		}
		s, ok := all[base]
		if !ok {
			return fmt.Errorf("you are not signed in at %s", base)
		}
		if err := (&caller{base: base}).post(cmd.Context(), "/v1/logout", map[string]string{"refresh_token": s.Refresh}, &struct{}{}); err != nil {
			return fmt.Errorf("the session goes on: %w", err)
		}
		if (&deviceDir{path: a.devicePath(base, s.User)}).isDevice() { // it may be the user's only device, so it is never deleted unasked
			fmt.Fprintln(a.stderr, "chatnode: this machine reads your private conversations again after the next login; chatnode device forget ends that")
		}
		return a.keepSession(base, client.Grant{})
	}
	cmd.Flags().String("addr", "", addrUsage)
	return cmd
}

func (a *app) whoamiCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "whoami",
		Short: "Print the user whom the commands speak as",
		Args:  cobra.NoArgs,
	}
	return a.calling(cmd, func(ctx context.Context, c *caller, _ []string) error {
		var me struct {
			User string `json:"user"`
		}
		if err := c.get(ctx, "/v1/me", &me); err != nil {
			return err
		}
		return a.printf("%v\n", me.User)
	})
}
