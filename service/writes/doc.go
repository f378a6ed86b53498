// Package writes takes a user's request to the Raft log, whether it comes from a connection, the HTTP API or a background job. It owns the
// checks that the state machine cannot make because they need the operator's settings or another Raft group, and the conversion of a request
// to a command. It keeps no state of a connection.
//
// A request first passes [CheckLevel] and [Sender.Check]. Then one of these types executes it:
//
//   - [Sender] executes messages and edits, and fetches their link previews.
//   - [Marks] batches read positions.
//   - [Changes] executes all other write frames, such as create, members, set and draft.
//
// [Reports] stores reports of messages, and [Equivalents] helps the router to recognize a retry that is encoded differently.
//
// Invariants:
//
//	W1  No command gives a role or a direct message to a user whose account is known to be deleted. Messages to group
//	    conversations and channels need no account lookup.
//	W2  Only the state machine knows whether a request is a retry. If a check fails for a reason that may have arisen after the first
//	    attempt, such as a deleted user or file, the command is still proposed, in a form that can succeed only as a duplicate.
//	W3  A message whose outcome was reported as unknown is proposed again before the device's next message, unless that message
//	    names its own predecessor. This holds on one node, within the limits in indoubt.go.
//	W4  [Sender.Check] rejects plaintext for an end-to-end encrypted conversation, because the Raft log retains even rejected commands.
//
// # Forwarding
//
// The server copies a forwarded message, because a client must not be able to choose the text that appears under another user's name. A
// Raft group cannot read from another Raft group while it applies its log. Therefore the node that receives the send request reads the
// original message, with the sender's permissions. Later messages from that connection to the same conversation wait until the original
// message has been read, so that their order is preserved.
//
// If the original of a forwarded message no longer exists, the node still proposes a command without a body. If that command is a retry of
// a forward that already succeeded, the state machine acknowledges it. If the forward has not succeeded before, the state machine rejects
// the command and records the rejection, so that an earlier attempt that arrives late is rejected too. The rejection cannot be recorded if
// the message is forwarded to a direct conversation that does not exist yet.
//
// A forwarded message references its source conversation only if every possible reader of the forwarded copy can also read the source
// conversation.
package writes
