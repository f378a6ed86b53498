package conv_test

import (
	"encoding/hex"
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

var hostA, hostB = rows.CallHost{Node: "a", URL: "http://a"}, rows.CallHost{Node: "b", URL: "http://b"}

// directScene returns a scene in the direct conversation of ann and bob, which does not exist yet.
func directScene(t *testing.T) *scene {
	t.Helper()
	s := newScene(t, fsm.Level9)
	s.in = chat.DirectID("ann", "bob")
	return s
}

func (s *scene) joinCall(user chat.UserID, call chat.Seq) conv.JoinCall {
	return conv.JoinCall{Conv: s.in, User: user, Device: "phone", ClientID: s.freshID(), Call: call, Direct: chat.DirectPeer(s.in, user)}
}

// callWith starts a call of the first user, which the others answer.
func (s *scene) callWith(caller chat.UserID, others ...chat.UserID) chat.Seq {
	s.Helper()
	call := s.ok(s.joinCall(caller, 0))
	for _, user := range others {
		s.ok(s.joinCall(user, call))
	}
	return call
}

func (s *scene) activeCall() *rows.ActiveCall {
	return new(askScene(s, reads.CallQuery{Conv: s.in, All: true}))
}

func (s *scene) hangUp(user chat.UserID) {
	s.Helper()
	call := s.activeCall()
	s.ok(conv.LeaveCall{Conv: s.in, User: user, Call: call.ID, SeatID: call.Seats[call.SeatOf(user)].ID})
}

func (s *scene) decline(user chat.UserID, call chat.Seq) {
	s.Helper()
	s.ok(conv.LeaveCall{Conv: s.in, User: user, Call: call})
}

// expireCalls does what the leader's job does.
func (s *scene) expireCalls() {
	s.Helper()
	due, _, err := conv.DueCalls(s.log.Store, group, s.timeMS(), 10)
	s.equal("the error of finding calls", err, nil)
	for _, c := range due {
		s.ok(c)
	}
}

// talk lets time pass while the host reports every seat as connected, except for those of the silent users.
func (s *scene) talk(d time.Duration, silent ...chat.UserID) {
	s.Helper()
	s.n += uint64(d.Milliseconds())
	if call := s.activeCall(); call.ID != 0 {
		for _, user := range silent {
			call.Seats[call.SeatOf(user)] = rows.Seat{}
		}
		renew := conv.RenewCall{Conv: s.in, Call: call.ID, Epoch: call.Epoch}
		for _, seat := range call.Seats {
			renew.Seats = append(renew.Seats, seat.ID)
		}
		s.ok(renew)
	}
	s.expireCalls()
}

// listedCall returns the call in a user's conversation list.
func (s *scene) listedCall(user chat.UserID) *chat.Call {
	for _, row := range askScene(s, reads.FeedQuery{User: user}).Rows {
		if row.Conv == s.in {
			return row.Call
		}
	}
	return nil
}

// wantSeats compares the seats in ann's list. The text "none" stands for no call.
func (s *scene) wantSeats(want string) {
	s.Helper()
	if call := s.listedCall("ann"); call != nil {
		s.equal("the seats", call.Seats, want)
	} else {
		s.equal("the seats", "none", want)
	}
}

func (s *scene) wantOutcome(call chat.Seq, text string) {
	s.Helper()
	content := s.entry(call).Content(new(s.note(call)))
	s.equal("the text, and whether it counts as edited", []any{content.Text, content.Edited}, []any{text, false})
}

func (s *scene) wantRejection(code chat.Code, reason chat.Reason, c fsm.Command) {
	s.Helper()
	got, _ := s.want(code, c).Reason()
	s.equal("the reason", got, reason)
}

// Two people call each other before their conversation exists, talk, and one hangs up.
func TestSimultaneousCallsBecomeOne(t *testing.T) {
	s := directScene(t)
	first := s.joinCall("ann", 0)
	first.Video = true
	call, started := s.ok(first), s.timeMS()
	s.equal("the ringing call", *s.listedCall("bob"), chat.Call{
		ID: call, Caller: "ann", Video: true, StartedMS: started, RingUntilMS: started + 45_000, Seats: []chat.CallSeat{{User: "ann"}},
	})
	s.wantOutcome(call, "📞 Call")
	s.ok(s.joinCall("bob", 0))
	s.wantSeats("[{0 ann} {1 bob}]")
	s.talk(200 * time.Second)
	s.hangUp("bob")
	s.wantSeats("none")
	s.wantOutcome(call, "📞 Call, 3 min 20 s")
	s.equal("the summary", *s.entry(call).CallSummary(new(s.note(call))), chat.CallSummary{Video: true, Outcome: chat.CallEnded, DurationMS: 200_000})
	s.equal("the stored message", s.entry(call).Body.Title, `{"call":{"video":true}}`)
	edit := askScene(s, reads.Query{Conv: s.in, User: "ann", Limit: 1}).Entries[0]
	s.equal("the stored edit", edit.Body.Title, `{"streamed":true,"call":{"video":true,"outcome":"ended","duration_ms":200000}}`)

	s.equal("a late copy of the start", s.ok(first), call)
	s.wantSeats("none")
}

func TestOutcomesOfUnansweredCalls(t *testing.T) {
	s := directScene(t)
	declined := s.callWith("ann")
	s.decline("ann", declined) // from another of the caller's devices
	s.wantSeats("[{0 ann}]")
	s.decline("bob", declined)
	s.wantOutcome(declined, "📞 Call declined")

	canceled := s.callWith("ann")
	s.decline("bob", declined) // a late copy
	s.hangUp("ann")
	s.wantOutcome(canceled, "📞 Missed call")

	missed := s.callWith("ann")
	s.talk(chat.CallRingTime - time.Millisecond)
	s.wantSeats("[{0 ann}]")
	s.wantRejection(chat.Invalid, chat.ReasonCallEnded, s.joinCall("bob", missed)) // before the job has noticed
	next := s.callWith("bob")
	s.wantOutcome(missed, "📞 Missed call")
	s.equal("the next call", s.listedCall("ann").ID, next)
}

func TestGroupCallEndsWhenEverybodyHasDeclined(t *testing.T) {
	s := newScene(t, fsm.Level9)
	call := s.callWith("ann")
	s.decline("bob", call)
	s.decline("bob", call)
	s.decline("cy", call)
	s.equal("who has declined", s.listedCall("abe").Declined, "[bob cy]")
	s.role(chat.NoRole, "cy")
	s.role(chat.Writer, "dee")
	s.decline("abe", call)
	s.wantSeats("[{0 ann}]")
	s.decline("dee", call)
	s.wantOutcome(call, "📞 Call declined")
}

func TestAUserHasOneSeat(t *testing.T) {
	s := newScene(t, fsm.Level9)
	call := s.callWith("ann")
	onLaptop := func(takeOver bool) conv.JoinCall {
		return with(s.joinCall("bob", call), func(c *conv.JoinCall) { c.Device, c.TakeOver = "laptop", takeOver })
	}
	phone, second := s.joinCall("bob", call), onLaptop(false)
	s.ok(phone)
	s.ok(phone)
	s.wantRejection(chat.AlreadyMember, chat.ReasonCallAnsweredElsewhere, second)
	s.decline("bob", call)
	s.ok(onLaptop(true))
	s.ok(conv.LeaveCall{Conv: s.in, User: "bob", Call: call, SeatID: phone.ClientID})
	reloaded := onLaptop(false)
	s.ok(reloaded)
	s.ok(conv.LeaveCall{Conv: s.in, User: "cy", Call: call, SeatID: reloaded.ClientID}) // the ID of another user's seat
	s.equal("the seat", s.activeCall().SeatWithID("bob", reloaded.ClientID), 1)

	s.hangUp("bob")
	s.equal("who is no longer rung", s.listedCall("bob").Declined, "[bob]")
	s.wantRejection(chat.AlreadyMember, chat.ReasonCallAnsweredElsewhere, second) // a rejected command never succeeds later
	s.ok(s.joinCall("bob", call))
	s.equal("who is no longer rung", s.listedCall("bob").Declined, "[]")
}

func TestLargeConversationsDoNotRing(t *testing.T) {
	s := newScene(t, fsm.Level9)
	users := s.crowd(chat.Writer, chat.CallSeatsMax-1)
	call := s.callWith("ann", users...)
	s.equal("the deadline", s.listedCall("bob").RingUntilMS, 0)
	s.wantRejection(chat.MemberLimit, chat.ReasonCallFull, s.joinCall("bob", call))
	s.hangUp(users[4])
	s.ok(s.joinCall("bob", call))
	s.equal("the seat", s.activeCall().SeatOf("bob"), 5)

	s.publicChannel("news")
	s.role(chat.Writer, "bob")
	call = s.callWith("ann")
	s.decline("bob", call)
	s.talk(chat.CallAloneMax - time.Second)
	s.wantSeats("[{0 ann}]")
	s.talk(time.Second)
	s.wantOutcome(call, "📞 Missed call")
}

func TestTimeLimitsOfAnsweredCalls(t *testing.T) {
	s := newScene(t, fsm.Level9)
	call := s.callWith("ann", "bob", "cy")
	s.talk(chat.CallSilenceMax-time.Second, "cy")
	s.wantSeats("[{0 ann} {1 bob} {2 cy}]")
	s.talk(time.Second, "cy")
	s.wantSeats("[{0 ann} {1 bob}]")
	s.hangUp("bob")
	s.talk(chat.CallAloneMax)
	s.wantOutcome(call, "📞 Call, 10 min 30 s")

	call = s.callWith("ann", "bob")
	s.talk(chat.CallDurationMax - time.Second)
	s.wantSeats("[{0 ann} {1 bob}]")
	s.talk(time.Second)
	s.wantOutcome(call, "📞 Call, 23 h 59 min")

	// The time during which nobody was connected does not count.
	call = s.callWith("ann", "bob")
	s.talk(5 * time.Second)
	s.talk(time.Hour, "ann", "bob")
	s.wantOutcome(call, "📞 Call, 5 s")
}

func TestCallFromAWrongClockEnds(t *testing.T) {
	s := directScene(t)
	var call chat.Seq
	s.shifted(365*24*time.Hour.Milliseconds(), func() { call = s.callWith("ann") })
	s.talk(time.Second)
	s.wantOutcome(call, "📞 Missed call")
}

func TestOneServerHostsACall(t *testing.T) {
	s := newScene(t, fsm.Level9)
	call := s.callWith("ann", "bob")
	host := func(epoch uint64, h rows.CallHost) string {
		row, err := conv.CallOf(s.want(chat.OK, conv.HostCall{Conv: s.in, Call: call, Epoch: epoch, Host: h}))
		return fmt.Sprintf("%s %d %v", row.Host.Node, row.Epoch, err)
	}
	s.equal("the first host", host(0, hostA), "a 1 <nil>")
	s.equal("its rival", host(0, hostB), "a 1 <nil>")
	s.equal("a takeover", host(1, hostB), "b 2 <nil>")
	s.equal("a late copy", host(0, hostA), "b 2 <nil>")
	s.equal("the listed epoch", s.listedCall("cy").Epoch, 2)
	s.want(chat.Invalid, conv.HostCall{Conv: s.in, Call: call, Epoch: 2})
	s.wantRejection(chat.Conflict, chat.ReasonCallSeatLost, conv.RenewCall{Conv: s.in, Call: call, Epoch: 1})
	s.wantRejection(chat.Invalid, chat.ReasonCallEnded, conv.RenewCall{Conv: s.in, Call: call - 1, Epoch: 2})

	version := s.row("cy").Version
	s.talk(time.Second)
	s.equal("the version of the list row after a renewal", s.row("cy").Version, version)
}

func TestLosingTheRightToPostFreesTheSeat(t *testing.T) {
	for name, revoke := range map[string]func(*scene) fsm.Command{
		"removal": func(s *scene) fsm.Command { return fsmtest.Change(s.in, "ann", s.id(), chat.NoRole, "bob") },
		"application": func(s *scene) fsm.Command {
			return conv.AsApp(s.in, fsmtest.Change(s.in, "app", s.id(), chat.NoRole, "bob"))
		},
		"role":        func(s *scene) fsm.Command { return fsmtest.Change(s.in, "ann", s.id(), chat.Reader, "bob") },
		"ban":         func(s *scene) fsm.Command { return s.ban("ann", "bob") },
		"restriction": func(s *scene) fsm.Command { return s.restrict("bob", 60_000) },
		"permission":  func(s *scene) fsm.Command { return s.permit(chat.PermitAdmins) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, fsm.Level9)
			call := s.callWith("ann", "bob", "abe")
			s.ok(revoke(s))
			s.wantSeats("[{0 ann} {2 abe}]")
			res, err := s.log.Apply(s.timeMS(), s.joinCall("bob", call))
			s.equal("whether joining again is rejected", err == nil && res[0].Refused(), true)
		})
	}
}

