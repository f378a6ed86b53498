package api

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const testSecret = "a secret for tests only, of 32 bytes and more"

// log is a backend of one replica: the real machine on rows in memory.
type log struct {
	shards *shard.Map

	mu    sync.Mutex // guards all below
	log   fsmtest.Log
	rows  *fsmtest.Store
	late  *fsmtest.Store // what reads see that are not linearizable; nil for rows
	tails map[chat.ConvID]map[*tail]bool
	busy  int   // so many reads find too many others
	err   error // what the next calls answer, nil for the truth
	hold  bool  // proposals get no answer
	held  []func(fsm.Result, error)
}

func newLog(tb testing.TB) *log {
	tb.Helper()
	rows := fsmtest.NewStore()
	l := &log{shards: sessiontest.Map(tb), rows: rows, log: fsmtest.Log{Machine: fsm.New(1, conv.New()), Store: rows}, tails: map[chat.ConvID]map[*tail]bool{}}
	l.log.Must(tb, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.LevelMax})
	return l
}

func (l *log) Level() fsm.Level {
	l.mu.Lock()
	defer l.mu.Unlock()
	level, _ := l.log.Machine.Level(l.rows)
	return level
}

func (l *log) Propose(id chat.ConvID, b []byte, _ time.Time, done func(fsm.Result, error)) {
	cmd, err := conv.Decode(b)
	if err != nil {
		done(fsm.Result{}, err)
		return
	}
	l.mu.Lock()
	if l.hold {
		l.held = append(l.held, done)
		l.mu.Unlock()
		return
	}
	if err = l.err; err != nil {
		l.mu.Unlock()
		done(fsm.Result{}, err)
		return
	}
	res, err := l.log.Apply(fsmtest.Epoch, cmd)
	var moved []func()
	for t := range l.tails[id] {
		moved = append(moved, t.moved)
	}
	l.mu.Unlock()
	if err != nil {
		done(fsm.Result{}, err)
		return
	}
	done(res[0], nil)
	for _, m := range moved {
		m()
	}
}

func (l *log) Read(_ context.Context, req []byte) ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return nil, l.err
	}
	if l.busy > 0 {
		l.busy--
		return nil, chat.E("read", chat.Busy, "too many", nil)
	}
	h, _, err := fsm.CutReadHeader(req)
	if err == nil && l.late != nil && h.Level != wire.Linearizable {
		return reads.Answer(nil, l.late, 1, req)
	}
	return reads.Answer(nil, l.rows, 1, req)
}

func (l *log) ReadEach(_ context.Context, parts []router.GroupRead, _ time.Duration) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return sessiontest.AnswerEach(l.rows, l.log.Index, parts)
}

func (l *log) Map() *shard.Map { return l.shards }

// follow never notifies, as for a user who has no conversations.
func (l *log) follow(chat.UserID, fanout.ListSubscription) (stop func()) { return func() {} }

// tail tells of new entries; what they are is read.
type tail struct {
	l     *log
	id    chat.ConvID
	moved func()
}

func (*tail) SetHead(chat.Seq) {}

func (l *log) open(id chat.ConvID, moved func()) Tail {
	t := &tail{l: l, id: id, moved: moved}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.tails[id] == nil {
		l.tails[id] = map[*tail]bool{}
	}
	l.tails[id][t] = true
	return t
}

func (t *tail) HeadFor(_, _ chat.Seq, _ chat.UserID) chat.Seq {
	t.l.mu.Lock()
	defer t.l.mu.Unlock()
	page, _ := reads.ReadPage(t.l.rows, 1, reads.Query{Conv: t.id, All: true, Limit: 1})
	return page.Head
}

func (t *tail) Close() {
	t.l.mu.Lock()
	defer t.l.mu.Unlock()
	delete(t.l.tails[t.id], t)
}

// lag makes reads that are not linearizable stay as they are now.
func (l *log) lag() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.late = l.rows.Clone()
}

func (l *log) watchers(id chat.ConvID) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.tails[id])
}

// proposals counts those that are held.
func (l *log) proposals() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.held)
}

// release answers what is held with err.
func (l *log) release(err error) {
	l.mu.Lock()
	held := l.held
	l.held, l.hold = nil, false
	l.mu.Unlock()
	for _, done := range held {
		done(fsm.Result{}, err)
	}
}

func (l *log) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.err = err
}

// newServer makes a server over a log of its own.
func newServer(t *testing.T, edit func(*Config)) (*Server, *log, func(user string) string) {
	t.Helper()
	scheme, err := auth.NewHS256([]byte(testSecret), "")
	if err != nil {
		t.Fatal(err)
	}
	cfg := DefaultConfig()
	if edit != nil {
		edit(&cfg)
	}
	l := newLog(t)
	rules, err := origin.ParseRules([]string{"https://app.example.org", "capacitor://localhost"})
	if err != nil {
		t.Fatal(err)
	}
	s, err := New(cfg, Deps{
		Backend: l, Marks: writes.NewMarks(l), Follow: l.follow, Sender: writes.NewSender(writes.SenderDeps{Backend: l}),
		Tails:    l.open,
		Verifier: auth.NewVerifier(scheme, time.Now, nil), Now: time.Now,
		Origins: origin.NewGuard(rules, false, slog.New(slog.DiscardHandler)),
		Logger:  slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	return s, l, func(user string) string {
		token, err := scheme.Mint(auth.Principal{User: chat.UserID(user)}, time.Now(), time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
}

func (*log) Handovers(_, _ uint64) ([]router.Handover, bool) { return nil, true }

func (*log) RoundTrip() *rtt.Estimate { return nil }

func (*log) Clock() *clustertime.Clock { return nil }
