package presence

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// Kind says what an item is. The numbers go between versions.
type Kind uint8

// The kinds. The first six go from a front to a home, and Synced both ways.
const (
	Open    Kind = 1 // all that the front has in a group follows; Session names the front
	Up      Kind = 2 // a device is connected
	End     Kind = 3 // it ends after Left; State is offline or invisible if its user has asked for that
	Watch   Kind = 4 // somebody looks at a user, whom the front shows in State
	Unwatch Kind = 5
	Synced  Kind = 6 // that was all; the home answers it behind the states that were asked for
	Tell    Kind = 7 // what others see of a user
	Moved   Kind = 8 // this node does not lead the group
)

// Item is one thing that fronts and homes tell each other.
type Item struct {
	Kind    Kind
	Group   shard.GroupID
	Session uint64 // in Watch and Tell 0, [visibilityChanged] or [nudged]
	User    chat.UserID
	Device  chat.DeviceID // of Up
	State   State
	Reach   Reach
	Left    time.Duration // until the device ends
	Quiet   time.Duration // since it was heard
	Seen    uint64        // the minute, since 1970, in which the user was online last; 0 for unknown
}

// Reach says who may see whether a user is online.
type Reach uint8

// Setting is the name of the user's setting that decides it.
const Setting = "presence"

// The values of the setting. What is not known yet may be seen by nobody.
const (
	Nobody Reach = iota
	Contacts
	Everyone
)

var reachNames = [...]string{"nobody", "contacts", "everyone"}

// ParseReach reads a value of the setting; who has none is seen by everyone.
func ParseReach(s string) (Reach, bool) {
	for i, name := range reachNames {
		if name == s {
			return Reach(i), true
		}
	}
	return Everyone, s == ""
}

// Stream takes items to the other side, in order. It never waits, and never calls back: it may be
// used with a lock held. What it cannot take ends it, and its end is told.
type Stream interface{ Put(it Item) }
