package main

import "github.com/chatnode/chatnode/chat"

// Objects of calls.

var callSeat = existing("chat.CallSeat", "is a participant of a call.",
	always("seat", integer("int").max(chat.CallSeatsMax-1), "The number of the seat, which identifies the participant's media."),
	user,
)

var call = existing("chat.Call", "is the active call of a conversation.",
	always("id", seqOf, "The sequence number of the call's message."),
	always("caller", userID, "The user who started the call."),
	optional("video", boolean, "True if it was started as a video call."),
	always("started", unixMS, "When the call started, in Unix milliseconds."),
	optional("ring_until", unixMS, "When the call stops ringing, in Unix milliseconds on the server's clock. Omitted if it does not ring."),
	optional("answered", unixMS, "When a second user first joined, in Unix milliseconds."),
	always("epoch", number, "Increases whenever a server becomes the host of the media. A participant with an older epoch makes a new offer."),
	always("seats", list(nested(callSeat), chat.CallSeatsMax), "The participants, in ascending order of seat."),
	optional("declined", list(userID, 100), "The users who have declined or left, for whom the call no longer rings."),
)

// The log stores summaries as this JSON, so the order of the rows is fixed.
var callSummary = existing("chat.CallSummary", "is the metadata of the message that records a call.",
	optional("video", boolean, "True if it was started as a video call."),
	optional("outcome", str("chat.CallOutcome").inTypeScript(`"missed" | "declined" | "ended"`), "missed, declined or ended. Omitted while the call is active."),
	optional("duration_ms", integer("int64"), "The time from the first answer to the end, in milliseconds."),
)
