package datadir

import (
	"log/slog"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// The setting cluster.abandon outlives a canceled restore, and a node cannot tell a reboot from the operator's next attempt. The value with
// which it returned is therefore spent: the node ignores it until it has started with another one. To make that easy, the cluster's ID may be
// followed by the number of the attempt, as in "c-b1f5c5e0524a9d37/2".

// ClusterIn returns the cluster that a value of cluster.abandon names.
func ClusterIn(setting string) string {
	cluster, _, _ := strings.Cut(setting, "/")
	return cluster
}

// attemptIn returns 0 if the number is malformed.
func attemptIn(setting string) uint64 {
	_, number, numbered := strings.Cut(setting, "/")
	if !numbered {
		return 1
	}
	attempt, _ := strconv.ParseUint(number, 10, 32)
	return attempt
}

// ValidAbandon reports whether a value of cluster.abandon is well-formed.
func ValidAbandon(setting string) bool {
	return shard.ValidCluster(ClusterIn(setting)) && attemptIn(setting) > 0
}

// NextAttempt returns a value of cluster.abandon that follows the given ones, which name the same cluster.
func NextAttempt(spent ...string) string {
	var last uint64
	for _, setting := range spent {
		last = max(last, attemptIn(setting))
	}
	return ClusterIn(spent[0]) + "/" + strconv.FormatUint(last+1, 10)
}

// SpentAbandon returns the value of cluster.abandon that the node ignores, or "".
func SpentAbandon(dir *store.Dir) string {
	spent, _ := dir.ReadFile(spentFile) // without the record, the node sets its data aside, which can be undone
	return string(spent)
}

// clusterToAbandon returns the cluster that the setting names, or "" if the setting is spent. It forgets any other spent value.
func clusterToAbandon(dir *store.Dir, state dirState, setting string, log *slog.Logger) (string, error) {
	if !exists(dir.Disk(), dir.Join(spentFile)) {
		return ClusterIn(setting), nil
	}
	// A release that does not know the record may have gone on to later states, in which "" would delete the old data.
	returning := state == dirAbandoned || state == dirMoving || state == dirMember
	if returning && setting != "" && setting == SpentAbandon(dir) {
		log.Warn("ignoring cluster.abandon, because its restore or recovery was canceled: remove the setting, or change it to begin another attempt",
			"abandon", setting, "next_attempt", NextAttempt(setting))
		return "", nil
	}
	return ClusterIn(setting), removeDurably(dir, spentFile)
}
