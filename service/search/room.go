package search

import "github.com/chatnode/chatnode/shard/store"

// backlogRoomBytes is the free disk space above the reserve at which the backlog stops being indexed. It covers the rows in memory.
const backlogRoomBytes = 32 << 20

// lacksRoom reports whether the backlog must wait for disk space. A late index only makes searches slower, whereas a node that falls below its
// reserve rejects messages. New entries and deletions are indexed regardless.
func (x *Index) lacksRoom() bool {
	return x.Reserve.Room(backlogRoomBytes, store.ShareOfInstalls) != nil
}

// waitsForRoom reports whether a pass has left a backlog that it cannot continue, and logs when that changes.
func (x *Index) waitsForRoom(backlog bool) bool {
	waits := backlog && x.lacksRoom()
	if waits && !x.waiting {
		x.Logger.Warn("building the search index is paused, because the disk is nearly at its reserve; searches are slower until you free some space")
	}
	if !waits && x.waiting {
		x.Logger.Info("building the search index has resumed")
	}
	x.waiting = waits
	return waits
}
