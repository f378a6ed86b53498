//go:build e2e

package filetools

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/datagen"
	"github.com/chatnode/chatnode/bench/dataset"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// tmpfs is a file system whose size a test controls.
type tmpfs string

func mountTmpfs(t *testing.T) tmpfs {
	t.Helper()
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=1g"); err != nil {
		t.Skipf("cannot mount a tmpfs, which needs root: %v", err)
	}
	t.Cleanup(func() { must(t, syscall.Unmount(dir, syscall.MNT_DETACH)) })
	return tmpfs(dir)
}

func (fs tmpfs) used(t *testing.T) uint64 {
	t.Helper()
	var s syscall.Statfs_t
	must(t, syscall.Statfs(string(fs), &s))
	return (s.Blocks - s.Bfree) * uint64(os.Getpagesize())
}

// leave sets the free space. It adds a few pages for the directory and the lock file.
func (fs tmpfs) leave(t *testing.T, free uint64) {
	t.Helper()
	must(t, syscall.Mount("tmpfs", string(fs), "tmpfs", syscall.MS_REMOUNT, fmt.Sprint("size=", fs.used(t)+free+64<<10)))
}

// needOf runs a command as a dry run, and returns the space that it asks for on the only node.
func needOf(t *testing.T, args ...string) uint64 {
	t.Helper()
	out, errs, code := clustertest.Run(t, append(args, "--dry-run", "--json")...)
	match := regexp.MustCompile(`"need_bytes": *(\d+)`).FindStringSubmatch(out)
	if code != 0 || match == nil || !json.Valid([]byte(out)) {
		t.Fatalf("%q: code %d: %s%s", args, code, out, errs)
	}
	need, err := strconv.ParseUint(match[1], 10, 64)
	must(t, err)
	return need
}

// A node with a long history is restored or recovered on a disk that has exactly the free space that the dry run asks for. The new cluster
// must accept messages until it has built its search index, and its disk usage has stopped growing.
func TestFreeSpaceIsEnough(t *testing.T) {
	require.Extended(t)
	const reserve = "32MiB"
	fs, c := mountTmpfs(t), clustertest.New(t, clustertest.Config{Args: []string{"--storage-reserve-bytes", reserve}})
	c.AddWaiting(t, 1)
	n := c.Nodes[0]
	n.SetDir(filepath.Join(string(fs), "data"))
	set := dataset.Set{
		Messages: 300_000, Aged: 10_000, Characters: 500, Conversations: 3000, Accounts: 2000, Groups: 8, Years: 5, Level: int(fsm.LevelMax), Seed: 1,
		EndMS: time.Now().AddDate(0, 0, -3).UnixMilli(),
	}
	texts, err := bench.DatasetTexts("", set)
	must(t, err)
	must(t, datagen.Generate(t.Context(), n.Dir, set, texts, func(string) {}))
	n.Start(t)
	begin(t, c)
	wantMessagesUntilSettled(t, c, fs)
	backups := c.Backup(t)

	admin := []string{"--addr", n.URL(), "--auth-secret-file", c.SecretFile()}
	for _, args := range [][]string{
		append([]string{"init", "--recover", "--rolled-back", "--accept-loss"}, admin...),
		append([]string{"init", "--restore", backups}, admin...),
		{"restore", backups, "--data-dir", n.Dir, "--node-id", n.ID, "--storage-reserve-bytes", reserve},
	} {
		report, err := c.Report(t, n)
		must(t, err)
		n.Stop(t)
		fs.leave(t, 1<<30)
		if args[1] == "--recover" {
			n.LaunchWaiting(t, "--abandon", report.Cluster)
		} else {
			must(t, os.RemoveAll(n.Dir))
		}
		if args[1] == "--restore" {
			n.LaunchWaiting(t)
		}
		need, before := needOf(t, args...), fs.used(t)
		fs.leave(t, need)
		command(t, args...)
		if args[0] == "restore" {
			n.Launch(t)
		}
		n.WaitReady(t)
		peak := wantMessagesUntilSettled(t, c, fs)
		t.Logf("%s %s: %d MiB were in use; it asked for %d MiB, and used %d MiB", args[0], args[1], before>>20, need>>20, (peak-min(peak, before))>>20)
	}
}

var indexBehind = regexp.MustCompile(`(?m)^chatnode_search_index_behind_seconds 0(\.\d+)?$`)

// wantMessagesUntilSettled sends a message every second until the index is complete and the disk usage is steady. It returns the peak usage.
func wantMessagesUntilSettled(t *testing.T, c *clustertest.Cluster, fs tmpfs) (peak uint64) {
	t.Helper()
	ann, tick := dial(t, c, c.Addrs()...), time.NewTicker(time.Second)
	defer tick.Stop()
	defer ann.Close()
	const steadyTicks, ticksMax = 8, 600
	for ticks, steady, indexed := 0, 0, false; !indexed || steady < steadyTicks; ticks++ {
		if ticks == ticksMax {
			t.Fatalf("the node has not settled:\n%s", c.Nodes[0].Tail(10))
		}
		_, err := ann.Send(t.Context(), client.Message{Conv: tea, Text: "hello"})
		must(t, err)
		metrics, err := c.Get(c.Nodes[0].URL()+"/metrics", c.AdminToken(t))
		must(t, err)
		indexed = indexed || ticks > 2 && indexBehind.Match(metrics)
		used := fs.used(t)
		steady++
		if used > peak+1<<20 {
			steady = 0
		}
		peak = max(peak, used)
		<-tick.C
	}
	return peak
}
