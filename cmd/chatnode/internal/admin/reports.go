package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) reportsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "reports",
		Short: "List and resolve reported messages",
		Long: `List the messages that users have reported, most recent first. All reports about
one message form one case, whose ID "chatnode workspace reports resolve" takes.`,
		Example: `  chatnode workspace reports
  chatnode workspace reports --resolved --json`,
		Args: cobra.NoArgs,
	}
	resolved := cmd.Flags().Bool("resolved", false, "list the resolved cases instead of the open ones")
	asJSON := cmd.Flags().Bool("json", false, "print one JSON object per case")
	cmd.AddCommand(a.resolveCommand())
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		state := "open"
		if *resolved {
			state = "resolved"
		}
		for before := chat.Seq(0); ; {
			var page reads.Cases
			if err := c.Get(ctx, fmt.Sprintf("%s?state=%s&before=%d", admin.ReportsPath, state, before), &page); err != nil {
				return err
			}
			if before == 0 && len(page.List) == 0 {
				fmt.Fprintf(a.Stderr, "chatnode: there are no %s reports\n", state)
			}
			for i := range page.List {
				if err := a.printCase(&page.List[i], *asJSON); err != nil {
					return err
				}
			}
			if before = page.Next; before == 0 {
				return nil
			}
		}
	})
}

// printCase prints a case. Each text that a user wrote stays on one line, so that it cannot imitate another case.
func (a *app) printCase(c *chat.ReportCase, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(a.Stdout).Encode(c)
	}
	at := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }
	lines := []string{fmt.Sprintf("case %d: message %d by %s in %s (reporters: %d)", c.ID, c.Seq, c.Sender, c.Conv, c.Count)}
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, label+": "+cli.OneLine(text))
		}
	}
	add("conversation", c.Title)
	if m := c.Message; m != nil {
		lines = append(lines, "text: "+cli.OneLine(m.Text))
		for _, file := range m.Attachments {
			add("attachment", file.Name)
		}
		for _, b := range m.Buttons {
			add("button", b.Label)
		}
		add("data", string(m.Data))
		if m.Preview != nil {
			add("link preview", m.Preview.Title+" "+m.Preview.Text)
		}
		if m.Forward != nil {
			add("forwarded from", string(m.Forward.Sender))
		}
		if m.Webhook != nil {
			add("posted as", m.Webhook.Username)
		}
	}
	add("edited to", c.EditedText)
	add("data edited to", string(c.EditedData))
	for _, b := range c.EditedButtons {
		add("button edited to", b.Label)
	}
	for _, r := range c.Reports {
		lines = append(lines, fmt.Sprintf("reported by %s at %s: %s", r.User, at(r.TimeMS), cli.OneLine(cli.OrDash(r.Reason))))
	}
	if r := c.Resolution; r != nil {
		lines = append(lines, fmt.Sprintf("resolved by %s at %s: %s", r.By, at(r.TimeMS), strings.Trim(fmt.Sprint(r.Actions), "[]")))
	}
	return a.Printf("%s\n", strings.Join(lines, "\n  "))
}

func (a *app) resolveCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "resolve ID",
		Short: "Dismiss a reported message, or take action against its sender",
		Long: `Perform the selected actions, record them in the audit log, and mark the case as
resolved. The command fails if another moderator has already resolved the case.`,
		Example: `  chatnode workspace reports resolve 2 --dismiss
  chatnode workspace reports resolve 5 --ban --reason spam --delete-all --revoke-link`,
		Args: cobra.ExactArgs(1),
	}
	help := map[chat.ReportAction]string{
		chat.ActionDismiss:        "take no action",
		chat.ActionRevokeLink:     "revoke the invite link with which the sender joined the conversation",
		chat.ActionBan:            "ban the sender from the conversation",
		chat.ActionDeleteMessage:  "delete the reported message",
		chat.ActionDeleteAll:      "delete all of the sender's messages in the conversation",
		chat.ActionDisableAccount: "disable the sender's account",
	}
	selected := make(map[chat.ReportAction]*bool)
	for action, text := range help {
		selected[action] = cmd.Flags().Bool(strings.ReplaceAll(string(action), "_", "-"), false, text)
	}
	var req admin.ResolveRequest
	cmd.Flags().StringVar(&req.Reason, "reason", "", "reason for the ban, which the banned user can see")
	cmd.PreRunE = func(_ *cobra.Command, args []string) error {
		id, err := strconv.ParseUint(args[0], 10, 64)
		req.ID = chat.Seq(id)
		if err != nil || id == 0 {
			return cli.UsageError(`ID must be the number of a case: run "chatnode workspace reports" to list the cases`)
		}
		req.Actions = slices.DeleteFunc(chat.ReportActions(), func(action chat.ReportAction) bool { return !*selected[action] })
		if len(req.Actions) == 0 {
			return cli.UsageError("specify --dismiss, or any of --delete-message, --delete-all, --ban, --revoke-link and --disable-account")
		}
		return nil
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		return c.Post(ctx, admin.ReportsPath+"/resolve", req, new(chat.ReportCase))
	})
}
