package simulated

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/test/sim"
)

// Messages are deleted all the time, so the backup never has the latest deletion. Later a replica is down, which makes every purge late.
func TestPurgesSpareAPunctualBackup(t *testing.T) {
	const within, step = 8 * time.Second, 200 * time.Millisecond
	cfg := sim.Config{Nodes: 3, Groups: 1, Configure: func(_ *sim.Machine, cfg *node.Config) { cfg.Storage.EraseWithin = within }}
	simulate(t, cfg, func(t *testing.T, c *cluster) {
		via, operator := c.Nodes[0], launch.Token([]byte(sim.Secret), "root", "admin")
		var view admin.BackupView
		request := func(method, path string, body any) []byte {
			status, response, err := c.try(via, operator, method, path, "", body)
			if err != nil || status != http.StatusOK {
				t.Fatalf("%s: status %d: %s %v", path, status, response, err)
			}
			return response
		}
		check(t, json.Unmarshal(request(http.MethodGet, admin.BackupPath, nil), &view))
		c.create("tea", "ann")
		var saved tail.Segment
		for i := range 150 {
			if i == 60 {
				c.stop(c.Nodes[2])
			}
			seq := c.send(via, "tea", "ann", "gone").Seq
			if i%14 == 0 {
				ask := tail.Ask{Group: 1, After: saved.Last, Term: saved.Term, Bytes: tail.AskBytesMax}
				saved = must(tail.Decode(request(http.MethodGet, admin.BackupLogURL(view.Cluster, ask), nil)))
				request(http.MethodPost, admin.BackupProgressPath, tail.Progress{Cluster: view.Cluster, Archive: "a", Indexes: []uint64{saved.Last}})
			}
			c.call(via, "ann", http.MethodDelete, fmt.Sprint("/v1/conversations/tea/messages/", seq), struct{}{}, nil)
			mono.Sleep(c.ctx, step)
			if age := c.metric(c.Nodes[i%2], "chatnode_erasures_oldest_seconds"); age > within.Seconds()*7/8 {
				t.Fatalf("step %d: a deletion has waited for %v seconds", i, age)
			}
		}
	})
}
