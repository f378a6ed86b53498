package chat

// Origin identifies the source of a forwarded message. Only the server sets it, so clients cannot forge it.
type Origin struct {
	Sender UserID `json:"sender"` // the original author, even if the message was forwarded several times
	TimeMS int64  `json:"time"`   // time of the original message, in Unix milliseconds

	// Conv, Seq and Title identify the original message. They are set only if everyone who can read the forwarded copy
	// can also read the original.
	Conv  ConvID `json:"conv,omitempty"`
	Seq   Seq    `json:"seq,omitempty"`   // sequence number of the message in Conv
	Title string `json:"title,omitempty"` // title of Conv when the message was forwarded
}

// SavedID returns the ID of a user's saved messages conversation, which is the user's direct conversation with
// themselves.
func SavedID(user UserID) ConvID { return DirectID(user, user) }

// Reactor is a user's reaction to a message.
type Reactor struct {
	User UserID // the user who reacted
	Text string // the emoji
}

// ReactorsMax is the maximum number of items in one page of a message's reactions.
const ReactorsMax = 200
