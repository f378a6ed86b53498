package admin

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) testEmailCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "test-email ADDRESS",
		Short: "Send a test email to check the SMTP settings",
		Long: `Send a test email from the node or front-end that this command connects to.
If the SMTP server does not accept the message, the command prints its error.`,
		Example: "  chatnode cluster test-email ann@example.org",
		Args:    cobra.ExactArgs(1),
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		var sent admin.TestEmailResponse
		if err := c.WithTimeout(adminclient.EmailTimeout).Post(ctx, "/v1/admin/email/test", admin.TestEmailRequest{To: args[0]}, &sent); err != nil {
			return err
		}
		if sent.Node == "" {
			return c.NotANode()
		}
		return a.Printf("the SMTP server accepted a test email from %s to %s\n", sent.Node, args[0])
	})
}
