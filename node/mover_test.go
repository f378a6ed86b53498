package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// beginMoveOf begins to move the slot of a key to the other one of two groups.
func beginMoveOf(t *testing.T, n *Node, key string) (to shard.GroupID) {
	t.Helper()
	from := n.router.Map().GroupOfKey(key)
	wait.True(t, "the move begins", func() bool {
		res, err := n.router.ProposeMeta(t.Context(), meta.BeginMove{From: from, To: 3 - from, Slots: shard.SlotSetOf(shard.SlotOf(key))})
		return err == nil && (!res.Refused() || res.Code == chat.Conflict) // which is a repetition that comes after the end
	})
	return 3 - from
}

func hasMoved(n *Node, key string, to shard.GroupID) bool {
	m := n.router.Map()
	return m.GroupOfKey(key) == to && len(m.Moves) == 0
}

// TestSlotMovesThereAndBack writes and deletes in a conversation while its slot moves. Nothing fails, a retry gets its first
// answer, and what was deleted before, during and after a move leaves all files.
func TestSlotMovesThereAndBack(t *testing.T) {
	require.Long(t)
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas, c.Storage.EraseWithin = 2, 1, 2*time.Second
	n := startsReady(t, c, Options{Bootstrap: true})
	ann := newUser(t, n, c)
	call := func(method, path, body, id string) chat.Seq {
		t.Helper()
		resp, answer := ann.do(method, "/v1/conversations"+path, body, "Idempotency-Key", id)
		var ack struct{ Seq chat.Seq }
		if err := json.Unmarshal([]byte(answer), &ack); err != nil || resp.StatusCode > http.StatusCreated {
			t.Fatalf("%s %s: %d %s", method, path, resp.StatusCode, answer)
		}
		return ack.Seq
	}
	const gone, kept = "Zq7wXk2-deleted-Vb9", "Jy4mRt8-kept-Hd3"
	head, firstID := call("POST", "", `{"conv":"tea","kind":"group"}`, uuid.NewV4().String()), uuid.NewV4().String()
	next := func(method, path, body, id string) chat.Seq {
		t.Helper()
		if head++; call(method, "/tea/messages"+path, body, id) != head {
			t.Fatalf("%s %s is not entry %d", method, path, head)
		}
		return head
	}
	send := func() chat.Seq { return next("POST", "", `{"text":"`+gone+`"}`, uuid.NewV4().String()) }
	erase := func(seq chat.Seq) { next("DELETE", fmt.Sprintf("/%d", seq), "", uuid.NewV4().String()) }
	first := next("POST", "", `{"text":"`+kept+`"}`, firstID)
	erase(send())
	for range 2 {
		before, during := send(), send()
		to := beginMoveOf(t, n, "tea")
		wait.True(t, "the slot has moved", func() bool {
			erase(during)
			during = send()
			return hasMoved(n, "tea", to)
		})
		erase(before)
		erase(during)
		if seq := call("POST", "/tea/messages", `{"text":"`+kept+`"}`, firstID); seq != first {
			t.Fatalf("a retry in group %d got seq %d, want %d", to, seq, first)
		}
	}
	filesWith := func(text string) []string {
		files, err := filescan.FilesWith(c.DataDir, []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
	wait.True(t, "no file has a deleted text", func() bool { return n.status().Erasures == 0 && len(filesWith(gone)) == 0 })
	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if len(filesWith(kept)) == 0 {
		t.Error("the text that was kept is in no file either")
	}
	if report, err := datadir.Check(t.Context(), store.LocalDisk(), c.DataDir, "", ""); err != nil || !report.Sound {
		t.Errorf("check: %+v, %v", report, err)
	}
}
