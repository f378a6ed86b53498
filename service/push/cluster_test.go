package push

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// testCluster is a one-node cluster in virtual time. It also plays the push service that receives the notifications.
type testCluster struct {
	*testing.T
	m       *shard.Map
	mu      sync.Mutex // guards all that follows
	logs    map[shard.GroupID]*fsmtest.Log
	ids     uint64
	active  map[chat.UserID][]chat.DeviceID
	failing map[shard.GroupID]bool // takes no commands

	service   *Service
	notices   *Service // nil unless mail is set
	mail      *EmailDeps
	hideText  bool
	log       strings.Builder // warnings
	users     *usersearch.Directory
	stop      func()
	perSecond int
	change    func(*Deps) // applied by start; may be nil

	sweepDelay atomic.Int64 // nanoseconds that each command of the sweeper takes

	clockOff atomic.Int64 // milliseconds that are added to the time of commands

	down, gone bool                                    // what the service answers
	answers    func(t *Target, id chat.ConvID) Outcome // where it depends
	receiver   func(body []byte) Outcome               // if set, it can fail a webhook request
	closed     chat.ConvID                             // nobody can read it
	silent     shard.GroupID                           // if set, this Raft group does not respond to ReadEach
	traffic    traffic
	records    int // commands that record pending notifications
	rounds     int // calls of Read and ReadEach
	tries      int
	told       map[string][]chat.Seq // by user and conversation
	badges     map[chat.UserID]uint64
	followers  map[*func()]struct{}
	posted     map[chat.ConvID][]chat.Seq // to hooks
	payloads   []string                   // the texts of notices and the bodies of webhook requests
}

func newTestCluster(t *testing.T) *testCluster {
	t.Helper()
	const groups = 2
	all := []shard.Group{{ID: 0, Epoch: 1}, {ID: 1, Epoch: 1}, {ID: 2, Epoch: 1}}
	m, err := shard.New(shard.Map{Cluster: "c", Epoch: 1, Level: uint32(fsm.LevelMax), Groups: all}, shard.Spread(groups))
	if err != nil {
		t.Fatal(err)
	}
	w := &testCluster{
		answers:   func(*Target, chat.ConvID) Outcome { return Outcome{} },
		perSecond: 100, users: usersearch.NewDirectory(),
		T: t, m: m, logs: map[shard.GroupID]*fsmtest.Log{}, active: map[chat.UserID][]chat.DeviceID{}, failing: map[shard.GroupID]bool{},
		told: map[string][]chat.Seq{}, badges: map[chat.UserID]uint64{}, followers: map[*func()]struct{}{}, posted: map[chat.ConvID][]chat.Seq{},
	}
	for g := range shard.GroupID(groups) + 1 {
		if g != shard.Meta {
			w.logs[g] = &fsmtest.Log{Machine: fsm.New(uint32(g), conv.New(), user.New().Watch(w.users.Watcher(g))), Store: fsmtest.NewStore()}
			w.logs[g].Must(t, time.Now().UnixMilli(), fsm.RaiseLevel{To: fsm.LevelMax})
		}
	}
	w.start()
	t.Cleanup(func() { w.stop() })
	return w
}

// start begins to lead all groups, as a node does that knows nothing of before.
func (w *testCluster) start() {
	deps := Deps{
		Led:     func() []shard.GroupID { return []shard.GroupID{0, 1, 2} },
		View:    func(g shard.GroupID) (View, error) { return w.view(g), nil },
		Propose: func(_ context.Context, g shard.GroupID, c fsm.Command) error { return w.do(g, c) },
		Active: func(_ shard.GroupID, u chat.UserID) []chat.DeviceID {
			w.mu.Lock()
			defer w.mu.Unlock()
			return w.active[u]
		},
		Secret: testSecret,
		Router: w, Sender: w, Post: w.post, Follow: w.follow, Logger: slog.New(slog.NewTextHandler(logWriter{w}, &slog.HandlerOptions{Level: slog.LevelWarn})),
	}
	if w.change != nil {
		w.change(&deps)
	}
	service := &Service{worker: newWorker(Config{Preview: true, PerSecond: w.perSecond}, deps, byPush, 64)}
	service.notify = service.worker.notify
	service.scanner = newScanner(w.watched(deps, new(atomic.Int64)), byPush)
	service.scanner.sweeper = newSweeper(w.watched(deps, &w.sweepDelay), byPush)
	w.mu.Lock()
	w.service, w.notices = service, nil
	runNotices := func(ctx context.Context) { WarnWithoutEmail(ctx, deps) }
	if w.mail != nil {
		w.notices = NewEmail(Config{Preview: !w.hideText}, deps, *w.mail)
		runNotices = w.notices.Run
	}
	for g, l := range w.logs {
		l.Machine.SetSink(sink{w, g})
		service.Leads(g)
		w.notices.Leads(g)
	}
	w.mu.Unlock()
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { service.Run(ctx) })
	running.Go(func() { runNotices(ctx) })
	w.stop = func() {
		cancel()
		running.Wait()
	}
}

