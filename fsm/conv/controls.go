package conv

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire"
)

// Buttons and polls have no rows of their own. A click is a reply, a vote is a reaction, and closing a poll is an edit that keeps its text.

// Controls is what makes a message interactive. At most one of Buttons, Click and Poll is set.
type Controls struct {
	Buttons []chat.Button
	Click   string         // the value of a button of the message that this one replies to
	Poll    chat.PollRules // the text ends with the options
}

func (c *Controls) empty() bool {
	return len(c.Buttons) == 0 && c.Click == "" && c.Poll == chat.PollRules{}
}

// Walk implements [fsm.Walker].
func (c *Controls) Walk(f *fsm.Codec) {
	walkButtons(f, 1, &c.Buttons)
	fsm.Text(f, 2, &c.Click)
	fsm.Uint(f, 3, &c.Poll.Count, chat.PollOptionsMax)
	fsm.Bool(f, 4, &c.Poll.Multiple)
}

func walkButtons(f *fsm.Codec, num int, buttons *[]chat.Button) {
	fsm.List(f, num, buttons, chat.ButtonsMax, func(b *chat.Button, f *fsm.Codec) {
		fsm.Text(f, 1, &b.Label)
		fsm.Text(f, 2, &b.Value)
		fsm.Text(f, 3, &b.Style)
	})
}

// appendFields appends the fields of the message's JSON metadata. The output must never change, because it is stored and hashed.
func (c *Controls) appendFields(b []byte) []byte {
	switch {
	case len(c.Buttons) > 0:
		return wire.AppendButtons(b, c.Buttons)
	case c.Click != "":
		return wire.AppendString(append(b, `,"click":`...), c.Click)
	case c.Poll.Count > 0:
		b = strconv.AppendInt(append(b, `,"poll":{"count":`...), int64(c.Poll.Count), 10)
		return append(appendFlag(b, "multiple", c.Poll.Multiple), '}')
	}
	return b
}

// checkControls validates what does not depend on the conversation's state.
func checkControls(v *AppendView) fsm.Result {
	c, isPoll := &v.Controls, v.Controls.Poll != chat.PollRules{}
	switch {
	case c.empty():
		return fsm.Result{}
	case c.Click != "" && (v.Target == 0 || len(c.Buttons) > 0 || isPoll), isPoll && (len(c.Buttons) > 0 || v.More):
		return fsm.Refuse(chat.Invalid, "a message can have buttons, click one in a reply, or be a poll, but only one of these")
	case isPoll:
		if _, options := c.Poll.Split(string(v.Text)); options == nil { // the before-send webhook may have replaced it
			return fsm.Refuse(chat.Invalid, "the text of a poll must end with its numbered options")
		}
	}
	return fsm.Refuse(chat.CheckButtons(c.Buttons))
}

// checkClick rejects a click on a button that the message does not have now. The label must match too, so that the reply cannot say
// something other than what it does.
func (m *Machine) checkClick(h *hot, msg *target, v *AppendView) (fsm.Result, error) {
	now, err := m.versionOf(h, msg)
	clicked := func(b chat.Button) bool { return b.Value == v.Controls.Click && b.Label == string(v.Text) }
	if err != nil || slices.ContainsFunc(now.buttons, clicked) {
		return fsm.Result{}, err
	}
	return fsm.Refuse(chat.Invalid, "the message has no button with this value and label; read its current buttons").WithReason(chat.ReasonButtonGone), nil
}

// retriedButtons returns the buttons of a retry as they are compared with those of the stored entry. The before-send webhook may rewrite
// labels differently each time, so only the values and styles count if it has rewritten either attempt.
func (m *Machine) retriedButtons(buttons []chat.Button, rewritten bool, was *chat.Structure) []chat.Button {
	if m.tx.Level < fsm.Level9 || buttons == nil {
		return buttons
	}
	sameChoice := func(a, b chat.Button) bool { return a.Value == b.Value && a.Style == b.Style }
	if (rewritten || was.Rewritten) && slices.EqualFunc(buttons, was.Buttons, sameChoice) {
		return was.Buttons
	}
	return buttons
}

