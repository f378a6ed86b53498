package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/secretfile"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/account/usersearch"
)

func (a *app) userCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "user",
		Short: "Manage user accounts and bots (administrators only)",
		Example: `  chatnode user add ann
  chatnode user list`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return cli.UsageError("missing subcommand: use add, list, reset, reset-two-factor, links, link-sso, unlink-sso, " +
				"disable, enable, admin, guest, sessions, sign-ins, delete or invite")
		},
	}
	cmd.AddCommand(
		a.userAddCommand(), a.userListCommand(), a.userResetCommand(), a.userAdminCommand(), a.userSessionsCommand(), a.userInviteCommand(),
		a.changeUser(&cobra.Command{
			Use:     "disable USER",
			Short:   "Revoke a user's sessions and block them from signing in",
			Example: "  chatnode user disable bob",
		},
			"/disable", &admin.UserRequest{Disabled: true}),
		a.changeUser(&cobra.Command{
			Use:     "enable USER",
			Short:   "Allow a disabled user to sign in again",
			Example: "  chatnode user enable bob",
		}, "/disable", &admin.UserRequest{}),
		a.userDeleteCommand(), a.userLinksCommand(), a.userGuestCommand(), a.userResetTwoFactorCommand(),
		a.userLinkSSOCommand(), a.userUnlinkSSOCommand(), a.userSignInsCommand(),
	)
	return cmd
}

func (a *app) userAddCommand() *cobra.Command {
	var req admin.UserRequest
	cmd := &cobra.Command{
		Use:   "add USER",
		Short: "Create a user account, or an API key for a bot",
		Long: `Create an account and print a generated password, which the user should change.
Use --password-file to set the password yourself, or --link to let the user
choose it. Without --admin, the user becomes an administrator only if the cluster
has no other account and no conversation. To give a password or a new link to an
existing user, run "chatnode user reset".

With --bot, print an API key instead. The bot sends the key as its bearer token.
Each run of the command creates an additional key.`,
		Example: `  chatnode user add ann --link
  chatnode user add deploy-bot --bot --scopes send`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().Bool("admin", false, "grant full administrator rights; --admin=false withholds them from the first user")
	cmd.Flags().BoolVar(&req.Adopt, "adopt", false, "accept your application's tokens and requests for USER, who has registered with an invitation")
	cmd.Flags().Bool("guest", false, "create a guest, who can use only the conversations that they are added to")
	cmd.Flags().BoolVar(&req.Bot, "bot", false, "create a bot, which authenticates with an API key")
	cmd.Flags().StringVar(&req.Key, "key-name", "", "label for the bot's API key")
	cmd.Flags().StringSliceVar(&req.Scopes, "scopes", nil, "permissions of the bot's API key: read, send or manage, comma-separated (default: all)")
	return a.credentialCommand(cmd, adminclient.UsersPath, &req)
}

// credentialCommand sets up a command that creates a credential for a user and prints it. The credential is a password, a link
// or an API key.
func (a *app) credentialCommand(cmd *cobra.Command, path string, req *admin.UserRequest) *cobra.Command {
	cmd.Flags().String("password-file", "", "file containing the password (default: generate and print a random password)")
	cmd.Flags().BoolVar(&req.Ticket, "link", false, "print a link that lets the user choose a password; the link works once and is valid for one day")
	var generated string
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		switch {
		case !req.Bot && (len(req.Scopes) > 0 || req.Key != ""):
			return cli.UsageError("--scopes and --key-name require --bot")
		case req.Bot && req.Ticket:
			return cli.UsageError("--link cannot be used with --bot, because a bot authenticates with an API key")
		case req.Bot && cli.FlagText(cmd, "admin") == "true":
			return cli.UsageError("--admin cannot be used with --bot, because an API key has no administrator rights")
		case !req.Bot && !req.Adopt:
			req.Password, generated, err = newPassword(cmd, req.Ticket)
		}
		return err
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		req.User = chat.UserID(args[0])
		if full, err := cmd.Flags().GetBool("admin"); err == nil && cmd.Flags().Changed("admin") {
			req.Admin = &full
		}
		if cli.FlagText(cmd, "guest") == "true" {
			req.Guest = new(true)
		}
		var got admin.UserAnswer
		if err := c.Post(ctx, path, req, &got); err != nil {
			return err
		}
		if req.Adopt {
			return nil
		}
		if got.Admin && path == adminclient.UsersPath {
			fmt.Fprintf(a.Stderr, "%s is an administrator\n", got.User)
		}
		if got.Warning != "" {
			fmt.Fprintln(a.Stderr, "warning:", cli.OneLine(got.Warning))
		}
		if len(got.Unverified) > 0 {
			fmt.Fprintf(a.Stderr, "chatnode: with the new password, these addresses receive no notices or password links until %s verifies them again: %s\n",
				got.User, cli.OneLine(strings.Join(got.Unverified, ", ")))
		}
		if req.Ticket {
			return a.PrintLink(c.Base, cli.LinkReset, got.Ticket)
		}
		return a.PrintSecret(cmp.Or(got.Key, generated))
	})
}

