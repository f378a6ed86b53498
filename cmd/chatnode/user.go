package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/textfile"
	"github.com/chatnode/chatnode/node/admin"
)

const usersPath = "/v1/admin/users"

func (a *app) userCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "user",
		Short: "Add people and bots, and end their access",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return usageError("user: say what to do: add, list, reset, disable, enable, admin, sessions, delete or invite")
		},
	}
	cmd.AddCommand(
		a.userAddCommand(), a.userListCommand(), a.userResetCommand(), a.userAdminCommand(), a.userSessionsCommand(), a.userInviteCommand(),
		a.changeUser(&cobra.Command{Use: "disable USER", Short: "End the sessions of a user, and let him sign in no more"},
			"/disable", &admin.UserRequest{Disabled: true}),
		a.changeUser(&cobra.Command{Use: "enable USER", Short: "Let a disabled user sign in again"}, "/disable", &admin.UserRequest{}),
		a.changeUser(&cobra.Command{
			Use: "delete USER", Short: "Delete a user, for good",
			Long: `delete ends the sessions of a user and takes him out of all conversations. What he wrote stays there, and nobody
gets his name.`,
		}, "/delete", &admin.UserRequest{}),
	)
	return cmd
}

func (a *app) userAddCommand() *cobra.Command {
	var req admin.UserRequest
	cmd := &cobra.Command{
		Use:   "add USER",
		Short: "Make an account, or a key of a bot; prints the password or the key",
		Long: `add makes an account and prints a password for it, which its owner should change; or takes the one
in --password-file. The first whom an operator adds is an administrator. Somebody who has had his
name by tokens keeps it, and can sign in by the password from then on.

With --bot it prints a key, which a program uses as its bearer token. Each call makes another key.`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&req.Admin, "admin", false, "allow the control routes")
	cmd.Flags().BoolVar(&req.Bot, "bot", false, "a program, which signs in by a key")
	cmd.Flags().StringVar(&req.Key, "key-name", "", "for the key of a bot, to know it by")
	cmd.Flags().StringSliceVar(&req.Scopes, "scopes", nil, "what the key of a bot is for: read, send, manage (default: all)")
	return a.granting(cmd, usersPath, &req)
}

// granting completes a command that gives a user a way to sign in, and prints it: a password, a link or a key.
func (a *app) granting(cmd *cobra.Command, path string, req *admin.UserRequest) *cobra.Command {
	cmd.Flags().String("password-file", "", "file with the password (default: one is drawn and printed)")
	cmd.Flags().BoolVar(&req.Ticket, "link", false, "print a link instead, where the user chooses a password; it holds once, for a day")
	var drawn string
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		switch {
		case !req.Bot && (len(req.Scopes) > 0 || req.Key != ""):
			return usageError("--scopes and --key-name are for the key of a bot: add --bot")
		case req.Bot && req.Ticket:
			return usageError("a bot signs in by a key: leave out --link")
		case !req.Bot:
			req.Password, drawn, err = newPassword(cmd, req.Ticket)
		}
		return err
	}
	return a.calling(cmd, func(ctx context.Context, c *caller, args []string) error {
		req.User = chat.UserID(args[0])
		var got admin.UserAnswer
		if err := c.post(ctx, path, req, &got); err != nil {
			return err
		}
		if got.Admin && path == usersPath {
			fmt.Fprintf(a.stderr, "%s is an administrator\n", got.User)
		}
		if req.Ticket {
			return a.hand(c.base, linkReset, got.Ticket)
		}
		return a.reveal(cmp.Or(got.Key, drawn))
	})
}

// newPassword is that of the file, or a drawn one that has to be shown; none for who gets a link.
func newPassword(cmd *cobra.Command, link bool) (password, drawn string, err error) {
	file := flagText(cmd, "password-file")
	switch {
	case link && file != "":
		return "", "", usageError("give either --link or --password-file")
	case link:
		return "", "", nil
	case file == "":
		drawn = rand.Text()
		return drawn, drawn, nil
	}
	b, err := textfile.ReadFile(file)
	if err != nil {
		return "", "", fmt.Errorf("password: %w", err)
	}
	if password = textfile.Word(b); password == "" {
		return "", "", fmt.Errorf("password: %s is empty", file)
	}
	return password, "", nil
}

// reveal prints a secret that nobody can show again.
func (a *app) reveal(secret string) error {
	if secret == "" {
		return nil
	}
	if _, err := fmt.Fprintln(a.stdout, secret); err != nil {
		return errors.Join(errors.New("it was made and cannot be printed: make another one"), err)
	}
	return nil
}

