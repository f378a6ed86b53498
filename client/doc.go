// Package client is the Go SDK: it sends to and reads from conversations over
// one WebSocket connection to any node of a cluster, and keeps the order and
// the number of messages while nodes, connections and leaders come and go.
//
// A [Client] is one session of one device. It owns an outbox of sends that are
// not yet answered, the subscriptions that are open, and the requests that
// wait. When the connection breaks it dials another address after a random
// pause, says hello, resends the outbox in order under the same ids, opens the
// subscriptions again from the entry after the last one delivered, and repeats
// the requests. Callers see a pause, not an error.
//
// Thousands of clients that lose their node at once would delay everybody at the
// others. A node with many connections therefore tells each client when to go
// elsewhere, within half a minute. Until then the client tries that node again,
// which costs no time if only the connection was broken. A message to be sent
// ends the wait.
//
// Files travel over HTTP beside the connection: [Client.Upload] makes an attachment
// for a message, [Client.Download] reads one. Both go on at another node after a
// failure, and compare the SHA-256 of the whole file.
//
// With [Config.Keys] the same methods serve private conversations, whose ids are made by [chat.PrivateID] and
// [chat.PrivateDirectID]: texts and files are sealed before they leave, and opened and checked when they come. An
// entry that cannot be read, or does not count, has no text, and says why in Opened.Err. [Client.Devices] lets
// further devices in, and [Client.Privacy] says who can read a conversation.
//
// Invariants:
//
//	K1  A message keeps its client id over any number of attempts, so it is
//	    appended at most once.
//	K2  Messages of one Client to one conversation are appended in the order of
//	    the calls: each names in `after` the nearest earlier one without an
//	    answer, and nothing is sent past the first that was refused for now. That
//	    holds for a message, too, whose caller was told of a failure while it may
//	    still be appended: it is repeated until its fate is known.
//	K3  A subscription delivers the entries from its start without gap,
//	    duplicate or reordering. What it cannot hold it reads again later. For
//	    a user who was removed it ends behind the entry that says so.
//	K4  A callback runs exactly once for every accepted send, also when the
//	    client is closed.
//	K5  Queues are bounded by number and bytes. Send waits for room.
//	K6  Close waits until every goroutine of the client has ended.
//	K7  After a restore of the service a subscription goes on only if its history
//	    is the same up to its cursor. Otherwise it ends with a [RewoundError].
//	    What waits and names an entry by its seq, such as an answer, fails with conflict.
//	K8  No text, file, draft or search word for a private conversation leaves in
//	    clear, whatever the service says.
//
// Callbacks and handlers of one client run one at a time, and none after Close
// has returned. The connection is not read meanwhile: they must return soon and
// must not call what waits for an answer (Send, History, Close, …); SendAsync
// from a callback is allowed with [Message.NoWait].
package client
