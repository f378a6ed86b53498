package user_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire"
)

const (
	group  = 7
	hash   = "$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA"
	second = 1000
)

// log is a group with accounts, at the level that they came with.
type log struct {
	fsmtest.Log
	t     testing.TB
	rows  *fsmtest.Store
	nowMS int64
	noted notedUsers
}

func newLog(tb testing.TB) *log {
	tb.Helper()
	rows := fsmtest.NewStore()
	l := &log{t: tb, rows: rows, nowMS: fsmtest.Epoch}
	l.Log = fsmtest.Log{Machine: fsm.New(group, user.New().Track(&l.noted)), Store: rows}
	l.do(fsm.RaiseLevel{To: fsm.Level2}, chat.OK)
	return l
}

// next applies a command a second after the last one.
func (l *log) next(c fsm.Command) fsm.Result {
	l.t.Helper()
	l.nowMS += second
	defer l.expectRevocations(c)()
	res, err := l.Apply(l.nowMS, c)
	if err != nil {
		l.t.Fatalf("%+v: %v", c, err)
	}
	return res[0]
}

// do is next for a command whose code is known.
func (l *log) do(c fsm.Command, want chat.Code) fsm.Result {
	l.t.Helper()
	res := l.next(c)
	if res.Code != want {
		l.t.Fatalf("%+v = %+v, want %q", c, res, want)
	}
	if want == chat.TooLarge && !strings.ContainsAny(res.Msg, "123456789") {
		l.t.Errorf("%q does not name the limit", res.Msg)
	}
	return res
}

func (l *log) open(u chat.UserID, device chat.DeviceID) user.Session {
	l.t.Helper()
	s, err := user.ReadResult(device, l.do(user.OpenSession{User: u, Device: device, Name: "a device", Was: hash}, chat.OK).Data)
	if err != nil {
		l.t.Fatal(err)
	}
	return s
}

func (l *log) renew(u chat.UserID, s user.Session, want chat.Code) user.Session {
	l.t.Helper()
	res := l.do(user.RenewSession{User: u, Device: s.Device, Epoch: s.Epoch, Generation: s.Generation}, want)
	if want != chat.OK {
		return s
	}
	s, err := user.ReadResult(s.Device, res.Data)
	if err != nil {
		l.t.Fatal(err)
	}
	return s
}

// query is what this package asks of a group.
type query[T any] interface {
	Request() ([]byte, error)
	Decode(answer []byte) (T, error)
}

func ask[T any](tb testing.TB, r fsm.Reader, q query[T]) T {
	tb.Helper()
	req, err := q.Request()
	if err != nil {
		tb.Fatal(err)
	}
	b, err := user.Answer(nil, r, group, req)
	if err != nil {
		tb.Fatalf("%+v: %v", q, err)
	}
	answer, err := q.Decode(b)
	if err != nil {
		tb.Fatalf("%+v: %v", q, err)
	}
	return answer
}

func (l *log) account(u chat.UserID) user.Known {
	l.t.Helper()
	return ask(l.t, l.rows, user.AccountQuery{User: u, Level: wire.Linearizable})
}

func (l *log) live(u chat.UserID, sessions ...user.Session) []bool {
	l.t.Helper()
	var q user.LiveQuery
	for _, s := range sessions {
		q.Sessions = append(q.Sessions, user.SessionID{User: u, Device: s.Device, Epoch: s.Epoch})
	}
	var live []bool
	for _, status := range ask(l.t, l.rows, q) {
		live = append(live, status != user.StatusRevoked)
	}
	return live
}

func TestANameIsGivenOnce(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	first := user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: hash}
	l.do(first, chat.OK)
	l.do(first, chat.OK) // the answer was lost
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(2), Password: hash}, chat.Exists)

	// Who signs in by a token has his name as soon as something is kept of him.
	l.do(user.SetProfile{User: "Bob+1", Profile: []byte("{}")}, chat.OK)
	l.do(user.SetSetting{User: "bob", Name: "theme", Value: []byte("dark")}, chat.OK)
	l.do(user.Register{User: "bob", Request: fsmtest.IDv4(3), Password: hash}, chat.Exists)
	l.do(user.ChangeAccount{User: "bob", Password: hash}, chat.OK) // an administrator gives him a password
	l.open("bob", "phone")
	l.do(user.ChangeAccount{User: "Bob+1", Password: hash}, chat.Invalid)
}

