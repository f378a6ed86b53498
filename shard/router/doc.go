// Package router routes each request to the replica that can serve it. It maps the request's key to a slot, the slot to
// a Raft group, and the group to its leader, which may be this node or another.
//
// The router tracks the leader of each group, retries proposals across leader changes, and performs linearizable reads.
// It accesses the local Raft groups through [Local] and other nodes through [Remote]. Each router has one background
// goroutine, called the scheduler, which expires deadlines, detects new leaders and sends waiting proposals.
//
// Invariants:
//
//	R1  The callback `done` of a proposal is called exactly once, at the latest shortly after the
//	    deadline. The delay is at most one sweep interval, or a quarter of a second if the scheduler was
//	    idle.
//	R2  A proposal is retried only with the same bytes. The exception is a proposal whose client ID the
//	    state machine reports as already used: it is retried once in an equivalent encoding that the
//	    original request may have had. The router returns its own rejections (busy, disk_full and
//	    others) only if no attempt can have been appended. Otherwise it returns the code `unavailable`,
//	    with a message that the outcome is unknown.
//	R3  The proposals of one group are sent and retried in the order in which they reached this node.
//	    While some proposals wait for a leader, newer proposals queue behind them. Strict ordering is
//	    enforced only when a command is applied, using the command's `after` field.
//	R4  In-flight and waiting proposals together stay within ProposalsMax and BytesMax, and reads stay
//	    within ReadsMax. A single group can use only as much of each limit as it leaves free for the
//	    other groups. Requests beyond the limits are rejected as busy.
//	R5  A proposal needs no goroutine and no timer of its own, except for a member change whose client
//	    ID is already used.
//	R6  A request that was forwarded by another node is served or rejected here. It is never forwarded
//	    again.
//	R7  Proposals for a slot that is moving wait until a placement map shows the slot's new group, and
//	    are then sent there in order. A caller that proposes by key never receives the result `moved`.
//	R8  A group serves a read that covers all its slots only if the placement maps of the requesting
//	    node and the serving node assign the same slots to that group.
//	R9  A command that overwrites state is sent inside an [fsm.Attempt], so that no
//	    copy of it is applied twice or after a later change. It is wrapped again only after the state
//	    machine has answered that it did not apply the attempt.
//
// Lock order: only one group.mu is held at a time, except by the scheduler, which locks a slot's new group while it holds
// the lock of the old group. The callback `done` and the methods of Local and Remote are never called with a group.mu
// held.
package router
