package store

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestLinkedPebbleSignature(t *testing.T) {
	t.Parallel()
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "github.com/cockroachdb/pebble/v2").Output()
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "db.go"))
	const want = "func (d *DB) manualCompact( ctx context.Context, start, end []byte, level int, parallelize bool, ) error {"
	if err != nil || !strings.Contains(strings.Join(strings.Fields(string(source)), " "), want) {
		t.Errorf("adapt manualCompact in pebbleinternals.go to this version of Pebble (%v)", err)
	}
}
