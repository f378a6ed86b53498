package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func TestWrongBackupLines(t *testing.T) {
	t.Chdir(t.TempDir())
	for line, want := range map[string]string{
		"backup list":                            "DEST",
		"backup d --follow --incremental":        "cannot be used together",
		"backup d --every 1s":                    "requires --follow",
		"backup d --follow --every 1ms":          "at least 100ms",
		"backup d --keep 14":                     "14d",
		"backup d --keep -1d":                    "14d",
		"backup d --rate 50":                     "50MiB",
		"backup d --layout files":                "tables or rows",
		"backup d --deep":                        "backup verify",
		"backup d --keep 6m":                     "write 180d for months",
		"backup prune d --keep 6m":               "write 180d for months",
		"backup list d --keep 1d":                "cannot be used with backup list",
		"backup d --recipient AGE-SECRET-KEY-1X": "the recipient is a secret key",
		"backup verify d --identity none":        "no such file",
		"restore d --at 2026-12-20T08:30:00":     "with a time zone",
		"restore d --undo-deletions":             "requires --at",
	} {
		var said bytes.Buffer
		a := &cli.App{Stdout: &said, Stderr: &said, Nohup: true}
		if code := run(t.Context(), a, strings.Fields(line)); code != cli.ExitUsage || !strings.Contains(said.String(), want) {
			t.Errorf("%s ends with %d and says %q, want %q", line, code, said.String(), want)
		}
	}
}
