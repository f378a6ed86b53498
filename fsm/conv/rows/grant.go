package rows

import "github.com/chatnode/chatnode/internal/flat"

// The kinds of rows with which SCIM groups control a conversation's members. They require feature level 4.
const (
	KindGrant       byte = 0x30 // ‖ user id; the value is a [Grant]
	KindSyncVersion byte = 0x31 // ‖ source; the value is the [Number] of the source's latest synchronization
)

// Grant records that a current member was added because of a SCIM group. The row is deleted when the membership ends.
type Grant struct {
	Source string // identifies the identity provider
}

func (g *Grant) walk(c *flat.Codec) { flat.Str8(c, &g.Source) }
