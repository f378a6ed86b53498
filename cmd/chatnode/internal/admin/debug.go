package admin

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

// bundleAsksMax is the number of nodes that are queried concurrently.
const bundleAsksMax = 16

func (a *app) debugCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "debug",
		Short:   "Collect diagnostic information",
		Example: "  chatnode cluster debug bundle report.tgz",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return cli.UsageError("missing subcommand: use chatnode cluster debug bundle FILE.tgz")
		},
	}
	cmd.AddCommand(a.bundleCommand())
	return cmd
}

func (a *app) bundleCommand() *cobra.Command {
	var profile time.Duration
	cmd := &cobra.Command{
		Use:   "bundle FILE.tgz",
		Short: "Save diagnostics from all nodes to an archive for a bug report",
		Long: `Write an archive that contains the cluster's status, its statistics for the last
24 hours, and each node's settings, metrics, recent log lines and profiles. A
front-end is included only if --addr points to it.

The command also works while nodes are down. Anything that it could not collect
is listed in missing.txt in the archive.

The archive contains no secrets and no chat messages. It does contain node
names, user names, network addresses and file paths.`,
		Example: "  chatnode cluster debug bundle report.tgz",
		Args:    cli.ShowUsage(cobra.ExactArgs(1)),
	}
	cmd.Flags().DurationVar(&profile, "profile", 5*time.Second, "duration of the CPU profile in whole seconds, at most 15s (0s = no CPU profile)")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if profile < 0 || profile > admin.ProfileMax || profile%time.Second != 0 {
			return cli.UsageError(fmt.Sprintf("--profile must be a whole number of seconds from 0s to %v", admin.ProfileMax))
		}
		return nil
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		out, err := os.OpenFile(args[0], os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("%s already exists: choose another file name", args[0])
		} else if err != nil {
			return err
		}
		b := &bundle{c: c, profile: profile, files: make(map[string][]byte)}
		if err = b.gather(ctx); err == nil {
			err = b.write(out)
		}
		if err = errors.Join(err, out.Close()); err != nil {
			return errors.Join(err, os.Remove(args[0]))
		}
		for _, line := range b.missing {
			fmt.Fprintln(a.Stderr, "chatnode: could not collect "+humanize.Printable(line))
		}
		return a.Printf("wrote %d files to %s\n", len(b.files), args[0])
	})
}

// bundle collects the files of a diagnostic archive.
type bundle struct {
	c       *adminclient.Client
	profile time.Duration

	mu      sync.Mutex // guards the fields below
	files   map[string][]byte
	missing []string
}

func (b *bundle) keep(name string, content []byte, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil {
		b.missing = append(b.missing, name+": "+humanize.Of(err))
	} else {
		b.files[name] = content
	}
}

func (b *bundle) keepJSON(name string, v any, err error) {
	var out bytes.Buffer
	if err == nil {
		err = cli.WriteJSON(&out, v)
	}
	b.keep(name, out.Bytes(), err)
}

// gather collects diagnostics from all nodes. It returns an error only if the caller is not authorized or ctx is
// canceled. Other failures are recorded in b.missing.
func (b *bundle) gather(ctx context.Context) error {
	err := b.c.Get(ctx, admin.DebugPath+"?part=settings.json", new(admin.DebugAnswer))
	if code := chat.CodeOf(err); code == chat.Forbidden || code == chat.Unauthenticated {
		return err
	}
	var report admin.ClusterReport
	err = b.c.Get(ctx, "/v1/admin/status", &report)
	b.keepJSON("status.json", report, err)
	b.keepJSON("command.json", cli.CurrentBuild(), nil)
	for _, hours := range []string{"1", "24"} {
		var series json.RawMessage
		err := b.c.Get(ctx, "/v1/admin/series?hours="+hours, &series)
		b.keepJSON("series-"+hours+"h.json", series, err)
	}
	nodes := map[shard.NodeID]bool{report.From: true} // From is "" if the status failed, which also selects the connected node
	for _, n := range report.Nodes {
		if n.Reachable {
			nodes[n.Node] = true
		} else {
			b.keep(bundleDir(n.Node), nil, errors.New("the node is unreachable"))
		}
	}
	places := make(chan struct{}, bundleAsksMax)
	var wg sync.WaitGroup
	for node := range nodes {
		places <- struct{}{}
		wg.Go(func() {
			defer func() { <-places }()
			b.gatherNode(ctx, node)
		})
	}
	wg.Wait()
	if len(b.missing) > 0 {
		slices.Sort(b.missing)
		b.files["missing.txt"] = []byte(strings.Join(b.missing, "\n") + "\n")
	}
	return ctx.Err()
}

func (b *bundle) gatherNode(ctx context.Context, node shard.NodeID) {
	for _, part := range admin.DebugParts() {
		if part == "cpu.pprof" && b.profile == 0 {
			continue
		}
		var answer admin.DebugAnswer
		path := fmt.Sprintf("%s?node=%s&part=%s&seconds=%d", admin.DebugPath, url.QueryEscape(string(node)), part, b.profile/time.Second)
		err := b.c.Get(ctx, path, &answer)
		b.keep(bundleDir(node)+"/"+part, answer.Content, err)
	}
}

// bundleDir returns a node's directory in the archive. The prefix is needed because ".." is a valid node ID.
func bundleDir(node shard.NodeID) string { return "node-" + url.PathEscape(string(node)) }

func (b *bundle) write(out io.Writer) error {
	zip := gzip.NewWriter(out)
	archive, now := tar.NewWriter(zip), time.Now().UTC()
	for _, name := range slices.Sorted(maps.Keys(b.files)) {
		h := &tar.Header{Name: now.Format("chatnode-20060102-150405/") + name, Mode: 0o600, Size: int64(len(b.files[name])), ModTime: now}
		if err := archive.WriteHeader(h); err != nil {
			return err
		}
		if _, err := archive.Write(b.files[name]); err != nil {
			return err
		}
	}
	return errors.Join(archive.Close(), zip.Close())
}
