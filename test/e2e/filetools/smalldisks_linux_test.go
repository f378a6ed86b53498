//go:build e2e

package filetools

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/disk"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	mib          = 1 << 20
	reserveBytes = 4 * mib
	allowance    = 64*mib + reserveBytes // what a node may store beyond 1.5 times its final share

	// Each round adds one message to each conversation. All rounds together have 112 MiB of random text and 224 MiB of attachments.
	conversations = 112
	rounds        = 16
	textBytes     = 64 << 10
	fileEvery     = 4 // rounds
	fileBytes     = 512 << 10

	// A disk is as large as the incompressible content plus the space that every node keeps free, so its file system is too small for it.
	diskBytes = conversations*(rounds*textBytes+rounds/fileEvery*fileBytes) + 40*mib
)

// TestLargerThanOneDisk restores and recovers a cluster whose history does not fit on the disk of any node.
func TestLargerThanOneDisk(t *testing.T) {
	require.Extended(t)
	if missing := fault.Need(fault.Disks); missing != "" {
		t.Skip("SKIPPED: needs ", missing)
	}
	v := newVault(t, "s3://media/backups?endpoint=http://"+newS3Server(t).address, "key", s3Secret)
	var h history
	if !t.Run("backup", func(t *testing.T) { h.createAndBackUp(t, v) }) {
		return
	}
	t.Run("one node is too small", func(t *testing.T) {
		wantExit(t, v.restore(t, waitingOnSmallDisks(t, 1)), 1, string(chat.DiskFull))
	})
	for _, nodes := range []int{7, 9} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			c := waitingOnSmallDisks(t, nodes)
			peaks := watchDisks(t, c)
			wantExit(t, v.restore(t, c), 0, fmt.Sprintf("on %d nodes", nodes))
			waitUntilSettled(t, c)
			wantModestPeaks(t, c, peaks())
			h.verify(t, c)
			if nodes == 7 {
				h.loseQuorumAndRecover(t, v, c)
			}
			stopAndCompare(t, c)
			v.wantNoSecrets(t, c)
		})
	}
}

func waitingOnSmallDisks(t *testing.T, nodes int, flags ...string) *clustertest.Cluster {
	t.Helper()
	var dirs []string
	for range nodes { // before the cluster, so that its processes have ended when the disks are unmounted
		d, err := disk.New(filepath.Join(t.TempDir(), "image"), t.TempDir(), diskBytes)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := d.Close(); err != nil {
				t.Error(err)
			}
		})
		dirs = append(dirs, filepath.Join(d.Dir, "data"))
	}
	// The search index is built after a restore, and is slow to build from random text.
	flags = append(flags, "--search-index=false", "--storage-reserve-bytes", strconv.Itoa(reserveBytes))
	c := clustertest.New(t, clustertest.Config{Args: flags})
	c.AddWaiting(t, nodes)
	for i, n := range c.Nodes {
		n.SetDir(dirs[i])
		n.LaunchWaiting(t)
	}
	return c
}

// usedBytes asks the node's file system, which counts hard links once, and includes deleted files that are still open.
func usedBytes(t *testing.T, n *clustertest.Node) int64 {
	t.Helper()
	var fs syscall.Statfs_t
	if err := syscall.Statfs(filepath.Dir(n.Dir), &fs); err != nil {
		t.Error(err)
	}
	return int64(fs.Blocks-fs.Bfree) * fs.Frsize
}

// watchDisks samples the disk usage of all nodes. The returned function stops it, and returns the maximum of each node.
func watchDisks(t *testing.T, c *clustertest.Cluster) func() []int64 {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	peaks := make([]int64, len(c.Nodes))
	var sampling sync.WaitGroup
	sampling.Go(func() {
		for mono.Sleep(ctx, 5*time.Millisecond) {
			for i, n := range c.Nodes {
				peaks[i] = max(peaks[i], usedBytes(t, n))
			}
		}
	})
	t.Cleanup(sampling.Wait)
	return func() []int64 {
		cancel()
		sampling.Wait()
		return peaks
	}
}

func wantModestPeaks(t *testing.T, c *clustertest.Cluster, peaks []int64) {
	t.Helper()
	for i, n := range c.Nodes {
		final := usedBytes(t, n)
		t.Logf("%s: peak %d MiB, final share %d MiB", n.ID, peaks[i]/mib, final/mib)
		if limit := final*3/2 + allowance; peaks[i] > limit {
			t.Errorf("%s stored %d MiB, want at most %d MiB", n.ID, peaks[i]/mib, limit/mib)
		}
	}
}

