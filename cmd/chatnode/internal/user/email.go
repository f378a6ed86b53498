package user

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func (a *app) emailCommand() *cobra.Command {
	var remove bool
	cmd := &cobra.Command{
		Use:     "email [EMAIL]",
		Aliases: []string{"address"},
		Short:   "List, add or remove your email addresses",
		Long: `With EMAIL, add an email address to your account. You can then sign in with that
address instead of your username. Without EMAIL, list your email addresses.`,
		Example: `  chatnode email ann@example.org
  chatnode email ann@example.org --remove`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if remove && len(args) == 0 {
			return cli.UsageError("--remove requires an email address")
		}
		c, err := a.connectAsUser(cmd)
		if err != nil {
			return err
		}
		const path = "/v1/addresses"
		if len(args) == 1 {
			method := http.MethodPut
			if remove {
				method = http.MethodDelete
			}
			return c.Do(cmd.Context(), method, path+"/"+url.PathEscape(args[0]), nil, &struct{}{})
		}
		var answer struct {
			Addresses []string `json:"addresses"`
		}
		if err := c.Get(cmd.Context(), path, &answer); err != nil {
			return err
		}
		for _, one := range answer.Addresses {
			fmt.Fprintln(a.Stdout, cli.OneLine(one))
		}
		return nil
	}
	cmd.Flags().BoolVar(&remove, "remove", false, "remove the email address from your account")
	cli.ConnectionFlags(cmd.Flags())
	return cmd
}
