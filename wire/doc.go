// Package wire is the client protocol: the frames of the WebSocket and the
// bodies of HTTP, their JSON form in both directions, their limits, and the
// table that says how each error code travels.
//
// Each field of a frame is one row in internal/wiregen, which generates the files named *_gen.go. The rules of a request
// are in check.go.
//
// The package is pure: it reads and writes bytes that others carry. The frames
// on the path of every message (send, ack, entries) are written and read without
// reflection and, escapes in strings aside, without a copy per field.
//
// Invariants:
//
//	W1  Nothing read from outside panics, recurses beyond [DepthMax] or makes
//	    more memory than a small multiple of the input.
//	W2  What an Append function writes, the decoder reads back to the same
//	    value, and encoding/json agrees with both (fuzzed).
//	W3  Every [chat.Code] has one row in the table of faults, and no two rows
//	    share a close code.
//	W4  Unknown fields are skipped, unknown types are told apart from malformed
//	    ones, and a known field given twice is malformed. A field of a
//	    request that is null is not given.
//	W5  An object that is JSON and refused, for whatever reason, is read to its
//	    end: its ref is known, and what follows in the frame is read.
//
// docs/protocol.md and docs/conversations.md describe the same for people; tests hold
// them together.
package wire

import "github.com/chatnode/chatnode/chat"

// Limits of the decoder, and the protocol version.
const (
	FrameBytesMax    = 512 << 10 // the maximum size of a client frame
	FrameObjectsMax  = 512       // the maximum number of objects in one frame
	DepthMax         = 8         // the maximum nesting depth of arrays and objects
	RefMax           = 1<<53 - 1 // the maximum of ref and all other integers; JavaScript represents it exactly
	PresenceUsersMax = 100       // the maximum number of users in one HTTP presence request
	Version          = 1         // the protocol version
)

// Subprotocol is the name of the WebSocket subprotocol.
const Subprotocol = "chatnode.v1.json"

// DefaultLimits returns the limits that a server with default settings announces in its welcome frame.
func DefaultLimits() Limits {
	return Limits{
		FrameBytes: FrameBytesMax, FrameObjects: FrameObjectsMax, TextBytes: chat.TextBytesMax,
		TextRunes: chat.TextRunesMax, Unacked: chat.UnackedPerConvMax, Subscriptions: 1000,
		PageEntries: chat.PageEntriesMax, PageBytes: chat.PageBytesMax, MembersPerCommand: chat.MembersPerCommand,
	}
}
