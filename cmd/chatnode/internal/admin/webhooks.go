package admin

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/service/webhooks"
)

func (a *app) clusterWebhookCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "webhook",
		Short: "Manage webhooks that receive every entry of every conversation",
		Long: `Manage cluster webhooks. A cluster webhook posts the change stream to an HTTP
endpoint, as CloudEvents that are signed according to Standard Webhooks. Enable
the stream first with chatnode cluster changes enable.

For a webhook that receives only one user's conversations, see chatnode account webhook.`,
		Example: "  chatnode cluster webhook list",
	}
	cmd.AddCommand(a.webhookSetCommand(), a.webhookListCommand(), a.webhookRotateCommand(), a.webhookResumeCommand(), a.webhookDeleteCommand())
	return cmd
}

func (a *app) webhookSetCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "set NAME URL",
		Short: "Create a cluster webhook, or change its settings",
		Long: `Create a cluster webhook and print its signing secret, which is not shown again.
The webhook receives the entries that are committed from now on.

If the webhook exists, change its URL and the settings that you name. It keeps
its secret and its position, and stopped lanes are restarted. To remove a filter,
pass --types "".

The URL must use https, unless its address is within the setting push.allow.`,
		Example: "  chatnode cluster webhook set archive https://example.org/chat-events --max-batch 500",
		Args:    cobra.ExactArgs(2),
	}
	var s webhooks.Settings
	cmd.Flags().StringSliceVar(&s.Types, "types", nil, "send only these entry types: "+strings.Join(changestream.TypeNames(0), ", "))
	cmd.Flags().IntVar(&s.Lanes, "lanes", 4, "number of concurrent requests, from 1 to 16")
	cmd.Flags().IntVar(&s.MaxBatch, "max-batch", 0, "send JSON arrays of up to this many events, at most 1000 (default: one event per request)")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		body := map[string]any{"url": args[1]}
		for flag, value := range map[string]any{"types": s.Types, "lanes": s.Lanes, "max-batch": s.MaxBatch} {
			if cmd.Flags().Changed(flag) {
				body[strings.ReplaceAll(flag, "-", "_")] = value
			}
		}
		var response admin.WebhookResponse
		if err := c.Do(ctx, http.MethodPut, backend.Path(admin.WebhooksPath, args[0]), body, &response); err != nil {
			return err
		}
		if response.Secret == "" {
			fmt.Fprintf(a.Stderr, "updated the cluster webhook %s\n", cli.OneLine(response.Name))
			return nil
		}
		fmt.Fprintf(a.Stderr, "created the cluster webhook %s; its signing secret is shown only once\n", cli.OneLine(response.Name))
		return a.Printf("%s\n", response.Secret)
	})
}

func (a *app) webhookListCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List the cluster webhooks with their lag and failures", Example: "  chatnode cluster webhook list", Args: cobra.NoArgs,
	}
	asJSON := cmd.Flags().Bool("json", false, "print the result as JSON")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var list admin.WebhookList
		if err := c.Get(ctx, admin.WebhooksPath, &list); err != nil {
			return err
		}
		if *asJSON {
			return cli.WriteJSON(a.Stdout, list.Webhooks)
		}
		if err := writeWebhooks(a.Stdout, list.Webhooks); err != nil {
			return err
		}
		for _, w := range list.Webhooks {
			for _, f := range w.Failures {
				since := time.UnixMilli(f.SinceMS).UTC().Format(time.RFC3339)
				fmt.Fprintf(a.Stdout, "%s, lane %d, since %s: %s\n", cli.OneLine(w.Name), f.Lane, since, cli.OneLine(f.Error))
				if f.Event != "" {
					fmt.Fprintf(a.Stdout, "  if the receiver can never accept it: chatnode cluster webhook resume %s --skip-event %s\n",
						cli.OneLine(w.Name), cli.ShellQuote(cli.OneLine(f.Event)))
				}
			}
		}
		return nil
	})
}

