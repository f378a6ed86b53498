package admin

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) userDeleteCommand() *cobra.Command {
	var req admin.UserRequest
	var yes bool
	cmd := &cobra.Command{
		Use:   "delete USER",
		Short: "Permanently delete a user",
		Long: `Permanently delete a user. This revokes the user's sessions and removes the user
from all conversations. No one else can register their username.

The user's messages remain, unless you add --erase. The server then deletes the
user's messages, attachments and reactions in the background, and "chatnode user
list" shows the state "erased" when it has finished. You can also erase a user
who was deleted earlier.`,
		Example: `  chatnode user delete bob --yes
  chatnode user delete bob --erase --yes`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&req.Erase, "erase", false, "also delete all of the user's messages, attachments and reactions")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	cmd.PreRunE = func(_ *cobra.Command, args []string) error {
		if yes {
			return nil
		}
		lost := "the user " + cli.OneLine(args[0])
		if req.Erase {
			lost += " with all their messages"
		}
		return cli.UsageError("this would permanently delete " + lost + ", and block that ID forever: add --yes to confirm, " +
			"or use chatnode user disable, which can be undone")
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		req.User = chat.UserID(args[0])
		var got admin.UserAnswer
		if err := c.Post(ctx, adminclient.UsersPath+"/delete", req, &got); err != nil {
			return err
		}
		if got.New {
			fmt.Fprintf(a.Stderr, "chatnode: %s had no account, and that ID is now blocked; if you meant another user, see chatnode user list\n", req.User)
		}
		return nil
	})
}

// explainErasures names the conversations that the first few running erasures are waiting for.
func (a *app) explainErasures(ctx context.Context, c *adminclient.Client, users []admin.UserAnswer) {
	const usersMax = 20
	erasing := slices.DeleteFunc(slices.Clone(users), func(u admin.UserAnswer) bool { return u.Erasure != "running" })
	for _, u := range erasing[:min(len(erasing), usersMax)] {
		var got admin.UsersAnswer
		if c.Get(ctx, adminclient.UsersPath+"?user="+url.QueryEscape(string(u.User)), &got) != nil || len(got.Users) != 1 {
			return
		}
		for _, id := range got.Users[0].ErasurePending {
			fmt.Fprintf(a.Stderr, "chatnode: the erasure of %s has not begun in %s: if its import is unfinished, finish it or delete the conversation\n", u.User, id)
		}
	}
}

func (a *app) conversationsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "conversations",
		Short: "List all conversations of the cluster",
		Long: `List the ID, kind and size of every conversation, in no particular order. The
command requires full administrator rights or the application role.`,
		Example: "  chatnode workspace conversations",
		Args:    cobra.NoArgs,
	}
	asJSON := cmd.Flags().Bool("json", false, "print the result as JSON")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		all := admin.ConversationsAnswer{Conversations: []admin.ListedConversation{}}
		for page, more := "", true; more; more = page != "" {
			var got admin.ConversationsAnswer
			if err := c.Get(ctx, admin.ConversationPath+"?limit=500&page="+url.QueryEscape(page), &got); err != nil {
				return err
			}
			all.Conversations, page = append(all.Conversations, got.Conversations...), got.Page
		}
		if *asJSON {
			return cli.WriteJSON(a.Stdout, all)
		}
		rows := [][]string{{"CONVERSATION", "KIND", "MESSAGES", "HEAD", "UPDATED"}}
		for _, v := range all.Conversations {
			rows = append(rows, []string{string(v.Conv), v.Kind, fmt.Sprint(v.MsgNo), fmt.Sprint(v.Head), time.UnixMilli(v.Time).Format(time.DateTime)})
		}
		return cli.Table(a.Stdout, rows...)
	})
}
