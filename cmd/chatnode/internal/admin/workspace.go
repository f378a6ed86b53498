package admin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) workspaceCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "workspace",
		Short: "Manage the workspace's name, logo, emoji, reports and SCIM",
		Long: `Show or change the name and logo that the web client shows. Anyone who can
reach the sign-in page sees them. An empty value removes the name or the logo.`,
		Example: `  chatnode workspace --name "Acme" --logo logo.png`,
		Args:    cobra.NoArgs,
	}
	name := cmd.Flags().String("name", "", "name of the workspace")
	logo := cmd.Flags().String("logo", "", "JPEG, PNG, GIF or WebP `file` of at most 40 KiB")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) (err error) {
		var req admin.WorkspaceRequest
		if cmd.Flags().Changed("name") {
			req.Name = name
		}
		if cmd.Flags().Changed("logo") {
			image, err := readLogo(*logo)
			if err != nil {
				return err
			}
			req.Logo = &image
		}
		var w api.Workspace
		if req == (admin.WorkspaceRequest{}) {
			err = c.Get(ctx, "/v1/workspace", &w)
		} else {
			err = c.Post(ctx, "/v1/admin/workspace", req, &w)
		}
		if err != nil {
			return err
		}
		return a.Printf("name: %s\nlogo: %s\n", cmp.Or(cli.OneLine(w.Name), "none"), cmp.Or(cli.OneLine(w.Logo), "none"))
	})
}

// readLogo returns an empty image, which removes the logo, for an empty path.
func readLogo(path string) ([]byte, error) {
	if path == "" {
		return []byte{}, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // the file was only read
	image, err := io.ReadAll(io.LimitReader(f, user.WorkspaceLogoBytesMax+1))
	if err == nil && (len(image) == 0 || len(image) > user.WorkspaceLogoBytesMax) {
		err = fmt.Errorf("%s is empty or larger than 40 KiB: use an image of about 128 by 128 pixels, or upload it in the admin console", path)
	}
	return image, err
}