// newPassword returns the password from --password-file, or generates one. The result `drawn` is set only for a
// generated password, which the caller must print. Both string results are empty if the argument `link` is true.
func newPassword(cmd *cobra.Command, link bool) (password, generated string, err error) {
	file := cli.FlagText(cmd, "password-file")
	switch {
	case link && file != "":
		return "", "", cli.UsageError("--link and --password-file cannot be used together")
	case link:
		return "", "", nil
	case file == "":
		generated = rand.Text()
		return generated, generated, nil
	}
	b, err := textfile.ReadFile(file)
	if err != nil {
		return "", "", fmt.Errorf("cannot read the password file: %w", err)
	}
	if password = secretfile.Word(b); password == "" {
		return "", "", fmt.Errorf("password file %s is empty", file)
	}
	return password, "", cli.CheckPassword(password)
}

// changeUser sets up a command that posts req to an admin route for the user who is named in the command's argument.
func (a *app) changeUser(cmd *cobra.Command, route string, req *admin.UserRequest) *cobra.Command {
	cmd.Args = cobra.ExactArgs(1)
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		req.User = chat.UserID(args[0])
		var changed admin.UserAnswer
		err := c.Post(ctx, adminclient.UsersPath+route, req, &changed)
		if changed.New {
			fmt.Fprintf(a.Stderr, "chatnode: %s has never signed in, and that name is now blocked; if you meant another user, see chatnode user list\n", req.User)
		}
		for _, conv := range changed.Ownerless {
			fmt.Fprintf(a.Stderr, "chatnode: the conversation %s has no enabled owner or admin: choose a new owner in the console\n", conv)
		}
		return err
	})
}

func (a *app) userListCommand() *cobra.Command {
	var asJSON bool
	var search userSearch
	cmd := &cobra.Command{
		Use:   "list [WORDS…]",
		Short: "List or search users and bots",
		Long: `List all users and bots. With WORDS, list only those whose username, display name
or email address contains every word. A search, --filter and --limit also show
display names and email addresses.`,
		Example: `  chatnode user list
  chatnode user list ann berg
  chatnode user list --filter disabled --limit 20`,
		Args: cobra.ArbitraryArgs,
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	cmd.Flags().StringVar(&search.filter, "filter", "", "list only these accounts: active, disabled, deleted, admins, bots, guests, or unlinked (waiting for SSO)")
	cmd.Flags().UintVar(&search.limit, "limit", 0, "maximum number of users to list (0 = unlimited)")
	twoFactor := cmd.Flags().Bool("two-factor", false, "add a column that shows who has a second factor")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		search.text = strings.Join(args, " ")
		all, err := search.run(ctx, c)
		if err != nil {
			return err
		}
		if asJSON {
			return cli.WriteJSON(a.Stdout, all)
		}
		defer a.explainErasures(ctx, c, all.Users)
		rows := [][]string{{"USER", "KIND", "STATE", "SINCE", "EMAIL", "NAME"}}
		for _, u := range all.Users {
			state := "-"
			switch {
			case u.Erasure == "running":
				state = "erasing"
			case u.Erasure == "done":
				state = "erased"
			case u.Deleted:
				state = "deleted"
			case u.Disabled:
				state = "disabled"
			case u.Guest:
				state = "guest"
			case u.Admin:
				state = "admin"
			case len(u.Roles) > 0:
				state = "admin:" + strings.Join(u.Roles, ",")
			}
			for _, conv := range u.Manages {
				fmt.Fprintf(a.Stderr, "warning: the guest %s is an owner or admin of %s; change that in the console unless it is intended\n", u.User, conv)
			}
			for _, conv := range u.DefaultChannels {
				fmt.Fprintf(a.Stderr, "warning: the guest %s is in the default channel %s; unless that is intended, run chatnode channel remove-member %s %s\n",
					u.User, conv, cli.ShellQuote(string(conv)), cli.ShellQuote(string(u.User)))
			}
			if u.SSO {
				u.Kind = "sso"
			}
			since := time.UnixMilli(u.CreatedMS).Format(time.DateOnly)
			rows = append(rows, []string{string(u.User), u.Kind, state, since, cli.OrDash(cli.OneLine(u.Email)), cli.OrDash(cli.OneLine(u.Name))})
		}
		if search == (userSearch{}) { // the complete list has no email addresses and names
			for i := range rows {
				rows[i] = rows[i][:len(rows[i])-2]
			}
		}
		if *twoFactor {
			addTwoFactorColumn(rows, all.Users)
		}
		return cli.Table(a.Stdout, rows...)
	})
}

