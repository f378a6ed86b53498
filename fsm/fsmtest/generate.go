package fsmtest

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Generator draws commands of few users in few conversations, so that they meet:
// retries, stale and foreign ids, predecessors, every kind of refusal, and jumps
// of time over the memory of ids. The same seed gives the same commands.
type Generator struct {
	Now   int64
	Users []chat.UserID

	r    *rand.Rand
	next uint64
	off  int64         // the error of the clock; see [Generator.Jump]
	sent []fsm.Command // to repeat
	last map[chat.UserID]chat.ClientID
}

// NewGenerator makes a generator.
func NewGenerator(seed uint64) *Generator {
	return &Generator{Now: Epoch, Users: users, r: rand.New(rand.NewPCG(seed, 1)), last: map[chat.UserID]chat.ClientID{}}
}

var users = []chat.UserID{"ann", "bob", "cy", "dee", "eve"}

// Tick moves the time: mostly a little, at times backwards, seldom over days.
func (g *Generator) Tick() int64 {
	switch n := g.r.IntN(1000); {
	case n < 6:
		g.Now += g.r.Int64N(9 * day)
	case n < 60:
		g.Now -= g.r.Int64N(5_000)
	default:
		g.Now += g.r.Int64N(2_000)
	}
	return g.Now
}

// Intn is a number below n, from the same sequence.
func (g *Generator) Intn(n int) int { return g.r.IntN(n) }

// User draws a user.
func (g *Generator) User() chat.UserID { return g.Users[g.r.IntN(len(g.Users))] }

func oneOf[T any](g *Generator, list ...T) T { return list[g.r.IntN(len(list))] }

func (g *Generator) group() chat.ConvID { return oneOf[chat.ConvID](g, "g1", "g1", "g1", "g2", "ch") }

// ID draws a client id: mostly new and of now, at times old, ahead or without time.
func (g *Generator) id() chat.ClientID {
	g.next++
	switch n := g.r.IntN(100); {
	case n < 8:
		return IDv4(g.next)
	case n < 10:
		return ID(g.Now-g.r.Int64N(9*day), g.next)
	case n < 12:
		return ID(g.Now+g.r.Int64N(2*day), g.next)
	case n < 13:
		return chat.ClientID{}
	default:
		return ID(g.Now-g.r.Int64N(3_000), g.next)
	}
}

// Next draws a command.
func (g *Generator) Next() fsm.Command {
	if n := len(g.sent); n > 0 && g.r.IntN(8) == 0 {
		at := n - 1 - min(g.r.IntN(n), g.r.IntN(n), g.r.IntN(n))
		return g.bend(g.sent[at])
	}
	c := g.fresh()
	g.sent = append(g.sent, c)
	return c
}

// NextWithMarks draws a command of a group that has feeds.
func (g *Generator) NextWithMarks() fsm.Command {
	any := func() chat.ConvID {
		if g.r.IntN(2) == 0 {
			return g.group()
		}
		return chat.DirectID(g.User(), g.User())
	}
	switch g.r.IntN(16) {
	case 3:
		return g.change()
	case 4:
		return g.act()
	case 5:
		return g.post()
	case 6:
		return g.pin()
	case 8:
		c := conv.Trim{Conv: g.group(), UpTo: chat.Seq(g.r.IntN(300))}
		if c.Conv != "g1" {
			return c
		}
		c.UpTo %= 12
		if g.r.IntN(3) == 0 { // most is about the first messages there
			return c
		}
		return g.Next()
	case 7:
		if in := g.group(); in != "g1" {
			c := conv.Delete{Conv: in, Actor: g.User(), Device: "phone", ClientID: g.id()}
			g.sent = append(g.sent, c)
			return c
		}
		return g.Next()
	case 0, 1:
		c := conv.Marks{Conv: any()}
		for range 1 + g.r.IntN(3) {
			c.Items = append(c.Items, conv.MarkItem{
				Conv: any(), User: g.User(), Read: chat.Seq(g.r.IntN(300)), Delivered: chat.Seq(g.r.IntN(300)), Private: g.r.IntN(4) == 0,
			})
		}
		return c
	case 2:
		c := conv.SetMark{Conv: any(), User: g.User(), Device: "phone", Mask: rows.MarkFlags(g.r.IntN(64)), Mute: g.r.IntN(2) == 0}
		c.Flags = c.Mask & rows.MarkFlags(g.r.IntN(64))
		if g.r.IntN(3) > 0 {
			c.Flags &^= rows.Blocks
		}
		if c.Mute {
			c.MutedUntilMS = g.Now
		}
		return c
	default:
		return g.Next()
	}
}

