package main

import "github.com/chatnode/chatnode/chat"

// Objects of private conversations.

var base64URL = text.with("pattern", "^[A-Za-z0-9_-]*$")

var statement = base64URL.max(chat.StatementBytesMax)

var box = existing("chat.Box", "is a wrapped key: a secret key that is encrypted for one recipient.",
	optional("seq", seqOf, "The sequence number of the key entry. Present only in responses."),
	always("for", text.max(chat.UserIDBytesMax), "The recipient: a user ID in a conversation, or a device ID in a user's key log."),
	optional("box", base64URL.max(chat.BoxBytesMax), "The wrapped key in base64url. Omitted for a member who does not receive the key."),
)

var boxes = list(nested(box), chat.GroupMembersMax)

var keysOf = declared("KeysOf", "identifies a key log to read.", conv,
	optional("after", seq, "The sequence number of the last entry that the client already has."))

var keyLog = declared("KeyLog", "contains the entries of a log that created a key or changed the members.",
	conv,
	optional("code", code, "The error code if this log could not be read: not_found or unavailable."),
	optional("head", seq, "The latest sequence number of the conversation."),
	more,
	always("entries", entries, "The entries, in ascending order of sequence number."),
	optional("boxes", list(nested(box), chat.UserBoxesMax*limit("EntriesMax")), "The keys that were wrapped for the caller."),
).then("for i := range v.Entries {\nv.Entries[i].Conv = v.Conv\n}\n")

// ignoredElsewhere are fields whose form is not checked in other requests. Released nodes ignore them there, so programs
// may have used these names for their own ends.
var ignoredElsewhere = []string{"boxes", "buttons", "click", "close", "data", "filter", "list", "more", "of", "poll", "sealed", "seen"}
