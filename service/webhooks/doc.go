// Package webhooks delivers the change stream to HTTP endpoints, as CloudEvents that are signed according to Standard Webhooks. These are
// the cluster webhooks; package push has the webhooks of individual users.
//
// [Manager] serves the admin API in every process. [Sender] runs on every node, and delivers the webhooks that are stored in the Raft
// groups that the node leads. A webhook's slots are divided among its lanes. Each lane has one request in flight, which keeps the entries
// of each conversation in order. Progress is saved only after the receiver has accepted a request, so delivery is at least once.
// An event that keeps failing holds back only its slot, until the receiver accepts it or an operator skips it.
package webhooks
