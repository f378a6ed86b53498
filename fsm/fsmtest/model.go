package fsmtest

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Model is the dumb twin of the conversation machine: every conversation is a
// list of entries, and everything else is found by walking the list. It states
// the rules a second time, for reading rather than for speed.
type Model struct {
	Convs   map[chat.ConvID]*Conversation
	Deleted map[chat.ConvID]*Conversation
	acks    []rooted // since the last CheckRoots
	level   fsm.Level
	rights  conv.Rights // of the current command
	got     fsm.Result  // the state machine's result for the command that is being checked
}

// NewModel makes a model without conversations.
func NewModel() *Model {
	return &Model{Convs: map[chat.ConvID]*Conversation{}, Deleted: map[chat.ConvID]*Conversation{}}
}

// Conversation is the log of one conversation.
type Conversation struct {
	Entries []chat.Entry
	Refused map[chat.UserID][]Refusal // by the state, not by the command alone
	Marks   map[chat.UserID]*Mark
	Trimmed chat.Seq // entries up to here have lost their texts
	leaves  []chat.Hash
	level2  chat.Seq // entries up to here are from below level 3
	level3  chat.Seq // entries up to here are from below level 4
	level4  chat.Seq // entries up to here are from below level 5
	Default bool     // new accounts are added to the channel

	clock
	checked

	source    string // of the import that created the conversation
	importing bool
	imported  chat.Seq // the last imported entry

	salting
	level fsm.Level // of the present command

	webhooks map[string]*webhook
	synced   synced
	rights   conv.Rights // of the current command
	erasures map[chat.UserID]rows.Erasure

	attached []chat.Attachment // of all messages, erased ones too

	Invitations map[chat.Hash]*Invitation
	here        chat.Seq                              // the newest message with @here
	followers   map[chat.Seq]map[chat.UserID]chat.Seq // by thread: up to where each has read it
}

// Span is a run of entries that a user may see, To 0 while it is open.
type Span struct{ From, To chat.Seq }

// Standing is what the log says of a user.
type Standing struct {
	Role  chat.Role
	Seq   chat.Seq // of the newest entry about the user
	Spans []Span

	was      chat.Role // the role before the entry Seq
	wasSince chat.Seq
}

func (s *Standing) member() bool { return s != nil && s.Role != chat.NoRole }

// Standings walks the log for who is and was a member.
func (c *Conversation) Standings() map[chat.UserID]*Standing {
	all := map[chat.UserID]*Standing{}
	var options Options
	for _, e := range c.Entries {
		options.follow(e)
		for _, ch := range e.Body.Changes {
			s := all[ch.User]
			if s == nil {
				s = &Standing{}
				all[ch.User] = s
			}
			switch e.Type {
			case chat.Created:
				s.Spans = []Span{{From: 1}}
			case chat.MemberAdded:
				s.Spans = append(s.Spans, Span{From: e.Seq})
			case chat.MemberRemoved:
				s.Spans[len(s.Spans)-1].To = e.Seq
			}
			s.was, s.wasSince, s.Role, s.Seq = s.Role, s.Seq, ch.Role, e.Seq
		}
		if options.SharedFrom != 0 && (e.Type == chat.MemberAdded || e.Target == 1) {
			for _, s := range all {
				if s.member() {
					s.extendBack(options.SharedFrom)
				}
			}
		}
	}
	return all
}

const (
	day     = int64(24 * 60 * 60 * 1000)
	oldAge  = 7 * day
	keepAge = 8 * day
)

// Check applies a command to the model and compares the answer that a machine
// gave. Where an id may or may not be forgotten already, it follows the machine.
func (m *Model) Check(ms int64, salt chat.Salt, cmd fsm.Command, got fsm.Result) error {
	if c, ok := cmd.(conv.WithRights); ok {
		return m.checkWithRights(ms, salt, c, got)
	}
	if c, ok := cmd.(conv.Capitalized); ok {
		return m.checkCapitalized(ms, salt, c, got)
	}
	for _, c := range m.Convs {
		c.level = m.level
	}
	m.got = got
	want := m.apply(ms, salt, cmd, got)
	if c := m.Convs[origin(cmd).Conv]; c != nil && m.level < fsm.Level3 {
		c.level2 = chat.Seq(len(c.Entries))
	}
	if err := m.checkMembership(); err != nil {
		return fmt.Errorf("after %T %.300v: %w", cmd, cmd, err)
	}
	if told := chat.CodeOf(got.Err("apply")); told != m.told(cmd, want.Code) && (told != want.Code || !m.knowsAsApp(cmd)) {
		return fmt.Errorf("%T %.300v at time %d ms: the client gets the code %q, want %q for the result %q", cmd, cmd, ms, told, m.told(cmd, want.Code), want.Code)
	}
	got.Msg = ""
	if got.Ack.Seq != 0 {
		c := cmp.Or(m.Convs[origin(cmd).Conv], m.Deleted[origin(cmd).Conv])
		if sync, ok := cmd.(conv.SyncMembers); ok { // it has no client ID, and therefore no origin
			c = m.Convs[sync.Conv]
		}
		r := rooted{c, got.Ack, got.Ack.Seq}
		if got.Ack.Dup && m.level >= fsm.Level3 && c.Standings()[origin(cmd).Sender].member() {
			r.known = chat.Seq(len(c.Entries))
		}
		m.acks = append(m.acks, r)
	}
	got.Ack.Root, got.Ack.RootSize = chat.Hash{}, 0
	if got.Code != want.Code || got.Ack != want.Ack {
		return fmt.Errorf("%T %.300v at time %d ms:\ngot  %+v\nwant %+v", cmd, cmd, ms, got, want)
	}
	return checkRetryReason(got, want)
}

