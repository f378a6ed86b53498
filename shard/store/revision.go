package store

import "github.com/chatnode/chatnode/shard/store/rowbuf"

// Revision names the rows of a group at one moment, for as long as the [State] is open.
type Revision struct {
	group *GroupState
	layer uint64 // rises with each flush, install and drop
	end   rowbuf.Mark
}

// Revision is that of the rows in the view.
func (v *View) Revision() Revision { return Revision{v.g, v.mem.seq, v.mem.snaps[0].Mark()} }

// Changes calls fn with each key that was set or deleted between a revision and the view, perhaps more than once. It
// takes them from the rows in memory, so writers pay nothing for it. It reports false, without a call, if they have left
// memory, if they fill more than about bytesMax, or if the view is the older of the two.
func (v *View) Changes(since Revision, bytesMax int, fn func(key []byte)) bool {
	now := v.Revision()
	if since.group != now.group || since.layer != now.layer || since.end > now.end || int64(now.end-since.end) > int64(bytesMax) {
		return false
	}
	v.mem.snaps[0].KeysSince(since.end, fn)
	return true
}
