package usersearch

import (
	"maps"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

// changedMax is the number of changed users that a Raft group's directory tracks between two searches. After more changes, the next search
// reads all users again.
const changedMax = 8192

// Directory indexes the users of a node's Raft groups. The zero value is ready to use, and it is safe for concurrent use.
type Directory struct {
	mu     sync.Mutex // guards groups
	groups map[shard.GroupID]indexes
}

// indexes holds the two indexes of a Raft group. Each is built when it is first used.
type indexes struct {
	people   *group // for users
	accounts *group // for administrators
}

// Changed implements [user.Watcher].
func (x indexes) Changed(at user.Place, index uint64) {
	x.people.Changed(at, index)
	x.accounts.Changed(at, index)
}

// Replaced implements [user.Watcher].
func (x indexes) Replaced() {
	x.people.Replaced()
	x.accounts.Replaced()
}

// Watcher returns the watcher to which a Raft group's state machine reports its changes. It discards the group's previous
// index.
func (d *Directory) Watcher(id shard.GroupID) user.Watcher {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.groups == nil {
		d.groups = make(map[shard.GroupID]indexes)
	}
	d.groups[id] = indexes{people: newGroup(id, entryOf), accounts: newGroup(id, accountEntryOf)}
	return d.groups[id]
}

// Answer executes an encoded [Query] or [AccountsQuery], and appends the result to dst.
func (d *Directory) Answer(dst []byte, r fsm.Reader, id shard.GroupID, req []byte) ([]byte, error) {
	d.mu.Lock()
	x, known := d.groups[id]
	d.mu.Unlock()
	view, ok := r.(reads.FeedView)
	h, rest, err := fsm.CutReadHeader(req)
	var people Query
	var accounts AccountsQuery
	switch {
	case err != nil || !ok || !known:
	case h.Kind == fsm.QueryUserSearch && flat.Decode(rest, people.walk):
		var found []Person
		err := x.people.search(view, func(x *index) { found = x.find(&people) })
		return flat.Encode(dst, func(c *flat.Codec) { walkFound(&found, c) }), err
	case h.Kind == fsm.QueryAccounts && flat.Decode(rest, accounts.walk):
		var page AccountsPage
		err := x.accounts.search(view, func(x *index) { page = x.listAccounts(&accounts) })
		return flat.Encode(dst, page.walk), err
	}
	return dst, fsm.ErrRead()
}

// group keeps one index of a Raft group up to date.
type group struct {
	id      uint32
	entryOf func(*user.Listing) *entry // returns nil for a user who does not belong in the index

	searching sync.Mutex // guards the next three fields; acquired before mu
	index     *index     // nil until the first search
	readAt    uint64     // the Raft log index at which all users were last read
	newest    uint64     // the Raft log index of the latest read view so far

	mu       sync.Mutex            // guards the following fields; the state machine acquires it, so hold it only briefly
	changed  map[user.Place]uint64 // the log index of each changed user's latest change
	lost     uint64                // changes up to this log index may be missing from the `changed` field
	replaced bool                  // the group's rows were replaced since the last search
	resumes  bool                  // the rows were replaced, and no change has been reported since
}

func newGroup(id shard.GroupID, entryOf func(*user.Listing) *entry) *group {
	return &group{id: uint32(id), entryOf: entryOf, changed: make(map[user.Place]uint64)}
}

// Changed implements [user.Watcher].
func (g *group) Changed(at user.Place, index uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.changed) >= changedMax || g.resumes { // a search may have read the old rows after the replacement
		g.changed, g.lost, g.resumes = make(map[user.Place]uint64), index, false
	}
	g.changed[at] = index
}

// Replaced implements [user.Watcher].
func (g *group) Replaced() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.replaced, g.resumes = true, true
}

// search updates the index, and then passes it to read.
func (g *group) search(v reads.FeedView, read func(*index)) error {
	g.searching.Lock()
	defer g.searching.Unlock()
	if err := g.update(v); err != nil {
		g.index = nil
		return err
	}
	read(g.index)
	return nil
}

// update applies the changes that are visible in a read view to the index.
func (g *group) update(v reads.FeedView) (err error) {
	places, all := g.takeChanges(v.Index())
	if all {
		if places, err = user.Places(v, g.id); err != nil {
			return err
		}
		g.index, g.readAt = &index{current: make(map[fsm.UserKey]*entry, len(places))}, v.Index()
	}
	for _, at := range places {
		l, ok, err := user.ReadListing(v, g.id, at)
		if err != nil {
			return err
		}
		var e *entry
		if ok {
			e = g.entryOf(&l)
		}
		g.index.put(fsm.KeyAt(at), e)
	}
	g.index.settle()
	return nil
}

// takeChanges returns the changed users whose directory entries must be reloaded, or reports that all entries must be reloaded. A change
// that is not yet visible in the search's read view is kept for the next search.
func (g *group) takeChanges(view uint64) (places []user.Place, all bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if all = g.index == nil || g.replaced || g.readAt < g.lost; all {
		g.lost = max(g.lost, g.newest) // this view may be older than a view that has already consumed changes
	}
	places = slices.Collect(maps.Keys(g.changed))
	maps.DeleteFunc(g.changed, func(_ user.Place, index uint64) bool { return index <= view })
	g.replaced, g.newest = false, max(g.newest, view)
	return places, all
}
