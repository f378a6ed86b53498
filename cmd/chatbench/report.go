package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/report"
	"github.com/chatnode/chatnode/internal/fs/atomicfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/fs/textfile"
)

const defaultReport = "report.html"

// reportFlags are the flags of the commands that write a report.
type reportFlags struct {
	report.Report
	out      string
	baseline string
}

func (f *reportFlags) register(fs *pflag.FlagSet, outUsage string) {
	fs.StringVarP(&f.out, "out", "o", f.out, outUsage)
	fs.StringVar(&f.baseline, "baseline", "", "compare with this earlier report or result file")
	fs.StringVar(&f.Title, "title", "chatnode benchmark report", "title of the report")
	fs.StringVar(&f.PlotDir, "plots", "", "also write the plots as PNG and SVG files to this directory")
}

// prepare reads the baseline, and checks that the outputs can be written.
func (f *reportFlags) prepare() (err error) {
	if f.baseline != "" {
		if f.Baseline, _, err = readResults(f.baseline); err != nil {
			return fmt.Errorf("--baseline: %w", err)
		}
		if err := (report.Report{Results: f.Baseline}).Write(io.Discard); err != nil {
			return fmt.Errorf("--baseline: %s: %w", f.baseline, err)
		}
	}
	if target, err := filepath.EvalSymlinks(f.out); err == nil {
		f.out = target // otherwise the report would replace the link
	}
	if err := checkReplaceable(f.out); err != nil {
		return fmt.Errorf("--out: %w", err)
	}
	if f.PlotDir != "" {
		if err := os.MkdirAll(f.PlotDir, 0o755); err != nil {
			return fmt.Errorf("--plots: %w", err)
		}
		if err := checkWritable(f.PlotDir); err != nil {
			return fmt.Errorf("--plots: %w", err)
		}
	}
	return nil
}

func (f *reportFlags) write() error { return atomicfile.Write(disk.Personal, f.out, 0o644, f.Write) }

// checkReplaceable returns an error unless a report can be written to path without destroying results.
func checkReplaceable(path string) error {
	info, err := os.Stat(path)
	switch {
	case path == "":
		return errors.New("the path is empty")
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is not a regular file; specify a file such as %s", path, defaultReport)
	default:
		if content, err := os.ReadFile(path); err == nil && bytes.HasPrefix(content, []byte("{")) {
			return fmt.Errorf("%s contains results, which the HTML page would replace; specify a file such as %s", path, defaultReport)
		}
	}
	return checkWritable(filepath.Dir(path))
}

func checkWritable(dir string) error {
	probe, err := os.CreateTemp(dir, ".chatbench-*")
	if cause, ok := errors.AsType[*fs.PathError](err); ok {
		err = cause.Err // the probe's name would only confuse
	}
	if err != nil {
		return fmt.Errorf("cannot write to the directory %s: %w", dir, err)
	}
	probe.Close()
	return os.Remove(probe.Name())
}

func (a *app) reportCommand() *cobra.Command {
	f := reportFlags{out: defaultReport}
	cmd := &cobra.Command{
		Use:   "report FILE…",
		Short: "Turn result files into a self-contained HTML page, or compare two runs",
		Long: `report writes one HTML page with the results in plain words, the hardware, the commands, tables and
plots. To measure and write a report in one step, use chatbench measure.

Each FILE is a result file from a workload's --out, or an earlier report. All files together are one
run, which --baseline compares with another. If the files are exactly two reports, the first one is
the baseline.`,
		Example: "  chatbench latency --spawn 3 --text --json-out results.jsonl\n  chatbench report results.jsonl --out report.html\n" +
			"  chatbench report before.html after.html --out comparison.html",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("report requires at least 1 argument, a result file; to measure and write a report in one step, run chatbench measure")
			}
			return nil
		},
	}
	f.register(cmd.Flags(), "path of the HTML report")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		var pages [][]bench.Result
		for _, name := range args {
			results, isPage, err := readResults(name)
			if errors.Is(err, errNoResults) && len(args) > 1 {
				continue // a workload that failed leaves an empty file among the others
			}
			if err != nil {
				return err
			}
			f.Results = append(f.Results, results...)
			if isPage {
				pages = append(pages, results)
			}
		}
		if len(args) == 2 && len(pages) == 2 && f.baseline == "" {
			f.Baseline, f.Results = pages[0], pages[1]
		}
		if !cmd.Flags().Changed("out") && (len(pages) > 0 || f.baseline != "") {
			f.out = unusedName(defaultReport) // an input may have the default name, and be the only copy of its run
		}
		if err := f.prepare(); err != nil {
			return err
		}
		if err := f.write(); err != nil {
			return err
		}
		fmt.Fprintf(a.stderr, "Wrote %s\n", f.out)
		return nil
	}
	return cmd
}

var errNoResults = errors.New("the file has no results")

// readResults reads a result file or a report.
func readResults(name string) (results []bench.Result, isPage bool, _ error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, false, err
	}
	defer file.Close()
	const bytesMax = 512 << 20
	content, err := io.ReadAll(io.LimitReader(textfile.Checked(textfile.NewReader(file)), bytesMax))
	if err == nil {
		results, err = report.Read(content)
	}
	if err == nil && len(results) == 0 {
		err = errNoResults
	}
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", name, err)
	}
	return results, report.IsPage(content), nil
}

// unusedName returns path if no file has that name, and otherwise the first free name like report-2.html.
func unusedName(path string) string {
	extension := filepath.Ext(path)
	stem := path[:len(path)-len(extension)]
	for n := 2; ; n++ {
		if _, err := os.Lstat(path); err != nil {
			return path
		}
		path = fmt.Sprintf("%s-%d%s", stem, n, extension)
	}
}
