package main

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/report"
	"github.com/chatnode/chatnode/internal/atomicfile"
	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/internal/textfile"
)

// reportCommand draws what was measured.
func (a *app) reportCommand() *cobra.Command {
	var out, title, plots string
	cmd := &cobra.Command{
		Use:     "report FILE…",
		Short:   "Plot result files as a self-contained HTML page, and as PNG and SVG images",
		Example: "  chatbench report results.jsonl --out report.html",
		Args:    cobra.MinimumNArgs(1),
	}
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		var all []bench.Result
		for _, name := range args {
			results, err := readResults(name)
			if err != nil {
				return err
			}
			all = append(all, results...)
		}
		return atomicfile.Write(disk.OS, out, 0o644, func(w io.Writer) error { return report.Write(w, title, all, plots) })
	}
	cmd.Flags().StringVarP(&out, "out", "o", "report.html", "path of the HTML report")
	cmd.Flags().StringVar(&title, "title", "chatnode, measured", "title of the report")
	cmd.Flags().StringVar(&plots, "plots", "", "also write the plots as PNG and SVG files to this directory")
	return cmd
}

func readResults(name string) ([]bench.Result, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	results, err := bench.ReadResults(textfile.NewReader(f))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return results, nil
}