func reportOf(t *testing.T, c *clustertest.Cluster) admin.ClusterReport {
	t.Helper()
	r, err := c.Report(t, c.Nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// waitUntilSettled waits until each Raft group has three voters, and each node has its attachments.
func waitUntilSettled(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	c.WaitHealthy(t)
	clustertest.Until(t, "all replicas are complete", func() error {
		r := reportOf(t, c)
		for _, g := range r.Groups[1:] {
			if len(g.Replicas) != 3 || len(g.CatchingUp) > 0 {
				return fmt.Errorf("the replicas of Raft group %d are %+v", g.Group, g.Replicas)
			}
		}
		for _, n := range r.Nodes {
			if n.FilesMissing > 0 {
				return fmt.Errorf("%s lacks %d attachments", n.Node, n.FilesMissing)
			}
		}
		return nil
	})
}

// post is an acknowledged message. Its text and attachment are derived from the seed.
type post struct {
	seed    string
	large   bool
	hasFile bool
	ack     chat.Ack
}

func (p *post) text() string {
	if !p.large {
		return p.seed
	}
	return base64.StdEncoding.EncodeToString(noise(p.seed, textBytes))
}

// history has the messages that a restored cluster must serve.
type history struct {
	mu    sync.Mutex // guards posts while messages are sent
	posts [conversations][]post
}

func convAt(i int) chat.ConvID { return chat.ConvID(fmt.Sprint("room-", i)) }

func eachConversation(t *testing.T, fn func(i int) error) {
	t.Helper()
	var all errgroup.Group
	all.SetLimit(8)
	for i := range conversations {
		all.Go(func() error { return fn(i) })
	}
	if err := all.Wait(); err != nil {
		t.Fatal(err)
	}
}

func (h *history) send(ctx context.Context, ann *client.Client, i int, p post) (err error) {
	m := client.Message{Conv: convAt(i), Text: p.text()}
	if p.hasFile {
		u := uploadOf(noise("file "+p.seed, fileBytes))
		u.Conv = m.Conv
		m.Attachments = make([]chat.Attachment, 1)
		if m.Attachments[0], err = ann.Upload(ctx, u); err != nil {
			return err
		}
	}
	if p.ack, err = ann.Send(ctx, m); err != nil {
		return err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.posts[i] = append(h.posts[i], p)
	return nil
}

func (h *history) sendRounds(t *testing.T, ann *client.Client, from, to int) {
	t.Helper()
	eachConversation(t, func(i int) (err error) {
		for round := from; round < to && err == nil; round++ {
			err = h.send(t.Context(), ann, i, post{seed: fmt.Sprint(i, " in round ", round), large: true, hasFile: round%fileEvery == fileEvery-1})
		}
		return err
	})
}

// createAndBackUp leaves in h the messages that were acknowledged before the last backup began. The cluster is destroyed when t ends.
func (h *history) createAndBackUp(t *testing.T, v *vault) {
	t.Helper()
	c := waitingOnSmallDisks(t, 7, "--groups", "12", "--storage-move-bytes-per-second", strconv.Itoa(mib))
	wantExit(t, v.start(t, c, "init"), 0, "created cluster")
	waitUntilSettled(t, c)
	ann := dial(t, c, c.Addrs()...)
	eachConversation(t, func(i int) error {
		_, err := ann.Create(t.Context(), client.Conversation{Conv: convAt(i)})
		return err
	})
	h.sendRounds(t, ann, 0, rounds-1)

	ctx, cancel := context.WithCancel(t.Context())
	var load sync.WaitGroup
	defer load.Wait()
	defer cancel()
	load.Go(func() {
		for i := 0; mono.Sleep(ctx, 10*time.Millisecond); i++ {
			if err := h.send(ctx, ann, i%conversations, post{seed: fmt.Sprint("load ", i)}); err != nil && ctx.Err() == nil {
				t.Errorf("send during the backup: %v", err)
			}
		}
	})
	startMoves := func() {
		wantExit(t, v.start(t, c, "groups", "add", "1"), 0, "")
		clustertest.Until(t, "slots are moving", func() error {
			slots := reportOf(t, c).Slots
			if len(slots.Moves) == 0 {
				return fmt.Errorf("%+v", slots)
			}
			t.Logf("%d moves are running, and %d slots are left", len(slots.Moves), slots.Left)
			return nil
		})
	}
	startMoves()
	v.backUp(t, c)
	h.sendRounds(t, ann, rounds-1, rounds)
	startMoves()
	h.mu.Lock()
	saved := h.posts
	h.mu.Unlock()
	v.backUp(t, c, "--incremental")
	cancel()
	load.Wait()
	h.posts = saved
	v.wantNoSecrets(t, c)
}

// verify checks each message against the Merkle root in its acknowledgment, and downloads its attachment.
func (h *history) verify(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	ann, messages := dial(t, c, c.Addrs()...), 0
	var all errgroup.Group
	all.SetLimit(32)
	for i, posts := range h.posts {
		list := entries(t, ann, convAt(i))
		for _, p := range posts {
			if int(p.ack.Seq) > len(list) || list[p.ack.Seq-1].Body.Text != p.text() {
				t.Errorf("message %q is not at %d of the %d entries of %s", p.seed, p.ack.Seq, len(list), convAt(i))
				continue
			}
			all.Go(func() error {
				if err := p.verify(t.Context(), ann, &list[p.ack.Seq-1]); err != nil {
					return fmt.Errorf("message %q: %w", p.seed, err)
				}
				return nil
			})
		}
		messages += len(posts)
	}
	if err := all.Wait(); err != nil {
		t.Fatal(err)
	}
	t.Logf("verified %d messages", messages)
}

func (p *post) verify(ctx context.Context, ann *client.Client, e *chat.Entry) error {
	if err := ann.VerifyEntry(ctx, e, client.RootOf(p.ack)); err != nil || !p.hasFile {
		return err
	}
	var got bytes.Buffer
	if err := ann.Download(ctx, client.Download{Conv: e.Conv, Attachment: e.Structure().Attachments[0], To: &got}); err != nil {
		return err
	}
	if !bytes.Equal(got.Bytes(), noise("file "+p.seed, fileBytes)) {
		return errors.New("the attachment differs")
	}
	return nil
}

// loseQuorumAndRecover replaces the machines of two replicas of one Raft group with empty ones. It recovers without a backup.
func (h *history) loseQuorumAndRecover(t *testing.T, v *vault, c *clustertest.Cluster) {
	t.Helper()
	recovered := &history{posts: h.posts}
	for i := range recovered.posts {
		recovered.posts[i] = slices.Clone(recovered.posts[i])
	}
	ann := dial(t, c, c.Addrs()...)
	eachConversation(t, func(i int) error { return recovered.send(t.Context(), ann, i, post{seed: "after the restore"}) })
	_ = ann.Close()
	var r admin.ClusterReport
	clustertest.Until(t, "every replica has all messages", func() error {
		r = reportOf(t, c)
		for _, g := range r.Groups {
			if slices.ContainsFunc(g.Replicas, func(one admin.ReplicaReport) bool { return one.Applied < g.Last }) {
				return fmt.Errorf("the replicas of Raft group %d are %+v", g.Group, g.Replicas)
			}
		}
		return nil
	})
	for _, n := range c.Nodes {
		n.Kill(t)
		if !slices.ContainsFunc(r.Groups[1].Replicas[:2], func(one admin.ReplicaReport) bool { return string(one.Node) == n.ID }) {
			continue
		}
		if err := os.RemoveAll(n.Dir); err != nil {
			t.Fatal(err)
		}
	}
	peaks := watchDisks(t, c)
	for _, n := range c.Nodes {
		n.LaunchWaiting(t, "--abandon", r.Cluster)
	}
	wantExit(t, v.start(t, c, "init", "--recover"), 1, "--accept-loss")
	// Depending on where the replicas are, these disks may lack the headroom for compacting every linked table.
	wantExit(t, v.start(t, c, "init", "--recover", "--accept-loss", "--no-headroom"), 0, "on 7 nodes")
	waitUntilSettled(t, c)

	// The final share excludes the old cluster's data, which a restart without --abandon deletes.
	for _, n := range c.Nodes {
		n.Kill(t)
	}
	for _, n := range c.Nodes {
		n.Launch(t)
	}
	waitUntilSettled(t, c)
	for _, n := range c.Nodes {
		if _, err := os.Stat(filepath.Join(n.Dir, datadir.AbandonedDir)); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s still has the data of the old cluster: %v", n.ID, err)
		}
	}
	wantModestPeaks(t, c, peaks())
	recovered.verify(t, c)
}
