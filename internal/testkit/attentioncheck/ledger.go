// Package attentioncheck checks the guarantee of docs/reference/attention.md for one user. A test records in a [Ledger] what others have
// sent, what was on the user's screens, what the user has marked as read, and which alerts they got. The ledger then names the violated rules.
//
// It shares no code with the server or the clients.
package attentioncheck

import (
	"fmt"
	"slices"
)

// Kind says why a message concerns the user.
type Kind uint8

// The kinds of messages. All but Chatter are addressed to the user.
const (
	Chatter Kind = iota
	Direct
	Mention
	Reply // in a thread that the user follows
)

// Message is a message that someone else has sent to the user.
type Message struct {
	Name   string // identifies it on screens and in alerts
	Conv   string
	Seq    uint64
	Thread uint64 // for a thread-only reply, the thread's first message
	Kind   Kind

	// Batch numbers the bursts in which messages arrive. An alert stands for the messages of its conversation up to its own batch.
	Batch int
	// Silenced is set if the user's preferences exclude alerts for the message.
	Silenced bool
}

// Row is what the server reports about one conversation.
type Row struct {
	Read             uint64
	Seen             []uint64          // messages after Read that no longer count as mentions
	ThreadUnreadFrom map[uint64]uint64 // by thread; absent or 0 if the thread has no unread reply
	Counts           Counts
}

func (r *Row) isUnread(m *Message) bool {
	if m.Thread == 0 {
		return m.Seq > r.Read
	}
	from := r.ThreadUnreadFrom[m.Thread]
	return from != 0 && m.Seq >= from
}

// Counts are the numbers of a conversation's row.
type Counts struct{ Unread, Mentions, Threads int }

// Violation is a broken rule.
type Violation struct{ Rule, Detail string }

func (v Violation) Error() string { return v.Rule + ": " + v.Detail }

type record struct {
	Message
	noticed bool            // it was on a screen, or the user has marked it as read
	alerted map[string]int  // by medium
	excused map[string]bool // the media that need not alert
}

// Ledger is the history of one user's attention. The zero value is empty. It is not safe for concurrent use.
type Ledger struct {
	records []*record
	byName  map[string]*record
	strays  []Violation // alerts that name no recorded message
}

// Sent records a message.
func (l *Ledger) Sent(m Message) {
	if l.byName == nil {
		l.byName = map[string]*record{}
	}
	r := &record{Message: m, alerted: map[string]int{}, excused: map[string]bool{}}
	l.records, l.byName[m.Name] = append(l.records, r), r
}

// Named returns the message with a name, which must have been recorded.
func (l *Ledger) Named(name string) Message { return l.byName[name].Message }

// Shown records that messages were on a screen in front of the user. It ignores unknown names.
func (l *Ledger) Shown(names ...string) {
	for _, name := range names {
		if r := l.byName[name]; r != nil {
			r.noticed = true
		}
	}
}

// MarkedRead records that the user has knowingly marked the messages so far as read for which covers returns true.
func (l *Ledger) MarkedRead(covers func(*Message) bool) {
	for _, r := range l.records {
		r.noticed = r.noticed || covers(&r.Message)
	}
}

// Excuse records that a medium need not alert the user of some messages so far, for example because the user was looking at their place.
func (l *Ledger) Excuse(medium string, covers func(*Message) bool) {
	for _, r := range l.records {
		r.excused[medium] = r.excused[medium] || covers(&r.Message)
	}
}

// Alerted records an alert. A medium is a device's page, a push subscription or a mailbox.
func (l *Ledger) Alerted(medium, name string) {
	if r := l.byName[name]; r != nil {
		r.alerted[medium]++
		return
	}
	l.strays = append(l.strays, Violation{"alert_unwanted", fmt.Sprintf("%s announces %q, which nobody else has sent", medium, name)})
}

// Hides reports whether a conversation's main timeline, or one of its threads, has an addressed message that the user has not noticed.
func (l *Ledger) Hides(conv string, thread uint64) bool {
	return slices.ContainsFunc(l.records, func(r *record) bool { return r.Conv == conv && r.Thread == thread && r.awaitsUser() })
}

func (r *record) awaitsUser() bool { return r.Kind != Chatter && !r.noticed }

// checkNoticed checks the rule `read_unseen` for a message that is read or seen according to the server.
func (r *record) checkNoticed() []Violation {
	if !r.awaitsUser() {
		return nil
	}
	return []Violation{{"read_unseen", fmt.Sprintf("%+v is read, but was neither shown nor marked as read", r.Message)}}
}

// CheckRow checks the rules `read_unseen` and `count`. Read the row before recording what was shown, because the user may still be reading.
func (l *Ledger) CheckRow(conv string, row Row) (found []Violation) {
	var want Counts
	threads := map[uint64]bool{}
	for _, r := range l.records {
		switch {
		case r.Conv != conv:
		case !row.isUnread(&r.Message):
			found = append(found, r.checkNoticed()...)
		case r.Thread == 0 && slices.Contains(row.Seen, r.Seq):
			want.Unread++
			found = append(found, r.checkNoticed()...)
		case r.Thread != 0:
			threads[r.Thread] = true
		case r.Kind == Mention:
			want.Unread, want.Mentions = want.Unread+1, want.Mentions+1
		default:
			want.Unread++
		}
	}
	want.Threads = len(threads)
	if want != row.Counts {
		found = append(found, Violation{"count", fmt.Sprintf("%s counts %+v, but its read positions leave %+v", conv, row.Counts, want)})
	}
	return found
}

// CheckAlerts checks the rules `alert_twice` and `alert_unwanted`.
func (l *Ledger) CheckAlerts() []Violation {
	found := slices.Clone(l.strays)
	for _, r := range l.records {
		for medium, count := range r.alerted {
			if r.Silenced {
				found = append(found, Violation{"alert_unwanted", fmt.Sprintf("%s announces %+v", medium, r.Message)})
			} else if count > 1 {
				found = append(found, Violation{"alert_twice", fmt.Sprintf("%s announces %+v %d times", medium, r.Message, count)})
			}
		}
	}
	return found
}

// Owed checks the rule `alert_missing` for a medium that announces the given kinds. Alerts take time, so wait until it finds nothing.
func (l *Ledger) Owed(medium string, kinds ...Kind) (found []Violation) {
	announced := map[string]int{} // the latest batch of each conversation
	for _, r := range l.records {
		if r.alerted[medium] > 0 {
			announced[r.Conv] = max(announced[r.Conv], r.Batch)
		}
	}
	for _, r := range l.records {
		waived := r.noticed || r.Silenced || r.excused[medium]
		if slices.Contains(kinds, r.Kind) && !waived && r.Batch > announced[r.Conv] {
			found = append(found, Violation{"alert_missing", fmt.Sprintf("%s has not announced %+v", medium, r.Message)})
		}
	}
	return found
}
