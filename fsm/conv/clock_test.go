package conv_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

const (
	oneDayMS   = 24 * hourMS
	twoYearsMS = 730 * oneDayMS
)

// shifted runs fn while the clocks of the server and of the clients are off by ms.
func (s *scene) shifted(ms int64, fn func()) {
	s.n += uint64(ms)
	fn()
	s.n -= uint64(ms)
}

func (s *scene) timeMS() int64 { return now + int64(s.n) }

// freshID returns a client ID with the present time.
func (s *scene) freshID() chat.ClientID {
	s.n++
	return fsmtest.ID(s.timeMS(), s.n)
}

func (s *scene) fresh(user chat.UserID) conv.Append {
	return fsmtest.Send(s.in, user, s.freshID(), "hello")
}

// flood sends messages, and adds them to sent.
func (s *scene) flood(count int, sent map[chat.Seq]conv.Append) {
	s.Helper()
	for range count {
		c := s.fresh("bob")
		sent[s.ok(c)] = c
	}
}

// retain does the work of the retention job, and returns the last entry that has been trimmed.
func (s *scene) retain() chat.Seq {
	s.Helper()
	for range 10 {
		c, ok, err := conv.Due(s.log.Store, group, s.in, s.timeMS())
		if err != nil {
			s.Fatal(err)
		}
		if !ok {
			return c.UpTo
		}
		s.ok(c)
	}
	s.Fatal("retention does not finish")
	return 0
}

func TestFutureTimestampsKeepExactlyOnce(t *testing.T) {
	s, sent := newScene(t, fsm.Level4), map[chat.Seq]conv.Append{}
	timeless := fsmtest.Send(s.in, "bob", fsmtest.IDv4(1), "hello")
	sent[s.ok(timeless)] = timeless
	delayed := s.fresh("cy")
	s.flood(50, sent)
	s.shifted(twoYearsMS, func() { s.flood(50, sent) })             // forgets the IDs from before the jump
	s.shifted(twoYearsMS+30*oneDayMS, func() { s.flood(50, sent) }) // and those from its beginning
	latestMS := s.row("bob").TimeMS
	s.want(chat.Expired, s.fresh("bob"))

	s.ok(fsm.RaiseLevel{To: fsm.Level5})
	s.equal("the timestamp of a new message", s.want(chat.OK, delayed).Ack.TimeMS, latestMS)
	s.flood(50, sent)
	s.shifted(2*twoYearsMS, func() { s.flood(100, sent) })
	for seq, c := range sent {
		s.equal("the entry of a retry", s.ok(c), seq)
	}
	s.want(chat.Expired, fsmtest.Send(s.in, "bob", fsmtest.ID(now-8*oneDayMS, 1), "hello"))
}

func TestIDForgottenLongAgoIsRejected(t *testing.T) {
	s, sent := newScene(t, fsm.Level5), map[chat.Seq]conv.Append{}
	s.flood(1100, sent)
	s.shifted(twoYearsMS, func() { s.flood(600, sent) })
	s.want(chat.Expired, sent[10])
	s.equal("the entry of a recent retry", s.ok(sent[1000]), 1000)
	s.ok(s.fresh("bob"))
}

func TestRulesIgnoreFutureTimestamps(t *testing.T) {
	s := newScene(t, fsm.Level4)
	restrict := func(u chat.UserID) {
		s.ok(conv.Restrict{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.freshID(), User: u, DurationMS: hourMS})
	}
	invite := func(hash byte) {
		s.ok(conv.Invite{Conv: s.in, Actor: "ann", Hash: chat.Hash{hash}, Role: chat.Writer, ExpiresMS: s.timeMS() + hourMS, Uses: 1})
	}
	s.ok(s.alter(chat.AlterSlow, chat.Settings{SlowMS: 10_000}))
	s.shifted(twoYearsMS, func() {
		s.ok(s.fresh("bob"))
		restrict("cy")
		invite(1)
	})
	s.ok(fsm.RaiseLevel{To: fsm.Level5})
	for range 2 {
		s.ok(s.fresh("bob"))
		s.want(chat.RateLimited, s.fresh("bob"))
		s.n += 10_000
	}

	invite(2)
	s.want(chat.NotFound, conv.Accept{Conv: s.in, User: "dee", Device: "phone", ClientID: s.freshID(), Hash: chat.Hash{1}})
	s.ok(conv.Accept{Conv: s.in, User: "dee", Device: "phone", ClientID: s.freshID(), Hash: chat.Hash{2}})

	restrict("bob")
	for _, code := range []chat.Code{chat.Forbidden, chat.OK} {
		s.want(code, s.fresh("bob"))
		s.want(code, s.fresh("cy"))
		s.n += hourMS
	}
	restrict("dee") // deletes bob's expired restriction, which the verifier must accept
}

