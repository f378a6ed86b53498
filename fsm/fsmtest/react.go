package fsmtest

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// held returns the entries that added the user's present reactions to a message.
func (c *Conversation) held(u chat.UserID, seq chat.Seq) (list []chat.Entry) {
	all := slices.DeleteFunc(c.about(seq, chat.React), func(e chat.Entry) bool { return e.Sender != u })
	for i, e := range all {
		if e.Body.Text != "" && !slices.ContainsFunc(all[i+1:], func(later chat.Entry) bool { return later.Body.Title == e.Body.Text }) {
			list = append(list, e)
		}
	}
	return list
}

// countReactions returns the counts that result from the reaction entries of one message.
func countReactions(reacts []chat.Entry) (list []chat.Reaction) {
	for _, e := range reacts {
		count := func(text string, by int) {
			i := slices.IndexFunc(list, func(r chat.Reaction) bool { return r.Text == text })
			if i < 0 {
				i = len(list)
				list = append(list, chat.Reaction{Text: text})
			}
			if list[i].Count += uint64(by); list[i].Count == 0 {
				list = slices.Delete(list, i, i+1)
			}
		}
		if was := e.Body.Title; was != "" {
			count(was, -1)
		}
		if e.Body.Text != "" {
			count(e.Body.Text, 1)
		}
	}
	return list
}

func (m *Model) sameEmoji(a, b string) bool {
	return m.sameText(conv.Act{Type: chat.React, Text: a}, b)
}

func (m *Model) react(ms int64, salt chat.Salt, c conv.React, got fsm.Result) fsm.Result {
	act := conv.Act{Conv: c.Conv, Sender: c.Sender, Device: c.Device, ClientID: c.ClientID, Type: chat.React, Target: c.Target}
	if !c.Remove {
		act.Text = c.Text
	}
	res := m.hideAck(act, m.actOrReact(ms, salt, conv.Edit{Act: act}, c, got))
	switch reason, _ := res.Reason(); {
	case reason != "unchanged":
		return res
	case m.Convs[c.Conv].message(c.Sender, c.Target) == nil:
		return refuse(chat.Invalid)
	}
	return m.Convs[c.Conv].ack(c.Target, true)
}

// changeReactions applies a permitted reaction. The value of react is zero for a replacement. The generator stays below the limits.
func (m *Model) changeReactions(ms int64, salt chat.Salt, c conv.Act, react conv.React) fsm.Result {
	in := m.Convs[c.Conv]
	held, latest := in.held(c.Sender, c.Target), in.reaction(c.Sender, c.Target).Body.Text
	at := slices.IndexFunc(held, func(e chat.Entry) bool { return m.sameText(c, e.Body.Text) || m.sameEmoji(react.Text, e.Body.Text) })
	change := func(removed, added string) chat.Entry {
		return entry(c, chat.React, c.Target, chat.Body{Title: removed, Text: added})
	}
	switch {
	case react.Remove && at < 0, !react.Remove && react.Text != "" && at >= 0:
		m.got = refuse(chat.Invalid).WithReason("unchanged") // stored for retries
		m.refuse(c, chat.Invalid)
		return m.got
	case react.Remove:
		return in.add(ms, salt, change(held[at].Body.Text, ""))
	case c.Text == "" && len(held) == 0:
		return m.refuse(c, chat.Invalid)
	case c.Text == "":
		return in.add(ms, salt, change(held[len(held)-1].Body.Text, ""))
	case at >= 0 && held[at].Body.Text == latest:
		return in.ack(held[at].Seq, true)
	case at >= 0:
		if latest != "" {
			removal := change(latest, "")
			removal.ClientID = chat.ClientID{}
			in.add(ms, ownSalt(salt, 0), removal)
		}
		return in.add(ms, ownSalt(salt, 1), change(held[at].Body.Text, held[at].Body.Text))
	case react.Text != "":
		latest = ""
	}
	for _, r := range countReactions(in.about(c.Target, chat.React)) {
		if m.sameText(c, r.Text) {
			return in.add(ms, salt, change(latest, r.Text))
		}
	}
	return in.add(ms, salt, change(latest, c.Text))
}

// react turns c into an addition, removal or replacement of a reaction. It usually continues the latest reaction, so that users get several.
func (g *Generator) react(in *Conversation, c conv.Act) (cmd fsm.Command) {
	for _, e := range slices.Backward(in.Entries) {
		if e.Type == chat.React && g.r.IntN(8) > 0 {
			c.Sender, c.Target = e.Sender, e.Target
		}
		if e.Type == chat.React {
			break
		}
	}
	c.Type, c.Text = chat.React, oneOf(g, "👍", "👍\ufe0f", "🎉", "yes", "❤️")
	cmd = c
	if g.r.IntN(4) > 0 {
		cmd = conv.React{Conv: c.Conv, Sender: c.Sender, Device: c.Device, ClientID: c.ClientID, Target: c.Target, Text: c.Text, Remove: g.r.IntN(3) == 0}
	}
	g.sent = append(g.sent, cmd)
	return cmd
}
