package conv_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// Ann answers in the thread of her own message. That is unread for the visitor bob, and for the others if the conversation has no title.
func TestWhoFollowsEveryThread(t *testing.T) {
	for name, tt := range map[string]struct {
		level           fsm.Level
		title           string
		added           int
		visitor, member int // their numbers of unread threads
	}{
		"with a title":    {level: fsm.Level10, title: "Order 7", visitor: 1},
		"without a title": {level: fsm.Level10, visitor: 1, member: 1},
		"20 members":      {level: fsm.Level10, added: 16, visitor: 1, member: 1},
		"21 members":      {level: fsm.Level10, added: 17},
		"level 9":         {level: fsm.Level9},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, tt.level)
			s.ok(s.alter(chat.AlterTitle, chat.Settings{Title: tt.title}))
			for i := range tt.added {
				s.role(chat.Writer, chat.UserID(fmt.Sprint("u", i)))
			}
			question := s.keeping("bob")
			question.Visitor = tt.level >= fsm.Level10
			s.ok(question)
			root := s.say("ann", 0)
			s.answer("ann", root)
			s.equal("unread threads", []int{s.row("bob").Threads, s.row("cy").Threads, s.row("ann").Threads}, []int{tt.visitor, tt.member, 0})

			s.ok(conv.Follow{Conv: s.in, User: "bob", Target: root, Stop: true})
			s.answer("ann", root)
			s.equal("after unfollowing", s.row("bob").Threads, 0)
		})
	}
}
