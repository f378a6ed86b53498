package backup

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// Layout determines how a full backup stores the state of a Raft group.
type Layout string

// The layouts. The snapshots of incremental backups always consist of rows.
const (
	LayoutRows   Layout = "rows"   // each full backup has its own copy of all rows
	LayoutTables Layout = "tables" // full backups share the storage engine's table files
)

// Format versions of repositories and manifests. Each has the lowest version that can describe it, so that as many releases as possible can
// restore it.
const (
	formatPlain           = 1
	formatEncrypted       = 2
	formatTables          = 3
	formatTablesEncrypted = 4

	// Format is the latest format version.
	Format = formatTablesEncrypted
)

func formatOf(layout Layout, encrypted bool) int {
	format := formatPlain
	if layout == LayoutTables {
		format = formatTables
	}
	if encrypted {
		format++
	}
	return format
}

func isEncrypted(format int) bool {
	return format == formatEncrypted || format == formatTablesEncrypted
}

// repoConfig is the content of the repository's configuration file (configFile). It records the repository's format and the cluster that it
// belongs to. The format never decreases, because a release that does not know tables would not prune them.
type repoConfig struct {
	Format  int    `json:"format"`
	Cluster string `json:"cluster"`
	Layout  Layout `json:"layout"` // of new backups; empty unless the format allows tables
}

func (l repoConfig) encode() []byte {
	if l.allowsTables() {
		return fmt.Appendf(nil, "{\"format\": %d, \"cluster\": %q, \"layout\": %q}\n", l.Format, l.Cluster, l.Layout)
	}
	return fmt.Appendf(nil, "{\"format\": %d, \"cluster\": %q}\n", l.Format, l.Cluster)
}

func (l repoConfig) valid() bool {
	return l.Format >= 1 && shard.ValidCluster(l.Cluster) && l.allowsTables() == (l.Layout == LayoutRows || l.Layout == LayoutTables)
}

func (l repoConfig) encrypted() bool { return isEncrypted(l.Format) }

func (l repoConfig) allowsTables() bool { return l.Format >= formatTables }

// withLayout returns the configuration with the layout of [Options.Layout]. Without that option, an existing repository keeps its layout,
// and a new one gets tables if possible.
func (p *Repository) withLayout(l repoConfig, isNew bool, m *shard.Map) (repoConfig, error) {
	_, isTar := p.objects.(*tarFile)
	layout, upgraded := p.o.Layout, fsm.Level(m.Level) >= fsm.Level8
	switch {
	case layout == LayoutTables && isTar:
		return l, newError(opTake, chat.Invalid, "%s is a tar file, which supports only the layout rows: use a directory or an S3 bucket", p)
	case layout == LayoutTables && !upgraded:
		return l, newError(opTake, chat.UnsupportedVer,
			"the layout tables requires feature level 8, but the cluster has level %d: run chatnode upgrade --finalize, or omit --layout", m.Level)
	case layout == LayoutTables, layout == "" && isNew && upgraded && !isTar:
		l.Format, l.Layout = formatOf(LayoutTables, l.encrypted()), LayoutTables
	case layout == LayoutRows && l.allowsTables(), isTar && l.allowsTables():
		l.Layout = LayoutRows
	}
	return l, nil
}
