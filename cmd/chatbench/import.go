package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench/exportgen"
	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// importResult is the outcome of chatbench import.
type importResult struct {
	Format      string  `json:"format"`
	Messages    int     `json:"messages"`
	Seconds     float64 `json:"seconds"` // from the start of the importer to its exit
	PerSecond   float64 `json:"per_second"`
	PeakBytes   int64   `json:"peak_bytes"` // the importer's peak resident memory; 0 on systems other than Linux
	ImporterCPU float64 `json:"importer_cpu_seconds"`
	NodeCPU     float64 `json:"node_cpu_seconds"`

	Later *importResult `json:"later,omitempty"` // the import of a later export; its Messages are the new ones
}

// String implements [fmt.Stringer].
func (r *importResult) String() string {
	return fmt.Sprintf("%d messages in %.1f s: %.0f per second\nimporter: peak memory %s, CPU time %.1f s\nnodes: CPU time %.1f s\n",
		r.Messages, r.Seconds, r.PerSecond, humanize.Bytes(r.PeakBytes), r.ImporterCPU, r.NodeCPU)
}

var exportFormats = map[string]func(exportgen.Config, io.Writer) error{"slack": exportgen.Config.Slack, "mattermost": exportgen.Config.Mattermost}

func (a *app) importCommand() *cobra.Command {
	export, cluster := exportgen.Config{Messages: 100_000, PerChannel: 5000, Users: 200, Seed: 1}, target.Config{Nodes: 3}
	var format string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "import",
		Short: "Measure the rate and the memory use of chatnode import",
		Long: `import generates a Slack or Mattermost export, starts a temporary cluster, and runs chatnode import.
It reports the messages per second, including the time to validate the export, and the importer's peak memory.`,
		Example: "  chatbench import --messages 1000000 --format slack",
		Args:    cobra.NoArgs,
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if exportFormats[format] == nil || min(export.Messages, export.PerChannel, export.Users, cluster.Nodes) < 1 || export.Added < 0 {
			return errors.New("--format must be slack or mattermost, and all numbers must be at least 1")
		}
		r, err := measureImports(cmd.Context(), cluster, format, export)
		switch {
		case err != nil:
			return err
		case asJSON:
			return json.NewEncoder(a.stdout).Encode(r)
		case r.Later != nil:
			_, err = fmt.Fprintf(a.stdout, "%v\nlater export, in %.2f of that time:\n%v", r, r.Later.Seconds/r.Seconds, r.Later)
		default:
			_, err = fmt.Fprint(a.stdout, r)
		}
		return err
	}
	fs := cmd.Flags()
	fs.StringVar(&format, "format", "slack", "format of the export: slack or mattermost")
	flag(fs, &export.Messages, "messages", "number of messages")
	flag(fs, &export.PerChannel, "per-channel", "number of messages per channel")
	flag(fs, &export.Users, "users", "number of users")
	flag(fs, &export.Added, "add", "then import a later export with this many more messages per channel")
	fs.BoolVar(&export.OnlyAdded, "only-added", false, "with --add: omit the earlier messages from the later export")
	flag(fs, &cluster.Nodes, "spawn", "number of nodes")
	fs.StringVar(&cluster.Binary, "binary", "", "path of the chatnode binary (default: next to chatbench, or in PATH)")
	fs.BoolVar(&asJSON, "json", false, "print JSON instead of text")
	return cmd
}

func measureImports(ctx context.Context, cluster target.Config, format string, later exportgen.Config) (r *importResult, err error) {
	binary, err := target.FindBinary(cluster.Binary)
	if err != nil {
		return nil, err
	}
	starting, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	t, err := target.Spawn(starting, cluster)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, t.Close()) }()
	first := later
	first.Added, first.OnlyAdded = 0, false
	if r, err = measureImport(ctx, t, binary, format, first); err == nil && later.Added > 0 {
		r.Later, err = measureImport(ctx, t, binary, format, later)
	}
	return r, err
}

func measureImport(ctx context.Context, t *target.Target, binary, format string, export exportgen.Config) (r *importResult, err error) {
	file, err := os.CreateTemp("", "chatbench-export-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.Remove(file.Name())) }()
	if err := errors.Join(exportFormats[format](export, file), file.Close()); err != nil {
		return nil, err
	}
	r = new(importResult)
	var stdout, stderr bytes.Buffer
	importer := exec.CommandContext(ctx, binary, "import", format, file.Name(), "--json", "--addr", t.URLs()[0])
	importer.Env, importer.Stdout, importer.Stderr = append(os.Environ(), "CHATNODE_TOKEN="+t.Token), &stdout, &stderr
	began, before := time.Now(), t.Usage()
	if r.PeakBytes, err = runWatchingMemory(importer); err != nil {
		return r, fmt.Errorf("chatnode import: %w: %s", err, stderr.Bytes())
	}
	var report struct {
		Messages int
		Added    struct{ Messages int }
	}
	r.Format, r.Seconds, err = format, time.Since(began).Seconds(), json.Unmarshal(stdout.Bytes(), &report)
	want := export.Messages
	if export.Added > 0 {
		want, report.Messages = export.Added*export.Channels(), report.Added.Messages
	}
	if err == nil && report.Messages != want {
		err = fmt.Errorf("%d of %d messages were imported", report.Messages, want)
	}
	r.Messages, r.PerSecond = report.Messages, float64(report.Messages)/r.Seconds
	r.ImporterCPU, r.NodeCPU = (importer.ProcessState.UserTime() + importer.ProcessState.SystemTime()).Seconds(), t.Usage().Sub(before).CPU.Seconds()
	return r, err
}

// runWatchingMemory runs a command and returns its peak resident memory. The resource usage that the system reports at exit would
// include the memory of this process, which the child shares until it starts its own program.
func runWatchingMemory(cmd *exec.Cmd) (peak int64, err error) {
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case err := <-exited:
			return peak, err
		case <-tick.C:
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid)) // fails once the process has exited
			_, rest, _ := bytes.Cut(status, []byte("VmHWM:"))
			var kib int64
			if _, err := fmt.Sscan(string(rest), &kib); err == nil {
				peak = kib << 10
			}
		}
	}
}
