package main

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
	"github.com/chatnode/chatnode/internal/humanize"
)

// inConversation connects as the user and runs fn. If the conversation is not found, the error gives the advice, if any.
func (a *app) inConversation(cmd *cobra.Command, id, advice string, fn func(*client.Client, chat.ConvID) error) error {
	conv, err := namedConv(cmd, id)
	if err != nil {
		return err
	}
	c, err := a.person(cmd)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	return strange(c, conv, advice, fn(c, conv))
}

// conversationCommand makes a command whose first argument is a conversation. run gets the other arguments.
func (a *app) conversationCommand(cmd *cobra.Command, run func(context.Context, *client.Client, chat.ConvID, []string) error) *cobra.Command {
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.inConversation(cmd, args[0], "its admins can add or invite you", func(c *client.Client, conv chat.ConvID) error {
			ctx, cancel := answer(cmd)
			defer cancel()
			return run(ctx, c, conv, args[1:])
		})
	}
	a.personFlags(cmd)
	return cmd
}

func (a *app) renameCommand() *cobra.Command {
	return a.conversationCommand(&cobra.Command{
		Use: "rename CONVERSATION TITLE", Short: "Give a conversation another title", Args: cobra.ExactArgs(2),
	}, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		_, err := c.Rename(ctx, conv, args[0])
		return err
	})
}

// settingFlag is how alter takes a setting. Numbers are milliseconds, and are given as durations.
type settingFlag struct{ name, help string }

// flagOf gives a setting the name and the help of its row in [chat.SettingFields], unless it has its own here.
func flagOf(s chat.Setting) settingFlag {
	name := strings.ReplaceAll(strings.TrimSuffix(s.Name, "_ms"), "_", "-")
	return cmp.Or(map[string]settingFlag{
		"title":     {name, "what it is called"},
		"topic":     {name, "what it is about"},
		"avatar":    {name, "its picture: a URL, or an emoji"},
		"open":      {name, "let everybody read this channel; --open=false closes it"},
		"slow":      {name, "how long who is no admin waits from one message to the next, such as 30s; 0 for not at all"},
		"retention": {"keep", "for how long messages are kept; 0 for good"},
	}[name], settingFlag{name, s.Doc})
}

// changesOf returns the settings whose flags were given.
func changesOf(fs *pflag.FlagSet) (ch client.Changes, err error) {
	for _, s := range chat.SettingFields {
		name := flagOf(s).name
		if !fs.Changed(name) {
			continue
		}
		var value any = fs.Lookup(name).Value // a pointer to a text or a boolean
		if d, err := fs.GetDuration(name); err == nil {
			ms := uint64(d.Milliseconds())
			switch {
			case name == "keep" && d != 0 && (ms < s.Min || ms > s.Max):
				return ch, usageError("--keep is 0, for good, or from 1s to 876000h (100 years)")
			case d < 0:
				return ch, usageError("--" + name + " must not be below 0")
			}
			value = ms
		}
		b, _ := json.Marshal(map[string]any{s.Name: value}) // plain values always encode
		err = cmp.Or(err, json.Unmarshal(b, &ch))
	}
	return ch, err
}

func (a *app) alterCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "alter CONVERSATION", Short: "Change topic, avatar or title of a conversation, open a channel to all, or slow it down", Args: cobra.ExactArgs(1),
		Example: "  chatnode alter tea --topic \"green or black\" --avatar 🍵\n  chatnode alter news --open\n  chatnode alter tea --keep 720h",
	}
	fs := cmd.Flags()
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
			return usageError("say what to change: --title, --topic, --avatar, --keep, --slow or --open")
		}
		_, err = c.Alter(ctx, conv, ch)
		return err
	})
}

func (a *app) inviteCommand() *cobra.Command {
	var (
		uses     int
		expires  time.Duration
		reader   bool
		takeBack string
	)
	cmd := &cobra.Command{
		Use: "invite CONVERSATION", Short: "Make an invitation to a conversation", Args: cobra.ExactArgs(1),
		Long: "invite prints a link. Whoever has it becomes a member: in a browser, or with chatnode accept.",
	}
	cmd.Flags().IntVar(&uses, "uses", 1, "how many users may accept it")
	cmd.Flags().DurationVar(&expires, "expires", 7*24*time.Hour, "how long it holds")
	cmd.Flags().BoolVar(&reader, "reader", false, "they may read, and not write")
	cmd.Flags().StringVar(&takeBack, "take-back", "", "an invitation that nobody shall accept any more")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		if takeBack != "" {
			return c.TakeBack(ctx, conv, strings.TrimPrefix(joining(takeBack), string(conv)+"/"))
		}
		if uses < 1 || expires <= 0 {
			return usageError("--uses and --expires must be above 0")
		}
		i := client.Invitation{Conv: conv, Uses: uses, Expires: time.UnixMilli(c.Welcome().TimeMS).Add(expires)}
		if reader {
			i.Role = chat.Reader
		}
		i, err := c.Invite(ctx, i)
		if err != nil {
			return err
		}
		base, err := a.address(cmd)
		if err != nil {
			return err
		}
		return a.hand(reach(ctx, base).base, linkJoin, string(conv)+"/"+i.Code)
	})
}

func (a *app) acceptCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "accept INVITATION", Short: "Become a member by an invitation or its link", Args: cobra.ExactArgs(1)}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		name, code, ok := strings.Cut(joining(args[0]), "/")
		if !ok {
			return usageError("an invitation is a link, or CONVERSATION/CODE")
		}
		return a.inConversation(cmd, name, "", func(c *client.Client, conv chat.ConvID) (err error) {
			ctx, cancel := answer(cmd)
			defer cancel()
			if _, err = c.Accept(ctx, conv, code); chat.CodeOf(err) == chat.NotFound {
				return humanize.New("accept", chat.NotFound, "this invitation does not hold: it was used up or taken back, has expired, or was mistyped", nil)
			}
			return err
		})
	}
	a.personFlags(cmd)
	return cmd
}

func (a *app) handoverCommand() *cobra.Command {
	return a.conversationCommand(&cobra.Command{
		Use: "handover CONVERSATION USER", Short: "Make a member the owner of a conversation in your place", Args: cobra.ExactArgs(2),
	}, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		_, err := c.TransferOwnership(ctx, conv, chat.UserID(args[0]))
		return err
	})
}

func (a *app) deleteCommand() *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use: "delete CONVERSATION", Short: "Delete a conversation for all its members", Args: cobra.ExactArgs(1),
		Long: "delete takes an owner of the conversation. Nobody reads it any more, and there is no way back.",
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do it")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		if !yes {
			info, err := c.Info(ctx, conv)
			if err != nil {
				return err
			}
			return usageError(fmt.Sprintf("this deletes all messages (%d) for all members (%d), for good: repeat it with --yes", info.MsgNo, info.MemberCount))
		}
		_, err := c.Delete(ctx, conv)
		return err
	})
}
