package user

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// inConversation connects as the user and runs fn. If the conversation is not found, advice is added to the error.
func (a *app) inConversation(cmd *cobra.Command, id, advice string, fn func(*client.Client, chat.ConvID) error) error {
	conv, err := namedConv(cmd, id)
	if err != nil {
		return err
	}
	c, err := a.dial(cmd)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	return explainNotFound(c, conv, advice, fn(c, conv))
}

// conversationCommand sets up a command whose first argument is a conversation. The function `run` receives the
// remaining arguments.
func (a *app) conversationCommand(cmd *cobra.Command, run func(context.Context, *client.Client, chat.ConvID, []string) error) *cobra.Command {
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.inConversation(cmd, args[0], "ask one of its admins to add or invite you", func(c *client.Client, conv chat.ConvID) error {
			ctx, cancel := requestContext(cmd)
			defer cancel()
			return run(ctx, c, conv, args[1:])
		})
	}
	clientFlags(cmd)
	return cmd
}

func (a *app) renameCommand() *cobra.Command {
	return a.conversationCommand(&cobra.Command{
		Use:     "rename CONVERSATION TITLE",
		Short:   "Change the title of a conversation",
		Example: `  chatnode conversation rename tea "Tea break"`,
		Args:    cobra.ExactArgs(2),
	}, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		_, err := c.Rename(ctx, conv, args[0])
		return err
	})
}

// settingFlag describes the flag of chatnode conversation update for one conversation setting. Numeric settings are stored in
// milliseconds, but their flags accept durations.
type settingFlag struct{ name, help string }

// flagOf returns the flag for a setting. The flag's name and help text default to the values in [chat.SettingFields].
func flagOf(s chat.Setting) settingFlag {
	name := strings.ReplaceAll(strings.TrimSuffix(s.Name, "_ms"), "_", "-")
	return cmp.Or(map[string]settingFlag{
		"title":     {name, "display name of the conversation"},
		"topic":     {name, "topic of the conversation"},
		"avatar":    {name, "avatar of the conversation: an image URL or an emoji"},
		"open":      {name, "make the channel public, so that non-members can read it (undo with --open=false)"},
		"slow":      {"slow-mode", "minimum time between messages from each non-admin member, such as 30s (0 = off)"},
		"retention": {name, "auto-delete messages after this time, such as 30d (0 = off)"},
	}[name], settingFlag{name, s.Doc})
}

// changesOf returns the settings whose flags were given.
func changesOf(fs *pflag.FlagSet) (ch client.Changes, err error) {
	for _, s := range chat.SettingFields {
		name := flagOf(s).name
		if !fs.Changed(name) {
			continue
		}
		var value any = fs.Lookup(name).Value.String()
		if on, err := fs.GetBool(name); err == nil {
			value = on
		} else if d, err := fs.GetDuration(name); err == nil {
			ms := uint64(d.Milliseconds())
			switch {
			case name == "retention" && d != 0 && (ms < s.Min || ms > s.Max):
				return ch, cli.UsageError("--retention must be between 1s and 36500d (100 years), or 0 to keep messages forever")
			case d < 0:
				return ch, cli.UsageError("--" + name + " must not be negative")
			}
			value = ms
		}
		b, _ := json.Marshal(map[string]any{s.Name: value}) // plain values always encode
		if err := json.Unmarshal(b, &ch); err != nil {
			return ch, err
		}
	}
	limit, err := memberLimit(fs)
	if err != nil {
		return ch, err
	}
	if limit != 0 {
		ch.MembersMax = &limit
	}
	err = addOptionChanges(fs, &ch)
	return ch, err
}

// addOptionChanges adds the permissions and the other options whose flags were given.
func addOptionChanges(fs *pflag.FlagSet, ch *client.Changes) (err error) {
	p, err := permissionsOf(fs)
	if err != nil {
		return err
	}
	given, _ := json.Marshal(p) // both types have the same names in JSON
	if err := json.Unmarshal(given, ch); err != nil {
		return err
	}
	if fs.Changed("listed") {
		listed, _ := fs.GetBool("listed")
		ch.Listed = &listed
	}
	switch history, _ := fs.GetString("history"); {
	case !fs.Changed("history"):
	case history == "hidden":
		ch.Policy = new(chat.FromJoin)
	case history == "visible" || history == "all":
		ch.Policy, ch.ShareHistory = new(chat.AllHistory), history == "all"
	default:
		return cli.UsageError("--history must be hidden, visible or all")
	}
	ch.Data, err = conversationData(fs)
	return err
}

