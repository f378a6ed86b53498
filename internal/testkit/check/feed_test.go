package check

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// reader is a user whose devices sync and mark while the logs grow.
type reader struct {
	user string
	read map[string]uint64 // conversation → mark
	last []*Op             // the feeds that gave a token, and what was known by then
	view []map[string]Row
}

// feeds adds true feeds, marks and blocks to a generated world: each takes effect at
// one moment, and shows what changed since the moment of its token.
func (w *world) feeds(seed uint64, n int) {
	r := rand.New(rand.NewPCG(seed, 2))
	end := int64(0)
	for i := range w.h.Ops {
		end = max(end, w.h.Ops[i].Return)
	}
	next := int64(1 << 30)
	for _, user := range []string{"owner", "u0", "u1", "guest0", "guest1"} {
		d := &reader{user: user, read: map[string]uint64{}}
		at := int64(10)
		for range n {
			next++
			op := Op{ID: next, User: user, Device: fmt.Sprint("d", r.IntN(2)), Outcome: OK, Call: at}
			moment := at + 1 + r.Int64N(end/int64(n))
			if t := w.logs[r.IntN(len(w.logs))]; r.IntN(3) == 0 && t.state(d, moment).Head > 0 {
				op.Kind, op.Conv, op.Upto = Mark, t.conv, 1+r.Uint64N(t.state(d, moment).Head)
				d.read[t.conv] = max(d.read[t.conv], op.Upto)
			} else {
				op.Kind = Feed
				w.sync(r, d, &op, moment)
			}
			op.Return = moment + 1 + r.Int64N(50)
			at = op.Return + 1
			w.h.Ops = append(w.h.Ops, op)
		}
	}
}

// sync fills in an answer: the rows that differ from what was known under some earlier
// token, which need not be the last.
func (w *world) sync(r *rand.Rand, d *reader, op *Op, moment int64) {
	known := map[string]Row{}
	if len(d.last) > 0 && r.IntN(5) > 0 {
		i := max(0, len(d.last)-1-r.IntN(3))
		op.After, known = d.last[i].ID, d.view[i]
	}
	view := map[string]Row{}
	for _, t := range w.logs {
		row := t.state(d, moment)
		if row.Head == 0 {
			continue
		}
		view[t.conv] = row
		if row != known[t.conv] {
			op.Rows = append(op.Rows, row)
		}
	}
	kept := *op
	d.last, d.view = append(d.last, &kept), append(d.view, view)
}

// state is the true row of a conversation at a moment; none before the user is added.
func (t *truth) state(d *reader, moment int64) Row {
	row := Row{Conv: t.conv, Read: d.read[t.conv]}
	in := false
	for i, e := range t.entries {
		if t.at[i] > moment {
			break
		}
		was := in
		for _, ch := range e.Changes {
			if ch.User == d.user {
				in = ch.Role != 0
			}
		}
		if in || was {
			row.Head, row.MsgNo = e.Seq, e.MsgNo
		}
	}
	if row.Read > 0 {
		row.ReadNo = t.entries[row.Read-1].MsgNo
	}
	return row
}

func TestTrueFeeds(t *testing.T) {
	for seed := range uint64(12) {
		w := generate(plan{seed: seed, clients: 4, ops: 400, convs: 3, lost: 0.02})
		w.feeds(seed, 60)
		if rep := Sweep(w.h, w.finals, nil); !rep.OK() || rep.Feeds == 0 || rep.Marks == 0 {
			t.Errorf("seed %d: %s", seed, rep)
		}
	}
}

