// Package check decides from a recorded history whether the service kept its
// guarantees. It owns the history format and the checkers, and knows nothing of
// how a history came about: it imports no other package of the project, so that
// a fault in the service's own nouns cannot hide itself here.
//
// The service reveals its total order: every entry carries its number. So the
// final log of a conversation, equal on every replica, is the linearization of
// its appends, and one sweep in O(n log n) checks everything that is left:
//
//	K1  dense: the log is numbered 1, 2, 3, …, its time never goes back.
//	K2  replicas: every replica holds the same log, the same Merkle root and
//	    the same state hash.
//	K3  lost, ack, body: what was acknowledged is where the acknowledgement
//	    said, with the bytes that were sent, under the root that was given.
//	K4  doubled: one client id of one sender is in the log at most once.
//	K5  phantom, refused: nothing is in the log that nobody sent, or whose
//	    sender was told that it had no effect.
//	K6  order: what one device sent to a conversation keeps its order.
//	K7  realtime, stale, future: appends and default reads are linearizable; a
//	    read marked stale is still a prefix of the log.
//	K8  gap, repeat: a subscriber sees every visible entry once, in order, and one
//	    that asked for the newest only is told of each that is left out; a page shows
//	    all that it was asked for.
//	K9  leak, intruder, denied: who is no member reads nothing and appends
//	    nothing but deletions of own messages; who is one is not turned away.
//	K10 feed_lost, feed_ahead, feed_leak: a feed shows every conversation of its
//	    user as far as it was certain before the call (or, of weak answers, as far
//	    as the one that gave the token), with whatever token; a read after it finds
//	    all that it showed; nothing in it is from after a removal.
//	K11 mark_lost, unread: how far a user has read never goes back, on any device,
//	    and what is counted as unread are the messages behind it.
//	K12 blocked: nobody writes to a user who blocks him.
//	K13 account: a name is registered once, and a session that has ended is refused 5 s
//	    later.
//	K14 erased: an answer that reaches the erasure of a message does not have its text,
//	    nor those of its edits, and nothing else loses its text but edits before the last 256.
//
// [Sweep] is that check. [Porcupine] gives a second opinion by a general
// linearizability checker on a bounded sample; it uses no sequence number that
// was not part of an answer.
//
// An operation whose outcome is unknown may have happened or not, at any time
// after its call. It proves nothing by itself, but if its entry is in the log it
// has to fit the rules like any other.
package check
