// Package client is the Go SDK for chatnode. It sends messages, subscribes to conversations, reads history and
// transfers files. It reconnects and retries automatically, so messages are not lost, duplicated or reordered
// when a connection or node fails. docs/guides/go-sdk.md is a tutorial.
//
// Connect with [Dial], send with [Client.Send], receive with [Client.Subscribe], and read earlier messages with
// [Client.History]. To authenticate, pass [StaticToken] for a JWT or API key, or use [Account] for a password.
// To receive webhooks, use [ReadHook]. [Client.Timeline] keeps a list of messages up to date, and [Client.Stream] sends a message
// while it is being written. An application's server issues tokens and manages users with the package client/backend.
//
// # Reconnecting
//
// A [Client] uses one WebSocket connection to any node of the cluster. When the connection fails, the client
// waits for a random backoff and connects again. It then resends the unacknowledged messages in order with the
// same IDs, resumes each subscription after the last delivered entry, and retries the pending requests. Callers
// see a delay, not an error.
//
// If a node with thousands of clients fails, their simultaneous failover could overload the other nodes. A busy
// node therefore assigns each client a failover delay of up to 30 seconds. During that time the client retries
// only the same node, which is instant if only the connection failed. Sending a message ends the delay.
//
// # Errors
//
// Errors carry a machine-readable code; read it with [chat.CodeOf]. [chat.MayBeDone] reports whether a failed
// operation may still have taken effect. docs/reference/errors.md lists the codes.
//
// # Features
//
// Some methods require a server feature, such as "email", that depends on the server's settings.
// [Client.Welcome] lists the features that the cluster offers. The client needs a server of release 0.9.0 or later.
//
// # Attachments
//
// Files are transferred over HTTP, separately from the WebSocket. [Client.Upload] returns an attachment for a
// message, and [Client.Download] reads one. Both resume on another node after a failure, and verify the file's
// SHA-256 checksum.
//
// # End-to-end encryption
//
// Set [Config.Keys] to use private (end-to-end encrypted) conversations, whose IDs come from [chat.PrivateID]
// and [chat.PrivateDirectID]. The same methods then encrypt messages and files before sending them, and decrypt
// and verify them on receipt. If an entry cannot be decrypted or verified, it has no text, and its Opened.Err
// field explains why. [Client.Devices] approves and removes the user's devices, and [Client.Privacy] reports who
// can read a conversation. See docs/guides/end-to-end-encryption.md.
//
// # Callbacks
//
// The callbacks and handlers of one client run one at a time, and never after [Client.Close] has returned. The
// client does not read from the connection while they run. They must therefore return quickly, and must not call
// methods that wait for the server, such as Send, History or Close. A callback may call [Client.SendAsync] with
// [Message.NoWait].
//
// # Guarantees
//
//   - K1: A message keeps its client ID across retries, so it is stored at most once.
//   - K2: Messages from one Client to one conversation are stored in the order of the calls. Each message references
//     the previous unacknowledged one in its `after` field, and a temporary error pauses all later messages. If a
//     send fails but the server might still store the message, the client keeps retrying the message until the
//     outcome is known, so that no later message overtakes it.
//   - K3: A subscription delivers entries without gaps, duplicates or reordering. If its buffer is full, the
//     subscription fetches the remaining entries later. If the user is removed from the conversation, the
//     subscription ends after the entry that records the removal.
//   - K4: The callback of every accepted send runs exactly once, even if the client is closed.
//   - K5: All queues are limited in length and in bytes. Send blocks while the outbox is full.
//   - K6: Close waits until all of the client's goroutines have exited.
//   - K7: After the server is restored from a backup, a subscription continues only if the history is unchanged up to
//     the subscription's position. Otherwise the subscription ends with a [RewoundError]. Pending operations that
//     refer to an entry by sequence number, such as replies, fail with the code [chat.Conflict].
//   - K8: The client never sends a private conversation's messages, files, drafts or search terms in plaintext,
//     whatever the server responds.
//
// # Mentions
//
// Clients find the mentions in a message, and the server never parses message bodies. A parsing rule in the state machine could never be
// corrected, because old Raft log entries must always produce the same result. The state machine also cannot read display names, which are
// stored in other Raft groups. The Go and TypeScript SDKs implement the same parsing rule and share the test vectors in
// client/testdata/mentions.json.
//
// A word that looks like a user ID is never matched against display names. This prevents a user from capturing the mentions of @zoe by
// changing their display name.
//
// The SDKs do not add mentions automatically, so a bot that relays text does not notify anyone by accident.
package client
