package admin

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func (a *app) tokenCommand() *cobra.Command {
	var admin, confined bool
	var can []string
	var ttl time.Duration
	cmd := &cobra.Command{
		Use:   "token USER",
		Short: "Create a bearer token (JWT) for a user",
		Long: `Sign a bearer token for USER with the cluster's auth secret, and print it. The
command does not contact the cluster.

With --role app, the token is for an application's backend: it can read, write
and manage every conversation without being a member. With --can, the token
allows only the listed permissions. With --confined, it reaches only the user's
own conversations and their members.`,
		Example: `  chatnode token ann --auth-secret-file auth.secret
  chatnode token nightly --role backup --ttl 365d --auth-secret-file auth.secret
  chatnode token backend --role app --auth-secret-file auth.secret
  chatnode token buyer-17 --can read,send --confined --auth-secret-file auth.secret`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			roles, err := givenRoles(cmd, "admin")
			if err != nil {
				return err
			}
			scheme, err := a.Signer(cmd)
			if err != nil {
				return err
			}
			p := auth.Principal{User: chat.UserID(args[0]), Device: chat.DeviceID(cli.FlagText(cmd, "device")), Admin: admin, Roles: roles}
			if p.Scopes, err = auth.ParsePermissions(can); err != nil {
				return cli.UsageError("--can: " + err.Error())
			}
			p.Restricted, p.Confined = cmd.Flags().Changed("can"), confined
			token, err := scheme.Mint(p, time.Now(), ttl)
			if err != nil {
				return err
			}
			return a.Printf("%v\n", token)
		},
	}
	cmd.Flags().String("auth-secret-file", "", "file containing the auth secret (or set $CHATNODE_AUTH_SECRET)")
	cmd.Flags().String("data-dir", "", "data directory of a dev node; the token is signed with that node's generated secret")
	cmd.Flags().String("device", "", "restrict the token to this device ID")
	cmd.Flags().BoolVar(&admin, "admin", false, "grant full administrator rights")
	cmd.Flags().StringSlice("role", nil, "grant only these roles: read, operate, backup or app (comma-separated)")
	cmd.Flags().StringSliceVar(&can, "can", nil, "restrict the token to these permissions: read, send, manage, direct, profile, push or email (comma-separated)")
	cmd.Flags().BoolVar(&confined, "confined", false, "confine the token to the user's own conversations and their members")
	cmd.Flags().DurationVar(&ttl, "ttl", 24*time.Hour, "how long the token stays valid")
	return cmd
}

const roleUsage = "grant only these operator roles: read, operate or backup (comma-separated)"

// givenRoles parses --role. It fails if the mutually exclusive flag named by rival is also set.
func givenRoles(cmd *cobra.Command, rival string) (auth.Roles, error) {
	names, _ := cmd.Flags().GetStringSlice("role") // every caller declares the flag
	roles, err := auth.ParseRoles(names)
	switch {
	case err != nil:
		return 0, cli.UsageError("--role: " + err.Error())
	case cmd.Flags().Changed("role") && roles == 0:
		return 0, cli.UsageError("--role is empty: specify read, operate or backup")
	case roles != 0 && cmd.Flags().Changed(rival):
		return 0, cli.UsageError("--role cannot be used with --" + rival)
	}
	return roles, nil
}