type logWriter struct{ *testCluster }

func (w logWriter) Write(line []byte) (n int, err error) {
	w.set(func() { n, err = w.log.Write(line) })
	return n, err
}

// watchedRouter is the router of one scanning goroutine.
type watchedRouter struct {
	*testCluster
	views atomic.Int64 // the views that the goroutine has open
	delay *atomic.Int64
}

func (w *testCluster) watched(deps Deps, delay *atomic.Int64) Deps {
	r := &watchedRouter{testCluster: w, delay: delay}
	deps.Router = r
	deps.View = func(g shard.GroupID) (View, error) { r.views.Add(1); return countedView{w.view(g), &r.views}, nil }
	return deps
}

func (r *watchedRouter) ProposeWait(ctx context.Context, key string, cmd []byte) (fsm.Result, error) {
	if n := r.views.Load(); n != 0 {
		r.Errorf("the scanner has %d views open while it waits for another Raft group", n)
	}
	if !mono.Sleep(ctx, time.Duration(r.delay.Load())) {
		return fsm.Result{}, ctx.Err()
	}
	return r.testCluster.ProposeWait(ctx, key, cmd)
}

type sink struct {
	*testCluster
	group shard.GroupID
}

func (sink) Appended(*chat.Entry, fsm.MemberView)              {}
func (sink) MembersChanged(uint64, chat.ConvID, []chat.Change) {}
func (s sink) Due(g uint32, index uint64, u chat.UserID, bulk bool) {
	s.service.Due(g, index, u, bulk)
}

func (s sink) EmailDue(g uint32, index uint64, u chat.UserID, bulk bool) {
	s.notices.Due(g, index, u, bulk)
}

func (s sink) RingDue(u chat.UserID, conv chat.ConvID) { s.service.RingDue(u, conv) }

func (s sink) Moved(index uint64, c chat.ConvID, _ chat.Seq) {
	s.service.Appended(s.group, index, c)
	s.notices.Appended(s.group, index, c)
	s.wakeFollowers()
}

func (s sink) Delivered(chat.ConvID, chat.UserID, chat.Seq, chat.Seq) {}

func (s sink) Marked(uint64, chat.ConvID, chat.UserID, chat.Seq, chat.Seq) { s.wakeFollowers() }

func (s sink) wakeFollowers() {
	for moved := range s.followers {
		(*moved)()
	}
}

func (w *testCluster) follow(_ chat.UserID, moved func()) (stop func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.followers[&moved] = struct{}{}
	moved()
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.followers, &moved)
	}
}

// post takes what comes to a hook.
func (w *testCluster) post(_ context.Context, t *Target, body []byte) Outcome {
	var page struct {
		Conv    chat.ConvID
		Entries []struct{ Seq chat.Seq }
	}
	if err := json.Unmarshal(body, &page); err != nil {
		return Outcome{Result: Rejected, Err: err}
	}
	if w.receiver != nil {
		if o := w.receiver(body); o.Result != Accepted {
			return o
		}
	}
	if o := w.answers(t, page.Conv); o.Result != Accepted {
		return o
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tries++
	if w.down {
		return Outcome{Result: Later, Err: errors.New("the hook is down")}
	}
	w.payloads = append(w.payloads, string(body))
	for _, e := range page.Entries {
		w.posted[page.Conv] = append(w.posted[page.Conv], e.Seq)
	}
	return Outcome{}
}

// snapshot is a view of a group.
type snapshot struct {
	fsm.Reader
	index uint64
}

// countedView is a view that is counted while it is open.
type countedView struct {
	snapshot
	open *atomic.Int64
}

func (v countedView) Close() error {
	v.open.Add(-1)
	return nil
}

func (s snapshot) Index() uint64 { return s.index }
func (snapshot) Close() error    { return nil }

func (w *testCluster) view(g shard.GroupID) snapshot {
	w.mu.Lock()
	defer w.mu.Unlock()
	return snapshot{w.logs[g].Store.(*fsmtest.Store).Clone(), w.logs[g].Index}
}

func (w *testCluster) do(g shard.GroupID, c fsm.Command) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failing[g] {
		return chat.E("propose", chat.Unavailable, "the group has no leader", nil)
	}
	res, err := w.logs[g].Apply(time.Now().UnixMilli()+w.clockOff.Load(), c)
	if err == nil {
		err = res[0].Err("do")
	}
	return err
}

// must applies a command about a key.
func (w *testCluster) must(key string, c fsm.Command) {
	w.Helper()
	if err := w.do(w.m.GroupOfKey(key), c); err != nil {
		w.Fatalf("%T: %v", c, err)
	}
}

