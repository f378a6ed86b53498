// Package push sends push notifications for unread messages, and delivers conversation entries to webhooks.
//
// For each conversation that a user must be notified about, the user's Raft group stores a durable pending record, which package
// node/jobs writes. The [Worker] on the group's leader first gives the user time to read the message. It then reads what is still
// unread and passes a notification ([Notice]) to the [Sender] of each of the user's push subscriptions ([Target]).
//
// Invariants:
//
//	N1  A pending record remains until every subscription has accepted the notification or is gone, even across crashes.
//	    A notification is delivered at least once, and a duplicate replaces the first one on the screen.
//	N2  A user is never notified of a message that they have read, have muted, have opted out of, or may no longer read.
//	N3  A conversation produces one notification, however long a provider was unreachable. It is for the latest mention
//	    that no notification has covered; otherwise for the latest reply in a thread that the user follows; otherwise,
//	    if the user wants all messages, for the latest message. Messages older than [MaxAge] produce none.
//	N4  A failing provider is retried with backoff and does not delay notifications through other providers. A failing
//	    subscription does not delay the other subscriptions of its provider.
package push
