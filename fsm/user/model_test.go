package user_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

// person is what the plain model knows of a user.
type person struct {
	account  user.Account
	sessions map[chat.DeviceID]user.Session
	settings map[string]string
	contacts map[chat.UserID]string
	profile  string
	tickets  map[uint64]int64 // when they end
	targets  map[chat.DeviceID]string
	due      map[chat.ConvID]user.DueItem
}

// untarget removes all push targets but one.
func (p *person) untarget(keep chat.DeviceID) {
	maps.DeleteFunc(p.targets, func(d chat.DeviceID, _ string) bool { return keep == "" || d != keep })
	if len(p.targets) == 0 {
		clear(p.due)
	}
}

func (p *person) note(n user.News, ms int64) {
	if i := p.due[n.Conv]; len(p.targets) > 0 && n.No > i.No {
		p.due[n.Conv] = user.DueItem{Conv: n.Conv, No: n.No, Pushed: i.Pushed, TimeMS: ms}
	}
}

// model says with maps what the machine does with rows. Every command in it is well-formed.
type model struct {
	level5  bool
	people  map[chat.UserID]*person
	handles map[string]chat.UserID
}

func (m *model) apply(ms int64, cmd fsm.Command) (code chat.Code, session user.Session) {
	switch c := cmd.(type) {
	case user.ClaimHandle:
		if owner, taken := m.handles[c.Handle]; taken && owner != c.User {
			return chat.Exists, session
		}
		m.handles[c.Handle] = c.User
		return chat.OK, session
	case user.FreeHandle:
		if m.handles[c.Handle] == c.User {
			delete(m.handles, c.Handle)
		}
		return chat.OK, session
	case user.Due:
		for _, n := range c.News {
			if p := m.people[n.User]; p != nil {
				p.note(n, ms)
			}
		}
		return chat.OK, session
	case user.Pushed:
		for _, n := range c.News {
			if p := m.people[n.User]; p != nil {
				if i, ok := p.due[n.Conv]; ok && n.No > i.Pushed {
					i.Pushed = n.No
					p.due[n.Conv] = i
				}
			}
		}
		return chat.OK, session
	}
	id, _, _ := fsm.KeyOf(fsm.Encode(nil, cmd))
	p, known := m.people[chat.UserID(id)]
	made := func() *person {
		if !known {
			p = &person{
				account: user.Account{User: chat.UserID(id), CreatedMS: ms}, sessions: map[chat.DeviceID]user.Session{},
				settings: map[string]string{}, contacts: map[chat.UserID]string{}, tickets: map[uint64]int64{},
				targets: map[chat.DeviceID]string{}, due: map[chat.ConvID]user.DueItem{},
			}
			m.people[chat.UserID(id)] = p
		}
		return p
	}
	if known && p.account.Flags&user.Deleted != 0 {
		switch cmd.(type) {
		case user.Register:
			return chat.Exists, session
		case user.RenewSession:
			return chat.Unauthenticated, session
		case user.EndSession, user.DeleteUser:
			return chat.OK, session
		}
		return chat.NotFound, session
	}
	switch c := cmd.(type) {
	case user.DeleteUser:
		switch {
		case !known:
			return chat.NotFound, session
		case c.Left:
			return chat.Invalid, session
		}
		a := p.account
		*p = person{account: user.Account{User: a.User, CreatedMS: a.CreatedMS, Epoch: a.Epoch, Flags: user.Deleted}}
	case user.Register:
		if known && p.account.Request != c.Request {
			return chat.Exists, session
		}
		if !known {
			a := &made().account
			a.Request, a.Password, a.Flags = c.Request, c.Password, c.Flags
		}
	case user.SetProfile:
		if known || len(c.Profile) > 0 {
			made().profile = string(c.Profile)
		}
	case user.SetSetting:
		if len(c.Value) > 0 {
			made().settings[c.Name] = string(c.Value)
		} else if known {
			delete(p.settings, c.Name)
		}
	case user.SetContact:
		if !c.Remove {
			made().contacts[c.Contact] = c.Name
		} else if known {
			delete(p.contacts, c.Contact)
		}
	case user.EndSession:
		if known && c.Device == "" {
			p.untarget("")
			clear(p.tickets)
		}
		if known {
			maps.DeleteFunc(p.sessions, func(d chat.DeviceID, s user.Session) bool {
				ends := c.Device == "" || c.Device == d && (c.Epoch == 0 || c.Epoch == s.Epoch)
				if ends {
					p.end(d)
				}
				return ends
			})
		}
	case user.ChangeAccount:
		switch {
		case !known:
			return chat.NotFound, session
		case c.Password != "" && p.account.Flags&user.Bot != 0:
			return chat.Invalid, session
		case c.Was != "" && c.Was != p.account.Password:
			return chat.Conflict, session
		}
		was := p.account.Flags
		p.account.Flags = p.account.Flags&^c.Mask | c.Flags&c.Mask
		if m.level5 && c.Mask&user.Disabled != 0 {
			p.account.DisabledBy |= user.ByOperator
			if c.Flags&user.Disabled == 0 {
				p.account.DisabledBy = 0
			}
		}
		if c.Password != "" {
			p.account.Password = c.Password
		}
		if c.Password != "" || p.account.Flags&user.Disabled != 0 || was&^p.account.Flags&user.Admin != 0 {
			p.untarget(c.Keep)
			clear(p.tickets)
			maps.DeleteFunc(p.sessions, func(d chat.DeviceID, _ user.Session) bool { return c.Keep == "" || c.Keep != d })
		}
	case user.SetTarget:
		was, has := "", false
		if known {
			was, has = p.targets[c.Device]
		}
		switch target := string(c.Target); {
		case m.level5 && known && target != "" && p.account.Flags&user.Disabled != 0:
			return chat.Forbidden, session
		case target == was, target == "" && (!has || len(c.Was) > 0 && string(c.Was) != was):
		case target == "":
			p.end(c.Device)
		case !has && known && len(p.targets) == user.TargetsMax:
			return chat.TooLarge, session
		default:
			made().targets[c.Device] = target
			p.note(user.News{No: chat.MsgNo(ms)}, ms)
		}
	case user.MakeTicket:
		switch {
		case known && p.account.Flags&user.Bot != 0:
			return chat.Invalid, session
		case known && p.account.Flags&user.Disabled != 0:
			return chat.Forbidden, session
		}
		if known && m.level5 {
			clear(p.tickets)
		}
		made().tickets[c.Number] = c.EndsMS
	case user.SetDisabled:
		return p.setDisabled(c), session
	case user.OpenSession:
		return p.open(ms, c)
	case user.RenewSession:
		return p.renew(ms, c)
	}
	return chat.OK, session
}

