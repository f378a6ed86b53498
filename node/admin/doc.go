// Package admin implements the admin API under /v1/admin/. It covers cluster status, leadership transfer, node removal,
// rebalancing, join tokens, certificates, upgrades, user management, the audit log, exports and backups. Any store node can
// handle a request for the whole cluster.
//
// Invariants:
//
//	A1  Every route requires the admin scope or a specific role, and no role gives access to a route that grants
//	    rights. An administrator who cannot sign in because the cluster has no quorum can get a read-only pass
//	    for the status and series routes.
//	A2  A query of all nodes has a timeout and limited concurrency. An unreachable node is reported as such and
//	    does not block the response.
//	A3  A backup stream either contains every write acknowledged before the request, or is aborted.
//
// The audit log never blocks an operator. An admin request waits up to 2 seconds for its audit record to be stored in the meta group. If
// the record is not stored in time, the request proceeds anyway, and the action appears only in the node's log. If admin requests had to
// wait for the audit log, operators could not repair a cluster in which the Raft group that stores the audit log has no leader. The
// function that authorizes admin requests writes the record, so a new route is audited automatically.
package admin
