package conv_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// Members join, leave, lose their rights and repeat old commands in any order. One replica keeps its cache and another forgets it after
// each command. They must store the same rows, and when the requests stop, every call must end and have an outcome.
func TestNoCallLastsForever(t *testing.T) {
	for seed := range uint64(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s, r := newScene(t, fsm.Level9), rand.New(rand.NewPCG(seed, 1))
			cached := fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: s.log.Store.(*fsmtest.Store).Clone(), Index: s.log.Index, Salts: s.log.Salts}
			var sent []fsm.Command
			for range 150 {
				s.n += r.Uint64N(8000)
				sent = append(sent, s.anyCallCommand(r))
				batch := []fsm.Command{sent[len(sent)-1], sent[r.IntN(len(sent))]}
				for _, log := range []*fsmtest.Log{s.log, &cached} {
					if _, err := log.Apply(s.timeMS(), batch...); err != nil {
						t.Fatalf("Apply(%+v) = %v", batch, err)
					}
				}
				s.log.Machine.Reset()
			}
			s.equal("the rows of the replica with a cache", allRowsOf(t, cached.Store), allRowsOf(t, s.log.Store))
			s.n += uint64(chat.CallSilenceMax.Milliseconds())
			s.expireCalls()
			s.wantSeats("none")
			for _, e := range s.entries() {
				if e.Type == chat.Message && s.note(e.Seq).Call == nil {
					t.Errorf("the call %d has no outcome", e.Seq)
				}
			}
		})
	}
}

func (s *scene) anyCallCommand(r *rand.Rand) fsm.Command {
	call, user := s.activeCall(), []chat.UserID{"abe", "bob", "cy"}[r.IntN(3)]
	seat := call.Seats[r.IntN(3)]
	switch r.IntN(10) {
	case 0, 1:
		return conv.LeaveCall{Conv: s.in, User: seat.User, Call: call.ID, SeatID: seat.ID}
	case 2:
		return conv.LeaveCall{Conv: s.in, User: user, Call: call.ID}
	case 3:
		return fsmtest.Change(s.in, "ann", s.freshID(), []chat.Role{chat.NoRole, chat.Writer, chat.Writer}[r.IntN(3)], user)
	case 4:
		return s.restrict(user, 5000)
	case 5:
		return conv.RenewCall{Conv: s.in, Call: call.ID, Epoch: call.Epoch, Seats: []chat.ClientID{seat.ID}}
	case 6:
		return conv.ExpireCall{Conv: s.in, Call: call.ID}
	}
	join := s.joinCall(user, call.ID*chat.Seq(r.IntN(2)))
	join.Device, join.TakeOver = []chat.DeviceID{"phone", "laptop"}[r.IntN(2)], r.IntN(2) == 0
	return join
}

// FuzzCallOf decodes any bytes as the row of a call. What is accepted must survive the rules and another round of encoding.
func FuzzCallOf(f *testing.F) {
	f.Add(rows.Append(nil, &rows.ActiveCall{Conv: "g", ID: 3, Host: hostA, Declined: []chat.UserID{"cy"}, Seats: [chat.CallSeatsMax]rows.Seat{{User: "ann"}}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		call, err := conv.CallOf(fsm.Result{Data: b})
		if err != nil {
			return
		}
		call.Expire(now)
		if again, err := conv.CallOf(fsm.Result{Data: rows.Append(nil, &call)}); err != nil || fmt.Sprint(again) != fmt.Sprint(call) {
			t.Errorf("%+v is read back as %+v, %v", call, again, err)
		}
	})
}

func allRowsOf(t *testing.T, r fsm.Reader) (all []string) {
	t.Helper()
	err := r.Scan(nil, []byte{0xff}, false, func(key, val []byte) (bool, error) {
		all = append(all, fmt.Sprintf("%x=%x", key, val))
		return true, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
