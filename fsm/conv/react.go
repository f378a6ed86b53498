package conv

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// React adds or removes one reaction, and keeps the sender's others. If that changes nothing, it succeeds without an entry.
type React struct {
	Conv     chat.ConvID
	Sender   chat.UserID
	Device   chat.DeviceID
	ClientID chat.ClientID
	Target   chat.Seq
	Text     string // for a removal in an end-to-end encrypted conversation, only the reaction's tag
	Remove   bool
}

// Tag implements [fsm.Command].
func (React) Tag() fsm.Tag { return fsm.TagReact }

// Subjects implements [fsm.Overwriter].
func (c React) Subjects() []string { return fsm.SubjectOf("reaction", c.Target, c.Sender) }

// AppendBody implements [fsm.Command].
func (c React) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *React) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.Sender, &c.Device, &c.ClientID)
	fsm.Uint(f, 5, &c.Target, math.MaxUint64)
	fsm.Text(f, 6, &c.Text)
	fsm.Bool(f, 7, &c.Remove)
}

// react applies [React].
func (m *Machine) react(c *React) (fsm.Result, error) {
	act := &Act{Conv: c.Conv, Sender: c.Sender, Device: c.Device, ClientID: c.ClientID, Type: chat.React, Target: c.Target}
	how := revision{removes: c.Text}
	if !c.Remove {
		act.Text, how = c.Text, revision{adds: true}
	}
	if how.removes == "" && chat.CountedReaction(c.Conv, act.Text) == "" {
		return fsm.Refuse(chat.Invalid, "the reaction to add or remove is missing"), nil
	}
	res, err := m.actWith(act, how)
	if err != nil {
		return res, err
	}
	return m.ackUnchanged(act, res)
}

// ackUnchanged turns [reactionUnchanged] into an acknowledgement, and returns other results as they are.
func (m *Machine) ackUnchanged(c *Act, res fsm.Result) (fsm.Result, error) {
	if reason, _ := res.Reason(); reason != reasonUnchanged {
		return res, nil
	}
	h := m.hot.get([]byte(c.Conv))
	if msg, err := m.message(h, []byte(c.Sender), c.Target); err != nil || msg == nil {
		return noMessage, err
	}
	return m.repeat(h, c.Target, nil)
}

// A [React] that changes nothing has no entry by which its retries are recognized. It is stored like a rejection instead, so that a late
// copy cannot undo a later change. Every attempt is acknowledged with the target message. The same holds for an [Act] on a poll.
const reasonUnchanged chat.Reason = "unchanged"

var reactionUnchanged = fsm.Refuse(chat.Invalid, "").WithReason(reasonUnchanged)

// reacting is an action on its user's reactions to one message.
type reacting struct {
	*action
	msg *target
	own rows.Reactions
}

func (a *action) reactingTo(msg *target) (*reacting, error) {
	r := &reacting{action: a, msg: msg}
	_, err := rows.Get(a.m.tx.W, rows.ReactionKey(&a.h.Prefix, msg.seq, a.user), &r.own)
	return r, err
}

// react adds, removes or replaces a reaction. A replacement affects only [rows.Reactions.Latest], because its client may not know the others.
func (a *action) react(msg *target, written string, how revision) (fsm.Result, error) {
	r, err := a.reactingTo(msg)
	if err != nil {
		return fsm.Result{}, err
	}
	text, all := cmp.Or(how.removes, chat.CountedReaction(a.h.ID, written)), r.own.All()
	if text != "" && a.m.tx.Level >= fsm.Level3 && !chat.IsPrivate(a.h.ID) {
		text = msg.spelling(text, all)
		written = text
	}
	at := slices.IndexFunc(all, func(own rows.Reaction) bool { return own.Text == text })
	replaced := r.own.Latest.Text
	if how.adds {
		replaced = ""
	}
	if how.removes != "" && at < 0 || how.adds && at >= 0 && a.m.kind != rows.ByImporter { // an import for level 4 may return to an earlier reaction
		return a.keep(reactionUnchanged)
	}
	if msg.poll != nil {
		var res fsm.Result
		if replaced, res, err = r.vote(text, replaced); err != nil {
			return res, err
		} else if res.Refused() {
			return a.keep(res)
		}
	}
	switch {
	case how.removes != "":
		return r.change(text, "")
	case text == "" && len(all) == 0:
		return a.refuse(chat.Invalid, "you have not reacted to this message")
	case text == "":
		return r.change(all[len(all)-1].Text, written)
	case at < 0:
		return r.change(replaced, written)
	case text == r.own.Latest.Text && msg.poll != nil:
		return a.keep(reactionUnchanged)
	case text == r.own.Latest.Text:
		return a.m.repeat(a.h, all[at].Seq, nil)
	}
	return r.makeLatest(replaced, text, written)
}