func TestOnlyMembersLearnOfACall(t *testing.T) {
	s := newScene(t, fsm.Level9)
	s.role(chat.NoRole, "cy")
	call := s.callWith("ann")
	s.equal("a former member's list", s.listedCall("cy"), nil)
	for _, user := range []chat.UserID{"cy", "eve"} {
		s.equal("the read", s.readCode(reads.CallQuery{Conv: s.in, User: user}), chat.NotFound)
		s.want(chat.NotFound, s.joinCall(user, call))
		s.want(chat.NotFound, conv.LeaveCall{Conv: s.in, User: user, Call: call})
	}
	s.equal("a member's read", askScene(s, reads.CallQuery{Conv: s.in, User: "bob"}).ID, call)
}

func TestBlockEndsADirectCall(t *testing.T) {
	s := directScene(t)
	call := s.callWith("ann", "bob")
	s.ok(conv.SetMark{Conv: s.in, User: "bob", Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks})
	s.wantSeats("none")
	s.wantReason(chat.ReasonBlocked, chat.Args{}, s.joinCall("ann", 0))
	s.expireCalls()
	s.wantOutcome(call, "📞 Call, 0 s")
}

func TestArchivingAndDeletionEndACall(t *testing.T) {
	s := newScene(t, fsm.Level9)
	s.publicChannel("launch")
	call := s.callWith("ann")
	s.ok(s.setOptions(archive))
	s.wantSeats("none")
	s.wantReason(chat.ReasonChannelArchived, chat.Args{}, s.joinCall("ann", 0))
	s.expireCalls()
	s.wantOutcome(call, "📞 Missed call")

	s.in = "g"
	s.callWith("ann", "bob")
	s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
	_, anyCall, err := conv.DueCalls(s.log.Store, group, s.timeMS(), 1)
	s.equal("whether a row remains", anyCall || err != nil, false)
}

