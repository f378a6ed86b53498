package conv_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

const teaLink = "https://tea.example/green"

func teaPreview() chat.LinkPreview {
	return chat.LinkPreview{URL: teaLink, Title: "Green <tea>", Text: "80 °C", Site: "Tea"}
}

func (s *scene) entry(seq chat.Seq) *chat.Entry {
	return &askScene(s, reads.Query{Conv: s.in, User: "ann", Mode: reads.After, Seq: seq - 1, Limit: 1}).Entries[0]
}

func (s *scene) preview(seq chat.Seq) *chat.LinkPreview {
	return s.entry(seq).Preview(new(s.note(seq)))
}

func (s *scene) setPreview(user chat.UserID, target chat.Seq, p chat.LinkPreview) conv.SetPreview {
	return conv.SetPreview{Conv: s.in, Sender: user, Device: "phone", ClientID: s.id(), Target: target, Preview: p}
}

// refusal is the code of the error that a read gets.
func (s *scene) refusal(q interface{ Request() ([]byte, error) }) chat.Code {
	b, _ := q.Request()
	if _, err := reads.Answer(nil, view{s.log.Store, s.log.Index}, group, b); err != nil {
		return chat.CodeOf(err)
	}
	return chat.OK
}

func TestForwardIsAppendedOnceAndNeverEdited(t *testing.T) {
	s := newScene(t, fsm.Level3)
	c := fsmtest.Send(s.in, "bob", s.id(), "as it was")
	c.Forward = &chat.Origin{Sender: "dan", TimeMS: 7, Conv: "news", Seq: 3, Title: `"News"`}
	seq := s.ok(c)
	s.equal("the structure", s.entry(seq).Body.Title, `{"forward":{"sender":"dan","time":7,"conv":"news","seq":3,"title":"\"News\""}}`)

	c.Text, c.Forward = "edited meanwhile", &chat.Origin{Sender: "dan", TimeMS: 7}
	s.equal("a retry after an edit of the source", s.ok(c), seq)
	gone := conv.Append{Conv: s.in, Sender: "bob", Device: "phone", ClientID: c.ClientID, SourceGone: true}
	s.equal("a retry after its deletion", s.ok(gone), seq)
	c.Forward.TimeMS++
	s.want(chat.Conflict, c)
	s.want(chat.Forbidden, s.act("bob", chat.Edit, seq, "what dan never said"))

	gone.ClientID = s.id()
	s.want(chat.Invalid, gone)
	c.ClientID = gone.ClientID
	s.want(chat.Invalid, c) // a first attempt that comes after its retry was refused
}

func TestSource(t *testing.T) {
	s := newScene(t, fsm.Level3)
	seq := s.say("bob", 0, "cy")
	s.ok(s.act("bob", chat.Edit, seq, "seen by cy"))
	s.role(chat.NoRole, "cy")
	s.role(chat.Writer, "late")
	ask := func(user, peer chat.UserID) string {
		src := askScene(s, reads.SourceQuery{Conv: s.in, Seq: seq, User: user, Peer: peer})
		return fmt.Sprint(src.Sender, " ", src.Text, " ", src.Shared)
	}
	s.ok(s.act("bob", chat.Edit, seq, "newest"))
	s.equal("for a group", ask("ann", ""), "bob newest false")
	s.equal("for a member", ask("ann", "abe"), "bob newest true")
	for _, peer := range []chat.UserID{"late", "cy", "stranger"} {
		s.equal("for "+string(peer), ask("ann", peer), "bob newest false")
	}
	s.equal("saved", ask("ann", "ann"), "bob newest true")
	for _, q := range []reads.SourceQuery{
		{Seq: seq, User: "cy"}, {Seq: seq, User: "late"}, {Seq: seq, User: "stranger"}, {Seq: 1, User: "ann"}, {Seq: 999, User: "ann"},
	} {
		q.Conv = s.in
		s.equal(fmt.Sprint(q), s.refusal(q), chat.NotFound)
	}
	s.ok(s.act("bob", chat.Redact, seq, ""))
	s.equal("deleted", s.refusal(reads.SourceQuery{Conv: s.in, Seq: seq, User: "ann"}), chat.NotFound)
}

func TestPreviewFollowsItsMessage(t *testing.T) {
	s := newScene(t, fsm.Level3)
	p, none := teaPreview(), (*chat.LinkPreview)(nil)
	c := fsmtest.Send(s.in, "bob", s.id(), "see "+teaLink+".")
	seq := s.ok(c)
	c.Preview = &p
	s.equal("a retry for which the preview is ready", s.ok(c), seq)

	s.want(chat.Forbidden, s.setPreview("ann", seq, p))
	late := s.ok(s.setPreview("bob", seq, p))
	s.equal("the late preview", s.preview(seq), &p)
	s.equal("the text that released clients get", s.entry(late).Body.Text, c.Text)
	s.equal("edited", s.note(seq).Edit, 0)
	s.ok(s.act("bob", chat.Edit, seq, teaLink+" is it"))
	s.equal("after an edit", s.preview(seq), &p)
	s.equal("in a copy", new(askScene(s, reads.SourceQuery{Conv: s.in, Seq: seq, User: "ann"})).Content().Preview, &p)

	s.ok(s.setPreview("bob", seq, chat.LinkPreview{}))
	s.ok(s.setPreview("bob", seq, p))
	s.ok(s.act("bob", chat.Edit, seq, teaLink))
	s.equal("taken away", s.preview(seq), none)

	c.ClientID = s.id()
	second := s.ok(c)
	s.equal("sent along", s.preview(second), &p)
	s.ok(s.act("bob", chat.Edit, second, teaLink+"er"))
	s.equal("after its link became another", s.preview(second), none)

	s.ok(s.act("bob", chat.Redact, seq, ""))
	s.ok(s.act("bob", chat.Redact, second, ""))
	s.want(chat.Invalid, s.setPreview("bob", second, p))
	for _, e := range askScene(s, reads.Query{Conv: s.in, User: "ann"}).Entries {
		s.equal(fmt.Sprint("the preview in entry ", e.Seq), strings.Contains(e.Body.Title, p.Title), false)
	}
}

