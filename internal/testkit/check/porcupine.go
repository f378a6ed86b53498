package check

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

// SampleOpsMax limits the operations per conversation that are passed to porcupine. It keeps n bits per state, so its memory
// use is quadratic.
const SampleOpsMax = 5000

// in and out are the input and output of an operation in the model.
type in struct {
	write    bool
	conv     string
	id       string
	sum      Sum
	from     uint64
	limit    uint64
	repeated bool // more than one call used this id, so the log is searched for it

	// The search order, which [order] sets. A read has turn n if it is the n-th of the reads of one head, and 0 if it shows no head. An
	// append comes after all reads of the previous head.
	turn, after int
}

type out struct {
	seq     uint64 // of a write; 0 = not known
	head    uint64 // named by a read; 0 = not named
	entries []Seen
}

// state is a state of the model.
type state struct {
	log   *node
	turns int // reads of the log's head that have had their turn
}

// node is a log as an immutable list, newest first.
type node struct {
	id   string
	sum  Sum
	seq  uint64
	hash uint64
	prev *node
}

func (n *node) head() uint64 {
	if n == nil {
		return 0
	}
	return n.seq
}

func (n *node) digest() uint64 {
	if n == nil {
		return 0
	}
	return n.hash
}

func push(n *node, id string, sum Sum) *node {
	seq := n.head() + 1
	return &node{id, sum, seq, uint64(SumOf(fmt.Sprint(n.digest(), seq, id, uint64(sum)))), n}
}

// model is a sequential conversation log. An append returns the next sequence number, or the original number for a duplicate
// ID. A read returns a range of the current log.
func model() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return state{} },
		Step: func(s, i, o any) (bool, any) { return s.(state).step(i.(in), o.(out)) },
		Equal: func(a, b any) bool {
			x, y := a.(state), b.(state)
			return x.turns == y.turns && x.log.head() == y.log.head() && x.log.digest() == y.log.digest()
		},
		Hash:              func(s any) uint64 { return s.(state).log.digest() },
		DescribeOperation: describe,
	}
}

func (s state) step(i in, o out) (ok bool, next state) {
	switch {
	case !i.write && i.turn == 0:
		return readFits(s.log, i, o), s
	case !i.write:
		return i.turn == s.turns+1 && readFits(s.log, i, o), state{s.log, i.turn}
	case i.repeated:
		for p := s.log; p != nil; p = p.prev {
			if p.id == i.id {
				return o.seq == 0 || o.seq == p.seq, s
			}
		}
	}
	if s.turns < i.after || o.seq != 0 && o.seq != s.log.head()+1 {
		return false, s
	}
	return true, state{log: push(s.log, i.id, i.sum)}
}

// order restricts the search to one order of the reads that show the same head. ops must be sorted by their calls.
//
// Every linearization has these reads between the append of that head and the next append. They do not change the log, so sorting that
// stretch by call times gives another linearization, and the restriction changes no verdict. Without it, the search tries every subset of
// the reads that an outage keeps open.
func order(ops []porcupine.Operation) {
	reads := map[uint64]int{} // by head
	for k := range ops {
		i, o := ops[k].Input.(in), ops[k].Output.(out)
		head := o.head
		if n := uint64(len(o.entries)); head == 0 && n > 0 && (i.from == 0 || n < i.limit) { // the page reaches the head
			head = o.entries[n-1].Seq
		}
		if head > 0 {
			reads[head]++
			i.turn = reads[head]
			ops[k].Input = i
		}
	}
	for k := range ops {
		if i := ops[k].Input.(in); i.write {
			i.after = reads[ops[k].Output.(out).seq-1]
			ops[k].Input = i
		}
	}
}

func describe(i, o any) string {
	a, b := i.(in), o.(out)
	if a.write {
		return fmt.Sprintf("append %s → %d", a.id, b.seq)
	}
	return fmt.Sprintf("read from %d limit %d → %d entries, head %d", a.from, a.limit, len(b.entries), b.head)
}

func readFits(s *node, i in, o out) bool {
	head := s.head()
	if o.head != 0 && o.head != head {
		return false
	}
	first, last := i.from, min(head, i.from+i.limit-1)
	if i.from == 0 {
		first, last = head-min(head, i.limit)+1, head
	}
	want := 0
	if last >= first {
		want = int(last - first + 1)
	}
	if len(o.entries) != want {
		return false
	}
	for p := s; p != nil && want > 0; p = p.prev {
		if p.seq > last {
			continue
		}
		if e := o.entries[want-1]; e.Seq != p.seq || e.Sum != p.sum {
			return false
		}
		want--
	}
	return want == 0
}

