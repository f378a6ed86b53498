package peer

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard"
)

// feedLink is the feed of one other node. Attachments made while there is no
// stream wait for the next one; when opening it fails, or a stream ends, all
// are lost and say so.
type feedLink struct {
	p    *Pool
	node shard.NodeID
	cc   *grpc.ClientConn
	wire *wireHolder

	mu     sync.Mutex // guards all below; held while an attachment is put into out: streams see all
	subs   map[chat.ConvID][]sub
	last   uint64  // number of the newest attachment
	over   bool    // there will be no other stream
	out    *outbox // of the present stream, nil for none
	cancel context.CancelFunc

	pinged   atomic.Int64
	presence atomic.Bool // it has told about presence, and relies on what comes back
}

// sub is one attachment. What the other side says of a conversation bears the number
// of the attachment that it has come to: a later one may be on its way to it, behind
// the end of that one.
type sub struct {
	r        fanout.Receiver
	attached func() // nil once called
	number   uint64
}

// meant reports whether an answer to the attachment of that number is about s; 0 comes
// from a node of a version that does not number its answers.
func (s *sub) meant(number uint64) bool { return number == 0 || s.number <= number }

var _ fanout.Feed = (*feedLink)(nil)

func newFeedLink(p *Pool, node shard.NodeID, cc *grpc.ClientConn, wire *wireHolder) *feedLink {
	return &feedLink{p: p, node: node, cc: cc, wire: wire, subs: make(map[chat.ConvID][]sub)}
}

// Attach implements fanout.Feed.
func (f *feedLink) Attach(c chat.ConvID, r fanout.Receiver, attached func()) {
	f.mu.Lock()
	if len(f.subs) >= f.p.cfg.AttachMax || f.over {
		f.mu.Unlock()
		r.Lost(c)
		return
	}
	f.last++
	f.subs[c] = append(without(f.subs[c], r), sub{r, attached, f.last})
	ok := f.out == nil || f.out.put(kindAttach, f.last, nil, []byte(c))
	if !ok {
		f.forget(c, r)
	}
	f.mu.Unlock()
	if !ok {
		r.Lost(c)
	}
}

// Detach implements fanout.Feed.
func (f *feedLink) Detach(c chat.ConvID, r fanout.Receiver) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, ok := f.subs[c]; !ok {
		return
	}
	f.forget(c, r)
	if f.subs[c] == nil && f.out != nil && !f.out.put(kindDetach, 0, nil, []byte(c)) {
		f.cancel() // a stream that does not even take this is past use
	}
}

// follow passes on who follows a feed.
func (f *feedLink) follow(user chat.UserID, interest fanout.Interest) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.out == nil {
		return
	}
	if !f.out.insist(kindFollow, uint64(interest), nil, []byte(user)) {
		f.cancel() // a stream that does not even take this is past use
	}
}

// tellReport sends the newest report. What does not fit is left out: another one comes soon.
func (f *feedLink) tellReport() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if report := f.p.report.Load(); report != nil && f.out != nil {
		f.out.put(kindReport, 0, nil, *report)
	}
}

func (f *feedLink) forget(c chat.ConvID, r fanout.Receiver) {
	if f.subs[c] = without(f.subs[c], r); len(f.subs[c]) == 0 {
		delete(f.subs, c)
	}
}

// without copies subs but for r: receivers hold on to the old slice.
func without(subs []sub, r fanout.Receiver) []sub {
	return slices.DeleteFunc(slices.Clone(subs), func(s sub) bool { return s.r == r })
}

// stream serves one stream until it ends, and reports whether the other node ever answered.
func (f *feedLink) stream(ctx context.Context) (worked bool) {
	defer f.lose(false)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	st, err := f.cc.NewStream(f.p.outgoing(ctx, f.node), streamOf(), methodFeed)
	if err != nil {
		return false
	}
	way := f.use(cancel)
	f.p.exchange(st, way.out, func() {
		worked = true
		f.begin(way)
	}, func(b []byte) error { return f.receive(way, b) })
	if f.p.deps.Presence != nil {
		f.p.deps.Presence().Unlinked(f.node, way)
	}
	return worked
}

// use gives a new stream its outbox, with the attachments that were waiting for it.
func (f *feedLink) use(cancel context.CancelFunc) *presenceOwners {
	out := &outbox{}
	out.init(&f.p.pool, f.p.cfg.FramesMax, f.p.cfg.FeedBytesMax)
	f.pinged.Store(0)
	f.mu.Lock()
	f.out, f.cancel = out, cancel
	for c := range f.subs {
		if !out.put(kindAttach, f.last, nil, []byte(c)) {
			cancel()
			break
		}
	}
	f.mu.Unlock()
	return &presenceOwners{feed: f, out: out, cancel: cancel}
}

