package attentioncheck

import (
	"slices"
	"testing"
)

// A channel has chatter, a mention and a reply. Each case continues that history, and must violate exactly the given rules.
func TestLedgerNamesEachViolation(t *testing.T) {
	all := func(*Message) bool { return true }
	unread := Row{Read: 1, ThreadUnreadFrom: map[uint64]uint64{1: 4}, Counts: Counts{Unread: 2, Mentions: 1, Threads: 1}}
	threadUnread := Row{Read: 3, ThreadUnreadFrom: unread.ThreadUnreadFrom, Counts: Counts{Threads: 1}}
	alerts := func(names ...string) func(*Ledger) {
		return func(l *Ledger) {
			for _, name := range names {
				l.Alerted("page", name)
			}
		}
	}
	for _, c := range []struct {
		name string
		then func(*Ledger)
		row  Row
		want []string
	}{
		{"unread and announced", alerts("mention", "reply"), unread, nil},
		{"one alert for both", alerts("reply"), unread, nil},
		{"looking at the place", func(l *Ledger) { l.Excuse("page", all) }, unread, nil},
		{"shown", func(l *Ledger) { l.Shown("mention", "reply") }, Row{Read: 4}, nil},
		{"marked as read", func(l *Ledger) { l.MarkedRead(all) }, Row{Read: 4}, nil},
		{"a mention is read", alerts("reply"), threadUnread, []string{"read_unseen"}},
		{"a reply is read", func(l *Ledger) { l.Shown("mention") }, Row{Read: 4}, []string{"read_unseen", "alert_missing"}},
		{"a wrong count", alerts("reply"), Row{Read: 1, ThreadUnreadFrom: unread.ThreadUnreadFrom}, []string{"count"}},
		{"an earlier alert does not stand for the reply", alerts("mention"), unread, []string{"alert_missing"}},
		{"two alerts", alerts("reply", "reply"), unread, []string{"alert_twice"}},
		{"chatter and an own message alert", alerts("reply", "chatter", "own"), unread, []string{"alert_unwanted", "alert_unwanted"}},
	} {
		var l Ledger
		l.Sent(Message{Name: "chatter", Conv: "ops", Seq: 2, Batch: 1, Silenced: true})
		l.Sent(Message{Name: "mention", Conv: "ops", Seq: 3, Batch: 1, Kind: Mention})
		l.Sent(Message{Name: "reply", Conv: "ops", Seq: 4, Batch: 2, Kind: Reply, Thread: 1})
		c.then(&l)
		var got []string
		for _, v := range slices.Concat(l.CheckRow("ops", c.row), l.CheckAlerts(), l.Owed("page", Mention, Reply)) {
			got = append(got, v.Rule)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the violations are %q, want %q", c.name, got, c.want)
		}
	}
}