// userSearch selects the users to list. The zero value selects all users, and works with every release of the server.
type userSearch struct {
	text, filter string
	limit        uint
}

func (s userSearch) run(ctx context.Context, c *adminclient.Client) (all admin.UsersAnswer, err error) {
	if s == (userSearch{}) {
		err := c.Get(ctx, adminclient.UsersPath, &all)
		slices.SortFunc(all.Users, func(a, b admin.UserAnswer) int { return strings.Compare(string(a.User), string(b.User)) })
		return all, err
	}
	all.Users = []admin.UserAnswer{}
	query := url.Values{"q": {s.text}, "filter": {s.filter}, "limit": {strconv.Itoa(usersearch.AccountsMax)}}
	for {
		var page admin.UsersAnswer
		if err := c.Get(ctx, adminclient.UsersPath+"?"+query.Encode(), &page); err != nil {
			return all, err
		}
		all.Users, all.Total = append(all.Users, page.Users...), page.Total
		if s.limit > 0 && uint(len(all.Users)) >= s.limit {
			all.Users = all.Users[:s.limit]
			return all, nil
		}
		if page.Next == "" {
			return all, nil
		}
		query.Set("page", page.Next)
	}
}

func (a *app) userResetCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "reset USER",
		Short: "Reset a user's password and revoke their sessions",
		Long: `Generate a new password for a user, print it, and revoke all the user's
sessions, invitations and incoming webhooks.

With --link, print a password reset link instead. Anyone who opens the link can
choose the new password. The link replaces earlier links. The current password
and sessions stay valid until it is used.

The user's second factors remain; see "chatnode user reset-two-factor".

A user of single sign-on needs no password. One that you set anyway ends when
their identity provider rejects them, unless you add --sso-exception.`,
		Example: "  chatnode user reset bob --link",
		Args:    cobra.ExactArgs(1),
	}
	var req admin.UserRequest
	cmd.Flags().BoolVar(&req.SSOException, "sso-exception", false, "keep the password after the identity provider removes the user, as for an emergency account")
	return a.credentialCommand(cmd, adminclient.UsersPath+"/reset", &req)
}

func (a *app) userInviteCommand() *cobra.Command {
	var ttl time.Duration
	cmd := &cobra.Command{
		Use:     "invite",
		Short:   "Create a single-use invite link to register an account",
		Example: "  chatnode user invite --ttl 24h",
		Args:    cobra.NoArgs,
	}
	cmd.Flags().DurationVar(&ttl, "ttl", 72*time.Hour, "how long the invitation stays valid, at most 30d")
	guest := cmd.Flags().Bool("guest", false, "invite a guest, who can use only the conversations that they are added to")
	address := cmd.Flags().String("email", "", "send the link to this email address instead of printing it")
	locale := cmd.Flags().String("locale", "", "language of the email, such as de (default: English)")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		if *address != "" {
			req := admin.EmailInvitationRequest{To: *address, TTLSeconds: int64(ttl / time.Second), Locale: *locale, Guest: *guest}
			return c.Post(ctx, "/v1/admin/invitations/email", req, &struct{}{})
		}
		var made admin.InvitationAnswer
		err := c.Post(ctx, "/v1/admin/invitations", admin.InvitationRequest{TTLSeconds: int64(ttl / time.Second), Guest: *guest}, &made)
		if err != nil {
			return err
		}
		return a.PrintLink(c.Base, cli.LinkInvite, made.Invitation)
	})
}