// begin tells a node that has just been reached what this one wants to hear of, as far as it
// knows such things.
func (f *feedLink) begin(way *presenceOwners) {
	if f.p.deps.Follows != nil {
		for u, interest := range f.p.deps.Follows().Users(f.node) {
			f.follow(u, interest)
		}
	}
	if f.p.deps.Presence != nil {
		f.p.deps.Presence().Linked(f.node, way)
	}
	f.tellReport()
}

// lose ends every attachment and says so; last takes no other from then on.
func (f *feedLink) lose(last bool) {
	f.mu.Lock()
	f.over = f.over || last
	lost := f.subs
	f.subs, f.out = make(map[chat.ConvID][]sub), nil
	f.mu.Unlock()
	for c, subs := range lost {
		for _, s := range subs {
			s.r.Lost(c)
		}
	}
}

func (f *feedLink) tick(cfg *Config, now time.Time, nth uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.out == nil {
		return
	}
	if f.wire.receiving() {
		f.pinged.Store(0)
	}
	if nth%cfg.idlePings(len(f.subs) > 0 || f.presence.Load()) == 0 && f.out.insist(kindPing, f.out.pingID(), nil, nil) {
		f.pinged.CompareAndSwap(0, mono.Of(now))
	}
	if first := f.pinged.Load(); first != 0 && mono.Of(now)-first > int64(cfg.BreakAfter) {
		f.cancel()
		f.wire.snap()
	}
}

func (f *feedLink) receive(way *presenceOwners, b []byte) error {
	f.pinged.Store(0)
	way.out.received(b)
	return eachItem(b, func(it item) error {
		if !isPresence(it.kind) || f.p.deps.Presence == nil {
			return f.handle(it)
		}
		told, err := readPresence(it)
		if err == nil {
			f.p.deps.Presence().Receive(way, told)
		}
		return err
	})
}

func (f *feedLink) handle(it item) error {
	switch it.kind {
	case kindPong:
		return nil
	case kindEntry:
		e, rest, err := rows.DecodeEntry(string(it.body))
		if err != nil || rest != "" {
			return errFrame
		}
		for _, s := range f.receivers(e.Conv) {
			s.r.Deliver(&e)
		}
		return nil
	case kindTyping:
		return readTyping(it.body, func(c chat.ConvID, user chat.UserID) {
			for _, s := range f.receivers(c) {
				if t, ok := s.r.(fanout.TypingReceiver); ok {
					t.Typing(c, user)
				}
			}
		})
	case kindMoved:
		f.p.deps.Follows().FeedMoved(chat.UserID(it.body), shard.GroupID(it.id), nil)
		return nil
	case kindUpdate:
		user, update, err := readUpdate(it.body)
		if err == nil {
			f.p.deps.Follows().FeedMoved(user, shard.GroupID(it.id), update)
		}
		return err
	case kindMarks:
		return f.marked(it.body)
	}
	c := chat.ConvID(it.body)
	if !chat.ValidConvID(c) {
		return errFrame
	}
	switch it.kind {
	case kindAttached:
		f.began(c, it.id)
	case kindGap:
		for _, s := range f.receivers(c) {
			s.r.Gap(c)
		}
	case kindLost:
		f.ended(c, it.id)
	default:
		return errFrame
	}
	return nil
}

func (f *feedLink) marked(body []byte) error {
	id, rest, err := cutStr8(body)
	if err != nil {
		return err
	}
	list, err := reads.DecodeMarks(rest)
	if err != nil {
		return errFrame
	}
	for _, s := range f.receivers(chat.ConvID(id)) {
		s.r.Marked(chat.ConvID(id), list)
	}
	return nil
}

func (f *feedLink) receivers(c chat.ConvID) []sub {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.subs[c]
}

// began tells those who have not been told that deliveries have begun.
func (f *feedLink) began(c chat.ConvID, number uint64) {
	f.mu.Lock()
	subs := slices.Clone(f.subs[c])
	var due []func()
	for i := range subs {
		if s := &subs[i]; s.attached != nil && s.meant(number) {
			due = append(due, s.attached)
			s.attached = nil
		}
	}
	if due != nil {
		f.subs[c] = subs
	}
	f.mu.Unlock()
	for _, attached := range due {
		attached()
	}
}

// ended tells those whose attachment the other side has ended.
func (f *feedLink) ended(c chat.ConvID, number uint64) {
	f.mu.Lock()
	var lost, kept []sub
	for _, s := range f.subs[c] {
		if s.meant(number) {
			lost = append(lost, s)
		} else {
			kept = append(kept, s)
		}
	}
	f.subs[c] = kept
	if kept == nil {
		delete(f.subs, c)
	}
	f.mu.Unlock()
	for _, s := range lost {
		s.r.Lost(c)
	}
}
