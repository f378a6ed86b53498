package presence

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Config configures presence tracking.
type Config struct {
	Limit    time.Duration // time without a heartbeat after which a user is offline
	UsersMax int           // maximum number of users in one Raft group's table
	Begin    State         // initial state of a new connection
	Now      func() int64  // a monotonic clock, such as mono.Now
}

// OwnersDeps holds the dependencies of [Owners].
type OwnersDeps struct {
	Leads func(g shard.GroupID) bool // reports whether this node currently leads g
	// Facts reads a user's stored presence data.
	Facts func(g shard.GroupID, user chat.UserID) (Facts, error)
	// Save writes users' last-seen times, in minutes, to the Raft group's log. It does not wait for the commit. If an update is lost, the
	// time is written again when the user goes offline.
	Save func(g shard.GroupID, seen map[chat.UserID]uint64)
	// Arrived returns when the hash slot of a user's ID moved to the Raft group, on the clock of Config.Now. The function may be nil. It is
	// called while the lock of a presence table is held.
	Arrived func(g shard.GroupID, user chat.UserID) int64
	Clock   *clustertime.Clock // nil means the system clock
}

// Facts is the stored presence data of a user.
type Facts struct {
	Reach Reach
	Pause Pause
	Seen  uint64 // last-seen time in minutes since the Unix epoch; 0 if unknown
}

// Owners holds the presence tables of the Raft groups that this node leads.
type Owners struct {
	cfg  Config
	deps OwnersDeps

	mu     sync.Mutex // guards groups; never held together with another lock
	groups map[shard.GroupID]*table
}

// NewOwners returns the Owners for a node. Start its timers with [Owners.Run].
func NewOwners(cfg Config, deps OwnersDeps) *Owners {
	return &Owners{cfg: cfg, deps: deps, groups: make(map[shard.GroupID]*table)}
}

// lead returns the presence table of a Raft group, or nil if this node does not lead the group.
func (h *Owners) lead(g shard.GroupID) *table {
	if !h.deps.Leads(g) {
		return nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	t := h.groups[g]
	if t == nil {
		t = &table{
			Owners: h, group: g, begun: h.cfg.Now(), users: make(map[chat.UserID]*record),
			trackers: make(map[uint64]*reporter), seen: make(map[chat.UserID]uint64),
		}
		h.groups[g] = t
	}
	return t
}

func (h *Owners) list() []*table {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Collect(maps.Values(h.groups))
}

// Resign drops the presence tables of the Raft groups that this node no longer leads, and notifies the trackers. Call it after losing
// leadership.
func (h *Owners) Resign() {
	for _, t := range h.list() {
		if h.deps.Leads(t.group) {
			continue
		}
		h.mu.Lock()
		delete(h.groups, t.group)
		h.mu.Unlock()
		t.mu.Lock()
		t.over = true
		for _, r := range t.trackers {
			if r.stream != nil {
				r.stream.Put(Item{Kind: Moved, Group: t.group})
			}
		}
		t.mu.Unlock()
	}
}

const (
	lookEvery = 250 * time.Millisecond
	saveEvery = time.Second // minimum interval between last-seen writes per Raft group
)

// Run processes timeouts and saves last-seen times until ctx is canceled.
func (h *Owners) Run(ctx context.Context) {
	n := 0
	for range mono.Ticks(ctx, lookEvery) {
		now := h.cfg.Now()
		for _, t := range h.list() {
			t.run(now)
			if n%int(saveEvery/lookEvery) == 0 {
				t.saveSeen()
			}
		}
		n++
	}
}

// Active returns the devices on which a user is currently active, according to the Raft group's presence table.
func (h *Owners) Active(g shard.GroupID, user chat.UserID) (devices []chat.DeviceID) {
	t := h.lead(g)
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if rec := t.users[user]; rec != nil {
		for _, d := range rec.devices {
			if d.until == 0 && !d.idle {
				devices = append(devices, d.name)
			}
		}
	}
	return devices
}

func (h *table) saveSeen() {
	h.mu.Lock()
	var seen map[chat.UserID]uint64
	if len(h.seen) > 0 {
		seen, h.seen = h.seen, make(map[chat.UserID]uint64)
	}
	h.mu.Unlock()
	if seen != nil {
		h.deps.Save(h.group, seen)
	}
}

// Caller is a Raft leader's end of a stream from a [Tracker], which reports the devices that are connected to one process.
type Caller struct {
	owners *Owners
	stream Stream

	mu     sync.Mutex // serializes the handling of items
	groups map[shard.GroupID]*reporter
}

// Connect registers a stream to a tracker.
func (h *Owners) Connect(s Stream) *Caller {
	return &Caller{owners: h, stream: s, groups: make(map[shard.GroupID]*reporter)}
}

// Receive handles a presence message from the [Tracker] at the other end of the stream.
func (c *Caller) Receive(it Item) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.owners.lead(it.Group)
	if t == nil {
		if it.Kind == Open {
			c.stream.Put(Item{Kind: Moved, Group: it.Group})
		}
		return
	}
	var facts *Facts
	if it.Kind == Watch && t.unknown(c.groups[it.Group], it.User) {
		if f, err := c.owners.deps.Facts(it.Group, it.User); err == nil { // on error, the user stays hidden until a read succeeds
			facts = &f
		}
	}
	now := c.owners.cfg.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if it.Kind == Open && !t.over {
		c.groups[it.Group] = t.open(it.Session, c.stream)
		return
	}
	r := c.groups[it.Group]
	if r == nil || r.table != t || t.over || r.stream != c.stream {
		return // the item is for a table that no longer exists; the tracker will resync
	}
	switch it.Kind {
	case Up:
		t.up(r, &it, now)
	case End:
		if rec := r.sessions[it.Session]; rec != nil {
			t.down(r, &it, rec, now)
		}
	case Watch:
		t.watch(r, &it, facts, now)
	case Unwatch:
		if rec := r.watched[it.User]; rec != nil {
			delete(r.watched, it.User)
			t.unwatch(r, rec, now)
		}
	case Synced:
		r.synced(now)
	}
}

// unknown reports whether a user's stored presence data ([Facts]) must be read from storage. A read is needed if the data has not been read
// yet, or if a tracker repeats its request to watch the user, which signals that the data has changed.
func (h *table) unknown(r *reporter, user chat.UserID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	rec := h.users[user]
	return rec == nil || !rec.known || r != nil && r.watched[user] != nil
}

// Close reports that the stream has ended.
func (c *Caller) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.owners.cfg.Now()
	for _, r := range c.groups {
		r.table.mu.Lock()
		if r.stream == c.stream {
			r.broken(now)
		}
		r.table.mu.Unlock()
	}
}