func (p *person) setDisabled(c user.SetDisabled) chat.Code {
	if p == nil {
		return chat.NotFound
	}
	a := &p.account
	switch {
	case a.Flags&user.Admin != 0:
		return chat.Forbidden
	case !c.Disabled:
		if a.DisabledBy &^= c.By | user.ByImport; a.DisabledBy == 0 {
			a.Flags &^= user.Disabled
		}
	case c.By != user.ByImport || !a.DisabledInExport:
		a.Flags, a.DisabledBy = a.Flags|user.Disabled, a.DisabledBy|c.By
		p.untarget("")
		clear(p.tickets)
		clear(p.sessions)
	}
	if c.By == user.ByImport {
		a.DisabledInExport = c.Disabled
	}
	return chat.OK
}

func (p *person) open(ms int64, c user.OpenSession) (chat.Code, user.Session) {
	switch {
	case p == nil:
		return chat.NotFound, user.Session{}
	case c.Ticket == 0 && c.Was == "" && p.account.Flags&user.Bot == 0:
		return chat.Invalid, user.Session{}
	case p.account.Flags&user.Disabled != 0:
		return chat.Forbidden, user.Session{}
	case c.Ticket == 0 && c.Was != p.account.Password:
		return chat.Conflict, user.Session{}
	case c.Password != "" && p.account.Flags&user.Bot != 0:
		return chat.Invalid, user.Session{}
	}
	if c.Ticket != 0 {
		s, ok := p.sessions[c.Device]
		switch {
		case ok && s.Request == c.Request && s.Generation == 1:
			return chat.OK, s // a retry
		case p.tickets[c.Ticket] < ms:
			return chat.Unauthenticated, user.Session{}
		}
		delete(p.tickets, c.Ticket)
		if c.Password != "" {
			p.account.Password = c.Password
			p.untarget("")
			clear(p.tickets)
			clear(p.sessions)
		}
	}
	delete(p.sessions, c.Device)
	if len(p.sessions) == user.SessionsMax {
		all := slices.SortedFunc(maps.Values(p.sessions), func(a, b user.Session) int {
			return cmp.Or(cmp.Compare(a.RenewedMS, b.RenewedMS), cmp.Compare(a.Device, b.Device))
		})
		p.end(all[0].Device)
	}
	p.account.Epoch++
	s := user.Session{Device: c.Device, Name: c.Name, Epoch: p.account.Epoch, Generation: 1, OpenedMS: ms, RenewedMS: ms, Request: c.Request}
	if p.account.Flags&user.Bot != 0 {
		s.Generation = 0
	}
	p.sessions[c.Device] = s
	return chat.OK, s
}