// changeUser completes a command that posts a request about the user in its argument, and prints nothing.
func (a *app) changeUser(cmd *cobra.Command, route string, req *admin.UserRequest) *cobra.Command {
	cmd.Args = cobra.ExactArgs(1)
	return a.calling(cmd, func(ctx context.Context, c *caller, args []string) error {
		req.User = chat.UserID(args[0])
		var changed admin.UserAnswer
		err := c.post(ctx, usersPath+route, req, &changed)
		if changed.New {
			fmt.Fprintf(a.stderr, "chatnode: %s has never been here, and is refused from now on; if you meant somebody else, see chatnode user list\n", req.User)
		}
		return err
	})
}

func (a *app) userListCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List accounts, bots and those who sign in by tokens",
		Args:  cobra.NoArgs,
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return a.calling(cmd, func(ctx context.Context, c *caller, _ []string) error {
		var all admin.UsersAnswer
		if err := c.get(ctx, usersPath, &all); err != nil {
			return err
		}
		slices.SortFunc(all.Users, func(a, b admin.UserAnswer) int { return strings.Compare(string(a.User), string(b.User)) })
		if asJSON {
			return writeJSON(a.stdout, all)
		}
		rows := [][]string{{"USER", "KIND", "STATE", "SINCE"}}
		for _, u := range all.Users {
			state := "-"
			switch {
			case u.Deleted:
				state = "deleted"
			case u.Disabled:
				state = "disabled"
			case u.Admin:
				state = "admin"
			case len(u.Roles) > 0:
				state = "admin:" + strings.Join(u.Roles, ",")
			}
			rows = append(rows, []string{string(u.User), u.Kind, state, time.UnixMilli(u.CreatedMS).Format(time.DateOnly)})
		}
		return table(a.stdout, rows...)
	})
}

func (a *app) userResetCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "reset USER",
		Short: "Give a user another password, and end his sessions",
		Long: `reset prints another password for a user, and ends all his sessions. With --link it prints a link instead:
whoever opens it chooses the password, and until then nothing changes.`,
		Args: cobra.ExactArgs(1),
	}
	return a.granting(cmd, usersPath+"/reset", &admin.UserRequest{})
}

func (a *app) userInviteCommand() *cobra.Command {
	var ttl time.Duration
	cmd := &cobra.Command{Use: "invite", Short: "Make an invitation, by which one user can register", Args: cobra.NoArgs}
	cmd.Flags().DurationVar(&ttl, "ttl", 72*time.Hour, "how long it holds, at most 720h")
	return a.calling(cmd, func(ctx context.Context, c *caller, _ []string) error {
		var made admin.InvitationAnswer
		err := c.post(ctx, "/v1/admin/invitations", admin.InvitationRequest{TTLSeconds: int64(ttl / time.Second)}, &made)
		if err != nil {
			return err
		}
		return a.hand(c.base, linkInvite, made.Invitation)
	})
}

func (a *app) userAdminCommand() *cobra.Command {
	var off bool
	cmd := &cobra.Command{
		Use:   "admin USER",
		Short: "Make a user an administrator, in full or with roles, or take that back",
		Args:  cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&off, "off", false, "he is none any more, and has to sign in again")
	cmd.Flags().StringSlice("role", nil, roleUsage)
	var roles auth.Roles
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		roles, err = givenRoles(cmd, "off")
		return err
	}
	return a.calling(cmd, func(ctx context.Context, c *caller, args []string) error {
		var got admin.UserAnswer
		err := c.post(ctx, usersPath+"/admin", admin.UserRequest{User: chat.UserID(args[0]), Admin: !off && roles == 0, Roles: roles.Names()}, &got)
		if err == nil && roles != 0 && len(got.Roles) == 0 {
			return fmt.Errorf("the node is of a version without roles, and %s is no administrator now: upgrade the cluster first", args[0])
		}
		return err
	})
}

func (a *app) userSessionsCommand() *cobra.Command {
	var end string
	cmd := &cobra.Command{
		Use:   "sessions USER",
		Short: "List where a user is signed in, or the keys of a bot, or end one",
		Args:  cobra.ExactArgs(1),
	}
	cmd.Flags().StringVar(&end, "end", "", "the device whose session ends, or the key")
	return a.calling(cmd, func(ctx context.Context, c *caller, args []string) error {
		if end != "" {
			req := admin.UserRequest{User: chat.UserID(args[0]), Device: end}
			return c.post(ctx, usersPath+"/sessions/end", req, &admin.UserAnswer{})
		}
		var answer admin.SessionsAnswer
		if err := c.get(ctx, usersPath+"/sessions?user="+url.QueryEscape(args[0]), &answer); err != nil {
			return err
		}
		rows := [][]string{{"DEVICE", "NAME", "SINCE", "SCOPES"}}
		for _, s := range answer.Sessions {
			rows = append(rows, []string{string(s.Device), dash(s.Name), time.UnixMilli(s.OpenedMS).Format(time.DateTime), dash(strings.Join(s.Scopes, ","))})
		}
		return table(a.stdout, rows...)
	})
}
