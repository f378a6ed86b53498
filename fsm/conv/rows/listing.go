package rows

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Listing is the row that marks a channel as being in the channel directory. The rows have a key area of their own, so that
// the directory can be indexed without reading other conversations.
type Listing struct {
	Conv    chat.ConvID
	Default bool // new accounts are added to the channel
}

func (l *Listing) walk(c *flat.Codec) {
	flat.Str8(c, &l.Conv)
	c.Flags(&l.Default)
}

// ListingKey returns the key of a channel's [Listing].
func (p *Prefix) ListingKey() []byte {
	key := append([]byte(nil), p[:]...)
	key[fsm.GroupBytes] = fsm.AreaListing
	return key
}

// Listings returns the [Listing] of every channel that a Raft group has in the directory.
func Listings(r fsm.Reader, group uint32) (all []Listing, err error) {
	err = Scan(r, fsm.AppendPrefix(nil, group, fsm.AreaListing), fsm.AppendPrefix(nil, group, fsm.AreaListing+1), func(_ []byte, l Listing) bool {
		all = append(all, l)
		return true
	})
	return all, err
}

// DirectoryVersionKey returns the key of the counter that [DirectoryVersion] reads.
func DirectoryVersionKey(group uint32) []byte { return GroupKey(group, 'C', "") }

// DirectoryVersion returns a number that increases whenever a Raft group's listings, or the titles or topics of their channels,
// may have changed.
func DirectoryVersion(r fsm.Reader, group uint32) (version Number, err error) {
	_, err = Get(r, DirectoryVersionKey(group), &version)
	return version, err
}
