package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/jsonapi"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/rebuild"
)

// canceledFile is in a data directory from the decision to cancel until the restored data is gone.
const canceledFile = "restore.canceled"

// Reconfigure changes the settings of the machine's next processes. It replaces any earlier change, including that of a [Restoration].
func (m *Machine) Reconfigure(change func(*node.Config, *node.Options)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reconfigure = change
}

// Init sends one request of chatnode init --restore, --recover or --cancel to a waiting node, and returns the event that ends it.
func (c *Cluster) Init(ctx context.Context, to *Machine, spec *rebuild.Spec) (rebuild.Event, error) {
	req, err := jsonapi.NewRequest(ctx, http.MethodPost, "http://"+to.Client()+node.RestorePath, c.Token, spec)
	if err != nil {
		return rebuild.Event{}, err
	}
	resp, err := c.HTTP.Do(req)
	if err != nil {
		return rebuild.Event{}, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(resp.Body) // only for the message
		return rebuild.Event{}, fmt.Errorf("%s: %.300s", resp.Status, body)
	}
	for events := json.NewDecoder(resp.Body); ; {
		var e rebuild.Event
		if err := events.Decode(&e); err != nil {
			return e, err
		}
		if e.Outcome != nil || e.Failure != nil || e.Canceled != nil {
			return e, nil
		}
	}
}

// CancelRestore repeats chatnode init --cancel until no node has a trace of a restore or recovery, or until the command is refused. It starts
// the nodes that are down with their last settings, so it can follow a [Cluster.Restore] that has failed. The nodes keep running.
func (c *Cluster) CancelRestore(ctx context.Context, nodes []*Machine, force bool) error {
	ctx, cancel := context.WithTimeout(ctx, restoreMax)
	defer cancel()
	isBound := func(m *Machine) bool {
		return has(m, datadir.AbandonedDir) || has(m, restoringFile) || has(m, canceledFile)
	}
	var last error
	for {
		for _, m := range nodes {
			if m.Process() == nil {
				m.Start()
			}
		}
		if !mono.Sleep(ctx, retryPause) {
			return errors.Join(errors.New("the cancellation was never completed"), last)
		}
		at := slices.IndexFunc(nodes, isBound)
		isDown := func(m *Machine) bool { return m.Process() == nil }
		if slices.ContainsFunc(nodes, isDown) {
			continue
		}
		if at < 0 {
			return nil
		}
		var final rebuild.Event
		final, last = c.Init(ctx, nodes[at], &rebuild.Spec{Cancel: true, Force: force})
		c.Note("RESTORE", "cancel through %s: %+v, %+v, %v", nodes[at].ID(), final.Canceled, final.Failure, last)
		if final.Failure != nil {
			last = final.Failure.Err()
		}
		if chat.CodeOf(last) == chat.Conflict {
			return last
		}
	}
}