func TestNamesOfAccounts(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	for i, name := range []chat.UserID{"ann", "a1", "7up", "a.b-c_d", chat.UserID(strings.Repeat("x", 30))} {
		l.do(user.Register{User: name, Request: fsmtest.IDv4(uint64(i + 1)), Password: hash}, chat.OK)
	}
	for _, name := range []chat.UserID{"a", "Ann", "-ann", ".a", "a:b", "a@b", "ann~bob", "", "änn", chat.UserID(strings.Repeat("x", 31))} {
		l.do(user.Register{User: name, Request: fsmtest.IDv4(99), Password: hash}, chat.Invalid)
	}
}

// TestRefreshTokensAreExchanged: see U2 and U3.
func TestRefreshTokensAreExchanged(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: hash}, chat.OK)
	one := l.open("ann", "phone")
	two := l.renew("ann", one, chat.OK)
	if two.Generation != one.Generation+1 || two.Epoch != one.Epoch {
		t.Errorf("renewed %+v to %+v", one, two)
	}
	if again := l.renew("ann", one, chat.OK); again != two {
		t.Errorf("after a lost answer: %+v, want %+v", again, two)
	}
	three := l.renew("ann", two, chat.OK)
	l.renew("ann", one, chat.Unauthenticated) // copied
	l.renew("ann", three, chat.Unauthenticated)

	next := l.open("ann", "phone")
	if next.Epoch <= one.Epoch {
		t.Errorf("the next session has epoch %d, the one before had %d", next.Epoch, one.Epoch)
	}
	later := l.renew("ann", next, chat.OK)
	l.nowMS += user.RepeatMS
	l.renew("ann", next, chat.Unauthenticated) // too late for a lost answer
	l.renew("ann", later, chat.Unauthenticated)

	idle := l.open("ann", "tablet")
	l.nowMS += user.IdleMS
	l.renew("ann", idle, chat.Unauthenticated)
}

func TestSessionsEnd(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: hash}, chat.OK)
	phone, tablet, laptop := l.open("ann", "phone"), l.open("ann", "tablet"), l.open("ann", "laptop")
	want := func(what string, live ...bool) {
		t.Helper()
		if diff := cmp.Diff(live, l.live("ann", phone, tablet, laptop)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", what, diff)
		}
	}
	want("all are there", true, true, true)
	l.do(user.EndSession{User: "ann", Device: "phone", Epoch: phone.Epoch + 100}, chat.OK)
	want("another session of the device", true, true, true)
	l.do(user.EndSession{User: "ann", Device: "phone", Epoch: phone.Epoch}, chat.OK)
	want("the phone signs out", false, true, true)
	l.open("ann", "phone")
	want("it signs in again: the session before stays ended", false, true, true)
	l.do(user.ChangeAccount{User: "ann", Was: hash, Password: hash + "2", Keep: "tablet"}, chat.OK)
	want("a new password", false, true, false)
	l.do(user.OpenSession{User: "ann", Device: "phone", Was: hash}, chat.Conflict)
	l.do(user.ChangeAccount{User: "ann", Was: hash, Password: hash}, chat.Conflict)
	l.do(user.ChangeAccount{User: "ann", Mask: user.Disabled, Flags: user.Disabled}, chat.OK)
	want("disabled", false, false, false)
	l.do(user.OpenSession{User: "ann", Device: "phone", Was: hash + "2"}, chat.Forbidden)
	l.do(user.ChangeAccount{User: "ann", Mask: user.Disabled}, chat.OK)
	l.do(user.OpenSession{User: "ann", Device: "phone", Was: hash + "2"}, chat.OK)
	l.do(user.EndSession{User: "ann"}, chat.OK)
	if k := l.account("ann"); len(k.Sessions) != 0 {
		t.Errorf("after all have ended: %+v", k.Sessions)
	}
}

