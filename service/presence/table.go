package presence

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

const (
	devicesMax = 16               // maximum devices per user; beyond this, the oldest device is evicted
	unknownFor = 3 * time.Second  // how long a new owner shows unreported users as unknown rather than offline
	saveSeen   = 15 * time.Minute // interval for saving the last-seen time of a user who stays online
)

// table is the presence table of one Raft group, kept on the group's leader.
type table struct {
	*Owners
	group shard.GroupID
	begun int64

	mu       sync.Mutex // guards the fields below
	over     bool       // this node no longer leads the group
	users    map[chat.UserID]*record
	trackers map[uint64]*reporter
	due      queue
	seen     map[chat.UserID]uint64 // last-seen times, in minutes, that are waiting to be written to the Raft log
}

// record is a user's entry in a Raft group's presence table. It exists while the user is online, has recently left, or is being watched.
type record struct {
	person
	user     chat.UserID
	watchers []*reporter
	known    bool // the `reach`, `pause` and `lastSeen` fields have been loaded from storage
	reach    Reach
	pause    Pause
	paused   bool   // whether `pause` applied at the last step with a watcher
	met      bool   // a tracker has reported the user's sessions, which overrides the states that watchers show
	lastSeen uint64 // in minutes since the Unix epoch
	saved    uint64 // the value of lastSeen that was last queued for writing
	save     int64  // when to save lastSeen next, while the user is online

	at    int64 // time of the next step; 0 if none is scheduled
	place int   // index in the queue
}

// reporter holds what one tracker has reported for the Raft group. After the stream breaks, the reporter is kept for as long as it has
// sessions, so that the tracker can reconnect and resume.
type reporter struct {
	table    *table
	id       uint64
	stream   Stream // nil while the tracker is disconnected
	sessions map[uint64]*record
	watched  map[chat.UserID]*record

	// While a tracker is sending its full state again (a resync), these fields hold what the tracker reported earlier and has not reported
	// again yet. Otherwise they are nil.
	sessionsBefore map[uint64]*record
	watchedBefore  map[chat.UserID]*record
}

func (h *table) open(id uint64, s Stream) *reporter {
	r := h.trackers[id]
	if r == nil {
		r = &reporter{table: h, id: id}
		h.trackers[id] = r
	}
	r.abandon() // an earlier resync may be unfinished
	r.stream = s
	r.sessionsBefore, r.watchedBefore = r.sessions, r.watched
	r.sessions, r.watched = make(map[uint64]*record), make(map[chat.UserID]*record)
	return r
}

// abandon cancels an unfinished resync, in which a tracker sends its full state again. It restores the earlier sessions and watches that
// the tracker has not sent again yet.
func (r *reporter) abandon() {
	maps.Copy(r.sessions, r.sessionsBefore)
	maps.Copy(r.watched, r.watchedBefore)
	r.sessionsBefore, r.watchedBefore = nil, nil
}

// synced completes a resync, in which a tracker sends its full state again. It ends the sessions and watches that the tracker had reported
// earlier but did not send again.
func (r *reporter) synced(now int64) {
	for id, rec := range r.sessionsBefore {
		r.table.end(r, id, rec, now, r.table.minute(r.table.cfg.Limit))
		r.table.step(rec, now)
	}
	for _, rec := range r.watchedBefore {
		r.table.unwatch(r, rec, now)
	}
	r.sessionsBefore, r.watchedBefore = nil, nil
	r.stream.Put(Item{Kind: Synced, Group: r.table.group})
}

// broken handles the end of a tracker's stream. The tracker's devices stay online for another [Config.Limit], because they may have been
// active until now.
func (r *reporter) broken(now int64) {
	h := r.table
	r.abandon()
	for _, rec := range r.watched { // unwatch first, so that nothing more is sent to the stream
		h.unwatch(r, rec, now)
	}
	clear(r.watched)
	r.stream = nil
	for id, rec := range r.sessions {
		h.end(r, id, rec, now+int64(h.cfg.Limit), h.minute(h.cfg.Limit))
		h.step(rec, now)
	}
	h.forget(r)
}

func (h *table) forget(r *reporter) {
	if r != nil && r.stream == nil && len(r.sessions) == 0 {
		delete(h.trackers, r.id)
	}
}

// find returns a user's record, creating it if necessary. It returns nil if the table is full.
func (h *table) find(user chat.UserID, now int64) *record {
	rec := h.users[user]
	if rec == nil && len(h.users) < h.cfg.UsersMax {
		rec = &record{user: user, place: -1}
		rec.shown = wire.StateOffline
		if until := h.since(user) + int64(unknownFor); now < until {
			rec.shown, rec.hold = wire.StateUnknown, until
		}
		h.users[user] = rec
	}
	return rec
}

// up records a new session, or a change in a session's state.
func (h *table) up(r *reporter, it *Item, now int64) {
	rec := h.find(it.User, now)
	if rec == nil {
		return
	}
	rec.met = true
	rec.devices = slices.DeleteFunc(rec.devices, func(d device) bool { return d.tracker == nil || d.tracker == r && d.session == it.Session })
	if len(rec.devices) >= devicesMax {
		old := rec.devices[0]
		delete(old.tracker.sessions, old.session)
		rec.devices = slices.Delete(rec.devices, 0, 1)
	}
	rec.devices = append(rec.devices, device{tracker: r, session: it.Session, name: it.Device, idle: it.State == wire.StateIdle})
	r.sessions[it.Session] = rec
	delete(r.sessionsBefore, it.Session)
	if rec.save == 0 {
		rec.save = now + int64(saveSeen)
	}
	h.step(rec, now)
}

