package conv_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// keeping returns a message that marks nothing as read.
func (s *scene) keeping(user chat.UserID) conv.Append {
	c := fsmtest.Send(s.in, user, s.id(), "I have not read the rest")
	c.KeepUnread = true
	return c
}

// Bob has an unread message, mention and reply, and has marked the conversation as unread. He then writes in each possible way.
func TestWritingKeepsUnread(t *testing.T) {
	for name, change := range map[string]func(c *conv.Append, root chat.Seq){
		"a message":         func(*conv.Append, chat.Seq) {},
		"a quote":           func(c *conv.Append, root chat.Seq) { c.Target = root },
		"a reply":           func(c *conv.Append, root chat.Seq) { c.Target, c.ThreadOnly = root, true },
		"@all":              func(c *conv.Append, _ chat.Seq) { c.Everyone = chat.EveryoneAll },
		"@here":             func(c *conv.Append, _ chat.Seq) { c.Everyone = chat.EveryoneHere },
		"mentioning itself": func(c *conv.Append, _ chat.Seq) { c.Mentions = []chat.UserID{"bob"} },
	} {
		for _, scheduled := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " scheduled ", scheduled), func(t *testing.T) {
				s := newScene(t, fsm.Level9)
				root := s.say("bob", 0)
				s.say("ann", 0)
				mention := s.say("ann", 0, "bob")
				reply := s.answer("ann", root)
				s.ok(conv.SetMark{Conv: s.in, User: "bob", Device: "phone", Mask: rows.Unread, Flags: rows.Unread})

				c := s.keeping("bob")
				if scheduled {
					c.KeepUnread, c.Device = false, chat.ScheduledDevice
				}
				change(&c, root)
				s.ok(c)
				s.unread("after writing", "bob", 2, 1, 1, reply)
				row := s.row("bob")
				s.equal("the position, @here and the flag", []any{row.Read, row.Here, row.Flags&rows.Unread != 0}, []any{root, 0, true})

				s.mark(conv.MarkItem{User: "bob", Read: mention})
				s.ok(conv.MarkThread{Conv: s.in, User: "bob", Target: root, Read: reply})
				s.unread("after reading only what ann wrote", "bob", 0, 0, 0, 0)
				s.equal("the thread", askScene(s, reads.ThreadQuery{Conv: s.in, User: "bob", Seq: root}), reads.Thread{Root: root, Following: true})
			})
		}
	}
}

// A sender who has read everything needs no further request, but keeps the flag that they have set as a reminder.
func TestKeepUnreadFollowsAReaderWhoIsUpToDate(t *testing.T) {
	s := newScene(t, fsm.Level9)
	s.mark(conv.MarkItem{User: "bob", Read: s.say("ann", 0)})
	s.ok(conv.SetMark{Conv: s.in, User: "bob", Device: "phone", Mask: rows.Unread, Flags: rows.Unread})
	own := s.ok(s.keeping("bob"))
	row := s.row("bob")
	s.equal("the position and the flag", []any{row.Read, row.Flags&rows.Unread != 0}, []any{own, true})
}

// Ann and bob write, delete and read at random, while messages expire. Bob's count must equal ann's remaining messages after his position.
func TestOwnMessagesAreNeverCounted(t *testing.T) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s, r := newScene(t, fsm.Level9), rand.New(rand.NewPCG(seed, 125))
			s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: 60_000}))
			senders := map[chat.Seq]chat.UserID{}
			var sent []chat.Seq
			var read chat.Seq
			for range 600 {
				switch n := r.IntN(200); {
				case n < 160 || len(sent) == 0:
					user := []chat.UserID{"ann", "bob"}[n%2]
					sent = append(sent, s.ok(s.keeping(user)))
					senders[sent[len(sent)-1]] = user
				case n < 196:
					i := r.IntN(len(sent))
					s.ok(s.act(senders[sent[i]], chat.Redact, sent[i], ""))
					sent = slices.Delete(sent, i, i+1)
				case n < 199:
					read = max(read, sent[r.IntN(len(sent))])
					s.mark(conv.MarkItem{User: "bob", Read: read})
				default:
					s.n += 100_000
					expired := 1 + r.IntN(len(sent))
					s.ok(conv.Trim{Conv: s.in, UpTo: sent[expired-1]})
					sent = sent[expired:]
				}
				unread := slices.DeleteFunc(slices.Clone(sent), func(seq chat.Seq) bool { return seq <= read || senders[seq] == "bob" })
				if got := s.row("bob").Unread(); got != uint64(len(unread)) {
					t.Fatalf("bob has %d unread messages, want %v", got, unread)
				}
			}
		})
	}
}

