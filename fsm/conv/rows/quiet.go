package rows

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// QuietRunMin is the minimum length of a stretch of consecutive entries outside the main timeline (edits, reactions and so on;
// see [Entry.Quiet]) that gets an index row, which lets readers skip the stretch. The row is written when the stretch ends. The
// row's key contains the last sequence number of the stretch, and the row's value contains the first. A shorter stretch needs
// no row, because scanning it is no slower than skipping it.
const QuietRunMin = 16

// ReadQuiet returns the long stretches of consecutive entries that the main timeline omits, such as edits and reactions (see
// [Entry.Quiet]). The stretches are clipped to the sequence numbers lo to hi. It returns the lowest stretches in ascending
// order or, if reverse is set, the highest in descending order. The result may exceed the limit `most` by a few stretches.
func ReadQuiet(r fsm.Reader, p *Prefix, lo, hi chat.Seq, reverse bool, most int) (runs []Interval, err error) {
	head, _, err := ReadHead(r, p)
	if err != nil || head.Annotated.Since == 0 {
		return nil, err
	}
	take := func(run Interval) {
		if run.From <= hi && run.To >= lo {
			runs = append(runs, Interval{From: max(run.From, lo), To: min(run.To, hi)})
		}
	}
	scan := func(from, before chat.Seq, reverse bool, most int) error {
		return r.Scan(p.Numbered(KindQuiet, from), p.Numbered(KindQuiet, before), reverse, func(k, val []byte) (bool, error) {
			var first Number
			err := Decode(k, val, &first)
			take(Interval{From: chat.Seq(first), To: LastSeq(k)})
			most--
			return most > 0, err
		})
	}
	if err := scan(lo, hi, reverse, most); err != nil {
		return nil, err
	}
	if reverse || len(runs) < most { // a stretch that extends past hi has its row at a higher key, or has not ended yet
		err = scan(hi, End, false, 1)
		if open := head.Annotated.Quiet; open != 0 {
			take(Interval{From: open, To: head.Newest.Seq})
		}
	}
	slices.SortFunc(runs, func(a, b Interval) int { return int(a.From) - int(b.From) })
	if reverse {
		slices.Reverse(runs)
	}
	return runs, err
}
