package store

import "github.com/chatnode/chatnode/shard/store/rowbuf"

// Revision identifies the version of a group's rows at one moment. It is valid as long as the [State] is open.
type Revision struct {
	group *GroupState
	layer uint64 // increases with each flush, snapshot installation and drop
	end   rowbuf.Mark
}

// Revision returns a value that identifies the version of the rows in this view, for use with [View.Changes].
func (v *View) Revision() Revision { return Revision{v.g, v.mem.seq, v.mem.snaps[0].Mark()} }

// Changes calls fn with each key that was set or deleted after the revision `since`, up to the revision of this view.
// It may report a key more than once. It reads the keys from the write buffer, so it adds no cost for writers. It
// returns false without calling fn if the changes have already been flushed, if their size exceeds about bytesMax, or
// if the view is older than the revision `since`.
func (v *View) Changes(since Revision, bytesMax int, fn func(key []byte)) bool {
	now := v.Revision()
	if since.group != now.group || since.layer != now.layer || since.end > now.end || int64(now.end-since.end) > int64(bytesMax) {
		return false
	}
	v.mem.snaps[0].KeysSince(since.end, fn)
	return true
}
