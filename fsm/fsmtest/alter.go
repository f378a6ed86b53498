package fsmtest

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// Shown returns the conversation's current settings by replaying its entries.
func (c *Conversation) Shown() chat.Settings {
	s := chat.Settings{Title: c.Entries[0].Body.Title}
	for _, e := range c.Entries {
		if e.Type == chat.Edit && e.Target == 1 && !e.Erased() && json.Unmarshal([]byte(e.Body.Text), &s) != nil {
			panic("the model cannot decode a settings change that it wrote itself")
		}
	}
	return s
}

// membersOnly returns the error code for a change by a non-member.
func (c *Conversation) membersOnly() chat.Code {
	if c.Shown().Open {
		return chat.Forbidden
	}
	return chat.NotFound
}

// change returns the JSON text of the entry that an Alter writes.
func change(c conv.AlterWithPermissions) string {
	var fields []string
	for _, s := range chat.SettingFields {
		if c.Fields&s.Flag != 0 {
			b, _ := json.Marshal(s.In(&c.Settings))
			fields = append(fields, fmt.Sprintf("%q:%s", s.Name, b))
		}
	}
	if !c.Permissions.IsZero() {
		b, _ := json.Marshal(c.Permissions)
		fields = append(fields, strings.Trim(string(b), "{}"))
	}
	return "{" + strings.Join(append(fields, optionFields(c.Options)...), ",") + "}"
}

func altered(cmd fsm.Command, text string) chat.Entry {
	return entry(cmd, chat.Edit, 1, chat.Body{ContentType: "application/json", Text: text})
}

func (m *Model) alter(ms int64, salt chat.Salt, cmd conv.AlterWithPermissions, got fsm.Result) fsm.Result {
	c, p, o := cmd.Alter, cmd.Permissions, cmd.Options
	in := m.Convs[c.Conv]
	text := change(cmd)
	if res, done := in.retried(m.level, ms, c.Actor, c.ClientID, got, func(e *chat.Entry) bool {
		return e.Type != chat.Edit || e.Body.Text != text
	}); done {
		return res
	}
	kind, s := in.Entries[0].Body.Kind, in.acting(c.Actor)
	onlyTopic := c.Fields == chat.AlterTopic && p.IsZero() && o == conv.Options{}
	switch {
	case !s.member():
		return m.refuse(c, in.membersOnly())
	case in.archived() && !m.rights.App && o.Archiving != conv.Unarchive && text != `{"archived":true}`:
		return m.refuse(c, chat.Forbidden)
	case kind == chat.Direct && (c.Fields != 0 || !p.IsZero() || o.Data == ""):
		return refuse(chat.Invalid)
	case kind != chat.Direct && s.Role < chat.Admin && (!onlyTopic || !in.grants(in.Permissions().SetTopic, ms, c.Actor)):
		return m.refuse(c, chat.Forbidden)
	case c.Fields == 0 && p.IsZero() && o == conv.Options{}, !validPermissions(p), !validOptions(o, kind):
		return refuse(chat.Invalid)
	case c.Fields > chat.AlterAll || c.RetentionMS != 0 && c.RetentionMS < 1000 || c.Fields&chat.AlterOpen != 0 && kind != chat.Channel:
		return refuse(chat.Invalid)
	case o.MembersMax > 100_000, o.MembersMax > 500 && kind != chat.Channel:
		return refuse(chat.TooLarge)
	case in.blocked(c.Actor):
		return m.refuse(c, chat.Forbidden)
	case o.Listing == conv.Listed && (c.Fields&chat.AlterOpen != 0 && !c.Open || c.Fields&chat.AlterOpen == 0 && !in.Shown().Open):
		return m.refuse(c, chat.Invalid)
	case (o.ShareHistory || c.Fields&chat.AlterOpen != 0 && c.Open && in.hidesMessages()) && s.Role != chat.Owner:
		return m.refuse(c, chat.Forbidden)
	case o.MembersMax != 0 && int(o.MembersMax) < in.memberCount():
		return m.refuse(c, chat.Invalid)
	}
	membersInvited := in.mayInvite(chat.Writer)
	res := in.add(ms, salt, altered(c, text))
	in.Default = in.Default && in.Options().Listed
	for _, i := range in.Invitations {
		if membersInvited && !in.mayInvite(in.Standings()[i.Actor].Role) {
			i.Left = 0
		}
	}
	return res
}

// Invitation is the model's state of an invitation.
type Invitation struct {
	conv.Invite
	Left  uint32
	After chat.Seq // the latest entry when it was created, at feature level 3 or later
}

