package jobs

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const (
	newsPause   = time.Second      // between two passes, which take what has moved meanwhile together
	newsShare   = 10               // the reciprocal of the part of one processor that they may take: appends come first
	newsRetry   = 5 * time.Second  // after users were not reached
	newsAge     = 24 * time.Hour   // older messages are no news
	countEvery  = 5 * time.Second  // whether anybody has a push target
	cursorEvery = 10 * time.Second // when somebody was to be told; else it may be repeated
	cursorIdle  = 10 * time.Minute

	movedMax   = 100_000 // conversations of a group that wait; beyond, all are looked at
	headsMax   = 5000    // of one look for those that have moved
	readAtOnce = 1000    // conversations in one view
	reachedMax = 1 << 20 // users of whom is remembered whether they have a target
)

// ReachedFor is how long it is remembered that a user has no push target. Who sets one is looked
// after by his home until then.
const ReachedFor = 10 * time.Second

// NewsDeps is what [News] needs of the node.
type NewsDeps struct {
	Level      func() fsm.Level
	Led        func() []shard.GroupID
	View       func(g shard.GroupID) (NewsView, error)
	GroupOf    func(u chat.UserID) shard.GroupID
	Targets    func(ctx context.Context) (uint64, error)                           // push targets of all users
	Reached    func(ctx context.Context, users []chat.UserID) ([]bool, error)      // who has one; all are of one group
	Tell       func(ctx context.Context, d user.Due) error                         // proposes it to the users' group
	SaveCursor func(ctx context.Context, g shard.GroupID, c user.PushCursor) error // proposes it to a group that is led here
	Logger     *slog.Logger
}

// NewsView is a view of a group that knows the index of what it shows.
type NewsView interface {
	View
	Index() uint64
}

// News finds who has not read the newest messages of the conversations that this node leads, and
// has it noted in the groups of these users, for them to be told.
type News struct {
	deps   NewsDeps
	wake   chan struct{}
	wanted atomic.Bool // somebody has a push target

	mu    sync.Mutex // guards moved
	moved map[shard.GroupID]*moved

	// Of the goroutine that runs.
	reached  map[chat.UserID]bool // who has a target
	since    time.Time            // the oldest of these
	took     time.Duration        // of the last pass: reading, and not waiting for others
	counted  bool                 // wanted is of late
	progress map[shard.GroupID]*progress
}

// moved are the conversations of a group with new entries, and at which index of its log.
type moved struct {
	convs map[chat.ConvID]uint64
	all   bool   // look for what has moved since the cursor
	from  uint64 // but only in a view that has this entry
}

// progress is how far the news of a group were told.
type progress struct {
	looking bool   // for what has moved since the cursor
	place   []byte // where to go on with that
	cursor  uint64 // as it was saved
	saved   time.Time
	told    bool // somebody was to be told since then
	numbers map[chat.ConvID]chat.MsgNo
}

// NewNews makes the duty; [News.Run] does it.
func NewNews(deps NewsDeps) *News {
	return &News{
		deps: deps, wake: make(chan struct{}, 1), moved: make(map[shard.GroupID]*moved),
		reached: make(map[chat.UserID]bool), progress: make(map[shard.GroupID]*progress),
	}
}

