package push

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// TestBreaker: a host that is down for an hour is tried seldom, and others as before. Once it is back it
// takes everything within five minutes.
func TestBreaker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, until := NewBreaker(64, retryMost, slog.New(slog.DiscardHandler)), time.Now().Add(time.Hour)
		tries := map[string]int{}
		send := func(host string) Result {
			return b.Do(host, func() Outcome {
				tries[host]++
				if host == "sick" && time.Now().Before(until) {
					return Outcome{Result: Later, Err: errors.New("not now")}
				}
				return Outcome{}
			}).Result
		}
		for range 3600 {
			if got := send("sick"); got != Later {
				t.Fatalf("a host that is down gave %v", got)
			}
			if got := send("well"); got != Accepted {
				t.Fatalf("another host gave %v", got)
			}
			time.Sleep(time.Second)
		}
		if tries["sick"] > 30 || tries["well"] != 3600 {
			t.Errorf("tries %v", tries)
		}
		time.Sleep(retryMost)
		for range 10 {
			if got := send("sick"); got != Accepted {
				t.Errorf("a host that is back gave %v", got)
			}
		}
	})
}

// TestHostsThatNeverAnswer: some hosts take requests and say nothing. Others get theirs answered at once,
// whether they are known or new.
func TestHostsThatNeverAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const most = 64
		b := NewBreaker(most, retryMost, slog.New(slog.DiscardHandler))
		prompt := func() Outcome { return Outcome{} }
		silent := func() Outcome {
			time.Sleep(10 * time.Second)
			return Outcome{Result: Later, Err: errors.New("no answer")}
		}
		b.Do("known", prompt)
		b.Do("turned", prompt) // and then it falls silent
		for range 1000 {
			for _, host := range []string{"turned", "silent", "mute"} {
				go b.Do(host, silent)
			}
		}
		synctest.Wait()
		for _, host := range []string{"known", "new"} {
			if o := b.Do(host, prompt); o.Result != Accepted {
				t.Errorf("%s: %+v", host, o)
			}
		}
		if b.open < most/promptPart || b.open > most/promptPart+2*most/slowPart {
			t.Errorf("%d requests are under way", b.open)
		}
		for i := range 1000 {
			go b.Do(fmt.Sprint("silent ", i), silent)
		}
		synctest.Wait()
		if o := b.Do("known", prompt); o.Result != Accepted {
			t.Errorf("behind a thousand silent hosts: %+v", o)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		if b.open != 0 || b.slow != 0 {
			t.Errorf("%d requests are left, %d of them slow", b.open, b.slow)
		}
	})
}

func TestCheck(t *testing.T) {
	const point, auth = "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4", "BTBZMqHH6r4Tts7J_aSIgg"
	web := func(change func(*Target)) Target {
		t := Target{Kind: Web, Endpoint: "https://push.example.org/1", Keys: Keys{P256DH: point, Auth: auth}}
		change(&t)
		return t
	}
	for _, c := range []struct {
		name string
		ok   bool
		t    Target
	}{
		{"a browser", true, web(func(*Target) {})},
		{"padded keys", true, web(func(t *Target) { t.Keys.Auth += "==" })},
		{"no TLS", false, web(func(t *Target) { t.Endpoint = "http://push.example.org/1" })},
		{"a password", false, web(func(t *Target) { t.Endpoint = "https://a:b@push.example.org/1" })},
		{"a port alone", false, web(func(t *Target) { t.Endpoint = "https://:443/1" })},
		{"no such port", false, web(func(t *Target) { t.Endpoint = "https://push.example.org:65536/1" })},
		{"no host", false, web(func(t *Target) { t.Endpoint = "https:///1" })},
		{"no point", false, web(func(t *Target) { t.Keys.P256DH = auth })},
		{"no auth", false, web(func(t *Target) { t.Keys.Auth = "" })},
		{"a hook", true, Target{Kind: Hook, Endpoint: "https://bot.example.org", Secret: "0123456789abcdef"}},
		{"a short secret", false, Target{Kind: Hook, Endpoint: "https://bot.example.org", Secret: "short"}},
		{"a locale", true, web(func(t *Target) { t.Locale = "pt-BR" })},
		{"a malformed locale", false, Target{Kind: FCM, Token: "abc:def", Locale: "de, en"}},
		{"an app", true, Target{Kind: FCM, Token: "abc:def"}},
		{"no token", false, Target{Kind: APNS}},
		{"a token with a line", false, Target{Kind: APNS, Token: "a\nb"}},
		{"a pigeon", false, Target{Kind: "pigeon"}},
	} {
		if err := c.t.Check(); (err == nil) != c.ok {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

// TestManyNotes: a new leader finds the one user who is to be told behind many who have been.
func TestManyNotes(t *testing.T) {
	l := fsmtest.Log{Machine: fsm.New(1, user.New()), Store: fsmtest.NewStore()}
	l.Must(t, 1, fsm.RaiseLevel{To: fsm.LevelMax})
	for i := range rowsAtOnce + 1 {
		l.Must(t, 1, user.SetTarget{User: chat.UserID(fmt.Sprint("user", i)), Device: "phone", Target: []byte("{}")})
	}
	users, _, err := user.ReadWaiting(l.Store, 1, nil, 2*rowsAtOnce)
	if err != nil || len(users) != rowsAtOnce+1 {
		t.Fatalf("%d users wait, %v", len(users), err)
	}
	for _, u := range users[:rowsAtOnce] {
		l.Must(t, 1, user.Pushed{User: u.User, News: []user.News{{User: u.User, No: 1}}})
	}
	w := newWorker(Config{PerSecond: 1}, Deps{
		View: func(shard.GroupID) (View, error) { return snapshot{Reader: l.Store}, nil }, Logger: slog.New(slog.DiscardHandler),
	}, byPush, 1)
	for w.rescan(1); len(w.load) > 0 && len(w.tasks) == 0; {
		<-w.load
		w.continueScans()
	}
	if w.tasks[users[rowsAtOnce].User] == nil {
		t.Error("nobody looks further")
	}
}

// TestPerSecond: while news keep coming no more users are looked at than the setting says.
func TestPerSecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var looks atomic.Int64
		w := newWorker(Config{PerSecond: 10}, Deps{View: func(shard.GroupID) (View, error) {
			looks.Add(1)
			return nil, errors.New("the group is led elsewhere")
		}, Led: func() []shard.GroupID { return nil }}, byPush, 4)
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { defer close(done); w.run(ctx, w.notify) }()
		for i := range 5000 {
			w.due(1, 0, chat.UserID(fmt.Sprint("user", i)), i%2 == 0)
			time.Sleep(time.Millisecond)
		}
		cancel()
		<-done
		if n := looks.Load(); n < 18 || n > 22 {
			t.Errorf("%d users in two seconds, want 20", n)
		}
	})
}

func TestDueTasksStartTogetherWithinTheRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorker(Config{PerSecond: 1000}, Deps{}, byPush, 256)
		for i := range 2000 {
			w.due(1, 0, chat.UserID(fmt.Sprint("user", i)), false)
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var started atomic.Int64
		time.Sleep(readTime)
		go w.run(ctx, func(context.Context, *task) time.Duration { started.Add(1); return 0 })
		synctest.Wait()
		first := started.Load()
		time.Sleep(time.Second - time.Millisecond)
		if all := started.Load(); first != 20 || all != 1000 {
			t.Errorf("%d tasks started at once and %d within a second, want 20 and 1000", first, all)
		}
	})
}

func TestFewDueTasksStartInSmallBursts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorker(Config{PerSecond: 1000}, Deps{}, byPush, 256)
		for i := range 30 {
			w.due(1, 0, chat.UserID(fmt.Sprint("user", i)), false)
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var started atomic.Int64
		time.Sleep(readTime)
		go w.run(ctx, func(context.Context, *task) time.Duration { started.Add(1); return 0 })
		for i, want := range []int64{10, 16, 22, 28, 30} {
			synctest.Wait()
			if got := started.Load(); got != want {
				t.Errorf("%d tasks have started after %d pauses, want %d", got, i, want)
			}
			time.Sleep(burstPause)
		}
	})
}

// oneGroup reads a cluster that has one group.
type oneGroup struct {
	Reader
	*fsmtest.Log
}

func (g oneGroup) Map() *shard.Map {
	m, _ := shard.New(shard.Map{Cluster: "test", Groups: []shard.Group{{ID: 0}, {ID: 1}}}, shard.Spread(1)) // it is valid
	return m
}

func (g oneGroup) ReadEach(_ context.Context, parts []router.GroupRead, _ time.Duration) (err error) {
	for i := range parts {
		parts[i].Answered = true
		if parts[i].Answer, err = reads.Answer(nil, feedView{g.Store, g.Index}, 1, parts[i].Request); err != nil {
			return err
		}
	}
	return nil
}

type feedView struct {
	fsm.Reader
	index uint64
}

func (v feedView) Index() uint64 { return v.index }

// TestManyConversations: a hook gets the entries of all conversations that have changed, however many.
func TestManyConversations(t *testing.T) {
	g := oneGroup{Log: &fsmtest.Log{Machine: fsm.New(1, conv.New()), Store: fsmtest.NewStore()}}
	g.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.LevelMax})
	const many = reads.FeedRowsMax + 1
	for i := range uint64(many) {
		g.Must(t, fsmtest.Epoch, fsmtest.Group(chat.ConvID(fmt.Sprint("g", i)), "ann", fsmtest.IDv4(i+1)))
	}
	known := make(map[shard.GroupID]uint64)
	for _, want := range []int{many, 0} {
		if f, err := readFeed(t.Context(), g, "ann", known); err != nil || len(f.rows) != want {
			t.Errorf("%d conversations, %v; want %d", len(f.rows), err, want)
		}
	}
}