func refuse(c chat.Code) fsm.Result { return fsm.Result{Code: c} }

func (m *Model) apply(ms int64, salt chat.Salt, cmd fsm.Command, got fsm.Result) fsm.Result {
	if m.waitsForImport(cmd) {
		return refuse(chat.Busy)
	}
	switch c := cmd.(type) {
	case conv.Import:
		return m.importBatch(ms, salt, c)
	case fsm.RaiseLevel:
		if m.level < fsm.Level2 {
			m.Raise()
		}
		m.level = max(m.level, c.To)
	case conv.Append:
		return m.append(ms, salt, c, got)
	case conv.Create:
		return m.create(ms, salt, c, got)
	case conv.ChangeMembers:
		return m.changeMembers(ms, salt, c, got)
	case conv.SyncMembers:
		return m.syncMembers(ms, salt, c)
	case conv.Marks:
		return m.marks(c)
	case conv.SetMark:
		return m.setMark(ms, salt, c, nil)
	case conv.SetNotify:
		return m.setMark(ms, salt, c.SetMark, &c.Notify)
	case conv.Follow, conv.MarkThread, conv.MarkReactions:
		return m.changeThread(c)
	case conv.MarkSeen:
		return m.markSeen(c)
	case conv.Act:
		return m.hideAck(c, m.act(ms, salt, conv.Edit{Act: c}, got))
	case conv.React:
		return m.react(ms, salt, c, got)
	case conv.Revise:
		return m.hideAck(c.Act, m.act(ms, salt, conv.Edit{Act: c.Act, SetsMentions: true, Mentions: c.Mentions}, got))
	case conv.Edit:
		return m.hideAck(c.Act, m.act(ms, salt, c, got))
	case conv.SetPreview:
		return m.setPreview(ms, salt, c, 0, got)
	case conv.ReplacePreview:
		return m.setPreview(ms, salt, c.SetPreview, c.Edit, got)
	case conv.EraseAll:
		return m.eraseAll(ms, salt, c, got)
	case conv.EraseUser:
		return m.eraseUser(c)
	case conv.EraseBatch:
		return m.eraseBatch(ms, salt, c)
	case conv.Report:
		return m.report(ms, salt, c, got)
	case conv.Trim:
		return m.trim(ms, c)
	case conv.Delete:
		return m.delete(ms, salt, c, got)
	case conv.Pin:
		return m.pin(ms, salt, c, got)
	case conv.Alter:
		return m.alter(ms, salt, conv.AlterWithPermissions{Alter: c}, got)
	case conv.AlterWithPermissions:
		return m.alter(ms, salt, c, got)
	case conv.CreateWithPermissions:
		return m.createWithPermissions(ms, salt, c, got)
	case conv.Restrict:
		return m.restrict(ms, salt, c, got)
	case conv.DropRestriction:
		return m.dropRestriction(ms, salt, c)
	case conv.Retire:
		return m.retire(ms, salt, c)
	case conv.Join:
		return m.join(ms, salt, c, got)
	case conv.SetDefault:
		return m.setDefault(c)
	case conv.Reject, conv.CreateWebhook, conv.RevokeWebhook, conv.PostWebhook, conv.TakeOverWebhook:
		return m.applyWebhook(ms, salt, c, got)
	case conv.Invite:
		return m.invite(ms, c)
	case conv.Accept:
		return m.accept(ms, salt, c, got)
	}
	return fsm.Result{}
}

// find is the entry of an earlier command, or nil.
func (c *Conversation) find(ms int64, sender chat.UserID, id chat.ClientID, got fsm.Result) *chat.Entry {
	for i := len(c.Entries) - 1; i >= 0; i-- {
		e := &c.Entries[i]
		if e.Sender != sender || e.ClientID != id || id == (chat.ClientID{}) {
			continue
		}
		if c.now(ms)-e.TimeMS > keepAge && !got.Ack.Dup && got.Code != chat.Conflict {
			return nil // forgotten
		}
		return e
	}
	return nil
}

