package user

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func (a *app) incomingWebhookCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "incoming-webhook",
		Short: "Create, list or revoke Slack-compatible incoming webhooks",
		Long: `An incoming webhook is a secret URL through which tools that support Slack, such
as Alertmanager, Grafana and GitLab, post to a conversation. Only admins of the
conversation can manage its webhooks.`,
		Example: `  chatnode conversation incoming-webhook create ops Alertmanager`,
	}
	cmd.AddCommand(a.createIncomingCommand(), a.listIncomingCommand(), a.conversationCommand(&cobra.Command{
		Use:     "revoke CONVERSATION ID",
		Short:   "Revoke an incoming webhook",
		Example: `  chatnode conversation incoming-webhook revoke ops 5f0c2a9e41b7`,
		Args:    cobra.ExactArgs(2),
	}, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		return c.RevokeIncomingWebhook(ctx, conv, args[0])
	}), a.conversationCommand(&cobra.Command{
		Use:   "take-over CONVERSATION ID",
		Short: "Take the place of an incoming webhook's creator",
		Long: `Make a webhook depend on your access instead of its creator's. If it has stopped,
its URL works again, also for anyone who has kept a copy. Create a new webhook
instead if you do not trust them.`,
		Example: `  chatnode conversation incoming-webhook take-over ops 5f0c2a9e41b7`,
		Args:    cobra.ExactArgs(2),
	}, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		return c.TakeOverIncomingWebhook(ctx, conv, args[0])
	}))
	return cmd
}

func (a *app) createIncomingCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "create CONVERSATION NAME",
		Short: "Create an incoming webhook and print its URL",
		Long: `Create an incoming webhook whose messages show NAME as their author. The URL is
printed only once. It stops working when you are no longer an admin of the
conversation, until another admin takes it over.`,
		Example: `  chatnode conversation incoming-webhook create ops Alertmanager`,
		Args:    cobra.ExactArgs(2),
	}
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		base, err := a.Address(cmd)
		if err != nil {
			return err
		}
		created, err := c.CreateIncomingWebhook(ctx, conv, args[0])
		if err != nil {
			return err
		}
		at, _ := adminclient.Find(ctx, base) // the webhook exists, so print it even if the node has just failed
		return a.PrintSecret(at.Base + created.Path)
	})
}

func (a *app) listIncomingCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "list CONVERSATION",
		Short:   "List the incoming webhooks of a conversation",
		Example: `  chatnode conversation incoming-webhook list ops`,
		Args:    cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		webhooks, err := c.IncomingWebhooks(ctx, conv)
		if err != nil {
			return err
		}
		if asJSON {
			return cli.WriteJSON(a.Stdout, webhooks)
		}
		table := [][]string{{"ID", "NAME", "CREATOR", "CREATED", "STATE"}}
		for _, w := range webhooks {
			table = append(table, []string{w.ID, cli.OneLine(w.Name), string(w.By), time.UnixMilli(w.TimeMS).Format(time.DateTime), string(w.State)})
		}
		return cli.Table(a.Stdout, table...)
	})
}