func (a *app) userGuestCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "guest USER",
		Short: "Convert a member to a guest, or a guest to a member",
		Long: `A guest can use only the conversations that they were added to, and can find and
message only the members of those conversations.

A member who becomes a guest stays in their conversations, including the public
channels that they have joined. Remove them from those that they must not read.
Their invite links and incoming webhooks are revoked. They leave the channels
that they got only by default.`,
		Example: `  chatnode user guest bob
  chatnode user guest bob --off`,
		Args: cobra.ExactArgs(1),
	}
	off := cmd.Flags().Bool("off", false, "make the guest a member, who can read all public channels")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		return c.Post(ctx, adminclient.UsersPath+"/guest", admin.UserRequest{User: chat.UserID(args[0]), Guest: new(!*off)}, &struct{}{})
	})
}

func (a *app) userAdminCommand() *cobra.Command {
	var off bool
	cmd := &cobra.Command{
		Use:   "admin USER",
		Short: "Grant or revoke administrator rights or operator roles",
		Example: `  chatnode user admin bob
  chatnode user admin bob --role operate,backup
  chatnode user admin bob --off`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&off, "off", false, "revoke administrator rights and sign the user out")
	cmd.Flags().StringSlice("role", nil, roleUsage)
	var roles auth.Roles
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		roles, err = givenRoles(cmd, "off")
		return err
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		var got admin.UserAnswer
		req := admin.UserRequest{User: chat.UserID(args[0]), Admin: new(!off && roles == 0), Roles: roles.Names()}
		return c.Post(ctx, adminclient.UsersPath+"/admin", req, &got)
	})
}

func (a *app) userSessionsCommand() *cobra.Command {
	var end string
	cmd := &cobra.Command{
		Use:   "sessions USER",
		Short: "List or revoke a user's sessions, API keys and subscriptions",
		Long: `List or revoke a user's sessions, or a bot's API keys. If the user has push
subscriptions or webhooks, a second table lists them. One that is not active
receives nothing until its owner registers it again.`,
		Example: `  chatnode user sessions bob
  chatnode user sessions bob --revoke DEVICE`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().StringVar(&end, "revoke", "", "revoke the session, API key or subscription with this ID (the DEVICE column)")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		if end != "" {
			req := admin.UserRequest{User: chat.UserID(args[0]), Device: end}
			return c.Post(ctx, adminclient.UsersPath+"/sessions/end", req, &admin.UserAnswer{})
		}
		var answer admin.SessionsAnswer
		if err := c.Get(ctx, adminclient.UsersPath+"/sessions?user="+url.QueryEscape(args[0]), &answer); err != nil {
			return err
		}
		rows := [][]string{{"DEVICE", "NAME", "SINCE", "SCOPES"}}
		for _, s := range answer.Sessions {
			opened := time.UnixMilli(s.OpenedMS).Format(time.DateTime)
			rows = append(rows, []string{string(s.Device), cli.OrDash(s.Name), opened, cli.OrDash(strings.Join(s.Scopes, ","))})
		}
		if err := cli.Table(a.Stdout, rows...); err != nil || len(answer.Subscriptions) == 0 {
			return err
		}
		fmt.Fprintln(a.Stdout)
		return cli.Table(a.Stdout, subscriptionRows(answer.Subscriptions)...)
	})
}

func subscriptionRows(all []admin.SubscriptionAnswer) [][]string {
	rows := [][]string{{"DEVICE", "SUBSCRIPTION", "HOST", "STATE", "SINCE", "EXPIRES"}}
	for _, s := range all {
		expires := "-"
		if s.ExpiresMS != 0 {
			expires = time.UnixMilli(s.ExpiresMS).Format(time.DateOnly)
		}
		rows = append(rows, []string{string(s.Device), s.Kind, cli.OrDash(s.Host), string(s.State), time.UnixMilli(s.SetMS).Format(time.DateTime), expires})
	}
	return rows
}
