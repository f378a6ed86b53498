package node

import (
	"context"
	"os"

	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
)

// Search says how the node finds messages by their words.
type Search struct {
	Index bool `json:"index" help:"maintain a full-text search index; without it, searches scan the messages"`
}

// openSearch opens the index of the local replicas, which is followed once these run.
func (n *Node) openSearch() {
	dir := n.dir.Join(datadir.SearchDir)
	if !n.cfg.Search.Index {
		if err := os.RemoveAll(dir); err != nil { // erased texts would stay in it
			n.log.Warn("failed to delete the disabled search index, which may still contain deleted messages; delete the directory manually", "dir", dir, "err", err)
		}
		return
	}
	n.search = search.Open(search.Deps{
		Dir: dir, Groups: n.searched, Reserve: n.reserve, Within: n.cfg.Storage.EraseWithin, Logger: n.log,
		View: func(g shard.GroupID) (search.View, error) { return n.host.View(g) },
	})
	n.run("search index", func(context.Context) error { return n.search.Close() })
}

// searched gives the conversation groups with a replica here, and those without.
func (n *Node) searched() (local, others []shard.GroupID) {
	m := n.agent.Map()
	if m == nil {
		return nil, nil
	}
	for i := range m.Groups {
		switch g := &m.Groups[i]; {
		case g.ID == shard.Meta:
		case g.Has(n.self):
			local = append(local, g.ID)
		default:
			others = append(others, g.ID)
		}
	}
	return local, others
}
