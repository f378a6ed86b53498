package chat

// ThreadsPageMax is the maximum number of threads in a [ThreadPage].
const ThreadsPageMax = 100

// ThreadPage is a page of the threads that a user follows: first those with unread replies, and then by latest reply.
type ThreadPage struct {
	Threads []FollowedThread `json:"threads"`
	Next    string           `json:"next,omitempty"`    // the cursor of the next page; empty on the last page
	Partial bool             `json:"partial,omitempty"` // threads may be missing, for example because a Raft group did not respond
}

// FollowedThread summarizes a thread for one of its followers.
type FollowedThread struct {
	Conv    ConvID  `json:"conv"`
	Title   string  `json:"title,omitempty"`   // of the conversation
	Thread  Seq     `json:"thread"`            // the root message
	Root    Excerpt `json:"root,omitzero"`     // zero if the root is deleted, expired or hidden from the user
	Latest  Excerpt `json:"latest"`            // the latest reply; use its Seq to read, mark or unfollow the thread
	Replies uint64  `json:"replies,omitempty"` // 0 if the root is expired or hidden from the user
	Unread  bool    `json:"unread,omitempty"`
}

// Excerpt is the beginning of a message.
type Excerpt struct {
	Seq     Seq    `json:"seq"`
	TimeMS  int64  `json:"time_ms"`
	Sender  UserID `json:"sender"`
	Text    string `json:"text"`              // empty if the message is end-to-end encrypted, or if Blocked is set
	Blocked bool   `json:"blocked,omitempty"` // the reader has blocked the sender
}