// TestPlantedInFeeds damages true feeds in one way at a time.
func TestPlantedInFeeds(t *testing.T) {
	synced := func(user string) func(*Op) bool {
		return func(op *Op) bool { return op.Kind == Feed && op.User == user && len(op.Rows) > 1 }
	}
	never := func(w *world, user, conv string) {
		for i := range w.h.Ops {
			if op := &w.h.Ops[i]; op.User == user {
				op.Rows = slices.DeleteFunc(op.Rows, func(r Row) bool { return r.Conv == conv })
			}
		}
	}
	tests := []struct {
		name  string
		want  Rule
		plant func(*world)
	}{
		{"a conversation is never shown", FeedLost, func(w *world) { never(w, "u0", "c1") }},
		{"a token skips a change", FeedLost, func(w *world) {
			late := w.pick(synced("owner"))
			late.Rows = late.Rows[1:]
			late.Call += 1 << 20 // long behind the change
			late.Return = late.Call + 1
		}},
		{"a version goes back", FeedLost, func(w *world) { w.pick(synced("u0")).Rows[0].Version = 1 }},
		{"a head that never was", FeedAhead, func(w *world) { w.pick(synced("u0")).Rows[0].Head += 10_000 }},
		{"a head before it was sent", FeedAhead, func(w *world) {
			op := w.pick(synced("u0"))
			op.Call, op.Return = op.Call-50_000, op.Return-50_000
		}},
		{"a live frame before the entry can be read", FeedAhead, func(w *world) {
			read := w.pick(func(op *Op) bool { return op.Kind == Read && op.Head > 0 && op.Conv == "c2" })
			e := w.finals[2].Replicas["n1"][read.Head] // the next one, sent already and not yet appended
			for i := range w.h.Ops {
				if op := &w.h.Ops[i]; op.MsgID == e.MsgID && op.User == e.Sender {
					op.Call = min(op.Call, read.Call-3)
				}
			}
			w.h.Ops = append(w.h.Ops, Op{ID: 1 << 40, Kind: Feed, User: "owner", Outcome: OK, Weak: true, Call: read.Call - 2, Return: read.Call - 1,
				Rows: []Row{{Conv: "c2", Head: e.Seq, MsgNo: e.MsgNo}}})
		}},
		{"the feed of a stranger", FeedLeak, func(w *world) { w.pick(synced("u0")).User = "eve" }},
		{"a live frame behind a removal", FeedLeak, func(w *world) {
			last := w.finals[0].Replicas["n1"]
			e := last[len(last)-1]
			w.h.Ops = append(w.h.Ops, Op{ID: 1 << 40, Kind: Feed, User: "gone", Outcome: OK, Weak: true, Call: 1 << 40, Return: 1 << 41,
				Rows: []Row{{Conv: "c0", Head: e.Seq, MsgNo: e.MsgNo}}})
		}},
		{"a mark goes back", MarkLost, func(w *world) {
			for i := range w.h.Ops {
				if op := &w.h.Ops[i]; op.Kind == Feed && op.Call > 20_000 {
					for k := range op.Rows {
						op.Rows[k].Read, op.Rows[k].ReadNo = 0, 0
					}
				}
			}
		}},
		{"a mark goes back between weak answers", MarkLost, func(w *world) {
			for i := range w.h.Ops {
				w.h.Ops[i].Weak = true
			}
			op := w.pick(func(op *Op) bool { return op.Kind == Feed && op.After != 0 && len(op.Rows) > 0 && op.Rows[0].Read > 30 })
			op.Rows[0].Read, op.Rows[0].ReadNo = 1, 0
		}},
		{"a weak answer is older than its token", FeedLost, func(w *world) {
			for i := range w.h.Ops {
				w.h.Ops[i].Weak = true
			}
			op := w.pick(func(op *Op) bool { return op.Kind == Feed && op.After != 0 && len(op.Rows) > 0 && op.Rows[0].Head > 30 })
			op.Rows[0].Head, op.Rows[0].MsgNo = 1, 0
		}},
		{"a mark is not kept", MarkLost, func(w *world) {
			op := w.pick(func(op *Op) bool { return op.Kind == Feed && op.User == "owner" && op.Call > 50_000 })
			w.h.Ops = append(w.h.Ops, Op{ID: 1 << 40, Kind: Mark, Conv: "c0", User: "owner", Outcome: OK, Upto: 10_000, Call: op.Call - 2, Return: op.Call - 1})
		}},
		{"too many are unread", Unread, func(w *world) { w.pick(synced("u0")).Rows[0].MsgNo++ }},
		{"too few are unread", Unread, func(w *world) { w.pick(synced("u0")).Rows[1].ReadNo++ }},
		{"a blocked user writes", Blocked, func(w *world) {
			w.h.Ops = append(w.h.Ops, Op{ID: 1 << 40, Kind: Set, Conv: "c0", User: "owner", Block: true, Outcome: OK, Call: 11, Return: 12})
		}},
		{"a blocked user writes before the block ends", Blocked, func(w *world) {
			e := w.finals[2].Replicas["n1"]
			end := w.pick(func(op *Op) bool { return op.Conv == "c2" && op.Seq > uint64(len(e)/2) })
			w.h.Ops = append(w.h.Ops, Op{ID: 1 << 40, Kind: Set, Conv: "c2", User: "owner", Block: true, Outcome: OK, Call: 11, Return: 12},
				Op{ID: 1<<40 + 1, Kind: Set, Conv: "c2", User: "owner", Outcome: OK, Call: end.Return + 1, Return: end.Return + 2})
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			w := generate(plan{seed: 3, clients: 4, ops: 500, convs: 3})
			w.feeds(3, 80)
			w.t = t
			tt.plant(w)
			if rep := Sweep(w.h, w.finals, nil); !rep.Has(tt.want) {
				t.Errorf("the sweep did not find %q: %s", tt.want, rep)
			}
		})
	}
}

