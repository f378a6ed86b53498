package clustertest

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

// EnableListIndex makes the nodes turn the list index on at their next start. Conversations become dormant after a second.
func (c *Cluster) EnableListIndex() {
	for _, n := range c.Nodes {
		n.Setenv("CHATNODE_LIST_INDEX_NODES", "1")
		n.Setenv("CHATNODE_LIST_INDEX_QUIET", "1s")
	}
}

// WaitListIndex waits until a process answers conversation lists from a complete list index. The sync token of an empty list then has a
// position in the index, and none in a Raft group, because no group was asked. service/convlist/token.go defines the encoding.
func (c *Cluster) WaitListIndex(tb testing.TB, via *Node) {
	tb.Helper()
	const headBytes, indexPosition = 5, shard.Slots + 1
	user := c.Token(tb, "nobody-in-particular")
	Until(tb, via.ID+" uses the list index", func() error {
		body, err := c.Get(via.URL()+"/v1/feed", user)
		if err != nil {
			return err
		}
		var list struct{ Token string }
		if err := json.Unmarshal(body, &list); err != nil {
			return err
		}
		token, err := base64.RawURLEncoding.DecodeString(list.Token)
		if err != nil {
			return err
		}
		var asked []uint64
		for rest, isGroup := token[min(headBytes, len(token)):], true; len(rest) > 0; isGroup = !isGroup {
			number, size := binary.Uvarint(rest)
			rest = rest[max(size, 1):]
			if isGroup && number != uint64(shard.Meta) {
				asked = append(asked, number)
			}
		}
		if !slices.Equal(asked, []uint64{indexPosition}) {
			return fmt.Errorf("the sync token has positions in %v", asked)
		}
		return nil
	})
}
