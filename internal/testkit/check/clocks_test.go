package check

import (
	"testing"
	"time"
)

func TestClocks(t *testing.T) {
	start := time.Unix(1_800_000_000, 0)
	ms := func(d time.Duration) int64 { return start.Add(d).UnixMilli() }
	third := []Seen{{Seq: 3, TimeMS: ms(0)}}
	for name, tt := range map[string]struct {
		op       Op
		rejected []Rejection
		want     Rule
	}{
		"a timely message":         {op: Op{Kind: Append, TimeMS: ms(90 * time.Second)}},
		"a future message":         {op: Op{Kind: Append, TimeMS: ms(time.Hour)}, want: Timestamp},
		"time stands still":        {op: Op{Kind: Append, TimeMS: ms(50 * time.Second)}, want: Timestamp},
		"a read of a future entry": {op: Op{Kind: Read, Entries: []Seen{{Seq: 1, TimeMS: ms(time.Hour)}}}, want: Timestamp},
		"a complete read":          {op: Op{Kind: Read, User: "ann", From: 3, Head: 3, Entries: third}},
		"a read beyond the head":   {op: Op{Kind: Stale, User: "ann", From: 4, Head: 3}},
		"a member who joined late": {op: Op{Kind: Read, User: "bob", From: 2, Head: 3, Entries: third}},
		"an entry has expired":     {op: Op{Kind: Read, User: "ann", From: 2, Head: 3, Entries: third}, want: Expired},
		"all entries have expired": {op: Op{Kind: Stale, User: "ann", From: 2, Head: 3}, want: Expired},
		"a rejected token":         {rejected: []Rejection{{At: start}}, want: Token},
	} {
		tt.op.Conv, tt.op.Outcome, tt.op.Call, tt.op.Return = "room", OK, int64(time.Minute), int64(2*time.Minute)
		rep := new(Report)
		Clocks(rep, &History{Ops: []Op{tt.op}}, ClockRun{Start: start, Retained: []string{"room"}, Reader: "ann", Rejections: tt.rejected})
		if rep.OK() != (tt.want == "") || rep.Counts[tt.want] != len(rep.Violations) {
			t.Errorf("%s: want %q, got %s", name, tt.want, rep)
		}
	}
}