// sharedSettingFlags adds the flags that [permissionsOf], [memberLimit] and [conversationData] read.
func sharedSettingFlags(fs *pflag.FlagSet) {
	for _, f := range chat.PermissionFields {
		fs.String(permissionFlag(f), "", "who can "+f.Action+": admins or members")
	}
	fs.String("data", "", "custom data for applications, as a JSON object ({} = none)")
	fs.Int("members-max", 0, "member limit: up to 500 for a group conversation, and up to 100000 for a channel")
}

// memberLimit returns the value of the flag --members-max, or 0 if it was not given.
func memberLimit(fs *pflag.FlagSet) (int, error) {
	limit, err := fs.GetInt("members-max")
	if fs.Changed("members-max") && (limit < 1 || limit > chat.LargeChannelMembersMax) {
		return 0, cli.UsageError("--members-max must be from 1 to 500 for a group conversation, or to 100000 for a channel")
	}
	return limit, err
}

// permissionsOf returns the permissions whose flags were given.
func permissionsOf(fs *pflag.FlagSet) (p chat.Permissions, err error) {
	for _, f := range chat.PermissionFields {
		name := permissionFlag(f)
		value := chat.Permission(fs.Lookup(name).Value.String())
		if fs.Changed(name) && (value == "" || !value.Valid()) {
			err = cli.UsageError("--" + name + " must be admins or members")
		}
		*f.In(&p) = value
	}
	return p, err
}

func permissionFlag(f chat.PermissionField) string { return strings.ReplaceAll(f.Name, "_", "-") }

// conversationData returns the value of the flag --data, or "" if it was not given.
func conversationData(fs *pflag.FlagSet) (chat.Data, error) {
	if !fs.Changed("data") {
		return "", nil
	}
	return chat.ParseData([]byte(fs.Lookup("data").Value.String()))
}

func (a *app) updateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "update CONVERSATION",
		Short: "Change the settings of a conversation",
		Long: `Change the title, topic, avatar, message retention or slow mode of a
conversation, its permissions, its member limit, or the history that new members
see, or make a channel public. Settings that you do not specify keep their
values.

With --history visible, new members can read the messages from now on. With
--history all, current and new members can also read all earlier messages; only
an owner can choose this. Every user can read the whole history of a public
channel.

A retention period also applies to existing messages. If it would delete any,
the command reports how many, and changes nothing until you add --yes. It also
needs --yes to publish a private channel that has messages.`,
		Example: `  chatnode conversation update tea --topic "green or black" --avatar 🍵
  chatnode conversation update news --open --listed --post admins --yes
  chatnode conversation update news --members-max 100000
  chatnode conversation update tea --history visible --invite members
  chatnode conversation update tea --retention 30d --slow-mode 30s`,
		Args: cobra.ExactArgs(1),
	}
	fs := cmd.Flags()
	sharedSettingFlags(fs)
	fs.Bool("listed", false, "list the public channel in the channel directory, so that any user can join (undo with --listed=false)")
	fs.Bool("yes", false, "confirm that existing messages are deleted by --retention, or published by --open")
	fs.String("history", "", "chat history for new members: hidden, visible or all")
	for _, s := range chat.SettingFields {
		switch f := flagOf(s); s.In(new(chat.Settings)).(type) {
		case *string:
			fs.String(f.name, "", f.help)
		case *bool:
			fs.Bool(f.name, false, f.help)
		default:
			fs.Duration(f.name, 0, f.help)
		}
	}
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		ch, err := changesOf(fs)
		if err != nil {
			return err
		}
		if ch == (client.Changes{}) {
			return cli.UsageError("nothing to update: specify --title, --topic, --avatar, --retention, --slow-mode, --open or another setting")
		}
		if err := checkConfirmed(ctx, c, conv, fs); err != nil {
			return err
		}
		_, err = c.Alter(ctx, conv, ch)
		return err
	})
}

