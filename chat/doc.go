// Package chat defines the data types that the chatnode server and its clients share: IDs, sequence numbers,
// conversation entries, roles, settings and error codes. docs/concepts.md introduces the data model.
//
// A conversation is an ordered log of entries. An [Entry] is a message, an edit, a reaction or a membership
// change, among other types. Errors from chatnode's Go packages carry a [Code]; use [CodeOf] to read it.
//
// The package imports only the standard library and performs no I/O. It declares limits as constants, and the
// server's state machines enforce them.
//
// Invariants:
//
//   - C1: [Seq] starts at 1 and has no gaps within a conversation.
//   - C2: [MsgNo] is the number of entries of type [Message] up to and including an entry.
//   - C3: The value and meaning of a released [Code] never change.
package chat