// The set of own messages is limited. What it forgets counts as unread, so nothing is hidden.
func TestOwnMessagesForgetTheOldest(t *testing.T) {
	var own rows.OwnMessages
	for no := range chat.MsgNo(1000) {
		own = own.With(1 + 100*no)
	}
	keepsLatest := own.Latest() == 99_901 && own.After(99_900).Latest() == 99_901
	if len(own) > 512 || !keepsLatest || own.After(99_901) != "" {
		t.Errorf("the set has %d bytes, and ends with %d", len(own), own.Latest())
	}
}

// An entry does not say whether its sender has read what precedes it, so the receipt is published.
func TestWritingPublishesItsReceipt(t *testing.T) {
	s, events := newScene(t, fsm.Level9), &moves{}
	s.log.Machine.SetSink(events)
	receipts := func(c fsm.Command) []string {
		events.list = nil
		s.ok(c)
		return slices.DeleteFunc(events.list, func(e string) bool { return !strings.Contains(e, "bob in g") })
	}
	s.say("ann", 0)
	s.equal("with keep_unread", len(receipts(s.keeping("bob"))), 0)
	s.equal("without it", len(receipts(fsmtest.Send(s.in, "bob", s.id(), "read"))), 1)
	s.equal("after an own message", len(receipts(fsmtest.Send(s.in, "bob", s.id(), "again"))), 0)
}

// Bob and cy press a button. Only an answer to his own click makes bob follow the thread.
func TestClickDoesNotFollow(t *testing.T) {
	s := newScene(t, fsm.Level9)
	offer := s.offer()
	s.mark(conv.MarkItem{User: "bob", Read: offer})
	own := s.ok(s.click("bob", offer, yesOrNo[0].Label, yesOrNo[0].Value))
	later := s.ok(s.click("cy", offer, yesOrNo[0].Label, yesOrNo[0].Value))
	s.unread("after another's click", "bob", 0, 0, 0, 0)
	s.unread("who offered the buttons", "ann", 0, 0, 1, later)

	answer := s.answer("ann", own)
	s.unread("after an answer to the click", "bob", 0, 0, 1, answer)
	s.ok(s.click("bob", offer, yesOrNo[1].Label, yesOrNo[1].Value))
	s.unread("after another click", "bob", 0, 0, 1, answer)
}

// Dan is added after two messages, of which the second is shared with new members, or both, or none.
func TestNewMemberStartsWithUnreadHistory(t *testing.T) {
	for shared := range 3 {
		t.Run(fmt.Sprint(shared), func(t *testing.T) {
			s := newScene(t, fsm.Level9)
			s.say("bob", 0)
			if shared > 0 {
				s.ok(s.setOptions(conv.Options{Policy: chat.AllHistory, ShareHistory: shared == 2}))
			}
			last := s.say("bob", 0)
			add := func() {
				c := fsmtest.Change(s.in, "ann", s.id(), chat.Writer, "dan")
				c.Unread = true
				s.ok(c)
			}
			add()
			s.unread("after the addition", "dan", shared, 0, 0, 0)

			s.mark(conv.MarkItem{User: "dan", Read: last})
			s.say("bob", 0, "dan")
			s.role(chat.NoRole, "dan")
			s.say("bob", 0)
			add()
			if shared > 0 {
				s.unread("after returning", "dan", 2, 1, 0, 0)
			} else {
				s.unread("after returning", "dan", 0, 0, 0, 0)
			}
		})
	}
}