func TestEntriesThatAFeedMustShow(t *testing.T) {
	for _, tt := range []struct {
		shownBy                     Kind
		indexed, acknowledged, lost bool
	}{{Read, false, false, true}, {Stale, false, false, false}, {Stale, false, true, true}, {Read, true, false, false}, {Read, true, true, true}} {
		w := generate(plan{seed: 3, clients: 4, ops: 100, convs: 1})
		log := w.finals[0].Replicas["n1"]
		last, before := log[len(log)-1], log[len(log)-2]
		for i := range w.h.Ops {
			if op := &w.h.Ops[i]; op.Kind.writes() && op.Seq == last.Seq && !tt.acknowledged {
				op.Return = 1 << 42
			}
		}
		w.h.Streams = nil
		w.h.Ops = append(w.h.Ops,
			Op{ID: 1 << 40, Kind: tt.shownBy, Conv: "c0", User: "owner", Outcome: OK, Head: last.Seq, Call: 1 << 39, Return: 1<<39 + 1},
			Op{ID: 1<<40 + 1, Kind: Feed, User: "owner", Outcome: OK, Indexed: tt.indexed, Call: 1 << 40, Return: 1 << 41,
				Rows: []Row{{Conv: "c0", Head: before.Seq, MsgNo: before.MsgNo}}})
		if rep := Sweep(w.h, w.finals, nil); rep.Has(FeedLost) != tt.lost {
			t.Errorf("%+v: %s", tt, rep)
		}
	}
}

// TestBlockEnds: what is sent before a block, or once it may have ended, is no violation,
// and who is blocked may be turned away.
func TestBlockEnds(t *testing.T) {
	for _, outcome := range []Outcome{OK, Unknown} {
		w := generate(plan{seed: 3, clients: 4, ops: 300, convs: 1})
		w.t = t
		refused := *w.pick(acked)
		refused.ID, refused.MsgID, refused.N, refused.Seq, refused.Outcome, refused.Code = 1<<40, "blocked", 0, 0, Refused, "forbidden"
		w.h.Ops = append(w.h.Ops, refused,
			Op{ID: 1<<40 + 1, Kind: Set, Conv: "c0", User: "owner", Block: true, Outcome: OK, Call: 11, Return: 12},
			Op{ID: 1<<40 + 2, Kind: Set, Conv: "c0", User: "owner", Outcome: outcome, Call: 13, Return: 14},
			Op{ID: 1<<40 + 3, Kind: Set, Conv: "c0", User: "owner", Block: true, Outcome: OK, Call: 1 << 40, Return: 1 << 41})
		if rep := Sweep(w.h, w.finals, nil); !rep.OK() {
			t.Errorf("%s: %s", outcome, rep)
		}
	}
}
