package main

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench/files"
)

func (a *app) filesCommand() *cobra.Command {
	cfg := files.DefaultConfig()
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "files",
		Short: "Uploads and downloads side by side with nginx, beside their goals",
		Long: `files starts one node, three nodes with a front-end, and nginx, which has to be installed. It measures
downloads and uploads in turns with nginx, appends beside uploads, the latency of a photo, the memory
of slow uploads, and what a line that breaks makes a client send twice. It takes about four minutes,
and 5 GB on the disk of --dir.`,
		Args: cobra.NoArgs,
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := cfg.Validate(); err != nil {
			return err
		}
		cfg.Progress = new(common).progress(a)
		table, err := files.Run(cmd.Context(), cfg)
		switch {
		case len(table) == 0:
			return err
		case asJSON:
			return errors.Join(err, json.NewEncoder(a.stdout).Encode(table))
		}
		return errors.Join(err, table.Print(a.stdout))
	}
	fs := cmd.Flags()
	fs.StringVar(&cfg.Binary, "binary", "", "the chatnode binary (default: beside this one, else in the path)")
	fs.StringVar(&cfg.Dir, "dir", "", "directory on the disk to be measured; the data is removed afterwards (default: the temporary one)")
	fs.BoolVar(&asJSON, "json", false, "print JSON")
	fs.StringSliceVar(&cfg.Only, "only", nil, "measure only these: "+strings.Join(files.Parts(), ", "))
	flag(fs, &cfg.Turns, "turns", "how often each side is measured")
	flag(fs, &cfg.Window, "window", "time of one side in one turn")
	fs.Var((*size)(&cfg.LargeBytes), "large", "bytes of a large download, such as 256MB; an upload has half")
	fs.Var((*size)(&cfg.LineBytes), "line", "bytes of the upload over the line that breaks")
	flag(fs, &cfg.Photos, "photos", "photos whose latency is measured")
	flag(fs, &cfg.SlowUploads, "slow-uploads", "uploads that are held at once")
	return cmd
}