// The call continues without its message, and its end must not bring any text back.
func TestCallOutlivesItsMessage(t *testing.T) {
	for name, remove := range map[string]func(*scene, chat.Seq){
		"deletion": func(s *scene, call chat.Seq) { s.ok(s.act("ann", chat.Redact, call, "")) },
		"erasure": func(s *scene, _ chat.Seq) {
			s.ok(conv.EraseUser{Conv: s.in, User: "ann"})
			s.runErasures()
		},
		"retention": func(s *scene, _ chat.Seq) {
			s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: 1000}))
			s.talk(2 * time.Second)
			s.retain()
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, fsm.Level9)
			remove(s, s.callWith("ann", "bob"))
			s.wantSeats("[{0 ann} {1 bob}]")
			s.hangUp("ann")
			s.hangUp("bob")
			s.wantSeats("none")
			s.equal("whether the text is stored", s.stores("📞"), false)
		})
	}
}

func TestMessageOfACall(t *testing.T) {
	s := newScene(t, fsm.Level9)
	s.say("bob", 0)
	call := s.callWith("ann")
	s.equal("the unread messages of the caller and of another member", []uint64{s.row("ann").Unread(), s.row("cy").Unread()}, "[1 2]")
	s.hangUp("ann")
	s.want(chat.Forbidden, s.act("ann", chat.Edit, call, "📞 Call, 9 h 0 min"))
	s.ok(s.setPreview("ann", call, chat.LinkPreview{}))
	s.equal("the outcome", s.note(call).Call.Outcome, chat.CallMissed)
	s.equal("the last message", askScene(s, reads.FeedQuery{User: "cy", Details: true}).Rows[0].Details.Last.Text, "📞 Missed call")

	s.ok(s.alter(chat.AlterSlow, chat.Settings{SlowMS: 60_000}))
	s.callWith("bob", "cy")
	s.talk(chat.CallSilenceMax-time.Second, "bob", "cy")
	s.n += 1000
	head := s.row("ann").Head
	s.want(chat.RateLimited, s.joinCall("bob", 0))
	s.equal("the latest entry after a rejection", s.row("ann").Head, head)
}