// Moved tells of a conversation with new entries. It does not block. A nil News does nothing.
func (n *News) Moved(g shard.GroupID, index uint64, id chat.ConvID) {
	if n == nil || !n.wanted.Load() {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	m := n.of(g)
	if len(m.convs) >= movedMax {
		m.all = true
		return
	}
	m.convs[id] = index
	n.nudge()
}

// Leads says that this node leads a group from now on.
func (n *News) Leads(g shard.GroupID) {
	if n == nil {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.of(g).all = true
	n.nudge()
}

// Gained says that a group gets slots by an entry of its log, which no view may show yet. Their conversations count as
// having moved there: the old group may not have told of their last messages. It does not block.
func (n *News) Gained(g shard.GroupID, index uint64) {
	if n == nil {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	m := n.of(g)
	m.all, m.from = true, index
	n.nudge()
}

func (n *News) of(g shard.GroupID) *moved {
	m := n.moved[g]
	if m == nil {
		m = &moved{convs: make(map[chat.ConvID]uint64)}
		n.moved[g] = m
	}
	return m
}

func (n *News) nudge() {
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

// Run works until ctx ends.
func (n *News) Run(ctx context.Context) {
	count := time.NewTicker(countEvery)
	defer count.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.wake:
		case <-count.C:
			n.counted = false
		}
		pause := newsPause
		if n.somebody(ctx) && !n.pass(ctx) {
			pause = newsRetry
		}
		if !mono.Sleep(ctx, max(pause, (newsShare-1)*n.took)) {
			return
		}
	}
}

// somebody reports whether there are push targets at all.
func (n *News) somebody(ctx context.Context) bool {
	if n.deps.Level() < fsm.Level2 {
		return false
	}
	if n.counted {
		return n.wanted.Load()
	}
	targets, err := n.deps.Targets(ctx)
	if err != nil {
		n.nudge()
		return false // it is asked again before anything is lost
	}
	n.counted = true
	n.wanted.Store(targets > 0)
	if targets == 0 { // who sets the first one is looked after by his home
		n.mu.Lock()
		clear(n.moved)
		n.mu.Unlock()
		clear(n.progress)
	}
	return targets > 0
}

// pass tells what has moved in all groups, and reports whether all could be told.
func (n *News) pass(ctx context.Context) bool {
	if time.Since(n.since) > ReachedFor || len(n.reached) > reachedMax {
		clear(n.reached)
		n.since = time.Now()
	}
	led := make(map[shard.GroupID]bool)
	ok := true
	n.took = 0
	for _, g := range n.deps.Led() {
		led[g] = true
		if g == shard.Meta {
			continue
		}
		if err := n.group(ctx, g); err != nil {
			n.deps.Logger.Debug("failed to queue push notifications for new messages; will retry", "group", g, "err", err)
			ok = false
		}
	}
	maps.DeleteFunc(n.progress, func(g shard.GroupID, _ *progress) bool { return !led[g] })
	n.mu.Lock()
	maps.DeleteFunc(n.moved, func(g shard.GroupID, _ *moved) bool { return !led[g] })
	n.mu.Unlock()
	return ok
}

// group tells what has moved in one group, and has what fails tried again. It holds no view while it waits for other
// groups: old state stays on disk for as long as a view is open.
func (n *News) group(ctx context.Context, g shard.GroupID) (err error) {
	began := time.Now()
	p, convs, index, err := n.take(g)
	n.took += time.Since(began)
	if err != nil {
		return err
	}
	for ids := range slices.Chunk(slices.Collect(maps.Keys(convs)), readAtOnce) {
		failed, one := n.some(ctx, g, p, ids, convs)
		for id := range failed {
			delete(p.numbers, id)
			n.Moved(g, convs[id], id)
		}
		err = cmp.Or(err, one)
	}
	if err == nil {
		err = n.save(ctx, g, p, index)
	}
	return err
}

// some tells of some conversations, and gives those of which some users were not told.
func (n *News) some(ctx context.Context, g shard.GroupID, p *progress, ids []chat.ConvID, convs map[chat.ConvID]uint64) (map[chat.ConvID]bool, error) {
	b := batch{deps: &n.deps, reached: n.reached, news: make(map[shard.GroupID][]user.News)}
	began := time.Now()
	err := n.read(g, p, ids, convs, &b)
	n.took += time.Since(began)
	if err != nil {
		failed := make(map[chat.ConvID]bool)
		for _, id := range ids {
			failed[id] = true
		}
		return failed, err
	}
	failed, err := b.tell(ctx)
	p.told = p.told || b.told
	return failed, err
}

// read gathers who has not read the newest messages.
func (n *News) read(g shard.GroupID, p *progress, ids []chat.ConvID, convs map[chat.ConvID]uint64, b *batch) error {
	v, err := n.deps.View(g)
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	nowMS := time.Now().UnixMilli()
	for _, id := range ids {
		if convs[id] > v.Index() {
			n.Moved(g, convs[id], id)
			continue
		}
		a, err := reads.ReadAbsent(v, uint32(g), id, nowMS, b.wants)
		if chat.CodeOf(err) == chat.NotFound {
			continue // its slot has gone to another group, which tells of it
		}
		if err != nil {
			return err
		}
		if p.numbers[id] == a.MsgNo {
			continue // the newest entry is no message
		}
		p.numbers[id] = a.MsgNo
		b.add(id, a)
	}
	return nil
}

// take gives what has moved in a group, with some of what may have moved before this node led it. All that was
// appended up to the index is in it, or was told.
func (n *News) take(g shard.GroupID) (p *progress, convs map[chat.ConvID]uint64, index uint64, err error) {
	v, err := n.deps.View(g) // before the list
	if err != nil {
		return nil, nil, 0, err
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	p = n.progress[g]
	if p == nil {
		p = &progress{numbers: make(map[chat.ConvID]chat.MsgNo)}
		n.progress[g] = p
	}
	if len(p.numbers) > movedMax {
		clear(p.numbers)
	}
	n.mu.Lock()
	m := n.of(g)
	convs = m.convs
	m.convs = make(map[chat.ConvID]uint64)
	if m.all && v.Index() < m.from {
		n.nudge()
	} else if m.all {
		m.all, p.looking, p.place = false, true, nil
	}
	n.mu.Unlock()
	if !p.looking {
		return p, convs, v.Index(), nil
	}
	cursor, err := user.ReadPushCursor(v, uint32(g))
	if err == nil {
		var before []chat.ConvID
		before, p.place, err = reads.ReadMoved(v, uint32(g), p.place, cursor, time.Now().Add(-newsAge).UnixMilli(), headsMax)
		for _, id := range before {
			convs[id] = max(convs[id], 1)
		}
	}
	if err != nil {
		n.Leads(g)
		return p, nil, 0, err
	}
	p.cursor, p.looking = max(p.cursor, cursor), p.place != nil
	if p.looking {
		n.nudge()
	}
	return p, convs, v.Index(), nil
}

// save notes in the group's log, now and then, that all was told up to an index.
func (n *News) save(ctx context.Context, g shard.GroupID, p *progress, index uint64) error {
	every := cursorIdle
	if p.told {
		every = cursorEvery
	}
	if p.looking || index <= p.cursor || time.Since(p.saved) < every {
		return nil
	}
	if err := n.deps.SaveCursor(ctx, g, user.PushCursor{Index: index}); err != nil {
		return err
	}
	p.cursor, p.saved, p.told = index, time.Now(), false
	return nil
}