// sample selects the operations of one conversation for the model, up to a limit and a cutoff time. An unknown outcome is
// resolved from the final log. If the log does not contain it, the operation is omitted.
func sample(h *History, f Final, most int) []porcupine.Operation {
	c := &conv{name: f.Conv, rep: &Report{}, byID: map[string]uint64{}, called: map[string]int64{}}
	c.replicas(f)
	for i := range h.Ops {
		if h.Ops[i].Conv == f.Conv && h.Ops[i].Outcome != Refused && (h.Ops[i].Kind.writes() || h.Ops[i].Kind == Read) {
			c.ops = append(c.ops, &h.Ops[i])
		}
	}
	c.dense()
	c.intruders()
	sort.Slice(c.ops, func(i, j int) bool { return c.ops[i].Call < c.ops[j].Call })
	cut := int64(math.MaxInt64)
	if len(c.ops) > most {
		cut = c.ops[most].Call
		c.ops = c.ops[:most]
	}
	steps := c.certain(cut)
	uses := map[string]int{}
	for _, op := range c.ops {
		uses[key(op.User, op.MsgID)]++
	}
	var res []porcupine.Operation
	for n, op := range c.ops {
		if op.Kind == Read {
			if op.Outcome == OK && op.Return < cut && c.access.constant(op.User) {
				ret := op.Return
				if op.Head > 0 {
					ret = narrow(steps, op, op.Head+1)
				}
				res = append(res, porcupine.Operation{ClientId: n, Call: op.Call, Return: ret,
					Input: in{conv: op.Conv, from: op.From, limit: op.Limit}, Output: out{head: op.Head, entries: c.unerased(op.Entries)}})
			}
			continue
		}
		k := key(op.User, op.MsgID)
		o, ret := out{seq: op.Seq}, narrow(steps, op, op.Seq)
		if op.Outcome == Unknown || op.Return >= cut {
			at := c.byID[k]
			seen, ok := firstSight(steps, at)
			if at == 0 || !ok {
				continue // without effect in the sample
			}
			o, ret = out{seq: at}, max(seen, op.Call+1)
		}
		res = append(res, porcupine.Operation{ClientId: n, Call: op.Call, Return: ret,
			Input: in{write: true, conv: op.Conv, id: k, sum: c.sumOf(c.byID[k], op.Sum), repeated: uses[k] > 1}, Output: o})
	}
	order(res)
	return res
}

// sumOf is like sum, but returns 0 for a deleted entry. The model does not know about deletions, and a reader may have seen the
// entry before or after its deletion.
func (c *conv) sumOf(seq uint64, sum Sum) Sum {
	if 0 < seq && seq <= c.head() && c.log[seq-1].Erased {
		return 0
	}
	return sum
}

func (c *conv) unerased(entries []Seen) []Seen {
	entries = slices.Clone(entries)
	for i := range entries {
		entries[i].Sum = c.sumOf(entries[i].Seq, entries[i].Sum)
	}
	return entries
}

// certain returns, in time order, the moments before the cutoff at which a response showed a new highest seq.
func (c *conv) certain(cut int64) []fact { return rising(c.facts(), cut) }

// rising keeps only the facts before the cutoff that have a new highest seq.
func rising(facts []fact, cut int64) []fact {
	sort.Slice(facts, func(i, j int) bool { return facts[i].at < facts[j].at })
	var steps []fact
	var top uint64
	for _, f := range facts {
		if f.at < cut && f.seq > top {
			top, steps = f.seq, append(steps, f)
		}
	}
	return steps
}

// narrow shortens an operation to the time when seq was confirmed, if it can have taken effect by then. An append has taken
// effect once its seq is seen, and a read of a head before the next seq is seen. This excludes no valid order.
func narrow(steps []fact, op *Op, seq uint64) int64 {
	if seen, ok := firstSight(steps, seq); ok && seen > op.Call {
		return min(op.Return, seen)
	}
	return op.Return
}

// firstSight returns the time when seq was first confirmed. Without it, an operation with an unknown outcome would stay open
// until the end, and the search space would explode.
func firstSight(steps []fact, seq uint64) (at int64, ok bool) {
	i := sort.Search(len(steps), func(i int) bool { return steps[i].seq >= seq })
	if i == len(steps) {
		return 0, false
	}
	return steps[i].at, true
}

// Porcupine checks the conversations one after the other until the budget is used
// up and adds what it rejects to rep. page, if not nil, is called with the
// visualisation of a rejected history.
func Porcupine(h *History, finals []Final, budget time.Duration, rep *Report, page func(conv string, info porcupine.LinearizationInfo)) {
	end := time.Now().Add(budget)
	for _, f := range finals {
		left := min(time.Until(end), budget/2)
		if left <= 0 {
			rep.Undecided++
			continue
		}
		ops := sample(h, f, SampleOpsMax)
		res, info := porcupine.CheckOperationsVerbose(model(), ops, left)
		if res == porcupine.Unknown {
			rep.Undecided++
			continue
		}
		rep.Decided++
		rep.Sampled += len(ops)
		if res == porcupine.Illegal {
			rep.add(NonLin, f.Conv, "the conversation's %d operations are not linearizable", len(ops))
			if page != nil {
				page(f.Conv, info)
			}
		}
	}
}

// Visualize writes porcupine's page of one history to path.
func Visualize(info porcupine.LinearizationInfo, path string) error {
	return porcupine.VisualizePath(model(), info, path)
}
