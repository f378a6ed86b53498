package overload

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard"
)

// leader has a large channel "show" and a group "team". The commands that it admits stay in flight.
type leader struct {
	*Limiter
	t           *testing.T
	flying      []func(fsm.Result, error)
	reads, busy int
}

func (*leader) Appended(*chat.Entry, fsm.MemberView) {}

func id(n uint64) chat.ClientID { return fsmtest.ID(fsmtest.Epoch, n) }

func newLeader(t *testing.T) *leader {
	t.Helper()
	l, log := &leader{t: t}, &fsmtest.Log{Machine: fsm.New(1, conv.New()), Store: fsmtest.NewStore()}
	l.Limiter = New(func(_ shard.GroupID, read func(fsm.Reader) error) error {
		l.reads++
		return read(log.Store)
	}, func() { l.busy++ })
	log.Machine.SetSink(l)
	log.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.LevelMax})
	log.Must(t, fsmtest.Epoch, fsmtest.Group("team", "owner", id(1)))
	show := fsmtest.Group("show", "owner", id(2), chat.Change{User: "admin", Role: chat.Admin})
	for i := range 50 {
		show.Members = append(show.Members, chat.Change{User: chat.UserID(fmt.Sprint("member", i)), Role: chat.Writer})
	}
	show.Kind, show.MembersMax = chat.Channel, chat.ChannelMembersMax
	log.Must(t, fsmtest.Epoch, conv.CreateWithPermissions{Create: show, Options: conv.Options{MembersMax: chat.LargeChannelMembersMax}})
	return l
}

// offer proposes a command n times, and returns how many were admitted.
func (l *leader) offer(n int, cmd fsm.Command) int {
	before, encoded := len(l.flying), fsm.Encode(nil, cmd)
	for range n {
		var res fsm.Result
		if done := l.Admit(1, encoded, func(r fsm.Result, _ error) { res = r }); done != nil {
			l.flying = append(l.flying, done)
		} else if !res.IsOverloaded() {
			l.t.Fatalf("%T is rejected with %+v", cmd, res)
		}
	}
	return len(l.flying) - before
}

func comment(u chat.UserID) conv.Append { return fsmtest.Send("show", u, id(3), "hello") }

func TestCapacityIsReserved(t *testing.T) {
	l := newLeader(t)
	for range 2 {
		l.reads, l.busy = 0, 0
		if n := l.offer(1000, comment("stranger")); n != sharedWritesMax || l.busy != 1000-n || l.reads != l.busy {
			t.Errorf("a stranger has %d writes in flight, after %d rejections and %d reads", n, l.busy, l.reads)
		}
		joins, comments := 0, 0
		for i := range 1000 {
			joins += l.offer(1, conv.Join{Conv: "show", User: chat.UserID(fmt.Sprint("new", i))})
		}
		for i := range 50 {
			n := l.offer(100, comment(chat.UserID(fmt.Sprint("member", i))))
			comments += n
			if n > userWritesMax {
				t.Errorf("one member has %d writes in flight", n)
			}
		}
		if joins != joinWritesMax || comments != memberWritesMax {
			t.Errorf("%d joins and %d comments are in flight", joins, comments)
		}
		for _, done := range l.flying {
			done(fsm.Result{}, nil)
		}
		l.flying = nil
	}
}

func TestWhatIsLimited(t *testing.T) {
	const many, limit = 1000, sharedWritesMax + userWritesMax
	react := conv.Act{Conv: "show", Sender: "member1", Type: chat.React, Target: 1, Text: "👍"}
	capitalized := conv.Capitalized{Conv: "show", Capitals: 1, Command: fsm.Encode(nil, comment("member1"))}
	for name, tt := range map[string]struct {
		cmd  fsm.Command
		want int
	}{
		"comment":            {comment("member1"), limit},
		"long comment":       {fsmtest.Send("show", "member1", id(3), strings.Repeat("x", 3*writeBytes)), limit / 4},
		"reaction":           {fsm.Attempt{Command: fsm.Encode(nil, react)}, limit},
		"restricted token":   {conv.WithRights{Conv: "show", Rights: conv.Rights{Limited: true}, Command: fsm.Encode(nil, capitalized)}, limit},
		"invite link":        {conv.Accept{Conv: "show", User: "new"}, limit},
		"departure":          {fsmtest.Change("show", "member1", id(3), chat.NoRole, "member1"), limit},
		"admin's comment":    {comment("admin"), many},
		"admin adds members": {fsmtest.Change("show", "admin", id(3), chat.Writer, "new"), many},
		"application":        {conv.AsApp("show", comment("bot")), many},
		"other conversation": {fsmtest.Send("team", "member1", id(3), "hello"), many},
	} {
		if n := newLeader(t).offer(many, tt.cmd); n != tt.want {
			t.Errorf("%s: %d are admitted, want %d", name, n, tt.want)
		}
	}
}