func (w *testCluster) id() chat.ClientID {
	w.ids++
	return fsmtest.ID(time.Now().UnixMilli(), w.ids)
}

func (w *testCluster) say(c chat.ConvID, from chat.UserID) {
	w.Helper()
	w.must(string(c), fsmtest.Send(c, from, w.id(), "hello"))
}

func (w *testCluster) create(c chat.ConvID, creator chat.UserID, members ...chat.UserID) {
	w.Helper()
	var list []chat.Change
	for _, u := range members {
		list = append(list, chat.Change{User: u, Role: chat.Writer})
	}
	w.must(string(c), fsmtest.Group(c, creator, w.id(), list...))
}

func (w *testCluster) read(c chat.ConvID, u chat.UserID) {
	w.must(string(c), conv.Marks{Conv: c, Items: []conv.MarkItem{{Conv: c, User: u, Read: 1 << 40}}})
}

func (w *testCluster) subscribe(u chat.UserID, d chat.DeviceID) {
	w.must(string(u), user.SetTarget{User: u, Device: d, Target: fmt.Appendf(nil, `{"kind":"web","endpoint":"https://push.example.org/%s/%s"}`, u, d)})
}

// set changes what the goroutines of the node look at.
func (w *testCluster) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

// wait lets time pass.
func (w *testCluster) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// ProposeWait implements [Router].
func (w *testCluster) ProposeWait(_ context.Context, key string, cmd []byte) (fsm.Result, error) {
	c, err := user.Decode(cmd)
	if err != nil {
		return fsm.Result{}, err
	}
	w.set(func() { w.records++ })
	return fsm.Result{}, w.do(w.m.GroupOfKey(key), c)
}

// Map implements [Reader].
func (w *testCluster) Map() *shard.Map { return w.m }

// Read implements [router.Reader].
func (w *testCluster) Read(_ context.Context, req []byte) ([]byte, error) {
	w.set(func() { w.rounds++ })
	h, _, err := fsm.CutReadHeader(req)
	if err != nil {
		return nil, err
	}
	if w.closed != "" && h.Key == string(w.closed) {
		return nil, chat.E("read", chat.Unavailable, "the group has no leader", nil)
	}
	return w.answer(w.m.GroupOfKey(h.Key), h.Kind, req)
}

func (w *testCluster) answer(g shard.GroupID, kind uint8, req []byte) ([]byte, error) {
	if kind == fsm.QuerySearch {
		return (*search.Index)(nil).Answer(nil, w.view(g), g, req)
	}
	if usersearch.IsRead(req) {
		return w.users.Answer(nil, w.view(g), g, req)
	}
	if IsRead(req) {
		return Answer(nil, w.view(g), g, req)
	}
	if kind == fsm.QueryUser {
		return user.Answer(nil, w.view(g), uint32(g), req)
	}
	return reads.Answer(nil, w.view(g), uint32(g), req)
}

// ReadEach implements [Reader].
func (w *testCluster) ReadEach(_ context.Context, parts []router.GroupRead, _ time.Duration) (err error) {
	w.set(func() { w.rounds++ })
	for i := range parts {
		r, silent := &parts[i], false
		h, _, _ := fsm.CutReadHeader(r.Request)
		w.set(func() { silent = r.Group == w.silent || w.closed != "" && h.Key == string(w.closed) })
		if silent || r.Answered {
			continue
		}
		if r.Answer, err = w.answer(r.Group, r.Request[1], r.Request); err != nil {
			return err
		}
		r.Answered = true
		w.set(func() { w.traffic = traffic{w.traffic.requests + 1, w.traffic.responseBytes + len(r.Answer)} })
	}
	return nil
}

// Send implements [Sender].
func (w *testCluster) Send(_ context.Context, t *Target, n *Notice) Outcome {
	if o := w.answers(t, n.Conv); o.Result != Accepted {
		return o
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tries++
	switch {
	case w.down:
		return Outcome{Result: Later, Err: fmt.Errorf("%s is down", t.Host())}
	case w.gone:
		return Outcome{Result: Gone}
	}
	key := fmt.Sprintf("%s %s", n.User, n.Conv)
	if n.Read {
		key += " retracted"
	}
	w.told[key] = append(w.told[key], n.Seq)
	w.payloads = append(w.payloads, n.Text)
	w.badges[n.User] = n.Badge
	if strings.Contains(n.Title+n.From, "\u202e") {
		w.Errorf("%q of %q turns the line of the notice around", n.From, n.Title)
	}
	return Outcome{}
}

// heard compares what was told with what should have been, and forgets it.
func (w *testCluster) heard(want map[string][]chat.Seq) {
	w.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if diff := cmp.Diff(want, w.told); diff != "" {
		w.Errorf("notices by user and conversation (-want +got):\n%s", diff)
	}
	clear(w.told)
}
