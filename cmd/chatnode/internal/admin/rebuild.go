package admin

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// rebuildFlags declares the flags that configure the new node. The commands chatnode restore and chatnode recover share
// these flags.
func rebuildFlags(fs *pflag.FlagSet) {
	config.Declare(fs, node.Default(), func(key string) bool {
		return slices.Contains(startSettings, key) || slices.Contains([]string{"data_dir", "node_id", "cluster.groups", "auth.secret_file"}, key)
	})
	fs.Lookup("data-dir").Usage = "data directory of the new node; must be empty or not exist"
	fs.Lookup("node-id").Usage = "ID of the new node; cannot be changed later"
	fs.Lookup("auth-secret-file").Usage = "file that contains the auth secret; used only to complete the printed chatnode start command"
	groups := fs.Lookup("groups")
	groups.Usage, groups.DefValue = "number of Raft groups (shards) in the new cluster (default: same as the old cluster)", "0"
	headroomFlag(fs)
	fs.String("config", "", "configuration file, in the same format as for chatnode start")
}

// startSettings affect a restore or recovery, and must then be given to chatnode start too.
var startSettings = []string{"storage.log", "files.dir", "files.s3", "storage.reserve_bytes", "search.index"}

func headroomFlag(fs *pflag.FlagSet) {
	fs.Bool("no-headroom", false, "require only the disk space to finish, and none for the search index, compactions and replicas that the new cluster adds")
}

func noHeadroom(cmd *cobra.Command) bool { return cli.FlagText(cmd, "no-headroom") == "true" }

// rebuildOptions loads the new node's settings as chatnode start does. Only the --groups flag changes the number of
// Raft groups, because cluster.groups in a configuration file may be intended only for new clusters.
func (a *app) rebuildOptions(cmd *cobra.Command) (rebuild.Options, error) {
	cfg, _, err := a.LoadConfig(cmd)
	if err == nil {
		err = cfg.Validate()
	}
	o := cfg.RestoreOptions(node.Machine{}, a.Env)
	o.Node, o.Logger = shard.NodeID(cfg.NodeID), slog.New(slog.DiscardHandler)
	if noHeadroom(cmd) {
		o.Headroom, o.ReserveBytes = nil, 0 // the reserve too matters only to a running node
	}
	if cmd.Flags().Changed("groups") {
		o.Groups = cfg.Cluster.Groups
	}
	return o, err
}

// warnOfNested names the destinations inside a repository, which may have the backups that the operator means.
func (a *app) warnOfNested(ctx context.Context, repo *backup.Repository) {
	for _, warning := range repo.NestedWarnings(ctx) {
		a.noteBackup("WARNING: " + warning)
	}
}

// writeRebuilt prints the missing files and the next steps after a restore or recovery.
func (a *app) writeRebuilt(cmd *cobra.Command, r *rebuild.Report) error {
	start, err := a.startCommand(cmd, r.DataDir)
	if err != nil {
		return err
	}
	start = fmt.Sprintf("start node %s (data directory %s) to create cluster %s:\n  %s", r.Node, humanize.Printable(r.DataDir), r.Cluster, start)
	return a.writeNextSteps(r, start)
}

func (a *app) writeNextSteps(r *rebuild.Report, start string) error {
	fmt.Fprint(a.Stdout, filesLine(r.Files))
	if r.FilesToBucket > 0 {
		fmt.Fprintf(a.Stdout, "  %d of them are in the S3 bucket: every node and front-end needs this files.s3\n", r.FilesToBucket)
	}
	for _, f := range r.LostFiles {
		fmt.Fprintf(a.Stdout, "  missing: a file attached to message %d in %s\n", f.Seq, cli.OneLine(string(f.Conv)))
	}
	return a.Printf(`all users must sign in again, and bots need new API keys
authenticator apps and webhooks need the auth secret of the backup's time; chatnode status names those that the new cluster cannot use
incoming webhooks are stopped; an admin of the conversation can resume each at its old URL by taking it over
%s
email, push notifications and outgoing webhooks are paused; unless this is a restore test, start every node and front-end with --push-resume %s
`, start, r.Cluster)
}

// startCommand returns the command that starts the new node with the settings that the current command was given.
func (a *app) startCommand(cmd *cobra.Command, dataDir string) (string, error) {
	cfg, _, err := a.LoadConfig(cmd)
	words := []string{"chatnode start --data-dir", cli.ShellQuote(dataDir)}
	for _, name := range []string{"config", "storage-log", "files-dir", "files-s3", "storage-reserve-bytes"} {
		if cmd.Flags().Changed(name) {
			words = append(words, "--"+name, cli.ShellQuote(cli.FlagText(cmd, name)))
		}
	}
	if cmd.Flags().Changed("search-index") {
		words = append(words, "--search-index="+cli.FlagText(cmd, "search-index"))
	}
	start := strings.Join(words, " ")
	switch {
	case cfg.Auth.SecretFile != "":
		start += " --auth-secret-file " + cli.ShellQuote(cfg.Auth.SecretFile)
	case cfg.Auth.Secret == "":
		start += " --auth-secret-file SECRET_FILE\nreplace SECRET_FILE with the path of the old cluster's auth secret, which is not in backups"
	}
	return start, err
}