// TestSessionsAreBounded: the one that was used longest ago gives way.
func TestSessionsAreBounded(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: hash}, chat.OK)
	first, idle := l.open("ann", "first"), l.open("ann", "idle")
	l.renew("ann", first, chat.OK)
	for i := range user.SessionsMax - 1 {
		l.open("ann", chat.DeviceID(fmt.Sprint("d", i)))
	}
	if got := l.live("ann", first, idle); !got[0] || got[1] {
		t.Errorf("live: %v, want the first alone", got)
	}
	if n := len(l.account("ann").Sessions); n != user.SessionsMax {
		t.Errorf("%d sessions, want %d", n, user.SessionsMax)
	}
}

func TestBots(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.do(user.Register{User: "helper", Request: fsmtest.IDv4(1), Flags: user.Bot}, chat.OK)
	s, err := user.ReadResult("k1", l.do(user.OpenSession{User: "helper", Device: "k1", Scopes: 3}, chat.OK).Data)
	if err != nil || s.Scopes != 3 || s.Generation != 0 {
		t.Errorf("the key of a bot: %+v, %v", s, err)
	}
	l.do(user.RenewSession{User: "helper", Device: "k1", Epoch: s.Epoch}, chat.Unauthenticated)
	if !l.live("helper", s)[0] {
		t.Error("the key has ended, though nobody ended it")
	}
	l.do(user.ChangeAccount{User: "helper", Password: hash}, chat.Invalid)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(2), Password: hash}, chat.OK)
	l.do(user.OpenSession{User: "ann", Device: "k1"}, chat.Invalid)
}

func TestWhatIsKeptOfAUserIsBounded(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	for i := range user.SettingsMax {
		l.do(user.SetSetting{User: "ann", Name: fmt.Sprint("s", i), Value: []byte("1")}, chat.OK)
	}
	l.do(user.SetSetting{User: "ann", Name: "more", Value: []byte("1")}, chat.TooLarge)
	l.do(user.SetSetting{User: "ann", Name: "s0", Value: []byte("2")}, chat.OK)
	l.do(user.SetSetting{User: "ann", Name: "s1"}, chat.OK)
	l.do(user.SetSetting{User: "ann", Name: "more", Value: []byte("1")}, chat.OK)
	l.do(user.SetSetting{User: "ann", Name: "s0", Value: make([]byte, user.SettingBytesMax+1)}, chat.TooLarge)
	l.do(user.SetSetting{User: "ann", Name: "a/b", Value: []byte("1")}, chat.Invalid)
	l.do(user.SetProfile{User: "ann", Profile: make([]byte, user.ProfileBytesMax+1)}, chat.TooLarge)
	for i := range user.ContactsMax {
		l.do(user.SetContact{User: "ann", Contact: chat.UserID(fmt.Sprint("u", i))}, chat.OK)
	}
	l.do(user.SetContact{User: "ann", Contact: "more"}, chat.TooLarge)
	l.do(user.SetContact{User: "ann", Contact: "u1", Name: "One"}, chat.OK)
	found, after := 0, chat.UserID("")
	for {
		page := ask(t, l.rows, user.ContactsQuery{User: "ann", After: after})
		if len(page) == 0 {
			break
		}
		found += len(page)
		after = page[len(page)-1].User
	}
	if found != user.ContactsMax {
		t.Errorf("the pages have %d contacts, want %d", found, user.ContactsMax)
	}
}

func TestHandles(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.do(user.ClaimHandle{Handle: "invite:1", User: "ann"}, chat.OK)
	l.do(user.ClaimHandle{Handle: "invite:1", User: "ann"}, chat.OK)
	l.do(user.ClaimHandle{Handle: "invite:1", User: "bob"}, chat.Exists)
	l.do(user.FreeHandle{Handle: "invite:1", User: "bob"}, chat.OK) // not his
	l.do(user.ClaimHandle{Handle: "invite:1", User: "bob"}, chat.Exists)
	l.do(user.FreeHandle{Handle: "invite:1", User: "ann"}, chat.OK)
	l.do(user.ClaimHandle{Handle: "invite:1", User: "bob"}, chat.OK)
}

