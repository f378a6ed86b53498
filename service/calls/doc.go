// Package calls runs voice and video calls: it takes and frees seats, routes each participant's WebRTC offer to the server that hosts the
// call's media, and expires calls.
//
// The state of a call is one row of its conversation ([rows.ActiveCall]). Any server accepts an offer. If the call has no host, that server
// becomes the host. Otherwise it forwards the offer, and takes the call over if the host does not answer. The host passes the offer to its
// media process (package media), and ties the resulting connection to the caller's access.
//
// Invariants:
//
//	C1  A media connection exists only for the user and device that hold its seat, in the call's current epoch.
//	C2  It ends when its session is revoked or may no longer read the conversation, like a subscription.
//	C3  A failed read or renewal ends nothing. A host that cannot read a call for [chat.CallSilenceMax] ends its media, because the cluster
//	    has freed its seats by then.
//	C4  An offer is forwarded at most once, and only to the URL in the call's row, which only servers write.
//	C5  A server without the setting calls.listen starts no goroutine, process or port for media.
package calls