func TestWhereCallsAreRejected(t *testing.T) {
	s := directScene(t)
	s.want(chat.Forbidden, conv.AsApp(s.in, s.joinCall("ann", 0)))
	s.want(chat.Forbidden, conv.WithRights{Conv: s.in, Rights: conv.Rights{NoDirect: true}, Command: fsm.Encode(nil, s.joinCall("ann", 0))})
	s.want(chat.NotFound, s.joinCall("ann", 2))
	s.want(chat.Invalid, with(s.joinCall("ann", 0), func(c *conv.JoinCall) { c.Direct = "cy" }))
	s.want(chat.Invalid, with(s.joinCall("ann", 0), func(c *conv.JoinCall) { c.Device = "" }))
	s.want(chat.Invalid, with(s.joinCall("ann", 0), func(c *conv.JoinCall) { c.ClientID = chat.ClientID{} }))
	for _, s.in = range []chat.ConvID{chat.SavedID("ann"), chat.PrivateID("plans")} {
		s.want(chat.Invalid, s.joinCall("ann", 0))
	}
}

func TestCallsRequireLevel9(t *testing.T) {
	s := newScene(t, fsm.Level8)
	s.want(chat.UnsupportedVer, s.joinCall("ann", 0))
}

// A cached list must show a call after it has been packed, and verification must notice a lost or damaged row.
func TestStoredCall(t *testing.T) {
	s := newScene(t, fsm.Level9)
	call := s.callWith("ann", "bob")
	s.decline("cy", call)
	s.ok(conv.HostCall{Conv: s.in, Call: call, Host: hostA})
	row := s.activeCall()
	s.equal("the row", hex.EncodeToString(rows.Append(nil, row)),
		"01670303616e6e0083a0f1c2b134cbfff3c2b13484a0f1c2b134000001026379016108687474703a2f2f6101"+
			"03616e6e0570686f6e6501a3185c50037000800000000000000383a0f1c2b13403626f620570686f6e6501a3185c50047000800000000000000484a0f1c2b13400000000000000000000")

	list, err := reads.ReadList(s.log.Store, group, "abe")
	s.equal("the error of reading the list", err, nil)
	unpacked, _ := list.Pack().Unpack(group, "abe")
	s.equal("the call in a packed list", *unpacked.Items()[0].Call, *row.Shown())

	key := new(rows.PrefixOf(group, s.in)).ActiveCallKey()
	for name, damage := range map[string]func(*rows.ActiveCall){
		"a stranger's seat": func(c *rows.ActiveCall) { c.Seats[1].User = "eve" },
		"two seats":         func(c *rows.ActiveCall) { c.Seats[1].User = "ann" },
		"another message":   func(c *rows.ActiveCall) { c.ID-- },
		"no seats":          func(c *rows.ActiveCall) { clear(c.Seats[:]) },
		"no row":            nil,
	} {
		store := s.log.Store.(*fsmtest.Store).Clone()
		err = store.Delete(key)
		if damage != nil {
			err = store.Set(key, fsm.AppendChecksum(key, rows.Append(nil, new(with(*row, damage)))))
		}
		if _, broken := verify.Group(store, group); err != nil || broken == nil {
			t.Errorf("verification accepts %s: %v", name, err)
		}
	}
}
