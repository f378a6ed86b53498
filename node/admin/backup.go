package admin

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// BackupPath is the endpoint that returns a [BackupView]. BackupPath/GROUP streams a snapshot of one Raft group: its rows for a
// GET, and its table files for a POST.
const BackupPath = "/v1/admin/backup"

// BackupStill is how long a backup stream may stall before it is aborted. There is no limit on its total duration.
const BackupStill = time.Minute

// BackupView is the cluster metadata that a backup needs.
type BackupView struct {
	Cluster string `json:"cluster"`
	Level   uint32 `json:"level"`
	Map     []byte `json:"map"` // the placement map, encoded by shard.Map.Append

	// Position is the sum of the last log indexes of all reachable replicas, except those of the meta group. A backup watches it to find out
	// whether the cluster is idle. It is set only if the request has the parameter position=true.
	Position uint64 `json:"position,omitempty"`
}

// backup returns a [BackupView] with the latest committed placement map.
func (a *admin) backup(r *http.Request) (any, error) {
	ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
	defer cancel()
	m, err := a.Cluster.Map(ctx)
	if err != nil {
		return nil, err
	}
	view := BackupView{Cluster: m.Cluster, Level: m.Level, Map: m.Append(nil)}
	if r.URL.Query().Get("position") == "true" {
		for _, node := range a.ask(ctx, m) {
			for _, g := range node.status.Groups {
				if g.Group != shard.Meta {
					view.Position += g.Last
				}
			}
		}
	}
	return view, nil
}

// backedUp returns the placement map for a backup request. It fails on a front-end. It also fails if the argument
// `cluster` is set and is not the ID of this node's cluster.
func (a *admin) backedUp(cluster string) (*shard.Map, error) {
	if a.Copies == nil {
		return nil, chat.E("backup", chat.Forbidden, "a front-end stores no data to back up: send the request to a store node", nil)
	}
	m, err := a.known("backup")
	if err == nil && cluster != "" && cluster != m.Cluster {
		return nil, chat.E("backup", chat.WrongClust, "this node belongs to a different cluster than the backup request specifies", nil)
	}
	return m, err
}

func (a *admin) backupGroup(w http.ResponseWriter, r *http.Request) error {
	return a.streamGroup(w, r, func(g shard.GroupID, stream *responseStream) error {
		return a.Copies.Collect(r.Context(), g, stream, stream.interrupt)
	})
}

// streamGroup streams a snapshot of the Raft group that the path names. Once the response has started, an error can only be
// signaled by aborting the connection.
func (a *admin) streamGroup(w http.ResponseWriter, r *http.Request, collect func(shard.GroupID, *responseStream) error) error {
	g, err := strconv.ParseUint(strings.TrimPrefix(r.URL.Path, BackupPath+"/"), 10, 32)
	if err != nil {
		return chat.E("backup", chat.Invalid, "invalid Raft group number: the path must be "+BackupPath+"/GROUP", err)
	}
	if _, err := a.backedUp(r.URL.Query().Get("cluster")); err != nil {
		return err
	}
	stream, err := newResponseStream(w, "backup", "application/octet-stream")
	if err != nil {
		return err
	}
	err = collect(shard.GroupID(g), stream)
	if err != nil && stream.began {
		a.Logger.WarnContext(r.Context(), "streaming a Raft group to a backup client failed", "group", g, "err", err)
		panic(http.ErrAbortHandler) // otherwise the stream would look complete
	}
	return err
}
