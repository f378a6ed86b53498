package admin

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/content/customemoji"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) emojiCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "emoji", Short: "Manage custom emoji", Example: "  chatnode workspace emoji list"}
	list := &cobra.Command{Use: "list", Short: "List the names of the custom emoji", Example: "  chatnode workspace emoji list", Args: cobra.NoArgs}
	remove := &cobra.Command{
		Use:     "remove NAME",
		Short:   "Remove a custom emoji",
		Long:    "Remove a custom emoji. Messages and reactions show its name instead.",
		Example: "  chatnode workspace emoji remove shipit",
		Args:    cobra.ExactArgs(1),
	}
	cmd.AddCommand(a.emojiAddCommand(), a.WithClient(list, a.listEmoji), a.WithClient(remove, a.removeEmoji))
	return cmd
}

func (a *app) listEmoji(ctx context.Context, c *adminclient.Client, _ []string) error {
	names, err := c.EmojiNames(ctx)
	if err != nil || len(names) == 0 {
		return err
	}
	return a.Printf("%s\n", strings.Join(names, "\n"))
}

func (a *app) removeEmoji(ctx context.Context, c *adminclient.Client, args []string) error {
	if err := adminclient.Command(ctx, c, admin.EmojiPath+"/remove", admin.RemoveEmojiRequest{Name: args[0]}); err != nil {
		return err
	}
	return a.Printf("removed :%s:\n", cli.OneLine(customemoji.Normalize(args[0])))
}

func (a *app) emojiAddCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "add PATH...",
		Short: "Add custom emoji from image files or directories",
		Long: `Add custom emoji from JPEG, PNG, GIF or WebP files, or from all such files in a
directory. Each emoji is named after its file. A file that is rejected does not
stop the others.`,
		Example: "  chatnode workspace emoji add shipit.png\n  chatnode workspace emoji add slack-emoji/",
		Args:    cobra.MinimumNArgs(1),
	}
	name := cmd.Flags().String("name", "", "name of the emoji, for a single file")
	replace := cmd.Flags().Bool("replace", false, "replace the images of existing emoji")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		files, err := a.imageFiles(args)
		if err != nil {
			return err
		}
		if *name != "" && len(files) > 1 {
			return errors.New("--name requires a single file")
		}
		var rejected []string
		for _, file := range files {
			req := admin.EmojiRequest{Name: *name, Replace: *replace}
			if req.Name == "" {
				req.Name = strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
			}
			switch err := addEmoji(ctx, c, req, file); {
			case concernsOneFile(err):
				rejected = append(rejected, cli.OneLine(file+": "+humanize.Of(err)))
			case err != nil:
				return err
			}
		}
		if len(rejected) > 0 {
			return fmt.Errorf("added %d of %d custom emoji:\n  %s", len(files)-len(rejected), len(files), strings.Join(rejected, "\n  "))
		}
		return a.Printf("added %d custom emoji\n", len(files))
	})
}

func concernsOneFile(err error) bool {
	_, unreadable := errors.AsType[*fs.PathError](err)
	reason, _ := chat.ReasonOf(err)
	return unreadable || reason != chat.ReasonUpgradeRequired && slices.Contains([]chat.Code{chat.Invalid, chat.Exists, chat.TooLarge}, chat.CodeOf(err))
}

func addEmoji(ctx context.Context, c *adminclient.Client, req admin.EmojiRequest, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	if req.Image, err = customemoji.ReadImage(f); err != nil {
		return err
	}
	return c.Post(ctx, admin.EmojiPath, req, new(struct{}))
}

var imageExtensions = []string{".png", ".apng", ".gif", ".jpg", ".jpeg", ".jpe", ".jfif", ".pjpeg", ".pjp", ".webp"}

// imageFiles replaces each directory with the images in it, and names what it skips.
func (a *app) imageFiles(paths []string) (files []string, _ error) {
	for _, path := range paths {
		if info, err := os.Stat(path); err != nil || !info.IsDir() {
			files = append(files, path)
			continue
		}
		entries, err := os.ReadDir(path)
		if err != nil {
			return nil, err
		}
		before := len(files)
		for _, e := range entries {
			file := filepath.Join(path, e.Name())
			if e.IsDir() || strings.HasPrefix(e.Name(), ".") || !slices.Contains(imageExtensions, strings.ToLower(filepath.Ext(file))) {
				fmt.Fprintf(a.Stderr, "chatnode: skipped %s, which is hidden, a directory or not named like an image: pass its path to add it\n", cli.OneLine(file))
				continue
			}
			files = append(files, file)
		}
		if len(files) == before {
			return nil, fmt.Errorf("%s contains no JPEG, PNG, GIF or WebP files", path)
		}
	}
	return files, nil
}