// down handles a tracker's report that a session has ended.
func (h *table) down(r *reporter, it *Item, rec *record, now int64) {
	seen := h.minute(it.Quiet)
	if it.State == wire.StateInvisible && rec.shown <= wire.StateOffline {
		seen = 0 // a device connects before it can go invisible; "last seen" must not reveal that
	}
	h.end(r, it.Session, rec, now+int64(it.Left), seen)
	if hides(it.State) {
		rec.withdraw(now)
	}
	h.step(rec, now)
}

// end sets when a session expires, and advances the user's last-seen time to `minute`, which is in minutes since the Unix epoch.
func (h *table) end(r *reporter, session uint64, rec *record, until int64, minute uint64) {
	for i := range rec.devices {
		if d := &rec.devices[i]; d.tracker == r && d.session == session {
			d.until = until
			rec.lastSeen = max(rec.lastSeen, minute)
		}
	}
}

// minute returns the current time minus the duration `ago`, in minutes since the Unix epoch.
func (h *table) minute(ago time.Duration) uint64 {
	return uint64(max(h.deps.Clock.Now().Add(-ago).Unix()/60, 0))
}

// watch records that a tracker watches a user. The tracker also sends the state that it currently shows for the user. A new Raft leader
// accepts that state if no tracker has reported the user's sessions yet.
func (h *table) watch(r *reporter, it *Item, f *Facts, now int64) {
	rec := h.find(it.User, now)
	if rec == nil {
		return
	}
	if f != nil {
		changed := rec.known && rec.reach != f.Reach
		rec.known, rec.reach, rec.pause, rec.lastSeen = true, f.Reach, f.Pause, max(rec.lastSeen, f.Seen)
		if changed {
			h.tell(rec)
		}
	}
	if it.State > wire.StateOffline && !rec.met && now < h.since(it.User)+int64(h.cfg.Limit) && it.State > rec.shown {
		rec.devices = []device{{until: now + int64(h.cfg.Limit), idle: it.State == wire.StateIdle}}
		rec.shown, rec.rising = it.State, 0
		h.tell(rec)
	}
	if it.Session != 0 {
		for _, w := range rec.watchers {
			again := h.item(rec)
			again.Session = it.Session
			w.stream.Put(again)
		}
	}
	if !slices.Contains(rec.watchers, r) {
		rec.watchers = append(rec.watchers, r)
	}
	r.watched[it.User] = rec
	delete(r.watchedBefore, it.User)
	// If the tracker has no state for the user yet, it needs the user's visibility setting, even while the state is unknown.
	if !h.step(rec, now) && (rec.shown != wire.StateUnknown || it.State == wire.StateUnknown) {
		r.stream.Put(h.item(rec))
	}
}

func (h *table) unwatch(r *reporter, rec *record, now int64) {
	rec.watchers = slices.DeleteFunc(rec.watchers, func(w *reporter) bool { return w == r })
	h.step(rec, now)
}

func (h *table) item(rec *record) Item {
	it := Item{Kind: Tell, Group: h.group, User: rec.user, State: rec.shown, Reach: rec.reach, Paused: rec.paused}
	switch {
	case rec.reach == Nobody:
		it.State, it.Paused = wire.StateUnknown, false
	case rec.shown == wire.StateOffline:
		it.Seen = rec.lastSeen
	}
	return it
}

// tell sends a user's visible state to all trackers that watch the user.
func (h *table) tell(rec *record) {
	for _, r := range rec.watchers {
		r.stream.Put(h.item(rec))
	}
}

// step applies the changes to a user's presence state that are due, and schedules the next time to check for changes.
func (h *table) step(rec *record, now int64) (told bool) {
	for _, d := range rec.devices {
		if d.until != 0 && d.until <= now && d.tracker != nil {
			delete(d.tracker.sessions, d.session)
			h.forget(d.tracker)
		}
	}
	told, next := rec.step(now)
	toggled, pauseDue := rec.stepPause(now, h.deps.Clock)
	// A new owner must not replace the state that watchers show with "unknown". Its first state follows soon.
	told, next = told || toggled && rec.shown != wire.StateUnknown, earlier(next, pauseDue)
	if told {
		h.tell(rec)
	}
	switch {
	case len(rec.devices) > 0 && rec.met:
		if rec.save <= now {
			rec.lastSeen = max(rec.lastSeen, h.minute(h.cfg.Limit))
			h.note(rec)
			rec.save = now + int64(saveSeen)
		}
		next = earlier(next, rec.save)
	case len(rec.devices) == 0:
		h.note(rec)
		rec.save = 0
		last := rec.told[len(rec.told)-1]
		if len(rec.watchers) == 0 && next == 0 {
			if last == 0 || last+int64(changesIn) <= now {
				delete(h.users, rec.user)
			} else {
				next = last + int64(changesIn)
			}
		}
	}
	h.due.plan(rec, next)
	return told
}

// note queues a user's last-seen time for writing, if a tracker has reported a newer one.
func (h *table) note(rec *record) {
	if rec.met && rec.lastSeen > rec.saved {
		rec.saved = rec.lastSeen
		h.seen[rec.user] = rec.lastSeen
	}
}

// run applies all scheduled presence changes that are due for the users in the table.
func (h *table) run(now int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for len(h.due) > 0 && h.due[0].at <= now {
		h.step(h.due[0], now)
	}
}