func (c *Conversation) ack(seq chat.Seq, dup bool) fsm.Result {
	e := c.Entries[seq-1]
	return fsm.Result{Ack: chat.Ack{Seq: seq, MsgNo: e.MsgNo, TimeMS: e.TimeMS, Dup: dup}}
}

func (c *Conversation) add(ms int64, salt chat.Salt, e chat.Entry) fsm.Result {
	e.Seq, e.TimeMS, e.Salt = chat.Seq(len(c.Entries)+1), ms, c.salt(ms, e.Type, salt)
	if n := len(c.Entries); n > 0 {
		e.TimeMS, e.MsgNo = c.stamp(ms), c.Entries[n-1].MsgNo
	}
	if e.Type == chat.Message {
		e.MsgNo++
	}
	c.Entries = append(c.Entries, e)
	if e.Type == chat.Message {
		c.attached = append(c.attached, e.Structure().Attachments...)
	}
	c.dateLatest(ms)
	c.entryAdded(e)
	return c.ack(e.Seq, false)
}

func (m *Model) append(ms int64, salt chat.Salt, c conv.Append, got fsm.Result) fsm.Result {
	if c.Direct != "" && c.Conv != chat.DirectID(c.Sender, c.Direct) {
		return refuse(chat.Invalid)
	}
	if !hasLink(c.Text) {
		c.Preview = nil
	}
	conv := m.Convs[c.Conv]
	message := entry(c, chat.Message, c.Target, chat.Body{ContentType: c.ContentType, Text: c.Text, Title: conv.structure(c)})
	message.ThreadOnly = c.ThreadOnly
	if conv == nil {
		return m.first(ms, salt, c, message)
	}
	if res, done := conv.retried(m.level, ms, c.Sender, c.ClientID, got, func(e *chat.Entry) bool {
		return e.Type != chat.Message || e.Target != c.Target || !e.Erased() && !conv.repeats(e, c)
	}); done {
		return res
	}
	if c.After != (chat.ClientID{}) && conv.find(ms, c.Sender, c.After, fsm.Result{Ack: chat.Ack{Dup: got.Code != chat.PredecessorAbsent}}) == nil {
		return refuse(chat.PredecessorAbsent)
	}
	s := conv.acting(c.Sender)
	switch {
	case !s.member():
		return m.refuse(c, conv.outsider(c.Sender))
	case s.Role < chat.Writer, conv.blocked(c.Sender), conv.restricted(ms, c.Sender), conv.adminsOnly(s.Role), conv.archived():
		return m.refuse(c, chat.Forbidden)
	case conv.Entries[len(conv.Entries)-1].MsgNo == 0 && m.mayNotBegin(c):
		return m.refuse(c, chat.Forbidden)
	case c.SourceGone:
		return m.refuse(c, chat.Invalid)
	}
	if code := cmp.Or(badMessage(c), m.Convs[c.Conv].badUploads(c)); code != chat.OK {
		return refuse(code)
	}
	if c.Everyone != "" && !conv.mayCall(s.Role) {
		return m.refuse(c, chat.Forbidden)
	}
	if conv.slowed(ms, c.Sender, s.Role) {
		return refuse(chat.RateLimited)
	}
	if c.Target != 0 && conv.message(c.Sender, c.Target) == nil {
		return m.refuse(c, chat.Invalid)
	}
	defer conv.posted(m.level)
	return conv.add(ms, salt, message)
}

// first is a message to a conversation that is not there yet.
func (m *Model) first(ms int64, salt chat.Salt, c conv.Append, message chat.Entry) fsm.Result {
	if c.Direct == "" {
		return refuse(chat.NotFound)
	}
	if code := badID(c.ClientID, ms); code != chat.OK {
		return refuse(code)
	}
	if c.After != (chat.ClientID{}) {
		return refuse(chat.PredecessorAbsent)
	}
	if c.Target != 0 {
		return refuse(chat.Invalid)
	}
	if m.mayNotBegin(c) {
		return refuse(chat.Forbidden)
	}
	if code := cmp.Or(badMessage(c), m.Convs[c.Conv].badUploads(c)); code != chat.OK {
		return refuse(code)
	}
	if c.Sender == c.Direct && m.level < fsm.Level3 || !m.user(c.Sender) || !m.user(c.Direct) {
		return refuse(chat.Invalid)
	}
	conv := &Conversation{}
	m.Convs[c.Conv] = conv
	conv.add(ms, m.creationSalt(salt), chat.Entry{
		Conv: c.Conv, Sender: c.Sender, Device: c.Device, Type: chat.Created,
		Body: directBody(c.Sender, c.Direct),
	})
	return conv.add(ms, salt, message)
}

