package presence

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// Kind is the type of an [Item]. The values are sent between nodes of different versions and must not change.
type Kind uint8

// The item kinds. A tracker sends the first six to the leader of a Raft group. The leader sends Synced, Tell and Moved.
const (
	Open    Kind = 1 // starts a resync of the tracker's state for a group; Session identifies the tracker
	Up      Kind = 2 // a device is connected
	End     Kind = 3 // a device expires after the time Left; State is offline or invisible if the user chose that
	Watch   Kind = 4 // a client watches a user; State is what the tracker currently shows
	Unwatch Kind = 5
	Synced  Kind = 6 // ends a resync; the owner echoes it after sending the requested states
	Tell    Kind = 7 // the visible state of a user
	Moved   Kind = 8 // this node does not lead the Raft group
)

// Item is a presence message between a [Tracker], which monitors connected clients, and the leader of a user's Raft group.
type Item struct {
	Kind    Kind
	Group   shard.GroupID
	Session uint64 // for Watch and Tell items: 0, [visibilityChanged] or a [Topic]
	User    chat.UserID
	Device  chat.DeviceID // set for Up
	State   State
	Reach   Reach
	Paused  bool          // for Tell: do not disturb is active
	Left    time.Duration // time until the device expires
	Quiet   time.Duration // time since the device was last heard from
	Seen    uint64        // the user's last-seen time in minutes since the Unix epoch; 0 if unknown
}

// Reach is a user's visibility setting: who may see the user's presence.
type Reach uint8

// Setting is the name of the user setting that holds the [Reach].
const Setting = "presence"

// The values of the presence visibility setting. The zero value is Nobody, so a user is hidden until the setting is known.
const (
	Nobody Reach = iota
	Contacts
	Everyone
)

var reachNames = [...]string{"nobody", "contacts", "everyone"}

// ParseReach parses a value of the presence visibility setting. The empty value means Everyone.
func ParseReach(s string) (Reach, bool) {
	for i, name := range reachNames {
		if name == s {
			return Reach(i), true
		}
	}
	return Everyone, s == ""
}

// Stream delivers items to the other side, in order. Put never blocks and never calls back, so it may be called with a lock held. If the
// stream cannot accept an item, the stream closes and reports that it has closed.
type Stream interface{ Put(it Item) }
