package user

import (
	"crypto/rand"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

const webhookPath = "/v1/devices/hook/push"

func (a *app) webhookCommand() *cobra.Command {
	var end, notices bool
	cmd := &cobra.Command{
		Use:   "webhook [URL]",
		Short: "Register, show or delete a webhook for your conversations",
		Long: `Register a webhook that receives every entry of your conversations as an HTTP
POST request to URL. The command prints the secret that signs these requests.
See docs/guides/webhooks-and-bots.md for the payload and for how to verify the
signature.

Without URL, print the URL of the current webhook.`,
		Example: `  chatnode account webhook https://bot.example.org/events
  chatnode account webhook --delete`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if end && len(args) > 0 {
			return cli.UsageError("specify either a URL or --delete, not both")
		}
		c, err := a.connectAsUser(cmd)
		if err != nil {
			return err
		}
		switch {
		case end:
			return c.Do(cmd.Context(), http.MethodDelete, webhookPath, nil, &struct{}{})
		case len(args) == 0:
			var now struct{ Endpoint string }
			if err := c.Get(cmd.Context(), webhookPath, &now); err != nil {
				return err
			}
			return a.Printf("%v\n", cli.OneLine(cli.OrDash(now.Endpoint)))
		}
		target := map[string]any{"kind": "hook", "endpoint": args[0], "secret": rand.Text()}
		if notices {
			target["notices"] = true
		}
		if err := c.Do(cmd.Context(), http.MethodPut, webhookPath, target, &struct{}{}); err != nil {
			return err
		}
		return a.Printf("%v\n", target["secret"])
	}
	cmd.Flags().BoolVar(&end, "delete", false, "delete the webhook")
	cmd.Flags().BoolVar(&notices, "notifications", false, "call the webhook only for messages that would notify you, instead of for every entry")
	cli.ConnectionFlags(cmd.Flags())
	return cmd
}
