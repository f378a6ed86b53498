package chat

// Hit is a search result: one message that matches the query.
type Hit struct {
	Conv   ConvID // the conversation that contains the message
	Kind   Kind   // kind of the conversation
	Title  string // title of the conversation
	Seq    Seq    // sequence number of the message
	TimeMS int64  // time of the message, in Unix milliseconds
	Sender UserID // author of the message
	Text   string // excerpt around the first match, with "…" where text is omitted
	Marks  []Span // positions of the matches in Text, for highlighting

	OriginalTimeMS int64 // if not 0, the time to display; see [Structure.OriginalTimeMS]
}

// Span is a range of byte offsets in a string. From is inclusive and To is exclusive.
type Span struct{ From, To int }
