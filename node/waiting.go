package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/credentials"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/shard"
)

// InitPath is the endpoint that tells a node to create a new cluster. The endpoint exists only until the node has
// joined or created a cluster.
const InitPath = "/v1/admin/init"

// Initialized is the response of [InitPath].
type Initialized struct {
	Cluster   string `json:"cluster"`
	JoinToken string `json:"join_token,omitempty"` // set only if the node generated the token
}

// Limits for a node that has not joined or created a cluster yet.
const (
	waitingSeats = 64 // connections per port
	acceptPause  = 100 * time.Millisecond
	answerGrace  = 2 * time.Second // grace period for running requests when the wait ends
)

// waitingRoom serves the client and peer ports until the node has a cluster, and then returns the listeners, still
// open, to the node.
type waitingRoom struct {
	n            *Node
	bootstrapper *membership.Bootstrapper
	own          *auth.HS256
	restore      *rebuild.Participant
	running      sync.WaitGroup
	stop         func() // nil until the ports are served
}

const startingStores = "this node is opening its stores and starting its replicas"

// awaitCluster calls resolveCluster, and serves the ports if the node has to wait for a cluster. It leaves the client port to
// [base.answerWhileStarting].
func (n *Node) awaitCluster(ctx context.Context, bound *ports, secret string) (membership.Membership, error) {
	if secret != "" {
		n.secrets.SetKeyIDs([]byte(secret))
	}
	short, odd := credentials.Weaknesses(secret)
	unfit := odd // the reason why a new cluster may not be created with this secret
	if !n.how.Dev {
		unfit = cmp.Or(odd, short)
	}
	n.answerWhileStarting(ctx, bound.client, secret, "this node is looking for its cluster")
	w := n.newWaitingRoom(ctx, bound, secret)
	cluster, err := n.resolveCluster(ctx, w.bootstrapper, unfit)
	w.close()
	if err == nil {
		err = datadir.EndRestoring(n.dir)
	}
	n.endWait()
	n.answerWhileStarting(ctx, bound.client, secret, startingStores)
	for _, weakness := range []error{odd, short} {
		if err == nil && weakness != nil {
			n.log.Warn("the auth secret is insecure and should be replaced", "err", weakness)
		}
	}
	return cluster, err
}

func (n *Node) newWaitingRoom(ctx context.Context, bound *ports, secret string) *waitingRoom {
	w := &waitingRoom{n: n, bootstrapper: membership.NewBootstrapper()}
	w.bootstrapper.Open = func(record func() (shard.Node, error)) (_ peer.Prover, err error) {
		if w.own, err = auth.NewHS256([]byte(secret), n.cfg.Auth.Audience); err != nil {
			return nil, permanent.Error(err)
		}
		w.restore = w.newParticipant(record)
		w.open(ctx, bound)
		return w.own, nil
	}
	w.bootstrapper.OpenPeerPort = func() (err error) {
		if w.own, err = auth.NewHS256([]byte(secret), n.cfg.Auth.Audience); err != nil {
			return permanent.Error(err)
		}
		w.stop = w.openPeerPort(ctx, bound, func(context.Context, net.Conn) {}) // it takes no part in a restore
		return nil
	}
	w.bootstrapper.Told = func(why string) {
		n.log.Info("the data directory is empty; the node is waiting to join or create a cluster", "data_dir", n.cfg.DataDir, "reason", why)
		if n.how.Waiting != nil {
			n.how.Waiting(n.addrs, why)
		}
	}
	return w
}

func (w *waitingRoom) open(ctx context.Context, bound *ports) {
	w.n.endWait()
	ctx, cancel := context.WithCancel(ctx)
	mux := w.n.waitingRoutes(w.own, func() waitReason { return waitReason{"this node is waiting for a cluster", w.bootstrapper.Why()} })
	mux.HandleFunc("POST "+InitPath, w.serveInit)
	mux.HandleFunc("POST "+RestorePath, w.serveRestore)
	w.running.Go(func() { w.n.serveWaiting(ctx, bound.client, mux) })

	closePeerPort := w.openPeerPort(ctx, bound, w.restore.Serve)
	w.running.Go(func() { w.restore.Watch(ctx) })

	w.stop = func() {
		cancel()
		closePeerPort()
		w.running.Wait()
		if err := w.restore.Close(); err != nil { // all that the new cluster needs was durable before it was created
			w.n.log.Warn("failed to close the stores of the restore", "err", err)
		}
	}
}

func (w *waitingRoom) close() {
	if w.stop != nil {
		w.stop()
	}
}

// openPeerPort answers the probes of other nodes, and passes the connections of a restore to serveCall, until stop is called.
func (w *waitingRoom) openPeerPort(ctx context.Context, bound *ports, serveCall func(context.Context, net.Conn)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	shared := sharedListener{bound.peer}
	l := w.n.seats(shared, "peer", w.n.files.Limit, waitingSeats) // a restore connects to all nodes
	var answering sync.WaitGroup
	answering.Go(func() {
		for {
			c, err := l.Accept()
			if err == nil {
				answering.Go(func() {
					peer.AnswerWaiter(ctx, c, w.own, w.bootstrapper.Waiter, func(c net.Conn) { serveCall(ctx, c) })
				})
			} else if !mono.Sleep(ctx, acceptPause) {
				return
			}
		}
	})
	return func() {
		cancel()
		_ = l.Close() // only stops accepting
		answering.Wait()
		shared.giveBack()
	}
}

func (w *waitingRoom) serveInit(rw http.ResponseWriter, r *http.Request) {
	token := auth.Bearer(r.Header.Get("Authorization"))
	made, err := w.initialize(r, token)
	if err != nil {
		answerProblem(rw, token, err)
		return
	}
	rw.Header().Set("Cache-Control", "no-store")
	rw.Header().Set("Content-Type", "application/json")
	rw.WriteHeader(http.StatusCreated)
	_ = json.NewEncoder(rw).Encode(made) // fails only when the client is gone
}

// operator returns the administrator whose token it is.
func (w *waitingRoom) operator(token string) (chat.UserID, error) {
	p, err := auth.NewVerifier(w.own, w.n.clock.Now, w.n.log).Verify(token)
	if err == nil && !p.Admin {
		err = chat.E("init", chat.Forbidden, "the token has no admin scope: pass --auth-secret-file", nil)
	}
	return p.User, err
}

func (w *waitingRoom) initialize(r *http.Request, token string) (Initialized, error) {
	by, err := w.operator(token)
	if err != nil {
		return Initialized{}, err
	}
	plan, err := w.bootstrapper.Init(r.Context())
	if err != nil {
		return Initialized{}, err
	}
	w.n.log.Info("created a new cluster at an operator's request", "cluster", plan.Cluster, "by", by)
	if plan.Given {
		plan.Token = ""
	}
	return Initialized{Cluster: plan.Cluster, JoinToken: plan.Token}, nil
}

// sharedListener is a listener whose Close method leaves the socket open, so that another server can use the socket
// next. Connections that arrive before that server starts wait in the kernel's backlog.
type sharedListener struct{ network.Listener }

// Close unblocks Accept without closing the socket.
func (l sharedListener) Close() error { return l.SetDeadline(time.Unix(1, 0)) }

// Accept implements [net.Listener].
func (l sharedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		err = net.ErrClosed
	}
	return c, err
}

func (l sharedListener) giveBack() { _ = l.SetDeadline(time.Time{}) } // fails only if the socket is closed