func sameBody(a, b chat.Body) bool {
	return bytes.Equal(chat.AppendBody(nil, &a), chat.AppendBody(nil, &b))
}

func (m *Model) changeMembers(ms int64, salt chat.Salt, c conv.ChangeMembers, got fsm.Result) fsm.Result {
	conv := m.Convs[c.Conv]
	if res, done := conv.retried(m.level, ms, c.Actor, c.ClientID, got, func(e *chat.Entry) bool {
		return e.Type == chat.Message || e.Type == chat.Created || !slices.Equal(e.Body.Changes, c.Changes)
	}); done {
		return res
	}
	all := conv.Standings()
	actor := conv.acting(c.Actor)
	if !actor.member() {
		return m.refuse(c, conv.membersOnly())
	}
	if conv.removesSynced(c, actor.Role) {
		return m.refuse(c, chat.Forbidden)
	}
	if conv.Entries[0].Body.Kind == chat.Direct {
		return refuse(chat.FixedMembers)
	}
	if !chat.ValidID(string(c.Device)) || len(c.Changes) == 0 {
		return refuse(chat.Invalid)
	}
	if len(c.Changes) > chat.MembersPerCommand {
		return refuse(chat.TooLarge)
	}
	seen := map[chat.UserID]bool{}
	for _, ch := range c.Changes {
		if !m.user(ch.User) || ch.Role > chat.Owner || seen[ch.User] {
			return refuse(chat.Invalid)
		}
		seen[ch.User] = true
	}
	typ, code := m.judge(all, c)
	if code != chat.OK {
		return m.refuse(c, code)
	}
	members, owners := 0, 0
	for u, s := range all {
		if !seen[u] {
			members, owners = count(members, owners, s.Role)
		}
	}
	for _, ch := range c.Changes {
		members, owners = count(members, owners, ch.Role)
	}
	switch {
	case members > conv.Options().MembersMax:
		return m.refuse(c, chat.MemberLimit)
	case members > 0 && owners == 0 && conv.hasOwner() && (!m.rights.App || typ == chat.RoleChanged && conv.needsOwner()):
		return m.refuse(c, chat.LastOwner)
	case owners == 0 && conv.abandoned(), typ == chat.MemberAdded && conv.restricted(ms, c.Actor),
		actor.Role < chat.Admin && slices.ContainsFunc(c.Changes, func(ch chat.Change) bool { return conv.returning(ch, len(c.Changes)) != ch }),
		slices.ContainsFunc(c.Changes, func(ch chat.Change) bool { return conv.Restriction(ch.User).Banned }):
		return m.refuse(c, chat.Forbidden)
	}
	m.succeed(ms, salt, conv, entry(c, typ, 0, chat.Body{Changes: c.Changes}), c.Successor)
	conv.stopWebhooks(ms, salt, demotedBy(c.Changes))
	m.endInvitations(conv, all, c.Changes)
	return conv.add(ms, salt, entry(c, typ, 0, chat.Body{Changes: c.Changes}))
}

// judge walks the changes in order and stops at the first that is refused.
func (m *Model) judge(all map[chat.UserID]*Standing, c conv.ChangeMembers) (typ chat.EntryType, code chat.Code) {
	actor := m.Convs[c.Conv].acting(c.Actor).Role
	for _, ch := range c.Changes {
		was := Standing{}
		if s := all[ch.User]; s != nil {
			was = *s
		}
		var t chat.EntryType
		switch {
		case was.Role == ch.Role && ch.Role == chat.NoRole:
			return 0, chat.NotMember
		case was.Role == ch.Role:
			return 0, chat.AlreadyMember
		case ch.Role == chat.NoRole:
			t = chat.MemberRemoved
		case was.Role == chat.NoRole:
			t = chat.MemberAdded
		default:
			t = chat.RoleChanged
		}
		if typ != 0 && t != typ {
			return 0, chat.Invalid
		}
		typ = t
		allowed := actor == chat.Owner ||
			(t == chat.MemberRemoved && ch.User == c.Actor) ||
			(actor == chat.Admin && t == chat.MemberRemoved && was.Role < chat.Admin) ||
			(m.Convs[c.Conv].mayInvite(actor) && t == chat.MemberAdded && ch.Role < chat.Admin)
		if !allowed || t == chat.MemberAdded && m.Convs[c.Conv].archived() && (!m.rights.App || ch.Role != chat.Owner) {
			return 0, chat.Forbidden
		}
		if m.level < fsm.Level3 && t == chat.MemberAdded && len(was.Spans) >= chat.RejoinsMax {
			return 0, chat.MemberLimit
		}
	}
	return typ, chat.OK
}
