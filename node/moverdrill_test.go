package node

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// TestMoveOutlivesItsLeaders stops the leader of the source in the middle of a copy, deletes a text that is copied already while
// that node is away, stops the leader of the target, and lets the move end. A second move is given up in the middle.
func TestMoveOutlivesItsLeaders(t *testing.T) {
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: three nodes copy a conversation of 20 MB; set CHATNODE_SLOW=1")
	}
	t.Parallel()
	first := valid(t)
	first.Cluster.Groups, first.Storage.EraseWithin = 2, 8*time.Second
	nodes := []*Node{startsReady(t, first, Options{Bootstrap: true})}
	for _, id := range []string{"n2", "n3"} {
		c := first
		c.NodeID, c.DataDir, c.Cluster.JoinToken = id, filepath.Join(t.TempDir(), id), nodes[0].JoinToken()
		nodes = append(nodes, startsReady(t, c, Options{JoinPeers: []string{nodes[0].Addresses().Peer}}))
	}
	leader := func(g shard.GroupID) (i int) {
		wait.True(t, "the group has a leader and three voters", func() bool {
			if i = slices.IndexFunc(nodes, func(n *Node) bool { return n.host.IsLeader(g) }); i < 0 {
				return false
			}
			servers, _ := nodes[i].host.Configuration(g)
			return len(servers) == 3 && servers[0].Voter && servers[1].Voter && servers[2].Voter
		})
		return i
	}
	restart := func(i int, meanwhile func(other *Node)) {
		c, at := nodes[i].cfg, nodes[i].Addresses()
		c.Listen.Client, c.Listen.Peer = at.Client, at.Peer
		if err := nodes[i].Stop(t.Context()); err != nil {
			t.Fatal(err)
		}
		meanwhile(nodes[(i+1)%3])
		nodes[i] = startsReady(t, c, Options{})
	}
	call := func(n *Node, method, path, body string) {
		id := uuid.NewV4().String()
		wait.True(t, method+" "+path, func() bool {
			resp, _ := newUser(t, n, first).do(method, "/v1/conversations"+path, body, "Idempotency-Key", id)
			return resp.StatusCode <= http.StatusCreated
		})
	}
	operate := func(c fsm.Command) {
		wait.True(t, fmt.Sprintf("%T is applied", c), func() bool {
			res, err := nodes[0].router.ProposeMeta(t.Context(), c)
			return err == nil && !res.Refused()
		})
	}
	pauseInTheMiddle := func() {
		shows := func(has func(shard.MoveStatus) bool) func() bool {
			return func() bool {
				return slices.ContainsFunc(nodes, func(n *Node) bool { return slices.ContainsFunc(n.mover.Status(), has) })
			}
		}
		wait.True(t, "the copy has begun", shows(func(s shard.MoveStatus) bool { return s.Bytes > 0 }))
		operate(meta.PauseMoves{Paused: true})
		wait.True(t, "it is paused", shows(func(s shard.MoveStatus) bool { return s.Step == "paused" && s.Bytes < s.BytesTotal }))
	}
	gone := []string{"Zq7wXk2-first-Vb9", "Lp3sYc6-second-Mn4"}
	awaitGone := func(text string) {
		for _, n := range nodes {
			wait.True(t, "no file of "+string(n.self)+" has "+text, func() bool {
				files, err := filescan.FilesWith(n.DataDir(), []byte(text))
				return err == nil && len(files) == 0
			})
		}
	}
	for g := range shard.GroupID(3) {
		leader(g)
	}
	call(nodes[0], "POST", "", `{"conv":"tea","kind":"group"}`)
	for _, text := range slices.Concat(gone, slices.Repeat([]string{strings.Repeat("long ", chat.TextRunesMax/5)}, 200)) {
		call(nodes[0], "POST", "/tea/messages", `{"text":"`+text+`"}`)
	}

	to := beginMoveOf(t, nodes[0], "tea")
	pauseInTheMiddle()
	restart(leader(3-to), func(other *Node) { call(other, "DELETE", "/tea/messages/2", "") })
	restart(leader(to), func(other *Node) { call(other, "POST", "/tea/messages", `{"text":"meanwhile"}`) })
	awaitGone(gone[0])
	operate(meta.PauseMoves{})
	wait.True(t, "the slot has moved", func() bool { return hasMoved(nodes[0], "tea", to) })

	beginMoveOf(t, nodes[0], "tea")
	pauseInTheMiddle()
	operate(meta.AbortMove{})
	wait.True(t, "the move is given up", func() bool { return hasMoved(nodes[0], "tea", to) })
	call(nodes[0], "DELETE", "/tea/messages/3", "")
	awaitGone(gone[1])
	checkReplicasEqual(t, nodes)
	for _, n := range nodes {
		if err := n.Stop(t.Context()); err != nil {
			t.Fatal(err)
		}
		if report, err := datadir.Check(t.Context(), store.LocalDisk(), n.DataDir(), "", ""); err != nil || !report.Sound || report.Groups[to].Entries != 206 {
			t.Errorf("check: %+v, %v", report, err)
		}
	}
}

// checkReplicasEqual compares the replicas of both groups, with their hidden rows.
func checkReplicasEqual(t *testing.T, nodes []*Node) {
	t.Helper()
	for _, g := range []shard.GroupID{1, 2} {
		wait.True(t, "the replicas are equal", func() bool {
			sums := make(map[chat.Hash]bool)
			for _, n := range nodes {
				v, err := n.wholeView(g)
				if err != nil {
					return false
				}
				sum, err := fsm.Fingerprint(v, uint32(g))
				v.Close()
				if err != nil {
					t.Fatal(err)
				}
				sums[sum] = true
			}
			return len(sums) == 1
		})
	}
}