func (a *app) inviteCommand() *cobra.Command {
	var (
		uses    int
		expires time.Duration
		reader  bool
		revoke  string
		address string
	)
	cmd := &cobra.Command{
		Use:   "invite CONVERSATION",
		Short: "Create or revoke an invite link to a conversation",
		Long: `Print an invite link. Anyone who has the link can join the conversation by
opening it in a browser or by passing it to "chatnode conversation accept".

People who register with the link become guests, who can use only the
conversations that they are added to. With --guest=false, or if the conversation
is a public channel, they become members, who can read all public channels.`,
		Example: `  chatnode conversation invite tea --uses 10 --expires 48h
  chatnode conversation invite tea --guest=false
  chatnode conversation invite tea --revoke 'https://chat.example.org/#join=tea/CODE'`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().IntVar(&uses, "uses", 1, "maximum number of users who can join with the link")
	cmd.Flags().DurationVar(&expires, "expires", 7*24*time.Hour, "how long the link stays valid")
	cmd.Flags().BoolVar(&reader, "read-only", false, "give invited users read-only access")
	guest := cmd.Flags().Bool("guest", false, "make the people who register with the link guests (the default, except for a public channel)")
	cmd.Flags().StringVar(&revoke, "revoke", "", "revoke this invite link instead of creating one")
	cmd.Flags().StringVar(&address, "email", "", "send a single-use link to this email address instead of printing it")
	cmd.MarkFlagsMutuallyExclusive("email", "uses")
	cmd.MarkFlagsMutuallyExclusive("email", "revoke")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		if revoke != "" {
			return c.TakeBack(ctx, conv, strings.TrimPrefix(joinCode(revoke), string(conv)+"/"))
		}
		if uses < 1 || expires <= 0 {
			return cli.UsageError("--uses and --expires must be greater than 0")
		}
		i := client.Invitation{Conv: conv, Uses: uses, Guest: *guest, Expires: time.UnixMilli(c.Welcome().TimeMS).Add(expires)}
		i.Member = cmd.Flags().Changed("guest") && !*guest
		if reader {
			i.Role = chat.Reader
		}
		if address != "" {
			return c.InviteByEmail(ctx, i, address, "")
		}
		i, err := c.Invite(ctx, i)
		if err != nil {
			return err
		}
		base, err := a.Address(cmd)
		if err != nil {
			return err
		}
		if i.Guest && !*guest {
			fmt.Fprintln(a.Stderr, "chatnode: people who register with this link become guests; to invite full members, add --guest=false")
		}
		at, _ := adminclient.Find(ctx, base) // the invitation exists, so print it even if the node has just failed
		return a.PrintLink(at.Base, cli.LinkJoin, string(conv)+"/"+i.Code)
	})
}

func (a *app) acceptCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "accept LINK",
		Short:   "Join a conversation with an invite link",
		Example: "  chatnode conversation accept 'https://chat.example.org/#join=tea/CODE'",
		Args:    cobra.ExactArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		name, code, ok := strings.Cut(joinCode(args[0]), "/")
		if !ok {
			return cli.UsageError("invalid argument: expected an invite link or CONVERSATION/CODE")
		}
		base, _, _ := cli.ParseLink(args[0])
		if err := a.useServerIfSignedIn(cmd, base); err != nil {
			return err
		}
		return a.inConversation(cmd, name, "", func(c *client.Client, conv chat.ConvID) (err error) {
			ctx, cancel := requestContext(cmd)
			defer cancel()
			if _, err = c.Accept(ctx, conv, code); chat.CodeOf(err) == chat.NotFound {
				msg := "the invite link is not valid: it has expired, was used up or revoked, or is mistyped"
				if used, _ := a.Address(cmd); base != "" && base != used {
					msg += fmt.Sprintf("; note that the link is for %s, but the command connected to %s", base, used)
				}
				return humanize.New("accept", chat.NotFound, msg, nil)
			}
			return err
		})
	}
	clientFlags(cmd)
	return cmd
}