func TestAllAccountsAreListed(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	const n = user.ListMax + 5
	for i := range n {
		l.do(user.Register{User: chat.UserID(fmt.Sprint("u", i)), Request: fsmtest.IDv4(1), Password: hash}, chat.OK)
		if i%100 == 0 {
			l.do(user.SetSetting{User: chat.UserID(fmt.Sprint("u", i)), Name: "a", Value: []byte("1")}, chat.OK)
		}
	}
	seen, after := map[chat.UserID]bool{}, chat.UserID("")
	for {
		page := ask(t, l.rows, user.AccountsQuery{After: after})
		for _, a := range page {
			seen[a.User], after = true, a.User
		}
		if len(page) < user.ListMax {
			break
		}
	}
	if len(seen) != n {
		t.Errorf("%d accounts are listed, want %d", len(seen), n)
	}
}

// TestLevel1KnowsNoAccounts: replicas of the first version could not apply them.
func TestLevel1KnowsNoAccounts(t *testing.T) {
	t.Parallel()
	l := &log{t: t, rows: fsmtest.NewStore()}
	l.Log = fsmtest.Log{Machine: fsm.New(group, user.New()), Store: l.rows}
	l.do(user.SetProfile{User: "ann", Profile: []byte("{}")}, chat.UnsupportedVer)
}

// TestTicketSignsInOnce: but whoever missed the answer gets it again.
func TestTicketSignsInOnce(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	make := func(u chat.UserID, number uint64, lasts int64) {
		l.do(user.MakeTicket{User: u, Number: number, EndsMS: l.nowMS + lasts}, chat.OK)
	}
	use := func(u chat.UserID, number, request uint64, password string, want chat.Code) string {
		return string(l.do(user.OpenSession{User: u, Device: "phone", Ticket: number, Request: fsmtest.IDv4(request), Password: password}, want).Data)
	}
	make("ann", 1, 60*second) // who has no password
	first := use("ann", 1, 1, "", chat.OK)
	if again := use("ann", 1, 1, "", chat.OK); again != first {
		t.Errorf("a retry answers %x, want %x", again, first)
	}
	use("ann", 1, 2, "", chat.Unauthenticated)
	use("bob", 1, 2, "", chat.NotFound)
	make("ann", 2, second)
	l.nowMS += second
	use("ann", 2, 3, "", chat.Unauthenticated)

	make("ann", 3, 60*second)
	make("ann", 4, 60*second)
	use("ann", 3, 4, hash, chat.OK)
	use("ann", 4, 5, "", chat.Unauthenticated) // it ended with the password
	l.open("ann", "laptop")

	for n := range uint64(user.TicketsMax + 1) {
		make("ann", 10+n, int64(60+n)*second)
	}
	use("ann", 10, 6, "", chat.Unauthenticated)
	use("ann", 11, 6, "", chat.OK)
	l.do(user.ChangeAccount{User: "ann", Mask: user.Disabled, Flags: user.Disabled}, chat.OK)
	use("ann", 12, 7, "", chat.Forbidden)
	l.do(user.MakeTicket{User: "ann", Number: 1, EndsMS: l.nowMS + second}, chat.Forbidden)
	l.do(user.Register{User: "helper", Flags: user.Bot}, chat.OK)
	l.do(user.MakeTicket{User: "helper", Number: 1, EndsMS: l.nowMS + second}, chat.Invalid)
}

