package rebuild

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/network"
)

// Consent lists the risks that the operator has accepted for a recovery.
type Consent struct {
	AcceptLoss bool `json:"accept_loss,omitempty"`
	NoProbe    bool `json:"no_probe,omitempty"` // a process may be listening at the address of an old node
}

// Refusal returns an error if the recovery is unnecessary, is unsafe, or needs the operator's consent. `answers` reports whether an old node
// may be running at a peer address.
func (c *OldCluster) Refusal(ctx context.Context, consent Consent, answers func(ctx context.Context, addr string) bool) error {
	start, include, more := "start them instead", "stop it and pass its directory too", "Pass the data directories of more nodes if you have any"
	rejoin := "start the other nodes"
	if c.inPlace {
		rejoin = "run chatnode init --cancel"
		start, include = "return to the old cluster with chatnode init --cancel instead", "restart it with --abandon, and list all nodes in --peer"
		more = "Include more of the old nodes if you have any"
	}
	if c.Startable() {
		return refusal(chat.Conflict, "these nodes form a majority of every Raft group: %s, which loses no data.\n"+
			"If the directories are older snapshots or copies, do not start them: use --rolled-back", start)
	}
	if !consent.NoProbe {
		if running := c.answering(ctx, answers); len(running) > 0 {
			advice := rejoin + " if together they form a majority. Otherwise " + include
			if c.inPlace && c.options.RolledBack {
				advice = include
			}
			return refusal(chat.Conflict, "a process is still listening at the peer address of %s.\n"+
				"If it is a node of the old cluster, %s.\n"+
				"If it is an unrelated process, or this is a recovery test, use --no-probe", strings.Join(running, ", "), advice)
		}
	}
	if c.Complete() || consent.AcceptLoss {
		return nil
	}
	if c.backup == nil && len(c.origin.Lost) > 0 {
		more += ", and use --backup for the Raft groups that have no surviving replica"
	}
	return refusal(chat.Conflict,
		"acknowledged messages may be missing (see the table); nothing was written.\n%s. To continue with the available data, use --accept-loss", more)
}

// answering returns the old nodes that may be running. Recovering meanwhile could cause a split brain, with users writing to both clusters.
func (c *OldCluster) answering(ctx context.Context, answers func(ctx context.Context, addr string) bool) []string {
	found := make([]string, len(c.Map.Nodes))
	var all sync.WaitGroup
	for i, n := range c.Map.Nodes {
		all.Go(func() {
			if answers(ctx, n.Peer) {
				found[i] = fmt.Sprintf("%s (%s)", n.ID, n.Peer)
			}
		})
	}
	all.Wait()
	return slices.DeleteFunc(found, func(s string) bool { return s == "" })
}

// probeWait is how long an old node may take to accept a connection.
const probeWait = 3 * time.Second

// Listens reports whether any process accepts connections at an address.
func Listens(ctx context.Context, addr string) bool {
	conn, err := network.Dialer(nil, probeWait)(ctx, "tcp", addr)
	if err == nil {
		conn.Close()
	}
	return err == nil
}
