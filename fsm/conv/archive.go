package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Archiving is a change to whether a channel is archived. It changes no other setting and no row of a member, so it costs the same for
// any channel, and restoring loses nothing. The permission table decides what an archived channel denies; see [rows.Conv.Frozen].
type Archiving uint8

// The values of an [Archiving] other than zero. They are stored in the Raft log.
const (
	Archive   Archiving = 1
	Unarchive Archiving = 2
)

// ChannelArchived is the rejection of an action that an archived channel denies.
func ChannelArchived() fsm.Result {
	return fsm.Refuse(chat.Forbidden, "this channel is archived and read-only: an admin must restore it first").WithReason(chat.ReasonChannelArchived)
}

// right returns the right that a change of settings needs. A request that restores a channel may also change other settings.
func (c *AlterWithPermissions) right(kind chat.Kind) rows.Action {
	onlyArchives := c.Fields == 0 && c.Permissions.IsZero() && c.Options == Options{Archiving: Archive}
	if kind == chat.Channel && (onlyArchives || c.Options.Archiving == Unarchive) {
		return rows.Archive
	}
	return rows.ChangeSettings
}
