package main

import (
	"fmt"
	"log/slog"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/internal/config"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/shard"
)

// rebuildFlags declares what restore and recover need to know of the new node.
func rebuildFlags(fs *pflag.FlagSet) {
	config.Declare(fs, node.Default(), func(key string) bool {
		return slices.Contains([]string{"data_dir", "node_id", "storage.log", "files.dir", "cluster.groups"}, key)
	})
	fs.Lookup("data-dir").Usage = "directory for everything the node keeps: empty, or not there yet"
	fs.Lookup("node-id").Usage = "name of the node, for ever"
	groups := fs.Lookup("groups")
	groups.Usage, groups.DefValue = "groups of conversations in the new cluster (default: as many as the old one had)", "0"
	fs.String("config", "", "configuration file, as of chatnode start")
}

// rebuildOptions reads these settings as a start does. Only the flag changes the number of groups: a file may
// have the setting without anybody meaning it for a cluster that exists.
func (a *app) rebuildOptions(cmd *cobra.Command) (rebuild.Options, error) {
	cfg, _, err := a.loadNode(cmd)
	if err == nil {
		err = cfg.Validate()
	}
	o := rebuild.Options{
		DataDir: cfg.DataDir, Node: shard.NodeID(cfg.NodeID), Log: cfg.Storage.Log, FilesDir: cfg.Files.Dir, Logger: slog.New(slog.DiscardHandler),
	}
	if cmd.Flags().Changed("groups") {
		o.Groups = cfg.Cluster.Groups
	}
	return o, err
}

// writeRebuilt says what is missing of the files after a restore or a recovery, and what to do next.
func (a *app) writeRebuilt(r *rebuild.Report) error {
	fmt.Fprint(a.stdout, filesLine(r.Files))
	for _, f := range r.LostFiles {
		fmt.Fprintf(a.stdout, "  missing: a file of message %d in %s\n", f.Seq, oneLine(string(f.Conv)))
	}
	return a.printf(`everybody with an account signs in again, and bots need new keys
node %s in %s begins cluster %s with it when you start it:
  chatnode start --data-dir %s
it sends no notifications and calls no hooks; unless this is a rehearsal, give every node --push-resume %s
`, r.Node, humanize.Printable(r.DataDir), r.Cluster, quoted(r.DataDir), r.Cluster)
}