// pollOf returns the rules of a poll, or nil for another message. Most messages need no parsing.
func pollOf(e *rows.View) *chat.PollRules {
	if !bytes.Contains(e.Title, []byte(`"poll":{`)) {
		return nil
	}
	return rows.StructureOf(e).Poll
}

func isClick(e *rows.View) bool {
	return bytes.Contains(e.Title, []byte(`"click":`)) && rows.StructureOf(e).Click != ""
}

// vote applies the rules of a poll to an action on the reaction `text`, which is empty for the removal of the user's latest one. It returns
// the reaction to remove instead of `replaced`, or a rejection.
func (r *reacting) vote(text, replaced string) (string, fsm.Result, error) {
	poll, own := r.msg.poll, r.own.All()
	now, err := r.m.versionOf(r.h, r.msg)
	if text == "" && len(own) > 0 {
		text = own[len(own)-1].Text
	}
	earlier := slices.IndexFunc(own, func(one rows.Reaction) bool { return poll.IsVote(one.Text) && one.Text != text })
	switch {
	case now.pollClosed && poll.IsVote(text):
		return "", fsm.Refuse(chat.Invalid, "this poll is closed, so its votes cannot change").WithReason(chat.ReasonPollClosed), err
	case now.pollClosed && poll.IsVote(replaced): // a client that knows only one reaction per user can still add another emoji
		replaced = ""
	case poll.IsVote(text) && !poll.Multiple && earlier >= 0:
		replaced = own[earlier].Text
	}
	return replaced, fsm.Result{}, err
}

// ClosePoll permanently ends the voting in a poll. Below feature level 9, only its author can do that, and from then on whoever may delete it.
type ClosePoll struct {
	Conv     chat.ConvID
	Sender   chat.UserID
	Device   chat.DeviceID
	ClientID chat.ClientID
	Target   chat.Seq
}

// Tag implements [fsm.Command].
func (ClosePoll) Tag() fsm.Tag { return fsm.TagClosePoll }

// AppendBody implements [fsm.Command].
func (c ClosePoll) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *ClosePoll) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.Sender, &c.Device, &c.ClientID)
	fsm.Uint(f, 5, &c.Target, math.MaxUint64)
}

// closePoll applies [ClosePoll].
func (m *Machine) closePoll(c *ClosePoll) (fsm.Result, error) {
	a, res, err := m.start(c.Conv, c.Sender, c.Device, c.ClientID, func(e *rows.View) bool {
		return e.Type == chat.Edit && e.Target == c.Target && (e.Erased() || rows.StructureOf(e).PollClosed)
	})
	if a == nil {
		return res, err
	}
	if res, err = m.mayWrite(a.h, []byte(a.user), a.role); err != nil {
		return res, err
	} else if res.Refused() {
		return a.keep(res)
	}
	msg, err := m.message(a.h, []byte(a.user), c.Target)
	switch {
	case err != nil:
		return res, err
	case !chat.ValidID(c.Device):
		return badDevice, nil
	case msg == nil:
		return a.keep(noMessage)
	case msg.Erased != 0:
		return a.keep(fsm.Refuse(chat.Invalid, "this message has been deleted").WithReason(chat.ReasonMessageDeleted))
	case msg.poll == nil:
		return a.refuse(chat.Invalid, fmt.Sprintf("message %d is not a poll", c.Target))
	case m.tx.Level < fsm.Level9 && !a.mayOn(msg.sender, rows.ChangeContent):
		return a.refuse(chat.Forbidden, "only the author of a poll can close it")
	case !a.mayOn(msg.sender, rows.DeleteMessage):
		return a.refuse(chat.Forbidden, "only the author of a poll or an admin can close it")
	}
	now, err := m.versionOf(a.h, msg)
	if err != nil {
		return res, err
	} else if now.pollClosed {
		return m.repeat(a.h, msg.seq, nil)
	}
	return a.rewrite(msg, now.text, &revision{preview: now.previewAfter(now.text), asSent: true, pollClosed: true})
}
