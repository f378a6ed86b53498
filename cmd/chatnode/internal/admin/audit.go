package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/admin"
)

const auditPoll = time.Second

func (a *app) auditCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "audit",
		Short: "Print the audit log",
		Long: `Print the cluster's audit log, oldest record first. The log records node joins
and all admin requests that change or copy data.

Each line shows the time, the actor, the source IP address and the action. A
failed request also shows its error code. The cluster keeps the latest 65,536
records.`,
		Example: `  chatnode cluster audit --since 24h
  chatnode cluster audit --follow --json`,
		Args: cobra.NoArgs,
	}
	since := cmd.Flags().Duration("since", 0, "show only records that are newer than this duration, such as 24h (default: all records)")
	follow := cmd.Flags().BoolP("follow", "f", false, "keep running and print new records as they arrive")
	asJSON := cmd.Flags().Bool("json", false, "print one JSON object per line")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if *since < 0 {
			return cli.UsageError("--since must be a positive duration, such as 24h")
		}
		return nil
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var from int64
		if *since > 0 {
			from = max(time.Now().Add(-*since).UnixMilli(), 0)
		}
		for after, begun := uint64(0), false; ; begun = true {
			var page admin.AuditPage
			err := c.Get(ctx, fmt.Sprintf("/v1/admin/audit?after=%d&since=%d", after, from), &page)
			switch code := chat.CodeOf(err); {
			case *follow && ctx.Err() != nil:
				return nil //nolint:nilerr // an interrupt is the normal way to stop following the audit log
			case *follow && begun && (code == chat.Unavailable || code == chat.Timeout || code == chat.NotLeader): // temporary error: poll again
			case err != nil:
				return err
			}
			for _, rec := range page.Records {
				if err := a.printRecord(rec, *asJSON); err != nil {
					return err
				}
				after = rec.N
			}
			if !page.More && (!*follow || !mono.Sleep(ctx, auditPoll)) {
				return nil
			}
		}
	})
}

func (a *app) printRecord(r meta.Record, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(a.Stdout).Encode(r)
	}
	what := strings.TrimSpace(r.Action + " " + r.Target)
	if r.Result != chat.OK {
		what += " (failed: " + string(r.Result) + ")"
	}
	at := time.UnixMilli(r.TimeMS).UTC().Format(time.RFC3339)
	return a.Printf("%s  %-18s  %-15s  %s\n", at, cli.OneLine(r.Actor), cli.OneLine(cli.OrDash(r.Remote)), cli.OneLine(what))
}