func (a *app) transferOwnershipCommand() *cobra.Command {
	return a.conversationCommand(&cobra.Command{
		Use:     "transfer-ownership CONVERSATION USER",
		Short:   "Make another member the owner of a conversation",
		Example: "  chatnode conversation transfer-ownership tea bob",
		Args:    cobra.ExactArgs(2),
	}, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		_, err := c.TransferOwnership(ctx, conv, chat.UserID(args[0]))
		return err
	})
}

func (a *app) deleteCommand() *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "delete CONVERSATION",
		Short: "Permanently delete a conversation for all members",
		Long: `Permanently delete a conversation and all its messages for every member. You
must be an owner of the conversation. Without --yes, the command only reports
how many messages and members would be affected.`,
		Example: "  chatnode conversation delete tea --yes",
		Args:    cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		if !yes {
			info, err := c.Info(ctx, conv)
			if err != nil {
				return err
			}
			return cli.UsageError(fmt.Sprintf("this would permanently delete %d messages for %d members: add --yes to confirm", info.MsgNo, info.MemberCount))
		}
		_, err := c.Delete(ctx, conv)
		return err
	})
}

func (a *app) createCommand() *cobra.Command {
	var (
		members  []string
		title    string
		fromJoin bool
		channel  bool
		public   bool
	)
	cmd := &cobra.Command{
		Use:   "create NAME",
		Short: "Create a group conversation or channel and print its ID",
		Long: `Create a group conversation or channel with you as its owner.

With --public, the conversation is a channel that every user can find in the
channel directory, read and join.

With --encrypted, the conversation is end-to-end encrypted, so only its members
can read the messages. Server administrators can still see its name, its members
and when messages are sent. Encryption cannot be turned off later, and has not
been independently audited. In other commands, refer to an encrypted
conversation as "--encrypted NAME" or by its ID, d~~NAME.`,
		Example: `  chatnode conversation create tea --member bob
  chatnode conversation create general --public --title General
  chatnode conversation create plans --encrypted --member bob --title "Our plans"`,
		Args: cobra.ExactArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		conv, err := namedConv(cmd, args[0])
		if err != nil {
			return err
		}
		permissions, err := permissionsOf(cmd.Flags())
		if err != nil {
			return err
		}
		limit, err := memberLimit(cmd.Flags())
		if err != nil {
			return err
		}
		data, err := conversationData(cmd.Flags())
		if err != nil {
			return err
		}
		c, err := a.dial(cmd)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		ctx, cancel := requestContext(cmd)
		defer cancel()
		n := client.Conversation{
			Conv: conv, Title: title, Policy: chat.AllHistory, Members: writers(members), MembersMax: limit, Permissions: permissions, Listed: public, Data: data,
		}
		if channel || public {
			n.Kind = chat.Channel
		}
		if fromJoin {
			n.Policy = chat.FromJoin
		}
		if _, err := createAgreed(ctx, c, n); err != nil {
			return err
		}
		a.sayAll(unknownMembers(ctx, c, conv, members))
		a.sayAll(a.privacyNotes(ctx, cmd, c, conv))
		return a.Printf("%s\n", conv)
	}
	cmd.Flags().StringSliceVar(&members, "member", nil, "users to add as members (repeatable or comma-separated)")
	cmd.Flags().StringVar(&title, "title", "", "display name of the conversation")
	cmd.Flags().BoolVar(&fromJoin, "from-join", false, "let new members read only the messages that are sent after they join")
	cmd.Flags().BoolVar(&channel, "channel", false, "create a channel, which allows 10,000 members by default")
	cmd.Flags().BoolVar(&public, "public", false, "create a channel that every user can find, read and join")
	sharedSettingFlags(cmd.Flags())
	encryptedFlag(cmd)
	cmd.MarkFlagsMutuallyExclusive("public", "encrypted")
	cmd.MarkFlagsMutuallyExclusive("public", "from-join")
	cmd.MarkFlagsMutuallyExclusive("channel", "encrypted")
	clientFlags(cmd)
	return cmd
}
