package admin

import (
	"fmt"

	"github.com/chatnode/chatnode/shard"
)

// addLateRequests adds a note about the late requests that the leaders have recently stopped. They do not affect the health, because
// they changed nothing.
func (r *ClusterReport) addLateRequests(answers map[shard.NodeID]answer) {
	var rejected, duplicates uint64
	for _, a := range answers {
		rejected, duplicates = rejected+a.status.Late.Rejected, duplicates+a.status.Late.Duplicates
	}
	if rejected+duplicates > 0 {
		r.Hints = append(r.Hints, fmt.Sprintf("late requests were recently ignored (%d rejected, %d already applied): "+
			"if this continues, check the network between the nodes, their disks and the timeouts of proxies", rejected, duplicates))
	}
}