// makeLatest replaces a reaction with one that the user already has. The last entry removes and adds that one, so that its count stays the same.
func (r *reacting) makeLatest(replaced, text, written string) (fsm.Result, error) {
	if replaced != "" {
		r.unnamed = true
		if res, err := r.m.withOwnSalt(0, func() (fsm.Result, error) { return r.change(replaced, "") }); err != nil {
			return res, err
		}
		r.unnamed = false
	}
	return r.m.withOwnSalt(1, func() (fsm.Result, error) { return r.change(text, written) })
}

// change appends an entry that removes one of the user's reactions and then adds one. Either may be empty.
func (r *reacting) change(removed, written string) (fsm.Result, error) {
	added, kindsMax := chat.CountedReaction(r.h.ID, written), chat.ReactionKindsMax
	if r.m.tx.Level < fsm.Level5 {
		kindsMax = rows.Level4ReactionKindsMax
	}
	isNew := added != "" && !slices.ContainsFunc(r.msg.Reactions, func(one chat.Reaction) bool { return one.Text == added })
	if poll := r.msg.poll; poll != nil && isNew && !poll.IsVote(added) { // other emoji must leave room for the votes
		kindsMax -= poll.Count
	}
	r.msg.Reactions = chat.ReplaceReaction(r.msg.Reactions, removed, added)
	r.own.Apply(r.h.Seq+1, removed, added)
	count := len(r.own.All())
	switch {
	case count > chat.OwnReactionsMax:
		return r.keep(fsm.Refuse(chat.Invalid, fmt.Sprintf("a user can have at most %d reactions to one message: remove one first", chat.OwnReactionsMax)).
			WithReason(chat.ReasonOwnReactionLimit).WithArgs(chat.Args{Limit: chat.OwnReactionsMax}))
	case len(r.msg.Reactions) > kindsMax:
		return r.keep(fsm.Refuse(chat.Invalid, fmt.Sprintf("this message has reached the limit of %d different reactions", kindsMax)).
			WithReason(chat.ReasonTooManyReactions).WithArgs(chat.Args{Limit: int64(kindsMax)}))
	}
	res, err := r.annotate(r.msg, rows.View{Type: chat.React, Text: []byte(written), Title: []byte(removed)})
	if err == nil && !res.Refused() {
		err = r.tellAuthor(removed, added)
	}
	key := rows.ReactionKey(&r.h.Prefix, r.msg.seq, r.user)
	if count == 0 {
		return res, cmp.Or(err, r.m.tx.W.Delete(key))
	}
	return res, cmp.Or(err, r.m.put(key, &r.own))
}

// eraseReaction removes the reaction that the entry seq added, if the user still has it.
func (a *action) eraseReaction(msg *target, seq chat.Seq) (fsm.Result, error) {
	r, err := a.reactingTo(msg)
	if err != nil {
		return fsm.Result{}, err
	}
	for _, own := range r.own.All() {
		if own.Seq == seq {
			return r.change(own.Text, "")
		}
	}
	return fsm.Result{}, nil
}

// spelling returns the spelling to store for the reaction `text`. If the message already has an equivalent reaction, the result
// is that reaction, and otherwise it is `text` itself. Clients compare reactions byte for byte, so they would otherwise count
// equivalent spellings separately.
func (t *target) spelling(text string, own []rows.Reaction) string {
	for _, r := range own {
		if chat.SameReaction(r.Text, text) {
			return r.Text
		}
	}
	for _, r := range t.Reactions {
		if chat.SameReaction(r.Text, text) {
			return r.Text
		}
	}
	return text
}