func (m *Model) invite(ms int64, c conv.Invite) fsm.Result {
	in := m.Convs[c.Conv]
	if in == nil {
		return refuse(chat.NotFound)
	}
	if s := in.Standings()[c.Actor]; !s.member() {
		return refuse(in.membersOnly())
	}
	now, there := in.now(ms), in.Invitations[c.Hash]
	switch {
	case in.Entries[0].Body.Kind == chat.Direct:
		return refuse(chat.FixedMembers)
	case !in.mayInvite(in.Standings()[c.Actor].Role) && !in.archived():
		return refuse(chat.Forbidden)
	case c.Uses != 0 && (in.restricted(ms, c.Actor) || in.archived()):
		return refuse(chat.Forbidden)
	case c.Uses == 0 && there == nil:
		return refuse(chat.Invalid)
	case c.Uses == 0 && there.Actor != c.Actor && in.Standings()[c.Actor].Role < chat.Admin:
		return refuse(chat.Forbidden)
	case c.Uses == 0:
		there.Left = 0
		return fsm.Result{}
	case c.Role != chat.Reader && c.Role != chat.Writer || c.ExpiresMS <= now || c.ExpiresMS > now+90*day:
		return refuse(chat.Invalid)
	case there != nil && (there.Actor != c.Actor || there.Role != c.Role):
		return refuse(chat.Conflict)
	case there != nil:
		return fsm.Result{}
	}
	if in.Invitations == nil {
		in.Invitations = map[chat.Hash]*Invitation{}
	}
	for hash, i := range in.Invitations {
		if i.ExpiresMS <= now && (m.level < fsm.Level3 || i.ExpiresMS <= now-90*day) {
			delete(in.Invitations, hash)
		}
	}
	in.Invitations[c.Hash] = &Invitation{Invite: c, Left: c.Uses}
	if m.level >= fsm.Level3 {
		in.Invitations[c.Hash].After = chat.Seq(len(in.Entries))
	}
	return fsm.Result{}
}

func (m *Model) accept(ms int64, salt chat.Salt, c conv.Accept, got fsm.Result) fsm.Result {
	in := m.Convs[c.Conv]
	if res, done := in.retried(m.level, ms, c.User, c.ClientID, got, func(e *chat.Entry) bool {
		return e.Type != chat.MemberAdded || len(e.Body.Changes) != 1 || e.Body.Changes[0].User != c.User
	}); done {
		return res
	}
	if s := in.Standings()[c.User]; s.member() {
		return m.refuse(c, chat.AlreadyMember)
	}
	i := in.Invitations[c.Hash]
	if i == nil || i.Left == 0 || i.ExpiresMS <= in.now(ms) || in.future(i.ExpiresMS-90*day, ms) {
		return m.refuse(c, chat.NotFound)
	}
	switch s := in.Standings()[c.User]; {
	case m.level < fsm.Level3:
	case in.archived():
		return m.refuse(c, chat.Forbidden)
	case !in.mayInvite(in.Standings()[i.Actor].Role), m.level >= fsm.Level5 && in.restricted(ms, i.Actor):
		return m.refuse(c, chat.NotFound)
	case in.Restriction(c.User).Banned:
		return m.refuse(c, chat.Forbidden)
	case s != nil && s.Seq > i.After && in.Entries[s.Seq-1].Sender != c.User:
		return m.refuse(c, chat.Forbidden)
	}
	members := 0
	for u, s := range in.Standings() {
		switch {
		case m.level < fsm.Level3 && u == c.User && len(s.Spans) >= chat.RejoinsMax:
			return m.refuse(c, chat.MemberLimit)
		case s.Role != chat.NoRole:
			members++
		}
	}
	if members >= in.Options().MembersMax {
		return m.refuse(c, chat.MemberLimit)
	}
	i.Left--
	joined := chat.Change{User: c.User, Role: i.Role}
	if all := in.Standings(); all[c.User] != nil && (all[c.User].Seq > i.After || all[i.Actor].Role < chat.Admin) {
		joined = in.returning(joined, 1)
	}
	return in.add(ms, salt, entry(c, chat.MemberAdded, 0, chat.Body{Changes: []chat.Change{joined}}))
}

// change generates a random command that changes a conversation or handles an invitation.
func (g *Generator) change() fsm.Command {
	in, hash := g.group(), chat.Hash{byte(1 + g.r.IntN(4))}
	switch g.r.IntN(3) {
	case 0:
		c := conv.Alter{Conv: in, Actor: g.User(), Device: "phone", ClientID: g.id(), Fields: chat.AlterFields(g.r.IntN(int(chat.AlterAll) + 2))}
		for _, s := range chat.SettingFields {
			switch v := s.In(&c.Settings).(type) {
			case *string:
				*v = oneOf(g, "", "tea", `a "cup"`, "茶")
			case *bool:
				*v = oneOf(g, true, false)
			case *int64:
				*v = oneOf(g, 0, 0, 1, 1000, day/24, day)
			case *uint64:
				*v = oneOf[uint64](g, 0, 2000, 4000)
			}
		}
		return c
	case 1:
		return conv.Invite{
			Conv: in, Actor: g.User(), Hash: hash, Role: chat.Role(1 + g.r.IntN(3)),
			ExpiresMS: g.Now/day*day + day*g.r.Int64N(4), Uses: g.r.Uint32N(4),
		}
	default:
		return conv.Accept{Conv: in, User: g.User(), Device: "phone", ClientID: g.id(), Hash: hash}
	}
}

// slowed reports whether slow mode rejects a message, because it follows too soon after the last message that the
// sender wrote under slow mode.
func (c *Conversation) slowed(ms int64, sender chat.UserID, role chat.Role) bool {
	wait := c.Shown().SlowMode().Milliseconds()
	for i := len(c.Entries) - 1; i >= 0 && wait > 0 && role < chat.Admin; i-- {
		if e := c.Entries[i]; e.Type == chat.Message && e.Sender == sender {
			at := c.decided[e.Seq]
			return (&Conversation{Entries: c.Entries[:i]}).Shown().SlowMode() > 0 && at+wait > c.now(ms) && !c.future(at, ms)
		}
	}
	return false
}