func writeWebhooks(w io.Writer, list []webhooks.Status) error {
	rows := [][]string{{"WEBHOOK", "STATE", "BACKLOG", "LAG", "LANES", "STOPPED", "HOST"}}
	for _, hook := range list {
		backlog, lag, stopped := "-", "-", 0
		if b := hook.Backlog; b != nil {
			backlog, lag = strconv.FormatUint(b.Entries, 10), (time.Duration(b.LagMS) * time.Millisecond).Round(time.Second).String()
		}
		for _, f := range hook.Failures {
			if f.Stopped {
				stopped++
			}
		}
		rows = append(rows, []string{hook.Name, hook.State, backlog, lag, strconv.Itoa(hook.Lanes), strconv.Itoa(stopped), hook.Host})
	}
	return cli.Table(w, rows...)
}

func (a *app) webhookRotateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rotate-secret NAME",
		Short: "Replace the signing secret of a cluster webhook",
		Long: `Replace the signing secret of a cluster webhook and print the new secret. During
the overlap, each request has two signatures, so the receiver can switch to the
new secret at any time. If the previous secret has leaked, use --overlap 0.`,
		Example: "  chatnode cluster webhook rotate-secret archive --overlap 1h",
		Args:    cobra.ExactArgs(1),
	}
	overlap := cmd.Flags().Duration("overlap", 24*time.Hour, "how long requests are also signed with the previous secret")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		var response admin.WebhookResponse
		path := backend.Path(admin.WebhooksPath, args[0], "rotate-secret")
		if err := c.Post(ctx, path, admin.RotateSecretRequest{Overlap: overlap.String()}, &response); err != nil {
			return err
		}
		return a.Printf("%s\n", response.Secret)
	})
}

func (a *app) webhookResumeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "resume NAME",
		Short: "Restart the stopped lanes of a cluster webhook, or skip an event",
		Long: `Restart the lanes of a cluster webhook. Failing lanes retry immediately, and
stopped lanes continue where they stopped.

A lane stops if the endpoint returns 410 Gone, or if entries that it has not
delivered are no longer in the change stream. In the second case, the webhook
can continue only with --skip-backlog. The receiver must then read the missed
entries from the conversations.

An event that the receiver does not accept is retried, and holds back the later
events of its conversation. chatnode cluster webhook list names the event, and
--skip-event skips only that one. The audit log records every skip.`,
		Example: "  chatnode cluster webhook resume archive\n  chatnode cluster webhook resume archive --skip-event order-17/42",
		Args:    cobra.ExactArgs(1),
	}
	var req admin.ResumeWebhookRequest
	cmd.Flags().BoolVar(&req.SkipBacklog, "skip-backlog", false, "continue at the current position, and never send the undelivered entries")
	event := cmd.Flags().String("skip-event", "", "never send the failing event `CONV/SEQ`, and continue after it")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		skipped := ""
		if cmd.Flags().Changed("skip-event") {
			req.SkipEvent, skipped = event, " and skipped the event "+cli.OneLine(*event)
		}
		var response admin.WebhookResponse
		if err := c.Post(ctx, backend.Path(admin.WebhooksPath, args[0], "resume"), req, &response); err != nil {
			return err
		}
		return a.Printf("resumed the cluster webhook %s%s\n", cli.OneLine(response.Name), skipped)
	})
}

func (a *app) webhookDeleteCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "delete NAME", Short: "Delete a cluster webhook", Example: "  chatnode cluster webhook delete archive", Args: cobra.ExactArgs(1)}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		var response admin.WebhookResponse
		if err := c.Do(ctx, http.MethodDelete, backend.Path(admin.WebhooksPath, args[0]), nil, &response); err != nil {
			return err
		}
		if !response.Deleted {
			return fmt.Errorf("there is no cluster webhook %s; chatnode cluster webhook list shows the names", cli.OneLine(args[0]))
		}
		return a.Printf("deleted the cluster webhook %s\n", cli.OneLine(response.Name))
	})
}
