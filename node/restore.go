package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/attachments"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// RestorePath is the endpoint that takes a [rebuild.Spec], and responds with one [rebuild.Event] per line. Like [InitPath], it exists only
// while the node is waiting for a cluster.
const RestorePath = InitPath + "/restore"

const specBytesMax = 1 << 20

// abandon finishes a cancellation, and applies the settings cluster.abandon and cluster.discard, before the data directory is opened.
func (n *Node) abandon() error {
	on, path, c := n.how.Machine.Disk.OrLocal(), n.cfg.DataDir, &n.cfg.Cluster
	// The steps below would report an unusable directory as a failure to cancel a restore.
	if _, err := on.Stat(filepath.Join(path, store.IdentityFile)); errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.ENOTDIR) {
		return chat.E("start", chat.Invalid, "cannot open the data directory", err)
	}
	root := cmp.Or(n.cfg.Files.Dir, filepath.Join(path, files.DefaultDir))
	if err := datadir.FinishCancel(on, path, datadir.Settings{Abandon: c.Abandon, Discard: c.Discard, FilesDir: root}, n.log); err != nil {
		return fmt.Errorf("return to the old cluster: %w", err)
	}
	if err := datadir.Abandon(on, path, c.Abandon, n.log); err != nil {
		return fmt.Errorf("apply cluster.abandon: %w", err)
	}
	owner := attachments.ClusterOf(on, root)
	current, _ := store.IdentityAt(on, path)
	givenUp := owner == datadir.ClusterIn(c.Abandon) || owner == c.Discard
	if owner != "" && givenUp && owner != current.Cluster {
		return attachments.Release(on, root)
	}
	return nil
}

func (w *waitingRoom) newParticipant(record func() (shard.Node, error)) *rebuild.Participant {
	n, via, deps := w.n, w.n.how.Machine.Network, w.n.memberDeps()
	options := n.cfg.RestoreOptions(n.how.Machine, os.Getenv)
	options.DataDir, options.Logger, options.Free = n.dir.Path(), n.log, n.free
	return &rebuild.Participant{
		Options: options, Dir: n.dir, Replicas: n.cfg.Cluster.Replicas,
		WhileWaiting: w.bootstrapper.WhileWaiting, Decided: w.bootstrapper.Restored,
		Abandon: n.cfg.Cluster.Abandon, Record: record,
		BelongsTo: func(ctx context.Context, addr, cluster string) (same, other bool) {
			own, err := record()
			if err != nil {
				return false, false
			}
			return deps.BelongsTo(ctx, addr, cluster, own)
		},
		Own: func() (shard.Node, error) {
			if root := n.cfg.Files.Dir; root != "" && attachments.ClusterOf(n.dir.Disk(), root) != "" {
				return shard.Node{}, chat.Plain("restore", chat.Conflict, root+" has the attachments of another cluster: "+
					"set cluster.abandon to "+attachments.ClusterOf(n.dir.Disk(), root)+" to reuse them, empty that directory, or change files.dir", nil)
			}
			return record()
		},
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			return peer.DialWaiter(ctx, via, addr, w.own)
		},
		HasData: func(ctx context.Context, addr string) bool {
			waiter, err := peer.AskWaiter(ctx, via, addr, w.own)
			return errors.Is(err, peer.ErrNoWaiter) || waiter.Founding
		},
	}
}

func (w *waitingRoom) serveRestore(rw http.ResponseWriter, r *http.Request) {
	token, spec := auth.Bearer(r.Header.Get("Authorization")), new(rebuild.Spec)
	by, err := w.operator(token)
	if err == nil {
		err = json.NewDecoder(http.MaxBytesReader(rw, r.Body, specBytesMax)).Decode(spec)
		if err != nil {
			err = chat.E("restore", chat.Invalid, "the request is malformed: use chatnode init", err)
		}
	}
	if err != nil {
		answerProblem(rw, token, err)
		return
	}
	if len(spec.Peers) == 0 {
		spec.Peers = slices.Concat(w.n.how.JoinPeers, w.n.how.Peers)
	}
	w.n.log.Info("coordinating a restore at an operator's request", "by", by, "recover", spec.Recover, "cancel", spec.Cancel, "nodes", len(spec.Peers))
	rw.Header().Set("Cache-Control", "no-store")
	rw.Header().Set("Content-Type", "application/x-ndjson")
	control, events := http.NewResponseController(rw), json.NewEncoder(rw)
	_ = control.SetReadDeadline(time.Time{}) // if this fails, the request ends early, and the command resumes it
	w.restore.Run(r.Context(), spec, func(e *rebuild.Event) error {
		return errors.Join(control.SetWriteDeadline(time.Now().Add(answerTimeout)), events.Encode(e), control.Flush())
	})
}
