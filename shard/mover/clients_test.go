package mover

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// The text of messages that are all deleted in the end, and their conversation.
const (
	canary     = "canary"
	canaryConv = "birds"
	twinGroup  = 9
)

type clients struct {
	gen      *fsmtest.Generator
	model    *fsmtest.Model
	twin     fsmtest.Log
	salts    uint64
	ids      uint64
	canaries []chat.Seq          // that are not deleted yet
	waiting  []fsm.Command       // that were answered with moved
	refused  int                 // answers of that kind
	versions map[string]uint64   // of heads and marks, as clients saw them last
	arrived  [shard.Slots]uint64 // the index of the activation in the present group
}

func newClients(seed uint64) clients {
	return clients{
		gen: fsmtest.NewGenerator(seed), model: fsmtest.NewModel(), versions: make(map[string]uint64),
		twin: fsmtest.Log{Machine: fsm.New(twinGroup, conv.New(), user.New()), Store: fsmtest.NewStore()},
	}
}

// open makes what the first move finds.
func (w *world) open() {
	w.follow(0, fsm.RaiseLevel{To: fsm.Level3}, fsm.Result{})
	for _, c := range []fsm.Command{
		fsmtest.Group(canaryConv, "ann", w.id(), chat.Change{User: "bob", Role: chat.Writer}, chat.Change{User: "cy", Role: chat.Writer}),
		fsmtest.Change(canaryConv, "ann", w.id(), chat.NoRole, "cy"),
		conv.Append{Conv: canaryConv, Sender: "ann", Device: "phone", ClientID: w.id(), Text: "look", Mentions: []chat.UserID{"bob"}},
		fsmtest.Group("brief", "ann", w.id()),
		conv.Alter{
			Conv: "brief", Actor: "ann", Device: "phone", ClientID: w.id(),
			Fields: chat.AlterRetention, Settings: chat.Settings{RetentionMS: chat.RetentionMinMS},
		},
		fsmtest.Group("gone", "ann", w.id()),
		conv.Delete{Conv: "gone", Actor: "ann", Device: "phone", ClientID: w.id()},
	} {
		w.send(c)
	}
	w.talk(40)
}

func (w *world) id() chat.ClientID {
	w.ids++
	return fsmtest.IDv4(1<<30 + w.ids)
}

func (w *world) draw() fsm.Command {
	switch n := w.r.IntN(20); {
	case n < 3 && len(w.waiting) > 0:
		c := w.waiting[0]
		w.waiting = w.waiting[1:]
		return c
	case n < 5 && len(w.canaries) > 2:
		return w.erasure(w.canaries[w.r.IntN(len(w.canaries))])
	case n < 7:
		return fsmtest.Send(canaryConv, "ann", w.id(), canary)
	case n < 10:
		return w.drawOfUser()
	case n < 12:
		return w.gen.Vary(w.model, w.gen.NextAbout(w.model))
	}
	return w.gen.Vary(w.model, w.gen.NextWithMarks())
}

func (w *world) erasure(seq chat.Seq) fsm.Command {
	return conv.Act{Conv: canaryConv, Sender: "ann", Device: "phone", ClientID: w.id(), Type: chat.Redact, Target: seq}
}

func (w *world) drawOfUser() fsm.Command {
	u, other := chat.UserID(fmt.Sprint("u", w.r.IntN(12))), chat.UserID(fmt.Sprint("u", w.r.IntN(12)))
	link := user.Link{Subject: bytes.Repeat([]byte{1}, user.LinkNameBytes)}
	all := []fsm.Command{
		user.Register{User: u, Request: w.id(), Password: "phc"},
		user.SetTarget{User: u, Device: "phone", Target: []byte("{}")[:2*w.r.IntN(2)]},
		user.SetTarget{User: u, Device: "desk", Target: []byte("{}")},
		user.Touch{User: u, Seen: []user.Seen{{User: u, Minute: w.ids}, {User: other, Minute: w.ids}}},
		user.Due{User: u, News: []user.News{{User: u, Conv: "g1", No: chat.MsgNo(w.ids)}, {User: other, Conv: "g1", No: chat.MsgNo(w.ids)}}},
		user.ClaimHandle{Handle: string(other) + "@example.org", User: u},
		user.FreeHandle{Handle: string(other) + "@example.org", User: u},
		user.MakeLinkedTicket{MakeTicket: user.MakeTicket{User: u, Number: 7, EndsMS: w.gen.Now + 1e12}, EveryMS: 1000, Link: link},
		user.OpenSession{User: u, Device: "phone", Ticket: 7, Request: w.id()},
		user.SetRecord{Roster: "staff", Record: user.Record{ID: w.id(), Standing: user.Standing{User: u}, Key: string(u)}},
		user.DeleteUser{User: "u0"},
		conv.MoveFile{Key: rows.FileKeyOf(string(u), w.id()), To: rows.InBucket},
	}
	return all[w.r.IntN(len(all))]
}

