// Package wire encodes and decodes chatnode's client protocol: WebSocket frames, HTTP bodies and errors. It also defines
// the limits of the protocol. Most applications should use package client instead; use wire to build your own client or
// proxy.
//
// A client encodes a [Request] with [AppendRequest], and decodes the server's frames with [NewDecoder] and
// [Decoder.Reply]. A server uses [Decoder.Request] and [AppendReply]. [FaultOf] maps an error code to its HTTP status and
// WebSocket close code. The protocol is specified in docs/reference/websocket-api.md, and tests check the examples on that
// page against this package.
//
// The package performs no I/O. The frames that every message needs (send, ack and entries) are encoded and decoded without
// reflection, and without copying strings that contain no escapes.
//
// Invariants:
//
//	W1  No input causes a panic, recursion deeper than DepthMax, or allocation of more than a small multiple of its
//	    size.
//	W2  Decoding the output of any Append function returns the original value, with this package's decoder and with
//	    encoding/json. Fuzz tests check this.
//	W3  Every chat.Code has exactly one Fault, and no two faults share a close code.
//	W4  Unknown fields are skipped, an unknown type is distinguished from a malformed frame, and a duplicate of a known
//	    field is an error. In a request, null is the same as an omitted field, and a misspelling of a field with a
//	    permissive or destructive default is an error.
//	W5  An object that is valid JSON is read to its end even if it is rejected. Its ref is therefore known, and the
//	    following objects in the frame are still decoded.
//
// The files named *_gen.go are generated from the tables in internal/wiregen. The validation rules for requests are in
// check.go.
package wire

import "github.com/chatnode/chatnode/chat"

// Limits of the decoder, and the protocol version.
const (
	FrameBytesMax    = 512 << 10 // the maximum size of a client frame
	FrameObjectsMax  = 512       // the maximum number of objects in one frame
	DepthMax         = 8         // the maximum nesting depth of arrays and objects
	RefMax           = 1<<53 - 1 // the maximum value of ref and of all other integers; JavaScript can represent this value exactly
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
