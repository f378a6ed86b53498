package server

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard/store"
)

func (a *app) checkCommand() *cobra.Command {
	var asJSON bool
	var storage, filesDir string
	cmd := &cobra.Command{
		Use:   "check DIR...",
		Short: "Check and compare the data directories of stopped nodes",
		Long: `Verify every log record, stored row, Merkle root and uploaded file in the data
directory of a stopped node. The command also runs the consistency checks that a
node runs at startup, and reports anything that would prevent the node from
starting. It exits with status 1 if it finds corruption.

The output includes a content hash for each Raft group. Replicas that have
applied the same log entries have the same hash.

With several directories of one cluster, the command also compares their
replicas, even if they have applied different numbers of log entries. It exits
with status 1 if their histories differ, or if a directory is an outdated copy.

The command does not change any stored data, but opening the files updates their
headers. The directory must therefore be writable. To preserve a directory as
evidence, check a copy of it.`,
		Example: "  chatnode check /var/lib/chatnode\n  chatnode check /mnt/n1 /mnt/n2 /mnt/n3",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				if filesDir != "" {
					return errors.New("--files-dir applies to one node: check that node's directory alone")
				}
				return a.compare(cmd.Context(), args, storage, asJSON)
			}
			report, err := datadir.Check(cmd.Context(), store.LocalDisk(), args[0], storage, filesDir)
			if err != nil {
				return err
			}
			if asJSON {
				err = cli.WriteJSON(a.Stdout, report)
			} else {
				err = a.writeCheck(report)
			}
			if err == nil && !report.Sound {
				return cli.ExitError(cli.ExitFailure)
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	cmd.Flags().StringVar(&storage, "storage-log", "", "storage format of the Raft logs (default: detected automatically)")
	cmd.Flags().StringVar(&filesDir, "files-dir", "", "directory of uploaded files, as set by files.dir (default: the \"files\" subdirectory of DIR)")
	return cmd
}

func (a *app) compare(ctx context.Context, paths []string, storage string, asJSON bool) error {
	c, err := datadir.Compare(ctx, nil, paths, storage)
	switch {
	case err != nil:
	case asJSON:
		err = cli.WriteJSON(a.Stdout, c)
	default:
		err = a.writeComparison(paths, c)
	}
	if err == nil && !c.Sound {
		return cli.ExitError(cli.ExitFailure)
	}
	return err
}

func (a *app) writeComparison(paths []string, c datadir.Comparison) error {
	for i, r := range c.Directories {
		fmt.Fprintf(a.Stdout, "%s: ", paths[i])
		if err := a.writeCheck(r); err != nil {
			return err
		}
		fmt.Fprintln(a.Stdout)
	}
	for _, path := range c.Outdated {
		fmt.Fprintf(a.Stdout, "%s is an outdated copy: its node has written more since. Do not start it.\n", path)
	}
	for _, d := range c.Differences {
		fmt.Fprintf(a.Stdout, "Raft group %d differs between %s and %s: %s.\n", d.Group, d.Dirs[0], d.Dirs[1], d.Reason)
	}
	if len(c.Differences) > 0 {
		return a.Printf("Keep all directories, and see \"Diverged replicas\" in docs/operations/disaster-recovery.md.\n")
	}
	return a.Printf("No differences were found between the intact replicas.\n")
}

func (a *app) writeCheck(r datadir.Report) error {
	fmt.Fprintf(a.Stdout, "node %s of cluster %s\n\n", r.Node, r.Cluster)
	erasures, damaged := uint64(0), r.Fault != ""
	rows := [][]string{{"GROUP", "LOG", "APPLIED", "TERM", "CONVERSATIONS", "ENTRIES", "CONTENT HASH", "STATE"}}
	for _, g := range r.Groups {
		erasures += g.Erasures
		state := "sound"
		if g.Diverged != "" {
			state = "diverged: " + g.Diverged
		}
		if g.Fault != "" {
			state, damaged = g.Fault, true
		}
		rows = append(rows, []string{
			fmt.Sprint(g.Group), fmt.Sprintf("%d-%d", g.First, g.Last), fmt.Sprint(g.Applied), fmt.Sprint(g.Term),
			fmt.Sprint(g.Conversations), fmt.Sprint(g.Entries), cli.OrDash(g.Hash), state,
		})
	}
	if err := cli.Table(a.Stdout, rows...); err != nil {
		return err
	}
	if erasures > 0 {
		fmt.Fprintf(a.Stdout, "\ndeleted messages waiting to be purged from disk: %d\n", erasures)
	}
	if f := r.Files; f.Sound+f.Missing+len(f.Damaged) > 0 {
		fmt.Fprintf(a.Stdout, "\nuploaded files and previews: %d sound, %d missing, %d damaged\n", f.Sound, f.Missing, len(f.Damaged))
	}
	if len(r.Files.Damaged) > 0 {
		fmt.Fprintf(a.Stdout, "Move these corrupt files out of the directory. The node will then download them from other replicas:\n  %s\n",
			strings.Join(r.Files.Damaged, "\n  "))
	}
	if r.Fault != "" {
		fmt.Fprintln(a.Stdout, "\n"+r.Fault)
	}
	if r.Outdated {
		fmt.Fprintln(a.Stdout, "\nAnother node has rejected this data directory as an outdated copy, so its node no longer starts.")
	}
	if damaged {
		fmt.Fprintln(a.Stdout, "\nThis data directory is corrupt: "+datadir.DamageAdvice+".")
	}
	return nil
}
