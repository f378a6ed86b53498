package user

import (
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

func (a *app) profileCommand() *cobra.Command {
	var data string
	cmd := &cobra.Command{
		Use:   "profile [USER]",
		Short: "Print a profile as JSON, or set the custom data of your profile",
		Example: `  chatnode account profile bob
  chatnode account profile --data '{"team":"support"}'
  chatnode account profile --data '{}'`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		parsed, err := dataFlag(cmd, data)
		if err != nil {
			return err
		}
		if parsed != "" && len(args) > 0 {
			return cli.UsageError("--data changes your own profile: omit USER")
		}
		c, err := a.connectAsUser(cmd)
		if err != nil {
			return err
		}
		ctx, path := cmd.Context(), "/v1/profile"
		if parsed != "" {
			if _, err := c.Fetch(ctx, http.MethodPut, "/v1/profile/data", map[string]chat.Data{"data": parsed}); err != nil {
				return err
			}
		}
		if len(args) > 0 {
			path = "/v1/users/" + url.PathEscape(args[0])
		}
		var profile json.RawMessage
		if err := c.Get(ctx, path, &profile); err != nil {
			return err
		}
		return a.Printf("%s\n", humanize.Escape(string(profile)))
	}
	cmd.Flags().StringVar(&data, "data", "", "replace the custom data of your profile with this JSON object ('{}' removes it)")
	clientFlags(cmd)
	return cmd
}

// dataFlag validates the value of the flag --data. It returns "" if the flag was not given.
func dataFlag(cmd *cobra.Command, value string) (chat.Data, error) {
	if !cmd.Flags().Changed("data") {
		return "", nil
	}
	data, err := chat.ParseData([]byte(value))
	if err != nil {
		return "", cli.UsageError("--data: " + err.Error())
	}
	return data, nil
}
