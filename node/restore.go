package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/files/attachments"
	"github.com/chatnode/chatnode/shard"
)

// RestorePath is the endpoint that takes a [rebuild.Spec], and responds with one [rebuild.Event] per line. Like [InitPath], it exists only
// while the node is waiting for a cluster.
const RestorePath = InitPath + "/restore"

const specBytesMax = 1 << 20

// abandon applies the setting cluster.abandon before the data directory is opened.
func (n *Node) abandon() error {
	on, cluster := n.how.Machine.Disk.OrLocal(), n.cfg.Cluster.Abandon
	if err := datadir.Abandon(on, n.cfg.DataDir, cluster, n.log); err != nil {
		return fmt.Errorf("apply cluster.abandon: %w", err)
	}
	if root := n.cfg.Files.Dir; root != "" && cluster != "" && attachments.ClusterOf(on, root) == cluster {
		return attachments.Release(on, root)
	}
	return nil
}

func (w *waitingRoom) newParticipant(record func() (shard.Node, error)) *rebuild.Participant {
	n, via := w.n, w.n.how.Machine.Network
	return &rebuild.Participant{
		Options: rebuild.Options{Disk: n.dir.Disk(), DataDir: n.dir.Path(), Log: n.cfg.Storage.Log, FilesDir: n.cfg.Files.Dir, Logger: n.log, Free: n.free},
		Dir:     n.dir, ReserveBytes: uint64(n.cfg.Storage.ReserveBytes), Replicas: n.cfg.Cluster.Replicas,
		WhileWaiting: w.bootstrapper.WhileWaiting, Committed: w.bootstrapper.Restored,
		Own: func() (shard.Node, error) {
			if root := n.cfg.Files.Dir; root != "" && attachments.ClusterOf(n.dir.Disk(), root) != "" {
				return shard.Node{}, chat.Plain("restore", chat.Conflict, root+" has the attachments of another cluster: move them away, or change files.dir", nil)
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
	w.n.log.Info("coordinating a restore at an operator's request", "by", by, "recover", spec.Recover, "nodes", len(spec.Peers))
	rw.Header().Set("Cache-Control", "no-store")
	rw.Header().Set("Content-Type", "application/x-ndjson")
	control, events := http.NewResponseController(rw), json.NewEncoder(rw)
	_ = control.SetReadDeadline(time.Time{}) // if this fails, the request ends early, and the command resumes it
	w.restore.Run(r.Context(), spec, func(e *rebuild.Event) error {
		return errors.Join(control.SetWriteDeadline(time.Now().Add(answerTimeout)), events.Encode(e), control.Flush())
	})
}
