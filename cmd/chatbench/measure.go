package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/bench"
)

// measurement is one invocation of chatbench measure.
type measurement struct {
	*app
	cluster  *common
	overview bench.Overview
	page     reportFlags
}

func (a *app) measureCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "measure",
		Short: "Measure latency and failover in about three minutes, and write an HTML report",
		Long: `measure writes one self-contained HTML page with the results in plain words, the hardware, the
command, tables and plots. With --baseline, the page also compares the run with an earlier report.

By default, it starts three nodes on this machine. It measures latency at 200 and 2,000 messages per
second, and then kills, freezes and stops a leading node eight times each.

With --target, it measures a running cluster at 200 messages per second, and deletes its conversations
afterwards. It measures failover there only if you ask for one of these faults:
  --fault manual    you stop, kill or disconnect a node when chatbench asks for it
  --fault transfer  chatbench moves leaders between nodes, which briefly delays all users' writes

After Ctrl-C or an error, it writes the measurements that are finished, and exits with status 1.`,
		Example: "  chatbench measure\n  chatbench measure --binary new/chatnode --baseline report.html\n" +
			"  chatbench measure --target https://n1:7400,https://n2:7400,https://n3:7400 --secret-file auth.secret --fault manual",
		Args: cobra.NoArgs,
	}
	m := &measurement{app: a, cluster: clusterFlags(cmd), overview: bench.DefaultOverview(bench.Temporary)}
	fs := cmd.Flags()
	fs.Lookup("spawn").Usage += " (default 3, unless --target is set)"
	m.page.register(fs, "path of the HTML report (default: report.html, or the next free name such as report-2.html)")
	fs.Float64SliceVar(&m.overview.Rates, "rate", nil, "rates in messages per second; each is a latency measurement (default 200,2000, or 200 with --target)")
	fs.StringSliceVar(&m.overview.Faults, "fault", nil, "faults of chatbench failover, or none (default kill,pause,stop, or none with --target)")
	flag(fs, &m.overview.Duration, "duration", "duration of each latency measurement")
	flag(fs, &m.overview.Repetitions, "repetitions", "number of times to inject each fault")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := m.prepare(fs); err != nil {
			return err
		}
		return m.run(cmd.Context())
	}
	return cmd
}

// prepare fills in the defaults that depend on the kind of cluster, and finds every mistake that it can before any time is spent.
func (m *measurement) prepare(fs *pflag.FlagSet) error {
	c, kind := m.cluster, bench.Temporary
	switch {
	case fs.Changed("target"):
		kind = bench.Existing
		if !fs.Changed("startup-timeout") {
			c.startup = 10 * time.Second // a running cluster that is silent for so long is more likely a typing error
		}
	case fs.Changed("secret-file") || fs.Changed("token"):
		return errors.New("--secret-file and --token are for a running cluster; specify its addresses with --target")
	case !fs.Changed("spawn"):
		c.spawn.Nodes = 3
	}
	defaults := bench.DefaultOverview(kind)
	if !fs.Changed("rate") {
		m.overview.Rates = defaults.Rates
	}
	if !fs.Changed("fault") && c.spawn.Nodes >= 3 {
		m.overview.Faults = defaults.Faults
	}
	if slices.Equal(m.overview.Faults, []string{"none"}) {
		m.overview.Faults = nil
	}
	if err := m.overview.Validate(); err != nil {
		return err
	}
	for _, w := range m.overview.Failovers() {
		if err := c.allow(w); err != nil {
			return err
		}
	}
	if !fs.Changed("out") {
		m.page.out = unusedName(defaultReport)
	}
	return m.page.prepare()
}

func (m *measurement) run(ctx context.Context) error {
	collect := bench.SinkFunc(func(r bench.Result) error {
		m.page.Results = append(m.page.Results, r)
		return nil
	})
	var progress bench.Progress
	if !m.cluster.quiet { // also without a terminal, because the results do not go to standard output
		begin := time.Now()
		progress = func(format string, args ...any) {
			elapsed := int(time.Since(begin).Seconds())
			m.notify("[%d:%02d] %s", elapsed/60, elapsed%60, fmt.Sprintf(format, args...))
		}
	}
	failure := m.cluster.run(ctx, m.app, collect, progress, m.overview)
	if len(m.page.Results) == 0 {
		if ctx.Err() != nil {
			m.notify("No measurement had finished, so there is no report.")
		}
		return failure
	}
	if failure != nil {
		m.page.out = unusedName(m.page.out) // an incomplete run must not replace a complete one
	}
	summary, err := m.page.Summary()
	for _, line := range summary {
		fmt.Fprintln(m.stdout, line)
	}
	return errors.Join(failure, err, m.save())
}

// save writes the report. If that fails, it tries to rescue the results, which took minutes to measure.
func (m *measurement) save() error {
	failure := m.page.write()
	if failure == nil {
		fmt.Fprintf(m.stdout, "Wrote %s. Open it in a browser.\n", m.page.out)
		return nil
	}
	failure = fmt.Errorf("cannot write %s: %w", m.page.out, failure)
	file, err := os.CreateTemp("", "chatbench-*.jsonl")
	if err != nil {
		return errors.Join(failure, err)
	}
	lines := bench.NewLines(file)
	for _, r := range m.page.Results {
		err = errors.Join(err, lines.Add(r))
	}
	if err = errors.Join(err, file.Close()); err == nil {
		m.notify("The results are saved. To get the report, run: chatbench report %s", file.Name())
	}
	return errors.Join(failure, err)
}