func slotOf(c fsm.Command) shard.Slot {
	if c, ok := c.(conv.MoveFile); ok {
		return shard.Slot(c.Key.Slot())
	}
	key, _, _ := fsm.KeyOf(fsm.Encode(nil, c))
	return shard.SlotOf(key)
}

// route finds a group for a command, at times by an old map. One with several keys is made by the same map.
func (w *world) route(c fsm.Command) (shard.GroupID, bool) {
	m := w.current()
	if w.r.IntN(5) == 0 {
		m = w.maps[w.r.IntN(len(w.maps))]
	}
	g := m.GroupOf(slotOf(c))
	// Only a group that has taken part in a move knows what is not its own.
	_, marks := c.(conv.Marks)
	return g, w.holding(g) != nil || !marks && c.Tag() != fsm.TagTouch && c.Tag() != fsm.TagDue
}

// talk sends some commands.
func (w *world) talk(n int) {
	for range n {
		w.gen.Tick()
		w.send(w.draw())
	}
}

func (w *world) send(c fsm.Command) {
	if g, ok := w.route(c); ok {
		w.sendTo(g, c)
	}
}

func (w *world) sendTo(g shard.GroupID, c fsm.Command) {
	salt := w.salts
	w.follow(salt, c, w.apply(w.groups[g], c)[0])
}

// amidTalk applies a command between those of clients.
func (w *world) amidTalk(g shard.GroupID, c fsm.Command) fsm.Result {
	var cmds []fsm.Command
	for range 4 {
		next := w.draw()
		if to, ok := w.route(next); ok && to == g {
			cmds = append(cmds, next)
		}
	}
	at, salt := w.r.IntN(len(cmds)+1), w.salts
	cmds = slices.Insert(cmds, at, c)
	results := w.apply(w.groups[g], cmds...)
	for i := range cmds {
		if i != at {
			w.follow(salt+uint64(i), cmds[i], results[i])
		}
	}
	return results[at]
}

// follow gives a command that a group has taken to the twin and the model, which have to answer the same.
func (w *world) follow(salt uint64, c fsm.Command, got fsm.Result) {
	w.t.Helper()
	if got.Code == chat.Moved {
		w.refused++
		w.waiting = append(w.waiting[max(0, len(w.waiting)-20):], c)
		return
	}
	w.twin.Salts = salt - 1
	want, err := w.twin.Apply(w.gen.Now, c)
	w.check(err)
	if !cmp.Equal(want[0], got, cmpopts.IgnoreFields(chat.Ack{}, "Root", "RootSize")) { // those depend on the batch
		w.t.Fatalf("%+v\nis answered %+v,\nwithout moves %+v", c, got, want[0])
	}
	if tag := c.Tag(); tag != fsm.TagMoveFile && tag <= fsm.TagRaiseLevel {
		w.check(w.model.Check(w.gen.Now, fsmtest.Salt(salt), c, got))
	}
	switch c := c.(type) {
	case conv.Append:
		if c.Conv == canaryConv && !got.Refused() {
			w.canaries = append(w.canaries, got.Ack.Seq)
		}
	case conv.Act:
		if c.Conv == canaryConv && c.Type == chat.Redact && !got.Refused() {
			w.canaries = slices.DeleteFunc(w.canaries, func(seq chat.Seq) bool { return seq == c.Target })
		}
	}
}

// checkServed fails when two groups serve one slot.
func (w *world) checkServed() {
	w.t.Helper()
	var all shard.SlotSet
	for g := shard.GroupID(1); g <= groups; g++ {
		served := w.maps[0].SlotsOf(g)
		if h := w.holding(g); h != nil {
			served = h.Served
		}
		if served.Minus(all) != served {
			w.t.Fatalf("group %d serves slots that another one serves", g)
		}
		all = all.Union(served)
	}
}

// checkSound verifies what readers see of each group, at whatever step.
func (w *world) checkSound() {
	w.t.Helper()
	for _, r := range w.groups[1:] {
		w.look(r, func(v *store.View) {
			_, err := verify.Group(v, uint32(r.id))
			w.check(err)
		})
	}
}

