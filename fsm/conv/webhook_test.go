package conv_test

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func rejectionOf(a conv.Append) conv.Reject {
	return conv.Reject{Conv: a.Conv, Sender: a.Sender, Device: a.Device, ClientID: a.ClientID, Direct: a.Direct}
}

func TestFirstVerdictWins(t *testing.T) {
	s := newScene(t, fsm.Level4)
	allowed, rejected := fsmtest.Send(s.in, "bob", s.id(), "first"), fsmtest.Send(s.in, "bob", s.id(), "second")
	seq := s.ok(allowed)
	s.equal("a rejection after the message", s.ok(rejectionOf(allowed)), seq)
	s.want(chat.Forbidden, rejectionOf(rejected))
	s.want(chat.Forbidden, rejected)
	s.want(chat.NotFound, rejectionOf(fsmtest.Send(s.in, "eve", s.id(), "from a non-member")))

	edit := s.act("bob", chat.Edit, seq, "changed")
	s.want(chat.Forbidden, conv.Reject{Conv: s.in, Sender: "bob", Device: "phone", ClientID: edit.ClientID})
	s.want(chat.Forbidden, edit)

	first := conv.Append{Conv: chat.DirectID("bob", "dee"), Sender: "bob", Device: "phone", ClientID: s.id(), Text: "hello", Direct: "dee"}
	s.want(chat.Forbidden, rejectionOf(first))
	s.want(chat.Forbidden, first)
}

func (s *scene) createWebhook(by chat.UserID, n byte) conv.CreateWebhook {
	return conv.CreateWebhook{Conv: s.in, Actor: by, Hash: chat.Hash{n}, Cluster: "c", Name: "Build bot"}
}

func (s *scene) postWebhook(n byte) conv.PostWebhook {
	return conv.PostWebhook{Conv: s.in, Hash: chat.Hash{n}, ClientID: s.id(), Text: "passed"}
}

// An admin's webhooks are found without reading a row of the conversations that have none.
func TestWebhookDutiesReadOnlyWebhooks(t *testing.T) {
	s := newScene(t, fsm.Level10)
	q := reads.DutiesQuery{User: "abe", OnlyWebhooks: true}
	s.ok(s.createWebhook("abe", 1))
	for i := range 600 {
		s.ok(fsmtest.Group(chat.ConvID(fmt.Sprint("other", i)), "abe", s.id()))
	}
	r := &counting{Reader: s.log.Store}
	b, err := q.Request()
	s.equal("the error of the request", err, nil)
	b, err = reads.Answer(nil, listed{r, s}, group, b)
	s.equal("the error of the read", err, nil)
	page, err := q.Decode(b)
	s.equal("the duties, and the error", []any{page, err}, []any{reads.Duties{List: []reads.Duty{{Conv: s.in, Invites: true}}}, nil})
	if r.rows > 3 {
		t.Errorf("the query reads %d rows", r.rows)
	}
	s.role(chat.Writer, "abe")
	s.role(chat.Admin, "abe")
	s.equal("the duties after a time as a writer", len(askScene(s, q).List), 0)
}

