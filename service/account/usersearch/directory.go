package usersearch

import (
	"maps"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

// changedMax is the number of changed users that a Raft group's directory tracks in addition to the size of its index. After more changes,
// the next search reads all users again.
const changedMax = 8192

// Directory indexes the users of a node's Raft groups. It is safe for concurrent use.
type Directory struct {
	changed, mergeDue wake.Signal // for [Directory.Run]

	mu     sync.Mutex // guards groups
	groups map[shard.GroupID]indexes
}

// NewDirectory returns a directory without Raft groups.
func NewDirectory() *Directory {
	return &Directory{changed: wake.New(), mergeDue: wake.New(), groups: make(map[shard.GroupID]indexes)}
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
	x := indexes{people: d.newGroup(id, entryOf), accounts: d.newGroup(id, accountEntryOf)}
	x.people.countsNames = true
	d.groups[id] = x
	return x
}

func (d *Directory) all() (groups []*group) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, x := range d.groups {
		groups = append(groups, x.people, x.accounts)
	}
	return groups
}

// Answer executes an encoded [Query], [AccountsQuery] or [NamesakesQuery], and appends the result to dst.
func (d *Directory) Answer(dst []byte, r fsm.Reader, id shard.GroupID, req []byte) ([]byte, error) {
	d.mu.Lock()
	x, known := d.groups[id]
	d.mu.Unlock()
	view, ok := r.(reads.FeedView)
	h, rest, err := fsm.CutReadHeader(req)
	var people Query
	var accounts AccountsQuery
	var namesakes NamesakesQuery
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
	case h.Kind == fsm.QueryNamesakes && flat.Decode(rest, namesakes.walk):
		var found Namesakes
		err := x.people.search(view, func(x *index) { found = x.names[namesakes.Name] })
		return flat.Encode(dst, found.walk), err
	}
	return dst, fsm.ErrRead()
}

// group keeps one index of a Raft group up to date.
type group struct {
	dir         *Directory
	countsNames bool
	id          uint32
	entryOf     func(*user.Listing) *entry // returns nil for a user who does not belong in the index

	searching sync.Mutex // guards the next three fields; acquired before mu
	index     *index     // nil until the first search
	readAt    uint64     // the Raft log index at which all users were last read
	newest    uint64     // the Raft log index of the latest read view so far

	mu       sync.Mutex            // guards the following fields; the state machine acquires it, so hold it only briefly
	changed  map[user.Place]uint64 // the log index of each changed user's latest change
	lost     uint64                // changes up to this log index may be missing from the `changed` field
	replaced bool                  // the group's rows were replaced since the last search
	resumes  int                   // the number of replacements after which neither a change nor a view has shown a log index of the new rows
	size     int                   // the number of entries in the index, or -1 if there is none
}

func (d *Directory) newGroup(id shard.GroupID, entryOf func(*user.Listing) *entry) *group {
	return &group{dir: d, id: uint32(id), entryOf: entryOf, changed: make(map[user.Place]uint64), size: -1}
}

// Changed implements [user.Watcher].
func (g *group) Changed(at user.Place, index uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.changed) >= changedMax+max(g.size, 0) || g.resumes > 0 { // a search may have read the old rows after the replacement
		g.changed, g.lost, g.resumes = make(map[user.Place]uint64), index, 0
	}
	g.changed[at] = index
	if g.size >= 0 {
		g.dir.changed.Notify()
	}
}

// Replaced implements [user.Watcher].
func (g *group) Replaced() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.replaced = true
	g.resumes++
	g.dir.changed.Notify()
}

// search updates the index, and then passes it to read.
func (g *group) search(v reads.FeedView, read func(*index)) (err error) {
	g.searching.Lock()
	defer g.searching.Unlock()
	if places, all := g.takeChanges(v.Index()); all {
		err = g.build(v)
	} else {
		err = g.load(v, places)
	}
	if err != nil {
		g.setIndex(nil)
		return err
	}
	read(g.index)
	return nil
}

// build indexes all users. There is no usable index meanwhile, so other searches have to wait for it.
func (g *group) build(v reads.FeedView) error {
	places, err := user.Places(v, g.id)
	if err != nil {
		return err
	}
	g.index, g.readAt = newIndex(), v.Index()
	if g.countsNames {
		g.index.names = make(map[NameHash]Namesakes)
	}
	if err := g.load(v, places); err != nil {
		return err
	}
	g.index.entries.Merge(new(sync.Mutex)) // no one else can reach the index yet
	g.setIndex(g.index)
	g.dir.changed.Notify() // for the changes during the build
	return nil
}

// load updates the entries of the given users.
func (g *group) load(v fsm.Reader, places []user.Place) error {
	if len(places) == 0 {
		return nil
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
	g.setIndex(g.index)
	return nil
}

// setIndex replaces the index, or records its new size. The caller must hold g.searching.
func (g *group) setIndex(x *index) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.index, g.size = x, -1
	if x == nil {
		return
	}
	g.size = x.entries.Len()
	if x.entries.MergeDue() {
		g.dir.mergeDue.Notify()
	}
}

// takeChanges returns the changed users whose directory entries must be reloaded, or reports that all entries must be reloaded. A change
// that is not yet visible in the search's read view is kept for the next search.
func (g *group) takeChanges(view uint64) (places []user.Place, all bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if all = g.index == nil || g.replaced || g.readAt < g.lost; all {
		g.lost = max(g.lost, g.newest) // this view may be older than a view that has already consumed changes
	}
	if !all && view <= g.newest { // the index is at least as recent as this view
		return nil, false
	}
	g.replaced, g.newest = false, max(g.newest, view)
	if len(g.changed) == 0 {
		return nil, all
	}
	places = slices.Collect(maps.Keys(g.changed))
	maps.DeleteFunc(g.changed, func(_ user.Place, index uint64) bool { return index <= view })
	if len(g.changed) == 0 {
		g.changed = make(map[user.Place]uint64) // a map does not shrink, and iterating over a large one is slow
	}
	return places, all
}