func TestKeyLimitIgnoresFutureTimestamps(t *testing.T) {
	s, seen := newPrivate(t), chat.Seq(2)
	key := func() conv.Key {
		c := s.key("bob", seen, "ann bob cy")
		c.ClientID = s.freshID()
		return c
	}
	useUp := func() {
		for range 10 {
			seen = s.ok(key())
		}
	}
	s.shifted(twoYearsMS, useUp)
	s.ok(fsm.RaiseLevel{To: fsm.Level5})
	for range 2 {
		s.want(chat.RateLimited, key())
		s.n += 60_000
		useUp()
	}
}

func TestRetentionOfFutureTimestamps(t *testing.T) {
	s := newScene(t, fsm.Level4)
	before := s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: oneDayMS}))
	s.shifted(twoYearsMS, func() { s.ok(s.fresh("bob")) })
	s.n += oneDayMS
	s.equal("trimmed at level 4", s.retain(), before)
	s.ok(fsm.RaiseLevel{To: fsm.Level5})
	s.equal("trimmed at first sight", s.retain(), before)
	s.shifted(-twoYearsMS, func() { s.retain() })
	s.n += oneDayMS - 10
	after := s.ok(s.fresh("bob"))
	s.equal("trimmed just before the period ends", s.retain(), before)
	s.n += 10
	s.equal("trimmed after the period", s.retain(), before+1)
	s.want(chat.Invalid, conv.Trim{Conv: s.in, UpTo: after})
	s.n += oneDayMS
	s.equal("trimmed in the end", s.retain(), after)
}

func TestClockThatWasBehindExpiresNothing(t *testing.T) {
	s := newScene(t, fsm.Level5)
	s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: oneDayMS}))
	s.ok(conv.Restrict{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.freshID(), User: "cy", DurationMS: hourMS})
	s.shifted(-twoYearsMS, func() {
		s.retain()
		s.ok(s.fresh("bob"))
		s.want(chat.Forbidden, s.fresh("cy"))
	})
	s.equal("trimmed", s.retain(), 0)
	s.want(chat.Forbidden, s.fresh("cy"))
}

func TestDueByDeletesByTheEarlierTime(t *testing.T) {
	s := newScene(t, fsm.Level5)
	check := func(what string, expiryMS, nowMS int64, upTo chat.Seq, due bool) {
		t.Helper()
		c, ok, err := conv.DueBy(s.log.Store, group, s.in, s.timeMS()+expiryMS, s.timeMS()+nowMS)
		if err != nil || ok != due || c.UpTo != upTo {
			t.Errorf("%s: DueBy = %+v, %t, %v, want up to %d, %t", what, c, ok, err, upTo, due)
		}
	}
	before := s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: oneDayMS}))
	s.shifted(twoYearsMS, func() { s.ok(s.fresh("bob")) })
	check("expired only by the later time", 0, twoYearsMS, 0, false)
	s.n += oneDayMS
	check("expired by both times", 0, 2*twoYearsMS, before, true)
	s.ok(conv.Trim{Conv: s.in, UpTo: before})
	check("in the future only by the earlier time", 0, twoYearsMS, before, false)
	check("in the future by both times", 0, oneDayMS, before, true)
	s.retain()
	check("dated, and expired only by the later time", 0, 2*oneDayMS, before, false)
	check("dated, and expired by both times", oneDayMS+1, 2*oneDayMS, before+1, true)
}