func TestPreviewNeverCostsTheMessage(t *testing.T) {
	s := newScene(t, fsm.Level3)
	c := fsmtest.Send(s.in, "bob", s.id(), teaLink)
	for range 8 {
		c.Attachments = append(c.Attachments, chat.Attachment{Name: "a", Reference: strings.Repeat("r", 2005)})
	}
	c.Preview = &chat.LinkPreview{URL: teaLink, Title: strings.Repeat("茶", chat.PreviewTitleRunesMax)}
	s.equal("beside attachments that leave no room", s.preview(s.ok(c)), (*chat.LinkPreview)(nil))
}

func TestReactors(t *testing.T) {
	s := newScene(t, fsm.Level3)
	seq, other := s.say("ann", 0), s.say("ann", 0)
	for _, r := range []chat.Reactor{{User: "cy", Text: "❤️"}, {User: "ann", Text: "👍"}, {User: "bob", Text: "❤"}, {User: "abe", Text: "👍"}} {
		s.ok(s.act(r.User, chat.React, seq, r.Text))
	}
	s.ok(s.act("abe", chat.React, seq, ""))
	s.ok(s.act("abe", chat.React, other, "🎉"))
	q := reads.ReactorsQuery{Conv: s.in, Seq: seq, User: "cy", Limit: 2}
	s.equal("the first page", askScene(s, q), "{[{ann 👍} {bob ❤️}] bob}")
	q.After = "bob"
	s.equal("the second", askScene(s, q), "{[{cy ❤️}] }")
	q.After, q.Text = "", "❤"
	s.equal("by emoji", askScene(s, q), "{[{bob ❤️} {cy ❤️}] }")

	s.role(chat.NoRole, "cy")
	s.role(chat.Writer, "late")
	s.equal("a former member", s.refusal(q), chat.NotFound)
	q.User = "late"
	s.equal("who cannot see the message", s.refusal(q), chat.Invalid)
	s.ok(s.act("ann", chat.Redact, seq, ""))
	q.User = "ann"
	s.equal("of a deleted message", askScene(s, q), "{[] }")
}

func TestSavedMessages(t *testing.T) {
	s := newScene(t, fsm.Level2)
	s.in = chat.SavedID("dan")
	c := fsmtest.Send(s.in, "dan", s.id(), "milk")
	c.Direct = "dan"
	s.want(chat.Invalid, c)
	s.ok(fsm.RaiseLevel{To: fsm.Level3})
	s.equal("the first message", s.ok(c), 2)
	s.equal("read", s.row("dan").Read, 2)
	s.equal("members", len(askScene(s, reads.InfoQuery{Conv: s.in, User: "dan"}).Members), 1)
	s.want(chat.NotFound, fsmtest.Send(s.in, "ann", s.id(), "hello"))

	remove := conv.Delete{Conv: s.in, Actor: "dan", Device: "phone", ClientID: s.id()}
	s.want(chat.Invalid, remove)
	remove.Device = ""
	s.ok(remove)
	s.equal("after the user's deletion", s.refusal(reads.Query{Conv: s.in, User: "dan"}), chat.NotFound)
}

func TestPreviewFollowsACorrectedLink(t *testing.T) {
	s := newScene(t, fsm.Level4)
	green, black := teaPreview(), chat.LinkPreview{URL: "https://tea.example/black", Title: "Black"}
	message := fsmtest.Send(s.in, "bob", s.id(), green.URL)
	message.Preview = &green
	seq := s.ok(message)
	edit := func(text string) chat.Seq { return s.ok(s.act("bob", chat.Edit, seq, text)) }
	replace := func(edit chat.Seq, p chat.LinkPreview) *chat.LinkPreview {
		s.ok(conv.ReplacePreview{SetPreview: s.setPreview("bob", seq, p), Edit: edit})
		return s.preview(seq)
	}

	corrected := edit(black.URL)
	s.equal("after the link was edited out", s.preview(seq) == nil, true)
	s.equal("the preview of the corrected link", replace(corrected, black), &black)
	s.equal("the preview of a link that is not in the text", replace(edit(black.URL+" again"), green), &black)

	both := edit(green.URL + " " + black.URL)
	s.ok(s.setPreview("bob", seq, chat.LinkPreview{}))
	s.equal("a preview that arrives after the sender removed the preview", replace(both, green) == nil, true)
}
