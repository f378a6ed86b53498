package metrics

// RegisterListIndex registers the metrics of the list index.
func (m Registry) RegisterListIndex(stats func() (pending, building int)) {
	m.Gauge("chatnode_list_index_pending", "Number of changes in the Raft groups that this node leads that have not reached the users' list indexes.",
		func() float64 { pending, _ := stats(); return float64(pending) })
	m.Gauge("chatnode_list_index_building_slots", "Number of slots in the Raft groups that this node leads for which the list index is still being built.",
		func() float64 { _, building := stats(); return float64(building) })
}
