package check

// Fork is the rule that all responses agree on the entry with a given sequence number.
const Fork Rule = "fork"

// Observed checks a history without final logs. It compares acknowledgements, reads and deliveries with each other, and checks rule K13.
func Observed(h *History) *Report {
	type position struct {
		conv string
		seq  uint64
	}
	type witness struct {
		Seen
		id int64 // of the operation or stream
	}
	rep, first := &Report{}, map[position]witness{}
	observe := func(conv string, id int64, e Seen) {
		at := position{conv, e.Seq}
		w, known := first[at]
		switch {
		case known && (w.TimeMS != e.TimeMS || !w.Erased && !e.Erased && w.Sum != e.Sum):
			rep.add(Fork, conv, "operations or streams %d and %d showed different entries at seq %d", w.id, id, e.Seq)
		case !known || w.Erased:
			first[at] = witness{e, id}
		}
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		count(rep, op)
		// An amendment by a former member is acknowledged with the sequence number of the message that it changes.
		if op.Outcome == OK && op.Kind.writes() && op.Kind != Amend {
			observe(op.Conv, op.ID, Seen{Seq: op.Seq, Sum: op.Sum, TimeMS: op.TimeMS})
		}
		for _, e := range op.Entries {
			observe(op.Conv, op.ID, e)
		}
	}
	for _, s := range h.Streams {
		rep.Deliveries += len(s.Got)
		for _, d := range s.Got {
			observe(s.Conv, s.ID, d.Seen)
		}
	}
	accounts(rep, h.Ops)
	return rep
}
