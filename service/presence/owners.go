package presence

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Config bounds presence.
type Config struct {
	Limit    time.Duration // after which somebody is offline who was not heard
	UsersMax int           // in the table of a group
	Begin    State         // of who connects
	Now      func() int64  // as mono.Now
}

// HomesDeps is what the homes of a node stand on.
type HomesDeps struct {
	Leads func(g shard.GroupID) bool // whether this node leads a group now
	// Facts reads what is stored of a user.
	Facts func(g shard.GroupID, user chat.UserID) (Facts, error)
	// Save writes to the log of a group in which minute its users were online last. It does
	// not wait; what is lost is written again when they go.
	Save func(g shard.GroupID, seen map[chat.UserID]uint64)
	// Arrived is when the slot of a user came to a group, as Config.Now. It may be nil, and is called under a table's lock.
	Arrived func(g shard.GroupID, user chat.UserID) int64
}

// Facts is what is stored of a user about presence.
type Facts struct {
	Reach Reach
	Seen  uint64 // the minute in which he was online last, 0 for unknown
}

// Owners are the tables of the groups that this node leads.
type Owners struct {
	cfg  Config
	deps HomesDeps

	mu     sync.Mutex // guards groups; taken alone
	groups map[shard.GroupID]*home
}

// NewHomes makes the homes of a node; [Owners.Run] lets time pass for them.
func NewHomes(cfg Config, deps HomesDeps) *Owners {
	return &Owners{cfg: cfg, deps: deps, groups: make(map[shard.GroupID]*home)}
}

// lead gives the table of a group, nil when this node does not lead it.
func (h *Owners) lead(g shard.GroupID) *home {
	if !h.deps.Leads(g) {
		return nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	t := h.groups[g]
	if t == nil {
		t = &home{
			Owners: h, group: g, begun: h.cfg.Now(), users: make(map[chat.UserID]*record),
			fronts: make(map[uint64]*reporter), seen: make(map[chat.UserID]uint64),
		}
		h.groups[g] = t
	}
	return t
}

func (h *Owners) list() []*home {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Collect(maps.Values(h.groups))
}

// Resign drops the tables of the groups that this node does not lead any more, and says so
// to the fronts. It is called after leadership was lost.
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
		for _, r := range t.fronts {
			if r.stream != nil {
				r.stream.Put(Item{Kind: Moved, Group: t.group})
			}
		}
		t.mu.Unlock()
	}
}

const (
	lookEvery = 250 * time.Millisecond
	saveEvery = time.Second // one command for a group at most
)

// Run lets time pass until ctx ends.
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

// Active gives the devices at which a user is now, as far as the home of his group knows.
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

func (h *home) saveSeen() {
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

// Caller is a front that is connected to the homes of this node.
type Caller struct {
	homes  *Owners
	stream Stream

	mu     sync.Mutex // one item at a time
	groups map[shard.GroupID]*reporter
}

// Connect begins to listen to a front.
func (h *Owners) Connect(s Stream) *Caller {
	return &Caller{homes: h, stream: s, groups: make(map[shard.GroupID]*reporter)}
}

// Receive handles an item of the front.
func (c *Caller) Receive(it Item) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.homes.lead(it.Group)
	if t == nil {
		if it.Kind == Open {
			c.stream.Put(Item{Kind: Moved, Group: it.Group})
		}
		return
	}
	var facts *Facts
	if it.Kind == Watch && t.unknown(c.groups[it.Group], it.User) {
		if f, err := c.homes.deps.Facts(it.Group, it.User); err == nil { // else he is seen by nobody until it can be read
			facts = &f
		}
	}
	now := c.homes.cfg.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if it.Kind == Open && !t.over {
		c.groups[it.Group] = t.open(it.Session, c.stream)
		return
	}
	r := c.groups[it.Group]
	if r == nil || r.home != t || t.over || r.stream != c.stream {
		return // what it said was about a table that is gone: it begins anew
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

// unknown reports whether the facts of a user are to be read: nobody has yet, or the front asks for
// them once more, since they have changed.
func (h *home) unknown(r *reporter, user chat.UserID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	rec := h.users[user]
	return rec == nil || !rec.known || r != nil && r.watched[user] != nil
}

// Close says that the stream has ended.
func (c *Caller) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.homes.cfg.Now()
	for _, r := range c.groups {
		r.home.mu.Lock()
		if r.stream == c.stream {
			r.broken(now)
		}
		r.home.mu.Unlock()
	}
}
