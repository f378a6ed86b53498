package node

import (
	"context"
	"runtime"

	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
)

// Search configures full-text search.
type Search = search.Config

// openSearch opens the search index of the local replicas. Indexing starts once the replicas are running.
func (n *Node) openSearch() {
	n.search = search.New(n.cfg.Search, search.Deps{
		Clock: n.clock,
		Dir:   n.dir.Join(datadir.SearchDir), Groups: n.agent.ConversationGroups, Reserve: n.reserve, Within: n.cfg.Storage.EraseWithin, Logger: n.log,
		Disk: n.dir.Disk(), Tables: n.files.Tables / 2, Workers: runtime.GOMAXPROCS(0) / 2,
		View: func(g shard.GroupID) (search.View, error) { return n.host.View(g) },
		CPU:  n.cpu, FullDepthPurges: n.cfg.Storage.FullDepthPurges,
	})
	n.run("search index", func(context.Context) error { return n.search.Close() })
}