// state is rows without what depends on their group.
type state struct {
	Rows    map[string]string
	Files   map[string]rows.Usage
	Targets uint64
}

func (w *world) readState(s *state, r fsm.Reader, g uint32, fn func(slot shard.Slot, key []byte, index uint64)) {
	w.t.Helper()
	w.check(r.Scan(fsm.AppendPrefix(nil, g, fsm.AreaGroup), fsm.AppendPrefix(nil, g, fsm.AreaEnd), false, func(key, val []byte) (bool, error) {
		var head rows.Head
		var mark rows.Mark
		slot, moves, err := fsm.SlotOfRow(key[fsm.GroupBytes:])
		switch area := key[fsm.GroupBytes]; {
		case area == fsm.AreaMove:
			w.t.Fatalf("group %d has kept the row %x of a move", g, key)
		case !moves:
			return true, err
		case area == fsm.AreaFeed:
			err = rows.Decode(key, val, &head)
			fn(slot, key, head.Index)
			head.Index, head.CardIndex = 0, 0
			val = rows.Append(nil, &head)
		case area == fsm.AreaMark:
			err = rows.Decode(key, val, &mark)
			if mark.Role != chat.NoRole && (g == twinGroup || mark.Index <= w.groups[g].index) {
				mark.Index = 0 // the head's counts
			}
			fn(slot, key, mark.Index)
			mark.Index = 0
			val = rows.Append(nil, &mark)
		default:
			fn(slot, key, 0)
		}
		s.Rows[string(key[fsm.GroupBytes:])] = string(val)
		return true, err
	}))
	w.check(rows.ScanUsage(r, g, rows.UsageOfUser, func(of string, u rows.Usage) {
		u.Add(s.Files[of], +1)
		s.Files[of] = u
	}))
	req, _ := user.TargetCountQuery{}.Request()
	answer, err := user.Answer(nil, r, g, req)
	w.check(err)
	n, _ := user.TargetCountQuery{}.Decode(answer)
	s.Targets += n
}

// checkEqual compares the groups with the twin, between two moves. It gives the rows.
func (w *world) checkEqual() state {
	w.t.Helper()
	got := state{Rows: map[string]string{}, Files: map[string]rows.Usage{}}
	want := state{Rows: map[string]string{}, Files: map[string]rows.Usage{}}
	w.readState(&want, w.twin.Store, twinGroup, func(shard.Slot, []byte, uint64) {})
	for _, r := range w.groups[1:] {
		w.look(r, func(v *store.View) {
			v.ShowHidden()
			var base uint64
			if h := v.Holding(); h != nil {
				base = h.Base
				if h.Moving() || h.Served != w.current().SlotsOf(r.id) {
					w.t.Fatalf("group %d is at step %d with the slots %v, and the map says %v", r.id, h.Step, h.Served, w.current().SlotsOf(r.id))
				}
			}
			w.readState(&got, v, uint32(r.id), func(slot shard.Slot, key []byte, index uint64) {
				name := string(key[fsm.GroupBytes:])
				if w.current().GroupOf(slot) != r.id || index > r.index || index > 0 && base+index < w.versions[name] {
					w.t.Fatalf("group %d at %d has row %x of slot %d, index %d + %d after %d", r.id, r.index, key, slot, base, index, w.versions[name])
				}
				if index > 0 && index < w.arrived[slot] {
					w.t.Fatalf("the row %x has the index %d: readers miss it who were here before its activation at %d", key, index, w.arrived[slot])
				}
				if index > 0 {
					w.versions[name] = base + index
				}
			})
		})
	}
	if !maps.Equal(want.Rows, got.Rows) || !maps.Equal(want.Files, got.Files) || want.Targets != got.Targets {
		w.t.Fatalf("the rows differ from those without moves (-want +got):\n%s", cmp.Diff(want, got))
	}
	w.check(w.model.CheckRoots())
	return got
}

// checkErased deletes the canaries, and fails if a file would keep one.
func (w *world) checkErased() {
	w.t.Helper()
	for len(w.canaries) > 0 {
		w.send(w.erasure(w.canaries[0]))
	}
	for _, r := range w.groups[1:] {
		if len(r.stale) > 0 || r.logged {
			w.t.Fatalf("the files of group %d keep deleted texts: in %d rows, in the log: %v", r.id, len(r.stale), r.logged)
		}
	}
}