// end ends what a device has.
func (p *person) end(d chat.DeviceID) {
	delete(p.sessions, d)
	delete(p.targets, d)
	if len(p.targets) == 0 {
		clear(p.due)
	}
}

func (p *person) renew(ms int64, c user.RenewSession) (chat.Code, user.Session) {
	if p == nil || p.sessions[c.Device].Epoch != c.Epoch || p.sessions[c.Device].Generation == 0 {
		return chat.Unauthenticated, user.Session{}
	}
	s := p.sessions[c.Device]
	if c.Generation == s.Generation-1 && ms-s.RenewedMS <= user.RepeatMS {
		return chat.OK, s
	}
	if c.Generation != s.Generation || ms-s.RenewedMS > user.IdleMS {
		p.end(c.Device)
		return chat.Unauthenticated, user.Session{}
	}
	s.Generation, s.RenewedMS = s.Generation+1, ms
	p.sessions[c.Device] = s
	return chat.OK, s
}

// draw gives a command about few users, so that they meet.
func draw(r *rand.Rand) fsm.Command {
	if r.IntN(500) == 0 {
		return user.DeleteUser{User: chat.UserID(fmt.Sprint("user", r.IntN(3))), Left: r.IntN(2) == 0}
	}
	u := chat.UserID(fmt.Sprint("user", r.IntN(6)))
	device := chat.DeviceID(fmt.Sprint("d", r.IntN(40)))
	pick := func(of ...string) string { return of[r.IntN(len(of))] }
	if r.IntN(8) == 0 {
		news := []user.News{{User: u, Conv: chat.ConvID(pick("x", "y")), No: chat.MsgNo(r.Uint64N(1000) + 1)}}
		if r.IntN(2) == 0 {
			news = append(news, user.News{User: "user0", Conv: "z", No: chat.MsgNo(r.Uint64N(1000) + 1)})
		}
		switch r.IntN(4) {
		case 0:
			return user.Due{User: u, News: news}
		case 1:
			return user.Pushed{User: u, News: news}
		}
		return user.SetTarget{User: u, Device: device, Target: []byte(pick("", "{}", "[]", "[]")), Was: []byte(pick("", "{}"))}
	}
	switch n := r.IntN(200); {
	case n < 20:
		c := user.Register{User: u, Request: fsmtest.IDv4(r.Uint64N(3) + 1), Password: "p1"}
		if r.IntN(4) == 0 {
			c.Password, c.Flags = "", user.Bot
		}
		return c
	case n < 30:
		c := user.ChangeAccount{User: u, Was: pick("", "p1", "p2"), Password: pick("", "p1", "p2"), Keep: chat.DeviceID(pick("", string(device)))}
		if one := []user.Flags{0, 0, user.Disabled, user.Admin}[r.IntN(4)]; one != 0 {
			c.Mask, c.Flags = one, user.Flags(r.IntN(2))*one
		}
		return c
	case n < 38:
		return user.MakeTicket{User: u, Number: r.Uint64N(4) + 1, EndsMS: fsmtest.Epoch + second*r.Int64N(5000)}
	case n < 50:
		return user.OpenSession{User: u, Device: device, Ticket: r.Uint64N(4) + 1, Request: fsmtest.IDv4(r.Uint64N(3) + 1), Password: pick("", "", "p2")}
	case n < 110:
		return user.OpenSession{User: u, Device: device, Name: pick("", "my phone"), Was: pick("p1", "p1", "p2", "")}
	case n < 150:
		return user.RenewSession{User: u, Device: device, Epoch: r.Uint64N(60) + 1, Generation: r.Uint64N(3) + 1}
	case n < 155:
		return user.EndSession{User: u, Device: chat.DeviceID(pick("", string(device), string(device))), Epoch: r.Uint64N(2) * r.Uint64N(60)}
	case n < 165:
		return user.SetProfile{User: u, Profile: []byte(pick("", "{}", `{"name":"Ann"}`))}
	case n < 175:
		return user.SetSetting{User: u, Name: pick("a", "b", "c"), Value: []byte(pick("", "1", "2"))}
	case n < 185:
		return user.SetContact{User: u, Contact: chat.UserID(pick("x", "y", "z")), Name: pick("", "Z"), Remove: r.IntN(3) == 0}
	case n < 192:
		return user.ClaimHandle{Handle: pick("h1", "h2"), User: u}
	}
	return user.FreeHandle{Handle: pick("h1", "h2"), User: u}
}

