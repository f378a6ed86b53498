package workload

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/check"
)

// DeletedTimes returns when the messages were sent that the final reads found deleted.
func (l *Workload) DeletedTimes() (times []time.Time) {
	for _, f := range l.finals {
		for _, e := range f.Replicas[l.c.Nodes()[0].Node] {
			if e.Message && isDeleted(e.Seen) {
				times = append(times, time.UnixMilli(e.TimeMS))
			}
		}
	}
	return times
}

func isDeleted(e check.Seen) bool { return e.Erased && e.Shows == 0 }

// CheckCopy compares a restored cluster with the final reads. It must have the same entries up to the given heads, and no text that was
// deleted. Unless until is zero, it must have no later message.
func (l *Workload) CheckCopy(ctx context.Context, address string, heads map[string]uint64, until time.Time) error {
	cl, err := l.connect(ctx, auditor, "copy", []string{"http://" + address}, patient)
	if err != nil {
		return err
	}
	defer cl.Close() //nolint:errcheck // it has only read
	for _, f := range l.finals {
		if slices.ContainsFunc(l.pairs, func(p *pair) bool { return p.conv == f.Conv }) { // the auditor is not a member
			continue
		}
		want, head := f.Replicas[l.c.Nodes()[0].Node], heads[f.Conv]
		got, _, _, err := readLog(ctx, cl, f.Conv, 0)
		if err != nil {
			return fmt.Errorf("read %s: %w", f.Conv, err)
		}
		if uint64(len(got)) < head {
			return fmt.Errorf("%s ends at seq %d, but seq %d was acknowledged", f.Conv, len(got), head)
		}
		for i, e := range got {
			switch {
			case e.Seq > head && !e.Message: // a restore appends the later deletions
			case i >= len(want) || e.Root != want[i].Root || e.MsgNo != want[i].MsgNo:
				return fmt.Errorf("seq %d of %s differs from the original", e.Seq, f.Conv)
			case e.Message && isDeleted(e.Seen) != isDeleted(want[i].Seen): // the root covers the rest, and an edit may be later than the copy
				return fmt.Errorf("%s has the message %+v instead of %+v", f.Conv, e.Seen, want[i].Seen)
			case e.Message && !until.IsZero() && e.TimeMS > until.UnixMilli():
				return fmt.Errorf("seq %d of %s is %d ms later than the restore point", e.Seq, f.Conv, e.TimeMS-until.UnixMilli())
			}
		}
	}
	return nil
}