// TestNamesOfTheDeletedStay: and nothing else of them. They are listed until they have left
// their conversations.
func TestNamesOfTheDeletedStay(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.do(user.DeleteUser{User: "ann"}, chat.NotFound)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: hash, Flags: user.Admin}, chat.OK)
	s := l.open("ann", "phone")
	l.do(user.SetProfile{User: "ann", Profile: []byte("{}")}, chat.OK)
	l.do(user.SetSetting{User: "ann", Name: "theme", Value: []byte("1")}, chat.OK)
	l.do(user.SetContact{User: "ann", Contact: "bob"}, chat.OK)
	l.do(user.MakeTicket{User: "ann", Number: 1, EndsMS: l.nowMS + 60*second}, chat.OK)
	l.do(user.DeleteUser{User: "ann", Left: true}, chat.Invalid)
	for range 2 {
		l.do(user.DeleteUser{User: "ann"}, chat.OK)
		if got := ask(t, l.rows, user.LeavingQuery{}); len(got) != 1 || got[0] != "ann" {
			t.Errorf("leaving: %v, want ann", got)
		}
	}
	l.renew("ann", s, chat.Unauthenticated)
	l.do(user.OpenSession{User: "ann", Device: "phone", Was: hash}, chat.NotFound)
	l.do(user.OpenSession{User: "ann", Device: "phone", Ticket: 1}, chat.NotFound)
	l.do(user.ChangeAccount{User: "ann", Password: hash}, chat.NotFound)
	l.do(user.SetProfile{User: "ann", Profile: []byte("{}")}, chat.NotFound)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: hash}, chat.Exists)
	l.do(user.SetHandle{User: "ann", Handle: "ann@a"}, chat.NotFound)
	l.do(user.DeleteUser{User: "ann", Left: true}, chat.OK)
	if got := ask(t, l.rows, user.LeavingQuery{}); len(got) != 0 {
		t.Errorf("leaving: %v, want nobody", got)
	}
	rows := 0
	err := l.rows.Scan(fsm.AppendPrefix(nil, group, fsm.AreaUser), fsm.AppendPrefix(nil, group, fsm.AreaEnd), false, func([]byte, []byte) (bool, error) {
		rows++
		return true, nil
	})
	if err != nil || rows != 1 {
		t.Errorf("%d rows are left, %v, want the name", rows, err)
	}
}

// TestNothingOfTheDeletedInFiles: older tables and the log may have what a user has said of himself.
func TestNothingOfTheDeletedInFiles(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	files := fsmtest.NewCanary(&l.Log)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: hash}, chat.OK)
	l.do(user.SetProfile{User: "ann", Profile: []byte(`{"name":"canary"}`)}, chat.OK)
	l.do(user.SetSetting{User: "ann", Name: "theme", Value: []byte(`"canary"`)}, chat.OK)
	l.do(user.SetHandle{User: "ann", Handle: "canary@a"}, chat.OK)
	l.do(user.ClaimHandle{User: "ann", Handle: "canary@a"}, chat.OK)
	if len(files.Rows) != 3 {
		t.Fatalf("%d rows have the word, want 3", len(files.Rows))
	}
	l.do(user.DeleteUser{User: "ann"}, chat.OK)
	l.do(user.FreeHandle{User: "ann", Handle: "canary@a"}, chat.OK)
	l.do(user.DeleteUser{User: "ann", Left: true}, chat.OK)
	for key := range files.Rows {
		t.Errorf("files keep what the row %x had", key)
	}
}

// TestHandlesOfUsers: they are listed with the user, and looked up by their own row.
func TestHandlesOfUsers(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.do(user.SetHandle{User: "ann", Handle: "ann@a"}, chat.NotFound)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: hash}, chat.OK)
	for n := range user.HandlesMax {
		l.do(user.SetHandle{User: "ann", Handle: fmt.Sprintf("ann%d@a", n)}, chat.OK)
	}
	l.do(user.SetHandle{User: "ann", Handle: "ann0@a"}, chat.OK) // again
	l.do(user.SetHandle{User: "ann", Handle: "one more@a"}, chat.TooLarge)
	l.do(user.SetHandle{User: "ann", Handle: "ann0@a", Remove: true}, chat.OK)
	if got := ask(t, l.rows, user.HandlesQuery{User: "ann"}); len(got) != user.HandlesMax-1 || got[0] != "ann1@a" {
		t.Errorf("ann has %q, want all but the first", got)
	}
	l.do(user.ClaimHandle{Handle: "ann1@a", User: "ann"}, chat.OK)
	for handle, want := range map[string]chat.UserID{"ann1@a": "ann", "ann2@a": ""} {
		if got := ask(t, l.rows, user.HandleQuery{Handle: handle}); got != want {
			t.Errorf("%s is of %q, want %q", handle, got, want)
		}
	}
	l.do(user.DeleteUser{User: "ann"}, chat.OK)
	if got := ask(t, l.rows, user.HandlesQuery{User: "ann"}); len(got) == 0 {
		t.Error("nobody knows which handles the deleted user has to give back")
	}
	l.do(user.DeleteUser{User: "ann", Left: true}, chat.OK)
	if got := ask(t, l.rows, user.HandlesQuery{User: "ann"}); len(got) != 0 {
		t.Errorf("the deleted user has %q", got)
	}
}