func TestIncomingWebhook(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.want(chat.Forbidden, s.createWebhook("bob", 1))
	s.want(chat.NotFound, s.postWebhook(1))
	s.ok(s.createWebhook("abe", 1))
	s.ok(s.createWebhook("abe", 1))
	s.equal("the list for a writer", s.readCode(reads.WebhooksQuery{Conv: s.in, User: "bob"}), chat.Forbidden)

	post := s.postWebhook(1)
	post.Username, post.Mentions = "ann", []chat.UserID{"bob"}
	seq := s.ok(post)
	e := s.entry(seq)
	s.equal("a retry", s.ok(post), seq)
	s.equal("the author", []any{e.Sender, e.Device}, []any{chat.UserID("hook:Build_bot:010000000000"), chat.WebhookDevice})
	s.equal("the metadata", e.Body.Title, `{"mentions":["bob"],"webhook":{"name":"Build bot","username":"ann"}}`)
	s.equal("unread for the creator", s.row("abe").Unread(), uint64(1))
	s.say("bob", seq)
	s.ok(s.act("abe", chat.Redact, seq, ""))

	post = s.postWebhook(1)
	post.Hash[31] = 1
	s.want(chat.NotFound, post)

	s.ok(conv.RevokeWebhook{Conv: s.in, Actor: "ann", ID: "010000000000"})
	s.want(chat.NotFound, s.postWebhook(1))
	s.want(chat.Conflict, s.createWebhook("abe", 1))
	s.equal("the list", len(askScene(s, reads.WebhooksQuery{Conv: s.in, User: "ann"})), 0)

	for n := range byte(chat.WebhooksMax) {
		s.ok(s.createWebhook("ann", 2+n))
	}
	s.want(chat.TooLarge, s.createWebhook("ann", 100))
}

func TestWebhookEndsWithItsCreator(t *testing.T) {
	for name, loseAccess := range map[string]func(*scene){
		"demoted":  func(s *scene) { s.role(chat.Writer, "abe"); s.role(chat.Admin, "abe") },
		"removed":  func(s *scene) { s.role(chat.NoRole, "abe") },
		"banned":   func(s *scene) { s.ok(s.ban("ann", "abe")) },
		"disabled": func(s *scene) { s.ok(conv.Retire{Conv: s.in, User: "abe"}) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, fsm.Level4)
			s.ok(s.createWebhook("abe", 1))
			s.ok(s.createWebhook("ann", 2))
			loseAccess(s)
			s.want(chat.NotFound, s.postWebhook(1))
			s.ok(s.postWebhook(2))
			s.equal("shown as revoked", askScene(s, reads.WebhooksQuery{Conv: s.in, User: "ann"})[0].CreatorRemoved, true)
		})
		t.Run(name+" and announced", func(t *testing.T) {
			s := newScene(t, fsm.Level8)
			s.ok(s.createWebhook("abe", 1))
			loseAccess(s)
			s.ok(conv.Retire{Conv: s.in, User: "abe"})
			s.equal("mentions of the owner and a writer", []int{s.row("ann").Mentions, s.row("bob").Mentions}, []int{1, 0})
		})
		t.Run(name+" and taken over", func(t *testing.T) {
			const id, sender = "010000000000", `"hook:Build_bot:010000000000"}`
			s := newScene(t, fsm.Level7)
			takeOver := func(by chat.UserID, cluster string) conv.TakeOverWebhook {
				return conv.TakeOverWebhook{Conv: s.in, Actor: by, Device: "phone", ClientID: s.id(), ID: id, Cluster: cluster}
			}
			s.ok(s.createWebhook("abe", 1))
			s.ok(conv.Retire{Conv: s.in, User: "abe", KeepsWebhooks: true})
			last := s.ok(s.postWebhook(1))
			loseAccess(s)
			s.equal("the notice", s.entry(last+1).Body.Text, `{"webhook_stopped":`+sender)
			s.want(chat.Forbidden, takeOver("bob", "c"))
			s.want(chat.Invalid, takeOver("ann", "restored"))
			s.want(chat.NotFound, s.postWebhook(1))

			first := takeOver("ann", "c")
			seq := s.ok(first)
			s.equal("the entry", s.entry(seq).Body.Text, `{"webhook_taken_over":`+sender)
			s.ok(conv.Retire{Conv: s.in, User: "abe"})
			s.ok(s.postWebhook(1))
			s.ok(conv.Retire{Conv: s.in, User: "ann"})
			s.equal("a late retry", s.ok(first), seq)
			s.want(chat.NotFound, s.postWebhook(1))

			byApp := takeOver("backend", "c")
			byApp.App = true
			s.ok(byApp)
			s.ok(s.postWebhook(1))
			s.ok(conv.RevokeWebhook{Conv: s.in, Actor: "ann", ID: id})
			s.want(chat.NotFound, takeOver("ann", "c"))
		})
	}
}

