//go:build e2e

package filetools

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/backup/backuptest"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var (
	attachments = flag.Int("attachments", 20_000, "the number of attachments in BenchmarkBackupMemory")
	backupTo    = flag.String("backup-to", "", "the parent of BenchmarkBackupMemory's destinations, preferably a tmpfs (default: TMPDIR)")
)

// BenchmarkBackupMemory reports the peak RSS and the CPU time of chatnode backup. All attachments are in one Raft group, which is the
// worst case. The group's store is real, but the benchmark serves it itself, because millions of uploads to a node would take hours.
func BenchmarkBackupMemory(b *testing.B) {
	cluster := backuptest.NewChat(b, "c-1", 1)
	cluster.AddFiles(b, 1, 0, *attachments)
	node := httptest.NewServer(backupRoutes(cluster))
	defer node.Close()
	for _, kind := range []string{"directory", "tar", "s3"} {
		b.Run(kind, func(b *testing.B) {
			parent, err := os.MkdirTemp(*backupTo, "backup-memory-") //nolint:usetesting // the parent is a flag
			if err != nil {
				b.Fatal(err)
			}
			defer os.RemoveAll(parent)
			dest, options := filepath.Join(parent, "backups."+kind), []string{"--addr", node.URL, "--token", "unchecked", "--rate", "0"}
			if kind == "s3" {
				dest = s3test.Start(b).Address("backups")
			}
			if kind != "tar" {
				options = append(options, "--keep", "14d")
			}
			measureCommand(b, "first", append([]string{"backup", dest}, options...)...)
			measureCommand(b, "repeated", append([]string{"backup", dest}, options...)...)
			measureCommand(b, "verify", "backup", "verify", dest)
			b.ReportMetric(0, "ns/op")
		})
	}
}

// backupRoutes serves the routes of the admin API that a full backup uses. A failure aborts the response.
func backupRoutes(c *backuptest.Cluster) http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern string, serve func(http.ResponseWriter, *http.Request) error) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if err := serve(w, r); err != nil {
				panic(err)
			}
		})
	}
	handle("GET "+admin.BackupPath, func(w http.ResponseWriter, r *http.Request) error {
		m, err := c.Map(r.Context())
		if err != nil {
			return err
		}
		return json.NewEncoder(w).Encode(admin.BackupView{Cluster: m.Cluster, Level: m.Level, Map: m.Append(nil)})
	})
	handle("GET "+admin.BackupPath+"/1", func(w http.ResponseWriter, r *http.Request) error { return c.Copy(r.Context(), 1, w) })
	handle("POST "+admin.BackupPath+"/1", func(w http.ResponseWriter, r *http.Request) error {
		var ask tail.TablesAsk
		if err := json.NewDecoder(r.Body).Decode(&ask); err != nil {
			return err
		}
		return c.CopyTables(r.Context(), 1, ask, w)
	})
	handle("GET "+admin.BackupFilePath, func(w http.ResponseWriter, r *http.Request) error {
		var f rows.File
		row, err := base64.RawURLEncoding.DecodeString(r.URL.Query().Get("row"))
		if err != nil || !flat.Decode(row, f.Walk) {
			return fmt.Errorf("invalid request %s", r.URL)
		}
		return c.CopyFile(r.Context(), f, false, w)
	})
	handle("POST "+admin.BackupProgressPath, func(w http.ResponseWriter, _ *http.Request) error { return json.NewEncoder(w).Encode(struct{}{}) })
	return mux
}

// measureCommand runs chatnode, and reports its peak RSS and CPU time. It polls the peak, because the one that wait4 returns includes
// the memory of the parent.
func measureCommand(b *testing.B, name string, args ...string) {
	b.Helper()
	var output bytes.Buffer
	cmd := exec.CommandContext(b.Context(), clustertest.Binary(b), args...)
	cmd.Env = append(os.Environ(), "AWS_ACCESS_KEY_ID="+s3test.KeyID, "AWS_SECRET_ACCESS_KEY="+s3test.Secret)
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for peak, tick := 0, time.Tick(10*time.Millisecond); ; {
		select {
		case <-tick:
			peak = max(peak, peakKiB(cmd.Process.Pid))
		case err := <-ended:
			if err != nil || strings.Contains(output.String(), "MISSING") {
				b.Fatalf("%s: %v\n%s", name, err, &output)
			}
			b.ReportMetric(float64(peak)/1024, name+"-MiB")
			b.ReportMetric((cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), name+"-cpu-s")
			return
		}
	}
}

// peakKiB returns the highest RSS of a process so far, or 0 if it has ended.
func peakKiB(pid int) int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	number, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
	peak, _ := strconv.Atoi(number)
	return peak
}
