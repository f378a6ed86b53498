package fsmtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// Options is the state of the settings of feature levels 4 and 5, other than permissions.
type Options struct {
	Listed     bool
	Archived   bool
	SharedFrom chat.Seq // the first entry that a new member can read; 0 if the history is hidden
	Data       chat.Data
	MembersMax int
}

// Options returns the conversation's current options by replaying its entries.
func (c *Conversation) Options() (o Options) {
	for _, e := range c.Entries {
		o.follow(e)
	}
	return o
}

// archived reports whether the conversation is an archived channel.
func (c *Conversation) archived() bool {
	return c.Entries[0].Body.Kind == chat.Channel && c.Options().Archived
}

// follow applies the changes that an entry records.
func (o *Options) follow(e chat.Entry) {
	o.MembersMax = cmp.Or(int(e.Body.MembersMax), o.MembersMax)
	if e.Type == chat.Created && e.Body.Policy == chat.AllHistory {
		o.SharedFrom = 1
	}
	if e.Type != chat.Edit || e.Target != 1 || e.Erased() { // only a deleted conversation loses these entries
		return
	}
	var change struct {
		Open, Listed *bool
		Archived     *bool
		Policy       string
		ShareHistory bool `json:"share_history"`
		Data         json.RawMessage
		MembersMax   int `json:"members_max"`
	}
	if json.Unmarshal([]byte(e.Body.Text), &change) != nil {
		panic("the model cannot decode a settings change that it wrote itself")
	}
	switch {
	case change.Open != nil && !*change.Open:
		o.Listed = false
	case change.Listed != nil:
		o.Listed = *change.Listed
	}
	switch {
	case change.Policy == "from_join":
		o.SharedFrom = 0
	case change.ShareHistory:
		o.SharedFrom = 1
	case change.Policy == "all" && o.SharedFrom == 0:
		o.SharedFrom = e.Seq
	}
	o.MembersMax = cmp.Or(change.MembersMax, o.MembersMax)
	o.Archived = *cmp.Or(change.Archived, &o.Archived)
	switch data := chat.Data(change.Data); data {
	case "":
	case "{}":
		o.Data = ""
	default:
		o.Data = data
	}
}

// extendBack makes the entries from `first` on visible to a current member.
func (s *Standing) extendBack(first chat.Seq) {
	from := min(first, s.Spans[len(s.Spans)-1].From)
	for _, span := range s.Spans {
		if span.To >= from {
			from = min(from, span.From)
		}
	}
	s.Spans = append(slices.DeleteFunc(s.Spans, func(span Span) bool { return span.From >= from }), Span{From: from})
}

// optionFields returns the JSON fields that record a change of options.
func optionFields(o conv.Options) (fields []string) {
	if o.Listing != 0 {
		fields = append(fields, fmt.Sprintf(`"listed":%t`, o.Listing == conv.Listed))
	}
	if o.Policy != 0 {
		fields = append(fields, fmt.Sprintf(`"policy":%q`, o.Policy))
	}
	if o.ShareHistory {
		fields = append(fields, `"share_history":true`)
	}
	if o.Data != "" {
		fields = append(fields, `"data":`+string(o.Data))
	}
	if o.MembersMax != 0 {
		fields = append(fields, fmt.Sprint(`"members_max":`, o.MembersMax))
	}
	if o.Archiving != 0 {
		fields = append(fields, fmt.Sprint(`"archived":`, o.Archiving == conv.Archive))
	}
	return fields
}

func validOptions(o conv.Options, kind chat.Kind) bool {
	return (o.Listing == 0 && o.Archiving == 0 || kind == chat.Channel) && (o.Policy == 0 || kind != chat.Direct) &&
		(!o.ShareHistory || o.Policy == chat.AllHistory) && (o.Data == "" || o.Data[0] == '{' && json.Valid([]byte(o.Data)))
}

func (m *Model) setDefault(c conv.SetDefault) fsm.Result {
	in := m.Convs[c.Conv]
	if in == nil || !in.Options().Listed {
		return refuse(chat.NotFound)
	}
	in.Default = c.Default
	return fsm.Result{}
}

func (m *Model) join(ms int64, salt chat.Salt, c conv.Join, got fsm.Result) fsm.Result {
	in := m.Convs[c.Conv]
	if res, done := in.retried(m.level, ms, c.User, c.ClientID, got, func(e *chat.Entry) bool {
		return e.Type != chat.MemberAdded || len(e.Body.Changes) != 1 || e.Body.Changes[0].User != c.User
	}); done {
		return res
	}
	s := in.Standings()[c.User]
	switch {
	case c.Automatic && (!in.Default || s != nil):
		return fsm.Result{}
	case s.member():
		return m.refuse(c, chat.AlreadyMember)
	case !in.Options().Listed:
		return m.refuse(c, in.membersOnly())
	case !m.user(c.User) || !chat.ValidID(c.Device):
		return refuse(chat.Invalid)
	case in.Restriction(c.User).Banned, in.abandoned(), in.archived():
		return m.refuse(c, chat.Forbidden)
	case in.memberCount() >= in.Options().MembersMax:
		return m.refuse(c, chat.MemberLimit)
	}
	role := chat.Writer
	if s != nil && s.was == chat.Reader && s.Seq > in.level3 {
		role = chat.Reader
	}
	return in.add(ms, salt, entry(c, chat.MemberAdded, 0, chat.Body{Changes: []chat.Change{in.returning(chat.Change{User: c.User, Role: role}, 1)}}))
}