// bend repeats a command, seldom with another content under the same id.
func (g *Generator) bend(c fsm.Command) fsm.Command {
	if a, ok := c.(conv.Append); ok && g.r.IntN(6) == 0 {
		a.Text += "!"
		return a
	}
	return c
}

func (g *Generator) fresh() fsm.Command {
	switch n := g.r.IntN(100); {
	case n < 3:
		return g.create()
	case n < 15:
		c := conv.ChangeMembers{Conv: g.group(), Actor: g.User(), Device: "phone", ClientID: g.id()}
		for range 1 + g.r.IntN(2) {
			c.Changes = append(c.Changes, chat.Change{User: g.User(), Role: chat.Role(g.r.IntN(5))})
		}
		return c
	case n < 25:
		a, b := g.User(), g.User()
		return conv.Append{Conv: chat.DirectID(a, b), Sender: a, Device: "tab", ClientID: g.id(), Text: g.text(), Direct: b}
	default:
		a := conv.Append{Conv: g.group(), Sender: g.User(), Device: "phone", ClientID: g.id(), Text: g.text()}
		switch g.r.IntN(20) {
		case 0:
			a.After = g.id()
		case 1, 2, 3:
			a.After = g.last[a.Sender]
		case 4:
			a.ContentType = "text/markdown"
		}
		g.last[a.Sender] = a.ClientID
		return a
	}
}

func (g *Generator) create() fsm.Command {
	c := Group(g.group(), g.User(), g.id(),
		chat.Change{User: g.User(), Role: chat.Role(1 + g.r.IntN(4))}, chat.Change{User: g.User(), Role: chat.Writer})
	c.Policy = chat.HistoryPolicy(g.r.IntN(3))
	c.MembersMax = uint32(g.r.IntN(6))
	if c.Conv == "ch" {
		c.Kind = chat.Channel
	}
	if g.r.IntN(4) == 0 {
		c.Kind, c.Members, c.Title, c.MembersMax = chat.Direct, c.Members[:1], "", 0
		c.Conv = chat.DirectID(c.Creator, c.Members[0].User)
	}
	return c
}

func (g *Generator) text() string {
	switch g.r.IntN(40) {
	case 0:
		return ""
	case 1:
		return "\xff\xfe"
	case 2:
		return strings.Repeat("你好 🙂 ", 200)
	case 3:
		return "שלום עולם"
	default:
		return strings.Repeat("word ", 1+g.r.IntN(8))
	}
}

// NextAbout draws a command about one of the newest entries of a model, often by its sender. Blind draws seldom hit a message.
func (g *Generator) NextAbout(m *Model) fsm.Command {
	in := m.Convs[oneOf(g, append(m.Names(), "g1", "g1", "g1", "g1", "g1", "g1")...)]
	if in == nil {
		return g.Next()
	}
	e := oneOf(g, in.Entries[max(len(in.Entries)-12, 0):]...)
	user := oneOf(g, e.Sender, e.Sender, g.User())
	c := conv.Act{Conv: e.Conv, Sender: user, Device: "phone", ClientID: g.id(), Type: chat.Redact, Target: e.Seq}
	if e.Type == chat.React {
		c.Target = e.Target
	}
	if m.level >= fsm.Level5 && g.r.IntN(2) == 0 {
		return g.react(in, c)
	}
	switch g.r.IntN(3) {
	case 0:
		return conv.Append{Conv: e.Conv, Sender: user, Device: "phone", ClientID: c.ClientID, Text: "yes", Target: e.Seq}
	case 1:
		c.Type, c.Text = chat.React, oneOf(g, "", "👍", "👍\ufe0f", "👩🏽\u200d❤️\u200d💋\u200d👨🏿")
	}
	g.sent = append(g.sent, c)
	return c
}

// Names are the conversations in order.
func (m *Model) Names() []chat.ConvID {
	return slices.Sorted(maps.Keys(m.Convs))
}
