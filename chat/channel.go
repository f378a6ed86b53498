package chat

// Limits of the channel directory.
const (
	ChannelsPageMax      = 100 // channels in one page
	ChannelQueryRunesMax = 200 // length of the search text, in Unicode code points
	DefaultChannelsMax   = 20  // channels to which new accounts are added
)

// ListedChannel is a public channel as the channel directory shows it.
type ListedChannel struct {
	Conv        ConvID `json:"conv"`               // the channel's ID
	Title       string `json:"title,omitempty"`    // display name
	Topic       string `json:"topic,omitempty"`    // topic or description
	MemberCount int    `json:"member_count"`       // number of members
	Joined      bool   `json:"joined,omitempty"`   // the caller is a member
	Default     bool   `json:"default,omitempty"`  // new accounts are added to the channel
	Archived    bool   `json:"archived,omitempty"` // the channel can be read, but not joined
}

// ChannelPage is one page of the channel directory.
type ChannelPage struct {
	Channels []ListedChannel `json:"channels"`          // title matches before topic matches, each ordered by title
	Next     string          `json:"next,omitempty"`    // the cursor of the next page; empty on the last page
	Partial  bool            `json:"partial,omitempty"` // part of the cluster did not respond, so channels may be missing
}
