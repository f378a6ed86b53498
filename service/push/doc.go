// Package push sends push notifications and email notices for unread messages, and delivers conversation entries to webhooks.
//
// When a user must be notified about a conversation, the [Scanner] on the conversation's leader writes a durable pending record to the
// user's Raft group. The [Worker] on that Raft group's leader first gives the user time to read the message. It then reads what is still
// unread and passes a notification ([Notice]) to the [Sender] of each of the user's push subscriptions ([Target]).
//
// Email notices have a second scanner and worker with their own records; see [NewEmail].
//
// Invariants:
//
//	N1  A pending record remains until every subscription has accepted the notification or is gone, even across crashes.
//	    A notification is delivered at least once, and a duplicate replaces the first one on the screen.
//	N2  A user is never notified of a message that they have read, have muted, have opted out of, or may no longer read.
//	N3  A conversation produces one notification, however long a provider was unreachable. The notification is for the latest mention that no
//	    earlier notification has covered. Without such a mention, it is for the latest reply in a thread that the user follows. Without such
//	    a reply, it is for the latest message, if the user wants notifications for all messages. Messages older than [MaxAge] produce no
//	    notification. A call that rings for the user gets an additional notification without delay, which covers no message.
//	N4  A failing provider is retried with backoff and does not delay notifications through other providers. A failing
//	    subscription does not delay the other subscriptions of its provider.
//	N5  Notifications for a channel's audience (bulk) do not delay the others (urgent), except that they keep a fifth of the rate limit.
//	N6  An email notice quotes a message once, unless a node fails between sending the email and storing that fact. Its content is read
//	    just before each attempt. Do not disturb and SMTP failures postpone it without a time limit.
package push
