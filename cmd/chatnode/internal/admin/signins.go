package admin

import (
	"context"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) userSignInsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "sign-ins USER",
		Short: "Show a user's sign-ins, failed attempts and credential changes",
		Long: `Show a user's recent sign-ins, failed attempts and changes of credentials, newest
first. The setting auth.sign_in_retention determines how long they are kept.`,
		Example: "  chatnode user sign-ins bob",
		Args:    cobra.ExactArgs(1),
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		var answer admin.SignInsAnswer
		if err := c.Get(ctx, adminclient.UsersPath+"/sign-ins?user="+url.QueryEscape(args[0]), &answer); err != nil {
			return err
		}
		rows := [][]string{{"TIME", "EVENT", "METHOD", "ADDRESS", "REASON", "DEVICE", "BY"}}
		for _, e := range answer.Events {
			rows = append(rows, []string{
				time.UnixMilli(e.TimeMS).Format(time.DateTime), e.Event, cli.OrDash(strings.Trim(e.Method+"+"+e.SecondFactor, "+")),
				cli.OrDash(e.Address), cli.OrDash(e.Reason), cli.OrDash(string(e.Device)), cli.OrDash(string(e.By)),
			})
		}
		return cli.Table(a.Stdout, rows...)
	})
}