// TestMachineEqualsModel gives drawn commands to the machine, to a follower that applies them
// in other batches, and to the model.
func TestMachineEqualsModel(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(seed, 0))
			leader, follower := newLog(t), newLog(t)
			m := &model{people: map[chat.UserID]*person{}, handles: map[string]chat.UserID{}}
			if m.level5 = seed >= 8; m.level5 {
				leader.do(fsm.RaiseLevel{To: fsm.Level5}, chat.OK)
				follower.do(fsm.RaiseLevel{To: fsm.Level5}, chat.OK)
			}
			var accepted int
			for range 4000 {
				at := leader.nowMS + second
				c := draw(r)
				if m.level5 && r.IntN(20) == 0 {
					c = user.SetDisabled{User: chat.UserID(fmt.Sprint("user", r.IntN(6))), By: user.ByApplication << r.IntN(2), Disabled: r.IntN(3) == 0}
				}
				res := leader.next(c)
				code, session := m.apply(at, c)
				if res.Code != code {
					t.Fatalf("%T %+v = %+v, the model says %q", c, c, res, code)
				}
				if code == chat.OK {
					accepted++
				}
				if code == chat.OK && len(res.Data) > 0 {
					if got, err := user.ReadResult(session.Device, res.Data); err != nil || got != session {
						t.Fatalf("%T %+v answers %+v, %v, want %+v", c, c, got, err, session)
					}
				}
				follower.nowMS = at
				if err := follower.Machine.Replay(follower.Store, leader.Index, follower.Payload(at, c)); err != nil {
					t.Fatal(err)
				}
			}
			if accepted < 1000 {
				t.Errorf("only %d commands were accepted", accepted)
			}
			for id, p := range m.people {
				p.check(t, leader, id)
			}
			var targets uint64
			for _, p := range m.people {
				targets += uint64(len(p.targets))
			}
			if got := ask(t, leader.rows, user.TargetCountQuery{}); got != targets {
				t.Errorf("the group counts %d push targets, want %d", got, targets)
			}
			one, err := fsm.Fingerprint(leader.rows, group)
			if err != nil {
				t.Fatal(err)
			}
			if two, err := fsm.Fingerprint(follower.rows, group); err != nil || one != two {
				t.Errorf("the follower has %x, %v, want %x", two, err, one)
			}
		})
	}
}

// check compares all that can be read of a user with the model.
func (p *person) check(t *testing.T, l *log, id chat.UserID) {
	t.Helper()
	want := user.Known{Account: p.account, Exists: true}
	want.Settings, want.Contacts = uint64(len(p.settings)), uint64(len(p.contacts))
	for _, device := range slices.Sorted(maps.Keys(p.sessions)) {
		want.Sessions = append(want.Sessions, p.sessions[device])
	}
	if diff := gocmp.Diff(want, l.account(id), cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s (-want +got):\n%s", id, diff)
	}
	if got := string(ask(t, l.rows, user.ProfileQuery{User: id})); got != p.profile {
		t.Errorf("%s: profile %q, want %q", id, got, p.profile)
	}
	settings := map[string]string{}
	for name, value := range ask(t, l.rows, user.SettingsQuery{User: id}) {
		settings[name] = string(value)
	}
	targets := map[chat.DeviceID]string{}
	for _, one := range ask(t, l.rows, user.TargetsQuery{User: id}) {
		targets[one.Device] = string(one.JSON)
	}
	due := map[chat.ConvID]user.DueItem{}
	items, err := user.ReadDue(l.rows, group, id)
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range items {
		due[i.Conv] = i
	}
	if diff := gocmp.Diff(p.targets, targets, cmpopts.EquateEmpty()) + gocmp.Diff(p.due, due, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s: push targets, and what is due (-want +got):\n%s", id, diff)
	}
	contacts := map[chat.UserID]string{}
	for _, c := range ask(t, l.rows, user.ContactsQuery{User: id}) {
		contacts[c.User] = c.Name
	}
	if diff := gocmp.Diff(p.settings, settings, cmpopts.EquateEmpty()) + gocmp.Diff(p.contacts, contacts, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s: settings and contacts (-want +got):\n%s", id, diff)
	}
}