func TestRetireRevokesOnlyTheLinksOfItsSessions(t *testing.T) {
	for name, level := range map[string]fsm.Level{"not recorded": fsm.Level5, "recorded": fsm.Level6} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, level)
			creators := []chat.UserID{"abe", "abe", "abe", "ann"}
			for n, session := range []uint64{7, 8, 0, 7} {
				hook := s.createWebhook(creators[n], byte(n+1))
				for _, hook.Session = range []uint64{session, 9} { // a retry from another session changes nothing
					s.ok(hook)
					s.ok(conv.Invite{Conv: s.in, Actor: hook.Actor, Hash: hook.Hash, Role: chat.Writer, ExpiresMS: now + 1e6, Uses: 1, Session: hook.Session})
				}
			}
			s.ok(conv.Retire{Conv: s.in, User: "abe", Sessions: []uint64{7, 9}})
			for n, w := range askScene(s, reads.WebhooksQuery{Conv: s.in, User: "ann"}) {
				link, ends := askScene(s, reads.InvitationQuery{Conv: s.in, Hash: w.Hash}), n == 0 && level == fsm.Level6
				s.equal("revoked, and the session", []any{w.Revoked(), link.Left == 0, link.Session}, []any{ends, ends, w.Session})
			}
		})
	}
}

func TestWebhookOfTheApplication(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.ok(conv.AsApp(s.in, s.createWebhook("backend", 1)))
	s.ok(conv.AsApp(s.in, s.createWebhook("abe", 2)))
	s.role(chat.NoRole, "abe")
	s.ok(s.postWebhook(1))
	s.ok(s.postWebhook(2))
	s.equal("the list", len(askScene(s, reads.WebhooksQuery{Conv: s.in, User: reads.App})), 2)
}

func TestGoldenWebhookRow(t *testing.T) {
	row := rows.Webhook{Hash: chat.Hash{1}, Cluster: "c", Name: "n", By: "a", CreatedMS: 5, CreatorRemoved: true, DeletedMS: 6}
	if got, want := hex.EncodeToString(rows.Append(nil, &row)), "01"+strings.Repeat("00", 31)+"0163016e0161050206"; got != want {
		t.Errorf("encoding = %s, want %s", got, want)
	}
	row.ResumedIn = "r"
	if got, want := hex.EncodeToString(rows.Append(nil, &row)), "01"+strings.Repeat("00", 31)+"0163016e0161050a060172"; got != want {
		t.Errorf("encoding after a restore = %s, want %s", got, want)
	}
}

func TestImportThatStopsAWebhookTellsTheConversation(t *testing.T) {
	s := newImportedScene(t)
	s.ok(fsm.RaiseLevel{To: fsm.Level7})
	s.extend(chat.OK, lateMember("eve", chat.Admin))
	s.ok(s.createWebhook("eve", 1))
	last := s.ok(s.postWebhook(1))
	s.extend(chat.OK, lateMember("eve", chat.NoRole), lateMessage("ann", 0))
	s.equal("the entry after the batch", s.entry(last+3).Body.Text, `{"webhook_stopped":"hook:Build_bot:010000000000"}`)
	s.extend(chat.OK, lateMessage("ann", 0))
	s.equal("the next entry", s.say("ann", 0), last+5)

	s.ok(fsm.RaiseLevel{To: fsm.Level8})
	s.extend(chat.OK, lateMember("fay", chat.Admin))
	s.ok(s.createWebhook("fay", 2))
	before := s.row("ann").Mentions
	s.extend(chat.OK, lateMember("fay", chat.NoRole), lateMessage("ann", 0))
	s.equal("the owner's mentions", s.row("ann").Mentions, before+1)
}