// options returns a random change of options, which may be empty or invalid.
func (g *Generator) options() conv.Options {
	o := conv.Options{
		Listing: oneOf(g, 0, 0, 0, conv.Listed, conv.Listed, conv.Unlisted),
		Data:    oneOf[chat.Data](g, "", "", "", "", `{"open":true,"title":"x"}`, `{"n":1}`, "{}", "[1]"),
	}
	if o.Listing == 0 {
		o.Policy = oneOf(g, 0, chat.FromJoin, chat.AllHistory, chat.AllHistory)
		o.ShareHistory = g.r.IntN(4) == 0
	}
	return o
}

// joining sometimes replaces the acceptance of an invitation with a command of the channel directory.
func (g *Generator) joining(c conv.Accept) fsm.Command {
	join := conv.Join{Conv: c.Conv, User: c.User, Device: c.Device, ClientID: c.ClientID, Automatic: g.r.IntN(3) == 0}
	return oneOf[fsm.Command](g, c, c, join, join, conv.SetDefault{Conv: c.Conv, Default: g.r.IntN(4) > 0})
}

// NextInChannel generates a command of feature level 4 for one channel. Most commands change its settings or members. The first
// user owns the channel and never leaves it, so that the settings can keep changing.
func (g *Generator) NextInChannel(m *Model) fsm.Command {
	const in = "ch"
	owner, user := g.Users[0], oneOf(g, g.Users[1:]...)
	actor, hash := oneOf(g, owner, owner, g.User()), chat.Hash{byte(1 + g.r.IntN(8))}
	if m.Convs[in] == nil {
		return conv.Create{Conv: in, Kind: chat.Channel, Policy: oneOf(g, chat.FromJoin, chat.AllHistory), Creator: owner, Device: "phone", ClientID: g.id()}
	}
	if m.level >= fsm.Level5 && g.r.IntN(6) == 0 {
		return g.forLargeChannel(in, actor)
	}
	if m.level >= fsm.Level5 && g.r.IntN(12) == 0 {
		return conv.AlterWithPermissions{
			Alter:   conv.Alter{Conv: in, Actor: actor, Device: "phone", ClientID: g.id(), Fields: oneOf(g, 0, 0, chat.AlterTopic)},
			Options: conv.Options{Archiving: oneOf(g, conv.Archive, conv.Unarchive, conv.Unarchive, conv.Unarchive)},
		}
	}
	switch g.r.IntN(12) {
	case 0, 1, 2:
		return g.withPermissions(m, conv.Alter{Conv: in, Actor: actor, Device: "phone", ClientID: g.id(), Fields: chat.AlterOpen})
	case 3:
		return Change(in, actor, g.id(), oneOf(g, chat.NoRole, chat.Reader, chat.Writer, chat.Admin), user)
	case 4:
		return Change(in, user, g.id(), chat.NoRole, user)
	case 5:
		return conv.Invite{Conv: in, Actor: g.User(), Hash: hash, Role: oneOf(g, chat.Reader, chat.Writer), ExpiresMS: g.Now + 30*day, Uses: g.r.Uint32N(4)}
	case 6, 7, 8:
		return g.joining(conv.Accept{Conv: in, User: user, Device: "phone", ClientID: g.id(), Hash: hash})
	case 9:
		newcomer := chat.UserID(fmt.Sprint("new", g.r.IntN(20)))
		return conv.Join{Conv: in, User: newcomer, Device: "phone", ClientID: g.id(), Automatic: true}
	case 10:
		target := chat.Seq(1 + g.r.IntN(len(m.Convs[in].Entries)))
		return conv.Act{Conv: in, Sender: user, Device: "phone", ClientID: g.id(), Type: chat.React, Target: target, Text: "👍"}
	}
	return conv.Append{Conv: in, Sender: g.User(), Device: "phone", ClientID: g.id(), Text: "hello", Everyone: oneOf(g, "", chat.EveryoneAll)}
}

// forLargeChannel generates a command that changes a channel's member limit, or a setting that a large channel indexes.
func (g *Generator) forLargeChannel(in chat.ConvID, actor chat.UserID) fsm.Command {
	if g.r.IntN(3) > 0 {
		return conv.SetNotify{SetMark: conv.SetMark{Conv: in, User: g.User(), Device: "phone"}, Notify: oneOf(g, chat.NotifyAll, chat.NotifyDefault)}
	}
	return conv.AlterWithPermissions{
		Alter:   conv.Alter{Conv: in, Actor: actor, Device: "phone", ClientID: g.id()},
		Options: conv.Options{MembersMax: oneOf[uint32](g, 1, 4, 10_000, 10_001, 100_000, 100_001)},
	}
}

// memberCount returns the number of current members.
func (c *Conversation) memberCount() (members int) {
	for _, s := range c.Standings() {
		members, _ = count(members, 0, s.Role)
	}
	return members
}
